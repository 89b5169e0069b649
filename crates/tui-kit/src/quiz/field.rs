//! The input field for a typed quiz answer: either a single line or a multi-line editor.

use crossterm::event::{KeyEvent, MouseEvent};
use lectern_proto::v1::{self, ItemKind};

use crate::action::Action;
use crate::widgets::editor::Editor;
use crate::widgets::line::LineInput;
use crate::widgets::{Outcome, Part};

/// The maximum size of an essay answer that the cluster accepts.
const MAX_ESSAY_BYTES: usize = 20_000;

/// The input field for a typed answer.
pub enum Field {
    /// A single line, for a numeric or short text answer.
    Line(LineInput),
    /// A multi-line editor, for an essay.
    Text(Box<Editor>),
}

impl Field {
    /// Creates the right kind of field for `question`, filled with `text`.
    pub fn new(question: &v1::Question, text: &str) -> Self {
        if question.kind() == ItemKind::Essay {
            Self::Text(Box::new(Editor::new(text).max_bytes(MAX_ESSAY_BYTES).placeholder("Write your answer here.")))
        } else {
            Self::Line(LineInput::new(text))
        }
    }

    /// Returns the typed answer without trailing whitespace. A single line is trimmed at both ends.
    pub fn text(&self) -> String {
        match self {
            Self::Line(line) => line.text().trim().to_owned(),
            Self::Text(editor) => editor.text().trim_end().to_owned(),
        }
    }

    /// Returns the line input, or `None` for an essay.
    pub fn line(&self) -> Option<&LineInput> {
        match self {
            Self::Line(line) => Some(line),
            Self::Text(_) => None,
        }
    }

    /// Returns the editor, or `None` for a single-line answer.
    pub fn editor(&self) -> Option<&Editor> {
        match self {
            Self::Line(_) => None,
            Self::Text(editor) => Some(editor),
        }
    }

    /// Returns true if the answer exceeds the cluster's size limit.
    pub fn is_too_long(&self) -> bool {
        self.editor().is_some_and(|editor| editor.excess().is_some())
    }

    /// Returns the text that was copied or cut since the last call.
    pub fn take_copied(&mut self) -> Option<String> {
        match self {
            Self::Line(_) => None,
            Self::Text(editor) => editor.take_copied(),
        }
    }

    fn part(&mut self) -> &mut dyn Part {
        match self {
            Self::Line(line) => line,
            Self::Text(editor) => &mut **editor,
        }
    }
}

impl Part for Field {
    fn act(&mut self, action: &Action) -> bool {
        self.part().act(action)
    }

    fn text_focus(&self) -> bool {
        true
    }

    fn key(&mut self, key: KeyEvent) -> Outcome {
        self.part().key(key)
    }

    fn paste(&mut self, pasted: &str) {
        self.part().paste(pasted);
    }

    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        self.part().mouse(event)
    }
}
