//! Loads bundles. A bundle is a zip file, tar file or folder containing an assignment's tests.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use lectern_base::file_kind::Junk;
use lectern_frontend::bundle::discovery::UnitTests;
use lectern_frontend::bundle::expected_tests::ExpectedTests;
use lectern_frontend::bundle::plan::{PLAN_FILE, TestPlan, is_runner_guard};
use lectern_frontend::bundle::protection::{Protection, WITHHELD_FILES};
use lectern_frontend::bundle::route::{Route, explain_no_tests};
use lectern_frontend::bundle::sheet::{Sheet, adopt_functions};
use lectern_frontend::bundle::test_files::{Layout, TestFiles};
use lectern_frontend::bundle::weights::{self, POINTS_FILE, Weights};
use lectern_frontend::bundle::{MAX_FILES, MAX_LIST_BYTES, REQUIREMENTS_FILE, VISIBILITY_FILE};
use lectern_frontend::files::tar;
use lectern_frontend::files::zip_file::{check_size, decode_entry_name};
use lectern_frontend::session::{Error, Result};
use lectern_frontend::text::languages::is_code;
use rustix::fs::FileType;
use zip::ZipArchive;

use crate::contracts::expected::TestList;
use crate::contracts::needs::Needs;
use crate::contracts::student_files::StudentFiles;
use crate::contracts::{Contract, java, pytest, read_text};
use crate::environment::layers::Environment;
use crate::environment::state::{ScratchDir, StateDir, remove};
use crate::outcome::fingerprint::Fingerprint;
use crate::outcome::hints::{HINTS_FILE, Hints};
use crate::outcome::visibility::HiddenTests;
use crate::sandbox::limits::MAX_DEPTH;
use crate::sandbox::safe_folder::Folder;

/// The command that installs the packages.
pub const INSTALL_REQUIREMENTS: &str = "cd /autograder/source && python3 -m pip install --requirement requirements.txt";
/// The maximum total size of an unpacked zip file, in bytes.
const MAX_UNPACKED_BYTES: u64 = 2 << 30;
/// The maximum size of `setup.sh`, and of any file whose text the runner searches.
const MAX_SCRIPT_BYTES: u64 = 1 << 20;
const IGNORED_DECORATORS: &str = "The tests have Gradescope's @weight or @visibility, which this command ignores. \
                                  Without --run, Lectern honours them.";
/// Signs that tests read `submission_metadata.json`, directly or through a known library.
const METADATA_SIGNS: [&str; 3] = ["submission_meta", "SubmissionMetadata", "rate_limit"];

/// The tests of an assignment, unpacked.
#[derive(Clone, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "the findings are independent of each other")]
pub struct Bundle {
    scratch: Arc<ScratchDir>,
    folder: PathBuf,
    /// A digest of all file names and contents in the bundle.
    pub digest: String,
    /// The autograder format, which defines how to run the tests and read their scores.
    pub contract: Contract,
    /// The contents of the bundle's `setup.sh`, if the preparation must run it.
    pub setup: Option<String>,
    /// Whether the sandbox keeps students' code from the answers and the result.
    pub protection: Protection,
    /// True if the bundle mentions Gradescope's metadata file, or a library that is known to read it.
    pub mentions_metadata: bool,
    /// The files that may go beside the submission.
    pub(crate) files: TestFiles,
    /// The unit tests in those files.
    pub(crate) unit_tests: UnitTests,
    /// The names with examples in their docstrings, for each of the students' Python files.
    pub(crate) doctests: UnitTests,
    /// The instructor's choices. Its list of tests is in `test_list`.
    pub(crate) plan: TestPlan,
    /// True if the tests' `requirements.txt` is installed once an import fails without it.
    pub(crate) may_need_requirements: bool,
    /// Which tests in a report count.
    pub(crate) test_list: TestList,
    /// True if this runner has listed the tests itself.
    pub(crate) has_own_list: bool,
    /// The tests that the instructor hides from students.
    pub(crate) hidden_tests: HiddenTests,
    /// True if a file has one of [`java::LOCATOR_SIGNS`].
    pub(crate) locates_java: bool,
    /// True if a file has one of [`pytest::SUBFOLDER_SIGNS`].
    pub(crate) expects_subfolder: bool,
    /// True if a script that the tests may start mentions `sudo`.
    has_sudo_script: bool,
    /// The programs that the bundle's scripts start.
    pub(crate) needs: Needs,
    /// The instructor's hints for failed tests.
    pub(crate) hints: Hints,
    /// What the instructor says that the tests are worth.
    pub(crate) weights: Weights,
    /// See [`StudentFiles::of`].
    pub(crate) student_files: OnceLock<StudentFiles>,
    /// The result of an empty submission, once a check has needed it.
    pub(crate) starter_fingerprint: OnceLock<Fingerprint>,
}

