//! Writes exported tables as CSV or as a workbook, depending on the file's name.

use std::path::Path;

use lectern_client::Destination;
use lectern_frontend::features::coursework::transfer;
use lectern_frontend::session::args::ForceArg;
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text;
use lectern_tables::spreadsheet::{split, to_xlsx};
use serde_json::json;

/// Leading characters that need escaping: those that start a spreadsheet formula, and the escaping apostrophe itself.
const ESCAPED_PREFIXES: [char; 7] = ['=', '+', '-', '@', '\t', '\r', '\''];

/// The kinds of exported table. The kind determines which columns of a workbook hold numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Export {
    /// The gradebook, in the column layout that Canvas uses.
    Gradebook,
    /// The final grades for the registrar.
    FinalGrades,
    /// One assignment's scores by question or criterion.
    Scores,
    Audit,
    /// One-time codes.
    Codes,
}

impl Export {
    /// Converts a CSV table to a workbook if `path` ends in `.xlsx`. Otherwise, returns the CSV unchanged.
    pub fn encode(self, csv: &[u8], path: &Path) -> Result<Vec<u8>> {
        if !is_xlsx(path)? {
            return Ok(csv.to_vec());
        }
        // In CSV, text such as `=Ada` is escaped with an apostrophe so that it isn't run as a formula. Remove the
        // apostrophe, because a workbook marks such cells as text.
        let unescape = |cells: Vec<String>| cells.iter().map(|cell| unescape_cell(cell)).collect();
        let text = String::from_utf8_lossy(csv);
        let rows: Vec<Vec<String>> = split(&text, b',').flatten().map(|line| unescape(line.cells)).collect();
        let header = |column: usize| rows.first().and_then(|header| header.get(column)).map_or("", String::as_str);
        workbook(&rows, |column| self.is_numeric(column, header(column)), path)
    }

    /// Returns true if a workbook should store this column as numbers. Final grades stay text, because a grade such as
    /// `1.0` is a label.
    fn is_numeric(self, column: usize, header: &str) -> bool {
        match self {
            Self::Gradebook => column >= 5 && header != "Final Grade",
            Self::FinalGrades => header == "final_score",
            Self::Scores => column >= 2,
            Self::Audit => header == "index",
            Self::Codes => false,
        }
    }
}

/// Encodes rows as a workbook for the file `path`.
pub fn workbook(rows: &[Vec<String>], is_numeric: impl Fn(usize) -> bool, path: &Path) -> Result<Vec<u8>> {
    to_xlsx(rows, is_numeric)
        .map_err(|why| Error::local_file(format!("{} can't be a workbook ({why}); name it .csv", path.display())))
}

/// Returns true if `path` names an `.xlsx` workbook. Fails for spreadsheet formats that Lectern can't write.
pub fn is_xlsx(path: &Path) -> Result<bool> {
    match &*path.extension().unwrap_or_default().to_string_lossy().to_lowercase() {
        "xlsx" => Ok(true),
        other @ ("xls" | "xlsm" | "xlsb" | "ods" | "numbers") => {
            Err(Error::local_file(format!("Lectern can't write .{other}; name the file .xlsx or .csv")))
        }
        _ => Ok(false),
    }
}

/// Checks that a table can be written to `path`. Returns `None` for standard output.
pub fn destination(path: Option<&Path>, force: ForceArg) -> Result<Option<Destination>> {
    path.map(is_xlsx).transpose()?;
    transfer::output_destination(path, force)
}

/// Writes an export to the given file, or to standard output if there is none.
pub fn write(
    kind: Export,
    csv: &[u8],
    destination: Option<Destination>,
    path: Option<&Path>,
    force: ForceArg,
    session: &Session,
) -> Result<()> {
    let (Some(destination), Some(path)) = (destination, path) else {
        output::bytes(csv);
        return Ok(());
    };
    let bytes = kind.encode(csv, path)?;
    destination.write(&bytes, force.force)?;
    let value = json!({"path": path.display().to_string(), "bytes": bytes.len()});
    session.show(value, || format!("Exported to {} ({}).", path.display(), text::size(bytes.len() as u64)))
}

/// Escapes text for a CSV cell, so that spreadsheets don't treat it as a formula.
pub fn escape_cell(text: &str) -> String {
    if text.starts_with(ESCAPED_PREFIXES) { format!("'{text}") } else { text.to_owned() }
}

/// Undoes [`escape_cell`].
pub fn unescape_cell(cell: &str) -> String {
    let bare = cell.strip_prefix('\'').filter(|rest| rest.starts_with(ESCAPED_PREFIXES));
    bare.unwrap_or(cell).to_owned()
}

#[cfg(test)]
mod tests {
    use lectern_tables::spreadsheet::Table;

    use super::*;

    #[test]
    fn file_extension_selects_format() {
        let csv = b"sis_user_id,full_name,final_score,final_grade\n007,'=Ada,85.50,1.0\n";
        let encode = |name: &str| Export::FinalGrades.encode(csv, Path::new(name));
        assert_eq!(encode("final.csv").unwrap(), csv);
        assert!(encode("final.ods").unwrap_err().to_string().contains(".xlsx or .csv"));
        let workbook = Table::open(&encode("final.XLSX").unwrap()).unwrap();
        assert_eq!(workbook.delimiter(), None);
        assert_eq!(workbook.lines()[1].cells, ["007", "=Ada", "85.5", "1.0"]);
    }
}
