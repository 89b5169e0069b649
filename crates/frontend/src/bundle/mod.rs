//! Prepares an assignment's test bundle for runners. The source is a zip file, a tar file or a folder. The last two
//! are zipped first.

mod archive;
pub mod classroom;
mod contents;
pub mod discovery;
pub mod expected_tests;
mod helpers;
pub mod plan;
pub mod preparation;
pub mod project;
pub mod protection;
pub mod renamed_files;
pub mod results;
pub mod route;
pub mod scorer;
pub mod sheet;
mod solution;
pub mod test_files;
#[cfg(test)]
mod tests;
mod total;
mod warnings;
pub mod weights;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use lectern_client::LocalFile;
use lectern_proto::PUBLIC_TESTS;

use crate::bundle::archive::{Built, Edits, Zip};
use crate::bundle::contents::{Contents, FIRST_COMMAND_LIST};
use crate::bundle::discovery::Framework;
use crate::bundle::plan::{PLAN_FILE, TestPlan};
use crate::bundle::project::Project;
use crate::bundle::protection::{Judge, Protection};
use crate::bundle::route::{Route, explain_no_tests};
use crate::bundle::solution::{Comparison, Folders};
use crate::bundle::test_files::{LIST_FILE, Layout};
use crate::files::scratch::Scratch;
use crate::session::{Error, Result};

/// The script that installs the tests' dependencies.
const SETUP: &str = "setup.sh";
/// The list of the packages that tests in Python need.
pub const REQUIREMENTS_FILE: &str = "requirements.txt";
/// The file that hides tests from students.
pub const VISIBILITY_FILE: &str = "visibility.toml";
/// The maximum size of the plan, with its list of expected tests.
pub const MAX_LIST_BYTES: u64 = 16 << 20;
/// The maximum number of files in a bundle.
pub const MAX_FILES: usize = 50_000;

/// What an instructor gives beside the tests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "the choices are independent of each other")]
pub struct Choices {
    /// The command that builds a project. An empty one removes an earlier choice.
    pub build: Option<String>,
    /// The command that runs a project's tests. An empty one removes an earlier choice.
    pub run: Option<String>,
    /// True if doctests count even beside other tests in Python.
    pub doctests: bool,
    /// True if `requirements.txt` is installed even if no import fails without it.
    pub requirements: bool,
    /// The folder with the solution.
    pub solution: Option<PathBuf>,
    /// The folder with the starter code.
    pub starter: Option<PathBuf>,
    /// The plan of the tests that these replace. Corrected tests keep what they don't change.
    pub earlier: Option<TestPlan>,
    /// True if the tests that these replace were a script.
    pub was_script: bool,
    /// True if the tests must stay equal to a course folder's. They get no plan, and keep even a folder of solutions.
    pub is_exact: bool,
}

/// A zip file with an assignment's tests.
#[derive(Debug)]
pub struct Bundle {
    zip: Zip,
    contents: Contents,
    /// How the tests run, unless they are in another system's format.
    route: Option<Route>,
    /// How the bundle's files go beside the submission, unless it is a script or a project.
    layout: Option<Layout>,
    /// The best protection that the bundle's files allow. Only a runner reads the tests, so only it may claim any.
    best_protection: Protection,
    /// What the solution has shown about the files.
    comparison: Comparison,
    /// Whether the tests' dependencies must be installed or downloaded. An administrator has to approve that.
    pub has_setup: bool,
    /// A digest of the files that install the tests' dependencies. An administrator's approval stays valid as long as
    /// this digest is unchanged.
    pub setup_digest: Vec<u8>,
    /// True if the tests or their libraries might read facts about the submission, such as its time.
    pub reads_metadata: bool,
    /// The score for passing every test, if the files declare it.
    pub declared_total: Option<i64>,
    /// The text of [`VISIBILITY_FILE`], or an empty string if there is none. It hasn't been validated.
    pub visibility: String,
}

