use super::*;
use crate::fixture::{ADMIN, DAY_MS, RunResult, cs101, sample};
use crate::requests::admin::ssh_keys;
use crate::store::encode;
use crate::testing::{World, token};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{
    ActivateAccount, Advance, IssueToken, SetCodes, SignInWithClaims, TokenRecord, UserCode,
};
use lectern_proto::v1::{AccountRights, EnrollmentType, LinkState, User};

/// Everybody has this name unless a test changes it, so that wrong links can happen.
const NAME: &str = "Alex Smith";
const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPmS5+fRlSpabjp17G0poCFQobnOAsfFfZSW9hrCAR0+";

/// A fixture with three users: the administrator root, the instructor ines, and alma (SIS id 4711). Alma was invited by
/// the roster of ines's course.
struct Campus {
    world: World,
}

impl Campus {
    fn new() -> Self {
        let mut world = World::new();
        world.person("root", ADMIN);
        let course = world.course("cs101");
        world.member(&course, "ines", EnrollmentType::Instructor);
        let mut campus = Self { world };
        campus.create("alma", "4711");
        let mut alma = campus.world.user_record("alma");
        alma.made_by_course_id.clone_from(&course);
        let alma_id = campus.user("alma").user_id;
        campus.world.put(tables::Users, UserId::new(&alma_id), encode(&alma));
        campus.world.enroll(&course, &alma_id, EnrollmentType::Student);
        campus
    }

    fn create(&mut self, username: &str, sis_id: &str) {
        let request = v1::CreateUserRequest { sis_user_id: sis_id.into(), ..sample::user(username, NAME) };
        self.world.send("root", request).unwrap();
    }

    fn update(&mut self, user: &str, request: v1::UpdateUserRequest) {
        self.world.send("root", v1::UpdateUserRequest { user: user.into(), ..request }).unwrap();
    }

    fn user(&self, username: &str) -> User {
        self.world.user_record(username).user.unwrap()
    }

    fn issue_code(&mut self, issuer: &str, username: &str) -> RunResult<()> {
        let codes = vec![UserCode { user_id: self.user(username).user_id, code_hash: vec![7; 32] }];
        let course = if issuer == "ines" { "cs101" } else { "" }.into();
        self.world.send(issuer, SetCodes { codes, course, lifetime_ms: DAY_MS, only_missing: false }).map(drop)
    }

    /// Sets a password with the account's one-time code. This also signs in, with a token named `session`.
    fn use_code(&mut self, username: &str, session: &str) -> RunResult<()> {
        let request = ActivateAccount {
            user_id: self.user(username).user_id,
            code_hash: vec![7; 32],
            password_hash: "$argon2id$".into(),
            new_token_id: token(session),
            token_name: session.into(),
            token_lifetime_ms: DAY_MS,
        };
        self.world.send("", request).map(drop)
    }

    /// Simulates someone taking over an account. They activate it, which signs them in as the session `holder`. Then
    /// they create the token `script` and add an ssh key.
    fn take_over(&mut self, username: &str) {
        self.issue_code("root", username).unwrap();
        self.use_code(username, "holder").unwrap();
        self.add_token_and_key("holder");
    }

    fn add_token_and_key(&mut self, session: &str) {
        let issue = IssueToken {
            new_token_id: token("script"),
            name: "script".into(),
            lifetime_ms: DAY_MS,
            ..Default::default()
        };
        self.world.send(session, issue).unwrap();
        self.world.send(session, v1::AddSshKeyRequest { public_key: KEY.into(), name: String::new() }).unwrap();
    }

    fn works(&self, session: &str) -> bool {
        self.world.query(session, |_| Ok(())).is_ok()
    }

    /// Returns whether `session`, the token `script` and the ssh key work.
    fn access(&self, session: &str) -> [bool; 3] {
        let fingerprint = ssh_keys::parse(KEY).unwrap().fingerprint();
        [self.works(session), self.works("script"), ssh_keys::find(&self.world.store, &fingerprint).unwrap().is_some()]
    }