impl Bundle {
    /// Copies a folder or unpacks an archive into a scratch folder, and detects the bundle's contract (its autograder
    /// format). Fails if the bundle uses a feature that the runner doesn't support.
    pub fn read(path: &Path, state: &StateDir) -> Result<Self> {
        let scratch = state.create_scratch()?;
        let folder = copy_or_unpack(path, &scratch, state)?;
        let open = Folder::open(&folder).map_err(|error| Error::io(path, error))?;
        let mut plan = take_plan(&open, &folder)?;
        let has_commands = plan.run.is_some() || plan.build.is_some();
        let contract = if has_commands { None } else { Contract::find(&folder)? };

        repair_scripts(&open, &folder, state)?;
        let mut digest = blake3::Hasher::new();
        let mut paths = Vec::new();
        let mut mentions_metadata = false;
        let mut files = TestFiles::default();
        let (mut locates_java, mut expects_subfolder, mut has_sudo_script) = (false, false, false);
        let mut search = |path: &str, text: &str| {
            let path = path.trim_start_matches('/');
            paths.push(path.to_owned());
            files.add(path, text);
            if !matches!(path.rsplit('.').next(), Some("md" | "gitignore")) {
                locates_java |= java::LOCATOR_SIGNS.iter().any(|sign| text.contains(sign));
                expects_subfolder |= pytest::SUBFOLDER_SIGNS.iter().any(|sign| text.contains(sign));
                has_sudo_script |= text.contains("sudo ") && !WITHHELD_FILES.contains(&path);
            }
            mentions_metadata |= METADATA_SIGNS.iter().any(|sign| text.contains(sign));
        };
        hash_folder(&open, "", &mut digest, &mut search).map_err(|error| Error::io(path, error))?;

        let (contract, unit_tests, doctests) = match (Route::find(&files, &plan, contract.is_some())?, contract) {
            (Some(Route::UnitTests { framework, tests, doctests }), _) => (framework.into(), tests, doctests),
            (Some(Route::Project(project)), _) => {
                // The environment depends on the commands.
                digest.update(format!("{:?} {:?} {:?}", plan.build, plan.run, plan.solved).as_bytes());
                (Contract::Project(project), UnitTests::new(), UnitTests::new())
            }
            (None, Some(contract)) => {
                (contract, files.discovery.tests().unzip().1.unwrap_or_default(), UnitTests::new())
            }
            (None, None) => {
                return Err(Error::local_file(format!("{} {}", path.display(), explain_no_tests(&paths, &files))));
            }
        };
        let is_listed = !matches!(contract, Contract::Classroom(_) | Contract::Autolab(_));
        let expected = plan.tests.take().filter(|_| is_listed);

        if !contract.is_script() {
            files.validate()?;
        }
        let setup = open.read("setup.sh", MAX_SCRIPT_BYTES).map_err(|error| Error::io(path.join("setup.sh"), error))?;
        let setup = setup.map(|bytes| lectern_base::encoding::decode(&bytes).text.replace('\r', ""));
        let needs = Needs::of(&contract, &folder).map_err(|error| Error::io(path, error))?;
        let is_test_step = contract.mentions_setup_script() && needs.runs_setup_script;
        let settings = |name: &str| read_text(&open, name).map(Option::unwrap_or_default);
        let takes_requirements = contract == Contract::Pytest || contract.project().is_some();
        let has_requirements = takes_requirements && paths.iter().any(|path| path == REQUIREMENTS_FILE);

        let mut hidden_tests = HiddenTests::parse(&settings(VISIBILITY_FILE)?)?;
        if contract == Contract::Pytest {
            hidden_tests.add_declared(files.discovery.declared_visibilities());
        }

        let mut bundle = Self {
            may_need_requirements: has_requirements && setup.is_none(),
            unit_tests,
            doctests,
            plan,
            test_list: TestList::Any,
            has_own_list: false,
            hidden_tests,
            hints: Hints::parse(&settings(HINTS_FILE)?).map_err(Error::local_file)?,
            weights: Weights::parse(&settings(POINTS_FILE)?)?,
            protection: Protection::of(contract.judge(), &paths),
            setup: setup.filter(|script| !is_test_step || fetches_files(script)),
            digest: digest.finalize().to_hex().to_string(),
            mentions_metadata,
            files,
            locates_java,
            expects_subfolder,
            has_sudo_script,
            needs,
            student_files: OnceLock::new(),
            starter_fingerprint: OnceLock::new(),
            contract,
            folder,
            scratch: Arc::new(scratch),
        };
        bundle.set_expected_tests(expected);
        if bundle.plan.requirements && has_requirements {
            bundle.install_requirements(state)?;
        }
        Ok(bundle)
    }

