//! Compares the code in an answer with the open programming tasks, whatever the question seemed to be about.

use super::code::code_in;
use crate::model::budget::truncate;
use crate::model::request::Turn;
use crate::task::{Code, Conversation, Likeness, Task, Vocabulary, Wording};

/// How many earlier turns are searched for code that the answer continues.
const MAX_TURNS: usize = 12;
/// How much of each turn is read.
const MAX_TURN_BYTES: usize = 4_000;

/// The open programming tasks, and the conversation that leads up to an answer.
#[derive(Clone, Debug, Default)]
pub struct OpenTasks {
    tasks: Vec<Task>,
    /// The latest turns and the question, oldest first.
    turns: Vec<String>,
    /// The question in English, or empty.
    translation: String,
    is_foreign: bool,
    asks_again: bool,
}

impl OpenTasks {
    /// Prepares for the answer to `message`. `asks_again` is true if the student was refused a solution before.
    pub fn new(tasks: Vec<Task>, course: &Vocabulary, history: &[Turn], message: &str, asks_again: bool) -> OpenTasks {
        let recent = history[history.len().saturating_sub(MAX_TURNS)..].iter().map(Turn::text);
        let turns = recent.chain([message]).map(|text| truncate(text, MAX_TURN_BYTES).0.to_owned()).collect();
        OpenTasks { tasks, turns, translation: String::new(), is_foreign: course.is_foreign(message), asks_again }
    }

    /// Also compares the question's English translation with the tasks.
    #[must_use]
    pub fn with_translation(self, translation: String) -> OpenTasks {
        OpenTasks { translation, ..self }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.tasks.is_empty()
    }

    /// Returns how much the code in `answer` resembles a solution, together with any earlier code that it continues.
    pub(super) fn likeness(&self, answer: &str) -> Likeness {
        let message = self.turns.last().map_or("", String::as_str);
        let mut lines = code_in(answer);
        let mut code = Code::new(&lines);
        let mut said = format!("{message}\n{}\n{answer}", self.translation);
        for turn in self.turns.iter().rev() {
            let earlier = code_in(turn);
            if code.continues(&Code::new(&earlier)) {
                lines = format!("{earlier}\n{lines}");
                code = Code::new(&lines);
                said.extend(["\n", turn]);
            }
        }
        let conversation = Conversation {
            wording: Wording::new(&said),
            is_foreign: self.is_foreign,
            asks_for_program: Wording::new(message).mentions_program(),
            asks_again: self.asks_again,
        };
        self.tasks.iter().map(|task| task.likeness(&code, &conversation)).max().unwrap_or_default()
    }
}
