//! Turns an assignment's `source` into the tests that are uploaded, and tells the instructor who gets which file.
//!
//! The tests are made as `test set --solution` makes them. `proposal/` finds the sources for `course init`.

mod passed;
pub mod proposal;

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lectern_base::platform::fs::change_mode;
use lectern_client::TestObstacle;
use lectern_course::StoredFile;
use lectern_course::folder::AssignmentSource;
use lectern_frontend::bundle::plan::TestPlan;
use lectern_frontend::bundle::preparation::Samples;
use lectern_frontend::bundle::test_files::{LIST_FILE, TestFiles, name_some};
use lectern_frontend::bundle::{Bundle, Choices, VISIBILITY_FILE};
use lectern_frontend::features::checks::runner::ProjectArgs;
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::{Value, json};

use self::passed::{PassedRun, Run};
use super::files::Files;
use super::steps::{Step, Write};
use crate::autograding::args::TestsArgs;
use crate::autograding::verify::verify;
use crate::autograding::{self, bundles};
use crate::gate::{File, Pass, hidden_tests};

const NOT_TRIED: &str = "The tests were not tried, because task.md has no `solution`. If they lack a package or a file, \
                         correct work gets 0. Add a solution before you post grades.";
/// Starts a bundle's note about test files that don't run.
const NOT_RUN: &str = "These look like tests, but are not run: ";
const REQUIREMENTS: &str = "requirements.txt";
/// The advice that a bundle gives for `test set`, and what it means for a source.
const REWORDINGS: [(&str, &str); 8] = [
    ("After you add or rename a test, use `test set --solution` again.", ""),
    (", so use `test set --solution` again after you change them", ""),
    ("add --starter, or list", "list"),
    ("add --run '", "add to task.md: run = '"),
    ("--build needs --run", "`build` needs `run`"),
    ("the --run command", "the `run` command"),
    ("with --run", "as `run` in task.md"),
    ("--run '", "run = '"),
];

/// A source's tests in a temporary folder.
pub struct SourceTests {
    graded: Bundle,
    public: Option<Bundle>,
    /// What `test set` would be given for these tests.
    args: TestsArgs,
    /// The code that students get.
    given: Vec<File>,
    /// What the solution's run showed the tests to be worth.
    max_score: Option<i64>,
    _scratch: Scratch,
}

impl SourceTests {
    /// Packs a source's tests without running them. Fails if runners can't run them, or students would get a hidden one.
    pub async fn open(source: &AssignmentSource, files: &mut Files, session: &Session) -> Result<Self> {
        let scratch = Scratch::new()?;
        let graded_zip = scratch.path().join(source.stamp().name);
        let public_zip = source.is_public.then(|| scratch.path().join("public.zip"));
        let solution = (!source.solution.is_empty()).then(|| scratch.path().join("solution"));

        let starter = files.read_all(&source.starter, session).await?;
        let code = starter.iter().filter(|(file, _)| text::languages::is_code(&file.name));
        let given: Vec<File> =
            code.map(|(file, content)| File { name: file.name.clone(), content: content.clone() }).collect();
        let graded_files = files.read_all(&source.tests(), session).await?;
        if let Some(zip) = &public_zip {
            pack(with_untested_lines(starter, &graded_files), zip)?;
        }
        pack(graded_files, &graded_zip)?;
        if let Some(folder) = &solution {
            write_folder(&files.read_all(&source.solved_work(), session).await?, folder)?;
        }

        let project = ProjectArgs { run: source.run.clone(), build: source.build.clone(), ..ProjectArgs::default() };
        let choices = Choices { solution: solution.clone(), ..project.choices() };
        let graded = open_bundle(&graded_zip, &choices, source)?;
        let public = public_zip.as_deref().map(|zip| open_bundle(zip, &choices, source)).transpose()?;
        hidden_tests::require_withheld(&graded, &given)?;

        let args = TestsArgs {
            bundle: Some(graded_zip),
            public: public_zip,
            solution,
            starter: None,
            project,
            allow_setup: false,
            label: Some(source.path.clone()),
        };
        Ok(Self { graded, public, args, given, max_score: None, _scratch: scratch })
    }

