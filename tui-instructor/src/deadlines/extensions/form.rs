//! Opens the form for an extension.

use lectern_proto::v1;
use lectern_session::args::AssignmentRef;

use super::Extensions;
use crate::app::{Cx, Job};

/// Opens the form for one student, after loading any extension that the student already has.
pub fn open(hw: AssignmentRef, student: v1::PersonRef, cx: &mut Cx<'_>) {
    cx.start(Job::query(Extensions::of(&hw), move |all, cx| {
        let is_theirs = |it: &v1::Override| it.student.as_ref().is_some_and(|person| person.user_id == student.user_id);
        let existing = all.into_iter().find(is_theirs);
        // The calling screen has already told apart students with the same name.
        let current = v1::Override { student: Some(student), ..existing.unwrap_or_default() };
        cx.push(super::screen::form(&hw, &current, cx.model));
    }));
}
