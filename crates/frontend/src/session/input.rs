//! Reads passwords, codes, text and confirmations from the user or a script.

use std::io::{self, BufRead, IsTerminal, Read as _};
use std::path::Path;

use lectern_client::{Reason, read_at_most, read_regular};
use lectern_proto::MAX_REQUEST_BYTES;

use crate::session::{Error, Result, Session, guest, output};
use crate::text;

/// The argument that means standard input.
const STDIN: &str = "-";

/// Returns the text of a command-line argument, or reads standard input if the argument is `-`.
pub fn text_or_stdin(argument: &str) -> Result<String> {
    if argument == STDIN { read_text(Path::new(STDIN)) } else { Ok(argument.to_owned()) }
}

/// Reads a text file, or standard input if `path` is `-`. If the input isn't Unicode, says how it was read.
pub fn read_text(path: &Path) -> Result<String> {
    let name = display_name(path).display();
    let bytes = read_bytes(path)?;
    let decoded = lectern_base::encoding::decode(&bytes);
    let warning = decoded.warning();

    let Some(text) = decoded.unless_binary() else {
        return Err(Error::local_file(format!("{name} is not text; submit it as a file, or save it as UTF-8")));
    };
    if let Some(warning) = warning {
        output::note(&text::clean(&format!("{name} {}.", warning.message)));
    }
    Ok(text.into_owned())
}

/// Reads a regular file, or standard input if `path` is `-`. Fails if the input is too large for a request.
pub fn read_bytes(path: &Path) -> Result<Vec<u8>> {
    let limit = MAX_REQUEST_BYTES as u64;
    if path != Path::new(STDIN) {
        return if guest::is_on() { Err(guest::no_file_access_error()) } else { read_regular(path, limit) };
    }
    let bytes = read_at_most(io::stdin().lock(), display_name(path), limit)?;
    if guest::is_on() {
        guest::require_whole_input(bytes.len() as u64)?;
    }
    Ok(bytes)
}

fn display_name(path: &Path) -> &Path {
    if path == Path::new(STDIN) { Path::new("standard input") } else { path }
}

/// Returns true if the program should prompt for secrets on the terminal, and false if it should read them from
/// standard input.
pub fn should_prompt(from_stdin: bool) -> bool {
    !from_stdin && io::stdin().is_terminal()
}

/// Prompts for a secret without echoing it. Reads the next line of standard input instead if `from_stdin` is set or
/// standard input isn't a terminal.
pub fn secret(prompt: &str, from_stdin: bool) -> Result<String> {
    if !should_prompt(from_stdin) {
        return read_required_line(io::stdin().lock(), prompt);
    }
    rpassword::prompt_password(format!("{prompt}: ")).map_err(|error| Error::io("standard input", error))
}

/// The minimum password length that the server accepts, in characters.
const MIN_PASSWORD_CHARS: usize = 10;

/// Reads a new password. On a terminal, checks the password's length and asks the user to type it twice.
pub fn new_password(prompt: &str, from_stdin: bool) -> Result<String> {
    if !should_prompt(from_stdin) {
        return secret(prompt, from_stdin);
    }
    let password = secret(&format!("{prompt} (at least {MIN_PASSWORD_CHARS} characters)"), false)?;
    if password.chars().count() < MIN_PASSWORD_CHARS {
        let message = format!("a password has at least {MIN_PASSWORD_CHARS} characters; nothing was changed");
        return Err(Error::rejected(Reason::WeakPassword, message));
    }
    if secret(&format!("{prompt} again"), false)? == password {
        Ok(password)
    } else {
        Err(Error::invalid_input("the passwords don't match; nothing was changed"))
    }
}

/// Asks the user to confirm an irreversible change. Returns true only for `y` or `yes`. Fails if standard input isn't a
/// terminal.
pub fn confirm(question: &str) -> Result<bool> {
    confirm_with(question, "Continue?")
}

/// Asks a yes/no question with its own `prompt`. Returns true only for `y` or `yes`.
pub fn confirm_with(question: &str, prompt: &str) -> Result<bool> {
    Ok(matches!(&*ask(question, &format!("{prompt} [y/N]"))?.to_lowercase(), "y" | "yes"))
}

/// Returns true if the user can be prompted: standard input is a terminal and the output isn't JSON.
pub fn is_interactive(session: &Session) -> bool {
    !session.is_json() && session.screen().is_none() && io::stdin().is_terminal()
}

/// Asks a yes/no question that defaults to yes. Returns false only for `n` or `no`.
pub fn confirm_default_yes(question: &str, prompt: &str) -> Result<bool> {
    Ok(!matches!(&*ask(question, &format!("{prompt} [Y/n]"))?.to_lowercase(), "n" | "no"))
}

/// Asks the user to confirm an irreversible change by typing `name`.
pub fn confirm_name(question: &str, name: &str) -> Result<bool> {
    Ok(ask(question, &format!("Type {name} to continue:"))? == name)
}

/// Asks a question and returns the answer. Fails if standard input isn't a terminal.
pub fn ask(question: &str, prompt: &str) -> Result<String> {
    if !io::stdin().is_terminal() {
        let question = question.replace('\n', " ");
        return Err(Error::usage(format!(
            "this needs confirmation, so nothing was changed; --yes confirms it. The question is: {question}"
        )));
    }
    output::prompt(&format!("{}\n{prompt} ", text::wrapped(question, output::stderr_width())));
    let mut answer = String::new();
    let read = io::stdin().lock().take(MAX_REQUEST_BYTES as u64).read_line(&mut answer);
    read.map_err(|error| Error::io("standard input", error))?;
    Ok(answer.trim().to_owned())
}

fn read_required_line(reader: impl BufRead, label: &str) -> Result<String> {
    let mut line = String::new();
    // Limit the read in case the input never contains a newline.
    reader.take(MAX_REQUEST_BYTES as u64).read_line(&mut line).map_err(|error| Error::io("standard input", error))?;
    let line = line.trim_end_matches(['\n', '\r']);
    if line.is_empty() {
        return Err(Error::local_file(format!("the {} on standard input is empty", label.to_lowercase())));
    }
    Ok(line.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_argument_is_returned_unchanged() {
        assert_eq!(text_or_stdin("a - b").unwrap(), "a - b");
        assert_eq!(text_or_stdin("").unwrap(), "");
    }

    /// Unusable input is reported as `LOCAL_FILE` rather than as a usage error.
    #[test]
    fn unusable_input_is_reported_as_local_file_error() {
        let file = std::env::temp_dir().join(format!("lectern-input-{}", std::process::id()));
        std::fs::write(&file, b"un caf\xe9 cr\xe8me").unwrap();
        assert_eq!(read_text(&file).unwrap(), "un café crème");
        std::fs::write(&file, b"\x89PNG\0").unwrap();
        let not_text = read_text(&file).unwrap_err();
        std::fs::remove_file(&file).unwrap();
        for error in [
            not_text,
            read_required_line(&b""[..], "Password").unwrap_err(),
            read_text(Path::new("/dev/zero")).unwrap_err(),
        ] {
            assert_eq!((error.exit_code(), error.reason()), (1, "LOCAL_FILE"), "{error}");
        }
        assert_eq!(read_required_line(&b"swordfish\r\nmore"[..], "Password").unwrap(), "swordfish");
    }
}
