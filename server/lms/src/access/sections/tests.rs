use lectern_proto::v1::{self, EnrollmentState, ThreadVisibility};

use super::*;
use crate::fixture::{Class, RunResult, cs101, on};

fn update(class: &mut Class, user: &str, change: v1::UpdateEnrollmentRequest) -> RunResult<v1::Enrollment> {
    let request = v1::UpdateEnrollmentRequest { course: "cs101".into(), user: user.into(), ..change };
    Ok(class.send("ines", request)?.enrollment.unwrap())
}

fn set_limit(class: &mut Class, user: &str, sections: &[&str]) -> RunResult<v1::Enrollment> {
    let sections = sections.iter().map(|name| (*name).to_owned()).collect();
    let only_sections = Some(v1::SectionLimit { sections });
    update(class, user, v1::UpdateEnrollmentRequest { only_sections, ..Default::default() })
}

#[test]
fn limited_ta_grades_only_own_sections() {
    let mut class = Class::with_sections();
    class.assignment("hw1", 10, |_| {});
    class.submission("hw1", "ada", 1, false);
    class.submission("hw1", "bob", 1, false);
    assert_eq!(
        class.by("tom").grade_attempt("hw1", "bob", 1, 7).unwrap_err(),
        "NOT_FOUND",
        "apply enforces the section limit"
    );
    class.by("tom").grade_attempt("hw1", "ada", 1, 7).unwrap();
    class.move_to("bob", "A");
    class.by("tom").grade_attempt("hw1", "bob", 1, 7).unwrap();
    set_limit(&mut class, "tom", &["B"]).unwrap();
    assert_eq!(class.by("tom").grade_attempt("hw1", "bob", 1, 7).unwrap_err(), "NOT_FOUND");
    set_limit(&mut class, "tom", &[]).unwrap();
    assert_eq!(class.by("tom").grade_attempt("hw1", "bob", 1, 7).unwrap_err(), "STALE_REVISION", "everyone again");
}

