use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Advance, IssueToken, SetPassword, SignInWithClaims, SignInWithSshKey};
use lectern_proto::v1::{AccountRights, EnrollmentType, SignInResponse};

use super::*;
use crate::requests::{accounts, courses, home, ssh_keys};
use crate::store::levels;
use crate::store::tables::Table;
use crate::testing::{World, token};

const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPmS5+fRlSpabjp17G0poCFQobnOAsfFfZSW9hrCAR0+ ada@laptop";
const OTHER_KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAGi/1obFxX6tuR5q8NnqbtYn6QOdZgAziulYyAx6iz2";

/// A cluster with a gate. Ada is an administrator, teaches hist1, studies cs101, and has a key.
struct Scene {
    world: World,
    ada: String,
    gate_id: String,
    fingerprint: String,
}

fn add_key(public_key: &str) -> Body {
    Body::AddSshKey(v1::AddSshKeyRequest { public_key: public_key.into(), name: String::new() })
}

impl Scene {
    fn new() -> Self {
        let mut world = World::new();
        let admin = AccountRights { admin: true, ..AccountRights::default() };
        world.person("root", admin);
        let (ada, bob) = (world.person("ada", admin), world.person("bob", AccountRights::default()));
        let (cs101, hist1) = (world.course("cs101"), world.course("hist1"));
        world.enroll(&cs101, &ada, EnrollmentType::Student);
        world.enroll(&hist1, &ada, EnrollmentType::Instructor);
        world.enroll(&hist1, &bob, EnrollmentType::Student);
        let gate = Body::AddGate(AddGate { name: "main".into(), secret_hash: vec![7; 32] });
        assert_eq!(world.run::<()>("bob", gate.clone()), Err("WRONG_ROLE".into()));
        let gate_id = world.run::<v1::AddGateResponse>("root", gate).unwrap().gate.unwrap().gate_id;
        let fingerprint = world.run::<v1::AddSshKeyResponse>("ada", add_key(KEY)).unwrap().key.unwrap().fingerprint;
        Self { world, ada, gate_id, fingerprint }
    }

    /// Signs in on a new connection. The token is that of `name`.
    fn connect(&mut self, body: Body) -> Result<GateConnection, String> {
        let connection = GateConnection { gate_id: self.gate_id.clone(), connection_id: self.world.id() };
        self.world.gate = Some(connection.clone());
        let signed_in = self.world.run::<SignInResponse>("", body);
        self.world.gate = None;
        assert!(signed_in.as_ref().is_ok_and(|it| it.expires_at_ms == self.end_ms()) || signed_in.is_err());
        signed_in.map(|_| connection)
    }

    fn end_ms(&self) -> i64 {
        self.world.now_ms + limits::GATE_SIGN_IN_MS
    }

    fn by_key(&mut self, name: &str) -> Result<GateConnection, String> {
        let fingerprint = self.fingerprint.clone();
        self.connect(Body::SignInWithSshKey(SignInWithSshKey { fingerprint, new_token_id: token(name) }))
    }

    fn by_password(&mut self, name: &str) -> GateConnection {
        self.connect(Body::IssueToken(self.issue(name, 1))).unwrap()
    }

    fn issue(&self, name: &str, password_version: u64) -> IssueToken {
        let (user_id, lifetime_ms) = (self.ada.clone(), 90 * 24 * 3_600_000);
        IssueToken { user_id, password_version, new_token_id: token(name), name: name.into(), lifetime_ms }
    }

    fn is_signed_in(&self, name: &str) -> bool {
        self.world.ask(name, |_| Ok(())).is_ok()
    }

    fn rows(&self, table: Table) -> usize {
        self.world.store.range(table, &[], None, Order::Ascending, usize::MAX).unwrap().len()
    }
}

type Result<T, E> = std::result::Result<T, E>;

#[test]
fn a_sign_in_through_a_gate_has_only_the_rights_of_a_student() {
    let mut scene = Scene::new();
    scene.by_key("key").unwrap();
    scene.by_password("password");
    for (name, sees_all) in [("ada", true), ("key", false), ("password", false)] {
        let world = &scene.world;
        let course = |course: &str| {
            world.ask(name, |view| courses::get_course(view, &v1::GetCourseRequest { course: course.into() })).is_ok()
        };
        assert_eq!((course("cs101"), course("hist1")), (true, sees_all), "{name}");
        let listed = world.ask(name, |view| courses::list_courses(view, &v1::ListCoursesRequest::default()));
        let at_home = world.ask(name, |view| home::get_home(view, &v1::GetHomeRequest::default()));
        let count = 1 + usize::from(sees_all);
        assert_eq!((listed.unwrap().courses.len(), at_home.unwrap().courses.len()), (count, count), "{name}");
        let bob = world.ask(name, |view| accounts::get_user(view, &v1::GetUserRequest { user: "bob".into() }));
        let gates = world.ask(name, |view| list_gates(view, &v1::ListGatesRequest {}));
        assert_eq!((bob.is_ok(), gates.is_ok()), (sees_all, sees_all), "{name}");
        let tokens = world.ask(name, |view| auth::list_tokens(view, &v1::ListTokensRequest::default()));
        assert_eq!(tokens.unwrap().tokens.len(), if sees_all { 3 } else { 1 }, "{name}");
    }
    let rename = v1::UpdateUserRequest { user: "bob".into(), name: Some("B".into()), ..Default::default() };
    let named_token = scene.issue("script", 0);
    for body in [Body::UpdateUser(rename), Body::IssueToken(named_token)] {
        for name in ["key", "password"] {
            assert_eq!(scene.world.run::<()>(name, body.clone()), Err("WRONG_ROLE".into()), "{name}: {body:?}");
        }
        scene.world.run::<()>("ada", body).unwrap();
    }
}

