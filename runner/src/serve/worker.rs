//! One check from its lease to its verdict: files, environment, sandbox.

use std::collections::VecDeque;
use std::path::{Component, Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use lectern_cli::{Error, packed};
use lectern_client::{Client, now_ms, v1};
use lectern_runner::{Bundle, Environment, LONGEST, Limits, Outcome, Reached, Runner, Scratch, Work};
use tokio::sync::OnceCell;

use super::downloads::{self, Downloads};
use super::report;

/// Tests that stay unpacked.
const KEPT: usize = 16;
/// The end of a lease that is left for the report, in milliseconds.
const REPORT_MS: i64 = 30_000;
/// The file with the text of a submission that has no files.
const TEXT: &str = "submission.txt";

/// The end of a check.
#[derive(Debug)]
pub enum Verdict {
    /// The work has a result, even if its program crashed.
    Checked(Box<v1::CheckReport>),
    /// The tests failed, or could not run on this submission. This machine is healthy.
    Broken(String),
    /// This machine failed.
    Trouble(String),
    /// Nothing was found out, and nobody is to blame: the runner was stopped, or the cluster was away.
    GivenBack(String),
}

impl Verdict {
    /// All outcomes, as metrics name them.
    pub const OUTCOMES: [&str; 4] = ["checked", "tests_failed", "runner_failed", "given_back"];

    /// Returns the name for metrics.
    pub fn outcome(&self) -> &'static str {
        let [checked, broken, trouble, given_back] = Self::OUTCOMES;
        match self {
            Self::Checked(_) => checked,
            Self::Broken(_) => broken,
            Self::Trouble(_) => trouble,
            Self::GivenBack(_) => given_back,
        }
    }

    /// Describes it for the log, without anything of the work.
    pub fn words(&self) -> String {
        let first = |reason: &str| reason.lines().next().unwrap_or_default().to_owned();
        match self {
            Self::Checked(report) => format!("checked, {} tests", report.tests.len()),
            Self::Broken(reason) => format!("the tests failed: {}", first(reason)),
            Self::Trouble(reason) => format!("this runner failed: {}", first(reason)),
            Self::GivenBack(reason) => format!("given back: {}", first(reason)),
        }
    }
}

/// Tests that can be run.
struct Ready {
    bundle: Bundle,
    environment: Environment,
}

/// Tests by the digests of their files, each unpacked once.
type Known = (Vec<u8>, Arc<OnceCell<Arc<Ready>>>);

/// Everything that checks share.
pub struct Worker {
    client: Client,
    runner: Arc<Runner>,
    downloads: Downloads,
    /// The latest are at the end.
    known: Mutex<VecDeque<Known>>,
}

/// Returns the verdict for an error that this machine may have caused. [`Worker::diagnose`] finds out.
fn trouble(error: impl std::fmt::Display) -> Verdict {
    Verdict::Trouble(error.to_string())
}

/// Tells what a failed download means. The cluster refuses files whose lease has ended.
fn not_fetched(error: Error) -> Verdict {
    match error {
        Error::Io { .. } | Error::LocalFile { .. } | Error::DigestMismatch { .. } => trouble(error),
        other => Verdict::GivenBack(other.to_string()),
    }
}

impl Worker {
    /// Makes a worker for a runner.
    pub fn new(client: Client, runner: Runner) -> Result<Self, Error> {
        let downloads = Downloads::open(runner.state().path("test-files"))?;
        Ok(Self { client, runner: Arc::new(runner), downloads, known: Mutex::default() })
    }

    /// Deletes files that were not used for a day, also while there is no work.
    pub fn clean(&self) {
        self.downloads.clean();
    }

    /// Returns the client of the runner's account.
    pub fn client(&self) -> &Client {
        &self.client
    }

    /// Checks a submission.
    pub async fn check(&self, lease: &v1::CheckLease) -> Verdict {
        match self.outcome(lease).await {
            Err(Verdict::Trouble(error)) => {
                self.diagnose(format!("the tests can't run on this submission\n{error}")).await
            }
            // A faulty machine also makes good tests fail to unpack.
            Err(Verdict::Broken(error)) => self.diagnose(error).await,
            Ok(verdict) | Err(verdict) => verdict,
        }
    }

