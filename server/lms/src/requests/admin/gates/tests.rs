use super::*;
use crate::fixture::RunResult;
use crate::store::tables::Table;
use crate::testing::{World, token};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Advance, IssueToken, SetPassword, SignInWithClaims, SignInWithSshKey};
use lectern_proto::v1::{AccountRights, EnrollmentType, SignInResponse};

const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPmS5+fRlSpabjp17G0poCFQobnOAsfFfZSW9hrCAR0+ ada@laptop";
const OTHER_KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAGi/1obFxX6tuR5q8NnqbtYn6QOdZgAziulYyAx6iz2";

/// A cluster with one gate. Ada is an administrator, an instructor in hist1 and a student in cs101. She has an ssh key.
struct Fixture {
    world: World,
    ada: String,
    gate_id: String,
    fingerprint: String,
}

fn add_key(public_key: &str) -> Body {
    Body::AddSshKey(v1::AddSshKeyRequest { public_key: public_key.into(), name: String::new() })
}

impl Fixture {
    fn new() -> Self {
        let mut world = World::new();
        let admin = AccountRights { admin: true, ..AccountRights::default() };
        world.person("root", admin);
        let (ada, bob) = (world.person("ada", admin), world.person("bob", AccountRights::default()));
        let (cs101, hist1) = (world.course("cs101"), world.course("hist1"));
        world.enroll(&cs101, &ada, EnrollmentType::Student);
        world.enroll(&hist1, &ada, EnrollmentType::Instructor);
        world.enroll(&hist1, &bob, EnrollmentType::Student);
        let gate = AddGate { name: "main".into(), secret_hash: vec![7; 32] };
        assert_eq!(world.send("bob", gate.clone()), Err("WRONG_ROLE".into()));
        let gate_id = world.send("root", gate).unwrap().gate.unwrap().gate_id;
        let fingerprint = world.run::<v1::AddSshKeyResponse>("ada", add_key(KEY)).unwrap().key.unwrap().fingerprint;
        Self { world, ada, gate_id, fingerprint }
    }

    /// Runs the sign-in command `body` on a new gate connection, and returns the connection.
    fn connect(&mut self, body: Body) -> RunResult<GateConnection> {
        let connection = GateConnection { gate_id: self.gate_id.clone(), connection_id: self.world.id() };
        self.world.gate = Some(connection.clone());
        let signed_in = self.world.run::<SignInResponse>("", body);
        self.world.gate = None;
        assert!(signed_in.as_ref().is_ok_and(|it| it.expires_at_ms == self.sign_in_expiry_ms()) || signed_in.is_err());
        signed_in.map(|_| connection)
    }

    fn sign_in_expiry_ms(&self) -> i64 {
        self.world.now_ms + limits::GATE_SIGN_IN_MS
    }

    fn sign_in_with_key(&mut self, name: &str) -> RunResult<GateConnection> {
        let fingerprint = self.fingerprint.clone();
        self.connect(Body::SignInWithSshKey(SignInWithSshKey { fingerprint, new_token_id: token(name) }))
    }

    fn sign_in_with_password(&mut self, name: &str) -> GateConnection {
        self.connect(Body::IssueToken(self.token_request(name, 1))).unwrap()
    }

    fn token_request(&self, name: &str, password_version: u64) -> IssueToken {
        let (user_id, lifetime_ms) = (self.ada.clone(), 90 * 24 * 3_600_000);
        IssueToken { user_id, password_version, new_token_id: token(name), name: name.into(), lifetime_ms }
    }

    fn is_signed_in(&self, name: &str) -> bool {
        self.world.query(name, |_| Ok(())).is_ok()
    }
}

#[test]
fn gate_sign_in_has_only_student_rights() {
    let mut fixture = Fixture::new();
    fixture.sign_in_with_key("key").unwrap();
    fixture.sign_in_with_password("password");
    for (name, sees_all) in [("ada", true), ("key", false), ("password", false)] {
        let world = &fixture.world;
        let course = |course: &str| world.ask(name, &v1::GetCourseRequest { course: course.into() }).is_ok();
        assert_eq!((course("cs101"), course("hist1")), (true, sees_all), "{name}");
        let listed = world.ask(name, &v1::ListCoursesRequest::default());
        let at_home = world.ask(name, &v1::GetHomeRequest::default());
        let count = 1 + usize::from(sees_all);
        assert_eq!((listed.unwrap().courses.len(), at_home.unwrap().courses.len()), (count, count), "{name}");
        let bob = world.ask(name, &v1::GetUserRequest { user: "bob".into() });
        let gates = world.ask(name, &v1::ListGatesRequest {});
        assert_eq!((bob.is_ok(), gates.is_ok()), (sees_all, sees_all), "{name}");
        let tokens = world.ask(name, &v1::ListTokensRequest::default());
        assert_eq!(tokens.unwrap().tokens.len(), if sees_all { 3 } else { 1 }, "{name}");
    }
    let rename = v1::UpdateUserRequest { user: "bob".into(), name: Some("B".into()), ..Default::default() };
    let named_token = fixture.token_request("script", 0);
    for body in [Body::UpdateUser(rename), Body::IssueToken(named_token)] {
        for name in ["key", "password"] {
            assert_eq!(fixture.world.run::<()>(name, body.clone()), Err("WRONG_ROLE".into()), "{name}: {body:?}");
        }
        fixture.world.run::<()>("ada", body).unwrap();
    }
}

