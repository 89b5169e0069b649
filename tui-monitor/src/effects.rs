//! The monitor's `Program` implementation and its effects: polling each node's status, and sending operator commands to
//! the leader.

use std::sync::Arc;
use std::time::{Duration, Instant};

use lectern_frontend::session::{Error, Session};
use lectern_proto::v1::{ClusterEvent, GetStatusResponse};
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::program::{Program, Reply};
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::signpost::{RelatedCommand, Signpost};

use crate::connection::describe_failure;
use crate::doctor::{self, Checkup};
use crate::launcher::{DemoCluster, DemoCommand};
use crate::model::{Model, UNNAMED_OPERATOR};
use crate::node_command::NodeCommand;
use crate::screens;

/// How often each node's status is requested, measured from the start of one request to the start of the next.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long to wait for a node's status. A suspended process still accepts connections, but never responds.
const STATUS_TIMEOUT: Duration = Duration::from_secs(2);
/// How many of a node's newest events each poll asks for. They show whether its journal has changed.
const NEWEST_EVENTS: u16 = 16;

/// The full-screen monitor, which `lectern_tui_kit` runs as a `Program`.
#[derive(Clone, Debug)]
pub struct Monitor;

/// What effects need.
pub struct Env {
    pub session: Session,
    /// Only the demo has a launcher.
    pub launcher: Option<DemoCluster>,
}

/// The operations that the screens can request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Polls one node's status twice a second until the program exits. Each node has its own task, so a dead node never
    /// delays the others.
    Poll {
        address: String,
    },
    /// Asks the leader what a command would do, without running it.
    Preview {
        command: NodeCommand,
        node: u64,
    },
    /// Tells the leader to run a command.
    Execute {
        command: NodeCommand,
        node: u64,
    },
    Doctor,
    /// Has the demo's launcher run a command.
    Demo(DemoCommand),
    /// Has the demo's class submit.
    StartClass,
    /// Stops the class, which then reads its submissions back.
    StopClass,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Message {
    /// The result of polling a node.
    Status(PollResult),
    /// The leader's description of what a command would do, or the reason why the command can't run.
    Preview(Result<String, Failure>),
    Done(Result<String, Failure>),
    Findings(Result<Checkup, Failure>),
    /// How much the demo's class has submitted so far.
    ClassProgress(String),
    /// What became of the class's submissions.
    ClassStopped(Result<String, Failure>),
}

/// The result of one status request to a node.
#[derive(Clone, Debug, PartialEq)]
pub struct PollResult {
    pub address: String,
    /// The request's round-trip time, in microseconds.
    pub round_trip_us: u64,
    /// The node's status, or an error message if the request failed.
    pub result: Result<Box<GetStatusResponse>, String>,
}

impl Program for Monitor {
    type Model = Model;
    type Effect = Effect;
    type Message = Message;
    type Env = Arc<Env>;

