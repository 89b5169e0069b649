//! Tests what a working folder saves the student: typing names, and tidying up after an editor.

use lectern_tests::cluster::TIMEOUT;
use lectern_tests::{Class, wait};

#[test]
fn course_and_assignment_can_be_left_out() {
    let class = Class::shared();
    class.assignment("short-a", &[]);
    class.assignment("short-b", &[]);
    let student = class.another_student("shorthand");
    student.run_line("grade list").ok();
    student.run_line("start short-a").ok();
    let inside = student.inside("short-a");

    for (number, (person, line, slug)) in [
        (&student, "submit short-a", "short-a"),
        (&inside, "submit main.py", "short-a"),
        (&inside, "submit short-b main.py", "short-b"),
    ]
    .into_iter()
    .enumerate()
    {
        inside.write("main.py", format!("print({number})"));
        let name = format!("cs101/{slug}");
        let before = class.attempts(&student, &name);
        person.run_line(line).ok();
        assert_eq!(class.attempts(&student, &name), before + 1, "{line}");
    }
    assert_eq!(inside.run_line("submission show").json()["attempt"], 2);

    for incomplete in ["ask cs101", "ask short-a", "course decline", "submit short-b", "draft save cs101/short-a"] {
        inside.run_line(incomplete).refused(2, "USAGE");
    }
    student.run_line("submission show").refused(2, "USAGE");

    // One working folder inside another goes to its own assignment.
    inside.run_line("start short-b").ok();
    inside.write("short-b/main.py", "print('b')");
    inside.run_line("submit short-b/").ok();
    assert_eq!(class.attempts(&student, "cs101/short-b"), 2);
}

#[test]
fn question_can_name_only_its_assignment() {
    let class = Class::shared();
    class.assignment("asked", &[]);
    let student = class.another_student("asker");

    let sent = student.run_line("ask asked Why?").json();
    let shown = student.run_line(&format!("thread show {}", sent["number"])).json();
    assert_eq!(shown["thread"]["assignment"], "asked");
    student.run_line("extend list asked").ok();
    student.run_line("ask unheard-of Why?").refused(1, "NOT_FOUND");
}

#[test]
#[ignore = "slow"]
fn one_of_two_courses_is_never_guessed() {
    let class = Class::with_hw1(1, &[]);
    class.student.run_line("start hw1").ok();
    class.admin.run_line("course create cs102 --title Two --instructor noether").ok();
    for line in ["course publish cs102", "roster add cs102 ada"] {
        class.instructor.run_line(line).ok();
    }

    // While the server is slow, its last answer decides.
    let refused = wait::until("the second course to count", TIMEOUT, || {
        Some(class.student.run_without_json(&["grade", "list"])).filter(|ran| ran.code == 2)
    });
    assert!(refused.stderr.contains("you are in cs10"), "{}", refused.stderr);
    class.student.run_line("ask hw1 Why?").refused(1, "NOT_FOUND");
    class.student.inside("hw1").run_line("grade list").ok();
    class.student.inside("hw1").run_line("ask hw1 Why?").ok();
}

#[test]
fn refusal_names_the_option_that_leaves_files_out() {
    let class = Class::shared();
    class.assignment("only-python", &["--extensions", "py"]);
    let student = class.another_student("untidy");
    student.run_line("start only-python").ok();
    let student = student.inside("only-python");
    for name in ["main.py", "Untitled.ipynb", ".vscode/settings.json"] {
        student.write(name, "{}");
    }

    let refused = student.run_without_json(&["submit", "only-python", &student.folder().to_string_lossy()]);
    assert!(refused.code != 0 && refused.stderr.contains("accepts, add --skip-junk"), "{}", refused.stderr);
    student.run_line("submit --skip-junk").ok();
    assert_eq!(student.run_line("submission show").column("files", "name"), ["main.py"]);
}
