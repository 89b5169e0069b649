//! Polls an attempt's check (its automatic test run) until the check has finished.

use lectern_frontend::features::checks::check::is_pending;
use lectern_proto::v1;
use lectern_tui_kit::operation::Live;
use lectern_tui_kit::remote::{Remote, RequestId};
use lectern_tui_kit::screen::Cx;

use crate::app::effects::Effect;
use crate::app::model::AssignmentRef;
use crate::app::program::Student;
use crate::checks::TestResults;

const POLL_INTERVAL_MS: u64 = 1_500;

/// Loads a check (a run of the automatic tests) for a screen, and keeps reloading the check until the tests have
/// finished.
#[derive(Default)]
pub struct CheckPoller {
    /// The screen lists it among its queries.
    pub check: Live<TestResults>,
    /// The timer for the next poll.
    pause: Option<RequestId>,
}

impl CheckPoller {
    /// Creates a poller for a check that is already loaded.
    pub fn known(check: v1::Check) -> Self {
        let mut poller = Self::default();
        poller.check.put(Some(check));
        poller
    }

    /// Requests the latest attempt's check.
    pub fn load(&mut self, assignment_ref: &AssignmentRef) {
        self.check.set_next(TestResults(assignment_ref.clone()));
    }

    /// Returns true if the check was never requested.
    pub fn needs_load(&self) -> bool {
        self.check.query().is_none()
    }

    /// Schedules the next poll while the tests haven't finished.
    pub fn answered(&mut self, cx: &mut Cx<'_, Student>) {
        if self.pause.is_none() && !self.remote().is_loading() && self.value().is_some_and(is_pending) {
            self.pause = Some(cx.request(Effect::Pause { ms: POLL_INTERVAL_MS }));
        }
    }

    /// Polls again if `request` is the timer.
    pub fn received(&mut self, request: RequestId) {
        if self.pause.take_if(|timer| *timer == request).is_some() {
            self.check.reload();
        }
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
