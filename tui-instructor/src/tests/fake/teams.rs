//! Fixtures for the course's teams.

use lectern_proto::v1;

use super::person;
use crate::app::effects::{Change, Preview};

/// Returns two team sets: one assigned by staff and one with self sign-up.
pub fn team_sets() -> Vec<v1::TeamSet> {
    let set = |name: &str, self_sign_up| v1::TeamSet {
        set_id: format!("set-{name}"),
        name: name.into(),
        max_size: if self_sign_up { 4 } else { 0 },
        self_sign_up,
        teams: 5,
        mine: None,
    };
    vec![set("labs", false), set("projects", true)]
}

/// Returns five teams of four students each.
pub fn teams() -> Vec<v1::Team> {
    let team = |index: usize| v1::Team {
        team_id: format!("team-{index}"),
        name: format!("Team {}", index + 1),
        members: (0..4).map(|member| person(index + member * 5)).collect(),
        revision: 3,
    };
    (0..5).map(team).collect()
}

/// Returns the preview of a team import in which one student moves and one is unchanged.
pub fn preview(course: &str, team_set: &str) -> Preview {
    let row = |index: u64, action: v1::ImportAction, message: &str| v1::ImportRow {
        line: index + 2,
        action: action.into(),
        subject: person(usize::try_from(index).unwrap_or(0)).username,
        message: message.into(),
    };
    let request = v1::ImportTeamsRequest {
        course: course.into(),
        team_set: team_set.into(),
        csv: b"team,login_id\nTeam 2,ada\nTeam 2,blaise\n".to_vec(),
        ..Default::default()
    };
    Preview {
        change: Change::ImportTeams(request),
        rows: vec![
            row(0, v1::ImportAction::Update, "moves from Team 1 to Team 2"),
            row(1, v1::ImportAction::Unchanged, "is in Team 2"),
        ],
        counts: vec![(1, "moved"), (1, "unchanged")],
    }
}
