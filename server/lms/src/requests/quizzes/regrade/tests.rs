use lectern_proto::internal::v1::QuizAttemptRecord;
use lectern_proto::{
    POINT,
    v1::{ItemContent, change_grades_request::What},
};

use crate::fixture::{RunResult, cs101, on};
use crate::records::assignment_counts;
use crate::records::quizzes::regrade::translate_position;
use crate::requests::quizzes::fixture::{Exam, add_items, chosen, draw, item, settings, typed, variant};

use super::*;

fn regrade(
    exam: &mut Exam,
    who: &str,
    item: u32,
    rule: RegradeRule,
    options: &[u32],
) -> RunResult<v1::RegradeItemResponse> {
    let regrade = ItemRegrade { item, rule: rule.into(), options: options.to_vec(), ..ItemRegrade::default() };
    let reason = "the question could be read in two ways".into();
    exam.class.send(who, v1::RegradeItemRequest { regrade: Some(regrade), reason, lower: true, ..on("q1") })
}

/// Returns an exam with two submitted attempts. On question 1, Ada chose option 1 (wrong) and Bob chose option 2
/// (correct). Both answered question 2 correctly.
fn exam() -> Exam {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[1]), chosen(&[1, 3])]);
    exam.take("bob", &[chosen(&[2]), chosen(&[1, 3])]);
    exam
}

fn scores(exam: &Exam) -> [i64; 2] {
    [&exam.class.ada, &exam.class.bob].map(|user| exam.grade(user).unwrap().entered_score / POINT)
}

#[test]
fn regrade_rules_can_be_applied_and_reverted() {
    let mut exam = exam();
    assert_eq!(scores(&exam), [2, 4]);
    for (rule, options, changed, after) in [
        (RegradeRule::AlsoRight, &[1_u32][..], 1, [4, 4]),
        (RegradeRule::FullPoints, &[], 0, [4, 4]),
        (RegradeRule::None, &[], 1, [2, 4]),
        // With the question dropped, both students scored 2 of the remaining 8 points. That scales to 2.5 out of 10.
        (RegradeRule::Drop, &[], 2, [2, 2]),
        (RegradeRule::None, &[], 2, [2, 4]),
    ] {
        assert_eq!(regrade(&mut exam, "ines", 1, rule, options).unwrap().changed, changed, "{rule:?}");
        assert_eq!(scores(&exam), after, "{rule:?}");
    }
}

#[test]
fn regrade_applies_to_same_option_in_every_question_version() {
    let mut exam = exam();
    let mut content = item(ItemKind::Choice);
    content.options.swap(0, 1);
    exam.class.send("tom", v1::UpdateItemRequest { number: 1, version: 1, content: Some(content), ..cs101() }).unwrap();
    assert_eq!(regrade(&mut exam, "ines", 1, RegradeRule::AlsoRight, &[2]).unwrap().changed, 1);
    assert_eq!(scores(&exam), [4, 4], "the regrade follows the reordered option");
}

#[test]
fn case_sensitivity_is_part_of_the_key() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[]), chosen(&[]), typed(""), typed("ada lovelace")]);
    let content = Some(ItemContent { case_sensitive: true, ..item(ItemKind::ShortText) });

    let update = v1::UpdateItemRequest { number: 4, version: 1, content, ..cs101() };
    assert_eq!(exam.class.send("tom", update).unwrap().old_key_quizzes, ["q1"]);
    exam.take("bob", &[chosen(&[]), chosen(&[]), typed(""), typed("Ada Lovelace")]);
    assert!(exam.attempt("bob", "", 1).unwrap().questions[3].case_sensitive);
    assert_eq!(scores(&exam), [2, 2]);

    regrade(&mut exam, "ines", 4, RegradeRule::NewKey, &[]).unwrap();
    assert_eq!(scores(&exam), [0, 2]);
}

fn topic_request(topic: &str, rule: RegradeRule) -> v1::RegradeItemRequest {
    let regrade = Some(ItemRegrade { rule: rule.into(), ..ItemRegrade::default() });
    v1::RegradeItemRequest { regrade, topic: topic.into(), reason: "off by one".into(), ..on("q1") }
}

/// Returns a quiz that draws both variants, 6 and 7, whose keys are off by one. Ada answers both correctly. Bob gives
/// the right answer to 6, and the wrong key's answer to 7.
fn exam_with_variants() -> Exam {
    let mut exam = Exam::new();
    add_items(&mut exam.class, vec![variant(6, 7), variant(7, 8)]).unwrap();
    exam.set(settings(vec![draw(2, "sums")])).unwrap();

    for (who, answers) in [("ada", ["6", "7"]), ("bob", ["6", "8"])] {
        exam.start(who).unwrap();
        for question in exam.attempt("ines", who, 1).unwrap().questions {
            let answer = typed(answers[question.item as usize - 6]);
            exam.save(who, (1, question.number), answer, 0).unwrap();
        }
        exam.finish(who, 1).unwrap();
    }
    exam
}

