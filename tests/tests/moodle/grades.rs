use std::time::{Duration, Instant};

use lectern_test_kit::fake_moodle::{Effect, Person, Role};
use serde_json::json;

use super::{Campus, assert_says};

#[test]
fn sends_posted_scores_after_penalties_once() {
    let campus = Campus::linked(&["bob"]);
    let eve = campus.class.another_student("eve@example.org");
    campus.moodle.site().people.push(Person::new("eve", Role::Student));

    campus.class.assignment("essay", &["--points", "100", "--due", "2020-01-01"]);
    campus.run("late set cs101/essay --step deduct=20 --yes").ok();
    eve.run_with_input(&["submit", "cs101/essay", "--text", "-", "--yes"], "late").ok();
    campus.run("grade set cs101/essay eve@example.org 90").ok();
    campus.run("grade set cs101/essay bob 43.21").ok();
    campus.class.assignment("secret", &["--points", "10"]);
    campus.run("grade set cs101/secret bob 8.765").ok();

    let posted = campus.class.instructor.run_without_json(&["grade", "post", "cs101/essay", "eve@example.org"]).ok();
    assert!(posted.stderr.contains("sync grades cs101"), "{}", posted.stderr);
    assert_eq!(campus.moodle.site().writes(), 0);

    let synced = campus.sync().json();
    assert_eq!([&synced["updated"], &synced["unposted"]], [1, 2]);
    assert_eq!(campus.gradebook(), ["essay of 100: eve 70"]);
    let log = campus.moodle.site().log.join("\n");
    assert!(["\"scoreGiven\":43", "\"scoreGiven\":8", "\"secret\""].iter().all(|it| !log.contains(it)), "{log}");
    campus.assert_up_to_date();
}

#[test]
#[ignore = "slow"]
fn lost_reply_and_new_title_leave_one_column() {
    let campus = Campus::linked(&["bob"]);
    campus.post("hw1", &[("bob", "7.5")]);

    campus.moodle.site().fail("resourceId", Effect::LoseReply);
    campus.moodle.site().fail("/scores", Effect::LoseReply);
    campus.sync().ok();
    assert_eq!(campus.gradebook(), ["hw1 of 10: bob 7.5"]);

    campus.run("assignment edit cs101/hw1 --title Loops").ok();
    campus.sync().ok();
    assert_eq!(campus.gradebook(), ["Loops of 10: bob 7.5"]);
    campus.assert_up_to_date();
}

#[test]
#[ignore = "slow"]
fn waits_for_a_busy_site() {
    let campus = Campus::linked(&["bob", "cleo"]);
    campus.post("hw1", &[("bob", "8"), ("cleo", "9")]);
    for (request, effect) in [
        ("token.php", Effect::Busy(429, 0)),
        ("memberships", Effect::Status(502)),
        ("resourceId", Effect::Busy(503, 0)),
        ("/results", Effect::Busy(504, 0)),
        ("/scores", Effect::Busy(429, 4)),
    ] {
        campus.moodle.site().fail(request, effect);
    }

    let began = Instant::now();
    campus.sync().ok();
    assert!(began.elapsed() >= Duration::from_secs(5));
    assert_eq!(campus.gradebook(), ["hw1 of 10: bob 8, cleo 9"]);
    assert!(campus.moodle.site().faults.is_empty());
}

#[test]
#[ignore = "slow"]
fn gives_up_on_a_site_that_stays_busy() {
    let campus = Campus::linked(&["bob"]);
    campus.moodle.site().fail("memberships", Effect::Busy(503, 3600));
    assert_says(&campus.sync().refused(1, "MOODLE_REFUSED"), "try again in 60 minutes");

    for _ in 0..10 {
        campus.moodle.site().fail("memberships", Effect::Busy(429, 0));
    }
    assert_says(&campus.sync().refused(1, "MOODLE_REFUSED"), "busy (status 429)");
    assert_eq!(campus.moodle.site().faults.len(), 3);
}

#[test]
#[ignore = "slow"]
fn quotes_moodles_reason_for_a_refused_score() {
    let campus = Campus::linked(&["bob"]);
    campus.moodle.site().people[1].role = Role::Assistant;
    campus.post("hw1", &[("bob", "8")]);

    let result = campus.class.instructor.run_without_json(&["sync", "grades", "cs101", "--yes"]);
    assert!(result.stdout.contains("hw1, bob: Moodle refused it (Incorrect score received)"), "{result:?}");
}