impl Bundle {
    /// Opens a zip file or packs a folder. Fails if the tests aren't in a format that runners support.
    pub fn open(path: &Path) -> Result<Self> {
        Self::open_with(path, &Choices::default())
    }

    /// Opens tests like [`Bundle::open`], and writes the instructor's choices into them.
    pub fn open_with(path: &Path, choices: &Choices) -> Result<Self> {
        let (zip, contents, mut plan) = read_source(path, choices)?;
        let route = contents.route(&plan)?;
        let project = route.as_ref().and_then(Route::project);

        let layout = contents.layout(route.as_ref());
        let restored: Option<BTreeSet<&str>> = match (project, layout) {
            (Some(project), _) => Some(project.restored.iter().map(String::as_str).collect()),
            (None, Some(layout @ (Layout::UnitTests | Layout::Repository))) => {
                Some(contents.files.replacing(layout).into_iter().collect())
            }
            (None, _) => None,
        };

        let mut unused_solutions = Edits::new();
        if project.is_none() && restored.is_some() && !choices.is_exact {
            unused_solutions = solution::unused_solutions(&zip.path, &contents)?;
        }

        let mut comparison = Comparison::default();
        if let (Some(solution), Some(restored)) = (choices.solution.as_deref(), &restored) {
            let folders = Folders { bundle: path, solution, starter: choices.starter.as_deref() };
            comparison = solution::compare(&zip.path, &contents, project, restored, folders)?;

            // In C, the linker finds a helper that nothing names. Doctests are in the files that students write.
            if let Some(Route::UnitTests { framework, doctests, .. }) = &route
                && *framework != Framework::C
                && doctests.is_empty()
            {
                let unused = helpers::unused(&zip.path, restored, &comparison.helpers);
                let unused = unused.map_err(|error| Error::io(path, error))?;
                comparison.helpers.retain(|helper| !unused.contains(helper));
            }
        }

        let mut edits = std::mem::take(&mut comparison.edits);
        if project.is_some() && choices.solution.is_none() {
            edits = solution::without_solutions(&contents);
            comparison.left_out = edits.keys().cloned().collect();
        } else if project.is_some() {
            plan.helpers.clone_from(&comparison.helpers);
            plan.solved.clone_from(&comparison.solved);
        } else if let Some(mut restored) =
            restored.filter(|_| !comparison.helpers.is_empty() && !contents.files.is_listed())
        {
            restored.retain(|path| !unused_solutions.contains_key(*path));
            let list =
                contents.files.list_of(restored.into_iter().chain(comparison.helpers.iter().map(String::as_str)));
            edits.insert(LIST_FILE.into(), Some(list.into()));
        }
        comparison.left_out.extend(unused_solutions.keys().cloned());
        edits.extend(unused_solutions);
        if plan != contents.plan || (project.is_some() && !contents.has_plan && !choices.is_exact) {
            edits.insert(PLAN_FILE.into(), Some(plan.to_text().into()));
        }

        if edits.is_empty() {
            return Self::new(zip, contents, comparison, path);
        }
        let zip = zip.edited(&edits)?;
        let contents = Contents::read(&zip.path, path)?;
        Self::new(zip, contents, comparison, path)
    }

