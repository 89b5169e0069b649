//! End-to-end tests of changing grading rules: previewing a change, confirming that it may lower grades, and finalizing
//! grades at the end of term.

use lectern_tests::Class;
use lectern_tests::terminal::Launch;

/// Starts a class in which Ada submitted `hw1` late and has a posted score of 90 out of 100. There is no late penalty
/// yet.
fn graded_class() -> Class {
    let class = Class::with_nodes(1);
    let due = (jiff::Timestamp::now() - jiff::SignedDuration::from_hours(3)).strftime("%FT%TZ").to_string();
    class.assignment("hw1", &["--due", &due, "--post-at-once", "true"]);
    class.student.submit_text("cs101/hw1", "my work").ok();
    class.instructor.run_line("grade set cs101/hw1 ada 90").ok();
    class
}

/// Returns Ada's score in an assignment, and whether it is frozen (kept higher than the current rules would give).
fn cell(class: &Class, slug: &str) -> (String, bool) {
    let book = class.instructor.run_line("gradebook show cs101").json();
    let cell = &book["rows"][0]["cells"][slug];
    (cell["score"].as_str().unwrap_or_default().into(), cell["frozen"] == true)
}

#[test]
#[ignore = "slow"]
fn scripted_rule_change_needs_flag_to_lower_grades() {
    let class = graded_class();
    let stricter = "policy set cs101 --late-percent 20 --late-every day";
    let preview = class.instructor.run_line(&format!("{stricter} --lower --dry-run")).json();
    assert_eq!((&preview["impact"]["down"], &preview["impact"]["scores"][0]["after"]), (&1.into(), &"70".into()));
    assert_eq!(cell(&class, "hw1"), ("90".into(), false));

    let saved = class.instructor.run_without_json(&stricter.split(' ').collect::<Vec<_>>()).ok();
    assert!(saved.stderr.contains("grade recalculate cs101 --lower"), "{}", saved.stderr);
    assert_eq!(cell(&class, "hw1"), ("90".into(), true));

    class.instructor.run_line("grade recalculate cs101 --lower").ok();
    assert_eq!(cell(&class, "hw1"), ("70".into(), false));
    let shown = class.student.text_output(&["grade", "show", "cs101/hw1"]);
    assert!(shown.contains("Raw score 90.") && shown.contains("late: 1 day at 20%. 70 of 100."), "{shown}");

    class.instructor.run_line("assignment update cs101/hw1 --points 10").refused(1, "NEEDS_CHOICE");
    class.instructor.run_line("assignment update cs101/hw1 --points 10 --scale").ok();
    assert_eq!(cell(&class, "hw1"), ("7".into(), false));

    class.student.run_line("regrade request cs101/hw1 --body 'Part 2 is right.'").ok();
    let granted = class.instructor.text_output(&["regrade", "grant", "cs101/1", "--given", "10", "--body", "Yes."]);
    assert!(granted.contains("Raw score 10, late penalty 2"), "{granted}");
    assert_eq!(cell(&class, "hw1").0, "8");
}

#[test]
#[ignore = "slow"]
fn import_of_late_work_needs_raw_or_final() {
    let class = graded_class();
    class.instructor.run_line("policy set cs101 --late-percent 10 --late-every day --lower").ok();
    let sheet = class.file("sheet.csv", "student,hw1\nada,85\n");
    let import = |options: &[&str]| class.instructor.run(&[&["grade", "import", "cs101", &sheet], options].concat());

    import(&[]).refused(1, "NEEDS_CHOICE");
    assert_eq!(cell(&class, "hw1").0, "80");

    import(&["--raw"]).ok();
    assert_eq!(cell(&class, "hw1").0, "75");

    import(&["--final"]).ok();
    assert_eq!(cell(&class, "hw1").0, "85");
}

#[test]
#[ignore = "slow"]
fn old_exports_keep_newer_scores() {
    let class = graded_class();
    class.instructor.run_line("policy set cs101 --late-percent 10 --late-every day --lower").ok();
    class.instructor.run_line("grade export cs101/hw1 --output hw1.xlsx").ok();
    class.instructor.run_line("gradebook export cs101 --output all.csv").ok();
    class.instructor.run_line("grade set cs101/hw1 ada 95 --reason recounted").ok();

    for line in ["grade import cs101/hw1 hw1.xlsx", "grade import cs101 all.csv", "grade import cs101/hw1 all.csv"] {
        let done = class.instructor.run_line(line).json();
        assert_eq!((&done["changed"], &done["unchanged"]), (&0.into(), &1.into()), "{line}");
    }
    assert_eq!(cell(&class, "hw1").0, "85");
}

