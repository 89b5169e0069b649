//! Tests anonymous grading, bulk grade changes and regrade requests, as staff and as students. Several tests kill the
//! leader midway.

use lectern_tests::{Class, Person, wait};
use serde_json::Value;

const HW: &str = "cs101/hw1";

fn text<'a>(value: &'a Value, field: &str) -> &'a str {
    value[field].as_str().unwrap_or_default()
}

#[test]
#[ignore = "slow"]
fn anonymous_grading_hides_names_until_posted() {
    let mut class = Class::with_hw1(3, &["--points", "10", "--anonymous", "true"]);
    let essay = class.file("ada-lovelace.txt", "A symmetry is a bijection.");
    class.student.run(&["submit", HW, &essay]).ok();
    let listed = class.instructor.run(&["submission", "list", HW]).json();
    let row = &listed["submissions"][0];
    let pseudonym = text(&row["submitter"], "username").to_owned();
    assert!(pseudonym.starts_with("anon~"), "{listed}");
    let shown = class.instructor.run(&["submission", "show", HW, &pseudonym]);
    assert!(!shown.stdout.to_lowercase().contains("lovelace"), "{}", shown.stdout);
    class.instructor.run(&["submission", "show", HW, "ada"]).refused(1, "WRONG_STATE");
    class.instructor.run(&["grade", "set", HW, &pseudonym, "8"]).ok();
    let gradebook_scores = |class: &Class| {
        let book = class.instructor.run(&["gradebook", "show", "cs101"]).json();
        (book["rows"][0]["cells"]["hw1"]["score"].clone(), book["rows"][0]["current_score"].clone())
    };
    assert_eq!(gradebook_scores(&class), (Value::Null, "0".into()));
    class.cluster.fail_over();
    class.instructor.run(&["grade", "post", HW]).ok();
    assert_eq!(gradebook_scores(&class), ("8".into(), "8".into()));
    let shown = class.instructor.run(&["submission", "show", HW, "ada"]).json();
    assert_eq!(text(&shown["submitter"], "username"), "ada", "{shown}");
    class.cluster.assert_none_stopped();
}

/// Returns Ada's score for `hw1` from the gradebook.
fn score(class: &Class) -> Value {
    class.instructor.run(&["gradebook", "show", "cs101"]).json()["rows"][0]["cells"]["hw1"]["score"].clone()
}

#[test]
#[ignore = "slow"]
fn csv_grade_import_matches_preview() {
    let mut class = Class::with_nodes(3);
    class.another_student("bob");
    class.assignment("hw1", &["--points", "10"]);
    class.assignment("hw2", &["--points", "20"]);
    class.instructor.run(&["grade", "set", HW, "ada", "7"]).ok();
    let out = class.instructor.run(&["gradebook", "export", "cs101"]).stdout;
    let changed = out.replace(",7,,", ",7.5,18,");
    assert_ne!(out, changed, "{out}");
    // Add a byte order mark and CRLF line endings, as a spreadsheet would.
    let file = class.file("grades.csv", format!("\u{feff}{}", changed.replace('\n', "\r\n")));
    let preview = class.instructor.run(&["grade", "import", "cs101", &file, "--preview"]).json();
    assert_eq!((&preview["changed"], &preview["changes"][0]["after"]), (&2.into(), &"7.5".into()), "{preview}");
    assert_eq!(class.instructor.run(&["gradebook", "export", "cs101"]).stdout, out, "nothing is changed yet");
    class.cluster.fail_over();
    let done = class.instructor.run(&["grade", "import", "cs101", &file]).json();
    assert_eq!(done["changes"], preview["changes"]);
    // The totals are updated too: 25.5 of 30 points is 85%.
    let saved = changed.replace(",23.33,,,70.00", ",85.00,,,85.00").replace("hw1=7 hw2=", "hw1=7.5 hw2=18");
    assert_eq!(class.instructor.run(&["gradebook", "export", "cs101"]).stdout, saved);

    let bad = class.file("bad.csv", "student,score\nada,=1+1\nnobody,3\n");
    let refused = class.instructor.run(&["grade", "import", HW, &bad]).refused(1, "BAD_ROWS");
    assert_eq!(refused["error"]["rows"].as_array().map(Vec::len), Some(2), "{refused}");

    let registrar = class.instructor.run(&["gradebook", "registrar", "cs101"]).stdout;
    assert!(registrar.starts_with("sis_user_id,login_id,full_name,section,final_score,final_grade\n"), "{registrar}");
    assert!(registrar.lines().any(|line| line.starts_with("sis-ada,ada,") && line.contains("85.00")), "{registrar}");
    class.student.submit_text(HW, "better").ok();
    for args in [["gradebook", "registrar", "cs101"], ["course", "complete", "cs101"]] {
        let refused = class.instructor.run(&args).refused(1, "WRONG_STATE").to_string();
        assert!(refused.contains("Not graded yet: hw1 (ada)"), "{refused}");
    }
    let stderr = class.instructor.run(&["gradebook", "export", "cs101"]).ok().stderr;
    assert!(stderr.contains("Not graded yet: hw1 (ada)"), "{stderr}");
    class.cluster.assert_none_stopped();
}

