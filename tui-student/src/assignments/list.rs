//! The Assignments tab of the course screen.

use lectern_frontend::features::deadlines::earn_back;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{About, Cx};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Timing, Width};
use ratatui::text::Line;

use super::keys::ASSIGNMENTS_SCOPE;
use crate::app::Rows;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses::AssignmentList;
use crate::quizzes::screen::QuizScreen;
use crate::ui::labels;

pub struct Assignments {
    course: String,
}

impl Assignments {
    pub fn new(course: &str) -> Self {
        Self { course: course.into() }
    }
}

impl Listing<Student> for Assignments {
    type Row = v1::Assignment;
    type Query = AssignmentList;

    const HEADING: &'static str = "Assignments";
    const NO_SELECTION_MESSAGE: &'static str = "No assignment is selected.";

    fn about(&self) -> About {
        About::new(&ASSIGNMENTS_SCOPE, "assignments")
    }

    fn list(&self) -> Rows<Self> {
        let by_date = |all: &Vec<v1::Assignment>| {
            let mut all = all.clone();
            all.sort_by_key(|assignment| labels::due_or_closing_date(assignment).unwrap_or(i64::MAX));
            all
        };
        LiveTable::with_rows(AssignmentList(self.course.clone()), table(), "the assignments", by_date)
    }

    fn selection(&self, row: &Self::Row, list: Selection) -> Selection {
        list.with_assignment(&row.slug)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) -> bool {
        let Some(assignment) = rows.selected().filter(|_| *action == OPEN) else { return false };
        let assignment_ref = AssignmentRef::new(&self.course, &assignment.slug);
        if lectern_frontend::features::quizzes::quiz::is_quiz(assignment) {
            cx.push(QuizScreen::new(assignment_ref));
        } else {
            cx.push(AssignmentScreen::new(assignment_ref));
        }
        true
    }

    fn cached(&self, model: &Model) -> Option<Vec<v1::Assignment>> {
        model.assignments.get(&self.course).cloned()
    }

    fn store_in_cache(&self, list: &Vec<v1::Assignment>, model: &mut Model) {
        model.assignments.insert(self.course.clone(), list.clone());
    }

    fn wakes_at(&self, rows: &Rows<Self>, now_ms: i64) -> Option<i64> {
        let dates = rows.table().rows().iter().filter_map(labels::due_or_closing_date);
        dates.map(|due| text::relative_time_changes_at(due, now_ms)).min()
    }
}

/// Work is finished once it has closed, or is done and no longer due. Until then, the student may improve it.
fn timing(assignment: &v1::Assignment, now_ms: i64) -> Timing {
    let mine = assignment.mine.unwrap_or_default();
    if mine.under_way {
        return Timing { is_finished: false, date_ms: Some(now_ms) };
    }

    let has_attempts = mine.allowed_attempts == 0 || mine.attempts_used < mine.allowed_attempts;
    if has_attempts && let Some(until_ms) = earn_back::open_until(assignment, now_ms) {
        return Timing { is_finished: false, date_ms: Some(until_ms) };
    }

    let date_ms = labels::due_or_closing_date(assignment);
    let can_improve = has_attempts && !mine.excused && date_ms.is_some_and(|due| due >= now_ms);
    let is_closed = mine.lock_at_ms.is_some_and(|closes| closes < now_ms);
    Timing { is_finished: is_closed || (labels::is_done(&mine) && !can_improve), date_ms }
}

fn table() -> Table<v1::Assignment> {
    let due = |assignment: &v1::Assignment, ctx: &RenderContext| {
        let done = assignment.mine.as_ref().is_some_and(labels::is_done);
        let due = labels::due_or_closing_date(assignment);
        Line::styled(labels::short_due(due, ctx), labels::due_style(due, done, ctx))
    };
    let title = |assignment: &v1::Assignment, _: &RenderContext| {
        Line::raw(assignment.settings.as_ref().map_or_default(|settings| settings.title.clone()))
    };
    let columns = vec![
        Column::new("title", Width::Fill(1), title).min_width(30),
        Column::new("due", Width::Fixed(10), due).right().drop_order(2).sorted_by(|a, b| {
            labels::due_or_closing_date(a).unwrap_or(i64::MAX).cmp(&labels::due_or_closing_date(b).unwrap_or(i64::MAX))
        }),
        Column::new("state", Width::Fixed(16), |assignment: &v1::Assignment, ctx| {
            Line::from(labels::assignment_status(assignment, ctx))
        }),
    ];
    Table::new(columns, |assignment: &v1::Assignment| assignment.slug.clone(), "This course has no assignments yet.")
        .extra_filter_text(|assignment| assignment.slug.clone())
        .dated(timing)
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::list_screen::ListScreen;

    use super::*;
    use crate::tests::{NOW_MS, fixtures, open};

    #[test]
    fn opens_on_work_that_can_still_be_submitted() {
        for (overdue_closes_at, expected) in [(NOW_MS + 1, "▸ Hello, world"), (NOW_MS - 1, "▸ Sorting a list")] {
            let mut all = fixtures::assignments();
            all[1].mine.as_mut().unwrap().lock_at_ms = Some(overdue_closes_at);

            let mut program = open(ListScreen::new(Assignments::new("cs101")));
            program.answer_query::<AssignmentList>(Ok(all));
            program.assert_shows(expected);
        }
    }
}
