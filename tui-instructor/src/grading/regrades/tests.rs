use lectern_frontend::features::messages::threads::{Conversation, ThreadMessages};
use lectern_proto::{POINT, v1};

use super::RegradeRequests;
use crate::grading::score_notes::WithNote;
use crate::requests::Requests;
use crate::requests::tests::listed;
use crate::tests::fake::data::{regrades, stale};
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};

type Decide = WithNote<v1::DecideRegradeRequest>;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &RegradeRequests| fake.if_busy(regrades));
    call.change(|_: &Decide| (v1::DecideRegradeResponse { thread: regrades().pop() }, None));
    call.change(|_: &v1::RouteRegradeRequest| v1::RouteRegradeResponse { thread: regrades().pop() });
}

#[test]
fn comment_on_regrade_is_kept_after_a_grade_conflict() {
    let (mut program, mut fake) = start_and_press("R y 8 tab");
    program.type_text("You are right.");
    program.keys("ctrl-s");
    program.answer_change::<Decide>(Err(stale()));
    let mut threads = regrades();
    for regrade in threads.iter_mut().filter_map(|it| it.regrade.as_mut()) {
        regrade.grade_revision = 5;
    }
    program.answer_query::<RegradeRequests>(Ok(threads));
    keys(&mut program, &mut fake, "ctrl-s");
    let decision = program.last::<Decide>().change;
    assert_eq!(
        (&*decision.body, decision.entered_score, decision.grade_revision),
        ("You are right.", Some(8 * POINT), 5)
    );
}

fn conversation() -> Conversation {
    let reason = v1::ThreadMessage { number: 1, body: "Zero is allowed.".into(), ..Default::default() };
    Conversation { thread: regrades().remove(0), messages: vec![reason] }
}

#[test]
fn request_is_decided_beside_reason_and_work() {
    // A request can be opened from its own list, or as a thread.
    for list in ["R", "enter 4"] {
        let (mut program, mut fake) = start_and_press(list);
        program.keys("enter");
        program.serve_with(&mut fake, |call| call.query(|_: &ThreadMessages| conversation()));
        program.assert_shows("y grant");

        program.keys("y 8 tab O K");
        for text in ["Zero is allowed.", ", began", "New score"] {
            program.assert_shows(text);
        }
        keys(&mut program, &mut fake, "ctrl-s");
        let decision = program.last::<Decide>().change;
        assert_eq!((decision.number, decision.grant, decision.entered_score), (14, true, Some(8 * POINT)));
        program.assert_hides("Zero is allowed.");
    }
}

#[test]
fn reading_requests_changes_no_grade() {
    let (mut program, mut fake) = start_and_press("R enter 5 x esc n");
    program.assert_shows("About: Proof");
    keys(&mut program, &mut fake, "5 esc");
    assert!(fake.grades.is_empty() && program.sent::<Decide>().is_empty());
}

#[test]
fn grant_shows_the_raw_score() {
    let (mut program, mut fake) = start_and_press("");
    let mut threads = regrades();
    for regrade in threads.iter_mut().filter_map(|it| it.regrade.as_mut()) {
        (regrade.entered_score, regrade.curve_points) = (Some(7 * POINT), POINT);
    }
    program.keys("R");
    program.serve_with(&mut fake, |call| call.query(|_: &Requests| listed(Vec::new(), threads.clone())));

    program.keys("y 8");
    program.assert_shows("raw score 6, curve +1");

    program.keys("tab O K ctrl-s");
    let decision = program.last::<Decide>().change;
    assert_eq!(decision.entered_score, Some(8 * POINT));
}
