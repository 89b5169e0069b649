//! Opens tests for `try` and `verify`, as `test set` would upload them, and asks before anything uses the network.

use std::path::{Path, PathBuf};

use lectern_frontend::bundle::Choices;
use lectern_frontend::bundle::plan::{self, PLAN_FILE};
use lectern_frontend::features::checks::runner::ProjectArgs;
use lectern_frontend::session::{Error, Result, input, output};
use lectern_runner::contracts::Contract;
use lectern_runner::{Bundle, Environment, INSTALL_REQUIREMENTS, ImageRef, Limits, Outcome, Runner, Sample};

use crate::cli::verify;

/// The tests that a command names.
#[derive(Clone, Copy)]
pub struct LocalTests<'a> {
    pub runner: &'a Runner,
    pub path: &'a Path,
    pub project: &'a ProjectArgs,
    pub image: Option<&'a str>,
    /// The instructor's solution and starter code. Only they get network access, and only with `allow_setup`.
    pub samples: &'a [PathBuf],
    pub allow_setup: bool,
    pub as_json: bool,
}

impl LocalTests<'_> {
    /// Opens the tests for `verify`, and says which files are restored.
    pub fn open_with_solution(self, solution: &Path, starter: Option<&Path>) -> Result<(Bundle, Environment)> {
        let adapted = self.adapt(Some(solution), starter)?;
        self.note(adapted.iter().flat_map(lectern_frontend::bundle::Bundle::file_notes));
        self.open(adapted.as_ref(), Some(Sample::Solution(solution)))
    }

    /// Opens the tests for `try`. The first of the samples that passes them is the solution, and defines them.
    pub fn open_and_define(self, limits: &Limits) -> Result<(Bundle, Environment)> {
        let mut refusal = None;
        for solution in self.samples {
            let starter = self.samples.iter().find(|other| *other != solution).map(PathBuf::as_path);
            let Some(adapted) = self.adapt(Some(solution), starter)? else { continue };
            let (mut bundle, environment) = self.open(Some(&adapted), Some(Sample::Starter(solution)))?;

            match self.accept(&mut bundle, &environment, (solution, starter), limits) {
                Ok(()) => return Ok((bundle, environment)),
                Err(error) if bundle.needs_work() => refusal = refusal.or(Some(error)),
                Err(_) => {}
            }
        }
        if let Some(error) = refusal {
            return Err(error);
        }

        let (mut bundle, environment) =
            self.open(self.adapt(None, None)?.as_ref(), self.samples.first().map(|it| Sample::Starter(it)))?;
        self.runner.define_unlisted(&mut bundle, &environment, (None, None), limits)?;
        if bundle.contract == Contract::Gradescope || bundle.contract.has_unit_tests() {
            self.define_by_samples(&mut bundle, &environment, limits)?;
        }
        Ok((bundle, environment))
    }

    /// Fails unless `solution` passes the tests, and an empty submission doesn't.
    fn accept(
        self,
        bundle: &mut Bundle,
        environment: &Environment,
        (solution, starter): (&Path, Option<&Path>),
        limits: &Limits,
    ) -> Result<()> {
        if bundle.contract.project().is_some() {
            return self.runner.define_unlisted(bundle, environment, (Some(solution), starter), limits);
        }

        let step = verify::check_solution(&self.runner.define_tests(bundle, environment, (solution, None), limits)?);
        if !step.is_met {
            return Err(Error::autograder(format!("{}\n{}", step.description, step.detail)));
        }
        let problem =
            if bundle.needs_work() { self.runner.try_unsolved(bundle, environment, limits)?.problem() } else { None };
        problem.map_or(Ok(()), |problem| Err(Error::autograder(problem)))
    }

    /// Lets the first sample that passes a script or unit tests list them.
    fn define_by_samples(self, bundle: &mut Bundle, environment: &Environment, limits: &Limits) -> Result<()> {
        for sample in self.samples {
            let mut defined = bundle.clone();
            let outcome = self.runner.define_tests(&mut defined, environment, (sample, None), limits)?;
            if matches!(&outcome, Outcome::Checked(report) if verify::has_full_score(report)) {
                *bundle = defined;
                break;
            }
        }
        Ok(())
    }

    /// Returns the tests as they would be uploaded, unless that changes nothing.
    fn adapt(
        self,
        solution: Option<&Path>,
        starter: Option<&Path>,
    ) -> Result<Option<lectern_frontend::bundle::Bundle>> {
        let choices = self.project.choices();
        let has_choices = choices != Choices::default();
        if !has_choices && (plan::is_in_zip(self.path) || self.path.join("run_autograder").exists()) {
            return Ok(None);
        }

        let choices = Choices { solution: solution.map(Into::into), starter: starter.map(Into::into), ..choices };
        match lectern_frontend::bundle::Bundle::open_with(self.path, &choices) {
            Ok(bundle) => Ok(Some(bundle).filter(lectern_frontend::bundle::Bundle::is_adapted)),
            Err(error) if has_choices || self.path.join(PLAN_FILE).exists() => Err(error),
            // The runner's own limits are higher, and its reading explains what else is wrong.
            Err(_) => Ok(None),
        }
    }

    fn note(self, notes: impl IntoIterator<Item = String>) {
        for note in notes.into_iter().filter(|_| !self.as_json) {
            output::note(&format!("note: {note}"));
        }
    }

    /// Loads the tests and opens their environment. Asks for approval first if that needs the network.
    fn open(
        self,
        adapted: Option<&lectern_frontend::bundle::Bundle>,
        sample: Option<Sample>,
    ) -> Result<(Bundle, Environment)> {
        let Self { runner, samples, .. } = self;
        let mut bundle =
            Bundle::read(adapted.map_or(self.path, lectern_frontend::bundle::Bundle::upload_path), runner.state())?;
        self.note(bundle.contract.notes());
        let system = runner.system_for(&bundle, self.image.map(ImageRef::from_argument).transpose()?.as_ref())?;
        self.note(system.notes().to_vec());

        if runner.lacks_requirements(&bundle, &system, sample)? {
            bundle.install_requirements(runner.state())?;
        }
        let is_approved = self.allow_setup || runner.is_prepared(&bundle, &system, samples)?;
        let setup =
            if bundle.needs_libraries() { bundle.setup.as_deref() } else { runner.pending_setup(&bundle, &system) };
        match setup.filter(|_| !is_approved) {
            Some(INSTALL_REQUIREMENTS) => approve_download(&bundle, self.as_json)?,
            Some(setup) => approve(setup, self.as_json)?,
            None => {}
        }
        if !is_approved && bundle.needs_libraries() {
            approve_download(&bundle, self.as_json)?;
        }

        let environment = if is_approved || bundle.needs_libraries() {
            runner.prepare(&bundle, &system, samples)?
        } else {
            runner.environment(&bundle, &system)?
        };
        Ok((bundle, environment))
    }
}

