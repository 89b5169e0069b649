use lectern_proto::v1;
use lectern_tui_kit::operation::Operation;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::testkit::Harness;

use super::import::PreviewImport;
use super::{TeamSets, Teams};
use crate::app::Instructor;
use crate::tests::fake::teams::{team_sets, teams};
use crate::tests::fake::{Call, Fake, person};
use crate::tests::{keys, start_and_press};
use crate::ui::import::Preview;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &TeamSets| fake.if_busy(team_sets));
    call.query(|_: &Teams| fake.if_busy(teams));
    call.accept::<v1::CreateTeamSetRequest>();
    call.accept::<v1::UpdateTeamSetRequest>();
    call.accept::<v1::DeleteTeamSetRequest>();
    call.accept::<SetTeam>();
    call.accept::<v1::DeleteTeamRequest>();
    call.change(|_: &v1::DrawTeamsRequest| v1::DrawTeamsResponse { teams: 5, students: 20 });
    call.query(|query: &PreviewImport| preview(&query.teams.course, &query.teams.team_set));
    call.change(|_: &v1::ImportTeamsRequest| v1::ImportTeamsResponse {
        teams: 1,
        moved: 1,
        unchanged: 1,
        rows: Vec::new(),
    });
}

type SetTeam = v1::SetTeamRequest;

/// Returns the preview of a team import in which one student moves and one is unchanged.
fn preview(course: &str, team_set: &str) -> Preview<v1::ImportTeamsRequest> {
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
        change: request,
        rows: vec![
            row(0, v1::ImportAction::Update, "moves from Team 1 to Team 2"),
            row(1, v1::ImportAction::Unchanged, "is in Team 2"),
        ],
        counts: vec![(1, "moved"), (1, "unchanged")],
    }
}

/// Saves the open form, as if another user had saved first.
fn save_with_conflict(program: &mut Harness<Instructor>) {
    program.keys("ctrl-s");
    let stale = Failure { reason: "STALE_REVISION".into(), ..Failure::local("Team 1 is not as you saw it") };
    program.answer_change::<SetTeam>(Err(stale));
}

#[test]
fn moves_and_removes_team_member() {
    let (mut program, mut fake) = start_and_press("enter 2 T enter m ctrl-s");
    assert!(program.sent::<SetTeam>().is_empty(), "nobody is chosen yet");
    keys(&mut program, &mut fake, "right tab right ctrl-s");
    let request = program.last::<SetTeam>();
    assert_eq!((&*request.team, request.members.len()), ("Team 2", 5));
    assert_eq!(request.members.last(), Some(&person(0).username));
    // The last option in the form is "no team".
    keys(&mut program, &mut fake, "m right tab left ctrl-s");
    let request = program.last::<SetTeam>();
    assert_eq!((&*request.team, request.members.len()), ("Team 1", 3));
    assert!(!request.members.contains(&person(0).username));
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

#[test]
fn imported_teams_match_their_preview() {
    let (mut program, mut fake) = start_and_press("enter 2 T enter i t . c s v ctrl-s");
    program.assert_shows("moves from Team 1 to Team 2");
    assert!(!program.operations().iter().any(Operation::is_change));
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::ImportTeamsRequest>();
    assert!(!request.preview && request.team_set == "labs");
    program.assert_shows("Done: 1 moved, 1 unchanged.");
}

/// Moving a team member affects only the intended student, even if another user has reordered the members.
#[test]
fn team_forms_merge_concurrent_changes() {
    let mut theirs = teams();
    for team in &mut theirs {
        team.revision = 4;
        team.members.rotate_left(1);
    }
    for (open_keys, typed, team, username) in
        [("enter 2 T enter e", " zoe", "Team 1", "zoe"), ("enter 2 T enter m right tab right", "", "Team 2", "ada")]
    {
        let (mut program, mut fake) = start_and_press(open_keys);
        program.type_text(typed);
        save_with_conflict(&mut program);
        program.answer_query::<Teams>(Ok(theirs.clone()));
        keys(&mut program, &mut fake, "ctrl-s");
        let request = program.last::<SetTeam>();
        assert_eq!((&*request.team, request.base_revision), (team, Some(4)));
        assert_eq!((request.members.len(), request.members.last().map(String::as_str)), (5, Some(username)));
    }
}

#[test]
fn form_switches_to_editing_if_new_team_already_exists() {
    let (mut program, mut fake) = start_and_press("enter 2 T enter a");
    program.type_text("Team 1");
    program.keys("tab");
    program.type_text("zoe");
    save_with_conflict(&mut program);
    program.serve(&mut fake);
    program.assert_shows("Someone also changed Members.");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<SetTeam>();
    assert_eq!(
        (&*request.team, &*request.members, request.base_revision),
        ("Team 1", &["zoe".to_owned()][..], Some(3))
    );
}

#[test]
fn new_set_opens_and_limits_its_draw() {
    let (mut program, mut fake) = start_and_press("enter 2 T a t r i o s tab tab ctrl-u 3 ctrl-s");
    program.assert_shows("Teams of trios");

    keys(&mut program, &mut fake, "D ctrl-s D 4 ctrl-s");
    program.assert_shows("This set allows at most 3.");
    assert_eq!(program.last::<v1::DrawTeamsRequest>().size, 3);
}
