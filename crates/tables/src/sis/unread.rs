//! Names the columns whose contents an import has not read, so that nothing in a file is dropped silently.

use crate::spreadsheet::Line;

/// Returns the names of the columns that have a filled cell in `rows`, and for which `is_read` is false. A column without
/// a header is named by its number.
pub fn unread_columns(header: &[String], rows: &[Line], is_read: impl Fn(usize) -> bool) -> Vec<String> {
    let mut is_filled = vec![false; header.len()];
    for row in rows {
        for (is_filled, cell) in is_filled.iter_mut().zip(&row.cells) {
            *is_filled |= !cell.trim().is_empty();
        }
    }

    let name = |at: usize| match header[at].trim() {
        "" => format!("number {}", at + 1),
        name => format!("`{name}`"),
    };
    (0..header.len()).filter(|at| is_filled[*at] && !is_read(*at)).map(name).collect()
}

/// Says that the `columns` from [`unread_columns`] were not read. Returns `None` if there are none.
pub fn describe_unread(columns: &[String]) -> Option<String> {
    match columns {
        [] => None,
        [column] => Some(format!("the column {column} was not read")),
        [others @ .., last] => Some(format!("the columns {} and {last} were not read", others.join(", "))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_only_filled_columns() {
        let header = ["id", "Notes", "Empty", ""].map(String::from);
        let rows = [Line { line: 2, cells: ["ada", "ill", " ", "x"].map(String::from).into() }];

        let unread = unread_columns(&header, &rows, |at| at == 0);

        assert_eq!(describe_unread(&unread).unwrap(), "the columns `Notes` and number 4 were not read");
        assert_eq!(describe_unread(&[]), None);
    }
}
