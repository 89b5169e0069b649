//! The `test trace` subcommand, which prints a failed test's trace.

use std::time::Duration;

use lectern_diagnosis::SourceFile;
use lectern_diagnosis::trace::{Kind, Trace};
use lectern_frontend::session::progress::Spinner;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_tui_kit::text::width;
use serde_json::json;

use super::{describe_focus, file_text};
use crate::checks::args::FailedTestArgs;
use crate::checks::why::FailedResult;

/// The widest code that has its effects beside it. Longer lines have them below.
const MAX_CODE_WIDTH: usize = 44;
/// The number of nested calls that are told apart by their indentation.
const MAX_INDENTED_CALLS: usize = 8;

pub async fn run(args: FailedTestArgs, session: &Session) -> Result<()> {
    let Some(failed) = FailedResult::find(&args, "trace", session).await? else { return Ok(()) };

    let spinner = Spinner::new(session.is_json());
    spinner.set_message("Tracing");
    let traced = failed.trace(&args.assignment, Duration::MAX, session).await;
    spinner.finish();

    let mut value = json!({ "attempt": failed.attempt, "test": failed.test.name, "trace": traced.trace.as_ref().ok() });
    if let Err(reason) = &traced.trace {
        value["reason"] = reason.to_string().into();
    }
    session.show(value, || match &traced.trace {
        Ok(trace) => format!("{}\n\n{}", failed.heading(), format(trace, &traced.files)),
        Err(reason) => format!("{}\n\n{}", failed.heading(), super::sentence(reason)),
    })
}

/// Lists the steps, each with its line of code and its effects.
pub fn format(trace: &Trace, files: &[SourceFile]) -> String {
    let texts: Vec<String> = (0..trace.files.len()).map(|index| file_text(trace, index, files)).collect();
    let sources: Vec<Vec<&str>> = texts.iter().map(|text| text.lines().collect()).collect();
    let code: Vec<String> = trace
        .steps
        .iter()
        .map(|step| {
            let line = sources[step.file].get(step.line.wrapping_sub(1)).copied().unwrap_or_default();
            let indent = "| ".repeat(step.depth.saturating_sub(1).min(MAX_INDENTED_CALLS));
            format!("{indent}{}", if step.kind == Kind::Fold { "" } else { line.trim_end() })
        })
        .collect();
    let column = code.iter().map(|code| width(code)).filter(|width| *width <= MAX_CODE_WIDTH).max().unwrap_or(0);

    let mut lines = Vec::new();
    let mut file = None;
    for (at, (step, code)) in trace.steps.iter().zip(&code).enumerate() {
        if file.replace(step.file) != Some(step.file) {
            lines.push(text::clean(&trace.files[step.file]));
        }
        if step.kind == Kind::Call && step.name.is_empty() && at != trace.focus {
            continue;
        }

        let marker = if at == trace.focus { '>' } else { ' ' };
        let number = if step.kind == Kind::Fold { String::new() } else { step.line.to_string() };
        let effects = text::clean(&step.effects().join("; "));
        let gap = match column.checked_sub(width(code)) {
            Some(padding) => " ".repeat(padding),
            None => format!("\n{:1$}", "", column + 7),
        };
        lines.push(format!("{marker}{number:>4}  {code}{gap}  {effects}").trim_end().to_owned());
    }
    format!("{}\n\n> {}", lines.join("\n"), describe_focus(trace))
}
