//! Work that is graded anonymously: no answer to the staff has it together with its student.

use crate::access::context::View;
use crate::store::refusal::Failure;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::{POINT, v1};
use prost::{Message, encoding::encode_varint};

use crate::fixture::{Class, HOUR_MS};
use crate::leaks_tests::scene::Scene;
use crate::leaks_tests::{COURSE, contains};
use crate::requests::attempts;
use crate::store::refusal;

/// Of bob's work that is graded anonymously: 7.3131 points, a number that nothing else is.
pub(crate) const BLIND_SCORE: i64 = 73_131;
/// The assignments to which bob submitted: alone, too late, and with ada.
pub(crate) const BLIND: [&str; 3] = ["blind", "blind-past", "blind-team"];

impl Scene {
    /// A course whose only work is graded anonymously: bob's, and tom's grades of it.
    fn blind() -> Self {
        let class = Class::new();
        let mut scene = Self { class, file_ids: Vec::new(), upload_ids: Vec::new(), events: Vec::new() };
        let now_ms = scene.class.world.now_ms;
        let settings = v1::AssignmentSettings {
            title: "Blind".into(),
            points_possible: 10 * POINT,
            anonymous_grading: true,
            published: true,
            ..v1::AssignmentSettings::default()
        };
        scene.class.team_up();
        let past = Some(now_ms - HOUR_MS);
        let late = v1::AssignmentSettings { due_at_ms: past, lock_at_ms: past, ..settings.clone() };
        let together = v1::AssignmentSettings { team_set: "labs".into(), ..settings.clone() };
        for (slug, settings) in BLIND.into_iter().zip([settings, late, together]) {
            scene.assignment(slug, settings, "task.pdf");
            if slug == "blind" {
                scene.set_checker(slug);
            }
            let file = if slug == "blind-team" { "Name of bob and Name of ada.txt" } else { "Name of bob (bob).txt" };
            let handed_in = scene.class.hand_in("bob", slug, &[(file, b"bytes")]).unwrap();
            scene.events.append(&mut scene.class.world.events);
            let files = handed_in.submission.map(|it| it.files).or(handed_in.extension_request.map(|it| it.files));
            scene.file_ids.extend(files.unwrap().into_iter().map(|file| file.file_id));
            let request = v1::SubmitRequest {
                course: COURSE.into(),
                assignment: slug.into(),
                text: "words-of-blind-work".into(),
                comment: "comment-of-blind-work".into(),
                ..v1::SubmitRequest::default()
            };
            scene.run::<v1::SubmitResponse>("bob", Body::Submit(request));
        }
        let choose = v1::ChooseAttemptRequest {
            course: COURSE.into(),
            assignment: "blind".into(),
            attempt: 1,
            ..Default::default()
        };
        scene.run::<v1::ChooseAttemptResponse>("bob", Body::ChooseAttempt(choose));
        for slug in ["blind", "blind-team"] {
            let grade = v1::SetGradeRequest {
                course: COURSE.into(),
                assignment: slug.into(),
                user: scene.number_at(slug),
                score: BLIND_SCORE,
                feedback: "feedback-on-blind-work".into(),
                attempt: 1,
                ..v1::SetGradeRequest::default()
            };
            scene.run::<v1::SetGradeResponse>("tom", Body::SetGrade(grade));
        }
        scene.check_work();
        scene.mark_blindly();
        // More is on its way, and its name is known already.
        scene.class.pledge("bob", "blind", &[("Name of bob, again.txt", b"more")]).unwrap();
        scene
    }

    /// Tom marks bob's work by a rubric, comments on his file, and has it open.
    fn mark_blindly(&mut self) {
        let (course, assignment, user) = (COURSE.to_owned(), "blind".to_owned(), self.number_at("blind"));
        let criterion =
            v1::Criterion { key: "all".into(), title: "All".into(), points: 10 * POINT, ..v1::Criterion::default() };
        let rubric = v1::SetRubricRequest {
            course: course.clone(),
            assignment: assignment.clone(),
            criteria: vec![criterion],
            ..v1::SetRubricRequest::default()
        };
        self.run::<v1::SetRubricResponse>("ines", Body::SetRubric(rubric));
        let mark = v1::MarkChange {
            criterion: "all".into(),
            points: Some(BLIND_SCORE),
            comment: "comment-on-a-blind-mark".into(),
            ..v1::MarkChange::default()
        };
        let marks = v1::SetMarksRequest {
            course: course.clone(),
            assignment: assignment.clone(),
            user: user.clone(),
            attempt: 1,
            marks: vec![mark],
            ..v1::SetMarksRequest::default()
        };
        self.run::<v1::SetMarksResponse>("tom", Body::SetMarks(marks));
        let comment = v1::CommentOnLineRequest {
            course: course.clone(),
            assignment: assignment.clone(),
            user: user.clone(),
            attempt: 1,
            file_id: self.file_of_bob(&user),
            line: 1,
            text: "comment-on-a-blind-line".into(),
            ..v1::CommentOnLineRequest::default()
        };
        self.run::<v1::CommentOnLineResponse>("tom", Body::CommentOnLine(comment));
        let hold = v1::HoldGradingRequest { course, assignment, user, ..v1::HoldGradingRequest::default() };
        self.run::<v1::HoldGradingResponse>("tom", Body::HoldGrading(hold));
    }

