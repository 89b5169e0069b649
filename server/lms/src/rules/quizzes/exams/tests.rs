use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{self, AskedOf, QuizSettings, ThreadVisibility};

use crate::requests::messages::threads::guard_answer;
use crate::requests::quizzes::fixture::{Exam, LIMIT_MS, TestResult, settings, single};

fn exam() -> Exam {
    let mut exam = Exam::new();
    exam.set(QuizSettings { exam: true, ..settings(vec![single(1)]) }).unwrap();
    exam
}

fn ask(exam: &mut Exam, who: &str, asked_of: AskedOf) -> TestResult<u64> {
    ask_in(exam, "cs101", who, asked_of)
}

fn ask_in(exam: &mut Exam, course: &str, who: &str, asked_of: AskedOf) -> TestResult<u64> {
    let request = v1::CreateThreadRequest {
        course: course.into(),
        title: "How?".into(),
        body: "How?".into(),
        visibility: ThreadVisibility::Private.into(),
        asked_of: asked_of.into(),
        ..v1::CreateThreadRequest::default()
    };
    let done: TestResult<v1::CreateThreadResponse> = exam.class.world.run(who, Body::CreateThread(request));
    done.map(|done| done.thread.unwrap().number)
}

fn reply(exam: &mut Exam, who: &str, number: u64) -> TestResult<v1::ReplyThreadResponse> {
    let request = v1::ReplyThreadRequest { course: "cs101".into(), number, body: "So.".into() };
    exam.class.world.run(who, Body::ReplyThread(request))
}

#[test]
fn student_cannot_post_or_ask_tutor_during_exam() {
    let mut exam = exam();
    let earlier_thread = ask(&mut exam, "ada", AskedOf::Instructor).unwrap();
    exam.start("ada").unwrap();
    let refused = || "EXAM_RUNNING".to_owned();
    for asked_of in [AskedOf::Instructor, AskedOf::Tutor] {
        assert_eq!(ask(&mut exam, "ada", asked_of), Err(refused()));
    }
    assert_eq!(reply(&mut exam, "ada", earlier_thread).map(drop), Err(refused()));
    assert!(ask(&mut exam, "bob", AskedOf::Tutor).is_ok(), "bob is not taking an exam");
    assert!(reply(&mut exam, "tom", earlier_thread).is_ok(), "staff can still reply");
    exam.finish("ada", 1).unwrap();
    assert!(ask(&mut exam, "ada", AskedOf::Tutor).is_ok());
    assert!(reply(&mut exam, "ada", earlier_thread).is_ok());
}

/// Teammates can read a team's draft, and other students can see a team's name. Either could leak an exam question.
#[test]
fn student_cannot_save_team_draft_or_join_team_during_exam() {
    let mut exam = exam();
    exam.class.team_up();
    exam.class.submit_as_team("lab");
    exam.class.assignment("essay", 10, |_| {});
    let sign_up = v1::UpdateTeamSetRequest {
        course: "cs101".into(),
        team_set: "labs".into(),
        self_sign_up: Some(true),
        ..Default::default()
    };
    exam.class.world.run::<v1::UpdateTeamSetResponse>("ines", Body::UpdateTeamSet(sign_up)).unwrap();
    let draft = |exam: &mut Exam, who: &str, assignment: &str| -> TestResult<()> {
        let (course, assignment, text) = ("cs101".into(), assignment.into(), "What is the first answer?".into());
        let request = v1::SaveDraftRequest { course, assignment, text, ..Default::default() };
        exam.class.world.run::<v1::SaveDraftResponse>(who, Body::SaveDraft(request)).map(drop)
    };
    exam.start("ada").unwrap();
    assert_eq!(draft(&mut exam, "ada", "lab"), Err("EXAM_RUNNING".into()));
    assert_eq!(draft(&mut exam, "ada", "essay"), Ok(()), "individual drafts are still allowed");
    assert_eq!(draft(&mut exam, "bob", "lab"), Ok(()));
    let (course, team_set, team) = ("cs101".into(), "labs".into(), "What is the first answer?".into());
    let joined: TestResult<v1::JoinTeamResponse> =
        exam.class.world.run("ada", Body::JoinTeam(v1::JoinTeamRequest { course, team_set, team }));
    assert_eq!(joined, Err("EXAM_RUNNING".into()));
    exam.finish("ada", 1).unwrap();
    assert_eq!(draft(&mut exam, "ada", "lab"), Ok(()));
}

#[test]
fn expired_exam_does_not_block_tutor() {
    let mut exam = exam();
    exam.start("ada").unwrap();
    exam.advance_time(LIMIT_MS + 1);
    assert!(ask(&mut exam, "ada", AskedOf::Tutor).is_ok());
}

#[test]
fn tutor_cannot_answer_earlier_question_during_exam() {
    let mut exam = exam();
    let number = ask(&mut exam, "ada", AskedOf::Tutor).unwrap();
    exam.start("ada").unwrap();
    exam.class.world.person("tutor", v1::AccountRights { tutor: true, ..Default::default() });
    let answer = v1::AnswerAsTutorRequest {
        course: "cs101".into(),
        number,
        answers: 1,
        body: "So.".into(),
        answer: Some(v1::TutorAnswer { end: v1::TutorEnd::Quoted.into(), ..Default::default() }),
    };
    let answered = |exam: &mut Exam| -> TestResult<v1::AnswerAsTutorResponse> {
        exam.class.world.run("tutor", Body::AnswerAsTutor(answer.clone()))
    };
    assert_eq!(answered(&mut exam), Err("EXAM_RUNNING".into()));
    // The tutor can't start or continue streaming an answer either.
    let guard = |exam: &Exam, key: Vec<u8>| {
        let guard = v1::GuardAnswerRequest { course: "cs101".into(), number, key };
        exam.class.world.query("tutor", |view| guard_answer(view, &guard)).map(drop)
    };
    let start_and_continue = |exam: &Exam| [guard(exam, vec![1; 32]), guard(exam, Vec::new())];
    assert_eq!(start_and_continue(&exam), [Err("EXAM_RUNNING".into()), Err("EXAM_RUNNING".into())]);
    exam.finish("ada", 1).unwrap();
    assert_eq!(start_and_continue(&exam), [Ok(()), Ok(())]);
    assert!(answered(&mut exam).is_ok());
}

#[test]
fn ordinary_quiz_does_not_block_tutor() {
    let mut exam = Exam::new();
    exam.start("ada").unwrap();
    assert!(ask(&mut exam, "ada", AskedOf::Tutor).is_ok());
}

#[test]
fn completing_course_lifts_exam_restriction() {
    let mut exam = Exam::new();
    exam.change_assignment(|it| it.lock_at_ms = None);
    exam.set(QuizSettings { exam: true, time_limit_seconds: 0, ..settings(vec![single(1)]) }).unwrap();
    assert_eq!(exam.start("ada").unwrap().ends_at_ms, None);
    let (ada, next_term) = (exam.class.ada.clone(), exam.class.world.course("cs102"));
    exam.class.world.enroll(&next_term, &ada, v1::EnrollmentType::Student);
    assert_eq!(ask_in(&mut exam, "cs102", "ada", AskedOf::Instructor), Err("EXAM_RUNNING".into()));
    exam.class.set_course_state(v1::CourseState::Completed);
    assert_eq!(exam.finish("ada", 1).unwrap_err(), "WRONG_STATE");
    assert!(ask_in(&mut exam, "cs102", "ada", AskedOf::Instructor).is_ok());
}
