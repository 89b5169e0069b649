use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use super::import::PreviewImport;
use super::{Overview, TeamSets, Teams};
use crate::app::Instructor;
use crate::tests::fake::teams::{team_sets, teams};
use crate::tests::fake::{Call, Fake, data, person};
use crate::tests::start_and_press;
use crate::ui::import::Preview;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &TeamSets| fake.if_busy(team_sets));
    call.query(|_: &Teams| fake.if_busy(teams));
    call.query(|_: &Overview| (fake.if_busy(teams), Vec::new()));
    call.query(|query: &PreviewImport| preview(&query.teams.course, &query.teams.team_set));
}

type SetTeam = v1::SetTeamRequest;

/// Returns the preview of a team import in which one student moves and one is unchanged.
fn preview(course: &str, team_set: &str) -> Preview<v1::ImportTeamsRequest> {
    let request = v1::ImportTeamsRequest {
        course: course.into(),
        team_set: team_set.into(),
        csv: b"team,login_id\nTeam 2,ada\nTeam 2,blaise\n".to_vec(),
        ..Default::default()
    };
    Preview {
        change: request,
        rows: vec![
            data::import_row(2, v1::ImportAction::Update, &person(0).username, "moves from Team 1 to Team 2"),
            data::import_row(3, v1::ImportAction::Unchanged, &person(1).username, "is in Team 2"),
        ],
        counts: vec![(1, "moved"), (1, "unchanged")],
    }
}

/// Saves the open form, as if another user had saved first.
fn save_with_conflict(program: &mut Harness<Instructor>) {
    program.keys("ctrl-s");
    program.answer_change::<SetTeam>(Err(data::stale_with("Team 1 is not as you saw it")));
}

#[test]
fn team_form_keeps_input_after_conflict() {
    let (mut program, _) = start_and_press("enter 2 T enter e");
    program.type_text(" zoe");
    save_with_conflict(&mut program);
    let request = program.last::<SetTeam>();
    assert_eq!((request.members.len(), request.base_revision), (5, Some(3)));
    program.assert_shows("NOT saved: Team 1 is not as you saw it");
    program.assert_shows("zoe");
}
