//! The student's running attempts at quizzes and timed assignments. The banner keeps them current.

use std::collections::BTreeMap;

use lectern_frontend::features::coursework::sitting::Sitting;
use lectern_frontend::features::coursework::sitting::announcements::Announcements;
use lectern_proto::v1;

use crate::app::model::AssignmentRef;

/// The running attempts, and what the staff have announced.
#[derive(Default)]
pub struct Sittings {
    /// The attempts, from their start until the server has confirmed their end.
    pub running: BTreeMap<AssignmentRef, Sitting>,
    /// The newest announcements by course.
    pub announcements: BTreeMap<String, Announcements>,
    /// The quiz whose running attempt was on the attempt screen last.
    pub opened_attempt: Option<AssignmentRef>,
    /// The quiz whose overview waits for the answer to its start.
    pub starting: Option<AssignmentRef>,
}

impl Sittings {
    /// Records an attempt that the attempt screen has read.
    pub fn show_attempt(&mut self, name: &AssignmentRef, attempt: &v1::QuizAttempt) {
        let known = self.running.get(name).filter(|it| it.started_at_ms == attempt.started_at_ms);
        let (is_known, is_pressing) = (known.is_some(), known.is_some_and(|it| it.is_pressing));

        self.opened_attempt = None;
        if let Some(sitting) = Sitting::of_attempt(name, attempt, is_pressing) {
            self.running.insert(name.clone(), sitting);
            self.opened_attempt = Some(name.clone());
        } else if is_known {
            self.running.remove(name);
        }
    }
}
