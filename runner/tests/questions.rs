//! Tests the questions that are made from Python examples.

use std::process::Command;

use serde_json::{Value, json};

use crate::common::Fixture;

fn questions(examples: &[&str]) -> Vec<Value> {
    let fixture = Fixture::new().bundle("examples.json", &json!(examples).to_string());
    let mut command = Command::new(env!("CARGO_BIN_EXE_lectern-runner"));
    command.arg("--state").arg(fixture.path("state")).arg("questions").arg(fixture.path("bundle/examples.json"));
    let ran = command.output().unwrap();
    assert!(ran.status.success(), "{ran:?}");
    serde_json::from_slice(&ran.stdout).unwrap()
}

#[test]
#[ignore = "needs bubblewrap"]
fn run_gives_the_key_difficulty_and_steps() {
    let made = questions(&[
        "prices = [2, 5]",
        ">>> len(prices)  # two\n99",
        "total = 0\nfor price in prices:\n    if price > 2:\n        total += price\nprint(total)",
        "twice = [2 * p for p in prices]\nprint(twice)",
    ]);
    assert_eq!(made[1]["code"], "prices = [2, 5]\nprint(len(prices))");
    assert_eq!([&made[1]["output"], &made[2]["output"]], ["2", "5"]);
    assert_eq!([&made[1]["difficulty"], &made[2]["difficulty"]], [1, 4]);
    assert_eq!(made[2]["steps"][1], "`price > 2` is false");
    assert_eq!(made[2]["steps"][4], "`total += price` makes `total = 5`");
    assert_eq!(made[3]["steps"][0], "`twice = [2 * p for p in prices]` makes `twice = [4, 10]`");
}

#[test]
#[ignore = "needs bubblewrap"]
fn common_styles_of_notes_are_read() {
    let made = questions(&[
        "sum = 4",
        "print(sum + 3)",
        "print(sum([4, 5]))",
        "# A session\n>>> 7 // 2\n3",
        "%matplotlib inline\nprint(3 * 'ab')",
        "'a b'.split()\n'a'.upper()",
    ]);
    let outputs: Vec<&str> = made.iter().filter_map(|it| it["output"].as_str()).collect();
    assert_eq!(outputs, ["7", "9", "3", "ababab", "['a', 'b']\nA"]);
}

#[test]
#[ignore = "needs bubblewrap"]
fn assigned_call_may_print() {
    let made = questions(&["def show(n):\n    print(n * 2)\nresult = show(4)", "other = show(5)", "size = len('ab')"]);
    assert_eq!(made[0]["output"], "8");
    assert_eq!(made[1]["output"], "10");
    assert_eq!(made[2]["skipped"], "silent");
}

#[test]
#[ignore = "needs bubblewrap"]
fn unsuitable_examples_are_skipped() {
    let cases = [
        ("print(input())", "outside"),
        ("print(open('data.txt').read())", "outside"),
        ("import random\nprint(random.random() < 0.99)", "varies"),
        ("print(list({'a', 'b', 'c'})[0])", "varies"),
        ("name = 'Ada'\nprint('Hello', name)", "obvious"),
        ("while True:\n    print(1)", "fails"),
        ("print(1 / 0)", "fails"),
        ("print(2 ** 0.5)", "long"),
        ("x = (", "not_python"),
    ];
    let made = questions(&cases.map(|(code, _)| code));
    for (index, (code, reason)) in cases.into_iter().enumerate() {
        assert_eq!(made[index]["skipped"], reason, "{code}");
    }
}
