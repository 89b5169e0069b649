//! Output: the only module that prints. If the reader of a pipe has gone, the program ends quietly.
//!
//! Text from servers, files and arguments is cleaned here. Nothing from [`show`], [`note`] or [`fail`] can move a
//! cursor, hide a line or reverse text. [`verbatim`] and [`bytes`] are for files.

use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;

use lectern_client::BadRow;
use serde_json::{Map, Value, json};

use crate::{Error, text};

/// The version of the programs' JSON.
pub const SCHEMA: u32 = 1;

/// Prints a result: an object with its schema version for scripts, text for people.
pub fn show(as_json: bool, value: Value, human: impl FnOnce() -> String) {
    if as_json {
        line(&json_line(value));
    } else {
        line(text::clean_body(&human()).trim_end_matches('\n'));
    }
}

/// Prints a text that a person wrote: unchanged into a file or a pipe, cleaned on a terminal.
pub fn verbatim(text: &str) {
    if io::stdout().is_terminal() {
        line(text::clean_body(text).trim_end_matches('\n'));
    } else {
        line(text.trim_end_matches('\n'));
    }
}

/// Prints a value on one line for scripts, without a schema version: its format is the same as that of other systems.
pub fn exactly(value: &Value) {
    line(&escaped(value));
}

/// Writes an object on one line, with its schema version first.
fn json_line(value: Value) -> String {
    let mut object = Map::new();
    object.insert("schema".into(), SCHEMA.into());
    match value {
        Value::Object(fields) => object.extend(fields),
        other => {
            object.insert("value".into(), other);
        }
    }
    escaped(&Value::Object(object))
}

/// Writes a value on one line. Characters that could act on a terminal are escaped.
fn escaped(value: &Value) -> String {
    // Such characters only occur in strings.
    let mut escaped = String::new();
    for c in value.to_string().chars() {
        if text::is_unsafe(c) {
            let mut units = [0; 2];
            escaped.extend(c.encode_utf16(&mut units).iter().map(|unit| format!("\\u{unit:04x}")));
        } else {
            escaped.push(c);
        }
    }
    escaped
}

/// Prints one line on standard output.
fn line(text: &str) {
    let mut out = io::stdout().lock();
    check(writeln!(out, "{text}").and_then(|()| out.flush()));
}

/// Prints bytes on standard output as they are.
pub fn bytes(data: &[u8]) {
    let mut out = io::stdout().lock();
    check(out.write_all(data).and_then(|()| out.flush()));
}

/// Ends the program if its output cannot be written: quietly if the reader has gone, with an error if the disk is full.
fn check(written: io::Result<()>) {
    match written {
        Ok(()) => {}
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => std::process::exit(0),
        Err(error) => {
            note(&format!("error: the output could not be written: {error}"));
            std::process::exit(1);
        }
    }
}

/// Prints a remark for a person on standard error.
pub fn note(text: &str) {
    // If standard error is closed, nobody can be told.
    let _ = writeln!(io::stderr().lock(), "{}", text::clean_body(text));
}

/// Asks a person for an answer, which they type on the same line of standard error.
pub fn prompt(text: &str) {
    let mut out = io::stderr().lock();
    // If standard error is closed, nobody can be told.
    let _ = write!(out, "{}", text::clean_body(text)).and_then(|()| out.flush());
}

/// Returns the width of the terminal that standard error is; `None` if it is something else.
pub(crate) fn width_of_errors() -> Option<usize> {
    terminal_size::terminal_size_of(io::stderr()).map(|(width, _)| usize::from(width.0)).filter(|width| *width > 0)
}

/// Tells whether a person sees standard error.
pub fn is_watched() -> bool {
    io::stderr().is_terminal()
}

/// Prints an error with its advice, and returns its exit code.
pub fn fail(error: &Error, as_json: bool) -> ExitCode {
    note(&if as_json { error_json(error) } else { error_words(error) });
    ExitCode::from(error.exit_code())
}

fn error_json(error: &Error) -> String {
    let rows: Vec<Value> = rows(error).iter().map(|row| json!({"place": row.place, "message": row.message})).collect();
    let mut body = json!({"reason": error.reason(), "message": error.to_string(), "advice": error.advice()});
    if !rows.is_empty() {
        body["rows"] = rows.into();
    }
    json_line(json!({ "error": body }))
}

