//! Appends columns to a gradebook of Canvas.
//!
//! Canvas offers to create an assignment for each header that it doesn't know (`parse_assignments` in
//! `lib/gradebook_importer.rb`), and takes its points from the row `Points Possible`.

use std::collections::BTreeSet;

use crate::spreadsheet::{Line, Number, fold};

use super::receiver::possible_row;
use super::{CANVAS_TOTALS, Output};
use crate::sis::grades::{Assignment, Reader};

impl Reader<'_> {
    /// Appends an empty column for each assignment in `graded` that has none. Changes both the cleaned `header` and
    /// `rows`, and the `output`.
    pub(super) fn append_columns(
        &mut self,
        graded: &BTreeSet<&str>,
        header: &mut Line,
        rows: &mut [Line],
        output: &mut Output,
    ) {
        let present: BTreeSet<usize> = header.cells.iter().flat_map(|head| self.matching_assignments(head)).collect();
        let taken: BTreeSet<String> = header.cells.iter().map(|head| fold(head)).collect();
        let possible_line = possible_row(rows).map(|row| row.line);
        let mut width = output.values().map(Vec::len).max().unwrap_or(0);

        for (index, assignment) in self.assignments.clone().into_iter().enumerate() {
            if present.contains(&index) || assignment.anonymous || !graded.contains(&*assignment.slug) {
                continue;
            }
            // Canvas finds a new column by its header, so the header must be unique.
            let title = title_for_canvas(assignment);
            if taken.contains(&fold(&title)) || self.matching_assignments(&title) != [index] {
                self.notes.add_remark(0, &assignment.slug, "gets no new column, because its title is not unique");
                continue;
            }

            let points = self.numbers.write(Number { value: assignment.possible, rounded: false });
            let header_line = header.line;
            let cell_on = |line: u64| match line {
                _ if line == header_line => title.as_str(),
                _ if Some(line) == possible_line => points.as_str(),
                _ => "",
            };
            let cleaned = rows.iter_mut().chain([&mut *header]).map(|row| (row.line, &mut row.cells));
            for (line, cells) in cleaned.chain(output.iter_mut().map(|(line, cells)| (*line, cells))) {
                cells.resize(width, String::new());
                cells.push(cell_on(line).to_owned());
            }
            width += 1;

            let message = format!("gets the new column `{title}`; Canvas offers to create the assignment");
            self.notes.add_remark(0, &assignment.slug, message);
        }
    }
}

/// Returns a header that Canvas takes for a new assignment, and that still matches the assignment in later exports.
fn title_for_canvas(assignment: &Assignment) -> String {
    // A spreadsheet would run these as a formula.
    let mut title = assignment.title.trim_start_matches(['=', '+', '-', '@', ' ']).to_owned();

    // Canvas would take the number in `Essay (2027)` for the id of another assignment.
    if let Some((name, number)) = title.strip_suffix(')').and_then(|rest| rest.rsplit_once('('))
        && number.bytes().all(|byte| byte.is_ascii_digit())
    {
        title = format!("{name}{number}");
    }

    // Canvas recognises its totals only with their capitals.
    for total in CANVAS_TOTALS {
        if let Some((first, second)) = total.split_once(' ') {
            title = title.replace(total, &format!("{first} {}", second.to_lowercase()));
        }
    }
    if fold(&title).is_empty() { assignment.slug.clone() } else { title }
}