    /// Returns the same bundle in a new folder, which lacks the files in `exclude`.
    pub(crate) fn copy_without(&self, exclude: &[&str], state: &StateDir) -> Result<Self> {
        let scratch = state.create_scratch()?;
        state.copy(self.folder(), scratch.path(), true, exclude)?;
        Ok(Self { folder: scratch.path().into(), scratch: Arc::new(scratch), ..self.clone() })
    }

    /// Returns the files that replace a student's copies in a project or beside unit tests, in order.
    pub(crate) fn restored_files(&self) -> Vec<&str> {
        match self.contract.project() {
            Some(project) => project.restored.iter().map(String::as_str).collect(),
            None => self.files.replacing(Layout::UnitTests),
        }
    }

    /// Returns true if tests that pass with an empty submission are refused. Other kinds only get a note.
    pub fn needs_work(&self) -> bool {
        self.contract.project().is_some() || !self.doctests.is_empty()
    }

    /// Returns true if unit tests come with code that students complete.
    pub fn has_starter_code(&self) -> bool {
        let tests = self.restored_files();
        self.contract.has_unit_tests() && self.files.paths().any(|path| is_code(path) && !tests.contains(&path))
    }

    /// Returns true if a source file that stands in for a missing one is the same as in the `solution`.
    pub fn holds_file_of(&self, solution: &Path) -> bool {
        let layout = if self.unit_tests.is_empty() { Layout::Repository } else { Layout::UnitTests };
        let tests = self.files.replacing(layout);
        let is_same = |path: &str| {
            fs::read(solution.join(path)).is_ok_and(|own| fs::read(self.folder.join(path)).is_ok_and(|it| it == own))
        };
        !self.contract.is_script()
            && self.files.paths().any(|path| is_code(path) && !tests.contains(&path) && is_same(path))
    }

    /// Returns true if the tests can't start before their libraries were downloaded, which needs an approval.
    pub fn needs_libraries(&self) -> bool {
        self.contract == Contract::Junit || (self.contract.project().is_some() && !self.needs.downloads.is_empty())
    }

