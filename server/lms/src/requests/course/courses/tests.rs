use super::*;
use crate::fixture::{Class, RunResult, cs101};
use crate::store::keys::ID_BYTES;
use crate::testing::World;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{AccountRights, EnrollmentState, UpdateEnrollmentRequest};

/// Creates three accounts: an admin (root), a course creator (ines) and a user without rights (ada).
fn world() -> World {
    let mut world = World::new();
    world.person("root", AccountRights { admin: true, ..AccountRights::default() });
    world.person("ines", AccountRights { course_creator: true, ..AccountRights::default() });
    world.person("ada", AccountRights::default());
    world
}

fn create_request(slug: &str) -> CreateCourseRequest {
    CreateCourseRequest { slug: slug.into(), title: "Computing".into(), ..Default::default() }
}

fn create_as(world: &mut World, by: &str, request: CreateCourseRequest) -> RunResult<Course> {
    Ok(world.send(by, request)?.course.unwrap())
}

fn update_as(world: &mut World, by: &str, request: UpdateCourseRequest) -> RunResult<Course> {
    Ok(world.send(by, request)?.course.unwrap())
}

fn move_to(world: &mut World, by: &str, state: CourseState) -> RunResult<CourseState> {
    update_as(world, by, UpdateCourseRequest { state: Some(state.into()), ..cs101() }).map(|course| course.state())
}

fn add_student(world: &mut World, username: &str) {
    let course_id = lookup::course(&world.store, "cs101").unwrap().unwrap().course_id;
    world.enroll(&course_id, &world.user_id(username), EnrollmentType::Student);
}

fn slugs(world: &World, by: &str, all: bool) -> RunResult<Vec<String>> {
    let response = world.ask(by, &ListCoursesRequest { all, ..Default::default() })?;
    Ok(response.courses.into_iter().map(|course| course.slug).collect())
}

#[test]
fn new_course_is_unpublished_with_creator_enrolled() {
    let mut world = world();
    let course = create_as(&mut world, "ines", create_request("cs101")).unwrap();
    assert_eq!((course.state(), course.my_type()), (CourseState::Unpublished, EnrollmentType::Instructor));
    assert_eq!((&*course.code, &*course.time_zone, course.grace_seconds), ("CS101", "UTC", 60));
    assert_eq!((course.student_count, course.default_section_id.len()), (0, ID_BYTES));
    assert_eq!(world.store.len(Table::Sections), 1);
}

#[test]
fn create_requires_rights_and_unused_slug() {
    let mut world = world();
    assert_eq!(create_as(&mut world, "ada", create_request("cs101")), Err("WRONG_ROLE".into()));
    let for_ada = CreateCourseRequest { instructor: "ada".into(), ..create_request("cs101") };
    assert_eq!(create_as(&mut world, "root", for_ada).unwrap().my_type(), EnrollmentType::Unspecified);
    assert_eq!(slugs(&world, "ada", false), Ok(vec!["cs101".into()]));
    assert_eq!(create_as(&mut world, "ines", create_request("cs101")), Err("DUPLICATE_NAME".into()));
    assert_eq!(create_as(&mut world, "ines", create_request("CS 101")), Err("INVALID_ARGUMENT".into()));
    let nobody = CreateCourseRequest { instructor: "nobody".into(), ..create_request("cs102") };
    assert_eq!(create_as(&mut world, "ines", nobody), Err("NOT_FOUND".into()));
    let long = CreateCourseRequest { syllabus: "x".repeat(limits::BODY_BYTES + 1), ..create_request("cs102") };
    assert_eq!(create_as(&mut world, "ines", long), Err("TOO_LONG".into()));
}

#[test]
fn create_course_is_idempotent() {
    let mut world = world();
    let body = || Body::CreateCourse(create_request("cs101"));
    let first = world.run_with_key("ines", "k1", body());
    assert_eq!(world.run_with_key("ines", "k1", body()), first);
    assert_eq!(world.store.len(Table::Courses), 1);
    assert!(world.events.is_empty(), "a retry emits no events");
}

