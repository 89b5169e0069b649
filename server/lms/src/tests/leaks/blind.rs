//! Leak tests for anonymous grading. No response to the staff may contain both a piece of work and its author's
//! identity.

use lectern_proto::{POINT, v1};
use prost::Message;
use prost::encoding::encode_varint;

use crate::access::context::View;
use crate::fixture::{Class, HOUR_MS, on};
use crate::store::refusal;
use crate::store::refusal::Failure;
use crate::tests::leaks::contains;
use crate::tests::leaks::scene::Scene;

/// The score of bob's anonymously graded work, 7.3131 points. It is unique, so that responses can be searched for it.
pub(crate) const BLIND_SCORE: i64 = 73_131;
/// The anonymously graded assignments. Bob submits to the first on his own, submits to the second after it has closed,
/// and submits to the third in a team with ada.
pub(crate) const BLIND_ASSIGNMENTS: [&str; 3] = ["blind", "blind-past", "blind-team"];

impl Scene {
    /// Creates a course in which all assignments are graded anonymously. Bob submits work and tom grades it.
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
        for (slug, settings) in BLIND_ASSIGNMENTS.into_iter().zip([settings, late, together]) {
            scene.add_assignment(slug, settings, "task.pdf");
            if slug == "blind" {
                scene.set_checker(slug);
            }
            let file = if slug == "blind-team" { "Name of bob and Name of ada.txt" } else { "Name of bob (bob).txt" };
            let submitted = scene.class.submit_files("bob", slug, &[(file, b"bytes")]).unwrap();
            scene.events.append(&mut scene.class.world.events);
            let files = submitted.submission.map(|it| it.files).or(submitted.extension_request.map(|it| it.files));
            scene.file_ids.extend(files.unwrap().into_iter().map(|file| file.file_id));
            let request = v1::SubmitRequest {
                text: "words-of-blind-work".into(),
                comment: "comment-of-blind-work".into(),
                ..on(slug)
            };
            scene.send("bob", request);
        }
        scene.send("bob", v1::ChooseAttemptRequest { attempt: 1, ..on("blind") });
        for slug in ["blind", "blind-team"] {
            let grade = v1::SetGradeRequest {
                user: scene.anonymous_username(slug),
                score: BLIND_SCORE,
                feedback: "feedback-on-blind-work".into(),
                attempt: 1,
                ..on(slug)
            };
            scene.send("tom", grade);
        }
        scene.run_pending_checks();
        scene.grade_anonymously();
        scene.add_formulas("blind", "blind-past");
        // Start another submission. Its file name is already stored, even though the upload hasn't finished.
        scene.class.pledge("bob", "blind", &[("Name of bob, again.txt", b"more")]).unwrap();
        scene
    }

    /// As tom, scores bob's work with a rubric, comments on a line of bob's file, and places a grading hold on the
    /// work.
    fn grade_anonymously(&mut self) {
        let user = self.anonymous_username("blind");
        let criterion =
            v1::Criterion { key: "all".into(), title: "All".into(), points: 10 * POINT, ..v1::Criterion::default() };
        self.send("ines", v1::SetRubricRequest { criteria: vec![criterion], ..on("blind") });
        let mark = v1::MarkChange {
            criterion: "all".into(),
            points: Some(BLIND_SCORE),
            comment: "comment-on-a-blind-mark".into(),
            ..v1::MarkChange::default()
        };
        self.send("tom", v1::SetMarksRequest { user: user.clone(), attempt: 1, marks: vec![mark], ..on("blind") });
        let comment = v1::CommentOnLineRequest {
            user: user.clone(),
            attempt: 1,
            file_id: self.bob_file_id(&user),
            line: 1,
            text: "comment-on-a-blind-line".into(),
            ..on("blind")
        };
        self.send("tom", comment);
        self.send("tom", v1::HoldGradingRequest { user, ..on("blind") });
    }

    /// Returns the anonymous username of the first submitter listed for the assignment. That submitter is bob or a
    /// teammate of his.
    fn anonymous_username(&self, assignment: &str) -> String {
        let listed = self.class.view_of("tom").submissions(assignment).unwrap();
        listed[0].submitter.clone().unwrap().username
    }

    fn bob_file_id(&self, number: &str) -> String {
        let request = v1::GetSubmissionRequest { user: number.into(), attempt: 1, ..on("blind") };
        self.class.ask("tom", &request).unwrap().submission.unwrap().files[0].file_id.clone()
    }
}

