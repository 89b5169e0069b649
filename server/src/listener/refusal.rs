//! Logs and counts refused connections.
//!
//! Logging every refusal would let anyone fill the disk. Repeated refusals for the same address and reason are
//! therefore logged only periodically, with a count.

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use lectern_tls::{Problem, Untrusted};

use super::Listener;
use crate::limits::Full;

/// The minimum interval between log lines for the same address and reason.
const LOG_INTERVAL: Duration = Duration::from_secs(10);
/// The maximum number of (address, reason) pairs to track. Refusals for further pairs are counted but not logged.
const MAX_TRACKED: usize = 256;

/// The values of the `reason` metric label for refused connections.
const REFUSED: [&str; 12] = [
    "busy",
    "clear_text",
    "full",
    "full_address",
    "late",
    "newcomers",
    "no_certificate",
    "no_tls_here",
    "not_accepted",
    "starting",
    "tls",
    "unproven",
];
/// The values of the `reason` metric label for closed connections.
const CLOSED: [&str; 3] = ["idle", "room", "untaken"];

/// Why a connection was refused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Refusal {
    /// The value of the `reason` metric label.
    label: &'static str,
    /// The explanation to log.
    reason: String,
}

impl Refusal {
    fn new(label: &'static str, reason: impl Into<String>) -> Self {
        Self { label, reason: reason.into() }
    }

    /// The client failed to prove that it is a node of this cluster.
    pub(crate) fn unproven(reason: &str) -> Self {
        Self::new("unproven", reason)
    }

    /// The client connected while this node was still starting and could not identify itself yet.
    pub(crate) fn starting(reason: &str) -> Self {
        Self::new("starting", reason)
    }

    /// Returns the explanation, which is both logged and sent to the client.
    pub(crate) fn reason(&self) -> &str {
        &self.reason
    }

    pub(super) fn busy() -> Self {
        Self::new("busy", "too many handshakes at once")
    }

    pub(super) fn full(full: Full) -> Self {
        match full {
            Full::Total(total) => Self::new(
                "full",
                format!("all {total} connections are in use; if you expect this many, raise [limits] max_connections"),
            ),
            Full::Address(share) => Self::new(
                "full_address",
                format!(
                    "all {share} connections for its address are in use; if many programs share the address, raise \
                     [limits] max_connections_per_address"
                ),
            ),
            Full::Newcomers(most) => {
                Self::new("newcomers", format!("there are {most} new connections without a valid request"))
            }
        }
    }

    pub(super) fn handshake_timeout(deadline: Duration) -> Self {
        Self::new("late", format!("it did not finish the handshake within {} s", deadline.as_secs()))
    }

    pub(super) fn unexpected_tls() -> Self {
        Self::new("no_tls_here", "it uses TLS, but this node has no [tls]; give it to all nodes or to none")
    }

    pub(super) fn untrusted(untrusted: &Untrusted) -> Self {
        Self::new(untrusted.label(), format!("its certificate is not accepted: {untrusted}"))
    }

    pub(super) fn of(problem: &Problem) -> Self {
        match problem {
            Problem::Untrusted(untrusted) => Self::untrusted(untrusted),
            Problem::NoCertificate => {
                Self::new("no_certificate", "it has no certificate, and only nodes can connect here")
            }
            Problem::NotAccepted(alert) => {
                Self::new("not_accepted", format!("it does not accept this node's certificate: {alert}"))
            }
            Problem::SpeaksClearText => {
                Self::new("clear_text", "it does not use TLS, but this node has [tls]; give it to all nodes or to none")
            }
            Problem::SpeaksTls | Problem::Tls(_) => Self::new("tls", problem.to_string()),
        }
    }
}

