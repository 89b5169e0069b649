//! Input from people and scripts: passwords, codes and texts.

use std::io::{self, BufRead, IsTerminal, Read as _};
use std::path::Path;

use lectern_client::{read_at_most, read_regular};
use lectern_proto::MAX_REQUEST_BYTES;

use crate::{Error, Result, Session, guest, output, text};

/// The argument that means standard input.
const STDIN: &str = "-";

/// Reads a text that is given as an argument; `-` reads standard input.
pub fn words(argument: &str) -> Result<String> {
    if argument == STDIN { read_text(Path::new(STDIN)) } else { Ok(argument.to_owned()) }
}

/// The text of a file, or of standard input for `-`. What is not UTF-8 is read in the encoding that its letters show, which is
/// said.
pub fn read_text(path: &Path) -> Result<String> {
    String::from_utf8(read_bytes(path)?).or_else(|error| {
        let name = shown(path).display();
        let no_text = || Error::local_file(format!("{name} is not text; submit it as a file, or save it as UTF-8"));
        let decoded = lectern_extract::decode(error.as_bytes()).ok_or_else(no_text)?;
        output::note(&format!("{name} is read as {}. If letters are wrong, save it as UTF-8.", decoded.encoding));
        Ok(decoded.text)
    })
}

/// Reads the bytes of a regular file, or of standard input for `-`: at most as many as fit in a request.
pub fn read_bytes(path: &Path) -> Result<Vec<u8>> {
    let limit = MAX_REQUEST_BYTES as u64;
    if path != Path::new(STDIN) {
        return if guest::is_on() { Err(guest::no_files()) } else { read_regular(path, limit) };
    }
    let bytes = read_at_most(io::stdin().lock(), shown(path), limit)?;
    if guest::is_on() {
        guest::require_whole_input(bytes.len() as u64)?;
    }
    Ok(bytes)
}

fn shown(path: &Path) -> &Path {
    if path == Path::new(STDIN) { Path::new("standard input") } else { path }
}

/// Tells whether a person types a secret. Otherwise it is read from standard input.
pub fn is_typed(from_stdin: bool) -> bool {
    !from_stdin && io::stdin().is_terminal()
}

/// Reads a secret: typed by a person without being shown, otherwise the next line of standard input.
pub fn secret(prompt: &str, from_stdin: bool) -> Result<String> {
    if !is_typed(from_stdin) {
        return line(io::stdin().lock(), prompt);
    }
    rpassword::prompt_password(format!("{prompt}: ")).map_err(|error| Error::io("standard input", error))
}

/// The shortest password that the server takes, in characters.
const PASSWORD_CHARACTERS: usize = 10;

/// Reads a new password: a person types it twice.
pub fn new_password(prompt: &str, from_stdin: bool) -> Result<String> {
    if !is_typed(from_stdin) {
        return secret(prompt, from_stdin);
    }
    let password = secret(&format!("{prompt} (at least {PASSWORD_CHARACTERS} characters)"), false)?;
    if password.chars().count() < PASSWORD_CHARACTERS {
        let message = format!("a password has at least {PASSWORD_CHARACTERS} characters; nothing was changed");
        return Err(Error::local_file(message));
    }
    if secret(&format!("{prompt} again"), false)? == password {
        Ok(password)
    } else {
        Err(Error::local_file("the two passwords differ; nothing was changed"))
    }
}

/// Asks before a change that cannot be undone: only `y` and `yes` confirm it. Refused if no person can answer.
pub fn confirm(question: &str) -> Result<bool> {
    Ok(matches!(&*answer(question, "Continue? [y/N]")?.to_lowercase(), "y" | "yes"))
}

/// Returns whether somebody is there to answer a question.
pub fn has_person(session: &Session) -> bool {
    !session.is_json() && io::stdin().is_terminal()
}

/// Asks about what most people want: false for `n` or `no` and nothing else.
pub fn agree(question: &str, how: &str) -> Result<bool> {
    Ok(!matches!(&*answer(question, &format!("{how} [Y/n]"))?.to_lowercase(), "n" | "no"))
}

/// Asks a person to type a name before a change that cannot be undone.
pub fn confirm_name(question: &str, name: &str) -> Result<bool> {
    Ok(answer(question, &format!("Type {name} to continue:"))? == name)
}

fn answer(question: &str, how: &str) -> Result<String> {
    if !io::stdin().is_terminal() {
        let question = question.replace('\n', " ");
        return Err(Error::usage(format!(
            "a person has to confirm this, so nothing was changed; --yes confirms it. The question is: {question}"
        )));
    }
    output::prompt(&format!("{}\n{how} ", text::wrapped(question, output::width_of_errors())));
    let mut answer = String::new();
    let read = io::stdin().lock().take(MAX_REQUEST_BYTES as u64).read_line(&mut answer);
    read.map_err(|error| Error::io("standard input", error))?;
    Ok(answer.trim().to_owned())
}

fn line(from: impl BufRead, what: &str) -> Result<String> {
    let mut line = String::new();
    // The limit ends a line without an end.
    from.take(MAX_REQUEST_BYTES as u64).read_line(&mut line).map_err(|error| Error::io("standard input", error))?;
    let line = line.trim_end_matches(['\n', '\r']);
    if line.is_empty() {
        return Err(Error::local_file(format!("the {} on standard input is empty", what.to_lowercase())));
    }
    Ok(line.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_what_they_say() {
        assert_eq!(words("a - b").unwrap(), "a - b");
        assert_eq!(words("").unwrap(), "");
    }

    #[test]
    fn a_file_that_cannot_be_used_is_no_wrong_usage() {
        let file = std::env::temp_dir().join(format!("lectern-input-{}", std::process::id()));
        std::fs::write(&file, b"un caf\xe9 cr\xe8me").unwrap();
        assert_eq!(read_text(&file).unwrap(), "un café crème");
        std::fs::write(&file, b"\x89PNG\0").unwrap();
        let not_text = read_text(&file).unwrap_err();
        std::fs::remove_file(&file).unwrap();
        for error in [not_text, line(&b""[..], "Password").unwrap_err(), read_text(Path::new("/dev/zero")).unwrap_err()]
        {
            assert_eq!((error.exit_code(), error.reason()), (1, "LOCAL_FILE"), "{error}");
        }
        assert_eq!(line(&b"swordfish\r\nmore"[..], "Password").unwrap(), "swordfish");
    }
}
