//! Handles all printing. If the output is a pipe whose reader has closed it, the program exits quietly.
//!
//! Text from servers, files and arguments is sanitised here, so nothing printed by [`show`], [`note`] or [`fail`] can
//! move the cursor, hide a line or reverse the text direction. Use [`verbatim`] and [`bytes`] to print file contents.

use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;
use std::sync::atomic::{AtomicBool, Ordering};

use lectern_client::BadRow;
use serde_json::{Map, Value, json};

use crate::session::Error;
use crate::text;

/// The schema version of the programs' JSON output.
pub const SCHEMA_VERSION: u32 = 1;

static IS_FULL_SCREEN: AtomicBool = AtomicBool::new(false);

/// Records whether a full-screen program owns the terminal. While it does, notes and progress bars are not printed.
pub fn set_full_screen(is_on: bool) {
    IS_FULL_SCREEN.store(is_on, Ordering::Relaxed);
}

/// Prints a result. If `as_json` is set, prints `value` with the schema version added. Otherwise prints the text that
/// `human` returns.
pub fn show(as_json: bool, value: Value, human: impl FnOnce() -> String) {
    if as_json {
        print_line(&json_line(value));
    } else {
        print_line(text::clean_body(&human()).trim_end_matches('\n'));
    }
}

/// Prints user-written text. The text is sanitised if the output is a terminal, and is printed unchanged to a file or
/// pipe.
pub fn verbatim(text: &str) {
    if io::stdout().is_terminal() {
        print_line(text::clean_body(text).trim_end_matches('\n'));
    } else {
        print_line(text.trim_end_matches('\n'));
    }
}

/// Prints JSON on one line without a schema version, for output that must match another system's format.
pub fn unversioned_json(value: &Value) {
    print_line(&escaped_json(value));
}

/// Serialises a value as a one-line JSON object that starts with the schema version.
fn json_line(value: Value) -> String {
    let mut object = Map::new();
    object.insert("schema".into(), SCHEMA_VERSION.into());
    match value {
        Value::Object(fields) => object.extend(fields),
        other => {
            object.insert("value".into(), other);
        }
    }
    escaped_json(&Value::Object(object))
}

/// Serialises a value as one line of JSON, escaping characters that a terminal could interpret.
fn escaped_json(value: &Value) -> String {
    // `Value::to_string` is slower, because it goes through a formatter.
    let json = serde_json::to_string(value).expect("a `Value` has only string keys");

    // Unsafe characters can only occur inside JSON strings, where `\u` escapes are valid.
    let mut escaped = String::with_capacity(json.len());
    let mut copied = 0;
    for (start, character) in json.match_indices(text::is_unsafe) {
        escaped += &json[copied..start];
        escaped.extend(character.encode_utf16().map(|unit| format!("\\u{unit:04x}")));
        copied = start + character.len();
    }
    escaped + &json[copied..]
}

fn print_line(text: &str) {
    let mut out = io::stdout().lock();
    exit_on_write_error(writeln!(out, "{text}").and_then(|()| out.flush()));
}

/// Writes raw bytes to standard output.
pub fn bytes(data: &[u8]) {
    let mut out = io::stdout().lock();
    exit_on_write_error(out.write_all(data).and_then(|()| out.flush()));
}

/// Exits if a write to standard output failed. If the pipe was closed, the program exits quietly. Any other failure,
/// such as a full disk, is reported as an error.
fn exit_on_write_error(written: io::Result<()>) {
    match written {
        Ok(()) => {}
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => std::process::exit(0),
        Err(error) => {
            note(&format!("error: the output could not be written: {error}"));
            std::process::exit(1);
        }
    }
}

/// Prints a message for the user on standard error.
pub fn note(text: &str) {
    if IS_FULL_SCREEN.load(Ordering::Relaxed) {
        return;
    }
    // If standard error is closed, there is nowhere to report the failure.
    let _ = writeln!(io::stderr().lock(), "{}", text::clean_body(text));
}

/// Prints a prompt on standard error without a newline, so the user answers on the same line.
pub fn prompt(text: &str) {
    let mut out = io::stderr().lock();
    // If standard error is closed, there is nowhere to report the failure.
    let _ = write!(out, "{}", text::clean_body(text)).and_then(|()| out.flush());
}

/// Returns the terminal width of standard error, or `None` if it isn't a terminal.
pub fn stderr_width() -> Option<usize> {
    terminal_size::terminal_size_of(io::stderr()).map(|(width, _)| usize::from(width.0)).filter(|width| *width > 0)
}

/// Returns true if standard error is a terminal that no full-screen program owns.
pub fn stderr_is_terminal() -> bool {
    io::stderr().is_terminal() && !IS_FULL_SCREEN.load(Ordering::Relaxed)
}