    /// Signs in through an identity provider, with a new token named `session`. Returns the matched account's username.
    fn sign_in_as(&mut self, session: &str, claims: SignInWithClaims) -> RunResult<String> {
        let body = SignInWithClaims { new_token_id: token(session), ..claims };
        self.world.send("", body).map(|response| response.user.unwrap().username)
    }

    fn sign_in(&mut self, claims: SignInWithClaims) -> RunResult<String> {
        self.sign_in_as(&format!("session {}", self.world.index), claims)
    }

    fn assert_refused(&mut self, claims: SignInWithClaims) {
        assert_eq!(self.sign_in(claims), Err("WRONG_STATE".into()));
    }

    /// Stores an old link: a bare link to the account with that SIS id, and a session.
    fn add_old_link(&mut self, session: &str, claims: SignInWithClaims) {
        let mut record = account::by_sis_id(&self.world.store, &claims.sis_user_id).unwrap().unwrap();
        let user = record.user.as_mut().unwrap();
        user.set_state(v1::UserState::Active);
        if user.email.is_empty() {
            user.email = claims.email;
        }
        let user_id = user.id().to_owned();

        let expires_at_ms = self.world.now_ms + DAY_MS;
        let identity = Identity {
            provider: claims.provider,
            subject: claims.subject,
            valid_until_ms: expires_at_ms,
            ..Identity::default()
        };
        let (table, key) = link::index_row(&identity).unwrap();
        self.world.put(table, &key, user_id.to_string().into_bytes());

        record.identities.push(identity);
        record.ever_activated = true;
        record.password_hash.clear();
        self.world.put(tables::Users, &user_id, encode(&record));

        let token_id = token(session);
        let stored = TokenRecord {
            token_id: token_id.clone(),
            user_id: user_id.to_string(),
            expires_at_ms,
            sign_in: true,
            ..TokenRecord::default()
        };
        self.world.put(tables::Tokens, &token_id, encode(&stored));
        self.world.put(tables::TokensByUser, (&user_id, &token_id), Vec::new());
    }

    fn link(&mut self, user: &str, subject: &str, username: &str) -> RunResult<()> {
        let request = v1::LinkAccountRequest {
            user: user.into(),
            provider: "ldap".into(),
            subject: subject.into(),
            username: username.into(),
            reason: String::new(),
        };
        self.world.send("root", request).map(drop)
    }

    fn unlink(&mut self, user: &str) -> RunResult<()> {
        self.world.send("root", v1::UnlinkAccountRequest { user: user.into(), ..Default::default() }).map(drop)
    }

    fn relink(&mut self, from: &str, to: &str) -> u32 {
        let request = v1::LinkProviderRequest { provider: to.into(), from_provider: from.into(), ..Default::default() };
        self.world.send("root", request).unwrap().accounts
    }

    fn states(&self) -> Vec<LinkState> {
        let listed = self.world.ask("root", &v1::ListLinksRequest::default());
        listed.unwrap().links.iter().map(v1::AccountLink::state).collect()
    }

    /// Returns the old and new values from each audit entry for `action`.
    fn audit(&self, action: &str) -> Vec<String> {
        let entries = self.world.audit_records().into_iter().filter(|entry| entry.action == action);
        entries.map(|entry| format!("{}>{}", entry.before, entry.after)).collect()
    }
}

fn person(username: &str, sis_id: &str) -> SignInWithClaims {
    SignInWithClaims {
        provider: "ldap".into(),
        subject: format!("uuid-{username}"),
        sis_user_id: sis_id.into(),
        username: username.into(),
        name: NAME.into(),
        email: format!("{username}@uni.example"),
        token_lifetime_ms: DAY_MS,
        ..SignInWithClaims::default()
    }
}

fn with_new_subject(claims: SignInWithClaims) -> SignInWithClaims {
    SignInWithClaims { subject: format!("new-{}", claims.subject), ..claims }
}

