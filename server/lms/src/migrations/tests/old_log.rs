//! Tests of commands that an older format logged.

use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Command, FoundCluster, outcome};
use lectern_proto::v1::{self, SubmissionType};
use prost::Message;

use crate::fixture::files::{chunk, declare, submit_body};
use crate::fixture::{Class, HOUR_MS, on};
use crate::migrations::{is_current, refused_commands, replay};
use crate::requests::checks::fixture::{CheckFixture, report};
use crate::requests::quizzes::fixture::{Exam, chosen};
use crate::store::lookup;
use crate::store::memory::MemoryStore;
use crate::store::overlay::Overlay;
use crate::testing::{World, token};

const DAY_MS: i64 = 24 * HOUR_MS;

/// Replays an encoded command. Returns its response, or `None` if it was refused.
fn replay_bytes(world: &mut World, command: &[u8]) -> Option<Vec<u8>> {
    world.index += 1;
    let mut overlay = Overlay::new(&world.store);
    let applied = replay(world.index, 1, command, &mut overlay).unwrap();
    let changes = overlay.into_changes();
    world.store.commit(changes);

    match applied.outcome.result.unwrap() {
        outcome::Result::Response(response) => Some(response),
        outcome::Result::Refusal(_) => None,
    }
}

/// Replays a command that has only the fields that release 0.1.0 set.
fn replay_as(world: &mut World, username: &str, body: Body) -> Option<Vec<u8>> {
    let command = Command {
        version: COMMAND_VERSION,
        stamped_at_ms: world.now_ms,
        token_id: token(username),
        id_seed: world.id(),
        body: Some(body),
        ..Command::default()
    };
    replay_bytes(world, &command.encode_to_vec())
}

fn grade_unknown_student(class: &mut Class) {
    let request = v1::SetGradeRequest { user: "zoe".into(), ..on("hw1") };
    assert_eq!(replay_as(&mut class.world, "tom", Body::SetGrade(request)), None);
}

#[test]
fn old_log_founds_an_empty_state() {
    // Version 1, and field 11, which raised the feature level to 8.
    const RAISE: &[u8] = &[0x08, 1, 0x5A, 2, 0x08, 8];
    let mut world = World::new();
    world.store = MemoryStore::default();

    for skipped in [RAISE, &[0xFF]] {
        replay_bytes(&mut world, skipped).unwrap();
        assert_eq!(world.store, MemoryStore::default());
    }

    let found = FoundCluster { cluster_id: "c".into(), admin_username: "root".into(), ..FoundCluster::default() };
    replay_as(&mut world, "", Body::FoundCluster(found)).unwrap();
    assert_eq!(lookup::cluster(&world.store).unwrap().cluster_id, "c");
    assert_eq!(is_current(&world.store), Ok(true));
}

#[test]
fn refused_command_is_listed_and_audited() {
    let mut class = Class::with_hw1();
    grade_unknown_student(&mut class);

    let name = format!("entry {} (SetGrade)", class.world.index);
    assert_eq!(refused_commands(&class.world.store).unwrap(), [name.as_str()]);

    let entry = class.ask("root", &v1::ListAuditRequest::default()).unwrap().entries.remove(0);
    assert_eq!((entry.action.as_str(), entry.subject), ("upgrade.refuse", name));
    assert_eq!(entry.actor.unwrap().username, "tom");
    assert!(entry.reason.ends_with("NOT_FOUND"), "{}", entry.reason);
}

#[test]
fn list_is_bounded_and_ends_a_month_after_the_upgrade() {
    let mut class = Class::new();
    for _ in 0..25 {
        grade_unknown_student(&mut class);
    }

    // The cluster was stopped for two months before it was upgraded.
    class.world.now_ms += 60 * DAY_MS;
    class.end_outage(60 * DAY_MS);
    class.advance(29 * DAY_MS);
    assert_eq!(refused_commands(&class.world.store).unwrap().len(), 20);

    class.advance(2 * DAY_MS);
    assert_eq!(refused_commands(&class.world.store), Ok(Vec::new()));
}

#[test]
fn next_conversion_clears_the_list() {
    let mut class = Class::new();
    grade_unknown_student(&mut class);

    class.world.convert_from(15);
    assert_eq!(refused_commands(&class.world.store), Ok(Vec::new()));
}

/// Today's rules may lease other work than the old release did, so the logged result can have an unknown lease.
#[test]
fn work_with_a_refused_result_is_tested_again() {
    for (is_leased, has_result) in [(false, true), (true, true), (true, false)] {
        let mut checked = CheckFixture::with_submission();
        let check_id = checked.check("ines", "ada").unwrap().check_id;
        if is_leased {
            checked.lease("rita", 1).remove(0);
        }

        let report = has_result.then(|| report(7));
        let request = v1::ReportCheckRequest { check_id, lease: "unknown".into(), report, ..Default::default() };
        replay_as(&mut checked.class.world, "rita", Body::ReportCheck(request));
        assert_eq!(checked.score(&checked.class.ada), None);
        assert_eq!(refused_commands(&checked.class.world.store), Ok(Vec::new()));

        // The old runner's lease ends once that runner has been gone for two minutes.
        checked.class.advance(121_000);
        checked.check_all();
        assert_eq!(checked.score(&checked.class.ada), Some((7, 1)));
    }
}

#[test]
fn old_drafts_submissions_and_quiz_answers_are_accepted() {
    let mut class = Exam::new().class;
    class.assignment("hw1", 10, |settings| settings.submission_types.push(SubmissionType::Files.into()));
    class.world.convert_from(8);
    let mut replay_as_ada = |body| replay_as(&mut class.world, "ada", body).expect("the command is accepted");

    replay_as_ada(Body::SaveDraft(v1::SaveDraftRequest { text: "draft".into(), ..on("hw1") }));
    replay_as_ada(submit_body("hw1", "text", ""));

    // Today's rules reuse the file in the second round, but an old app has uploaded it again.
    for _ in 0..2 {
        let pledge = v1::PledgeRequest { files: vec![declare("main.py", b"code")], ..on("hw1") };
        let pledge = v1::PledgeResponse::decode(&*replay_as_ada(Body::Pledge(pledge))).unwrap().pledge.unwrap();
        replay_as_ada(Body::PutChunk(chunk(&pledge.upload.unwrap().upload_id, 0, 0, b"code")));
        replay_as_ada(submit_body("hw1", "", &pledge.pledge_id));
    }

    replay_as_ada(Body::StartQuizAttempt(on("q1")));
    let answer = Some(chosen(&[1]));
    replay_as_ada(Body::SaveAnswer(v1::SaveAnswerRequest { attempt: 1, number: 1, answer, ..on("q1") }));
    replay_as_ada(Body::FinishQuizAttempt(v1::FinishQuizAttemptRequest { attempt: 1, ..on("q1") }));

    assert_eq!(class.view_of("ada").attempts("hw1").unwrap().attempts.len(), 3);
    assert_eq!(class.view_of("ada").attempts("q1").unwrap().attempts.len(), 1);
}