    /// Runs the solution on this machine, which defines the tests that count.
    async fn record(&mut self, settings: &v1::CheckerSettings) -> Result<()> {
        let bundles = std::iter::once(&mut self.graded).chain(&mut self.public).collect();
        self.max_score = match verify(&self.args, bundles, settings).await {
            Err(error) if error.test_obstacle() == Some(TestObstacle::NoRunner) => {
                output::note("lectern-runner isn't installed here, so a runner tries your solution after the upload.");
                None
            }
            result => result?,
        };
        Ok(())
    }

    /// Returns what [`Self::record`] has found, if it ran the solution and measured a score.
    fn run(&self) -> Option<Run> {
        let plans = std::iter::once(&self.graded).chain(&self.public).map(|bundle| bundle.plan().to_text()).collect();
        Some(Run { plans, max_score: self.max_score? })
    }

    /// Takes the findings of an earlier run, instead of running the solution.
    fn reuse(&mut self, run: &Run) -> Result<()> {
        for (bundle, plan) in std::iter::once(&mut self.graded).chain(&mut self.public).zip(&run.plans) {
            if bundle.plan().to_text() != *plan {
                *bundle = bundle.with_plan(&TestPlan::parse(plan)?)?;
            }
        }
        self.max_score = Some(run.max_score);
        Ok(())
    }

    /// Uploads the tests, and makes `request` set them. Returns warnings.
    pub async fn upload(
        &self,
        request: &mut v1::SetCheckerRequest,
        pass: Pass,
        session: &Session,
    ) -> Result<Vec<String>> {
        let samples = Samples::pack(self.args.solution.as_deref(), None)?;
        request.solution_max_score = self.max_score;
        request.settings.get_or_insert_default().setup_approved = self.args.allow_setup;

        let public = self.public.as_ref().map(Bundle::public_file);
        let about_total = autograding::upload(request, &self.graded, public, samples.as_ref(), pass, session).await?;
        let mut warnings = self.graded.warnings(request.settings.get_or_insert_default());
        if self.args.solution.is_none() {
            warnings.push(NOT_TRIED.into());
        }
        Ok(about_total.into_iter().chain(warnings).map(|warning| in_terms_of_sources(&warning)).collect())
    }
}

/// Replaces advice that is meant for `test set`.
fn in_terms_of_sources(text: &str) -> String {
    if let Some((names, _)) = text.strip_prefix(NOT_RUN).and_then(|rest| rest.rsplit_once(". See ")) {
        return format!(
            "Warning: wrong work may get full points, because these tests are not run: {names}. To run them, add their \
             command to task.md, as in run = 'pytest FILE'."
        );
    }

    let reworded = REWORDINGS.iter().fold(text.to_owned(), |text, (old, new)| text.replace(old, new));
    reworded.trim_end().to_owned()
}

/// Tells the `public` tests which folders the `graded` ones leave untested. The rest of their list may name secrets.
fn with_untested_lines(
    mut public: Vec<(StoredFile, Vec<u8>)>,
    graded: &[(StoredFile, Vec<u8>)],
) -> Vec<(StoredFile, Vec<u8>)> {
    let mut files = TestFiles::default();
    for (file, content) in graded.iter().filter(|(file, _)| file.name == LIST_FILE) {
        files.add(&file.name, &lectern_base::encoding::decode(content).text);
    }

    if !files.untested.is_empty() && public.iter().all(|(file, _)| file.name != LIST_FILE) {
        let lines = format!("-{}\n", files.untested.join("\n-")).into_bytes();
        public.push((StoredFile::of(LIST_FILE, &lines), lines));
    }
    public
}

fn pack(mut contents: Vec<(StoredFile, Vec<u8>)>, zip: &Path) -> Result<()> {
    // Runners unwrap a zip file that has everything in one folder, but students' files stay in that folder.
    if contents.iter().all(|(file, _)| file.name.contains('/')) {
        contents.push((StoredFile::of("README.md", b""), Vec::new()));
    }
    bundles::pack(&contents, zip).map_err(|error| Error::io(zip, error))
}

fn write_folder(contents: &[(StoredFile, Vec<u8>)], folder: &Path) -> Result<()> {
    for (file, content) in contents {
        let path = folder.join(&file.name);
        write_file(&path, content, file.executable).map_err(|error| Error::io(&file.name, error))?;
    }
    Ok(())
}

