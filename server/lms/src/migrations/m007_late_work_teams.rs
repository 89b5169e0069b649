//! Before format 8, a late-work request didn't record the student's team. Gives each pending request the team that the
//! student has now.

use prost::Message;

use crate::migrations::rows;
use crate::store::overlay::Overlay;
use crate::store::tables::Table;
use crate::store::{Store, StoreExt, StoreResult};

const PENDING: i32 = 1;

#[derive(Message)]
struct Request {
    #[prost(string, tag = "3")]
    assignment_id: String,
    #[prost(message, optional, tag = "4")]
    submitter: Option<Submitter>,
    #[prost(int32, tag = "6")]
    state: i32,
    #[prost(string, optional, tag = "15")]
    team_id: Option<String>,
}

#[derive(Message)]
struct Submitter {
    #[prost(string, tag = "1")]
    user_id: String,
}

/// The fields of a request that this migration writes.
#[derive(Message)]
struct RequestTeam {
    #[prost(string, optional, tag = "15")]
    team_id: Option<String>,
    #[prost(string, repeated, tag = "16")]
    member_user_ids: Vec<String>,
}

#[derive(Message)]
struct Team {
    #[prost(string, tag = "1")]
    id: String,
    #[prost(string, repeated, tag = "3")]
    member_user_ids: Vec<String>,
    #[prost(bool, tag = "4")]
    began: bool,
    #[prost(bool, tag = "255")]
    only_drafts: bool,
}

pub(super) fn run(store: &mut Overlay<'_>, _format: u32) -> StoreResult<()> {
    rows::each(store, Table::ExtensionRequests, &[], |store, key, request: Request| {
        if request.state != PENDING || request.team_id.is_some() {
            return Ok(());
        }

        let team = start_team(store, request)?;
        rows::update(store, Table::ExtensionRequests, key, |it: &mut RequestTeam| {
            it.team_id = Some(team.id);
            it.member_user_ids = team.member_user_ids;
        })
    })
}

/// Marks the student's team as having submitted work, and returns it. Returns an empty team if the student works alone.
fn start_team(store: &mut Overlay<'_>, request: Request) -> StoreResult<Team> {
    let user_id = request.submitter.unwrap_or_default().user_id;
    let Some(set_id) = store.value(Table::TeamAssignments, request.assignment_id.as_bytes())? else {
        return Ok(Team::default());
    };
    let Some(team_id) = store.value(Table::TeamsByMember, &[&set_id, user_id.as_bytes()].concat())? else {
        return Ok(Team::default());
    };

    let key = [set_id, team_id].concat();
    rows::update(store, Table::Teams, &key, |team: &mut Team| {
        team.began = true;
        team.only_drafts = false;
    })?;
    Ok(store.get(Table::Teams, &key)?.unwrap_or_default())
}
