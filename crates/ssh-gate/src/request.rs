//! The command of a connection. No shell ever reads it.

use lectern_cli::{Error, Result};

use crate::users::User;

/// The student program.
pub const STUDENT: &str = "lectern-student";
/// The program that serves git.
pub const GIT_HELPER: &str = "git-remote-lectern";

/// The longest command line.
const MOST_BYTES: usize = 32 << 10;
/// Commands by which clients ask for a shell or for files.
const NOT_SERVED: [&str; 7] = ["sh", "bash", "zsh", "scp", "rsync", "sftp-server", "internal-sftp"];

/// A program to run in the sandbox.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// Its name.
    pub program: &'static str,
    /// Its arguments.
    pub arguments: Vec<String>,
}

/// Makes the refusal of a shell.
pub fn no_shell() -> Error {
    Error::local_file("there is no shell and no file transfer here; `ssh me@HOST help` lists the commands")
}

impl Request {
    /// Reads the command that the person gave to ssh; empty if they gave none.
    pub fn read(command: &str, user: User, has_terminal: bool) -> Result<Self> {
        if command.len() > MOST_BYTES {
            return Err(Error::local_file("this command is too long; send long texts as input"));
        }
        let arguments = words(command)?;
        let first = arguments.first().map_or("", String::as_str);
        if first.rsplit('/').next().is_some_and(|name| NOT_SERVED.contains(&name)) {
            return Err(no_shell());
        }
        let is_help = matches!(first, "help" | "--help" | "-h" | "--version");
        let is_full_screen = matches!(first, "" | "--plain" | "--theme");
        if is_full_screen && !has_terminal {
            return Err(Error::local_file("the full screen needs a terminal; connect with `ssh -t`"));
        }
        if user == User::Learn && !is_full_screen && !is_help {
            return Err(Error::local_file(
                "commands and git need a key: run `ssh learn@HOST`, sign in, and press K to add yours; then use me@HOST",
            ));
        }
        if first.starts_with("git-") {
            return Ok(Self { program: GIT_HELPER, arguments: vec![format!("--serve={command}")] });
        }
        Ok(Self { program: STUDENT, arguments })
    }

    /// Tells whether it submits work.
    pub fn submits(&self) -> bool {
        // Options such as `--json` can come first.
        self.arguments.iter().any(|word| word == "submit" || word.starts_with("--serve=git-receive-pack"))
    }
}

/// Splits a command into words. Quotes and backslashes work as in a shell, and nothing else is special.
fn words(command: &str) -> Result<Vec<String>> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    let mut letters = command.chars().peekable();
    while let Some(letter) = letters.next() {
        match (quote, letter) {
            (None, '\'' | '"') => {
                quote = Some(letter);
                word.get_or_insert_default();
            }
            (Some(open), _) if open == letter => quote = None,
            (None, _) if letter.is_ascii_whitespace() => words.extend(word.take()),
            (None, '\\') => word.get_or_insert_default().extend(letters.next()),
            (Some('"'), '\\') => {
                word.get_or_insert_default().push(letters.next_if(|next| matches!(next, '"' | '\\')).unwrap_or('\\'));
            }
            _ => word.get_or_insert_default().push(letter),
        }
    }
    if let Some(open) = quote {
        return Err(Error::local_file(format!(
            "the quote {open} is not closed; to use it as a letter, write \\{open}"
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
    fn quotes_join_words_and_nothing_is_expanded() {
        let split = words(r#"ask  "it's \"$HOME\" \n" 'a  b'c '' x\ y; `id` *"#).unwrap();
        assert_eq!(split, ["ask", r#"it's "$HOME" \n"#, "a  bc", "", "x y;", "`id`", "*"]);
        assert!(words("ask it's").unwrap_err().to_string().contains("not closed"));
    }

    #[test]
    fn each_user_gets_what_it_can_use() {
        let read = |command, user, terminal| match Request::read(command, user, terminal) {
            Ok(request) => format!("{} {}", request.program, request.arguments.join("|")),
            Err(error) => error.to_string(),
        };
        assert_eq!(read("", User::Learn, true), "lectern-student ");
        assert_eq!(read("help", User::Learn, false), "lectern-student help");
        assert_eq!(read("submit a/b", User::Me, false), "lectern-student submit|a/b");
        assert_eq!(read("git-upload-pack 'a/b'", User::Me, false), "git-remote-lectern --serve=git-upload-pack 'a/b'");
        assert!(Request::read("--json submit a/b", User::Me, false).unwrap().submits());
        assert!(read("--plain", User::Me, false).contains("ssh -t"));
        assert!(read("git-upload-pack 'a/b'", User::Learn, false).contains("press K"));
        for command in ["/bin/sh -i", "scp -t .", "/usr/lib/openssh/sftp-server", "internal-sftp"] {
            assert!(read(command, User::Me, false).contains("no shell"), "{command}");
        }
    }

    proptest! {
        #[test]
        fn quoted_words_arrive_as_they_are(given in prop::collection::vec(".{0,12}", 0..5)) {
            let quoted: Vec<String> = given.iter().map(|word| format!("'{}'", word.replace('\'', r"'\''"))).collect();
            prop_assert_eq!(words(&quoted.join(" ")).unwrap(), given);
        }
    }
}
