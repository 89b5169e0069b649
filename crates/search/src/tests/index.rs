//! Tests for the passage index: matching, ranking, visibility and updates.

use proptest::prelude::*;

use crate::*;

const NOW: i64 = 1_000;

fn section(title: &str, page: u32, text: &str) -> Section {
    Section { title: title.into(), pages: vec![Page { number: page, text: text.into() }] }
}

fn material(course: &str, id: &str, from_ms: i64, sections: Vec<Section>) -> Material {
    let audience = Audience::Students { from_ms };
    Material { course: course.into(), id: id.into(), title: format!("Book {id}"), audience, sections }
}

fn put_text(course: &str, id: &str, from_ms: i64, text: &str) -> Change {
    Change::Put(material(course, id, from_ms, vec![section("Loops", 1, text)]))
}

fn asker(course: &str) -> Asker<'_> {
    Asker { course, now_ms: NOW, allowed_materials: None }
}

fn matching_materials(index: &Index, course: &str, question: &str) -> Vec<String> {
    let passages = index.search(&asker(course), question).expect("a search");
    passages.into_iter().map(|passage| passage.material).collect()
}

fn index_with(changes: &[Change]) -> Index {
    let index = Index::in_memory().expect("an index");
    index.apply(changes, "1").expect("a change");
    index
}

#[test]
fn passage_includes_its_location() {
    let sections = vec![
        section("Conditions", 3, "An if statement runs its body when a condition holds."),
        section("Loops", 7, "A while loop repeats its body as long as a condition holds."),
    ];
    let index = index_with(&[Change::Put(material("cs", "m", 0, sections))]);
    let best = index.search(&asker("cs"), "How does a while loop repeat?").expect("a search").remove(0);
    assert_eq!((best.material_title.as_str(), best.title.as_str(), best.page()), ("Book m", "Loops", 7));
    assert_eq!(best.text(), "A while loop repeats its body as long as a condition holds.");
    assert_eq!((best.section, best.ordinal, best.hash.len()), (1, 1, 64));
}

#[test]
fn corrects_only_simple_typos() {
    let index = index_with(&[
        put_text("cs", "pairs", 0, "A dictionary holds pairs."),
        put_text("cs", "calls", 0, "Recursion: a function calls itself until it is stuck."),
        put_text("cs", "posts", 0, "The fence-post error."),
    ]);
    for (question, material) in
        [("dictionry?", "pairs"), ("Recursoin", "calls"), ("funnction", "calls"), ("fencepost", "posts")]
    {
        assert_eq!(matching_materials(&index, "cs", question), [material], "{question}");
    }
    for question in ["stack", "struck", "postfence", "fncton"] {
        assert!(matching_materials(&index, "cs", question).is_empty(), "{question}");
    }
}

#[test]
fn hides_other_courses_and_unreleased_materials() {
    let index = index_with(&[
        put_text("cs", "open", NOW, "recursion calls itself"),
        put_text("cs", "later", NOW + 1, "recursion calls itself again"),
        put_text("math", "other", 0, "recursion in mathematics"),
    ]);
    assert_eq!(matching_materials(&index, "cs", "recursion"), ["open"]);
    assert_eq!(matching_materials(&index, "math", "recursion"), ["other"]);
    assert!(matching_materials(&index, "", "recursion").is_empty());
}

#[test]
fn staff_only_material_causes_whole_batch_to_be_rejected() {
    let index = index_with(&[]);
    let mut key = material("cs", "key", 0, vec![section("Answers", 1, "CANARY-7 forty two")]);
    key.audience = Audience::Staff;
    let refused = index.apply(&[put_text("cs", "m", 0, "loops"), Change::Put(key)], "2");
    assert!(matches!(refused, Err(SearchError::StaffOnly { material }) if material == "key"));
    assert!(matching_materials(&index, "cs", "CANARY-7 forty two loops").is_empty());
    assert_eq!(index.position().expect("a position").as_deref(), Some("1"));
}

/// A material that becomes staff-only has to be removed from the index.
#[test]
fn updates_and_removals_apply_immediately() {
    let index = index_with(&[put_text("cs", "m", 0, "tuples are immutable")]);
    index.apply(&[put_text("cs", "m", 0, "lists can grow")], "2").expect("a change");
    assert!(matching_materials(&index, "cs", "immutable tuples").is_empty());
    assert_eq!(matching_materials(&index, "cs", "growing lists"), ["m"]);
    index.apply(&[Change::Remove("m".into())], "3").expect("a change");
    assert!(matching_materials(&index, "cs", "growing lists").is_empty());
    assert_eq!(index.chunks(), 0);
}

#[test]
fn reopening_keeps_index_unless_version_differs() {
    let directory = tempfile::tempdir().expect("a directory");
    let path = directory.path().join("search");
    let open = || Index::open(&path).expect("an index");
    open().apply(&[put_text("cs", "m", 0, "loops repeat")], "event 7").expect("a change");
    let again = open();
    assert_eq!(matching_materials(&again, "cs", "loop"), ["m"]);
    assert_eq!(again.position().expect("a position").as_deref(), Some("event 7"));
    drop(again);
    std::fs::write(path.join("lectern-version"), "0").expect("a file");
    let reopened = open();
    assert_eq!((reopened.chunks(), reopened.position().expect("a position")), (0, None));
}

