//! Orders the menu's items by how well they match a query.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use nucleo_matcher::pattern::{AtomKind, CaseMatching, Normalization, Pattern};
use nucleo_matcher::{Config, Matcher, Utf32Str};

use super::item::{Choice, Item, Rank};
use crate::place::{PAGE, THREAD};
use crate::text;

/// A shorter word starts too many others to suggest an entry by itself.
const MIN_TELLING_BYTES: usize = 3;

/// Returns the indexes of the items that match `query`, best first. Fuzzy matches are returned only if no item contains
/// the query's words.
pub(super) fn search(query: &str, items: &[Item]) -> Vec<usize> {
    let query = text::folded(query.trim());
    if query.is_empty() {
        return (0..items.len()).collect();
    }

    let is_thread = |at: &usize| matches!(&items[*at].choice, Choice::Place(place) if place.is(THREAD));
    let (threads, mut found): (Vec<_>, Vec<_>) = with_all_words(&query, items).into_iter().partition(is_thread);
    if found.is_empty() {
        found = entries_before_a_name(&query, items);
    }
    found.extend(threads);

    if found.is_empty() {
        found = fuzzy(&query, items);
    }
    if found.is_empty() {
        found = closest_entries(&query, items);
    }
    found
}

fn with_all_words(query: &str, items: &[Item]) -> Vec<usize> {
    // `extension` means "Give an extension" rather than the list "Extension requests".
    let names_entry = items.iter().any(|item| item.is_entry_with_words(query));
    let is_page = |item: &Item| match &item.choice {
        Choice::Place(place) => place.is(PAGE),
        choice => matches!(choice, Choice::Page(..)),
    };
    let rank = |item: &Item| match item.rank(query) {
        Some(Rank::Prefix) if names_entry && is_page(item) => Some(Rank::SharedPrefix),
        other => other,
    };

    // An entry may be unavailable only for the selection, and the user may go on to name another place.
    let is_out_of_reach = |item: &Item| item.reason.is_some() && !item.is_entry();
    let matches = items.iter().enumerate().filter_map(|(at, item)| Some((rank(item)?, item, at)));
    let mut ranked: Vec<_> = matches.map(|(rank, item, at)| (is_out_of_reach(item), rank, at)).collect();
    ranked.sort_unstable();

    without_doubles(ranked.into_iter().map(|(.., at)| at), items)
}

/// Leaves out an entry whose page is listed before it, and the pages of an entry that is listed before them.
fn without_doubles(ranked: impl Iterator<Item = usize>, items: &[Item]) -> Vec<usize> {
    let mut is_listed_as_page = BTreeMap::new();
    let is_new = |at: &usize| match items[*at].choice {
        Choice::Entry(entry) => !*is_listed_as_page.entry(entry).or_insert(false),
        Choice::Page(entry, _) => *is_listed_as_page.entry(entry).or_insert(true),
        _ => true,
    };
    ranked.filter(is_new).collect()
}

/// Returns the entries that match the start of the query. The last words may name a place, as in `publish homework 2`.
fn entries_before_a_name(query: &str, items: &[Item]) -> Vec<usize> {
    for (end, _) in query.rmatch_indices(' ') {
        let entries = items.iter().enumerate().filter(|(_, item)| item.is_entry());
        let mut ranked: Vec<_> = entries.filter_map(|(at, item)| Some((item.rank(&query[..end])?, at))).collect();
        ranked.sort_unstable();
        if !ranked.is_empty() {
            return ranked.into_iter().map(|(_, at)| at).collect();
        }
    }
    Vec::new()
}

fn fuzzy(query: &str, items: &[Item]) -> Vec<usize> {
    let pattern = Pattern::new(query, CaseMatching::Ignore, Normalization::Smart, AtomKind::Fuzzy);
    let mut matcher = Matcher::new(Config::DEFAULT);
    let mut buffer = Vec::new();

    let mut scored = Vec::new();
    for (at, item) in items.iter().enumerate() {
        // A whole sentence contains almost any few letters in order.
        if matches!(item.choice, Choice::Command(_)) {
            continue;
        }
        let both = item.folded[..2].join(" ");
        let score = pattern.score(Utf32Str::new(&both, &mut buffer), &mut matcher);
        scored.extend(score.map(|score| (Reverse(score), at)));
    }
    scored.sort_unstable();
    without_doubles(scored.into_iter().map(|(_, at)| at), items)
}

/// Returns the entries that have some of the query's words, best first. People use words that no entry has, as in
/// `forgive late penalty`. A word counts for more if few entries have it.
fn closest_entries(query: &str, items: &[Item]) -> Vec<usize> {
    let mut scores: BTreeMap<usize, usize> = BTreeMap::new();
    for word in query.split_whitespace().filter(|word| word.len() >= MIN_TELLING_BYTES) {
        let has_word = |at: &usize| items[*at].is_entry() && items[*at].rank(word).is_some();
        let entries: Vec<usize> = (0..items.len()).filter(has_word).collect();
        for at in &entries {
            *scores.entry(*at).or_default() += items.len() / entries.len();
        }
    }

    let mut closest: Vec<usize> = scores.keys().copied().collect();
    closest.sort_by_key(|at| Reverse(scores[at]));
    closest
}

