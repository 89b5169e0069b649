//! Finds which of many texts starts or ends a line, without comparing each of them.

use std::collections::{BTreeSet, HashMap};

/// Texts, each with a value. The first value of a text stays.
#[derive(Default)]
pub(super) struct Index<'a, T> {
    values: HashMap<&'a str, T>,
    lengths: BTreeSet<usize>,
}

impl<'a, T: Copy> FromIterator<(&'a str, T)> for Index<'a, T> {
    fn from_iter<I: IntoIterator<Item = (&'a str, T)>>(entries: I) -> Self {
        let mut index = Self { values: HashMap::new(), lengths: BTreeSet::new() };
        for (text, value) in entries.into_iter().filter(|(text, _)| !text.is_empty()) {
            index.values.entry(text).or_insert(value);
            index.lengths.insert(text.len());
        }
        index
    }
}

impl<T: Copy> Index<'_, T> {
    /// Returns the value of the longest text that ends `line`, and what comes before it.
    pub fn ending<'l>(&self, line: &'l str) -> Option<(T, &'l str)> {
        self.lengths.range(..=line.len()).rev().find_map(|length| {
            let (before, end) = line.split_at_checked(line.len() - length)?;
            Some((*self.values.get(end)?, before))
        })
    }

    /// Returns the value of the longest text that starts `line` without splitting a word, and the rest of the line.
    pub fn starting<'l>(&self, line: &'l str) -> Option<(T, &'l str)> {
        self.lengths.range(..=line.len()).rev().find_map(|length| {
            let (start, rest) = line.split_at_checked(*length)?;
            let value = *self.values.get(start)?;
            (!splits_word(start, rest)).then_some((value, rest))
        })
    }

    /// Returns the value of the longest text that `line` has as whole words, and what comes before and after it.
    pub fn within<'l>(&self, line: &'l str) -> Option<(T, &'l str, &'l str)> {
        let splits = line.char_indices().map(|(at, _)| line.split_at(at));
        let starts = splits.filter(|(before, rest)| !splits_word(before, rest));
        let found =
            starts.filter_map(|(before, rest)| self.starting(rest).map(|(value, after)| (value, before, after)));
        found.min_by_key(|(_, before, after)| before.len() + after.len())
    }
}

fn splits_word(before: &str, after: &str) -> bool {
    before.ends_with(is_in_word) && after.starts_with(is_in_word)
}

pub(super) fn is_in_word(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}
