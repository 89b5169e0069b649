//! Runs one leased check: downloads the files, prepares the environment, and runs the tests in a sandbox.

use std::collections::VecDeque;
use std::path::{Component, Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use lectern_client::{Client, SmallFiles, now_ms, v1};
use lectern_frontend::files::zip_file;
use lectern_frontend::session::Error;
use lectern_frontend::text::languages;
use lectern_proto::{CHECKER_SAMPLES, PUBLIC_TESTS};
use lectern_runner::{Bundle, History, Limits, MAX_WALL_TIME, Outcome, Runner, ScratchDir, Work, compiler_errors};
use tokio::sync::OnceCell;

use super::downloads::{self, Downloads};
use super::preparation::{self, PreparedBundle, TestFiles};
use super::{metadata, report};

const MAX_CACHED_BUNDLES: usize = 16;
/// The time reserved at the end of a lease for reporting the result, in milliseconds.
const REPORT_MARGIN_MS: i64 = 30_000;
/// The part of a lease that is reserved for the trial run and for reporting the result, in milliseconds.
const CHECK_MARGIN_MS: i64 = 90_000;
/// The minimum time for a check, even if its lease seems to end sooner. A lease can seem too short if this machine's
/// clock is ahead.
const MIN_CHECK_TIME: Duration = Duration::from_mins(10);
/// A run that was starved of CPU is only retried if it took less than this many milliseconds.
const MAX_REPEATED_MS: i64 = 6 * 60_000;
/// The file that a submission's text is written to.
const TEXT_FILE: &str = "submission.txt";

/// How a check ended.
#[derive(Debug)]
pub enum Verdict {
    /// The submission was scored. This includes submissions whose program crashed.
    Checked(Box<v1::CheckReport>),
    /// The tests failed, or could not run on this submission. This machine is healthy.
    TestsFailed(String),
    /// A script wrote no result, and its compiler found `errors` in the submitted files.
    NotCompiled { reason: String, errors: String },
    /// The run says too little about the work for a score. Students may see the first line.
    Unreadable(String),
    /// The tests can't run until an administrator approves them.
    NeedsApproval(String),
    /// A trial run ended, with or without problems.
    Tried(Box<v1::Trial>),
    /// This machine failed to run the check.
    RunnerFailed(String),
    /// The check is returned to the cluster without a result, because the runner was stopped or the cluster was
    /// unreachable.
    GivenBack(String),
}

impl Verdict {
    /// All values of the `outcome` metric label.
    pub const OUTCOMES: [&str; 4] = ["checked", "tests_failed", "runner_failed", "given_back"];

    /// Returns this verdict's value for the `outcome` metric label.
    pub fn outcome(&self) -> &'static str {
        let [checked, tests_failed, runner_failed, given_back] = Self::OUTCOMES;
        match self {
            Self::Checked(_) | Self::Tried(_) => checked,
            Self::TestsFailed(_) | Self::NotCompiled { .. } | Self::Unreadable(_) | Self::NeedsApproval(_) => {
                tests_failed
            }
            Self::RunnerFailed(_) => runner_failed,
            Self::GivenBack(_) => given_back,
        }
    }

    /// Returns a one-line summary for the log. It contains nothing from the student's work.
    pub fn summary(&self) -> String {
        let first_line = |reason: &str| reason.lines().next().unwrap_or_default().to_owned();
        match self {
            Self::Checked(report) => format!("checked, {} tests", report.tests.len()),
            Self::Tried(trial) => format!("tried, {} problems", trial.problems.len()),
            Self::TestsFailed(reason) | Self::NeedsApproval(reason) => {
                format!("the tests failed: {}", first_line(reason))
            }
            Self::NotCompiled { .. } => "the submission doesn't compile".into(),
            Self::Unreadable(_) => "the score is withheld".into(),
            Self::RunnerFailed(reason) => format!("this runner failed: {}", first_line(reason)),
            Self::GivenBack(reason) => format!("given back: {}", first_line(reason)),
        }
    }
}

/// A cached bundle, with its key. The `OnceCell` ensures that it is unpacked only once.
type CacheEntry = (Vec<u8>, Arc<OnceCell<Arc<PreparedBundle>>>);

