//! Runs `gradebook export --like`, which writes Lectern's scores into a gradebook file exported from Canvas or Moodle.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lectern_proto::v1;
use lectern_session::args::{CourseArg, ForceArg};
use lectern_session::{Error, Result, Session, output};
use lectern_sis::{Filled, Note, Score, fill_grades};
use lectern_table::to_csv;
use lectern_text as text;
use serde_json::json;

use crate::grading::bulk::grade_file::CourseInfo;
use crate::grading::offline::escape_cell;
use crate::people::roster::command::{format_notes, notes_to_json};
use crate::people::roster::registrar;
use crate::results::final_grades;
use crate::ui::table_file;

const UTF8_BOM: &[u8] = &[0xef, 0xbb, 0xbf];

/// A Canvas or Moodle gradebook file with Lectern's scores filled in, ready to be saved.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FilledExport {
    /// The file's contents.
    pub bytes: Vec<u8>,
    /// The number of cells that were written.
    pub scores: usize,
    /// Warnings, including scores that could not be written.
    pub notes: Vec<Note>,
}

pub async fn run(
    course: &CourseArg,
    (like, assignment): (&Path, &str),
    path: Option<&Path>,
    force: ForceArg,
    session: &Session,
) -> Result<()> {
    let destination = table_file::destination(path, force)?;
    let scope = (&*course.to_string(), assignment);
    let FilledExport { bytes, scores, notes } = fill(scope, like, path.unwrap_or(Path::new("-")), session).await?;
    let Some((destination, path)) = destination.zip(path) else {
        output::bytes(&bytes);
        if !notes.is_empty() {
            output::note(format_notes(&notes).trim_end());
        }
        return Ok(());
    };
    destination.write(&bytes, force.force)?;
    let value = json!({
        "path": path.display().to_string(), "bytes": bytes.len(), "scores": scores, "notes": notes_to_json(&notes),
    });
    session.show(value, || {
        format!("{}Exported {} to {}.", format_notes(&notes), text::count(scores, "score", "scores"), path.display())
    })
}

/// Reads the Canvas or Moodle gradebook file `like`, and fills in Lectern's scores. The extension of `path` selects the
/// output format. `scope` is `(course, assignment)`, by short name; an empty assignment means all assignments.
pub async fn fill(scope: (&str, &str), like: &Path, path: &Path, session: &Session) -> Result<FilledExport> {
    let file = registrar::read_file(like)?;
    final_grades::wait_for_recalculation(scope.0, session, || {}).await?;
    let info = CourseInfo::fetch(scope.0, scope.1, session).await?;
    let (scores, unposted) = scores(&info.book);
    let filled = fill_grades(&file, &info.course, info.named.as_ref(), &scores)
        .map_err(|error| Error::local_file(error.to_string()))?;
    let bytes = if table_file::is_xlsx(path)? {
        table_file::workbook(&filled.rows, |column| filled.score_columns.contains(&column), path)?
    } else {
        encode_csv(&filled, file.bytes.starts_with(UTF8_BOM))
    };
    let Filled { written, mut notes, .. } = filled;
    let unposted = written.intersection(&unposted).count();
    if unposted > 0 {
        let count = text::count(unposted, "score is", "scores are");
        let message = format!("{count} not posted here, but students may see the upload");
        notes.push(Note { file: file.name, message, ..Note::default() });
    }
    Ok(FilledExport { bytes, scores: written.len(), notes })
}

/// An assignment's short name and a student's user id.
type CellKey = (String, String);

/// Returns the gradebook's scores, and the cells whose score is not posted.
fn scores(book: &v1::GetGradebookResponse) -> (BTreeMap<CellKey, Score>, BTreeSet<CellKey>) {
    let (mut scores, mut unposted) = (BTreeMap::new(), BTreeSet::new());
    for row in &book.rows {
        let Some(student) = &row.student else { continue };
        for (column, cell) in book.columns.iter().zip(&row.cells) {
            let key = (column.slug.clone(), student.user_id.clone());
            if cell.excused {
                scores.insert(key, Score::Excused);
            } else if let Some(points) = cell.score {
                unposted.extend((!cell.posted).then(|| key.clone()));
                scores.insert(key, Score::Points(points));
            }
        }
    }
    (scores, unposted)
}

/// Encodes the rows as UTF-8 CSV. Uses semicolons if the original file did, and commas otherwise, because Canvas
/// accepts no other delimiters.
fn encode_csv(filled: &Filled, with_bom: bool) -> Vec<u8> {
    // Escape text that came from a workbook, so that spreadsheets don't treat it as a formula in the CSV file. Leave a
    // lone dash as it is, because Moodle uses it to mean "no grade".
    let escape = |cell: &String| match filled.delimiter {
        None if cell != "-" && cell.parse::<f64>().is_err() && !cell.starts_with('\'') => escape_cell(cell),
        _ => cell.clone(),
    };
    let rows: Vec<Vec<String>> = filled.rows.iter().map(|row| row.iter().map(escape).collect()).collect();
    let csv = to_csv(filled.delimiter.filter(|delimiter| *delimiter == b';').unwrap_or(b','), &rows);
    if with_bom { [UTF8_BOM, &*csv].concat() } else { csv }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_are_escaped_only_if_input_was_a_workbook() {
        let rows = vec![["=Ada", "-", "-1.5"].map(str::to_owned).to_vec()];
        let encode = |delimiter| encode_csv(&Filled { rows: rows.clone(), delimiter, ..Filled::default() }, false);
        assert_eq!(encode(None), b"'=Ada,-,-1.5\n");
        assert_eq!(encode(Some(b';')), b"=Ada;-;-1.5\n");
    }
}