fn at_issuer(claims: SignInWithClaims) -> SignInWithClaims {
    SignInWithClaims { provider: "https://login.example.edu".into(), ..claims }
}

fn promote() -> v1::UpdateUserRequest {
    v1::UpdateUserRequest { rights: Some(ADMIN), ..Default::default() }
}

#[test]
fn first_provider_sign_in_revokes_existing_credentials() {
    let mut campus = Campus::new();
    campus.take_over("alma");
    campus.issue_code("root", "alma").unwrap();
    campus.sign_in_as("owner", person("alma", "4711")).unwrap();
    assert_eq!(campus.access("holder"), [false; 3]);
    assert_eq!(campus.use_code("alma", "again"), Err("BAD_CREDENTIALS".into()));
    assert_eq!(campus.issue_code("ines", "alma"), Err("WRONG_ROLE".into()));

    // Later sign-ins don't sign out the owner's other devices.
    campus.add_token_and_key("owner");
    campus.sign_in(person("alma", "4711")).unwrap();
    assert_eq!(campus.access("owner"), [true; 3]);
    assert_eq!(campus.audit("account.sign-out").len(), 1);
}

#[test]
fn first_sign_in_resets_mail_settings() {
    let mut campus = Campus::new();
    campus.update("alma", v1::UpdateUserRequest { email: Some("ines@example.org".into()), ..Default::default() });
    campus.take_over("alma");
    let off = v1::SetMailSettingsRequest { kinds: Vec::new(), off: true };
    campus.world.send("holder", off).unwrap();
    campus.assert_refused(person("alma", ""));
    campus.sign_in_as("owner", person("alma", "4711")).unwrap();
    let settings = campus.world.ask("owner", &v1::GetMailSettingsRequest {}).unwrap().settings.unwrap();
    assert_eq!((&*settings.address, settings.off.len()), ("alma@uni.example", 0));
}

#[test]
fn provider_sign_in_revokes_sign_ins_made_with_password() {
    let mut campus = Campus::new();
    campus.sign_in(person("alma", "")).unwrap();
    campus.take_over("alma");
    campus.sign_in(person("alma", "")).unwrap();
    assert_eq!(campus.access("holder"), [false; 3]);
}

/// Signing in through a provider normally keeps the password of the only administrator who has one. Here it must be
/// removed, because someone else set it before the account became an administrator.
#[test]
fn provider_sign_in_removes_password_of_promoted_admin() {
    let mut campus = Campus::new();
    campus.create("nora", "7001");
    campus.take_over("nora");
    campus.update("nora", promote());
    campus.sign_in(person("nora", "7001")).unwrap();
    assert!(campus.world.user_record("nora").password_hash.is_empty());
    assert_eq!(campus.access("holder"), [false; 3]);
}

#[test]
fn sis_id_alone_cannot_link_an_account_in_use() {
    let mut campus = Campus::new();
    campus.take_over("alma");
    for username in ["otto", "", "\u{212a}alma"] {
        campus.assert_refused(SignInWithClaims { create_unknown: true, ..person(username, "4711") });
    }
    assert_eq!(campus.access("holder"), [true; 3]);
    assert_eq!(campus.sign_in(person("Alma", "4711")).unwrap(), "alma");
}

#[test]
fn sis_id_and_username_must_match_same_account() {
    let mut campus = Campus::new();
    campus.create("otto", "");
    campus.assert_refused(person("otto", "4711"));
}

#[test]
fn lookalike_username_matches_nobody() {
    let mut campus = Campus::new();
    campus.create("kim", "");
    assert_eq!(campus.sign_in(person("\u{212a}im", "")), Err("NOT_FOUND".into()));
}

#[test]
fn different_person_cannot_sign_in_through_second_provider() {
    let mut campus = Campus::new();
    campus.sign_in(person("otto", "4711")).unwrap();
    campus.assert_refused(at_issuer(person("alma", "")));
    assert_eq!(campus.sign_in(at_issuer(person("otto", "4711"))).unwrap(), "alma");
}

