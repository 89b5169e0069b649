//! Builds the course that the leak tests run against.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, SubmissionType, ThreadVisibility};
use prost::Message;

use crate::access::context::Event;
use crate::fixture::{Class, HOUR_MS};
use crate::fixture_files::declare;
use crate::tests::leaks::COURSE;

/// A course with a recognisable secret string in every kind of content.
pub(crate) struct Scene {
    pub(crate) class: Class,
    /// The ids of the files created so far, so that tests can try to open each one.
    pub(crate) file_ids: Vec<String>,
    pub(crate) upload_ids: Vec<String>,
    pub(crate) events: Vec<Event>,
}

impl Scene {
    pub(crate) fn new() -> Self {
        let mut class = Class::new();
        // Advance the clock, so that later events count as new to the users who just enrolled.
        class.world.now_ms += 1;
        let mut scene = Self { class, file_ids: Vec::new(), upload_ids: Vec::new(), events: Vec::new() };
        scene.add_materials();
        scene.add_assignments();
        scene.add_graded_work();
        scene.add_threads();
        scene.add_quiz();
        scene.add_checks();
        scene.add_formulas("hw1", "locked");
        scene
    }

    /// Adds calculated columns and a result table, and gives the assignment `guarded` a prerequisite. All of these
    /// depend on the assignment `source`.
    pub(crate) fn add_formulas(&mut self, source: &str, guarded: &str) {
        let column = |name: &str, formula: String| v1::CalculatedColumn { name: name.into(), formula };
        let columns = vec![column("score", format!("min({source}, 1000)")), column("sent", format!("done({source})"))];
        let results = ["pass: score > 0 and sent", "fail"].map(lectern_grading::results::parse_row).into();
        self.class.set_policy(v1::GradingPolicy { columns, results, ..v1::GradingPolicy::default() }).unwrap();
        self.class.change_settings(guarded, |settings| settings.prerequisite = "score >= 0 and sent >= 0".into());
    }

    pub(crate) fn run<R: Message + Default>(&mut self, who: &str, body: Body) -> R {
        let done = self.class.world.run(who, body).unwrap();
        self.events.append(&mut self.class.world.events);
        done
    }

    pub(crate) fn add_material(
        &mut self,
        slug: &str,
        title: &str,
        file: &str,
        release_at_ms: Option<i64>,
        module_id: &str,
    ) {
        let upload_id = self.class.upload("ines", &[(file, b"words")]);
        let request = v1::CreateMaterialRequest {
            course: COURSE.into(),
            slug: slug.into(),
            title: title.into(),
            module_id: module_id.into(),
            upload_id,
            release_at_ms,
        };
        let made: v1::CreateMaterialResponse = self.run("ines", Body::CreateMaterial(request));
        self.file_ids.push(made.material.unwrap().file.unwrap().file_id);
    }

    pub(crate) fn add_materials(&mut self) {
        let later = Some(self.class.world.now_ms + HOUR_MS);
        self.add_material("open", "title-of-released-material", "open.md", None, "");
        let opened = v1::MarkOpenedRequest { course: COURSE.into(), material: "open".into() };
        self.run::<v1::MarkOpenedResponse>("bob", Body::MarkOpened(opened));
        self.add_material("closed", "title-of-unreleased-material", "file-of-unreleased-material.md", later, "");
        let module = v1::CreateModuleRequest {
            course: COURSE.into(),
            name: "name-of-unreleased-module".into(),
            release_at_ms: later,
        };
        let module: v1::CreateModuleResponse = self.run("ines", Body::CreateModule(module));
        let module_id = module.module.unwrap().module_id;
        self.add_material("inside", "material-in-unreleased-module", "file-in-unreleased-module.md", None, &module_id);
    }

    pub(crate) fn add_assignment(&mut self, slug: &str, settings: v1::AssignmentSettings, attachment: &str) {
        let upload_id = self.class.upload("ines", &[(attachment, b"words")]);
        let request = v1::CreateAssignmentRequest {
            course: COURSE.into(),
            slug: slug.into(),
            settings: Some(v1::AssignmentSettings {
                points_possible: settings.points_possible.max(10),
                submission_types: vec![SubmissionType::Text.into(), SubmissionType::Files.into()],
                post_manually: true,
                ..settings
            }),
            attachments_upload_id: upload_id,
        };
        let made: v1::CreateAssignmentResponse = self.run("ines", Body::CreateAssignment(request));
        self.file_ids.extend(made.assignment.unwrap().attachments.into_iter().map(|file| file.file_id));
    }

