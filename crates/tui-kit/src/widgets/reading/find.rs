//! Case-insensitive text search.

use std::ops::Range;

/// A lowercased text, ready for matching.
struct Folded {
    text: String,
    /// For each byte of `text`, the offset in the original text. `None` if the offsets are identical.
    offsets: Option<Vec<usize>>,
}

fn fold(text: &str) -> Folded {
    // Treat newlines as spaces, so that a query can match across a line break.
    if text.is_ascii() {
        return Folded { text: text.to_ascii_lowercase().replace('\n', " "), offsets: None };
    }
    let mut folded = String::with_capacity(text.len());
    let mut offsets = Vec::with_capacity(text.len());
    for (at, ch) in text.char_indices() {
        let ch = if ch == '\n' { ' ' } else { ch };
        folded.extend(ch.to_lowercase());
        offsets.resize(folded.len(), at);
    }
    Folded { text: folded, offsets: Some(offsets) }
}

/// A case-insensitive search query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Query(String);

impl Query {
    /// Creates a query from the user's input.
    pub fn new(typed: &str) -> Self {
        Self(fold(typed).text)
    }

    /// Returns true if the query is empty.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the byte ranges of all matches in `text`, in order and without overlaps.
    pub fn matches(&self, text: &str) -> Vec<Range<usize>> {
        if self.is_empty() {
            return Vec::new();
        }
        let folded = fold(text);
        let hits = folded.text.match_indices(&self.0).map(|(at, hit)| at..at + hit.len());
        let Some(offsets) = &folded.offsets else {
            return hits.collect();
        };
        let mut found: Vec<Range<usize>> = Vec::new();
        for hit in hits {
            let last = offsets[hit.end - 1];
            let end = last + text[last..].chars().next().map_or(0, char::len_utf8);
            let range = offsets[hit.start]..end;
            // A character that lowercases to two characters can match twice. Report it only once.
            if found.last().is_none_or(|before| before.end <= range.start) {
                found.push(range);
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found<'t>(text: &'t str, query: &str) -> Vec<&'t str> {
        Query::new(query).matches(text).into_iter().map(|range| &text[range]).collect()
    }

    #[test]
    fn search_ignores_case_and_line_breaks() {
        assert_eq!(found("A lecture, two LECTURES", "Lecture"), ["lecture", "LECTURE"]);
        assert_eq!(found("leader\nelection", "leader election"), ["leader\nelection"]);
        assert_eq!(found("Ärger, ärger", "äRGER"), ["Ärger", "ärger"]);
        assert_eq!(found("anything", ""), Vec::<&str>::new());
    }

    #[test]
    fn handles_characters_that_grow_when_lowercased() {
        assert_eq!(found("in İstanbul", "i̇stan"), ["İstan"]);
        assert_eq!(found("İİ", "i"), ["İ", "İ"]);
    }

    proptest::proptest! {
        #[test]
        fn matches_are_ordered_and_lie_on_char_boundaries(text in "[aAİßé \n]{0,30}", query in "[aiİse ]{1,3}") {
            let mut end = 0;
            for range in Query::new(&query).matches(&text) {
                proptest::prop_assert!(range.start >= end && range.end > range.start);
                proptest::prop_assert!(text.get(range.clone()).is_some());
                end = range.end;
            }
        }
    }
}
