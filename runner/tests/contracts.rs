//! Tests that courses' bundles run unchanged, and that the program reports their results.

use std::fs;
use std::process::Command;

use crate::common::{Fixture, Said};
use serde_json::json;

/// Writes a result with one test.
const FULL: &str = r#"echo '{"tests": [{"name": "hours", "score": 5, "max_score": 5}]}' > results/results.json"#;

#[test]
fn the_last_line_has_the_outcome_and_nothing_else() {
    let said = Fixture::new().autograder(FULL).check(&[]);
    assert_eq!(
        said.last,
        r#"{"outcome":"checked","score":"5","max_score":"5","tests":[{"name":"hours","score":"5","max_score":"5","status":"passed","visibility":"visible"}]}"#,
        "{}",
        said.errors
    );
    assert_eq!(
        (said.code, &said.about["contract"], &said.about["protected"]),
        (0, &json!("gradescope"), &json!(false))
    );
}

#[test]
fn a_gradescope_bundle_finds_its_paths() {
    let place = Fixture::new().submission("a.txt", "work").bundle("data/expected", "work").autograder(
        r#"set -e
        [ "$PWD" = /autograder ]
        cmp submission/a.txt source/data/expected
        cp submission/a.txt source/copied; touch /tmp/x ~/x; echo more >> source/data/expected
        grep -q '"submission_method"' submission_metadata.json
        echo '{"score": "4.5", "output": "fine"}' > /autograder/results/results.json"#,
    );
    for _ in 0..2 {
        let said = place.check(&[]);
        assert_eq!((said.score(), said.log()), ("4.5", ""), "a run leaves nothing to the next");
        assert_eq!(said.about["output"], "fine");
    }
}

#[test]
fn a_zip_with_the_folder_in_it_is_read_too() {
    let place = Fixture::new().autograder(FULL);
    let zip = place.path("hw1.zip");
    let mut archive = zip::ZipWriter::new(fs::File::create(&zip).unwrap());
    let windows = fs::read_to_string(place.path("bundle/run_autograder")).unwrap().replace('\n', "\r\n");
    archive.start_file("hw1/run_autograder", zip::write::SimpleFileOptions::default()).unwrap();
    std::io::Write::write_all(&mut archive, windows.as_bytes()).unwrap();
    archive.finish().unwrap();
    fs::remove_dir_all(place.path("bundle")).unwrap();
    fs::rename(zip, place.path("bundle")).unwrap();
    assert_eq!(place.check(&[]).score(), "5");
}

#[test]
fn a_checker_without_a_result_has_failed_and_not_the_student() {
    let said = Fixture::new().autograder("echo broken; exit 3").check(&[]);
    assert_eq!((said.code, &said.outcome["outcome"]), (1, &json!("failed")), "{}", said.errors);
    assert!(said.outcome["reason"].as_str().unwrap().contains("exit code 3"), "{}", said.last);
    assert_eq!(said.outcome["output"], "broken\n");
}

#[test]
fn a_report_of_another_tool_is_a_result() {
    let xml = r#"<testsuite><testcase name="a"/><testcase name="b"><failure message="no"/></testcase></testsuite>"#;
    let said = Fixture::new().autograder(&format!("echo '{xml}' > results/report.xml")).check(&[]);
    assert_eq!((said.score(), &said.outcome["max_score"]), ("1", &json!("2")));
}

#[test]
fn a_crash_costs_its_test_and_no_other() {
    let list = json!({"tests": [
        {"name": "crashes", "run": "sh crash.sh", "output": "5", "points": 2},
        {"name": "hours", "setup": "echo built > built", "run": "sh add.sh", "input": "2 3", "output": "5",
         "comparison": "exact", "points": 3},
        {"name": "is built", "run": "test -e built", "points": "1"},
    ]});
    let said = Fixture::new()
        .bundle("autograding.json", &list.to_string())
        .submission("crash.sh", "kill -SEGV $$")
        .submission("add.sh", "read a b; echo $((a + b))")
        .check(&[]);
    assert_eq!((said.score(), &said.outcome["max_score"]), ("4", &json!("6")), "{}", said.last);
    assert!(said.outcome["tests"][0]["output"].as_str().unwrap().contains("crashed (signal 11)"), "{}", said.last);
}

