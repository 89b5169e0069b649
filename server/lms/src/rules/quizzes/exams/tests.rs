use lectern_proto::v1::{self, AskedOf, QuizSettings, ThreadVisibility};

use crate::fixture::{RunResult, cs101, on};
use crate::requests::quizzes::fixture::{Exam, LIMIT_MS, settings, single};

fn exam() -> Exam {
    let mut exam = Exam::new();
    exam.set(QuizSettings { exam: true, ..settings(vec![single(1)]) }).unwrap();
    exam
}

fn ask(exam: &mut Exam, who: &str, asked_of: AskedOf) -> RunResult<u64> {
    ask_in(exam, "cs101", who, asked_of)
}

fn ask_in(exam: &mut Exam, course: &str, who: &str, asked_of: AskedOf) -> RunResult<u64> {
    let request = v1::CreateThreadRequest {
        course: course.into(),
        title: "How?".into(),
        body: "How?".into(),
        visibility: ThreadVisibility::Private.into(),
        asked_of: asked_of.into(),
        ..Default::default()
    };
    let done = exam.class.send(who, request);
    done.map(|done| done.thread.unwrap().number)
}

#[test]
fn student_cannot_post_or_ask_tutor_during_exam() {
    let mut exam = exam();
    let earlier_thread = ask(&mut exam, "ada", AskedOf::Instructor).unwrap();
    exam.start("ada").unwrap();
    let refused = || "EXAM_RUNNING".to_owned();
    assert_eq!(ask(&mut exam, "ada", AskedOf::Tutor), Err(refused()));
    assert_eq!(exam.class.by("ada").create_thread("How?", "How?", ThreadVisibility::Course).map(drop), Err(refused()));
    assert_eq!(exam.class.by("ada").reply(earlier_thread, "So.").map(drop), Err(refused()));
    assert!(ask(&mut exam, "bob", AskedOf::Tutor).is_ok(), "bob is not taking an exam");
    assert!(exam.class.by("tom").reply(earlier_thread, "So.").is_ok(), "staff can still reply");
    exam.finish("ada", 1).unwrap();
    assert!(ask(&mut exam, "ada", AskedOf::Tutor).is_ok());
    assert!(exam.class.by("ada").reply(earlier_thread, "So.").is_ok());
}

#[test]
fn student_can_ask_staff_about_running_exam() {
    let mut exam = exam();
    exam.class.assignment("hw1", 10, |_| {});
    exam.start("ada").unwrap();

    let number = ask(&mut exam, "ada", AskedOf::Instructor).unwrap();
    exam.class.by("tom").reply(number, "Which part?").unwrap();
    exam.class.by("ada").reply(number, "The first.").unwrap();
    exam.class.by("ada").mark_thread_read(number).unwrap();

    let list = exam.class.ask("ada", &v1::ListThreadsRequest { ..cs101() }).unwrap();
    assert_eq!(list.running_exam, "cs101/q1");
    assert_eq!((&*list.threads[0].assignment_slug, list.threads[0].message_count), ("q1", 3));

    let about_homework = v1::CreateThreadRequest { title: "How?".into(), body: "How?".into(), ..on("hw1") };
    assert_eq!(exam.class.send("ada", about_homework).unwrap_err(), "EXAM_RUNNING");
}

#[test]
fn exam_closes_forums_of_other_courses() {
    let mut exam = exam();
    let (ada, other) = (exam.class.ada.clone(), exam.class.world.course("cs102"));
    exam.class.world.enroll(&other, &ada, v1::EnrollmentType::Student);
    let number = ask_in(&mut exam, "cs102", "ada", AskedOf::Instructor).unwrap();

    exam.start("ada").unwrap();
    let request = v1::GetThreadRequest { course: "cs102".into(), number, ..Default::default() };
    assert_eq!(exam.class.ask("ada", &request).unwrap_err(), "EXAM_RUNNING");
}

/// Teammates can read a team's draft, and other students can see a team's name. Either could leak an exam question.
#[test]
fn student_cannot_save_team_draft_or_join_team_during_exam() {
    let mut exam = exam();
    exam.class.team_up();
    exam.class.submit_as_team("lab");
    exam.class.assignment("essay", 10, |_| {});
    let sign_up = v1::UpdateTeamSetRequest { team_set: "labs".into(), self_sign_up: Some(true), ..cs101() };
    exam.class.send("ines", sign_up).unwrap();
    let draft = |exam: &mut Exam, who: &str, assignment: &str| -> RunResult<()> {
        exam.class.by(who).save_draft(assignment, "What is the first answer?").map(drop)
    };
    exam.start("ada").unwrap();
    assert_eq!(draft(&mut exam, "ada", "lab"), Err("EXAM_RUNNING".into()));
    assert_eq!(draft(&mut exam, "ada", "essay"), Ok(()), "individual drafts are still allowed");
    assert_eq!(draft(&mut exam, "bob", "lab"), Ok(()));
    let (team_set, team) = ("labs".into(), "What is the first answer?".into());
    let joined = exam.class.send("ada", v1::JoinTeamRequest { team_set, team, ..cs101() });
    assert_eq!(joined, Err("EXAM_RUNNING".into()));
    exam.finish("ada", 1).unwrap();
    assert_eq!(draft(&mut exam, "ada", "lab"), Ok(()));
}

#[test]
fn expired_exam_does_not_block_tutor() {
    let mut exam = exam();
    exam.start("ada").unwrap();
    exam.class.advance_time(LIMIT_MS + 1);
    assert!(ask(&mut exam, "ada", AskedOf::Tutor).is_ok());
}

#[test]
fn tutor_cannot_answer_earlier_question_during_exam() {
    let mut exam = exam();
    let number = ask(&mut exam, "ada", AskedOf::Tutor).unwrap();
    exam.start("ada").unwrap();
    exam.class.world.person("tutor", v1::AccountRights { tutor: true, ..Default::default() });
    let answer = v1::AnswerAsTutorRequest {
        number,
        answers: 1,
        body: "So.".into(),
        answer: Some(v1::TutorAnswer { end: v1::TutorEnd::Quoted.into(), ..Default::default() }),
        ..cs101()
    };
    let answered =
        |exam: &mut Exam| -> RunResult<v1::AnswerAsTutorResponse> { exam.class.send("tutor", answer.clone()) };
    assert_eq!(answered(&mut exam), Err("EXAM_RUNNING".into()));
    // The tutor can't start or continue streaming an answer either.
    let guard = |exam: &Exam, key: Vec<u8>| {
        exam.class.ask("tutor", &v1::GuardAnswerRequest { number, key, ..cs101() }).map(drop)
    };
    let start_and_continue = |exam: &Exam| [guard(exam, vec![1; 32]), guard(exam, Vec::new())];
    assert_eq!(start_and_continue(&exam), [Err("EXAM_RUNNING".into()), Err("EXAM_RUNNING".into())]);
    exam.finish("ada", 1).unwrap();
    assert_eq!(start_and_continue(&exam), [Ok(()), Ok(())]);
    assert!(answered(&mut exam).is_ok());
}

#[test]
fn ordinary_quiz_does_not_block_tutor() {
    let mut exam = Exam::started();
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
