//! The formula language of calculated columns, result tables and prerequisites.
//! `docs/reference/formulas.md` describes it.
//!
//! A formula is parsed (`parser`), and its names are resolved against a course (`compiler`). Both happen once for all
//! students. The `evaluator` then calculates each student's values as exact fractions.
//!
//! The replicated state machine checks formulas and evaluates prerequisites. All nodes must agree on the results, so
//! any change to what a formula means needs a new data format.

mod catalog;
mod compiler;
mod error;
mod evaluator;
mod lexer;
mod number;
mod pairing;
mod parser;
pub mod templates;

pub(crate) use catalog::Catalog;
pub(crate) use compiler::{Formula, ItemOp, Named, Node, Op, Program};
pub use error::{ErrorKind, FormulaError};
pub(crate) use evaluator::{Evaluator, Failure, Item, Mode, best_positions};
pub(crate) use number::Number;
pub(crate) use parser::Operator;

/// The maximum length of a formula, in characters.
pub const MAX_LENGTH: usize = 2_000;
/// The maximum length of a column's name, in characters.
pub const MAX_NAME: usize = 40;

/// The reserved words of formulas and of grade labels such as `{letter}`.
const RESERVED: [&str; 6] = ["and", "or", "not", "total", "points", "letter"];

/// Checks a formula's syntax, without resolving its names.
pub fn check_syntax(formula: &str) -> Result<(), FormulaError> {
    parser::parse(formula).map(|_| ())
}

/// Returns true if a column can have this name: a letter, followed by letters, digits, `_` or `-`.
pub fn is_column_name(name: &str) -> bool {
    is_plain_name(name) && name.chars().count() <= MAX_NAME
}

/// Quotes a name for use in a formula, if necessary. Reserved words and names that start with a digit need quotes.
pub fn quote(name: &str) -> String {
    if is_plain_name(name) { name.into() } else { format!("'{name}'") }
}

fn is_plain_name(name: &str) -> bool {
    name.starts_with(char::is_alphabetic) && lexer::word_length(name) == name.len() && !RESERVED.contains(&name)
}

/// Replaces each use of the name `old` in a formula. Returns the formula unchanged if it can't be split into tokens.
pub fn rename(formula: &str, old: &str, new: &str) -> String {
    let tokens = lexer::tokenize(formula).unwrap_or_default();
    let mut renamed = formula.to_owned();
    for (index, (token, span)) in tokens.iter().enumerate().rev() {
        let is_call = matches!(tokens.get(index + 1), Some((lexer::Token::Symbol("("), _)));
        if matches!(token, lexer::Token::Word(name) | lexer::Token::Quoted(name) if *name == old) && !is_call {
            renamed.replace_range(span.clone(), new);
        }
    }
    renamed
}
