//! Uses the newest release's features on a course that the old release stored. Panics if a result is wrong.

use serde_json::{Value, json};

use crate::Class;
use crate::git::Repository;

const REFUSED: i32 = 1;
const OLD_WORK: &str = "print('before the upgrade')\n";

/// Creates the assignment `lab`, with a late submission and a posted grade. Call this before the upgrade.
pub(super) fn prepare(class: &Class) {
    let due = (jiff::Timestamp::now() - jiff::SignedDuration::from_hours(3)).strftime("%FT%TZ").to_string();
    class.assignment("lab", &["--due", &due, "--post-at-once", "true"]);
    class.instructor.run_line("policy set cs101 --late-percent 10 --late-every day").ok();
    class.student.write("lab.py", OLD_WORK);
    class.student.run_line("submit cs101/lab lab.py").ok();
    assert_score_after(class, "grade set cs101/lab ada 90", "80");
}

/// Tries late rules, course folders, formulas and `git push` on the assignment that `prepare` created. Call this after
/// the upgrade.
pub(super) fn verify(class: &Class) {
    change_late_rules(class);
    apply_course_folder(class);
    use_formulas(class);
    push_with_git(class);
}

/// Returns Ada's row of the gradebook.
fn row(class: &Class) -> Value {
    let book = class.instructor.run_line("gradebook show cs101").json();
    let mut rows = book["rows"].as_array().into_iter().flatten();
    rows.find(|row| row["student"]["username"] == "ada").unwrap_or_else(|| panic!("{book}")).clone()
}

#[track_caller]
fn assert_score_after(class: &Class, line: &str, score: &str) {
    class.instructor.run_line(line).ok();
    assert_eq!(row(class)["cells"]["lab"]["score"], score, "after `{line}`");
}

fn change_late_rules(class: &Class) {
    // A stricter late rule doesn't lower the posted grade until the instructor allows it with `--lower`.
    assert_score_after(class, "late set cs101/lab --step deduct=25,every=1d", "80");
    assert_score_after(class, "grade recalculate cs101 --lower", "65");
    let cells = &row(class)["cells"];
    assert_eq!(["essay0", "project0", "quiz0"].map(|slug| &cells[slug]["score"]), ["6", "8", "2"], "{cells}");

    class.instructor.run_line("allowance set cs101 tokens 1").ok();
    assert_score_after(class, "late set cs101/lab --allowance tokens", "90");
}

fn apply_course_folder(class: &Class) {
    const TASK: &str = "course/assignments/lab/task.md";
    let instructor = &class.instructor;
    instructor.run_line("course pull course --course cs101").ok();
    instructor.write(TASK, instructor.read(TASK).replace("points = 100", "points = 10"));
    instructor.write("course/assignments/exam/task.md", "+++\ntitle = 'Exam'\npoints = 50\ntypes = ['files']\n+++\n");
    assert_score_after(class, "course apply course --yes --scale", "9");
    let plan = instructor.run_line("course plan course").json();
    for list in ["changes", "changed_on_server", "not_deleted", "conflicts"] {
        assert_eq!(plan[list], json!([]), "{plan}");
    }
}

fn use_formulas(class: &Class) {
    class.instructor.run_line("column set cs101 earned 'lab + essay0'").ok();
    assert_eq!(row(class)["calculated"]["earned"]["value"], "15");

    class.instructor.run_line("assignment update cs101/exam --prerequisite 'earned > 15'").ok();
    class.student.run_line("submit cs101/exam lab.py").refused(REFUSED, "NOT_ADMITTED");
    class.instructor.run_line("assignment update cs101/exam --prerequisite 'earned >= 15'").ok();
    class.student.run_line("submit cs101/exam lab.py").ok();
}

fn push_with_git(class: &Class) {
    let clone = |name| Repository::at(&class.student, class.cluster.path(name)).cloned(&["lectern::cs101/lab"]);
    let laptop = clone("laptop");
    assert_eq!(laptop.read("lab.py").as_deref(), Some(OLD_WORK));
    laptop.commit("lab.py", "print('after the upgrade')\n");
    laptop.ok(&["push", "-o", "late"]);
    assert_eq!(clone("desktop").id("HEAD"), laptop.id("HEAD"));
}
