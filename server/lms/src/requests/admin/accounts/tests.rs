use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{EnrollmentType, ListAuditRequest};

use super::*;
use crate::fixture::{ADMIN, RunResult};
use crate::records::account::{by_sis_id, by_username};
use crate::testing::World;

fn create(username: &str) -> CreateUserRequest {
    CreateUserRequest { username: username.into(), name: "Somebody".into(), ..Default::default() }
}

fn update(user: &str, state: UserState) -> UpdateUserRequest {
    UpdateUserRequest { user: user.into(), state: Some(state.into()), reason: "why".into(), ..Default::default() }
}

fn run_update(world: &mut World, by: &str, request: UpdateUserRequest) -> RunResult<User> {
    Ok(world.send(by, request)?.user.unwrap())
}

fn bootstrap_command() -> FoundCluster {
    FoundCluster { cluster_id: "c1".into(), admin_username: "Root".into(), admin_code_hash: vec![7; 32] }
}

#[test]
fn bootstrap_invites_first_admin_once() {
    let mut world = World::new();
    assert_eq!(world.send("", bootstrap_command()), Ok(()));
    let cluster = lookup::cluster(&world.store).unwrap();
    assert_eq!(cluster.cluster_id, "c1");
    assert_eq!(crate::migrations::is_current(&world.store), Ok(true));
    assert_eq!(cluster.founded_at_ms, world.now_ms);
    let record = by_username(&world.store, "ROOT").unwrap().unwrap();
    assert_eq!(record.code_hash, [7; 32]);
    assert_eq!(record.code_expires_at_ms, world.now_ms + BOOTSTRAP_CODE_LIFETIME_MS);
    let user = record.user.unwrap();
    assert_eq!((user.state(), user.rights), (UserState::Invited, Some(ADMIN)));
    assert_eq!(world.send("", bootstrap_command()), Err("WRONG_STATE".into()));
}

#[test]
fn create_user_validates_fields() {
    let mut world = World::with_root_and_ada();
    let request = CreateUserRequest { sis_user_id: "S1".into(), email: "bob@example.org".into(), ..create(" Bob.X ") };
    let user = world.send("root", request.clone()).unwrap().user.unwrap();
    assert_eq!((user.username.as_str(), user.state()), ("bob.x", UserState::Invited));
    assert_eq!(by_sis_id(&world.store, "S1").unwrap().unwrap().user, Some(user));
    let mut refused = |request| world.send("root", request).unwrap_err();
    assert_eq!(refused(request.clone()), "DUPLICATE_NAME");
    assert_eq!(refused(CreateUserRequest { username: "carl".into(), ..request }), "DUPLICATE_NAME");
    for username in ["", "=cmd", "a b", "ä", &"x".repeat(65)] {
        assert_eq!(refused(create(username)), "INVALID_ARGUMENT", "{username}");
    }
    assert_eq!(refused(CreateUserRequest { email: "no address".into(), ..create("dora") }), "INVALID_ARGUMENT");
    assert_eq!(refused(CreateUserRequest { name: "x".repeat(201), ..create("dora") }), "TOO_LONG");
}

#[test]
fn only_admins_manage_accounts() {
    let mut world = World::with_root_and_ada();
    assert_eq!(world.send("ada", create("bob")), Err("WRONG_ROLE".into()));
    assert_eq!(run_update(&mut world, "ada", update("root", UserState::Suspended)), Err("WRONG_ROLE".into()));
    let listed = world.ask("ada", &ListUsersRequest::default());
    assert_eq!(listed.unwrap_err(), "WRONG_ROLE");
}

#[test]
fn users_can_only_change_own_time_zone() {
    let mut world = World::with_root_and_ada();
    let zone = |user: &str| UpdateUserRequest {
        user: user.into(),
        time_zone: Some("Asia/Tokyo".into()),
        ..Default::default()
    };
    assert_eq!(run_update(&mut world, "ada", zone("ada")).unwrap().time_zone, "Asia/Tokyo");
    let name = Some("Augusta".to_owned());
    for request in [
        zone("root"),
        zone("nobody"),
        UpdateUserRequest { name: name.clone(), ..zone("ada") },
        UpdateUserRequest { user: "ada".into(), name, ..Default::default() },
    ] {
        assert_eq!(run_update(&mut world, "ada", request), Err("WRONG_ROLE".into()));
    }
}

/// The error also explains how to make the SIS id available again.
#[test]
fn error_for_duplicate_sis_id_identifies_its_owner() {
    let mut world = World::with_root_and_ada();
    let refused = |world: &mut World| {
        let request = CreateUserRequest { sis_user_id: "sis-ada".into(), ..create("ada2") };
        world.expect_refusal("root", Body::CreateUser(request)).message
    };
    assert!(refused(&mut world).ends_with("`ada` has the SIS id `sis-ada`; correct it there first"));
    run_update(&mut world, "root", update("ada", UserState::Deleted)).unwrap();
    assert!(refused(&mut world).ends_with("erase that account permanently to free the id"));
}

