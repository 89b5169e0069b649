use lectern_proto::internal::v1::{SetAdminCode, SetCodes, TouchToken as Touch, UserCode};
use lectern_proto::v1::{AccountRights, IssueAdminCodeRequest};

use super::*;
use crate::access::enrollment;
use crate::fixture::{ADMIN, DAY_MS, RunResult, sample};
use crate::testing::{World, token};

fn issue(world: &mut World, by: &str, username: &str, version: u64, token_id: Vec<u8>) -> RunResult<SignInResponse> {
    let request = IssueToken {
        user_id: world.user_id(username).into(),
        password_version: version,
        new_token_id: token_id,
        name: "laptop".into(),
        lifetime_ms: DAY_MS,
    };
    world.send(by, request)
}

fn set_code(world: &mut World, username: &str, code_hash: Vec<u8>) {
    let codes = vec![UserCode { user_id: world.user_id(username).into(), code_hash }];
    world.send("root", SetCodes { codes, course: String::new(), lifetime_ms: DAY_MS, only_missing: false }).unwrap();
}

fn activate(world: &mut World, username: &str, code_hash: Vec<u8>, token_id: Vec<u8>) -> RunResult<SignInResponse> {
    let request = ActivateAccount {
        user_id: world.user_id(username).into(),
        code_hash,
        password_hash: "$argon2id$new".into(),
        new_token_id: token_id,
        token_name: "laptop".into(),
        token_lifetime_ms: DAY_MS,
    };
    world.send("", request)
}

fn own_tokens(world: &World, username: &str) -> Vec<Token> {
    world.ask(username, &ListTokensRequest::default()).unwrap().tokens
}

#[test]
fn sign_in_response_omits_token_secret() {
    let mut world = World::with_root_and_ada();
    let response = issue(&mut world, "", "ada", 1, vec![1; 32]).unwrap();
    assert_eq!((response.token.as_str(), response.token_id), ("", to_hex([1; 32])));
    assert_eq!(response.expires_at_ms, world.now_ms + DAY_MS);
    assert!(Actor::by_token(&world.store, &[1; 32], world.now_ms).is_ok());
    assert!(Actor::by_token(&world.store, &[1; 32], world.now_ms + DAY_MS).is_err());
}

#[test]
fn rejects_stale_password_or_suspended_account() {
    let mut world = World::with_root_and_ada();
    assert_eq!(issue(&mut world, "", "ada", 2, vec![1; 32]), Err("BAD_CREDENTIALS".into()));
    world.suspend("ada");
    assert_eq!(issue(&mut world, "", "ada", 1, vec![1; 32]), Err("ACCOUNT_INACTIVE".into()));
}

/// Suspending the admin again invalidates the code.
#[test]
fn code_from_operator_reactivates_suspended_admin() {
    let mut world = World::with_root_and_ada();
    world.person("boss", ADMIN);
    world.suspend("boss");
    let issue_admin_code = |world: &mut World| {
        let request = Some(IssueAdminCodeRequest { username: "boss".into(), create: false });
        let code = SetAdminCode { operator: "grace".into(), request, code_hash: vec![8; 32], lifetime_ms: DAY_MS };
        world.send("", code).unwrap();
    };
    issue_admin_code(&mut world);
    assert_eq!(
        issue(&mut world, "", "boss", 1, vec![1; 32]),
        Err("ACCOUNT_INACTIVE".into()),
        "the old password can't be used to sign in"
    );
    world.suspend("boss");
    assert_eq!(activate(&mut world, "boss", vec![8; 32], vec![1; 32]), Err("BAD_CREDENTIALS".into()));
    issue_admin_code(&mut world);
    activate(&mut world, "boss", vec![8; 32], vec![1; 32]).unwrap();
    assert_eq!(world.user_record("boss").user.unwrap().state(), UserState::Active);
}

