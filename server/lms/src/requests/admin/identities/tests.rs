use lectern_proto::internal::v1::{SetCodes, UserCode};
use lectern_proto::v1::{
    AccountRights, CreateUserRequest, EnrollmentState, EnrollmentType, EraseUserRequest, UpdateUserRequest,
};

use super::*;
use crate::access::enrollment;
use crate::fixture::{ADMIN, DAY_MS, RunResult, sample};
use crate::store::encode;
use crate::testing::World;

/// Creates a world with the administrator root and two invited accounts, ada and bob.
fn world() -> World {
    let mut world = World::new();
    world.person("root", ADMIN);
    for (username, sis_user_id) in [("ada", "4711"), ("bob", "")] {
        let user = sample::user(username, &format!("Name of {username}"));
        let request = CreateUserRequest { sis_user_id: sis_user_id.into(), ..user };
        world.send("root", request).unwrap();
    }
    world
}

/// Returns the claims that an LDAP directory would make for the user with the id `subject`.
fn claims(subject: &str, username: &str, sis_user_id: &str) -> SignInWithClaims {
    SignInWithClaims {
        provider: "ldap".into(),
        subject: subject.into(),
        sis_user_id: sis_user_id.into(),
        username: username.into(),
        name: format!("{username} of the directory"),
        email: format!("{username}@uni.example"),
        token_name: "laptop".into(),
        token_lifetime_ms: DAY_MS,
        ..SignInWithClaims::default()
    }
}

fn sign_in(world: &mut World, claims: SignInWithClaims) -> RunResult<User> {
    let new_token_id = blake3::hash(&world.index.to_be_bytes()).as_bytes().to_vec();
    world.send("", SignInWithClaims { new_token_id, ..claims }).map(|response| response.user.unwrap())
}

fn change(world: &mut World, username: &str, change: impl FnOnce(&mut UserRecord)) {
    let mut changed = world.user_record(username);
    change(&mut changed);
    world.put(tables::Users, changed.user.as_ref().unwrap().id(), encode(&changed));
}

#[test]
fn first_sign_in_activates_account_and_enrollment() {
    let mut world = world();
    let course_id = world.course("cs101");
    let ada = world.user_record("ada").user.unwrap().user_id;
    world.enroll(&course_id, &ada, EnrollmentType::Student);
    let mut enrollment = enrollment::find(&world.store, CourseId::new(&course_id), UserId::new(&ada)).unwrap().unwrap();
    enrollment.set_state(EnrollmentState::Invited);
    world.put(tables::Enrollments, (CourseId::new(&course_id), UserId::new(&ada)), encode(&enrollment));
    let codes = vec![UserCode { user_id: ada.clone(), code_hash: vec![7; 32] }];
    world.send("root", SetCodes { codes, course: String::new(), lifetime_ms: DAY_MS, only_missing: false }).unwrap();

    // The provider has a different username for ada, but the SIS id and the name match.
    let user =
        sign_in(&mut world, SignInWithClaims { name: "Name of Ada".into(), ..claims("uuid-1", "a.lovelace", "4711") })
            .unwrap();
    assert_eq!((&*user.username, &*user.name, &*user.email), ("ada", "Name of ada", "a.lovelace@uni.example"));
    let state = enrollment::find(&world.store, CourseId::new(&course_id), UserId::new(&ada)).unwrap().unwrap().state();
    assert_eq!((user.state(), state), (UserState::Active, EnrollmentState::Active));
    assert!(world.user_record("ada").code_hash.is_empty(), "the one-time code is revoked");
}

#[test]
fn account_link_survives_username_change() {
    let mut world = world();
    sign_in(&mut world, claims("uuid-2", "bob", "")).unwrap();
    let renamed = sign_in(&mut world, claims("uuid-2", "robert", "0815")).unwrap();
    assert_eq!((&*renamed.username, &*renamed.sis_user_id), ("bob", "0815"));
    // The directory has reassigned the username to a different person.
    assert_eq!(sign_in(&mut world, claims("uuid-3", "bob", "")), Err("WRONG_STATE".into()));
    assert_eq!(sign_in(&mut world, claims("uuid-3", "bob", "99")), Err("WRONG_STATE".into()));
    // A subject only matches for the provider that issued it.
    let other_provider = SignInWithClaims { provider: "other".into(), ..claims("uuid-2", "nobody", "") };
    assert_eq!(sign_in(&mut world, other_provider), Err("NOT_FOUND".into()));
}

/// No account is ever matched by email address. An administrator's account also can't be matched by username.
#[test]
fn admin_is_matched_only_by_sis_id() {
    let mut world = world();
    let stranger = SignInWithClaims { email: "root@example.org".into(), ..claims("uuid-4", "eve", "") };
    assert_eq!(sign_in(&mut world, stranger), Err("NOT_FOUND".into()));
    assert_eq!(sign_in(&mut world, claims("uuid-5", "root", "")), Err("WRONG_STATE".into()));
    assert_eq!(sign_in(&mut world, claims("uuid-5", "somebody", "sis-root")), Err("WRONG_STATE".into()));
    let root = sign_in(&mut world, claims("uuid-5", "root", "sis-root")).unwrap();
    assert_eq!(root.username, "root");
}

