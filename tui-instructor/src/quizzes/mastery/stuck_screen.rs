//! The list of the students who are stuck on a topic.

use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing, RowFilter as _};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::STUCK_STUDENTS_SCOPE;
use super::stuck::{StuckStudent, StuckStudents};
use crate::app::{Cx, Instructor, Rows, open};
use crate::messages::to_students::keys::MESSAGE_LIST;
use crate::messages::to_students::screen::{RecipientsScreen, addressed};
use crate::ui::keys::{SELECT_ROW, STUDENT_PAGE};
use crate::ui::labels;
use crate::ui::section_filter::SectionFilter;

/// Returns the screen. `counted` is the number of struggling students from which the user came.
pub fn list(query: StuckStudents, counted: u32) -> impl Screen<Instructor> + use<> {
    let section = SectionFilter::with(&query.course, |it: &StuckStudent, section| section.contains(Some(&it.person)));
    ListScreen::new(List { query, counted, section })
}

struct List {
    query: StuckStudents,
    counted: u32,
    section: SectionFilter<StuckStudent>,
}

impl Listing<Instructor> for List {
    type Row = StuckStudent;
    type Query = StuckStudents;

    const ROW_ACTIONS: &[Action] = &[OPEN, MESSAGE_LIST, STUDENT_PAGE, SELECT_ROW];
    const NO_SELECTION_MESSAGE: &str = "No student is selected.";

    fn about(&self) -> About {
        About::new(&STUCK_STUDENTS_SCOPE, "students")
    }

    fn list(&self) -> Rows<Self> {
        let username = |it: &StuckStudent| it.person.username.clone();
        let table = Table::new(columns(), username, "Nobody struggles with this topic.").extra_filter_text(username);
        LiveTable::new(self.query.clone(), table, "the students")
    }

    fn selection(&self, row: &StuckStudent, list: Selection) -> Selection {
        list.with_student(Some(&row.person))
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        let heading = format!("Stuck on {}", self.query.topic);
        labels::with_selected(&self.section.heading(&heading), rows.table().marked().len())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(student)) => open::student(&self.query.course, &student.person, cx),
            (MESSAGE_LIST, _) => {
                let students = addressed(rows.table()).into_iter().map(|it| it.person.clone());
                cx.push(RecipientsScreen::new(&self.query.course, &self.query.topic, students));
            }
            (SELECT_ROW, _) => rows.table_mut().toggle_mark(),
            _ => return self.section.act(action, rows.table_mut(), cx),
        }
        true
    }

    fn answered(&mut self, rows: &mut Rows<Self>, cx: &mut Cx<'_>) {
        self.section.answered(rows.table_mut(), cx);
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(students) = rows.value() else { return rows.view(area, canvas) };
        let theme = canvas.ctx.theme;
        let mut facts = Vec::new();
        if self.query.asked_since_ms.is_some() {
            facts.push(Span::raw(format!("{} asked", students.iter().filter(|it| it.has_asked).count())));
        }

        let struggling = students.iter().filter(|it| it.struggles()).count();
        facts.push(Span::styled(format!("{struggling} struggling"), theme.bad));
        // The server counts by quizzes and practice alone, but tells staff only the level that the student sees.
        if struggling != self.counted as usize {
            let reason = format!("{} by quizzes and practice alone", self.counted);
            facts.push(Span::styled(reason, theme.dim));
        }

        let below = canvas.header(area, canvas.ctx.facts(facts, area.width));
        rows.view(below, canvas);
    }
}

fn columns() -> Vec<Column<StuckStudent>> {
    type Row = StuckStudent;
    let name = |it: &Row| labels::name(Some(&it.person));
    vec![
        Column::text("student", Width::Fill(1), name).min_width(18),
        Column::new("tutor", Width::Fixed(5), |it: &Row, _| Line::raw(if it.has_asked { "asked" } else { "" }))
            .shown_if(|students| students.iter().any(|it| it.has_asked)),
        Column::new("mastery", Width::Fixed(8), |it: &Row, ctx| match it.mastery.percent {
            Some(percent) if it.struggles() => Line::styled(format!("{percent}%"), ctx.theme.bad),
            Some(percent) => Line::raw(format!("{percent}%")),
            None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
        })
        .right()
        .sorted_by(|a, b| a.mastery.percent.cmp(&b.mastery.percent)),
        Column::new("right answers", Width::Fixed(13), |it: &Row, ctx| {
            Line::styled(format!("{} of {}", it.mastery.right, it.mastery.answers), ctx.theme.dim)
        })
        .right()
        .drop_order(1),
    ]
}
