//! End-to-end tests of rubrics: scoring by criterion, changing a rubric after grading, multiple graders, and students'
//! view of the results.

use lectern_tests::Class;
use serde_json::Value;

pub const RUBRIC: &str = r#"
[[criterion]]
title = "Right"
points = "6"
level = [{ title = "Always", points = "6" }, { title = "Mostly", points = "4" }]

[[criterion]]
title = "Style"
points = "4"
scoring = "deduct"
level = [{ title = "Names", points = "1" }, { title = "Twice", points = "2" }]
"#;

/// Starts a class where `cs101/hw1` has a rubric and a submission from Ada.
fn class_with_rubric(nodes: u32) -> Class {
    let class = Class::with_hw1(nodes, &[]);
    let file = class.file("rubric.toml", RUBRIC);
    let set = class.instructor.run(&["rubric", "set", "cs101/hw1", &file]).json();
    assert_eq!((&set["rubric"]["points_possible"], &set["changed"]), (&"10".into(), &0.into()), "{set}");
    let work = class.file("work.txt", "My answer is 1277.");
    class.student.run(&["submit", "cs101/hw1", &work]).ok();
    class
}

fn mark(class: &Class, marks: &[&str]) -> Value {
    class.instructor.run(&[&["grade", "mark", "cs101/hw1", "ada"], marks].concat()).json()
}

/// Students can read the rubric before grading, but only see their rubric scores once the grade is posted.
#[test]
fn rubric_scores_are_hidden_until_posted() {
    let class = class_with_rubric(3);
    let shown = class.student.run(&["assignment", "show", "cs101/hw1"]).json();
    assert_eq!(shown["rubric"]["criteria"][0]["levels"][1]["title"], "Mostly", "{shown}");
    let first = mark(&class, &["right=mostly", "--comment", "right=Try 0."]);
    assert_eq!((&first["complete"], &first["grade"]), (&false.into(), &Value::Null), "{first}");
    let done = mark(&class, &["style=names,twice", "--adjustment", "0.5"]);
    assert_eq!(done["grade"]["score"], "5.5", "{done}");
    let hidden = class.student.run(&["grade", "show", "cs101/hw1"]).json();
    assert!(hidden["grade"].is_null(), "{hidden}");
    class.instructor.run(&["grade", "post", "cs101/hw1"]).ok();
    let posted = class.student.run(&["grade", "show", "cs101/hw1"]).json();
    let marks = posted["grade"]["marks"].as_array().expect("marks");
    assert_eq!((&marks[0]["comment"], &marks[1]["points"]), (&"Try 0.".into(), &"1".into()), "{posted}");
    let output = class.student.text_output(&["grade", "show", "cs101/hw1"]);
    assert!(output.contains("Right: 4 of 6: Mostly"), "{output}");
}

#[test]
#[ignore = "slow"]
fn changing_a_rubric_updates_the_grades_and_the_audit_log() {
    let class = class_with_rubric(1);
    mark(&class, &["right=mostly", "style="]);
    let file = class.file("changed.toml", RUBRIC.replace("\"Mostly\", points = \"4\"", "\"Mostly\", points = \"5\""));
    let changed = class.instructor.run(&["rubric", "set", "cs101/hw1", &file, "--reason", "too harsh"]).json();
    assert_eq!(changed["changed"], 1, "{changed}");
    let shown = class.instructor.run(&["submission", "show", "cs101/hw1", "ada"]).json();
    assert_eq!(shown["grade"]["score"], "9", "{shown}");
    let audit = class.instructor.run(&["audit", "list", "cs101"]).json();
    let entry = audit["entries"].as_array().expect("entries").iter().find(|it| it["action"] == "grade.rubric");
    let reason = entry.and_then(|entry| entry["reason"].as_str()).unwrap_or_default();
    assert!(reason.ends_with("changed the rubric: too harsh"), "{audit}");
    class.instructor.run(&["grade", "mark", "cs101/hw1", "ada", "right=never"]).refused(1, "NOT_FOUND");
}

/// Students are divided among the graders. A line comment is hidden from the student until the grade is posted.
#[test]
#[ignore = "slow"]
fn assigned_graders_can_score_and_comment_on_work() {
    let class = class_with_rubric(1);
    class.cluster.account(&class.admin, "tom", "Tom Thumb");
    class.instructor.run(&["roster", "add", "cs101", "tom", "--role", "ta"]).ok();
    class.another_student("bob");
    let assigned = class.instructor.run(&["grader", "assign", "cs101/hw1", "tom", "noether"]).json();
    assert_eq!((&assigned["changed"], &assigned["unassigned"]), (&2.into(), &0.into()), "{assigned}");
    let comment = ["comment", "line", "cs101/hw1", "ada", "1", "Why 1277?", "--file", "work.txt"];
    class.instructor.run(&comment).ok();
    mark(&class, &["right=always", "style="]);
    let progress = class.instructor.run(&["grader", "list", "cs101/hw1"]).json();
    let graders = progress["graders"].as_array().expect("graders");
    assert!(graders.iter().any(|it| it["given"] == 1 && it["mean"] == "10"), "{progress}");
    let visible_comments = || class.student.run(&["submission", "show", "cs101/hw1"]).json()["line_comments"].clone();
    assert_eq!(visible_comments().as_array().map(Vec::len), Some(0));
    class.instructor.run(&["grade", "post", "cs101/hw1"]).ok();
    assert_eq!(visible_comments()[0]["text"], "Why 1277?", "{}", visible_comments());
    class.instructor.run(&["comment", "keep", "cs101", "Say why.", "--shared"]).ok();
    let saved = class.instructor.run(&["comment", "list", "cs101"]).json();
    assert_eq!(saved["comments"][0]["shared"], true, "{saved}");
    class.student.run(&["submission", "show", "cs101/hw1"]).ok();
}