#[test]
#[ignore = "slow"]
fn bonus_is_capped_and_refused_cells_are_named() {
    let campus = Campus::linked(&["bob", "cleo", "dan"]);
    campus.post("hw1", &[("bob", "12"), ("cleo", "5"), ("dan", "6")]);
    assert_eq!(campus.sync().json()["scores"][0]["remark"], "Moodle stores the maximum");
    assert_eq!(campus.gradebook(), ["hw1 of 10: bob 10, cleo 5, dan 6"]);
    campus.assert_up_to_date();

    for (username, score) in [("bob", 1), ("cleo", 2), ("dan", 3)] {
        campus.run(&format!("grade set cs101/hw1 {username} {score}")).ok();
    }
    campus.moodle.site().cell("hw1", "bob").is_locked = true;
    campus.moodle.site().fail("\"scoreGiven\":2", Effect::Ignore);

    let result = campus.class.instructor.run_without_json(&["sync", "grades", "cs101", "--yes"]);
    assert_eq!(result.code, 1);
    assert!(
        result.stdout.contains("hw1, bob: Moodle could not save it (Internal Server Error); the cell may"),
        "{result:?}"
    );
    assert!(result.stdout.contains("hw1, cleo: Moodle accepted it, but shows 5."), "{result:?}");
    assert_eq!(campus.gradebook(), ["hw1 of 10: bob 10, cleo 5, dan 3"]);
}

#[test]
#[ignore = "slow"]
fn new_maximum_keeps_scores_and_empty_cells() {
    let campus = Campus::linked(&["bob", "cleo", "dan"]);
    campus.moodle.site().people.push(Person::new("stranger", Role::Student));
    campus.post("hw1", &[("bob", "8"), ("cleo", "0")]);
    campus.sync().ok();

    campus.run("assignment edit cs101/hw1 --points 20 --keep-points --yes --lower").ok();
    campus.sync().ok();
    assert_eq!(campus.gradebook(), ["hw1 of 20: bob 8, cleo 0"]);
    campus.assert_up_to_date();
}

#[test]
#[ignore = "slow"]
fn new_maximum_keeps_the_scores_of_inactive_and_suspended_students() {
    let campus = Campus::linked(&["bob", "cleo", "dan"]);
    campus.post("hw1", &[("bob", "8"), ("cleo", "4.5"), ("dan", "5")]);
    campus.sync().ok();

    campus.run("roster state cs101 cleo inactive").ok();
    campus.moodle.site().people.last_mut().unwrap().role = Role::Suspended;
    campus.run("assignment edit cs101/hw1 --points 20 --keep-points --yes --lower").ok();
    campus.sync().ok();
    assert_eq!(campus.gradebook(), ["hw1 of 20: bob 8, cleo 4.5, dan 5"]);
    campus.assert_up_to_date();
}

#[test]
#[ignore = "slow"]
fn repairs_every_cell_after_interrupted_changes_of_points() {
    let campus = Campus::linked(&["bob", "cleo", "dan", "eva", "fay"]);
    campus.post("hw1", &[("bob", "8"), ("cleo", "4.5"), ("eva", "5"), ("fay", "6")]);
    campus.sync().ok();
    for username in ["cleo", "dan", "eva"] {
        campus.run(&format!("roster state cs101 {username} inactive")).ok();
    }
    campus.moodle.site().people.last_mut().unwrap().role = Role::Suspended;

    for points in [20, 40] {
        campus.run(&format!("assignment edit cs101/hw1 --points {points} --keep-points --yes --lower")).ok();
        // Moodle rescales the column, and then the run ends.
        campus.moodle.site().fail("PUT /", Effect::LoseReply);
        campus.moodle.site().fail("PUT /", Effect::Status(500));
        assert_says(&campus.sync().refused(1, "MOODLE_REFUSED"), "sync again");
    }
    assert_eq!(campus.gradebook(), ["hw1 of 40: bob 32, cleo 18, dan 0, eva 20, fay 24"]);

    campus.moodle.site().cell("hw1", "eva").score = Some(7.0);
    let repair = json!({
        "assignment": "hw1", "student": "dan", "moodle": "0", "lectern": null, "remark": "as before the new maximum",
    });
    assert!(campus.sync().json()["scores"].as_array().expect("a list").contains(&repair));
    assert_eq!(campus.gradebook(), ["hw1 of 40: bob 8, cleo 4.5, eva 7, fay 6"]);

    // A zero that the teacher types afterwards stays.
    campus.moodle.site().cell("hw1", "dan").score = Some(0.0);
    campus.assert_up_to_date();
}

