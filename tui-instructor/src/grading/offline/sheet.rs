//! Reads and writes `grades.csv`, which holds each student's score and comment. Graders edit this file in a
//! spreadsheet.
//!
//! Columns may be in any order, and extra columns are preserved. If a spreadsheet would treat some text as a formula,
//! the text is written with a leading apostrophe. The apostrophe is removed when the file is read.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lectern_frontend::features::courses::mirror_dir::MirrorDir;
use lectern_frontend::features::grading::score_parts::ScoreParts;
use lectern_frontend::session::{Error, Result, input, output};
use lectern_frontend::text::format;
use lectern_proto::v1;
use lectern_tables::sis::{describe_unread, unread_columns};
use lectern_tables::spreadsheet::{EncodingWarning, Line, NumberFormat, Table, to_csv};
use serde_json::json;

use crate::ui::table_file::{escape_cell, unescape_cell};

/// The accepted names of the username column, including those that other systems use.
const USERNAME: &[&str] = &["username", "student_id", "login_id"];
/// The other columns about a student, in Lectern's and nbgrader's sheets.
const PERSONAL: &[&str] = &["name", "first_name", "last_name", "email"];
const SCORE: &[&str] = &["score"];
const FEEDBACK_TEXT: &[&str] = &["feedback", "comment"];
/// The column that holds the score without nbgrader's late penalty. Lectern prefers this column to `score`, because the
/// course's own policy decides late deductions.
const RAW_SCORE: &str = "raw_score";
const ASSIGNMENT: &str = "assignment";
const POSSIBLE: &str = "max_score";
const TIMESTAMP: &str = "timestamp";
/// The UTF-8 byte order mark. Without this mark, spreadsheets misread `é` as `Ã©`, and then save the wrong characters.
const UTF8_BOM: &[u8] = &[0xef, 0xbb, 0xbf];

/// The contents of `grades.csv`, as unparsed cells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sheet {
    /// `None` if the sheet was read from a workbook.
    delimiter: Option<u8>,
    header: Vec<String>,
    rows: Vec<Line>,
    /// A warning that the file's text encoding may have been misread.
    encoding_warning: Option<EncodingWarning>,
    /// The numbers that a workbook holds as text.
    text_numbers: BTreeSet<String>,
}

/// The score and comment that Lectern wrote to a student's row. The grader's edits are detected by comparing the row
/// with these values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Baseline {
    pub score: String,
    pub feedback: String,
}

/// The score and comment read from a student's row. An empty cell is `None`, and leaves the grade unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    pub score: Option<i64>,
    pub feedback: Option<String>,
}

/// The username in a row, and what is wrong with the row.
pub type Mistake = (String, String);

impl Default for Sheet {
    fn default() -> Self {
        let header = ["username", "name", "score", "feedback"].map(str::to_owned).into();
        Self { delimiter: Some(b','), header, rows: Vec::new(), encoding_warning: None, text_numbers: BTreeSet::new() }
    }
}

impl Baseline {
    /// Returns the cell values for a grade, or empty cells if there is no grade.
    pub fn from_grade(grade: Option<&v1::Grade>) -> Self {
        Self {
            score: grade.map_or_default(|grade| format::points(ScoreParts::of_grade(grade).raw_score)),
            feedback: grade.map_or_default(|grade| grade.feedback.clone()),
        }
    }

    /// Records these values in the folder's metadata.
    pub fn save(&self, username: &str, folder: &mut MirrorDir) -> Result<()> {
        folder.set_note(&format!("sheet/{username}"), json!({"score": self.score, "feedback": self.feedback}))
    }

    pub fn load(username: &str, folder: &MirrorDir) -> Option<Self> {
        let value = folder.get_note(&format!("sheet/{username}"))?;
        let text = |name: &str| value.get(name)?.as_str().map(str::to_owned);
        Some(Self { score: text("score")?, feedback: text("feedback")? })
    }
}

impl Marks {
    /// Returns true if there is neither a score nor a comment.
    pub fn is_empty(&self) -> bool {
        self.score.is_none() && self.feedback.is_none()
    }

    /// Removes the values that equal the baseline, leaving only the grader's edits. Line endings are ignored, because
    /// spreadsheets change them.
    pub fn changed_from(self, baseline: &Baseline) -> Self {
        let is_unchanged = |text: &String| text.trim().lines().eq(baseline.feedback.trim().lines());
        Self {
            score: self.score.filter(|score| format::points(*score) != baseline.score),
            feedback: self.feedback.filter(|text| !is_unchanged(text)),
        }
    }
}

