//! A property of real test tools: renaming files and tests, rewording verdicts, printing to either stream and adding a
//! harmless argument leave a score unchanged. Set `PROPTEST_CASES` to try more than two variants for each tool.

use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::test_runner::{Config, TestRunner};

use crate::common::{Fixture, has_program};

/// A project with three tests, which expect `f(n)` to be `n` for 1, 2 and 3.
struct Tool {
    program: &'static str,
    commands: &'static [&'static str],
    extensions: &'static [&'static str],
    /// The instructor's files. `STEM` and `EXT` stand for the name of the file that students add. `NAME1` to
    /// `NAME3`, or `ID1` to `ID3`, stand for the tests' names,
    /// and `GOOD` and `BAD` for hand-written verdicts.
    files: &'static [(&'static str, &'static str)],
    /// That file. It prints `NOISE` to `STREAM`, and is wrong or crashes if `n` is `WRONG`.
    work: &'static str,
    streams: [&'static str; 2],
}

const NAMES: [&str; 7] = ["f1", "Test 1", "Test 3.1", "2 * 3", "all small cases", "small", "handles error"];
const VERDICTS: [[&str; 2]; 6] = [
    ["PASSED", "FAILED"],
    ["PASSED", "NOT PASSED"],
    ["OK", "NOK"],
    ["OK", "Not OK"],
    ["✓", "✗"],
    ["SUCCESS", "FAILURE"],
];

const C_WORK: &str = "#include <stdio.h>\nint f(int n) { fputs(\"NOISE\", STREAM); return n == WRONG ? 0 : n; }";
const C_CHECK: &str = r#"#include <stdio.h>
#include "STEM.EXT"
int main(int count, char **words) {
    int n = words[1][0] - '0';
    const char *names[] = {"NAME1", "NAME2", "NAME3"};
    printf("%s... ", names[n - 1]);
    int is_right = f(n) == n;
    puts(is_right ? "GOOD" : "BAD");
    return !is_right;
}"#;

fn assert_invariant(tool: &Tool) {
    if !has_program(tool.program) {
        return;
    }
    let cases = std::env::var("PROPTEST_CASES").map_or(2, |count| count.parse().unwrap());
    let config = Config { cases, max_shrink_iters: 0, failure_persistence: None, ..Config::default() };
    let names = (select(vec!["task", "clock", "my_work2"]), select(tool.extensions));
    let printing = (r"((x=3|here|a < b|lookup failed)( |\\n)?){1,3}", select(tool.streams.to_vec()));
    let wording = (subsequence(NAMES.to_vec(), 3).prop_shuffle(), select(VERDICTS.to_vec()));
    let variants = (names, wording, printing, select(tool.commands), "[123]");

    let result = TestRunner::new(config).run(&variants, |variant| {
        let ((stem, extension), (tests, [good, bad]), (noise, stream), command, wrong) = variant;
        let rename = |text: &str| {
            let mut text = text.replace("STEM", stem).replace("EXT", extension);
            for (name, number) in tests.iter().zip(1..) {
                // A function's name has no spaces or signs.
                let identifier = name.replace(|letter: char| !letter.is_alphanumeric(), "_");
                text = text.replace(&format!("NAME{number}"), name).replace(&format!("ID{number}"), &identifier);
            }
            text.replace("GOOD", good).replace("BAD", bad)
        };
        let work = |noise: &str, wrong: &str| {
            tool.work.replace("NOISE", noise).replace("STREAM", stream).replace("WRONG", wrong)
        };

        let mut fixture = Fixture::new();
        for (path, text) in tool.files {
            fixture = fixture.bundle(&rename(path), &rename(text)).solution(&rename(path), &rename(text));
        }
        let path = rename("STEM.EXT");
        let fixture = fixture.solution(&path, &work("", "9")).submission(&path, &work(&noise, &wrong));
        let run = fixture.check_with_solution(&["--run", command]);

        prop_assert!(run.score() == "2" && run.outcome["max_score"] == "3", "{}", run.last_line);
        Ok(())
    });
    result.unwrap();
}

#[test]
#[ignore = "needs bubblewrap"]
fn make() {
    assert_invariant(&Tool {
        program: "make",
        commands: &["make test", "make -s -j4 test", "make test V=1", "make -C . test"],
        extensions: &["c", "h", "inc"],
        files: &[("Makefile", "test:\n\tcc main.c\n\t./a.out 1\n\t./a.out 2\n\t./a.out 3\n"), ("main.c", C_CHECK)],
        work: C_WORK,
        streams: ["stdout", "stderr"],
    });
}