    pub(crate) fn add_assignments(&mut self) {
        let now_ms = self.class.world.now_ms;
        let published = v1::AssignmentSettings { published: true, ..v1::AssignmentSettings::default() };
        let open = v1::AssignmentSettings { title: "title-of-open-work".into(), ..published.clone() };
        self.add_assignment("hw1", open, "open.pdf");
        let past = v1::AssignmentSettings {
            title: "Past".into(),
            due_at_ms: Some(now_ms - HOUR_MS),
            lock_at_ms: Some(now_ms - HOUR_MS),
            ..published.clone()
        };
        self.add_assignment("past", past, "past.pdf");
        let unpublished = v1::AssignmentSettings {
            title: "title-of-unpublished-work".into(),
            published: false,
            ..v1::AssignmentSettings::default()
        };
        self.add_assignment("unpublished", unpublished, "unpublished.pdf");
        let locked = v1::AssignmentSettings {
            title: "Locked".into(),
            description: "description-of-locked-work".into(),
            unlock_at_ms: Some(now_ms + HOUR_MS),
            ..published
        };
        self.add_assignment("locked", locked, "attached-to-locked-work.pdf");
    }

    pub(crate) fn add_graded_work(&mut self) {
        let submitted = self.class.submit_files("bob", "hw1", &[("file-of-bob.txt", b"bytes")]).unwrap();
        self.events.append(&mut self.class.world.events);
        self.file_ids.extend(submitted.submission.unwrap().files.into_iter().map(|file| file.file_id));
        for (assignment, text) in [("hw1", "text-of-bob"), ("past", "late-words-of-bob")] {
            let request = v1::SubmitRequest {
                course: COURSE.into(),
                assignment: assignment.into(),
                text: text.into(),
                comment: "comment-of-bob".into(),
                ..v1::SubmitRequest::default()
            };
            self.run::<v1::SubmitResponse>("bob", Body::Submit(request));
        }
        let pledge = self.class.pledge("bob", "hw1", &[("file-of-bob.txt", b"more")]).unwrap();
        self.upload_ids.push(pledge.upload.unwrap().upload_id);
        let draft = v1::SaveDraftRequest {
            course: COURSE.into(),
            assignment: "hw1".into(),
            text: "draft-of-bob".into(),
            ..v1::SaveDraftRequest::default()
        };
        self.run::<v1::SaveDraftResponse>("bob", Body::SaveDraft(draft));
        for (user, attempt) in [("ada", 0), ("bob", 2)] {
            let grade = v1::SetGradeRequest {
                course: COURSE.into(),
                assignment: "hw1".into(),
                user: user.into(),
                score: 7,
                feedback: "feedback-that-is-hidden".into(),
                reason: "reason-in-the-audit".into(),
                attempt,
                ..v1::SetGradeRequest::default()
            };
            self.run::<v1::SetGradeResponse>("tom", Body::SetGrade(grade));
        }
        self.add_feedback_files();
        self.add_rubric();
    }

    /// Adds a rubric with two criteria. Scores ada's work on both criteria, and bob's on only one.
    pub(crate) fn add_rubric(&mut self) {
        let criterion = |key: &str| v1::Criterion {
            key: key.into(),
            title: format!("title-of-criterion-{key}"),
            points: 5,
            ..v1::Criterion::default()
        };
        let request = v1::SetRubricRequest {
            course: COURSE.into(),
            assignment: "hw1".into(),
            criteria: vec![criterion("one"), criterion("two")],
            ..v1::SetRubricRequest::default()
        };
        self.run::<v1::SetRubricResponse>("ines", Body::SetRubric(request));
        let mark = |criterion: &str, comment: &str| v1::MarkChange {
            criterion: criterion.into(),
            points: Some(3),
            comment: comment.into(),
            ..v1::MarkChange::default()
        };
        let ada_marks = vec![mark("one", "comment-on-a-hidden-mark"), mark("two", "")];
        for (user, attempt, marks) in [("ada", 0, ada_marks), ("bob", 2, vec![mark("one", "comment-on-half-a-grade")])]
        {
            let request = v1::SetMarksRequest {
                course: COURSE.into(),
                assignment: "hw1".into(),
                user: user.into(),
                attempt,
                marks,
                ..v1::SetMarksRequest::default()
            };
            self.run::<v1::SetMarksResponse>("tom", Body::SetMarks(request));
        }
        let hold = v1::HoldGradingRequest {
            course: COURSE.into(),
            assignment: "hw1".into(),
            user: "bob".into(),
            ..v1::HoldGradingRequest::default()
        };
        self.run::<v1::HoldGradingResponse>("tom", Body::HoldGrading(hold));
    }