#[test]
#[ignore = "slow"]
fn survives_a_slightly_wrong_clock_and_an_expired_token() {
    let campus = Campus::linked(&["bob", "cleo"]);
    campus.post("hw1", &[("bob", "8"), ("cleo", "9")]);

    for (offset, direction) in [(-600, "ahead of"), (600, "behind")] {
        campus.moodle.site().clock_offset_seconds = offset;
        assert_says(&campus.sync().refused(1, "MOODLE_REFUSED"), &format!("seconds {direction} Moodle's"));
    }

    campus.moodle.site().clock_offset_seconds = -30;
    campus.moodle.site().fail("/scores", Effect::ExpireTokens);
    campus.sync().ok();
    assert_eq!(campus.gradebook(), ["hw1 of 10: bob 8, cleo 9"]);

    // By this computer's clock, the edit is still two minutes in the future.
    {
        let mut site = campus.moodle.site();
        site.clock_offset_seconds = 120;
        let now = site.now();
        *site.cell("hw1", "bob") =
            lectern_test_kit::fake_moodle::Cell { score: Some(1.0), changed_at: now, ..Default::default() };
    }
    campus.sync().ok();
    assert_eq!(campus.gradebook(), ["hw1 of 10: bob 8, cleo 9"]);
}

#[test]
#[ignore = "slow"]
fn previews_both_values_and_sends_only_with_consent() {
    let campus = Campus::linked(&["bob", "cleo", "dan", "eva"]);
    campus.post("hw1", &[("bob", "8"), ("cleo", "9"), ("dan", "4"), ("eva", "5")]);
    campus.sync().ok();
    let writes = campus.moodle.site().writes();

    campus.moodle.site().cell("hw1", "bob").score = Some(9.5);
    campus.moodle.site().cell("hw1", "bob").comment = "See me.".into();
    campus.run("extend set cs101/hw1 --student cleo --excused true").ok();
    campus.run("grade hide cs101/hw1 dan").ok();
    campus.run("roster state cs101 eva inactive").ok();

    let preview = campus.run("sync grades cs101/hw1 --preview").json();
    let expected = json!([
        { "assignment": "hw1", "student": "bob", "moodle": "9.5", "lectern": "8", "remark": "" },
        { "assignment": "hw1", "student": "cleo", "moodle": "9", "lectern": null, "remark": "excused" },
        { "assignment": "hw1", "student": "dan", "moodle": "4", "lectern": null, "remark": "not posted" },
    ]);
    assert_eq!(preview["scores"], expected);
    campus.run("sync grades cs101").refused(2, "USAGE");

    let mut terminal = campus.class.instructor.full_screen().arg("sync").arg("grades").arg("cs101").start();
    terminal.wait_for_all(&["excused", "Send? [y/N]"]);
    terminal.keys("n enter");
    terminal.wait_for("Nothing was sent.");
    assert_eq!(campus.moodle.site().writes(), writes);

    campus.sync().ok();
    assert_eq!(campus.gradebook(), ["hw1 of 10: bob 8, eva 5"]);
    assert_eq!(campus.moodle.site().cell("hw1", "bob").comment, "See me.");
    campus.assert_up_to_date();
}

#[test]
#[ignore = "slow"]
fn preview_warns_about_unfinished_tests() {
    let campus = Campus::linked(&["bob"]);
    let preview = || campus.class.instructor.text_output(&["sync", "grades", "cs101", "--preview"]);
    campus.class.assignment("hw1", &["--points", "10"]);
    assert!(preview().contains("There are no scores to send."));

    // The class has no runner, so the tests keep waiting.
    campus.class.file("tests/run_autograder", "#!/bin/sh\n");
    let tests = campus.class.cluster.path("tests");
    campus.run(&format!("test set cs101/hw1 '{}' --total 10", tests.display())).ok();
    campus.class.student.run(&["submit", "cs101/hw1", &campus.class.file("answer", "42")]).ok();

    let shown = preview();
    assert!(shown.contains("Tests haven't finished, so these grades may change: hw1 (ada)."), "{shown}");
}