/// Runs a query as `who` and returns the encoded response, or the encoded refusal.
fn response_bytes(scene: &Scene, who: &str, question: &dyn Fn(&View<'_>) -> refusal::Result<Vec<u8>>) -> Vec<u8> {
    match scene.class.world.query_raw(who, question) {
        Ok(answer) => answer,
        Err(Failure::Refused(refusal)) => refusal.to_proto().encode_to_vec(),
        Err(Failure::Store(error)) => panic!("{error}"),
    }
}

/// Splits a response into parts to check separately. The audit log is split into its entries, because it may name team
/// members in one entry and an anonymous number in another. Other responses stay whole.
fn split_response(name: &str, answer: Vec<u8>) -> Vec<Vec<u8>> {
    if name != "ListAuditRequest" {
        return vec![answer];
    }
    let Ok(audit_log) = v1::ListAuditResponse::decode(&*answer) else { return vec![answer] };
    audit_log.entries.iter().map(v1::AuditEntry::encode_to_vec).collect()
}

#[test]
fn staff_cannot_identify_anonymous_authors() {
    let mut scene = Scene::blind();
    let numbers = ["blind", "blind-team"].map(|slug| scene.anonymous_username(slug));
    let (ada, bob) = (scene.class.ada.clone(), scene.class.bob.clone());
    let mut score = Vec::new();
    encode_varint(BLIND_SCORE.unsigned_abs(), &mut score);
    let grader_comments = ["feedback-on-blind-work", "comment-on-a-blind-mark", "comment-on-a-blind-line"];
    let texts = ["words-of-blind-work", "comment-of-blind-work", "7.3131", &*numbers[0], &*numbers[1]]
        .into_iter()
        .chain(grader_comments);
    let work: Vec<&[u8]> = texts.map(str::as_bytes).chain([&*score]).collect();
    let identifiers = |username: &str, user_id: &str| {
        // Page tokens contain the id in hex, so search for that form too.
        let ids = [user_id.to_owned(), crate::store::hex::to_hex(user_id.as_bytes())];
        let account_ids = [format!("sis-{username}"), format!("{username}@example.org")];
        let in_text = ["Name of ", "\u{3}", " ", "("].map(|before| format!("{before}{username}"));
        [&ids[..], &account_ids, &in_text].concat()
    };
    let names = [identifiers("ada", &ada), identifiers("bob", &bob), vec!["Alpha".into()]].concat();
    let names: Vec<&[u8]> = names.iter().map(String::as_bytes).collect();
    let found = |answer: &[u8], secrets: &[&[u8]]| -> Vec<String> {
        let is_there = |secret: &&&[u8]| answer.windows(secret.len()).any(|window| window == **secret);
        secrets.iter().filter(is_there).map(|secret| String::from_utf8_lossy(secret).into_owned()).collect()
    };
    for staff in ["tom", "ines", "root"] {
        let mut seen = 0;
        let by_number = numbers.iter().flat_map(|number| Scene::questions_about(number));
        for (name, question) in scene.questions().into_iter().chain(by_number) {
            let answer = response_bytes(&scene, staff, &*question);
            for part in split_response(name, answer) {
                let work = found(&part, &work);
                seen += work.len();
                let names = found(&part, &names);
                assert!(work.is_empty() || names.is_empty(), "{staff} sees {work:?} together with {names:?}");
            }
        }
        assert!(seen > 5, "{staff} sees the work in only {seen} responses");
        for (_, question) in ["ada", "bob", &*ada, &*bob].into_iter().flat_map(Scene::questions_about) {
            let answer = response_bytes(&scene, staff, &*question);
            assert_eq!(found(&answer, &work), [""; 0], "{staff} found anonymous work by its author");
        }
    }
    for event in &scene.events {
        assert!(![&ada, &bob, &numbers[0], &numbers[1]].contains(&&event.id), "{event:?}");
    }
    scene.send("ines", v1::PostGradesRequest { ..on("blind") });
    let responses = Scene::questions_about("bob").into_iter().flat_map(|(_, it)| scene.class.world.query("tom", &*it));
    assert!(
        contains(&responses.collect::<Vec<_>>().concat(), "words-of-blind-work"),
        "posting grades reveals the author"
    );
}