    /// Attaches a feedback file to ada's grade and to bob's.
    pub(crate) fn add_feedback_files(&mut self) {
        let file: (&str, &[u8]) = ("file-of-hidden-feedback.txt", b"words");
        let mut students = Vec::new();
        for (user, attempt) in [("ada", 0), ("bob", 2)] {
            students.push(v1::StudentFeedback {
                user: user.into(),
                attempt,
                base_revision: 1,
                replace_files: true,
                files: vec![declare(file.0, file.1)],
                upload_id: self.class.upload("tom", &[file]),
                ..v1::StudentFeedback::default()
            });
        }
        let (course, assignment) = (COURSE.into(), "hw1".into());
        let request = v1::GiveFeedbackRequest { course, assignment, students, reason: String::new() };
        let given: v1::GiveFeedbackResponse = self.run("tom", Body::GiveFeedback(request));
        let grades = given.changes.into_iter().filter_map(|change| change.after);
        self.file_ids.extend(grades.flat_map(|grade| grade.feedback_files).map(|file| file.file_id));
    }

    pub(crate) fn add_threads(&mut self) {
        let ask = |title: &str, body: &str, visibility: ThreadVisibility| {
            Body::CreateThread(v1::CreateThreadRequest {
                course: COURSE.into(),
                title: title.into(),
                body: body.into(),
                visibility: visibility.into(),
                ..v1::CreateThreadRequest::default()
            })
        };
        let private = ("title-of-bobs-private-question", "words-of-bobs-private-question");
        self.run::<v1::CreateThreadResponse>("bob", ask(private.0, private.1, ThreadVisibility::Private));
        self.run::<v1::CreateThreadResponse>("bob", ask("title-of-an-open-question", "Why?", ThreadVisibility::Course));
        let announcement = v1::CreateAnnouncementRequest {
            course: COURSE.into(),
            title: "News".into(),
            body: "words-of-an-announcement".into(),
            sections: Vec::new(),
        };
        self.run::<v1::CreateAnnouncementResponse>("ines", Body::CreateAnnouncement(announcement));
        self.add_tutor_answer();
        let open = ("title-of-what-was-made-private", "Is 42 right?");
        self.run::<v1::CreateThreadResponse>("bob", ask(open.0, open.1, ThreadVisibility::Course));
        self.moderate();
    }

    /// Bob posts a solution in his first public thread. Tom hides that message and makes bob's second public thread
    /// private.
    pub(crate) fn moderate(&mut self) {
        let course = || COURSE.to_owned();
        let reply = v1::ReplyThreadRequest { course: course(), number: 2, body: "solution-that-was-taken-down".into() };
        self.run::<v1::ReplyThreadResponse>("bob", Body::ReplyThread(reply));
        let hide = v1::HideMessageRequest { course: course(), number: 2, message: 2, ..Default::default() };
        self.run::<v1::HideMessageResponse>("tom", Body::HideMessage(hide));
        let make_private = v1::MakeThreadPrivateRequest { course: course(), number: 4, ..Default::default() };
        self.run::<v1::MakeThreadPrivateResponse>("tom", Body::MakeThreadPrivate(make_private));
    }

