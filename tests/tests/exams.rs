//! Programming exams with the real programs: git, course folders, failing servers and failing laptops.

use std::time::{Duration, Instant};

use lectern_tests::exam::{self, CODE, length_ms};
use lectern_tests::git::Repository;
use lectern_tests::wait;
use lectern_tests::{Class, Person};
use serde_json::Value;

fn start(student: &Person, slug: &str) -> Value {
    student.run_line(&format!("start cs101/{slug} --code {CODE} --yes")).json()["clock"].take()
}

fn mine(student: &Person) -> Value {
    student.run_line("assignment show cs101/midterm").json()["mine"].take()
}

/// Leaves Ada only `time`, however long the test's earlier steps took.
fn leave_ada(class: &Class, time: &str) {
    class.student.run_line("quiz finish cs101/midterm --yes").ok();
    class.instructor.run_line(&format!("quiz reopen cs101/midterm --student ada --time {time}")).ok();
}

#[test]
fn git_follows_the_clock() {
    let class = Class::shared();
    class.exam("timed-git", "1h");
    let student = class.another_student("examinee");
    let repository = Repository::at(&student, class.cluster.path("timed-git"));
    let finds_task = |who: &Person| who.run_line("search zebras").ok().stdout.contains("timed-git");

    wait::until_true("the search index", || finds_task(&class.instructor));
    assert!(!finds_task(&student));
    student.run_line(&format!("start cs101/timed-git --code {CODE}")).refused(2, "USAGE");
    student.run_line("assignment download cs101/timed-git").refused(2, "USAGE");
    repository.fails(&["clone", "lectern::cs101/timed-git", "."], "start it first");

    let started = student.run_line(&format!("start cs101/timed-git --code {CODE} --yes --no-folder")).json();
    assert_eq!(length_ms(&started["clock"]), 3_600_000);
    assert!(!student.folder().join("timed-git").exists(), "`git clone` needs this name");
    assert!(finds_task(&student));
    let repository = repository.cloned(&["lectern::cs101/timed-git"]);
    repository.commit("main.py", "print(1)");
    let pushed = repository.ok(&["push"]);
    assert!(pushed.contains("receipt") && pushed.matches(" left, until ").count() == 1, "{pushed}");

    // Every command ends with the footer, even one that fails. Scripts get none.
    for args in [&["course", "list"][..], &["assignment", "show", "cs101/no-such-thing"]] {
        let stderr = student.run_without_json(args).stderr;
        assert!(stderr.contains("\ncs101/timed-git: You have "), "{stderr}");
    }
    assert_eq!(student.run_line("course list").ok().stderr, "");

    student.run_line("quiz finish cs101/timed-git --yes").ok();
    repository.commit("main.py", "print(2)");
    repository.fails(&["push"], "closed at");

    class.instructor.run_line("quiz reopen cs101/timed-git --student examinee --time 20m").ok();
    assert!(repository.ok(&["push"]).contains("on time"));
    assert!(class.instructor.text_output(&["quiz", "live", "cs101/timed-git"]).contains("(#2)"));
}

#[test]
fn student_who_left_continues_only_if_the_proctor_says_so() {
    let class = Class::shared();
    class.exam("timed-leaver", "1h");
    let student = class.another_student("leaver");
    let staff = |line: &str| class.instructor.run_line(line);
    start(&student, "timed-leaver");

    assert_eq!(staff("quiz end cs101/timed-leaver --student leaver").json()["students"][0]["state"], "submitted");

    let moved = staff("extend set cs101/timed-leaver --student leaver --closes +3d").ok();
    assert!(moved.stderr.contains("quiz reopen cs101/timed-leaver --student leaver"), "{}", moved.stderr);

    staff("quiz reopen cs101/timed-leaver --all --time 10m").refused(1, "WRONG_STATE");
    let reopened = staff("quiz reopen cs101/timed-leaver --all --time 10m --include-finished").json();
    assert_eq!(reopened["students"][0]["seconds_left"], 600);
}

