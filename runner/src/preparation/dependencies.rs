//! Fetches and compiles a project's dependencies, and keeps them as a layer of its environment.
//!
//! This sees only the bundle, which has the starter code and no solution. So nothing that was built from the solution
//! can be in the layer.

use std::path::Path;

use lectern_frontend::bundle::project::Project;
use lectern_frontend::session::{Error, Result};

use crate::contracts::bundle::Bundle;
use crate::contracts::project::Commands;
use crate::contracts::workspace::{Work, Workspace};
use crate::environment::layers::{Environment, LAYERS};
use crate::environment::network::hide_passwords;
use crate::environment::runner::Runner;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;

const MAX_LOG_BYTES: usize = 3_000;
/// The exit code of a shell that doesn't find a program.
const NOT_FOUND: &str = "exit code 127.";

/// Runs the recipe's preparation. It has network access only if the project downloads packages.
pub(super) fn prepare(runner: &Runner, bundle: &Bundle, project: &Project, environment: &Environment) -> Result<()> {
    let Some(recipe) = project.recipe.filter(|it| project.downloads || !it.precompile.is_empty()) else {
        return Ok(());
    };
    let state = runner.state();

    // A tool may refuse a project that lacks a source file.
    let empty = state.create_scratch()?;
    for name in &project.solved {
        let path = empty.path().join(name);
        state.create_folder(path.parent().unwrap_or(Path::new("")))?;
        state.write(&path, b"", false)?;
    }

    let limits = Limits { memory: 4 << 30, processes: 2_048, ..Limits::for_setup() };
    let mut workspace = Workspace::new(runner, bundle, environment, &Work::of(empty.path()), &limits)?;
    workspace.is_online = project.downloads;
    let commands = Commands { workspace: &workspace, project };

    if project.downloads {
        let ended = commands.run(recipe.fetch, limits)?;
        if let Some(failure) = ended.failure {
            let log = truncate_middle(hide_passwords(&ended.output).trim(), MAX_LOG_BYTES);
            let advice = if failure.ends_with(NOT_FOUND) {
                "Install the tool in a setup.sh, or name an --image."
            } else {
                "Check the manifest and the runner's network."
            };
            return Err(Error::environment(format!("The project's packages can't be downloaded. {advice}\n{log}")));
        }
    }
    commands.run(recipe.precompile, limits)?;
    workspace.keep_changes(&environment.folder.join(LAYERS[1]))
}
