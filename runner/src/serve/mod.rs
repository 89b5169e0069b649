//! `lectern-runner serve`: leases checks from a cluster and runs several at once.
//!
//! ```text
//! cluster ── lease ──► worker: download, environment, Runner::check ──► report ──► cluster
//!                        │
//!                        └──► after an error, a self-test: if that fails too, the runner pauses
//! ```
//!
//! A submission can cause almost any error, so only the self-test decides that the machine is faulty. Otherwise one
//! student could pause the runners of all courses. The work of a faulty runner waits again without using a try.
//!
//! If this runner is killed, its checks go to another runner once the leases expire or this runner restarts.

mod config;
mod connect;
mod downloads;
mod join;
mod metadata;
mod metrics;
mod preparation;
mod processes;
mod report;
mod worker;

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lectern_base::metrics::supervisor::{self, Phase};
use lectern_client::{Client, Reason, new_key, v1};
use lectern_frontend::session::{Error, Result};
use lectern_proto::FORMAT;
use lectern_runner::Runner;
use tokio::sync::watch;
use tokio::task::JoinSet;

pub use config::{Config, default_path};
pub use connect::connect;
pub use join::join;
use processes::Processes;
pub use report::to_proto_report;
use worker::{Verdict, Worker};

/// How long to wait for running checks to finish on shutdown. Both this wait and the final report to the cluster must
/// end before the service manager times out and kills the process.
const SHUTDOWN_GRACE: Duration = Duration::from_secs(45);
/// The delay before retrying when the cluster is unreachable. Also limits the wait for final reports on shutdown.
const RETRY_DELAY: Duration = Duration::from_secs(5);
/// How often a fully busy runner contacts the cluster to show that it is still alive.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(30);
/// How often a paused runner repeats its self-test.
const SELF_TEST_INTERVAL: Duration = Duration::from_secs(5);
/// How long the cluster shows a pause that isn't reported again.
const PAUSE_SHOWN_MS: u32 = 60_000;
/// The minimum and maximum polling delay. When the cluster has no work, it tells the runner how long to wait before
/// polling again.
const POLL_DELAY_RANGE: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(30));

/// Leases and runs checks until `shutdown` completes.
pub async fn serve(config: &Config, runner: Runner, shutdown: impl Future<Output = ()>) -> Result<()> {
    let client = config.client()?;
    client.remember_members(runner.state().path("members"));
    if let Some(address) = config.metrics_listen {
        metrics::serve(address).await?;
    }
    let jobs = config.jobs();
    let mut shutdown = std::pin::pin!(shutdown);
    // Report readiness before signing in, so that a cluster that is down doesn't hold up this machine's boot.
    notify_supervisor(Phase::Ready);
    tokio::select! {
        signed_in = sign_in(&client) => signed_in?,
        () = &mut shutdown => return Ok(()),
    }
    tracing::info!("this runner checks up to {jobs} submissions at once");
    notify_supervisor(Phase::Ready);
    let processes = Processes::open(&runner.state().path("processes"))?;
    let worker = Worker::new(client, runner)?;
    let mut service = Service {
        worker: Arc::new(worker),
        processes,
        unanswered: None,
        jobs,
        pause_reason: None,
        running: JoinSet::new(),
        abort: watch::Sender::new(false),
    };
    let result = loop {
        let pause = match service.lease().await {
            Ok(pause) => pause,
            // A cluster of another format refuses this runner, and lists it as paused while it keeps asking.
            Err(error) if error.is_transient() || error.is_refused_for(Reason::WrongState) => {
                tracing::warn!("the cluster cannot be asked for work: {error}");
                RETRY_DELAY
            }
            Err(error) => break Err(error),
        };
        tokio::select! {
            Some(finished) = service.running.join_next() => service.pause_for(finished.ok().flatten()),
            () = tokio::time::sleep(pause) => {}
            () = &mut shutdown => break Ok(()),
        }
    };
    notify_supervisor(Phase::Stopping);
    service.stop().await;
    result
}