#[test]
fn unlinking_locks_out_wrongly_linked_person() {
    let mut campus = Campus::new();
    let otto = SignInWithClaims { groups: vec!["staff".into()], ..person("otto", "4711") };
    assert_eq!(campus.sign_in_as("otto", otto.clone()).unwrap(), "alma");
    campus.add_token_and_key("otto");
    campus.unlink("alma").unwrap();
    assert_eq!(campus.access("otto"), [false; 3]);
    let alma = campus.user("alma");
    assert_eq!((&*alma.email, alma.rights), ("", Some(AccountRights::default())));
    assert_eq!(campus.audit("account.unlink"), ["ldap otto>"]);
    assert_eq!(campus.issue_code("ines", "alma"), Err("WRONG_ROLE".into()));
    assert_eq!(campus.unlink("alma"), Err("NOT_FOUND".into()));

    assert_eq!(campus.sign_in(otto.clone()), Err("NOT_FOUND".into()));
    campus.create("otto", "");
    assert_eq!(campus.sign_in(otto).unwrap(), "otto");
    assert_eq!(campus.sign_in(person("alma", "")).unwrap(), "alma");
}

#[test]
fn personal_data_export_includes_provider_identity() {
    let mut campus = Campus::new();
    campus.sign_in_as("owner", person("alma", "4711")).unwrap();
    let page = campus.world.ask("owner", &v1::ListOwnRecordsRequest::default());
    let identity = page.unwrap().records.into_iter().find(|record| record.kind == "identity").unwrap();
    let text = format!("{identity:?}");
    for expected in ["linked_at", "by_admin", "alma@uni.example", "given_sis_user_id"] {
        assert!(text.contains(expected), "`{expected}` is missing");
    }
}

#[test]
fn names_of_blocked_person_are_not_stored() {
    let mut campus = Campus::new();
    campus.sign_in(person("otto", "4711")).unwrap();
    campus.unlink("alma").unwrap();
    assert_eq!(campus.states(), [LinkState::Blocked]);
    assert!(!format!("{:?}", campus.world.user_record("alma")).contains("otto"));
}

#[test]
fn blocked_person_stays_blocked_until_admin_links_them() {
    let mut campus = Campus::new();
    campus.create("bob", "");
    let bob = SignInWithClaims { create_unknown: true, ..person("bob", "99") };
    campus.sign_in(bob.clone()).unwrap();
    campus.unlink("bob").unwrap();
    assert_eq!((campus.states(), &*campus.user("bob").sis_user_id), (vec![LinkState::Blocked], ""));
    campus.assert_refused(bob.clone());
    campus.relink("ldap", "ldap");
    campus.assert_refused(with_new_subject(bob.clone()));
    campus.link("bob", "", "bob").unwrap();
    assert_eq!(campus.sign_in(bob).unwrap(), "bob");
    assert_eq!(campus.states(), [LinkState::Active]);
}

#[test]
fn link_made_by_admin_is_completed_at_sign_in() {
    for (subject, username) in [("uuid-a.smith", ""), ("", " A.Smith ")] {
        let mut campus = Campus::new();
        campus.take_over("alma");
        campus.link("alma", subject, username).unwrap();
        assert_eq!((campus.states(), campus.access("holder")), (vec![LinkState::Pending], [true; 3]));
        campus.assert_refused(person("alma", "4711"));
        assert_eq!(campus.sign_in(person("a.smith", "other id")).unwrap(), "alma");
        assert_eq!((campus.states(), campus.access("holder")), (vec![LinkState::Active], [false; 3]));
        campus.assert_refused(with_new_subject(person("a.smith", "4711")));
    }
}

