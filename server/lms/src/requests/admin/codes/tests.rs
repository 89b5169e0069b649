use lectern_proto::internal::v1::UserCode;
use lectern_proto::v1::{
    CreateUserRequest, EnrollRequest, EnrollmentType, ImportRosterRequest, ListAuditRequest, PersonRef,
    UpdateEnrollmentRequest, UpdateUserRequest,
};

use super::*;
use crate::fixture::{ADMIN, DAY_MS, RunResult, cs101, sample};
use crate::testing::World;

/// Creates an admin (root) and the course cs101, with an instructor (ines), an active student (ada) and a student
/// invited by the roster (bob).
fn world() -> World {
    let mut world = World::new();
    world.person("root", ADMIN);
    let course_id = world.course("cs101");
    world.member(&course_id, "ines", EnrollmentType::Instructor);
    world.member(&course_id, "ada", EnrollmentType::Student);
    let roster = ImportRosterRequest {
        users_csv: "user_id,login_id,full_name\nsis-bob,bob,Bob\n".into(),
        enrollments_csv: "user_id,role\nsis-bob,student\n".into(),
        ..cs101()
    };
    world.send("ines", roster).unwrap();
    world
}

fn invite(world: &mut World, username: &str, rights: AccountRights) {
    let sis_user_id = format!("sis-{username}");
    let request = CreateUserRequest { sis_user_id, rights: Some(rights), ..sample::user(username, username) };
    world.send("root", request).unwrap();
}

