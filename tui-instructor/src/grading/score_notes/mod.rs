//! Tells the staff about scores that a correction or a curve doesn't reach.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, OptionalRead as _, Result, Session, could_not_read};
use lectern_frontend::text;
use lectern_proto::v1::{self, ScoreNoteKind};

/// The most students that a sentence names.
const MAX_NAMED: usize = 8;

/// Reads the notes on an assignment's scores, or on those of `user`.
pub async fn read(hw: &AssignmentRef, user: &str, session: &Session) -> Result<Vec<v1::ScoreNote>> {
    let response = session.call(v1::ListScoreNotesRequest { user: user.into(), ..hw.request() }).await;
    Ok(response.if_available()?.unwrap_or_default().notes)
}

/// Returns what to tell somebody who has just graded `user`. The grade is saved, so a failed read is no error.
pub async fn after_grading(hw: &AssignmentRef, user: &str, session: &Session) -> Option<String> {
    match read(hw, user, session).await {
        Ok(notes) => describe_for_grader(&notes),
        Err(error) => Some(could_not_read("the warnings about this score", &error)),
    }
}

/// Prints the result of [`after_grading`].
pub async fn warn_after_grading(hw: &AssignmentRef, user: &str, session: &Session) {
    if let Some(warning) = after_grading(hw, user, session).await {
        session.note(&warning);
    }
}

/// Names the typed scores and adjustments, which a regrade or a rerun leaves alone.
pub async fn left_alone(hw: &AssignmentRef, session: &Session) -> Option<String> {
    match read(hw, "", session).await {
        Ok(notes) => describe_typed(&notes),
        Err(error) => Some(could_not_read("which scores were typed and stay as they are", &error)),
    }
}

/// Prints the result of [`left_alone`].
pub async fn warn_about_typed(hw: &AssignmentRef, session: &Session) {
    if let Some(warning) = left_alone(hw, session).await {
        session.note(&warning);
    }
}

/// A regrade on a screen, followed by its notes.
#[derive(Clone, Debug, PartialEq)]
pub struct WithNote<C> {
    pub change: C,
    pub hw: AssignmentRef,
    /// The regraded student, or `None` for the whole class.
    pub user: Option<String>,
}

impl<C: Change> Change for WithNote<C> {
    type Output = (C::Output, Option<String>);

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        let output = self.change.apply(session).await?;
        let note = match &self.user {
            Some(user) => after_grading(&self.hw, user, session).await,
            None => left_alone(&self.hw, session).await,
        };
        Ok((output, note))
    }
}

pub fn append(message: String, note: Option<String>) -> String {
    match note {
        Some(note) => format!("{message} {note}"),
        None => message,
    }
}

pub fn username(note: &v1::ScoreNote) -> String {
    note.student.as_ref().map_or_default(|student| text::clean(&student.username))
}

/// Words the notes that concern somebody who has just graded the student.
pub fn describe_for_grader(notes: &[v1::ScoreNote]) -> Option<String> {
    let describe = |note: &v1::ScoreNote| {
        let name = username(note);
        match note.kind() {
            ScoreNoteKind::AboveFullMarks => Some(format!("An adjustment takes {name}'s score above full marks.")),
            ScoreNoteKind::Individual => {
                Some(format!("{name} keeps an individual score of {}.", text::points(note.score)))
            }
            _ => None,
        }
    };
    let sentences: Vec<String> = notes.iter().filter_map(describe).collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

fn describe_typed(notes: &[v1::ScoreNote]) -> Option<String> {
    let mut sentences = Vec::new();
    if let Some(names) = list(notes, ScoreNoteKind::Typed, |note| note.score) {
        sentences.push(format!("Typed or imported scores stay: {names}. `grade clear` removes them."));
    }
    // A granted regrade may have given the credit that a corrected key now gives again.
    if let Some(names) = list(notes, ScoreNoteKind::Adjusted, |note| note.calculated) {
        sentences.push(format!("Adjustments stay on top: {names}. `grade mark --adjustment 0` removes them."));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Names the students with notes of one kind, each with a number of points.
fn list(notes: &[v1::ScoreNote], kind: ScoreNoteKind, points: fn(&v1::ScoreNote) -> i64) -> Option<String> {
    let notes = notes.iter().filter(|note| note.kind() == kind);
    let mut names: Vec<String> =
        notes.map(|note| format!("{} ({})", username(note), text::points(points(note)))).collect();
    if names.len() > MAX_NAMED {
        let more = names.split_off(MAX_NAMED).len();
        names.push(format!("and {more} more"));
    }
    (!names.is_empty()).then(|| names.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn note(kind: ScoreNoteKind) -> v1::ScoreNote {
        let student = Some(v1::PersonRef { username: "bob".into(), ..Default::default() });
        v1::ScoreNote { student, kind: kind.into(), score: 240_000, calculated: 0 }
    }

    #[test]
    fn grader_is_not_told_about_own_typing() {
        let notes = [note(ScoreNoteKind::Typed), note(ScoreNoteKind::Individual)];
        assert_eq!(describe_for_grader(&notes).unwrap(), "bob keeps an individual score of 24.");
    }

    #[test]
    fn long_list_is_cut() {
        assert!(describe_typed(&vec![note(ScoreNoteKind::Typed); 10]).unwrap().contains("bob (24), and 2 more."));
        assert_eq!(describe_typed(&[note(ScoreNoteKind::NotCurved)]), None);
    }
}
