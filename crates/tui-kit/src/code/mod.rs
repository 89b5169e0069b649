//! Syntax highlighting for comments, strings, numbers and keywords in the languages that courses use.
//!
//! The highlighter is a simple line-by-line scanner rather than a parser, since a mistake only results in a wrong
//! colour. `syntect` 5.3 depends on two unmaintained crates, and `tree-sitter-highlight` needs a C grammar for each
//! language.

mod languages;

use std::ops::Range;

pub use languages::{Language, language, language_named};
use ratatui::style::Style;
use ratatui::text::Span;

use crate::theme::Theme;

/// The kind of a highlighted token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A line or block comment.
    Comment,
    /// A string literal.
    String,
    /// A numeric literal.
    Number,
    /// A keyword of the language.
    Keyword,
}

impl Kind {
    /// Returns the theme's style for this kind of token.
    pub fn style(self, theme: &Theme) -> Style {
        match self {
            Self::Comment => theme.dim,
            Self::String => theme.good,
            Self::Number => theme.warn,
            Self::Keyword => theme.key,
        }
    }
}

/// A highlighted token: its byte range within the line, and its kind. Text outside any token is drawn plain.
pub type Token = (Range<usize>, Kind);

/// Returns the highlighted tokens of each line in `text`.
pub fn tokenize(language: &Language, text: &str) -> Vec<Vec<Token>> {
    let mut open = None;
    text.split('\n').map(|line| tokenize_line(language, line, &mut open)).collect()
}

/// Splits a line of code into spans with the colours of its tokens.
pub fn coloured<'t>(line: &'t str, tokens: &[Token], theme: &Theme) -> Vec<Span<'t>> {
    let (mut spans, mut done) = (Vec::new(), 0);
    for (range, kind) in tokens {
        spans.push(Span::raw(&line[done..range.start]));
        spans.push(Span::styled(&line[range.clone()], kind.style(theme)));
        done = range.end;
    }
    spans.push(Span::raw(&line[done..]));
    spans
}

