//! Tests and sample data for traces.

use lectern_diagnosis::SourceFile;
use lectern_diagnosis::trace::{NoTrace, Trace};
use lectern_proto::v1;
use lectern_test_kit::screens::{Harness, check_picture};
use lectern_tui_kit::render_context::RenderContext;

use super::{Traced, TracedTest, command, of_run};
use crate::app::program::Student;
use crate::tests::pictures::{snapshot, snapshot_short};
use crate::tests::{dark, docs};
use crate::workbench;

const SORT_PY: &str = "def swap(items, i, j):\n    items[i] = items[j]\n    items[j] = items[i]\n\n\n\
    items = input().split()\nif items[1] > items[2]:\n    swap(items, 1, 2)\nprint(*items)\n";
const TRACE: &str = r#"{"files": ["sort.py"], "end": "finished", "focus": 9, "steps": [
    {"kind": "call", "line": 1, "depth": 1},
    {"line": 6, "depth": 1, "values": [["items", "['2a', '2b', '1c']"]]},
    {"line": 7, "depth": 1, "holds": true},
    {"line": 8, "depth": 1},
    {"kind": "call", "line": 1, "depth": 2, "name": "swap", "text": "items=['2a', '2b', '1c'], i=1, j=2",
        "values": [["items", "['2a', '2b', '1c']"], ["i", "1"], ["j", "2"]]},
    {"line": 2, "depth": 2, "values": [["items", "['2a', '1c', '1c']"]]},
    {"line": 3, "depth": 2},
    {"kind": "return", "line": 3, "depth": 2, "name": "swap", "text": "None"},
    {"line": 8, "depth": 1, "values": [["items", "['2a', '1c', '1c']"]]},
    {"line": 9, "depth": 1, "output": "2a 1c 1c\n"}
]}"#;

pub fn traced() -> Traced {
    let files = vec![SourceFile { name: "sort.py".into(), text: SORT_PY.into() }];
    Traced { files, trace: Ok(Trace::parse(TRACE).unwrap()) }
}

fn open_with(traced: Traced, ctx: RenderContext) -> Harness<Student> {
    let mut harness = workbench::tests::start(ctx);
    harness.keys("v");
    harness.answer_query::<TracedTest>(Ok(traced));
    harness
}

#[test]
fn trace_screen_matches_snapshot() {
    let in_call = |ctx| {
        let mut harness = open_with(traced(), ctx);
        harness.keys("h h h h");
        harness
    };
    snapshot("trace", in_call);
    snapshot_short("trace", "j = 2", in_call);
    check_picture(docs(), "trace", in_call);
}

#[test]
fn stepping_starts_at_wrong_result() {
    let mut harness = open_with(traced(), dark());
    harness.assert_shows("The wrong output appeared here.");
    harness.assert_shows("printed \"2a 1c 1c\"");

    for (keys, position) in [("l", 10), ("h", 9), ("g h", 1), ("l l l", 4), ("o", 9), ("g w", 10)] {
        harness.keys(keys);
        harness.assert_shows(&format!("step {position} of 10"));
    }

    // Going back undoes both the variables and the output.
    harness.keys("g l");
    harness.assert_shows("items = ['2a', '2b', '1c']");
    harness.assert_hides("2a 1c 1c");
}

#[test]
fn missing_trace_is_explained() {
    let harness = open_with(Traced { trace: Err(NoTrace::OtherLanguage.into()), ..traced() }, dark());
    harness.assert_shows("This test has no trace, because only Python is traced.");

    let untraced = v1::TestResult::default();
    let report = |trace: &str| v1::CheckReport {
        tests: vec![v1::TestResult { trace: trace.into(), ..Default::default() }, untraced.clone()],
        ..Default::default()
    };
    assert_eq!(of_run(&untraced, &report("")), Err(NoTrace::NotSent.into()));
    assert_eq!(of_run(&untraced, &report(TRACE)), Err(NoTrace::TooManyFailures.into()));
}

#[test]
fn printed_trace_lists_steps_beside_code() {
    let Traced { files, trace } = traced();
    let mut trace = trace.unwrap();
    trace.steps[9].output.insert(0, '\u{1b}');

    let expected = "\
sort.py
    6  items = input().split()    items = ['2a', '2b', '1c']
    7  if items[1] > items[2]:    true
    8      swap(items, 1, 2)
    1  | def swap(items, i, j):   called swap(items=['2a', '2b', '1c'], i=1, j=2)
    2  |     items[i] = items[j]  items = ['2a', '1c', '1c']
    3  |     items[j] = items[i]
    3  |     items[j] = items[i]  swap returned None
    8      swap(items, 1, 2)      items = ['2a', '1c', '1c']
>   9  print(*items)              printed \"2a 1c 1c\"

> The wrong output appeared here.";
    assert_eq!(command::format(&trace, &files), expected);
}