#[test]
fn creates_unknown_users_only_if_enabled() {
    let mut world = world();
    assert_eq!(sign_in(&mut world, claims("uuid-6", "Zoe", "5")), Err("NOT_FOUND".into()));
    let create = SignInWithClaims { create_unknown: true, email: "no address".into(), ..claims("uuid-6", "Zoe", "5") };
    let zoe = sign_in(&mut world, create.clone()).unwrap();
    assert_eq!((&*zoe.username, &*zoe.sis_user_id, &*zoe.email), ("zoe", "5", ""));
    assert_eq!(zoe.rights, Some(AccountRights::default()));
    assert_eq!(sign_in(&mut world, create).unwrap().user_id, zoe.user_id);
    let nameless = SignInWithClaims { create_unknown: true, ..claims("uuid-7", "", "") };
    assert_eq!(sign_in(&mut world, nameless), Err("INVALID_ARGUMENT".into()));
}

#[test]
fn right_to_create_courses_depends_on_group_membership() {
    let mut world = world();
    let staff = SignInWithClaims { groups: vec!["staff".into()], ..claims("uuid-2", "bob", "") };
    let may_create = |user: User| user.rights.unwrap().course_creator;
    assert!(may_create(sign_in(&mut world, staff.clone()).unwrap()));
    assert!(!may_create(sign_in(&mut world, claims("uuid-2", "bob", "")).unwrap()));
    let rights = Some(AccountRights { course_creator: true, ..AccountRights::default() });
    let by_hand = UpdateUserRequest { user: "bob".into(), rights, ..Default::default() };
    world.send("root", by_hand).unwrap();
    assert!(may_create(sign_in(&mut world, staff).unwrap()));
    assert!(
        may_create(sign_in(&mut world, claims("uuid-2", "bob", "")).unwrap()),
        "a right granted by an admin is kept"
    );
}

#[test]
fn unknown_groups_keep_right_to_create_courses() {
    let mut world = world();
    sign_in(&mut world, SignInWithClaims { groups: vec!["staff".into()], ..claims("uuid-2", "bob", "") }).unwrap();
    let overage = SignInWithClaims { groups_unknown: true, ..claims("uuid-2", "bob", "") };
    assert!(sign_in(&mut world, overage).unwrap().rights.unwrap().course_creator);
}

#[test]
fn sis_id_matches_without_leading_zeros() {
    let mut world = world();
    for (username, sis_id) in [("zoe", "0020815"), ("one", "07"), ("two", "007")] {
        let request =
            CreateUserRequest { sis_user_id: sis_id.into(), ..sample::user(username, "other of the directory") };
        world.send("root", request).unwrap();
    }
    let zoe = sign_in(&mut world, claims("uuid-1", "zoe", "20815")).unwrap();
    assert_eq!([zoe.username, zoe.sis_user_id], ["zoe", "0020815"]);
    assert!(sign_in(&mut world, claims("uuid-2", "other", "7")).is_err(), "two accounts match");
    assert_eq!(sign_in(&mut world, claims("uuid-2", "other", "007")).unwrap().username, "two");
}

#[test]
fn only_last_admin_keeps_local_password() {
    let mut world = world();
    world.person("boss", ADMIN);
    for username in ["root", "boss", "bob"] {
        change(&mut world, username, |record| record.password_hash = "$argon2id$".into());
    }
    sign_in(&mut world, claims("uuid-2", "bob", "")).unwrap();
    sign_in(&mut world, claims("uuid-5", "root", "sis-root")).unwrap();
    sign_in(&mut world, claims("uuid-8", "boss", "sis-boss")).unwrap();
    let has_password = |username| !world.user_record(username).password_hash.is_empty();
    assert_eq!([has_password("bob"), has_password("root"), has_password("boss")], [false, false, true]);
    assert_eq!(world.user_record("root").password_version, 2, "in-flight sign-ins with the old password fail");
}

#[test]
fn rejects_suspended_and_erased_users() {
    let mut world = world();
    sign_in(&mut world, claims("uuid-2", "bob", "")).unwrap();
    world.suspend("bob");
    assert_eq!(sign_in(&mut world, claims("uuid-2", "bob", "")), Err("ACCOUNT_INACTIVE".into()));
    let erase = EraseUserRequest { user: "bob".into(), reason: "asked for it".into(), with_work: false };
    let erased = world.send("root", erase).unwrap().user.unwrap();
    assert!(world.user_record(&erased.username).identities.is_empty());
    assert_eq!(sign_in(&mut world, claims("uuid-2", "bob", "")), Err("NOT_FOUND".into()));
}