    /// Returns the number under which staff know bob at one assignment, or the first of his team in its list.
    fn number_at(&self, assignment: &str) -> String {
        let request = v1::ListSubmissionsRequest {
            course: COURSE.into(),
            assignment: assignment.into(),
            ..v1::ListSubmissionsRequest::default()
        };
        let listed = self.class.world.ask("tom", |view| attempts::list_submissions(view, &request)).unwrap();
        listed.submissions[0].submitter.clone().unwrap().username
    }

    fn file_of_bob(&self, number: &str) -> String {
        let request = v1::GetSubmissionRequest {
            course: COURSE.into(),
            assignment: "blind".into(),
            user: number.into(),
            attempt: 1,
        };
        let got = self.class.world.ask("tom", |view| attempts::get_submission(view, &request)).unwrap();
        got.submission.unwrap().files[0].file_id.clone()
    }
}

/// Everything that somebody is told: an answer, or each word of a refusal.
fn said(scene: &Scene, who: &str, question: &dyn Fn(&View<'_>) -> refusal::Result<Vec<u8>>) -> Vec<u8> {
    match scene.class.world.answer(who, question) {
        Ok(answer) => answer,
        Err(Failure::Refused(refusal)) => refusal.to_proto().encode_to_vec(),
        Err(Failure::Store(error)) => panic!("{error}"),
    }
}

/// Returns what of an answer is told of one thing. The trail has who is in a team, and what was graded by number, each
/// in an entry of its own.
fn told_together(name: &str, answer: Vec<u8>) -> Vec<Vec<u8>> {
    if name != "ListAuditRequest" {
        return vec![answer];
    }
    let Ok(trail) = v1::ListAuditResponse::decode(&*answer) else { return vec![answer] };
    trail.entries.iter().map(v1::AuditEntry::encode_to_vec).collect()
}

#[test]
fn no_answer_to_the_staff_tells_whose_work_is_graded_anonymously() {
    let mut scene = Scene::blind();
    let numbers = ["blind", "blind-team"].map(|slug| scene.number_at(slug));
    let (ada, bob) = (scene.class.ada.clone(), scene.class.bob.clone());
    let mut score = Vec::new();
    encode_varint(BLIND_SCORE.unsigned_abs(), &mut score);
    let of_graders = ["feedback-on-blind-work", "comment-on-a-blind-mark", "comment-on-a-blind-line"];
    let words = ["words-of-blind-work", "comment-of-blind-work", "7.3131", &*numbers[0], &*numbers[1]]
        .into_iter()
        .chain(of_graders);
    let work: Vec<&[u8]> = words.map(str::as_bytes).chain([&*score]).collect();
    let of_one = |username: &str, user_id: &str| {
        // The id as it is in page tokens, too.
        let ids = [user_id.to_owned(), crate::store::hex::to_hex(user_id.as_bytes())];
        let of_account = [format!("sis-{username}"), format!("{username}@example.org")];
        let in_text = ["Name of ", "\u{3}", " ", "("].map(|before| format!("{before}{username}"));
        [&ids[..], &of_account, &in_text].concat()
    };
    let names = [of_one("ada", &ada), of_one("bob", &bob), vec!["Alpha".into()]].concat();
    let names: Vec<&[u8]> = names.iter().map(String::as_bytes).collect();
    let found = |answer: &[u8], secrets: &[&[u8]]| -> Vec<String> {
        let is_there = |secret: &&&[u8]| answer.windows(secret.len()).any(|window| window == **secret);
        secrets.iter().filter(is_there).map(|secret| String::from_utf8_lossy(secret).into_owned()).collect()
    };
    for staff in ["tom", "ines", "root"] {
        let mut seen = 0;
        let by_number = numbers.iter().flat_map(|number| Scene::questions_about(number));
        for (name, question) in scene.questions().into_iter().chain(by_number) {
            let answer = said(&scene, staff, &*question);
            for told in told_together(name, answer) {
                let work = found(&told, &work);
                seen += work.len();
                let names = found(&told, &names);
                assert!(work.is_empty() || names.is_empty(), "{staff} is told {work:?} together with {names:?}");
            }
        }
        assert!(seen > 5, "{staff} sees the work: {seen}");
        for (_, question) in ["ada", "bob", &*ada, &*bob].into_iter().flat_map(Scene::questions_about) {
            let answer = said(&scene, staff, &*question);
            assert_eq!(found(&answer, &work), [""; 0], "{staff} asked by name");
        }
    }
    for event in &scene.events {
        assert!(![&ada, &bob, &numbers[0], &numbers[1]].contains(&&event.id), "{event:?}");
    }
    let post = v1::PostGradesRequest { course: COURSE.into(), assignment: "blind".into(), ..Default::default() };
    scene.run::<v1::PostGradesResponse>("ines", Body::PostGrades(post));
    let told = Scene::questions_about("bob").into_iter().flat_map(|(_, it)| scene.class.world.ask("tom", &*it));
    assert!(contains(&told.collect::<Vec<_>>().concat(), "words-of-blind-work"), "now he is");
}
