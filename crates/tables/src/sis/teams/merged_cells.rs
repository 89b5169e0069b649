//! Reads lists that name each team only on its first row, as merged cells do.
//!
//! An empty cell can also mean that the student has no team, so the user says which it is.

use std::collections::BTreeSet;

use crate::spreadsheet::Line;

use super::MAX_TEAM_BYTES;
use super::layout::Layout;
use crate::sis::files::Notes;

/// A longer run of rows is more likely the rest of the class than a team.
const MAX_ROWS: usize = 8;

/// What an empty cell in the team's column means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EmptyTeam {
    /// The student has no team.
    NoTeam,
    /// The row continues the team above it.
    SameAsAbove,
}

/// Fills the empty team cells if they continue a team. Otherwise, adds a note if they seem to.
pub(super) fn resolve(layout: &Layout, lines: &mut [Line], empty: EmptyTeam, notes: &mut Notes<'_>) {
    let columns = &layout.columns;
    let is_export =
        columns.has_named("canvas user id") || columns.has_named("timestamp") || columns.group_lists().is_some();

    if empty == EmptyTeam::SameAsAbove {
        fill_down(lines, layout.team);
    } else if !is_export && names_teams_once(lines, layout.team) {
        notes.add_remark(0, "", "if an empty cell continues the team above it, import with fill down (--fill-down)");
    }
}

fn fill_down(lines: &mut [Line], at: usize) {
    let mut team = String::new();
    for line in lines {
        if line.cell(at).is_empty() {
            line.cells.resize(line.cells.len().max(at + 1), String::new());
            line.cells[at].clone_from(&team);
        } else {
            // A name that is too long is cut, so that its copies can't fill the memory. It stays too long.
            team = line.cell(at).chars().take(MAX_TEAM_BYTES + 1).collect();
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
