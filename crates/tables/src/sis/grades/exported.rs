//! Tells the edited cells of Lectern's own exports from the others.
//!
//! An export repeats each row's scores in a last column, such as `7K3F9Q hw1=5 hw2=`. The first word identifies the
//! course, so that the file's scores are all new to any other course.

use std::collections::BTreeMap;

use crate::spreadsheet::{Line, Table, fold, split, to_csv};

use super::Reader;
use super::columns::Columns;
use super::people::label;
use super::rows::is_excuse;
use crate::sis::files::File;

/// The header of the column that repeats a row's scores.
pub const EXPORTED_COLUMN: &str = "as exported (read only)";
/// The number of characters of a course's id that identify it.
const COURSE_TAG_CHARS: usize = 6;
/// The highest score without a thousands separator, in ten-thousandths.
const MAX_WITHOUT_THOUSANDS: i64 = 9_999_999;
/// Marks a column without scores in the second row of a gradebook.
const READ_ONLY: &str = "(read only)";

/// A score that an export can have.
#[derive(Clone, Copy, Debug)]
pub enum CellName<'a> {
    /// An assignment's score in the gradebook.
    Shown(&'a str),
    /// An assignment's score before the late penalty.
    Entered(&'a str),
    /// The score of an assignment's criterion or question.
    Criterion(&'a str, &'a str),
}

impl CellName<'_> {
    fn key(self) -> String {
        match self {
            Self::Shown(slug) => slug.into(),
            Self::Entered(slug) => format!("{slug}:score"),
            Self::Criterion(slug, criterion) => format!("{slug}/{criterion}"),
        }
    }
}

/// The cells that an export would have now.
#[derive(Clone, Debug, Default)]
pub struct CurrentCells {
    course_id: String,
    /// The cells by student id and key.
    cells: BTreeMap<(String, String), String>,
}

impl CurrentCells {
    /// Starts with a course whose cells are all empty.
    pub fn new(course_id: &str) -> Self {
        Self { course_id: course_id.into(), cells: BTreeMap::new() }
    }

    /// Sets a cell. `student_id` is an account's id or an anonymous number.
    pub fn set(&mut self, student_id: &str, name: CellName<'_>, cell: String) {
        self.cells.insert((student_id.into(), name.key()), cell);
    }
}

/// Returns a row's cell for [`EXPORTED_COLUMN`].
pub fn exported_cell<'a>(course_id: &str, cells: impl IntoIterator<Item = (CellName<'a>, &'a str)>) -> String {
    let mut words = vec![course_tag(course_id).to_owned()];
    words.extend(cells.into_iter().map(|(name, cell)| format!("{}={cell}", name.key())));
    words.join(" ")
}

/// Adds [`EXPORTED_COLUMN`] to a gradebook from the server.
pub fn mark_gradebook(csv: &[u8], course_id: &str) -> Vec<u8> {
    let text = String::from_utf8_lossy(csv);
    let mut rows: Vec<Vec<String>> = split(&text, b',').flatten().map(|line| line.cells).collect();
    let [header, possible, students @ ..] = &mut rows[..] else { return csv.to_vec() };

    let mut slugs = Vec::new();
    for (at, (head, points)) in header.iter().zip(&*possible).enumerate() {
        if points != READ_ONLY
            && let Some((_, slug)) = head.strip_suffix(')').and_then(|rest| rest.rsplit_once('('))
        {
            slugs.push((at, slug));
        }
    }

    for row in students {
        let cells = slugs.iter().filter_map(|(at, slug)| Some((CellName::Shown(slug), row.get(*at)?.as_str())));
        let exported = exported_cell(course_id, cells);
        row.push(exported);
    }

    header.push(EXPORTED_COLUMN.into());
    possible.push(READ_ONLY.into());
    to_csv(b',', &rows)
}

/// Returns true if a file has [`EXPORTED_COLUMN`].
pub fn is_export(file: &File) -> bool {
    let lines = Table::open_all(&file.bytes).unwrap_or_default().into_iter().flat_map(|table| table.lines());
    lines.flat_map(|line| line.cells).any(|cell| cell.trim().eq_ignore_ascii_case(EXPORTED_COLUMN))
}

/// Returns the position of [`EXPORTED_COLUMN`] among folded headers.
pub(super) fn find_column(names: &[String]) -> Option<usize> {
    let wanted = fold(EXPORTED_COLUMN);
    names.iter().position(|name| *name == wanted)
}

/// Returns the random end of a course's id.
fn course_tag(course_id: &str) -> &str {
    course_id.get(course_id.len().saturating_sub(COURSE_TAG_CHARS)..).unwrap_or(course_id)
}

