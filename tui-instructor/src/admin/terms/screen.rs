//! The list of academic terms, and the form with which administrators add and edit them.

use lectern_frontend::text::zone;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::screen::{About, Confirm, Screen};
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Table, Timing};

use super::Terms;
use super::columns::columns;
use super::keys::TERMS_SCOPE;
use crate::app::{Cx, FormScreen, Instructor, Job, Rows};
use crate::ui::keys::{ADD, DELETE, EDIT};

pub fn list() -> impl Screen<Instructor> {
    ListScreen::new(List)
}

struct List;

impl Listing<Instructor> for List {
    type Row = v1::Term;
    type Query = Terms;

    const HEADING: &'static str = "Terms";
    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT, DELETE];
    const NO_SELECTION_MESSAGE: &str = "No term is selected.";

    fn about(&self) -> About {
        About::new(&TERMS_SCOPE, "terms")
    }

    fn list(&self) -> Rows<Self> {
        let empty = format!("No terms yet. Press {ADD} to add one.");
        let table = Table::new(columns(), |term: &v1::Term| term.term_id.clone(), empty).dated(timing);
        LiveTable::new(Terms::default(), table, "the terms")
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (ADD, _) => cx.push(form(None)),
            (OPEN | EDIT, Some(term)) => cx.push(form(Some(term))),
            (DELETE, Some(term)) => {
                let question = Confirm {
                    question: format!("Delete the term {}?", term.name),
                    consequence: "Its courses keep the name.".into(),
                    yes: "delete".into(),
                };
                let request = v1::DeleteTermRequest { term: term.term_id.clone() };
                cx.start(Job::save(request).confirm(question).saying("Term deleted."));
            }
            _ => return false,
        }
        true
    }
}

fn form(term: Option<&v1::Term>) -> FormScreen {
    let (existing, zone) = (term.cloned().unwrap_or_default(), zone::current());
    let form = Form::new([
        Field::text("name", "Name").required().value(&existing.name).hint("such as Autumn 2026"),
        Field::start_date("starts", "Starts").date_value(existing.starts_at_ms, &zone).hint("such as 2026-09-01 00:00"),
        Field::date("ends", "Ends").date_value(existing.ends_at_ms, &zone).hint("its last day"),
    ]);
    let title = if term.is_some() { format!("Term {}", existing.name) } else { "New term".into() };
    FormScreen::new(title, "this term", form, move |form| {
        let (name, starts_at_ms, ends_at_ms) = (form.text("name"), form.date("starts"), form.date("ends"));
        let job = if existing.term_id.is_empty() {
            Job::save(v1::CreateTermRequest { name, starts_at_ms, ends_at_ms })
        } else {
            let term = existing.term_id.clone();
            Job::save(v1::UpdateTermRequest { term, name, starts_at_ms, ends_at_ms })
        };
        Ok(job.saying("Term saved."))
    })
    .zone(zone)
    .note("Type its name in a course's settings. After its end, its courses are folded on the home screen.")
}

fn timing(term: &v1::Term, now_ms: i64) -> Timing {
    Timing { is_finished: term.ends_at_ms.is_some_and(|end| end < now_ms), date_ms: term.ends_at_ms }
}
