//! Splits a formula into tokens.

use std::ops::Range;

use super::{ErrorKind, FormulaError, Number};

/// Operators and punctuation. Longer symbols come first, so that `<=` isn't read as `<`.
const SYMBOLS: [&str; 17] = ["<=", ">=", "==", "!=", "<>", "<", ">", "=", "+", "-", "*", "/", "(", ")", "[", "]", ","];
/// Resolves an ambiguous name: `assignment.final` is the assignment, even if a group or column is also called `final`.
const ASSIGNMENT_PREFIX: &str = "assignment.";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Token<'a> {
    Number(Number),
    /// A name, a function or a reserved word.
    Word(&'a str),
    /// A name in quotes, which is never a function or a reserved word.
    Quoted(&'a str),
    /// A name after [`ASSIGNMENT_PREFIX`].
    Assignment(&'a str),
    Symbol(&'static str),
}

/// Returns the formula's tokens with their byte ranges.
pub(super) fn tokenize(formula: &str) -> Result<Vec<(Token<'_>, Range<usize>)>, FormulaError> {
    let mut tokens = Vec::new();
    let mut rest = formula.trim_start();
    while let Some(first) = rest.chars().next() {
        let start = formula.len() - rest.len();
        let (token, length) = scan(rest, first);
        tokens.push((token.map_err(|kind| kind.at(start..start + length))?, start..start + length));
        rest = rest[length..].trim_start();
    }
    Ok(tokens)
}

/// Scans the token at the start of `text`, whose first character is `first`. Also returns its length in bytes.
fn scan(text: &str, first: char) -> (Result<Token<'_>, ErrorKind>, usize) {
    if let Some(name) = text.strip_prefix(ASSIGNMENT_PREFIX).map(|rest| &rest[..word_length(rest)])
        && !name.is_empty()
    {
        return (Ok(Token::Assignment(name)), ASSIGNMENT_PREFIX.len() + name.len());
    }
    if first.is_alphabetic() {
        let length = word_length(text);
        return (Ok(Token::Word(&text[..length])), length);
    }
    if first.is_ascii_digit() || first == '.' {
        let length = text.find(|c: char| !c.is_alphanumeric() && c != '.').unwrap_or(text.len());
        return (Number::parse(&text[..length]).map(Token::Number).ok_or(ErrorKind::Number), length);
    }
    if matches!(first, '\'' | '"') {
        let name = &text[1..=word_length(&text[1..])];
        if name.is_empty() || !text[1 + name.len()..].starts_with(first) {
            return (Err(ErrorKind::Expected("a short name and a closing quote")), 1 + name.len());
        }
        return (Ok(Token::Quoted(name)), name.len() + 2);
    }
    if let Some(symbol) = SYMBOLS.into_iter().find(|symbol| text.starts_with(symbol)) {
        return (Ok(Token::Symbol(symbol)), symbol.len());
    }
    let hint = match first {
        '%' => " (percentages are plain numbers, as in percent(exam) >= 40)",
        '&' | '|' | '!' => " (write and, or, not)",
        ';' => " (separate arguments with commas)",
        _ => "",
    };
    (Err(ErrorKind::Character(hint)), first.len_utf8())
}

/// Returns the length in bytes of the word at the start of `text`. A hyphen inside a word, as in the assignment name
/// `hw-1`, belongs to the word and is not a minus sign.
pub(super) fn word_length(text: &str) -> usize {
    let end = text.find(|c: char| !c.is_alphanumeric() && c != '_' && c != '-').unwrap_or(text.len());
    text[..end].trim_end_matches('-').len()
}
