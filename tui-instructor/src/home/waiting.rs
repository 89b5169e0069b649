//! The list of work to grade across all of the user's courses.

use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::WAITING_SCOPE;
use crate::app::{Cx, Instructor, Rows};
use crate::assignments::assignment;
use crate::assignments::assignment::Assignments;
use crate::grading::marking::queue::QueueScreen;
use crate::ui::labels;

/// The assignments that have ungraded submissions.
#[derive(Clone, Debug, PartialEq)]
pub struct WorkToGrade {
    /// The slugs of the courses to include.
    pub courses: Vec<String>,
}

impl Query for WorkToGrade {
    type Output = Vec<v1::Assignment>;
    const EVENTS: &[EventKind] = &[EventKind::Submission, EventKind::Grade];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut all = Vec::new();
        for course in &self.courses {
            all.extend(Assignments { course: course.clone() }.run(session).await?);
        }
        all.retain(|it| it.counts.is_some_and(|counts| counts.needs_grading > 0));
        Ok(all)
    }
}

/// Returns the screen that lists the work to grade in these courses.
pub fn list(courses: &[v1::HomeCourse]) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List(WorkToGrade { courses: courses.iter().map(|course| course.slug.clone()).collect() }))
}

struct List(WorkToGrade);

impl Listing<Instructor> for List {
    type Row = v1::Assignment;
    type Query = WorkToGrade;

    const HEADING: &'static str = "Work to grade";
    const NO_SELECTION_MESSAGE: &str = "No work needs a grade.";

    fn about(&self) -> About {
        About::new(&WAITING_SCOPE, "to grade")
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Assignment| format!("{}/{}", it.course_slug, it.slug);
        LiveTable::new(self.0.clone(), Table::new(columns(), key, Self::NO_SELECTION_MESSAGE), "the work to grade")
    }

    fn selection(&self, row: &Self::Row, _list: Selection) -> Selection {
        Selection::of_course(&row.course_slug).with_assignment(&row.slug)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let (OPEN, Some(assignment)) = (*action, rows.selected()) else { return false };
        cx.push(QueueScreen::new(assignment.clone()).ungraded_only());
        true
    }
}

fn columns() -> Vec<Column<v1::Assignment>> {
    vec![
        Column::new("title", Width::Fill(2), assignment::screen::title).min_width(19),
        Column::text("course", Width::Fixed(10), |it: &v1::Assignment| it.course_slug.clone()),
        Column::new("name", Width::Fixed(12), |it: &v1::Assignment, _| Line::raw(it.slug.clone())).drop_order(1),
        Column::new("due", Width::Fixed(17), assignment::screen::due)
            .drop_order(2)
            .sorted_by(|a, b| assignment::due_at_ms(a).cmp(&assignment::due_at_ms(b))),
        Column::new("to grade", Width::Fixed(8), |it: &v1::Assignment, ctx| {
            labels::count(it.counts.unwrap_or_default().needs_grading, ctx)
        })
        .right(),
    ]
}
