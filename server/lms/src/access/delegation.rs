//! Delegation lets a tutor read on behalf of a user. The tutor can only read the subset of the user's data that it
//! needs for one task.

use crate::access::actor::Actor;
use crate::store::prelude::*;

/// A task that a tutor performs on behalf of a user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delegation {
    /// The id of the only course that the tutor may access.
    pub course_id: String,
    /// The thread or material that the task is about.
    pub subject: Subject,
}

/// What a delegation is for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// The tutor is answering the question in the thread with this number. It only uses content that students may read.
    Thread(u64),
    /// The tutor is drafting questions about the material with this id. It can't read any other material.
    Material(String),
    /// The tutor is previewing an answer for a staff member, who then has only a student's rights.
    Preview,
}

impl Actor {
    /// Restricts the actor to the given delegation. Has no effect unless the actor is a `Person`.
    #[must_use]
    pub fn with_delegation(mut self, delegation: Delegation) -> Self {
        if let Self::Person { delegation: own, .. } = &mut self {
            *own = Some(delegation);
        }
        self
    }

    /// Returns true if a tutor is calling on the user's behalf.
    pub(crate) fn is_delegated(&self) -> bool {
        self.delegation().is_some()
    }

    /// Returns true if a tutor is previewing an answer for the user.
    pub(crate) fn is_previewing(&self) -> bool {
        self.subject() == Some(&Subject::Preview)
    }

    fn subject(&self) -> Option<&Subject> {
        self.delegation().map(|delegation| &delegation.subject)
    }

    fn delegation(&self) -> Option<&Delegation> {
        if let Self::Person { delegation, .. } = self { delegation.as_ref() } else { None }
    }

    /// Returns true if the actor has no delegation, or the delegation is for this course.
    pub(crate) fn delegation_allows_course(&self, course_id: &CourseId) -> bool {
        self.delegation().is_none_or(|delegation| delegation.course_id == course_id)
    }

    /// Returns true if the actor has no delegation, or the delegation is for this thread.
    pub(crate) fn delegation_allows_thread(&self, number: u64) -> bool {
        self.subject().is_none_or(|subject| *subject == Subject::Thread(number))
    }

