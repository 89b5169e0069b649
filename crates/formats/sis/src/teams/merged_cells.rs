//! Reads lists that name each team only on its first row, as merged cells do.
//!
//! An empty cell can also mean that the student has no team, so the whole list must have that shape.

use std::collections::BTreeSet;

use lectern_spreadsheet::Line;

use super::first_entry;
use crate::columns::{Column, Columns};
use crate::files::Notes;

/// A longer run of rows is more likely the rest of the class than a team.
const MAX_ROWS: usize = 8;

/// Copies each team's name into the empty cells below it, with a note for each.
pub(super) fn fill_teams(columns: &Columns, lines: &mut [Line], notes: &mut Notes<'_>) {
    let Some(at) = columns.position(Column::Team) else { return };
    let is_export = columns.has_named("canvas user id") || columns.has_named("timestamp");
    if is_export || !names_teams_once(lines, at) {
        return;
    }

    let mut team = String::new();
    for line in lines {
        if line.cell(at).is_empty() {
            notes.add_remark(
                line.line,
                first_entry(line),
                format!("has no team, so it continues {team} from the row above"),
            );
            line.cells.resize(line.cells.len().max(at + 1), String::new());
            line.cells[at].clone_from(&team);
        } else {
            line.cell(at).clone_into(&mut team);
        }
    }
}

/// Returns true if there are several teams, none is named twice, and at least half have empty cells below them.
fn names_teams_once(lines: &[Line], at: usize) -> bool {
    let runs: Vec<&[Line]> = lines.chunk_by(|_, next| next.cell(at).is_empty()).collect();
    let names: BTreeSet<String> = runs.iter().map(|run| run[0].cell(at).to_lowercase()).collect();
    let continued = runs.iter().filter(|run| run.len() > 1).count();

    runs.len() > 1
        && names.len() == runs.len()
        && !names.contains("")
        && 2 * continued >= runs.len()
        && runs.iter().all(|run| run.len() <= MAX_ROWS)
}
