//! Tests special situations in a course, such as students who join late or need more time. The programs should point
//! out the problem, and one command should fix it.

use lectern_tests::Class;

/// If a student joins a team that has already submitted, both the staff and the student are told. One command gives the
/// student the team's grade.
#[test]
#[ignore = "slow"]
fn late_team_member_can_get_team_grade() {
    let class = Class::with_nodes(1);
    let [bob, eve] = ["bob", "eve"].map(|name| class.another_student(name));
    let staff = &class.instructor;
    staff.run(&["team", "create", "cs101", "trio"]).ok();
    staff.run(&["team", "set", "cs101", "trio", "Red", "ada", "bob"]).ok();
    class.assignment("project", &["--teams", "trio", "--points", "10", "--post-at-once", "true"]);
    let work = class.file("three.py", "print(3)\n");
    bob.run(&["submit", "cs101/project", &work]).ok();

    let joined = staff.run_without_json(&["team", "set", "cs101", "trio", "Red", "ada", "bob", "eve"]).ok().stderr;
    assert!(joined.contains("submission of cs101/project doesn't count for eve"), "{joined}");
    let output = eve.text_output(&["assignment", "show", "cs101/project"]);
    assert!(output.contains("your team submitted before you joined it"), "{output}");

    let graded = staff.run_without_json(&["grade", "set", "cs101/project", "ada", "9"]).ok().stderr;
    assert!(graded.contains("grade set cs101/project eve 9 --only true"), "{graded}");
    let report = staff.text_output(&["gradebook", "final", "cs101"]);
    assert!(report.contains("No work, although a teammate has submitted: eve"), "{report}");
    staff.run(&["grade", "set", "cs101/project", "eve", "9", "--only", "true"]).ok();
    assert_eq!(eve.run(&["grade", "show", "cs101/project"]).json()["grade"]["score"], "9");
    let again = staff.run_without_json(&["grade", "set", "cs101/project", "ada", "8"]).ok().stderr;
    assert!(!again.contains("eve"), "{again}");
}

#[test]
#[ignore = "slow"]
fn late_joiner_is_excused_from_past_work() {
    let class = Class::with_nodes(1);
    for (slug, due) in [("old1", "2020-01-01"), ("old2", "2020-02-01"), ("next", "2099-01-01")] {
        class.assignment(slug, &["--due", due]);
    }
    class.cluster.account(&class.admin, "ulla", "Ulla Late");
    let stderr = class.instructor.run_without_json(&["roster", "add", "cs101", "ulla"]).ok().stderr;
    assert!(stderr.contains("work that is over: old1, old2."), "{stderr}");
    assert!(stderr.contains("roster excuse cs101 ulla"), "{stderr}");
    let done = class.instructor.run(&["roster", "excuse", "cs101", "ulla"]).json();
    let excused: Vec<_> = done["excused"].as_array().unwrap().iter().map(|it| it["assignment"].clone()).collect();
    assert_eq!(excused, ["old1", "old2"]);
    let book = class.instructor.run(&["gradebook", "show", "cs101"]).json();
    let ulla = book["rows"].as_array().unwrap().iter().find(|row| row["student"]["username"] == "ulla").unwrap();
    assert_eq!((&ulla["cells"]["old1"]["excused"], &ulla["cells"]["next"]["excused"]), (&true.into(), &false.into()));
    let list = class.instructor.run_without_json(&["submission", "list", "cs101/old1"]).ok().stdout;
    assert!(list.lines().any(|line| line.contains("ulla") && line.contains("excused")), "{list}");
    assert_eq!(list.matches("excused").count(), 1, "{list}");
    class.instructor.run(&["roster", "excuse", "cs101", "nobody"]).refused(1, "NOT_FOUND");
}

#[test]
#[ignore = "slow"]
fn extra_time_for_whole_course_applies_to_later_quizzes() {
    let class = Class::with_nodes(1);
    let staff = &class.instructor;
    let item = "[[item]]\nkind = \"choice\"\nprompt = \"1 + 1?\"\ntopics = [\"sums\"]\n\
                option = [ { text = \"2\", right = true }, { text = \"3\" } ]\n";
    staff.run(&["question", "add", "cs101", &class.file("item.toml", item)]).ok();
    staff.run(&["roster", "extra-time", "cs101", "ada", "50"]).ok();
    let quiz = |limit: &str| {
        let entry = "[[entry]]\ndraw = 1\ntopic = \"sums\"\npoints = \"1\"\n";
        class.file(&format!("{limit}.toml"), format!("time_limit = \"{limit}\"\n{entry}"))
    };
    staff.run(&["quiz", "create", "cs101/q1", &quiz("20m"), "--title", "Sums"]).ok();
    let limit = || class.student.run(&["quiz", "show", "cs101/q1"]).json().to_string();
    assert!(limit().contains("1800"), "{}", limit());
    staff.run(&["quiz", "edit", "cs101/q1", "--file", &quiz("40m")]).ok();
    assert!(limit().contains("3600"), "{}", limit());

    // Changing the time limit prints a warning about students who have a fixed amount of extra time.
    class.another_student("bob");
    staff.run(&["extend", "set", "cs101/q1", "--student", "bob", "--extra-time", "10m"]).ok();
    let edited = staff.run_without_json(&["quiz", "edit", "cs101/q1", "--file", &quiz("20m")]).ok().stderr;
    assert!(edited.contains("Extra time did not change with the time limit: bob (10 minutes more)."), "{edited}");
}

