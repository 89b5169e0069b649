//! Orders the menu's items by how well they match a query.
//!
//! Places are found by the letters of their names. All other items are jobs, which are found by what the words mean.

mod names;
mod query;
mod score;
#[cfg(test)]
mod tests;
mod vocabulary;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::mem::discriminant;

use nucleo_matcher::pattern::{AtomKind, CaseMatching, Normalization, Pattern};
use nucleo_matcher::{Config, Matcher, Utf32Str};
use query::Query;
use score::Score;
pub(super) use score::Wording;
use vocabulary::Class;

use super::item::Item;
use crate::place::{PAGE, THREAD};
use crate::text;

/// A job is listed only if it has this share of the best job's points.
const MIN_SHARE_OF_BEST: f32 = 0.6;
/// A query this short can be the start of a thread's title by chance.
const MAX_CHANCE_WORDS: usize = 3;
const MAX_GUESSES: usize = 8;

/// The result of a search, as indexes of the items, best first.
#[derive(Default)]
pub(super) struct Found {
    pub(super) matches: Vec<usize>,
    /// Items that match only in part. The first is never destructive.
    pub(super) guesses: Vec<usize>,
    /// For each item, the places that the query names, by kind. They override the selection.
    pub(super) names: BTreeMap<usize, Vec<(&'static str, String)>>,
}

/// How an item matches, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Exact,
    PlacePrefix,
    JobTitle,
    PlaceWords,
    Job,
    PlaceLetters,
    /// A title that a student wrote doesn't displace a job by chance.
    Thread,
}

pub(super) fn search(typed: &str, items: &[Item]) -> Found {
    let typed = text::folded(typed.trim());
    if typed.is_empty() {
        return Found { matches: (0..items.len()).collect(), ..Found::default() };
    }

    let query = Query::new(&typed, items);
    let jobs = best_jobs(&query, items);
    let ranked = rank(&typed, &query, &jobs, items);

    let mut guesses = Vec::new();
    if ranked.iter().all(|(rank, _)| *rank > Rank::Job) {
        guesses.extend(jobs.iter().map(|(at, _)| *at));
    }
    if ranked.is_empty() {
        guesses.extend(fuzzy_places(&typed, items));
    }

    let matches = without_doubles(ranked.into_iter().map(|(_, at)| at).collect(), items);
    let guesses = harmless_first(without_doubles(guesses, items), items);
    let names = matches.iter().chain(&guesses).map(|at| (*at, names::names(&query, &items[*at]))).collect();
    Found { matches, guesses, names }
}

/// Returns the jobs that come close to the best one, best first.
fn best_jobs(query: &Query<'_>, items: &[Item]) -> Vec<(usize, Score)> {
    let jobs = items.iter().enumerate().filter(|(_, item)| item.is_job());
    let mut jobs: Vec<_> = jobs.filter_map(|(at, item)| Some((at, score::score(query, item)?))).collect();
    jobs.sort_by(|(_, a), (_, b)| b.points.total_cmp(&a.points));

    // Another screen's key is usually one step of a job that is listed anyway.
    let is_step = |at: usize| items[at].is_plain_key_elsewhere();
    let to_beat = jobs.iter().find(|(at, _)| !is_step(*at)).map_or(0.0, |(_, score)| score.points);
    jobs.retain(|(at, score)| !is_step(*at) || (score.is_complete && score.points > to_beat * score::PLAIN_KEY));

    let best = jobs.first().map_or(0.0, |(_, score)| score.points);
    // Destructive guesses need a harmless one to lead them, however weak it is.
    let harmless = jobs.iter().map(|(at, _)| *at).find(|at| !items[*at].is_destructive());
    jobs.retain(|(at, score)| score.points >= best * MIN_SHARE_OF_BEST || Some(*at) == harmless);
    jobs
}