#[test]
fn adding_key_requires_signing_in_with_password() {
    let mut fixture = Fixture::new();
    fixture.sign_in_with_key("key").unwrap();
    fixture.sign_in_with_password("password");
    assert_eq!(fixture.world.run::<()>("key", add_key(OTHER_KEY)), Err("WRONG_ROLE".into()));
    fixture.world.run::<()>("password", add_key(OTHER_KEY)).unwrap();
    fixture.world.run::<()>("password", add_key(OTHER_KEY)).unwrap();
    let keys = fixture.world.ask("key", &v1::ListSshKeysRequest {}).unwrap().keys;
    assert_eq!(keys.len(), 2);
    assert!(keys.iter().any(|key| key.name == "ada@laptop" && key.last_used_at_ms.is_some()), "{keys:?}");
    assert_eq!(fixture.world.run::<()>("bob", add_key(KEY)), Err("DUPLICATE_NAME".into()));
    assert_eq!(fixture.world.run::<()>("bob", add_key("ssh-ed25519 AAAA")), Err("INVALID_ARGUMENT".into()));
}

/// A sign-in ends when it expires, when its connection closes, or when its key or its gate is removed.
#[test]
fn sign_in_ends_on_disconnect_removal_or_expiry() {
    let mut fixture = Fixture::new();
    let first = fixture.sign_in_with_key("first").unwrap();
    fixture.sign_in_with_key("second").unwrap();
    fixture.sign_in_with_password("third");
    fixture.world.send("", first.clone()).unwrap();
    assert!(!fixture.is_signed_in("first") && fixture.is_signed_in("second"));
    assert!(!has_sign_ins(&fixture.world.store, &first).unwrap());

    let remove = v1::RemoveSshKeyRequest { fingerprint: fixture.fingerprint.clone() };
    assert_eq!(fixture.world.send("bob", remove.clone()), Err("NOT_FOUND".into()));
    fixture.world.send("root", remove).unwrap();
    assert!(!fixture.is_signed_in("second") && fixture.is_signed_in("third"));
    assert_eq!(fixture.sign_in_with_key("again"), Err("BAD_CREDENTIALS".into()));

    fixture.world.now_ms = fixture.sign_in_expiry_ms();
    fixture.world.send("", Advance::default()).unwrap();
    assert_eq!(fixture.world.store.len(Table::TokensByGate), 0);

    fixture.sign_in_with_password("fourth");
    fixture.world.send("root", v1::RemoveGateRequest { name: "main".into() }).unwrap();
    assert!(!fixture.is_signed_in("fourth") && fixture.is_signed_in("ada"));
    assert_eq!(fixture.connect(Body::IssueToken(fixture.token_request("fifth", 1))), Err("WRONG_ROLE".into()));
}

#[test]
fn gate_sign_ins_do_not_evict_other_devices() {
    let mut fixture = Fixture::new();
    for number in 0..limits::TOKENS_PER_USER {
        fixture.world.now_ms += 1;
        fixture.sign_in_with_key(&format!("connection {number}")).unwrap();
    }
    assert!(fixture.is_signed_in("ada") && !fixture.is_signed_in("connection 0"));
    assert_eq!(fixture.world.store.len(Table::TokensByGate), limits::TOKENS_PER_USER / 2);
}

#[test]
fn password_change_or_erasure_removes_keys() {
    let password = SetPassword { old_password_version: 1, password_hash: "new".into() };
    let erasure = v1::EraseUserRequest { user: "ada".into(), reason: "asked".into(), ..Default::default() };
    for (name, body) in [("ada", Body::SetPassword(password)), ("root", Body::EraseUser(erasure))] {
        let mut fixture = Fixture::new();
        fixture.sign_in_with_key("key").unwrap();
        fixture.world.run::<()>(name, body).unwrap();
        assert_eq!(
            [Table::SshKeys, Table::SshKeysByUser, Table::TokensByGate].map(|it| fixture.world.store.len(it)),
            [0; 3]
        );
    }
}

#[test]
fn ssh_keys_require_gate() {
    let mut fixture = Fixture::new();
    let sign_in = SignInWithSshKey { fingerprint: fixture.fingerprint.clone(), new_token_id: token("key") };
    assert_eq!(fixture.world.send("", sign_in), Err("WRONG_ROLE".into()));
}

/// If an account is linked to an identity provider, the account's ssh keys stop working when its latest sign-in with
/// that provider expires.
#[test]
fn key_expires_with_provider_sign_in() {
    const LIFETIME_MS: i64 = 90 * 24 * 3_600_000;
    let mut fixture = Fixture::new();
    for round in ["first", "second"] {
        let claims = SignInWithClaims {
            provider: "ldap".into(),
            subject: "b".into(),
            sis_user_id: "sis-bob".into(),
            username: "bob".into(),
            new_token_id: token(round),
            token_lifetime_ms: LIFETIME_MS,
            ..SignInWithClaims::default()
        };
        fixture.world.send("", claims).unwrap();
        if round == "first" {
            let added = fixture.world.run::<v1::AddSshKeyResponse>(round, add_key(OTHER_KEY)).unwrap();
            fixture.fingerprint = added.key.unwrap().fingerprint;
        }
        fixture.world.now_ms += LIFETIME_MS - 60_000;
        fixture.sign_in_with_key(&format!("{round} key")).unwrap();
        fixture.world.now_ms += 60_000;
        assert_eq!(fixture.sign_in_with_key("too late").unwrap_err(), "BAD_CREDENTIALS");
    }
}
