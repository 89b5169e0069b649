//! Parses the command of an SSH connection. The command is never passed to a shell.

use lectern_frontend::session::{Error, Result};

use crate::users::User;

/// The file name of the student program.
pub const STUDENT: &str = "lectern-student";
/// The file name of the program that serves git commands.
pub const GIT_HELPER: &str = "git-remote-lectern";

const MAX_COMMAND_BYTES: usize = 32 << 10;
/// Commands that clients send to get a shell or transfer files. The gate rejects them.
const REJECTED_COMMANDS: [&str; 7] = ["sh", "bash", "zsh", "scp", "rsync", "sftp-server", "internal-sftp"];

/// A program to run in the sandbox.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// The program's file name.
    pub program: &'static str,
    /// The program's arguments.
    pub arguments: Vec<String>,
}

/// Returns the error for a client that asks for a shell or a file transfer.
pub fn no_shell_error() -> Error {
    Error::invalid_input("there is no shell and no file transfer here; `ssh me@HOST help` lists the commands")
}

impl Request {
    /// Parses the command that the user passed to ssh. `command` is empty if they passed none.
    pub fn parse(command: &str, user: User, has_terminal: bool) -> Result<Self> {
        if command.len() > MAX_COMMAND_BYTES {
            return Err(Error::invalid_input("this command is too long; send long texts as input"));
        }
        let arguments = split_arguments(command)?;
        let first = arguments.first().map_or("", String::as_str);
        if first.rsplit('/').next().is_some_and(|name| REJECTED_COMMANDS.contains(&name)) {
            return Err(no_shell_error());
        }
        let is_help = matches!(first, "help" | "--help" | "-h" | "--version");
        let is_full_screen = matches!(first, "" | "--plain" | "--theme");
        if is_full_screen && !has_terminal {
            return Err(Error::invalid_input("the full screen needs a terminal; connect with `ssh -t`"));
        }
        if user == User::Learn && !is_full_screen && !is_help {
            return Err(Error::invalid_input(
                "commands and git need a key: run `ssh learn@HOST`, sign in, and press K to add yours; then use me@HOST",
            ));
        }
        if first.starts_with("git-") {
            return Ok(Self { program: GIT_HELPER, arguments: vec![format!("--serve={command}")] });
        }
        Ok(Self { program: STUDENT, arguments })
    }

    /// Returns true if the command submits work, through `submit` or a git push.
    pub fn submits(&self) -> bool {
        // Check all arguments, because options such as `--json` can come first.
        self.arguments.iter().any(|word| word == "submit" || word.starts_with("--serve=git-receive-pack"))
    }
}

/// Splits a command into arguments. Quotes and backslashes work as in a shell. No other characters are special.
fn split_arguments(command: &str) -> Result<Vec<String>> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    let mut chars = command.chars().peekable();
    while let Some(c) = chars.next() {
        match (quote, c) {
            (None, '\'' | '"') => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (Some(open), _) if open == c => quote = None,
            (None, _) if c.is_ascii_whitespace() => words.extend(word.take()),
            (None, '\\') => word.get_or_insert_default().extend(chars.next()),
            (Some('"'), '\\') => {
                word.get_or_insert_default().push(chars.next_if(|next| matches!(next, '"' | '\\')).unwrap_or('\\'));
            }
            _ => word.get_or_insert_default().push(c),
        }
    }
    if let Some(open) = quote {
        return Err(Error::invalid_input(format!(
            "the quote {open} is not closed; to use it literally, write \\{open}"
        )));
    }
    words.extend(word);
    Ok(words)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn splits_quoted_arguments_without_expansion() {
        let split = split_arguments(r#"ask  "it's \"$HOME\" \n" 'a  b'c '' x\ y; `id` *"#).unwrap();
        assert_eq!(split, ["ask", r#"it's "$HOME" \n"#, "a  bc", "", "x y;", "`id`", "*"]);
        assert!(split_arguments("ask it's").unwrap_err().to_string().contains("not closed"));
    }

    #[test]
    fn allowed_commands_depend_on_user_and_terminal() {
        let read = |command, user, terminal| match Request::parse(command, user, terminal) {
            Ok(request) => format!("{} {}", request.program, request.arguments.join("|")),
            Err(error) => error.to_string(),
        };
        assert_eq!(read("", User::Learn, true), "lectern-student ");
        assert_eq!(read("help", User::Learn, false), "lectern-student help");
        assert_eq!(read("submit a/b", User::Me, false), "lectern-student submit|a/b");
        assert_eq!(read("git-upload-pack 'a/b'", User::Me, false), "git-remote-lectern --serve=git-upload-pack 'a/b'");
        assert!(Request::parse("--json submit a/b", User::Me, false).unwrap().submits());
        assert!(read("--plain", User::Me, false).contains("ssh -t"));
        assert!(read("git-upload-pack 'a/b'", User::Learn, false).contains("press K"));
        for command in ["/bin/sh -i", "scp -t .", "/usr/lib/openssh/sftp-server", "internal-sftp"] {
            assert!(read(command, User::Me, false).contains("no shell"), "{command}");
        }
    }

    proptest! {
        #[test]
        fn quoted_arguments_round_trip(given in prop::collection::vec(".{0,12}", 0..5)) {
            let quoted: Vec<String> = given.iter().map(|word| format!("'{}'", word.replace('\'', r"'\''"))).collect();
            prop_assert_eq!(split_arguments(&quoted.join(" ")).unwrap(), given);
        }
    }
}
