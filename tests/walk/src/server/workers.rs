//! Stand-ins for the runner and the tutor. They make up their results, and store them through the real commands.

use lectern_lms::{checks, handlers};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, ask_event::Event};
use tonic::Status;

use super::{ADDRESS, Caller, State};
use crate::long_text::LongText;

const RUNNER: &str = "runner";
const TUTOR: &str = "tutor";
const POINT: i64 = 10_000;

/// The trace of `class/files/double.py`.
const TRACE: &str = r#"{"files": ["double.py"], "end": "finished", "focus": 5, "steps": [
    {"kind": "call", "line": 1, "depth": 1},
    {"line": 5, "depth": 1, "values": [["number", "3"]]},
    {"kind": "call", "line": 1, "depth": 2, "name": "double", "text": "n=3", "values": [["n", "3"]]},
    {"line": 2, "depth": 2},
    {"kind": "return", "line": 2, "depth": 2, "name": "double", "text": "9"},
    {"line": 6, "depth": 1, "output": "9\n"}
]}"#;

impl State {
    pub(super) fn add_workers(&mut self) {
        self.world.person(RUNNER, v1::AccountRights { runner: true, ..Default::default() });
        self.world.person(TUTOR, v1::AccountRights { tutor: true, ..Default::default() });
    }

    /// Registers the tutor, and has it answer a student's question.
    pub fn start_tutor_thread(&mut self, student: &str, course: &str, question: &str) -> Result<(), Status> {
        let request = v1::RegisterTutorRequest { address: ADDRESS.into(), process: TUTOR.into(), secure: false };
        self.apply(&Caller::named(TUTOR), Body::RegisterTutor(request))?;

        let student = Caller::named(student);
        let request = v1::CreateThreadRequest {
            course: course.into(),
            title: question.into(),
            body: question.into(),
            visibility: v1::ThreadVisibility::Private.into(),
            asked_of: v1::AskedOf::Tutor.into(),
            ..Default::default()
        };
        let created: v1::CreateThreadResponse = self.apply_and_decode(&student, Body::CreateThread(request))?;

        let number = created.thread.unwrap_or_default().number;
        self.ask_tutor(&student, v1::AskRequest { course: course.into(), number, ..Default::default() }).map(drop)
    }

    /// Reports a result for the waiting work, unless an administrator has disabled the runner.
    pub(super) fn run_waiting_tests(&mut self) {
        let runner = Caller::named(RUNNER);
        let request = v1::LeaseChecksRequest { process: RUNNER.into(), most: 8, ..Default::default() };
        if !self.read(&runner, |view| checks::lease_needs_write(view, &request, "")).unwrap_or(false) {
            return;
        }

        let leased: v1::LeaseChecksResponse =
            self.apply_and_decode(&runner, Body::LeaseChecks(request)).expect("the runner gets work");
        for lease in leased.leases {
            let report = Some(report(lease.wants_traces));
            let request =
                v1::ReportCheckRequest { check_id: lease.check_id, lease: lease.lease, report, ..Default::default() };
            self.apply(&runner, Body::ReportCheck(request)).expect("the result is accepted");
        }
    }

    pub(super) fn ask_tutor(&mut self, caller: &Caller, request: v1::AskRequest) -> Result<Vec<v1::AskEvent>, Status> {
        let body = LongText::TUTOR_ANSWER.text();
        let citations = self.citations(caller, &request.course)?;
        let answer = Some(v1::TutorAnswer {
            end: v1::TutorEnd::Answered.into(),
            citations,
            style: "brief".into(),
            ..Default::default()
        });
        let mut done = v1::AnswerDone { body: body.clone(), answer: answer.clone(), ..Default::default() };

        if request.preview.is_none() {
            let v1::AskRequest { course, number, .. } = request;
            let wanted = v1::GetThreadRequest { course: course.clone(), number, ..Default::default() };
            let thread = self.read(caller, |view| handlers::get_thread(view, &wanted))?;
            let answers = thread.messages.last().map_or(0, |question| question.number);

            let request = v1::AnswerAsTutorRequest { course, number, answers, body: body.clone(), answer };
            self.apply(&Caller::named(TUTOR), Body::AnswerAsTutor(request))?;
            done.message = answers + 1;
        }

        let events = [Event::Piece(v1::AnswerPiece { text: body, unverified: false }), Event::Done(done)];
        Ok(events.map(|event| v1::AskEvent { event: Some(event) }).into())
    }

    /// Cites the first page of the course's first material.
    fn citations(&self, caller: &Caller, course: &str) -> Result<Vec<v1::Citation>, Status> {
        let request = v1::ListMaterialsRequest { course: course.into(), ..Default::default() };
        let materials = self.read(caller, |view| handlers::list_materials(view, &request))?.materials;
        let cite = |material: v1::Material| v1::Citation {
            material_id: material.material_id,
            material_slug: material.slug,
            material_title: material.title,
            pages: vec![1],
            verified: true,
            ..Default::default()
        };
        Ok(materials.into_iter().take(1).map(cite).collect())
    }
}

/// Returns a question of the requested difficulty, whose feedback is too long for a small screen.
pub(super) fn draft(request: &v1::DraftItemsRequest) -> v1::DraftedItem {
    let option = |text: &str, right| v1::ItemOption { text: text.into(), right, ..Default::default() };
    let item = v1::ItemContent {
        kind: v1::ItemKind::Choice.into(),
        prompt: "When does a loop end?".into(),
        options: vec![option("When its condition is false", true), option("Never", false)],
        difficulty: request.difficulty,
        points: POINT,
        feedback: "- The condition is tested first.\n".repeat(20),
        ..Default::default()
    };
    v1::DraftedItem { item: Some(item), on_passage: !request.passage.is_empty() }
}

/// Returns a result in which the first of the class's two tests fails.
fn report(with_trace: bool) -> v1::CheckReport {
    let test = |name: &str| v1::TestResult {
        name: name.into(),
        max_score: 5 * POINT,
        visibility: v1::TestVisibility::Visible.into(),
        ..Default::default()
    };
    let trace = if with_trace { TRACE.into() } else { String::new() };
    let failed = v1::TestResult { output: LongText::TEST_OUTPUT.text(), trace, ..test("three") };
    let passed = v1::TestResult { passed: true, score: 5 * POINT, ..test("two") };

    v1::CheckReport { score: 5 * POINT, max_score: 10 * POINT, tests: vec![failed, passed], ..Default::default() }
}
