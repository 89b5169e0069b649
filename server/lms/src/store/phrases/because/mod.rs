//! All refusals, with one constructor function each: `return refuse(because::username_taken(&username))`.
//!
//! Each refusal has a machine-readable reason, a description of what happened, and optional advice on what to do.

mod checks;
mod classroom;
mod courses;
mod general;
mod grading;
mod help_queue;
mod imports;
mod lateness;
mod people;
mod quizzes;
mod ssh;
mod threads;
mod timed;
mod work;

pub(crate) use checks::*;
pub(crate) use classroom::*;
pub(crate) use courses::*;
pub(crate) use general::*;
pub(crate) use grading::*;
pub(crate) use help_queue::*;
pub(crate) use imports::*;
pub(crate) use lateness::*;
pub(crate) use people::*;
pub(crate) use quizzes::*;
pub(crate) use ssh::*;
pub(crate) use threads::*;
pub(crate) use timed::*;
pub(crate) use work::*;

use crate::store::phrases::Phrase;

const SUBJECTS: &[&[Phrase]] = &[
    checks::PHRASES,
    classroom::PHRASES,
    courses::PHRASES,
    general::PHRASES,
    grading::PHRASES,
    help_queue::PHRASES,
    imports::PHRASES,
    lateness::PHRASES,
    people::PHRASES,
    quizzes::PHRASES,
    ssh::PHRASES,
    threads::PHRASES,
    timed::PHRASES,
    work::PHRASES,
];

/// Returns the message templates of all refusals.
pub(super) fn all() -> impl Iterator<Item = &'static Phrase> {
    SUBJECTS.iter().copied().flatten()
}