/// A comment or string that continues on the next line: its closing delimiter and its kind.
type OpenToken = Option<(&'static str, Kind)>;

fn tokenize_line(language: &Language, line: &str, open: &mut OpenToken) -> Vec<Token> {
    let mut tokens = Vec::new();
    let mut unclosed = Vec::new();
    let mut at = 0;
    while at < line.len() {
        let (end, kind) = match *open {
            Some((closing, kind)) => {
                let end = find_end(line, at, closing, kind == Kind::String);
                if end.is_some() {
                    *open = None;
                }
                (end.unwrap_or(line.len()), Some(kind))
            }
            None => next_token(language, line, at, open, &mut unclosed),
        };
        tokens.extend(kind.map(|kind| (at..end, kind)));
        at = end;
    }
    tokens
}

/// Scans the token that starts at byte `at`. Returns its end offset and its kind, which is `None` for plain text.
///
/// `unclosed` lists the quote characters that are known to have no closing quote in the rest of the line. The list
/// avoids repeating a failed search.
fn next_token(
    language: &Language,
    line: &str,
    at: usize,
    open: &mut OpenToken,
    unclosed: &mut Vec<&'static str>,
) -> (usize, Option<Kind>) {
    let rest = &line[at..];
    if language.line_comments.iter().any(|marker| rest.starts_with(marker)) && !follows_word_char(line, at) {
        return (line.len(), Some(Kind::Comment));
    }
    let begins = |(marker, _): &&(&str, &str)| rest.starts_with(marker);
    if let Some((marker, closing)) = language.block_comments.iter().find(begins) {
        let after = at + marker.len();
        let end = find_end(line, after, closing, false);
        if end.is_none() {
            *open = Some((closing, Kind::Comment));
        }
        return (end.unwrap_or(line.len()), Some(Kind::Comment));
    }
    if let Some(quote) = language.multiline_quotes.iter().find(|quote| rest.starts_with(**quote)) {
        let end = find_end(line, at + quote.len(), quote, true);
        if end.is_none() {
            *open = Some((quote, Kind::String));
        }
        return (end.unwrap_or(line.len()), Some(Kind::String));
    }
    if let Some(quote) = language.quotes.iter().find(|quote| rest.starts_with(**quote)) {
        // An unclosed quote is an apostrophe, a lifetime or a typo, so leave it plain.
        if !unclosed.contains(quote) {
            if let Some(end) = find_end(line, at + quote.len(), quote, true) {
                return (end, Some(Kind::String));
            }
            unclosed.push(quote);
        }
        return (at + quote.len(), None);
    }
    let letter = rest.chars().next().expect("the remaining text is not empty");
    if letter.is_ascii_digit() && !follows_word_char(line, at) {
        let end = rest.find(|c: char| !(c.is_ascii_alphanumeric() || matches!(c, '.' | '_'))).unwrap_or(rest.len());
        return (at + end, Some(Kind::Number));
    }
    if is_word_char(letter) {
        let end = at + rest.find(|c: char| !is_word_char(c)).unwrap_or(rest.len());
        let word = &line[at..end];
        let matches_word =
            |keyword: &&str| if language.ignore_case { keyword.eq_ignore_ascii_case(word) } else { **keyword == *word };
        return (end, language.keywords.iter().any(matches_word).then_some(Kind::Keyword));
    }
    (at + letter.len_utf8(), None)
}

fn is_word_char(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// Returns whether the character before byte `at` is part of a word.
fn follows_word_char(line: &str, at: usize) -> bool {
    line[..at].chars().next_back().is_some_and(is_word_char)
}

/// Returns the offset just past the next `closing` delimiter, searching from `from`. If `escapes` is set, skips
/// characters escaped with a backslash.
fn find_end(line: &str, from: usize, closing: &str, escapes: bool) -> Option<usize> {
    let mut at = from;
    while at < line.len() {
        let rest = &line[at..];
        if rest.starts_with(closing) {
            return Some(at + closing.len());
        }
        let letter = rest.chars().next()?;
        at += letter.len_utf8();
        if escapes && letter == '\\' {
            at += line[at..].chars().next().map_or(0, char::len_utf8);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Returns one letter per byte of each line: `c` for comments, `t` for strings, `n` for numbers, `k` for keywords
    /// and `.` for plain text.
    fn token_map(file: &str, text: &str) -> Vec<String> {
        let lines = tokenize(language(file).expect("a known language"), text);
        let map_line = |(line, tokens): (&str, Vec<Token>)| {
            let mut letters = vec!['.'; line.len()];
            for (range, kind) in tokens {
                let letter = match kind {
                    Kind::Comment => 'c',
                    Kind::String => 't',
                    Kind::Number => 'n',
                    Kind::Keyword => 'k',
                };
                letters[range].fill(letter);
            }
            letters.into_iter().collect()
        };
        text.split('\n').zip(lines).map(map_line).collect()
    }

    #[test]
    fn highlights_each_token_kind() {
        assert_eq!(token_map("a.py", "def f2(x): return 2.5 # 'two'"), ["kkk........kkkkkk.nnn.ccccccc"]);
        assert_eq!(token_map("a.py", "s = 'a#b' + \"\\\"c\""), ["....ttttt...ttttt"]);
        assert_eq!(token_map("a.rs", "fn f<'a>(x: &'a str) {} // 'a"), ["kk......................ccccc"]);
        assert_eq!(token_map("a.c", "int x = 0x1F; /* 1 */ x"), ["kkk.....nnnn..ccccccc.."]);
        assert_eq!(token_map("q.sql", "select 1 -- one"), ["kkkkkk.n.cccccc"]);
        assert_eq!(token_map("Makefile", "all: # x"), [".....ccc"]);
    }

    #[test]
    fn highlights_multiline_comments_and_strings() {
        assert_eq!(token_map("a.c", "/* one\ntwo */ int"), ["cccccc", "cccccc.kkk"]);
        assert_eq!(token_map("a.py", "x = '''one\nif\n''' if"), ["....tttttt", "tt", "ttt.kk"]);
        assert_eq!(token_map("a.js", "`a\n${1}` 1"), ["tt", "ttttt.n"]);
    }

    #[test]
    fn non_code_files_have_no_language() {
        for file in ["essay.txt", "notes", "paper.pdf", ""] {
            assert!(language(file).is_none(), "{file}");
        }
    }

    proptest! {
        #[test]
        fn token_ranges_are_ordered_and_valid(text in "[a-z0-9'\"/*#\\\\`\\-{}é漢 \n]{0,80}", which in 0..4_usize) {
            let language = language(["a.py", "a.c", "a.js", "a.hs"][which]).unwrap();
            for (line, pieces) in text.split('\n').zip(tokenize(language, &text)) {
                let mut before = 0;
                for (range, _) in pieces {
                    prop_assert!(range.start >= before && range.end > range.start);
                    prop_assert!(line.get(range.clone()).is_some(), "{line:?} {range:?}");
                    before = range.end;
                }
            }
        }
    }

    /// If the tokenizer searched the rest of the line again for each quote, this test would take 20 billion steps.
    #[test]
    fn line_with_many_escaped_quotes_is_tokenized_quickly() {
        let line = r"\'".repeat(200_000) + " 7";
        assert_eq!(tokenize(language("a.py").unwrap(), &line), [[(400_001..400_002, Kind::Number)]]);
    }
}
