use lectern_proto::POINT;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, EnrollmentState, ThreadVisibility};

use super::*;
use crate::fixture::Class;
use crate::requests::course::{courses, home, materials};
use crate::requests::coursework::assignments;
use crate::requests::deadlines::late_work;
use crate::requests::messages::threads;
use crate::requests::people::enrollments;
use crate::requests::results::{gradebook, statistics};
use crate::store::tables::Table;

fn update(class: &mut Class, user: &str, change: v1::UpdateEnrollmentRequest) -> Result<v1::Enrollment, String> {
    let request = v1::UpdateEnrollmentRequest { course: "cs101".into(), user: user.into(), ..change };
    let response: v1::UpdateEnrollmentResponse = class.world.run("ines", Body::UpdateEnrollment(request))?;
    Ok(response.enrollment.unwrap())
}

type Result<T, E = String> = std::result::Result<T, E>;

fn set_limit(class: &mut Class, user: &str, sections: &[&str]) -> Result<v1::Enrollment> {
    let sections = sections.iter().map(|name| (*name).to_owned()).collect();
    let only_sections = Some(v1::SectionLimit { sections });
    update(class, user, v1::UpdateEnrollmentRequest { only_sections, ..Default::default() })
}

/// Creates a class with ada in section A, bob in section B, and the TA tom limited to section A.
fn class() -> Class {
    let mut class = Class::new();
    class.move_to("ada", "A");
    class.move_to("bob", "B");
    set_limit(&mut class, "tom", &["A"]).unwrap();
    class
}

fn grade(class: &mut Class, who: &str, user: &str) -> Result<v1::SetGradeResponse> {
    let request = v1::SetGradeRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        user: user.into(),
        score: 7 * POINT,
        attempt: 1,
        ..v1::SetGradeRequest::default()
    };
    class.world.run(who, Body::SetGrade(request))
}

#[test]
fn limited_ta_grades_only_own_sections() {
    let mut class = class();
    let (ada, bob) = (class.ada.clone(), class.bob.clone());
    let hw1 = class.assignment("hw1", 10, |_| {});
    class.submission(&hw1, &ada, 1, false);
    class.submission(&hw1, &bob, 1, false);
    assert_eq!(grade(&mut class, "tom", "bob").unwrap_err(), "NOT_FOUND", "apply enforces the section limit");
    grade(&mut class, "tom", "ada").unwrap();
    class.move_to("bob", "A");
    grade(&mut class, "tom", "bob").unwrap();
    set_limit(&mut class, "tom", &["B"]).unwrap();
    assert_eq!(grade(&mut class, "tom", "bob").unwrap_err(), "NOT_FOUND");
    set_limit(&mut class, "tom", &[]).unwrap();
    assert_eq!(grade(&mut class, "tom", "bob").unwrap_err(), "STALE_REVISION", "everyone again");
}

