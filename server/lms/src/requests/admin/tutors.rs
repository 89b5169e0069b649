//! Tracks the tutors' addresses, and gathers the data that a tutor needs to answer a question. Each tutor has its own
//! account and registers its address under that account.
//!
//! Clients try the tutors in the listed order, moving on if one is unreachable or busy. Rendezvous hashing gives each
//! user their own order, which spreads the load. The hashing also sends all of a student's questions to one tutor, so
//! that tutor knows whether the student is already waiting for an answer. Adding or removing a tutor doesn't affect the
//! students of the other tutors.

use lectern_proto::internal::v1::TutorRecord;
use lectern_proto::v1::{
    AskedOf, Assignment, Course, GetAssignmentRequest, GetCourseRequest, GetThreadRequest, GetThreadResponse,
    LeaveTutorRequest, LeaveTutorResponse, ListAnnouncementsRequest, ListAssignmentsRequest, ListMasteryRequest,
    ListMaterialsRequest, ListMyGradesRequest, ListTutorsRequest, ListTutorsResponse, PrepareAnswerRequest,
    PrepareAnswerResponse, RegisterTutorRequest, RegisterTutorResponse, Tutor, UserState,
};

use crate::access::delegation::{Delegation, Subject};
use crate::access::prelude::*;
use crate::requests::course::{courses, materials};
use crate::requests::coursework::assignments;
use crate::requests::grading::grades;
use crate::requests::messages::{announcements, threads};
use crate::requests::quizzes;
use crate::rules::quizzes::exams;

const MAX_TUTORS: usize = 64;
/// A page size that requests as many rows as the server allows.
const MAX_PAGE_SIZE: u32 = u32::MAX;

/// Registers the calling tutor's address.
pub(crate) fn register_tutor(tx: &mut Tx<'_, '_>, request: &RegisterTutorRequest) -> Result<RegisterTutorResponse> {
    tx.actor.require_tutor()?;
    let address = validate::line("address", &request.address)?;
    let port = address.rsplit_once(':').filter(|(host, _)| !host.is_empty()).and_then(|(_, port)| port.parse().ok());
    if port.is_none_or(|port: u16| port == 0) || address.contains(char::is_whitespace) {
        return refuse(because::bad_tutor_address(&address));
    }
    let process = validate::optional_line("process", &request.process)?;
    let (user_id, registered_at_ms) = (tx.actor.user_id().to_owned(), tx.now_ms());
    let key = &*user_id;
    let record =
        TutorRecord { user_id: user_id.to_string(), address, registered_at_ms, process, secure: request.secure };
    let before = tx.store.get(tables::Tutors, key)?;
    if before.is_none_or(|before| TutorRecord { registered_at_ms, ..before } != record) {
        tx.put(tables::Tutors, key, &record);
    }
    Ok(RegisterTutorResponse {})
}

/// Unregisters the calling tutor, unless another process has since registered under the same account. A restarted tutor
/// can register before the old process has exited.
pub(crate) fn leave_tutor(tx: &mut Tx<'_, '_>, request: &LeaveTutorRequest) -> Result<LeaveTutorResponse> {
    tx.actor.require_tutor()?;
    let key = &tx.actor.user_id().to_owned();
    let listed = tx.store.get(tables::Tutors, key)?;
    if listed.is_none_or(|listed| listed.process.is_empty() || listed.process == request.process) {
        tx.delete(tables::Tutors, key);
    }
    Ok(LeaveTutorResponse {})
}

/// Returns the addresses of the tutors with active accounts, in the order in which the caller should try them.
pub fn list_tutors(view: &View<'_>, _request: &ListTutorsRequest) -> Result<ListTutorsResponse> {
    let asker = view.actor.user()?.id();
    let mut records = view.store.records(tables::Tutors, (), None, Order::Ascending, MAX_TUTORS)?;
    records.sort_by_cached_key(|(_, tutor)| *blake3::hash(format!("{asker} {}", tutor.user_id).as_bytes()).as_bytes());
    let mut tutors = Vec::new();
    for (_, record) in records {
        let account = lookup::user(view.store, &record.user_id)?.and_then(|account| account.user);
        if account.is_some_and(|account| account.state() == UserState::Active) {
            let TutorRecord { address, registered_at_ms, secure, .. } = record;
            tutors.push(Tutor { address, registered_at_ms, secure });
        }
    }
    Ok(ListTutorsResponse { tutors, ..ListTutorsResponse::default() })
}

