//! The record of what a student's Python code did in a failed test.
//!
//! A runner records the steps, finds the one with the wrong result ([`Trace::find_focus`]), and folds the trace to a
//! bounded size ([`Trace::fold`]). The student's app shows it, and gives the tutor a [`summary()`].

mod focus;
mod fold;
mod summary;
#[cfg(test)]
mod tests;

use std::fmt;

use serde::{Deserialize, Serialize};

pub use summary::summary;

/// The maximum number of tests in one run that get a trace.
pub const MAX_TRACED_TESTS: usize = 8;
const MAX_DEPTH: usize = 64;

/// A variable's name and its value, as Python writes it.
pub type Variable = (String, String);

/// What the student's code did in one test.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq, Serialize)]
#[serde(default)]
pub struct Trace {
    /// The names of the student's files.
    pub files: Vec<String>,
    /// The steps, in the order in which they happened.
    pub steps: Vec<Step>,
    /// How the run ended.
    pub end: End,
    /// The index of the step at which the wrong result appeared.
    pub focus: usize,
}

/// How a traced run ended.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum End {
    /// The program or the test ran to its end.
    #[default]
    Finished,
    /// The student's code raised an error that nothing caught.
    Crashed,
    /// The code ran too long, or a value grew too large.
    Stopped,
}

/// What happened in a step.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// A statement ran. If it calls one of the student's functions, it gets a second step after that call.
    #[default]
    Line,
    /// A function or a file started.
    Call,
    /// A function returned or yielded.
    Return,
    /// A statement raised an error.
    Error,
    /// Several steps were left out.
    Fold,
}

/// One step of a trace. Its JSON leaves out empty fields.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq, Serialize)]
#[serde(default)]
pub struct Step {
    /// What happened.
    #[serde(skip_serializing_if = "is_default")]
    pub kind: Kind,
    /// The index of the file in [`Trace::files`].
    #[serde(skip_serializing_if = "is_default")]
    pub file: usize,
    /// The statement's first line, starting at 1.
    pub line: usize,
    /// How many of the student's functions and files are running.
    pub depth: usize,
    /// The function that starts or returns. Empty for a file.
    #[serde(skip_serializing_if = "is_default")]
    pub name: String,
    /// The arguments of a call, the returned value, or the error.
    #[serde(skip_serializing_if = "is_default")]
    pub text: String,
    /// The variables that the step assigned or changed.
    #[serde(skip_serializing_if = "is_default")]
    pub values: Vec<Variable>,
    /// The changed parts of those variables, such as `board[4][3]`. A variable has all of its changes here, or none.
    #[serde(skip_serializing_if = "is_default")]
    pub changes: Vec<Variable>,
    /// The names of each shared object that the step changed, or gave another name. A method's call has those
    /// that it shares with its class.
    #[serde(skip_serializing_if = "is_default")]
    pub shared: Vec<Vec<String>>,
    /// The calculations inside a `print`, and their results.
    #[serde(skip_serializing_if = "is_default")]
    pub parts: Vec<Variable>,
    /// What the step printed.
    #[serde(skip_serializing_if = "is_default")]
    pub output: String,
    /// For a condition or a loop, whether its block runs next.
    #[serde(skip_serializing_if = "is_default")]
    pub holds: Option<bool>,
    /// For the first line of a loop, the round that it starts, counting from 1.
    #[serde(skip_serializing_if = "is_default")]
    pub round: u32,
    /// For a fold, the number of the loop's rounds in it.
    #[serde(skip_serializing_if = "is_default")]
    pub rounds: u32,
    /// For a fold, the number of steps in it.
    #[serde(skip_serializing_if = "is_default")]
    pub count: u32,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// Why a failed test has no trace.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum NoTrace {
    /// The work has no Python file.
    OtherLanguage,
    /// The instructor's own script runs the tests.
    Script,
    /// None of the student's lines ran, or the run was killed.
    NothingRecorded,
    /// The test didn't fail again, either alone or after the earlier visible tests.
    Passes,
    /// Earlier tests have used up the run's traces.
    TooManyFailures,
    /// The run recorded no traces.
    NotSent,
    /// The trace is damaged, or in a newer format.
    Unreadable,
}

impl fmt::Display for NoTrace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("this test has no trace, because ")?;
        match self {
            Self::OtherLanguage => f.write_str("only Python is traced"),
            Self::Script => f.write_str("your instructor's own script runs it"),
            Self::NothingRecorded => f.write_str("it recorded no line of your Python files"),
            Self::Passes => f.write_str("it passed when it ran again on its own"),
            Self::TooManyFailures => write!(f, "only the first {MAX_TRACED_TESTS} failed tests get one"),
            Self::NotSent => f.write_str("the runner sent none"),
            Self::Unreadable => f.write_str("this version can't read it"),
        }
    }
}

impl std::error::Error for NoTrace {}

#[derive(Deserialize)]
struct Missing {
    missing: NoTrace,
}

impl NoTrace {
    /// Returns the JSON that a runner sends in place of a trace.
    pub fn to_json(self) -> String {
        serde_json::json!({ "missing": self }).to_string()
    }
}

/// A running function or file, at some step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Frame<'a> {
    /// The function's name. Empty for a file.
    pub name: &'a str,
    /// The variables' names and values, in the order in which they appeared.
    pub variables: Vec<(&'a str, &'a str)>,
}

