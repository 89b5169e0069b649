//! The length of the autograder's queue, as far as the nodes tell it.

use lectern_proto::v1::ListWorkersResponse;
use lectern_text as text;

/// The nodes stop counting at this length.
const MAX_COUNTED: u32 = 10_000;

/// The test runs that wait for a runner.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Queue {
    /// The nodes haven't answered.
    #[default]
    Unknown,
    /// The caller is not an operator.
    Hidden,
    /// Nodes before 0.6.0 don't count.
    NotEmpty,
    Length(u32),
}

impl Queue {
    pub fn of(workers: &ListWorkersResponse) -> Self {
        match workers.queued_checks {
            Some(length) => Self::Length(length),
            None if workers.checks_waiting => Self::NotEmpty,
            None => Self::Length(0),
        }
    }

    pub fn has_work(self) -> bool {
        matches!(self, Self::NotEmpty | Self::Length(1..))
    }

    /// Describes the queue, such as `12 test runs waiting`.
    pub fn label(self) -> String {
        match self {
            Self::Unknown => "unknown".into(),
            Self::Hidden => "only for operators".into(),
            Self::NotEmpty => "some test runs waiting".into(),
            Self::Length(0) => "empty".into(),
            Self::Length(MAX_COUNTED..) => format!("at least {MAX_COUNTED} test runs waiting"),
            Self::Length(length) => format!("{} waiting", text::count(length, "test run", "test runs")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn older_nodes_only_say_whether_anything_waits() {
        let label = |checks_waiting, queued_checks| {
            Queue::of(&ListWorkersResponse { checks_waiting, queued_checks, ..Default::default() }).label()
        };
        assert_eq!(label(true, Some(1)), "1 test run waiting");
        assert_eq!(label(true, Some(10_000)), "at least 10000 test runs waiting");
        assert_eq!(label(true, None), "some test runs waiting");
        assert_eq!(label(false, None), "empty");
    }
}
