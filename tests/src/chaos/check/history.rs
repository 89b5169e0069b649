//! The entries of a history, and the clock that timestamps them.

use std::time::Instant;

/// Nanoseconds since the run began.
pub type Nanos = u64;

/// The monotonic clock shared by all histories. The clock's readings are only meaningful within this process.
#[derive(Clone, Copy, Debug)]
pub struct Clock(Instant);

impl Clock {
    /// Starts a clock at zero.
    #[must_use]
    pub fn start() -> Self {
        Self(Instant::now())
    }

    /// Returns the time since the clock was started.
    pub fn now(&self) -> Nanos {
        u64::try_from(self.0.elapsed().as_nanos()).unwrap_or(u64::MAX)
    }
}

/// An operation on one key, as its client observed it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry<O, R> {
    /// The client that sent the request.
    pub client: u32,
    /// The last node that the request was sent to.
    pub node: u32,
    /// The requested operation.
    pub op: O,
    /// When the request was first sent.
    pub call: Nanos,
    /// The time and content of the response. If there was no response, the operation may take effect at any time after
    /// `call`, or never.
    pub end: Option<(Nanos, R)>,
}

impl<O, R> Entry<O, R> {
    /// Returns the response, if there was one.
    pub fn ret(&self) -> Option<&R> {
        self.end.as_ref().map(|(_, ret)| ret)
    }

    /// Returns the latest time at which the operation can have taken effect.
    pub fn deadline(&self) -> Nanos {
        self.end.as_ref().map_or(Nanos::MAX, |(at, _)| *at)
    }
}