#[test]
fn changing_sis_id_frees_old_id() {
    let mut world = World::with_root_and_ada();
    let sis_id = |user: &str, id: &str| UpdateUserRequest {
        user: user.into(),
        sis_user_id: Some(id.into()),
        reason: "a slip".into(),
        ..Default::default()
    };
    assert_eq!(run_update(&mut world, "root", sis_id("ada", " S7 ")).unwrap().sis_user_id, "S7");
    let owner = |world: &World, id: &str| {
        let record = by_sis_id(&world.store, id).unwrap();
        record.and_then(|record| record.user).map(|user| user.username)
    };
    assert_eq!((owner(&world, "S7").as_deref(), owner(&world, "sis-ada")), (Some("ada"), None));
    assert_eq!(run_update(&mut world, "root", sis_id("root", "S7")), Err("DUPLICATE_NAME".into()));
    run_update(&mut world, "root", sis_id("ada", "S7")).expect("a user can keep their own SIS id");
    run_update(&mut world, "root", sis_id("root", "sis-ada")).expect("the old SIS id is free again");
    for user in ["ada", "root"] {
        run_update(&mut world, "root", sis_id(user, "")).expect("empty SIS ids don't conflict");
    }
    assert_eq!((owner(&world, "S7"), owner(&world, "sis-ada"), owner(&world, "")), (None, None, None));
    let trail = world.ask("root", &ListAuditRequest::default()).unwrap().entries;
    let first = trail.last().unwrap();
    let fields = (&*first.action, &*first.subject, &*first.before, &*first.after, &*first.reason);
    assert_eq!(fields, ("account.sis-id", "ada", "sis-ada", "S7", "a slip"));
}

#[test]
fn demoted_admin_loses_rights_immediately() {
    let mut world = World::with_root_and_ada();
    world.person("second", ADMIN);
    let request =
        UpdateUserRequest { user: "second".into(), rights: Some(AccountRights::default()), ..Default::default() };
    run_update(&mut world, "root", request).unwrap();
    assert_eq!(world.send("second", create("bob")), Err("WRONG_ROLE".into()));
}

#[test]
fn suspension_revokes_tokens_and_is_reversible() {
    let mut world = World::with_root_and_ada();
    run_update(&mut world, "root", update("ada", UserState::Suspended)).unwrap();
    let asked = world.ask("ada", &GetUserRequest { user: "ada".into() });
    assert_eq!(asked.unwrap_err(), "NOT_SIGNED_IN");
    assert_eq!(run_update(&mut world, "root", update("ada", UserState::Invited)), Err("WRONG_STATE".into()));
    assert_eq!(run_update(&mut world, "root", update("ada", UserState::Active)).unwrap().state(), UserState::Active);
}

#[test]
fn unused_account_cannot_be_set_active() {
    let mut world = World::with_root_and_ada();
    world.send("root", create("bob")).unwrap();
    assert_eq!(run_update(&mut world, "root", update("bob", UserState::Active)), Err("WRONG_STATE".into()));
    run_update(&mut world, "root", update("bob", UserState::Suspended)).unwrap();
    assert_eq!(run_update(&mut world, "root", update("bob", UserState::Invited)).unwrap().state(), UserState::Invited);
}

#[test]
fn reinstated_unused_account_becomes_invited() {
    let mut world = World::with_root_and_ada();
    world.send("root", create("bob")).unwrap();
    run_update(&mut world, "root", update("bob", UserState::Suspended)).unwrap();
    let reinstate = update("bob", UserState::Active);
    assert_eq!(run_update(&mut world, "root", reinstate).unwrap().state(), UserState::Invited);
}

#[test]
fn cannot_remove_last_active_admin() {
    let mut world = World::with_root_and_ada();
    let no_rights =
        UpdateUserRequest { user: "root".into(), rights: Some(AccountRights::default()), ..Default::default() };
    for request in [update("root", UserState::Suspended), update("root", UserState::Deleted), no_rights] {
        assert_eq!(run_update(&mut world, "root", request), Err("WRONG_STATE".into()));
    }
    world.person("second", ADMIN);
    run_update(&mut world, "second", update("root", UserState::Deleted)).unwrap();
    assert_eq!(run_update(&mut world, "second", update("second", UserState::Suspended)), Err("WRONG_STATE".into()));
}