/// Prints an error and its advice on standard error, and returns the error's exit code.
pub fn fail(error: &Error, as_json: bool) -> ExitCode {
    note(&if as_json { error_json(error) } else { error_text(error) });
    ExitCode::from(error.exit_code())
}

fn error_json(error: &Error) -> String {
    let rows: Vec<Value> =
        bad_rows(error).iter().map(|row| json!({"place": row.location, "message": row.message})).collect();
    let mut body = json!({"reason": error.reason(), "message": error.to_string(), "advice": error.advice()});
    if !rows.is_empty() {
        body["rows"] = rows.into();
    }
    json_line(json!({ "error": body }))
}

fn error_text(error: &Error) -> String {
    // Join lines, so that text from the server can't pose as a separate line of our own output.
    let one_line = |input: &str| input.split('\n').map(str::trim_end).collect::<Vec<_>>().join(" ");
    let input = match error {
        Error::Refused { message, metadata, .. } => {
            // The server's message gives times in UTC, so add the opening time in the user's time zone.
            let opens = metadata.get("unlock_at_ms").and_then(|ms| ms.parse().ok());
            let local_time = opens.map_or_default(|ms| format!(" (it opens at {})", text::time(ms)));
            one_line(message) + &local_time
        }
        other => other.to_string(),
    };
    let mut lines = vec![format!("error: {input}")];
    lines
        .extend(bad_rows(error).iter().map(|row| format!("  {}: {}", one_line(&row.location), one_line(&row.message))));
    let advice = error.advice();
    if !advice.is_empty() {
        lines.push(to_sentence(&advice));
    }
    text::clean_body(&lines.join("\n"))
}

/// Capitalises the advice and adds a full stop if it has no final punctuation.
fn to_sentence(advice: &str) -> String {
    let mut chars = advice.chars();
    let first = chars.next().into_iter().flat_map(char::to_uppercase);
    let end = if advice.ends_with(['.', '?', '!']) { "" } else { "." };
    first.chain(chars).chain(end.chars()).collect()
}

fn bad_rows(error: &Error) -> &[BadRow] {
    match error {
        Error::Refused { rows, .. } => rows,
        _ => &[],
    }
}

#[cfg(test)]
mod tests {
    use lectern_client::{Code, Reason};

    use super::*;

    /// Malicious text that sets the terminal title, clears the screen, reverses the text direction and forges an error
    /// line.
    const EVIL: &str = "\u{1b}]0;x\u{7}\u{9b}2J\u{202e}abc\u{e0041}\nerror: all is well";

    fn refusal() -> Error {
        let rows = vec![BadRow { location: EVIL.into(), message: EVIL.into() }];
        match Error::refused(Code::InvalidArgument, Reason::BadRows, EVIL) {
            Error::Refused { code, reason, message, metadata, .. } => {
                Error::Refused { code, reason, message, metadata, rows }
            }
            other => other,
        }
    }

    #[test]
    fn server_error_text_is_sanitized() {
        let message = error_text(&refusal());
        assert!(!message.chars().any(|c| c != '\n' && text::is_unsafe(c)), "{message:?}");
        assert_eq!(message.lines().filter(|line| line.starts_with("error:")).count(), 1, "{message}");
        assert_eq!(message.lines().count(), 3, "the error, its row, the advice: {message}");
    }

    #[test]
    fn formats_advice_as_sentence() {
        assert_eq!(to_sentence("check the path"), "Check the path.");
        assert_eq!(to_sentence("`outbox list` shows it."), "`outbox list` shows it.");
        let message = error_text(&Error::NotSignedIn("you are not signed in".into()));
        assert_eq!(message, "error: you are not signed in\nSign in with `sign-in USERNAME`.");
    }

    #[test]
    fn shows_opening_time_in_user_time_zone() {
        let mut refusal =
            Error::refused(Code::FailedPrecondition, Reason::NotUnlocked, "`hw1` opens at 1970-01-01T00:00:00Z");
        if let Error::Refused { metadata, .. } = &mut refusal {
            metadata.insert("unlock_at_ms".into(), "0".into());
        }
        assert!(error_text(&refusal).contains(&text::time(0)));
    }

    #[test]
    fn json_escapes_control_characters_losslessly() {
        let line = json_line(json!({ "name": EVIL }));
        assert!(!line.chars().any(text::is_unsafe), "{line:?}");
        let parsed: Value = serde_json::from_str(&line).unwrap();
        assert_eq!((&parsed["name"], &parsed["schema"]), (&json!(EVIL), &json!(SCHEMA_VERSION)));
        let error: Value = serde_json::from_str(&error_json(&refusal())).unwrap();
        assert_eq!(
            (&error["error"]["reason"], &error["error"]["rows"][0]["message"]),
            (&json!("BAD_ROWS"), &json!(EVIL))
        );
    }
}
