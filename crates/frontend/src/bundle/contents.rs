//! Reads a bundle's zip file once, and keeps what the instructor app needs to know about its files.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

use zip::ZipArchive;

use crate::bundle::archive::list_files;
use crate::bundle::classroom::declared_total;
use crate::bundle::discovery::Framework;
use crate::bundle::plan::{PLAN_FILE, TestPlan};
use crate::bundle::project::inline_tests;
use crate::bundle::route::Route;
use crate::bundle::sheet::{self, Sheet};
use crate::bundle::test_files::{LIST_FILE, Layout, TestFiles};
use crate::bundle::weights::{POINTS_FILE, Weights};
use crate::bundle::{MAX_FILES, MAX_LIST_BYTES, SETUP, VISIBILITY_FILE};
use crate::files::zip_file::check_size;
use crate::session::{Error, Result};

/// The files that identify a Gradescope, Autolab or GitHub Classroom test bundle.
pub(crate) const ENTRY_POINTS: [&str; 6] = [
    "run_autograder",
    "autograde-Makefile",
    "autograding.json",
    "classroom.yml",
    ".github/classroom/autograding.json",
    ".github/workflows/classroom.yml",
];
/// The index of Autolab's makefile in [`ENTRY_POINTS`].
const AUTOLAB: usize = 1;
/// The index in [`ENTRY_POINTS`] of the first file that lists test commands. The entries before this index are
/// programs.
pub(crate) const FIRST_COMMAND_LIST: usize = 2;
/// Only files up to this size are searched for commands.
const MAX_SCRIPT_BYTES: u64 = 1 << 20;
/// Signs that tests read the submission's git history, from a shell or through a list of arguments.
const HISTORY_COMMANDS: [&[u8]; 6] = [b"git log", b"git rev-list", b"git shortlog", b"git show", b"\"git\"", b"'git'"];
/// Signs that Gradescope tests read `submission_metadata.json`, or download a library that might.
const METADATA_SIGNS: [&[u8]; 8] =
    [b"submission_meta", b"SubmissionMetadata", b"rate_limit", b" install", b"npm ", b"npx ", b"mvn", b"gradle"];
/// The endings of files that install or contain code which can't be searched for those signs.
const LIBRARY_ENDINGS: [&str; 9] = [SETUP, "Cargo.toml", ".jar", ".whl", ".egg", ".pyz", ".zip", "gz", ".xz"];
/// Signs that tests report values for Gradescope's leaderboard or Autolab's scoreboard.
const LEADERBOARD_SIGNS: [&[u8]; 4] = [b"\"leaderboard\"", b"'leaderboard'", b"@leaderboard", b"\"scoreboard"];

/// The files of a bundle.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the files")]
pub(crate) struct Contents {
    /// The paths of all files, except for the plan.
    pub names: Vec<String>,
    pub files: TestFiles,
    pub plan: TestPlan,
    /// The text of the entry points and of Lectern's own files.
    pub texts: BTreeMap<String, String>,
    /// The text of the Rust files that have tests.
    pub with_inline_tests: BTreeMap<String, String>,
    /// True if the tests seem to read the submission's git history.
    pub reads_history: bool,
    /// True if the tests or their libraries might read facts about the submission, such as its time.
    pub reads_metadata: bool,
    /// True if the tests seem to report values for a leaderboard.
    pub has_leaderboard: bool,
    /// True if the bundle has a [`PLAN_FILE`].
    pub has_plan: bool,
    pub weights: Weights,
}

impl Contents {
    /// Reads a zip file. Errors name `display_path`.
    pub fn read(zip: &Path, display_path: &Path) -> Result<Self> {
        let unusable = |why: String| Error::local_file(format!("{} cannot be used: {why}", display_path.display()));
        let file = File::open(zip).map_err(|error| Error::io(display_path, error))?;
        let mut archive = ZipArchive::new(file).map_err(|error| unusable(error.to_string()))?;
        check_size(&mut archive, MAX_FILES).map_err(unusable)?;

        let mut contents = Self::default();
        for (index, name) in list_files(&mut archive).map_err(|error| unusable(error.to_string()))? {
            let entry = archive.by_index(index).map_err(|error| unusable(error.to_string()))?;
            let unreadable = |error: io::Error| unusable(format!("{name}: {error}"));
            let mut content = Vec::new();
            if name == PLAN_FILE {
                entry.take(MAX_LIST_BYTES).read_to_end(&mut content).map_err(unreadable)?;
                contents.plan = TestPlan::parse(&lectern_base::encoding::decode(&content).text)?;
                contents.has_plan = true;
                continue;
            }

            if entry.size() <= MAX_SCRIPT_BYTES {
                entry.take(MAX_SCRIPT_BYTES).read_to_end(&mut content).map_err(unreadable)?;
            } else {
                contents.reads_metadata = true;
            }
            if name == POINTS_FILE {
                let weights = Weights::parse(&lectern_base::encoding::decode(&content).text);
                contents.weights = weights.map_err(|error| unusable(error.to_string()))?;
            }
            contents.add(name, &content);
        }
        Ok(contents)
    }

