//! Tests the questions that are made from examples.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::common::Fixture;

fn questions(examples: &[&str]) -> Vec<Value> {
    questions_with(&[], examples)
}

fn java_questions(examples: &[&str]) -> Vec<Value> {
    questions_with(&["--language", "java"], examples)
}

fn questions_with(options: &[&str], examples: &[&str]) -> Vec<Value> {
    let fixture = Fixture::new().bundle("examples.json", &json!(examples).to_string());
    let ran = fixture.run(&[&["questions", "bundle/examples.json"], options].concat());
    assert!(ran.status.success(), "{ran:?}");
    serde_json::from_slice(&ran.stdout).unwrap()
}

/// Returns the code and the output of each of a question's variants.
fn variants(question: &Value) -> Vec<(&str, &str)> {
    let variants = question["variants"].as_array().unwrap();
    variants.iter().map(|it| (it["code"].as_str().unwrap(), it["output"].as_str().unwrap())).collect()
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
    assert_eq!(made[1]["steps"], json!(["`len(prices)` is `len([2, 5])`, which is `2`"]));
    assert_eq!(
        made[2]["steps"],
        json!(["`price`: `2` → `5`", "`price > 2` is `False`, then `True`", "`total`: `0` → `5`"])
    );
    assert_eq!(made[3]["output"], "[4, 10]");
}

#[test]
#[ignore = "needs bubblewrap"]
fn feedback_shows_subexpressions() {
    let made = questions(&[
        "x = 5\ny = 7\nprint(not x > y)",
        "total = 0\nfor n in range(1, 5):\n    total += n\nprint(total * 2)",
        "é = -3\nprint((é + 1) ** 2, é or é // 0)",
    ]);
    assert_eq!(
        made[0]["steps"],
        json!(["`x > y` is `5 > 7`, which is `False`", "`not x > y` is `not False`, which is `True`"])
    );
    assert_eq!(
        made[1]["steps"],
        json!([
            "`range(1, 5)` gives 1, 2, 3, 4",
            "`total`: `0` → `1` → `3` → `6` → `10`",
            "`total * 2` is `10 * 2`, which is `20`"
        ])
    );
    assert_eq!(made[2]["steps"][1], "`(é + 1) ** 2` is `(-2) ** 2`, which is `4`. `**` raises to a power.");
    assert_eq!(made[2]["steps"][2], "`é or é // 0` is `(-3) or é // 0`, which is `-3`");
}

#[test]
#[ignore = "needs bubblewrap"]
fn variants_change_only_inputs() {
    let rest = "RATE = 9\nif celsius > 10:\n    print(celsius * RATE // 5 + 32)";
    let example = format!("celsius = 20\n{rest}");
    let made = questions(&[&example]);

    let mut outputs = BTreeSet::from(["68"]);
    for (code, output) in variants(&made[0]) {
        let (input, others) = code.split_once('\n').unwrap();
        let celsius: u32 = input.trim_start_matches("celsius = ").parse().unwrap();
        assert_eq!((others, output), (rest, &*(celsius * 9 / 5 + 32).to_string()));
        outputs.insert(output);
    }
    assert_eq!(outputs.len(), 4);
    assert_eq!(questions(&[&example]), made);
}

#[test]
#[ignore = "needs bubblewrap"]
fn constants_and_conditions_get_no_variants() {
    for question in questions(&[
        "print(4 > 3)",
        "import math\nprint(round(math.pi * 2, 2))",
        "days_per_week = 7\nprint(days_per_week * 2)",
        "x = 6\nprint('6 squared is', x * x)",
        "def half(n=8):\n    return n // 2\nprint(half())",
        "n = 1\nwhile n < 20:\n    n *= 3\nprint(n)",
    ]) {
        assert_eq!(question["variants"], json!([]), "{question}");
    }
}

#[test]
#[ignore = "needs bubblewrap and a JDK"]
fn java_examples_become_questions() {
    let made = java_questions(&[
        "int apples = 17; // a comment\ndouble each = apples / 5;\nSystem.out.println(each);",
        "static int twice(int n) {\n    return 2 * n;\n}",
        "public class Main {\n  public static void main(String[] args) {\n    System.out.println(twice(apples));\n  }\n}",
        "int total = 0;\nfor (int i = 1; i < 9; i += 3) {\n    total += i;\n}\nSystem.out.println(total);",
        "jshell> int size = 7\nsize ==> 7\njshell> size +\n|  Error:\njshell> size % 4\n$2 ==> 3",
        "try {\n    System.out.println(8 / 0);\n} catch (RuntimeException e) {\n    System.out.println(4 * 2);\n}",
        "while (true) { System.out.print(\"\"); }",
        "Scanner in = new Scanner(System.in);\nSystem.out.println(in.nextInt());",
        "System.out.println(new Object());",
        "System.out.println(Set.of(1, 2, 3));",
        "System.out.println(unknown + 1);",
        "String name = \"Ada\";\nSystem.out.println(\"Hello \" + name);",
        "int[] none = {};\nSystem.out.println(none[0]);",
    ]);
    assert_eq!(made[0]["code"], "int apples = 17;\ndouble each = apples / 5;\nSystem.out.println(each);");
    assert_eq!(
        made[0]["steps"][0],
        "`apples / 5` is `17 / 5`, which is `3`. Dividing two integers drops the fraction."
    );
    assert_eq!([&made[0]["output"], &made[2]["output"], &made[3]["output"]], ["3.0", "34", "12"]);
    assert!(made[3]["steps"].as_array().unwrap().contains(&json!("`total`: `0` → `1` → `5` → `12`")));

    assert_eq!(variants(&made[2]).len(), 3);
    for (code, output) in variants(&made[2]) {
        let apples = output.parse::<u32>().unwrap() / 2;
        assert_eq!(code, made[2]["code"].as_str().unwrap().replace("17", &apples.to_string()));
    }

    assert_eq!(made[4]["code"], "int size = 7;\nSystem.out.println(size % 4);");
    assert_eq!(made[5]["steps"][0], "The code raises `ArithmeticException`, so it skips ahead to a handler");

    let reasons: Vec<&Value> = made[6..].iter().map(|it| &it["skipped"]).collect();
    assert_eq!(reasons, ["fails", "outside", "varies", "varies", "not_java", "obvious", "fails"]);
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
        ("pets = {'ada': 'cat', 'bob': 'dog'}\nprint(pets['bob'])", "obvious"),
        ("def show():\n    print('one', 'two')\nshow()", "obvious"),
        ("w = ['ab', 'cd', 'ef']\nprint(w[0], w[1], w[2])", "obvious"),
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
