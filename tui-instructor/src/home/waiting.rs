//! The list of work to grade across all of the user's courses.

use lectern_proto::v1;
use lectern_tui_kit::action::Scope;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::WAITING_SCOPE;
use crate::app::effects::{Effect, Message, Read};
use crate::app::program::Cx;
use crate::assignments::assignment;
use crate::grading::marking::queue::QueueScreen;
use crate::legacy::listing::{Listing, Rows};
use crate::ui::labels;

/// The list of assignments that have ungraded submissions.
pub struct WorkToGrade {
    /// The slugs of the courses to include.
    pub courses: Vec<String>,
}

impl Listing for WorkToGrade {
    type Row = v1::Assignment;
    type Value = Vec<v1::Assignment>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Submission, v1::EventKind::Grade];
    const NO_SELECTION_MESSAGE: &'static str = "No work needs a grade.";

    fn scope(&self) -> &'static Scope {
        &WAITING_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Assignment| format!("{}/{}", it.course_slug, it.slug);
        List::new(Table::new(columns(), key, Self::NO_SELECTION_MESSAGE), "the work to grade")
    }

    fn title(&self) -> String {
        "to grade".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Work to grade".into()
    }

    fn course(&self) -> Option<&str> {
        None
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Waiting(self.courses.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Waiting(assignments) = message { Some(assignments) } else { None }
    }

    fn open(&self, assignment: &v1::Assignment, cx: &mut Cx<'_>) -> bool {
        cx.push(QueueScreen::new(assignment.clone()).ungraded_only());
        true
    }
}

fn columns() -> Vec<Column<v1::Assignment>> {
    vec![
        Column::new("title", Width::Fill(2), assignment::screen::title).min_width(19),
        Column::new("course", Width::Fixed(10), |it: &v1::Assignment, _| Line::raw(it.course_slug.clone()))
            .sorted_by(|a, b| a.course_slug.cmp(&b.course_slug)),
        Column::new("name", Width::Fixed(12), |it: &v1::Assignment, _| Line::raw(it.slug.clone())).drop_order(1),
        Column::new("due", Width::Fixed(17), assignment::screen::due)
            .drop_order(2)
            .sorted_by(|a, b| assignment::screen::due_at_ms(a).cmp(&assignment::screen::due_at_ms(b))),
        Column::new("to grade", Width::Fixed(8), |it: &v1::Assignment, ctx| {
            labels::count(it.counts.unwrap_or_default().needs_grading, ctx)
        })
        .right(),
    ]
}