    fn add(&mut self, name: String, content: &[u8]) {
        let contains = |sign: &[u8]| content.windows(sign.len()).any(|window| window == sign);
        self.reads_metadata |= LIBRARY_ENDINGS.iter().any(|end| name.ends_with(end));
        self.reads_metadata = self.reads_metadata || METADATA_SIGNS.into_iter().any(contains);
        self.has_leaderboard = self.has_leaderboard || LEADERBOARD_SIGNS.into_iter().any(contains);
        self.reads_history =
            self.reads_history || (!name.contains(".git/") && HISTORY_COMMANDS.into_iter().any(contains));

        let text = lectern_base::encoding::decode(content).text;
        self.files.add(&name, &text);

        if ENTRY_POINTS.contains(&name.as_str()) || name == VISIBILITY_FILE || name == LIST_FILE {
            self.texts.insert(name.clone(), text.into_owned());
        } else if inline_tests::is_rust(&name) && text.contains("test") {
            self.with_inline_tests.insert(name.clone(), text.into_owned());
        }
        self.names.push(name);
    }

    pub fn has(&self, name: &str) -> bool {
        self.names.iter().any(|own| own == name)
    }

    /// Returns the index in [`ENTRY_POINTS`] of the file that starts the tests.
    pub fn entry_point(&self) -> Option<usize> {
        // Autolab accepts a makefile of any name, so some labs call theirs `Makefile`.
        let autolab = (self.has("autograde.tar") && self.has("Makefile")).then_some(AUTOLAB);
        ENTRY_POINTS.iter().position(|name| self.has(name)).or(autolab)
    }

    /// Returns how the tests would run with this plan.
    pub fn route(&self, plan: &TestPlan) -> Result<Option<Route>> {
        Route::find(&self.files, plan, self.entry_point().is_some())
    }

    /// Returns the score sheet, if Lectern gives the tests their points and they are known without a further run.
    pub fn sheet(&self, route: Option<&Route>) -> Result<Option<Sheet>> {
        let recorded = self.plan.tests.as_ref();
        if let Some(Route::UnitTests { framework, tests, doctests }) = route {
            let mut tests = tests.clone();
            if let (Framework::Pytest, Some(recorded)) = (framework, recorded) {
                sheet::adopt_functions(&mut tests, recorded);
            }
            return Sheet::of_unit_tests([&tests, doctests], &self.files.discovery, recorded, &self.weights).map(Some);
        }

        let has_list = route.is_some() || self.script().is_some();
        let recorded = recorded.filter(|_| has_list && self.plan.results.scores().is_none());
        recorded.map(|tests| Sheet::of_run(tests, &self.weights)).transpose()
    }

    /// Returns how the files go beside the submission, unless the tests are a script or a project.
    pub fn layout(&self, route: Option<&Route>) -> Option<Layout> {
        match (route, self.entry_point()) {
            (Some(Route::UnitTests { .. }), _) => Some(Layout::UnitTests),
            (None, Some(FIRST_COMMAND_LIST..)) => Some(self.classroom().0),
            _ => None,
        }
    }

    /// Returns the text of `run_autograder`.
    pub fn script(&self) -> Option<&str> {
        self.texts.get(ENTRY_POINTS[0]).map(String::as_str)
    }

    /// Returns the layout and the declared total of GitHub Classroom's tests.
    pub fn classroom(&self) -> (Layout, Option<i64>) {
        let [_, _, list, workflow, repository_list, repository_workflow] =
            ENTRY_POINTS.map(|name| self.texts.get(name).map(String::as_str));
        if list.or(workflow).is_some() {
            (Layout::OnlyTests, declared_total(workflow, list.or(repository_list)))
        } else {
            (Layout::Repository, declared_total(repository_workflow, repository_list))
        }
    }
}