#[test]
fn other_sections_are_not_counted_for_limited_ta() {
    let mut class = Class::with_sections();
    let (ada, bob) = (class.ada.clone(), class.bob.clone());
    let hw1 = class.assignment("hw1", 10, |_| {});
    for user_id in [&ada, &bob] {
        class.submission("hw1", user_id, 1, false);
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
    class.by("ines").grade_attempt("hw1", "bob", 1, 7).unwrap();
    let home = |who: &str| {
        let home = class.view_of(who).home().unwrap();
        let course = &home.courses[0];
        (course.needs_grading, course.pending_extension_requests)
    };
    assert_eq!((home("tom"), home("ines")), ((1, 1), (1, 2)));
    let counts = |who: &str| {
        let listed = class.view_of(who).assignments().unwrap();
        listed[0].counts.unwrap()
    };
    let expected = v1::AssignmentCounts { students: 1, submitted: 1, graded: 0, posted: 0, needs_grading: 1 };
    assert_eq!(counts("tom"), expected);
    assert_eq!(counts("ines").students, 2);
    let statistics = |who: &str| {
        let it = class.ask(who, &v1::GetStatisticsRequest { ..on("hw1") }).unwrap();
        (it.students, it.count)
    };
    assert_eq!((statistics("tom"), statistics("ines")), ((1, 0), (2, 1)));
    let rows = |who: &str| class.view_of(who).gradebook().unwrap().rows.len();
    assert_eq!((rows("tom"), rows("ines")), (1, 2));
    let students =
        |who: &str| class.ask(who, &v1::GetCourseRequest { ..cs101() }).unwrap().course.unwrap().student_count;
    assert_eq!((students("tom"), students("ines")), (1, 2));
    let requests = |who: &str| {
        let listed = class.ask(who, &v1::ListExtensionRequestsRequest { ..cs101() }).unwrap();
        listed.requests.into_iter().map(|it| it.requester.unwrap().username).collect::<Vec<_>>()
    };
    assert_eq!((requests("tom"), requests("ines").len()), (vec!["ada".to_owned()], 2));
}

#[test]
fn material_open_count_respects_section_limit() {
    let mut class = Class::with_sections();
    let upload_id = class.upload("ines", &[("notes.md", b"words")]);
    let request = v1::CreateMaterialRequest { slug: "notes".into(), title: "Notes".into(), upload_id, ..cs101() };
    class.send("ines", request).unwrap();
    for who in ["ada", "bob"] {
        class.send(who, v1::MarkOpenedRequest { material: "notes".into(), ..cs101() }).unwrap();
    }
    let opened = |who: &str| {
        let listed = class.view_of(who).materials().unwrap();
        listed[0].opened_count
    };
    assert_eq!((opened("tom"), opened("ines"), opened("ada")), (1, 2, 0));
}

#[test]
fn limited_ta_cannot_identify_authors_in_other_sections() {
    let mut class = Class::with_sections();
    for who in ["ada", "bob"] {
        let request = v1::CreateThreadRequest {
            title: format!("Asked by somebody in {who}'s place"),
            body: "Why?".into(),
            visibility: ThreadVisibility::Course.into(),
            anonymous: true,
            ..cs101()
        };
        class.send(who, request).unwrap();
    }
    let askers = |who: &str| {
        let threads = class.view_of(who).threads().unwrap();
        threads.into_iter().map(|thread| thread.author.unwrap_or_default().username).collect::<Vec<_>>()
    };
    assert_eq!(askers("tom"), ["", "ada"]);
    assert_eq!(askers("ines"), ["bob", "ada"]);
}

#[test]
fn section_limit_is_only_valid_for_ta_and_existing_sections() {
    let mut class = Class::with_sections();
    assert_eq!(set_limit(&mut class, "ines", &["A"]).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(set_limit(&mut class, "tom", &["C"]).unwrap_err(), "NOT_FOUND");
    let tom = set_limit(&mut class, "tom", &["B", "A", "B"]).unwrap();
    assert_eq!(tom.only_sections, ["A", "B"]);
    let role = |kind: EnrollmentType| v1::UpdateEnrollmentRequest { r#type: Some(kind.into()), ..Default::default() };
    let tom = update(&mut class, "tom", role(EnrollmentType::Instructor)).unwrap();
    assert_eq!(tom.only_sections, [""; 0], "instructors have no section limit");
    assert_eq!(update(&mut class, "tom", role(EnrollmentType::Ta)).unwrap().only_sections, [""; 0]);
    let audit = class.view_of("ines").audit().unwrap();
    let limits: Vec<_> = audit.iter().filter(|entry| entry.action == "enrollment.sections-seen").collect();
    assert_eq!((&*limits[1].before, &*limits[1].after), ("A", "A, B"));
    assert!(audit.iter().any(|entry| entry.action == "enrollment.section" && entry.after == "B"));
}

/// The `limit_section_privileges` column comes from Canvas's roster format.
#[test]
fn section_limit_of_ta_is_imported_from_roster() {
    let mut class = Class::with_sections();
    let import = |class: &mut Class, limited: &str| {
        let csv = format!("user_id,role,section_id,limit_section_privileges\nsis-tom,ta,B,{limited}\n");
        let done = class.send("ines", v1::ImportRosterRequest { enrollments_csv: csv.into_bytes(), ..cs101() })?;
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
    let mut class = Class::with_sections();
    class.assignment("hw1", 10, |_| {});
    class.submission("hw1", "ada", 1, false);
    let state =
        |state: EnrollmentState| v1::UpdateEnrollmentRequest { state: Some(state.into()), ..Default::default() };
    update(&mut class, "ada", state(EnrollmentState::Completed)).unwrap();
    let read = |class: &Class| class.view_of("ada").my_submission("hw1");
    assert_eq!(read(&class).unwrap().submission.unwrap().text, "my work");
    let refused = class.by("ada").submit("hw1", "more");
    assert_eq!(refused.unwrap_err(), "WRONG_STATE");
    let home = class.view_of("ada").home().unwrap();
    assert_eq!((home.courses.len(), home.due.len()), (1, 0));
    update(&mut class, "ada", state(EnrollmentState::Inactive)).unwrap();
    assert_eq!(read(&class).unwrap_err(), "NOT_FOUND");
    update(&mut class, "tom", state(EnrollmentState::Completed)).unwrap();
    assert_eq!(class.ask("tom", &v1::ListEnrollmentsRequest { ..cs101() }).unwrap_err(), "NOT_FOUND");
}