#[test]
#[ignore = "slow"]
fn interactive_rule_change_asks_before_lowering_grades() {
    let class = graded_class();
    for (answer, result, score) in [("", "Nothing was changed", "90"), ("y", "20% off", "70")] {
        let args = "policy set cs101 --late-percent 20 --late-every day".split(' ');
        let mut terminal = args.fold(class.instructor.full_screen(), Launch::arg).start();
        terminal.wait_for_all(&["0 up, 1 down", "1 posted grade would fall", "Enter: cancel"]);
        terminal.type_text(answer);
        terminal.keys("enter");
        terminal.wait_for(result);
        assert_eq!(cell(&class, "hw1").0, score);
    }
}

#[test]
#[ignore = "slow"]
fn changing_max_points_offers_to_scale_scores() {
    let class = graded_class();
    let mut terminal = class.instructor.full_screen().start();
    terminal.wait_for("cs101");
    terminal.keys("enter");
    terminal.wait_for("hw1");
    terminal.keys("e");
    terminal.wait_for("Settings of hw1");
    terminal.keys("tab tab backspace ctrl-s");
    terminal.wait_for("typed out of 100 points");
    terminal.keys("y");
    terminal.wait_for("Settings of hw1 saved");
    assert_eq!(cell(&class, "hw1").0, "9");
}

#[test]
#[ignore = "slow"]
fn correcting_answer_key_regrades_attempts() {
    let class = Class::with_nodes(1);
    let question = |name: &str, right: [bool; 2]| {
        let options = format!("[{{ text = '3', right = {} }}, {{ text = '3.5', right = {} }}]", right[0], right[1]);
        class.file(name, format!("[[item]]\nkind = 'choice'\nprompt = '7 // 2?'\npoints = '2'\noption = {options}\n"))
    };
    class.instructor.run(&["question", "add", "cs101", &question("wrong.toml", [false, true])]).ok();
    let quiz = class.file("quiz.toml", "time_limit = 'none'\n[[entry]]\nitem = 1\n");
    class.instructor.run(&["quiz", "create", "cs101/division", &quiz]).ok();
    for line in ["quiz start cs101/division", "quiz answer cs101/division 1 1", "quiz finish cs101/division --yes"] {
        class.student.run_line(line).ok();
    }
    assert_eq!(cell(&class, "division").0, "0");
    let corrected = question("right.toml", [true, false]);
    let edited = class.instructor.run(&["question", "edit", "cs101/1", "--file", &corrected, "--regrade"]).json();
    assert_eq!(edited["old_key_quizzes"][0], "division");
    assert_eq!(cell(&class, "division").0, "2");
}

#[test]
#[ignore = "slow"]
fn registrar_export_is_refused_while_work_is_unfinished() {
    let class = Class::with_nodes(1);
    class.another_student("bob");
    class.assignment("project", &["--due", "2020-01-01"]);
    for line in [
        "policy set cs101 --scheme 'A=90 B=80 F=0'",
        "grade set cs101/project bob 85",
        "extend set cs101/project --student ada --due +40d",
    ] {
        class.instructor.run_line(line).ok();
    }
    let refused = class.instructor.run_line("gradebook registrar cs101").refused(1, "WRONG_STATE").to_string();
    assert!(refused.contains("Not due yet: project (ada)"), "{refused}");

    assert_eq!(class.instructor.run_line("grade post cs101 --all").json()["changed"], 1);
    class.instructor.run_line("grade final cs101 ada I").ok();
    class.instructor.run_line("grade final cs101 bob 'P=70 NP=0'").ok();
    let export = class.instructor.run_line("gradebook registrar cs101").ok().stdout;
    assert!(export.contains(",,I\n") && export.contains(",85.00,P\n"), "{export}");
    let report = class.instructor.run_line("gradebook final cs101").json();
    assert_eq!((&report["students"][0]["final_grade"], &report["hidden_grades"]), (&"I".into(), &0.into()));
}
