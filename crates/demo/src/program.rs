//! Runs Lectern's programs to their end.

use std::io::Write as _;
use std::path::Path;
use std::process::{Command, Stdio};

use serde::de::DeserializeOwned;

use crate::error::{At as _, Error, Result};
use crate::wait;

/// The exit code of a program that can't tell whether its write took effect, for example during an election. Repeating
/// the command continues the same write.
const OUTCOME_UNKNOWN: i32 = 6;
const MAX_TRIES: u32 = 5;

/// Ways to run a [`Command`].
pub trait Run {
    /// Runs the command with `input` on standard input, and returns its output.
    fn run_with(&mut self, input: &str) -> Result<String>;

    /// Runs the command with `--json`, and parses its output.
    fn json<T: DeserializeOwned>(&mut self) -> Result<T>;

    /// Runs the command, and lets it print its own output and errors.
    fn show(&mut self) -> Result;

    /// Runs the command, and returns its output.
    fn run(&mut self) -> Result<String> {
        self.run_with("")
    }
}

impl Run for Command {
    fn run_with(&mut self, input: &str) -> Result<String> {
        for _ in 1..MAX_TRIES {
            match run_once(self, input) {
                Err(Error::Program { code: Some(OUTCOME_UNKNOWN), .. }) => {}
                result => return result,
            }
        }
        run_once(self, input)
    }

    fn json<T: DeserializeOwned>(&mut self) -> Result<T> {
        serde_json::from_str(&self.arg("--json").run()?).at(self.get_program())
    }

    fn show(&mut self) -> Result {
        match self.status().at(self.get_program())?.code() {
            Some(0) => Ok(()),
            code => Err(Error::Reported(code.and_then(|code| code.try_into().ok()).unwrap_or(1))),
        }
    }
}

fn run_once(command: &mut Command, input: &str) -> Result<String> {
    let program = Path::new(command.get_program()).to_owned();
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().at(&program)?;
    // A program that fails early doesn't read its input. Its own message explains more than the broken pipe.
    let _ = child.stdin.take().map(|mut stdin| stdin.write_all(input.as_bytes()));
    let output = child.wait_with_output().at(&program)?;
    wait::check_interrupt()?;
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim_end().to_owned();
    if output.status.success() {
        return Ok(text(&output.stdout));
    }
    let words = program.file_name().into_iter().chain(command.get_args().take(2));
    Err(Error::Program {
        command: words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" "),
        code: output.status.code(),
        message: text(&[output.stderr, output.stdout].concat()),
    })
}