#[test]
#[ignore = "slow"]
fn folders_and_copies_keep_the_exam_without_its_code() {
    let class = Class::with_nodes(1);
    class.exam("midterm", "90m");
    let staff = &class.instructor;

    staff.run_line("course pull folder --course cs101").ok();
    let path = "folder/assignments/midterm/task.md";
    let task = staff.read(path);
    assert!(task.contains("access_code = true") && !task.contains(CODE), "{task}");

    staff.write(path, task.replace("90m", "2h"));
    staff.run_line("course apply folder --yes").ok();
    let applied = staff.run_line("assignment show cs101/midterm").json();
    assert!(applied["time_limit_seconds"] == 7200 && applied["access_code"] == CODE, "{applied}");

    // A correction must stay out of exports too. This one quotes the code, so the same search finds it.
    staff.run(&["announcement", "create", "cs101/midterm", "--title", "Task 1", "--body", CODE]).ok();
    staff.run_line("course export cs101 --output cs101.zip").ok();
    let mut archive = zip::ZipArchive::new(std::fs::File::open(staff.folder().join("cs101.zip")).unwrap()).unwrap();
    for index in 0..archive.len() {
        assert!(!std::io::read_to_string(archive.by_index(index).unwrap()).unwrap().contains(CODE));
    }

    class.admin.run_line("course copy cs101 cs102 --shift 26w").ok();
    let copy = class.admin.run_line("assignment show cs102/midterm").json();
    assert!(copy["time_limit_seconds"] == 7200 && copy["exam"] == true, "{copy}");
    assert!(copy["access_code"].as_str().is_some_and(|code| code.len() == 8 && code != CODE), "{copy}");
}

#[test]
#[ignore = "slow"]
fn small_drill_loses_no_time_or_work() {
    let report = exam::drill(3, Duration::from_secs(5));
    assert!(report.faults.is_empty(), "{report:?}");
}

#[test]
#[ignore = "slow"]
fn work_queued_in_an_outage_across_the_end_is_on_time() {
    let mut class = Class::with_nodes(3);
    class.exam("midterm", "20s");
    let leader = class.cluster.await_leader();
    start(&class.student, "midterm");
    let started = Instant::now();

    // The leader survives, and must notice that it has lost its followers.
    for node in (1..=3).filter(|node| *node != leader) {
        class.cluster.kill(node);
    }
    class.student.inside("midterm").run_line("submit --timeout 2s").refused(5, "QUEUED");
    wait::until_true("the original end", || started.elapsed() > Duration::from_secs(21));
    class.cluster.start_all();

    class.student.run_line("outbox send").ok();
    let mine = mine(&class.student);
    assert!(mine["attempts_used"] == 1 && mine["late"] == false && mine["under_way"] == true, "{mine}");
}

#[test]
#[ignore = "slow"]
fn offline_laptop_gains_no_time() {
    let class = Class::with_nodes(1);
    class.exam("midterm", "1h");
    start(&class.student, "midterm");
    leave_ada(&class, "2s");

    // This cluster has no second node, so nothing answers at its address.
    let offline = class.student.via(&class.cluster.endpoint(2)).inside("midterm");
    offline.run_line("submit --timeout 1s").refused(5, "QUEUED");
    wait::until_true("the end", || {
        class.instructor.run_line("quiz live cs101/midterm").column("students", "state") == ["timed_out"]
    });

    class.student.run_line("outbox send");
    let mine = mine(&class.student);
    assert!(mine["attempts_used"] == 0 && mine["late_work_waits"] == true, "{mine}");
}

#[test]
#[ignore = "slow"]
fn workbench_rescues_changes_when_time_runs_out() {
    let class = Class::with_nodes(1);
    class.exam("midterm", "1h");
    start(&class.student, "midterm");
    let in_folder = class.student.inside("midterm");
    in_folder.write("main.py", "print(1)");
    in_folder.run_line("submit").ok();

    let mut terminal = class.student.full_screen().directory(&class.student.folder()).start();
    terminal.wait_for("in progress");
    terminal.keys("enter");
    terminal.wait_for("Count the zebras.");
    terminal.keys("b");
    terminal.wait_for_all(&["min left", "all changes submitted"]);
    in_folder.write("main.py", "print(");
    terminal.wait_for("changes not submitted");

    leave_ada(&class, "10s");
    terminal.wait_for("changes sent as a late-work request");
    let mine = mine(&class.student);
    assert!(mine["attempts_used"] == 1 && mine["late_work_waits"] == true, "{mine}");
}