fn enroll(world: &mut World, course: &str, user: &str, kind: EnrollmentType) {
    let request = EnrollRequest { course: course.into(), user: user.into(), r#type: kind.into(), ..Default::default() };
    world.send("root", request).unwrap();
}

fn issue(world: &mut World, by: &str, course: &str, usernames: &[&str]) -> RunResult<IssueCodesResponse> {
    world.send(by, codes(course, usernames, 9))
}

fn codes(course: &str, usernames: &[&str], hash: u8) -> SetCodes {
    let code = |username: &&str| UserCode { user_id: (*username).into(), code_hash: vec![hash; 32] };
    let codes = usernames.iter().map(code).collect();
    SetCodes { codes, course: course.into(), lifetime_ms: DAY_MS, only_missing: false }
}

#[test]
fn instructor_issues_code_to_invited_member() {
    let mut world = world();
    let response = issue(&mut world, "ines", "cs101", &["bob"]).unwrap();
    let issued = &response.codes[0];
    assert_eq!((issued.sis_user_id.as_str(), issued.code.as_str()), ("sis-bob", ""));
    assert_eq!(issued.expires_at_ms, world.now_ms + DAY_MS);
    assert_eq!(account::existing(&world.store, "bob").unwrap().code_hash, [9; 32]);
}

/// If one user in the request is refused, no codes are stored.
#[test]
fn instructor_cannot_reset_active_users_or_outsiders() {
    let mut world = world();
    invite(&mut world, "stranger", AccountRights::default());
    for users in [["bob", "ada"], ["bob", "stranger"], ["bob", "ines"]] {
        assert_eq!(issue(&mut world, "ines", "cs101", &users), Err("WRONG_ROLE".into()), "{users:?}");
    }
    assert_eq!(account::existing(&world.store, "bob").unwrap().code_hash, Vec::<u8>::new());
    assert_eq!(issue(&mut world, "ines", "", &["bob"]), Err("WRONG_ROLE".into()));
    assert_eq!(issue(&mut world, "ada", "cs101", &["bob"]), Err("WRONG_ROLE".into()));
    assert_eq!(issue(&mut world, "ines", "nowhere", &["bob"]), Err("NOT_FOUND".into()));
}

/// An instructor must not gain more rights by enrolling someone and issuing a code for them.
#[test]
fn instructor_cannot_reset_privileged_account() {
    let mut world = world();
    world.course("hist1");
    invite(&mut world, "boss", ADMIN);
    invite(&mut world, "prof", AccountRights::default());
    enroll(&mut world, "cs101", "boss", EnrollmentType::Student);
    enroll(&mut world, "cs101", "prof", EnrollmentType::Student);
    enroll(&mut world, "hist1", "prof", EnrollmentType::Instructor);
    for user in ["boss", "prof"] {
        assert_eq!(issue(&mut world, "ines", "cs101", &[user]), Err("WRONG_ROLE".into()), "{user}");
    }
}

/// If the instructor could issue a code, they could use it to read the student's grades in the completed course.
#[test]
fn instructor_cannot_reset_student_of_other_completed_course() {
    let mut world = world();
    world.course("hist1");
    enroll(&mut world, "hist1", "bob", EnrollmentType::Student);
    let (user, state) = ("bob".into(), Some(EnrollmentState::Completed.into()));
    let complete = UpdateEnrollmentRequest { course: "hist1".into(), user, state, ..Default::default() };
    world.send("root", complete).unwrap();
    assert_eq!(issue(&mut world, "ines", "cs101", &["bob"]), Err("WRONG_ROLE".into()));
}

/// A one-time code would let the instructor take over the account.
#[test]
fn instructor_cannot_reset_user_invited_by_admin() {
    let mut world = world();
    world.course("hist1");
    invite(&mut world, "carl", AccountRights::default());
    enroll(&mut world, "hist1", "ines", EnrollmentType::Instructor);
    enroll(&mut world, "hist1", "carl", EnrollmentType::Student);
    assert_eq!(issue(&mut world, "ines", "hist1", &["carl"]), Err("WRONG_ROLE".into()));
    let everyone = IssueCodesRequest { course: "hist1".into(), ..Default::default() };
    let ask = |by: &str| world.query(by, |view| people_for_codes(view, &everyone)).map(|(people, _)| people.len());
    assert_eq!((ask("ines"), ask("root")), (Err("WRONG_ROLE".into()), Ok(1)));
}

#[test]
fn admin_issues_codes_unless_user_is_suspended() {
    let mut world = world();
    assert_eq!(issue(&mut world, "root", "", &["ada", "bob"]).unwrap().codes.len(), 2);
    assert_eq!(issue(&mut world, "root", "", &["nobody"]), Err("NOT_FOUND".into()));
    world.suspend("ada");
    assert_eq!(issue(&mut world, "root", "", &["ada"]), Err("ACCOUNT_INACTIVE".into()));
}

fn set_by_operator(world: &mut World, username: &str, create: bool) -> RunResult<IssuedCode> {
    let request = Some(IssueAdminCodeRequest { username: username.into(), create });
    let body = SetAdminCode { operator: "grace".into(), request, code_hash: vec![8; 32], lifetime_ms: DAY_MS };
    Ok(world.send("", body)?.code.unwrap_or_default())
}

/// The audit log records the operator's name.
#[test]
fn operator_issues_codes_only_for_admins() {
    let mut world = world();
    let issued = set_by_operator(&mut world, "Root", false).unwrap();
    assert_eq!((issued.code.as_str(), issued.expires_at_ms), ("", world.now_ms + DAY_MS));
    let root = account::existing(&world.store, "root").unwrap();
    assert_eq!(root.code_hash, [8; 32]);
    let owner = Audience::User(root.user.unwrap().user_id);
    assert!(world.events.iter().any(|event| event.audience == owner), "the account's owner is notified");
    for (username, create) in [("ines", false), ("ines", true), ("eve", false)] {
        assert_eq!(set_by_operator(&mut world, username, create), Err("NOT_FOUND".into()), "{username}");
    }
    set_by_operator(&mut world, "eve", true).unwrap();
    let eve = account::existing(&world.store, "eve").unwrap().user.unwrap();
    assert_eq!((eve.state(), eve.rights), (UserState::Invited, Some(ADMIN)));

    let audit_log = world.ask("root", &ListAuditRequest::default()).unwrap().entries;
    let is_by_grace = |actor: &PersonRef| actor.username == "operator grace";
    let by_grace = audit_log.iter().filter(|entry| entry.actor.as_ref().is_some_and(is_by_grace));
    let logged: Vec<_> = by_grace.map(|entry| (&*entry.action, &*entry.subject)).collect();
    assert_eq!(logged, [("account.code", "eve"), ("account.create", "eve"), ("account.reset-code", "root")]);
}

#[test]
fn lists_users_who_need_codes() {
    let world = world();
    let ask = |by: &str, course: &str, users: &[&str]| {
        let users = users.iter().map(|&user| user.to_owned()).collect();
        let request = IssueCodesRequest { users, course: course.into(), renew: false };
        world.query(by, |view| people_for_codes(view, &request)).map(|(user_ids, _)| user_ids)
    };
    let bob = account::existing(&world.store, "bob").unwrap().user.unwrap().user_id;
    assert_eq!(ask("ines", "cs101", &[]), Ok(vec![bob.clone()]));
    assert_eq!(ask("root", "cs101", &[]), Ok(vec![bob.clone()]));
    assert_eq!(ask("ines", "cs101", &["bob"]), Ok(vec![bob]));
    assert_eq!(ask("ines", "cs101", &["ada"]), Err("WRONG_ROLE".into()));
    assert_eq!(ask("root", "", &[]), Err("INVALID_ARGUMENT".into()));
}

#[test]
fn counts_the_codes_that_only_an_admin_can_issue() {
    let mut world = world();
    invite(&mut world, "eve", AccountRights::default());
    enroll(&mut world, "cs101", "eve", EnrollmentType::Student);
    assert_eq!(
        (code_counts(&world, "ines", false), code_counts(&world, "root", false)),
        (Ok((1, 1, 0)), Ok((2, 0, 0)))
    );
}

/// Returns three counts of cs101's members: those who would get a code, those whose code only an administrator can
/// issue, and those who keep their current code.
fn code_counts(world: &World, by: &str, renew: bool) -> RunResult<(usize, u32, u32)> {
    let request = IssueCodesRequest { renew, ..cs101() };
    let (user_ids, others) = world.query(by, |view| people_for_codes(view, &request))?;
    Ok((user_ids.len(), others.left_out, others.kept))
}

#[test]
fn valid_code_is_renewed_only_on_request() {
    let mut world = world();
    assert_eq!(code_counts(&world, "ines", false), Ok((1, 0, 0)));
    issue(&mut world, "ines", "cs101", &["bob"]).unwrap();
    assert_eq!((code_counts(&world, "ines", false), code_counts(&world, "ines", true)), (Ok((0, 0, 1)), Ok((1, 0, 0))));
    world.now_ms += DAY_MS;
    assert_eq!(code_counts(&world, "ines", false), Ok((1, 0, 0)), "the code has expired");
}

#[test]
fn first_code_is_kept_when_two_are_issued_concurrently() {
    let mut world = world();
    let mut issue_missing = |hash: u8| {
        let missing = SetCodes { only_missing: true, ..codes("cs101", &["bob"], hash) };
        let response = world.send("ines", missing).unwrap();
        let bob = account::existing(&world.store, "bob").unwrap();
        (response.codes.len(), response.kept, bob.code_hash[0])
    };
    assert_eq!((issue_missing(1), issue_missing(2)), ((1, 0, 1), (0, 1, 1)));
}

#[test]
fn changing_account_rights_revokes_code() {
    let mut world = world();
    issue(&mut world, "ines", "cs101", &["bob"]).unwrap();
    let rename = UpdateUserRequest { user: "bob".into(), name: Some("Bob".into()), ..Default::default() };
    world.send("root", rename).unwrap();
    assert_eq!(account::existing(&world.store, "bob").unwrap().code_hash, [9; 32]);
    let promote = UpdateUserRequest { user: "bob".into(), rights: Some(ADMIN), ..Default::default() };
    world.send("root", promote).unwrap();
    let record = account::existing(&world.store, "bob").unwrap();
    assert!(record.code_hash.is_empty(), "the code must not give ines admin access");
}
