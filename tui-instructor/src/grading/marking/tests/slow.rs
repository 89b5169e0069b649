//! Tests grading a whole class over a simulated connection on which each call takes 50 ms.

use std::collections::HashMap;

use lectern_test_kit::screens::{FakeServer, Harness};

use crate::app::Instructor;
use crate::app::effects::{Effect, Message};
use crate::grading::marking::work::Attempt;
use crate::tests::fake::{Call, Fake, person};
use crate::tests::start_with;

/// The simulated latency of one call.
const CALL_MS: i64 = 50;
/// The step by which the simulated clock advances.
const STEP_MS: i64 = 5;

/// A simulated connection that delays each response by `CALL_MS`.
struct SlowLink {
    fake: Fake,
    now_ms: i64,
    /// When each pending operation or effect was started.
    started_ms: HashMap<String, i64>,
}

impl SlowLink {
    fn is_due(&mut self, request: &str) -> bool {
        let is_due = self.now_ms >= *self.started_ms.entry(request.into()).or_insert(self.now_ms) + CALL_MS;
        if is_due {
            self.started_ms.remove(request);
        }
        is_due
    }

    /// Advances the clock by `ms` and delivers the responses that become due.
    fn advance(&mut self, ms: i64, program: &mut Harness<Instructor>) {
        program.serve(self);
        for _ in 0..ms / STEP_MS {
            self.now_ms += STEP_MS;
            program.advance_time(STEP_MS);
            program.serve(self);
        }
    }
}

impl FakeServer<Instructor> for SlowLink {
    fn operation(&mut self, call: &mut Call<'_>) {
        if self.is_due(call.operation.key()) {
            self.fake.operation(call);
        }
    }

    fn effect(&mut self, effect: &Effect) -> Option<Vec<Message>> {
        if self.is_due(&format!("{effect:?}")) { self.fake.answer(effect) } else { None }
    }
}

/// Each submission must be prefetched, so that it appears without waiting, and every rubric score must be saved.
#[test]
fn grading_stays_responsive_on_slow_link() {
    const STUDENTS: usize = 100;
    let mut fake = Fake { students: STUDENTS, ..Fake::with_rubric() };
    let mut program = start_with(&mut fake, "enter enter enter");
    let mut link = SlowLink { fake, now_ms: 0, started_ms: HashMap::new() };
    for student in 1..STUDENTS {
        program.keys("1 1 c 1 n");
        let name = person(student).username;
        // Student 5 submitted nothing.
        let expected = if student == 5 { "Nothing was submitted".to_owned() } else { format!("I, {name}, began") };
        assert!(program.screen().contains(&expected), "{name} was not prefetched:\n{}", program.screen());
        // Simulate a very fast grader, who reads each submission for only 50 ms.
        link.advance(CALL_MS, &mut program);
    }
    program.keys("1 1 c 1 ctrl-s");
    link.advance(4 * CALL_MS, &mut program);
    assert_eq!(link.fake.rubric.mark_requests.len(), STUDENTS);
    assert!(!program.app().is_saving());
    assert!(program.pending().all(|operation| operation.get::<Attempt>().is_none()));
}
