//! Opens each release's stored term and its backup, and compares today's answers with those that the release gave.

use std::fs;
use std::process::Command;

use lectern_tests::cluster::extract;
use lectern_tests::program::bin;
use lectern_tests::{Cluster, Person, RunResult};

use super::{
    Release, V0_1_0, V0_2_0, V0_3_0, V0_4_0, V0_5_0, V0_6_0, V0_7_0, V0_8_0, collect_differences, is_corrected, parse,
    read_tsv,
};

fn unpack_term(release: Release) -> Cluster {
    let mut cluster = Cluster::unpack(&release.file("term.tar.gz"));
    cluster.set_clocks_back(release.stored_at_ms);
    cluster
}

/// Runs the commands in `questions.tsv`, and asserts that they give the release's answers.
fn assert_same_answers(release: Release, instructor: &Person) {
    let mut found = Vec::new();
    for row in read_tsv(&release.file("questions.tsv")) {
        let [file, command] = row.as_slice() else { panic!("two columns: {row:?}") };
        let expected = fs::read_to_string(release.file("term").join(file)).expect("each question has an answer");
        let args: Vec<&str> = command.split(' ').collect();

        if let Some(name) = file.strip_suffix(".sha256") {
            assert_eq!(download(instructor, &args, name), expected, "the files that students submitted for {name}");
        } else if command.starts_with("gradebook registrar") && is_unfinished(instructor, args[2]) {
            // The course's exported gradebook has the same final grades, and is compared.
            instructor.run(&args).refused(1, "WRONG_STATE");
        } else {
            let now = instructor.text_output(&args);
            collect_differences(&parse(&expected, file), &parse(&now, file), file, &mut found);
        }
    }

    found.retain(|difference| !is_corrected(release, difference));
    assert!(found.is_empty(), "{} differences: {:#?}", found.len(), &found[..found.len().min(10)]);
}

fn is_unfinished(instructor: &Person, course: &str) -> bool {
    instructor.run(&["gradebook", "final", course]).json()["is_finished"] == false
}

/// Downloads submissions into the folder `name`, and returns the files' digests as `sha256sum` prints them.
fn download(instructor: &Person, args: &[&str], name: &str) -> String {
    let folder = instructor.folder().join(name);
    instructor.run(&[args, &["--dir", folder.to_str().expect("UTF-8")]].concat()).ok();

    let script = "find \"$0\" -type f ! -name .lectern-folder | sort | xargs -r -d '\\n' sha256sum";
    RunResult::of(Command::new("bash").current_dir(instructor.folder()).args(["-c", script, name])).ok().stdout
}

/// Restores the term's backup as a new cluster of one node, and starts it.
fn restore(release: Release, stored: &Cluster) -> Cluster {
    let mut restored = Cluster::bootstrap(1);
    fs::remove_dir_all(restored.data_dir(1)).expect("the data directory can be removed");
    let offset_ms = restored.set_clocks_back(release.stored_at_ms);

    let mut command = Command::new(bin("lectern-server"));
    command.arg("restore").arg("--from").arg(stored.path("backup"));
    command.arg("--passphrase-file").arg(stored.path("passphrase"));
    command.arg("--data").arg(restored.data_dir(1));
    command.args(["--member", &format!("1={},{}", restored.peer_address(1), restored.address(1))]);
    command.env("LECTERN_FAULT_CLOCK_OFFSET_MS", offset_ms.to_string());
    RunResult::of(&mut command).ok();

    restored.start_all();
    restored
}

fn check_term(release: Release) {
    let mut stored = unpack_term(release);
    stored.start_all();
    assert_same_answers(release, &stored.stored_person("lectern-instructor", "instructor"));
    stored.assert_rows_match();

    // A restore ends every sign-in.
    let restored = restore(release, &stored);
    let read = |name: &str| fs::read_to_string(stored.path("accounts/instructor").join(name)).expect("it was stored");
    let instructor = restored.person("lectern-instructor");
    instructor.run_with_input(&["login", read("username").trim(), "--password-stdin"], &read("password")).ok();
    assert_same_answers(release, &instructor);
}

macro_rules! term_tests {
    ($($name:ident: $release:ident,)*) => {
        $(
            #[test]
            #[ignore = "needs the bundled RocksDB"]
            fn $name() {
                check_term($release);
            }
        )*
    };
}

term_tests! {
    data_from_0_1_0_gives_same_output: V0_1_0,
    data_from_0_2_0_gives_same_output: V0_2_0,
    data_from_0_3_0_gives_same_output: V0_3_0,
    data_from_0_4_0_gives_same_output: V0_4_0,
    data_from_0_5_0_gives_same_output: V0_5_0,
    data_from_0_6_0_gives_same_output: V0_6_0,
    data_from_0_7_0_gives_same_output: V0_7_0,
    data_from_0_8_0_gives_same_output: V0_8_0,
}

/// Half of this term is only in the log. Today's rules lease other work to the runner, so one result doesn't count.
#[test]
#[ignore = "needs the bundled RocksDB"]
fn work_with_lost_result_is_tested_again() {
    let mut cluster = unpack_term(V0_5_0);
    for node in 1..=3 {
        fs::remove_dir_all(cluster.data_dir(node).join("state")).expect("the state can be removed");
        extract(&V0_5_0.file("state-372.tar.gz"), &cluster.data_dir(node));
    }
    cluster.start_all();

    let instructor = cluster.stored_person("lectern-instructor", "instructor");
    let results = instructor.run_line("test results cs101/hw1").json();
    let checks = results["checks"].as_array().expect("checks");
    let pending = checks.iter().filter(|check| check["state"] == "queued" || check["state"] == "running");
    let students: Vec<_> = pending.map(|check| &check["student"]["username"]).collect();
    assert_eq!(students, ["zoe.adelwart"], "{results}");

    cluster.await_doctor("entry 539 (AnswerInvitation)");
    cluster.assert_rows_match();
}
