//! Polls an attempt's check (its automatic test run) until the check has finished.

use lectern_cli::checks::check::is_pending;
use lectern_proto::v1;
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::remote::{Remote, RequestId};
use lectern_tui_kit::screen::Cx;

use crate::effects::{Effect, Message, Read};
use crate::model::AssignmentRef;
use crate::program::Student;

/// The attempt number that stands for the latest attempt.
pub const LATEST: u32 = 0;
/// The delay between polls of an unfinished check, in milliseconds.
const POLL_INTERVAL_MS: u64 = 1_500;

/// Loads a check (a run of the automatic tests) for a screen, and keeps reloading the check until the tests have
/// finished.
#[derive(Default)]
pub struct CheckPoller {
    check: LiveQuery<Option<v1::Check>>,
    /// The timer for the next poll.
    pause: Option<RequestId>,
}

impl CheckPoller {
    /// Creates a poller for a check that is already loaded.
    pub fn known(check: v1::Check) -> Self {
        Self { check: LiveQuery::with_value(Some(Some(check))), pause: None }
    }

    /// Requests an attempt's check. Attempt 0 means the latest.
    pub fn load(&mut self, assignment_ref: &AssignmentRef, attempt: u32, cx: &mut Cx<'_, Student>) {
        self.check.load(cx, Effect::Read(Read::Check(assignment_ref.clone(), attempt)));
    }

    /// Returns true if the check is neither loaded nor being loaded.
    pub fn needs_load(&self) -> bool {
        self.check.value().is_none() && !self.check.remote().is_loading()
    }

    /// Handles a check response or the poll timer. Returns false for any other message.
    pub fn received(
        &mut self,
        request: RequestId,
        message: Message,
        assignment_ref: &AssignmentRef,
        attempt: u32,
        cx: &mut Cx<'_, Student>,
    ) -> bool {
        match message {
            Message::Check(answer) => {
                if self.check.finish(request, answer) && self.value().is_some_and(is_pending) {
                    self.pause = Some(cx.request(Effect::Pause { ms: POLL_INTERVAL_MS }));
                }
                if self.check.is_stale() {
                    self.load(assignment_ref, attempt, cx);
                }
            }
            Message::Paused if self.pause.take_if(|asked| *asked == request).is_some() => {
                self.load(assignment_ref, attempt, cx);
            }
            _ => return false,
        }
        true
    }

    /// Returns the most recently loaded check, which may be stale.
    pub fn value(&self) -> Option<&v1::Check> {
        self.check.value()?.as_ref()
    }

    /// Returns the check with its loading state, for drawing.
    pub fn remote(&self) -> &Remote<Option<v1::Check>> {
        self.check.remote()
    }
}