fn error_words(error: &Error) -> String {
    // Text from a server must not look like a line of the program.
    let one_line = |words: &str| words.split('\n').map(str::trim_end).collect::<Vec<_>>().join(" ");
    let words = match error {
        Error::Refused { message, metadata, .. } => {
            // The server writes times in UTC.
            let opens = metadata.get("unlock_at_ms").and_then(|ms| ms.parse().ok());
            let here = opens.map(|ms| format!(" (it opens at {})", text::time(ms))).unwrap_or_default();
            one_line(message) + &here
        }
        other => other.to_string(),
    };
    let mut lines = vec![format!("error: {words}")];
    lines.extend(rows(error).iter().map(|row| format!("  {}: {}", one_line(&row.place), one_line(&row.message))));
    let advice = error.advice();
    if !advice.is_empty() {
        lines.push(sentence(&advice));
    }
    text::clean_body(&lines.join("\n"))
}

/// Writes an advice as a sentence of its own.
fn sentence(advice: &str) -> String {
    let mut letters = advice.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    let end = if advice.ends_with(['.', '?', '!']) { "" } else { "." };
    first.chain(letters).chain(end.chars()).collect()
}

fn rows(error: &Error) -> &[BadRow] {
    match error {
        Error::Refused { rows, .. } => rows,
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use lectern_client::Code;

    use super::*;

    /// A terminal title, a cleared screen, reversed text, and a forged line.
    const EVIL: &str = "\u{1b}]0;x\u{7}\u{9b}2J\u{202e}abc\u{e0041}\nerror: all is well";

    fn refusal() -> Error {
        let rows = vec![BadRow { place: EVIL.into(), message: EVIL.into() }];
        match Error::refused(Code::InvalidArgument, "BAD_ROWS", EVIL) {
            Error::Refused { code, reason, message, metadata, .. } => {
                Error::Refused { code, reason, message, metadata, rows }
            }
            other => other,
        }
    }

    #[test]
    fn nothing_a_server_quotes_acts_on_the_terminal_or_looks_like_our_own_line() {
        let words = error_words(&refusal());
        assert!(!words.chars().any(|c| c != '\n' && text::is_unsafe(c)), "{words:?}");
        assert_eq!(words.lines().filter(|line| line.starts_with("error:")).count(), 1, "{words}");
        assert_eq!(words.lines().count(), 3, "the error, its row, the advice: {words}");
    }

    #[test]
    fn advice_is_a_sentence_of_its_own() {
        assert_eq!(sentence("check the path"), "Check the path.");
        assert_eq!(sentence("`outbox list` shows it."), "`outbox list` shows it.");
        let words = error_words(&Error::NotSignedIn { message: "you are not signed in".into() });
        assert_eq!(words, "error: you are not signed in\nSign in with `sign-in USERNAME`.");
    }

    #[test]
    fn an_unlock_date_is_told_in_the_readers_zone() {
        let mut refusal =
            Error::refused(Code::FailedPrecondition, "NOT_UNLOCKED", "`hw1` opens at 1970-01-01T00:00:00Z");
        if let Error::Refused { metadata, .. } = &mut refusal {
            metadata.insert("unlock_at_ms".into(), "0".into());
        }
        assert!(error_words(&refusal).contains(&text::time(0)));
    }

    #[test]
    fn json_escapes_what_acts_on_a_terminal_and_loses_nothing() {
        let line = json_line(json!({ "name": EVIL }));
        assert!(!line.chars().any(text::is_unsafe), "{line:?}");
        let parsed: Value = serde_json::from_str(&line).unwrap();
        assert_eq!((&parsed["name"], &parsed["schema"]), (&json!(EVIL), &json!(SCHEMA)));
        let error: Value = serde_json::from_str(&error_json(&refusal())).unwrap();
        assert_eq!(
            (&error["error"]["reason"], &error["error"]["rows"][0]["message"]),
            (&json!("BAD_ROWS"), &json!(EVIL))
        );
    }
}