impl Trace {
    /// Reads a runner's JSON. A trace that this returns has steps, and all of its indices are valid.
    pub fn parse(json: &str) -> Result<Self, NoTrace> {
        if json.is_empty() {
            return Err(NoTrace::NotSent);
        }
        if let Ok(Missing { missing }) = serde_json::from_str(json) {
            return Err(missing);
        }
        serde_json::from_str::<Self>(json).map_err(|_| NoTrace::Unreadable)?.validated()
    }

    /// Reads the tracer's JSON, whose steps refer to `files`. The student's code could have written it.
    pub fn parse_recording(json: &[u8], files: &[String]) -> Result<Self, NoTrace> {
        if let Ok(Missing { missing: NoTrace::Passes }) = serde_json::from_slice(json) {
            return Err(NoTrace::Passes);
        }
        let recorded: Self = serde_json::from_slice(json).map_err(|_| NoTrace::NothingRecorded)?;
        Self { files: files.into(), focus: 0, ..recorded }.validated().map_err(|_| NoTrace::NothingRecorded)
    }

    fn validated(self) -> Result<Self, NoTrace> {
        let is_valid = |step: &Step| step.file < self.files.len() && step.depth <= MAX_DEPTH;
        if self.focus < self.steps.len() && self.steps.iter().all(is_valid) {
            Ok(self)
        } else {
            Err(NoTrace::Unreadable)
        }
    }

    /// Returns the trace as JSON.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }

    /// Returns what is running after the step at `index`, with the innermost function last.
    pub fn frames(&self, index: usize) -> Vec<Frame<'_>> {
        let mut frames: Vec<Frame<'_>> = Vec::new();
        for step in self.steps.iter().take(index + 1) {
            frames.resize_with(step.depth, Frame::default);
            let Some(frame) = frames.last_mut() else { continue };
            if step.kind == Kind::Call {
                *frame = Frame { name: &step.name, variables: Vec::new() };
            }

            for (name, value) in &step.values {
                match frame.variables.iter_mut().find(|(known, _)| known == name) {
                    Some(variable) => variable.1 = value,
                    None => frame.variables.push((name, value)),
                }
            }
        }
        frames
    }
}

impl Step {
    /// Says what the step did, as in `hours = 25` or `returned 3`. Returns nothing if it had no visible effect.
    pub fn effects(&self) -> Vec<String> {
        let mut effects = Vec::new();
        match self.kind {
            Kind::Call if self.name.is_empty() => return vec!["the file starts".into()],
            Kind::Call => {
                let call = format!("called {}({})", self.name, self.text);
                return [call].into_iter().chain(self.sharing()).collect();
            }
            Kind::Return => effects.push(format!("{} returned {}", self.name, self.text)),
            Kind::Error => effects.push(self.text.clone()),
            Kind::Fold if self.rounds > 0 => effects.push(format!("… {} folded", plural(self.rounds, "round"))),
            Kind::Fold => effects.push(format!("… {} folded", plural(self.count, "step"))),
            Kind::Line => match self.holds {
                Some(false) if self.round > 0 => {
                    effects.push(format!("the loop ends after {}", plural(self.round - 1, "round")));
                }
                _ if self.round > 0 => effects.push(format!("round {}", self.round)),
                Some(holds) => effects.push(holds.to_string()),
                None => {}
            },
        }

        effects.extend(self.assignments().into_iter().map(|(name, value)| format!("{name} = {value}")));
        effects.extend(self.sharing());
        effects.extend(self.parts.iter().map(|(code, value)| format!("{code} is {value}")));
        if !self.output.is_empty() {
            effects.push(format!("printed {}", quote_output(&self.output)));
        }
        effects
    }

    /// Returns the changed parts of each variable, or else the whole variable.
    fn assignments(&self) -> Vec<&Variable> {
        let mut assignments = Vec::new();
        for variable in &self.values {
            let parts: Vec<&Variable> = self.changes_of(&variable.0).collect();
            assignments.extend(if parts.is_empty() { vec![variable] } else { parts });
        }
        assignments
    }

    fn changes_of(&self, name: &str) -> impl Iterator<Item = &Variable> {
        self.changes.iter().filter(move |(path, _)| root(path) == name)
    }

    /// Says which names refer to one object.
    fn sharing(&self) -> impl Iterator<Item = String> {
        let groups = self.shared.iter().filter_map(|names| names.split_last());
        groups.map(|(last, others)| format!("{} and {last} are the same object", others.join(", ")))
    }
}

/// Returns the variable that a path such as `board[4][3]` or `self.items` starts with.
fn root(path: &str) -> &str {
    path.split(['[', '.']).next().unwrap_or_default()
}

fn plural(count: u32, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Quotes printed text on one line, without its final line break.
fn quote_output(output: &str) -> String {
    format!("\"{}\"", output.strip_suffix('\n').unwrap_or(output).replace('\n', "\\n").replace('\t', "\\t"))
}

/// Cuts a text after `max_chars` characters, and marks the cut.
fn shorten(text: &mut String, max_chars: usize) {
    if let Some((at, _)) = text.char_indices().nth(max_chars) {
        text.truncate(at);
        text.push('…');
    }
}