/// Runs leased checks. One worker is shared by all concurrent checks.
pub struct Worker {
    client: Client,
    runner: Arc<Runner>,
    downloads: Downloads,
    /// Prepared bundles, with the most recently used last.
    cache: Mutex<VecDeque<CacheEntry>>,
}

/// Returns the verdict for an error that this machine may have caused. [`Worker::diagnose`] later decides whether the
/// machine is at fault.
fn runner_failure(error: impl std::fmt::Display) -> Verdict {
    Verdict::RunnerFailed(error.to_string())
}

/// Classifies a failed download. Only local errors and digest mismatches count against this machine. The cluster
/// may refuse a download because the lease has expired.
fn classify_download_error(error: Error) -> Verdict {
    match error {
        Error::Io { .. } | Error::LocalFile(_) | Error::Environment(_) | Error::DigestMismatch(_) => {
            runner_failure(error)
        }
        other => Verdict::GivenBack(other.to_string()),
    }
}

impl Worker {
    /// Creates a worker and opens its download cache.
    pub fn new(client: Client, runner: Runner) -> Result<Self, Error> {
        let downloads = Downloads::open(runner.state().path("test-files"))?;
        Ok(Self { client, runner: Arc::new(runner), downloads, cache: Mutex::default() })
    }

    /// Deletes downloads that have been unused for a day. The serve loop calls this even when there is no work.
    pub fn clean(&self) {
        self.downloads.clean();
    }

    /// Returns the client, which is signed in to the runner's account.
    pub fn client(&self) -> &Client {
        &self.client
    }

    /// Checks the leased submission.
    pub async fn check(&self, lease: &v1::CheckLease) -> Verdict {
        if lease.trial {
            let mut verdict = self.trial(&lease.checker.clone().unwrap_or_default()).await;
            if let Verdict::Tried(trial) = &mut verdict {
                trial.starter_passes = self.try_starter(lease).await.ok();
            }
            return verdict;
        }
        match self.try_check(lease).await {
            Err(Verdict::RunnerFailed(error)) => {
                self.diagnose(format!("the tests can't run on this submission\n{error}")).await
            }
            // The tests may be fine, since unpacking can also fail because the machine is faulty.
            Err(Verdict::TestsFailed(error)) => self.diagnose(error).await,
            Ok(verdict) | Err(verdict) => verdict,
        }
    }

    /// Runs the self-test to decide whether the machine caused an error.
    ///
    /// The error alone doesn't show the cause, because submissions and checkers can provoke almost any error. If the
    /// machine is faulty, the verdict contains the self-test's error, which doesn't mention any user's files.
    async fn diagnose(&self, error: String) -> Verdict {
        self.fault().await.map_or(Verdict::TestsFailed(error), Verdict::RunnerFailed)
    }

    /// Runs the self-test, and returns what is wrong with this machine.
    pub async fn fault(&self) -> Option<String> {
        let runner = Arc::clone(&self.runner);
        match tokio::task::spawn_blocking(move || runner.self_test()).await {
            Ok(tested) => tested.and_then(|()| self.downloads.self_test()).err().map(|fault| fault.to_string()),
            Err(panic) => Some(panic.to_string()),
        }
    }

