//! Installs the `requirements.txt` of a project or of tests in Python, if they fail without it.
//!
//! Many courses list packages in it that their tests don't need.

use std::path::Path;

use lectern_frontend::bundle::REQUIREMENTS_FILE;
use lectern_frontend::bundle::test_files::file_name;
use lectern_frontend::bundle::weights::Weights;
use lectern_frontend::session::{Error, Result};

use crate::check::tools::{is_full, missed_download, missing_modules};
use crate::contracts::bundle::Bundle;
use crate::contracts::needs::PYTHON_PACKAGES;
use crate::contracts::read_text;
use crate::contracts::workspace::Work;
use crate::environment::runner::Runner;
use crate::environment::system::System;
use crate::outcome::results::Outcome;
use crate::sandbox::limits::Limits;
use crate::sandbox::safe_folder::Folder;

const LIST_IT: &str = "list it in a requirements.txt in the tests' top folder";
const INSTALL_IT: &str = "install it in a setup.sh in the tests' top folder, with `python3 -m pip install`";
const NO_NETWORK: &str = "The command downloads something, but tests have no network. Give --run only the step that \
                          starts the tests.";

/// A folder with the instructor's own code.
#[derive(Clone, Copy, Debug)]
pub enum Sample<'a> {
    /// It has every module that students write.
    Solution(&'a Path),
    /// It may lack those modules.
    Starter(&'a Path),
}

impl Runner {
    /// Runs the tests on `sample` or on no files, and returns true if they miss a package that `requirements.txt` may
    /// name.
    pub fn lacks_requirements(&self, bundle: &Bundle, system: &System, sample: Option<Sample>) -> Result<bool> {
        if !bundle.may_need_requirements {
            return Ok(false);
        }
        let empty = self.state().create_scratch()?;
        let folder = sample.map_or(empty.path(), |(Sample::Solution(folder) | Sample::Starter(folder))| folder);
        // Weights are refused until a run has listed the tests.
        let mut unweighted = bundle.clone();
        unweighted.weights = Weights::default();
        let environment = self.environment(bundle, system)?;
        let outcome = self.check(&unweighted, &environment, &Work::of(folder), &Limits::default())?;

        let is_project = bundle.contract.project().is_some();
        if is_project && is_full(&outcome, 0) {
            return Ok(false);
        }
        // A project may also lack a program, such as a compiler.
        let may_lack_program = is_project && matches!(outcome, Outcome::Failed { .. });
        let has_all_modules = matches!(sample, Some(Sample::Solution(_))) && !may_lack_program;

        let open = |path: &Path| Folder::open(path).map_err(|error| Error::io(path, error));
        let listed = read_text(&open(bundle.folder())?, REQUIREMENTS_FILE)?.unwrap_or_default();
        let listed = listed.to_lowercase().replace('-', "_");
        let submitted = open(folder)?.file_paths().unwrap_or_default();
        let paths = || bundle.files.paths().chain(submitted.iter().map(String::as_str));

        Ok(missing_modules(&outcome).iter().any(|module| {
            // Without the solution, any other module may be the one that students write.
            let is_listed =
                listed.split(|it: char| !it.is_alphanumeric() && it != '_').any(|it| it == module.to_lowercase());
            let is_package = has_all_modules || is_listed || PYTHON_PACKAGES.contains(&module.as_str());
            is_package && !paths().any(|path| is_of_module(path, module))
        }))
    }
}

impl Bundle {
    /// Says how to install a package, if a project's failed run of the instructor's code seems to lack one.
    pub fn package_advice(&self, outcome: &Outcome) -> Option<String> {
        self.contract.project()?;
        // Any other outcome has its own reason.
        let Outcome::Checked(_) = outcome else { return None };

        let has_own_setup = self.setup.is_some() && !self.plan.requirements;
        let remedy = if has_own_setup { INSTALL_IT } else { LIST_IT };
        if missed_download(outcome).is_some() {
            return Some(format!("{NO_NETWORK} For a Python package, {remedy}. Download anything else in a setup.sh."));
        }

        let is_own = |module: &str| self.files.paths().any(|path| is_of_module(path, module));
        let module = missing_modules(outcome).into_iter().find(|module| !is_own(module))?;
        Some(format!("Python finds no module `{module}`. If it is a package, {remedy}."))
    }
}

fn is_of_module(path: &str, module: &str) -> bool {
    file_name(path).strip_suffix(".py") == Some(module) || path.split('/').any(|part| part == module)
}