#[test]
fn curve_can_be_previewed_and_undone() {
    let class = Class::with_nodes(1);
    class.another_student("bob");
    class.assignment("hw1", &["--points", "10"]);
    for (who, points) in [("ada", "6"), ("bob", "8")] {
        class.instructor.run(&["grade", "set", HW, who, points]).ok();
    }
    let curve = ["grade", "curve", HW, "--highest", "10", "--reason", "it was hard"];
    let preview = class.instructor.run(&[&curve[..], &["--preview"]].concat()).json();
    assert_eq!((text(&preview["changes"][0], "before"), text(&preview["changes"][0], "after")), ("6", "7.5"));
    assert_eq!(score(&class), "6", "nothing is changed yet");
    let done = class.instructor.run(&curve).json();
    assert_eq!(done["changes"], preview["changes"]);
    assert_eq!(score(&class), "7.5");
    let audit = class.instructor.run(&["audit", "list", "cs101"]).json();
    let curved = audit["entries"].as_array().expect("entries").iter().filter(|entry| entry["action"] == "grade.adjust");
    assert_eq!(curved.filter(|entry| entry["reason"] == "it was hard").count(), 2, "{audit}");
    let undo = class.instructor.run(&["grade", "undo", "cs101", "--preview"]).json();
    assert_eq!(text(&undo["changes"][0], "after"), "6", "{undo}");
    class.instructor.run(&["grade", "undo", "cs101"]).ok();
    assert_eq!(score(&class), "6");
    let changes = class.instructor.run(&["grade", "changes", "cs101"]).json();
    assert_eq!(changes["changes"].as_array().map(Vec::len), Some(2), "{changes}");

    class.instructor.run(&["grade", "curve", HW, "--add", "2"]).ok();
    let corrected = class.instructor.run(&["grade", "set", HW, "ada", "7", "--keep-curve"]).json();
    assert_eq!((text(&corrected["before"], "score"), text(&corrected["grade"], "score")), ("8", "9"));
}

