//! In cs1, ines is the instructor, tom is a TA, and lena is a TA of section A only. tom teaches cs2.

use lectern_walk::{Server, class};

use super::{Staff, fill, select, staff_at, stored};

fn on_assignment(server: &Server, username: &str, assignment: &str) -> Staff {
    let mut user = staff_at(server, username, "cs1");
    select(&mut user, assignment);
    user
}

#[test]
fn late_work_and_posting_need_only_the_instructor() {
    let server = class();
    let [ines, tom] = ["ines", "tom"].map(|username| Staff::open(&server, username));

    tom.assert_shows("to grade");
    for task in ["request", "to post"] {
        assert!(needs_you(&ines).contains(task), "{}", ines.screen());
        assert!(!needs_you(&tom).contains(task), "{}", tom.screen());
    }
}

/// Returns the text in the pane "Needs you".
fn needs_you(user: &Staff) -> String {
    let mut lines = user.screen().lines();
    let title = lines.find_map(|line| line.split_once("Needs you")).expect("the pane is shown").0;
    let column = title.chars().count();

    let rows = lines.map(|line| line.chars().skip(column).take_while(|it| *it != '│').collect::<String>());
    rows.take_while(|row| !row.starts_with('─')).collect()
}

#[test]
fn audit_tab_follows_the_role_in_each_course() {
    let server = class();
    for (username, course, has_tab) in [("ines", "cs1", true), ("tom", "cs1", false), ("tom", "cs2", true)] {
        let user = staff_at(&server, username, course);

        user.assert_shows("People");
        assert_eq!(user.screen().contains("Audit"), has_tab, "{}", user.screen());
    }
}

#[test]
fn menu_offers_an_extension_only_to_the_instructor() {
    let server = class();
    for (username, is_offered) in [("ines", true), ("tom", false)] {
        let mut user = on_assignment(&server, username, "essay");
        user.press("?");

        let titles = user.menu_titles();
        let offers = |title| titles.iter().any(|it| it.starts_with(title));
        assert!(offers("Grade submissions"), "{titles:?}");
        assert_eq!(offers("Give an extension"), is_offered, "{titles:?}");
    }
}

#[test]
fn search_tells_a_ta_why_there_is_no_form() {
    let server = class();
    let mut tom = on_assignment(&server, "tom", "essay");
    tom.choose("Give an extension");
    tom.assert_shows("Only the course's instructors can do this.");
    tom.assert_hides("Extension in essay");

    let mut ines = on_assignment(&server, "ines", "essay");
    ines.choose("Give an extension");
    ines.assert_shows("Extension in essay");
}

#[test]
fn limited_ta_changes_due_dates_only_for_her_section() {
    const NEW_DUE_MS: i64 = 1_796_126_400_000;
    let server = class();
    let mut lena = on_assignment(&server, "lena", "report");
    lena.choose("Change a due date");
    fill(&mut lena, "Due", "2026-12-01 12:00");
    lena.press("ctrl-s");
    assert_eq!(stored::assignment(&server, "cs1", "report").due_at_ms, Some(NEW_DUE_MS), "{}", lena.screen());

    let mut lena = on_assignment(&server, "lena", "essay");
    lena.choose("Change a due date");
    lena.assert_shows("This affects students outside your sections.");
    lena.assert_hides("▸ Due");
}

/// The copy would be left without its tests.
#[test]
fn assistant_cannot_start_to_duplicate_work_with_tests() {
    let server = class();
    let mut tom = on_assignment(&server, "tom", "Doubling");
    tom.press("d");
    tom.assert_shows("Only the course's instructors");

    let mut tom = on_assignment(&server, "tom", "Paper exam");
    tom.press("d ctrl-s");
    tom.assert_shows("Created paper-2");
}

#[test]
fn short_home_shows_the_tasks() {
    let mut ines = Staff::open(&class(), "ines");
    ines.resize(125, 13);

    ines.assert_shows("Computing");
    ines.assert_shows("Needs you");
}

#[test]
fn assistant_leaves_no_half_made_copy() {
    let server = class();
    server.run("ines extend set cs1/paper --section B --due 2026-09-12");
    server.run("! tom assignment duplicate cs1/double");
    server.run("! tom assignment duplicate cs1/paper");

    server.run("! ines assignment show cs1/double-2");
    server.run("! ines assignment show cs1/paper-2");
    server.run("ines assignment duplicate cs1/paper");
    server.run("ines assignment show cs1/paper-2");
}

#[test]
fn task_of_posting_selects_the_unposted_grade() {
    let server = class();
    server.run("ines grade set cs1/essay dan 5");
    server.run("ines grade hide cs1/essay dan");
    let mut ines = Staff::open(&server, "ines");
    ines.press("2");
    select(&mut ines, "Essay");
    // The outage at the essay's due date comes first.
    ines.press("down");
    ines.press("enter");

    ines.assert_shows("▸ Name of dan");
}

#[test]
fn only_the_instructor_is_offered_a_regrade() {
    for (username, expected) in [("ines", "regrade by the new key"), ("tom", "Ask an instructor to regrade quiz")] {
        let server = class();
        let mut user = on_assignment(&server, username, "essay");
        user.choose("Show the question bank");
        user.press("down down e");
        fill(&mut user, "Right answer", "4");
        user.press("ctrl-s");

        user.assert_shows(expected);
        user.assert_hides("NOT saved");
    }
}
