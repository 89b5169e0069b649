//! Fixtures for the course's teams.

use lectern_proto::v1;

use super::person;

/// Returns two team sets: one assigned by staff and one with self sign-up.
pub fn team_sets() -> Vec<v1::TeamSet> {
    let set = |name: &str, self_sign_up| v1::TeamSet {
        set_id: format!("set-{name}"),
        name: name.into(),
        max_size: if self_sign_up { 4 } else { 0 },
        self_sign_up,
        teams: 5,
        mine: None,
        unshared_work: Vec::new(),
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
