//! Has the local runner turn Python examples into questions. This program never runs them itself.

use std::fs;

use lectern_client::TestObstacle;
use lectern_features::checks::runner;
use lectern_files::scratch::Scratch;
use lectern_markdown::CodeBlock;
use lectern_proto::v1;
use lectern_session::{Error, Result};
use serde::Deserialize;
use serde_json::Value;

use super::{Origin, Skip, key_of};

const MAX_EXAMPLE_BYTES: usize = 16 << 10;
const NO_SANDBOX: &str = "Python examples run only in the sandbox of lectern-runner, which isn't installed. It needs Linux, so on \
    macOS or Windows, sign in from a Linux machine for this step";

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Example {
    pub origin: Origin,
    pub code: String,
}

/// What the runner says about one example.
#[derive(Deserialize)]
#[serde(untagged)]
enum Verdict {
    Skipped { skipped: Skip },
    Ran(Run),
}

#[derive(Deserialize)]
struct Run {
    /// The program that ran: the example without comments, after the earlier lines that it needs.
    code: String,
    output: String,
    difficulty: u32,
    steps: Vec<String>,
    case_sensitive: bool,
}

/// Returns true if a block is marked as Python, or is unmarked and looks like it.
pub(super) fn is_python(block: &CodeBlock) -> bool {
    const NAMES: [&str; 7] = ["python", "python3", "py", "py3", "pycon", "ipython", "ipython3"];
    const STARTS: [&str; 3] = [">>> ", "print(", "def "];
    if block.text.len() > MAX_EXAMPLE_BYTES {
        return false;
    }
    if block.info.is_empty() {
        return block.text.lines().any(|line| STARTS.iter().any(|start| line.trim_start().starts_with(start)));
    }
    block.info.to_lowercase().split(|c: char| !c.is_alphanumeric()).any(|word| NAMES.contains(&word))
}

/// Returns a question for each example, or the reason why it has none.
pub(super) async fn questions(examples: &[Example]) -> Result<Vec<std::result::Result<v1::ItemContent, Skip>>> {
    let scratch = Scratch::new()?;
    let file = scratch.path().join("examples.json");
    let codes: Value = examples.iter().map(|it| it.code.as_str()).collect();
    fs::write(&file, codes.to_string()).map_err(|error| Error::io(&file, error))?;

    let mut command = runner::command("questions", None);
    command.arg(&file);
    let ran = match runner::capture(command).await {
        Err(Error::TestsNotRun { obstacle: TestObstacle::NoRunner, .. }) => return Err(Error::environment(NO_SANDBOX)),
        ran => ran?,
    };
    if ran.status.code() == Some(2) {
        return Err(Error::environment("this needs lectern-runner 0.7 or newer"));
    }
    if !ran.status.success() {
        let errors = String::from_utf8_lossy(&ran.stderr);
        return Err(Error::autograder(lectern_text::clean(errors.trim().trim_start_matches("error: "))));
    }

    let verdicts: Vec<Verdict> = serde_json::from_slice(&ran.stdout)
        .map_err(|error| Error::autograder(format!("the runner's answer can't be read: {error}")))?;
    let convert = |(example, verdict): (&Example, Verdict)| match verdict {
        Verdict::Skipped { skipped } => Err(skipped),
        Verdict::Ran(run) => Ok(example.origin.complete(key_of(&run.code), run.question())),
    };
    Ok(examples.iter().zip(verdicts).map(convert).collect())
}

impl Run {
    fn question(&self) -> v1::ItemContent {
        let hint = if self.output.contains('\n') { " Type a space for each line break." } else { "" };
        let steps: Vec<String> = self.steps.iter().map(|step| format!("- {}", lectern_text::clean(step))).collect();
        v1::ItemContent {
            kind: v1::ItemKind::ShortText.into(),
            prompt: format!("What does this print?{hint}\n\n```python\n{}\n```", self.code),
            accepted: vec![self.output.split_whitespace().collect::<Vec<_>>().join(" ")],
            ignore_spaces: true,
            case_sensitive: self.case_sensitive,
            difficulty: self.difficulty,
            feedback: steps.join("\n"),
            ..Default::default()
        }
    }
}