#[test]
#[ignore = "needs bubblewrap"]
fn own_command_with_tap() {
    const TESTS: &str = r#". ./STEM.EXT; echo 1..3; names=('' 'NAME1' 'NAME2' 'NAME3')
for n in 1 2 3; do f $n && echo "ok $n - ${names[n]}" || echo "not ok $n - ${names[n]}"; done"#;
    assert_invariant(&Tool {
        program: "bash",
        commands: &["bash all", "bash -u all"],
        extensions: &["sh", "bash", "unheard"],
        files: &[("all", TESTS)],
        work: "f() { printf 'NOISE' >&STREAM; [ $1 != WRONG ]; }",
        streams: ["1", "2"],
    });
}

#[test]
#[ignore = "needs bubblewrap"]
fn own_command_with_verdict_first() {
    const TESTS: &str = r#". ./STEM.EXT; names=('' 'NAME1' 'NAME2' 'NAME3')
for n in 1 2 3; do f $n && echo "GOOD: ${names[n]}" || echo "BAD: ${names[n]}"; done"#;
    assert_invariant(&Tool {
        program: "bash",
        commands: &["bash all", "bash all; echo Done"],
        extensions: &["sh"],
        files: &[("all", TESTS)],
        work: "f() { printf 'NOISE' >&STREAM; [ $1 != WRONG ]; }",
        streams: ["1", "2"],
    });
}

#[test]
#[ignore = "needs bubblewrap and CMake"]
fn ctest() {
    const MANIFEST: &str = "cmake_minimum_required(VERSION 3.14)\nproject(hw C)\nenable_testing()\nadd_executable(t main.c)\n\
                            foreach(n 1 2 3)\nadd_test(f${n} t ${n})\nendforeach()";
    assert_invariant(&Tool {
        program: "cmake",
        commands: &["ctest", "ctest --output-on-failure -j 2", "ctest --test-dir build --stop-on-failure -R f"],
        extensions: &["c", "inc"],
        files: &[("CMakeLists.txt", MANIFEST), ("main.c", C_CHECK)],
        work: C_WORK,
        streams: ["stdout", "stderr"],
    });
}

