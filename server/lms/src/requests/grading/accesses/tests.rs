use super::*;
use crate::access::actor::Actor;
use crate::access::read_recorder::ReadRecorder;
use crate::fixture::{Class, RunResult, cs101, on};
use crate::requests::coursework::{attempts, files};

/// Runs a query as user `who` and returns the recorded reads as (reader id, student id) pairs.
fn recorded_reads(class: &Class, who: &str, query: impl FnOnce(&View<'_>)) -> Vec<(String, String)> {
    let recorder = ReadRecorder::default();
    let actor = Actor::by_token(&class.world.store, &crate::testing::token(who), class.world.now_ms).unwrap();
    let view = View { store: &class.world.store, actor: &actor, now_ms: class.world.now_ms, recorder: Some(&recorder) };
    query(&view);
    recorder.into_reads().into_iter().map(|seen| (seen.reader_id, seen.student_id)).collect()
}

fn record_access(class: &mut Class, reader: &str, student: &str, assignment: &str) -> RunResult<()> {
    let access = NotedAccess {
        course_id: class.course_id.clone(),
        assignment_id: assignment.into(),
        student_id: student.into(),
        reader_id: reader.into(),
    };
    class.send("", v1::NoteAccessesRequest { accesses: vec![access] }).map(drop)
}

#[test]
fn reading_of_student_work_by_staff_is_recorded() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.submission_types.push(v1::SubmissionType::Files.into()));
    let submission = class.submit_files("ada", "hw1", &[("essay.txt", b"my work")]).unwrap().submission.unwrap();
    let one = v1::GetSubmissionRequest { user: "ada".into(), ..on("hw1") };
    let all = v1::ListAttemptsRequest { user: "ada".into(), ..on("hw1") };
    let list = v1::ListSubmissionsRequest { ..on("hw1") };
    let tom = class.world.user_id("tom").to_string();
    let expected = vec![(tom, class.ada.clone())];
    assert_eq!(recorded_reads(&class, "tom", |view| drop(attempts::get_submission(view, &one).unwrap())), expected);
    assert_eq!(recorded_reads(&class, "tom", |view| drop(attempts::list_attempts(view, &all).unwrap())), expected);
    let file_id = submission.files[0].file_id.clone();
    assert_eq!(recorded_reads(&class, "tom", |view| drop(files::open_file(view, &file_id).unwrap())), expected);

    // Neither her own read nor a list without the work is recorded.
    assert_eq!(recorded_reads(&class, "ada", |view| drop(attempts::get_submission(view, &one).unwrap())), []);
    assert_eq!(recorded_reads(&class, "tom", |view| drop(attempts::list_submissions(view, &list).unwrap())), []);
}

/// Only the course's instructors can read the access log.
#[test]
fn reads_in_access_log_are_grouped_by_day() {
    let mut class = Class::new();
    let hw1 = class.assignment("hw1", 10, |_| {});
    let (ada, bob) = (class.ada.clone(), class.bob.clone());
    let tom = class.world.user_id("tom").to_string();
    let list = |class: &Class, who: &str, student: &str| {
        let listed = class.ask(who, &v1::ListAccessesRequest { student: student.into(), ..cs101() })?;
        let line = |it: v1::Access| (it.student.unwrap().username, it.assignment_slug, it.last_at_ms - it.first_at_ms);
        Ok::<_, String>(listed.accesses.into_iter().map(line).collect::<Vec<_>>())
    };
    record_access(&mut class, &tom, &ada, &hw1).unwrap();
    class.world.now_ms += 1_000;
    record_access(&mut class, &tom, &ada, &hw1).unwrap();
    record_access(&mut class, &tom, &bob, &hw1).unwrap();
    class.world.now_ms += DAY_MS;
    record_access(&mut class, &tom, &ada, &hw1).unwrap();
    let day = |student: &str, span| (student.to_owned(), "hw1".to_owned(), span);
    assert_eq!(list(&class, "ines", "ada"), Ok(vec![day("ada", 0), day("ada", 1_000)]));
    assert_eq!(list(&class, "ines", "").map(|all| all.len()), Ok(3));
    assert_eq!(list(&class, "tom", ""), Err("WRONG_ROLE".into()));
    assert_eq!(list(&class, "ada", ""), Err("WRONG_ROLE".into()));
    assert_eq!(record_access(&mut class, "x", &ada, &hw1), Err("INVALID_ARGUMENT".into()));
}
