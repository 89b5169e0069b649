use lectern_proto::POINT;
use lectern_proto::v1::{Answer, ItemContent, ItemPool, QuizEntry, QuizSettings};

use crate::fixture::cs101;
use crate::requests::quizzes::fixture::{Exam, LIMIT_MS, add_items, chosen, draw, item, settings, single, typed};
use crate::store::overlay::Overlay;

use super::*;

#[test]
fn resumed_attempt_keeps_answers_and_revisions() {
    let mut exam = Exam::new();
    let begun = exam.start("ada").unwrap();
    assert_eq!((begun.attempt, begun.resumed, begun.ends_at_ms), (1, false, Some(begun.now_ms + LIMIT_MS)));
    assert_eq!(exam.save("ada", (1, 1), chosen(&[2]), 0).unwrap().revision, 1);
    exam.class.advance_time(60_000);
    let again = exam.start("ada").unwrap();
    assert_eq!((again.attempt, again.resumed, again.ends_at_ms), (1, true, begun.ends_at_ms));
    // A second client that hasn't seen the first answer sends a stale revision.
    assert_eq!(exam.save("ada", (1, 1), chosen(&[3]), 0), Err("STALE_REVISION".into()));
    assert_eq!(exam.save("ada", (1, 3), typed("3.14"), 0).unwrap().revision, 1, "each question has its own revision");
    assert_eq!(exam.save("ada", (1, 1), chosen(&[3]), 1).unwrap().revision, 2);
    let shown = exam.attempt("ada", "", 0).unwrap();
    assert_eq!(shown.questions[0].answer, Some(chosen(&[3])));
    assert_eq!((shown.questions_answered, shown.questions_total), (2, 5));
}

#[test]
fn rejects_invalid_answers() {
    let mut exam = Exam::started();
    for (number, answer) in [
        (1, chosen(&[1, 2])),
        (1, chosen(&[5])),
        (1, chosen(&[0])),
        (1, typed("two")),
        (2, chosen(&[1, 1])),
        (3, chosen(&[1])),
        (4, typed(&"x".repeat(2_001))),
        (5, chosen(&[1, 2])),
    ] {
        let refused = exam.save("ada", (1, number), answer.clone(), 0).unwrap_err();
        assert!(["INVALID_ARGUMENT", "TOO_LONG"].contains(&&*refused), "{number} {answer:?}: {refused}");
    }
    assert_eq!(exam.save("ada", (1, 6), chosen(&[1]), 0), Err("NOT_FOUND".into()));
    assert_eq!(exam.save("ada", (2, 1), chosen(&[1]), 0), Err("NOT_FOUND".into()));
    assert_eq!(exam.save("bob", (1, 1), chosen(&[1]), 0), Err("NOT_FOUND".into()), "bob has no attempt");
    exam.save("ada", (1, 1), chosen(&[1]), 0).unwrap();
    exam.save("ada", (1, 1), Answer::default(), 1).unwrap();
    assert_eq!(exam.attempt("ada", "", 1).unwrap().questions_answered, 0, "an answer can be cleared");
}

#[test]
fn attempt_limit_is_raised_by_an_override() {
    let mut exam = Exam::new();
    for attempt in 1..=2 {
        assert_eq!(exam.take("ada", &[]).attempt, attempt);
    }
    assert_eq!(exam.start("ada"), Err("NO_ATTEMPTS_LEFT".into()));
    exam.set_override("ada", v1::OverrideSettings { extra_attempts: 1, ..Default::default() });
    assert_eq!(exam.start("ada").unwrap().attempt, 3);
}

#[test]
fn attempt_starts_only_while_quiz_is_open() {
    let mut exam = Exam::new();
    let opens = exam.class.world.now_ms + 1_000;
    exam.change_assignment(|it| it.unlock_at_ms = Some(opens));
    assert_eq!(exam.start("ada"), Err("NOT_UNLOCKED".into()));
    exam.class.advance_time(2 * LIMIT_MS + 1);
    assert_eq!(exam.start("ada"), Err("PAST_LOCK_DATE".into()));
    assert_eq!(exam.start("ines"), Err("WRONG_ROLE".into()));
    assert_eq!(exam.start("eve"), Err("NOT_FOUND".into()));
}

#[test]
fn attempt_keeps_original_question_version() {
    let mut exam = Exam::started();
    let content = Some(ItemContent { prompt: "Another?".into(), ..item(v1::ItemKind::Choice) });
    let change = v1::UpdateItemRequest { number: 1, content, version: 1, ..cs101() };
    exam.class.send("tom", change).unwrap();
    assert_eq!(exam.attempt("ada", "", 1).unwrap().questions[0].prompt, item(v1::ItemKind::Choice).prompt);
    exam.start("bob").unwrap();
    assert_eq!(exam.attempt("bob", "", 1).unwrap().questions[0].prompt, "Another?");
}