    /// Returns true unless the actor has a delegation for a different material.
    pub(crate) fn delegation_allows_material(&self, material_id: &str) -> bool {
        !matches!(self.subject(), Some(Subject::Material(only)) if only != material_id)
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{
        AccountRights, CreateMaterialRequest, CreateThreadRequest, EnrollmentType, GetCourseRequest, GetThreadRequest,
        ListMasteryRequest, ListMaterialsRequest, ListTutorsRequest, PrepareAnswerRequest, ReadPagesRequest,
        UpdateCourseRequest,
    };

    use crate::access::context::View;
    use crate::fixture::{Class, HOUR_MS, RunResult, cs101, sample};
    use crate::requests::admin::tutors;
    use crate::requests::course::{courses, materials};
    use crate::requests::messages::threads;
    use crate::requests::quizzes;

    /// Runs a query as a tutor acting for `who`, using the delegation that `request` asks for. On refusal, returns the
    /// reason as the error.
    fn query_as_tutor<T>(
        class: &Class,
        who: &str,
        request: &ListTutorsRequest,
        query: impl FnOnce(&View<'_>) -> crate::Result<T>,
    ) -> RunResult<T> {
        let delegation =
            class.world.query(who, |view| tutors::delegation(view, request))?.expect("the request yields a delegation");
        class.world.query(who, |view| query(&View { actor: &view.actor.clone().with_delegation(delegation), ..*view }))
    }

    fn add_material(class: &mut Class, slug: &str) {
        let upload_id = class.upload("ines", &[(&format!("{slug}.md"), b"content")]);
        let release_at_ms = Some(class.world.now_ms + HOUR_MS);
        let request = CreateMaterialRequest { release_at_ms, ..sample::material(slug, slug, upload_id) };
        class.send("ines", request).unwrap();
    }

    #[test]
    fn material_delegation_hides_other_materials_and_courses() {
        let mut class = Class::new();
        add_material(&mut class, "notes");
        add_material(&mut class, "solutions");
        let ines = class.world.user_id("ines");
        let hist1 = class.other_course_id.clone();
        class.world.enroll(&hist1, &ines, EnrollmentType::Instructor);
        let request = ListTutorsRequest { material: "notes".into(), ..cs101() };
        let read = |material: &str| {
            let pages = ReadPagesRequest { material: material.into(), ..cs101() };
            query_as_tutor(&class, "ines", &request, |view| materials::material_file(view, &pages))
                .map(|(_, file)| file.name)
        };
        assert_eq!(read("notes").unwrap(), "notes.md");
        assert_eq!(read("solutions").unwrap_err(), "NOT_FOUND");
        let enter = |course: &str| {
            let course = GetCourseRequest { course: course.into() };
            query_as_tutor(&class, "ines", &request, |view| courses::get_course(view, &course)).is_ok()
        };
        assert_eq!([enter("cs101"), enter("hist1"), enter(&hist1)], [true, false, false]);
        let hidden = class.world.query("ada", |view| tutors::delegation(view, &request));
        assert_eq!(hidden.unwrap_err(), "NOT_FOUND", "a user can't delegate access they lack");
    }

    /// The tutor can read only the delegated thread and content that students may read, even if the user is an
    /// administrator.
    #[test]
    fn thread_delegation_limits_tutor_access() {
        let mut class = Class::new();
        add_material(&mut class, "solutions");
        // Create an administrator who is also enrolled as a student.
        let admin = class.world.person("dean", AccountRights { admin: true, ..AccountRights::default() });
        class.world.enroll(&class.course_id, &admin, EnrollmentType::Student);
        class.world.enroll(&class.other_course_id, &admin, EnrollmentType::Student);
        for title in ["a question", "another one"] {
            class.send("dean", CreateThreadRequest { title: title.into(), body: title.into(), ..cs101() }).unwrap();
        }
        let request = ListTutorsRequest { number: 2, ..cs101() };
        let read = |number| {
            let thread = GetThreadRequest { number, ..cs101() };
            query_as_tutor(&class, "dean", &request, |view| threads::get_thread(view, &thread)).map(|_| ())
        };
        assert_eq!((read(2), read(1)), (Ok(()), Err("NOT_FOUND".into())));
        let listed = |view: &View<'_>| -> crate::Result<usize> {
            let all = ListMaterialsRequest { ..cs101() };
            Ok(materials::list_materials(view, &all)?.materials.len())
        };
        assert_eq!(class.world.query("dean", listed), Ok(1));
        assert_eq!(query_as_tutor(&class, "dean", &request, listed), Ok(0), "admin rights are not delegated");
        let elsewhere = ListMasteryRequest { course: "hist1".into(), ..Default::default() };
        let mastery = query_as_tutor(&class, "dean", &request, |view| quizzes::list_mastery(view, &elsewhere));
        assert_eq!(mastery.unwrap_err(), "NOT_FOUND");
        let staff_delegation = class.world.query("ines", |view| tutors::delegation(view, &request));
        assert_eq!(staff_delegation.unwrap_err(), "WRONG_ROLE");
    }

    #[test]
    fn preview_reads_only_what_students_read() {
        let mut class = Class::new();
        add_material(&mut class, "solutions");
        class.assignment("hw1", 10, |it| it.description = "Add. <!-- It is 42. -->".into());
        class.assignment("hw2", 10, |it| it.published = false);
        class.send("ada", CreateThreadRequest { title: "Why?".into(), body: "Why?".into(), ..cs101() }).unwrap();
        let request = ListTutorsRequest { preview: true, ..cs101() };
        let prepare = PrepareAnswerRequest { preview: true, ..cs101() };

        let prepared = query_as_tutor(&class, "ines", &request, |view| tutors::prepare_answer(view, &prepare)).unwrap();
        let assignments = prepared.assignments.unwrap().assignments;
        assert_eq!(prepared.materials.unwrap().materials, []);
        assert_eq!(assignments.len(), 1);
        assert_eq!(assignments[0].settings.as_ref().unwrap().description.trim(), "Add.");

        let pages = ReadPagesRequest { material: "solutions".into(), ..cs101() };
        let thread = GetThreadRequest { number: 1, ..cs101() };
        let levels = ListMasteryRequest { user: "ada".into(), ..cs101() };
        assert!(query_as_tutor(&class, "ines", &request, |view| materials::material_file(view, &pages)).is_err());
        assert!(query_as_tutor(&class, "ines", &request, |view| threads::get_thread(view, &thread)).is_err());
        assert!(query_as_tutor(&class, "ines", &request, |view| quizzes::list_mastery(view, &levels)).is_err());
    }

    /// A preview is saved nowhere and needs no approval.
    #[test]
    fn students_cannot_preview() {
        let class = Class::new();
        let request = ListTutorsRequest { preview: true, ..cs101() };
        assert_eq!(class.world.query("ada", |view| tutors::delegation(view, &request)).unwrap_err(), "WRONG_ROLE");
        assert_eq!(class.ask("ada", &PrepareAnswerRequest { preview: true, ..cs101() }).unwrap_err(), "WRONG_ROLE");
    }

    #[test]
    fn notes_reach_the_tutor_but_not_the_student_app() {
        let mut class = Class::new();
        class.assignment("hw1", 10, |it| it.tutor_notes = "No loops yet.".into());
        let update = |notes: &str| UpdateCourseRequest { tutor_notes: Some(notes.into()), ..cs101() };
        class.send("ines", update("We use Zig.")).unwrap();
        assert!(class.send("ines", update(&"x".repeat(2_001))).is_err());

        let request = ListTutorsRequest { preview: true, ..cs101() };
        let prepare = PrepareAnswerRequest { preview: true, ..cs101() };
        let prepared = query_as_tutor(&class, "ines", &request, |view| tutors::prepare_answer(view, &prepare)).unwrap();
        assert_eq!(prepared.course.unwrap().tutor_notes, "We use Zig.");
        assert_eq!(prepared.assignments.unwrap().assignments.remove(0).settings.unwrap().tutor_notes, "No loops yet.");

        assert_eq!(class.view_of("ada").assignment("hw1").unwrap().settings.unwrap().tutor_notes, "");
        assert_eq!(class.ask("ada", &GetCourseRequest { ..cs101() }).unwrap().course.unwrap().tutor_notes, "");
    }
}