/// Returns the end of `query` that `entry` doesn't match, and that may therefore name one of its `targets`.
///
/// It can include the entry's last keyword: `grade homework 2` means Homework 2, not Lab 2.
pub(super) fn name_after<'q>(query: &'q str, entry: &Item, targets: &[Item]) -> &'q str {
    let query = query.trim_end();
    let matches = |end: &usize| entry.rank(&text::folded(query[..*end].trim())).is_some();
    let mut ends = std::iter::once(query.len()).chain(query.rmatch_indices(' ').map(|(at, _)| at));
    let Some(end) = ends.find(matches) else { return "" };

    let unused = query[end..].trim();
    let Some(at) = query[..end].trim_end().rfind(' ') else { return unused };

    let longer = &query[at + 1..];
    let folded = text::folded(longer);
    let is_title = targets.iter().any(|target| target.folded[0].starts_with(&folded));
    if is_title && !unused.is_empty() { longer } else { unused }
}

/// Returns the words of `name` that match one of the `targets`. Of `ada hw1`, only `hw1` matches an assignment.
pub(super) fn words_that_match(name: &str, targets: &[Item]) -> String {
    let matches = |words: &str| {
        let words = text::folded(words);
        targets.iter().any(|target| target.rank(&words).is_some())
    };
    if matches(name) {
        return name.into();
    }

    let words = name.split_whitespace().filter(|word| word.len() >= MIN_TELLING_BYTES && matches(word));
    words.collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::REFRESH;
    use crate::place::Place;

    fn items() -> Vec<Item> {
        let places = [
            Place::new("cs101/announcements", "Announcements of Introduction to Programming", "tab"),
            Place::new("cs101/hw1", "Minutes and hours", "assignment"),
            Place::new("cs101", "Introduction", "course"),
            Place::new("cs101/notes-1", "Notes 1: Values, with 2 examples", "page"),
            Place::new("cs101/notes-2", "Notes 2: Loops", "page"),
            Place::new("cs101/ada", "Ada Núñez", "student").with_keywords("S-4711"),
        ];
        std::iter::once(Item::action(&REFRESH, "Everywhere", "f5".into()))
            .chain(places.iter().map(Item::place))
            .collect()
    }

    fn entry(index: usize, title: &str, words: &str) -> Item {
        Item::new(Choice::Entry(index), title, "", [title, "", words])
    }

    fn find(query: &str) -> Vec<String> {
        let items = items();
        search(query, &items).into_iter().map(|at| items[at].title.clone()).collect()
    }

    #[test]
    fn keyword_can_also_name_the_target() {
        let read = entry(0, "Read", "notes");
        assert_eq!(name_after("read notes 2", &read, &items()), "notes 2");
        assert_eq!(name_after("read notes 2", &read, &[]), "2");
        assert_eq!(name_after("read notes ", &read, &items()), "");
    }

    #[test]
    fn name_is_split_between_kinds_of_places() {
        assert_eq!(words_that_match("ada hw1", &items()[..3]), "hw1");
        assert_eq!(words_that_match("ada hw1", &items()[6..]), "ada");
    }

    #[test]
    fn unknown_word_does_not_hide_entries() {
        let titles = ["Edit a quiz", "Edit the late rules", "Waive a penalty", "Post grades"];
        let entries: Vec<_> = titles.iter().enumerate().map(|(at, title)| entry(at, title, "")).collect();

        assert_eq!(search("kindly edit this penalty", &entries), [2, 0, 1]);
        assert!(search("order a pizza", &entries).is_empty());
    }

    #[test]
    fn page_and_its_entry_are_listed_once() {
        let place = Place::new("cs101/teams", "Teams", "screen");
        let page = Item { choice: Choice::Page(0, place.clone()), ..Item::place(&place) };
        let items = [page, entry(0, "Show the teams", "")];

        assert_eq!(search("teams", &items), [0]);
        assert_eq!(search("show teams", &items), [1]);
    }

    #[test]
    fn query_matches_name_title_or_keyword() {
        for (query, title) in [
            ("hw1", "Minutes and hours"),
            ("cs101", "Introduction"),
            ("Notes 2", "Notes 2: Loops"),
            ("nunez", "Ada Núñez"),
            ("4711", "Ada Núñez"),
            ("reload", "refresh"),
        ] {
            assert_eq!(find(query)[0], title, "{query}");
        }
    }

    /// The query "notes" also fuzzily matches the announcements' title, which contains those letters in order.
    #[test]
    fn fuzzy_matches_are_a_fallback() {
        assert_eq!(find("notes"), ["Notes 1: Values, with 2 examples", "Notes 2: Loops"]);
        assert_eq!(find("mnts hrs")[0], "Minutes and hours");
    }
}
