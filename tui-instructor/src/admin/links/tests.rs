use lectern_proto::v1;
use lectern_tui_kit::operation::Operation;

use super::Links;
use crate::tests::fake::{Call, Fake};
use crate::tests::{keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Links| fake.if_busy(links));
    call.change(|_: &v1::LinkAccountRequest| v1::LinkAccountResponse { link: links().pop() });
    call.accept::<v1::UnlinkAccountRequest>();
}

pub fn links() -> Vec<v1::AccountLink> {
    let link = |account: &str, username: &str, state: v1::LinkState| v1::AccountLink {
        person: Some(v1::PersonRef { user_id: format!("id-{account}"), username: account.into(), name: String::new() }),
        provider: "ldap".into(),
        subject: format!("uuid-{username}"),
        username: username.into(),
        state: state.into(),
        by_admin: false,
    };
    vec![link("ada", "a.lovelace", v1::LinkState::Active), link("blaise", "otto", v1::LinkState::Blocked)]
}

#[test]
fn unlinking_account_asks_for_confirmation() {
    let (mut program, mut fake) = start_and_press("A L x");
    program.assert_shows("Unlink ada from a.lovelace?");
    assert!(!program.operations().iter().any(Operation::is_change));
    keys(&mut program, &mut fake, "y");
    let request = program.last::<v1::UnlinkAccountRequest>();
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
    let request = program.last::<v1::LinkAccountRequest>();
    assert_eq!((&*request.user, &*request.username), ("chen", "c.ning"));
}
