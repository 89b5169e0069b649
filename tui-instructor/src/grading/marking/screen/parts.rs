//! Splits a submission into parts, and lays out a part as rows with syntax highlighting and line comments.
//! The rows are cached, so the text is wrapped only once per width.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use lectern_tui_kit::code::{self, Kind};
use lectern_tui_kit::text;

use crate::grading::marking::work::Work;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    Text,
    File(usize),
    /// The results of automatic tests.
    Tests,
}

impl Part {
    /// Returns the name in the part's tab and heading.
    pub fn name(self, work: &Work) -> String {
        match self {
            Self::Text => "text".into(),
            Self::Tests => "tests".into(),
            Self::File(at) => work.submission.files.get(at).map_or_default(|file| text::clean(&file.name)),
        }
    }
}

/// Returns the number of lines that a text is shown with, before wrapping.
pub fn line_count(body: &str) -> usize {
    text::clean_body(body).trim_end().split('\n').count()
}

/// Lists the parts of a submission: its text, its files, and the results of automatic tests.
pub fn list(work: &Work) -> Vec<Part> {
    let text = (!work.submission.text.is_empty()).then_some(Part::Text);
    let tests = work.check.as_ref().map(|_| Part::Tests);
    text.into_iter().chain((0..work.submission.files.len()).map(Part::File)).chain(tests).collect()
}

/// A line comment, ready for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The 1-based line number.
    pub line: usize,
    /// The comment, prefixed with its author or its save status.
    pub text: String,
}

/// A screen row after wrapping.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Row {
    /// A screen row of the submission. Holds the line number, a flag that is true for the line's first row, and the
    /// row's text split by syntax kind.
    Text(usize, bool, Vec<(Option<Kind>, String)>),
    /// A screen row of a line comment. Holds the number of the commented line, and the row's text.
    Note(usize, String),
}

impl Row {
    /// Returns the 1-based number of the line that this row belongs to.
    pub fn line(&self) -> usize {
        match self {
            Self::Text(line, ..) | Self::Note(line, _) => *line,
        }
    }
}

/// Identifies the inputs that the cached rows were built from.
#[derive(Clone, Debug, PartialEq, Eq)]
struct CacheKey {
    name: String,
    bytes: usize,
    width: usize,
    notes: Vec<Note>,
}

type Cached = (CacheKey, Rc<Vec<Row>>);

/// Caches the wrapped rows of each part.
#[derive(Debug, Default)]
pub struct RowCache {
    rows: RefCell<BTreeMap<usize, Cached>>,
}

impl RowCache {
    /// Returns the wrapped rows of `body`, the text of `part`. The rows are rebuilt only if `name`, the length of `body`, the comments or
    /// `width` changed.
    ///
    /// `name` identifies the text. It must end with the file name, because the file name selects the syntax
    /// highlighting.
    pub fn rows(&self, part: usize, name: &str, body: &str, notes: Vec<Note>, width: usize) -> Rc<Vec<Row>> {
        let key = CacheKey { name: name.to_owned(), bytes: body.len(), width, notes };
        let mut cached = self.rows.borrow_mut();
        match cached.get(&part) {
            Some((cached_key, rows)) if *cached_key == key => Rc::clone(rows),
            _ => {
                let rows = Rc::new(build_rows(name, body, &key.notes, width));
                cached.insert(part, (key, Rc::clone(&rows)));
                rows
            }
        }
    }
}

fn build_rows(name: &str, body: &str, notes: &[Note], width: usize) -> Vec<Row> {
    // `text::wrap` would expand tabs, and a wrapped row would then not be a substring of its line. So expand the tabs
    // beforehand.
    let body = text::clean_body(body).replace('\t', "    ");
    let body = body.trim_end();
    let pieces = code::language(name).map_or_default(|language| code::tokenize(language, body));
    let mut rows = Vec::new();
    for (at, line) in body.split('\n').enumerate() {
        let (number, line_pieces) = (at + 1, pieces.get(at).map_or_default(Vec::as_slice));
        let mut from = 0;
        for (row, row_text) in text::wrap(line, width).into_iter().enumerate() {
            let begin = line[from..].find(&row_text).map_or(from, |at| from + at);
            from = (begin + row_text.len()).min(line.len());
            rows.push(Row::Text(number, row == 0, highlight(&line[begin..from], begin, line_pieces)));
        }
        for note in notes.iter().filter(|note| note.line == number) {
            let comment = text::clean_body(&note.text);
            rows.extend(text::wrap(&comment, width).into_iter().map(|row_text| Row::Note(number, row_text)));
        }
    }
    rows
}

