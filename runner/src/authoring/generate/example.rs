//! One run of the solution, which becomes a test.

use std::time::Duration;

use serde_json::{Value, json};

use crate::outcome::formats::without_trailing_spaces;

/// A student's program may take this many times as long as the solution.
const SLOWDOWN: f64 = 5.0;
/// Timeouts are rounded up to a multiple of this many minutes.
const TIMEOUT_STEP: f64 = 0.25;

/// How a test starts the program.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Invocation {
    /// Without arguments.
    #[default]
    Plain,
    /// With these arguments, as typed in a shell.
    Arguments(String),
    /// With a whole shell command.
    Command(String),
}

impl Invocation {
    /// Returns the arguments or the command.
    pub fn text(&self) -> &str {
        match self {
            Self::Plain => "",
            Self::Arguments(text) | Self::Command(text) => text,
        }
    }
}

/// What the course's own files say that the solution does.
#[derive(Clone, Debug, Default)]
pub struct Expected {
    /// The standard output.
    pub output: Option<String>,
    /// The standard error.
    pub errors: Option<String>,
    /// The exit code.
    pub exit_code: Option<i32>,
}

/// One run of the solution.
#[derive(Clone, Debug, Default)]
pub struct Example {
    /// The test's name.
    pub name: String,
    /// A shell command to run first.
    pub setup: String,
    /// How the program is started.
    pub invocation: Invocation,
    /// The standard input.
    pub input: String,
    /// What the solution should do, as far as that is known.
    pub expected: Expected,
    /// What the solution printed.
    pub output: String,
    /// What the solution printed to standard error.
    pub errors: String,
    /// The solution's exit code.
    pub exit_code: i32,
    /// True if the output is no text, and is compared as a hex dump.
    pub is_binary: bool,
    /// How long the solution took.
    pub elapsed: Duration,
}

impl Example {
    /// Returns the test's shell command. `program` starts the program.
    pub(super) fn command(&self, program: &str) -> String {
        let command = match &self.invocation {
            Invocation::Plain => program.to_owned(),
            Invocation::Arguments(arguments) => format!("{program} {arguments}").trim_end().to_owned(),
            Invocation::Command(command) => command.clone(),
        };
        if self.is_binary {
            return format!("({command}) >/tmp/output; code=$?; od -An -v -tx1 /tmp/output; exit $code");
        }
        command
    }

    /// Names what the solution did differently than expected.
    pub(super) fn surprises(&self) -> Vec<&'static str> {
        let differs = |expected: Option<&str>, actual: &str| {
            expected.is_some_and(|it| without_trailing_spaces(it.trim()) != without_trailing_spaces(actual.trim()))
        };
        let parts = [
            ("output", differs(self.expected.output.as_deref(), &self.output)),
            ("error output", differs(self.expected.errors.as_deref(), &self.errors)),
            ("exit code", self.expected.exit_code.is_some_and(|code| code != self.exit_code)),
        ];
        parts.into_iter().filter(|(_, differs)| *differs).map(|(name, _)| name).collect()
    }

    /// Returns true if the course prescribes an error message.
    pub(super) fn compares_errors(&self) -> bool {
        self.expected.errors.as_ref().is_some_and(|errors| !errors.trim().is_empty())
    }

    /// Returns the test's entry in `autograding.json`.
    pub(super) fn to_json(&self, program: &str) -> Value {
        let steps = (self.elapsed.as_secs_f64() * SLOWDOWN / 60.0 / TIMEOUT_STEP).ceil().max(1.0);
        // Without an input and an output, GitHub's format compares nothing.
        let output = if self.output.is_empty() { "\n" } else { self.output.as_str() };
        let mut test = json!({
            "name": self.name, "run": self.command(program), "input": self.input, "output": output,
            "comparison": "exact", "ignore_trailing_spaces": true, "timeout": steps * TIMEOUT_STEP, "points": 1,
        });

        if !self.setup.is_empty() {
            test["setup"] = self.setup.trim().into();
        }
        if self.invocation != Invocation::Plain {
            test["show_command"] = true.into();
        }
        if self.exit_code != 0 {
            test["exit_code"] = self.exit_code.into();
        }
        if self.compares_errors() {
            test["error_output"] = self.errors.as_str().into();
        }
        test
    }
}
