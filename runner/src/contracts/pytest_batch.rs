//! Runs several files of pytest tests in one sandbox, because starting Python and importing pytest cost more than most
//! tests do.
//!
//! Each file has its own process, time limits and output. A batch ends early if a file reaches a limit, or leaves
//! something behind that a new sandbox wouldn't have. The remaining files then form the next batch.

use std::cell::Cell;
use std::time::Duration;

use lectern_frontend::bundle::test_files::file_name;
use lectern_frontend::session::Result;

use super::unit_tests::DIRECTORY;
use crate::contracts::workspace::{Step, Workspace, describe_failure};
use crate::outcome::results::MAX_TEST_OUTPUT;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::LimitReached;
use crate::sandbox::process::shell;

/// What the driver prints between two files.
const SEPARATOR: &str = "\0lectern: next file\0";
const MAX_REPORT_BYTES: u64 = 16 << 20;
const MAX_QUOTED_BYTES: usize = 2_000;

/// What the driver found out about one file.
pub(super) struct FileRun {
    /// The driver's report, in lines of JSON.
    pub report: String,
    /// The feedback for a test that the report says nothing about.
    pub fallback: String,
}

/// The runs of the files, in their order.
#[derive(Default)]
pub(super) struct Runs {
    pub files: Vec<FileRun>,
    /// What all files printed.
    pub log: String,
}

/// Runs each of the files, with the file `settings` as pytest's configuration.
pub(super) fn run_all(workspace: &Workspace, paths: &[String], settings: &str) -> Result<Runs> {
    let mut runs = Runs::default();
    while runs.files.len() < paths.len() {
        run_batch(workspace, &paths[runs.files.len()..], settings, &mut runs)?;
    }
    Ok(runs)
}

/// Runs at least the first of the files.
fn run_batch(workspace: &Workspace, paths: &[String], settings: &str, runs: &mut Runs) -> Result<()> {
    let prefix = format!("results/pytest-{}", runs.files.len());
    let mut command = shell(r#"exec python3 -c "$0" "$@""#);
    command.extend([include_str!("pytest_driver.py"), &format!("/autograder/{prefix}"), settings].map(Into::into));
    command.extend(paths.iter().map(|path| format!("./{path}").into()));

    // The driver creates a file's report when it starts that file.
    let written = workspace.files()?;
    let report_path = |index: usize| format!("{prefix}-{index}.jsonl");
    let current = Cell::new(0_usize);
    let find_current = || {
        while current.get() + 1 < paths.len() && written.open_file(report_path(current.get() + 1)).is_ok() {
            current.set(current.get() + 1);
        }
        current.get()
    };

    let limits = Some(workspace.limits().with_timeout(Duration::MAX));
    let own_files = workspace.bundle.restored_files().into_iter().map(file_name);
    let input = own_files.collect::<Vec<_>>().join("\n").into_bytes();
    let step = Step { command, directory: DIRECTORY, input, merge_stderr: true, limits };
    let ended = workspace.run_in_parts(step, &find_current)?;

    // A file that started while the sandbox was being stopped hasn't had its time.
    let is_timeout = matches!(ended.limit_reached, Some(LimitReached::Cpu(_) | LimitReached::Wall(_)));
    let last = if is_timeout { current.get() } else { find_current() };

    let output = ended.output.text();
    let printed: Vec<&str> = output.split(SEPARATOR).collect();
    runs.log.extend(printed.iter().map(|text| truncate_middle(text, MAX_TEST_OUTPUT)));
    // If a separator was cut from long output, a hidden file's text could pass for a visible file's.
    let is_separated = printed.len() == last + 1;
    let quotable = if is_separated { printed } else { vec![""; last + 1] };

    for (index, text) in quotable.into_iter().enumerate() {
        let report = written.read(report_path(index), MAX_REPORT_BYTES).ok().flatten().unwrap_or_default();
        let failure = if index == last { describe_failure(&ended) } else { None };
        let failure = failure.as_deref().unwrap_or("pytest did not run this test.");
        let fallback = format!("{}\n{failure}", truncate_middle(text.trim(), MAX_QUOTED_BYTES));
        runs.files.push(FileRun { report: String::from_utf8_lossy(&report).into(), fallback: fallback.trim().into() });
    }
    Ok(())
}
