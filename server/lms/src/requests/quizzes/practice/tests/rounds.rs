use lectern_proto::v1::PracticeRetry;

use super::*;
use crate::fixture::DAY_MS;

/// Returns a class that has released the given number of questions in each topic.
fn class_with(topics: &[(&str, usize)]) -> Class {
    class_releasing(topics.iter().flat_map(|(topic, count)| items(*count, topic)).collect())
}

pub(super) struct Turn {
    pub prompt: String,
    pub asked: v1::PracticeQuestion,
    pub answered: v1::AnswerPracticeResponse,
}

/// Lets Ada answer one question for each of `results`.
pub(super) fn play(class: &mut Class, topic: &str, results: &[bool]) -> Vec<Turn> {
    let mut turns = Vec::new();
    for right in results {
        class.world.now_ms += 1_000;
        let asked = next(class, "ada", topic).unwrap();
        let answered = answer(class, "ada", asked.number, Some(pick(&asked, *right))).unwrap();
        turns.push(Turn { prompt: asked.question.clone().unwrap().prompt, asked, answered });
    }
    turns
}

fn summary(turns: &[Turn]) -> &v1::RoundSummary {
    turns.last().unwrap().answered.summary.as_ref().expect("the round has ended")
}

fn name(topic: Option<&v1::PracticeTopic>) -> &str {
    &topic.unwrap().mastery.as_ref().unwrap().topic
}

fn plan(class: &Class) -> v1::ListMasteryResponse {
    class.ask("ada", &v1::ListMasteryRequest { with_practice: true, ..cs101() }).unwrap()
}

fn reviews_due(class: &Class) -> u32 {
    class.view_of("ada").home().unwrap().courses[0].reviews_due
}

#[test]
fn round_stays_in_the_first_topic_and_ends_with_a_level() {
    let mut class = class_with(&[("values", 8), ("loops", 8)]);
    let listed = plan(&class);
    assert_eq!(listed.practice_topics.iter().map(|it| name(Some(it))).collect::<Vec<_>>(), ["values", "loops"]);
    assert_eq!(listed.next_topic(), "values");

    let turns = play(&mut class, "", &[true; 5]);

    assert!(turns.iter().all(|turn| turn.asked.topics == ["values"]));
    assert!(turns[..4].iter().all(|turn| turn.answered.summary.is_none()));
    let summary = summary(&turns);
    assert_eq!(summary.before.as_ref().unwrap().percent, None);
    assert!(summary.topic.as_ref().unwrap().mastery.as_ref().unwrap().percent > Some(75));
    assert_eq!(name(summary.next.as_ref()), "loops");
}

#[test]
fn miss_returns_after_two_other_questions() {
    let mut class = class();

    let turns = play(&mut class, "", &[false, true, true, true, false]);

    assert_eq!((&turns[3].prompt, turns[3].asked.retry()), (&turns[0].prompt, PracticeRetry::Same));
    assert!(turns[3].asked.seen_before && !turns[3].answered.counted);
    let missed: Vec<_> = summary(&turns).missed.iter().map(|it| (&it.prompt, it.corrected)).collect();
    assert_eq!(missed, [(&turns[0].prompt, true), (&turns[4].prompt, false)]);
    assert_eq!(play(&mut class, "loops", &[true; 3])[2].prompt, turns[4].prompt);
}

#[test]
fn missed_retry_waits_for_the_next_day() {
    let mut class = class_with(&[("loops", 20)]);
    let missed = play(&mut class, "", &[false, true, true, false, true]).remove(0).prompt;
    assert!(play(&mut class, "loops", &[true; 10]).iter().all(|turn| turn.prompt != missed));

    class.world.now_ms += DAY_MS;
    let turn = play(&mut class, "loops", &[true]).remove(0);

    assert_eq!((turn.prompt, turn.answered.counted), (missed, true));
}

#[test]
fn small_topic_is_done_for_today_but_can_go_on() {
    let mut class = class_with(&[("loops", 3), ("lists", 3)]);

    let first = play(&mut class, "", &[true; 3]);
    assert!(summary(&first).topic.as_ref().unwrap().done_for_today);
    assert_eq!(name(summary(&first).next.as_ref()), "lists");

    let again = play(&mut class, "loops", &[true; 3]);
    assert!(again.iter().all(|turn| turn.asked.round.as_ref().unwrap().extra && !turn.answered.counted));
    assert!(again.iter().map(|turn| &turn.prompt).eq(first.iter().map(|turn| &turn.prompt)));

    class.world.now_ms += DAY_MS;
    assert!(play(&mut class, "loops", &[true; 3]).iter().all(|turn| turn.answered.counted));
    assert_eq!(mastery(&class, "ada", "").unwrap()[0].answers, 6);
}

#[test]
fn small_topic_gives_a_level() {
    for (results, percent) in [(&[true; 3][..], 80), (&[true], 67), (&[false, true], 50)] {
        let mut class = class_with(&[("loops", results.len())]);
        let turns = play(&mut class, "", results);
        assert!(turns[..results.len() - 1].iter().all(|turn| turn.answered.topics[0].percent.is_none()));
        assert_eq!(mastery(&class, "ada", "").unwrap()[0].percent, Some(percent), "{results:?}");
    }
}