#[test]
fn linking_by_admin_invalidates_codes_from_instructors() {
    let mut campus = Campus::new();
    campus.issue_code("ines", "alma").unwrap();
    campus.link("alma", "", "a.smith").unwrap();
    assert_eq!(campus.use_code("alma", "holder"), Err("BAD_CREDENTIALS".into()));
    assert_eq!(campus.issue_code("ines", "alma"), Err("WRONG_ROLE".into()));
}

#[test]
fn linking_by_admin_replaces_wrongly_linked_person() {
    let mut campus = Campus::new();
    campus.sign_in_as("otto", person("otto", "4711")).unwrap();
    campus.link("alma", "", "alma").unwrap();
    assert!(!campus.works("otto"));
    assert_eq!(campus.sign_in(person("otto", "4711")), Err("NOT_FOUND".into()));
    assert_eq!(campus.sign_in(person("alma", "4712")).unwrap(), "alma");
}

#[test]
fn rejects_sign_in_of_person_linked_to_two_accounts() {
    for (wrong, right) in [("alma", "otto"), ("otto", "alma")] {
        let mut campus = Campus::new();
        assert_eq!(campus.sign_in(person("otto", "4711")).unwrap(), "alma");
        campus.create("otto", "");
        campus.link("otto", "", "otto").unwrap();
        campus.assert_refused(person("otto", "4711"));
        campus.unlink(wrong).unwrap();
        assert_eq!(campus.sign_in(person("otto", "4711")).unwrap(), right);
    }
}

#[test]
fn invalid_requests_to_link_account_are_refused() {
    let mut campus = Campus::new();
    campus.world.person("bot", AccountRights { runner: true, ..AccountRights::default() });
    campus.sign_in(person("alma", "")).unwrap();
    campus.link("root", "", "ada").unwrap();
    for (user, subject, username, reason) in [
        ("ines", "", "", "INVALID_ARGUMENT"),
        ("ines", "a", "b", "INVALID_ARGUMENT"),
        ("ines", "", "a\nb", "INVALID_ARGUMENT"),
        ("bot", "", "bot", "INVALID_ARGUMENT"),
        ("nobody", "", "a", "NOT_FOUND"),
        ("ines", "uuid-alma", "", "DUPLICATE_NAME"),
        ("ines", "", "Ada", "DUPLICATE_NAME"),
    ] {
        assert_eq!(campus.link(user, subject, username), Err(reason.into()), "{user} {subject} {username}");
    }
}

#[test]
fn commands_require_an_admin() {
    let mut campus = Campus::new();
    for body in [
        Body::LinkAccount(v1::LinkAccountRequest::default()),
        Body::UnlinkAccount(v1::UnlinkAccountRequest::default()),
        Body::LinkProvider(v1::LinkProviderRequest::default()),
        Body::UnlinkProvider(v1::UnlinkProviderRequest::default()),
        Body::SignOutAccounts(v1::SignOutAccountsRequest::default()),
    ] {
        assert_eq!(campus.world.run::<()>("ines", body), Err("WRONG_ROLE".into()));
    }
    let listed = campus.world.ask("ines", &v1::ListLinksRequest::default());
    assert_eq!(listed, Err("WRONG_ROLE".into()));
}

#[test]
fn relinking_accepts_new_user_ids_from_provider() {
    let mut campus = Campus::new();
    campus.sign_in_as("laptop", person("a.smith", "4711")).unwrap();
    campus.assert_refused(with_new_subject(person("a.smith", "4711")));
    assert_eq!(campus.relink("", "ldap"), 1);
    assert!(campus.works("laptop"));
    campus.assert_refused(with_new_subject(person("otto", "4711")));
    // The provider has given the username `a.smith` to somebody with a different SIS id.
    assert_eq!(campus.sign_in(with_new_subject(person("a.smith", "9"))), Err("NOT_FOUND".into()));
    assert_eq!(campus.sign_in(with_new_subject(person("a.smith", "4711"))).unwrap(), "alma");
    campus.assert_refused(person("a.smith", "4711"));
}

