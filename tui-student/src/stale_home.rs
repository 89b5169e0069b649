//! Reloads the home's data for other screens that need it. The home itself doesn't reload while it is hidden.

use lectern_client::WatchItem;
use lectern_proto::v1::{self, NotificationKind};
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::shared::{self, notifications};

use crate::effects::Effect;
use crate::model::{AssignmentRef, Model};
use crate::program::Student;

/// Whether `Model::home` is out of date, and what waits for it.
#[derive(Debug, Default)]
pub struct StaleHome {
    /// Whether there may be new work or notifications since the home was last requested.
    pub is_stale: bool,
    request: Option<RequestId>,
    to_mark: Vec<(AssignmentRef, Vec<NotificationKind>)>,
}

pub fn changed(change: &WatchItem, model: &mut Model) {
    use v1::EventKind::{Assignment, ExtensionRequest, Grade, Grading};
    model.stale_home.is_stale |= concerns(change, None, &[Assignment, ExtensionRequest, Grade, Grading]);
}

/// Reloads `Model::home` if it is out of date.
pub fn refresh(cx: &mut Cx<'_, Student>) {
    if std::mem::take(&mut cx.model.stale_home.is_stale) {
        cx.model.stale_home.request = Some(cx.run(Effect::Home));
    }
}

pub fn received(request: RequestId, home: Result<v1::GetHomeResponse, Failure>, cx: &mut Cx<'_, Student>) {
    if cx.model.stale_home.request.take_if(|awaited| *awaited == request).is_none() {
        return;
    }
    match home {
        Ok(home) => cx.model.home = Some(home),
        Err(_) => cx.model.stale_home.is_stale = true,
    }
    mark_waiting(cx);
}

/// Marks the assignment's unread notifications of the given kinds as read.
pub fn mark_read(assignment_ref: &AssignmentRef, kinds: &[NotificationKind], cx: &mut Cx<'_, Student>) {
    cx.model.stale_home.to_mark.push((assignment_ref.clone(), kinds.to_vec()));
    refresh(cx);
    if cx.model.stale_home.request.is_none() {
        mark_waiting(cx);
    }
}

fn mark_waiting(cx: &mut Cx<'_, Student>) {
    for (assignment_ref, kinds) in std::mem::take(&mut cx.model.stale_home.to_mark) {
        for id in cx.model.unread_notification_ids(&assignment_ref, &kinds) {
            let course = assignment_ref.course.clone();
            cx.run(Effect::Shared(shared::Effect::Notifications(notifications::Effect::Read { course, id })));
        }
    }
}
