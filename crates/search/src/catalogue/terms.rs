//! Parses a search query into the terms that must match. Any text is a valid query, so there are no syntax errors.

use crate::tokenizer;
use crate::tokenizer::WordKind;

/// A word must have at least this many characters to match as a prefix.
const MIN_PREFIX_CHARS: usize = 2;

/// A word or phrase that every search result must contain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum SearchTerm {
    /// A single word, which matches any word with the same stem.
    Word {
        stem: String,
        /// The unstemmed word. Only set if the user may still be typing the word, which then also matches as a prefix.
        prefix: Option<String>,
    },
    /// Consecutive unstemmed words. They come from quoted text, or from a language without spaces, such as Chinese.
    Phrase(Vec<String>),
}

impl SearchTerm {
    /// Returns true if `word`, whose stem is `stem`, matches this search term.
    pub fn matches(&self, stem: &str, word: &str) -> bool {
        match self {
            Self::Word { stem: wanted, prefix } => {
                wanted == stem || prefix.as_ref().is_some_and(|prefix| word.starts_with(prefix))
            }
            Self::Phrase(words) => words.iter().any(|wanted| wanted == word),
        }
    }
}

/// Parses a query into search terms. Unquoted stop words are dropped, unless the query has no other words.
pub(super) fn parse_query(query: &str) -> Vec<SearchTerm> {
    let quoted = quoted_ranges(query);
    let mut all = tokenizer::words(query);
    if all.iter().any(|(word, ..)| word.contains(char::is_alphanumeric)) {
        // Drop one-character operators such as `*` and `+`. In a query that also has words, users usually intend these
        // characters as search syntax.
        all.retain(|(word, ..)| word.len() > 1 || word.contains(char::is_alphanumeric));
    }
    let quotation = |at: usize| quoted.iter().position(|(start, end)| (*start..*end).contains(&at));
    let has_content_word = all.iter().any(|(word, ..)| tokenizer::classify(word) != WordKind::Grammar);
    let unfinished = all.last().filter(|_| query.ends_with(char::is_alphanumeric)).map(|(_, start, _)| *start);
    let mut terms: Vec<SearchTerm> = Vec::new();
    // Describes the phrase being built: the index of the quotation that it belongs to (if any), and the byte offset
    // where the phrase ends.
    let mut open_phrase: Option<(Option<usize>, usize)> = None;
    for (word, start, end) in all {
        let quote_index = quotation(start);
        let alone = word.starts_with(tokenizer::is_single_char_word);
        let continues_phrase = open_phrase.is_some_and(|(phrase_quote, phrase_end)| {
            phrase_quote == quote_index && (quote_index.is_some() || (alone && phrase_end == start))
        });
        if let (true, Some(SearchTerm::Phrase(phrase))) = (continues_phrase, terms.last_mut()) {
            phrase.push(word);
            open_phrase = Some((quote_index, end));
        } else if quote_index.is_some() || alone {
            terms.push(SearchTerm::Phrase(vec![word]));
            open_phrase = Some((quote_index, end));
        } else if !has_content_word || tokenizer::classify(&word) != WordKind::Grammar {
            let long_enough = word.chars().count() >= MIN_PREFIX_CHARS;
            // Stem the original text rather than the normalized word, as the search index does. For example, `½` is one
            // word, but its normalized form would be split into two words.
            let stem = tokenizer::stem(&query[start..end]);
            let prefix = (unfinished == Some(start) && long_enough).then_some(word);
            terms.push(SearchTerm::Word { stem, prefix });
            open_phrase = None;
        }
    }
    let mut seen = Vec::new();
    terms.retain(|it| {
        !seen.contains(it) && {
            seen.push(it.clone());
            true
        }
    });
    terms
}

/// Returns the byte ranges between pairs of quotation marks. An unclosed quotation mark is ignored.
fn quoted_ranges(query: &str) -> Vec<(usize, usize)> {
    let is_mark = |c: char| matches!(c, '"' | '“' | '”' | '„' | '«' | '»' | '「' | '」');
    let marks: Vec<usize> = query.match_indices(is_mark).map(|(at, _)| at).collect();
    marks.as_chunks::<2>().0.iter().map(|pair| (pair[0], pair[1])).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn word(stem: &str) -> SearchTerm {
        SearchTerm::Word { stem: stem.into(), prefix: None }
    }

    fn partial_word(stem: &str, prefix: &str) -> SearchTerm {
        SearchTerm::Word { stem: stem.into(), prefix: Some(prefix.into()) }
    }

    fn phrase(words: &[&str]) -> SearchTerm {
        SearchTerm::Phrase(words.iter().map(|word| (*word).to_owned()).collect())
    }

    #[test]
    fn words_are_stemmed_and_last_word_is_a_prefix() {
        for (query, terms) in [
            ("the loops of recu", vec![word("loop"), partial_word("recu", "recu")]),
            ("loops loop ", vec![word("loop")]),
            // A query of only stop words keeps them.
            ("for if", vec![word("for"), partial_word("if", "if")]),
            ("x", vec![word("x")]),
            // The query is normalised like the index.
            ("½ loops ", vec![word("1\u{2044}2"), word("loop")]),
            ("a // or %", vec![word("//")]),
            ("%", vec![word("%")]),
            ("KeyError ", vec![word("keyerror"), word("key"), word("error")]),
            // Operators have no special meaning.
            ("^(a+)+$ OR *:* \\", vec![word("*:*")]),
            ("the |> ", vec![word("|>")]),
        ] {
            assert_eq!(parse_query(query), terms, "{query}");
        }
    }

    #[test]
    fn parses_quoted_words_as_phrase() {
        for (query, terms) in [
            ("\"Merge the sorts\" fast", vec![phrase(&["merge", "the", "sorts"]), partial_word("fast", "fast")]),
            ("„eins zwei“«drei»", vec![phrase(&["eins", "zwei"]), phrase(&["drei"])]),
            // An unclosed quote is not a phrase.
            ("\"merge fa", vec![word("merg"), partial_word("fa", "fa")]),
            ("排序 算法x", vec![phrase(&["排", "序"]), phrase(&["算", "法"]), word("x")]),
        ] {
            assert_eq!(parse_query(query), terms, "{query}");
        }
    }

    #[test]
    fn query_without_words_has_no_terms() {
        for query in ["", "   ", "…!?", "\"\"", "\u{202e}\u{0}\u{301}"] {
            assert_eq!(parse_query(query), [], "{query:?}");
        }
    }
}