#[test]
fn a_key_adds_no_key_and_a_password_does() {
    let mut scene = Scene::new();
    scene.by_key("key").unwrap();
    scene.by_password("password");
    assert_eq!(scene.world.run::<()>("key", add_key(OTHER_KEY)), Err("WRONG_ROLE".into()));
    scene.world.run::<()>("password", add_key(OTHER_KEY)).unwrap();
    scene.world.run::<()>("password", add_key(OTHER_KEY)).unwrap();
    let keys = scene.world.ask("key", |view| ssh_keys::list_ssh_keys(view, &v1::ListSshKeysRequest {})).unwrap().keys;
    assert_eq!(keys.len(), 2);
    assert!(keys.iter().any(|key| key.name == "ada@laptop" && key.last_used_at_ms.is_some()), "{keys:?}");
    assert_eq!(scene.world.run::<()>("bob", add_key(KEY)), Err("DUPLICATE_NAME".into()));
    assert_eq!(scene.world.run::<()>("bob", add_key("ssh-ed25519 AAAA")), Err("INVALID_ARGUMENT".into()));
}

#[test]
fn sign_ins_end_with_their_connection_their_key_their_time_and_their_gate() {
    let mut scene = Scene::new();
    let first = scene.by_key("first").unwrap();
    scene.by_key("second").unwrap();
    scene.by_password("third");
    scene.world.run::<()>("", Body::EndGateConnection(first.clone())).unwrap();
    assert!(!scene.is_signed_in("first") && scene.is_signed_in("second"));
    assert!(!has_sign_ins(&scene.world.store, &first).unwrap());

    let remove = Body::RemoveSshKey(v1::RemoveSshKeyRequest { fingerprint: scene.fingerprint.clone() });
    assert_eq!(scene.world.run::<()>("bob", remove.clone()), Err("NOT_FOUND".into()));
    scene.world.run::<()>("root", remove).unwrap();
    assert!(!scene.is_signed_in("second") && scene.is_signed_in("third"));
    assert_eq!(scene.by_key("again"), Err("BAD_CREDENTIALS".into()));

    scene.world.now_ms = scene.end_ms();
    scene.world.run::<()>("", Body::Advance(Advance::default())).unwrap();
    assert_eq!(scene.rows(Table::TokensByGate), 0);

    scene.by_password("fourth");
    scene.world.run::<()>("root", Body::RemoveGate(v1::RemoveGateRequest { name: "main".into() })).unwrap();
    assert!(!scene.is_signed_in("fourth") && scene.is_signed_in("ada"));
    assert_eq!(scene.connect(Body::IssueToken(scene.issue("fifth", 1))), Err("WRONG_ROLE".into()));
}

#[test]
fn a_gate_cannot_push_out_the_sign_ins_of_other_devices() {
    let mut scene = Scene::new();
    for number in 0..limits::TOKENS_PER_USER {
        scene.world.now_ms += 1;
        scene.by_key(&format!("connection {number}")).unwrap();
    }
    assert!(scene.is_signed_in("ada") && !scene.is_signed_in("connection 0"));
    assert_eq!(scene.rows(Table::TokensByGate), limits::TOKENS_PER_USER / 2);
}

#[test]
fn keys_are_removed_with_a_new_password_and_by_erasure() {
    let password = SetPassword { old_password_version: 1, password_hash: "new".into() };
    let erasure = v1::EraseUserRequest { user: "ada".into(), reason: "asked".into(), ..Default::default() };
    for (name, body) in [("ada", Body::SetPassword(password)), ("root", Body::EraseUser(erasure))] {
        let mut scene = Scene::new();
        scene.by_key("key").unwrap();
        scene.world.run::<()>(name, body).unwrap();
        assert_eq!([Table::SshKeys, Table::SshKeysByUser, Table::TokensByGate].map(|it| scene.rows(it)), [0; 3]);
    }
}

#[test]
fn a_key_signs_in_only_through_a_gate_and_nothing_begins_below_its_level() {
    let mut scene = Scene::new();
    let sign_in = SignInWithSshKey { fingerprint: scene.fingerprint.clone(), new_token_id: token("key") };
    assert_eq!(scene.world.run::<()>("", Body::SignInWithSshKey(sign_in)), Err("WRONG_ROLE".into()));
    for body in [add_key(KEY), Body::AddGate(AddGate::default())] {
        assert_eq!(levels::needed(&body), levels::SSH);
    }
}

#[test]
fn the_key_of_a_university_account_works_as_long_as_its_latest_sign_in() {
    const LIFETIME_MS: i64 = 90 * 24 * 3_600_000;
    let mut scene = Scene::new();
    for round in ["first", "second"] {
        let claims = SignInWithClaims {
            provider: "ldap".into(),
            subject: "b".into(),
            username: "bob".into(),
            new_token_id: token(round),
            token_lifetime_ms: LIFETIME_MS,
            ..SignInWithClaims::default()
        };
        scene.world.run::<SignInResponse>("", Body::SignInWithClaims(claims)).unwrap();
        if round == "first" {
            let added = scene.world.run::<v1::AddSshKeyResponse>(round, add_key(OTHER_KEY)).unwrap();
            scene.fingerprint = added.key.unwrap().fingerprint;
        }
        scene.world.now_ms += LIFETIME_MS - 60_000;
        scene.by_key(&format!("{round} key")).unwrap();
        scene.world.now_ms += 60_000;
        assert_eq!(scene.by_key("too late").unwrap_err(), "BAD_CREDENTIALS");
    }
}