    /// Adds a question from bob to the tutor, with an answer that the staff haven't reviewed yet.
    pub(crate) fn add_tutor_answer(&mut self) {
        self.class.world.person("owl", v1::AccountRights { tutor: true, ..v1::AccountRights::default() });
        let review = v1::UpdateCourseRequest {
            course: COURSE.into(),
            tutor_mode: Some(v1::TutorMode::Review.into()),
            ..v1::UpdateCourseRequest::default()
        };
        self.run::<v1::UpdateCourseResponse>("ines", Body::UpdateCourse(review));
        let question = v1::CreateThreadRequest {
            course: COURSE.into(),
            title: "Why?".into(),
            body: "Why?".into(),
            asked_of: v1::AskedOf::Tutor.into(),
            ..v1::CreateThreadRequest::default()
        };
        let asked: v1::CreateThreadResponse = self.run("bob", Body::CreateThread(question));
        let answer = v1::AnswerAsTutorRequest {
            course: COURSE.into(),
            number: asked.thread.unwrap().number,
            answers: 1,
            body: "answer-that-waits-for-approval".into(),
            answer: Some(v1::TutorAnswer { end: v1::TutorEnd::Answered.into(), ..v1::TutorAnswer::default() }),
        };
        self.run::<v1::AnswerAsTutorResponse>("owl", Body::AnswerAsTutor(answer));
    }

    /// Creates the quiz `exam` from the first question in the question bank. Bob starts an attempt and saves an answer.
    pub(crate) fn add_quiz(&mut self) {
        let item = |prompt: &str| v1::ItemContent {
            kind: v1::ItemKind::ShortText.into(),
            prompt: prompt.into(),
            accepted: vec!["right-answer-of-the-quiz".into()],
            topics: vec!["topic-of-the-quiz".into()],
            difficulty: 1,
            points: 10,
            feedback: "feedback-of-the-quiz".into(),
            ..v1::ItemContent::default()
        };
        let items = vec![item("prompt-of-the-quiz"), item("prompt-of-an-item-nobody-was-asked")];
        let (course, assignment) = (COURSE.to_owned(), "exam".to_owned());
        let add = v1::CreateItemsRequest { course: course.clone(), items, drafted: false };
        self.run::<v1::CreateItemsResponse>("ines", Body::CreateItems(add));
        let settings = v1::AssignmentSettings {
            title: "The exam".into(),
            submission_types: vec![SubmissionType::Quiz.into()],
            published: true,
            ..v1::AssignmentSettings::default()
        };
        let request = v1::CreateAssignmentRequest {
            course: course.clone(),
            slug: assignment.clone(),
            settings: Some(settings),
            ..v1::CreateAssignmentRequest::default()
        };
        self.run::<v1::CreateAssignmentResponse>("ines", Body::CreateAssignment(request));
        let settings = v1::QuizSettings {
            entries: vec![v1::QuizEntry { item: 1, ..v1::QuizEntry::default() }],
            scores: v1::ResultsWhen::AfterClose.into(),
            answers: v1::ResultsWhen::AfterClose.into(),
            access_code: "code-of-the-quiz".into(),
            exam: true,
            ..v1::QuizSettings::default()
        };
        let set = v1::SetQuizRequest {
            course: course.clone(),
            assignment: assignment.clone(),
            settings: Some(settings),
            ..v1::SetQuizRequest::default()
        };
        self.run::<v1::SetQuizResponse>("ines", Body::SetQuiz(set));
        let start = v1::StartQuizAttemptRequest {
            course: course.clone(),
            assignment: assignment.clone(),
            access_code: "code-of-the-quiz".into(),
        };
        self.run::<v1::StartQuizAttemptResponse>("bob", Body::StartQuizAttempt(start));
        let save = v1::SaveAnswerRequest {
            course,
            assignment,
            attempt: 1,
            number: 1,
            answer: Some(v1::Answer { text: "answer-of-bob-in-the-quiz".into(), ..v1::Answer::default() }),
            base_revision: 0,
        };
        self.run::<v1::SaveAnswerResponse>("bob", Body::SaveAnswer(save));
    }

    /// Submits bob's quiz attempt.
    pub(crate) fn finish_quiz(&mut self) {
        let (course, assignment) = (COURSE.to_owned(), "exam".to_owned());
        let finish = v1::FinishQuizAttemptRequest { course, assignment, attempt: 1 };
        self.run::<v1::FinishQuizAttemptResponse>("bob", Body::FinishQuizAttempt(finish));
    }
}
