//! End-to-end tests of refusals. Each refusal has a named reason and a stable exit code, and changes nothing.

use lectern_tests::Class;
use serde_json::Value;

const REFUSED: i32 = 1;
/// The exit code for work that was saved but not submitted.
const NOT_SUBMITTED: i32 = 5;

#[test]
#[ignore = "slow"]
fn student_cannot_run_staff_commands() {
    let class = Class::with_hw1(1, &[]);
    let as_staff = class.student.with_program("lectern-instructor");
    as_staff.run(&["grade", "set", "cs101/hw1", "ada", "100"]).refused(REFUSED, "WRONG_ROLE");
    as_staff.run(&["assignment", "create", "cs101/hw2", "--title", "Mine"]).refused(REFUSED, "WRONG_ROLE");
    as_staff.run(&["roster", "add", "cs101", "admin", "--role", "instructor"]).refused(REFUSED, "WRONG_ROLE");
    as_staff.run(&["account", "create", "friend", "--name", "A Friend"]).refused(REFUSED, "WRONG_ROLE");
    as_staff.run(&["gradebook", "export", "cs101"]).refused(REFUSED, "WRONG_ROLE");
    let list = class.instructor.run(&["assignment", "list", "cs101"]).json();
    assert_eq!(list["assignments"].as_array().map(Vec::len), Some(1));
}

#[test]
#[ignore = "slow"]
fn removed_student_cannot_submit() {
    let class = Class::with_hw1(1, &[]);
    class.student.submit_text("cs101/hw1", "first").ok();
    class.instructor.run(&["roster", "remove", "cs101", "ada"]).ok();
    class.student.submit_text("cs101/hw1", "second").refused(REFUSED, "NOT_FOUND");
    let listed = class.instructor.run(&["submission", "list", "cs101/hw1", "ada"]).json();
    assert_eq!(listed["attempts"].as_array().map(Vec::len), Some(1), "the earlier attempt is kept: {listed}");
}

#[test]
fn submission_after_closing_becomes_late_work_request() {
    let class = Class::shared();
    class.assignment("closed", &["--due", "2026-01-01 12:00", "--lock", "2026-01-02 12:00"]);
    let ran = class.student.submit_text("cs101/closed", "late, but here");
    let output: Value = serde_json::from_str(&ran.stdout).expect("the late work request is printed as JSON");
    ran.refused(NOT_SUBMITTED, "PAST_LOCK_DATE");
    assert!(output["submission"].is_null(), "{output}");
    assert_eq!(output["extension_request"]["state"], "pending");
    assert_eq!(class.attempts(&class.student, "cs101/closed"), 0);
    let request = output["extension_request"]["id"].as_str().expect("an id").to_owned();
    let accepted = class.instructor.run(&["late-work", "accept", "cs101", &request, "--reason", "was ill"]).json();
    assert_eq!(accepted["submission"]["text"], "late, but here");
    assert_eq!(accepted["submission"]["late"], true);
    assert_eq!(class.attempts(&class.student, "cs101/closed"), 1);
}

#[test]
fn refuses_attempts_over_limit() {
    let class = Class::shared();
    class.assignment("one-attempt", &["--attempts", "1"]);
    class.student.submit_text("cs101/one-attempt", "first").ok();
    class.student.submit_text("cs101/one-attempt", "second").refused(REFUSED, "NO_ATTEMPTS_LEFT");
    assert_eq!(class.attempts(&class.student, "cs101/one-attempt"), 1);
}

#[test]
fn refuses_work_before_assignment_opens() {
    let class = Class::shared();
    class.assignment("not-open", &["--unlock", "+1d"]);
    class.student.submit_text("cs101/not-open", "early").refused(REFUSED, "NOT_UNLOCKED");
}

#[test]
fn refuses_wrong_submission_type_or_file_extension() {
    let class = Class::shared();
    class
        .instructor
        .run(&["assignment", "create", "cs101/python-only", "--title", "Files", "--type", "files", "--extension", "py"])
        .ok();
    class.student.submit_text("cs101/python-only", "text").refused(REFUSED, "WRONG_TYPE");
    let wrong = class.file("python-only/essay.txt", "words");
    class.student.run(&["submit", "cs101/python-only", &wrong]).refused(REFUSED, "WRONG_TYPE");
    let right = class.file("python-only/program.py", "print('hello')\n");
    class.student.run(&["submit", "cs101/python-only", &right]).ok();
}

#[test]
fn refuses_oversized_file_before_upload() {
    let class = Class::shared();
    class.assignment("small-files", &["--max-file-bytes", "1000"]);
    let large = class.file("small-files/large.bin", vec![7; 1001]);
    class.student.run(&["submit", "cs101/small-files", &large]).refused(REFUSED, "TOO_LARGE");
    let exact = class.file("small-files/exact.bin", vec![7; 1000]);
    class.student.run(&["submit", "cs101/small-files", &exact]).ok();
}