    async fn try_check(&self, lease: &v1::CheckLease) -> Result<Verdict, Verdict> {
        let checker = lease.checker.clone().unwrap_or_default();
        let prepared = self.get_or_prepare(&checker).await?;
        let work = self.download_submission(lease).await?;
        let settings = checker.settings.unwrap_or_default();
        let history = if settings.history { Some(self.download_history(lease).await?) } else { None };
        let limits = limits(settings.limits.unwrap_or_default());
        let (runner, ends_at_ms, total) = (Arc::clone(&self.runner), lease.ends_at_ms, checker.total);
        let metadata = metadata::to_gradescope(lease, prepared.bundle.mentions_metadata);
        let lease_time = Duration::from_millis(u64::try_from(ends_at_ms - now_ms() - CHECK_MARGIN_MS).unwrap_or(0));
        let timeout = lease_time.clamp(MIN_CHECK_TIME, MAX_WALL_TIME);
        let wants_traces = lease.wants_traces;
        let verdict = tokio::task::spawn_blocking(move || {
            let history = history.as_ref().map(|(commit, packs)| History { commit, packs: packs.path() });
            let solution = prepared.solution();
            let work = Work {
                folder: work.path(),
                metadata: metadata.as_deref(),
                total,
                history,
                timeout,
                solution: solution.as_deref(),
            };
            let check = || runner.check(&prepared.bundle, &prepared.environment, &work, &limits);
            let began = Instant::now();
            let began_ms = now_ms();
            let first = check()?;
            // Retry once if a busy machine may have caused a timeout. Assume that the retry takes as long as the first
            // run, and skip the retry if it would outlast the lease.
            let is_time_left =
                2 * now_ms() - began_ms + REPORT_MARGIN_MS < ends_at_ms && now_ms() - began_ms < MAX_REPEATED_MS;
            let was_starved = matches!(&first, Outcome::Checked(report) if report.was_starved);
            if was_starved {
                tracing::warn!("a test run timed out while it was starved of CPU; lower `jobs`, or free this machine");
            }
            let outcome = if was_starved && is_time_left { check()? } else { first };
            let mut outcome =
                runner.require_evidence(outcome, &prepared.bundle, &prepared.environment, &work, &limits, began)?;
            if wants_traces {
                runner.add_traces(&mut outcome, &prepared.bundle, &prepared.environment, &work, &limits);
            }
            Ok::<_, Error>(to_verdict(outcome, &prepared.bundle, work.folder))
        });
        verdict.await.map_err(runner_failure)?.map_err(runner_failure)
    }

    /// Returns a checker's prepared bundle from the cache. On a cache miss, downloads the bundle and builds its
    /// environment.
    async fn get_or_prepare(&self, checker: &v1::Checker) -> Result<Arc<PreparedBundle>, Verdict> {
        let key = preparation::cache_key(checker);
        let cell = {
            let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
            let at = cache.iter().position(|(entry_key, _)| *entry_key == key);
            let (_, cell) = at.and_then(|at| cache.remove(at)).unwrap_or_default();
            cache.push_back((key, Arc::clone(&cell)));
            let excess = cache.len().saturating_sub(MAX_CACHED_BUNDLES);
            cache.drain(..excess);
            cell
        };
        cell.get_or_try_init(|| self.prepare(checker)).await.cloned()
    }

    async fn prepare(&self, checker: &v1::Checker) -> Result<Arc<PreparedBundle>, Verdict> {
        let mut prepared = self.build(checker).await?;
        let runner = Arc::clone(&self.runner);
        let limits = limits_of(checker);
        let defined =
            tokio::task::spawn_blocking(move || prepared.define(&runner, &limits).map(|()| Arc::new(prepared)));
        defined.await.map_err(runner_failure)?.map_err(|error| Verdict::TestsFailed(error.to_string()))
    }

    /// Downloads a checker's tests, and builds their environment.
    async fn build(&self, checker: &v1::Checker) -> Result<PreparedBundle, Verdict> {
        let assignment = format!("{}/{}", checker.course_slug, checker.assignment_slug);
        tracing::info!("{assignment}: preparing version {} of the tests", checker.version);
        let tests = self.download_tests(&checker.files, checker.samples.as_ref()).await?;
        let mut files = checker.approved_files.clone();
        let samples = files.iter().find(|file| file.name == CHECKER_SAMPLES).cloned();
        files.retain(|file| file.name != CHECKER_SAMPLES && file.name != PUBLIC_TESTS);
        let approved = if files.is_empty() { None } else { Some(self.download_tests(&files, samples.as_ref()).await?) };
        let (runner, checker) = (Arc::clone(&self.runner), checker.clone());
        let prepared =
            tokio::task::spawn_blocking(move || preparation::build(&runner, &checker, &tests, approved.as_ref()));
        prepared.await.map_err(runner_failure)?
    }

    /// Downloads a bundle and its samples.
    async fn download_tests(&self, files: &[v1::FileRef], samples: Option<&v1::FileRef>) -> Result<TestFiles, Verdict> {
        let samples = match samples {
            Some(zip) => Some(self.downloads.get(&self.client, zip).await.map_err(classify_download_error)?),
            None => None,
        };
        Ok(match files {
            [zip] if zip_file::is_zip(&zip.name) => {
                let bundle = self.downloads.get(&self.client, zip).await.map_err(classify_download_error)?;
                TestFiles { bundle, samples, folder: None }
            }
            files => {
                let folder = self.download_files(files, None).await?;
                TestFiles { bundle: folder.path().into(), samples, folder: Some(folder) }
            }
        })
    }

