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
        assert_eq!(parse_query("the loops of recu"), [word("loop"), partial_word("recu", "recu")]);
        assert_eq!(parse_query("loops loop "), [word("loop")]);
        assert_eq!(
            parse_query("for if"),
            [word("for"), partial_word("if", "if")],
            "a query of only stop words keeps them"
        );
        assert_eq!(parse_query("x"), [word("x")]);
        assert_eq!(
            parse_query("½ loops "),
            [word("1\u{2044}2"), word("loop")],
            "the query is normalised like the index"
        );
        assert_eq!(parse_query("a // or %"), [word("//")]);
        assert_eq!(parse_query("%"), [word("%")]);
        assert_eq!(parse_query("KeyError "), [word("keyerror"), word("key"), word("error")]);
        assert_eq!(parse_query("^(a+)+$ OR *:* \\"), [word("*:*")], "operators have no special meaning");
        assert_eq!(parse_query("the |> "), [word("|>")]);
    }

    #[test]
    fn parses_quoted_words_as_phrase() {
        assert_eq!(
            parse_query("\"Merge the sorts\" fast"),
            [phrase(&["merge", "the", "sorts"]), partial_word("fast", "fast")]
        );
        assert_eq!(parse_query("„eins zwei“«drei»"), [phrase(&["eins", "zwei"]), phrase(&["drei"])]);
        assert_eq!(
            parse_query("\"merge fa"),
            [word("merg"), partial_word("fa", "fa")],
            "an unclosed quote is not a phrase"
        );
        assert_eq!(parse_query("排序 算法x"), [phrase(&["排", "序"]), phrase(&["算", "法"]), word("x")]);
    }

    #[test]
    fn query_without_words_has_no_terms() {
        for query in ["", "   ", "…!?", "\"\"", "\u{202e}\u{0}\u{301}"] {
            assert_eq!(parse_query(query), [], "{query:?}");
        }
    }
}
