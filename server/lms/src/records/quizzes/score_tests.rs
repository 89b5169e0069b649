use lectern_proto::{POINT, v1::NumericAnswer};

use crate::requests::quizzes::fixture::{chosen, item, typed};

use super::*;

fn read(text: &str) -> Typed<'_> {
    Typed { text, with_lookalikes: true }
}

fn marked(kind: ItemKind, answer: &Answer, regrades: &[&ItemRegrade]) -> (i64, bool) {
    let mark = mark(&item(kind), &answer.chosen, read(&answer.text), 3 * POINT, regrades);
    (mark.score, mark.right)
}

fn also(options: &[u32], text: &str) -> ItemRegrade {
    ItemRegrade {
        rule: RegradeRule::AlsoRight.into(),
        options: options.to_vec(),
        text: text.into(),
        ..Default::default()
    }
}

#[test]
fn a_choice_is_right_or_not() {
    for (answer, score) in [(&[2_u32][..], 3), (&[1], 0), (&[], 0)] {
        assert_eq!(marked(ItemKind::Choice, &chosen(answer), &[]), (score * POINT, score == 3), "{answer:?}");
    }
}

#[test]
fn wrong_ones_take_back_what_right_ones_give_and_never_more() {
    // Right are 1 and 3 of 4.
    for (answer, score) in
        [(&[1_u32, 3][..], 30_000), (&[1], 15_000), (&[1, 2], 0), (&[1, 2, 3], 15_000), (&[2, 4], 0), (&[], 0)]
    {
        assert_eq!(marked(ItemKind::Choices, &chosen(answer), &[]), (score, score == 30_000), "{answer:?}");
    }
    let all_or_nothing = ItemContent { partial_credit: false, ..item(ItemKind::Choices) };
    assert_eq!(mark(&all_or_nothing, &[1], read(""), 3 * POINT, &[]).score, 0);
}

#[test]
fn numbers_are_right_within_their_tolerance_however_they_are_written() {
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
        assert_eq!(marked(ItemKind::Numeric, &typed(text), &[]).1, right, "{text}");
    }
}

#[test]
fn a_thousand_is_one_however_it_is_divided() {
    let thousand = NumericAnswer { value: "1000".into(), ..Default::default() };
    let item = ItemContent { numbers: vec![thousand], ..item(ItemKind::Numeric) };
    let is_right = |typed| mark(&item, &[], read(typed), POINT, &[]).right;
    for text in ["1000", "1,000", "1 000", "1,000.0", "1.000,0"] {
        assert!(is_right(text), "{text}");
    }
    assert!(!is_right("1.000"), "kilometres for metres");
}

#[test]
fn case_and_spaces_of_a_short_text_do_not_count() {
    for (text, right) in [(" ada  LOVELACE ", true), ("Ada\u{a0}Lovelace", true), ("AdaLovelace", false), ("", false)] {
        assert_eq!(marked(ItemKind::ShortText, &typed(text), &[]).1, right, "{text}");
    }
}

#[test]
fn quotation_marks_and_dashes_are_those_of_the_keyboard() {
    let accepted = |text: &str| ItemContent { accepted: vec![text.into()], ..item(ItemKind::ShortText) };
    for (kept, typed) in [
        ("D’Arcy", "D'Arcy"),
        ("D'Arcy", "d´arcy"),
        ("“for” loop", "\"for\" loop"),
        ("1914–1918", "1914-1918"),
        ("D’Arcy", "D’Arcy"),
    ] {
        assert!(mark(&accepted(kept), &[], read(typed), POINT, &[]).right, "{kept}: {typed}");
    }
    let older = Typed { with_lookalikes: false, ..read("D'Arcy") };
    assert!(!mark(&accepted("D’Arcy"), &[], older, POINT, &[]).right, "as older nodes compare it");
}

