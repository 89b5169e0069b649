use std::collections::BTreeSet;

use lectern_markdown::Section;
use lectern_proto::v1;
use proptest::prelude::*;

use super::progress::Progress;
use super::{Input, Origin, Outcome, Skip, Step, plan, prose};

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
    let codes: Vec<String> = plan::examples(&split(text)).into_iter().map(|it| it.code).collect();
    assert_eq!(codes, [">>> 1\n", "x\n"]);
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