#[test]
#[ignore = "slow"]
fn warns_about_sum_of_weights_and_assignment_without_group() {
    let class = Class::with_nodes(1);
    let staff = &class.instructor;
    staff.run(&["group", "create", "cs101/hw", "--weight", "40"]).ok();
    staff.run(&["group", "create", "cs101/exams", "--weight", "60"]).ok();
    let stderr = staff.run_without_json(&["group", "create", "cs101/bonus", "--weight", "5"]).ok().stderr;
    assert!(stderr.contains("The weights add up to 105%"), "{stderr}");
    assert!(staff.text_output(&["policy", "show", "cs101"]).contains("The weights add up to 105%"));
    let create = ["assignment", "create", "cs101/extra", "--title", "Extra"];
    let stderr = staff.run_without_json(&create).ok().stderr;
    assert!(stderr.contains("cs101/extra has no group, so it does not count"), "{stderr}");
}

#[test]
#[ignore = "slow"]
fn students_with_same_name_are_distinguishable() {
    let class = Class::with_nodes(1);
    for username in ["lena", "lena2"] {
        class.cluster.account(&class.admin, username, "Lena Morrow");
        class.instructor.run(&["roster", "add", "cs101", username]).ok();
    }
    let book = class.instructor.text_output(&["gradebook", "show", "cs101"]);
    let rows: Vec<&str> = book.lines().filter(|line| line.contains("Lena Morrow")).collect();
    assert!(rows.len() == 2 && rows[0] != rows[1], "{book}");
    class.instructor.run(&["team", "create", "cs101", "labs"]).ok();
    class.instructor.run(&["team", "set", "cs101", "labs", "A", "lena"]).ok();
    class.instructor.run(&["team", "set", "cs101", "labs", "B", "lena2"]).ok();
    let teams = class.instructor.text_output(&["team", "list", "cs101", "labs"]);
    assert!(teams.contains("lena (Lena Morrow)") && teams.contains("lena2 (Lena Morrow)"), "{teams}");
}

#[test]
fn warns_if_extension_makes_due_date_earlier() {
    let class = Class::shared();
    let staff = &class.instructor;
    staff.run(&["assignment", "create", "cs101/long-essay", "--title", "Essay", "--due", "+10d"]).ok();
    let extend = |due: &str| {
        staff.run_without_json(&["extend", "set", "cs101/long-essay", "--student", "ada", "--due", due]).ok()
    };
    let stderr = extend("+3d").stderr;
    assert!(stderr.contains("This is earlier than everyone else's due date"), "{stderr}");
    let stderr = extend("+12d").stderr;
    assert!(!stderr.contains("earlier"), "{stderr}");
}

#[test]
fn weekly_copies_keep_rubric_and_appear_on_student_page() {
    let class = Class::shared();
    let (staff, student) = (&class.instructor, class.another_student("weekly-student"));
    class.assignment("weekly1", &["--points", "10", "--due", "2040-01-06T12:00:00Z"]);
    let rubric = class.file("weekly/rubric.toml", r#"criterion = [{ key = "q1", title = "Herons", points = "10" }]"#);
    staff.run(&["rubric", "set", "cs101/weekly1", &rubric]).ok();

    let copies = staff.run(&["assignment", "duplicate", "cs101/weekly1", "--weeks", "2", "--published", "true"]).json();
    let last = &copies["assignments"][1];
    assert_eq!(last["title"], "weekly3");
    assert!(last["due_at"].as_str().is_some_and(|due| due.starts_with("2040-01-20T12:00")), "{last}");
    assert!(staff.text_output(&["rubric", "show", "cs101/weekly3"]).contains("Herons"));

    student.run(&["submit", "cs101/weekly3", &class.file("weekly/work.py", "print(3)\n")]).ok();
    assert_eq!(staff.run(&["assignment", "activity", "cs101/weekly3"]).json()["submitted"], 1);
    let page = staff.run(&["roster", "show", "cs101", "weekly-student"]).json();
    let work = page["work"].as_array().expect("a list").iter().find(|work| work["assignment"] == "weekly3");
    assert_eq!(work.expect("the copy is listed")["needs_grading"], true);
}