#[test]
fn questions_from_pool_are_random_and_distinct() {
    let mut exam = Exam::new();
    let many = (0..20).map(|at| ItemContent { prompt: format!("Of the pool: {at}"), ..item(v1::ItemKind::Choice) });
    add_items(&mut exam.class, many.collect()).unwrap();
    let pool = ItemPool { draw: 6, topic: "loops".into(), difficulty: 2, items: Vec::new() };
    let entries = vec![single(1), QuizEntry { pool: Some(pool), points: POINT, ..QuizEntry::default() }];
    exam.set(QuizSettings { shuffle_options: true, shuffle_questions: true, ..settings(entries) }).unwrap();
    let mut draws = BTreeSet::new();
    for who in ["ada", "bob"] {
        exam.start(who).unwrap();
        let stored = exam.stored(who, 1);
        let items: BTreeSet<u32> = stored.questions.iter().map(|question| question.item).collect();
        assert_eq!((items.len(), items.contains(&1)), (7, true));
        assert_eq!(stored.points_possible, 8 * POINT);
        draws.insert(stored.questions.iter().map(|question| question.item).collect::<Vec<_>>());
    }
    assert_eq!(draws.len(), 2, "ada and bob draw different questions");
}

#[test]
fn question_bank_is_scanned_once_for_multiple_pools() {
    let rows_of_start = |questions: usize| {
        let mut exam = Exam::new();
        exam.set(settings(vec![draw(1, "loops"); 4])).unwrap();
        add_items(&mut exam.class, vec![item(ItemKind::Choice); questions]).unwrap();

        exam.class.world.store.probe.take();
        exam.start("ada").unwrap();
        exam.class.world.store.probe.take().rows_read
    };
    assert_eq!(rows_of_start(101) - rows_of_start(1), 100);
}

/// A node remembers the pools for the whole hall. An earlier command of the same batch isn't stored yet.
#[test]
fn draw_follows_changes_to_the_bank() {
    for is_stored in [true, false] {
        let mut exam = Exam::new();
        exam.set(settings(vec![draw(5, "loops")])).unwrap();
        exam.start("ada").unwrap();

        let archive = v1::ArchiveItemRequest { number: 1, archived: true, ..cs101() };
        let mut later = exam.class.world.clone();
        later.send("tom", archive.clone()).unwrap();
        let key = tables::Items.key((exam.class.course_id(), 1));
        let archived = later.store.value(Table::Items, &key).unwrap().unwrap();
        if is_stored {
            exam.class.send("tom", archive).unwrap();
        }

        let mut batch = Overlay::new(&exam.class.world.store);
        if !is_stored {
            batch.put(Table::Items, key, archived);
            batch.keep();
        }
        let pools = Pools::of(batch.reader_of(Table::Items), exam.class.course_id(), &[draw(5, "loops")]).unwrap();
        assert_eq!(pools.0, [[2, 3, 4, 5]]);
    }
}

#[test]
fn shuffled_options_are_scored_correctly() {
    let mut exam = Exam::new();
    exam.set(QuizSettings { shuffle_options: true, ..settings(vec![single(1), single(5)]) }).unwrap();
    exam.start("ada").unwrap();
    let stored = exam.stored("ada", 1);
    let shown_at = |question: usize, original_position: u32| {
        u32::try_from(stored.questions[question].order.iter().position(|it| *it == original_position).unwrap()).unwrap()
            + 1
    };
    exam.save("ada", (1, 1), chosen(&[shown_at(0, 2)]), 0).unwrap();
    let order: Vec<u32> = (1..=4).map(|original_position| shown_at(1, original_position)).collect();
    exam.save("ada", (1, 2), chosen(&order), 0).unwrap();
    let done = exam.finish("ada", 1).unwrap();
    assert_eq!(done.score, Some(4 * POINT));
    let shown = exam.attempt("ada", "", 1).unwrap();
    assert_eq!(shown.questions[1].result.as_ref().unwrap().right_options, order);
}

#[test]
fn access_code_is_required_only_for_new_attempt() {
    let mut exam = Exam::new();
    exam.set(QuizSettings { access_code: "swordfish".into(), ..settings(vec![single(1)]) }).unwrap();
    assert_eq!(exam.start("ada"), Err("WRONG_ACCESS_CODE".into()));
    assert_eq!(exam.start_with("ada", "Swordfish"), Err("WRONG_ACCESS_CODE".into()));
    assert!(!exam.start_with("ada", " swordfish ").unwrap().resumed);
    assert!(exam.start("ada").unwrap().resumed, "resuming needs no access code");
}

#[test]
fn cannot_submit_directly_or_choose_attempt_for_quiz() {
    let mut exam = Exam::new();
    let refused = exam.class.by("ada").submit("q1", "my work");
    assert_eq!(refused, Err("WRONG_TYPE".into()));
    exam.take("ada", &[]);
    let refused = exam.class.by("ada").choose_attempt("q1", 1);
    assert_eq!(refused, Err("WRONG_TYPE".into()));
}
