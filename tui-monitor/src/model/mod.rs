//! The monitor's state: each node's latest response, the cluster view merged from those responses, the event log, and
//! the metrics of the last few minutes.

mod live;
mod rows;
#[cfg(test)]
mod tests;

use lectern_tui_kit::cluster::Handover;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::widgets::series::Rate;

use crate::doctor::{self, Checkup, Queue};
use crate::effects::PollResult;

pub use live::Live;
pub use rows::{Row, role_label};

/// The name of an operator who gave none, and whose login name is unknown.
pub const UNNAMED_OPERATOR: &str = "operator";

/// The state shared by all screens.
#[derive(Debug, Default)]
pub struct Model {
    live: Live,
    /// Set while the display is paused. Holds a copy of the state, and the time when the pause began, in milliseconds.
    paused: Option<(Box<Live>, i64)>,
    /// The operator's name, if the operator authenticates with a key. Keys are used on clusters without certificates.
    key_operator: Option<String>,
    /// Whether the monitor presents an operator certificate to the nodes.
    has_certificate: bool,
    is_demo: bool,
}

impl Model {
    /// Creates a model that initially polls the given addresses.
    pub fn new(addresses: Vec<String>) -> Self {
        Self { live: Live::new(addresses), ..Self::default() }
    }

    /// Sets the operator who authenticates with a key, for a cluster without certificates.
    #[must_use]
    pub fn with_key_operator(mut self, operator: Option<String>) -> Self {
        self.key_operator = operator;
        self
    }

    /// Sets whether the monitor presents a client certificate to the nodes.
    #[must_use]
    pub fn with_certificate(mut self, has_certificate: bool) -> Self {
        self.has_certificate = has_certificate;
        self
    }

    #[must_use]
    pub fn with_demo(mut self, is_demo: bool) -> Self {
        self.is_demo = is_demo;
        self
    }

    /// Continues the graphs of the demo's previous app.
    #[must_use]
    pub fn with_history(mut self, earlier: &Handover) -> Self {
        let live = &mut self.live;
        live.writes = Rate::after(earlier.writes.to_series());
        live.commits = earlier.commits.to_series();
        live.leader_round_trips = earlier.round_trips.to_series();
        self
    }

    pub fn is_demo(&self) -> bool {
        self.is_demo
    }

    /// Returns true if the monitor presents a client certificate to the nodes.
    pub fn has_certificate(&self) -> bool {
        self.has_certificate
    }

    /// Returns the user's operator name, or `None` if the user is not authenticated as an operator.
    pub fn operator(&self) -> Option<&str> {
        let by_certificate = Some(self.live.cluster.operator.as_str()).filter(|name| !name.is_empty());
        by_certificate.or(self.key_operator.as_deref())
    }

    /// Returns the current state, even while the display is paused.
    pub fn live(&self) -> &Live {
        &self.live
    }

    /// Records the result of polling a node. Returns any newly discovered node addresses.
    pub fn record_answer(&mut self, answer: PollResult, at_ms: i64) -> Vec<String> {
        self.live.record_answer(answer, at_ms)
    }

    pub fn record_findings(&mut self, checkup: Result<Checkup, Failure>) {
        self.live.queue = checkup.as_ref().map_or(Queue::Unknown, |checkup| checkup.queue);

        let mut findings = checkup.map(|checkup| checkup.findings);
        if self.is_demo
            && let Ok(findings) = &mut findings
        {
            doctor::excuse_backups(findings);
        }
        self.live.findings = Some(findings);
    }

    /// Records what the demo's class is doing.
    pub fn record_class(&mut self, state: String) {
        self.live.class = state;
    }

    /// Returns the state to display: the frozen copy while paused, otherwise the current state.
    pub fn shown(&self) -> &Live {
        self.paused.as_ref().map_or(&self.live, |(frozen, _)| frozen)
    }

    /// Returns the time to display. This is `now_ms`, or the start of the pause if the display is paused.
    pub fn shown_at(&self, now_ms: i64) -> i64 {
        self.paused.as_ref().map_or(now_ms, |(_, since)| *since)
    }

    pub fn is_paused(&self) -> bool {
        self.paused.is_some()
    }

    /// Pauses or resumes the display. The model keeps recording while paused.
    pub fn toggle_pause(&mut self, now_ms: i64) {
        self.paused = match self.paused.take() {
            Some(_) => None,
            None => Some((Box::new(self.live.clone()), now_ms)),
        };
    }
}
