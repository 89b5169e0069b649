use lectern_proto::v1::{self, AccountRights, CourseState, CreateUserRequest, ListAuditRequest, ThreadVisibility};

use super::*;
use crate::access::enrollment::courses_of;
use crate::fixture::{Class, RunResult, cs101, on};
use crate::testing::World;

/// Creates the course cs101 with an instructor (ines), a TA (tom) and a student (ada). The user bob and the admin root
/// are not enrolled.
fn world() -> World {
    let mut world = World::new();
    world.person("root", AccountRights { admin: true, ..AccountRights::default() });
    world.person("bob", AccountRights::default());
    let course_id = world.course("cs101");
    world.member(&course_id, "ines", EnrollmentType::Instructor);
    world.member(&course_id, "tom", EnrollmentType::Ta);
    world.member(&course_id, "ada", EnrollmentType::Student);
    world
}

fn add(world: &mut World, by: &str, user: &str, kind: EnrollmentType) -> RunResult<Enrollment> {
    Ok(world.send(by, EnrollRequest { user: user.into(), r#type: kind.into(), ..cs101() })?.enrollment.unwrap())
}

fn change(
    world: &mut World,
    by: &str,
    user: &str,
    kind: Option<EnrollmentType>,
    state: Option<EnrollmentState>,
) -> RunResult<Enrollment> {
    let request = UpdateEnrollmentRequest {
        user: user.into(),
        r#type: kind.map(Into::into),
        state: state.map(Into::into),
        reason: "why".into(),
        ..cs101()
    };
    Ok(world.send(by, request)?.enrollment.unwrap())
}

fn student_count(world: &World) -> u32 {
    lookup::course(&world.store, "cs101").unwrap().unwrap().student_count
}

fn listed(world: &World, by: &str) -> RunResult<Vec<Enrollment>> {
    Ok(world.ask(by, &ListEnrollmentsRequest { ..cs101() })?.enrollments)
}

#[test]
fn only_instructors_and_admins_can_enroll() {
    let mut world = world();
    for by in ["tom", "ada"] {
        assert_eq!(add(&mut world, by, "bob", EnrollmentType::Student), Err("WRONG_ROLE".into()));
    }
    assert_eq!(add(&mut world, "bob", "bob", EnrollmentType::Instructor), Err("NOT_FOUND".into()));
    let enrollment = add(&mut world, "ines", "bob", EnrollmentType::Student).unwrap();
    assert_eq!((enrollment.state(), student_count(&world)), (EnrollmentState::Active, 2));
    assert_eq!(add(&mut world, "root", "bob", EnrollmentType::Student), Err("DUPLICATE_NAME".into()));
    assert_eq!(add(&mut world, "ines", "nobody", EnrollmentType::Student), Err("NOT_FOUND".into()));
    assert_eq!(add(&mut world, "ines", "root", EnrollmentType::Observer), Err("INVALID_ARGUMENT".into()));
    assert_eq!(add(&mut world, "ines", "root", EnrollmentType::Unspecified), Err("INVALID_ARGUMENT".into()));
}

#[test]
fn unactivated_user_is_counted_as_invited_student() {
    let mut world = world();
    world.send("root", CreateUserRequest { username: "new".into(), name: "New".into(), ..Default::default() }).unwrap();
    let enrollment = add(&mut world, "ines", "new", EnrollmentType::Student).unwrap();
    assert_eq!((enrollment.state(), enrollment.activated), (EnrollmentState::Invited, false));
    assert_eq!(student_count(&world), 2);
    let active = change(&mut world, "ines", "new", None, Some(EnrollmentState::Active)).unwrap();
    assert_eq!(active.state(), EnrollmentState::Invited, "until the account is activated");
}

#[test]
fn role_and_state_changes_apply_immediately() {
    let mut world = world();
    let after = change(&mut world, "ines", "ada", Some(EnrollmentType::Ta), None).unwrap();
    assert_eq!((after.r#type(), student_count(&world)), (EnrollmentType::Ta, 0));
    change(&mut world, "ines", "ada", Some(EnrollmentType::Instructor), None).unwrap();
    change(&mut world, "ada", "ines", Some(EnrollmentType::Student), None).unwrap();
    assert_eq!(student_count(&world), 1);
    assert_eq!(add(&mut world, "ines", "bob", EnrollmentType::Student), Err("WRONG_ROLE".into()));
    change(&mut world, "ada", "ines", None, Some(EnrollmentState::Inactive)).unwrap();
    assert_eq!(student_count(&world), 0);
    assert_eq!(listed(&world, "ines"), Err("NOT_FOUND".into()));
}

#[test]
fn tas_and_students_cannot_update_enrollments() {
    let mut world = world();
    for by in ["tom", "ada"] {
        let promoted = change(&mut world, by, by, Some(EnrollmentType::Instructor), None);
        assert_eq!(promoted, Err("WRONG_ROLE".into()), "{by}");
    }
}

#[test]
fn last_instructor_cannot_be_removed() {
    let mut world = world();
    for by in ["ines", "root"] {
        for (kind, state) in [(Some(EnrollmentType::Ta), None), (None, Some(EnrollmentState::Deleted))] {
            assert_eq!(change(&mut world, by, "ines", kind, state), Err("WRONG_STATE".into()));
        }
    }
    add(&mut world, "ines", "bob", EnrollmentType::Instructor).unwrap();
    change(&mut world, "ines", "ines", None, Some(EnrollmentState::Deleted)).unwrap();
}

#[test]
fn deleted_enrollment_is_hidden_until_reenrolled() {
    let mut world = world();
    change(&mut world, "ines", "ada", None, Some(EnrollmentState::Deleted)).unwrap();
    assert_eq!(listed(&world, "ines").unwrap().len(), 2);
    assert_eq!(change(&mut world, "ines", "ada", Some(EnrollmentType::Ta), None), Err("NOT_FOUND".into()));
    assert_eq!(change(&mut world, "ines", "bob", None, None), Err("NOT_FOUND".into()));
    add(&mut world, "ines", "ada", EnrollmentType::Student).unwrap();
    assert_eq!(student_count(&world), 1);
}

#[test]
fn changes_are_audited_and_require_an_open_course() {
    let mut world = world();
    change(&mut world, "ines", "ada", Some(EnrollmentType::Ta), Some(EnrollmentState::Inactive)).unwrap();
    change(&mut world, "ines", "ada", Some(EnrollmentType::Ta), None).unwrap();
    let entries = world.ask("ines", &ListAuditRequest { ..cs101() }).unwrap().entries;
    let logged: Vec<_> = entries.iter().map(|it| (&*it.action, &*it.subject, &*it.before, &*it.after)).collect();
    assert_eq!(
        logged,
        [("enrollment.state", "cs101 ada", "active", "inactive"), ("enrollment.role", "cs101 ada", "student", "ta")]
    );
    let complete = lectern_proto::v1::UpdateCourseRequest { state: Some(CourseState::Completed.into()), ..cs101() };
    world.send("ines", complete).unwrap();
    assert_eq!(add(&mut world, "ines", "bob", EnrollmentType::Student), Err("WRONG_STATE".into()));
    assert_eq!(change(&mut world, "ines", "tom", None, None), Err("WRONG_STATE".into()));
}

#[test]
fn enrolling_creates_sections_up_to_limit() {
    let mut world = world();
    let course = lookup::course(&world.store, "cs101").unwrap().unwrap();
    let mut enroll_in = |section: &str| {
        let user_id = world.person(&format!("p{}", world.index), AccountRights::default());
        let request =
            EnrollRequest { user: user_id, r#type: EnrollmentType::Student.into(), section: section.into(), ..cs101() };
        Ok::<_, String>(world.send("ines", request)?.enrollment.unwrap().section_id)
    };
    assert_eq!(enroll_in("").unwrap(), course.default_section_id);
    let first = enroll_in("Lab A").unwrap();
    assert_eq!(enroll_in("Lab A").unwrap(), first);
    for n in 1..limits::SECTIONS_PER_COURSE {
        enroll_in(&format!("Lab {n}")).unwrap();
    }
    assert_eq!(enroll_in("one more"), Err("TOO_MANY".into()));
}

#[test]
fn students_see_only_names_and_roles() {
    let mut world = world();
    add(&mut world, "ines", "bob", EnrollmentType::Student).unwrap();
    change(&mut world, "ines", "bob", None, Some(EnrollmentState::Inactive)).unwrap();
    let seen = listed(&world, "ada").unwrap();
    assert_eq!(seen.len(), 3);
    for enrollment in seen {
        let bare = Enrollment {
            person: enrollment.person.clone(),
            r#type: enrollment.r#type,
            state: EnrollmentState::Active.into(),
            ..Enrollment::default()
        };
        assert_eq!(enrollment, bare);
    }
    let staff = listed(&world, "tom").unwrap();
    assert_eq!(staff.len(), 4);
    assert!(staff.iter().all(|it| it.activated && it.email.contains('@') && it.sis_user_id.starts_with("sis-")));
}

#[test]
fn page_token_does_not_leak_other_course() {
    let mut world = world();
    let other = world.course("hist1");
    world.member(&other, "eve", EnrollmentType::Student);
    for token in [crate::to_hex(b""), crate::to_hex(b"0"), crate::to_hex(other.as_bytes()), "zz".into()] {
        let answer = world.ask("ines", &ListEnrollmentsRequest { page_token: token, ..cs101() });
        assert!(answer.is_err() || answer.is_ok_and(|it| it.enrollments.len() == 3));
    }
    let tas = ListEnrollmentsRequest { r#type: EnrollmentType::Ta.into(), ..cs101() };
    assert_eq!(world.ask("ines", &tas).unwrap().enrollments.len(), 1);
}

#[test]
fn only_instructors_list_removed_people() {
    let mut world = world();
    add(&mut world, "ines", "bob", EnrollmentType::Student).unwrap();
    change(&mut world, "ines", "bob", None, Some(EnrollmentState::Deleted)).unwrap();
    let request = ListEnrollmentsRequest { removed: true, ..cs101() };

    let removed = world.ask("ines", &request).unwrap().enrollments;
    assert_eq!(removed.into_iter().map(|it| it.person.unwrap().username).collect::<Vec<_>>(), ["bob"]);
    for by in ["tom", "ada"] {
        assert_eq!(world.ask(by, &request).unwrap_err(), "WRONG_ROLE");
    }
}

#[test]
fn filters_members_by_partial_name() {
    let world = world();
    let found = |by: &str, contains: &str| {
        let answer = world.ask(by, &ListEnrollmentsRequest { contains: contains.into(), ..cs101() }).unwrap();
        answer.enrollments.into_iter().map(|it| it.person.unwrap().username).collect::<Vec<_>>()
    };
    assert_eq!(found("ines", "TOM"), ["tom"]);
    assert_eq!(found("ada", "name of i"), ["ines"]);
    assert_eq!(found("ada", "bob"), [""; 0], "non-members are not found");
}

#[test]
fn former_student_reads_only_own_work() {
    let mut class = Class::with_hw1();
    class.submission("hw1", "ada", 1, false);
    let ask = |class: &mut Class, who: &str| {
        class.by(who).create_thread(&format!("{who} asks"), "Why?", ThreadVisibility::Course).map(drop)
    };
    for who in ["ada", "bob"] {
        ask(&mut class, who).unwrap();
    }
    change(&mut class.world, "ines", "ada", None, Some(EnrollmentState::Deleted)).unwrap();

    let left = v1::ListCoursesRequest { left: true, ..Default::default() };
    let left = |who: &str| class.ask(who, &left).unwrap().courses;
    assert_eq!((&*left("ada")[0].slug, left("bob")), ("cs101", vec![]));
    assert_eq!(class.view_of("ada").attempts("hw1").unwrap().attempts.len(), 1);
    let questions = class.view_of("ada").threads().unwrap();
    assert_eq!(questions.iter().map(|thread| &*thread.title).collect::<Vec<_>>(), ["ada asks"]);

    let read = class.ask("ada", &v1::GetAssignmentRequest { ..on("hw1") });
    assert_eq!(read.unwrap_err(), "NOT_FOUND");
    assert_eq!(listed(&class.world, "ada"), Err("NOT_FOUND".into()));
    assert_eq!(ask(&mut class, "ada"), Err("NOT_FOUND".into()));
}

#[test]
fn lookup_with_a_limit_returns_newest_courses() {
    let mut world = World::new();
    let ada = world.person("ada", AccountRights::default());
    let enrolled = |slug: &str, world: &mut World| {
        let course_id = world.course(slug);
        world.enroll(&course_id, &ada, EnrollmentType::Student);
        course_id
    };
    let courses = ["c1", "c2", "c3", "c4"].map(|slug| enrolled(slug, &mut world));
    assert_eq!(courses_of(&world.store, UserId::new(&ada), 2).unwrap(), courses[2..]);
    assert_eq!(courses_of(&world.store, UserId::new(&ada), 9).unwrap(), courses);
}
