//! A count opens the rows that it counts.

use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::{Staff, class_file, open_failing, open_task, select, staff};

/// Returns the students in the rows of the focused list.
fn students(user: &Staff) -> Vec<&str> {
    let rows = user.screen().lines().filter_map(|line| line.strip_prefix('┃')?.split('┃').next());
    rows.filter_map(|row| row.split_once("Name of ")?.1.split(' ').next()).collect()
}

/// Adds an anonymous assignment with tests, which team Red submits.
fn add_anonymous_team_work(server: &Server) {
    let tests = class_file("tests");
    server.run("ines assignment create cs1/blind --title Blind --points 10 --types files --anonymous --teams pairs");
    server.run(&format!("ines test set cs1/blind '{tests}' --total 5 --yes"));
    server.run(&format!("cleo submit cs1/blind '{}'", class_file("double.py")));
}

#[test]
fn failing_count_opens_its_students() {
    let server = class();
    let mut ines = open_failing(&server, "ines", "double");
    ines.assert_shows("2 of 2 failing");
    assert_eq!(students(&ines), ["ada", "dan"]);

    ines.press("v v");
    assert_eq!(students(&ines), ["dan"]);
    assert_eq!(students(&open_failing(&server, "lena", "double")), ["ada"]);
}

#[test]
fn failing_students_see_an_answer() {
    let server = class();
    let mut tom = open_failing(&server, "tom", "double");
    tom.press("a");
    tom.paste("Add, don't multiply.");
    tom.press("ctrl-s");
    tom.assert_shows("the test has an answer");

    let request = v1::GetCheckRequest { course: "cs1".into(), assignment: "double".into(), ..Default::default() };
    assert!(format!("{:?}", server.call("dan", &request).unwrap()).contains("multiply."));
}

#[test]
fn most_failed_tests_open_their_students() {
    let mut ines = staff(&class(), "ines", "3");
    select(&mut ines, "Doubling");
    ines.press("i");
    ines.assert_shows("2 of 2 failing");
    ines.press("enter");
    assert_eq!(students(&ines), ["ada", "dan"]);
}

#[test]
fn anonymous_count_opens_no_names() {
    let server = class();
    add_anonymous_team_work(&server);
    let mut ines = open_failing(&server, "ines", "blind");
    ines.assert_shows("2 of 2 failing");
    for key in ["M", "I", "v"] {
        ines.press(key);
        ines.assert_shows("This is graded anonymously.");
        ines.assert_hides("Name of");
    }
    ines.press("enter");
    ines.assert_hides("Name of");

    let ines = open_task(&server, "ines", "Report");
    ines.assert_shows("1 to grade");
    ines.assert_hides("Name of");
}

#[test]
fn anonymous_work_does_not_list_who_has_not_submitted() {
    let mut ines = open_task(&class(), "ines", "Report");
    ines.assert_hides("who hasn't");

    ines.press("n");
    ines.assert_shows("This is graded anonymously.");
}

#[test]
fn teammate_of_a_submitter_has_submitted() {
    let mut ines = open_task(&class(), "ines", "to grade   Lab");
    ines.press("n");
    ines.assert_shows("(not submitted)");

    let listed = students(&ines);
    assert!(!listed.is_empty() && !listed.contains(&"ada") && !listed.contains(&"cleo"), "{listed:?}");
}

#[test]
fn team_is_counted_and_listed_once() {
    let server = class();
    let mut ines = staff(&server, "ines", "2");
    ines.assert_shows("1 to grade   Lab");

    ines = open_task(&server, "ines", "to grade   Lab");
    ines.assert_shows("1 to grade");
    assert_eq!(students(&ines).len(), 1);

    // The team has a member in each section.
    for member in ["ada", "cleo"] {
        ines.press("v");
        assert_eq!(students(&ines), [member]);
    }
}

#[test]
fn course_counts_a_team_once() {
    let server = class();
    let to_grade = || {
        let ines = staff(&server, "ines", "");
        let row = ines.screen().lines().find(|line| line.contains("Computing")).unwrap().to_owned();
        row.split_whitespace().find_map(|word| word.parse::<u32>().ok()).unwrap()
    };
    let before = to_grade();

    server.run("ines assignment create cs1/pair --title Pair --points 10 --types text --anonymous --teams pairs");
    server.run(&format!("cleo submit cs1/pair --text '{}'", class_file("short.md")));
    assert_eq!(to_grade(), before + 1);
    open_task(&server, "ines", "Pair").assert_shows("1 to grade");
}

#[test]
fn count_of_grades_to_post_opens_them() {
    let server = class();
    server.run("ines grade set cs1/closed cleo 5");
    let mut ines = open_task(&server, "ines", "Closed work");
    ines.assert_shows("(to post)");
    assert_eq!(students(&ines), ["cleo"]);

    ines.press("w");
    assert!(students(&ines).len() > 1);
}

#[test]
fn lists_open_on_work_to_grade() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter");
    assert_eq!(ines.app().selection().assignment, "essay");

    ines.press("enter");
    ines.assert_shows("▸ Name of dan");
}

#[test]
fn sorting_is_offered_and_goes_to_the_top() {
    let mut ines = staff(&class(), "ines", "enter enter");
    ines.assert_shows("s sort");
    ines.press("s s");
    ines.assert_shows("▸ Name of eva");
}

#[test]
fn submissions_of_a_quiz_lead_to_its_results() {
    let mut ines = staff(&class(), "ines", "enter enter");
    ines.assert_hides("quiz results");

    ines.press("esc");
    select(&mut ines, "quiz");
    ines.press("enter");
    ines.assert_shows("z quiz results");

    ines.press("z");
    ines.assert_shows("mean of first attempts");
}