#[test]
fn relinking_moves_legacy_accounts_to_new_provider() {
    let mut campus = Campus::new();
    campus.add_old_link("laptop", person("a.smith", "4711"));
    let moved = at_issuer(person("a.smith", "4711"));
    campus.assert_refused(moved.clone());
    assert_eq!(campus.relink("ldap", &moved.provider), 1);
    assert_eq!(campus.sign_in(moved).unwrap(), "alma");
    assert_eq!(campus.states(), [LinkState::Active]);
}

#[test]
fn sis_id_cannot_relink_admin_or_ambiguous_account() {
    let events: [fn(&mut Campus); 2] =
        [|campus| campus.update("alma", promote()), |campus| campus.create("a.smith", "")];
    for event in events {
        let mut campus = Campus::new();
        campus.add_old_link("laptop", person("a.smith", "4711"));
        event(&mut campus);
        campus.relink("", "ldap");
        let claims = with_new_subject(person("a.smith", "4711"));
        campus.assert_refused(claims.clone());
        campus.link("alma", "", "a.smith").unwrap();
        assert_eq!(campus.sign_in(claims).unwrap(), "alma");
    }
}

#[test]
fn unlink_provider_works_in_batches() {
    let mut campus = Campus::new();
    campus.link("root", "", "ada").unwrap();
    campus.sign_in_as("ada", person("ada", "")).unwrap();
    for number in 0..BATCH {
        let claims = SignInWithClaims { create_unknown: true, ..person(&format!("u{number}"), "") };
        campus.sign_in_as(&format!("u{number}"), claims).unwrap();
    }
    let (mut counts, mut page_token) = (Vec::new(), String::new());
    while counts.is_empty() || !page_token.is_empty() {
        let request = v1::UnlinkProviderRequest { provider: "ldap".into(), reason: String::new(), page_token };
        let response = campus.world.send("ada", request).unwrap();
        counts.push(response.accounts);
        page_token = response.next_page_token;
    }
    assert_eq!(counts, [498, 3]);
    assert_eq!(["ada", "ines", "u0", "u499"].map(|session| campus.works(session)), [true, true, false, false]);
    // The provider's address went with the link, and a name alone opens no account in use.
    campus.assert_refused(person("u0", ""));
    let request =
        v1::UpdateUserRequest { user: "u0".into(), email: Some("u0@uni.example".into()), ..Default::default() };
    campus.world.send("ada", request).unwrap();
    assert_eq!(campus.sign_in(person("u0", "")).unwrap(), "u0");
}

/// An account with an old link may still have the session of somebody who used it before. Each of
/// the three `events` must sign that person out.
#[test]
fn previous_holder_of_legacy_account_is_signed_out() {
    let events: [fn(&mut Campus); 3] = [
        |campus| drop(campus.sign_in(person("alma", "4711")).unwrap()),
        |campus| campus.update("alma", promote()),
        |campus| {
            let request = v1::SignOutAccountsRequest { old_links: true, ..Default::default() };
            assert_eq!(campus.world.send("root", request).unwrap().accounts, 1);
        },
    ];
    for event in events {
        let mut campus = Campus::new();
        campus.take_over("alma");
        campus.add_old_link("owner", person("alma", "4711"));
        assert_eq!((campus.states(), campus.access("holder")), (vec![LinkState::Old], [true; 3]));
        event(&mut campus);
        assert_eq!((campus.states(), campus.access("holder")), (vec![LinkState::Active], [false; 3]));
    }
}

/// If an account never had a password, only its owner can have signed in to it, so nobody needs to be signed out.
#[test]
fn upgrade_keeps_passwordless_accounts_signed_in() {
    let mut campus = Campus::new();
    campus.add_old_link("owner", person("a.smith", "4711"));
    campus.add_token_and_key("owner");
    campus.sign_in(person("a.smith", "4711")).unwrap();
    assert_eq!(campus.access("owner"), [true; 3]);
}

