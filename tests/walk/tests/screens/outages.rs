use lectern_proto::v1;
use lectern_student::Student;
use lectern_walk::{User, class};

use super::{Staff, class_file, fill, select, staff};

#[test]
fn stated_period_is_previewed_and_audited() {
    let server = class();
    let request = v1::ListAuditRequest { course: "cs1".into(), action: "outage.extend".into(), ..Default::default() };
    let entries = || server.call("ines", &request).unwrap().entries;

    let mut ines = staff(&server, "ines", "enter O a");
    fill(&mut ines, "From", "2026-09-06 22:00");
    fill(&mut ines, "Until", "2026-12-07 01:00");
    fill(&mut ines, "Reason", "campus network");
    ines.press("ctrl-s");
    ines.assert_shows("must end after it begins");

    fill(&mut ines, "Until", "2026-09-07 01:00");
    ines.press("ctrl-s");
    ines.assert_shows("3 hours more");
    ines.assert_shows("closed");
    assert_eq!(entries(), []);

    ines.press("ctrl-s y");
    assert_eq!(entries()[0].before, "stated outage from 2026-09-06T22:00:00Z to 2026-09-07T01:00:00Z");
    assert_eq!(entries()[0].reason, "campus network");
}

/// The class's outage held the essay's due date. Bob and Dan submitted two days later.
#[test]
fn needs_you_opens_the_extension_for_the_outage() {
    let server = class();
    let is_late = |username: &str| {
        let request = v1::GetAssignmentRequest { course: "cs1".into(), assignment: "essay".into() };
        server.call(username, &request).unwrap().assignment.unwrap().mine.unwrap().late
    };

    let mut ines = staff(&server, "ines", "2 home enter");
    ines.assert_shows("3 submitted late (2 even once extended), 3 not at all");
    ines.press(&["+"; 70].join(" "));
    ines.press("tab");
    ines.assert_shows("late; on time once extended");
    assert!(is_late("bob"));

    ines.press("ctrl-s y");
    ines.assert_shows("You still need to grant or decline 2 late-work requests.");
    assert!(!is_late("bob"));
    assert!(!ines.screen().contains("outage  "), "{}", ines.screen());
}

#[test]
fn outage_stays_until_it_is_dismissed() {
    let server = class();
    let outages = || server.call("ines", &v1::GetHomeRequest::default()).unwrap().courses.remove(0).outages;

    let mut ines = staff(&server, "ines", "!");
    select(&mut ines, "Outage");
    ines.press("enter");
    ines.assert_shows("More time after an outage");
    assert_eq!(outages().len(), 1, "looking at it decides nothing");

    staff(&server, "ines", "2 home m").assert_shows("Dismissed.");
    assert_eq!(outages(), []);
}

#[test]
fn reopening_a_quiz_with_released_answers_is_warned_of() {
    let server = class();
    let file = class_file("closing-quiz.toml");
    server.run(&format!("ines quiz create cs1/early {file} --title Early --closes 2026-09-06 --published true"));

    let ines = staff(&server, "ines", "2 home enter");
    ines.assert_shows("This reopens quizzes whose right answers students may have seen: early.");
}

/// An earlier read would open a subcommand's connection, which breaks when a busy node answers a ping late.
#[test]
fn apps_follow_before_they_read() {
    let servers = [class(), class()];
    let _bob = User::<Student>::open(&servers[0], "bob");
    let _ines = Staff::open(&servers[1], "ines");

    for server in servers {
        assert_eq!(server.first_call().unwrap(), "/lectern.v1.WatchService/Watch");
    }
}