    /// Returns the plan, with the tests that count.
    pub fn plan(&self) -> TestPlan {
        TestPlan { tests: self.expected_tests().cloned(), ..self.plan.clone() }
    }

    /// Returns true if the permissions of files apply to a command, as on GitHub or an instructor's machine. Nothing
    /// in a sandbox can gain rights, so a command that may use `sudo` starts with them.
    pub(crate) fn runs_as_ordinary_user(&self, command: &[OsString]) -> bool {
        let may_use_sudo = self.has_sudo_script || command.iter().any(|word| word.to_string_lossy().contains("sudo "));
        !self.contract.is_script() && !may_use_sudo
    }

    /// Returns true if the tests can't start in an environment, because it wasn't prepared with network access.
    pub(crate) fn lacks_libraries(&self, environment: &Environment) -> bool {
        self.needs_libraries() && !environment.has_caches()
    }

    /// Returns the tests that count, if a solution's run has defined them.
    pub fn expected_tests(&self) -> Option<&ExpectedTests> {
        if let TestList::Only(expected) = &self.test_list { Some(expected) } else { None }
    }

    /// Sets the tests that count. With `None`, every test in a script's report does.
    pub fn set_expected_tests(&mut self, expected: Option<ExpectedTests>) {
        if let (Contract::Pytest, Some(expected)) = (&self.contract, &expected) {
            adopt_functions(&mut self.unit_tests, expected);
        }
        self.test_list = expected.map_or(TestList::Any, TestList::Only);
    }

    /// Returns the score sheet, unless the tests have points of their own or are still being listed. Fails if the
    /// instructor has said something about the points that would be ignored.
    pub fn sheet(&self) -> Result<Option<Sheet>> {
        let has_own_scores = self.plan.results.scores().is_some();
        let discovery = &self.files.discovery;
        match &self.test_list {
            TestList::Recording => Ok(None),
            _ if self.contract.has_unit_tests() => {
                let lists = [&self.unit_tests, &self.doctests];
                Sheet::of_unit_tests(lists, discovery, self.expected_tests(), &self.weights).map(Some)
            }
            TestList::Only(_) if self.contract.project().is_some() && !has_own_scores && discovery.has_decorators() => {
                let advice = self.scorer_advice().unwrap_or_default();
                Err(Error::autograder(format!("{IGNORED_DECORATORS} {advice}").trim_end()))
            }
            TestList::Only(expected) if !has_own_scores => Sheet::of_run(expected, &self.weights).map(Some),
            _ if self.weights.is_empty() => Ok(None),
            _ => Err(weights::without_list()),
        }
    }

    /// Returns the patterns in `visibility.toml`.
    pub fn visibility_patterns(&self) -> impl Iterator<Item = &str> {
        self.hidden_tests.patterns()
    }

    /// Returns true if `visibility.toml` or the project's own scores may hide a test.
    pub(crate) fn hides_tests(&self) -> bool {
        let is_any_hidden = |tests: &ExpectedTests| tests.0.iter().any(|test| !test.visibility.is_empty());
        self.visibility_patterns().next().is_some()
            || self.expected_tests().is_some_and(is_any_hidden)
            || self.plan.results.scores().is_some_and(|scores| !scores.visibility.is_empty())
    }

    /// Says how to use the course's own grading program, if the tests seem to have one whose scores don't count.
    pub fn scorer_advice(&self) -> Option<String> {
        let is_own_route = !self.contract.is_script() && !matches!(self.contract, Contract::Classroom(_));
        lectern_frontend::bundle::scorer::advice(&self.files, &self.plan(), self.contract.project())
            .filter(|_| is_own_route)
    }

    /// Returns the commands in the tests that may download packages.
    pub fn downloads(&self) -> Vec<&str> {
        self.needs.downloads.iter().map(String::as_str).collect()
    }

