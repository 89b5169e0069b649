use lectern_grading::quiz::Mark;
use lectern_proto::POINT;
use lectern_proto::v1::{ItemContent, ItemKind, ItemRegrade, NumericAnswer, RegradeRule};

use super::*;
use crate::requests::quizzes::fixture::{chosen, item, typed};

fn score_answer(kind: ItemKind, answer: &Answer, regrades: &[&ItemRegrade]) -> (i64, bool) {
    let mark = mark(&item(kind), &answer.chosen, &answer.text, 3 * POINT, regrades);
    (mark.score, mark.right)
}

fn also_right(options: &[u32], text: &str) -> ItemRegrade {
    ItemRegrade {
        rule: RegradeRule::AlsoRight.into(),
        options: options.to_vec(),
        text: text.into(),
        ..Default::default()
    }
}

#[test]
fn single_choice_is_all_or_nothing() {
    for (answer, score) in [(&[2_u32][..], 3), (&[1], 0), (&[], 0)] {
        assert_eq!(score_answer(ItemKind::Choice, &chosen(answer), &[]), (score * POINT, score == 3), "{answer:?}");
    }
}

/// The score never falls below zero.
#[test]
fn each_wrong_choice_cancels_a_right_choice() {
    // Of the four options, 1 and 3 are right.
    for (answer, score) in
        [(&[1_u32, 3][..], 30_000), (&[1], 15_000), (&[1, 2], 0), (&[1, 2, 3], 15_000), (&[2, 4], 0), (&[], 0)]
    {
        assert_eq!(score_answer(ItemKind::Choices, &chosen(answer), &[]), (score, score == 30_000), "{answer:?}");
    }
    let all_or_nothing = ItemContent { partial_credit: false, ..item(ItemKind::Choices) };
    assert_eq!(mark(&all_or_nothing, &[1], "", 3 * POINT, &[]).score, 0);
}

#[test]
fn accepts_numbers_within_tolerance() {
    for (text, right) in [
        ("3.14", true),
        ("3,15", true),
        ("3.13", true),
        ("3.1501", false),
        ("3.141592653589793", true),
        ("314e-2", true),
        ("pi", false),
        ("", false),
    ] {
        assert_eq!(score_answer(ItemKind::Numeric, &typed(text), &[]).1, right, "{text}");
    }
}

#[test]
fn accepts_thousands_separators() {
    let thousand = NumericAnswer { value: "1000".into(), ..Default::default() };
    let item = ItemContent { numbers: vec![thousand], ..item(ItemKind::Numeric) };
    let is_right = |typed| mark(&item, &[], typed, POINT, &[]).right;
    for text in ["1000", "1,000", "1 000", "1,000.0", "1.000,0"] {
        assert!(is_right(text), "{text}");
    }
    assert!(!is_right("1.000"), "1.000 is read as 1, not 1000");
}

#[test]
fn short_text_ignores_case_and_spacing() {
    for (text, right) in [(" ada  LOVELACE ", true), ("Ada\u{a0}Lovelace", true), ("AdaLovelace", false), ("", false)] {
        assert_eq!(score_answer(ItemKind::ShortText, &typed(text), &[]).1, right, "{text}");
    }
}

#[test]
fn typographic_quotes_and_dashes_are_treated_as_ascii() {
    let accepted = |text: &str| ItemContent { accepted: vec![text.into()], ..item(ItemKind::ShortText) };
    for (stored, typed) in [
        ("D’Arcy", "D'Arcy"),
        ("D'Arcy", "d´arcy"),
        ("“for” loop", "\"for\" loop"),
        ("1914–1918", "1914-1918"),
        ("D’Arcy", "D’Arcy"),
    ] {
        assert!(mark(&accepted(stored), &[], typed, POINT, &[]).right, "{stored}: {typed}");
    }
}

#[test]
fn case_counts_only_if_the_question_says_so() {
    let accepted = vec!["TREE".into(), "Élan *".into()];
    let exact = ItemContent { accepted, wildcards: true, case_sensitive: true, ..item(ItemKind::ShortText) };
    let lenient = ItemContent { case_sensitive: false, ..exact.clone() };
    let regrade = also_right(&[], "Oak");

    for (typed, right) in
        [(" TREE ", true), ("tree", false), ("Élan x", true), ("élan x", false), ("Oak", true), ("oak", false)]
    {
        assert_eq!(mark(&exact, &[], typed, POINT, &[&regrade]).right, right, "{typed}");
        assert!(mark(&lenient, &[], typed, POINT, &[&regrade]).right, "{typed}");
    }
}

#[test]
fn wildcards_match_only_if_enabled() {
    let is_right = |accepted: &str, typed: &str, wildcards: bool| {
        let item = ItemContent { accepted: vec![accepted.into()], wildcards, ..item(ItemKind::ShortText) };
        mark(&item, &[], typed, POINT, &[]).right
    };
    for (accepted, typed, right) in [
        ("*ice*breaker*", "An ICE-breaker, of course", true),
        ("ice*breaker", "icebreaker", true),
        ("*goose", "Grey Goose", true),
        ("*goose", "a goose egg", false),
        ("a*a", "a", false),
        ("2\\*3", "2*3", true),
        ("2\\*3", "213", false),
        ("*", "", false),
    ] {
        assert_eq!(is_right(accepted, typed, true), right, "{accepted}: {typed}");
    }
    assert!(!is_right("*goose", "grey goose", false) && is_right("*goose", "*goose", false));
}