#[test]
#[ignore = "slow"]
fn refuses_files_over_student_quota() {
    let class = Class::with_hw1(1, &[]);
    class.instructor.run(&["course", "update", "cs101", "--student-quota-bytes", "5000"]).ok();
    let first = class.file("first.bin", vec![1; 3000]);
    class.student.run(&["submit", "cs101/hw1", &first]).ok();
    let second = class.file("second.bin", vec![2; 3000]);
    class.student.run(&["submit", "cs101/hw1", &second]).refused(REFUSED, "QUOTA_EXCEEDED");
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
}

#[test]
#[ignore = "slow"]
fn text_counts_toward_quota() {
    let class = Class::with_hw1(1, &[]);
    class.instructor.run(&["course", "update", "cs101", "--student-quota-bytes", "20"]).ok();
    class.student.submit_text("cs101/hw1", "twelve bytes").ok();
    class.student.submit_text("cs101/hw1", "twelve bytes").refused(REFUSED, "QUOTA_EXCEEDED");
    assert_eq!(class.attempts(&class.student, "cs101/hw1"), 1);
}

#[test]
fn overlong_text_is_refused() {
    let class = Class::shared();
    class.assignment("short-text", &["--max-text-bytes", "10"]);
    class.student.submit_text("cs101/short-text", "eleven chars").refused(REFUSED, "TOO_LONG");
    class.student.submit_text("cs101/short-text", "ten chars!").ok();
}

#[test]
#[ignore = "slow"]
fn refuses_binary_data_as_text() {
    let class = Class::with_hw1(1, &[]);
    let broken = class.file("broken.txt", b"fine so far \0\xff");
    let ran = class.student.run(&["submit", "cs101/hw1", "--text", &broken]);
    assert_eq!(ran.code, 1, "{}", ran.stderr);
    assert!(ran.stderr.contains("is not text"), "{}", ran.stderr);

    // A file in two encodings is read in one, and the note shows what became of a name.
    let users = class.file("users.csv", b"user_id,login_id,full_name\nx1,x1,Zo\xc3\xab\nx2,x2,Name \xff\n");
    let imported = class.admin.run(&["account", "import", &users]).json();
    let note = &imported["notes"][0];
    assert_eq!((&imported["created"], &note["line"]), (&2.into(), &2.into()), "{imported}");
    assert!(note["message"].to_string().contains("windows-1252; if `ZoÃ«` is wrong"), "{note}");
}

#[test]
fn duplicate_names_are_refused() {
    let class = Class::shared();
    class.assignment("taken-name", &[]);
    class.admin.run(&["course", "create", "cs101", "--title", "Again"]).refused(REFUSED, "DUPLICATE_NAME");
    class.admin.run(&["account", "create", "ADA", "--name", "Another"]).refused(REFUSED, "DUPLICATE_NAME");
    class
        .instructor
        .run(&["assignment", "create", "cs101/taken-name", "--title", "Again"])
        .refused(REFUSED, "DUPLICATE_NAME");
}

/// With `--all-or-nothing`, an import with bad rows is refused, and the error lists every bad row. Without the flag,
/// the good rows are imported.
#[test]
#[ignore = "slow"]
fn roster_import_reports_bad_rows() {
    let class = Class::with_nodes(1);
    let users = class
        .file("users.csv", "user_id,login_id,full_name,email,status\ng1,grace,Grace Hopper,g@example.org,active\n");
    let enrollments = class.file(
        "enrollments.csv",
        "course_id,user_id,role,section_id,status\ncs101,g1,student,,active\ncs101,nobody,student,,active\ncs101,g1,wizard,,active\n",
    );
    let import = ["roster", "import", "cs101", "--enrollments", &enrollments, "--users", &users];
    let error = class.instructor.run(&[&import[..], &["--all-or-nothing"]].concat()).refused(REFUSED, "BAD_ROWS");
    let rows = error["error"]["rows"].as_array().expect("rows");
    assert_eq!(rows.len(), 2, "{error}");
    let roster = class.instructor.run(&["roster", "list", "cs101"]).json();
    assert_eq!(roster["enrollments"].as_array().map(Vec::len), Some(2), "noether and ada only: {roster}");
    // An import that contains accounts but no valid enrollment is refused. This way, a script notices that nobody was
    // enrolled.
    let header = "course_id,user_id,role,section_id,status\n";
    for (rows, expected) in [("cs101,nobody,student,,active\n", "nobody cs101"), ("", "contains no people")] {
        let useless = class.file("useless.csv", format!("{header}{rows}"));
        let import = ["roster", "import", "cs101", "--enrollments", &useless, "--users", &users];
        let error = class.instructor.run(&import).refused(REFUSED, "BAD_ROWS");
        assert!(error.to_string().contains(expected), "{error}");
    }
    class.admin.run(&["account", "show", "grace"]).refused(REFUSED, "NOT_FOUND");
    let done = class.instructor.run(&import).json();
    assert_eq!((&done["enrolled"], &done["rows"][2]["action"]), (&1.into(), &"refused".into()), "{done}");
    assert_eq!((&done["notes"][0]["line"], &done["notes"][0]["left_out"]), (&4.into(), &true.into()), "{done}");
}

