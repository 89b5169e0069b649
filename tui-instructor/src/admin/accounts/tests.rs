use lectern_proto::v1;
use lectern_tui_kit::operation::Operation;
use lectern_tui_kit::testkit::Harness;

use super::Accounts;
use super::import::PreviewImport;
use crate::home::Me;
use crate::home::screen::HomeScreen;
use crate::tests::fake::data::accounts;
use crate::tests::fake::{Call, Fake, NOW, Scenario, unreachable_failure};
use crate::tests::{keys, signed_in, start_and_press};
use crate::ui::import::Preview;

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Accounts| fake.if_busy(accounts));
    call.change(|_: &v1::CreateUserRequest| v1::CreateUserResponse { user: accounts().pop() });
    call.change(|_: &v1::UpdateUserRequest| v1::UpdateUserResponse { user: accounts().pop() });
    call.change(|_: &v1::EraseUserRequest| v1::EraseUserResponse {
        user: Some(v1::User { username: "erased-7kqm".into(), ..Default::default() }),
    });
    call.query(|_: &PreviewImport| Preview {
        change: v1::ImportUsersRequest::default(),
        rows: Vec::new(),
        counts: Vec::new(),
    });
    call.change(|_: &v1::ImportUsersRequest| v1::ImportUsersResponse { created: 1, ..Default::default() });
}

#[test]
fn imports_accounts_after_the_preview() {
    let (mut program, mut fake) = start_and_press("A i u . c s v ctrl-s");
    assert!(program.last::<PreviewImport>().file.ends_with("u.csv"));
    assert!(!program.operations().iter().any(Operation::is_change));
    keys(&mut program, &mut fake, "ctrl-s");
    program.assert_shows("Done: 1 created, 0 unchanged.");
}

#[test]
fn sis_id_is_sent_only_if_edited() {
    let (mut program, mut fake) = start_and_press("A e ctrl-s");
    let request = program.last::<v1::UpdateUserRequest>();
    assert_eq!(request, v1::UpdateUserRequest { user: request.user.clone(), ..Default::default() });
    keys(&mut program, &mut fake, "e tab tab ctrl-u");
    program.type_text("m-1815");
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.last::<v1::UpdateUserRequest>().sis_user_id.as_deref(), Some("m-1815"));
}

#[test]
fn erases_account_after_typing_username() {
    let (mut program, mut fake) = start_and_press("A X");
    program.type_text("ada");
    program.keys("tab");
    program.type_text("asked for it");
    keys(&mut program, &mut fake, "ctrl-s");
    assert_eq!(program.last::<v1::EraseUserRequest>().user, "ada");
    program.assert_shows("Its work is kept under erased-7kqm.");
}

#[test]
fn accounts_screen_requires_admin() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut model = signed_in();
    model.me = None;
    let mut program = Harness::new(model, HomeScreen::default(), NOW);
    program.serve_with(&mut fake, |call| call.refuse::<Me>(unreachable_failure()));
    program.keys("A");
    program.assert_shows("Only administrators can open this.");
}