    /// Makes the installation a part of the bundle's `setup.sh`, so that it needs the same approval.
    pub fn install_requirements(&mut self, state: &StateDir) -> Result<()> {
        let script = match &self.setup {
            Some(own) => format!("({INSTALL_REQUIREMENTS}) || exit\n{own}"),
            None => INSTALL_REQUIREMENTS.to_owned(),
        };
        state.write(&self.folder().join("setup.sh"), script.as_bytes(), true)?;

        self.setup = Some(script);
        self.digest = blake3::hash(format!("{} {REQUIREMENTS_FILE}", self.digest).as_bytes()).to_hex().to_string();
        self.may_need_requirements = false;
        self.plan.requirements = true;
        Ok(())
    }

    /// Returns the folder containing the bundle's files.
    pub fn folder(&self) -> &Path {
        debug_assert!(self.folder.starts_with(self.scratch.path()));
        &self.folder
    }
}

/// Puts a bundle's files into `scratch`, and returns their top folder.
fn copy_or_unpack(path: &Path, scratch: &ScratchDir, state: &StateDir) -> Result<PathBuf> {
    let folder = scratch.path().join("bundle");
    state.create_folder(&folder)?;
    if path.is_dir() {
        state.copy(path, &folder, true, &[])?;
    } else if tar::is_tar(path) {
        let unpacked = scratch.path().join("unpacked");
        state.create_folder(&unpacked)?;
        tar::unpack(path, &unpacked)?;
        state.copy(&unpacked, &folder, true, &[])?;
    } else {
        unpack(path, &folder, state)?;
    }

    // Some people zip the enclosing folder instead of its contents, so look one level down.
    let inside = Folder::open(&folder).and_then(|open| open.entries()).map_err(|error| Error::io(path, error))?;
    Ok(match &inside[..] {
        [only] if only.kind == FileType::Directory && only.name != ".github" => folder.join(&only.name),
        _ => folder,
    })
}

/// Reads the plan, and deletes its file. So no sandbox sees the names of hidden tests, and a new list of tests needs
/// neither a new environment nor an approval. `path` is the path of `folder`.
fn take_plan(folder: &Folder, path: &Path) -> Result<TestPlan> {
    let io_error = |error| Error::io(PLAN_FILE, error);
    let Some(bytes) = folder.read(PLAN_FILE, MAX_LIST_BYTES).map_err(io_error)? else { return Ok(TestPlan::default()) };
    remove(&path.join(PLAN_FILE)).map_err(io_error)?;
    TestPlan::parse(&lectern_base::encoding::decode(&bytes).text)
}

/// Returns true if a script downloads without a package manager. The preparation keeps such files only from `setup.sh`.
fn fetches_files(script: &str) -> bool {
    let mut lines = script.lines().filter(|line| !line.trim_start().starts_with('#'));
    lines.any(|line| ["curl ", "wget ", "git clone", "git fetch", "git pull"].iter().any(|sign| line.contains(sign)))
}

/// Returns a digest of all file names and contents in a folder.
pub(crate) fn folder_digest(path: &Path) -> Result<String> {
    let mut digest = blake3::Hasher::new();
    let hashed = Folder::open(path).and_then(|folder| hash_folder(&folder, "", &mut digest, &mut |_, _| {}));
    hashed.map_err(|error| Error::io(path, error))?;
    Ok(digest.finalize().to_hex().to_string())
}