#[test]
fn correcting_sis_id_invalidates_wrong_legacy_account_link() {
    let mut campus = Campus::new();
    campus.take_over("alma");
    campus.add_old_link("otto", person("otto", "4711"));
    campus.update("alma", v1::UpdateUserRequest { sis_user_id: Some("4712".into()), ..Default::default() });
    campus.assert_refused(person("otto", "4711"));
}

/// LDAP reports no SIS id by default, so there is no way to distinguish employee 4711 from student 4711.
#[test]
fn legacy_link_without_sis_id_requires_matching_username() {
    let mut campus = Campus::new();
    campus.create("bob", "4712");
    campus.add_old_link("bob", person("bob", "4712"));
    assert_eq!(campus.sign_in(person("bob", "")).unwrap(), "bob");

    let mut campus = Campus::new();
    campus.add_old_link("laptop", person("a.smith", "4711"));
    campus.assert_refused(person("a.smith", ""));
    campus.link("alma", "", "a.smith").unwrap();
    assert_eq!(campus.sign_in(person("a.smith", "")).unwrap(), "alma");
}

/// An old link doesn't record whether an email address came from the identity provider. So unlinking the wrong person
/// leaves their address on the account, until the real owner signs in.
#[test]
fn wrong_email_is_replaced_when_account_owner_signs_in() {
    let mut campus = Campus::new();
    campus.add_old_link("otto", person("otto", "4711"));
    campus.unlink("alma").unwrap();
    campus.sign_in(person("alma", "4711")).unwrap();
    assert_eq!(campus.user("alma").email, "alma@uni.example");
}

#[test]
fn erasing_user_removes_provider_links_and_usernames() {
    let mut campus = Campus::new();
    campus.sign_in(person("otto", "4711")).unwrap();
    campus.link("alma", "", "a.smith").unwrap();
    let erase = v1::EraseUserRequest { user: "alma".into(), reason: "asked for it".into(), with_work: false };
    campus.world.send("root", erase).unwrap();
    campus.world.send("", Advance::default()).unwrap();
    assert!(campus.states().is_empty());
    assert!(campus.world.store.range(Table::PendingLinks, &[], None, Order::Ascending, 1).unwrap().is_empty());
    assert_eq!(campus.audit("account.link"), [">", ">"]);
}

fn named(name: &str, claims: SignInWithClaims) -> SignInWithClaims {
    SignInWithClaims { name: name.into(), ..claims }
}

#[test]
fn username_alone_opens_no_account_in_use() {
    let mut campus = Campus::new();
    campus.take_over("alma");
    for name in ["Nora Sample", "Jane Smith", "alma", ""] {
        campus.assert_refused(named(name, person("alma", "")));
        campus.assert_refused(named(name, person("ines", "")));
    }
    assert_eq!(campus.access("holder"), [true; 3]);
}

#[test]
fn staff_account_needs_name_and_address() {
    let mut campus = Campus::new();
    let same_address = SignInWithClaims { email: "ines@example.org".into(), ..person("ines", "") };
    campus.assert_refused(named("Name of ines", person("ines", "")));
    campus.assert_refused(same_address.clone());
    assert_eq!(campus.sign_in(named("Name of ines", same_address)).unwrap(), "ines");
}

#[test]
fn unused_account_of_ta_needs_name() {
    let mut campus = Campus::new();
    let course = campus.world.course("cs102");
    let alma = campus.user("alma").user_id;
    campus.world.enroll(&course, &alma, EnrollmentType::Ta);
    for name in ["Jane Smith", ""] {
        campus.assert_refused(named(name, person("alma", "")));
    }
    assert_eq!(campus.sign_in(person("alma", "")).unwrap(), "alma");
}

#[test]
fn invited_student_links_unless_name_is_unrelated() {
    for name in ["Sasha Smith", ""] {
        let mut campus = Campus::new();
        campus.assert_refused(named("Nora Sample", person("alma", "")));
        assert_eq!(campus.sign_in(named(name, person("alma", ""))).unwrap(), "alma");
    }
}

