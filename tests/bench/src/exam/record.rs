//! What the students of one hall saw.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use lectern_client::v1;

use crate::deadline::waits::Wait;

/// Something that students wait for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Figure {
    /// From sending the password to the home.
    SignIn,
    RushSignIn,
    /// From sending the access code to the first question, or to the task.
    FirstQuestion,
    /// From opening the workbench until it lists the downloaded files.
    StarterFiles,
    /// From the key to the acknowledgement.
    Answer,
    /// From confirming to the verified receipt.
    Receipt,
    /// From the proctor's key to the student's screen.
    Correction,
    AddedTime,
    /// From the end of a student's time until the app has the score, or in a programming exam, confirms the end.
    End,
}

/// How far a student has come. One who gives up is done.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    #[default]
    Arriving,
    Seated,
    Started,
    Done,
}

/// What one student's app was told.
#[derive(Clone, Default)]
pub struct Desk {
    pub stage: Stage,
    /// The last acknowledged answer, by the question's number.
    pub answers: BTreeMap<u32, v1::Answer>,
    pub submission: Option<v1::Submission>,
    pub score: Option<i64>,
}

/// The observations of one hall.
#[derive(Default)]
pub struct Record {
    /// By the student's number.
    pub desks: Vec<Desk>,
    /// Their times count from the first arrival.
    pub waits: BTreeMap<Figure, Vec<Wait>>,
    pub corrected_at: Option<Instant>,
    pub time_added_at: Option<Instant>,
    /// When the leader failed, counted from the first arrival.
    pub failed_after: Option<Duration>,
    /// The errors that the students and the proctor saw, and how often.
    pub errors: BTreeMap<String, u32>,
    /// How late a timer fired on the apps' threads, at worst. This wait is part of the figures, but isn't the server's.
    pub lag: Duration,
}

impl Record {
    pub fn waits_for(&self, figure: Figure) -> &[Wait] {
        self.waits.get(&figure).map_or(&[], Vec::as_slice)
    }

    pub fn desk(&mut self, student: u32) -> &mut Desk {
        &mut self.desks[student as usize]
    }

    /// Returns true if the first `students` have all reached `stage`.
    pub fn have_reached(&self, students: u32, stage: Stage) -> bool {
        self.desks[..students as usize].iter().all(|desk| desk.stage >= stage)
    }

    pub fn fail(&mut self, message: String) {
        *self.errors.entry(message).or_default() += 1;
    }
}