    /// Decides whether the machine caused an error, by running the self-test.
    ///
    /// The error itself can't tell, because submissions and checkers can provoke almost any error. If the machine is
    /// faulty, the verdict has the self-test's error, which names nobody's files.
    async fn diagnose(&self, error: String) -> Verdict {
        let runner = Arc::clone(&self.runner);
        let tested = tokio::task::spawn_blocking(move || runner.self_test()).await;
        match tested.map(|tested| tested.and_then(|()| self.downloads.self_test())) {
            Ok(Ok(())) => Verdict::Broken(error),
            Ok(Err(fault)) => trouble(fault),
            Err(panic) => trouble(panic),
        }
    }

    async fn outcome(&self, lease: &v1::CheckLease) -> Result<Verdict, Verdict> {
        let checker = lease.checker.clone().unwrap_or_default();
        let ready = self.ready(&checker).await?;
        let work = self.work(lease).await?;
        let limits = limits(checker.settings.unwrap_or_default().limits.unwrap_or_default());
        let (runner, ends_at_ms, total) = (Arc::clone(&self.runner), lease.ends_at_ms, checker.total);
        let outcome = tokio::task::spawn_blocking(move || {
            let work = Work { total, ..Work::of(work.path()) };
            let check = || runner.check(&ready.bundle, &ready.environment, &work, &limits);
            let began_ms = now_ms();
            let first = check()?;
            // The machine may have been busy. A second run takes as long, and nobody takes its result after the lease.
            let is_time_left = 2 * now_ms() - began_ms + REPORT_MS < ends_at_ms;
            let outcome = if was_slow(&first) && is_time_left { check()? } else { first };
            Ok::<_, Error>((outcome, ready.bundle.is_protected))
        });
        match outcome.await.map_err(trouble)?.map_err(trouble)? {
            (Outcome::Checked(report), protected) => Ok(Verdict::Checked(Box::new(report::written(report, protected)))),
            (Outcome::Failed { reason, output }, _) => Ok(Verdict::Broken(format!("{reason}\n{}", output.trim()))),
        }
    }

    /// Returns the tests of a checker, ready to run. The first time they are downloaded, and their environment is made.
    async fn ready(&self, checker: &v1::Checker) -> Result<Arc<Ready>, Verdict> {
        let key: Vec<u8> = checker.files.iter().flat_map(|file| file.name.bytes().chain(file.digest.clone())).collect();
        let cell = {
            let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
            let at = known.iter().position(|(of, _)| *of == key);
            let (_, cell) = at.and_then(|at| known.remove(at)).unwrap_or_default();
            known.push_back((key, Arc::clone(&cell)));
            let least = known.len().saturating_sub(KEPT);
            known.drain(..least);
            cell
        };
        cell.get_or_try_init(|| self.prepare(checker)).await.cloned()
    }

    async fn prepare(&self, checker: &v1::Checker) -> Result<Arc<Ready>, Verdict> {
        let place = format!("{}/{}", checker.course_slug, checker.assignment_slug);
        tracing::info!("{place}: preparing version {} of the tests", checker.version);
        let (files, zip) = match &checker.files[..] {
            [zip] if packed::is_one(&zip.name) => {
                (None, Some(self.downloads.get(&self.client, zip).await.map_err(not_fetched)?))
            }
            files => (Some(self.folder(files, None).await?), None),
        };
        let is_approved = checker.settings.as_ref().is_some_and(|settings| settings.setup_approved);
        let runner = Arc::clone(&self.runner);
        let prepared = tokio::task::spawn_blocking(move || {
            let path = zip.as_deref().or(files.as_ref().map(Scratch::path)).unwrap_or(Path::new(""));
            let bundle = Bundle::read(path, runner.state()).map_err(|error| Verdict::Broken(error.to_string()))?;
            let needs_setup = runner.unapproved(&bundle).is_some();
            if needs_setup && !is_approved {
                return Err(Verdict::Broken(
                    "the tests have a setup.sh, which runs with network, and no administrator has approved it".into(),
                ));
            }
            // A setup.sh that fails is a part of the tests.
            let failed = |error: Error| if needs_setup { Verdict::Broken(error.to_string()) } else { trouble(error) };
            let environment = runner.environment(&bundle).map_err(failed)?;
            Ok(Arc::new(Ready { bundle, environment }))
        });
        prepared.await.map_err(trouble)?
    }

