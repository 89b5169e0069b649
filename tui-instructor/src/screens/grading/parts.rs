//! The parts of a submission, and the shown part: its lines in colours, wrapped once for their width, with the comments
//! on them.

use std::cell::RefCell;
use std::rc::Rc;

use lectern_tui_kit::code::{self, Kind};
use lectern_tui_kit::text;

use crate::effects::Work;

/// A part of a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// The text that was typed or handed in.
    Text,
    /// One of the files.
    File(usize),
    /// The results of automatic tests.
    Tests,
}

/// The parts of a submission: the text, the files, and what automatic tests say about them.
pub fn of(work: &Work) -> Vec<Part> {
    let text = (!work.submission.text.is_empty()).then_some(Part::Text);
    let tests = work.check.as_ref().map(|_| Part::Tests);
    text.into_iter().chain((0..work.submission.files.len()).map(Part::File)).chain(tests).collect()
}

/// A comment on a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// Counted from 1.
    pub line: usize,
    /// With its author.
    pub words: String,
}

/// One row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Row {
    /// Of the text: its line, whether it begins there, and its letters by what they are.
    Text(usize, bool, Vec<(Option<Kind>, String)>),
    /// Of a comment on the line above.
    Note(usize, String),
}

impl Row {
    /// The line it belongs to.
    pub fn line(&self) -> usize {
        match self {
            Self::Text(line, ..) | Self::Note(line, _) => *line,
        }
    }
}

/// Which text, its comments, and how wide.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Key {
    name: String,
    bytes: usize,
    width: usize,
    notes: Vec<Note>,
}

/// The rows of the part on the screen.
#[derive(Debug, Default)]
pub struct Shown {
    rows: RefCell<Option<(Key, Rc<Vec<Row>>)>>,
}

impl Shown {
    /// The rows of a text with this name, which ends in that of its file; made again only when something of it is another.
    pub fn rows(&self, name: &str, body: &str, notes: Vec<Note>, width: usize) -> Rc<Vec<Row>> {
        let key = Key { name: name.to_owned(), bytes: body.len(), width, notes };
        let mut kept = self.rows.borrow_mut();
        match &*kept {
            Some((of, rows)) if *of == key => Rc::clone(rows),
            _ => {
                let rows = Rc::new(broken(name, body, &key.notes, width));
                *kept = Some((key, Rc::clone(&rows)));
                rows
            }
        }
    }

    /// Returns how many lines there are in what is shown.
    pub fn lines(&self) -> usize {
        self.rows.borrow().as_ref().and_then(|(_, rows)| rows.last()).map_or(0, Row::line)
    }

    /// The first row of a line, and the first one of the next.
    pub fn rows_of(&self, line: usize) -> (usize, usize) {
        let kept = self.rows.borrow();
        let Some((_, rows)) = &*kept else { return (0, 0) };
        (rows.partition_point(|row| row.line() < line), rows.partition_point(|row| row.line() <= line))
    }

    /// The line of a row.
    pub fn line_at(&self, row: usize) -> usize {
        self.rows.borrow().as_ref().and_then(|(_, rows)| rows.get(row)).map_or(1, Row::line)
    }
}

fn broken(name: &str, body: &str, notes: &[Note], width: usize) -> Vec<Row> {
    // `text::wrap` expands tabs. Doing it first keeps each row a substring of its line.
    let body = text::clean_body(body).replace('\t', "    ");
    let body = body.trim_end();
    let pieces = code::language(name).map(|language| code::pieces(language, body)).unwrap_or_default();
    let mut rows = Vec::new();
    for (at, line) in body.split('\n').enumerate() {
        let (number, own) = (at + 1, pieces.get(at).map(Vec::as_slice).unwrap_or_default());
        let mut from = 0;
        for (row, words) in text::wrap(line, width).into_iter().enumerate() {
            let begin = line[from..].find(&words).map_or(from, |at| from + at);
            from = (begin + words.len()).min(line.len());
            rows.push(Row::Text(number, row == 0, coloured(&line[begin..from], begin, own)));
        }
        for note in notes.iter().filter(|note| note.line == number) {
            let words = text::clean_body(&note.words);
            rows.extend(text::wrap(&words, width).into_iter().map(|words| Row::Note(number, words)));
        }
    }
    rows
}

/// The letters of a row that begins at this byte of its line, by what they are.
fn coloured(words: &str, begin: usize, pieces: &[code::Piece]) -> Vec<(Option<Kind>, String)> {
    let (mut parts, mut at, end) = (Vec::new(), begin, begin + words.len());
    let part = |from: usize, to: usize| words[from - begin..to - begin].to_owned();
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

    fn plain(line: usize, begins: bool, words: &str) -> Row {
        Row::Text(line, begins, vec![(None, words.into())])
    }

    #[test]
    fn long_lines_are_broken_and_numbered_once_and_comments_stand_below_their_line() {
        let shown = Shown::default();
        let notes = || vec![Note { line: 1, words: "why".into() }];
        let rows = shown.rows("a", "one two\nthree\n", notes(), 4);
        let expected = vec![
            plain(1, true, "one"),
            plain(1, false, "two"),
            Row::Note(1, "why".into()),
            plain(2, true, "thre"),
            plain(2, false, "e"),
        ];
        assert_eq!(*rows, expected);
        assert_eq!((shown.lines(), shown.rows_of(1), shown.rows_of(2), shown.line_at(2)), (2, (0, 3), (3, 5), 1));
        assert!(Rc::ptr_eq(&rows, &shown.rows("a", "one two\nthree\n", notes(), 4)));
        assert!(!Rc::ptr_eq(&rows, &shown.rows("a", "one two\nthree\n", notes(), 5)));
        assert!(!Rc::ptr_eq(&rows, &shown.rows("a", "one two\nthree\n", Vec::new(), 5)));
    }

    #[test]
    fn code_has_colours_over_broken_lines() {
        let rows = Shown::default().rows("a/b.py", "if 'a b'", Vec::new(), 5);
        let keyword = (Some(Kind::Keyword), "if".to_owned());
        let expected = vec![
            Row::Text(1, true, vec![keyword, (None, " ".into()), (Some(Kind::Text), "'a".into())]),
            Row::Text(1, false, vec![(Some(Kind::Text), "b'".into())]),
        ];
        assert_eq!(*rows, expected);
    }

    proptest! {
        #[test]
        fn colours_change_no_letter(body in "[a-d'\"/* \n漢#]{0,60}", width in 2_usize..12) {
            let words = |name: &str| -> Vec<String> {
                let rows = broken(name, &body, &[], width);
                rows.iter().map(|row| match row {
                    Row::Text(_, _, parts) => parts.iter().map(|(_, words)| words.as_str()).collect(),
                    Row::Note(_, words) => words.clone(),
                }).collect()
            };
            prop_assert_eq!(words("a.py"), words("a"));
        }
    }

    #[test]
    fn long_line_with_tabs() {
        let rows = broken("a.py", &"é\t1\t".repeat(50_000), &[], 20);
        assert_eq!(rows.len(), 25_000);
        let Row::Text(_, _, parts) = &rows[20_000] else { panic!("no text") };
        assert_eq!(parts.iter().filter(|(kind, _)| *kind == Some(Kind::Number)).count(), 2);
    }
}