/// Question by question, Bob's posted grade would rise to 4 and be frozen there.
#[test]
fn topic_gets_its_new_keys_in_one_step() {
    let mut exam = exam_with_variants();
    assert_eq!(scores(&exam), [0, 2]);
    let request = topic_request(" Sums ", RegradeRule::NewKey);
    assert_eq!(exam.class.send("ines", request.clone()).unwrap_err(), "WRONG_STATE", "nothing is corrected yet");

    add_items(&mut exam.class, vec![variant(8, 8)]).unwrap();
    for number in [6, 7] {
        let content = Some(variant(number, number));
        exam.class.send("tom", v1::UpdateItemRequest { number, version: 1, content, ..cs101() }).unwrap();
    }

    for changed in [1, 0] {
        let done = exam.class.send("ines", request.clone()).unwrap();
        assert_eq!((done.questions, done.changed, scores(&exam)), (2, changed, [4, 2]));
    }
}

#[test]
fn key_of_a_rewritten_question_is_refused_for_a_topic() {
    let mut exam = exam_with_variants();
    let update = v1::UpdateItemRequest { number: 6, version: 1, content: Some(variant(60, 60)), ..cs101() };
    exam.class.send("tom", update).unwrap();

    assert_eq!(exam.class.send("ines", topic_request("sums", RegradeRule::NewKey)).unwrap_err(), "WRONG_STATE");
}

#[test]
fn full_points_for_a_topic_can_be_undone() {
    let mut exam = exam_with_variants();
    exam.class.send("tom", v1::ArchiveItemRequest { number: 6, archived: true, ..cs101() }).unwrap();

    exam.class.send("ines", topic_request("sums", RegradeRule::FullPoints)).unwrap();
    assert_eq!(scores(&exam), [4, 4]);

    let undo = v1::RegradeItemRequest { lower: true, ..topic_request("sums", RegradeRule::None) };
    exam.class.send("ines", undo).unwrap();
    assert_eq!(scores(&exam), [0, 2]);
}

#[test]
fn rejects_bad_regrade_of_a_topic() {
    let mut exam = exam_with_variants();
    let mut with_question = topic_request("sums", RegradeRule::FullPoints);
    with_question.regrade.as_mut().unwrap().item = 6;

    for (who, request, reason) in [
        ("ines", topic_request("products", RegradeRule::FullPoints), "NOT_FOUND"),
        // The bank has questions on loops, but the quiz doesn't.
        ("ines", topic_request("loops", RegradeRule::FullPoints), "NOT_FOUND"),
        ("ines", topic_request("sums", RegradeRule::AlsoRight), "INVALID_ARGUMENT"),
        ("ines", topic_request("sums", RegradeRule::Unspecified), "INVALID_ARGUMENT"),
        ("ines", with_question, "INVALID_ARGUMENT"),
        ("tom", topic_request("sums", RegradeRule::FullPoints), "WRONG_ROLE"),
    ] {
        assert_eq!(exam.class.send(who, request).unwrap_err(), reason);
    }
}

#[test]
fn options_are_matched_by_text_then_by_position() {
    let version = |texts: [&str; 3]| {
        let option = |text: &str| v1::ItemOption { text: text.into(), ..v1::ItemOption::default() };
        ItemContent { options: texts.map(option).into(), ..ItemContent::default() }
    };
    let (first, second) = (version(["Rome", "Pariss", "Oslo"]), version(["Oslo", "Paris", "Bern"]));
    let positions: Vec<_> = (0..=4).map(|position| translate_position(&first, &second, position)).collect();
    assert_eq!(positions, [None, Some(3), Some(2), None, None]);
}

#[test]
fn regrade_applies_to_attempt_in_progress() {
    let mut exam = Exam::started();
    exam.save("ada", (1, 1), chosen(&[1]), 0).unwrap();
    assert_eq!(regrade(&mut exam, "ines", 1, RegradeRule::AlsoRight, &[1]).unwrap().changed, 0);
    assert_eq!(exam.finish("ada", 1).unwrap().score, Some(2 * POINT));
}