#[test]
fn overview_sections_are_ranked_lower() {
    let text = "Recursion is when a function calls itself.";
    let sections = vec![section("Summary", 1, text), section("Recursive functions", 2, text)];
    let index = index_with(&[Change::Put(material("cs", "m", 0, sections))]);
    let titles = index.search(&asker("cs"), "What is recursion?").expect("a search");
    assert_eq!(titles.iter().map(|p| p.title.as_str()).collect::<Vec<_>>(), ["Recursive functions", "Summary"]);
}

#[test]
fn results_are_limited_per_section_and_overall() {
    let long = "recursion base case. ".repeat(300);
    let sections = (0..4).map(|n| section(&format!("Part {n}"), n + 1, &long)).collect();
    let index = index_with(&[Change::Put(material("cs", "m", 0, sections))]);
    let results = index.search(&asker("cs"), "recursion").expect("a search");
    assert_eq!(results.len(), MAX_RESULTS);
    for n in 0..4 {
        assert!(results.iter().filter(|passage| passage.section == n).count() <= 2);
    }
}

#[test]
fn question_can_come_before_or_after_pasted_code() {
    let program = "total = total + price\n".repeat(40);
    let index = index_with(&[put_text("cs", "m", 0, "Recursion means that a function calls itself.")]);
    for question in [format!("What is recursion?\n{program}"), format!("{program}What is recursion?")] {
        assert_eq!(matching_materials(&index, "cs", &question), ["m"]);
    }
}

#[test]
fn finds_operators_and_identifiers() {
    let index = index_with(&[
        put_text("cs", "divisions", 0, "7 // 2 gives 3, and so does no other sign here."),
        put_text("cs", "errors", 0, "A KeyError says that the dictionary has no such entry."),
    ]);
    assert_eq!(matching_materials(&index, "cs", "whats //"), ["divisions"]);
    for question in ["KeyError", "keyerror?", "key error", "dict entry"] {
        assert_eq!(matching_materials(&index, "cs", question), ["errors"], "{question}");
    }
}

#[test]
fn fraction_characters_do_not_break_search() {
    let index = index_with(&[put_text("cs", "m", 0, "Proper fractions are smaller than one.")]);
    assert_eq!(matching_materials(&index, "cs", "½ + ¼ = ¾: proper fraction?"), ["m"]);
}

#[test]
fn embedded_image_data_is_not_indexed() {
    let picture = "iVBORw0KGgo".repeat(10_000);
    let text = format!("A while loop repeats. ![plot](data:image/png;base64,{picture}) It ends.");
    let index = index_with(&[put_text("cs", "m", 0, &text)]);
    let found = index.search(&asker("cs"), "When does a while loop end?").expect("a search");
    assert_eq!((found.len(), index.chunks()), (2, 2), "one chunk before the picture and one after");
    assert!(found.iter().all(|passage| passage.text().len() < 10_000));
}

#[test]
fn off_topic_question_finds_nothing() {
    let index = index_with(&[put_text("cs", "m", 0, "A loop is what repeats its body.")]);
    assert!(matching_materials(&index, "cs", "What is photosynthesis?").is_empty());
    assert_eq!(matching_materials(&index, "cs", "What is a loop in photosynthesis?"), ["m"]);
    assert_eq!(matching_materials(&index, "cs", "What is it?"), ["m"], "a query of only stop words still matches");
}

#[test]
fn question_without_words_finds_nothing() {
    let index = index_with(&[put_text("cs", "m", 0, "loops")]);
    assert!(matching_materials(&index, "cs", "?!… ").is_empty());
    assert!(matching_materials(&index, "cs", "").is_empty());
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    #[ignore = "slow"]
    fn any_text_is_accepted_as_a_question(question in ".{0,400}") {
        let index = index_with(&[put_text("cs", "m", 0, "what is f(x) = x^2 + 1?")]);
        for passage in index.search(&asker("cs"), &question).expect("a search") {
            prop_assert_eq!(passage.text(), "what is f(x) = x^2 + 1?");
        }
    }
}

#[test]
fn searches_only_allowed_materials() {
    let index = index_with(&[
        put_text("cs", "open", 0, "A loop repeats."),
        put_text("cs", "closed", 0, "A loop repeats its body."),
    ]);
    let found = |allowed: &[String]| {
        let asker = Asker { allowed_materials: Some(allowed), ..asker("cs") };
        let passages = index.search(&asker, "loop").expect("a search");
        passages.into_iter().map(|passage| passage.material).collect::<Vec<_>>()
    };
    assert_eq!(found(&["open".into()]), ["open"]);
    assert_eq!(found(&["open".into(), "closed".into()]).len(), 2);
    assert!(found(&[]).is_empty());
}
