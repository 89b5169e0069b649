//! The list of the students who fail a test.

use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing, RowFilter as _};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{ANSWER_TEST, FAILING_SCOPE};
use super::{Failing, FailingStudent, Failures};
use crate::app::previews::Pane;
use crate::app::{Cx, Instructor, Rows};
use crate::grading::marking::screen::GradingScreen;
use crate::messages::help_queue;
use crate::messages::to_students::keys::MESSAGE_LIST;
use crate::messages::to_students::screen::{RecipientsScreen, addressed};
use crate::ui::keys::{SECTION_FILTER, SELECT_ROW, STUDENT_PAGE};
use crate::ui::labels;
use crate::ui::section_filter::SectionFilter;

pub fn list(query: Failing) -> impl Screen<Instructor> + use<> {
    let section =
        SectionFilter::with(&query.hw.course, |it: &FailingStudent, section| section.contains(it.person.as_ref()));
    ListScreen::new(List { query, section })
}

struct List {
    query: Failing,
    section: SectionFilter<FailingStudent>,
}

impl List {
    /// Opens the selected student's work. From there, the user can go on to the others.
    fn open_work(&self, rows: &Rows<Self>, cx: &mut Cx<'_>) {
        let settings = rows.value().and_then(|it| it.assignment.settings.as_ref());
        let points = settings.map_or(0, |settings| settings.points_possible);
        let students = rows.table().shown().filter_map(|it| it.person.clone()).collect();
        cx.push(GradingScreen::new(self.query.hw.clone(), points, students, rows.table().position()));
    }
}

impl Listing<Instructor> for List {
    type Row = FailingStudent;
    type Query = Failing;

    const ROW_ACTIONS: &[Action] = &[OPEN, MESSAGE_LIST, ANSWER_TEST, SELECT_ROW, STUDENT_PAGE];
    const NO_SELECTION_MESSAGE: &str = "No student is selected.";

    fn about(&self) -> About {
        About::new(&FAILING_SCOPE, "failing")
    }

    fn list(&self) -> Rows<Self> {
        let username = |it: &FailingStudent| labels::username(it.person.as_ref());
        let table = Table::new(columns(), username, "Nobody fails this test.").extra_filter_text(username);
        LiveTable::with_rows(self.query.clone(), table, "the results", |found: &Failures| found.students.clone())
    }

    fn selection(&self, row: &FailingStudent, _list: Selection) -> Selection {
        Selection::of_assignment(&self.query.hw).with_student(row.person.as_ref())
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        let heading = format!("{}/{}", self.query.hw.assignment, self.query.test);
        labels::with_selected(&self.section.heading(&heading), rows.table().marked().len())
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let found = rows.value()?;
        match *action {
            MESSAGE_LIST | SELECT_ROW | STUDENT_PAGE | SECTION_FILTER if found.assignment.names_hidden => {
                Some("This is graded anonymously.".into())
            }
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match *action {
            OPEN => self.open_work(rows, cx),
            ANSWER_TEST => {
                let current = rows.value().map_or_default(|it| it.answer.as_str());
                cx.push(help_queue::form::answer(self.query.hw.clone(), &self.query.test, current));
            }
            MESSAGE_LIST => {
                // The test's name stays out of the subject, because it may be hidden from students.
                let students = addressed(rows.table()).into_iter().filter_map(|it| it.person.clone());
                cx.push(RecipientsScreen::new(&self.query.hw.course, &self.query.hw.assignment, students));
            }
            SELECT_ROW => rows.table_mut().toggle_mark(),
            _ => return self.section.act(action, rows.table_mut(), cx),
        }
        true
    }

    fn answered(&mut self, rows: &mut Rows<Self>, cx: &mut Cx<'_>) {
        self.section.answered(rows.table_mut(), cx);
    }

    fn preview(&self, student: &FailingStudent, pane: &Pane<'_>) -> Option<Preview> {
        let title = format!("{}, attempt {}", labels::name(student.person.as_ref()), student.attempt);
        let output =
            if student.output.is_empty() { pane.note("The test printed nothing.") } else { pane.text(&student.output) };
        Some(Preview { title, lines: output })
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(found) = rows.value() else { return rows.view(area, canvas) };
        let theme = canvas.ctx.theme;
        let mut facts = vec![Span::styled(format!("{} of {} failing", found.students.len(), found.tested), theme.bad)];
        if found.assignment.names_hidden {
            facts.push(Span::styled("anonymous until posted", theme.dim));
        }
        if !found.answer.is_empty() {
            facts.push(Span::styled("the test has an answer", theme.good));
        }

        let below = canvas.header(area, canvas.ctx.facts(facts, area.width));
        rows.view(below, canvas);
    }
}

fn columns() -> Vec<Column<FailingStudent>> {
    type Row = FailingStudent;
    vec![
        Column::text("student", Width::Fill(1), |it: &Row| labels::name(it.person.as_ref())).min_width(18),
        Column::new("attempt", Width::Fixed(7), |it: &Row, _| Line::raw(it.attempt.to_string())).right(),
        Column::new("test score", Width::Fixed(10), |it: &Row, _| Line::raw(text::points(it.score)))
            .right()
            .sorted_by(|a, b| a.score.cmp(&b.score)),
    ]
}
