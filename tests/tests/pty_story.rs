//! Runs the main workflow in the full-screen programs, against three nodes. A student and an instructor each use their
//! own terminal. The leader is killed while the student writes a draft, during an upload, and during grading.

use lectern_tests::Class;
use lectern_tests::cluster::{Cluster, make_file};
use lectern_tests::terminal::Terminal;
use lectern_tests::wait;

use crate::pty_student::{open_empty_draft, submit_and_confirm};

/// The size of the submitted file. The file is large enough that the test has time to kill the leader during the
/// upload.
const UPLOAD_BYTES: usize = 12 * 1024 * 1024;

#[test]
#[ignore = "slow"]
fn draft_upload_and_grade_survive_leader_crashes() {
    let mut class = Class::with_cluster(Cluster::bootstrap(3).with_slow_uploads());
    class.assignment("hw1", &["--points", "100"]);
    let work = class.cluster.path("person-files");
    std::fs::create_dir_all(&work).expect("the folder is writable");
    make_file(&work.join("measurements.bin"), UPLOAD_BYTES, 7);
    let mut student = class.student.full_screen().directory(&work).size(100, 30).start();
    let mut instructor = class.instructor.full_screen().size(120, 36).start();
    student.wait_for("hw1");
    instructor.wait_for("cs101");

    write_draft_during_failover(&mut class, &mut student);
    upload_during_failover(&mut class, &mut student, &mut instructor);
    grade_during_failover(&mut class, &mut student, &mut instructor);

    for terminal in [&mut student, &mut instructor] {
        terminal.quit_with("ctrl-c");
    }
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
    class.cluster.assert_none_stopped();
}

fn write_draft_during_failover(class: &mut Class, student: &mut Terminal) {
    open_empty_draft(student);
    student.type_text("Every symmetry ");
    student.wait_for_all(&["Every symmetry", "✓ saved on the server"]);
    let killed = class.cluster.kill_leader();
    student.type_text("has its conserved quantity.");
    student.wait_for_all(&["Every symmetry has its conserved quantity.", "✓ saved on the server"]);
    class.cluster.restart_and_catch_up(killed);
    student.keys("esc");
    student.keys("esc");
    student.wait_for("What to do");
}

fn upload_during_failover(class: &mut Class, student: &mut Terminal, instructor: &mut Terminal) {
    student.keys("f");
    student.wait_for("measurements.bin");
    student.keys("/");
    student.type_text("measure");
    student.keys("enter");
    submit_and_confirm(student);
    student.wait_for("Uploading");
    let killed = class.cluster.kill_leader();
    student.wait_for("Submitted cs101/hw1");
    class.cluster.restart_and_catch_up(killed);
    // The instructor's screen updates without a key press.
    instructor.wait_for("1 to grade");
}

fn grade_during_failover(class: &mut Class, student: &mut Terminal, instructor: &mut Terminal) {
    instructor.keys("w");
    instructor.wait_for("Work to grade");
    instructor.wait_for("hw1");
    instructor.keys("enter");
    instructor.wait_for("Ada");
    instructor.keys("enter");
    instructor.wait_for("measurements.bin");
    instructor.type_text("87.5");
    let killed = class.cluster.kill_leader();
    instructor.keys("ctrl-s");
    wait::until_true("the grade to be saved", || {
        let listed = class.instructor.run(&["submission", "list", "cs101/hw1"]).json();
        listed["submissions"][0]["grade"]["score"] == "87.5"
    });
    class.cluster.start_node(killed);
    class.instructor.run(&["grade", "post", "cs101/hw1"]).ok();
    student.keys("esc esc esc");
    student.wait_for("87.5");
}