fn write_file(path: &Path, content: &[u8], is_executable: bool) -> std::io::Result<()> {
    fs::create_dir_all(path.parent().unwrap_or(path))?;
    fs::write(path, content)?;
    if is_executable { change_mode(path, |mode| mode | 0o111) } else { Ok(()) }
}

fn open_bundle(zip: &Path, choices: &Choices, source: &AssignmentSource) -> Result<Bundle> {
    let bundle = bundles::open(zip, choices).map_err(|error| {
        // The temporary path would mean nothing to the user.
        let message = error.to_string().replace(&zip.display().to_string(), &source.path);
        let advice = if message.contains("--run") { ". If it has no tests, write `checker = false`" } else { "" };
        Error::local_file(format!("{}{advice}", in_terms_of_sources(&message)))
    })?;

    // Students may submit their one file without its directory. No starter file shows a runner where it belongs.
    match &source.solution[..] {
        [file]
            if bundle.project().is_some()
                && file.name.contains('/')
                && !names(&source.tests()).contains(&&*file.name) =>
        {
            bundle.with_plan(&TestPlan { solved: vec![file.name.clone()], ..bundle.plan().clone() })
        }
        _ => Ok(bundle),
    }
}

/// Runs the solution of each source whose tests the `steps` upload, unless that is done already. All are tried, so that
/// one run shows every problem. Those that pass aren't run again at the next attempt.
pub async fn record(steps: &[Step], files: &mut Files, allow_setup: bool, session: &Session) -> Result<()> {
    let mut failed = Vec::new();
    let mut lacks_approval = false;
    let mut passed = Vec::new();
    for step in steps {
        let key = &step.part.key;
        let Write::SetChecker(request) = &step.write else { continue };
        let Some(source) = step.files.as_deref().and_then(|tests| files.source_of(key, tests)).cloned() else {
            continue;
        };
        if files.recorded.contains_key(key) {
            continue;
        }

        let mut tests = SourceTests::open(&source, files, session).await?;
        tests.args.allow_setup = allow_setup;
        let settings = request.settings.clone().unwrap_or_default();
        let saved = PassedRun::new(key, &source, &settings, session);
        let recorded = if let Some(run) = saved.read() {
            output::note(&format!("{} passed at the last attempt, and hasn't changed.", text::clean(&source.path)));
            tests.reuse(&run)
        } else {
            Box::pin(tests.record(&settings)).await
        };
        match recorded {
            // The runner has printed its reason.
            Err(Error::Autograder(_)) => {
                for hint in failure_hints(key, &source) {
                    output::note(&format!("note: {hint}"));
                }
                failed.push(key.as_str());
                lacks_approval |= tests.graded.has_setup && !allow_setup;
                continue;
            }
            result => result?,
        }

        // Only the run shows the names of a project's tests.
        let checked = hidden_tests::require_withheld(&tests.graded, &tests.given);
        checked.map_err(|error| Error::local_file(format!("the tests of {key}: {error}")))?;
        if let Some(run) = tests.run() {
            saved.write(&run)?;
            passed.push(saved);
        }
        files.recorded.insert(key.clone(), tests);
    }

    if failed.is_empty() {
        passed.iter().for_each(PassedRun::forget);
        return Ok(());
    }

    let advice = if lacks_approval {
        "To let them download their packages, run `course apply` with --allow-setup"
    } else {
        "To go on without them, write `checker = false` in their task.md"
    };
    Err(Error::autograder(format!(
        "the tests of {} are not ready, so nothing was changed. The messages above say why. {advice}",
        failed.join(", ")
    )))
}

fn names(files: &[StoredFile]) -> Vec<&str> {
    files.iter().map(|file| file.name.as_str()).collect()
}

