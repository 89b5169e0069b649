//! End-to-end tests of dates: time zones, calendar export, and extending due dates after an outage.

use jiff::Timestamp;
use lectern_tests::cluster::TIMEOUT;
use lectern_tests::{Class, wait};

/// Dates are entered in the course's time zone and displayed in each user's own time zone.
#[test]
#[ignore = "slow"]
fn converts_course_dates_to_local_time() {
    let class = Class::with_nodes(1);
    class.instructor.run(&["course", "update", "cs101", "--time-zone", "Europe/Berlin"]).ok();
    class.assignment("hw1", &["--due", "2031-07-01 23:59"]);

    let mut instructor = class.instructor.full_screen().env("TZ", "America/New_York").size(120, 36).start();
    instructor.wait_for("cs101");
    instructor.keys("enter 3");
    instructor.wait_for("No materials yet");
    instructor.keys("m");
    instructor.wait_for("New module");
    instructor.type_text("Week 1");
    instructor.keys("tab");
    instructor.type_text("2031-07-01 08:00");
    instructor.wait_for("1 Jul 2031 08:00 CEST");
    instructor.keys("ctrl-s");
    instructor.wait_for("from 1 Jul 2031 02:00");
    let modules = class.instructor.run(&["module", "list", "cs101"]).json();
    assert_eq!(modules["modules"][0]["release_at"], "2031-07-01T06:00:00Z");

    let mut student = class.student.full_screen().env("TZ", "Asia/Tokyo").size(100, 30).start();
    student.wait_for("hw1");
    student.keys("enter");
    student.wait_for("2 Jul 2031 06:59 JST");
}

#[test]
#[ignore = "slow"]
fn extension_for_outage_is_applied_once_and_shown_in_calendars() {
    let mut class = Class::with_hw1(3, &["--due", "+3h", "--lock", "+4h"]);
    class.assignment("hw2", &["--due", "+9d"]);
    class.assignment("unpublished", &["--due", "+5h", "--published", "false"]);
    let exam = "--type files --exam --time-limit 1h --opens +30h --closes +32h --published false";
    class.instructor.run_line(&format!("assignment create cs101/final --title Final {exam}")).ok();
    let calendar = class.cluster.path("mine.ics");
    let file = calendar.to_str().expect("UTF-8");
    assert_eq!(class.student.run(&["calendar", "export", file]).json()["dates"], 2);
    let before = std::fs::read_to_string(&calendar).expect("written");

    let killed = class.cluster.fail_over();
    let outages = wait::until("the outage to be recorded", TIMEOUT, || {
        let outages = class.instructor.run(&["outage", "list"]).json();
        outages["outages"].as_array().filter(|outages| !outages.is_empty()).cloned()
    });
    let [began, ended] = ["began_at", "ended_at"].map(|field| outages[0][field].as_str().expect("a time"));
    let time = |text: &str| text.parse::<Timestamp>().expect("a time");
    assert!(time(began) < time(ended), "{outages:?}");

    // Select the outage by its start time, because a second outage may have been recorded by now.
    let extend = format!("outage extend cs101 --began {began} --extra 2h --reach 24h --reason 'the leader died'");
    let wider = class.instructor.run_line(&format!("outage extend cs101 --began {began} --reach 48h --dry-run"));
    assert!(wider.stderr.contains("open after the outage: final."), "{}", wider.stderr);
    let preview = class.instructor.run_line(&format!("{extend} --dry-run"));
    assert!(!preview.stderr.contains("open after the outage"), "{}", preview.stderr);
    let planned = preview.json();
    assert_eq!((&planned["changed"], planned["moved"].as_array().map(Vec::len)), (&false.into(), Some(2)), "{planned}");
    let done = class.instructor.run_line(&format!("{extend} --yes")).json();
    assert_eq!(done["moved"], planned["moved"], "the result matches the preview");
    let again = class.instructor.run_line(&format!("{extend} --yes")).json();
    assert_eq!(again["moved"], serde_json::json!([]), "extending again changes nothing");
    class.student.run(&["outage", "list"]).refused(2, "USAGE");

    let listed = class.student.run(&["calendar", "list"]).json();
    assert_eq!(listed["dates"][0]["at"], done["moved"][0]["new_due_at"], "{listed}");
    let lines = |text: &str, name: &str| -> Vec<String> {
        text.lines().filter(|line| line.starts_with(name)).map(str::to_owned).collect()
    };
    // Retry, because exports made within the same second have the same sequence number.
    let after = wait::until("a newer calendar", TIMEOUT, || {
        class.student.run(&["calendar", "export", file]).ok();
        let after = std::fs::read_to_string(&calendar).expect("written");
        (lines(&before, "SEQUENCE:") < lines(&after, "SEQUENCE:")).then_some(after)
    });
    assert_eq!(lines(&before, "UID:"), lines(&after, "UID:"), "event UIDs are stable");
    assert_ne!(lines(&before, "DTSTART:")[0], lines(&after, "DTSTART:")[0]);
    let other = class.file("notes.txt", "mine");
    class.student.run(&["calendar", "export", &other]).refused(1, "LOCAL_FILE");

    let audit = class.instructor.run(&["audit", "list", "cs101"]).json();
    assert_eq!(
        (&audit["entries"][0]["action"], &audit["entries"][0]["reason"]),
        (&"outage.extend".into(), &"the leader died".into())
    );
    class.cluster.restart_and_catch_up(killed);
}
