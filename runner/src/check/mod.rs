//! Runs one check: copies the submission into a workspace, runs the bundle's tests in a sandbox, and returns the
//! outcome.
//!
//! Start reading at [`Runner::check`]. [`tools`] tells the runner's faults from the student's, and [`trace`] records
//! what the code does in failed tests. `evidence.rs` withholds a score that isn't about the student's work, and
//! `feedback.rs` keeps hidden tests out of what students see.

mod evidence;
mod feedback;
mod solution;
pub(crate) mod tools;
pub(crate) mod trace;

use std::path::Path;

use lectern_frontend::session::Result;

use crate::check::tools::Tools;
use crate::contracts::bundle::Bundle;
use crate::contracts::history::{self, Unpacked};
use crate::contracts::workspace::{Work, Workspace};
use crate::contracts::{Contract, file_paths, ignored_edits, java};
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::results::{Origin, Outcome, Status};
use crate::outcome::{input_advice, sheet, stack_trace};
use crate::sandbox::limits::Limits;

/// Explains the result if the tests read the git history, but the submission has none.
const NO_HISTORY: &str = "These tests read the git history, but this attempt has none. Submit with `git push`.";
/// Explains the result of a submission that is a single archive.
const ONLY_ARCHIVE: &str = "This attempt is one archive, which Lectern doesn't unpack. Unless the task asks for one, \
                            submit the files or their folder.";
const NO_LIBRARIES: &str = "The tests need their libraries, and downloading them needs an approval.";

impl Runner {
    /// Checks a submission. An error means that this runner couldn't run the check, and another runner may succeed.
    pub fn check(&self, bundle: &Bundle, environment: &Environment, work: &Work, limits: &Limits) -> Result<Outcome> {
        if bundle.lacks_libraries(environment) {
            return Ok(Outcome::Failed { reason: NO_LIBRARIES.into(), output: String::new() });
        }

        let sheet = match bundle.sheet() {
            // A script's scores aren't scaled, because the instructor may grade the rest by hand.
            Ok(Some(sheet)) if work.total > 0 && !bundle.contract.is_script() => Some(sheet.scaled_to(work.total)),
            Ok(sheet) => sheet,
            Err(error) => return Ok(Outcome::Failed { reason: error.to_string(), output: String::new() }),
        };

        let tools = Tools::probe(self, bundle, environment)?;
        let (stage, history) = self.open_workspace(&tools, bundle, environment, work, limits)?;
        if history == Some(Unpacked::NoGit) {
            let reason = "The runner has no `git`, which the history needs. Install it in a setup.sh.".into();
            return Ok(Outcome::Failed { reason, output: String::new() });
        }

        let outcome = bundle.contract.check(&stage)?;
        // The preparation of JUnit tests has proved that nothing is missing.
        let outcome = if bundle.contract == Contract::Junit { outcome } else { tools.verify(&stage, outcome, work)? };
        let outcome = self.confirm_with_solution(outcome, bundle, environment, work, limits, stage.time_left())?;
        Ok(match outcome {
            Outcome::Checked(mut report) => {
                report.remove_escapes();
                // The list of a project's own scores must not keep what `visibility.toml` says today.
                if report.results.scores().is_none() {
                    bundle.hidden_tests.apply(&mut report);
                }
                feedback::replace(&mut report, bundle, self.state(), &|redacted| {
                    let work = Work { timeout: stage.time_left(), ..work.clone() };
                    let (workspace, _) = self.open_workspace(&tools, redacted, environment, &work, limits)?;
                    redacted.contract.check(&workspace)
                })?;
                if let Some(sheet) =
                    sheet.filter(|_| bundle.contract.has_unit_tests() || report.origin != Origin::Explicit)
                {
                    sheet::score(&mut report, &sheet);
                }

                if history == Some(Unpacked::Missing) {
                    report.output = format!("{NO_HISTORY}\n{}", report.output).trim_end().into();
                }
                // Scripts often unpack an archive themselves.
                if !bundle.contract.is_script() && is_only_archive(work.folder) {
                    report.output = format!("{ONLY_ARCHIVE}\n{}", report.output).trim_end().into();
                }

                let ignored = ignored_edits::describe(&stage);
                if !ignored.is_empty() {
                    report.output = format!("{}\n{ignored}", report.output).trim_start().into();
                }

                report.was_starved = stage.was_starved.get();
                for test in report.tests.iter_mut().filter(|test| test.status == Status::Failed) {
                    test.output = stack_trace::shorten(&input_advice::add_to(&test.output));
                }
                report.output = input_advice::add_to(&report.output);
                bundle.hints.add_to(&mut report.tests);
                Outcome::Checked(report.truncate_outputs())
            }
            unscored => unscored,
        })
    }

    /// Returns a workspace that is ready for the tests, and what became of the git history if they read it.
    fn open_workspace<'a>(
        &'a self,
        tools: &Tools,
        bundle: &'a Bundle,
        environment: &Environment,
        work: &Work,
        limits: &'a Limits,
    ) -> Result<(Workspace<'a>, Option<Unpacked>)> {
        let mut stage = Workspace::new(self, bundle, environment, work, limits)?;
        let history = work.history.map(|history| history::unpack(&mut stage, history)).transpose()?;
        tools.add_stand_ins(&mut stage)?;
        // The JUnit driver sets its own limits.
        if bundle.contract != Contract::Junit && !tools.missing.contains("java") {
            java::limit_heap(&mut stage)?;
        }
        Ok((stage, history))
    }
}

/// Returns true if a folder holds nothing but a zip or tar file.
fn is_only_archive(folder: &Path) -> bool {
    matches!(&file_paths(folder)[..], [only] if lectern_diagnosis::is_archive(only))
}
