//! Source text in colours: comments, strings, numbers and keywords of the languages that courses use.
//!
//! This is no parser. It reads line by line, knows how a language writes these four, and leaves everything else plain; what it takes for
//! another thing costs a colour and nothing more. Why not a library: `docs/decisions/0025-code-in-colours.md`.

mod languages;

use std::ops::Range;

use ratatui::style::Style;

use crate::theme::Theme;
pub use languages::{Language, language};

/// The kind of a piece of source text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// For people.
    Comment,
    /// Text between quotes.
    Text,
    /// A number.
    Number,
    /// A word of the language.
    Keyword,
}

impl Kind {
    /// Its style: the terminal's own colours.
    pub fn style(self, theme: &Theme) -> Style {
        match self {
            Self::Comment => theme.dim,
            Self::Text => theme.good,
            Self::Number => theme.warn,
            Self::Keyword => theme.key,
        }
    }
}

/// A piece of a line, in bytes; what is in none is plain.
pub type Piece = (Range<usize>, Kind);

/// The pieces of each line of a text.
pub fn pieces(language: &Language, text: &str) -> Vec<Vec<Piece>> {
    let mut open = None;
    text.split('\n').map(|line| of_line(language, line, &mut open)).collect()
}

/// Something that goes on in the next line: what ends it, and what it is.
type Open = Option<(&'static str, Kind)>;

fn of_line(language: &Language, line: &str, open: &mut Open) -> Vec<Piece> {
    let mut pieces = Vec::new();
    let mut unclosed = Vec::new();
    let mut at = 0;
    while at < line.len() {
        let (end, kind) = match *open {
            Some((closing, kind)) => {
                let end = end_of(line, at, closing, kind == Kind::Text);
                if end.is_some() {
                    *open = None;
                }
                (end.unwrap_or(line.len()), Some(kind))
            }
            None => next(language, line, at, open, &mut unclosed),
        };
        pieces.extend(kind.map(|kind| (at..end, kind)));
        at = end;
    }
    pieces
}

/// Returns where the piece that begins here ends, and what it is.
///
/// `unclosed` collects the quotes that have no partner in the rest of the line, so that each is searched for once.
fn next(
    language: &Language,
    line: &str,
    at: usize,
    open: &mut Open,
    unclosed: &mut Vec<&'static str>,
) -> (usize, Option<Kind>) {
    let rest = &line[at..];
    if language.line_comments.iter().any(|sign| rest.starts_with(sign)) && !is_in_word(line, at) {
        return (line.len(), Some(Kind::Comment));
    }
    let begins = |(sign, _): &&(&str, &str)| rest.starts_with(sign);
    if let Some((sign, closing)) = language.block_comments.iter().find(begins) {
        let after = at + sign.len();
        let end = end_of(line, after, closing, false);
        if end.is_none() {
            *open = Some((closing, Kind::Comment));
        }
        return (end.unwrap_or(line.len()), Some(Kind::Comment));
    }
    if let Some(quote) = language.long_quotes.iter().find(|quote| rest.starts_with(**quote)) {
        let end = end_of(line, at + quote.len(), quote, true);
        if end.is_none() {
            *open = Some((quote, Kind::Text));
        }
        return (end.unwrap_or(line.len()), Some(Kind::Text));
    }
    if let Some(quote) = language.quotes.iter().find(|quote| rest.starts_with(**quote)) {
        // A quote that nothing ends is an apostrophe, a lifetime or a mistake: plain.
        if !unclosed.contains(quote) {
            if let Some(end) = end_of(line, at + quote.len(), quote, true) {
                return (end, Some(Kind::Text));
            }
            unclosed.push(quote);
        }
        return (at + quote.len(), None);
    }
    let letter = rest.chars().next().expect("there is a rest");
    if letter.is_ascii_digit() && !is_in_word(line, at) {
        let end = rest.find(|c: char| !(c.is_ascii_alphanumeric() || matches!(c, '.' | '_'))).unwrap_or(rest.len());
        return (at + end, Some(Kind::Number));
    }
    if is_of_word(letter) {
        let end = at + rest.find(|c: char| !is_of_word(c)).unwrap_or(rest.len());
        let word = &line[at..end];
        let is_word =
            |keyword: &&str| if language.any_case { keyword.eq_ignore_ascii_case(word) } else { **keyword == *word };
        return (end, language.keywords.iter().any(is_word).then_some(Kind::Keyword));
    }
    (at + letter.len_utf8(), None)
}

fn is_of_word(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// Returns whether the letter before belongs to a word that goes on here.
fn is_in_word(line: &str, at: usize) -> bool {
    line[..at].chars().next_back().is_some_and(is_of_word)
}

/// Behind the sign that closes what goes on at `from`.
fn end_of(line: &str, from: usize, closing: &str, escapes: bool) -> Option<usize> {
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

    /// Letters for kinds: `c`omment, `t`ext, `n`umber, `k`eyword, `.` plain.
    fn picture(file: &str, text: &str) -> Vec<String> {
        let lines = pieces(language(file).expect("a known language"), text);
        let picture = |(line, pieces): (&str, Vec<Piece>)| {
            let mut letters = vec!['.'; line.len()];
            for (range, kind) in pieces {
                let letter = match kind {
                    Kind::Comment => 'c',
                    Kind::Text => 't',
                    Kind::Number => 'n',
                    Kind::Keyword => 'k',
                };
                letters[range].fill(letter);
            }
            letters.into_iter().collect()
        };
        text.split('\n').zip(lines).map(picture).collect()
    }

    #[test]
    fn comments_strings_numbers_and_keywords_are_told_apart() {
        assert_eq!(picture("a.py", "def f2(x): return 2.5 # 'two'"), ["kkk........kkkkkk.nnn.ccccccc"]);
        assert_eq!(picture("a.py", "s = 'a#b' + \"\\\"c\""), ["....ttttt...ttttt"]);
        assert_eq!(picture("a.rs", "fn f<'a>(x: &'a str) {} // 'a"), ["kk......................ccccc"]);
        assert_eq!(picture("a.c", "int x = 0x1F; /* 1 */ x"), ["kkk.....nnnn..ccccccc.."]);
        assert_eq!(picture("q.sql", "select 1 -- one"), ["kkkkkk.n.cccccc"]);
        assert_eq!(picture("Makefile", "all: # x"), [".....ccc"]);
    }

    #[test]
    fn what_goes_on_over_lines_is_one_thing() {
        assert_eq!(picture("a.c", "/* one\ntwo */ int"), ["cccccc", "cccccc.kkk"]);
        assert_eq!(picture("a.py", "x = '''one\nif\n''' if"), ["....tttttt", "tt", "ttt.kk"]);
        assert_eq!(picture("a.js", "`a\n${1}` 1"), ["tt", "ttttt.n"]);
    }

    #[test]
    fn a_text_in_no_language_has_no_colours() {
        for file in ["essay.txt", "notes", "paper.pdf", ""] {
            assert!(language(file).is_none(), "{file}");
        }
    }

    proptest! {
        #[test]
        fn pieces_are_in_order_on_letters_and_within_their_line(text in "[a-z0-9'\"/*#\\\\`\\-{}é漢 \n]{0,80}", which in 0..4_usize) {
            let language = language(["a.py", "a.c", "a.js", "a.hs"][which]).unwrap();
            for (line, pieces) in text.split('\n').zip(pieces(language, &text)) {
                let mut before = 0;
                for (range, _) in pieces {
                    prop_assert!(range.start >= before && range.end > range.start);
                    prop_assert!(line.get(range.clone()).is_some(), "{line:?} {range:?}");
                    before = range.end;
                }
            }
        }
    }

    /// Searching the line again for each quote would take 20 billion steps here.
    #[test]
    fn many_escaped_quotes() {
        let line = r"\'".repeat(200_000) + " 7";
        assert_eq!(pieces(language("a.py").unwrap(), &line), [[(400_001..400_002, Kind::Number)]]);
    }
}
