use std::time::Duration;

use lectern_proto::v1;
use lectern_test_kit::fake_moodle::CLIENT_ID;
use lectern_walk::{Server, class};

use super::{Staff, fill, staff_at};

/// Outlasts the pauses after Moodle has refused a score as too early.
const RETRIES: Duration = Duration::from_secs(10);

fn at_preview(server: &Server) -> Staff {
    let mut ines = Staff::open_with_moodle(server, "ines");
    ines.choose("Send grades to Moodle");
    ines
}

#[test]
fn links_a_course_step_by_step() {
    let server = class();
    let mut ines = staff_at(&server, "ines", "Send grades to Moodle");
    ines.assert_shows("Not linked to Moodle yet.");
    ines.press("a");

    let rows = ines.screen().lines().map(|row| row.trim_matches(['│', '┃', ' ']));
    let key: Vec<&str> = rows.skip_while(|row| !row.starts_with("-----BEGIN")).take(9).collect();
    server.moodle().site().public_key = key.join("\n");

    ines.press("e");
    let address = server.moodle().site().address();
    fill(&mut ines, "Address", &address);
    fill(&mut ines, "Client ID", "wrong");
    ines.press("ctrl-s");
    ines.assert_shows("Moodle knows no tool with this client ID");

    fill(&mut ines, "Client ID", CLIENT_ID);
    ines.press("ctrl-s");
    ines.assert_shows("It has 7 learners, and 5 match students here.");
    ines.assert_shows("Linked to moodle.invalid.");

    ines.press("x y");
    ines.assert_shows("Not linked to Moodle yet.");
}

#[test]
fn sends_what_students_see() {
    let server = class();
    server.run("ines grade post cs1/lab --yes");
    server.run("ines grade post cs1/quiz --yes");

    let mut ines = at_preview(&server);
    ines.assert_shows("report is left out, because it is graded anonymously");
    assert_eq!(server.moodle().site().writes(), 0);
    ines.press("ctrl-s");
    ines.wait(RETRIES);
    ines.assert_shows("Moodle is up to date");

    let columns = server.moodle().site().columns.clone();
    for student in ["ada", "bob", "cleo", "dan", "eva"] {
        let request = v1::ListMyGradesRequest { course: "cs1".into(), ..Default::default() };
        let grades = server.call(student, &request).unwrap().grades;
        let mut seen: Vec<String> = grades
            .iter()
            .filter_map(|it| Some(format!("{} {}", it.title, lectern_tui_kit::text::points(it.grade.as_ref()?.score))))
            .collect();
        let mut sent: Vec<String> =
            columns.iter().filter_map(|it| Some(format!("{} {}", it.label, it.cells.get(student)?.score?))).collect();
        seen.sort();
        sent.sort();
        assert_eq!(sent, seen, "{student}");
    }
    assert!(columns.len() >= 3, "{columns:?}");
}

#[test]
fn grade_hidden_after_the_preview_stays_here() {
    let server = class();
    let mut ines = at_preview(&server);
    server.run("ines grade hide cs1/essay ada");
    server.run("ines grade set cs1/essay cleo 2");

    ines.press("ctrl-s");
    ines.assert_shows("changed since the preview");
    assert_eq!(server.moodle().site().writes(), 0);

    // Sending less than the preview showed needs no new consent.
    server.run("ines grade hide cs1/essay bob");
    ines.press("ctrl-s");
    let essay = server.moodle().site().gradebook().into_iter().find(|line| line.starts_with("Essay"));
    assert_eq!(essay.as_deref(), Some("Essay of 10: cleo 2"));
}

#[test]
fn posting_offers_the_preview_only_in_a_linked_course() {
    for is_linked in [false, true] {
        let server = class();
        let mut ines = if is_linked { Staff::open_with_moodle(&server, "ines") } else { Staff::open(&server, "ines") };
        ines.choose("Post grades paper");
        ines.press("enter y");
        ines.assert_shows("3 grades posted.");
        assert_eq!(ines.screen().contains("Update the grades of cs1 in Moodle?"), is_linked, "{}", ines.screen());

        if is_linked {
            ines.press("y");
            ines.assert_shows("Not sent yet");
        }
        assert_eq!(server.moodle().site().writes(), 0);
    }
}

#[test]
fn roster_is_previewed_before_anybody_is_enrolled() {
    let server = class();
    let mut ines = Staff::open_with_moodle(&server, "ines");
    ines.choose("Get the roster from Moodle");
    ines.assert_shows("hana Sample");
    ines.assert_shows("1 learner keeps another role");
    assert!(!server.stores("hana"));

    ines.press("ctrl-s");
    ines.assert_shows("Done: 1 invited, 1 enrolled, 5 unchanged.");
    assert!(server.stores("hana@example.org"));

    ines.choose("Get the roster from Moodle");
    ines.assert_shows("Nothing would change: 0 invited, 0 enrolled, 6 unchanged");
}
