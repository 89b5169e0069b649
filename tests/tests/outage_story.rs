//! An outage at the deadline, from its start to its end, in both full-screen apps.
//!
//! The majority is lost across a due date. Ada submits and waits. Bob submits and closes his laptop, so his work arrives
//! late. The instructor extends the date from "Needs you", and both end on time, with receipts.

use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use lectern_tests::terminal::Terminal;
use lectern_tests::{Class, Person, wait};
use serde_json::Value;

use crate::pty_student::{open_empty_draft, submit_and_confirm};

/// The time from setting the due date until it passes. The nodes must be killed within it.
const UNTIL_DUE: SignedDuration = SignedDuration::from_secs(8);
/// The due date moves until a minute after the outage.
const UNTIL_MOVED_DATE: Duration = Duration::from_mins(2);

#[test]
#[ignore = "slow"]
fn outage_at_the_deadline_ends_with_everybody_on_time() {
    let mut class = Class::with_hw1(3, &["--points", "10", "--due", "+1d"]);
    class.instructor.run(&["course", "edit", "cs101", "--grace-seconds", "0"]).ok();
    let bob = class.another_student("bob");
    let mut instructor = class.instructor.full_screen().size(120, 36).start();
    let mut adas_app = write_essay(&class.student);
    let mut bobs_app = write_essay(&bob);
    instructor.wait_for("Nothing needs your attention.");

    let leader = class.cluster.await_leader();
    let killed = [leader, leader % 3 + 1];
    let due = Timestamp::now() + UNTIL_DUE;
    class.instructor.run(&["assignment", "edit", "cs101/hw1", "--due", &due.to_string()]).ok();
    for node in killed {
        class.cluster.kill(node);
    }
    assert!(Timestamp::now() < due, "the machine is too slow for this test");
    submit_during_outage(&mut adas_app);
    submit_during_outage(&mut bobs_app);
    bobs_app.hang_up();

    wait::until_true("the due date", || Timestamp::now() > due);
    for node in killed {
        class.cluster.start_node(node);
    }
    adas_app.wait_for("The signed receipt is saved");
    let notifications = class.student.run(&["notification", "list"]).json();
    assert!(rows(&notifications, "notifications").iter().any(|it| it["moved_by_outage"] == true), "{notifications}");

    // Bob wakes up after the moved due date. His first command sends the queued work.
    wait::until("the moved due date", UNTIL_MOVED_DATE, || (state_of(&class, "bob")["missing"] == true).then_some(()));
    let woken = bob.run_without_json(&["course", "list"]).ok();
    assert!(woken.stderr.contains("late.") && woken.stderr.contains("The receipt is saved"), "{}", woken.stderr);

    extend_from_needs_you(&mut instructor);
    for (username, student) in [("ada", &class.student), ("bob", &bob)] {
        wait::until_true("the work to be on time", || state_of(&class, username)["late"] == false);
        let saved = student.run(&["receipt", "list"]).json();
        let [receipt] = rows(&saved, "receipts") else { panic!("{username} has not one receipt: {saved}") };
        class.instructor.run(&["receipt", "verify", receipt["path"].as_str().expect("a path")]).ok();
    }
}

/// Starts the student's app, and leaves it in the editor with a finished essay.
fn write_essay(student: &Person) -> Terminal {
    let mut app = student.full_screen().size(140, 30).start();
    app.wait_for("hw1");
    open_empty_draft(&mut app);
    app.type_text("Just in time.");
    app.wait_for_all(&["Just in time.", "saved on the server"]);
    app
}

fn submit_during_outage(app: &mut Terminal) {
    app.wait_for("Submit as usual.");
    submit_and_confirm(app);
    app.wait_for_all(&["It is queued on this machine", "Keep this app open", "The time that counts"]);
    assert!(!app.screen().contains("try again"), "{}", app.screen());
}

fn extend_from_needs_you(app: &mut Terminal) {
    app.wait_until("the outage in Needs you", |screen| screen.contains("outage       hw1"));
    app.keys("2 home enter");
    app.wait_for_all(&["1 submitted late, 0 not at all", "bob", "late; on time once extended"]);
    app.keys("ctrl-s");
    app.wait_for("Extend dates in cs101 by 1 hour?");
    app.keys("y");
    app.wait_for("Needs you");
    app.wait_gone("outage       hw1");
}

/// Returns a student's row in the instructor's list of submissions.
fn state_of(class: &Class, username: &str) -> Value {
    let listed = class.instructor.run(&["submission", "list", "cs101/hw1"]).json();
    let row = rows(&listed, "submissions").iter().find(|row| row["submitter"]["username"] == username);
    row.unwrap_or_else(|| panic!("{username} is not in {listed}")).clone()
}

fn rows<'a>(answer: &'a Value, name: &str) -> &'a [Value] {
    answer[name].as_array().expect("a list")
}
