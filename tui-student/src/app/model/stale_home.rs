//! Reloads the home's data for other screens that need it. The home itself doesn't reload while it is hidden.

use lectern_client::WatchItem;
use lectern_frontend::features::messages::notification;
use lectern_proto::v1;
use lectern_proto::v1::NotificationKind;
use lectern_tui_kit::operation::{Job, Ticket};
use lectern_tui_kit::program::concerns;
use lectern_tui_kit::screen::Cx;

use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::home::HomeData;

/// Whether `Model::home` is out of date, and what waits for it.
#[derive(Default)]
pub struct StaleHome {
    /// Whether there may be new work or notifications since the home was last requested.
    pub is_stale: bool,
    reload: Ticket<()>,
    /// Counts the reloads, so that only the latest one is used.
    reloads: u64,
    to_mark: Vec<(AssignmentRef, Vec<NotificationKind>)>,
}

pub fn changed(change: &WatchItem, model: &mut Model) {
    use v1::EventKind::{Assignment, ExtensionRequest, Grade, Grading};
    model.stale_home.is_stale |= concerns(change, None, &[Assignment, ExtensionRequest, Grade, Grading]);
}

/// Reloads `Model::home` if it is out of date.
pub fn refresh(cx: &mut Cx<'_, Student>) {
    let state = &mut cx.model.stale_home;
    if matches!(state.reload.take(), Some(Err(_))) {
        // These waited for the failed reload. A later one may bring notifications that the student hasn't seen.
        state.to_mark.clear();
        state.is_stale = true;
    }
    if !std::mem::take(&mut state.is_stale) {
        return;
    }
    state.reloads += 1;
    let number = state.reloads;
    let job = Job::query(HomeData, move |home, cx: &mut Cx<'_, Student>| {
        if cx.model.stale_home.reloads == number {
            cx.model.home = Some(home);
            mark_waiting(cx);
        }
    });
    cx.model.stale_home.reload = cx.start_for_model(job.quiet());
}

/// Marks the assignment's unread notifications of the given kinds as read.
pub fn mark_read(assignment_ref: &AssignmentRef, kinds: &[NotificationKind], cx: &mut Cx<'_, Student>) {
    refresh(cx);
    cx.model.stale_home.to_mark.push((assignment_ref.clone(), kinds.to_vec()));
    if !cx.model.stale_home.reload.is_running() {
        mark_waiting(cx);
    }
}

fn mark_waiting(cx: &mut Cx<'_, Student>) {
    for (assignment_ref, kinds) in std::mem::take(&mut cx.model.stale_home.to_mark) {
        let ids = cx.model.unread_notification_ids(&assignment_ref, &kinds);
        if !ids.is_empty() {
            cx.try_quietly(notification::mark_read(&assignment_ref.course, ids));
        }
    }
}
