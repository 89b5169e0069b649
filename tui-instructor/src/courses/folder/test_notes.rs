//! Collects the notes about uploaded tests, so that one which applies to many assignments is shown once.

/// Each note with the assignments that it is about, in the order of arrival.
#[derive(Default)]
pub struct TestNotes(Vec<(String, Vec<String>)>);

impl TestNotes {
    pub fn add(&mut self, assignment: &str, note: String) {
        match self.0.iter_mut().find(|(known, _)| *known == note) {
            Some((_, assignments)) => assignments.push(assignment.into()),
            None => self.0.push((note, vec![assignment.into()])),
        }
    }

    /// Returns a line for each note. The shared notes come first.
    pub fn lines(&self, course: &str) -> Vec<String> {
        let mut notes = self.0.clone();
        notes.sort_by_key(|(_, assignments)| assignments.len() == 1);

        let mut lines = Vec::new();
        for (note, mut assignments) in notes {
            assignments.sort();
            lines.push(format!("{course}/{}: {note}", assignments.join(", ")));
        }
        lines
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shared_note_is_shown_once() {
        let mut notes = TestNotes::default();
        for (assignment, note) in [("hw2", "Own."), ("hw2", "Shared."), ("hw1", "Shared.")] {
            notes.add(assignment, note.into());
        }
        assert_eq!(notes.lines("cs1"), ["cs1/hw1, hw2: Shared.", "cs1/hw2: Own."]);
    }
}