#[test]
fn staff_number_opens_no_student_account() {
    let mut campus = Campus::new();
    for (name, id) in [("Otto Other", "4711"), ("Otto Smith", "004711"), ("", "4711")] {
        campus.assert_refused(named(name, person("otto", id)));
    }
}

#[test]
fn roster_does_not_enroll_holder_of_same_staff_number() {
    let mut campus = Campus::new();
    campus.create("prof", "");
    campus.sign_in(person("prof", "6001")).unwrap();
    let request = v1::ImportRosterRequest {
        enrollments_csv: "user_id,role\n6001,student\n".into(),
        users_csv: "user_id,login_id,full_name\n6001,sam,Sam Smith\n".into(),
        ..cs101()
    };
    assert_eq!(campus.world.send("ines", request), Err("BAD_ROWS".into()));
}

#[test]
fn reused_username_opens_no_relinked_account() {
    let mut campus = Campus::new();
    campus.link("alma", "", "alma").unwrap();
    campus.sign_in(person("alma", "")).unwrap();
    campus.relink("", "ldap");
    campus.assert_refused(named("Jane Smith", with_new_subject(person("alma", ""))));
    campus.update("alma", promote());
    campus.assert_refused(with_new_subject(person("alma", "")));
    assert_eq!(campus.sign_in(with_new_subject(person("alma", "4711"))).unwrap(), "alma");
}

#[test]
fn unused_link_by_admin_expires() {
    let mut campus = Campus::new();
    campus.link("root", "", "ada").unwrap();
    campus.world.now_ms += 91 * DAY_MS;
    campus.assert_refused(person("ada", ""));
    campus.link("root", "", "ada").unwrap();
    assert_eq!(campus.sign_in(person("ada", "")).unwrap(), "root");
}

#[test]
fn current_sign_in_proves_ownership() {
    let mut campus = Campus::new();
    campus.take_over("alma");
    let from = |session: &str, username: &str| SignInWithClaims {
        current_token_id: token(session),
        ..named("Nora Sample", person(username, ""))
    };
    for session in ["script", "ines", "unknown"] {
        campus.assert_refused(from(session, "alma"));
    }
    campus.world.now_ms += DAY_MS;
    campus.assert_refused(from("holder", "alma"));
    // On a shared computer, the next person must not get the account that is still signed in.
    assert_eq!(campus.sign_in(from("root", "nora")), Err("NOT_FOUND".into()));
    for username in ["ines", "root"] {
        assert_eq!(campus.sign_in(from(username, username)).unwrap(), username);
    }
}

#[test]
fn name_alone_opens_no_local_staff_account() {
    let mut campus = Campus::new();
    campus.create("guest", "");
    let course = campus.world.course("cs102");
    let guest = campus.user("guest").user_id;
    campus.world.enroll(&course, &guest, EnrollmentType::Instructor);
    campus.assert_refused(person("guest", ""));
}

#[test]
fn expired_link_respects_sis_ids() {
    let mut campus = Campus::new();
    campus.link("alma", "", "alma").unwrap();
    campus.world.now_ms += 91 * DAY_MS;
    campus.assert_refused(person("alma", "9"));
}

#[test]
fn invited_student_needs_more_than_address_or_family_name() {
    for (email, name) in [("alma@uni.example", "Nora Sample"), ("alma@example.org", "Jane Smith")] {
        let mut campus = Campus::new();
        campus.update("alma", v1::UpdateUserRequest { email: Some(email.into()), ..Default::default() });
        campus.assert_refused(named(name, person("alma", "")));
    }
}

#[test]
fn name_alone_opens_no_local_account_in_use() {
    let mut campus = Campus::new();
    campus.create("guest", "");
    campus.issue_code("root", "guest").unwrap();
    campus.use_code("guest", "holder").unwrap();
    campus.assert_refused(person("guest", ""));
}
