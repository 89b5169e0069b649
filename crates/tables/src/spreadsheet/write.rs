//! Writes CSV files in UTF-8.

use crate::spreadsheet::cells::FORMULA_PREFIXES;

/// Encodes rows as CSV. The rows may have different lengths.
pub fn to_csv<R: AsRef<[String]>>(delimiter: u8, rows: &[R]) -> Vec<u8> {
    let mut csv = Vec::new();
    for row in rows.iter().map(AsRef::as_ref) {
        let cells: Vec<Vec<u8>> = row.iter().map(|cell| quote(cell, delimiter).into_bytes()).collect();
        let line = cells.join(&delimiter);
        // Readers skip an empty line.
        csv.extend(if line.is_empty() { b"\"\"".to_vec() } else { line });
        csv.push(b'\n');
    }
    csv
}

/// Quotes a cell if CSV requires it. Also quotes a cell such as `Al;=3+3`, because a spreadsheet that splits at another
/// delimiter would find a formula in it. The `csv` crate can't quote single cells.
fn quote(cell: &str, delimiter: u8) -> String {
    let hides_formula =
        cell.split([',', ';', '\t']).skip(1).any(|part| part.trim_start().starts_with(FORMULA_PREFIXES));
    if hides_formula || cell.contains([char::from(delimiter), '"', '\r', '\n']) {
        format!("\"{}\"", cell.replace('"', "\"\""))
    } else {
        cell.into()
    }
}

/// Encodes a header and rows as CSV. Inserts blank lines so that each row appears at its given line number. A line
/// number in an error about the output then also applies to the original file.
///
/// Line numbers must be ascending and at least 2. Line breaks inside cells become spaces.
pub fn to_csv_preserving_lines(header: &[&str], rows: impl IntoIterator<Item = (u64, Vec<String>)>) -> Vec<u8> {
    let mut written = to_csv(b',', &[header.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>()]);
    let mut next = 2;
    for (line, cells) in rows {
        let skipped = usize::try_from(line.saturating_sub(next)).unwrap_or(usize::MAX);
        written.extend(std::iter::repeat_n(b'\n', skipped));
        let on_one_line = |cell: String| cell.replace(['\r', '\n'], " ");
        written.extend(to_csv(b',', &[cells.into_iter().map(on_one_line).collect::<Vec<_>>()]));
        next = line.max(next) + 1;
    }
    written
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spreadsheet::split;

    #[test]
    fn quotes_formula_behind_any_delimiter() {
        let row = ["Al;=3+3", "a;b", "x\t@y", "say \"hi\"", ""].map(String::from);
        assert_eq!(to_csv(b',', &[row]), b"\"Al;=3+3\",a;b,\"x\t@y\",\"say \"\"hi\"\"\",\n");
    }

    #[test]
    fn preserves_row_line_numbers() {
        let row = |line, cell: &str| (line, vec![cell.to_owned(), "x".to_owned()]);
        let written = to_csv_preserving_lines(&["a", "b"], [row(2, "one"), row(5, "two\nlines"), row(6, "a,b")]);
        let text = String::from_utf8(written).unwrap();
        let read: Vec<_> =
            split(&text, b',').map(|line| line.unwrap()).map(|line| (line.line, line.cells[0].clone())).collect();
        assert_eq!(read, [(1, "a".into()), (2, "one".into()), (5, "two lines".into()), (6, "a,b".into())]);
    }
}
