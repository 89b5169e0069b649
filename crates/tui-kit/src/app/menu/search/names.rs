//! Finds the places that a query names for a row, as in `give ada an extension for homework 2`.

use super::query::{Mention, Query, Reading};
use super::vocabulary::Class;
use crate::app::menu::item::Item;
use crate::place::COURSE;

/// Returns what to search for among each kind of place that `item` needs.
pub(super) fn names(query: &Query<'_>, item: &Item) -> Vec<(&'static str, String)> {
    let kinds = item.needs.kinds();
    let mut names: Vec<_> = kinds.iter().filter_map(|kind| Some((*kind, name(query, item, kind)?))).collect();

    // A name that matches nothing must not fall back to the selection.
    let unnamed = kinds.iter().rfind(|kind| **kind != COURSE && names.iter().all(|(named, _)| named != *kind));
    if let Some(kind) = unnamed {
        let course = named_course(query).filter(|_| names.is_empty()).map(|course| format!("{course}/"));
        names.extend(unknown_word(query).or(course).map(|name| (*kind, name)));
    }
    names
}

/// Returns the path of the place that has most of the words. If several have as many, returns those words.
fn name(query: &Query<'_>, item: &Item, kind: &str) -> Option<String> {
    let course = named_course(query);
    let is_candidate = |mention: &&Mention<'_>| {
        let is_beyond_title = mention.words.iter().any(|at| {
            let term = &query.words[*at].term;
            (term.class != Class::Filler || at + 1 == query.words.len()) && !item.wording().has_in_title(term)
        });
        mention.place.is(kind) && is_beyond_title && course.is_none_or(|course| mention.place.split().0 == course)
    };
    let mut best: Vec<_> = query.mentions.iter().filter(is_candidate).collect();
    let most = best.iter().map(|mention| mention.words.len()).max()?;
    best.retain(|mention| mention.words.len() == most);

    if let [only] = best[..] {
        return Some(only.place.name.clone());
    }
    let words = best[0].words.iter().map(|at| &*query.words[*at].term.text);
    Some(course.into_iter().chain(words).collect::<Vec<_>>().join(" "))
}

/// Returns the course whose slug is in the query.
fn named_course<'a>(query: &Query<'a>) -> Option<&'a str> {
    let is_typed = |part: &str| query.words.iter().any(|word| word.term.text == part);
    let courses = query.mentions.iter().map(|mention| mention.place).filter(|place| place.is(COURSE));
    let slugs = courses.map(|place| &*place.name).filter(|slug| super::vocabulary::split(slug).all(is_typed));
    slugs.max_by_key(|slug| slug.len())
}

/// Returns the last word that neither a row nor a place has. It may name a place that is still loading.
fn unknown_word(query: &Query<'_>) -> Option<String> {
    let is_unknown = |at: &usize| {
        let word = &query.words[*at];
        let is_mentioned = query.mentions.iter().any(|mention| mention.words.contains(at));
        word.term.class == Class::Content && word.reading == Reading::Unknown && !is_mentioned
    };
    (0..query.words.len()).rfind(is_unknown).map(|at| query.words[at].term.text.clone())
}