impl Sheet {
    pub fn read(path: &Path) -> Result<Self> {
        let sheet = Self::parse(&input::read_bytes(path)?)
            .map_err(|problem| Error::local_file(format!("{}: {problem}", path.display())))?;
        if let Some(EncodingWarning { line, message }) = &sheet.encoding_warning {
            output::note(&format!("{}, line {line}: {message}", path.display()));
        }
        Ok(sheet)
    }

    fn parse(bytes: &[u8]) -> std::result::Result<Self, String> {
        let csv = Table::open(bytes).map_err(|problem| format!("it {problem}"))?;
        let mut lines = csv.lines();
        let is_header = |line: &Line| line.cells.iter().any(|cell| USERNAME.contains(&&*cell.trim().to_lowercase()));
        // There may be title lines above the header.
        let Some(at) = lines.iter().position(is_header) else {
            return Err("it has no column `username`; add one to the header line".into());
        };
        let rows = lines.split_off(at + 1);
        Ok(Self {
            delimiter: csv.delimiter(),
            text_numbers: csv.text_numbers().clone(),
            header: lines.pop().unwrap_or_default().cells,
            rows,
            encoding_warning: csv.encoding_warning().cloned(),
        })
    }

    fn column(&self, names: &[&str]) -> Option<usize> {
        names.iter().find_map(|name| self.header.iter().position(|head| head.trim().eq_ignore_ascii_case(name)))
    }

    /// Names the filled columns that [`Sheet::marks`] doesn't read, unless they only say who the student is.
    pub fn describe_unread_columns(&self) -> Option<String> {
        let read = [USERNAME, SCORE, FEEDBACK_TEXT, &[RAW_SCORE], &[ASSIGNMENT], &[POSSIBLE], &[TIMESTAMP]];
        let read = read.map(|names| self.column(names));
        let is_about_student = |at: usize| PERSONAL.contains(&&*self.header[at].trim().to_lowercase());
        describe_unread(&unread_columns(&self.header, &self.rows, |at| {
            read.contains(&Some(at)) || is_about_student(at)
        }))
    }

    fn cell(row: &Line, column: Option<usize>) -> String {
        column.map_or_default(|column| unescape_cell(row.cell(column).trim()))
    }

    /// Writes a student's current grade to their row, adding the row if it is missing. A row that differs from
    /// `baseline` was edited by the grader and is left alone. Returns true if the row was written.
    pub fn update_row(&mut self, person: &v1::PersonRef, current: &Baseline, baseline: Option<&Baseline>) -> bool {
        let (username, name) = (self.column(USERNAME), self.column(&["name"]));
        let (score, feedback) = (self.column(SCORE), self.column(FEEDBACK_TEXT));
        let existing =
            self.rows.iter().position(|row| Self::cell(row, username).eq_ignore_ascii_case(&person.username));
        let width = self.header.len();
        let row = if let Some(at) = existing {
            let row = &self.rows[at];
            let in_sheet = Baseline { score: Self::cell(row, score), feedback: Self::cell(row, feedback) };
            if baseline != Some(&in_sheet) {
                return false;
            }
            at
        } else {
            self.rows.push(Line { line: 0, cells: vec![String::new(); width] });
            self.rows.len() - 1
        };
        let row = &mut self.rows[row].cells;
        row.resize(width.max(row.len()), String::new());
        let cells = [
            (username, &person.username),
            (name, &person.name),
            (score, &current.score),
            (feedback, &current.feedback),
        ];
        for (column, text) in cells {
            if let Some(column) = column {
                row[column] = escape_cell(text);
            }
        }
        true
    }

    pub fn to_csv(&self) -> Vec<u8> {
        let rows: Vec<&[String]> =
            [&self.header[..]].into_iter().chain(self.rows.iter().map(|row| &row.cells[..])).collect();
        let csv = to_csv(self.delimiter.unwrap_or(b','), &rows);
        if csv.is_ascii() { csv } else { [UTF8_BOM, &*csv].concat() }
    }

