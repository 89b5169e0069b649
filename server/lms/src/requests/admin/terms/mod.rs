//! Academic terms and their dates. Administrators manage terms, and a course refers to its term by name.
//!
//! A renamed term keeps its former names, so courses that use an old name stay in the term and show the new name. If
//! any terms are defined, a course's term must be one of them. If there are none, a course's term is free text.

use lectern_proto::internal::v1::{TermRecord, Words};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::{dates, term};
use crate::rules::audit;
use crate::store::phrases::{Value, audit_messages};

/// Creates a term. Only administrators can call this.
pub(crate) fn create_term(tx: &mut Tx<'_, '_>, request: &v1::CreateTermRequest) -> Result<v1::CreateTermResponse> {
    tx.actor.require_admin()?;
    if term::all(tx.store)?.len() >= limits::TERMS {
        return refuse(because::too_many_terms(&limits::TERMS));
    }
    let term = v1::Term {
        term_id: tx.ids.next_id(),
        name: validate::line("name", &request.name)?,
        starts_at_ms: request.starts_at_ms,
        ends_at_ms: request.ends_at_ms,
    };
    validate_and_store(tx, &term)?;
    write_audit(tx, "term.create", &"", &describe_term(&term));
    Ok(v1::CreateTermResponse { term: Some(term) })
}

/// Changes a term's name and dates. Only administrators can call this.
pub(crate) fn update_term(tx: &mut Tx<'_, '_>, request: &v1::UpdateTermRequest) -> Result<v1::UpdateTermResponse> {
    tx.actor.require_admin()?;
    let before = require_term(tx.store, &request.term)?;
    let term = v1::Term {
        term_id: before.term_id.clone(),
        name: validate::line("name", &request.name)?,
        starts_at_ms: request.starts_at_ms,
        ends_at_ms: request.ends_at_ms,
    };
    if term != before {
        validate_and_store(tx, &term)?;
        write_audit(tx, "term.update", &describe_term(&before), &describe_term(&term));
    }
    Ok(v1::UpdateTermResponse { term: Some(term) })
}

/// Deletes a term. Its courses keep the term name as free text. Only administrators can call this.
pub(crate) fn delete_term(tx: &mut Tx<'_, '_>, request: &v1::DeleteTermRequest) -> Result<v1::DeleteTermResponse> {
    tx.actor.require_admin()?;
    let term = require_term(tx.store, &request.term)?;
    let names = tx.store.prefix(tables::TermsByName, (), None, Order::Ascending, usize::MAX)?;
    for (name, _) in names.into_iter().filter(|(_, id)| **id == *term.term_id.as_bytes()) {
        tx.delete_row(tables::TermsByName, name);
    }
    tx.delete(tables::Terms, &term.term_id);
    emit_term_event(tx, &term);
    write_audit(tx, "term.delete", &describe_term(&term), &"");
    Ok(v1::DeleteTermResponse {})
}

fn validate_and_store(tx: &mut Tx<'_, '_>, term: &v1::Term) -> Result<()> {
    dates::check_time("starts_at_ms", term.starts_at_ms)?;
    dates::check_time("ends_at_ms", term.ends_at_ms)?;
    if term.starts_at_ms.zip(term.ends_at_ms).is_some_and(|(starts, ends)| ends <= starts) {
        return refuse(because::term_ends_before_it_starts());
    }
    let name = term::name_key(&term.name);
    if tx.store.get_raw(tables::TermsByName, &name)?.is_some_and(|id| id != term.term_id.as_bytes()) {
        return refuse(because::term_exists(&term.name));
    }
    tx.put_raw(tables::TermsByName, &name, term.term_id.clone().into_bytes());
    tx.put(tables::Terms, &term.term_id, &TermRecord { term: Some(term.clone()) });
    emit_term_event(tx, term);
    Ok(())
}

fn emit_term_event(tx: &mut Tx<'_, '_>, term: &v1::Term) {
    tx.event(EventKind::Course, CourseId::EMPTY, &term.term_id, Audience::Admins);
}

fn write_audit(tx: &mut Tx<'_, '_>, action: &str, before: &dyn Value, after: &dyn Value) {
    let subject = audit_messages::all_terms();
    audit::Entry::for_cluster(action, &subject).before(before).after(after).write(tx);
}

/// Describes a term for the audit log, for example `Autumn 2026, 2026-09-01T00:00:00Z to 2027-01-31T22:59:59Z`.
fn describe_term(term: &v1::Term) -> Words {
    let date =
        |date: Option<i64>| date.map_or_else(audit_messages::no_term_date, |date| dates::rfc3339(date).to_words());
    audit_messages::term(&term.name, &date(term.starts_at_ms), &date(term.ends_at_ms))
}

fn require_term(store: &dyn Store, name_or_id: &str) -> Result<v1::Term> {
    term::find(store, name_or_id)?.ok_or_else(|| term::unknown(name_or_id, &[]).into())
}

/// Returns the terms, oldest first.
pub fn list_terms(view: &View<'_>, request: &v1::ListTermsRequest) -> Result<v1::ListTermsResponse> {
    view.actor.user()?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let rows = (tables::Terms, (), Order::Ascending);
    let (terms, next_page_token) = paging::scan(view.store, rows, &page, |record: TermRecord| Ok(record.term))?;
    Ok(v1::ListTermsResponse { terms, next_page_token })
}

#[cfg(test)]
mod tests;
