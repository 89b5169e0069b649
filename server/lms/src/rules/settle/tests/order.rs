//! Tests that the resulting grades are the same whether work is graded before or after a rule change.

use std::collections::VecDeque;

use lectern_proto::POINT;
use lectern_proto::v1::{GradingPolicy, OverriddenDate};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use crate::fixture::{Class, HOUR_MS};
use crate::records::gradebook_rows::Cell;
use crate::records::policy;
use crate::rules::settle::fixture::{apply, caches, daily, extend, new_policy, post, recalculate, set_grade, update};

const SLUGS: [&str; 3] = ["hw1", "hw2", "hw3"];

/// Something that happens to Ada's work. The first field is an index into `SLUGS`.
#[derive(Clone, Copy, Debug)]
enum Event {
    /// Ada submits, this many hours after her previous attempt.
    Submit(usize, i64),
    /// The due date moves to this many hours from now.
    Due(usize, i64),
    /// Ada gets her own due date, this many hours from now.
    Extend(usize, i64),
    Grade(usize, i64, bool),
    Points(usize, i64),
    ForSubmitting(usize, bool),
    Excuse(usize, bool),
    Post(usize),
    /// The grading policy changes. The fields are the daily deduction, the late days and the score for missing work.
    Policy(u32, u32, Option<u32>),
}

impl Event {
    /// Assigns the event to a numbered queue. The test shuffles events, but keeps their order within each queue. Two
    /// events share a queue if one overwrites the other, or if their order affects a submission's receipt.
    fn queue(self) -> usize {
        match self {
            Self::Submit(..) | Self::Due(..) | Self::Extend(..) => 0,
            Self::Policy(..) => 1,
            Self::Post(_) => 2,
            Self::Grade(at, ..) => 3 + at,
            Self::Points(at, _) => 6 + at,
            Self::ForSubmitting(at, _) => 9 + at,
            Self::Excuse(at, _) => 12 + at,
        }
    }

    fn run(self, class: &mut Class, attempt: u32) {
        let from_now = |class: &Class, hours: i64| Some(class.world.now_ms + hours * HOUR_MS);
        match self {
            Self::Submit(at, hours) => {
                class.advance(hours * HOUR_MS);
                class.submit("ada", SLUGS[at], &class.world.now_ms.to_string(), "").unwrap();
            }
            Self::Grade(at, points, waive) => set_grade(class, SLUGS[at], "ada", attempt, points, waive),
            Self::Post(at) => post(class, SLUGS[at]),
            _ => drop(apply(class, |class| match self {
                Self::Due(at, hours) => update(class, SLUGS[at], true, |it| it.due_at_ms = from_now(class, hours)),
                Self::Extend(at, hours) => {
                    extend(class, SLUGS[at], true, |it| it.due = Some(OverriddenDate { at_ms: from_now(class, hours) }))
                }
                Self::Points(at, points) => update(class, SLUGS[at], true, |it| it.points_possible = points * POINT),
                Self::ForSubmitting(at, on) => update(class, SLUGS[at], true, |it| it.points_for_submitting = on),
                Self::Excuse(at, excused) => extend(class, SLUGS[at], true, |it| it.excused = excused),
                Self::Policy(percent, days, missing_percent) => {
                    new_policy(class, GradingPolicy { missing_percent, ..daily(percent, days) }, true)
                }
                Self::Submit(..) | Self::Grade(..) | Self::Post(_) => unreachable!("not a rule"),
            })),
        }
    }
}

fn any_event() -> impl Strategy<Value = Event> {
    let at = || 0..SLUGS.len();
    let missing = prop::option::of(prop::sample::select(vec![0, 5_000]));
    prop_oneof![
        5 => (at(), 1_i64..40).prop_map(|(at, hours)| Event::Submit(at, hours)),
        2 => (at(), -60_i64..30).prop_map(|(at, hours)| Event::Due(at, hours)),
        1 => (at(), -60_i64..30).prop_map(|(at, hours)| Event::Extend(at, hours)),
        4 => (at(), 0_i64..=20, prop::bool::weighted(0.2)).prop_map(|(at, points, waive)| Event::Grade(at, points, waive)),
        1 => (at(), 1_i64..5).prop_map(|(at, tens)| Event::Points(at, 10 * tens)),
        1 => (at(), any::<bool>()).prop_map(|(at, on)| Event::ForSubmitting(at, on)),
        1 => (at(), any::<bool>()).prop_map(|(at, on)| Event::Excuse(at, on)),
        2 => at().prop_map(Event::Post),
        3 => (0_u32..30, 0_u32..5, missing).prop_map(|(percent, days, missing)| Event::Policy(percent, days, missing)),
    ]
}

