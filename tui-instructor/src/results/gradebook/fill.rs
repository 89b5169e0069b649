//! Writes Lectern's scores into a gradebook file exported from Canvas or Moodle.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use clap::Args;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, EventKind};
use lectern_tables::sis::{FillOptions, Filled, Note, Score, fill_grades};
use lectern_tables::spreadsheet::to_csv;

use crate::grading::bulk::grade_file::CourseInfo;
use crate::grading::grades::waiting_tests;
use crate::ui::import::Preview;
use crate::ui::private_files::SaveFile;
use crate::ui::table_file::escape_cell;
use crate::ui::{import_rows, records, table_file};

const UTF8_BOM: &[u8] = &[0xef, 0xbb, 0xbf];

/// A Canvas or Moodle gradebook file with Lectern's scores filled in, ready to be saved.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FilledExport {
    /// The file's contents.
    pub bytes: Vec<u8>,
    /// The number of cells that were written.
    pub scores: usize,
    /// How many of them the other system will refuse or skip.
    pub unacceptable: usize,
    /// Warnings, including scores that could not be written.
    pub notes: Vec<Note>,
}

/// Lectern's scores in a gradebook file of Canvas or Moodle. As a query, it previews the new file.
#[derive(Clone, Debug, PartialEq)]
pub struct Fill {
    /// The course's slug.
    pub course: String,
    /// The only assignment to fill in, or empty for all.
    pub assignment: String,
    /// The other system's export.
    pub like: PathBuf,
    /// The file to create. Its extension selects the format.
    pub path: PathBuf,
    /// How to fill in the file.
    pub options: FillArgs,
}

/// The options for filling in an export of Canvas or Moodle.
#[allow(clippy::struct_excessive_bools, reason = "independent options")]
#[derive(Args, Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FillArgs {
    /// Keep each score between 0 and the maximum, as Moodle requires.
    #[arg(long, requires = "like")]
    pub cap: bool,
    /// Fill in unposted scores too. Students may see them after the upload.
    #[arg(long, requires = "like")]
    pub unposted: bool,
    /// Leave out unposted scores, which is the default.
    #[arg(long, requires = "like", conflicts_with = "unposted", hide = true)]
    pub posted_only: bool,
    /// Append a column for each graded assignment that Canvas's file lacks.
    #[arg(long, requires = "like")]
    pub add_columns: bool,
}

impl Query for Fill {
    type Output = Preview<SaveFile>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let FilledExport { bytes, scores, unacceptable, notes } = self.file(session).await?;
        let (subject, message) = (self.path.display().to_string(), "is the file to import there".into());
        let row = v1::ImportRow { action: v1::ImportAction::Create.into(), subject, message, line: 0 };
        let mut counts = vec![(u32::try_from(scores).unwrap_or(u32::MAX), "scores")];
        if unacceptable > 0 {
            counts.push((u32::try_from(unacceptable).unwrap_or(u32::MAX), "of which can't be imported there"));
        }
        Ok(Preview {
            change: SaveFile { path: self.path.clone(), bytes },
            rows: import_rows::with_notes(vec![row], &notes),
            counts,
        })
    }
}

impl Fill {
    /// Builds the new file.
    pub async fn file(&self, session: &Session) -> Result<FilledExport> {
        let Self { course, assignment, like, path, options } = self;
        let file = import_rows::read_file(like)?;
        records::wait_for_recalculation(course, session).await?;
        let waiting = waiting_tests::read(&AssignmentRef::new(course, assignment), &[], session).await?;
        let info = CourseInfo::fetch(course, assignment, session).await?;

        let (mut scores, mut unposted) = scores(&info.book);
        unposted.retain(|(slug, _)| info.named.as_ref().is_none_or(|named| named.slug == *slug));
        if !options.unposted {
            scores.retain(|key, _| !unposted.contains(key));
        }
        let how = FillOptions { cap: options.cap, add_columns: options.add_columns };
        let filled = fill_grades(&file, &info.course, info.named.as_ref(), &scores, how)
            .map_err(|error| Error::local_file(error.to_string()))?;

        let is_workbook = table_file::is_xlsx(path)?;
        let bytes = if is_workbook {
            table_file::workbook(&filled.rows, |column| filled.score_columns.contains(&column), path)?
        } else {
            encode_csv(&filled, file.bytes.starts_with(UTF8_BOM))
        };

        let Filled { written, unacceptable, mut notes, .. } = filled;
        let about_workbook =
            is_workbook.then(|| "Canvas and Moodle import only CSV; for them, name the new file .csv".into());
        let left_out = (!options.unposted && !unposted.is_empty())
            .then(|| format!("{} not posted, and left out", text::count(unposted.len(), "score is", "scores are")));
        let remarks = [waiting, left_out, about_workbook];
        notes.extend(remarks.into_iter().flatten().map(|message| Note {
            file: file.name.clone(),
            message,
            ..Note::default()
        }));
        Ok(FilledExport { bytes, scores: written.len(), unacceptable, notes })
    }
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