#[test]
fn unpublished_course_is_hidden_from_students() {
    let mut world = world();
    create_as(&mut world, "ines", create_request("cs101")).unwrap();
    add_student(&mut world, "ada");
    let get = |world: &World| world.ask("ada", &GetCourseRequest { ..cs101() });
    assert_eq!(get(&world).unwrap_err(), "NOT_FOUND");
    assert_eq!(slugs(&world, "ada", false), Ok(vec![]));
    move_to(&mut world, "ines", CourseState::Available).unwrap();
    assert_eq!(get(&world).unwrap().course.unwrap().my_type(), EnrollmentType::Student);
    assert_eq!(slugs(&world, "ada", false), Ok(vec!["cs101".into()]));
}

#[test]
fn only_current_instructors_update_course() {
    let mut world = world();
    create_as(&mut world, "ines", create_request("cs101")).unwrap();
    move_to(&mut world, "ines", CourseState::Available).unwrap();
    add_student(&mut world, "ada");
    assert_eq!(move_to(&mut world, "ada", CourseState::Completed), Err("WRONG_ROLE".into()));
    for (by, user, state) in [("ines", "ada", EnrollmentState::Active), ("ada", "ines", EnrollmentState::Inactive)] {
        let r#type = Some(EnrollmentType::Instructor.into());
        let request = UpdateEnrollmentRequest { user: user.into(), r#type, state: Some(state.into()), ..cs101() };
        world.send(by, request).unwrap();
    }
    assert_eq!(move_to(&mut world, "ines", CourseState::Completed), Err("NOT_FOUND".into()));
}

#[test]
fn course_state_moves_one_step_at_a_time() {
    let mut world = world();
    create_as(&mut world, "ines", create_request("cs101")).unwrap();
    assert_eq!(move_to(&mut world, "ines", CourseState::Completed), Err("WRONG_STATE".into()));
    for state in [CourseState::Available, CourseState::Unpublished, CourseState::Available, CourseState::Completed] {
        assert_eq!(move_to(&mut world, "ines", state), Ok(state));
    }
    assert_eq!(move_to(&mut world, "ines", CourseState::Unpublished), Err("WRONG_STATE".into()));
    let title = UpdateCourseRequest { title: Some("Other".into()), ..cs101() };
    assert_eq!(update_as(&mut world, "ines", title.clone()), Err("WRONG_STATE".into()));
    let reopen = UpdateCourseRequest { state: Some(CourseState::Available.into()), ..title };
    assert_eq!(update_as(&mut world, "ines", reopen).unwrap().title, "Other");
}

#[test]
fn update_rejects_stale_revision() {
    let mut world = world();
    let initial_revision = create_as(&mut world, "ines", create_request("cs101")).unwrap().revision;
    let write = |world: &mut World, syllabus: &str, base_revision: Option<u64>| {
        let request = UpdateCourseRequest { syllabus: Some(syllabus.into()), base_revision, ..cs101() };
        update_as(world, "ines", request).map(|course| course.revision)
    };
    assert_eq!(write(&mut world, "Loops.", Some(initial_revision)), Ok(1));
    assert_eq!(write(&mut world, "Proofs.", Some(initial_revision)), Err("STALE_REVISION".into()));
    assert_eq!(lookup::course(&world.store, "cs101").unwrap().unwrap().syllabus, "Loops.");
    assert_eq!(write(&mut world, "Loops.", Some(1)), Ok(1), "nothing was changed");
    assert_eq!(write(&mut world, "Loops and proofs.", Some(1)), Ok(2));
    assert_eq!(write(&mut world, "Proofs.", None), Ok(3), "omitting the revision skips the conflict check");
}

/// A course that was ever published counts as published, even if it is unpublished now. Deleting a course frees its
/// slug.
#[test]
fn only_admins_delete_published_course() {
    let mut world = world();
    create_as(&mut world, "ines", create_request("cs101")).unwrap();
    move_to(&mut world, "ines", CourseState::Available).unwrap();
    assert_eq!(move_to(&mut world, "ines", CourseState::Deleted), Err("WRONG_ROLE".into()));
    move_to(&mut world, "ines", CourseState::Unpublished).unwrap();
    assert_eq!(move_to(&mut world, "ines", CourseState::Deleted), Err("WRONG_ROLE".into()), "published before");
    move_to(&mut world, "root", CourseState::Deleted).unwrap();
    assert_eq!(move_to(&mut world, "root", CourseState::Available), Err("NOT_FOUND".into()));
    assert_eq!((slugs(&world, "ines", false), slugs(&world, "root", true)), (Ok(vec![]), Ok(vec![])));
    create_as(&mut world, "ines", create_request("cs101")).unwrap();
    assert_eq!(move_to(&mut world, "ines", CourseState::Deleted), Ok(CourseState::Deleted), "never published");
}

#[test]
fn course_with_student_work_cannot_be_deleted() {
    let mut class = Class::with_hw1();
    class.submission("hw1", "ada", 1, false);
    assert_eq!(move_to(&mut class.world, "root", CourseState::Deleted), Err("WRONG_STATE".into()));
    assert_eq!(move_to(&mut class.world, "ines", CourseState::Completed), Ok(CourseState::Completed));
}

#[test]
fn only_admins_raise_quota_above_default() {
    let mut world = world();
    create_as(&mut world, "ines", create_request("cs101")).unwrap();
    let course = |bytes| UpdateCourseRequest { course_quota_bytes: Some(bytes), ..cs101() };
    let student = |bytes| UpdateCourseRequest { student_quota_bytes: Some(bytes), ..cs101() };
    let more = limits::COURSE_QUOTA + 1;
    assert_eq!(update_as(&mut world, "ines", course(more)), Err("WRONG_ROLE".into()));
    assert_eq!(update_as(&mut world, "root", course(more)).unwrap().course_quota_bytes, more);
    assert_eq!(update_as(&mut world, "ines", student(more + 1)), Err("INVALID_ARGUMENT".into()));
    assert_eq!(update_as(&mut world, "ines", student(1000)).unwrap().student_quota_bytes, 1000);
    let grace = UpdateCourseRequest { grace_seconds: Some(MAX_GRACE_SECONDS + 1), ..cs101() };
    assert_eq!(update_as(&mut world, "ines", grace), Err("INVALID_ARGUMENT".into()));
}

#[test]
fn only_admins_list_all_courses() {
    let mut world = world();
    for slug in ["a", "b", "c"] {
        create_as(&mut world, "ines", create_request(slug)).unwrap();
    }
    assert_eq!(slugs(&world, "ines", true), Err("WRONG_ROLE".into()));
    assert_eq!(slugs(&world, "root", true), Ok(vec!["a".into(), "b".into(), "c".into()]));
    assert_eq!(slugs(&world, "root", false), Ok(vec![]));
    let page = |page_token: String| {
        world.ask("ines", &ListCoursesRequest { page_size: 2, page_token, ..Default::default() }).unwrap()
    };
    let first = page(String::new());
    let second = page(first.next_page_token);
    assert_eq!((first.courses.len(), second.courses.len(), second.next_page_token.as_str()), (2, 1, ""));
}

#[test]
fn check_course_validates_without_creating() {
    let mut world = world();
    let check = |world: &World, by: &str, course: CreateCourseRequest, add: bool| {
        let request = CheckCourseRequest { course: Some(course), add };
        world.query(by, |view| check_course(view, &request)).map(|_| ())
    };
    let refused = |reason: &str| Err::<(), String>(reason.into());
    assert_eq!(check(&world, "ada", create_request("cs101"), false), refused("WRONG_ROLE"));
    assert_eq!(check(&world, "ines", create_request("CS 101"), false), refused("INVALID_ARGUMENT"));
    assert_eq!(check(&world, "ines", create_request("cs101"), false), Ok(()));
    assert_eq!(world.store.len(Table::Courses), 0);
    let for_ada = CreateCourseRequest { instructor: "ada".into(), ..create_request("cs101") };
    assert_eq!(
        check(&world, "ines", for_ada.clone(), false),
        refused("WRONG_ROLE"),
        "ines can't create a course for another instructor"
    );
    assert_eq!(check(&world, "root", for_ada, false), Ok(()));
    create_as(&mut world, "ines", create_request("cs101")).unwrap();
    assert_eq!(check(&world, "ines", create_request("cs101"), false), refused("DUPLICATE_NAME"));
    assert_eq!(check(&world, "ines", create_request("cs101"), true), Ok(()));
    assert_eq!(check(&world, "ada", create_request("cs101"), true), refused("NOT_FOUND"));
}
