//! Unpacks a checker's tests and builds their environment on this machine. Each runner does this for itself, the first
//! time that it needs the checker.

use std::path::{Path, PathBuf};

use lectern_client::v1;
use lectern_frontend::bundle::REQUIREMENTS_FILE;
use lectern_frontend::bundle::test_files::name_some;
use lectern_frontend::session::Error;
use lectern_runner::{
    Bundle, Correction, Environment, ImageRef, Limits, Runner, Sample, ScratchDir, StudentFiles, unpack,
};

use super::worker::Verdict;

/// The folders in a checker's zip file of sample submissions.
const SAMPLES: [&str; 2] = ["solution", "starter"];

/// A checker's downloaded files.
pub struct TestFiles {
    /// The zip file or folder with the tests.
    pub bundle: PathBuf,
    /// The zip file with the solution and the starter code.
    pub samples: Option<PathBuf>,
    /// Owns `bundle` if that is a scratch folder. The folder is deleted when this field is dropped.
    #[allow(dead_code, reason = "dropping it deletes the folder")]
    pub folder: Option<ScratchDir>,
}

/// An unpacked bundle and its environment, ready to run.
pub struct PreparedBundle {
    pub bundle: Bundle,
    pub environment: Environment,
    samples: ScratchDir,
    /// True if these tests haven't run with network access, but would if an administrator approved them.
    can_be_approved: bool,
    /// True if this runner has listed the project's tests, because the bundle lists none.
    has_own_list: bool,
}

/// Returns a key that covers everything that [`build`] depends on.
pub fn cache_key(checker: &v1::Checker) -> Vec<u8> {
    let settings = checker.settings.clone().unwrap_or_default();
    let files = checker.files.iter().chain(&checker.samples).chain(&checker.approved_files);
    let files: Vec<_> = files.map(|file| (&file.name, &file.digest)).collect();
    format!("{files:?} {} {} {}", settings.setup_approved, settings.image, checker.pinned_image).into_bytes()
}

/// Builds a checker's environment. If the tests were corrected after their approval, `approved` is the version that was
/// approved, and only that version runs with network access.
pub fn build(
    runner: &Runner,
    checker: &v1::Checker,
    tests: &TestFiles,
    approved: Option<&TestFiles>,
) -> Result<PreparedBundle, Verdict> {
    // Blame errors on the tests for now. The worker then runs a self-test to see if this machine is at fault instead.
    let failed = |error: Error| Verdict::TestsFailed(error.to_string());
    let settings = checker.settings.clone().unwrap_or_default();
    let (mut bundle, samples) = read(runner, tests).map_err(failed)?;
    // An image is only pinned to a digest after it was approved, so `pinned_image` needs no further approval.
    let image = if checker.pinned_image.is_empty() { &settings.image } else { &checker.pinned_image };
    if !settings.setup_approved && !settings.image.is_empty() && checker.pinned_image.is_empty() {
        return Err(Verdict::NeedsApproval("the tests name an image, and no administrator has approved it".into()));
    }
    let image = (!image.is_empty()).then(|| ImageRef::name(image)).transpose().map_err(failed)?;
    let system = runner.system_for(&bundle, image.as_ref()).map_err(failed)?;

    let [solution, starter] = SAMPLES.map(|name| Some(samples.path().join(name)).filter(|folder| folder.is_dir()));
    let sample = solution.as_deref().map(Sample::Solution).or(starter.as_deref().map(Sample::Starter));
    if runner.lacks_requirements(&bundle, &system, sample).map_err(failed)? {
        bundle.install_requirements(runner.state()).map_err(failed)?;
    }

    let environment = if !settings.setup_approved {
        let has_setup = runner.pending_setup(&bundle, &system).is_some();
        let is_project = bundle.contract.project().is_some();
        if (has_setup && bundle.plan().requirements) || (is_project && bundle.needs_libraries()) {
            return Err(Verdict::NeedsApproval(
                "the tests' packages must be downloaded, and no administrator has approved that".into(),
            ));
        }
        if has_setup {
            return Err(Verdict::NeedsApproval(
                "the tests have a setup.sh, which runs with network, and no administrator has approved it".into(),
            ));
        }
        runner.environment(&bundle, &system).map_err(failed)?
    } else if let Some(approved) = approved {
        // The instructor has changed the tests since their approval. If the old, approved version fails to build, ask
        // for approval of the new version. The new one might build, but it gets no network access until it is approved.
        let unusable = |error: Error| match runner.self_test() {
            Ok(()) => Verdict::NeedsApproval(format!(
                "the approved tests can't be prepared, so the corrected ones need an approval\n{error}"
            )),
            Err(_) => failed(error),
        };
        let (mut approved, samples) = read(runner, approved).map_err(unusable)?;
        if bundle.plan().requirements && !approved.plan().requirements {
            if !approved.folder().join(REQUIREMENTS_FILE).is_file() {
                return Err(Verdict::NeedsApproval(format!("{REQUIREMENTS_FILE} was added after the approval")));
            }
            approved.install_requirements(runner.state()).map_err(unusable)?;
        }
        let environment = runner.prepare(&approved, &system, &sample_folders(&samples)).map_err(unusable)?;
        match runner.correct(&environment, &approved, &bundle).map_err(failed)? {
            Correction::Ready(environment) => *environment,
            Correction::NeedsApproval(file) => {
                let file = file.display();
                let user = if bundle.setup.is_some() { "setup.sh" } else { "the preparation" };
                return Err(Verdict::NeedsApproval(format!(
                    "{user} may use `{file}`, which changed after its approval"
                )));
            }
        }
    } else {
        runner.prepare(&bundle, &system, &sample_folders(&samples)).map_err(failed)?
    };

    let has_own_list = bundle.expected_tests().is_none();
    let can_be_approved = !settings.setup_approved || approved.is_some();
    Ok(PreparedBundle { bundle, environment, samples, can_be_approved, has_own_list })
}