#[test]
fn grader_cannot_overwrite_changes_of_another_grader() {
    let class = Class::shared();
    class.assignment("two-graders", &[]);
    class.student.submit_text("cs101/two-graders", "work").ok();
    class.instructor.run(&["grade", "set", "cs101/two-graders", "ada", "80", "--base", "0"]).ok();
    class
        .admin
        .run(&["grade", "set", "cs101/two-graders", "ada", "20", "--base", "0"])
        .refused(REFUSED, "STALE_REVISION");
    let shown = class.instructor.run(&["submission", "show", "cs101/two-graders", "ada"]).json();
    assert_eq!(shown["grade"]["score"], "80");
}

/// The grader must say which attempt they graded, so that a grade is never attached to work they haven't seen.
#[test]
fn grade_must_specify_attempt() {
    let class = Class::shared();
    class.assignment("two-attempts", &[]);
    class.student.submit_text("cs101/two-attempts", "first").ok();
    let grade = ["grade", "set", "cs101/two-attempts", "ada", "80"];
    class.instructor.run(&[&grade[..], &["--attempt", "0"]].concat()).refused(REFUSED, "ATTEMPT_REQUIRED");
    class.student.submit_text("cs101/two-attempts", "second").ok();
    let ambiguous = class.instructor.run(&grade);
    assert_eq!(ambiguous.code, 2, "{}", ambiguous.stderr);
    let graded = class.instructor.run(&[&grade[..], &["--attempt", "1"]].concat()).json();
    assert_eq!(graded["grade"]["attempt"], 1);
    assert_eq!(graded["grade"]["grade_matches_current_submission"], false, "the second attempt is still ungraded");
}

#[test]
fn assignment_content_is_hidden_until_it_opens() {
    let class = Class::shared();
    let questions = class.file("hidden-exam/questions.pdf", "Question 1");
    class.assignment("hidden-exam", &["--unlock", "+1d", "--description", "Prove it.", "--attach", &questions]);
    let locked = class.student.run(&["assignment", "show", "cs101/hidden-exam"]).json();
    assert_eq!((&locked["title"], &locked["description"]), (&"hidden-exam".into(), &"".into()), "{locked}");
    assert_eq!((&locked["content_hidden"], locked["attachments"].as_array().map(Vec::len)), (&true.into(), Some(0)));
    let staff_view = class.instructor.run(&["assignment", "show", "cs101/hidden-exam"]).json();
    assert_eq!((&staff_view["description"], &staff_view["content_hidden"]), (&"Prove it.".into(), &false.into()));
    class.instructor.run(&["assignment", "update", "cs101/hidden-exam", "--unlock", "none"]).ok();
    let open = class.student.run(&["assignment", "show", "cs101/hidden-exam"]).json();
    assert_eq!(open["description"], "Prove it.");
    assert_eq!(open["attachments"][0]["name"], "questions.pdf");
}

/// `NOT_SIGNED_IN` exits with 3, so that it can be distinguished from other refusals.
#[test]
#[ignore = "slow"]
fn missing_or_revoked_token_has_distinct_exit_code() {
    let class = Class::with_nodes(1);
    let stranger = class.cluster.person("lectern-student");
    stranger.run(&["course", "list"]).refused(3, "NOT_SIGNED_IN");
    let me = class.student.run(&["whoami"]).json();
    class.student.run(&["token", "revoke", me["token_id"].as_str().expect("an id")]).ok();
    class.student.run(&["course", "list"]).refused(3, "NOT_SIGNED_IN");
}

#[test]
#[ignore = "slow"]
fn sign_in_error_hides_whether_account_exists() {
    let class = Class::with_nodes(1);
    let guesser = class.cluster.person("lectern-student");
    let known = guesser.run_with_input(&["sign-in", "ada", "--password-stdin"], "wrong password\n");
    let unknown = guesser.run_with_input(&["sign-in", "nobody-here", "--password-stdin"], "wrong password\n");
    let text = |ran: lectern_tests::RunResult| ran.refused(REFUSED, "BAD_CREDENTIALS")["error"]["message"].clone();
    assert_eq!(text(known), text(unknown), "the error doesn't reveal whether the account exists");
}