impl Reader<'_> {
    /// Returns false for a cell of an export that is unedited, or whose score has changed since. Counts the first kind,
    /// and adds a note about the second.
    pub(super) fn should_import(
        &mut self,
        columns: &Columns,
        row: &Line,
        student_id: &str,
        name: CellName<'_>,
        cell: &str,
    ) -> bool {
        let key = name.key();
        let Some(exported) = self.exported_value(columns, row, &key) else { return true };
        let current = self.current.cells.get(&(student_id.to_owned(), key)).map_or("", String::as_str);

        if self.is_same(cell, current) {
            self.unedited += 1;
            return false;
        }
        if self.is_same(cell, exported) {
            self.unedited += 1;
            let message = "unedited scores that have changed since the export stay as they are; to bring back the old \
                           ones, delete the column `as exported`";
            self.notes.add_once(0, message);
            return false;
        }
        if exported == current {
            return true;
        }

        let (CellName::Shown(subject) | CellName::Entered(subject) | CellName::Criterion(_, subject)) = name;
        let current = if current.is_empty() { "no score" } else { current };
        let message = format!("has changed to {current} since the export; to replace that, edit a new export");
        self.notes.add_skipped(row.line, &format!("{} {subject}", label(columns, row)), message);
        false
    }

    /// Returns what a cell held when it was exported, or `None` if it wasn't exported from this course.
    fn exported_value<'r>(&self, columns: &Columns, row: &'r Line, key: &str) -> Option<&'r str> {
        let mut words = row.cell(columns.exported?).split_whitespace();
        if words.next()? != course_tag(&self.current.course_id) {
            return None;
        }
        words.find_map(|word| word.strip_prefix(key)?.strip_prefix('='))
    }

    /// Compares a cell, which a spreadsheet may have reformatted, with a value as Lectern writes it.
    fn is_same(&self, cell: &str, written: &str) -> bool {
        if is_excuse(cell) {
            return is_excuse(written);
        }

        // The maximum only decides whether the separator in `7,125` starts the decimals.
        let readings = [Some(MAX_WITHOUT_THOUSANDS), None].map(|max| self.numbers.read(cell, max));
        cell == written || readings.into_iter().flatten().any(|number| number.to_string() == written)
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::{POINT, course};
    use super::super::{Assignment, Criterion, Grades, read_edited_grades};
    use super::*;

    const GRADEBOOK: &str = "Student,ID,SIS User ID,SIS Login ID,Section,Minutes (hw1),Loops (hw2),Final Score\n    \
                             Points Possible,,,,,10,20,(read only)\nAda,id-ada,s1,ada,,5,EX,50.00\n";

    /// Exports Ada's scores and edits them. By then, she has `now` for hw1, and isn't excused from hw2.
    fn import(edited: &str, now: &str, course_id: &str) -> Grades {
        let exported = String::from_utf8(mark_gradebook(GRADEBOOK.as_bytes(), "COURSE1")).unwrap();
        let file = File { name: "all.csv".into(), bytes: exported.replace(",5,EX,", edited).into() };
        assert!(is_export(&file));

        let mut current = CurrentCells::new(course_id);
        current.set("id-ada", CellName::Shown("hw1"), now.into());
        read_edited_grades(&file, &course(), None, current).unwrap()
    }

    #[test]
    fn unedited_cells_change_nothing() {
        let grades = import(",5.00,EX,", "9", "COURSE1");
        assert_eq!((grades.csv.len(), grades.excuses.len(), grades.unedited), (0, 0, 2));
        assert!(grades.notes.iter().all(|note| !note.left_out));
    }

    #[test]
    fn edited_cell_is_imported() {
        let grades = import(",7,,", "5", "COURSE1");
        assert!(grades.csv.ends_with(b"id-ada,7\n") && grades.may_include_curves);
        assert_eq!(grades.notes, []);
    }

    #[test]
    fn edited_cell_yields_to_a_newer_score() {
        let grades = import(",7,,", "9", "COURSE1");
        assert!(grades.csv.is_empty() && grades.notes[0].left_out);
        assert!(grades.notes[0].message.starts_with("has changed to 9 since the export"));
    }

    #[test]
    fn second_import_changes_nothing() {
        let grades = import(",7,,", "7", "COURSE1");
        assert_eq!((grades.csv.len(), grades.notes.len(), grades.unedited), (0, 0, 1));
    }

    #[test]
    fn another_course_gets_every_score() {
        let grades = import(",5,EX,", "", "COURSE2");
        assert!(grades.csv.ends_with(b"id-ada,5\n"));
        assert_eq!(grades.excuses.len(), 1);
    }

    #[test]
    fn only_edited_criteria_are_imported() {
        let criterion = |key: &str| Criterion { key: key.into(), title: key.into(), possible: 10 * POINT };
        let lab =
            Assignment { slug: "lab".into(), criteria: vec![criterion("q1"), criterion("q2")], ..Default::default() };
        let text = format!("student,q1,q2,{EXPORTED_COLUMN}\nada,3,6,C1 lab/q1=3 lab/q2=\n");
        let mut current = CurrentCells::new("C1");
        current.set("id-ada", CellName::Criterion("lab", "q1"), "4".into());

        let file = File { name: "lab.csv".into(), bytes: text.into() };
        let grades = read_edited_grades(&file, &course(), Some(&lab), current).unwrap();
        assert_eq!(grades.by_criterion[0].scores, [("q2".to_owned(), 6 * POINT)]);
    }
}
