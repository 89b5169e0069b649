//! Errors in formulas.

use std::ops::Range;

/// An error in a formula, and where it is.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{kind}")]
pub struct FormulaError {
    /// What is wrong.
    pub kind: ErrorKind,
    /// The byte range of the error in the formula. If something is missing, this is an empty range at that position.
    pub span: Range<usize>,
}

/// What is wrong with a formula.
///
/// When a command is refused because of a formula, the message becomes part of the replicated state. All nodes must
/// store the same text, so changing a message needs a new data format.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ErrorKind {
    /// The formula exceeds [`super::MAX_LENGTH`].
    #[error("a formula has at most {} characters", super::MAX_LENGTH)]
    TooLong,
    /// The formula is nested too deeply, or would take too long to calculate.
    #[error("this is too complex to calculate")]
    TooComplex,
    /// A character has no meaning in formulas.
    #[error("unexpected character{0}")]
    Character(&'static str),
    /// A number is malformed or too large.
    #[error("expected a number such as 12.5, or a name in quotes such as '2nd-exam'")]
    Number,
    /// A token is missing or out of place.
    #[error("expected {0}")]
    Expected(&'static str),
    /// A function doesn't exist.
    #[error("unknown function (the functions are {})", super::parser::function_names())]
    UnknownFunction,
    /// A function has the wrong arguments.
    #[error("write this as {0}")]
    Arguments(&'static str),
    /// A name doesn't exist. `hint` is empty, or a suggestion in parentheses.
    #[error("no assignment, group or column is called {name}{hint}")]
    UnknownName {
        /// The name as written.
        name: String,
        /// What the author may have meant.
        hint: String,
    },
    /// Columns depend on each other.
    #[error("a column can't depend on itself ({0})")]
    Cycle(String),
    /// Two lists have different lengths.
    #[error("a list of {0} items can't be paired with a list of {1}")]
    Lengths(usize, usize),
    /// A formula combines two groups, but none of their assignments have matching names, such as `hw1` and `redo1`.
    #[error("{0} has no partner, because groups are paired by names such as hw1 and redo1")]
    Unpaired(String),
    /// A list is used in place of a single value.
    #[error("this is a list of {0} items, so reduce it with sum, mean, min, max or count")]
    NotSingle(usize),
}

impl ErrorKind {
    pub(super) fn at(self, span: Range<usize>) -> FormulaError {
        FormulaError { kind: self, span }
    }
}

impl FormulaError {
    /// Returns the position of the error in `formula`, in characters. The first character is 1.
    pub fn position(&self, formula: &str) -> usize {
        formula[..self.span.start].chars().count() + 1
    }

    /// Returns the part of `formula` around the error on one line, with the error marked: `max(mid, >>finl<<)`.
    pub fn excerpt(&self, formula: &str) -> String {
        const CONTEXT: usize = 30;
        let shorten = |text: &str| match text.char_indices().nth(CONTEXT) {
            Some((end, _)) => format!("{}...", &text[..end]),
            None => text.to_owned(),
        };
        let before = &formula[..self.span.start];
        let before = match before.char_indices().nth_back(CONTEXT) {
            Some((start, _)) => format!("...{}", &before[start..]),
            None => before.to_owned(),
        };
        let (wrong, after) = (shorten(&formula[self.span.clone()]), shorten(&formula[self.span.end..]));
        format!("{before}>>{wrong}<<{after}").replace(char::is_control, " ")
    }
}
