//! Academic terms, such as semesters.

use lectern_proto::v1;

use crate::store::prelude::*;
use crate::store::refusal::Refusal;

pub(crate) fn name_key(name: &str) -> String {
    name.to_lowercase()
}

/// Looks up a term by its current name, a former name or its id.
pub(crate) fn find(store: &dyn Store, name_or_id: &str) -> StoreResult<Option<v1::Term>> {
    let id = store.get_raw(tables::TermsByName, &name_key(name_or_id))?;
    let record = store.get(tables::Terms, &id.as_deref().map_or(name_or_id.into(), String::from_utf8_lossy))?;
    Ok(record.and_then(|record| record.term))
}

pub(crate) fn unknown(name: &str, known: &[v1::Term]) -> Refusal {
    let names: Vec<&str> = known.iter().map(|term| &*term.name).collect();
    if names.is_empty() { because::no_term(&name) } else { because::no_term_among(&name, &names.join(", ")) }
}

pub(crate) fn all(store: &dyn Store) -> StoreResult<Vec<v1::Term>> {
    let rows = store.scan(tables::Terms, (), limits::TERMS)?;
    Ok(rows.into_iter().filter_map(|record| record.term).collect())
}

/// Refuses a term name that doesn't match a known term. Any name is accepted if no terms are defined.
pub(crate) fn check_name(store: &dyn Store, name: &str) -> Result<()> {
    if name.is_empty() || find(store, name)?.is_some() {
        return Ok(());
    }
    let known = all(store)?;
    if known.is_empty() { Ok(()) } else { Err(unknown(name, &known).into()) }
}