/// Runs the events in a shuffled order. They are first split into queues (see [`Event::queue`]). At each step, the next
/// number in `picks` selects a queue, and that queue's first event runs.
///
/// A `Grade` event applies to the latest attempt that precedes it in `events`, or to the first attempt if none does.
/// The event is delayed until that attempt has been submitted.
fn run(events: &[Event], picks: &[usize]) -> Class {
    let mut class = Class::new();
    for slug in SLUGS {
        class.assignment(slug, 20, |_| {});
    }
    class.set_policy(daily(10, 2)).unwrap();
    let submitted = |events: &[Event], slug: usize| {
        u32::try_from(events.iter().filter(|event| matches!(event, Event::Submit(at, _) if *at == slug)).count())
            .unwrap()
    };
    let mut queues = vec![VecDeque::new(); 15];
    for (position, event) in events.iter().enumerate() {
        let attempt = match *event {
            Event::Grade(at, ..) => submitted(&events[..position], at).max(submitted(events, at).min(1)),
            _ => 0,
        };
        queues[event.queue()].push_back((*event, attempt));
    }
    let mut done = Vec::new();
    for pick in picks.iter().cycle().take(events.len()) {
        let is_ready = |queue: &&mut VecDeque<(Event, u32)>| match queue.front() {
            Some((Event::Grade(at, ..), attempt)) => submitted(&done, *at) >= *attempt,
            other => other.is_some(),
        };
        let mut ready: Vec<_> = queues.iter_mut().filter(is_ready).collect();
        let chosen = pick % ready.len();
        let (event, attempt) = ready[chosen].pop_front().unwrap();
        event.run(&mut class, attempt);
        done.push(event);
    }
    class.advance(0);
    class
}

/// Returns Ada's and Bob's gradebook cells. Clears the fields that may depend on the order of events.
fn gradebook(class: &Class) -> Vec<Cell> {
    let rows = ["ada", "bob"].map(|user| class.stored_row(user));
    let cells = rows.iter().flat_map(|row| (1..=3).map(|number| row.cell(number)));
    cells.map(|cell| Cell { posted: false, needs_grading: false, grade_revision: 0, ..cell }).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(37), ..ProptestConfig::default() })]

    /// Runs the same events in two random orders. Also checks that each rule change has the effect that was previewed.
    #[test]
    #[ignore = "slow"]
    fn grades_do_not_depend_on_event_order(
        events in prop::collection::vec(any_event(), 1..24),
        picks in prop::array::uniform2(prop::collection::vec(0_usize..60, 24)),
    ) {
        let mut results = Vec::new();
        for picks in &picks {
            let mut class = run(&events, picks);
            // If a grader stops waiving a late deduction, that work can take late days away from another assignment.
            // `SetGrade` has no option to lower the other assignment's posted grade, so that grade may be frozen at its
            // old value. Unfreeze it before comparing.
            if gradebook(&class).iter().any(|cell| cell.frozen) {
                prop_assert!(events.iter().any(|event| matches!(event, Event::Post(_))));
                apply(&mut class, |_| recalculate(true));
            }
            let settled = caches(&class);
            apply(&mut class, |_| recalculate(true));
            prop_assert!(caches(&class) == settled, "deriving from scratch changed something");

            let cells = gradebook(&class);
            let bank = policy::read(&class.world.store, class.course_id()).unwrap().policy.unwrap().late_days;
            prop_assert!(cells[..3].iter().map(|cell| cell.late_days).sum::<u32>() <= bank);
            results.push(cells);
        }
        prop_assert_eq!(&results[0], &results[1]);
    }
}
