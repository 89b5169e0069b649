//! Prepares an assignment's test bundle for runners. The source is a zip file, a tar file or a folder. The last two
//! are zipped first.

pub mod classroom;
pub mod discovery;
pub mod expected_tests;
pub mod preparation;
pub mod protection;
pub mod test_files;
pub mod test_rules;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};

use lectern_client::LocalFile;
use lectern_files::line_ends;
use lectern_files::scratch::Scratch;
use lectern_files::zip_file::{check_size, decode_entry_name, is_os_metadata};
use lectern_grading::points::POINT;
use lectern_grading::test_names;
use lectern_proto::PUBLIC_TESTS;
use lectern_proto::v1::{self, CheckerSettings, TotalSource};
use lectern_session::{Error, Result, Session};
use lectern_text as text;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::classroom::declared_total;
use crate::discovery::{Framework, UnitTests, advice_for_c, test_name};
use crate::expected_tests::{EXPECTED_FILE, ExpectedTests, RUNNER_GUARD, is_runner_guard};
use crate::protection::{Judge, Protection};
use crate::test_files::{Layout, TestFiles, file_name};
use crate::test_rules::Rules;

/// The files that identify a Gradescope, Autolab or GitHub Classroom test bundle.
const ENTRY_POINTS: [&str; 6] = [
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
const FIRST_COMMAND_LIST: usize = 2;
/// The script that installs the tests' dependencies.
const SETUP: &str = "setup.sh";
/// The file that hides tests from students.
pub const VISIBILITY_FILE: &str = "visibility.toml";
/// Only files up to this size are searched for commands.
const MAX_SCRIPT_BYTES: u64 = 1 << 20;
/// The maximum size of the list of expected tests.
pub const MAX_LIST_BYTES: u64 = 16 << 20;
/// The maximum number of files in a bundle.
pub const MAX_FILES: usize = 50_000;
/// Signs that tests read the submission's git history, from a shell or through a list of arguments.
const HISTORY_COMMANDS: [&[u8]; 6] = [b"git log", b"git rev-list", b"git shortlog", b"git show", b"\"git\"", b"'git'"];

/// Signs that Gradescope tests read `submission_metadata.json`, or download a library that might.
const METADATA_SIGNS: [&[u8]; 8] =
    [b"submission_meta", b"SubmissionMetadata", b"rate_limit", b" install", b"npm ", b"npx ", b"mvn", b"gradle"];
/// The endings of files that install or contain code which can't be searched for those signs.
const LIBRARY_ENDINGS: [&str; 9] = [SETUP, "Cargo.toml", ".jar", ".whl", ".egg", ".pyz", ".zip", "gz", ".xz"];
/// Signs that tests report values for Gradescope's leaderboard or Autolab's scoreboard.
const LEADERBOARD_SIGNS: [&[u8]; 4] = [b"\"leaderboard\"", b"'leaderboard'", b"@leaderboard", b"\"scoreboard"];

/// A zip file with an assignment's tests.
#[derive(Debug)]
#[allow(clippy::struct_excessive_bools, reason = "the findings are independent of each other")]
pub struct Bundle {
    zip: PathBuf,
    /// The temporary directory that holds the zip file, if the bundle was packed from a folder. The directory is
    /// deleted when this field is dropped.
    _packed: Option<Scratch>,
    /// A copy for runners, with the directory that holds it. It names the current [`Rules`] of GitHub Classroom's tests,
    /// or stops older runners from ignoring the `expected` tests.
    marked: Option<(PathBuf, Scratch)>,
    /// The tests that count in a script's report.
    expected: Option<ExpectedTests>,
    /// True if `run_autograder` runs the tests.
    is_script: bool,
    /// True if the bundle is a script that seems to write a test tool's report.
    writes_report: bool,
    /// Whether a `setup.sh` or Maven installs the tests' dependencies. An administrator has to approve that.
    pub has_setup: bool,
    /// The tests, if the bundle is a folder of unit tests.
    unit_tests: UnitTests,
    /// True if Maven downloads the tests' libraries.
    uses_maven: bool,
    /// The best protection that the bundle's files allow. Only a runner reads the tests, so only it may claim any.
    best_protection: Protection,
    /// True if the tests seem to read the submission's git history.
    reads_history: bool,
    /// A digest of the files that install the tests' dependencies. An administrator's approval stays valid as long as
    /// this digest is unchanged.
    pub setup_digest: Vec<u8>,
    /// True if the tests or their libraries might read facts about the submission, such as its time.
    pub reads_metadata: bool,
    /// True if the tests seem to report values for a leaderboard.
    has_leaderboard: bool,
    /// The score for passing every test, if the files declare it.
    pub declared_total: Option<i64>,
    /// The text of [`VISIBILITY_FILE`], or an empty string if there is none. It hasn't been validated.
    pub visibility: String,
    /// Notes on which files replace a student's copies.
    file_notes: Vec<String>,
}

impl Bundle {
    /// Opens a zip file or packs a folder. Fails if the tests aren't in a format that runners support.
    pub fn open(path: &Path) -> Result<Self> {
        let is_tar = !path.is_dir() && lectern_files::tar::is_tar(path);
        if !path.is_dir() && !is_tar {
            return Self::read(path.to_owned(), path, None);
        }
        let scratch = Scratch::new()?;
        let zip = scratch.path().join("tests.zip");
        let folder = if is_tar { scratch.path().join("unpacked") } else { path.to_owned() };
        if is_tar {
            fs::create_dir(&folder).map_err(|error| Error::io(&folder, error))?;
            lectern_files::tar::unpack(path, &folder)?;
        }
        pack(&[("", folder.as_path())], &zip).map_err(|error| Error::io(path, error))?;
        Self::read(zip, path, Some(scratch))
    }

    /// Returns true if the bundle is a script that lists no expected tests.
    pub fn lacks_expected_tests(&self) -> bool {
        self.is_script && self.expected.is_none()
    }

    /// Returns the bundle with this list of expected tests, in place of any earlier one.
    pub fn with_expected_tests(&self, expected: &ExpectedTests) -> Result<Self> {
        let (zip, scratch) = copy_with(&self.zip, EXPECTED_FILE, &expected.to_text())?;
        Self::read(zip, &self.zip, Some(scratch))
    }

    /// Returns the zip file for uploading.
    pub fn file(&self) -> Result<LocalFile> {
        LocalFile::new(self.upload_path())
    }

    /// Returns the path of the zip file for uploading.
    pub fn upload_path(&self) -> &Path {
        self.marked.as_ref().map_or(&self.zip, |(path, _)| path)
    }

    /// Leaves a checker under its original [`Rules`] if its `stored` files have these very tests. A script that sets
    /// them again and again then changes nothing. The `public` tests follow.
    pub fn keep_rules(&mut self, stored: &[v1::FileRef], public: Option<&mut Self>) -> Result<()> {
        if self.marked.is_none() || self.expected.is_some() {
            return Ok(());
        }
        let digest = blake3::hash(&fs::read(&self.zip).map_err(|error| Error::io(&self.zip, error))?);
        let is_marked = File::open(&self.zip).ok().and_then(Rules::of_zip) == Some(Rules::Current);
        if !is_marked && stored.iter().any(|file| file.name != PUBLIC_TESTS && file.digest == digest.as_bytes()) {
            self.marked = None;
            self.file_notes.clear();
            if let Some(public) = public {
                public.marked = None;
            }
        }
        Ok(())
    }

    /// Returns the zip file for uploading as the public tests.
    pub fn public_file(&self) -> LocalFile {
        LocalFile::named(self.public_path(), PUBLIC_TESTS)
    }

    /// Returns the path of the zip file for uploading as the public tests. They give no grade, so a student's older
    /// runner may ignore their list of expected tests.
    pub fn public_path(&self) -> &Path {
        if self.expected.is_some() { &self.zip } else { self.upload_path() }
    }

    /// Makes the declared points the total of the checker that `request` sets. An existing checker keeps a total that
    /// didn't come from its tests. Returns a warning if the total may then be wrong.
    pub async fn propose_total(
        &self,
        request: &mut v1::SetCheckerRequest,
        session: &Session,
    ) -> Result<Option<String>> {
        let get = v1::GetCheckerRequest { course: request.course.clone(), assignment: request.assignment.clone() };
        let before = if request.base_version == 0 { None } else { session.call(get).await?.checker };
        let advice = "To change it, use `test set --total`.";

        // A total that this request changes is deliberate, even if the tests are worth more.
        if let Some(kept) = &before
            && kept.total_source() == TotalSource::Instructor
            && request.total.is_none_or(|total| total == kept.total)
            && let Some(maximum) = request.solution_max_score.or(self.declared_total)
            && maximum > kept.total
        {
            let maximum = text::with_points(maximum);
            let total = text::points(kept.total);
            return Ok(Some(format!(
                "The tests have {maximum}, but the total stays {total}, so correct work gets extra credit. {advice}"
            )));
        }
        if request.total.or(request.solution_max_score).is_some() {
            return Ok(None);
        }

        Ok(match (before.map(|it| (it.total_source(), it.total)), self.declared_total) {
            (None, declared) | (Some((TotalSource::Solution, _)), declared @ Some(_)) => {
                request.solution_max_score = declared;
                None
            }
            (Some((TotalSource::Solution, total)), None) => {
                Some(format!("The total stays {}, the maximum of the earlier tests. {advice}", text::points(total)))
            }
            (Some((TotalSource::Assignment, total)), Some(declared)) if declared != total => Some(format!(
                "The tests have {}, but the total is the assignment's points. {advice}",
                text::with_points(declared)
            )),
            _ => None,
        })
    }

    /// Returns warnings for the instructor about unprotected tests, an unapproved setup script, or a missing git history.
    pub fn warnings(&self, settings: &CheckerSettings) -> Vec<String> {
        let mut warnings = Vec::new();
        if self.uses_maven && !settings.setup_approved {
            warnings.push(
                "Maven must download the tests' libraries. Nothing is tested until an administrator reads the tests \
                 with `test review COURSE/ASSIGNMENT`, and approves them with `test approve`.",
            );
        } else if self.has_setup && !settings.setup_approved {
            warnings.push(
                "The tests have a setup.sh, which runs with network. Nothing is tested until an administrator \
                 reads it with `test review COURSE/ASSIGNMENT`, and approves it with `test approve`.",
            );
        }
        if self.reads_history && !settings.history {
            warnings.push(
                "The tests seem to run git, but they get no git history. To give it to them: `test set \
                 COURSE/ASSIGNMENT --history`.",
            );
        }
        if self.has_leaderboard {
            warnings.push("The tests seem to report values for a leaderboard. Lectern has none, and drops them.");
        }
        let exposure = (!self.best_protection.is_enforced()).then(|| self.best_protection.describe());
        exposure
            .into_iter()
            .chain(warnings.into_iter().map(str::to_owned))
            .chain(self.counting_note())
            .chain(self.file_notes.iter().cloned())
            .chain(settings.criteria.iter().flat_map(|criterion| self.unmatched(criterion)))
            .collect()
    }

    /// Says which tests in a script's report count.
    fn counting_note(&self) -> Option<String> {
        match &self.expected {
            Some(expected) => Some(format!(
                "Points come only from the {} of the solution's run. After you add or rename a test, use `test set \
                 --solution` again.",
                text::count(expected.0.len(), "test", "tests")
            )),
            None if self.writes_report => Some(
                "Every test in the script's report earns a point, including tests that students add. To count only \
                 yours, use `test set --solution` with lectern-runner 0.6 or later."
                    .into(),
            ),
            None => None,
        }
    }

    /// Warns about each of a criterion's patterns that matches no unit test. A trial run checks other kinds of tests.
    fn unmatched(&self, criterion: &v1::CriterionTests) -> Vec<String> {
        let is_matched = |pattern: &str| {
            let mut tests = self.unit_tests.iter().flat_map(|(file, ids)| ids.iter().map(move |id| (file, id)));
            tests.any(|(file, id)| test_names::selects(pattern, &test_name(id), [file_name(file)]))
        };

        let known =
            criterion.tests.iter().filter(|it| !self.unit_tests.is_empty() && !it.contains('[') && *it != "compiles");
        let key = &criterion.criterion;
        known
            .filter(|it| !is_matched(it))
            .map(|it| format!("`{it}` matches no test, so `{key}` gets no score."))
            .collect()
    }

    fn read(zip: PathBuf, display_path: &Path, packed: Option<Scratch>) -> Result<Self> {
        let unusable = |why: String| Error::local_file(format!("{} cannot be used: {why}", display_path.display()));
        let file = File::open(&zip).map_err(|error| Error::io(display_path, error))?;
        let mut archive = ZipArchive::new(file).map_err(|error| unusable(error.to_string()))?;
        check_size(&mut archive, MAX_FILES).map_err(unusable)?;
        let (mut names, mut reads_history) = (Vec::new(), false);
        let (mut reads_metadata, mut has_leaderboard) = (false, false);
        let (mut files, mut texts) = (TestFiles::default(), BTreeMap::new());
        for (index, name) in list_files(&mut archive).map_err(|error| unusable(error.to_string()))? {
            let entry = archive.by_index(index).map_err(|error| unusable(error.to_string()))?;
            if name == EXPECTED_FILE {
                let list = io::read_to_string(entry.take(MAX_LIST_BYTES));
                texts.insert(name, list.map_err(|error| unusable(format!("{EXPECTED_FILE}: {error}")))?);
                continue;
            }

            let mut content = Vec::new();
            reads_metadata |= entry.size() > MAX_SCRIPT_BYTES || LIBRARY_ENDINGS.iter().any(|end| name.ends_with(end));
            if entry.size() <= MAX_SCRIPT_BYTES {
                entry
                    .take(MAX_SCRIPT_BYTES)
                    .read_to_end(&mut content)
                    .map_err(|error| unusable(format!("{name}: {error}")))?;
                let contains = |command: &[u8]| content.windows(command.len()).any(|window| window == command);
                reads_metadata = reads_metadata || METADATA_SIGNS.into_iter().any(contains);
                has_leaderboard = has_leaderboard || LEADERBOARD_SIGNS.into_iter().any(contains);
                reads_history =
                    reads_history || (!name.contains(".git/") && HISTORY_COMMANDS.into_iter().any(contains));
            }
            let text = String::from_utf8_lossy(&content);
            files.add(&name, &text);
            if ENTRY_POINTS.contains(&name.as_str()) || name == VISIBILITY_FILE {
                texts.insert(name.clone(), text.into_owned());
            }
            names.push(name);
        }
        let has = |name: &str| names.iter().any(|entry_name| entry_name == name);
        // Autolab accepts a makefile of any name, so some labs call theirs `Makefile`.
        let autolab = (has("autograde.tar") && has("Makefile")).then_some(AUTOLAB);
        let entry_point = ENTRY_POINTS.iter().position(|name| has(name)).or(autolab);
        let (framework, unit_tests) =
            if entry_point.is_none() { files.discovery.tests().unzip() } else { (None, None) };
        let unit_tests = unit_tests.unwrap_or_default();
        let uses_maven = framework == Some(Framework::Junit);

        let script = texts.get(ENTRY_POINTS[0]);
        let list = script.and(texts.get(EXPECTED_FILE));
        let expected = list.map(|text| ExpectedTests::parse(text)).transpose()?;

        let (judge, layout, declared_total) = match entry_point {
            Some(..FIRST_COMMAND_LIST) => (Judge::Sandbox, None, expected.as_ref().map(ExpectedTests::total)),
            Some(_) => {
                let (layout, total) = read_classroom(&texts);
                (Judge::Runner, Some(layout), total)
            }
            None if unit_tests.is_empty() => {
                return Err(unusable(format!(
                    "it has no unit tests in Python, Java or C, and none of the files {}{}. To make tests from a \
                     solution and inputs, run `test new`",
                    ENTRY_POINTS[..4].join(", "),
                    advice_for_c(&names)
                )));
            }
            None => {
                let total = unit_tests.values().flatten().map(|_| POINT).sum();
                (Judge::Sandbox, Some(Layout::UnitTests), Some(total))
            }
        };
        if layout.is_some() {
            files.validate()?;
        }
        let setup_digest = crate::preparation::digest(&zip)?;
        let reads_metadata = reads_metadata && has(ENTRY_POINTS[0]);
        let marked = match judge {
            Judge::Runner => Some(marked_copy(&zip)?),
            Judge::Sandbox => expected.is_some().then(|| copy_with(&zip, RUNNER_GUARD, "")).transpose()?,
        };
        Ok(Self {
            setup_digest,
            declared_total: declared_total.filter(|total| *total > 0 || expected.is_none()),
            is_script: script.is_some(),
            writes_report: script.is_some_and(|script| names_report(script)),
            expected,
            visibility: texts.remove(VISIBILITY_FILE).unwrap_or_default(),
            file_notes: layout.map(|layout| files.describe(layout)).unwrap_or_default(),
            marked,
            zip,
            _packed: packed,
            reads_metadata,
            has_leaderboard,
            has_setup: has(SETUP) || uses_maven,
            unit_tests,
            uses_maven,
            best_protection: Protection::of(judge, &names),
            reads_history,
        })
    }
}

/// Copies a zip file under its own name, and names the current rules in the copy.
fn marked_copy(zip: &Path) -> Result<(PathBuf, Scratch)> {
    let scratch = Scratch::new()?;
    let path = scratch.path().join(zip.file_name().unwrap_or_default());
    let mut bytes = fs::read(zip).map_err(|error| Error::io(zip, error))?;
    Rules::Current.mark(&mut bytes);
    fs::write(&path, bytes).map_err(|error| Error::io(&path, error))?;
    Ok((path, scratch))
}

/// Copies a zip file under its own name, and sets the file `name` at the top of the bundle. An earlier guard against
/// older runners is left out.
fn copy_with(zip: &Path, name: &str, content: &str) -> Result<(PathBuf, Scratch)> {
    let scratch = Scratch::new()?;
    let path = scratch.path().join(zip.file_name().unwrap_or_default());
    let copy = || -> zip::result::ZipResult<()> {
        let mut archive = ZipArchive::new(File::open(zip)?)?;
        let mut writer = ZipWriter::new(File::create_new(&path)?);
        let mut top = String::new();
        for (index, inside) in list_files(&mut archive)? {
            let entry = archive.by_index_raw(index)?;
            decode_entry_name(entry.name_raw()).strip_suffix(inside.as_str()).unwrap_or_default().clone_into(&mut top);
            if inside != name {
                writer.raw_copy_file(entry)?;
            }
        }

        writer.start_file(format!("{top}{name}"), SimpleFileOptions::default().unix_permissions(0o644))?;
        writer.write_all(content.as_bytes())?;
        writer.finish().map(drop)
    };
    copy().map_err(|error| Error::io(zip, io::Error::other(error)))?;
    Ok((path, scratch))
}

/// Returns true if a script seems to write TAP or XML instead of its own scores.
fn names_report(script: &str) -> bool {
    !script.contains("results.json") && [".tap", "xml"].iter().any(|sign| script.contains(sign))
}

/// Returns the length of the top-level folder's prefix, if the tests were zipped together with their enclosing folder.
fn top_folder_length(names: &[&str]) -> usize {
    let folder = names.first().and_then(|name| name.split_once('/')).map(|(folder, _)| format!("{folder}/"));
    let encloses = |folder: &String| names.iter().all(|name| name.starts_with(folder) && !ENTRY_POINTS.contains(name));
    folder.filter(encloses).map_or(0, |folder| folder.len())
}

/// Returns the index and the path of each file of a bundle.
fn list_files(archive: &mut ZipArchive<File>) -> zip::result::ZipResult<Vec<(usize, String)>> {
    let mut files = Vec::new();
    for index in 0..archive.len() {
        let entry = archive.by_index_raw(index)?;
        let name = decode_entry_name(entry.name_raw());
        if !entry.is_dir() && !is_os_metadata(&name) && !is_runner_guard(&name) {
            files.push((index, name));
        }
    }
    let skipped = top_folder_length(&files.iter().map(|(_, name)| name.as_str()).collect::<Vec<_>>());
    Ok(files.into_iter().map(|(index, name)| (index, name[skipped..].to_owned())).collect())
}

/// Returns the layout and the declared total of GitHub Classroom's tests. `texts` has those of the [`ENTRY_POINTS`].
fn read_classroom(texts: &BTreeMap<String, String>) -> (Layout, Option<i64>) {
    let [_, _, list, workflow, repository_list, repository_workflow] =
        ENTRY_POINTS.map(|name| texts.get(name).map(|text| text.trim_start_matches('\u{feff}')));
    if list.or(workflow).is_some() {
        (Layout::OnlyTests, declared_total(workflow, list.or(repository_list)))
    } else {
        (Layout::Repository, declared_total(repository_workflow, repository_list))
    }
}

/// Zips folders' files with their permissions, skipping symlinks and `.git` directories. The output is deterministic.
/// `folders` holds pairs of a prefix in the zip and a folder on disk.
pub fn pack(folders: &[(&str, &Path)], zip: &Path) -> io::Result<()> {
    let mut writer = ZipWriter::new(File::create_new(zip)?);
    let converted: BTreeSet<PathBuf> =
        folders.iter().flat_map(|(_, folder)| line_ends::converted_files(folder)).collect();
    let mut pending = folders.iter().map(|&(name, folder)| (folder.to_owned(), name.to_owned())).collect::<Vec<_>>();
    while let Some((folder, name)) = pending.pop() {
        let mut entries = fs::read_dir(&folder)?.collect::<io::Result<Vec<_>>>()?;
        entries.sort_by_key(fs::DirEntry::file_name);
        for entry in entries {
            let (path, metadata) = (entry.path(), entry.metadata()?);
            let file_name = entry.file_name();
            let file_name =
                file_name.to_str().ok_or_else(|| io::Error::other(format!("{} is not UTF-8", path.display())))?;
            let name = format!("{name}{file_name}");
            // When packing the instructor's solution or starter code, skip build directories. They can be very large,
            // and only the source is needed.
            let is_built =
                !folders[0].0.is_empty() && matches!(file_name, "node_modules" | "target" | ".venv" | ".gradle");
            if metadata.is_dir() && file_name != ".git" && !is_built {
                pending.push((path, format!("{name}/")));
            } else if metadata.is_file() {
                let options = SimpleFileOptions::default().unix_permissions(mode(&metadata));
                writer.start_file(name, options).map_err(io::Error::other)?;
                if converted.contains(&path) {
                    writer.write_all(&line_ends::to_lf(&fs::read(path)?))?;
                } else {
                    io::copy(&mut File::open(path)?, &mut writer)?;
                }
            }
        }
    }
    writer.finish().map_err(io::Error::other)?;
    Ok(())
}

/// Returns a file's Unix permissions. Windows has none, so every file there is treated as executable.
fn mode(file: &fs::Metadata) -> u32 {
    lectern_platform::fs::mode(file).unwrap_or(0o755)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folder(files: &[(&str, &str)]) -> tempfile::TempDir {
        let folder = tempfile::tempdir().unwrap();
        for (name, content) in files {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, content).unwrap();
        }
        folder
    }

    #[test]
    fn only_changed_tests_get_the_current_rules() {
        let tests = folder(&[("autograding.json", "{}")]);
        let mut bundle = Bundle::open(tests.path()).unwrap();
        let unmarked = blake3::hash(&fs::read(&bundle.zip).unwrap()).as_bytes().to_vec();
        for (digest, expected) in [(vec![0; 32], Some(Rules::Current)), (unmarked, None)] {
            bundle.keep_rules(&[v1::FileRef { digest, ..Default::default() }], None).unwrap();
            assert_eq!(Rules::of_zip(File::open(bundle.upload_path()).unwrap()), expected);
        }
    }

    fn entry_names(zip: &Path) -> Vec<String> {
        let archive = ZipArchive::new(File::open(zip).unwrap()).unwrap();
        archive.file_names_raw().map(decode_entry_name).collect()
    }

    #[test]
    fn expected_tests_stop_only_older_graders() {
        let list = |text| ExpectedTests::parse(text).unwrap();
        let tests = folder(&[("hw/run_autograder", "prove >a.tap"), ("hw/setup.sh", "pip install x")]);
        let plain = Bundle::open(tests.path()).unwrap();
        let earlier = plain.with_expected_tests(&list(r#"{"tests": [{"name": "a"}]}"#)).unwrap();

        let saved = Bundle::open(earlier.upload_path()).unwrap();
        let bundle = saved.with_expected_tests(&list(r#"{"tests": [{"name": "a"}, {"name": "b"}]}"#)).unwrap();
        let files = ["run_autograder", "setup.sh", EXPECTED_FILE, RUNNER_GUARD].map(|name| format!("hw/{name}"));
        assert_eq!(entry_names(bundle.upload_path()), files);
        assert_eq!(entry_names(bundle.public_path()), files[..3]);

        assert_eq!((bundle.declared_total, &bundle.setup_digest), (Some(2 * POINT), &plain.setup_digest));
        assert!(plain.counting_note().unwrap().contains("tests that students add"));
        assert!(bundle.counting_note().unwrap().contains("only from the 2 tests"));
    }

    #[test]
    fn packs_folder_and_reports_warnings() {
        let tests = folder(&[("run_autograder", "python3 test.py"), ("setup.sh", "pip install x"), ("data/a", "1")]);
        let bundle = Bundle::open(tests.path()).unwrap();
        assert!(bundle.has_setup);
        let count = |setup_approved| bundle.warnings(&CheckerSettings { setup_approved, ..Default::default() }).len();
        assert_eq!((count(false), count(true)), (2, 1));
        let packed = fs::read(&bundle.zip).unwrap();
        assert_eq!(packed, fs::read(Bundle::open(tests.path()).unwrap().zip).unwrap());
        let copy = tests.path().join("copy.zip");
        fs::write(&copy, packed).unwrap();
        assert!(Bundle::open(&copy).unwrap().has_setup, "a zipped bundle has its setup script too");
    }

    #[test]
    fn accepts_maven_project() {
        let test = "package a; class ATest { @Test void one() {} @Test void two() {} }";
        let bundle = Bundle::open(folder(&[("pom.xml", ""), ("src/test/java/a/ATest.java", test)]).path()).unwrap();
        assert_eq!((bundle.declared_total, bundle.has_setup), (Some(2 * POINT), true));

        let tests = ["ATest::*", "ATest.java", "one", "three"].map(String::from).into();
        let warnings = bundle.unmatched(&v1::CriterionTests { criterion: "right".into(), tests });
        assert_eq!(warnings, ["`three` matches no test, so `right` gets no score."]);
    }

    #[test]
    fn warns_if_tests_lack_git_history() {
        let tests = folder(&[("autograding.json", r#"{"tests": [{"run": "git log | grep -q Merge"}]}"#)]);
        let bundle = Bundle::open(tests.path()).unwrap();
        assert!(bundle.warnings(&CheckerSettings::default())[0].contains("--history"));
        assert!(bundle.warnings(&CheckerSettings { history: true, ..Default::default() }).is_empty());
    }

    #[test]
    fn detects_use_of_metadata() {
        let reads = |script| Bundle::open(folder(&[("run_autograder", script)]).path()).unwrap().reads_metadata;
        assert!(reads("jq .created_at submission_metadata.json") && !reads("python3 test.py"));
    }

    #[test]
    fn libraries_get_metadata() {
        for file in [("setup.sh", ""), ("lib/grader.jar", ""), ("run.sh", "pip install otter-grader")] {
            let reads = |entry_point| Bundle::open(folder(&[(entry_point, ""), file]).path()).unwrap().reads_metadata;
            assert!(reads("run_autograder") && !reads("autograding.json"), "{file:?}");
        }
    }

    #[test]
    fn wrapper_does_not_silence_warning() {
        let wrapped = folder(&[("hw1/run_autograder", "lectern-check student python3 a.py < in > /tmp/out")]);
        let warnings = Bundle::open(wrapped.path()).unwrap().warnings(&CheckerSettings::default());
        assert_eq!(warnings, [Protection::SharedSandbox.describe()]);
    }

    #[test]
    fn packs_line_ends_as_committed() {
        let tests = folder(&[("run_autograder", ""), ("data/expected", "42\n")]);
        let packed = || fs::read(&Bundle::open(tests.path()).unwrap().zip).unwrap();
        let committed = packed();
        lectern_files::git::git(tests.path(), &["init"]).unwrap();
        lectern_files::git::git(tests.path(), &["add", "."]).unwrap();
        fs::write(tests.path().join("data/expected"), "42\r\n").unwrap();
        assert_eq!(packed(), committed);
    }

    #[test]
    fn plain_makefile_needs_autolab_archive() {
        assert!(Bundle::open(folder(&[("Makefile", ""), ("autograde.tar", "")]).path()).is_ok());
        assert!(Bundle::open(folder(&[("Makefile", "")]).path()).is_err());
    }

    #[test]
    fn rejects_bundle_without_tests() {
        let error = Bundle::open(folder(&[("notes.txt", "")]).path()).unwrap_err();
        assert!(error.to_string().contains("run_autograder"), "{error}");
        let file = folder(&[("a.zip", "no zip")]);
        assert!(Bundle::open(&file.path().join("a.zip")).unwrap_err().to_string().contains("cannot be used"));
    }

    /// Without a test's name, a program with a `main` could be the starter code.
    #[test]
    fn refusal_names_the_rule_for_c_tests() {
        let open = |name| Bundle::open(folder(&[(name, "int main() { assert(f()); }")]).path());
        let is_explained = |name| open(name).unwrap_err().to_string().contains("a name such as test_list.c");
        assert!(is_explained("tests/good.c") && is_explained("good.c") && !is_explained("notes.txt"));

        for name in ["tests/test_good.c", "tests/good_test.c"] {
            assert_eq!(open(name).unwrap().declared_total, Some(POINT), "{name}");
        }
    }
}