#[test]
fn second_bad_round_asks_for_help() {
    let mut class = class_with(&[("loops", 30)]);
    let bad = [false, false, true, false, true];
    let good = [true, true, false, true, false];

    let needs_help =
        [bad, good, bad, bad, good].map(|results| summary(&play(&mut class, "loops", &results)).needs_help);

    assert_eq!(needs_help, [false, false, false, true, false]);
}

#[test]
fn summary_has_the_right_answers() {
    let mut class = class_with(&[("loops", 1)]);
    let turns = play(&mut class, "", &[false]);

    let right = turns[0].answered.result.as_ref().unwrap().right_options[0];
    let options = &turns[0].asked.question.as_ref().unwrap().options;
    assert_eq!(summary(&turns).missed[0].right_answer, options[right as usize - 1]);
}

#[test]
fn beginner_gets_the_easiest_questions_left() {
    let with_difficulty = |(item, difficulty)| ItemContent { difficulty, ..item };
    let all = items(20, "loops").into_iter().zip((1..=5).cycle()).map(with_difficulty).collect();
    let mut class = class_releasing(all);

    let turns = play(&mut class, "loops", &[false, false, false, true].repeat(5));

    let mut left: Vec<u32> = (1..=5).cycle().take(20).collect();
    for (at, turn) in turns.iter().enumerate().filter(|(_, turn)| !turn.asked.seen_before) {
        let difficulty = turn.asked.difficulty;
        assert!(at < 3 || left.iter().min() == Some(&difficulty), "{difficulty} of {left:?}");
        left.remove(left.iter().position(|it| *it == difficulty).unwrap());
    }
}

#[test]
fn weakest_topic_comes_first() {
    let mut class = class_with(&[("values", 8), ("loops", 8)]);
    play(&mut class, "loops", &[false; 5]);
    assert_eq!(plan(&class).next_topic(), "loops");
}

#[test]
fn secure_topic_returns_after_growing_gaps() {
    let mut class = class_with(&[("loops", 10), ("lists", 10)]);
    play(&mut class, "loops", &[true; 5]);

    for gap in [2, 7, 21] {
        class.world.now_ms += (gap - 1) * DAY_MS;
        assert_eq!((reviews_due(&class), plan(&class).next_topic()), (0, "lists"), "gap {gap}");
        class.world.now_ms += DAY_MS;
        assert_eq!(reviews_due(&class), 1, "gap {gap}");

        let turns = play(&mut class, "", &[true; 5]);
        assert!(turns[0].asked.round.as_ref().unwrap().review);
    }

    class.world.now_ms += 60 * DAY_MS;
    assert_eq!(reviews_due(&class), 1);
    class.send("tom", v1::ReleaseItemsRequest { items: (1..=10).collect(), withdraw: true, ..cs101() }).unwrap();
    assert_eq!(reviews_due(&class), 0, "there is nothing to review with");
}

#[test]
fn poor_grade_moves_its_topic_ahead() {
    let mut class = graded_class();
    add_released(&mut class, [items(1, "values"), items(1, "loops")].concat());

    assert_eq!(next(&mut class, "ada", "").unwrap().topics, ["loops"]);
    assert_eq!(next(&mut class, "bob", "").unwrap().topics, ["values"]);
}

#[test]
fn new_question_after_a_miss_is_no_harder() {
    let mut class = Class::new();
    release_all_difficulties(&mut class);

    let turns = play(&mut class, "", &[true, true, false, true]);

    assert!(turns[3].asked.no_harder && turns[3].asked.difficulty <= turns[2].asked.difficulty);
}

#[test]
fn topic_is_found_by_a_word() {
    let mut class = class_with(&[("loops", 1), ("conditionals and recursion", 1)]);
    let asked = next(&mut class, "ada", "Recursion").unwrap();
    assert_eq!(asked.topics, ["conditionals and recursion"]);
    assert_eq!(next(&mut class, "ada", "recursion").unwrap(), asked);
}

#[test]
fn questions_without_a_topic_come_last() {
    let plain = ItemContent { topics: Vec::new(), ..item(ItemKind::Choice) };
    let mut class = class_releasing(vec![plain, item(ItemKind::Choice)]);

    let topics: Vec<_> = play(&mut class, "", &[true; 3]).into_iter().map(|turn| turn.asked.topics.concat()).collect();

    assert_eq!(topics, ["loops", "", "loops"]);
}

#[test]
fn question_stored_without_a_round_can_be_answered() {
    let mut class = class();
    next(&mut class, "ada", "").unwrap();
    let (key, mut record) =
        class.world.store.records(tables::Practice, (), None, crate::Order::Ascending, 1).unwrap().remove(0);
    record.round = None;
    class.put(Table::Practice, key, &record);

    let turns = play(&mut class, "", &[true, true]);

    assert!(turns[0].asked.round.is_none());
    assert!(turns[0].answered.counted);
    assert!(turns[1].asked.round.is_some());
}
