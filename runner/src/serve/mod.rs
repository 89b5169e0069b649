//! `lectern-runner serve`: checks the work of a cluster's courses, several at once.
//!
//! ```text
//! cluster ── lease ──► worker: download, environment, Runner::check ──► report ──► cluster
//!                        │
//!                        └──► health: three failures of this machine in a row, and it pauses
//! ```
//!
//! A failure counts against this machine only if its self-test fails too. What it has leased when it is
//! killed, another runner gets when the lease ends, or when this program starts again.

mod config;
mod connect;
mod downloads;
mod health;
mod metrics;
mod processes;
mod report;
mod worker;

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lectern_cli::{Error, Result};
use lectern_client::{Client, new_key, v1};
use lectern_metrics::supervisor::{self, Phase};
use lectern_runner::Runner;
use tokio::sync::watch;
use tokio::task::JoinSet;

pub use config::{Config, default_path};
pub use connect::connect;
use health::Health;
use processes::Processes;
pub use report::written;
use worker::{Verdict, Worker};

/// The time that checks have to end when the program is told to stop. With the last call it is less than service managers
/// wait before they kill.
const GRACE: Duration = Duration::from_secs(45);
/// The pause after the cluster could not be asked.
const AWAY: Duration = Duration::from_secs(5);
/// The cluster hears this often of a runner that has no room for more work.
const REMIND: Duration = Duration::from_secs(30);
/// The bounds of the pause that the cluster asks for when there is no work.
const PAUSES: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(30));

/// Checks work until `shutdown` is done.
pub async fn serve(config: &Config, runner: Runner, shutdown: impl Future<Output = ()>) -> Result<()> {
    let client = config.client()?;
    if let Some(address) = config.metrics_listen {
        metrics::serve(address).await?;
    }
    let jobs = config.jobs();
    let mut shutdown = std::pin::pin!(shutdown);
    tokio::select! {
        signed_in = sign_in(&client) => signed_in?,
        () = &mut shutdown => return Ok(()),
    }
    tracing::info!("this runner checks up to {jobs} submissions at once");
    tell(Phase::Ready);
    let processes = Processes::open(&runner.state().path("processes"))?;
    let worker = Worker::new(client, runner)?;
    let mut service = Service {
        worker: Arc::new(worker),
        processes,
        unanswered: None,
        jobs,
        health: Health::default(),
        pause_reason: None,
        running: JoinSet::new(),
        hurry: watch::Sender::new(false),
    };
    let ended = loop {
        let pause = match service.lease().await {
            Ok(pause) => pause,
            // During an upgrade the cluster knows no checks yet.
            Err(error) if error.is_transient() || error.is_refused_for("WRONG_STATE") => {
                tracing::warn!("the cluster cannot be asked for work: {error}");
                AWAY
            }
            Err(error) => break Err(error),
        };
        tokio::select! {
            Some(ended) = service.running.join_next() => service.ended(ended.ok()),
            () = tokio::time::sleep(pause) => {}
            () = &mut shutdown => break Ok(()),
        }
    };
    tell(Phase::Stopping);
    service.stop().await;
    ended
}

/// Waits until the cluster knows this account as a runner's.
async fn sign_in(client: &Client) -> Result<()> {
    loop {
        match client.call(v1::WhoAmIRequest {}).await {
            Ok(who) => {
                let user = who.user.unwrap_or_default();
                if !user.rights.unwrap_or_default().runner {
                    return Err(Error::usage(format!(
                        "{} is no account of a runner; create one: lectern-instructor account create NAME --name \
                         Runner --runner",
                        user.username
                    )));
                }
                let days = (who.token_expires_at_ms - who.now_ms) / (24 * 60 * 60 * 1000);
                tracing::info!("signed in as {}, for {days} more days", user.username);
                return Ok(());
            }
            Err(error) if error.is_transient() => {
                tracing::warn!("the cluster does not answer: {error}");
                tell(Phase::Waiting("the cluster does not answer"));
                tokio::time::sleep(AWAY).await;
            }
            Err(error) => return Err(error),
        }
    }
}

fn tell(phase: Phase<'_>) {
    if let Err(error) = supervisor::tell(phase) {
        tracing::warn!("the service manager was not told that this runner is {phase:?}: {error}");
    }
}

/// A runner at work.
struct Service {
    worker: Arc<Worker>,
    processes: Processes,
    /// A request for work that got no answer, with its key. It may have leased checks, so it is repeated.
    unanswered: Option<(String, v1::LeaseChecksRequest)>,
    jobs: usize,
    health: Health,
    /// The fault that began the current pause.
    pause_reason: Option<String>,
    /// The checks under way, each with its id and the problem of this machine, if it had one.
    running: JoinSet<(String, Option<String>)>,
    /// Whether checks are to be given back.
    hurry: watch::Sender<bool>,
}

