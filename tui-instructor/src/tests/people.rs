//! Accounts, one-time codes, roles and imports of people.

use lectern_proto::v1;
use lectern_tui_kit::screen::{KitWork, Work};
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, Mood, NOW};
use super::{after, keys, signed_in};
use crate::effects::{Change, Effect, ImportFiles, Read};
use crate::screens::home::HomeScreen;

#[test]
fn what_is_imported_is_what_was_shown() {
    let (mut program, mut fake) = after("enter 2 i");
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
fn the_registrars_file_is_imported_from_the_list_of_all_courses_and_for_none_in_particular() {
    let (mut program, _) = after("L i");
    program.type_text("enrollments.csv");
    program.keys("tab tab");
    program.type_text("Autumn 2026");
    program.keys("ctrl-s");
    let asked = program.effects().find_map(|effect| match effect {
        Effect::Read(Read::Preview(ImportFiles::Roster { course, term, .. })) => Some((course.as_str(), term.as_str())),
        _ => None,
    });
    assert_eq!(asked, Some(("", "Autumn 2026")));
}

#[test]
fn a_sis_id_is_corrected_on_the_accounts_form_and_sent_only_then() {
    let (mut program, mut fake) = after("A e ctrl-s");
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
fn codes_are_shown_once_and_not_left_by_mistake() {
    let (mut program, mut fake) = after("enter 2 c");
    program.assert_shows("everyone without a working code");
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("ABCD-EFGH-0000-WXYZ");
    program.keys("esc");
    program.assert_shows("Discard these codes, which are shown only once?");
    program.keys("n y");
    let copied: Vec<&KitWork> = program.kit_work().collect();
    assert_eq!(copied, [&KitWork::Copy("ABCD-EFGH-0000-WXYZ".into())]);
    program.keys("esc");
    program.assert_shows("People");
}

#[test]
fn codes_that_come_after_their_screen_was_left_are_shown_all_the_same() {
    let (mut program, mut fake) = after("enter 2 c");
    program.keys("ctrl-s");
    let making = program.take(|effect| matches!(effect, Effect::Change { .. })).expect("codes are made");
    let Work::Program(effect) = &making.work else { panic!("{making:?}") };
    let codes = fake.answer(effect).expect("an answer");
    keys(&mut program, &mut fake, "esc esc");
    program.assert_hides("People");
    program.finish(&making, codes);
    program.assert_shows("ABCD-EFGH-0000-WXYZ");
    program.keys("esc");
    program.assert_shows("Discard these codes, which are shown only once?");
}

#[test]
fn a_user_who_has_a_code_that_works_keeps_it_unless_they_are_chosen() {
    let (mut program, mut fake) = after("enter 2 j j j j");
    for (chosen, users, renew) in
        [("ctrl-s", vec![], false), ("right ctrl-s", vec!["dorothy".to_owned()], false), ("left ctrl-s", vec![], true)]
    {
        keys(&mut program, &mut fake, &format!("c {chosen}"));
        let course = "cs101".to_owned();
        let wanted = Change::IssueCodes(v1::IssueCodesRequest { users, course, renew });
        assert_eq!(fake.changes.last(), Some(&wanted));
        keys(&mut program, &mut fake, "y esc");
    }
}

#[test]
fn one_account_gets_a_code_after_a_question() {
    let (mut program, mut fake) = after("A c");
    program.assert_shows("Create a one-time code for ada?");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "y");
    let Some(Change::IssueCodes(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(request.users, ["ada"]);
    program.assert_shows("ABCD-EFGH-0000-WXYZ");
}

#[test]
fn a_change_of_role_takes_a_reason() {
    let (mut program, mut fake) = after("enter 2 j e right ctrl-s");
    program.assert_shows("This is required.");
    program.type_text("helps with grading");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::UpdateEnrollment(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!(request.r#type, Some(v1::EnrollmentType::Ta.into()));
    assert_eq!((request.state, request.reason.as_str()), (None, "helps with grading"));
}

#[test]
fn an_account_is_deleted_for_good_once_its_name_is_typed_again() {
    let (mut program, mut fake) = after("A X");
    program.type_text("ada");
    program.keys("tab");
    program.type_text("asked for it");
    keys(&mut program, &mut fake, "ctrl-s");
    assert!(matches!(fake.changes.last(), Some(Change::EraseUser(request)) if request.user == "ada"));
    program.assert_shows("Its work is kept under erased-7kqm.");
}

#[test]
fn unlink_asks_first() {
    let (mut program, mut fake) = after("A L x");
    program.assert_shows("Unlink ada from a.lovelace?");
    assert!(fake.changes.is_empty());
    keys(&mut program, &mut fake, "y");
    let Some(Change::UnlinkAccount(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.user, &*request.provider), ("ada", "ldap"));
    keys(&mut program, &mut fake, "j x");
    program.assert_shows("This link is already removed.");
}

#[test]
fn link_form_sends_both_usernames() {
    let (mut program, mut fake) = after("A L a");
    program.type_text("chen");
    program.keys("tab");
    program.type_text("c.ning");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::LinkAccount(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((&*request.user, &*request.username), ("chen", "c.ning"));
}

#[test]
fn who_is_no_administrator_hears_why_accounts_are_not_for_them() {
    let mut fake = Fake::new(Mood::Busy);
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
