use lectern_proto::v1;

use super::Links;
use crate::tests::fake::{Call, Fake};
use crate::tests::{fill, keys, start_and_press};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Links| fake.if_busy(links));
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
fn blocked_link_cannot_be_removed_again() {
    let (program, _) = start_and_press("A L j x");
    program.assert_shows("This link is already removed.");
}

#[test]
fn form_for_linking_accounts_sends_both_usernames() {
    let (mut program, mut fake) = start_and_press("A L a");
    fill(&mut program, &["chen"]);
    program.type_text("c.ning");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::LinkAccountRequest>();
    assert_eq!((&*request.user, &*request.username), ("chen", "c.ning"));
}