    /// Tries a new checker, and returns the findings for its instructor.
    async fn trial(&self, checker: &v1::Checker) -> Verdict {
        let limits = limits_of(checker);
        let criteria = checker.settings.iter().flat_map(|settings| &settings.criteria);
        let patterns: Vec<String> = criteria.flat_map(|criterion| criterion.tests.clone()).collect();

        let tried = match self.get_or_prepare(checker).await {
            Ok(prepared) => {
                let runner = Arc::clone(&self.runner);
                let tried = tokio::task::spawn_blocking(move || prepared.trial(&runner, &patterns, &limits)).await;
                tried.map_err(runner_failure).and_then(|tried| tried.map_err(runner_failure))
            }
            Err(verdict) => Err(verdict),
        };
        let (problem, needs_approval) = match tried {
            Ok(trial) => return Verdict::Tried(Box::new(trial)),
            Err(Verdict::NeedsApproval(reason)) => (reason, true),
            Err(Verdict::RunnerFailed(error) | Verdict::TestsFailed(error)) => match self.diagnose(error).await {
                Verdict::TestsFailed(error) => (error, false),
                fault => return fault,
            },
            Err(other) => return other,
        };
        Verdict::Tried(Box::new(v1::Trial { problems: vec![problem], needs_approval, ..v1::Trial::default() }))
    }

    /// Returns true if the attachments in a trial's lease pass every test.
    async fn try_starter(&self, lease: &v1::CheckLease) -> Result<bool, Verdict> {
        let is_work = |name: &str| {
            languages::of(name).is_some_and(|it| it.kind != languages::Kind::Data)
                || zip_file::is_zip(name)
                || name.to_lowercase().ends_with(".ipynb")
        };
        if !lease.files.iter().any(|file| is_work(&file.name)) {
            return Ok(false);
        }

        // A project without a solution isn't prepared if its own files pass.
        let checker = lease.checker.clone().unwrap_or_default();
        let prepared = match self.cached(&checker) {
            Some(prepared) => prepared,
            None => Arc::new(self.build(&checker).await?),
        };

        let work = self.download_submission(lease).await?;
        let zips: Vec<String> =
            lease.files.iter().map(|it| it.name.clone()).filter(|it| zip_file::is_zip(it)).collect();
        let runner = Arc::clone(&self.runner);
        let passes = tokio::task::spawn_blocking(move || {
            // The student app unpacks these too.
            for zip in zips.iter().filter(|name| !name.contains('/')) {
                let _ = zip_file::unpack(&work.path().join(zip), work.path(), false);
            }
            runner.passes_all(&prepared.bundle, &prepared.environment, work.path(), &limits_of(&checker))
        });
        passes.await.map_err(runner_failure)?.map_err(runner_failure)
    }

    /// Returns a checker's prepared bundle if it is in the cache.
    fn cached(&self, checker: &v1::Checker) -> Option<Arc<PreparedBundle>> {
        let key = preparation::cache_key(checker);
        let cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        cache.iter().find(|(entry_key, _)| *entry_key == key)?.1.get().cloned()
    }

    /// Downloads a submission into a scratch folder. Submitted text is written to a file, since Gradescope checkers
    /// expect files.
    async fn download_submission(&self, lease: &v1::CheckLease) -> Result<ScratchDir, Verdict> {
        let uncached = self.runner.state().create_scratch().map_err(runner_failure)?;
        let folder = self.download_files(&lease.files, Some(&uncached.path().join("download"))).await?;
        if !lease.text.is_empty() && !folder.path().join(TEXT_FILE).exists() {
            self.runner
                .state()
                .write(&folder.path().join(TEXT_FILE), lease.text.as_bytes(), false)
                .map_err(runner_failure)?;
        }
        Ok(folder)
    }

    /// Downloads a submission's packs into a scratch folder, and returns them with the commit. Both are empty if the
    /// submission has no history.
    async fn download_history(&self, lease: &v1::CheckLease) -> Result<(String, ScratchDir), Verdict> {
        let v1::GitHistory { commit, mut packs, .. } = lease.history.clone().unwrap_or_default();
        for (index, pack) in packs.iter_mut().enumerate() {
            pack.name = format!("{index:04}.pack");
        }
        let uncached = self.runner.state().create_scratch().map_err(runner_failure)?;
        Ok((commit, self.download_files(&packs, Some(&uncached.path().join("download"))).await?))
    }

