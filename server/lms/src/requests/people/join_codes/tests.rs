use lectern_proto::v1::AccountRights;

use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, sample};

fn hash(code: u8) -> Vec<u8> {
    vec![code; HASH_BYTES]
}

/// Creates a join code for section A that is valid for an hour.
fn create_code(class: &mut Class, who: &str, code: u8, max_uses: u32) -> RunResult<v1::JoinCode> {
    let request = v1::CreateJoinCodeRequest {
        section: "A".into(),
        label: "first lecture".into(),
        expires_at_ms: class.world.now_ms + HOUR_MS,
        max_uses,
        ..cs101()
    };
    Ok(class.send(who, SetJoinCode { request: Some(request), code_hash: hash(code) })?.join_code.unwrap())
}

fn join(class: &mut Class, who: &str, code: u8) -> RunResult<v1::JoinCourseResponse> {
    class.send(who, JoinByCode { code_hash: hash(code) })
}

fn enrollment(class: &Class, who: &str) -> Option<EnrollmentRecord> {
    let user_id = class.world.user_id(who);
    enrollment::find(&class.world.store, class.course_id(), &user_id).unwrap()
}

#[test]
fn code_enrolls_student_in_its_section() {
    let mut class = Class::new();
    assert_eq!(create_code(&mut class, "tom", 1, 0).unwrap_err(), "WRONG_ROLE");
    let code = create_code(&mut class, "ines", 1, 0).unwrap();
    assert_eq!((code.number, &*code.section, code.works), (1, "A", true));
    let joined = join(&mut class, "eve", 1).unwrap();
    assert_eq!((&*joined.course_slug, &*joined.section), ("cs101", "A"));
    let eve = enrollment(&class, "eve").unwrap();
    assert_eq!((eve.r#type(), eve.state()), (EnrollmentType::Student, EnrollmentState::Active));
    assert_eq!(join(&mut class, "eve", 1).unwrap(), joined, "joining is idempotent");
    assert_eq!(join(&mut class, "ada", 1).unwrap_err(), "DUPLICATE_NAME", "she is in another section");
    assert_eq!(join(&mut class, "tom", 1).unwrap_err(), "DUPLICATE_NAME", "a TA can't join as a student");
    assert_eq!(enrollment(&class, "tom").unwrap().r#type(), EnrollmentType::Ta);
    let list = v1::ListJoinCodesRequest { ..cs101() };
    let listed = class.ask("ines", &list).unwrap().join_codes;
    assert_eq!(listed[0].uses, 1, "repeated and rejected joins don't count as uses");
    assert_eq!(class.ask("tom", &list).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn section_of_invitation_wins_over_section_of_code() {
    let mut class = Class::new();
    class.world.person("new", AccountRights::default());
    create_code(&mut class, "ines", 1, 0).unwrap();
    for (user, invited_to, expected_section) in [("eve", "B", "B"), ("new", "", "A")] {
        let request = v1::EnrollRequest { section: invited_to.into(), invite: true, ..sample::student(user) };
        class.send("ines", request).unwrap();
        let joined = join(&mut class, user, 1).unwrap();
        assert_eq!(joined.section, expected_section);
        assert_eq!(join(&mut class, user, 1).unwrap(), joined, "joining is idempotent");
    }
}

#[test]
fn unusable_codes_get_the_same_refusal() {
    let mut class = Class::new();
    for number in 0..4 {
        class.world.person(&format!("new{number}"), AccountRights::default());
    }
    assert_eq!(join(&mut class, "new0", 1).unwrap_err(), "BAD_CREDENTIALS", "the join code doesn't exist");
    create_code(&mut class, "ines", 1, 1).unwrap();
    join(&mut class, "new0", 1).unwrap();
    assert_eq!(join(&mut class, "new1", 1).unwrap_err(), "BAD_CREDENTIALS", "used up");
    create_code(&mut class, "ines", 2, 0).unwrap();
    join(&mut class, "new1", 2).unwrap();
    let revoke = v1::RevokeJoinCodeRequest { number: 2, ..cs101() };
    for _ in 0..2 {
        class.send("ines", revoke.clone()).unwrap();
    }
    assert_eq!(join(&mut class, "new2", 2).unwrap_err(), "BAD_CREDENTIALS", "revoked");
    create_code(&mut class, "ines", 3, 0).unwrap();
    class.world.now_ms += HOUR_MS;
    assert_eq!(join(&mut class, "new2", 3).unwrap_err(), "BAD_CREDENTIALS", "expired");
    create_code(&mut class, "ines", 4, 0).unwrap();
    class.set_course_state(CourseState::Completed);
    assert_eq!(join(&mut class, "new3", 4).unwrap_err(), "BAD_CREDENTIALS", "a completed course can't be joined");
}

#[test]
fn removed_student_cannot_rejoin_by_code() {
    let mut class = Class::new();
    create_code(&mut class, "ines", 1, 0).unwrap();
    for state in [EnrollmentState::Deleted, EnrollmentState::Inactive, EnrollmentState::Completed] {
        class.by("ines").set_enrollment_state("bob", EnrollmentState::Active).unwrap();
        class.by("ines").set_enrollment_state("bob", state).unwrap();
        assert_eq!(join(&mut class, "bob", 1).unwrap_err(), "WRONG_STATE", "{state:?}");
        if state == EnrollmentState::Deleted {
            class.by("ines").enroll("bob", EnrollmentType::Student).unwrap();
        }
    }
}
