use lectern_proto::v1::{ItemPool, ItemPools, PracticeRetry, QuizEntry};

use super::rounds::play;
use super::*;
use crate::fixture::send::Command as _;

fn variant(original: u32, prompt: &str) -> ItemContent {
    ItemContent { prompt: prompt.into(), variant_of: original, pools: ItemPools::None.into(), ..item(ItemKind::Choice) }
}

/// Returns a question's flags `drafted`, `archived` and `practice`.
fn flags(class: &Class, number: u32) -> [bool; 3] {
    let item = class.ask("tom", &v1::GetItemRequest { number, ..cs101() }).unwrap().item.unwrap();
    [item.drafted, item.archived, item.practice]
}

#[test]
fn miss_returns_as_a_variant_that_counts() {
    let mut class = Class::new();
    let variants = (1..=5).map(|number| ItemContent {
        topics: vec!["other".into()],
        ..variant(number, &format!("loops {} again", number - 1))
    });
    add_items(&mut class, items(5, "loops").into_iter().chain(variants).collect()).unwrap();
    let released = release(&mut class, "tom", &[1, 2, 3, 4, 5]).unwrap();
    assert_eq!((released.released, released.available), (5, Some(5)));

    let turns = play(&mut class, "", &[false, true, true, true]);

    assert_eq!(turns[3].prompt, format!("{} again", turns[0].prompt));
    assert_eq!((turns[3].asked.retry(), turns[3].answered.counted), (PracticeRetry::Variant, true));
    assert_eq!(turns[3].answered.topics[0].topic, "loops");
}

#[test]
fn family_counts_twice_a_day() {
    let mut class = Class::new();
    add_items(&mut class, vec![item(ItemKind::Choice), variant(1, "a"), variant(1, "b")]).unwrap();
    release(&mut class, "tom", &[1]).unwrap();

    let turns = play(&mut class, "", &[true; 3]);

    assert_eq!(turns.iter().map(|turn| turn.answered.counted).collect::<Vec<_>>(), [true, true, false]);
    assert_eq!(turns[2].prompt, "b");
}

#[test]
fn invalid_variants_are_refused() {
    let mut class = Class::new();
    add_items(&mut class, vec![item(ItemKind::Choice), variant(1, "a")]).unwrap();

    for (items, expected) in [
        (vec![variant(3, "itself")], "no earlier question 3"),
        (vec![variant(9, "missing")], "no earlier question 9"),
        (vec![variant(2, "nested")], "is a variant itself"),
        (vec![ItemContent { pools: 0, ..variant(1, "pooled") }], "pools"),
    ] {
        let body = v1::CreateItemsRequest { items, ..cs101() }.into_body();
        let message = class.world.expect_refusal("tom", body).message;
        assert!(message.contains(expected), "{message}");
    }
    assert!(add_items(&mut class, vec![variant(1, "more"); 10]).is_err());
    add_items(&mut class, vec![variant(1, "more"); 9]).unwrap();
    assert!(add_items(&mut class, vec![variant(1, "more")]).is_err());
}

#[test]
fn edit_keeps_the_original() {
    let mut class = Class::new();
    add_items(&mut class, [items(2, "loops"), vec![variant(1, "a")]].concat()).unwrap();
    let update = |number, original| v1::UpdateItemRequest {
        number,
        content: Some(variant(original, "b")),
        version: 1,
        ..cs101()
    };

    assert_eq!(class.send("tom", update(3, 2)).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(class.send("tom", update(2, 1)).unwrap_err(), "INVALID_ARGUMENT");
    class.send("tom", update(3, 0)).unwrap();

    let item = class.ask("tom", &v1::GetItemRequest { number: 3, ..cs101() }).unwrap().item.unwrap();
    assert_eq!(item.content.unwrap().variant_of, 1);
}

#[test]
fn variants_are_decided_with_their_original() {
    let mut class = Class::new();
    let items = vec![variant(0, "one"), variant(0, "two"), variant(1, "a"), variant(1, "b"), variant(2, "c")];
    class.send("tom", v1::CreateItemsRequest { items, drafted: true, ..cs101() }).unwrap();

    for number in [2, 4] {
        class.send("tom", v1::ArchiveItemRequest { number, archived: true, ..cs101() }).unwrap();
    }
    assert_eq!(flags(&class, 1), [true, true, false], "declining a variant leaves its original alone");
    class.send("tom", v1::ReleaseItemsRequest { items: vec![1], approve: true, ..cs101() }).unwrap();

    let released = [false, false, true];
    let declined = [false, true, false];
    assert_eq!([1, 2, 3, 4, 5].map(|number| flags(&class, number)), [released, declined, released, declined, declined]);
}

#[test]
fn archiving_an_original_withdraws_its_pending_variant() {
    let mut class = Class::new();
    add_items(&mut class, vec![item(ItemKind::Choice), variant(1, "a")]).unwrap();
    release(&mut class, "tom", &[1]).unwrap();
    play(&mut class, "", &[true]);
    let pending = next(&mut class, "ada", "").unwrap();

    class.send("tom", v1::ArchiveItemRequest { number: 1, archived: true, ..cs101() }).unwrap();

    assert_eq!(answer(&mut class, "ada", pending.number, None).unwrap_err(), "WRONG_STATE");
    assert_eq!(next(&mut class, "ada", "").unwrap_err(), "NOTHING_TO_PRACTISE");
}

#[test]
fn quiz_holds_back_the_whole_family() {
    let pooled = |pool| QuizEntry { pool: Some(pool), points: lectern_proto::POINT, item: 0 };
    let by_topic = pooled(ItemPool { draw: 1, topic: "trees".into(), ..ItemPool::default() });
    let by_number = pooled(ItemPool { draw: 1, items: vec![7], ..ItemPool::default() });

    for entry in [single(6), single(7), by_topic, by_number] {
        let mut exam = Exam::new();
        add_items(&mut exam.class, [items(1, "trees"), vec![variant(6, "a"), variant(6, "b")]].concat()).unwrap();
        exam.set(settings(vec![entry.clone()])).unwrap();

        assert_eq!(release(&mut exam.class, "tom", &[6, 7, 8]).unwrap().held_back.len(), 3, "{entry:?}");
        assert_eq!(next(&mut exam.class, "ada", "").unwrap_err(), "NOTHING_TO_PRACTISE", "{entry:?}");
    }
}