#[test]
fn other_sections_are_not_counted_for_limited_ta() {
    let mut class = class();
    let (ada, bob) = (class.ada.clone(), class.bob.clone());
    let hw1 = class.assignment("hw1", 10, |_| {});
    for user_id in [&ada, &bob] {
        class.submission(&hw1, user_id, 1, false);
        let id = class.world.id();
        let record = lectern_proto::internal::v1::ExtensionRequestRecord {
            request_id: id.clone(),
            assignment_id: hw1.clone(),
            state: v1::ExtensionState::Pending.into(),
            submitter: Some(crate::records::submission::by_user(UserId::new(user_id))),
            ..Default::default()
        };
        let key = tables::ExtensionRequests.key((class.course_id(), &id));
        class.put(Table::ExtensionRequests, key.clone(), &record);
        class.put_raw(Table::PendingExtensionRequests, key, Vec::new());
    }
    grade(&mut class, "ines", "bob").unwrap();
    let course = || "cs101".to_owned();
    let home = |who: &str| {
        let home = class.world.query(who, |view| home::get_home(view, &v1::GetHomeRequest {})).unwrap();
        let course = &home.courses[0];
        (course.needs_grading, course.pending_extension_requests)
    };
    assert_eq!((home("tom"), home("ines")), ((1, 1), (1, 2)));
    let counts = |who: &str| {
        let request = v1::ListAssignmentsRequest { course: course(), ..Default::default() };
        let listed = class.world.query(who, |view| assignments::list_assignments(view, &request)).unwrap();
        listed.assignments[0].counts.unwrap()
    };
    let expected = v1::AssignmentCounts { students: 1, submitted: 1, graded: 0, posted: 0, needs_grading: 1 };
    assert_eq!(counts("tom"), expected);
    assert_eq!(counts("ines").students, 2);
    let statistics = |who: &str| {
        let request = v1::GetStatisticsRequest { course: course(), assignment: "hw1".into() };
        let it = class.world.query(who, |view| statistics::get_statistics(view, &request)).unwrap();
        (it.students, it.count)
    };
    assert_eq!((statistics("tom"), statistics("ines")), ((1, 0), (2, 1)));
    let rows = |who: &str| {
        let request = v1::GetGradebookRequest { course: course(), ..Default::default() };
        class.world.query(who, |view| gradebook::get_gradebook(view, &request)).unwrap().rows.len()
    };
    assert_eq!((rows("tom"), rows("ines")), (1, 2));
    let students = |who: &str| {
        let request = v1::GetCourseRequest { course: course() };
        class.world.query(who, |view| courses::get_course(view, &request)).unwrap().course.unwrap().student_count
    };
    assert_eq!((students("tom"), students("ines")), (1, 2));
    let requests = |who: &str| {
        let request = v1::ListExtensionRequestsRequest { course: course(), ..Default::default() };
        let listed = class.world.query(who, |view| late_work::list_extension_requests(view, &request)).unwrap();
        listed.requests.into_iter().map(|it| it.requester.unwrap().username).collect::<Vec<_>>()
    };
    assert_eq!((requests("tom"), requests("ines").len()), (vec!["ada".to_owned()], 2));
}

#[test]
fn material_open_count_respects_section_limit() {
    let mut class = class();
    let upload_id = class.upload("ines", &[("notes.md", b"words")]);
    let request = v1::CreateMaterialRequest {
        course: "cs101".into(),
        slug: "notes".into(),
        title: "Notes".into(),
        upload_id,
        ..Default::default()
    };
    class.world.run::<v1::CreateMaterialResponse>("ines", Body::CreateMaterial(request)).unwrap();
    for who in ["ada", "bob"] {
        let request = v1::MarkOpenedRequest { course: "cs101".into(), material: "notes".into() };
        class.world.run::<v1::MarkOpenedResponse>(who, Body::MarkOpened(request)).unwrap();
    }
    let opened = |who: &str| {
        let request = v1::ListMaterialsRequest { course: "cs101".into(), ..Default::default() };
        let listed = class.world.query(who, |view| materials::list_materials(view, &request)).unwrap();
        listed.materials[0].opened_count
    };
    assert_eq!((opened("tom"), opened("ines"), opened("ada")), (1, 2, 0));
}

#[test]
fn limited_ta_cannot_identify_authors_in_other_sections() {
    let mut class = class();
    for who in ["ada", "bob"] {
        let request = v1::CreateThreadRequest {
            course: "cs101".into(),
            title: format!("Asked by somebody in {who}'s place"),
            body: "Why?".into(),
            visibility: ThreadVisibility::Course.into(),
            anonymous: true,
            ..Default::default()
        };
        class.world.run::<v1::CreateThreadResponse>(who, Body::CreateThread(request)).unwrap();
    }
    let askers = |who: &str| {
        let request = v1::ListThreadsRequest { course: "cs101".into(), ..Default::default() };
        let threads = class.world.query(who, |view| threads::list_threads(view, &request)).unwrap().threads;
        threads.into_iter().map(|thread| thread.author.unwrap_or_default().username).collect::<Vec<_>>()
    };
    assert_eq!(askers("tom"), ["", "ada"]);
    assert_eq!(askers("ines"), ["bob", "ada"]);
}