#[test]
fn regrade_reaches_curved_grades() {
    let mut exam = exam();
    let waiting = |exam: &Exam| {
        assignment_counts::of(&exam.class.world.store, AssignmentId::new(&exam.id)).unwrap().needs_grading
    };
    let curve = exam.class.curve("q1", 1);
    assert_eq!((scores(&exam), waiting(&exam)), ([3, 5], 0));
    regrade(&mut exam, "ines", 1, RegradeRule::AlsoRight, &[1]).unwrap();
    assert_eq!((scores(&exam), waiting(&exam)), ([5, 5], 0));
    exam.class.change_grades("q1", What::Undo(curve));
    assert_eq!((scores(&exam), waiting(&exam)), ([4, 4], 0));
}

#[test]
fn regrade_and_changed_scores_are_audited() {
    let mut exam = exam();
    regrade(&mut exam, "ines", 1, RegradeRule::AlsoRight, &[1]).unwrap();
    let entries = exam.class.view_of("ines").audit().unwrap();
    assert_eq!((entries[0].action.as_str(), entries[0].after.as_str()), ("quiz.scores", "ada attempt 1: 2 to 4"));
    assert_eq!(entries[0].reason, "ines regraded question 1: the question could be read in two ways");
    assert_eq!((entries[1].action.as_str(), entries[1].after.as_str()), ("quiz.regrade", "option 1 is also right"));
}

#[test]
fn erased_admin_is_removed_from_regrade_audit() {
    let mut exam = exam();
    exam.class.world.person("zora", v1::AccountRights::default());
    let set_admin = |exam: &mut Exam, admin| {
        let rights = Some(v1::AccountRights { admin, ..v1::AccountRights::default() });
        exam.class.send("root", v1::UpdateUserRequest { user: "zora".into(), rights, ..Default::default() }).unwrap();
    };
    set_admin(&mut exam, true);
    regrade(&mut exam, "zora", 1, RegradeRule::AlsoRight, &[1]).unwrap();
    set_admin(&mut exam, false);
    let request = v1::EraseUserRequest { user: "zora".into(), reason: "has left".into(), with_work: false };
    exam.class.send("root", request).unwrap();
    exam.class.advance_time(0);
    let trail = exam.class.world.audit_records();
    assert!(trail.iter().any(|entry| entry.reason.contains("regraded question 1")));
    assert!(!format!("{trail:?}").contains("zora"), "{trail:?}");
}

#[test]
fn rejects_invalid_or_unauthorized_regrades() {
    let mut exam = exam();
    assert_eq!(regrade(&mut exam, "tom", 1, RegradeRule::Drop, &[]), Err("WRONG_ROLE".into()));
    for (item, rule, options, reason) in [
        (9, RegradeRule::Drop, &[][..], "NOT_FOUND"),
        (1, RegradeRule::Unspecified, &[], "INVALID_ARGUMENT"),
        (1, RegradeRule::AlsoRight, &[], "INVALID_ARGUMENT"),
        (1, RegradeRule::AlsoRight, &[7], "INVALID_ARGUMENT"),
        (3, RegradeRule::AlsoRight, &[1], "INVALID_ARGUMENT"),
        (5, RegradeRule::AlsoRight, &[1], "INVALID_ARGUMENT"),
        (1, RegradeRule::Drop, &[1], "INVALID_ARGUMENT"),
    ] {
        assert_eq!(regrade(&mut exam, "ines", item, rule, options), Err(reason.into()), "{item} {rule:?}");
    }
    assert_eq!(scores(&exam), [2, 4]);
}

#[test]
fn large_regrade_continues_in_scheduled_batches() {
    let mut exam = Exam::new();
    exam.take("ada", &[chosen(&[1])]);
    let taken = exam.stored("ada", 1);
    let id = exam.id.clone();
    let mut last = String::new();
    for number in 0..BATCH_SIZE {
        last = exam.class.add_student(&format!("s{number}"));
        let attempt = QuizAttemptRecord { user_id: last.clone(), ..taken.clone() };
        let key = tables::QuizAttempts.key((AssignmentId::new(&id), UserId::new(&last), 1));
        exam.class.put(Table::QuizAttempts, key, &attempt);
        exam.class.submission(&id, &last, 1, false);
    }
    assert!(regrade(&mut exam, "ines", 1, RegradeRule::AlsoRight, &[1]).unwrap().more);
    assert_eq!(exam.stored(&last, 1).score, 0, "the last attempt awaits the next batch");
    exam.class.advance_time(1);
    assert_eq!(exam.stored(&last, 1).score, 2 * POINT);
    assert_eq!(exam.grade(&last).unwrap().entered_score, 2 * POINT);
}
