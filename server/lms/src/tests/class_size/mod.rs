//! Counts what commands and queries read and write in a small and a large class. Apply runs one command at a time, so a
//! command that grows with the class delays every other course.

mod commands;
mod exam;
mod grading;

use lectern_proto::internal::v1::Advance;
use lectern_proto::{POINT, v1};

use crate::fixture::send::Command;
use crate::fixture::{Class, on, sample};
use crate::jobs;
use crate::store::test_probe::Cost;

/// Returns what `step` reads and writes.
fn cost_of<T>(class: &mut Class, step: impl FnOnce(&mut Class) -> T) -> Cost {
    class.world.store.probe.take();
    step(class);
    class.world.store.probe.take()
}

/// Applies a command, and then its jobs. Returns the most rows that any one of these entries touches.
fn largest_entry(class: &mut Class, who: &str, command: impl Command) -> usize {
    let mut rows = cost_of(class, |class| class.send(who, command).unwrap()).rows();
    while jobs::next_due(&class.world.store).unwrap().is_some_and(|due_ms| due_ms <= class.world.now_ms) {
        rows = rows.max(cost_of(class, |class| class.send("", Advance::default()).unwrap()).rows());
    }
    rows
}

/// Adds students, and returns their usernames.
fn add_students(class: &mut Class, count: usize) -> Vec<String> {
    let names: Vec<_> = (0..count).map(|number| format!("s{number}")).collect();
    for name in &names {
        class.add_student(name);
    }
    names
}

/// Returns a request that adds a point to the scores of `hw1`.
fn curve() -> v1::ChangeGradesRequest {
    v1::ChangeGradesRequest { what: Some(sample::rule(v1::grade_rule::How::Add(POINT))), ..on("hw1") }
}