#[test]
#[ignore = "slow"]
fn regrade_is_requested_reassigned_and_granted() {
    let mut class = Class::with_nodes(3);
    let tom = class.cluster.account(&class.admin, "tom", "Tom Thumb");
    class.instructor.run(&["roster", "add", "cs101", "tom", "--role", "ta"]).ok();
    class.assignment("hw1", &["--points", "10", "--regrades", "2020-01-01"]);
    let ask = ["regrade", "request", HW, "--body", "Line 3 is right."];
    class.student.run(&ask).refused(1, "WRONG_STATE");
    class.instructor.run(&["grade", "set", HW, "ada", "7"]).ok();
    class.instructor.run(&["grade", "post", HW]).ok();
    let late = class.student.run(&ask).refused(1, "WRONG_STATE");
    assert!(late.to_string().contains("2020"), "the error includes the request deadline: {late}");
    class.instructor.run(&["assignment", "update", HW, "--regrades", "+7d"]).ok();
    let asked = class.student.run(&ask).json();
    let request = format!("cs101/{}", asked["number"]);
    let open_counts = |who: &Person| {
        let list = who.run(&["regrade", "list", "cs101", "--mine"]).json();
        (list["open"].clone(), list["mine"].clone())
    };
    assert_eq!((open_counts(&class.instructor), open_counts(&tom)), ((1.into(), 1.into()), (1.into(), 0.into())));
    class.instructor.run(&["thread", "reply", &request, "--body", "Which line?"]).ok();
    class.cluster.fail_over();
    let home = class.student.run(&["status"]).json();
    let unread = home["unread"].as_array().expect("unread is an array");
    assert!(unread.iter().any(|item| item["title"] == "Regrade of hw1"), "{home}");
    class.student.run(&["thread", "reply", &request, "--body", "The third."]).ok();

    class.instructor.run(&["regrade", "route", &request, "tom"]).ok();
    assert_eq!((open_counts(&class.instructor), open_counts(&tom)), ((1.into(), 0.into()), (1.into(), 1.into())));
    tom.run(&["regrade", "grant", &request, "--score", "9", "--body", "You are right."]).ok();
    assert_eq!(open_counts(&tom), (0.into(), 0.into()));
    let mine = class.student.run(&["regrade", "list", "cs101"]).json();
    let regrade = &mine["regrades"][0]["regrade"];
    assert_eq!(
        (text(regrade, "outcome"), text(regrade, "score_before"), text(regrade, "score_after")),
        ("granted", "7", "9"),
        "{mine}"
    );
    assert_eq!(class.student.run(&["grade", "show", HW]).json()["grade"]["score"], "9");
    let thread = class.student.run(&["thread", "show", &request]).json();
    assert_eq!(thread["messages"].as_array().map(Vec::len), Some(4), "{thread}");
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn extension_removes_the_score_given_for_missing_work() {
    let mut class = Class::with_nodes(3);
    class.instructor.run(&["policy", "set", "cs101", "--missing", "0"]).ok();
    class.assignment("hw1", &["--points", "10", "--due", "2020-01-06 23:59"]);
    let await_score = |class: &Class, wanted: &Value| {
        wait::until_true("the score of missing work to change", || score(class) == *wanted);
    };
    await_score(&class, &"0".into());
    class.cluster.fail_over();
    class.instructor.run(&["override", "set", HW, "--student", "ada", "--due", "+3d", "--reason", "was ill"]).ok();
    await_score(&class, &Value::Null);
    let audit = class.instructor.run(&["audit", "list", "cs101"]).json();
    let entry = audit["entries"].as_array().expect("entries").iter().find(|entry| entry["action"] == "grade.missing");
    assert_eq!(entry.map(|entry| text(entry, "after")), Some("no grade"), "{audit}");
    // Move the general due date past Ada's extended due date. Her due date moves with it, so there is no warning that
    // she has less time than the others.
    let stderr = class.instructor.run(&["assignment", "update", HW, "--due", "+9d"]).ok().stderr;
    assert!(!stderr.contains("less time than everyone else"), "{stderr}");
    let shown = class.student.run(&["assignment", "show", HW]).json();
    assert_eq!(text(&shown["mine"], "due_at"), text(&shown, "due_at"), "{shown}");
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn assigned_grader_is_notified() {
    let class = Class::with_nodes(1);
    let tom = class.cluster.account(&class.admin, "tom", "Tom Thumb");
    class.instructor.run(&["roster", "add", "cs101", "tom", "--role", "ta"]).ok();
    class.assignment("hw1", &["--points", "10"]);
    class.instructor.run(&["grader", "assign", HW, "tom"]).ok();
    let notifications = tom.run(&["notification", "list", "--unread"]).json();
    let first = &notifications["notifications"][0];
    assert_eq!((text(first, "kind"), text(first, "assignment"), &first["count"]), ("grading", "hw1", &1.into()));
}

/// The upload skips unchanged rows, but a repeated raw score must reach the server.
#[test]
#[ignore = "slow"]
fn repeated_upload_and_curve_add_the_curve_once() {
    let class = Class::with_hw1(1, &["--points", "100"]);
    let sheet = class.file("sheet.csv", "username,score\nada,70\n");
    let run_script = || {
        class.instructor.run(&["feedback", "upload", HW, &sheet]).ok();
        class.instructor.run(&["grade", "curve", HW, "--add", "5"]).ok();
        score(&class)
    };

    let first = run_script();
    assert_eq!(run_script(), first);
}

/// Returns the scores for `hw1`, in the order of the gradebook.
fn scores(class: &Class) -> Vec<Value> {
    let book = class.instructor.run(&["gradebook", "show", "cs101"]).json();
    book["rows"].as_array().unwrap().iter().map(|row| row["cells"]["hw1"]["score"].clone()).collect()
}

/// Returns a class in which Ada and Bob have submitted `hw1` together.
fn class_with_team_work() -> Class {
    let class = Class::with_nodes(1);
    class.another_student("bob");
    class.instructor.run(&["team", "create", "cs101", "pairs"]).ok();
    class.instructor.run(&["team", "set", "cs101", "pairs", "Red", "ada", "bob"]).ok();
    class.assignment("hw1", &["--points", "50", "--teams", "pairs"]);
    class.student.run(&["submit", HW, &class.file("proof.txt", "By induction.")]).ok();
    class
}

#[test]
fn resubmission_of_a_team_reaches_the_registrar() {
    let class = class_with_team_work();
    let tom = class.cluster.account(&class.admin, "tom", "Tom Thumb").with_program("lectern-instructor");
    class.instructor.run(&["roster", "add", "cs101", "tom", "--role", "ta"]).ok();
    class.instructor.run(&["late", "set", HW, "--earn-back", "80%"]).ok();
    tom.run(&["grade", "set", HW, "ada", "45"]).ok();
    class.instructor.run(&["grade", "post", HW]).ok();

    let shown = class.student.text_output(&["assignment", "show", HW]);
    assert!(shown.contains("earn back 80% of what you gain, up to a score of 49 points"), "{shown}");
    let registrar = || class.instructor.run(&["gradebook", "registrar", "cs101"]);
    let refused = registrar().refused(1, "WRONG_STATE").to_string();
    assert!(refused.contains("Can still earn back points: hw1"), "{refused}");

    class.student.run(&["submit", HW, &class.file("proof.txt", "By strong induction.")]).ok();
    assert_eq!(scores(&class), ["45", "45"]);
    let changes = tom.text_output(&["submission", "diff", HW, "bob"]);
    assert!(changes.contains("+By strong induction."), "{changes}");
    tom.run(&["grade", "set", HW, "bob", "50", "--attempt", "2"]).ok();
    assert_eq!(scores(&class), ["49", "49"]);

    let explained = class.instructor.text_output(&["grade", "explain", HW, "ada"]);
    assert!(
        explained.contains("had 45, and the best resubmission earns back 80% of the 5 points gained: 49."),
        "{explained}"
    );

    let file = registrar().ok().stdout;
    for user in ["ada", "bob"] {
        let row = file.lines().find(|line| line.contains(&format!(",{user},")));
        assert!(row.is_some_and(|row| row.contains(",98.00,")), "{file}");
    }
}

#[test]
#[ignore = "slow"]
fn upload_refuses_percentages_and_scores_a_team_from_one_row() {
    let class = class_with_team_work();
    let upload = |rows: &str, options: &[&str]| {
        let sheet = class.file("sheet.csv", format!("username,score\n{rows}"));
        class.instructor.run(&[&["feedback", "upload", HW, &sheet], options].concat())
    };

    let refused = upload("ada,96\nbob,\n", &[]);
    refused.refused(1, "BAD_ROWS");
    assert_eq!(scores(&class), [Value::Null, Value::Null]);

    for _ in 0..2 {
        upload("ada,48\nbob,\n", &[]).ok();
        assert_eq!(scores(&class), ["48", "48"]);
    }

    upload("ada,60\nbob,\n", &["--extra-credit"]).ok();
    assert_eq!(scores(&class), ["60", "48"]);
}

#[test]
#[ignore = "slow"]
fn regrade_of_one_criterion_reaches_the_team() {
    let class = class_with_team_work();
    let criterion = |key: &str| format!("[[criterion]]\nkey = '{key}'\ntitle = '{key}'\npoints = 25\n");
    let rubric = class.file("rubric.toml", criterion("proof") + &criterion("style"));
    class.instructor.run(&["rubric", "set", HW, &rubric]).ok();
    class.instructor.run(&["grade", "mark", HW, "ada", "proof=10", "style=20"]).ok();
    class.instructor.run(&["grade", "post", HW]).ok();
    class.student.run(&["regrade", "request", HW, "--body", "Line 3 is right."]).ok();

    let grant = |mark| class.instructor.run(&["regrade", "grant", "cs101/1", "--mark", mark, "--body", "Agreed."]);
    grant("proof=10").refused(1, "INVALID_ARGUMENT");
    grant("proof=15").ok();
    assert_eq!(scores(&class), ["35", "35"]);
}

/// A TA's running spreadsheet raises one score, and still has another from before a regrade.
#[test]
#[ignore = "slow"]
fn import_warns_only_about_surprises() {
    let class = Class::with_hw1(1, &["--points", "50"]);
    let run = |line: &str| class.instructor.run_line(line).ok();
    let import = |score: u32| {
        let sheet = class.file("scores.csv", format!("student,hw1\nada,{score}\n"));
        class.instructor.run(&["grade", "import", "cs101", &sheet]).ok().stderr
    };

    let percentages = class.file("percentages.csv", "student,hw1\nada,96\n");
    class.instructor.run(&["grade", "import", "cs101", &percentages]).refused(1, "NEEDS_CHOICE");
    assert_eq!(class.instructor.run(&["grade", "import", "cs101", &percentages, "--extra-credit"]).ok().stderr, "");

    assert!(import(20).starts_with("warning: ada, hw1: "));
    assert!(import(21).starts_with("note: ada, hw1: 21 replaces the typed 20."));

    run("grade post cs101/hw1");
    class.student.run(&["regrade", "request", HW, "--body", "See page 2."]).ok();
    assert!(run("regrade grant cs101/1 --given 30 --body Agreed.").stderr.starts_with("note: "));

    assert_eq!(import(21), "", "a repeated cell changes nothing");
    assert!(import(22).contains("the posted 30 falls to 22, which takes back the granted regrade 1."));
    let report = run("--json gradebook final cs101").stdout;
    assert!(report.contains("Lower than a granted regrade: ada (hw1, 22 instead of 30)."), "{report}");
}

/// Each command that a warning names is run as printed.
#[test]
#[ignore = "slow"]
fn score_warning_names_a_working_undo() {
    let class = Class::with_hw1(1, &["--points", "100"]);
    let rubric = class.file("rubric.toml", "[[criterion]]\nkey = \"works\"\ntitle = \"Works\"\npoints = \"100\"\n");
    class.instructor.run(&["rubric", "set", HW, &rubric]).ok();
    let run = |line: &str| class.instructor.run_line(line).ok().stderr;

    let assert_undone = |line: &str, warning: &str| {
        let before = score(&class);
        let stderr = run(&format!("--json {line}"));
        assert!(stderr.contains(warning), "{line}: {stderr}");

        let undo = stderr.lines().find_map(|line| line.trim().strip_prefix("To undo this: ")).expect(&stderr);
        run(undo);
        assert_eq!(score(&class), before, "{undo}");
    };

    assert_eq!(run("--json grade set cs101/hw1 ada 0"), "");
    assert!(run("grade mark cs101/hw1 ada works=70").contains("To use them: grade clear cs101/hw1 ada"));

    run("grade clear cs101/hw1 ada");
    assert_undone("grade mark cs101/hw1 ada works=60 --adjustment -1", "70 falls to 59");
    assert_undone("grade set cs101/hw1 ada 75", "the typed 75 overrides the calculated 70");
    assert_undone("grade curve cs101/hw1 --add -2", "70 falls to 68");

    run("grade curve cs101/hw1 --add 8");
    assert_undone("grade set cs101/hw1 ada 79 --final", "the typed 79 overrides the calculated 78");
    assert_undone("extend set cs101/hw1 --student ada --excused true --reason ill", "78 no longer counts");

    run("assignment edit cs101/hw1 --due 2020-01-01");
    class.student.run(&["submit", HW, &class.file("late.txt", "Sorry.")]).ok();
    run("grade mark cs101/hw1 ada works=70");
    for scope in ["cs101", "cs101/hw1"] {
        assert_undone(&format!("late set {scope} --step deduct=10 --lower"), "1 down");
    }

    run("late set cs101 --step deduct=10 --lower");
    run("extend set cs101/hw1 --student ada --due 2090-01-01");
    assert_undone("extend delete cs101/hw1 --student ada --lower", "1 down");

    run("assignment edit cs101/hw1 --due 2090-01-01");
    run("extend delete cs101/hw1 --student ada");
    assert_undone("assignment edit cs101/hw1 --due 2020-01-01 --lower", "1 down");

    run("grade post cs101/hw1");
    run("assignment edit cs101/hw1 --due 2020-01-01");
    class.student.run(&["submit", HW, &class.file("later.txt", "Very sorry.")]).ok();
    assert_undone("grade set cs101/hw1 ada 50 --attempt 2", "the freeze ends");
}