#[test]
fn ordering_question_gives_credit_per_correct_position() {
    for (answer, score) in [(&[1_u32, 2, 3, 4][..], 30_000), (&[1, 2, 4, 3], 15_000), (&[4, 3, 2, 1], 0), (&[], 0)] {
        assert_eq!(score_answer(ItemKind::Ordering, &chosen(answer), &[]), (score, score == 30_000), "{answer:?}");
    }
}

#[test]
fn regrade_accepts_old_and_new_answers() {
    let also_four = also_right(&[4], "");
    for answer in [&[2_u32][..], &[4]] {
        assert!(score_answer(ItemKind::Choice, &chosen(answer), &[&also_four]).1, "{answer:?}");
    }
    assert!(!score_answer(ItemKind::Choice, &chosen(&[1]), &[&also_four]).1);
    for answer in [&[1_u32, 3][..], &[1, 3, 4]] {
        assert!(score_answer(ItemKind::Choices, &chosen(answer), &[&also_four]).1, "{answer:?}");
    }
    assert!(score_answer(ItemKind::Numeric, &typed("22"), &[&also_right(&[], "22.0")]).1);
    assert!(score_answer(ItemKind::ShortText, &typed("byron"), &[&also_right(&[], "Byron")]).1);
}

/// A full-points regrade also applies to unanswered questions. A dropped question scores nothing.
#[test]
fn regrade_gives_full_points_or_drops_question() {
    let everyone = ItemRegrade { rule: RegradeRule::FullPoints.into(), ..Default::default() };
    assert_eq!(score_answer(ItemKind::Choice, &Answer::default(), &[&everyone]), (3 * POINT, true));
    let drop = ItemRegrade { rule: RegradeRule::Drop.into(), ..Default::default() };
    let mark = mark(&item(ItemKind::Choice), &[2], "", 3 * POINT, &[&drop]);
    assert_eq!(mark, Mark { score: 0, right: false, dropped: true });
}

#[test]
fn total_is_rescaled_after_dropping_questions() {
    let question = |score, dropped| AttemptQuestionRecord { points: 2, score, dropped, ..Default::default() };
    let total_of = |questions: Vec<AttemptQuestionRecord>| {
        total(&QuizAttemptRecord { points_possible: 6, questions, ..Default::default() })
    };
    assert_eq!(total_of(vec![question(2, false), question(1, false), question(0, false)]), 3);
    assert_eq!(
        total_of(vec![question(2, false), question(1, false), question(0, true)]),
        5,
        "3/4 of 6 points is 4.5, rounded to 5"
    );
    assert_eq!(total_of(vec![question(0, true)]), 6, "full points if no question counts");
}

#[cfg(test)]
mod properties {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn score_stays_between_zero_and_full_points(
            kind in 1..6_i32, options in proptest::collection::vec(0..9_u32, 0..6), text in "\\PC{0,12}", points in 0..1_000_000_i64
        ) {
            let item = item(ItemKind::try_from(kind).unwrap());
            let mark = mark(&item, &options, &text, points, &[]);
            prop_assert!((0..=points).contains(&mark.score));
            prop_assert!(!mark.right || mark.score == points);
        }

        #[test]
        fn partial_credit_is_rounded_to_nearest_unit(points in 0..10_000_000_i64, part in 0..50_i64, more in 1..50_i64) {
            let whole = part + more;
            let exact = points * part;
            let rounded = round_half_up(points, part, whole);
            // |rounded × whole − exact| ≤ whole / 2
            prop_assert!(2 * (rounded * whole - exact).abs() <= whole);
        }
    }
}

fn weighted(kind: ItemKind, weights: [i64; 4]) -> ItemContent {
    let mut content = item(kind);
    content.options.iter_mut().zip(weights).for_each(|(option, weight)| option.weight = weight);
    content
}

#[test]
fn score_is_sum_of_chosen_weights() {
    let score = |content: &ItemContent, answer: &[u32]| mark(content, answer, "", POINT, &[]).score;
    let choices = weighted(ItemKind::Choices, [750_000, -1_000_000, 250_000, 0]);
    for (answer, expected) in [(&[1_u32][..], 7_500), (&[1, 3, 4], POINT), (&[1, 2, 3], 0), (&[2], 0)] {
        assert_eq!(score(&choices, answer), expected, "{answer:?}");
    }
    let choice = weighted(ItemKind::Choice, [250_000, 0, 0, 0]);
    assert_eq!([1, 2, 3].map(|option| score(&choice, &[option])), [2_500, POINT, 0]);
    let rounded = weighted(ItemKind::Choices, [666_666, 0, 333_333, 0]);
    assert!(mark(&rounded, &[1, 3], "", POINT, &[]).right);
}
