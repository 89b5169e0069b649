//! A whole hall starts an exam at once, so one start must not grow with the hall or with the question bank.

use lectern_proto::v1::{self, ItemKind, QuizSettings, SubmissionType};

use super::{add_students, cost_of};
use crate::fixture::{Class, cs101, on};
use crate::requests::quizzes::fixture::{Exam, add_items, draw, item, settings};
use crate::store::test_probe::Cost;

/// What the last student's start costs.
#[derive(Debug, PartialEq)]
struct Start {
    rows_read: usize,
    rows_written: usize,
    events: usize,
    /// The rows of the queries that the app makes next.
    rows_queried: usize,
}

/// Lets a hall start `q1`. Returns the last student's start, and the bytes that it writes.
fn last_start(class: &mut Class, students: usize, timed_assignment: bool) -> (Start, usize) {
    let mut cost = Cost::default();
    let names = add_students(class, students);
    for name in &names {
        let request = v1::StartQuizAttemptRequest { timed_assignment, ..on("q1") };
        cost = cost_of(class, |class| class.send(name, request).unwrap());
    }

    let events = class.world.events.len();
    let name = &names[students - 1];
    let queries = cost_of(class, |class| {
        if timed_assignment {
            class.seen_by(name, "q1");
        } else {
            class.ask(name, &v1::GetQuizAttemptRequest { ..on("q1") }).unwrap();
        }
        class.ask(name, &v1::ListAnnouncementsRequest { ..cs101() }).unwrap()
    });

    let Cost { rows_read, rows_written, bytes_written, .. } = cost;
    (Start { rows_read, rows_written, events, rows_queried: queries.rows_read }, bytes_written)
}

#[test]
fn quiz_start_does_not_grow() {
    let start = |students: usize, questions: usize| {
        let mut exam = Exam::new();
        add_items(&mut exam.class, vec![item(ItemKind::Choice); questions]).unwrap();
        exam.set(QuizSettings { exam: true, shuffle_options: true, ..settings(vec![draw(8, "loops"); 5]) }).unwrap();
        last_start(&mut exam.class, students, false)
    };

    let (small, _) = start(3, 120);
    let (large, bytes_written) = start(100, 2_000);
    assert_eq!(small, large);
    assert!(large.rows_read <= 110 && large.rows_written <= 5 && large.events == 1, "{large:?}");
    assert!(bytes_written <= 3_000, "{bytes_written}");
}

#[test]
fn timed_start_does_not_grow() {
    let start = |students: usize| {
        let mut class = Class::new();
        class.assignment("q1", 40, |it| {
            it.submission_types = vec![SubmissionType::Files.into()];
            it.time_limit_seconds = 1_800;
            it.lock_at_ms = it.due_at_ms;
            it.exam = true;
        });
        last_start(&mut class, students, true)
    };

    let (large, bytes_written) = start(100);
    assert!(large.rows_read <= 30 && large.rows_written <= 5 && large.events == 2, "{large:?}");
    assert_eq!(start(3), (large, bytes_written));
}