impl Service {
    /// Asks for as much work as there is room for, and begins it. Returns the time until the next question.
    async fn lease(&mut self) -> Result<Duration> {
        self.worker.clean();
        if let Some(remaining) = self.health.pause(Instant::now()) {
            self.report_pause(remaining).await;
            return Ok(self.health.pause(Instant::now()).unwrap_or_default().min(REMIND));
        }
        if self.pause_reason.take().is_some() {
            metrics::paused(false);
            tracing::info!("the pause is over, and this runner tries one check");
            tell(Phase::Ready);
        }
        let free = self.health.most(self.jobs).saturating_sub(self.running.len());
        let most = u32::try_from(free).unwrap_or(u32::MAX);
        let (key, request) = self.unanswered.take().unwrap_or_else(|| {
            let (process, ended) = (self.processes.own.clone(), self.processes.ended());
            (new_key(), v1::LeaseChecksRequest { process, most, ended, pause: None })
        });
        let answer = self.worker.client().call_with_key(&key, request.clone()).await;
        if answer.as_ref().is_err_and(Error::is_transient) {
            self.unanswered = Some((key, request));
        }
        let answer = answer?;
        self.processes.forget_ended();
        for lease in answer.leases {
            let (worker, hurry) = (Arc::clone(&self.worker), self.hurry.subscribe());
            self.running.spawn(check(worker, lease, hurry));
        }
        let asked = Duration::from_millis(answer.wait_ms.into()).clamp(PAUSES.0, PAUSES.1);
        Ok(if free == 0 { REMIND } else { asked })
    }

    /// Tells the cluster about the pause, so that the staff see it.
    async fn report_pause(&self, remaining: Duration) {
        let pause = v1::RunnerPause {
            reason: self.pause_reason.clone().unwrap_or_default(),
            remaining_ms: u32::try_from(remaining.as_millis()).unwrap_or(u32::MAX),
        };
        let process = self.processes.own.clone();
        let request = v1::LeaseChecksRequest { process, most: 0, ended: Vec::new(), pause: Some(pause) };
        if let Err(error) = self.worker.client().call_with_key(&new_key(), request).await {
            tracing::warn!("the pause was not reported: {error}");
        }
    }

    /// Takes note of a check that has ended.
    fn ended(&mut self, ended: Option<(String, Option<String>)>) {
        // A task that panicked is a failure of this program.
        let (check, trouble) = ended.unwrap_or_else(|| (new_key(), Some("a check ended in a panic".into())));
        let Some(pause) = self.health.note(check, trouble.as_deref(), Instant::now()) else { return };
        metrics::paused(true);
        let reason = trouble.unwrap_or_default();
        tracing::error!(
            "this runner has failed three times in a row, and pauses for {} minutes: {reason}. `lectern-runner check` \
             says what the machine lacks",
            pause.as_secs() / 60
        );
        let summary = reason.lines().next().unwrap_or_default();
        tell(Phase::Waiting(&format!("paused after three failures: {summary}")));
        self.pause_reason = Some(summary.to_owned());
    }

    /// Lets checks end for a while, and gives back the others.
    async fn stop(mut self) {
        if tokio::time::timeout(GRACE, self.all_ended()).await.is_err() {
            tracing::info!("{} checks are given back", self.running.len());
            self.hurry.send_replace(true);
            // Each of them tells the cluster, if it answers.
            let _ = tokio::time::timeout(AWAY, self.all_ended()).await;
        }
    }

    async fn all_ended(&mut self) {
        while self.running.join_next().await.is_some() {}
    }
}

/// Checks one submission and reports it. Returns its id, and the problem of this machine.
async fn check(
    worker: Arc<Worker>,
    lease: v1::CheckLease,
    mut hurry: watch::Receiver<bool>,
) -> (String, Option<String>) {
    let began = Instant::now();
    let running = metrics::Running::begin();
    let verdict = tokio::select! {
        verdict = worker.check(&lease) => verdict,
        _ = hurry.wait_for(|hurry| *hurry) => Verdict::GivenBack("the runner was stopped".into()),
    };
    drop(running);
    metrics::count(&verdict, began.elapsed());
    let checker = lease.checker.as_ref();
    let place = checker.map(|it| format!("{}/{}", it.course_slug, it.assignment_slug)).unwrap_or_default();
    tracing::info!("{place}: {} after {:.1} s", verdict.words(), began.elapsed().as_secs_f64());
    report::send(worker.client(), &lease, &verdict).await;
    let trouble = if let Verdict::Trouble(reason) = verdict { Some(reason) } else { None };
    (lease.check_id, trouble)
}

/// Runs a service on threads of its own, and returns when it has ended. Programs that still run in sandboxes end with
/// this process.
pub fn run(config: &Path, jobs: Option<usize>, runner: impl FnOnce(&Config) -> Result<Runner>) -> Result<()> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut config = Config::load(config)?;
    config.jobs = jobs.or(config.jobs);
    let filter = tracing_subscriber::EnvFilter::try_from_env("LECTERN_LOG")
        .unwrap_or_else(|_| tracing_subscriber::EnvFilter::new(&config.log));
    tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr).with_ansi(false).init();
    let runner = runner(&config)?;
    let trouble = |error| Error::usage(format!("the program cannot start: {error}"));
    let runtime = tokio::runtime::Runtime::new().map_err(trouble)?;
    let ended = runtime.block_on(async {
        let (mut terminate, mut interrupt) =
            (signal(SignalKind::terminate()).map_err(trouble)?, signal(SignalKind::interrupt()).map_err(trouble)?);
        let shutdown = async move {
            tokio::select! {
                _ = terminate.recv() => {}
                _ = interrupt.recv() => {}
            }
        };
        serve(&config, runner, shutdown).await
    });
    runtime.shutdown_background();
    ended
}