#[test]
fn an_autolab_lab_gets_its_file_under_its_name() {
    let said = Fixture::new()
        .bundle("autograde-Makefile", "all:\n\t@sh hello.c\n")
        .bundle(
            "hello.yml",
            "general:\n  handin_filename: hello.c\nproblems:\n- name: Correctness\n  max_score: 100.0\n",
        )
        .submission("ada_hello.c", r#"echo '{"scores": {"Correctness": 80}}'"#)
        .check(&[]);
    assert_eq!((said.score(), &said.outcome["max_score"]), ("80", &json!("100")), "{}", said.last);
}

#[test]
fn a_setup_runs_once_after_approval_and_stays_as_it_was() {
    let place = Fixture::new()
        .bundle("setup.sh", "date +%s%N | tee /usr/local/made ~/made /autograder/source/made")
        .autograder(
            r#"cmp /usr/local/made ~/made && cmp ~/made source/made || exit 1
            echo changed > ~/made; echo changed 2>/dev/null > /usr/local/made && exit 2
            printf '{"score": 1, "output": "%s"}' "$(cat /usr/local/made)" > results/results.json"#,
        );
    let refused = place.check(&[]);
    assert_eq!(refused.code, 2, "{}", refused.last);
    assert!(refused.errors.contains("--allow-setup"), "{}", refused.errors);
    let first = place.check(&["--allow-setup"]);
    assert_eq!(first.score(), "1");
    let second = place.check(&[]);
    assert_eq!((second.score(), &second.about["output"]), ("1", &first.about["output"]));
}

#[test]
fn a_setup_that_fails_says_why_and_is_not_kept() {
    let place = Fixture::new().bundle("setup.sh", "echo no such package; exit 4").autograder(FULL);
    for _ in 0..2 {
        let said = place.check(&["--allow-setup"]);
        assert_eq!(said.code, 1);
        assert!(said.errors.contains("exit code 4") && said.errors.contains("no such package"), "{}", said.errors);
    }
}

#[test]
fn runs_that_disagree_are_found_before_students_find_them() {
    let random = r#"printf '{"tests": [{"name": "fast", "score": %d}]}' 0x$(head -c3 /proc/sys/kernel/random/uuid) > results/results.json"#;
    let said = Fixture::new().autograder(random).check(&["--twice"]);
    assert_eq!(said.code, 1);
    assert!(said.errors.contains("disagree: `fast` got "), "{}", said.errors);
    assert_eq!(Fixture::new().autograder(FULL).check(&["--twice"]).code, 0);
}

/// Languages whose tools the machine has are compiled and run; the others are named.
#[test]
fn programs_in_python_c_and_java_run() {
    let hello = [
        ("python3", "hello.py", "print('hello')", "", "python3 hello.py"),
        (
            "gcc",
            "hello.c",
            "#include <stdio.h>\nint main(void) { puts(\"hello\"); }",
            "gcc hello.c -o hello",
            "./hello",
        ),
        (
            "javac",
            "Hello.java",
            "class Hello { public static void main(String[] a) { System.out.println(\"hello\"); } }",
            "javac Hello.java",
            "java Hello",
        ),
    ];
    let (mut place, mut tests) = (Fixture::new(), Vec::new());
    for (tool, file, content, setup, run) in hello {
        // What is installed for one user is in their home.
        if !Command::new("test").args(["-x", &format!("/usr/bin/{tool}")]).status().unwrap().success() {
            crate::skip::skip(&format!("/usr/bin/{tool} is missing"));
            continue;
        }
        place = place.submission(file, content);
        tests.push(
            json!({"name": tool, "setup": setup, "run": run, "output": "hello", "comparison": "exact", "points": 1}),
        );
    }
    let count = tests.len().to_string();
    let said: Said = place.bundle("autograding.json", &json!({"tests": tests}).to_string()).check(&[]);
    assert_eq!(said.score(), count, "{}", said.last);
}
