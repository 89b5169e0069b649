//! Tests the mastery calculations. The model's accuracy is measured separately, by `examples/mastery`.

use proptest::prelude::*;

use super::*;

/// A small course with three students, four items and two topics. Item `n` belongs to topic `n % 2`, except that item 3
/// belongs to both.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Course {
    learners: [Learner; 3],
    skills: [[Skill; 2]; 3],
    topics: [Topic; 2],
    items: [Item; 4],
}

type Event = (usize, usize, bool, Option<u32>);

impl Course {
    fn answer(&mut self, (student, item, right, options): Event, scope: UpdateScope) {
        let mut topics = self.topics.iter_mut();
        let skills = self.skills[student].iter_mut();
        let mut practised: Vec<Practised<'_>> = skills
            .zip(&mut topics)
            .enumerate()
            .filter(|(topic, _)| item == 3 || item % 2 == *topic)
            .map(|(_, (skill, topic))| Practised { skill, topic })
            .collect();
        let answer = Answer { right, options };
        observe(&mut self.learners[student], &mut practised, &mut self.items[item], answer, scope);
    }

    fn predict(&self, student: usize, item: usize, options: Option<u32>) -> Fixed {
        let both = self.skills[student].iter().zip(&self.topics).enumerate();
        let topics: Vec<_> =
            both.filter(|(topic, _)| item == 3 || item % 2 == *topic).map(|(_, topic)| topic).collect();
        predict(&self.learners[student], &topics, &self.items[item], options)
    }

    fn beliefs(&self) -> Vec<Belief> {
        let learners = self.learners.iter().map(|learner| learner.ability);
        let skills = self.skills.iter().flatten().map(|skill| skill.proficiency);
        let topics = self.topics.iter().flat_map(|topic| [topic.difficulty, topic.slope]);
        let items = self.items.iter().flat_map(|item| [item.difficulty, item.discrimination]);
        learners.chain(skills).chain(topics).chain(items).collect()
    }
}

fn events() -> impl Strategy<Value = Vec<Event>> {
    let options = prop::option::of(1u32..6);
    prop::collection::vec((0usize..3, 0usize..4, any::<bool>(), options), 0..200)
}

fn course_after(events: &[Event]) -> Course {
    let mut course = Course::default();
    for event in events {
        course.answer(*event, UpdateScope::All);
    }
    course
}

proptest! {
    #[test]
    fn updates_are_deterministic(events in events()) {
        prop_assert_eq!(course_after(&events), course_after(&events));
    }

    #[test]
    fn probabilities_and_beliefs_stay_in_range(events in events()) {
        let course = course_after(&events);
        for student in 0..3 {
            for item in 0..4 {
                let p = course.predict(student, item, None).millionths();
                prop_assert!((0..=1_000_000).contains(&p), "{p}");
            }
        }
        for belief in course.beliefs() {
            prop_assert!(belief.variance >= Fixed::ZERO && belief.variance < Fixed::from_millionths(10_000_000));
            prop_assert!(belief.mean.millionths().abs() < 20_000_000, "{belief:?}");
        }
    }

    #[test]
    fn guessing_never_lowers_probability(events in events(), options in 2u32..6) {
        let course = course_after(&events);
        let (plain, guessed) = (course.predict(0, 0, None), course.predict(0, 0, Some(options)));
        prop_assert!(guessed >= plain);
        prop_assert!(guessed.millionths() >= 1_000_000 / i64::from(options));
    }

    #[test]
    fn each_answer_moves_estimates_in_expected_direction(
        events in events(),
        options in prop::option::of(1u32..6),
    ) {
        let before = course_after(&events);
        let (mut right, mut wrong) = (before.clone(), before.clone());
        right.answer((0, 0, true, options), UpdateScope::All);
        wrong.answer((0, 0, false, options), UpdateScope::All);
        prop_assert!(right.learners[0].ability.mean >= before.learners[0].ability.mean);
        prop_assert!(wrong.learners[0].ability.mean <= before.learners[0].ability.mean);
        prop_assert!(right.items[0].difficulty.mean <= before.items[0].difficulty.mean);
        prop_assert!(wrong.items[0].difficulty.mean >= before.items[0].difficulty.mean);
    }

    #[test]
    fn updating_only_the_student_preserves_items_and_topics(events in events()) {
        let mut course = course_after(&events);
        let before = course.clone();
        course.answer((1, 3, true, None), UpdateScope::StudentOnly);
        prop_assert_eq!(&course.items, &before.items);
        prop_assert_eq!(&course.topics, &before.topics);
        prop_assert_ne!(&course.learners[1], &before.learners[1]);
    }

    #[test]
    fn next_item_ignores_candidate_order(
        chances in prop::collection::vec(0i64..=1_000_000, 1..20),
        turn in 0usize..20,
    ) {
        let ids: Vec<String> = (0..chances.len()).map(|n| format!("{n:02}")).collect();
        let mut candidates: Vec<_> = ids.iter().zip(&chances).map(|(id, p)| candidate(id, *p)).collect();
        let choice = SelectionParams::new(0);
        let first = next_item(&choice, candidates.clone());
        candidates.rotate_left(turn % chances.len());
        prop_assert_eq!(first, next_item(&choice, candidates));
    }
}

