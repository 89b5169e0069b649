use lectern_proto::v1;
use lectern_walk::{Server, class};

use super::{Staff, fill, select, staff, stored};

const DAY_MS: i64 = 86_400_000;

/// Opens the extensions of an assignment, and presses keys.
fn open(server: &Server, assignment: &str, keys: &str) -> Staff {
    let mut ines = staff(server, "ines", "enter");
    select(&mut ines, assignment);
    ines.press("o");
    ines.press(keys);
    ines
}

/// Opens the form for ada's extension from the submissions to `double`.
fn form_for_ada(server: &Server) -> Staff {
    let mut ines = staff(server, "ines", "enter");
    select(&mut ines, "double");
    ines.press("enter");
    select(&mut ines, "ada");
    ines.press("o");
    ines
}

/// Returns the extension of a student or a section.
fn extension(server: &Server, assignment: &str, name: &str) -> Option<v1::OverrideSettings> {
    let request =
        v1::ListOverridesRequest { course: "cs1".into(), assignment: assignment.into(), ..Default::default() };
    let all = server.call("ines", &request).unwrap().overrides;
    all.iter().find(|it| it.student.as_ref().map_or(&it.section, |who| &who.username) == name)?.settings
}

/// Returns how far an extension moves the due date.
fn extra_ms(server: &Server, assignment: &str, name: &str) -> Option<i64> {
    let usual = stored::assignment(server, "cs1", assignment).due_at_ms?;
    Some(extension(server, assignment, name)?.due?.at_ms? - usual)
}

#[test]
fn instructor_can_grant_less_time_than_requested() {
    let server = class();
    let mut ines = staff(&server, "ines", "enter 7 E y");
    ines.assert_shows("asks for 2 days more: I have the flu");

    ines.press("ctrl-u 1 d ctrl-s");
    assert_eq!(extra_ms(&server, "report", "bob"), Some(DAY_MS));
}

#[test]
fn form_accepts_a_duration_in_words() {
    let server = class();
    let mut ines = form_for_ada(&server);
    fill(&mut ines, "Reason", "a broken wrist");
    ines.press("ctrl-s");
    ines.assert_hides("Never closes");
    ines.assert_shows("Type how much more time");

    ines.paste("a week");
    ines.press("ctrl-s");
    ines.assert_shows("Extension saved for Name of ada. Due ");
    assert_eq!(extra_ms(&server, "double", "ada"), Some(7 * DAY_MS));
    assert!(server.stores("a broken wrist"));
}

#[test]
fn only_an_earlier_date_needs_confirmation() {
    for (due, days) in [("2026-09-23", -1), ("2026-09-27", 3)] {
        let server = class();
        let mut ines = form_for_ada(&server);
        fill(&mut ines, "Reason", "illness");
        fill(&mut ines, "Due", due);
        ines.assert_shows(if days < 0 { "EARLIER than" } else { "later than" });

        ines.press("ctrl-s");
        if days < 0 {
            ines.assert_shows("Take away");
            assert_eq!(extension(&server, "double", "ada"), None);
            ines.press("y");
        }

        ines.assert_shows("Extension saved for Name of ada.");
        assert_eq!(extra_ms(&server, "double", "ada"), Some(days * DAY_MS));
    }
}

#[test]
fn section_gets_a_date_in_the_time_zone_of_the_course() {
    const NOON_IN_BERLIN_MS: i64 = 1_796_122_800_000;
    let server = class();
    server.run("ines course edit cs1 --time-zone Europe/Berlin --yes");

    let mut ines = open(&server, "double", "a shift-tab right");
    fill(&mut ines, "Section", "A");
    fill(&mut ines, "Reason", "the lab was closed");
    fill(&mut ines, "Due", "2026-12-01 12:00");
    ines.press("ctrl-s");

    ines.assert_shows("Extension saved for all of A.");
    let due = Some(v1::OverriddenDate { at_ms: Some(NOON_IN_BERLIN_MS) });
    assert_eq!(extension(&server, "double", "A"), Some(v1::OverrideSettings { due, ..Default::default() }));
}

#[test]
fn extra_time_can_be_edited() {
    let server = class();
    server.run("ines extend set cs1/midterm --student cleo --extra-time 15m --reason ill");
    let mut ines = open(&server, "midterm", "");
    ines.assert_shows("15m more");

    ines.press("enter tab ctrl-u 3 0 m");
    fill(&mut ines, "Reason", "more questions");
    ines.press("ctrl-s");

    ines.assert_shows("30m more");
    assert_eq!(extension(&server, "midterm", "cleo").unwrap().extra_seconds, 1_800);
}

#[test]
fn extension_is_deleted_after_confirmation() {
    let server = class();
    server.run("ines extend set cs1/midterm --section B --due 2026-10-02 --reason trip");
    let mut ines = open(&server, "midterm", "x");
    ines.assert_shows("Delete the extension for all of B");
    assert!(extension(&server, "midterm", "B").is_some());

    ines.press("y");
    assert_eq!(extension(&server, "midterm", "B"), None);
}

#[test]
fn form_merges_concurrent_changes() {
    let server = class();
    server.run("ines extend set cs1/report --student ada --due 2026-09-29 --reason ill");
    let mut ines = open(&server, "report", "enter");
    fill(&mut ines, "Due", "2026-09-30");
    fill(&mut ines, "Reason", "still ill");

    server.run("ines extend set cs1/report --student ada --extra-attempts 2 --reason crash");
    ines.press("ctrl-s ctrl-s");

    ines.assert_shows("Extension saved for Name of ada.");
    assert_eq!(extra_ms(&server, "report", "ada"), Some(2 * DAY_MS));
    assert_eq!(extension(&server, "report", "ada").unwrap().extra_attempts, 2);
}

#[test]
fn form_switches_to_editing_if_the_student_has_an_extension() {
    let server = class();
    server.run("ines extend set cs1/report --student ada --extra-attempts 2 --reason crash");
    let mut ines = open(&server, "report", "a");
    fill(&mut ines, "Student", "ada");
    fill(&mut ines, "Reason", "a broken wrist");
    fill(&mut ines, "Due", "2026-09-30");

    ines.press("ctrl-s");
    ines.assert_shows("Extension for Name of ada");

    ines.press("ctrl-s");
    assert_eq!(extra_ms(&server, "report", "ada"), Some(2 * DAY_MS));
    assert_eq!(extension(&server, "report", "ada").unwrap().extra_attempts, 2);
    assert!(server.stores("a broken wrist"));
}
