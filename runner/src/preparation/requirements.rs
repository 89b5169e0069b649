//! Installs the `requirements.txt` of tests in Python, if they fail without it.
//!
//! Release 0.5 ignored that file, and many courses list packages in it that their tests don't need.

use std::path::Path;

use lectern_bundle::REQUIREMENTS_FILE;
use lectern_bundle::test_files::file_name;
use lectern_session::{Error, Result};

use crate::check::tools::missing_modules;
use crate::contracts::bundle::Bundle;
use crate::contracts::needs::PYTHON_PACKAGES;
use crate::contracts::read_text;
use crate::contracts::workspace::Work;
use crate::environment::runner::Runner;
use crate::environment::system::System;
use crate::sandbox::limits::Limits;
use crate::sandbox::safe_folder::Folder;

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
        let outcome = self.check(bundle, &self.environment(bundle, system)?, &Work::of(folder), &Limits::default())?;

        let open = |path: &Path| Folder::open(path).map_err(|error| Error::io(path, error));
        let listed = read_text(&open(bundle.folder())?, REQUIREMENTS_FILE)?.unwrap_or_default();
        let listed = listed.to_lowercase().replace('-', "_");
        let submitted = open(folder)?.file_paths().unwrap_or_default();
        let paths = || bundle.files.paths().chain(submitted.iter().map(String::as_str));

        Ok(missing_modules(&outcome).iter().any(|module| {
            let is_own = |path: &str| {
                file_name(path).strip_suffix(".py") == Some(module) || path.split('/').any(|part| part == module)
            };
            // Without the solution, any other module may be the one that students write.
            let is_listed =
                listed.split(|it: char| !it.is_alphanumeric() && it != '_').any(|it| it == module.to_lowercase());
            let is_package =
                matches!(sample, Some(Sample::Solution(_))) || is_listed || PYTHON_PACKAGES.contains(&module.as_str());
            is_package && !paths().any(is_own)
        }))
    }
}