/// Repairs the scripts of a bundle that was packed on Windows: sets the execute bit, and removes a byte order mark and
/// Windows line endings. `path` is the path of `folder`.
fn repair_scripts(folder: &Folder, path: &Path, state: &StateDir) -> Result<()> {
    let io_error = |error| Error::io(path, error);
    for entry in folder.entries().map_err(io_error)? {
        let path = path.join(&entry.name);
        if entry.kind == FileType::Directory {
            repair_scripts(&folder.open_folder(&entry.name).map_err(io_error)?, &path, state)?;
            continue;
        }
        let bytes = folder.read(&entry.name, MAX_SCRIPT_BYTES).ok().flatten().unwrap_or_default();
        let Ok(text) = String::from_utf8(bytes) else { continue };
        let script = text.trim_start_matches('\u{feff}');
        if !script.starts_with("#!") && entry.name != "autograde-Makefile" {
            continue;
        }
        let has_crlf = script.split_once('\n').is_some_and(|(first, _)| first.ends_with('\r'));
        let repaired = if has_crlf { script.replace("\r\n", "\n") } else { script.to_owned() };
        if !text.is_empty() && (repaired != text || entry.mode & 0o100 == 0) {
            remove(&path).map_err(io_error)?;
            state.write(&path, repaired.as_bytes(), true)?;
        }
    }
    Ok(())
}

/// Recursively adds a folder to `digest`. Calls `search` with the path of each file, and its text if it is small.
fn hash_folder(
    folder: &Folder,
    path: &str,
    digest: &mut blake3::Hasher,
    search: &mut dyn FnMut(&str, &str),
) -> io::Result<()> {
    for entry in folder.entries()? {
        let path = format!("{path}/{}", entry.name.to_string_lossy());
        let is_executable = entry.mode & 0o100 != 0;
        digest.update(format!("{}:{path}:{:?}:{is_executable}:", path.len(), entry.kind).as_bytes());
        match entry.kind {
            FileType::Directory => hash_folder(&folder.open_folder(&entry.name)?, &path, digest, search)?,
            FileType::RegularFile => {
                let (mut file, mut head) = (folder.open_file(&entry.name)?, Vec::new());
                file.by_ref().take(MAX_SCRIPT_BYTES + 1).read_to_end(&mut head)?;
                digest.update(blake3::Hasher::new().update(&head).update_reader(file)?.finalize().as_bytes());
                if head.len() as u64 > MAX_SCRIPT_BYTES {
                    head.clear();
                }
                search(&path, &lectern_base::encoding::decode(&head).text);
            }
            FileType::Symlink => drop(digest.update(folder.read_link(&entry.name)?.as_encoded_bytes())),
            _ => {}
        }
    }
    Ok(())
}

/// Unpacks a zip file. Skips symlinks and rejects paths that would escape the target folder.
pub fn unpack(zip: &Path, into: &Path, state: &StateDir) -> Result<()> {
    let unpack_error = |reason: String| Error::local_file(format!("{} cannot be unpacked: {reason}", zip.display()));
    let file = File::open(zip).map_err(|error| Error::io(zip, error))?;
    let mut archive = ZipArchive::new(file).map_err(|error| unpack_error(error.to_string()))?;
    check_size(&mut archive, MAX_FILES).map_err(unpack_error)?;
    let mut remaining = MAX_UNPACKED_BYTES;
    for index in 0..archive.len() {
        let entry = archive.by_index(index).map_err(|error| unpack_error(error.to_string()))?;
        let name = decode_entry_name(entry.name_raw());
        if entry.is_dir()
            || name.ends_with('/')
            || entry.is_symlink()
            || Junk::System.matches(&name)
            || is_runner_guard(&name)
        {
            continue;
        }
        if name.split('/').any(|part| matches!(part, "" | "." | "..")) || name.contains('\0') {
            return Err(unpack_error(format!("`{name}` is not a path inside it")));
        }
        if name.matches('/').count() > MAX_DEPTH {
            return Err(unpack_error(format!("it has folders over {MAX_DEPTH} levels deep")));
        }
        let is_executable = entry.unix_mode().is_some_and(|mode| mode & 0o100 != 0);
        let path = into.join(&name);
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
        }
        let written = state.write_from(&path, entry.take(remaining + 1), is_executable)?;
        remaining = remaining.checked_sub(written).ok_or_else(|| unpack_error("it unpacks to over 2 GiB".into()))?;
    }
    Ok(())
}