#[test]
fn section_limit_is_only_valid_for_ta_and_existing_sections() {
    let mut class = class();
    assert_eq!(set_limit(&mut class, "ines", &["A"]).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(set_limit(&mut class, "tom", &["C"]).unwrap_err(), "NOT_FOUND");
    let tom = set_limit(&mut class, "tom", &["B", "A", "B"]).unwrap();
    assert_eq!(tom.only_sections, ["A", "B"]);
    let role = |kind: EnrollmentType| v1::UpdateEnrollmentRequest { r#type: Some(kind.into()), ..Default::default() };
    let tom = update(&mut class, "tom", role(EnrollmentType::Instructor)).unwrap();
    assert_eq!(tom.only_sections, [""; 0], "instructors have no section limit");
    assert_eq!(update(&mut class, "tom", role(EnrollmentType::Ta)).unwrap().only_sections, [""; 0]);
    let request = v1::ListAuditRequest { course: "cs101".into(), ..Default::default() };
    let audit =
        class.world.query("ines", |view| crate::requests::grading::audit::list_audit(view, &request)).unwrap().entries;
    let limits: Vec<_> = audit.iter().filter(|entry| entry.action == "enrollment.sections-seen").collect();
    assert_eq!((&*limits[1].before, &*limits[1].after), ("A", "A, B"));
    assert!(audit.iter().any(|entry| entry.action == "enrollment.section" && entry.after == "B"));
}

/// The `limit_section_privileges` column comes from Canvas's roster format.
#[test]
fn section_limit_of_ta_is_imported_from_roster() {
    let mut class = class();
    let import = |class: &mut Class, limited: &str| {
        let csv = format!("user_id,role,section_id,limit_section_privileges\nsis-tom,ta,B,{limited}\n");
        let request =
            v1::ImportRosterRequest { course: "cs101".into(), enrollments_csv: csv.into_bytes(), ..Default::default() };
        let done: v1::ImportRosterResponse = class.world.run("ines", Body::ImportRoster(request))?;
        let tom = class.world.query("tom", |view| Ok(view.actor.user_id().to_owned()))?;
        let tom = enrollment::find(&class.world.store, class.course_id(), &tom).unwrap().unwrap();
        let names = limit_names(&class.world.store, &tom).unwrap();
        Ok::<_, String>((done.rows[0].message.clone(), names))
    };
    let (message, names) = import(&mut class, "").unwrap();
    assert_eq!(
        (&*message, names),
        ("moves to section B", vec!["A".to_owned()]),
        "an import without a limit keeps the existing one"
    );
    let (message, names) = import(&mut class, "TRUE").unwrap();
    assert_eq!((&*message, names), ("is limited to their section", vec!["B".to_owned()]));
    assert_eq!(import(&mut class, "true").unwrap().0, "is enrolled as ta");
    assert_eq!(import(&mut class, "false").unwrap(), ("sees every section".into(), vec![]));
    assert_eq!(import(&mut class, "perhaps").unwrap_err(), "BAD_ROWS");

    set_limit(&mut class, "tom", &["A"]).unwrap();
    let leaves = v1::UpdateEnrollmentRequest { state: Some(EnrollmentState::Deleted.into()), ..Default::default() };
    update(&mut class, "tom", leaves).unwrap();
    let back = import(&mut class, "").unwrap();
    assert_eq!(back, ("will be enrolled as ta".into(), vec![]), "re-enrolling clears the old section limit");
}

#[test]
fn completed_student_has_read_only_access() {
    let mut class = class();
    let hw1 = class.assignment("hw1", 10, |_| {});
    let ada = class.ada.clone();
    class.submission(&hw1, &ada, 1, false);
    let state =
        |state: EnrollmentState| v1::UpdateEnrollmentRequest { state: Some(state.into()), ..Default::default() };
    update(&mut class, "ada", state(EnrollmentState::Completed)).unwrap();
    let request = v1::GetSubmissionRequest { course: "cs101".into(), assignment: "hw1".into(), ..Default::default() };
    let read = |class: &Class| {
        class.world.query("ada", |view| crate::requests::coursework::attempts::get_submission(view, &request))
    };
    assert_eq!(read(&class).unwrap().submission.unwrap().text, "my work");
    let request = v1::SubmitRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        text: "more".into(),
        ..Default::default()
    };
    let refused = class.world.run::<v1::SubmitResponse>("ada", Body::Submit(request));
    assert_eq!(refused.unwrap_err(), "WRONG_STATE");
    let home = class.world.query("ada", |view| home::get_home(view, &v1::GetHomeRequest {})).unwrap();
    assert_eq!((home.courses.len(), home.due.len()), (1, 0));
    update(&mut class, "ada", state(EnrollmentState::Inactive)).unwrap();
    assert_eq!(read(&class).unwrap_err(), "NOT_FOUND");
    update(&mut class, "tom", state(EnrollmentState::Completed)).unwrap();
    let list = v1::ListEnrollmentsRequest { course: "cs101".into(), ..Default::default() };
    assert_eq!(class.world.query("tom", |view| enrollments::list_enrollments(view, &list)).unwrap_err(), "NOT_FOUND");
}