fn candidate(id: &str, p: i64) -> Candidate<'_> {
    let p = Fixed::from_millionths(p);
    Candidate { id, p, variance: Fixed::ZERO, item_seen_ms: None, topic_seen_ms: None }
}

#[test]
fn single_option_item_leaves_ability_unchanged() {
    let mut course = Course::default();
    course.answer((0, 0, true, Some(1)), UpdateScope::All);
    assert_eq!(course.learners[0].ability, Learner::default().ability);
    assert_eq!(course.predict(0, 0, Some(1)).percent(), 100);
}

#[test]
fn mastery_needs_five_answers() {
    let mut course = Course::default();
    for n in 0..4 {
        course.answer((0, 0, true, None), UpdateScope::All);
        let estimate = mastery(&course.learners[0], &course.skills[0][0], &course.topics[0]);
        assert_eq!((estimate, course.skills[0][0].answers), (None, n + 1));
    }
    course.answer((0, 0, true, None), UpdateScope::All);
    assert_eq!(course.skills[0][0].answers, 5);
    let p = mastery(&course.learners[0], &course.skills[0][0], &course.topics[0]).unwrap();
    assert!(p.percent() > 75, "{p:?}");
}

#[test]
fn style_depends_on_mastery() {
    let known = |millionths| style(Some(millionths));
    assert_eq!(style(None), Style::Hints);
    assert_eq!(known(399_999), Style::WorkedExample);
    assert_eq!([known(400_000), known(750_000)], [Style::Hints, Style::Hints]);
    assert_eq!(known(750_001), Style::Questions);
}

#[test]
fn many_answers_outweigh_difficulty_tag() {
    let hard = Item::tagged(5);
    assert_eq!(hard.difficulty.mean.millionths(), 1_400_000);
    assert!(hard.difficulty.variance < Item::default().difficulty.variance);
    assert_eq!(Item::tagged(3).difficulty.mean, Fixed::ZERO);
    assert_eq!(Item::tagged(9), hard);
    let mut course = Course::default();
    course.items[0] = hard;
    for student in [0, 1, 2].repeat(20) {
        course.answer((student, 0, true, None), UpdateScope::All);
    }
    assert!(course.items[0].difficulty.mean < Fixed::from_millionths(700_000), "{:?}", course.items[0]);
}

#[test]
fn next_item_prefers_unseen_question_near_target() {
    let choice = SelectionParams::new(1_000);
    let all = [candidate("easy", 950_000), candidate("hard", 300_000), candidate("right", 760_000)];
    assert_eq!(next_item(&choice, all), Some("right"));
    let seen = Candidate { item_seen_ms: Some(900), ..all[2] };
    assert_eq!(next_item(&choice, [all[0], all[1], seen]), Some("easy"));
    assert_eq!(next_item(&choice, []), None);
}

#[test]
fn next_item_prefers_uncertain_or_overdue_topics() {
    let day = 86_400_000;
    let choice = SelectionParams::new(30 * day);
    let known = candidate("a", 750_000);
    let unsure = Candidate { id: "b", variance: Fixed::from_millionths(500_000), ..known };
    let overdue = Candidate { id: "c", topic_seen_ms: Some(day), ..known };
    assert_eq!(next_item(&choice, [known, unsure]), Some("b"));
    assert_eq!(next_item(&choice, [known, overdue]), Some("c"));
}

#[test]
fn results_are_identical_on_every_platform() {
    let history: Vec<Event> = (0..500).map(|n| (n % 3, n * 7 % 4, n * n % 5 < 3, (n % 2 == 0).then_some(4))).collect();
    let course = course_after(&history);
    let sums = course.beliefs().into_iter().flat_map(|belief| [belief.mean, belief.variance]);
    let mut hasher = blake3::Hasher::new();
    for number in sums {
        hasher.update(&number.millionths().to_le_bytes());
    }
    let digest = hasher.finalize().to_hex();
    assert_eq!(&digest[..16], "c5e6eef33b209e1f", "mastery results changed, so replicas would diverge");
}