/// Returns the access that the caller delegates to a tutor. The access covers one thread, one material or a
/// preview. Returns `None` if the request names no course.
pub fn delegation(view: &View<'_>, request: &ListTutorsRequest) -> Result<Option<Delegation>> {
    let ListTutorsRequest { course, number, material, preview } = request;
    if course.is_empty() {
        return Ok(None);
    }
    let access = CourseAccess::open(view.store, view.actor, course)?;
    let subject = if *preview {
        access.require_staff()?;
        exams::require_no_running_exam(view.store, view.actor.user_id())?;
        Subject::Preview
    } else if material.is_empty() {
        // Only allow students. With a staff member's access, the tutor could read unreleased material.
        access.require_student()?;
        Subject::Thread(*number)
    } else {
        Subject::Material(materials::open(view, &access, material)?.material_id)
    };
    Ok(Some(Delegation { course_id: access.course.course_id, subject }))
}

/// Returns all the data that the tutor needs to answer a thread's last message. The caller must be the thread's asker,
/// and the data is read with the caller's permissions.
pub fn prepare_answer(view: &View<'_>, request: &PrepareAnswerRequest) -> Result<PrepareAnswerResponse> {
    let (course, page_size) = (&request.course, MAX_PAGE_SIZE);
    let access = CourseAccess::open(view.store, view.actor, course)?;
    let (thread, assignment) = if !request.preview {
        let (thread, assignment) = read_question(view, &access, request)?;
        (Some(thread), assignment)
    } else if view.actor.is_previewing() {
        (None, None)
    } else {
        return refuse(because::tutor_answers_the_asker());
    };

    let mastery_request = ListMasteryRequest { course: course.clone(), page_size, ..ListMasteryRequest::default() };
    let materials_request =
        ListMaterialsRequest { course: course.clone(), page_size, ..ListMaterialsRequest::default() };
    let assignments_request =
        ListAssignmentsRequest { course: course.clone(), page_size, ..ListAssignmentsRequest::default() };
    let assignments = assignments::list_assignments(view, &assignments_request)?;
    let announcements_request =
        ListAnnouncementsRequest { course: course.clone(), page_size, ..ListAnnouncementsRequest::default() };
    let grades_request = ListMyGradesRequest { course: course.clone(), page_size: 1, ..ListMyGradesRequest::default() };
    let details = courses::get_course(view, &GetCourseRequest { course: course.clone() })?.course;

    Ok(PrepareAnswerResponse {
        announcements: announcements::list_announcements(view, &announcements_request)?.announcements,
        staff_answers: threads::staff_answers::for_tutor(view, &access, &assignments.assignments)?,
        total: if access.is_student() { grades::list_my_grades(view, &grades_request)?.total } else { None },
        records_confidence: true,
        mistakes: quizzes::practice::mistakes::for_tutor(view, &access)?,
        now_ms: view.now_ms,
        tutor_mode: access.course.tutor_mode,
        records_topic: true,
        own_work: threads::own_work::for_tutor(view, &access, &assignments.assignments, assignment.as_ref())?,
        thread,
        mastery: Some(quizzes::list_mastery(view, &mastery_request)?),
        materials: Some(materials::list_materials(view, &materials_request)?),
        assignment,
        course: details.map(|it| Course { tutor_notes: access.course.tutor_notes.clone(), ..it }),
        assignments: Some(assignments),
        published: threads::published::answers_for_tutor(view, &access)?,
    })
}

/// Returns the caller's own thread with the tutor, and the assignment that it is about.
fn read_question(
    view: &View<'_>,
    access: &CourseAccess,
    request: &PrepareAnswerRequest,
) -> Result<(GetThreadResponse, Option<Assignment>)> {
    let thread_request = GetThreadRequest {
        course: request.course.clone(),
        number: request.number,
        page_size: MAX_PAGE_SIZE,
        ..GetThreadRequest::default()
    };
    let messages = threads::get_thread(view, &thread_request)?;
    let thread = messages.thread.clone().unwrap_or_default();
    if thread.author.as_ref().is_none_or(|author| author.user_id != view.actor.user_id()) {
        return refuse(because::tutor_answers_the_asker());
    }
    if thread.asked_of() != AskedOf::Tutor {
        return refuse(because::with_instructor());
    }

    if thread.assignment_slug.is_empty() {
        require_not_unpublished(view, access, request.number)?;
        return Ok((messages, None));
    }
    let assignment_request =
        GetAssignmentRequest { course: request.course.clone(), assignment: thread.assignment_slug };
    Ok((messages, assignments::get_assignment(view, &assignment_request)?.assignment))
}