/// The user id in the request is ignored.
#[test]
fn named_token_belongs_to_caller() {
    let mut world = World::with_root_and_ada();
    let response = issue(&mut world, "ada", "root", 0, vec![1; 32]).unwrap();
    assert_eq!(response.user.unwrap().username, "ada");
    assert_eq!(issue(&mut world, "", "ada", 0, vec![2; 32]), Err("NOT_SIGNED_IN".into()));
    assert_eq!(
        issue(&mut world, "ada", "ada", 0, vec![1; 32]),
        Err("INVALID_ARGUMENT".into()),
        "a token hash can't be reused"
    );
}

/// Named tokens are never evicted.
#[test]
fn sign_in_evicts_least_recently_used_token() {
    let mut world = World::with_root_and_ada();
    issue(&mut world, "ada", "ada", 0, vec![200; 32]).unwrap();
    for n in 1..u8::try_from(limits::TOKENS_PER_USER / 2).unwrap() {
        world.now_ms += 1;
        issue(&mut world, "", "ada", 1, vec![n; 32]).unwrap();
    }
    world.now_ms += 1;
    world.send("ada", Touch {}).unwrap();
    issue(&mut world, "", "ada", 1, vec![100; 32]).unwrap();
    let valid = |token_id: &[u8]| Actor::by_token(&world.store, token_id, world.now_ms).is_ok();
    assert!(!valid(&[1; 32]) && valid(&[2; 32]) && valid(&[100; 32]) && valid(&[200; 32]) && valid(&token("ada")));
}

#[test]
fn rejects_named_tokens_over_limit() {
    let mut world = World::with_root_and_ada();
    for n in 0..u8::try_from(limits::TOKENS_PER_USER / 2).unwrap() {
        issue(&mut world, "ada", "ada", 0, vec![n; 32]).unwrap();
    }
    assert_eq!(issue(&mut world, "ada", "ada", 0, vec![100; 32]), Err("TOO_MANY".into()));
    world.now_ms += DAY_MS;
    issue(&mut world, "ada", "ada", 0, vec![100; 32]).unwrap();
    assert_eq!(own_tokens(&world, "ada").len(), 2);
    assert_eq!(world.store.len(Table::TokensByUser), 3, "ada's two and root's one");
}

#[test]
fn activation_consumes_code_and_activates_enrollments() {
    let mut world = World::with_root_and_ada();
    let course_id = world.course("cs101");
    world.send("root", sample::user("bob", "Bob")).unwrap();
    world.send("root", sample::student("bob")).unwrap();
    set_code(&mut world, "bob", vec![9; 32]);
    assert_eq!(activate(&mut world, "bob", vec![8; 32], vec![1; 32]), Err("BAD_CREDENTIALS".into()));
    let response = activate(&mut world, "bob", vec![9; 32], vec![1; 32]).unwrap();
    assert_eq!(response.user.unwrap().state(), UserState::Active);
    let bob = world.user_record("bob");
    assert!(bob.ever_activated && bob.password_version == 1 && bob.password_hash == "$argon2id$new");
    let enrollment = enrollment::find(&world.store, CourseId::new(&course_id), &world.user_id("bob")).unwrap().unwrap();
    assert_eq!(enrollment.state(), lectern_proto::v1::EnrollmentState::Active);
    assert_eq!(lookup::course(&world.store, "cs101").unwrap().unwrap().student_count, 1);
    assert_eq!(activate(&mut world, "bob", vec![9; 32], vec![2; 32]), Err("BAD_CREDENTIALS".into()), "used already");
    assert_eq!(
        activate(&mut world, "bob", Vec::new(), vec![2; 32]),
        Err("BAD_CREDENTIALS".into()),
        "bob has no pending code"
    );
}

#[test]
fn rejects_expired_code() {
    let mut world = World::with_root_and_ada();
    set_code(&mut world, "ada", vec![9; 32]);
    world.now_ms += DAY_MS;
    assert_eq!(activate(&mut world, "ada", vec![9; 32], vec![1; 32]), Err("BAD_CREDENTIALS".into()));
}

