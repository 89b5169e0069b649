//! The list of academic terms, and the form with which administrators add and edit them.

use lectern_proto::v1;
use lectern_text::zone;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::TERMS_SCOPE;
use crate::app::effects::{Change, Effect, Message, Read};
use crate::app::model::Model;
use crate::legacy::form::FormScreen;
use crate::legacy::listing::{Listing, Rows};
use crate::ui::keys::DELETE;

/// The list of academic terms.
pub struct Terms;

impl Listing for Terms {
    type Row = v1::Term;
    type Value = Vec<v1::Term>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Course];
    const NO_SELECTION_MESSAGE: &'static str = "No term is selected.";
    const DELETED_MESSAGE: &'static str = "Term deleted.";

    fn scope(&self) -> &'static Scope {
        &TERMS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let empty = "No terms yet. Press a to add one.";
        List::new(Table::new(columns(), |term: &v1::Term| term.term_id.clone(), empty), "the terms")
    }

    fn title(&self) -> String {
        "terms".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Terms".into()
    }

    fn course(&self) -> Option<&str> {
        None
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Terms)
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Terms(terms) = message { Some(terms) } else { None }
    }

    fn form(&self, term: Option<&v1::Term>, _rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        Some(form(term))
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let term = rows.selected().filter(|_| *action == DELETE)?;
        let question = Confirm {
            question: format!("Delete the term {}?", term.name),
            consequence: "Its courses keep the name.".into(),
            yes: "delete".into(),
        };
        Some((question, Change::DeleteTerm(v1::DeleteTermRequest { term: term.term_id.clone() })))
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
        Ok(if existing.term_id.is_empty() {
            Change::CreateTerm(v1::CreateTermRequest { name, starts_at_ms, ends_at_ms }).into()
        } else {
            let term = existing.term_id.clone();
            Change::UpdateTerm(v1::UpdateTermRequest { term, name, starts_at_ms, ends_at_ms }).into()
        })
    })
    .zone(zone)
    .note("Type its name in a course's settings. After its end, its courses are folded on the home screen.")
    .on_success(|_, cx| cx.toast(Tone::Good, "Term saved."))
}

fn columns() -> Vec<Column<v1::Term>> {
    type Row = v1::Term;
    vec![
        Column::new("term", Width::Fill(1), |term: &Row, _| Line::raw(term.name.clone()))
            .sorted_by(|a, b| a.name.cmp(&b.name)),
        Column::new("starts", Width::Fixed(18), |term: &Row, ctx| Line::raw(ctx.optional_time(term.starts_at_ms)))
            .sorted_by(|a, b| a.starts_at_ms.cmp(&b.starts_at_ms)),
        Column::new("ends", Width::Fixed(18), |term: &Row, ctx| Line::raw(ctx.optional_time(term.ends_at_ms)))
            .drop_order(1)
            .sorted_by(|a, b| a.ends_at_ms.cmp(&b.ends_at_ms)),
    ]
}
