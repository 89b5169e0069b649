//! A course's roster.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{CODES, PEOPLE_SCOPE, REMOVE, ROLE};
use super::{Roster, form, has_page, section_of, state_label};
use crate::app::previews::{self, Pane};
use crate::app::{Cx, Instructor, Model, Rows, open};
use crate::ui::keys::{ADD, IMPORT};
use crate::ui::labels;
use crate::ui::roles;
use crate::ui::section_filter::filtered_list;

pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    filtered_list(course, List { course: course.to_owned() })
}

struct List {
    course: String,
}

impl Listing<Instructor> for List {
    type Row = v1::Enrollment;
    type Query = Roster;

    const ROW_ACTIONS: &[Action] = &[OPEN, ROLE, REMOVE];
    const NO_SELECTION_MESSAGE: &str = "No person is selected.";

    fn about(&self) -> About {
        About::new(&PEOPLE_SCOPE, "people")
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Enrollment| labels::username(it.person.as_ref());
        let empty = format!("No people yet. Press {ADD} to add someone, or {IMPORT} to import a roster.");
        let table = Table::new(columns(), key, empty);
        LiveTable::new(
            Roster::of(&self.course),
            table.extra_filter_text(|it| format!("{}\n{}", labels::username(it.person.as_ref()), it.sis_user_id)),
            "the people",
        )
    }

    fn selection(&self, row: &Self::Row, list: Selection) -> Selection {
        Selection { person: row.person.clone(), is_student: has_page(row), ..list }
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        match rows.value().map_or(0, Vec::len) {
            0 => "People".into(),
            count => format!("People: {count}"),
        }
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let all_signed_in = || rows.value().is_some_and(|people| people.iter().all(|it| it.activated));
        (*action == CODES && all_signed_in()).then(|| "Everyone has signed in already.".into())
    }

    fn forbidden(&self, action: &Action, who: &Self::Row, model: &Model) -> Option<String> {
        match *action {
            OPEN if !has_page(who) => {
                roles::senders_of::<v1::UpdateEnrollmentRequest>(&Selection::of_course(&self.course), model)
            }
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let course = &self.course;
        match (*action, rows.selected()) {
            (OPEN, Some(who @ v1::Enrollment { person: Some(student), .. })) if has_page(who) => {
                open::student(course, student, cx);
            }
            (OPEN | ROLE, Some(who)) => cx.push(form::edit(course, who)),
            (REMOVE, Some(who)) => cx.push(form::remove(course, who)),
            (CODES, who) => cx.push(form::codes(course, who)),
            _ => return false,
        }
        true
    }

    fn cached(&self, model: &Model) -> Option<Vec<v1::Enrollment>> {
        model.cache.people.get(&self.course).cloned()
    }

    fn store_in_cache(&self, people: &Vec<v1::Enrollment>, model: &mut Model) {
        model.cache.people.insert(self.course.clone(), people.clone());
    }

    fn preview(&self, who: &v1::Enrollment, pane: &Pane<'_>) -> Option<Preview> {
        let person = who.person.as_ref()?;
        if has_page(who) {
            return Some(previews::student(&self.course, person, pane));
        }

        let fields = [
            ("Role", labels::role(who.r#type()).to_owned()),
            ("State", state_label(who).to_owned()),
            ("Username", person.username.clone()),
            ("Email", who.email.clone()),
            ("Section", section_of(who)),
        ];
        Some(Preview { title: labels::name(Some(person)), lines: pane.fields(fields) })
    }
}

fn has_several_sections(rows: &[v1::Enrollment]) -> bool {
    rows.iter()
        .any(|row| row.section != rows[0].section || !row.more_sections.is_empty() || !row.only_sections.is_empty())
}

fn columns() -> Vec<Column<v1::Enrollment>> {
    type Row = v1::Enrollment;
    let state = |row: &Row, ctx: &RenderContext| {
        Line::styled(state_label(row), if row.activated { ctx.theme.text } else { ctx.theme.warn })
    };
    vec![
        Column::text("name", Width::Fill(2), |row: &Row| labels::name(row.person.as_ref())).min_width(20),
        Column::text("username", Width::Fill(4), |row: &Row| labels::username(row.person.as_ref()))
            .min_width(18)
            .drop_order(1),
        Column::new("role", Width::Fixed(10), |row: &Row, _| Line::raw(labels::role(row.r#type())))
            .sorted_by(|a, b| a.r#type.cmp(&b.r#type)),
        Column::new("state", Width::Fixed(9), state)
            .shown_if(|rows| rows.iter().any(|row| row.state() != v1::EnrollmentState::Active))
            .drop_order(2)
            .sorted_by(|a, b| (a.activated, a.state).cmp(&(b.activated, b.state))),
        Column::new("section", Width::Fixed(10), |row: &Row, _| Line::raw(section_of(row)))
            .shown_if(has_several_sections)
            .drop_order(5),
        Column::new("email", Width::Fill(2), |row: &Row, ctx| Line::styled(row.email.clone(), ctx.theme.dim))
            .min_width(36)
            .drop_order(6),
    ]
}