#[test]
fn deleting_account_keeps_record_but_deactivates_enrollments() {
    let mut world = World::with_root_and_ada();
    let course_id = world.course("cs101");
    let ada = lookup::user(&world.store, "ada").unwrap().unwrap().user.unwrap().user_id;
    world.enroll(&course_id, &ada, EnrollmentType::Student);
    run_update(&mut world, "root", update("ada", UserState::Deleted)).unwrap();
    let record: UserRecord = world.store.get(tables::Users, UserId::new(&ada)).unwrap().unwrap();
    assert_eq!(record.password_hash, "");
    let enrollment = enrollment::find(&world.store, CourseId::new(&course_id), UserId::new(&ada)).unwrap().unwrap();
    assert_eq!(enrollment.state(), EnrollmentState::Inactive);
    assert_eq!(lookup::course(&world.store, "cs101").unwrap().unwrap().student_count, 0);
    assert_eq!(run_update(&mut world, "root", update("ada", UserState::Active)), Err("WRONG_STATE".into()));
    assert_eq!(world.send("root", create("ada")), Err("DUPLICATE_NAME".into()));
}

#[test]
fn changes_to_rights_and_state_are_audited() {
    let mut world = World::with_root_and_ada();
    let request = UpdateUserRequest { rights: Some(ADMIN), ..update("ada", UserState::Suspended) };
    run_update(&mut world, "root", request).unwrap();
    let entries = world.ask("root", &ListAuditRequest::default()).unwrap().entries;
    let fields: Vec<_> =
        entries.iter().map(|it| (&*it.action, &*it.subject, &*it.before, &*it.after, &*it.reason)).collect();
    assert_eq!(
        fields,
        [("account.state", "ada", "active", "suspended", "why"), ("account.rights", "ada", "", "admin", "why"),]
    );
}

#[test]
fn account_is_visible_to_its_owner_and_to_admins_and_staff() {
    let mut world = World::with_root_and_ada();
    let course_id = world.course("cs101");
    world.member(&course_id, "ta", EnrollmentType::Ta);
    world.member(&course_id, "bob", EnrollmentType::Student);
    world.member(&course_id, "eve", EnrollmentType::Student);
    let sees = |by: &str, user: &str| world.ask(by, &GetUserRequest { user: user.into() }).is_ok();
    assert!(sees("bob", "bob") && sees("root", "bob") && sees("ta", "bob"));
    assert!(!sees("eve", "bob") && !sees("ta", "ada") && !sees("bob", "ta") && !sees("bob", "nobody"));
}

#[test]
fn get_user_lists_only_visible_courses() {
    let mut world = World::with_root_and_ada();
    let bob = world.person("bob", AccountRights::default());
    let ta = world.person("ta", AccountRights::default());
    for (slug, staffed) in [("cs101", true), ("hist1", false)] {
        let course_id = world.course(slug);
        world.enroll(&course_id, &bob, EnrollmentType::Student);
        if staffed {
            world.enroll(&course_id, &ta, EnrollmentType::Ta);
        }
    }
    let courses = |by: &str| {
        let answer = world.ask(by, &GetUserRequest { user: "bob".into() }).unwrap();
        answer.enrollments.into_iter().map(|it| it.course_slug).collect::<Vec<_>>()
    };
    assert_eq!(courses("root"), ["cs101", "hist1"]);
    assert_eq!(courses("bob"), ["cs101", "hist1"]);
    assert_eq!(courses("ta"), ["cs101"]);
}

#[test]
fn user_list_is_sorted_filtered_and_paginated() {
    let mut world = World::with_root_and_ada();
    for username in ["carl", "bert", "zoe"] {
        world.person(username, AccountRights::default());
    }
    let list = |contains: &str, page_size, page_token: &str| {
        let request = ListUsersRequest { contains: contains.into(), page_size, page_token: page_token.into() };
        let response = world.ask("root", &request).unwrap();
        let names: Vec<_> = response.users.into_iter().map(|user| user.username).collect();
        (names.join(" "), response.next_page_token)
    };
    assert_eq!(list("", 0, ""), ("ada bert carl root zoe".into(), String::new()));
    let (first, token) = list("", 2, "");
    let (second, token) = list("", 2, &token);
    assert_eq!((&*first, &*second, &*list("", 2, &token).0), ("ada bert", "carl root", "zoe"));
    assert_eq!(list("NAME OF ZO", 0, "").0, "zoe");
}

#[test]
fn admin_changes_username() {
    let mut world = World::with_root_and_ada();
    let rename =
        |user: &str, to: &str| UpdateUserRequest { user: user.into(), username: Some(to.into()), ..Default::default() };
    assert_eq!(run_update(&mut world, "ada", rename("ada", "dan")), Err("WRONG_ROLE".into()));
    assert_eq!(run_update(&mut world, "root", rename("ada", "Root")), Err("DUPLICATE_NAME".into()));
    assert_eq!(run_update(&mut world, "root", rename("ada", "d n")), Err("INVALID_ARGUMENT".into()));
    let dan = run_update(&mut world, "root", rename("ada", "Dan")).unwrap();
    assert_eq!(by_username(&world.store, "dan").unwrap().unwrap().user, Some(dan));
    assert_eq!(by_username(&world.store, "ada").unwrap(), None);
    // The old token still identifies the account.
    assert_eq!(world.query("ada", |view| Ok(view.actor.user()?.username.clone())).unwrap(), "dan");
}
