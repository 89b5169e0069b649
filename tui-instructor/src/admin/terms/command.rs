//! The `term` subcommands, which manage the academic terms that all courses share.

use lectern_frontend::features::json;
use lectern_frontend::session::{Query as _, Result, Session};
use lectern_frontend::text::{self as text, zone};
use lectern_proto::v1;
use lectern_tui_kit::widgets::table;
use serde_json::json;

use super::Terms;
use super::args::{TermCommand, TermDates};
use super::columns::columns;
use crate::ui::dates;

pub async fn run(command: TermCommand, session: &Session) -> Result<()> {
    match command {
        TermCommand::Create { name, dates } => {
            let request =
                v1::CreateTermRequest { name, starts_at_ms: parse_start(&dates)?, ends_at_ms: parse_end(&dates)? };
            show(&session.call(request).await?.term.unwrap_or_default(), session)
        }
        TermCommand::Update { term, name, dates } => {
            let before =
                Terms::default().run(session).await?.into_iter().find(|it| it.term_id == term || has_name(it, &term));
            let before = before.unwrap_or_else(|| v1::Term { name: term.clone(), ..Default::default() });
            let request = v1::UpdateTermRequest {
                term,
                name: name.unwrap_or(before.name),
                starts_at_ms: parse_start(&dates)?.or(before.starts_at_ms),
                ends_at_ms: parse_end(&dates)?.or(before.ends_at_ms),
            };
            show(&session.call(request).await?.term.unwrap_or_default(), session)
        }
        TermCommand::Delete { term } => {
            session.call(v1::DeleteTermRequest { term: term.clone() }).await?;
            session.show(json!({"deleted": term}), || format!("Deleted term {}.", text::clean(&term)))
        }
        TermCommand::List => {
            let mut terms = Terms::default().run(session).await?;
            terms.sort_by_key(|term| std::cmp::Reverse(term.starts_at_ms));
            session.show(json::list("terms", terms.iter().map(json::term).collect()), || {
                table::print(&columns(), &terms, "No terms yet.")
            })
        }
    }
}

fn has_name(term: &v1::Term, name: &str) -> bool {
    term.name.to_lowercase() == name.to_lowercase()
}

/// Parses the term's start date. A date without a time means the start of that day.
fn parse_start(dates: &TermDates) -> Result<Option<i64>> {
    dates.starts.as_deref().map(|typed| dates::parse_start(typed, &zone::current())).transpose()
}

/// Parses the term's end date. A date without a time means the end of that day.
fn parse_end(dates: &TermDates) -> Result<Option<i64>> {
    dates.ends.as_deref().map(|typed| dates::parse(typed, &zone::current())).transpose()
}

fn show(term: &v1::Term, session: &Session) -> Result<()> {
    session.show(json::term(term), || {
        let (starts, ends) = (text::optional_time(term.starts_at_ms), text::optional_time(term.ends_at_ms));
        format!("{}: {starts} to {ends}", text::clean(&term.name))
    })
}