    fn new(zip: Zip, contents: Contents, comparison: Comparison, display_path: &Path) -> Result<Self> {
        let plan = &contents.plan;
        let route = contents.route(plan)?;

        // A pattern may match only in the solution's run, so `require_sheet` reports what is wrong with a sheet.
        let listed_total = contents.sheet(route.as_ref()).ok().and_then(|it| it.map(|it| it.total()).or(plan.total()));

        let layout = contents.layout(route.as_ref());
        let (judge, declared_total) = match (&route, contents.entry_point()) {
            (Some(_), _) | (None, Some(..FIRST_COMMAND_LIST)) => (Judge::Sandbox, listed_total.filter(|it| *it > 0)),
            (None, Some(_)) => (Judge::Runner, contents.classroom().1),
            (None, None) => {
                return Err(Error::local_file(format!(
                    "{} {}",
                    display_path.display(),
                    explain_no_tests(&contents.names, &contents.files)
                )));
            }
        };
        if layout.is_some() || route.is_some() {
            contents.files.validate()?;
        }
        refuse_unusable_plan(&contents, route.as_ref())?;

        let project = route.as_ref().and_then(Route::project);
        let uses = |wanted| matches!(&route, Some(Route::UnitTests { framework, .. }) if *framework == wanted);

        Ok(Self {
            setup_digest: preparation::digest(&zip.path, project, plan.requirements)?,
            has_setup: contents.has(SETUP)
                || uses(Framework::Junit)
                || plan.requirements
                || project.is_some_and(|project| project.downloads),
            reads_metadata: contents.reads_metadata && contents.script().is_some() && route.is_none(),
            visibility: contents.texts.get(VISIBILITY_FILE).cloned().unwrap_or_default(),
            best_protection: Protection::of(judge, &contents.names),
            declared_total,
            zip,
            contents,
            route,
            layout,
            comparison,
        })
    }

    /// Returns the project, if its own command runs the tests.
    pub fn project(&self) -> Option<&Project> {
        self.route.as_ref().and_then(Route::project)
    }

    /// Returns true if a runner must get [`Bundle::upload_path`] to run the tests as the cluster will.
    pub fn is_adapted(&self) -> bool {
        let has_edits = !self.comparison.helpers.is_empty() || !self.contents.files.untested.is_empty();
        has_edits || (self.route.is_some() && self.contents.has_plan)
    }

    /// Fails if `points.toml` doesn't fit the tests. Call it once no solution's run will list them.
    pub fn require_sheet(&self) -> Result<()> {
        let is_unlisted = self.contents.sheet(self.route.as_ref())?.is_none() && self.project().is_none();
        if is_unlisted && !self.contents.weights.is_empty() {
            return Err(weights::without_list());
        }
        Ok(())
    }

    /// Returns the files that were taken out only because they are in a folder of solutions.
    pub fn left_out(&self) -> &[String] {
        &self.comparison.left_out
    }

    /// Returns the bundle's plan.
    pub fn plan(&self) -> &TestPlan {
        &self.contents.plan
    }

    /// Returns the bundle with the plan that a runner has recorded for it.
    pub fn with_plan(&self, plan: &TestPlan) -> Result<Self> {
        let zip = self.zip.edited(&Edits::from([(PLAN_FILE.into(), Some(plan.to_text().into()))]))?;
        let contents = Contents::read(&zip.path, &self.zip.path)?;
        Self::new(zip, contents, self.comparison.clone(), &self.zip.path)
    }

    /// Returns the zip file for uploading.
    pub fn file(&self) -> Result<LocalFile> {
        LocalFile::new(self.upload_path())
    }

    /// Returns the path of the zip file for uploading.
    pub fn upload_path(&self) -> &Path {
        &self.zip.path
    }

    /// Returns the zip file for uploading as the public tests.
    pub fn public_file(&self) -> LocalFile {
        LocalFile::named(self.upload_path(), PUBLIC_TESTS)
    }
}

/// Zips the tests unless they are a zip file, reads them, and returns their plan with the instructor's choices.
fn read_source(path: &Path, choices: &Choices) -> Result<(Zip, Contents, TestPlan)> {
    let read = |zip: Zip| {
        let (zip, contents) = without_untested(zip, path)?;
        let plan = choose_plan(&contents, choices)?;
        Ok::<_, Error>((zip, contents, plan))
    };
    let is_tar = !path.is_dir() && crate::files::tar::is_tar(path);
    if !path.is_dir() && !is_tar {
        return read(Zip::existing(path));
    }

    let unpacked = Scratch::new()?;
    if is_tar {
        crate::files::tar::unpack(path, unpacked.path())?;
    }
    let folders = [("", if is_tar { unpacked.path() } else { path })];

    // A runner fetches and builds a project itself. Other tests may bring their packages along.
    let (zip, has_skipped) = Zip::pack("tests.zip", &folders, Built::Skip)?;
    let (zip, contents, plan) = read(zip)?;
    if !has_skipped || matches!(contents.route(&plan)?, Some(Route::Project(_))) {
        return Ok((zip, contents, plan));
    }
    read(Zip::pack("tests.zip", &folders, Built::Keep)?.0)
}

