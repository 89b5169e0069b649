use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::AccountRights;

use super::*;
use crate::fixture::{Class, HOUR_MS};

type Result<T, E = String> = std::result::Result<T, E>;

fn hash(code: u8) -> Vec<u8> {
    vec![code; HASH_BYTES]
}

/// Creates a join code for section A that is valid for an hour.
fn create_code(class: &mut Class, who: &str, code: u8, max_uses: u32) -> Result<v1::JoinCode> {
    let request = v1::CreateJoinCodeRequest {
        course: "cs101".into(),
        section: "A".into(),
        label: "first lecture".into(),
        expires_at_ms: class.world.now_ms + HOUR_MS,
        max_uses,
    };
    let body = Body::SetJoinCode(SetJoinCode { request: Some(request), code_hash: hash(code) });
    let response: v1::CreateJoinCodeResponse = class.world.run(who, body)?;
    Ok(response.join_code.unwrap())
}

fn join(class: &mut Class, who: &str, code: u8) -> Result<v1::JoinCourseResponse> {
    class.world.run(who, Body::JoinByCode(JoinByCode { code_hash: hash(code) }))
}

fn enrollment(class: &Class, who: &str) -> Option<EnrollmentRecord> {
    let user_id = class.world.query(who, |view| Ok(view.actor.user_id().to_owned())).unwrap();
    enrollment::find(&class.world.store, class.course_id(), &user_id).unwrap()
}

fn set_state(class: &mut Class, who: &str, state: EnrollmentState) {
    let request = v1::UpdateEnrollmentRequest {
        course: "cs101".into(),
        user: who.into(),
        state: Some(state.into()),
        ..Default::default()
    };
    class.world.run::<v1::UpdateEnrollmentResponse>("ines", Body::UpdateEnrollment(request)).unwrap();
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
    let list = v1::ListJoinCodesRequest { course: "cs101".into(), ..Default::default() };
    let listed = class.world.query("ines", |view| list_join_codes(view, &list)).unwrap().join_codes;
    assert_eq!(listed[0].uses, 1, "repeated and rejected joins don't count as uses");
    assert_eq!(class.world.query("tom", |view| list_join_codes(view, &list)).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn section_of_invitation_wins_over_section_of_code() {
    let mut class = Class::new();
    class.world.person("new", AccountRights::default());
    create_code(&mut class, "ines", 1, 0).unwrap();
    for (user, invited_to, expected_section) in [("eve", "B", "B"), ("new", "", "A")] {
        let request = v1::EnrollRequest {
            course: "cs101".into(),
            user: user.into(),
            r#type: EnrollmentType::Student.into(),
            section: invited_to.into(),
            invite: true,
            ..Default::default()
        };
        class.world.run::<v1::EnrollResponse>("ines", Body::Enroll(request)).unwrap();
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
    let revoke = v1::RevokeJoinCodeRequest { course: "cs101".into(), number: 2 };
    for _ in 0..2 {
        class.world.run::<v1::RevokeJoinCodeResponse>("ines", Body::RevokeJoinCode(revoke.clone())).unwrap();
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
        set_state(&mut class, "bob", EnrollmentState::Active);
        set_state(&mut class, "bob", state);
        assert_eq!(join(&mut class, "bob", 1).unwrap_err(), "WRONG_STATE", "{state:?}");
        if state == EnrollmentState::Deleted {
            let request = v1::EnrollRequest {
                course: "cs101".into(),
                user: "bob".into(),
                r#type: EnrollmentType::Student.into(),
                ..Default::default()
            };
            class.world.run::<v1::EnrollResponse>("ines", Body::Enroll(request)).unwrap();
        }
    }
}
