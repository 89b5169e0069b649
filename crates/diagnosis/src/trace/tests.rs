//! Tests of traces that are built here. The runner's tests record real ones.

use proptest::prelude::*;

use super::*;
use crate::{SourceFile, TestQuestion};

fn line(line: usize) -> Step {
    Step { line, depth: 1, ..Step::default() }
}

fn assigns(number: usize, name: &str, value: u32) -> Step {
    Step { values: vec![(name.into(), value.to_string())], ..line(number) }
}

fn prints(number: usize, output: &str) -> Step {
    Step { output: output.into(), ..line(number) }
}

fn program(steps: impl IntoIterator<Item = Step>) -> Trace {
    let start = Step { kind: Kind::Call, ..line(1) };
    Trace { files: vec!["a.py".into()], steps: [start].into_iter().chain(steps).collect(), ..Trace::default() }
}

/// The run of `for i in range(1, 101): print(i)`, on two lines.
fn counting() -> Trace {
    let round = |i| [Step { round: i, holds: Some(true), ..assigns(1, "i", i) }, prints(2, &format!("{i}\n"))];
    program((1..=100).flat_map(round).chain([Step { round: 101, holds: Some(false), ..line(1) }]))
}

#[test]
fn focus_is_first_wrong_output() {
    for (outputs, expected, focus) in [
        (&["Number: ", "1\n", "5\n", "3\n"][..], "1\n2\n3", 3),
        (&["Welcome!\n", "Sum: 3\n", "Mean: 1\n"], "Sum: 3\nMean: 15", 3),
        (&["1 ", "2 ", "4 ", "\n"], "1 2 3", 3),
        (&["1\n", "2\n", "3\n"], "1\n2", 3),
        // Output is missing, so the end of the program is wrong.
        (&["1\n", "2\n"], "1\n2\n3", 3),
    ] {
        let mut trace = program(outputs.iter().map(|output| prints(1, output)).chain([line(2)]));
        trace.find_focus(&format!("Expected:\n{expected}\nActual:\n{}", outputs.concat()));
        assert_eq!(trace.focus, focus, "{outputs:?}");
    }
}

#[test]
fn long_loop_keeps_its_ends_and_the_focus() {
    let trace = Trace { focus: 100, ..counting() }.fold(usize::MAX).unwrap();

    let rounds: Vec<u32> = trace.steps.iter().map(|step| step.round).filter(|round| *round > 0).collect();
    assert_eq!(rounds, [1, 2, 3, 4, 5, 6, 50, 95, 96, 97, 98, 99, 100, 101]);
    assert_eq!(trace.steps[trace.focus].output, "50\n");
    assert_eq!(trace.steps[trace.focus - 2].effects()[..2], ["… 43 rounds folded", "i = 49"]);
}

#[test]
fn summary_counts_folded_rounds() {
    let file = SourceFile { name: "a.py".into(), text: "for i in range(1, 101):\n    print(i)".into() };
    let trace = Trace { focus: 200, ..counting() }.fold(1_500).unwrap();
    let summary = summary(&trace, &[file], "");
    assert!(summary.starts_with("line 1: the loop ran 100 times; i = 1, 2, 3, …, then 100\n"), "{summary}");
}

#[test]
fn question_has_no_values_of_unsent_files() {
    let file = |name: &str| SourceFile { name: name.into(), text: "x = 7".into() };
    let trace = Trace { focus: 1, ..program([assigns(1, "x", 7)]) };

    let question = TestQuestion::traced("", "t", "Wrong.", &[file("other.py"), file("a.py")], &trace);
    assert_eq!((question.files, &*question.trace), (vec![file("a.py")], "line 1: x = 7"));
    assert_eq!(TestQuestion::traced("", "t", "Wrong.", &[file("other.py")], &trace).trace, "");
}

#[test]
fn fold_lists_all_changed_parts_or_none() {
    let folded = |changing: &[u32]| {
        let mut trace = counting();
        for step in trace.steps.iter_mut().filter(|step| changing.contains(&step.round)) {
            step.values.push(("row".into(), "[…]".into()));
            step.changes.push((format!("row[{}]", step.round), "7".into()));
        }
        let trace = trace.fold(100_000).unwrap();
        trace.steps.iter().find(|step| step.kind == Kind::Fold).unwrap().effects().join("; ")
    };
    assert!(folded(&[20, 30]).contains("; row[20] = 7; row[30] = 7; printed"));
    assert!(folded(&[20, 21, 22, 23, 24, 25, 26, 27]).contains("; row = […]; printed"));
}

#[test]
fn none_is_mentioned_only_if_the_failure_does() {
    let files = [SourceFile { name: "a.py".into(), text: "x = 7".into() }];
    let end = Step { kind: Kind::Return, name: "add".into(), text: "None".into(), ..line(1) };
    let trace = Trace { focus: 2, ..program([assigns(1, "x", 7), end]) };
    assert_eq!(summary(&trace, &files, "assert 7 == 8"), "line 1: x = 7");
    assert!(summary(&trace, &files, "assert None == 8").ends_with("so it gave None"));
}