/// Refuses a question if staff have unpublished its assignment since the question was asked. Otherwise the tutor would
/// assume that the question is about the course material, and give a full explanation.
fn require_not_unpublished(view: &View<'_>, access: &CourseAccess, number: u64) -> Result<()> {
    let thread = threads::visible_thread(view, access, number)?;
    match lookup::assignment(view.store, access.course.id(), &thread.assignment_id)? {
        None => Ok(()),
        Some(_) => refuse(because::assignment_not_published_now()),
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{AccountRights, AskInstructorRequest, CreateThreadRequest};

    use super::*;
    use crate::fixture::{Class, RunResult, cs101, on};

    fn tutor_addresses(class: &Class, who: &str) -> Vec<String> {
        let listed = class.world.query(who, |view| list_tutors(view, &ListTutorsRequest::default())).unwrap();
        listed.tutors.into_iter().map(|tutor| tutor.address).collect()
    }

    fn register(class: &mut Class, who: &str, address: &str) -> RunResult<RegisterTutorResponse> {
        class.send(who, RegisterTutorRequest { address: address.into(), ..Default::default() })
    }

    fn leave(class: &mut Class, who: &str, process: &str) {
        class.send(who, LeaveTutorRequest { process: process.into() }).unwrap();
    }

    #[test]
    fn lists_latest_address_until_tutor_leaves() {
        let mut class = Class::with_tutor();
        register(&mut class, "owl", "127.0.0.1:7650").unwrap();
        register(&mut class, "owl", "tutor.example.org:7650").unwrap();
        assert_eq!(tutor_addresses(&class, "ada"), ["tutor.example.org:7650"]);
        leave(&mut class, "owl", "");
        assert!(tutor_addresses(&class, "ada").is_empty());
    }

    #[test]
    fn old_process_cannot_unregister_its_replacement() {
        let mut class = Class::with_tutor();
        // Both processes use the same address.
        let register_process = |class: &mut Class, process: &str| {
            let request =
                RegisterTutorRequest { address: "owl:1".into(), process: process.into(), ..Default::default() };
            class.send("owl", request).unwrap();
        };
        register_process(&mut class, "old");
        register_process(&mut class, "new");
        leave(&mut class, "owl", "old");
        assert_eq!(tutor_addresses(&class, "ada"), ["owl:1"]);
        leave(&mut class, "owl", "new");
        assert!(tutor_addresses(&class, "ada").is_empty());
    }

    #[test]
    fn tutor_order_is_stable_per_user() {
        let mut class = Class::new();
        for (name, address) in [("owl", "owl:1"), ("lark", "lark:1"), ("crow", "crow:1")] {
            class.world.person(name, AccountRights { tutor: true, ..AccountRights::default() });
            register(&mut class, name, address).unwrap();
        }
        let askers: Vec<String> = (0..20).map(|number| format!("student{number}")).collect();
        for asker in &askers {
            class.world.person(asker, AccountRights::default());
        }
        let before: Vec<Vec<String>> = askers.iter().map(|asker| tutor_addresses(&class, asker)).collect();
        for tutor in ["owl:1", "lark:1", "crow:1"] {
            assert!(before.iter().any(|order| order[0] == tutor), "{tutor} is never first in the order");
        }
        leave(&mut class, "owl", "");
        for (asker, mut order) in askers.iter().zip(before) {
            order.retain(|tutor| tutor != "owl:1");
            assert_eq!(tutor_addresses(&class, asker), order);
        }
    }

    #[test]
    fn only_asker_can_call_prepare_answer() {
        let mut class = Class::with_hw1();
        let question = CreateThreadRequest {
            title: "When does it end?".into(),
            body: "When does a while loop end?".into(),
            asked_of: AskedOf::Tutor.into(),
            ..on("hw1")
        };
        class.send("ada", question).unwrap();
        let request = PrepareAnswerRequest { number: 1, ..cs101() };
        let prepare = |class: &Class, who: &str| class.ask(who, &request);
        let prepared = prepare(&class, "ada").unwrap();
        assert_eq!(prepared.thread.unwrap().messages.len(), 1);
        assert_eq!(prepared.assignment.unwrap().slug, "hw1");
        assert_eq!(prepared.course.unwrap().slug, "cs101");
        assert_eq!(
            prepared.assignments.unwrap().assignments[0].slug,
            "hw1",
            "assignments are included for their dates"
        );
        class.change_settings("hw1", |settings| settings.published = false);
        assert_eq!(
            prepare(&class, "ada").unwrap_err(),
            "WRONG_STATE",
            "a question on an unpublished assignment is rejected"
        );
        class.change_settings("hw1", |settings| settings.published = true);
        assert_eq!(prepare(&class, "ines").unwrap_err(), "WRONG_ROLE");
        assert_eq!(prepare(&class, "bob").unwrap_err(), "NOT_FOUND");
        let hand_over = AskInstructorRequest { number: 1, ..cs101() };
        class.send("ada", hand_over).unwrap();
        assert_eq!(prepare(&class, "ada").unwrap_err(), "WRONG_STATE");
    }

    #[test]
    fn registration_requires_tutor_account_and_valid_address() {
        let mut class = Class::with_tutor();
        for who in ["ada", "ines", "root"] {
            assert_eq!(register(&mut class, who, "127.0.0.1:7650").unwrap_err(), "WRONG_ROLE", "{who}");
        }
        for address in ["", "host", "host:", ":7650", "host:0", "a host:7650", "host:70000"] {
            assert_eq!(register(&mut class, "owl", address).unwrap_err(), "INVALID_ARGUMENT", "{address}");
        }
    }
}
