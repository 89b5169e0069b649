//! Tracks the connection state that is shown to the user.

use std::time::Instant;

/// The state of the connection to the cluster, based on the results of recent calls.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Link {
    /// No node has responded yet.
    Connecting,
    /// A node responded.
    Up {
        /// The address of the node that responded.
        node: String,
        /// The leader's address, if known.
        leader: Option<String>,
    },
    /// A node responded that it is busy. Calls wait for their turn, and work can still be submitted.
    Busy {
        /// When the waiting began.
        since: Instant,
    },
    /// Calls are failing and being retried.
    Retrying {
        /// When the failures began.
        since: Instant,
        /// The latest error message.
        reason: String,
    },
    /// A call ran out of retries.
    Down {
        /// The error message of the call's last attempt.
        reason: String,
    },
}

impl Link {
    pub(crate) fn up(&mut self, node: &str, leader: Option<&str>) -> bool {
        if let Self::Up { node: old_node, leader: old_leader } = self
            && old_node == node
            && old_leader.as_deref() == leader
        {
            return false;
        }
        *self = Self::Up { node: node.into(), leader: leader.map(Into::into) };
        true
    }

    pub(crate) fn busy(&mut self, now: Instant) -> bool {
        if matches!(self, Self::Busy { .. }) {
            return false;
        }
        *self = Self::Busy { since: now };
        true
    }

    pub(crate) fn retrying(&mut self, now: Instant, reason: &str) -> bool {
        match self {
            Self::Retrying { reason: old, .. } if old == reason => false,
            Self::Retrying { reason: old, .. } => {
                *old = reason.into();
                true
            }
            _ => {
                *self = Self::Retrying { since: now, reason: reason.into() };
                true
            }
        }
    }

    pub(crate) fn down(&mut self, reason: &str) -> bool {
        let down = Self::Down { reason: reason.into() };
        let changed = *self != down;
        *self = down;
        changed
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn time_of_first_failure_is_kept_while_retrying() {
        let start = Instant::now();
        let mut link = Link::Connecting;
        assert!(link.retrying(start, "refused"));
        assert!(!link.retrying(start + Duration::from_secs(1), "refused"));
        assert!(link.retrying(start + Duration::from_secs(2), "no leader"));
        assert_eq!(link, Link::Retrying { since: start, reason: "no leader".into() });
        assert!(link.up("a", None));
        assert!(!link.up("a", None));
        assert!(link.up("a", Some("b")));
        assert!(link.down("gone"));
        assert!(!link.down("gone"));
    }
}
