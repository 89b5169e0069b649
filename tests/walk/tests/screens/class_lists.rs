use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::{fill, staff};

/// Writes a class list without usernames, in which only Fay has an account.
fn email_list(folder: &tempfile::TempDir) -> String {
    let path = folder.path().join("class.csv");
    std::fs::write(&path, "name,email\nFay de la Vega,FAY@example.org\nGil Gale,gil@example.org\n").unwrap();
    path.to_str().unwrap().to_owned()
}

fn students(server: &Server, course: &str) -> Vec<String> {
    let request = v1::ListEnrollmentsRequest { course: course.into(), ..Default::default() };
    let mut members = server.call("admin", &request).unwrap().enrollments;
    members.retain(|member| member.r#type() == v1::EnrollmentType::Student);

    let mut usernames: Vec<_> = members.into_iter().filter_map(|it| Some(it.person?.username)).collect();
    usernames.sort();
    usernames
}

/// Ines teaches Fay in cs1, and an administrator sees every account.
#[test]
fn address_finds_an_account_from_another_course() {
    let folder = tempfile::tempdir().unwrap();
    for username in ["ines", "admin"] {
        let server = class();
        server.run("ines course create cs3 --title Second");
        for _ in 0..2 {
            server.run(&format!("{username} roster import cs3 --enrollments '{}'", email_list(&folder)));
            assert_eq!(students(&server, "cs3"), ["fay", "gil@example.org"]);
        }
    }
}

/// Tom teaches only cs2.
#[test]
fn preview_warns_of_accounts_that_it_cannot_see() {
    let folder = tempfile::tempdir().unwrap();
    let mut tom = staff(&class(), "tom", "");
    tom.resize(200, 40);
    tom.choose("cs2/people");
    tom.press("i");
    fill(&mut tom, "Enrolments", &email_list(&folder));
    tom.press("ctrl-s");

    tom.assert_shows("2 people get a new account");
}
