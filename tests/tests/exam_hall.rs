//! The exam benchmark with a tiny class, so that it keeps working when the apps' screens change.

use std::process::Command;

use lectern_tests::RunResult;
use lectern_tests::program::bin;
use serde_json::{Value, json};

/// Plays an exam of four students. The machine may be busy, so only counts are checked, not times.
fn play(options: &str) -> Value {
    let line = format!("exam --students 4 --sign-in-seconds 0 --seconds 30 --first-week --json {options}");
    let ran = RunResult::of(Command::new(bin("lectern-bench")).args(line.split(' ')));
    let log = format!("{}{}", ran.stdout, ran.stderr);

    let run = ran.last_json_line()["exam"]["runs"][0].take();
    assert_eq!(run["errors"], json!({}), "{log}");
    for waits in run["waits"].as_object().unwrap().values() {
        assert_eq!(waits["count"], waits["expected"], "{log}");
    }
    run
}

#[test]
#[ignore = "slow"]
fn quiz_is_answered_and_scored() {
    let run = play("--rush 2");
    assert_eq!(run["read_back"], 12);
    assert_eq!(run["right_scores"], 4);
}

#[test]
#[ignore = "slow"]
fn programming_exam_is_submitted() {
    assert_eq!(play("--mode programming")["read_back"], 4);
}
