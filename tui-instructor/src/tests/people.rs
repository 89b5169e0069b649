//! Tests for accounts, one-time codes, roles and roster imports.

use lectern_proto::v1;
use lectern_tui_kit::screen::{KitWork, Work};
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, NOW, Scenario};
use super::{keys, signed_in, start_and_press};
use crate::app::effects::{Change, Effect, ImportFiles, Preview, Read};
use crate::home::HomeScreen;
use crate::legacy::import::PreviewScreen;

#[test]
fn imported_roster_matches_its_preview() {
    let (mut program, mut fake) = start_and_press("enter 2 i");
    program.type_text("enrollments.csv");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("1 invited, 1 enrolled, 1 unchanged");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::ImportRoster(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert!(!request.preview && request.enrollments_csv.starts_with(b"course_id"));
    program.assert_shows("Done: 1 invited, 1 enrolled, 1 unchanged.");
}

#[test]
fn import_from_course_list_is_not_limited_to_one_course() {
    let (mut program, _) = start_and_press("L i");
    program.type_text("enrollments.csv");
    program.keys("tab tab");
    program.type_text("Autumn 2026");
    program.keys("ctrl-s");
    let requested = program.effects().find_map(|effect| match effect {
        Effect::Read(Read::Preview(ImportFiles::Roster { course, term, .. })) => Some((course.as_str(), term.as_str())),
        _ => None,
    });
    assert_eq!(requested, Some(("", "Autumn 2026")));
}

#[test]
fn sis_id_is_sent_only_if_edited() {
    let (mut program, mut fake) = start_and_press("A e ctrl-s");
    let sent = |fake: &Fake| match fake.changes.last() {
        Some(Change::UpdateUser(request)) => request.sis_user_id.clone(),
        other => panic!("{other:?}"),
    };
    assert_eq!(sent(&fake), None);
    keys(&mut program, &mut fake, "e tab tab ctrl-u");
    program.type_text("m-1815");
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(sent(&fake).as_deref(), Some("m-1815"));
}

#[test]
fn leaving_without_copying_codes_needs_confirmation() {
    let (mut program, mut fake) = start_and_press("enter 2 K");
    program.assert_shows("everyone without a working code");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("ABCD-EFGH-0000-WXYZ");
    program.keys("esc");
    program.assert_shows("Discard these codes, which are shown only once?");
    program.keys("n Y");
    let copied: Vec<&KitWork> = program.kit_work().collect();
    assert_eq!(copied, [&KitWork::Copy("ABCD-EFGH-0000-WXYZ".into())]);
    program.keys("esc");
    program.assert_shows("People");
}

#[test]
fn shows_codes_issued_after_leaving_screen() {
    let (mut program, mut fake) = start_and_press("enter 2 K");
    program.keys("ctrl-s");
    let pending = program.take(|effect| matches!(effect, Effect::Change { .. })).expect("codes are requested");
    let Work::Program(effect) = &pending.work else { panic!("{pending:?}") };
    let codes = fake.answer(effect).expect("an answer");
    keys(&mut program, &mut fake, "esc esc");
    program.assert_hides("People");
    program.finish(&pending, codes);
    program.assert_shows("ABCD-EFGH-0000-WXYZ");
    program.keys("esc");
    program.assert_shows("Discard these codes, which are shown only once?");
}

/// A valid code is replaced only if the instructor selects that code's user or renews all codes.
#[test]
fn codes_are_renewed_only_on_request() {
    let (mut program, mut fake) = start_and_press("enter 2 j j j j");
    for (pressed, users, renew) in
        [("ctrl-s", vec![], false), ("right ctrl-s", vec!["dorothy".to_owned()], false), ("left ctrl-s", vec![], true)]
    {
        keys(&mut program, &mut fake, &format!("K {pressed}"));
        let course = "cs101".to_owned();
        let expected = Change::IssueCodes(v1::IssueCodesRequest { users, course, renew });
        assert_eq!(fake.changes.last(), Some(&expected));
        keys(&mut program, &mut fake, "Y esc");
    }
}

#[test]
fn issues_account_code_after_confirmation() {
    let (mut program, mut fake) = start_and_press("A K");
    program.assert_shows("Create a one-time code for ada?");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "y");
    let Some(Change::IssueCodes(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(request.users, ["ada"]);
    program.assert_shows("ABCD-EFGH-0000-WXYZ");
}

#[test]
fn role_change_requires_reason() {
    let (mut program, mut fake) = start_and_press("enter 2 j e right ctrl-s");
    program.assert_shows("This is required.");
    program.type_text("helps with grading");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::UpdateEnrollment(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(request.r#type, Some(v1::EnrollmentType::Ta.into()));
    assert_eq!((request.state, request.reason.as_str()), (None, "helps with grading"));
}

#[test]
fn erases_account_after_typing_username() {
    let (mut program, mut fake) = start_and_press("A X");
    program.type_text("ada");
    program.keys("tab");
    program.type_text("asked for it");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(matches!(fake.changes.last(), Some(Change::EraseUser(request)) if request.user == "ada"));
    program.assert_shows("Its work is kept under erased-7kqm.");
}

#[test]
fn unlinking_account_asks_for_confirmation() {
    let (mut program, mut fake) = start_and_press("A L x");
    program.assert_shows("Unlink ada from a.lovelace?");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "y");
    let Some(Change::UnlinkAccount(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.user, &*request.provider), ("ada", "ldap"));
    keys(&mut program, &mut fake, "j x");
    program.assert_shows("This link is already removed.");
}

#[test]
fn form_for_linking_accounts_sends_both_usernames() {
    let (mut program, mut fake) = start_and_press("A L a");
    program.type_text("chen");
    program.keys("tab");
    program.type_text("c.ning");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::LinkAccount(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.user, &*request.username), ("chen", "c.ning"));
}

#[test]
fn accounts_screen_requires_admin() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut model = signed_in();
    model.me = None;
    let mut program = Harness::new(model, HomeScreen::default(), NOW);
    program.settle(|effect| match effect {
        Effect::Read(Read::Me) => None,
        other => fake.answer(other),
    });
    program.keys("A");
    program.assert_shows("Only administrators can open this.");
}

#[test]
fn refused_row_shows_its_whole_reason() {
    let message = format!("{}; then import the file again", "no account has this address ".repeat(3));
    let row = v1::ImportRow { action: v1::ImportAction::Refused.into(), message, ..Default::default() };
    let preview = Preview { rows: vec![row], counts: Vec::new(), change: Change::Several(Vec::new()) };
    Harness::new(super::signed_in(), PreviewScreen::new(preview), NOW).assert_shows("import the file again");
}