    const NAME: &'static str = "lectern-monitor";
    const SCOPES: &'static [Scope] = screens::SCOPES;
    // The monitor shows each node's reachability itself, so it doesn't need the connection warnings of
    // `lectern_tui_kit`.
    const REPORTS_CONNECTION: bool = false;
    const SIGNPOSTS: &'static [Signpost] = screens::SIGNPOSTS;
    const SHELL_ONLY: &'static [(&'static str, &'static str)] = screens::SHELL_ONLY;
    const DEMO_TIPS: &'static [(Action, &'static str)] = screens::DEMO_TIPS;
    const RELATED_COMMANDS: &'static [RelatedCommand] = screens::RELATED_COMMANDS;

    fn command_line() -> Option<clap::Command> {
        Some(<crate::cli::Cli as clap::CommandFactory>::command())
    }

    async fn perform(env: Arc<Env>, effect: Effect, reply: Reply<Self>) {
        let session = &env.session;
        let message = match (effect, &env.launcher) {
            (Effect::Poll { address }, _) => return poll_node(session, &address, &reply).await,
            (Effect::Preview { command, node }, _) => {
                Message::Preview(command.preview(session.client(), node).await.map_err(Failure::from))
            }
            (Effect::Execute { command, node }, _) => {
                Message::Done(command.execute(session.client(), node).await.map_err(Failure::from))
            }
            (Effect::Doctor, _) => Message::Findings(doctor::check(session).await.map_err(Failure::from)),
            (Effect::Demo(command), Some(launcher)) => Message::Done(launcher.run(command).await),
            (Effect::StartClass, Some(launcher)) => {
                Message::ClassStopped(launcher.run_class(|line| reply.send_lossy(Message::ClassProgress(line))).await)
            }
            (Effect::StopClass, Some(launcher)) => return launcher.stop_class(),
            (Effect::Demo(_) | Effect::StartClass | Effect::StopClass, None) => return,
        };
        reply.send(message).await;
    }

    fn is_change(effect: &Effect) -> bool {
        matches!(effect, Effect::Execute { .. })
    }

    fn received(_request: RequestId, message: Message, cx: &mut Cx<'_, Self>) {
        // The overview screen stays open and handles all poll results, so only command results matter here.
        screens::show_result(message, cx);
    }

    fn headline(model: &Model) -> String {
        let live = if model.is_paused() { "paused" } else { "live" };
        match model.operator() {
            _ if model.is_demo() => live.into(),
            Some(UNNAMED_OPERATOR) => format!("operator · {live}"),
            Some(name) => format!("operator: {name} · {live}"),
            None => live.into(),
        }
    }
}

/// Polls a node's status forever and sends each result to the UI.
async fn poll_node(session: &Session, address: &str, reply: &Reply<Monitor>) {
    let mut ticks = tokio::time::interval(POLL_INTERVAL);
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let mut journal = Vec::new();
    loop {
        ticks.tick().await;
        reply.send(Message::Status(fetch_status(session, address, &mut journal).await)).await;
    }
}

/// Gets a status with all of the node's events, but fetches a long journal only if it differs from `journal`.
async fn with_journal<F: Future<Output = Result<GetStatusResponse, Error>>>(
    fetch: impl Fn(u32) -> F,
    journal: &mut Vec<ClusterEvent>,
) -> Result<GetStatusResponse, Error> {
    let status = fetch(NEWEST_EVENTS.into()).await?;
    if status.events.len() < NEWEST_EVENTS.into() {
        return Ok(status);
    }

    if !journal.ends_with(&status.events) {
        *journal = fetch(u32::MAX).await?.events;
    }
    Ok(GetStatusResponse { events: journal.clone(), ..status })
}

async fn fetch_status(session: &Session, address: &str, journal: &mut Vec<ClusterEvent>) -> PollResult {
    let started = Instant::now();
    let fetch = |max_events| session.client().status_with_events(address, max_events);
    let result = match tokio::time::timeout(STATUS_TIMEOUT, with_journal(fetch, journal)).await {
        Ok(Ok(status)) => Ok(Box::new(status)),
        Ok(Err(error)) => {
            let reason = match error {
                Error::Unreachable { message, .. } => message,
                other => other.to_string(),
            };
            Err(describe_failure(reason.strip_prefix(&format!("{address}: ")).unwrap_or(&reason)))
        }
        Err(_) => Err(format!("no answer within {} seconds", STATUS_TIMEOUT.as_secs())),
    };
    let round_trip_us = u64::try_from(started.elapsed().as_micros()).unwrap_or(u64::MAX);
    PollResult { address: address.to_owned(), round_trip_us, result }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    #[tokio::test]
    async fn journal_is_fetched_only_when_it_changes() {
        let mut journal = Vec::new();
        for (length, expected_sent) in [(3, 3), (100, 116), (100, 16), (101, 117), (0, 0)] {
            let events: Vec<_> = (0..length).map(|at_ms| ClusterEvent { at_ms, ..Default::default() }).collect();
            let sent = Cell::new(0);
            let fetch = |max_events: u32| {
                let newest = events[events.len().saturating_sub(max_events as usize)..].to_vec();
                sent.update(|sent| sent + newest.len());
                std::future::ready(Ok(GetStatusResponse { events: newest, ..Default::default() }))
            };

            let status = with_journal(fetch, &mut journal).await.unwrap();
            assert_eq!((&status.events, sent.get()), (&events, expected_sent));
        }
    }
}
