use std::collections::BTreeSet;

use lectern_documents::markdown::Section;
use lectern_proto::v1;
use proptest::prelude::*;

use super::languages::{JAVA, PYTHON};
use super::progress::Progress;
use super::review::{Family, families};
use super::{Generated, Input, Origin, Outcome, Skip, Step, plan, prose, variants};

fn split(text: &str) -> Vec<(Origin, Section)> {
    let material = v1::Material { kind: v1::MaterialKind::Markdown.into(), ..Default::default() };
    plan::split(&material, &[v1::Page { number: 1, text: text.into(), scanned: false }])
}

fn notes(sections: usize) -> Vec<(Origin, Section)> {
    let parts: Vec<String> = (0..sections).map(|number| format!("# Part {number}\n{}", "word ".repeat(30))).collect();
    split(&parts.join("\n"))
}

#[test]
fn examples_are_python_that_students_can_read() {
    let text = "<!--\n\n```python\nsecret\n```\n-->\n\n```c\nprint(1);\n```\n```\nls\n```\n```\n>>> 1\n```\n```{python}\nx\n```";
    let codes: Vec<String> = plan::examples(&split(text), PYTHON).into_iter().map(|it| it.code).collect();
    assert_eq!(codes, [">>> 1\n", "x\n"]);
}

#[test]
fn java_is_not_javascript() {
    let text = "```javascript\na\n```\n```Java\nb\n```\n```\nSystem.out.println(1);\n```\n```\njava Main\n```";
    let codes: Vec<String> = plan::examples(&split(text), JAVA).into_iter().map(|it| it.code).collect();
    assert_eq!(codes, ["b\n", "System.out.println(1);\n"]);
}

fn question(number: u32) -> v1::ItemContent {
    let prompt = format!("What does this print?\n\n```python\nx = {number}\nprint(x * 2)\n```");
    let content = v1::ItemContent { prompt, accepted: vec![(number * 2).to_string()], ..Default::default() };
    Origin::default().complete(number.to_string(), content)
}

fn generated() -> Generated {
    Generated { question: question(1), variants: vec![question(2), question(3)] }
}

fn stored(number: u32, variant_of: u32) -> v1::Item {
    let content = Some(v1::ItemContent { variant_of, ..question(number) });
    v1::Item { number, version: 1, content, ..Default::default() }
}

#[test]
fn only_untouched_questions_get_variants() {
    let original = stored(1, 0);
    let reworded = v1::ItemContent { prompt: "And this?".into(), ..question(1) };
    for (bank, expected) in [
        (vec![original.clone()], 2),
        (vec![v1::Item { drafted: true, archived: true, ..original.clone() }], 2),
        (vec![v1::Item { archived: true, ..original.clone() }], 0),
        (vec![v1::Item { version: 2, ..original.clone() }], 0),
        (vec![v1::Item { content: Some(reworded), ..original.clone() }], 0),
        (vec![original.clone(), v1::Item { archived: true, ..stored(2, 1) }], 0),
        (vec![original.clone(), stored(2, 0)], 1),
        (vec![stored(1, 9)], 0),
    ] {
        // Two materials may have the same example.
        let added = variants::missing(&[generated(), generated()], &bank).concat();
        assert_eq!(added.len(), expected, "{bank:?}");
        assert!(added.iter().all(|it| it.variant_of == 1 && it.pools() == v1::ItemPools::None));
    }
}

fn example_steps(count: usize) -> Progress {
    let input = Input::Examples(JAVA, Vec::new());
    let step = Step { course: "cs1".into(), title: "Loops".into(), input, known: BTreeSet::new() };
    Progress::new(vec![step; count], BTreeSet::new(), Vec::new())
}

#[test]
fn variants_are_saved_after_all_examples() {
    let mut progress = example_steps(2);
    progress.finish(Outcome { drafted: vec![1], with_variants: vec![generated()], ..Outcome::default() });
    assert!(matches!(progress.step().unwrap().input, Input::Examples(..)));

    progress.fail("INTERNAL", "it broke");
    assert_eq!(progress.step().unwrap().input, Input::Variants(vec![generated()]));

    progress.finish(Outcome { variants: vec![2, 3], ..Outcome::default() });
    assert_eq!(progress.status(), "Drafted 1 question and 2 variants.");
}

#[test]
fn missing_compiler_gets_one_note() {
    let mut progress = example_steps(2);
    for _ in 0..2 {
        progress.finish(Outcome { skipped: vec![Skip::NoCompiler], ..Outcome::default() });
    }
    assert_eq!(progress.notes, ["Java examples need a JDK. Install it, and generate again."]);
    assert_eq!(progress.problem, None);
}

#[test]
fn review_has_one_entry_for_each_family() {
    let drafts = vec![stored(4, 0), stored(5, 4), stored(6, 1), stored(7, 1), stored(8, 3)];
    let found = families(drafts, vec![stored(1, 0), stored(2, 0)]);

    let titles: Vec<String> = found.iter().map(Family::title).collect();
    assert_eq!(titles, ["2 variants of question 1", "Draft 4 and 1 variant", "Draft 8"]);
    assert!(found[1].markdown().contains("Answer: `8`\n\n**Variant 5** with `x = 5` gives `10`"));
}

#[test]
fn interrupted_prose_resumes_where_it_stopped() {
    let all = prose::choose(&notes(9), 2, &BTreeSet::new());
    assert_eq!(all.iter().map(|it| it.difficulty).collect::<Vec<_>>(), [1, 1, 3, 3, 5, 5]);

    for done in 0..=all.len() {
        let known = all[..done].iter().map(|it| it.key.clone()).collect();
        assert_eq!(prose::choose(&notes(9), 2, &known), all[done..]);
    }
}

#[test]
fn only_losing_the_model_is_a_problem() {
    let step = |passage| Step {
        course: "cs1".into(),
        title: "Loops".into(),
        input: Input::Prose(passage),
        known: BTreeSet::new(),
    };
    let steps: Vec<Step> = prose::choose(&notes(1), 2, &BTreeSet::new()).into_iter().map(step).collect();

    let mut without = Progress::new(steps.clone(), BTreeSet::new(), Vec::new());
    without.fail("NO_MODEL", "no answer");
    assert_eq!((without.step(), without.problem, without.notes.len()), (None, None, 1));

    let mut lost = Progress::new(steps, BTreeSet::new(), Vec::new());
    lost.finish(Outcome::default());
    assert_eq!(lost.status(), "[2/3] Loops: asking the model for difficulty 3");
    lost.fail("NO_MODEL", "no answer");
    assert_eq!(lost.problem.as_deref(), Some("Loops: no answer"));
}

#[test]
fn summary_says_why_nothing_was_drafted() {
    let mut progress = Progress::default();
    progress.finish(Outcome { skipped: vec![Skip::Silent, Skip::Known, Skip::Known], ..Outcome::default() });
    assert_eq!(progress.summary(), "No new drafts. Skipped: already drafted (2); prints nothing (1).");
}

proptest! {
    #[test]
    fn any_text_gives_distinct_passages(text in "(# |\n|\n\n|```|---|<!--|-->|    |é|(wörd ){30}){0,40}") {
        let passages = prose::choose(&split(&text), 2, &BTreeSet::new());
        let keys: BTreeSet<&String> = passages.iter().map(|it| &it.key).collect();
        prop_assert!(keys.len() == passages.len() && keys.len() <= 6);
    }
}