/// Splits a row's text into spans by syntax kind. `begin` is the row's byte offset within its line.
fn highlight(row_text: &str, begin: usize, pieces: &[code::Token]) -> Vec<(Option<Kind>, String)> {
    let (mut parts, mut at, end) = (Vec::new(), begin, begin + row_text.len());
    let part = |from: usize, to: usize| row_text[from - begin..to - begin].to_owned();
    let first = pieces.partition_point(|(range, _)| range.end <= begin);
    for (range, kind) in pieces[first..].iter().take_while(|(range, _)| range.start < end) {
        let (from, to) = (range.start.max(begin), range.end.min(end));
        if from > at {
            parts.push((None, part(at, from)));
        }
        parts.push((Some(*kind), part(from, to)));
        at = to;
    }
    if at < end || parts.is_empty() {
        parts.push((None, part(at, end)));
    }
    parts
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn plain(line: usize, begins: bool, row_text: &str) -> Row {
        Row::Text(line, begins, vec![(None, row_text.into())])
    }

    #[test]
    fn wraps_lines_and_places_comments_below() {
        let cache = RowCache::default();
        let notes = || vec![Note { line: 1, text: "why".into() }];
        let rows = cache.rows(0, "a", "one two\nthree\n", notes(), 4);
        let expected = vec![
            plain(1, true, "one"),
            plain(1, false, "two"),
            Row::Note(1, "why".into()),
            plain(2, true, "thre"),
            plain(2, false, "e"),
        ];
        assert_eq!(*rows, expected);
        cache.rows(1, "b", "another part", Vec::new(), 4);
        assert!(Rc::ptr_eq(&rows, &cache.rows(0, "a", "one two\nthree\n", notes(), 4)));
        assert!(!Rc::ptr_eq(&rows, &cache.rows(0, "a", "one two\nthree\n", notes(), 5)));
        assert!(!Rc::ptr_eq(&rows, &cache.rows(0, "a", "one two\nthree\n", Vec::new(), 5)));
    }

    #[test]
    fn highlighting_continues_across_wrapped_rows() {
        let rows = RowCache::default().rows(0, "a/b.py", "if 'a b'", Vec::new(), 5);
        let keyword = (Some(Kind::Keyword), "if".to_owned());
        let expected = vec![
            Row::Text(1, true, vec![keyword, (None, " ".into()), (Some(Kind::String), "'a".into())]),
            Row::Text(1, false, vec![(Some(Kind::String), "b'".into())]),
        ];
        assert_eq!(*rows, expected);
    }

    proptest! {
        #[test]
        fn highlighting_preserves_text(body in "[a-d'\"/* \n漢#]{0,60}", width in 2_usize..12) {
            let row_texts = |name: &str| -> Vec<String> {
                let rows = build_rows(name, &body, &[], width);
                rows.iter().map(|row| match row {
                    Row::Text(_, _, parts) => parts.iter().map(|(_, content)| content.as_str()).collect(),
                    Row::Note(_, content) => content.clone(),
                }).collect()
            };
            prop_assert_eq!(row_texts("a.py"), row_texts("a"));
        }
    }

    #[test]
    fn wraps_and_highlights_long_line_with_tabs() {
        let rows = build_rows("a.py", &"é\t1\t".repeat(50_000), &[], 20);
        assert_eq!(rows.len(), 25_000);
        let Row::Text(_, _, parts) = &rows[20_000] else { panic!("no text") };
        assert_eq!(parts.iter().filter(|(kind, _)| *kind == Some(Kind::Number)).count(), 2);
    }
}