/// Shows `setup.sh` and asks the user to approve it.
fn approve(setup: &str, as_json: bool) -> Result<()> {
    let question =
        "This bundle has a setup.sh. It runs once, in a sandbox with network, and its result is kept for later runs.";
    if as_json || !input::should_prompt(false) {
        return Err(Error::usage(
            "the bundle has a setup.sh, which runs with network access; read it, then approve it with --allow-setup",
        ));
    }
    output::note(&format!("{question}\n\n{}\n", setup.trim()));
    if input::confirm("Run this setup.sh?")? {
        Ok(())
    } else {
        Err(Error::usage("setup.sh was not approved, so nothing was run"))
    }
}

/// Asks the user to let a package manager download the tests' libraries.
fn approve_download(bundle: &Bundle, as_json: bool) -> Result<()> {
    let (question, refusal) = if bundle.contract == Contract::Junit {
        (
            "Download JUnit and the project's libraries? Maven runs once, in a sandbox with network access.",
            "Maven must download JUnit and the project's libraries once. To allow that, add --allow-setup",
        )
    } else {
        (
            "Download the project's packages? That happens once, in a sandbox with network access.",
            "the project's packages must be downloaded once. To allow that, add --allow-setup",
        )
    };

    if !as_json && input::should_prompt(false) && input::confirm(question)? {
        return Ok(());
    }
    Err(Error::usage(refusal))
}
