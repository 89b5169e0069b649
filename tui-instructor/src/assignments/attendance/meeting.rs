//! The form that creates today's meeting, the assignment for which attendance is taken.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::text;
use lectern_proto::{POINT, v1};
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::screen::AttendanceScreen;
use super::{MEETING_PREFIX, todays_meeting};
use crate::app::{Cx, FormScreen, Job};
use crate::ui::course_fields::{group_field, zone_of};
use crate::ui::fields::toggle;
use crate::ui::roles;

/// Opens the attendance list of today's meeting. If `all` has no such meeting, a form creates it first.
pub fn open(course: &str, all: &[v1::Assignment], cx: &mut Cx<'_>) {
    let request = todays_meeting(course, all, &zone_of(course, cx.model), cx.now_ms);
    let hw = AssignmentRef::new(course, &request.slug);
    if all.iter().any(|it| it.slug == request.slug) {
        return cx.push(AttendanceScreen::new(hw));
    }
    if roles::staff_of_all_sections(&Selection::of_course(course), cx.model).is_some() {
        return cx
            .toast(Tone::Bad, "Today has no meeting yet. It is for all sections, so ask an instructor to create it.");
    }

    let defaults = request.settings.clone().unwrap_or_default();
    let counts = defaults.points_possible > 0 && all.iter().any(|it| it.slug.starts_with(MEETING_PREFIX));
    let form = Form::new([
        Field::text("title", "Title").required().value(&defaults.title),
        toggle("counts", "Counts for the grade", counts).hint("if not, it is only a record, with 0 points"),
        Field::points("points", "Points")
            .required()
            .hint("for being there")
            .value(&text::points(if counts { defaults.points_possible } else { POINT }))
            .shown_if(|form| form.toggle("counts")),
        group_field(&defaults.group, cx.model, course).shown_if(|form| form.toggle("counts")),
    ]);
    let screen = FormScreen::new("Today's meeting", "the new meeting", form, move |form| {
        let counts = form.toggle("counts");
        let settings = v1::AssignmentSettings {
            title: form.text("title"),
            points_possible: form.points("points").filter(|_| counts).unwrap_or(0),
            group: if counts { form.text("group") } else { String::new() },
            ..defaults.clone()
        };
        let request = v1::CreateAssignmentRequest { settings: Some(settings), ..request.clone() };
        let list = AttendanceScreen::new(hw.clone());
        Ok(Job::change(request, |_, cx| cx.push(list)))
    });
    let note = "Save to take attendance. The meeting is for all sections, and gets a column in the gradebook. Each student sees their own mark at once.";
    cx.push(screen.note(note));
}