/// Says who gets which file of a source. `starter` has the assignment's starter files. A short list names large folders
/// as a whole.
pub fn describe(key: &str, source: &AssignmentSource, starter: &[StoredFile], is_short: bool) -> String {
    let lists = [
        ("students get", names(starter)),
        ("only the tests get", names(&source.withheld)),
        ("left out", source.left_out.iter().map(String::as_str).collect()),
        ("the solution changes", names(&source.solution)),
    ];

    let mut lines = vec![text::clean(&format!("{key}, from {}:", source.path))];
    for (label, names) in lists.iter().filter(|(_, names)| !names.is_empty()) {
        let is_whole = !is_short && *label == "students get";
        let list = if is_whole { text::clean(&names.join(", ")) } else { name_some(names) };
        lines.push(format!("  {label}: {list}"));
    }
    lines.join("\n")
}

pub fn to_json(key: &str, source: &AssignmentSource, starter: &[StoredFile]) -> Value {
    json!({
        "assignment": key, "source": source.path, "starter": names(starter), "withheld": names(&source.withheld),
        "left_out": source.left_out, "solution": names(&source.solution),
    })
}

/// Warns if the tests seem to read a file that they don't get.
pub fn missed_warning(key: &str, source: &AssignmentSource) -> Option<String> {
    let first = text::clean(source.missed.first()?);
    Some(format!(
        "the tests of {key} mention {}, which is left out because the name suggests a solution. If they compare with \
         it, correct work fails. Add \"{first}\" to `withhold` in task.md for the tests, or \"!{first}\" for students too",
        name_some(&source.missed)
    ))
}

/// Returns the likely causes of a solution's failure that the runner can't see.
fn failure_hints(key: &str, source: &AssignmentSource) -> Vec<String> {
    let tests = source.tests();
    let has_python_tests = tests.iter().any(|file| is_python_test(&file.name));
    let lacks_requirements = has_python_tests && source.run.is_none() && !names(&tests).contains(&REQUIREMENTS);

    let mut hints = Vec::from_iter(missed_warning(key, source));
    if lacks_requirements {
        hints.push(format!("If a package is missing, list it in {}/{REQUIREMENTS}.", text::clean(&source.path)));
    }
    hints
}

fn is_python_test(name: &str) -> bool {
    Path::new(name).extension().is_some_and(|extension| extension == "py") && hidden_tests::is_test_code(name)
}

/// Warns if the results of withheld tests are shown, because a failed test's output can quote it.
pub fn visibility_warning(key: &str, source: &AssignmentSource) -> Option<String> {
    let withheld: BTreeSet<&str> = names(&source.withheld).into_iter().collect();
    // A script says itself which of its results are shown.
    if withheld.contains(VISIBILITY_FILE) || withheld.contains("run_autograder") {
        return None;
    }

    let tests: Vec<&str> = withheld.into_iter().filter(|name| hidden_tests::is_test_code(name)).collect();
    (!tests.is_empty()).then(|| {
        format!(
            "students don't get {} of {key}, but they see the results, which can quote those tests. To hide them, list \
             them in {}/{VISIBILITY_FILE}",
            name_some(&tests),
            source.path
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source(starter: &[&str]) -> AssignmentSource {
        let starter = starter.iter().map(|name| StoredFile::of(name, b"")).collect();
        AssignmentSource { path: "hw3".into(), starter, ..AssignmentSource::default() }
    }

    #[test]
    fn tests_that_do_not_run_get_a_warning() {
        let mut files = lectern_frontend::bundle::test_files::TestFiles::default();
        for name in ["sample_test.py", "test.py"] {
            files.add(name, "def test_a(): assert 1");
        }
        let notes = files.describe(lectern_frontend::bundle::test_files::Layout::UnitTests);

        let note = in_terms_of_sources(notes.last().unwrap());
        assert!(note.starts_with("Warning: ") && note.contains("not run: test.py. To run them"), "{note}");
    }

    #[test]
    fn failure_names_what_the_tests_may_lack() {
        let hints = failure_hints("a", &source(&["test_a.py"]));
        assert_eq!(hints, ["If a package is missing, list it in hw3/requirements.txt."]);
        assert!(failure_hints("a", &source(&["test_a.py", REQUIREMENTS])).is_empty());

        let missed = vec!["a_solution.txt".into()];
        let hints = failure_hints("a", &AssignmentSource { missed, ..source(&["a_test.go"]) });
        assert!(matches!(&hints[..], [only] if only.contains("Add \"a_solution.txt\" to `withhold`")), "{hints:?}");
    }
}