/// Verifies that the token belongs to a runner account. Retries while the cluster is unreachable.
async fn sign_in(client: &Client) -> Result<()> {
    loop {
        match client.call(v1::WhoAmIRequest {}).await {
            Ok(who) => {
                let user = who.user.unwrap_or_default();
                if !user.rights.unwrap_or_default().runner {
                    return Err(Error::usage(format!(
                        "{} is not a runner account; create one: lectern-instructor account create NAME --name \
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
                notify_supervisor(Phase::Waiting("the cluster does not answer"));
                tokio::time::sleep(RETRY_DELAY).await;
            }
            Err(error) => return Err(error),
        }
    }
}

fn notify_supervisor(phase: Phase<'_>) {
    if let Err(error) = supervisor::notify(phase) {
        tracing::warn!("the service manager was not told that this runner is {phase:?}: {error}");
    }
}

/// The state of the serve loop.
struct Service {
    worker: Arc<Worker>,
    processes: Processes,
    /// The last lease request and its idempotency key, if the request got no response. The cluster may have granted
    /// leases, so the same request must be retried.
    unanswered: Option<(String, v1::LeaseChecksRequest)>,
    jobs: usize,
    /// The fault that began the current pause.
    pause_reason: Option<String>,
    /// The running checks. Each returns the fault that it found in this machine, if any.
    running: JoinSet<Option<String>>,
    /// Set to true to abort the running checks and return them to the cluster.
    abort: watch::Sender<bool>,
}

impl Service {
    /// Leases checks for all free slots and starts them. Returns how long to wait before asking again.
    async fn lease(&mut self) -> Result<Duration> {
        self.worker.clean();
        if self.pause_reason.is_some() {
            if self.worker.fault().await.is_some() {
                self.report_pause().await;
                return Ok(SELF_TEST_INTERVAL);
            }
            self.pause_reason = None;
            metrics::set_paused(false);
            tracing::info!("this runner passes its self-test again, and takes work");
            notify_supervisor(Phase::Ready);
        }

        let free = self.jobs.saturating_sub(self.running.len());
        let most = u32::try_from(free).unwrap_or(u32::MAX);
        let (key, request) = self.unanswered.take().unwrap_or_else(|| {
            let (process, ended) = (self.processes.own_name.clone(), self.processes.ended());
            (
                new_key(),
                v1::LeaseChecksRequest { process, most, ended, prepares: true, format: FORMAT, ..Default::default() },
            )
        });
        let response = self.worker.client().call_with_key(&key, request.clone()).await;
        if response.as_ref().is_err_and(Error::is_transient) {
            self.unanswered = Some((key, request));
        }
        let response = response?;
        self.processes.forget_ended();
        for lease in response.leases {
            let (worker, abort) = (Arc::clone(&self.worker), self.abort.subscribe());
            self.running.spawn(check(worker, lease, abort));
        }
        let delay = Duration::from_millis(response.wait_ms.into()).clamp(POLL_DELAY_RANGE.0, POLL_DELAY_RANGE.1);
        Ok(if free == 0 { HEARTBEAT_INTERVAL } else { delay })
    }

    /// Tells the cluster about the pause, so that the staff see it.
    async fn report_pause(&self) {
        let pause = v1::RunnerPause {
            reason: self.pause_reason.clone().unwrap_or_default(),
            remaining_ms: PAUSE_SHOWN_MS,
            has_other_format: false,
        };
        let process = self.processes.own_name.clone();
        let request = v1::LeaseChecksRequest { process, pause: Some(pause), format: FORMAT, ..Default::default() };
        if let Err(error) = self.worker.client().call_with_key(&new_key(), request).await {
            tracing::warn!("the pause was not reported: {error}");
        }
    }

    /// Pauses the runner if a check has found a fault in this machine.
    fn pause_for(&mut self, fault: Option<String>) {
        let Some(reason) = fault else { return };
        metrics::set_paused(true);
        tracing::error!(
            "this runner pauses until it passes its self-test: {reason}. `lectern-runner check` says what the machine \
             lacks"
        );
        let summary = reason.lines().next().unwrap_or_default();
        notify_supervisor(Phase::Waiting(&format!("paused: {summary}")));
        self.pause_reason = Some(summary.to_owned());
    }

    /// Waits up to `SHUTDOWN_GRACE` for running checks to finish, then returns the rest to the cluster.
    async fn stop(mut self) {
        if tokio::time::timeout(SHUTDOWN_GRACE, self.join_all()).await.is_err() {
            tracing::info!("{} checks are given back", self.running.len());
            self.abort.send_replace(true);
            // Wait briefly while the aborted checks report to the cluster, which may be unreachable.
            let _ = tokio::time::timeout(RETRY_DELAY, self.join_all()).await;
        }
    }

    async fn join_all(&mut self) {
        while self.running.join_next().await.is_some() {}
    }
}

/// Checks one submission and reports the result. Returns the fault that it found in this machine, if any.
async fn check(worker: Arc<Worker>, lease: v1::CheckLease, mut abort: watch::Receiver<bool>) -> Option<String> {
    let began = Instant::now();
    let running = metrics::RunningGuard::begin();
    // The check gets its own task, so that a panic is reported too.
    let mut task = tokio::spawn({
        let (worker, lease) = (Arc::clone(&worker), lease.clone());
        async move { worker.check(&lease).await }
    });
    let verdict = tokio::select! {
        verdict = &mut task => verdict.unwrap_or_else(|_| Verdict::TestsFailed("a check ended in a panic".into())),
        _ = abort.wait_for(|abort| *abort) => Verdict::GivenBack("the runner was stopped".into()),
    };
    task.abort();
    drop(running);
    if !lease.trial {
        metrics::record_check(&verdict, began.elapsed());
    }
    let checker = lease.checker.as_ref();
    let assignment = checker.map_or_default(|it| format!("{}/{}", it.course_slug, it.assignment_slug));
    tracing::info!("{assignment}: {} after {:.1} s", verdict.summary(), began.elapsed().as_secs_f64());
    report::send(worker.client(), &lease, &verdict).await;
    if let Verdict::RunnerFailed(reason) = verdict { Some(reason) } else { None }
}

/// Runs `serve` on a new Tokio runtime until SIGTERM or SIGINT. Any programs still running in sandboxes are killed when
/// this process exits.
pub fn run(config: &Path, jobs: Option<usize>, runner: impl FnOnce(&Config) -> Result<Runner>) -> Result<()> {
    use tokio::signal::unix::{SignalKind, signal};
    let mut config = Config::load(config)?;
    config.jobs = jobs.or(config.jobs);
    let filter = tracing_subscriber::EnvFilter::try_from_env("LECTERN_LOG")
        .unwrap_or_else(|_| tracing_subscriber::EnvFilter::new(&config.log));
    tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr).with_ansi(false).init();
    let runner = runner(&config)?;
    let start_error = |error| Error::usage(format!("the program cannot start: {error}"));
    let runtime = tokio::runtime::Runtime::new().map_err(start_error)?;
    let result = runtime.block_on(async {
        let (mut terminate, mut interrupt) = (
            signal(SignalKind::terminate()).map_err(start_error)?,
            signal(SignalKind::interrupt()).map_err(start_error)?,
        );
        let shutdown = async move {
            tokio::select! {
                _ = terminate.recv() => {}
                _ = interrupt.recv() => {}
            }
        };
        serve(&config, runner, shutdown).await
    });
    runtime.shutdown_background();
    result
}