#[test]
fn summary_keeps_a_rare_branch_and_its_change() {
    let files = [SourceFile { name: "a.py".into(), text: "if x:\n    row[9] = 7".into() }];
    let mut trace = program((0..20).map(|round| Step { holds: Some(round == 15), ..line(1) }));
    trace.steps.push(Step { changes: vec![("row[9]".into(), "7".into())], ..assigns(2, "row", 0) });
    trace.steps.push(Step { kind: Kind::Return, text: "None".into(), ..line(1) });
    trace.focus = trace.steps.len() - 1;

    let summary = summary(&trace, &files, "");
    assert!(summary.contains("true") && summary.contains("row[9] = 7"), "{summary}");
}

#[test]
fn summary_names_the_line_where_sharing_began() {
    let files = [SourceFile { name: "a.py".into(), text: "rows = [[0]] * 2\ngrid[0][0] = 7\nprint(grid)".into() }];
    let shares = |number, name: &str| Step {
        shared: vec![vec![format!("{name}[0]"), format!("{name}[1]")]],
        ..assigns(number, name, 7)
    };
    let trace = Trace { focus: 3, ..program([shares(1, "rows"), shares(2, "grid"), prints(3, "7\n")]) };

    let summary = summary(&trace, &files, "");
    assert!(summary.contains("line 1: rows[0] and rows[1] are the same object"), "{summary}");
}

#[test]
fn values_replace_guessed_lines() {
    let files = [SourceFile { name: "a.py".into(), text: "x = 3 + 4\nprint(x)".into() }];
    let trace = Trace { focus: 2, ..program([assigns(1, "x", 7), prints(2, "7\n")]) };
    let shown = |trace| crate::diagnose_run("Expected:\n8\nActual:\n7", &files, trace).to_string();
    assert!(shown(None).contains("Look at"));

    let traced = shown(Some(&trace));
    assert!(traced.contains("line 1: x = 7") && !traced.contains("Look at"), "{traced}");
}

#[test]
fn line_that_the_trace_confirms_is_shown() {
    let files = [SourceFile { name: "a.py".into(), text: "n = int(input())\nprint(n * 2)".into() }];
    let doubles = Step { parts: vec![("n * 2".into(), "24".into())], ..prints(2, "24\n") };
    let trace = Trace { focus: 2, ..program([assigns(1, "n", 12), doubles]) };

    let shown = crate::diagnose_run("Expected:\n144\nActual:\n24", &files, Some(&trace)).to_string();
    assert!(shown.contains("a.py:2  print(n * 2)") && !shown.contains("a.py:1"), "{shown}");
}

#[test]
fn bad_json_names_its_reason() {
    assert_eq!(Trace::parse(""), Err(NoTrace::NotSent));
    assert_eq!(Trace::parse(&NoTrace::Script.to_json()), Err(NoTrace::Script));
    for json in ["{", "{}", r#"{"missing": "new"}"#, r#"{"files": ["a"], "steps": [{"file": 1}]}"#] {
        assert_eq!(Trace::parse(json), Err(NoTrace::Unreadable), "{json}");
    }
}

fn any_step() -> impl Strategy<Value = Step> {
    let kind = prop::sample::select(&[Kind::Line, Kind::Line, Kind::Call, Kind::Return, Kind::Error, Kind::Fold][..]);
    let numbers = (0..4_usize, 0..4_usize, 0..4_u32, any::<u32>());
    let values = prop::collection::vec(("[ab]", "[0-9é]{1,9}"), 0..3);
    (kind, numbers, values, "[1é \n]{0,4}", any::<Option<bool>>()).prop_map(
        |(kind, (line, depth, round, count), values, output, holds)| Step {
            kind,
            line,
            depth,
            round,
            count,
            rounds: count,
            values,
            output,
            holds,
            ..Step::default()
        },
    )
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), cases: 64, ..ProptestConfig::default() })]

    /// The student's code can write any recording.
    #[test]
    fn any_recording_folds_within_its_limit(steps in prop::collection::vec(any_step(), 1..120), limit in 3_000..9_000_usize) {
        let json = Trace { steps, ..Trace::default() }.to_json();
        let mut trace = Trace::parse_recording(json.as_bytes(), &["a.py".into()]).unwrap();
        trace.find_focus("Expected:\n1 é\nActual:\n1");

        let json = trace.fold(limit).unwrap().to_json();
        prop_assert!(json.len() <= limit);

        let trace = Trace::parse(&json).unwrap();
        let file = SourceFile { name: "a.py".into(), text: "while a:\n  b = a\nprint(b)".into() };
        prop_assert!(summary(&trace, &[file], "None").chars().count() < 400);
    }
}
