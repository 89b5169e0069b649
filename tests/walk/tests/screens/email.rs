//! A list of students can email them.

use lectern_walk::class;

use super::{Staff, open_failing, open_task, staff};

fn addresses(user: &Staff) -> Vec<&str> {
    user.screen().split_whitespace().filter_map(|word| Some(word.split_once('@')?.0)).collect()
}

#[test]
fn ta_reaches_only_their_sections() {
    let server = class();
    for (username, expected) in [("ines", vec!["ada", "dan"]), ("lena", vec!["ada"])] {
        let mut user = open_failing(&server, username, "double");
        user.press("M");
        assert_eq!(addresses(&user), expected);
    }
}

/// The list of work to grade has one row for a team, whose members are in different sections.
#[test]
fn team_is_emailed_whole() {
    let server = class();
    for (username, expected) in [("ines", vec!["ada", "cleo"]), ("lena", vec!["ada"])] {
        let mut user = open_task(&server, username, "to grade   Lab");
        user.press("M");

        let mut found = addresses(&user);
        found.sort_unstable();
        assert_eq!(found, expected);
    }
}

#[test]
fn anonymous_work_has_no_recipients() {
    let mut ines = open_task(&class(), "ines", "Report");
    ines.press("M");

    ines.assert_shows("This is graded anonymously.");
    assert_eq!(addresses(&ines), [""; 0]);
}

#[test]
fn student_with_several_requests_is_listed_once() {
    let ines = staff(&class(), "ines", "r M");
    let mut found = addresses(&ines);
    let listed = found.len();
    found.sort_unstable();
    found.dedup();

    assert!(listed > 1);
    assert_eq!(found.len(), listed);
}