/// Records a listener's refused and closed connections in the metrics and the log.
pub(crate) struct Refusals {
    which: Listener,
    last_logged: Mutex<HashMap<(IpAddr, &'static str), LastLogged>>,
}

struct LastLogged {
    at: Instant,
    /// The number of refusals since `at` that were not logged.
    suppressed: u64,
}

impl Refusals {
    pub(crate) fn new(which: Listener) -> Self {
        let listener = which.label();
        for reason in REFUSED.iter().chain(&Untrusted::LABELS) {
            metrics::counter!("lectern_refused_connections_total", "listener" => listener, "reason" => *reason)
                .increment(0);
        }
        for reason in CLOSED {
            metrics::counter!("lectern_closed_connections_total", "listener" => listener, "reason" => reason)
                .increment(0);
        }
        Self { which, last_logged: Mutex::default() }
    }

    /// Counts a refusal, and logs it unless an identical one was logged recently.
    pub(crate) fn record(&self, from: SocketAddr, refusal: &Refusal) {
        let listener = self.which.label();
        let labels = [("listener", listener), ("reason", refusal.label)];
        metrics::counter!("lectern_refused_connections_total", &labels).increment(1);
        if let Some(untold) = self.should_log(from.ip(), refusal.label, Instant::now()) {
            let reason = &refusal.reason;
            tracing::warn!(listener, %from, reason, untold, "refused a connection");
        }
    }

    /// Counts an idle connection that was evicted to make room for a new connection. `from` is the new connection's
    /// address. Logging is rate-limited.
    pub(super) fn record_eviction(&self, from: SocketAddr) {
        let listener = self.which.label();
        metrics::counter!("lectern_closed_connections_total", "listener" => listener, "reason" => "room").increment(1);
        if let Some(untold) = self.should_log(from.ip(), "room", Instant::now()) {
            tracing::warn!(listener, %from, untold, "too many connections; closed an idle one to accept another");
        }
    }

    /// Counts connections that were closed because they were idle, or because their clients stopped reading responses.
    pub(super) fn record_closed(&self, reason: &'static str, closed: usize) {
        if closed > 0 {
            let listener = self.which.label();
            metrics::counter!("lectern_closed_connections_total", "listener" => listener, "reason" => reason)
                .increment(closed as u64);
            tracing::debug!(listener, reason, closed, "closed connections");
        }
    }

    /// Applies the log rate limit. If this refusal should be logged, returns how many identical ones were suppressed
    /// since the last log line.
    fn should_log(&self, from: IpAddr, label: &'static str, now: Instant) -> Option<u64> {
        let mut last_logged = self.last_logged.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(before) = last_logged.get_mut(&(from, label)) {
            if now.duration_since(before.at) < LOG_INTERVAL {
                before.suppressed += 1;
                return None;
            }
            let suppressed = before.suppressed;
            *before = LastLogged { at: now, suppressed: 0 };
            return Some(suppressed);
        }
        if last_logged.len() >= MAX_TRACKED {
            last_logged.retain(|_, before| now.duration_since(before.at) < LOG_INTERVAL);
            if last_logged.len() >= MAX_TRACKED {
                return None;
            }
        }
        last_logged.insert((from, label), LastLogged { at: now, suppressed: 0 });
        Some(0)
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    fn address(last: u32) -> IpAddr {
        IpAddr::V4(Ipv4Addr::from(0x0a00_0000 + last))
    }

    #[test]
    fn logging_of_repeated_refusals_is_rate_limited() {
        let refusals = Refusals::new(Listener::Peers);
        let start = Instant::now();
        assert_eq!(refusals.should_log(address(1), "expired", start), Some(0));
        for _ in 0..3 {
            assert_eq!(refusals.should_log(address(1), "expired", start), None);
        }
        assert_eq!(refusals.should_log(address(1), "clear_text", start), Some(0));
        assert_eq!(refusals.should_log(address(2), "expired", start), Some(0));
        assert_eq!(refusals.should_log(address(1), "expired", start + LOG_INTERVAL), Some(3));
    }

    #[test]
    fn tracked_addresses_are_capped() {
        let refusals = Refusals::new(Listener::Clients);
        let start = Instant::now();
        let logged = (0..10_000).filter(|last| refusals.should_log(address(*last), "late", start).is_some()).count();
        assert_eq!(logged, MAX_TRACKED);
        assert_eq!(refusals.should_log(address(10_001), "late", start + LOG_INTERVAL), Some(0));
    }
}