/// Merges the places and the jobs that match in full.
fn rank(typed: &str, query: &Query<'_>, jobs: &[(usize, Score)], items: &[Item]) -> Vec<(Rank, usize)> {
    let mut ranked = Vec::new();
    let mut rank = Rank::JobTitle;
    let mut is_title = false;
    if jobs.first().is_some_and(|(_, best)| best.is_complete) {
        for (at, _) in jobs.iter().filter(|(_, score)| score.is_complete) {
            let mut words = query.words.iter().filter(|word| word.term.class != Class::Filler);
            if items[*at].is_entry() && words.all(|word| items[*at].wording().has_in_title(&word.term)) {
                is_title = true;
            } else {
                rank = Rank::Job;
            }
            ranked.extend((!items[*at].is_called(typed)).then_some((rank, *at)));
        }
    }

    // If several titles have the words, jobs that only mention them are noise.
    let has_title = |at: usize| query.words.iter().all(|word| items[at].wording().has_in_title(&word.term));
    if ranked.iter().take_while(|(_, at)| has_title(*at)).count() > 1 {
        ranked.retain(|(_, at)| has_title(*at));
    }

    let essence = query.essence();
    for (at, item) in items.iter().enumerate() {
        let Some(place) = item.as_place() else {
            ranked.extend(item.is_called(typed).then_some((Rank::Exact, at)));
            continue;
        };

        let rank = match rank_place(typed, item) {
            Some(Rank::Exact | Rank::PlacePrefix) if place.is(THREAD) && query.words.len() > MAX_CHANCE_WORDS => {
                Rank::PlaceWords
            }
            Some(_) if place.is(THREAD) => Rank::Thread,
            // `extension` means "Give an extension" rather than the list "Extension requests".
            Some(Rank::PlacePrefix) if is_title && (item.entry.is_some() || place.is(PAGE)) => Rank::PlaceWords,
            Some(rank) => rank,
            None if item.entry.is_some() || place.is(THREAD) || essence.is_empty() || essence == typed => continue,
            None => match rank_place(&essence, item) {
                Some(Rank::Exact) => Rank::PlaceWords,
                Some(Rank::PlacePrefix) if essence.contains(' ') => Rank::PlaceWords,
                Some(Rank::PlacePrefix | Rank::PlaceWords) if jobs.is_empty() => Rank::PlaceWords,
                _ => continue,
            },
        };
        ranked.push((rank, at));
    }

    ranked.sort_by_key(|(rank, _)| *rank);
    ranked
}

/// The last segment of a path also counts as the name, so `hw2` is an exact match for `cs101/hw2`.
fn rank_place(typed: &str, place: &Item) -> Option<Rank> {
    let [title, path, _] = place.folded.each_ref().map(String::as_str);
    let names = [title, path, path.rsplit('/').next().unwrap_or(path)];
    let starts_word = |word: &str| names.into_iter().flat_map(vocabulary::split).any(|it| it.starts_with(word));

    if !typed.split_whitespace().all(|word| place.folded.iter().any(|field| field.contains(word))) {
        None
    } else if names.contains(&typed) {
        Some(Rank::Exact)
    } else if names.iter().any(|it| it.starts_with(typed)) {
        Some(Rank::PlacePrefix)
    } else if vocabulary::split(typed).all(starts_word) {
        Some(Rank::PlaceWords)
    } else {
        Some(Rank::PlaceLetters)
    }
}

/// Returns the places that have the typed letters in order, best first.
fn fuzzy_places(typed: &str, items: &[Item]) -> Vec<usize> {
    let pattern = Pattern::new(typed, CaseMatching::Ignore, Normalization::Smart, AtomKind::Fuzzy);
    let mut matcher = Matcher::new(Config::DEFAULT);
    let mut buffer = Vec::new();

    let mut scored = Vec::new();
    for (at, item) in items.iter().enumerate().filter(|(_, item)| item.as_place().is_some()) {
        let both = item.folded[..2].join(" ");
        let score = pattern.score(Utf32Str::new(&both, &mut buffer), &mut matcher);
        scored.extend(score.map(|score| (Reverse(score), at)));
    }
    scored.sort_unstable();
    scored.into_iter().map(|(_, at)| at).collect()
}

/// Of an entry, its pages and the key of its tab, keeps whichever comes first.
fn without_doubles(mut listed: Vec<usize>, items: &[Item]) -> Vec<usize> {
    let mut listed_as = BTreeMap::new();
    listed.retain(|at| {
        let form = discriminant(&items[*at].choice);
        items[*at].entry.is_none_or(|entry| *listed_as.entry(entry).or_insert(form) == form)
    });
    listed
}

/// Moves the best harmless guess to the top, where a hasty Enter lands. Without one, there are no guesses.
fn harmless_first(mut guesses: Vec<usize>, items: &[Item]) -> Vec<usize> {
    let Some(harmless) = guesses.iter().position(|at| !items[*at].is_destructive()) else { return Vec::new() };
    guesses[..=harmless].rotate_right(1);
    guesses.truncate(MAX_GUESSES);
    guesses
}