/// Reads a zip file, after taking out the files that take no part in testing.
fn without_untested(zip: Zip, display_path: &Path) -> Result<(Zip, Contents)> {
    let contents = Contents::read(&zip.path, display_path)?;
    let untested = contents.names.iter().filter(|name| contents.files.is_untested(name));
    let edits: Edits = untested.map(|name| (name.clone(), None)).collect();
    if edits.is_empty() {
        return Ok((zip, contents));
    }

    let zip = zip.edited(&edits)?;
    let contents = Contents::read(&zip.path, display_path)?;
    Ok((zip, contents))
}

/// Combines the choices with the bundle's own plan, or else with the earlier one.
fn choose_plan(contents: &Contents, choices: &Choices) -> Result<TestPlan> {
    let mut plan = contents.plan.clone();
    let is_blank = plan == TestPlan::default();
    let earlier = choices.earlier.clone().filter(|_| is_blank).unwrap_or_default();
    if contents.entry_point().is_none() && is_blank {
        plan.build.clone_from(&earlier.build);
        plan.run.clone_from(&earlier.run);
        plan.doctests = earlier.doctests;
        plan.requirements = earlier.requirements && contents.has(REQUIREMENTS_FILE);
    }

    if let Some(build) = &choices.build {
        plan.build = plan::command(build);
    }
    if let Some(run) = &choices.run {
        plan.run = plan::command(run);
    }
    plan.doctests |= choices.doctests;
    plan.requirements |= choices.requirements;

    // What a solution has shown holds until the next one, unless other commands or another kind of tests report them.
    let route = contents.route(&plan)?;
    let is_project = matches!(route, Some(Route::Project(_)));
    if choices.solution.is_some() && is_project {
        let TestPlan { build, run, doctests, requirements, .. } = plan;
        return Ok(TestPlan { build, run, doctests, requirements, ..TestPlan::default() });
    }
    let is_script = route.is_none() && contents.script().is_some();
    let is_same_kind = if choices.was_script { is_script } else { is_project && plan.run == earlier.run };
    if choices.solution.is_none() && is_same_kind {
        if plan.tests.is_none() {
            plan.is_unconfirmed = earlier.is_unconfirmed;
            plan.terminal = earlier.terminal;
            plan.tests = earlier.tests;
            plan.results = earlier.results;
        }
        plan.helpers.extend(earlier.helpers);
        plan.solved.extend(earlier.solved);
    }
    Ok(plan)
}

/// Fails if the plan asks for something that the bundle can't give, or shows that the bundle is the solution.
fn refuse_unusable_plan(contents: &Contents, route: Option<&Route>) -> Result<()> {
    let plan = &contents.plan;
    if let Some(path) = plan.solved.iter().find(|path| contents.has(path)) {
        return Err(Error::local_file(format!(
            "{} was a part of the solution when the tests were recorded. Add --solution, or record them again",
            crate::text::clean(path)
        )));
    }

    let is_pytest = matches!(route, Some(Route::UnitTests { framework: Framework::Pytest, .. }));
    let is_project = route.and_then(Route::project).is_some();
    if plan.requirements && !contents.has(REQUIREMENTS_FILE) {
        return Err(Error::usage("--requirements needs a requirements.txt in the tests' top folder"));
    }
    if plan.requirements && !is_pytest && !is_project {
        return Err(Error::usage(
            "--requirements is for unit tests in Python, and for projects. For these tests, install the packages in \
             a setup.sh",
        ));
    }
    if is_pytest {
        contents.files.discovery.declared_weights()?;
    }
    if plan.doctests && !is_pytest {
        return Err(Error::usage("--doctests needs tests in Python, and doesn't go with --run"));
    }
    Ok(())
}
