//! Records what the student's Python code does in failed tests.
//!
//! Once the verdict is fixed, the failed tests that the student can see run again in a new workspace, without the
//! hidden tests. There, Python loads the recorder through `sitecustomize.py`, however a test starts it. Each trace is
//! then folded to its share of [`MAX_TRACE_BYTES`].

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use lectern_diagnosis::trace::{MAX_TRACED_TESTS, NoTrace, Trace};
use lectern_frontend::bundle::test_files::file_name;
use lectern_frontend::session::Result;
use lectern_proto::MAX_TRACE_BYTES;
use serde::Serialize;
use serde_json::json;

use crate::contracts::bundle::Bundle;
use crate::contracts::redaction::redact;
use crate::contracts::wanted::Wanted;
use crate::contracts::workspace::{Work, Workspace};
use crate::contracts::{Contract, doctests, project};
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::results::{Outcome, Status, Visibility};
use crate::sandbox::limits::Limits;
use crate::sandbox::safe_folder::Folder;

/// The recorder's modules.
const MODULES: [(&str, &str); 5] = [
    ("sitecustomize.py", include_str!("sitecustomize.py")),
    ("lectern_heap.py", include_str!("lectern_heap.py")),
    ("lectern_recorder.py", include_str!("lectern_recorder.py")),
    ("lectern_source.py", include_str!("lectern_source.py")),
    ("lectern_values.py", include_str!("lectern_values.py")),
];
/// The folder with the recorder, its request and its traces, relative to `/autograder`.
const FOLDER: &str = "trace";
/// The time limit for all traces of a run.
const TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum size of a trace before it is folded.
const MAX_RECORDING_BYTES: u64 = 8 << 20;
const MAX_FILES: usize = 100;
const MAX_FILE_BYTES: u64 = 256 << 10;

/// One of the student's Python files.
#[derive(Serialize)]
struct File {
    name: String,
    text: String,
}

impl Runner {
    /// Adds a trace, or the reason why there is none, to the first failed tests that the student can see. Nothing else
    /// in the outcome changes, even if tracing fails.
    pub fn add_traces(
        &self,
        outcome: &mut Outcome,
        bundle: &Bundle,
        environment: &Environment,
        work: &Work,
        limits: &Limits,
    ) {
        let Outcome::Checked(report) = outcome else { return };
        let tests = &mut report.tests;
        let is_wanted =
            |at: &usize| tests[*at].status == Status::Failed && tests[*at].visibility == Visibility::Visible;
        let chosen: Vec<usize> = (0..tests.len()).filter(is_wanted).take(MAX_TRACED_TESTS).collect();
        if chosen.is_empty() {
            return;
        }

        let wanted: Vec<Wanted> = chosen.iter().map(|at| Wanted::new(tests, *at)).collect();
        let visible = (0..tests.len()).filter(|at| tests[*at].visibility == Visibility::Visible);
        let visible: Vec<Wanted> = visible.map(|at| Wanted::new(tests, at)).collect();
        let files = python_files(work.folder, bundle);
        let can_trace = match &bundle.contract {
            Contract::Project(project) => project.scripts.is_pytest,
            other => matches!(other, Contract::Pytest | Contract::Classroom(_)),
        };
        let recorded = match &bundle.contract {
            _ if files.is_empty() => Err(NoTrace::OtherLanguage),
            _ if can_trace => redact(bundle, Visibility::Visible, self.state())
                .and_then(|redacted| {
                    let bundle = redacted.as_ref().unwrap_or(bundle);
                    record(Workspace::new(self, bundle, environment, work, limits)?, &files, &wanted, &visible)
                })
                .inspect_err(|error| tracing::warn!("the failed tests could not be traced: {error}"))
                .map_err(|_| NoTrace::NothingRecorded),
            Contract::Junit | Contract::C => Err(NoTrace::OtherLanguage),
            _ => Err(NoTrace::Script),
        };

        let mut traces = recorded.unwrap_or_else(|reason| vec![Err(reason); chosen.len()]);
        let mut room = MAX_TRACE_BYTES;
        for at in chosen {
            let share = room / traces.len();
            let folded = traces.remove(0).and_then(|mut trace| {
                trace.find_focus(&tests[at].output);
                trace.fold(share)
            });
            tests[at].trace = folded.map_or_else(NoTrace::to_json, |trace| trace.to_json());
            room -= tests[at].trace.len();
        }
    }
}

/// Reads the student's Python files. Their copies of the tests are left out.
fn python_files(submission: &Path, bundle: &Bundle) -> Vec<File> {
    let Ok(folder) = Folder::open(submission) else { return Vec::new() };
    let is_own_code = |path: &String| {
        let Some(stem) = file_name(path).strip_suffix(".py") else { return false };
        let is_test = stem.starts_with("test_") || stem.ends_with("_test") || stem == "conftest";
        !(is_test && bundle.files.paths().any(|given| file_name(given) == file_name(path)))
    };
    let read = |name: String| {
        let bytes = folder.read(&name, MAX_FILE_BYTES).ok()??;
        Some(File { name, text: lectern_base::encoding::decode(&bytes).text.into_owned() })
    };

    let mut paths = folder.file_paths().unwrap_or_default();
    paths.sort_by_key(|path| path.matches('/').count());
    paths.into_iter().filter(is_own_code).filter_map(read).take(MAX_FILES).collect()
}

/// Runs the wanted tests with the recorder, and returns a result for each. Only `visible` tests may run before one.
fn record(
    mut workspace: Workspace,
    files: &[File],
    wanted: &[Wanted],
    visible: &[Wanted],
) -> Result<Vec<std::result::Result<Trace, NoTrace>>> {
    let folder = workspace.autograder().join(FOLDER);
    workspace.state().create_folder(&folder)?;
    let modules = workspace.bundle.doctests.keys().enumerate();
    let doctests: BTreeMap<_, _> = modules.map(|(at, path)| (doctests::test_file(at), file_name(path))).collect();
    let request = json!({
        "files": files, "tests": wanted, "visible": visible, "doctests": doctests, "doctest_prefix": doctests::PREFIX,
    });
    let request = request.to_string();
    for (name, text) in MODULES.into_iter().chain([("request.json", &*request)]) {
        workspace.state().write(&folder.join(name), text.as_bytes(), false)?;
    }

    workspace.set_timeout(TIMEOUT);
    workspace.python_path = Some(format!("/autograder/{FOLDER}"));
    match &workspace.bundle.contract {
        Contract::Classroom(tests) => drop(tests.only(wanted).check(&workspace)?),
        // The recorder leaves out the tests that aren't wanted.
        Contract::Project(own) => project::run_once(&workspace, own)?,
        contract => drop(contract.check(&workspace)?),
    }

    let written = workspace.files()?;
    let names: Vec<String> = files.iter().map(|file| file.name.clone()).collect();
    let read = |index| {
        let json = written.read(format!("{FOLDER}/trace-{index}.json"), MAX_RECORDING_BYTES);
        Trace::parse_recording(&json.ok().flatten().unwrap_or_default(), &names)
    };
    Ok((0..wanted.len()).map(read).collect())
}