    /// Returns each student's score and comment by username, and the rows that have mistakes.
    ///
    /// If the sheet has an assignment column, only the rows for `assignment_name` are read. `possible` is the
    /// assignment's maximum score.
    pub fn marks(&self, assignment_name: &str, possible: i64) -> (BTreeMap<String, Marks>, Vec<Mistake>) {
        let (mut marks, mut problems) = (BTreeMap::new(), Vec::new());
        let (assignment, score) = (self.column(&[ASSIGNMENT]), self.column(&[RAW_SCORE]).or(self.column(SCORE)));
        let cells: Vec<String> = self.rows.iter().map(|row| Self::cell(row, score)).collect();
        let numbers = NumberFormat::detect(cells.iter().map(String::as_str), self.delimiter)
            .with_text_numbers(&self.text_numbers);
        for row in &self.rows {
            if assignment.is_some() && Self::cell(row, assignment) != assignment_name {
                continue;
            }
            let (line, username) = (row.line, Self::cell(row, self.column(USERNAME)).to_lowercase());
            match self.parse_row(row, possible, score, &numbers) {
                _ if username.is_empty() => problems.push((username, format!("line {line} has no username"))),
                Ok(_) if marks.contains_key(&username) => {
                    problems.push((username.clone(), format!("line {line}: {username} occurs twice")));
                }
                Ok(parsed) => drop(marks.insert(username, parsed)),
                Err(problem) => problems.push((username.clone(), format!("line {line}, {username}: {problem}"))),
            }
        }
        (marks, problems)
    }

    fn parse_row(
        &self,
        row: &Line,
        possible: i64,
        score: Option<usize>,
        numbers: &NumberFormat,
    ) -> std::result::Result<Marks, String> {
        let number = |column: Option<usize>| -> std::result::Result<Option<i64>, String> {
            let cell = Self::cell(row, column);
            if cell.is_empty() {
                return Ok(None);
            }
            let number = numbers.read(&cell, Some(possible.saturating_mul(2)).filter(|max| *max > 0));
            number.map(|number| Some(number.value)).map_err(|why| format!("`{cell}` {why}"))
        };
        if let Some(sheet_max) = number(self.column(&[POSSIBLE]))?
            && sheet_max != possible
        {
            let (sheet_max, assignment_max) = (format::points(sheet_max), format::points(possible));
            return Err(format!(
                "its scores are out of {sheet_max} points, but the assignment has {assignment_max}; correct one of them"
            ));
        }
        // If a student didn't submit, nbgrader exports a score of 0 and no timestamp.
        let submitted = self.column(&[TIMESTAMP]).filter(|_| self.column(&[RAW_SCORE]).is_some());
        let is_missing = submitted.is_some() && Self::cell(row, submitted).is_empty();
        let score = number(score)?.filter(|score| *score != 0 || !is_missing);
        let feedback = Some(Self::cell(row, self.column(FEEDBACK_TEXT))).filter(|text| !text.is_empty());
        Ok(Marks { score, feedback })
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn names_a_misspelled_column() {
        let sheet = Sheet::parse(b"username,name,score,comments,room\nada,Ada,8,Clear.,\n").unwrap();
        assert_eq!(sheet.describe_unread_columns().unwrap(), "the column `comments` was not read");
    }

    fn person(username: &str, name: &str) -> v1::PersonRef {
        v1::PersonRef { username: username.into(), name: name.into(), ..v1::PersonRef::default() }
    }

    fn baseline(score: &str, feedback: &str) -> Baseline {
        Baseline { score: score.into(), feedback: feedback.into() }
    }

    /// A parsed row: username, score and comment.
    type ParsedRow = (String, Option<i64>, Option<String>);

    fn marks(text: &[u8]) -> std::result::Result<Vec<ParsedRow>, String> {
        let (marks, mut mistakes) = Sheet::parse(text)?.marks("ps1", 10 * POINT);
        if let Some((_, message)) = mistakes.pop() {
            return Err(message);
        }
        Ok(marks.into_iter().map(|(who, marks)| (who, marks.score, marks.feedback)).collect())
    }

    #[test]
    fn reads_various_encodings_and_delimiters() {
        let expected = vec![
            ("ada".to_owned(), Some(95_000), Some("Größer, und\nbesser".to_owned())),
            ("bob".to_owned(), None, None),
        ];
        let text = "username,score,feedback\r\nAda,9.5,\"Größer, und\nbesser\"\r\nbob,,\r\n\r\n";
        let semicolons = "Feedback;Username;Score\n\"Größer, und\nbesser\";ada;9,5\n;bob;\n";
        let utf16 = |to_bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
            format!("\u{feff}{text}").encode_utf16().flat_map(to_bytes).collect()
        };
        let files = [
            text.as_bytes().to_vec(),
            format!("\u{feff}{text}").into_bytes(),
            semicolons.as_bytes().to_vec(),
            utf16(u16::to_le_bytes),
            utf16(u16::to_be_bytes),
        ];
        for file in files {
            assert_eq!(marks(&file).as_ref(), Ok(&expected), "{}", String::from_utf8_lossy(&file));
        }
    }