    /// Puts a submission into a folder. A text is a file, as Gradescope would have it.
    async fn work(&self, lease: &v1::CheckLease) -> Result<Scratch, Verdict> {
        let uncached = self.runner.state().scratch().map_err(trouble)?;
        let folder = self.folder(&lease.files, Some(&uncached.path().join("download"))).await?;
        if !lease.text.is_empty() && !folder.path().join(TEXT).exists() {
            self.runner.state().write(&folder.path().join(TEXT), lease.text.as_bytes(), false).map_err(trouble)?;
        }
        Ok(folder)
    }

    /// Downloads files into a folder, under their own names. They pass through `temporary`, or else through the cache.
    async fn folder(&self, files: &[v1::FileRef], temporary: Option<&Path>) -> Result<Scratch, Verdict> {
        let state = self.runner.state();
        let folder = state.scratch().map_err(trouble)?;
        for file in files {
            let Some(name) = within(&file.name) else {
                return Err(Verdict::Broken(format!("`{}` is no path within a folder", file.name)));
            };
            let downloaded = match temporary {
                Some(path) => downloads::fetch(&self.client, file, path).await.map(|()| path.to_owned()),
                None => self.downloads.get(&self.client, file).await,
            };
            let content = std::fs::read(downloaded.map_err(not_fetched)?).map_err(trouble)?;
            let path = folder.path().join(name);
            if let Some(above) = path.parent() {
                state.folder(above).map_err(trouble)?;
            }
            // The cluster keeps no permissions.
            state.write(&path, &content, content.starts_with(b"#!")).map_err(trouble)?;
        }
        Ok(folder)
    }
}

/// Returns a name as a path that stays in its folder.
fn within(name: &str) -> Option<PathBuf> {
    let path = Path::new(name);
    let is_inside = !name.is_empty() && path.components().all(|part| matches!(part, Component::Normal(_)));
    is_inside.then(|| path.to_owned())
}

/// Tells whether the clock alone has ended a run.
fn was_slow(outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Checked(report) if matches!(report.reached, Some(Reached::Wall(_))))
}

/// Returns the limits of a checker. Those that it does not set are the usual ones.
fn limits(set: v1::CheckLimits) -> Limits {
    let usual = Limits::default();
    let seconds = |set: u32, usual| if set == 0 { usual } else { Duration::from_secs(set.into()).min(LONGEST) };
    Limits {
        cpu: seconds(set.cpu_seconds, usual.cpu),
        wall: seconds(set.wall_seconds, usual.wall),
        memory: if set.memory_mib == 0 { usual.memory } else { u64::from(set.memory_mib) << 20 },
        processes: if set.processes == 0 { usual.processes } else { set.processes.into() },
        ..usual
    }
}

#[cfg(test)]
mod tests {
    use lectern_runner::Report;

    use super::*;

    #[test]
    fn names_stay_in_their_folder() {
        assert_eq!(within("src/a.py"), Some("src/a.py".into()));
        for name in ["", "/etc/passwd", "../a", "a/../../b"] {
            assert_eq!(within(name), None, "{name}");
        }
    }

    #[test]
    fn limits_that_are_not_set_are_the_usual_ones() {
        assert_eq!(limits(v1::CheckLimits::default()), Limits::default());
        let set = v1::CheckLimits { cpu_seconds: 5, wall_seconds: 100_000, memory_mib: 64, processes: 9 };
        let limits = limits(set);
        assert_eq!((limits.cpu, limits.wall), (Duration::from_secs(5), LONGEST));
        assert_eq!((limits.memory, limits.processes), (64 << 20, 9));
    }

    #[test]
    fn only_a_run_that_the_clock_has_ended_is_repeated() {
        let ended_by = |reached| Outcome::Checked(Report { reached, ..Report::default() });
        assert!(was_slow(&ended_by(Some(Reached::Wall(LONGEST)))));
        for reached in [None, Some(Reached::Cpu(LONGEST)), Some(Reached::Memory)] {
            assert!(!was_slow(&ended_by(reached)));
        }
    }
}
