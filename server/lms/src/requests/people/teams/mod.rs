//! Teams: students who submit together.
//!
//! Submissions are stored per student. A team's submission becomes one attempt *for each member*
//! (`rules/team_work.rs`), so the gradebook, the grading queue, the late policy and other per-student code don't need
//! to know about teams. The members' attempts share their number, time and files, and the text is stored once.
//!
//! An attempt and its grade belong to the students who were members when the attempt was submitted. New members only
//! get later submissions, and members who leave keep the earlier ones. A student without a team submits alone.
//!
//! `records/team.rs` reads team membership, and `people/teams/sets.rs` changes the membership. `records/team_dates.rs` calculates a
//! team's dates, and `open_work.rs` keeps those dates when the team changes.

pub(crate) mod import;
mod open_work;
pub(crate) mod sets;
mod unshared;

use lectern_proto::internal::v1::AssignmentRecord;

use crate::access::prelude::*;
use crate::records::team;

pub(crate) use import::import_teams;
pub use import::preview_teams;
pub(crate) use sets::{
    create_team_set, delete_team, delete_team_set, draw_teams, join_team, leave_team, set_team, update_team_set,
};
pub use sets::{list_team_sets, list_teams};

/// Updates the index that maps an assignment id to its team set. The index is for code that only has the assignment's
/// id.
pub(crate) fn update_team_set_index(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord) -> StoreResult<()> {
    let set_id = assignment.settings.as_ref().map_or("", |settings| &settings.team_set);
    let before = team::set_of(&*tx.store, assignment.id())?.unwrap_or_default();
    let key = assignment.id();
    match (before == set_id, set_id) {
        (true, _) => {}
        (false, "") => tx.delete(tables::TeamAssignments, key),
        (false, set_id) => tx.put_raw(tables::TeamAssignments, key, set_id.to_owned().into_bytes()),
    }
    Ok(())
}

#[cfg(test)]
mod tests;