fn read(runner: &Runner, files: &TestFiles) -> Result<(Bundle, ScratchDir), Error> {
    let samples = runner.state().create_scratch()?;
    if let Some(zip) = &files.samples {
        unpack(zip, samples.path(), runner.state())?;
    }
    Ok((Bundle::read(&files.bundle, runner.state())?, samples))
}

fn sample_folders(samples: &ScratchDir) -> Vec<PathBuf> {
    SAMPLES.iter().map(|name| samples.path().join(name)).filter(|folder| folder.is_dir()).collect()
}

impl PreparedBundle {
    /// Lists the tests, unless the bundle does. Fails if they can't give correct grades.
    pub fn define(&mut self, runner: &Runner, limits: &Limits) -> Result<(), Error> {
        let [solution, starter] = SAMPLES.map(|name| Some(self.samples.path().join(name)).filter(|it| it.is_dir()));
        runner.define_unlisted(&mut self.bundle, &self.environment, (solution.as_deref(), starter.as_deref()), limits)
    }

    /// Returns the folder with the instructor's solution, if there is one.
    pub fn solution(&self) -> Option<PathBuf> {
        Some(self.samples.path().join(SAMPLES[0])).filter(|folder| folder.is_dir())
    }

    /// Tries the tests without any student's work, and returns the problems and notes for the instructor.
    pub fn trial(&self, runner: &Runner, criteria: &[String], limits: &Limits) -> Result<v1::Trial, Error> {
        let [solution, starter] = SAMPLES.map(|name| Some(self.samples.path().join(name)).filter(|it| it.is_dir()));
        let samples: (Option<&Path>, Option<&Path>) = (solution.as_deref(), starter.as_deref());
        let mut findings = runner.try_checker(&self.bundle, &self.environment, samples, criteria, limits)?;
        let needs_approval = findings.needs_preparation && self.can_be_approved;
        if needs_approval {
            let commands = self.bundle.downloads().join("`, `");
            findings.problems = vec![format!("The tests download packages, which needs an approval: `{commands}`")];
        }
        if let Some(project) = self.bundle.contract.project().filter(|_| self.has_own_list) {
            let restored: Vec<&String> = project.restored.iter().collect();
            findings.notes.extend([
                project.describe(),
                format!("These files replace a student's copies: {}.", name_some(&restored)),
            ]);
        }

        let system = self.environment.system();
        findings.notes.insert(0, format!("The tests ran in {system}."));
        Ok(v1::Trial {
            problems: findings.problems,
            notes: findings.notes,
            needs_approval,
            sheet: findings.sheet.join("\n"),
            pinned_image: system.pinned().unwrap_or_default().into(),
            student_files: StudentFiles::of(&self.bundle, solution.as_deref()).required(),
            ..v1::Trial::default()
        })
    }
}
