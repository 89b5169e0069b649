//! Fills the caches of pip, npm, Maven, Gradle and cargo, by running the tests with network access.
//!
//! These test runs use the instructor's solution, which students must not see, so their file systems are thrown away.
//! Before that, `collect.sh` saves the downloaded packages in a tar archive. Only these packages are added to the
//! environment in which submissions are tested.

use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;

use lectern_frontend::session::{Error, Result};

use crate::check::tools::missed_download;
use crate::contracts::bundle::Bundle;
use crate::contracts::workspace::{Step, Work, Workspace, describe_failure};
use crate::contracts::{Contract, junit};
use crate::environment::layers::{Environment, LAYERS, SHARED_FOLDER};
use crate::environment::network::hide_passwords;
use crate::environment::root::Layer;
use crate::environment::runner::Runner;
use crate::sandbox::Mount;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;
use crate::sandbox::process::shell;

/// How long the tests may run on one sample submission, such as the instructor's solution.
const TESTS_TIMEOUT: Duration = Duration::from_mins(15);
/// The time limit for one sample submission, including the time to download packages that the tests didn't get far
/// enough to request.
const SAMPLE_TIMEOUT: Duration = Duration::from_mins(40);

/// Runs the tests on `samples` with network access, and adds the packages that they download to `environment` as a file
/// system layer. Fails if a package is still missing when the tests then run offline.
pub(super) fn fill(runner: &Runner, bundle: &Bundle, environment: &Environment, samples: &[PathBuf]) -> Result<()> {
    let state = runner.state();
    let (shared, empty) = (state.create_scratch()?, state.create_scratch()?);
    let fallback = [empty.path().to_owned()];
    // A JUnit project names its libraries itself, so no sample has to run.
    let is_junit = bundle.contract == Contract::Junit;
    let samples = if samples.is_empty() || is_junit { &fallback[..] } else { samples };
    let limits = Limits { wall: SAMPLE_TIMEOUT, memory: 4 << 30, processes: 2_048, ..Limits::for_setup() };
    let mut log = String::new();
    for (index, sample) in samples.iter().enumerate() {
        let mut workspace = Workspace::new(runner, bundle, environment, &Work::of(sample), &limits)?;
        workspace.go_online(shared.path());
        workspace.set_timeout(TESTS_TIMEOUT);
        if is_junit {
            junit::libraries::fetch(&workspace, &format!("{SHARED_FOLDER}/{index}.tar"))?;
            continue;
        }

        bundle.contract.check(&workspace)?;
        workspace.set_timeout(SAMPLE_TIMEOUT);
        let mut command = shell(include_str!("collect.sh"));
        command.push(format!("{SHARED_FOLDER}/{index}.tar").into());
        command.push(bundle.downloads().join("\n").into());
        command.extend(bundle.needs.python_packages.iter().map(OsString::from));
        let ended = workspace.run(Step::new(command, "/"))?;
        log = truncate_middle(hide_passwords(&ended.output.text()).trim(), 2_000);
        if let Some(failure) = describe_failure(&ended) {
            return Err(Error::environment(format!("the tests' downloads can't be kept. {failure}\n{log}")));
        }
    }

    // Unpack in a sandbox. The archives are untrusted, since the tests control their contents.
    let scratch = state.create_scratch()?;
    let root = environment.root(state, Layer::new(scratch.path().join("caches")))?;
    let mut sandbox = root.sandbox("/");
    sandbox.mounts.push(Mount::ReadOnly { from: shared.path().into(), at: SHARED_FOLDER.into() });
    let unpack = shell(format!("for archive in {SHARED_FOLDER}/*.tar; do tar -xf $archive || exit; done"));
    let ended = root.program(&sandbox, unpack, &limits, scratch.path()).run(runner.machine.bubblewrap())?;
    if let Some(failure) = describe_failure(&ended) {
        return Err(Error::environment(format!(
            "the tests' downloads can't be kept. {failure}\n{}",
            ended.output.text()
        )));
    }
    root.keep()?;
    let layer = environment.folder.join(LAYERS[1]);
    lectern_base::atomic_file::publish(&scratch.path().join("caches"), &layer)
        .map_err(|error| Error::io(&layer, error))?;
    if is_junit {
        return Ok(());
    }

    // Run the tests offline to verify that no download is missing. The environment is cached permanently, so a network
    // outage must not leave it incomplete.
    let mut workspace = Workspace::new(runner, bundle, environment, &Work::of(&samples[0]), &limits)?;
    workspace.set_timeout(TESTS_TIMEOUT);
    match missed_download(&bundle.contract.check(&workspace)?) {
        Some(line) => Err(Error::environment(format!(
            "The preparation could not download everything: `{line}`. Check the package's name and the runner's \
             network, or download it in a setup.sh.\n{log}"
        ))),
        None => Ok(()),
    }
}