    /// Downloads files into a scratch folder, keeping their names. If `temporary` is `None`, they go through the cache.
    /// Otherwise small files arrive together, and each large one is first downloaded to `temporary`.
    async fn download_files(&self, files: &[v1::FileRef], temporary: Option<&Path>) -> Result<ScratchDir, Verdict> {
        let state = self.runner.state();
        let folder = state.create_scratch().map_err(runner_failure)?;
        let mut small_files = SmallFiles::new(&self.client, if temporary.is_some() { files } else { &[] });
        for file in files {
            let Some(name) = safe_relative_path(&file.name) else {
                return Err(Verdict::TestsFailed(format!("`{}` is no path within a folder", file.name)));
            };
            let content = if let Some(content) = small_files.get(file).await {
                content
            } else {
                let downloaded = match temporary {
                    Some(path) => downloads::fetch(&self.client, file, path).await.map(|()| path.to_owned()),
                    None => self.downloads.get(&self.client, file).await,
                };
                std::fs::read(downloaded.map_err(classify_download_error)?).map_err(runner_failure)?
            };
            let path = folder.path().join(name);
            if let Some(parent) = path.parent() {
                state.create_folder(parent).map_err(runner_failure)?;
            }
            // Old submissions and those from Windows have no file modes, so a shebang also makes a file executable.
            state.write(&path, &content, file.executable || content.starts_with(b"#!")).map_err(runner_failure)?;
        }
        Ok(folder)
    }
}

/// Returns the verdict on the submission in `folder`.
fn to_verdict(outcome: Outcome, bundle: &Bundle, folder: &Path) -> Verdict {
    let errors = compiler_errors(&outcome, bundle, folder);
    match outcome {
        Outcome::Checked(report) => {
            Verdict::Checked(Box::new(report::to_proto_report(report, bundle.protection.is_enforced())))
        }
        Outcome::Unreadable { reason, output } => Verdict::Unreadable(format!("{reason}\n{output}")),
        Outcome::Failed { reason, output } => {
            let reason = format!("{reason}\n{}", output.trim());
            if errors.is_empty() { Verdict::TestsFailed(reason) } else { Verdict::NotCompiled { reason, errors } }
        }
    }
}

/// Converts a file name to a relative path. Returns `None` if the path is empty or could escape its folder.
fn safe_relative_path(name: &str) -> Option<PathBuf> {
    let path = Path::new(name);
    let is_inside = !name.is_empty() && path.components().all(|part| matches!(part, Component::Normal(_)));
    is_inside.then(|| path.to_owned())
}

fn limits_of(checker: &v1::Checker) -> Limits {
    limits(checker.settings.as_ref().and_then(|settings| settings.limits).unwrap_or_default())
}

/// Converts a checker's configured limits, using the default for any limit that is 0.
pub fn limits(configured: v1::CheckLimits) -> Limits {
    let default = Limits::default();
    let seconds = |configured: u32, default| {
        if configured == 0 { default } else { Duration::from_secs(configured.into()).min(MAX_WALL_TIME) }
    };
    Limits {
        cpu: seconds(configured.cpu_seconds, default.cpu),
        wall: seconds(configured.wall_seconds, default.wall),
        memory: if configured.memory_mib == 0 { default.memory } else { u64::from(configured.memory_mib) << 20 },
        processes: if configured.processes == 0 { default.processes } else { configured.processes.into() },
        ..default
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_paths_outside_folder() {
        assert_eq!(safe_relative_path("src/a.py"), Some("src/a.py".into()));
        for name in ["", "/etc/passwd", "../a", "a/../../b"] {
            assert_eq!(safe_relative_path(name), None, "{name}");
        }
    }

    #[test]
    fn unset_limits_use_defaults() {
        assert_eq!(limits(v1::CheckLimits::default()), Limits::default());
        let configured = v1::CheckLimits { cpu_seconds: 5, wall_seconds: 100_000, memory_mib: 64, processes: 9 };
        let limits = limits(configured);
        assert_eq!((limits.cpu, limits.wall), (Duration::from_secs(5), MAX_WALL_TIME));
        assert_eq!((limits.memory, limits.processes), (64 << 20, 9));
    }
}
