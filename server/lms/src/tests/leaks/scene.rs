//! Builds the course that the leak tests run against.

use lectern_proto::v1::{self, SubmissionType, ThreadVisibility};

use crate::access::context::Event;
use crate::fixture::files::declare;
use crate::fixture::send::Command;
use crate::fixture::{Class, HOUR_MS, cs101, on, sample};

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

    pub(crate) fn send<C: Command>(&mut self, who: &str, command: C) -> C::Response {
        let done = self.class.send(who, command).unwrap();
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
        let module_id = module_id.into();
        let request =
            v1::CreateMaterialRequest { module_id, release_at_ms, ..sample::material(slug, title, upload_id) };
        let material = self.send("ines", request).material.unwrap();
        self.file_ids.push(material.file.unwrap().file_id);
    }

    pub(crate) fn add_materials(&mut self) {
        let later = Some(self.class.world.now_ms + HOUR_MS);
        self.add_material("open", "title-of-released-material", "open.md", None, "");
        self.send("bob", v1::MarkOpenedRequest { material: "open".into(), ..cs101() });
        self.add_material("closed", "title-of-unreleased-material", "file-of-unreleased-material.md", later, "");
        let module =
            v1::CreateModuleRequest { name: "name-of-unreleased-module".into(), release_at_ms: later, ..cs101() };
        let module = self.send("ines", module);
        let module_id = module.module.unwrap().module_id;
        self.add_material("inside", "material-in-unreleased-module", "file-in-unreleased-module.md", None, &module_id);
    }

    pub(crate) fn add_assignment(&mut self, slug: &str, settings: v1::AssignmentSettings, attachment: &str) {
        let upload_id = self.class.upload("ines", &[(attachment, b"words")]);
        let request = v1::CreateAssignmentRequest {
            slug: slug.into(),
            settings: Some(v1::AssignmentSettings {
                points_possible: settings.points_possible.max(10),
                submission_types: vec![SubmissionType::Text.into(), SubmissionType::Files.into()],
                post_manually: true,
                ..settings
            }),
            attachments_upload_id: upload_id,
            ..cs101()
        };
        let made = self.send("ines", request);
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
            let request = v1::SubmitRequest { text: text.into(), comment: "comment-of-bob".into(), ..on(assignment) };
            self.send("bob", request);
        }
        let pledge = self.class.pledge("bob", "hw1", &[("file-of-bob.txt", b"more")]).unwrap();
        self.upload_ids.push(pledge.upload.unwrap().upload_id);
        self.send("bob", v1::SaveDraftRequest { text: "draft-of-bob".into(), ..on("hw1") });
        for (user, attempt) in [("ada", 0), ("bob", 2)] {
            let grade = v1::SetGradeRequest {
                user: user.into(),
                score: 7,
                feedback: "feedback-that-is-hidden".into(),
                reason: "reason-in-the-audit".into(),
                attempt,
                ..on("hw1")
            };
            self.send("tom", grade);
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
        self.send("ines", v1::SetRubricRequest { criteria: vec![criterion("one"), criterion("two")], ..on("hw1") });
        let mark = |criterion: &str, comment: &str| v1::MarkChange {
            criterion: criterion.into(),
            points: Some(3),
            comment: comment.into(),
            ..v1::MarkChange::default()
        };
        let ada_marks = vec![mark("one", "comment-on-a-hidden-mark"), mark("two", "")];
        for (user, attempt, marks) in [("ada", 0, ada_marks), ("bob", 2, vec![mark("one", "comment-on-half-a-grade")])]
        {
            self.send("tom", v1::SetMarksRequest { user: user.into(), attempt, marks, ..on("hw1") });
        }
        self.send("tom", v1::HoldGradingRequest { user: "bob".into(), ..on("hw1") });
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
        let given = self.send("tom", v1::GiveFeedbackRequest { students, ..on("hw1") });
        let grades = given.changes.into_iter().filter_map(|change| change.after);
        self.file_ids.extend(grades.flat_map(|grade| grade.feedback_files).map(|file| file.file_id));
    }

    pub(crate) fn add_threads(&mut self) {
        let private = ("title-of-bobs-private-question", "words-of-bobs-private-question");
        self.send("bob", sample::question(private.0, private.1, ThreadVisibility::Private));
        self.send("bob", sample::question("title-of-an-open-question", "Why?", ThreadVisibility::Course));
        let announcement =
            v1::CreateAnnouncementRequest { title: "News".into(), body: "words-of-an-announcement".into(), ..cs101() };
        self.send("ines", announcement);
        self.add_tutor_answer();
        let open = ("title-of-what-was-made-private", "Is 42 right?");
        self.send("bob", sample::question(open.0, open.1, ThreadVisibility::Course));
        self.moderate();
    }

    /// Bob posts a solution in his first public thread. Tom hides that message and makes bob's second public thread
    /// private.
    pub(crate) fn moderate(&mut self) {
        self.send("bob", v1::ReplyThreadRequest { number: 2, body: "solution-that-was-taken-down".into(), ..cs101() });
        self.send("tom", v1::HideMessageRequest { number: 2, message: 2, ..cs101() });
        self.send("tom", v1::MakeThreadPrivateRequest { number: 4, ..cs101() });
    }

    /// Adds a question from bob to the tutor, with an answer that the staff haven't reviewed yet.
    pub(crate) fn add_tutor_answer(&mut self) {
        self.class.world.person("owl", v1::AccountRights { tutor: true, ..v1::AccountRights::default() });
        let review = v1::UpdateCourseRequest { tutor_mode: Some(v1::TutorMode::Review.into()), ..cs101() };
        self.send("ines", review);
        let question = v1::CreateThreadRequest {
            title: "Why?".into(),
            body: "Why?".into(),
            asked_of: v1::AskedOf::Tutor.into(),
            ..cs101()
        };
        let asked = self.send("bob", question);
        let answer = v1::AnswerAsTutorRequest {
            number: asked.thread.unwrap().number,
            answers: 1,
            body: "answer-that-waits-for-approval".into(),
            answer: Some(v1::TutorAnswer { end: v1::TutorEnd::Answered.into(), ..v1::TutorAnswer::default() }),
            ..cs101()
        };
        self.send("owl", answer);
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
        self.send("ines", v1::CreateItemsRequest { items, ..cs101() });
        let settings = v1::AssignmentSettings {
            title: "The exam".into(),
            submission_types: vec![SubmissionType::Quiz.into()],
            published: true,
            ..v1::AssignmentSettings::default()
        };
        self.send("ines", v1::CreateAssignmentRequest { slug: "exam".into(), settings: Some(settings), ..cs101() });
        let settings = v1::QuizSettings {
            entries: vec![v1::QuizEntry { item: 1, ..v1::QuizEntry::default() }],
            scores: v1::ResultsWhen::AfterClose.into(),
            answers: v1::ResultsWhen::AfterClose.into(),
            access_code: "code-of-the-quiz".into(),
            exam: true,
            ..v1::QuizSettings::default()
        };
        self.send("ines", v1::SetQuizRequest { settings: Some(settings), ..on("exam") });
        self.send("bob", v1::StartQuizAttemptRequest { access_code: "code-of-the-quiz".into(), ..on("exam") });
        let save = v1::SaveAnswerRequest {
            attempt: 1,
            number: 1,
            answer: Some(v1::Answer { text: "answer-of-bob-in-the-quiz".into(), ..v1::Answer::default() }),
            ..on("exam")
        };
        self.send("bob", save);
    }

    /// Submits bob's quiz attempt.
    pub(crate) fn finish_quiz(&mut self) {
        self.send("bob", v1::FinishQuizAttemptRequest { attempt: 1, ..on("exam") });
    }
}