/// The old password keeps working until the reset code is used.
#[test]
fn using_reset_code_revokes_all_tokens() {
    let mut world = World::with_root_and_ada();
    set_code(&mut world, "ada", vec![9; 32]);
    issue(&mut world, "", "ada", 1, vec![1; 32]).unwrap();
    activate(&mut world, "ada", vec![9; 32], vec![2; 32]).unwrap();
    let valid = |token_id: &[u8]| Actor::by_token(&world.store, token_id, world.now_ms).is_ok();
    assert!(!valid(&token("ada")) && !valid(&[1; 32]) && valid(&[2; 32]));
    assert_eq!(world.user_record("ada").password_version, 2);
}

#[test]
fn password_reset_leaves_invitations_pending() {
    let mut world = World::with_root_and_ada();
    let course_id = world.course("cs101");
    let invite = lectern_proto::v1::EnrollRequest { invite: true, ..sample::student("ada") };
    world.send("root", invite).unwrap();
    set_code(&mut world, "ada", vec![9; 32]);
    activate(&mut world, "ada", vec![9; 32], vec![1; 32]).unwrap();
    let enrollment = enrollment::find(&world.store, CourseId::new(&course_id), &world.user_id("ada")).unwrap().unwrap();
    assert_eq!(enrollment.state(), lectern_proto::v1::EnrollmentState::Invited);
}

#[test]
fn password_change_revokes_other_tokens() {
    let mut world = World::with_root_and_ada();
    issue(&mut world, "", "ada", 1, vec![1; 32]).unwrap();
    let set = |version| SetPassword { old_password_version: version, password_hash: "$new".into() };
    world.send("ada", set(1)).unwrap();
    let tokens = own_tokens(&world, "ada");
    assert_eq!(tokens.len(), 1);
    assert!(tokens[0].current);
    assert_eq!(world.send("ada", set(1)), Err("BAD_CREDENTIALS".into()));
    assert_eq!(world.send("", set(2)), Err("NOT_SIGNED_IN".into()));
}

#[test]
fn only_owner_or_admin_can_revoke_token() {
    let mut world = World::with_root_and_ada();
    world.person("eve", AccountRights::default());
    let revoke = |who: &str| RevokeTokenRequest { token_id: to_hex(token(who)) };
    assert_eq!(world.send("eve", revoke("ada")), Err("NOT_FOUND".into()));
    world.send("root", revoke("ada")).unwrap();
    assert_eq!(world.send("ada", SignOutRequest {}), Err("NOT_SIGNED_IN".into()));
    world.send("eve", revoke("eve")).unwrap();
    let nonsense = RevokeTokenRequest { token_id: "xyz".into() };
    assert_eq!(world.send("root", nonsense), Err("NOT_FOUND".into()));
    world.send("root", SignOutRequest {}).unwrap();
    assert_eq!(world.store.len(Table::Tokens), 0);
}

#[test]
fn who_am_i_returns_user_and_time() {
    let mut world = World::with_root_and_ada();
    world.now_ms += 5;
    world.send("ada", Touch {}).unwrap();
    let me = world.ask("ada", &WhoAmIRequest {}).unwrap();
    assert_eq!((me.user.unwrap().username.as_str(), me.now_ms), ("ada", world.now_ms));
    assert_eq!(own_tokens(&world, "ada")[0].last_used_at_ms, Some(world.now_ms));
}

#[test]
fn token_is_deleted_on_expiry() {
    let mut world = World::with_root_and_ada();
    issue(&mut world, "ada", "ada", 0, vec![7; HASH_BYTES]).unwrap();
    let before = world.store.len(Table::Tokens);
    world.now_ms += DAY_MS - 1;
    world.send("", lectern_proto::internal::v1::Advance::default()).unwrap();
    assert_eq!(world.store.len(Table::Tokens), before);
    world.now_ms += 1;
    world.send("", lectern_proto::internal::v1::Advance::default()).unwrap();
    assert_eq!(world.store.len(Table::Tokens), before - 1);
    assert_eq!(world.store.len(Table::Schedule), 0);
}