#[test]
fn a_star_stands_for_any_text_only_where_the_item_says_so() {
    let marked = |accepted: &str, typed: &str, wildcards: bool| {
        let item = ItemContent { accepted: vec![accepted.into()], wildcards, ..item(ItemKind::ShortText) };
        mark(&item, &[], read(typed), POINT, &[]).right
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
        assert_eq!(marked(accepted, typed, true), right, "{accepted}: {typed}");
    }
    assert!(!marked("*goose", "grey goose", false) && marked("*goose", "*goose", false));
}

#[test]
fn an_ordering_gives_what_is_in_its_place() {
    for (answer, score) in [(&[1_u32, 2, 3, 4][..], 30_000), (&[1, 2, 4, 3], 15_000), (&[4, 3, 2, 1], 0), (&[], 0)] {
        assert_eq!(marked(ItemKind::Ordering, &chosen(answer), &[]), (score, score == 30_000), "{answer:?}");
    }
}

#[test]
fn what_is_right_too_costs_nobody_who_was_right_before() {
    let also_four = also(&[4], "");
    for answer in [&[2_u32][..], &[4]] {
        assert!(marked(ItemKind::Choice, &chosen(answer), &[&also_four]).1, "{answer:?}");
    }
    assert!(!marked(ItemKind::Choice, &chosen(&[1]), &[&also_four]).1);
    for answer in [&[1_u32, 3][..], &[1, 3, 4]] {
        assert!(marked(ItemKind::Choices, &chosen(answer), &[&also_four]).1, "{answer:?}");
    }
    assert!(marked(ItemKind::Numeric, &typed("22"), &[&also(&[], "22.0")]).1);
    assert!(marked(ItemKind::ShortText, &typed("byron"), &[&also(&[], "Byron")]).1);
}

#[test]
fn all_points_for_everyone_is_also_for_who_said_nothing_and_what_is_dropped_gives_nothing() {
    let everyone = ItemRegrade { rule: RegradeRule::FullPoints.into(), ..Default::default() };
    assert_eq!(marked(ItemKind::Choice, &Answer::default(), &[&everyone]), (3 * POINT, true));
    let drop = ItemRegrade { rule: RegradeRule::Drop.into(), ..Default::default() };
    let mark = mark(&item(ItemKind::Choice), &[2], read(""), 3 * POINT, &[&drop]);
    assert_eq!(mark, Mark { score: 0, right: false, dropped: true });
}

#[test]
fn what_is_dropped_is_made_up_for_by_the_rest() {
    let question = |score, dropped| AttemptQuestionRecord { points: 2, score, dropped, ..Default::default() };
    let total_of = |questions: Vec<AttemptQuestionRecord>| {
        total(&QuizAttemptRecord { points_possible: 6, questions, ..Default::default() })
    };
    assert_eq!(total_of(vec![question(2, false), question(1, false), question(0, false)]), 3);
    assert_eq!(
        total_of(vec![question(2, false), question(1, false), question(0, true)]),
        5,
        "3 of 4, of 6: 4.5 rounded"
    );
    assert_eq!(total_of(vec![question(0, true)]), 6, "nothing is left to lose points by");
}

#[cfg(test)]
mod properties {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn no_answer_gives_less_than_nothing_or_more_than_all(
            kind in 1..6_i32, options in proptest::collection::vec(0..9_u32, 0..6), text in "\\PC{0,12}", points in 0..1_000_000_i64
        ) {
            let item = item(ItemKind::try_from(kind).unwrap());
            let mark = mark(&item, &options, read(&text), points, &[]);
            prop_assert!((0..=points).contains(&mark.score));
            prop_assert!(!mark.right || mark.score == points);
        }

        #[test]
        fn a_part_of_the_points_is_the_nearest_one(points in 0..10_000_000_i64, part in 0..50_i64, more in 1..50_i64) {
            let whole = part + more;
            let exact = points * part;
            let rounded = round_half_up(points, part, whole);
            // |rounded × whole − exact| ≤ whole / 2
            prop_assert!(2 * (rounded * whole - exact).abs() <= whole);
        }
    }
}
