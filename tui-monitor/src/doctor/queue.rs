//! The length and the oldest wait of the autograder's queue, as far as the nodes tell them.

use lectern_frontend::text;
use lectern_proto::v1::ListWorkersResponse;

use super::{Finding, Level};

/// The nodes stop counting at this length.
const MAX_COUNTED: u32 = 10_000;
/// A longer wait gets a warning. A student's `test run` gives up at this point.
const LONG_WAIT_SECONDS: u64 = 10 * 60;
const REMEDY: &str = "Add a runner: `lectern-monitor add runner HOST`. Waiting makes no work late.";

/// The test runs that wait for a runner.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Queue {
    /// The nodes haven't answered.
    #[default]
    Unknown,
    /// The caller is not an operator.
    Hidden,
    /// No student waits.
    Length(u32),
    Waiting {
        length: u32,
        oldest_seconds: u64,
    },
}

impl Queue {
    pub fn of(workers: &ListWorkersResponse) -> Self {
        match (workers.queued_checks, workers.oldest_wait_ms) {
            (Some(length), Some(ms)) => Self::Waiting { length, oldest_seconds: ms.unsigned_abs() / 1_000 },
            (Some(length), None) => Self::Length(length),
            (None, _) => Self::Unknown,
        }
    }

    pub fn has_work(self) -> bool {
        matches!(self, Self::Length(1..) | Self::Waiting { .. })
    }

    pub fn length(self) -> Option<u32> {
        if let Self::Length(length) | Self::Waiting { length, .. } = self { Some(length) } else { None }
    }

    pub fn oldest_wait_seconds(self) -> Option<u64> {
        if let Self::Waiting { oldest_seconds, .. } = self { Some(oldest_seconds) } else { None }
    }

    /// Adds the oldest wait to the findings about the runners. If it is long, they are no longer in good order.
    pub(super) fn check_wait(self, findings: &mut Vec<Finding>) {
        let Some(seconds) = self.oldest_wait_seconds() else { return };
        let Some(at) = findings.iter().rposition(|finding| finding.check == "runners") else { return };
        let wait = format!("The oldest test run has waited {}.", text::span(seconds));

        let finding = &mut findings[at];
        let is_long = seconds > LONG_WAIT_SECONDS;
        if is_long && finding.level == Level::Warning {
            // That warning has its own remedy.
            let message = format!("Queue: {}. {wait}", self.label());
            findings
                .insert(at + 1, Finding { check: "runners", level: Level::Warning, message, remedy: REMEDY.into() });
            return;
        }

        finding.message = format!("{} {wait}", finding.message);
        if is_long && finding.level == Level::Ok {
            finding.level = Level::Warning;
            finding.remedy = REMEDY.into();
        }
    }

    /// Describes the queue, such as `12 test runs waiting`.
    pub fn label(self) -> String {
        match self {
            Self::Unknown => "unknown".into(),
            Self::Hidden => "only for operators".into(),
            Self::Length(0) => "empty".into(),
            Self::Length(MAX_COUNTED..) => format!("at least {MAX_COUNTED} test runs waiting"),
            Self::Length(length) => format!("{} waiting", text::count(length, "test run", "test runs")),
            Self::Waiting { length, .. } => Self::Length(length).label(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_wait_is_a_warning() {
        let check = |level, minutes: i64| {
            let oldest_wait_ms = Some(minutes * 60_000);
            let queue =
                Queue::of(&ListWorkersResponse { queued_checks: Some(9), oldest_wait_ms, ..Default::default() });
            let mut findings = vec![Finding { check: "runners", level, message: "A.".into(), remedy: String::new() }];
            queue.check_wait(&mut findings);

            let last = findings.pop().unwrap();
            assert!(last.message.ends_with(&format!("has waited {minutes} minutes.")), "{last:?}");
            (findings.len(), last.level, last.remedy == REMEDY)
        };
        assert_eq!(check(Level::Ok, 10), (0, Level::Ok, false));
        assert_eq!(check(Level::Ok, 11), (0, Level::Warning, true));
        assert_eq!(check(Level::Warning, 11), (1, Level::Warning, true));
        assert_eq!(check(Level::Problem, 11), (0, Level::Problem, false));
    }

    #[test]
    fn label_says_where_counting_stops() {
        let labels = [0, 1, 10_000].map(|length| Queue::Length(length).label());
        assert_eq!(labels, ["empty", "1 test run waiting", "at least 10000 test runs waiting"]);
    }
}
