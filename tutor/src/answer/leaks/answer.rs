//! Builds the guard for one answer, according to the allowed level of help.

use lectern_proto::fingerprint::Fingerprint;

use super::{Guard, is_about_programs};
use crate::answer::policy::Level;
use crate::model::request::Turn;

/// The number of recent tutor turns to scan for questions that the tutor asked the student.
const RECENT_TURNS: usize = 3;

/// The inputs for building a [`Guard`], which checks a tutor's answer for leaked solutions.
#[derive(Debug, Clone, Copy, Default)]
pub struct Subject<'a> {
    /// The text of the assignment that the question is about, or empty if there is none.
    pub task: &'a str,
    /// The thread's earlier messages.
    pub history: &'a [Turn],
    /// Whether the assignment is a quiz, in which case its correct answers are known.
    pub is_quiz: bool,
    /// Whether the work is known to be a program, whatever the conversation says.
    pub is_program: bool,
    /// The student's question.
    pub message: &'a str,
    /// The section titles that the answer may refer to.
    pub section_titles: &'a str,
}

impl Subject<'_> {
    /// Builds the guard for an answer at the given level.
    ///
    /// The guard always covers the unreleased correct answers in `fingerprint`. At any level below a full explanation,
    /// the guard also covers the answers to questions found in the assignment, in the student's message and in the
    /// tutor's recent turns. If the work is a program, it covers new code instead. The model may repeat text that is
    /// already in the conversation.
    pub fn guard(&self, fingerprint: Fingerprint, level: Level) -> Guard {
        let conversation = self.conversation();
        let has_answer_key = self.is_quiz && !fingerprint.is_empty();
        let mut guard = Guard::new(fingerprint, &conversation);
        if level != Level::FullExplanation && (self.is_program || is_about_programs(&conversation)) {
            guard = guard.with_any_program();
        }
        match level {
            // A program's sample output isn't a calculation whose result is secret.
            _ if self.is_program && !self.is_quiz => guard,
            // A hint only says where to look. There is an answer key, so the guard doesn't need to infer the answer
            // from the questions.
            Level::Hint | Level::GuidingQuestion if has_answer_key => guard
                .with_calculations(self.task)
                .with_calculations(self.message)
                .with_section_titles(self.section_titles)
                .with_any_code(),
            Level::Hint | Level::GuidingQuestion => {
                let guard = guard.with_question(self.task).with_question(self.message);
                self.recent_tutor_turns()
                    .fold(guard, Guard::with_question)
                    .with_section_titles(self.section_titles)
                    .with_any_code()
            }
            // Only guard calculations: explaining a concept needs definitions, and an example introduces new numbers.
            Level::Concept | Level::AnalogousExample => self
                .recent_tutor_turns()
                .fold(guard.with_calculations(self.task).with_calculations(self.message), Guard::with_calculations),
            Level::FullExplanation => guard,
        }
    }

    /// Returns the tutor's most recent turns, newest first.
    fn recent_tutor_turns(&self) -> impl Iterator<Item = &str> {
        let texts = self.history.iter().rev().filter_map(|turn| match turn {
            Turn::Tutor(text) => Some(text.as_str()),
            Turn::Student(_) => None,
        });
        texts.take(RECENT_TURNS)
    }

    /// Returns the history, the student's question and the assignment as one text.
    fn conversation(&self) -> String {
        self.history.iter().map(Turn::text).chain([self.message, self.task]).collect::<Vec<_>>().join("\n")
    }
}
