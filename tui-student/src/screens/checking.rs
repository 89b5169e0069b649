//! The check of an attempt as a screen follows it: it is asked for again until there is a result.

use lectern_cli::check::is_under_way;
use lectern_proto::v1;
use lectern_tui_kit::live_query::LiveQuery;
use lectern_tui_kit::remote::{Remote, RequestId};
use lectern_tui_kit::screen::Cx;

use crate::effects::{Effect, Message, Read};
use crate::model::AssignmentRef;
use crate::program::Student;

/// Between two looks at a check that is under way, in milliseconds.
const LOOK_MS: u64 = 1_500;

/// The check.
#[derive(Default)]
pub struct Checking {
    check: LiveQuery<Option<v1::Check>>,
    /// The pause before the next look.
    pause: Option<RequestId>,
}

impl Checking {
    /// One that is known.
    pub fn known(check: v1::Check) -> Self {
        Self { check: LiveQuery::known(Some(Some(check))), pause: None }
    }

    /// Asks for the check of an attempt; 0 for the latest.
    pub fn ask(&mut self, place: &AssignmentRef, attempt: u32, cx: &mut Cx<'_, Student>) {
        self.check.ask(cx, Effect::Read(Read::Check(place.clone(), attempt)));
    }

    /// Tells whether nobody has asked for it yet.
    pub fn is_unasked(&self) -> bool {
        self.check.value().is_none() && !self.check.remote().is_loading()
    }

    /// Takes an answer, or the end of a pause. False for other messages.
    pub fn received(
        &mut self,
        request: RequestId,
        message: Message,
        place: &AssignmentRef,
        attempt: u32,
        cx: &mut Cx<'_, Student>,
    ) -> bool {
        match message {
            Message::Check(answer) => {
                if self.check.finish(request, answer) && self.value().is_some_and(is_under_way) {
                    self.pause = Some(cx.request(Effect::Pause { ms: LOOK_MS }));
                }
                if self.check.is_stale() {
                    self.ask(place, attempt, cx);
                }
            }
            Message::Paused if self.pause.take_if(|asked| *asked == request).is_some() => {
                self.ask(place, attempt, cx);
            }
            _ => return false,
        }
        true
    }

    /// The check, old or new.
    pub fn value(&self) -> Option<&v1::Check> {
        self.check.value()?.as_ref()
    }

    /// The check, to be drawn.
    pub fn remote(&self) -> &Remote<Option<v1::Check>> {
        self.check.remote()
    }
}
