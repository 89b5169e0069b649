//! Marks an assignment's notifications as read when the student opens its screen.

use lectern_proto::v1::NotificationKind;
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::shared::{self, notifications};

use crate::effects::Effect;
use crate::model::AssignmentRef;
use crate::program::Student;

/// Marks the assignment's unread notifications of the given kinds as read.
pub fn mark_read(assignment_ref: &AssignmentRef, kinds: &[NotificationKind], cx: &mut Cx<'_, Student>) {
    for id in cx.model.unread_notification_ids(assignment_ref, kinds) {
        let course = assignment_ref.course.clone();
        cx.run(Effect::Shared(shared::Effect::Notifications(notifications::Effect::Read { course, id })));
    }
}
