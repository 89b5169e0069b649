//! Imports teams from a CSV file. The import first builds a plan without writing anything, and then applies the plan. A
//! preview builds the same plan, so the preview matches the real import.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{ImportedRow, TeamSetRecord};
use lectern_proto::v1::{self, ImportAction};

use crate::access::prelude::*;
use crate::records::account;
use crate::records::team::{find_set, team_in_set};
use crate::requests::people::sis::{self, Column};
use crate::requests::people::sis_users::is_login_of_another;
use crate::requests::people::teams::sets::{
    get_or_create_team, move_members, open_for_change, saturating_u32, write_audit,
};
use crate::store::phrases::{audit_messages, names, rows};
use crate::store::refusal::{Failure, bad_row};

const COLUMNS: &[Column] =
    &[&["team", "group", "team_name", "group_name"], &["user_id"], &["login_id", "user_login_id"]];

/// The changes that an import will make.
struct Plan {
    access: CourseAccess,
    set: TeamSetRecord,
    /// The user id and new team name of each student who joins or changes a team.
    moves: Vec<(String, String)>,
    rows: Vec<ImportedRow>,
    /// The response, with its `rows` field left empty.
    response: v1::ImportTeamsResponse,
}

/// Assigns students to the teams given in the file. Students who aren't listed keep their teams.
pub(crate) fn import_teams(tx: &mut Tx<'_, '_>, request: &v1::ImportTeamsRequest) -> Result<v1::ImportTeamsResponse> {
    let plan = plan(&tx.view(), request)?;
    // The outcome holds the rows, and the node that answers renders them.
    tx.rows = plan.rows;
    let response = plan.response;
    if request.preview {
        return Ok(response);
    }
    let mut moves = BTreeMap::new();
    for (user_id, name) in plan.moves {
        moves.insert(user_id, Some(get_or_create_team(tx, &plan.set, &name)?.team_id));
    }
    move_members(tx, &plan.access, &plan.set, &moves)?;
    write_audit(tx, &plan.access, "team.import", &plan.set.name, &"", &audit_messages::teams_imported(&response.moved));
    Ok(response)
}

/// Returns the response that `import_teams` would give, without changing anything.
pub fn preview_teams(view: &View<'_>, request: &v1::ImportTeamsRequest) -> Result<v1::ImportTeamsResponse> {
    let plan = plan(view, request)?;
    Ok(v1::ImportTeamsResponse { rows: sis::preview_rows(&plan.rows), ..plan.response })
}

fn plan(view: &View<'_>, request: &v1::ImportTeamsRequest) -> Result<Plan> {
    let store = view.store;
    let access = open_for_change(view, &request.course)?;
    let set = find_set(store, &access.course, &request.team_set)?;
    let sheet = sis::import(&names::the_file(), &request.csv, COLUMNS)?;
    let id_column = if sheet.missing.contains(&"login_id") { "user_id" } else { "login_id" };
    sheet.require(&names::the_file(), &["team", id_column])?;
    let (mut imported, mut moves, mut problems) = (Vec::new(), Vec::new(), Vec::new());
    let (mut line_by_user_id, mut teams) = (BTreeMap::new(), BTreeSet::new());
    for row in &sheet.rows {
        let [team, user_id, login] = row.cells.as_slice() else { unreachable!("a row has a cell for each column") };
        let name = if user_id.is_empty() { login } else { user_id };
        let found = find_student(store, &access, user_id, login)
            .and_then(|student| Ok((student, validate::line("team", team)?)));
        let problem = match (row.problem.clone(), found) {
            (Some(problem), _) => problem,
            (None, Err(Failure::Refused(refusal))) => refusal.words,
            (None, Err(error)) => return Err(error),
            (None, Ok((student, _)))
                if !user_id.is_empty() && is_login_of_another(store, login, student.user_id())? =>
            {
                rows::two_accounts(&login.as_str())
            }
            (None, Ok((student, team))) => {
                if let Some(line) = line_by_user_id.insert(student.user_id.clone(), row.line) {
                    rows::same_student(&line)
                } else {
                    let current_team =
                        team_in_set(store, &set.set_id, student.user_id())?.map_or_default(|team| team.name);
                    let stays = current_team.to_lowercase() == team.to_lowercase();
                    let message = match (stays, current_team.is_empty()) {
                        (true, _) => rows::is_in_team(&team),
                        (false, true) => rows::joins_team(&team),
                        (false, false) => rows::moves_between_teams(&current_team, &team),
                    };
                    let action = if stays { ImportAction::Unchanged } else { ImportAction::Update };
                    imported.push(sis::imported_row(row.line, action, &student.username, message));
                    teams.insert(team.to_lowercase());
                    if !stays {
                        moves.push((student.user_id, team));
                    }
                    continue;
                }
            }
        };
        problems.push(bad_row(row.line, &**name, problem));
    }
    if !request.partial && !problems.is_empty() {
        return Err(sis::bad_rows(problems).into());
    }
    let unchanged = saturating_u32(imported.len() - moves.len());
    imported.extend(problems.iter().map(sis::refused_row));
    imported.sort_by_key(|row| row.line);
    let (teams, changed) = (saturating_u32(teams.len()), saturating_u32(moves.len()));
    let response = v1::ImportTeamsResponse { rows: Vec::new(), teams, moved: changed, unchanged };
    Ok(Plan { access, set, moves, rows: imported, response })
}

/// Looks up a student of the course by SIS id, or by login if the row has no id. Either column may hold the other kind.
fn find_student(store: &dyn Store, access: &CourseAccess, user_id: &str, login: &str) -> Result<v1::PersonRef> {
    if user_id.is_empty()
        && let Some(student) = enrollment::find_student(store, access, login)?
    {
        return Ok(student);
    }

    let name = if user_id.is_empty() { login } else { user_id };
    let by_sis_id = account::by_sis_id(store, name)?.and_then(|record| record.user);
    enrollment::require_student(store, access, by_sis_id.as_ref().map_or(name, |user| &user.user_id))
}
