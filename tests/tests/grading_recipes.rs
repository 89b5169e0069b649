//! Runs the example commands in the grading guides exactly as written, and checks the resulting grades.

use lectern_tests::Class;
use serde_json::{Value, json};

const PAGE: &str = concat!(
    include_str!("../../docs/teaching/course-grades.md"),
    "\n#",
    include_str!("../../docs/teaching/late-work.md")
);

/// Returns the example commands under `heading` in the grading guides.
fn commands(heading: &str) -> Vec<&'static str> {
    let section = PAGE.split_once(&format!("# {heading}\n")).expect("the page has the heading").1;
    let section = section.split("\n##").next().unwrap();
    section.split("```").skip(1).step_by(2).flat_map(str::lines).filter(|line| !line.is_empty()).collect()
}

/// Runs the example commands under `heading` in the grading guides, and returns the output of the last one.
fn run(class: &Class, heading: &str) -> Value {
    let mut outputs: Vec<Value> = commands(heading).iter().map(|line| class.instructor.run_line(line).json()).collect();
    outputs.pop().expect("the section has a command")
}

/// Creates the example course of the grading guides, with posted grades for Ada.
fn course() -> Class {
    let class = Class::with_nodes(1);
    class.instructor.run(&["group", "create", "cs101/exams", "--name", "Exams", "--weight", "60"]).ok();
    class.instructor.run(&["group", "create", "cs101/redo", "--name", "Second tries"]).ok();
    class.assignment("hw1", &["--points", "10"]);
    run(&class, "Course grades");
    let homework = ["hw2", "hw3", "hw4"].map(|slug| (slug, "10", "homework"));
    let others = [("redo2", "10", "redo"), ("midterm", "100", "exams"), ("final", "100", "exams")];
    for (slug, points, group) in homework.into_iter().chain(others) {
        class.assignment(slug, &["--points", points, "--group", group]);
    }
    let grades = class.file("grades.csv", "student,hw1,hw2,hw3,hw4,redo2,midterm,final\nada,10,4,10,4,9,100,30\n");
    class.instructor.run(&["grade", "import", "cs101", &grades]).ok();
    class.instructor.run(&["grade", "post", "cs101", "--all"]).ok();
    class
}

/// Returns the final score and grade that Ada sees.
fn result(class: &Class) -> (Value, Value) {
    let total = &class.student.run(&["grade", "explain", "cs101"]).json()["total"];
    (total["final"].clone(), total["final_level"].clone())
}

#[test]
#[ignore = "slow"]
fn documented_recipes_produce_expected_grades() {
    let class = course();
    let staff = |args: &[&str]| drop(class.instructor.run(args).ok());
    // Ada has 80 % in the homework and 65 % in the exams, which are weighted 40 to 60.
    assert_eq!(result(&class), (json!("71.00"), json!("C")));

    run(&class, "The final must be passed");
    assert_eq!(result(&class), (json!("71.00"), json!("F")));
    staff(&["result", "clear", "cs101"]);

    run(&class, "A capped bonus");
    assert_eq!(result(&class), (json!("72.50"), json!("C")));

    run(&class, "A better final replaces the midterm");
    assert_eq!(result(&class), (json!("71.00"), json!("C")));
    staff(&["grade", "set", "cs101/midterm", "ada", "60"]);
    staff(&["grade", "set", "cs101/final", "ada", "90"]);
    assert_eq!(result(&class), (json!("86.00"), json!("B")));

    run(&class, "Specifications with capped retakes");
    let explanation = class.student.run(&["grade", "explain", "cs101"]).json();
    assert_eq!(explanation["total"]["final_level"], "B");
    assert_eq!(explanation["next"]["conditions"][0]["state"], "not_met", "{explanation}");

    run(&class, "Weights within a group");
    run(&class, "Another scale");
    assert_eq!(result(&class), (json!("64.00"), json!("8.0")));

    let admission = &run(&class, "Admission to the exam")["students"][0]["admission"];
    assert_eq!((&admission["admitted"], &admission["conditions"][0]["state"]), (&json!(true), &json!("not_met")));

    // Copying the course also copies its grading rules.
    class.admin.run(&["account", "update", "noether", "--course-creator", "true"]).ok();
    staff(&["course", "copy", "cs101", "cs102", "--shift", "26w"]);
    let policy = |course| class.instructor.run(&["policy", "show", course]).json()["policy"].clone();
    assert_eq!(policy("cs102"), policy("cs101"));
    let copied = class.instructor.run(&["assignment", "show", "cs102/final"]).json();
    assert!(copied.to_string().contains("count(homework >= 5) >= 3"), "{copied}");
}

#[test]
#[ignore = "slow"]
fn equal_labs_survive_an_excuse() {
    let class = Class::with_nodes(1);
    let staff = |line: &str| drop(class.instructor.run_line(line).ok());
    let current = || class.student.run_line("grade explain cs101").json()["total"]["current"].take();
    staff("group create cs101/exams --weight 75");
    class.assignment("final", &["--points", "100", "--group", "exams"]);
    for (slug, points) in [("lab1", "20"), ("lab2", "10"), ("lab3", "50")] {
        class.assignment(slug, &["--points", points, "--post-manually", "false"]);
    }
    staff("grade set cs101/lab1 ada 18");
    staff("grade set cs101/lab2 ada 2");

    run(&class, "All labs count equally");
    assert_eq!(current(), "90.00");
    staff("grade set cs101/lab3 ada 60");
    assert_eq!(current(), "75.00");
    staff("extend set cs101/lab1 --student ada --excused true");
    assert_eq!(current(), "60.00");

    // Ada has 20% and 60% in her labs, and no score in the exam.
    staff("assignment edit cs101/lab2 --points 500 --scale");
    run(&class, "Equal labs that keep their points");
    assert_eq!(result(&class).0, "24.00");
}

#[test]
#[ignore = "slow"]
fn documented_late_rules_produce_expected_scores() {
    let class = Class::with_nodes(1);
    let work = class.file("work.txt", "my work");
    for slug in ["hw1", "report", "retake1"] {
        class.assignment(slug, &["--points", "100", "--due", "2024-03-04T12:00:00Z"]);
    }
    // The work is due on Monday, and arrives in the third day after that.
    for name in ["cs101/hw1", "cs101/report"] {
        class
            .instructor
            .run(&["submission", "add", name, "ada", &work, "--at", "2024-03-07T09:00:00Z", "--reason", "mailed"])
            .ok();
    }
    let score = |name| class.instructor.run(&["grade", "set", name, "ada", "90"]).json()["grade"]["score"].clone();
    run(&class, "Late days, with exceptions");
    assert_eq!([score("cs101/hw1"), score("cs101/report")], ["65", "15"]);
    run(&class, "Steps in working days, and one retake");
    assert_eq!([score("cs101/hw1"), score("cs101/report")], ["80", "15"]);
}
