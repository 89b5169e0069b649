//! Tests grading a whole class over a simulated connection on which each call takes 50 ms.

use lectern_tui_kit::app::Input;
use lectern_tui_kit::program::Incoming;
use lectern_tui_kit::screen::{Issued, Work};
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, Scenario, person, rubric};
use super::{keys, settled};
use crate::app::effects::{Effect, Message, Read};
use crate::app::program::Instructor;

/// The simulated latency of one call.
const CALL_MS: i64 = 50;
/// The next submission must appear within this time.
const MAX_WAIT_MS: i64 = 100;
/// The step by which the simulated clock advances.
const STEP_MS: i64 = 5;

/// A simulated connection that delays each response by `CALL_MS`.
#[derive(Default)]
struct SlowLink {
    now_ms: i64,
    /// The pending responses as (delivery time, request, message). If the message is `None`, the entry marks the end of
    /// the request.
    due: Vec<(i64, Issued<Instructor>, Option<Message>)>,
}

impl SlowLink {
    /// Takes the program's effects and schedules their responses. If an effect makes several calls, they run one after
    /// another. For example, a submission arrives before its files.
    fn schedule_responses(&mut self, program: &mut Harness<Instructor>, fake: &mut Fake) {
        while let Some(issued) = program.take(|effect| !matches!(effect, Effect::Follow)) {
            let Work::Program(effect) = &issued.work else { unreachable!("only effects are taken") };
            let (to, request) = (issued.to, issued.request);
            let messages = fake.answer(effect).expect("the cluster answers");
            let mut due_ms = self.now_ms;
            for message in messages {
                due_ms += CALL_MS;
                let copy = Issued { to, request, work: Work::Program(Effect::Follow) };
                self.due.push((due_ms, copy, Some(message)));
            }
            self.due.push((due_ms, issued, None));
        }
    }

    /// Advances the clock by `ms` and delivers the responses that become due.
    fn advance(&mut self, ms: i64, program: &mut Harness<Instructor>, fake: &mut Fake) {
        let end = self.now_ms + ms;
        while self.now_ms < end {
            self.now_ms += STEP_MS;
            program.advance_time(STEP_MS);
            let now_ms = self.now_ms;
            let (done, due) = std::mem::take(&mut self.due).into_iter().partition(|(due_ms, ..)| *due_ms <= now_ms);
            self.due = due;
            for (_, issued, message) in done {
                let (to, request) = (issued.to, issued.request);
                program.input(match message {
                    Some(message) => Input::Incoming(Incoming::Message { to, request, message }),
                    None => Input::Done(request),
                });
            }
            self.schedule_responses(program, fake);
        }
    }
}

/// Each submission must appear within 100 ms, and every rubric score must be saved.
#[test]
fn grading_stays_responsive_on_slow_link() {
    const STUDENTS: usize = 100;
    let mut fake = Fake::new(Scenario::Busy);
    fake.students = STUDENTS;
    fake.rubric.rubric = rubric();
    let mut program = settled(&mut fake);
    keys(&mut program, &mut fake, "enter enter enter");
    let mut link = SlowLink::default();
    let mut longest = 0;
    for student in 1..STUDENTS {
        program.keys("1 c 1 c 1 n");
        link.schedule_responses(&mut program, &mut fake);
        let name = person(student).username;
        // Student 5 submitted nothing.
        let expected = if student == 5 { "Nothing was submitted".into() } else { format!("I, {name}, began") };
        let mut waited = 0;
        while !program.screen().contains(&expected) {
            assert!(waited < MAX_WAIT_MS, "{name} is not there after {waited} ms:\n{}", program.screen());
            link.advance(STEP_MS, &mut program, &mut fake);
            waited += STEP_MS;
        }
        longest = longest.max(waited);
        // Simulate a very fast grader, who reads each submission for only 50 ms.
        link.advance(CALL_MS, &mut program, &mut fake);
    }
    assert_eq!(longest, 0, "prefetched work is shown without waiting");
    program.keys("1 c 1 c 1 ctrl-s");
    link.schedule_responses(&mut program, &mut fake);
    link.advance(4 * CALL_MS, &mut program, &mut fake);
    assert_eq!(fake.rubric.mark_requests.len(), STUDENTS);
    assert!(!program.app().is_saving());
    assert!(program.effects().all(|effect| !matches!(effect, Effect::Read(Read::Work(..)))));
}