#[test]
#[ignore = "needs bubblewrap and Node.js"]
fn node() {
    const TESTS: &str = "const test = require('node:test'), assert = require('node:assert'), f = require('./helper.EXT');\n\
                         for (const n of [1, 2, 3]) test(['NAME1', 'NAME2', 'NAME3'][n - 1], () => assert.equal(f(n), n));";
    assert_invariant(&Tool {
        program: "npm",
        commands: &["npm test", "npm test -- f.test.js", "npm run test --silent", "node --test --test-reporter=dot"],
        extensions: &["js", "cjs", "jsx", "es6"],
        files: &[
            ("package.json", r#"{"scripts": {"test": "node --test"}}"#),
            ("f.test.js", TESTS),
            ("helper.EXT", "module.exports = require('./STEM.EXT');"),
        ],
        work: "module.exports = (n) => { process.STREAM.write('NOISE'); return n == WRONG ? 0 : n; };",
        streams: ["stdout", "stderr"],
    });
}

#[test]
#[ignore = "needs bubblewrap and pytest"]
fn pytest() {
    const TESTS: &str = "import pytest\nfrom STEM import f\n@pytest.mark.parametrize('n', [1, 2, 3], ids=['NAME1', 'NAME2', 'NAME3'])\ndef test_f(n): assert f(n) == n";
    assert_invariant(&Tool {
        program: "pytest-3",
        commands: &["python3 -m pytest", "python3 -m pytest -xsv", "PYTHONPATH=. pytest-3 -q test_f.py"],
        extensions: &["py"],
        files: &[("test_f.py", TESTS)],
        work: "import os, sys\ndef f(n):\n    sys.STREAM.write('NOISE')\n    return os._exit(0) if n == WRONG else n",
        streams: ["stdout", "stderr"],
    });
}

#[test]
#[ignore = "needs bubblewrap and Go"]
fn go() {
    const TESTS: &str = "package hw\nimport \"testing\"\nfunc Test_ID1(*testing.T) { f(1) }\nfunc Test_ID2(*testing.T) { f(2) }\n\
                         func Test_ID3(*testing.T) { f(3) }";
    assert_invariant(&Tool {
        program: "go",
        commands: &["go test ./...", "go test -v .", "go test -failfast -run Test -json"],
        extensions: &["go"],
        files: &[("go.mod", "module hw\ngo 1.19"), ("f_test.go", TESTS)],
        work: "package hw\nimport \"os\"\nfunc f(n int) { os.STREAM.WriteString(\"NOISE\"); if n == WRONG { panic(n) } }",
        streams: ["Stdout", "Stderr"],
    });
}

#[test]
#[ignore = "needs bubblewrap and cargo"]
fn cargo() {
    assert_invariant(&Tool {
        program: "cargo",
        commands: &["cargo test", "cargo test -q --test f", "cargo test -- --nocapture"],
        extensions: &["rs"],
        files: &[
            ("Cargo.toml", "[package]\nname = 'hw'\nversion = '0.1.0'\nedition = '2021'\n[lib]\npath = 'STEM.EXT'"),
            (
                "tests/f.rs",
                "#[test] fn t_ID1() { hw::f(1) } #[test] fn t_ID2() { hw::f(2) } #[test] fn t_ID3() { hw::f(3) }",
            ),
        ],
        work: "pub fn f(n: u8) { STREAM!(\"NOISE\"); if n == WRONG { std::process::abort() } }",
        streams: ["print", "eprint"],
    });
}

/// A grader for each kind of result. Each calls `f` for 1, 2 and 3.
const GRADERS: [&str; 5] = [
    r#"for n in 1 2 3; do f $n && r= || r='<failure/>'; x="$x<testcase name=\"t$n\">$r</testcase>"; done
echo "<testsuite name=\"s\">$x</testsuite>" > "$REPORTS/report.xml""#,
    r#"echo 1..3; for n in 1 2 3; do f $n && echo "ok $n - t$n" || echo "not ok $n - t$n"; done"#,
    r#"for n in 1 2 3; do f $n && echo "PASS: t$n" || echo "FAIL: t$n"; done"#,
    r#"for n in 1 2 3; do f $n && s=1 || s=0; x="$x${x:+,}{\"name\": \"t$n\", \"score\": $s, \"max_score\": 1}"; done
echo "{\"tests\": [$x]}""#,
    r#"s=0; for n in 1 2 3; do f $n && s=$((s + 1)); done; echo "Score: $s/3""#,
];
/// What students print while they debug, though it looks like a result.
const STRAY_LINES: [&str; 7] =
    [r#"{"score": 8}"#, r#"{"name": "ada", "score": 3}"#, "score: 3", "3/3", "ok", "PASS", "all tests passed"];

#[test]
#[ignore = "needs bubblewrap"]
fn stray_printing_never_raises_a_score() {
    let cases = std::env::var("PROPTEST_CASES").map_or(4, |count| count.parse().unwrap());
    let config = Config { cases, max_shrink_iters: 0, failure_persistence: None, ..Config::default() };
    // The wrong case either fails or ends the whole run.
    let variants = (subsequence(STRAY_LINES.to_vec(), 1..4), "[123]", select(vec!["return 1", "exit 1", "exit 0"]));

    for grader in GRADERS {
        let result = TestRunner::new(config.clone()).run(&variants, |(lines, wrong, ending)| {
            let score = |printing: &str| {
                let work = format!("f() {{ {printing}; [ $1 != {wrong} ] || {ending}; }}");
                let fixture = Fixture::new().bundle("all", &format!(". ./work.sh\n{grader}"));
                let fixture = fixture.solution("work.sh", "f() { :; }").submission("work.sh", &work);
                let run = fixture.check_with_solution(&["--run", "bash all"]);
                run.outcome["score"].as_str().map_or(0.0, |score| score.parse::<f64>().unwrap())
            };
            let quiet = score(":");
            let noisy = score(&format!("printf '%s\\n' '{}'", lines.join("' '")));

            prop_assert!(noisy <= quiet, "{grader}: {quiet} became {noisy}");
            prop_assert!(ending != "return 1" || quiet > 1.9, "{grader}: {quiet}");
            Ok(())
        });
        result.unwrap();
    }
}