    #[test]
    fn error_for_invalid_sheet_says_where_the_problem_is() {
        for (text, expected) in [
            ("name,score\nAda,1\n", "no column `username`"),
            ("username,score\nada,1\n\nADA,2\n", "line 4: ada occurs twice"),
            ("username,score\nada,nine\n", "line 2, ada"),
            ("username,score\nada,-1\n", "line 2, ada"),
            ("assignment,student_id,score,max_score\nps1,ada,1,23\n", "out of 23 points"),
            ("", "no column"),
        ] {
            let problem = marks(text.as_bytes()).unwrap_err();
            assert!(problem.contains(expected), "{text}: {problem}");
        }
    }

    #[test]
    fn zero_score_from_nbgrader_is_ignored_if_nothing_was_submitted() {
        let text = "assignment,timestamp,student_id,raw_score,max_score\nps1,,ada,0.0,10\nps1,,bob,3.0,10\nps1,2026-10-12,eve,0.0,10\n";
        let scores: Vec<_> = marks(text.as_bytes()).unwrap().into_iter().map(|(_, score, _)| score).collect();
        assert_eq!(scores, [None, Some(3 * POINT), Some(0)]);
    }

    #[test]
    fn reads_nbgrader_raw_scores_for_one_assignment() {
        let text = "assignment,student_id,raw_score,late_submission_penalty,score,max_score\nps1,ada,8,2,6,10\nps2,ada,1,0,1,7\n";
        assert_eq!(marks(text.as_bytes()), Ok(vec![("ada".to_owned(), Some(8 * POINT), None)]));
    }

    #[test]
    fn edited_rows_are_not_updated() {
        let mut sheet = Sheet::parse(b"username,score,feedback,mine\nada,9,Good.,x\nbob,,,y\n").unwrap();
        assert!(
            !sheet.update_row(&person("ada", "Ada"), &baseline("5", ""), Some(&baseline("", ""))),
            "ada's score was typed"
        );
        assert!(sheet.update_row(&person("bob", "Bob"), &baseline("7", "=1+1"), Some(&baseline("", ""))));
        assert!(sheet.update_row(&person("eve", "Eve"), &baseline("", ""), None));
        let written = String::from_utf8(sheet.to_csv()).unwrap();
        assert_eq!(written, "username,score,feedback,mine\nada,9,Good.,x\nbob,7,'=1+1,y\neve,,,\n");
        let again = Sheet::parse(written.as_bytes()).unwrap();
        assert_eq!(again.marks("", 10 * POINT).0["bob"].feedback.as_deref(), Some("=1+1"));
    }

    #[test]
    fn non_ascii_sheet_gets_utf8_bom() {
        let mut sheet = Sheet::default();
        sheet.update_row(&person("ada", "Ada"), &baseline("9", "Good."), None);
        assert!(sheet.to_csv().starts_with(b"username,"));
        sheet.update_row(&person("jose", "José"), &baseline("9", "Größer."), None);
        assert!(sheet.to_csv().starts_with("\u{feff}username,".as_bytes()));
    }

    #[test]
    fn values_equal_to_baseline_do_not_count_as_edits() {
        let marks = |score, text: &str| Marks { score, feedback: Some(text.into()) };
        let original = baseline("9.5", "Good.\nShort.\n");
        assert!(marks(Some(95_000), "Good.\r\nShort.").changed_from(&original).is_empty());
        assert_eq!(
            marks(Some(90_000), "Good.\nShort.").changed_from(&original),
            Marks { score: Some(90_000), feedback: None }
        );
        assert_eq!(
            marks(Some(95_000), "Good.").changed_from(&original),
            Marks { score: None, feedback: Some("Good.".into()) }
        );
        assert_eq!(
            marks(Some(0), "").changed_from(&Baseline::from_grade(None)).score,
            Some(0),
            "a score of 0 differs from an empty cell"
        );
    }

    proptest! {
        #[test]
        fn arbitrary_rows_round_trip(rows in "([,\n\r\"'=9. -]|ada|[a-zé]){0,60}") {
            // Parsing fails if a quotation mark is never closed, so skip those inputs.
            if let Ok(sheet) = Sheet::parse(format!("username,score,feedback\n{rows}").as_bytes()) {
                let _ = sheet.marks("", 10 * POINT);
                let again = Sheet::parse(&sheet.to_csv()).unwrap();
                let cells = |sheet: &Sheet| sheet.rows.iter().map(|row| row.cells.clone()).collect::<Vec<_>>();
                prop_assert_eq!((&again.header, cells(&again)), (&sheet.header, cells(&sheet)));
            }
        }

        #[test]
        fn parsing_arbitrary_bytes_never_panics(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
            let _ = Sheet::parse(&bytes);
        }
    }
}
