//! Tests enrollment and accounts: join codes, invitations, roster imports, teams, time zones, passwords, and which
//! students a TA can see.

use lectern_tests::cluster::PASSWORD;
use lectern_tests::{Class, Cluster, Person, RunResult, wait};
use serde_json::Value;

/// Returns the usernames in the array `list[field]`.
fn usernames(list: &Value, field: &str) -> Vec<String> {
    let rows = list[field].as_array().expect("a list").iter();
    rows.map(|row| row["person"]["username"].as_str().expect("a name").to_owned()).collect()
}

/// A student who guesses codes is throttled, while other students can still join.
#[test]
#[ignore = "slow"]
fn guessing_of_join_codes_is_throttled_per_user() {
    let class = Class::with_nodes(3);
    let code = ["join-code", "create", "cs101", "--section", "Lab B", "--uses", "1", "--label", "latecomers"];
    let created = class.instructor.run(&code).json();
    let code = created["code"].as_str().expect("a code").to_owned();
    let [bob, eve] = ["bob", "eve"]
        .map(|username| class.cluster.account(&class.admin, username, username).with_program("lectern-student"));
    bob.run(&["course", "show", "cs101"]).refused(1, "NOT_FOUND");
    let joined = bob.run(&["course", "join", &code.to_lowercase().replace('-', " ")]).json();
    assert_eq!((&joined["course"], &joined["section"]), (&"cs101".into(), &"Lab B".into()), "{joined}");
    bob.run(&["course", "show", "cs101"]).ok();
    // The code is used up, so each further try counts as a guess. The required wait between tries doubles with each
    // guess, so the guesses are eventually throttled even on a slow machine.
    eve.run(&["course", "join", &code]).refused(1, "BAD_CREDENTIALS");
    wait::until_true("guesses to be throttled", || {
        eve.run(&["course", "join", &code]).stderr.contains("TOO_MANY_ATTEMPTS")
    });
    let another = class.instructor.run(&["join-code", "create", "cs101"]).json();
    let carl = class.cluster.account(&class.admin, "carl", "carl").with_program("lectern-student");
    carl.run(&["course", "join", another["code"].as_str().expect("a code")]).ok();
    let codes = class.instructor.run(&["join-code", "list", "cs101"]).json();
    assert_eq!((&codes["join_codes"][1]["uses"], &codes["join_codes"][1]["works"]), (&1.into(), &false.into()));
    let list = class.instructor.run(&["join-code", "list", "cs101"]);
    assert!(!list.stdout.contains(&code), "the list doesn't reveal the join code");
}

#[test]
#[ignore = "slow"]
fn ta_only_sees_assigned_section() {
    let class = Class::with_hw1(1, &["--points", "10"]);
    let bob = class.another_student("bob");
    let tom = class.cluster.account(&class.admin, "tom", "Tom");
    for (student, name) in [(&class.student, "ada"), (&bob, "bob")] {
        let work = class.file(&format!("{name}.txt"), format!("the work of {name}"));
        student.run(&["submit", "cs101/hw1", "--text", &work]).ok();
        class.instructor.run(&["roster", "move", "cs101", name, &format!("Lab {name}")]).ok();
    }
    class.instructor.run(&["roster", "add", "cs101", "tom", "--role", "ta", "--only-section", "Lab ada"]).ok();
    assert_eq!(usernames(&tom.run(&["roster", "list", "cs101", "--role", "student"]).json(), "enrollments"), ["ada"]);
    tom.run(&["submission", "show", "cs101/hw1", "bob"]).refused(1, "NOT_FOUND");
    tom.run(&["grade", "set", "cs101/hw1", "bob", "7"]).refused(1, "NOT_FOUND");
    tom.run(&["grade", "set", "cs101/hw1", "ada", "7"]).ok();
    assert_eq!(tom.run(&["status"]).json()["courses"][0]["needs_grading"], 0);
    assert_eq!(class.instructor.run(&["status"]).json()["courses"][0]["needs_grading"], 1);
    class.instructor.run(&["roster", "limit", "cs101", "tom"]).ok();
    tom.run(&["grade", "set", "cs101/hw1", "bob", "7"]).ok();
}

#[test]
#[ignore = "slow"]
fn student_can_accept_invitation_and_list_courses_by_term() {
    let class = Class::with_nodes(1);
    let bob = class.cluster.account(&class.admin, "bob", "Bob").with_program("lectern-student");
    class.instructor.run(&["roster", "add", "cs101", "bob", "--invite"]).ok();
    assert_eq!(bob.run(&["status"]).json()["closed"][0]["state"], "invited");
    bob.run(&["course", "accept", "cs101"]).ok();
    class.admin.run(&["term", "create", "Autumn 2026", "--starts", "2026-09-01", "--ends", "2027-01-31"]).ok();
    class.instructor.run(&["course", "update", "cs101", "--term", "Winter"]).refused(1, "NOT_FOUND");
    class.instructor.run(&["course", "update", "cs101", "--term", "autumn 2026"]).ok();
    class.admin.run(&["term", "update", "Autumn 2026", "--name", "Fall 2026"]).ok();
    let listed = bob.run(&["course", "list", "--term", "Fall 2026"]).json();
    assert_eq!((&listed["courses"][0]["slug"], &listed["courses"][0]["term"]), (&"cs101".into(), &"Fall 2026".into()));
    assert_eq!(
        bob.run(&["course", "list", "--term", "Spring 2027"]).json()["courses"].as_array().map(Vec::len),
        Some(0)
    );
    let none = bob.text_output(&["course", "list", "--term", "Spring 2027"]);
    assert!(none.contains("You have no courses in the term Spring 2027."), "{none}");
    let none = class.admin.text_output(&["course", "list", "--all", "--term", "Spring 2027"]);
    assert!(none.contains("There are no courses in the term Spring 2027."), "{none}");
}

#[test]
fn team_members_share_a_submission_and_a_grade() {
    let mut class = Class::with_nodes(3);
    let bob = class.another_student("bob");
    class.instructor.run(&["team", "create", "cs101", "labs"]).ok();
    class.instructor.run(&["team", "set", "cs101", "labs", "Alpha", "ada", "bob"]).ok();
    class.assignment("project", &["--points", "10", "--teams", "labs", "--topic", "loops"]);
    let plan = class.file("plan.txt", "our plan");
    class.student.run(&["submit", "cs101/project", &plan]).ok();
    let killed = class.cluster.fail_over();
    let shown = bob.run(&["submission", "show", "cs101/project"]).json();
    assert_eq!(shown["files"][0]["name"], "plan.txt", "{shown}");
    bob.run(&["receipt", "save", "cs101/project"]).ok();
    let graded = class.instructor.run(&["grade", "set", "cs101/project", "ada", "8"]).json();
    assert_eq!(graded["also"], serde_json::json!(["bob"]), "{graded}");
    class.instructor.run(&["grade", "set", "cs101/project", "bob", "6", "--only", "true"]).ok();
    class.instructor.run(&["grade", "post", "cs101/project"]).ok();
    let score =
        |who: &lectern_tests::Person| who.run(&["grade", "show", "cs101/project"]).json()["grade"]["score"].clone();
    assert_eq!((score(&class.student), score(&bob)), ("8".into(), "6".into()));
    class.cluster.start_node(killed);
    class.cluster.assert_none_stopped();
}

#[test]
#[ignore = "slow"]
fn export_for_the_registrar_requires_sis_ids() {
    let class = Class::with_nodes(1);
    class.admin.run(&["account", "update", "ada", "--sis-id", ""]).ok();
    let export = ["gradebook", "registrar", "cs101"];
    let refused = class.instructor.run(&export).refused(1, "WRONG_STATE");
    assert!(refused["error"].to_string().contains("--without-others"), "{refused}");
    let set_sis_id = ["account", "update", "ada", "--sis-id", "m-1815", "--reason", "left out of the export"];
    class.instructor.run(&set_sis_id).refused(1, "WRONG_ROLE");
    assert!(class.admin.text_output(&set_sis_id).contains("SIS id m-1815"));
    let sent = class.instructor.run(&export).ok().stdout;
    assert!(sent.contains("\nm-1815,ada,Ada Lovelace,"), "{sent}");
}

#[test]
#[ignore = "slow"]
fn multi_course_roster_import_matches_preview() {
    let class = Class::with_nodes(1);
    let course = ["course", "create", "hist1", "--code", "HIST 1", "--title", "Sources", "--instructor", "noether"];
    class.admin.run(&course).ok();
    let users = class.file("users.csv", "user_id,login_id,full_name\ns1,bob,Bob\ns2,eve,Eve\n");
    let enrollments = class.file(
        "enrollments.csv",
        "course_id,user_id,role\ncs101,s1,student\nHIST 1,s1,student\ncs101,sis-ada,student\nHIST 1,s2,student\n",
    );
    let import = ["roster", "import", "--all", "--users", &users, "--enrollments", &enrollments];
    class.instructor.run(&import).refused(1, "WRONG_ROLE");
    let students = |course: &str| {
        usernames(&class.instructor.run(&["roster", "list", course, "--role", "student"]).json(), "enrollments")
    };
    let preview = class.admin.run(&[&import[..], &["--preview"]].concat()).json();
    assert_eq!(
        (students("cs101"), students("hist1")),
        (vec!["ada".to_owned()], Vec::new()),
        "the preview changes nothing"
    );
    let done = class.admin.run(&import).json();
    assert_eq!(done["rows"], preview["rows"]);
    for (field, count) in [("invited", 2), ("enrolled", 3), ("unchanged", 1)] {
        assert_eq!((&done[field], &preview[field]), (&count.into(), &count.into()), "{done}");
    }
    let rows = done["rows"].as_array().expect("rows");
    assert!(
        rows.iter().any(|row| row["subject"] == "eve hist1" && row["line"] == 5),
        "line numbers refer to the input file: {done}"
    );
    assert_eq!((students("cs101").join(" "), students("hist1").join(" ")), ("ada bob".into(), "bob eve".into()));

    // With `--all-or-nothing`, a bad row in one course leaves every course unchanged.
    let bad_csv = "course_id,user_id,role\ncs101,s2,student\nart9,s1,student\nhist1,s2,dean\n";
    let bad_file = class.file("slips.csv", bad_csv);
    let bad_import = ["roster", "import", "--all", "--all-or-nothing", "--enrollments", &bad_file];
    let refused = class.admin.run(&bad_import).refused(1, "BAD_ROWS");
    let rows = refused["error"]["rows"].as_array().expect("bad rows");
    assert!(
        rows.len() == 2 && refused.to_string().contains("art9") && refused.to_string().contains("dean"),
        "{refused}"
    );
    assert_eq!(students("cs101").join(" "), "ada bob");

    // Course codes are reused each term. Last term's file must not enroll anyone in the new course unless `--term`
    // selects the new term.
    let again = ["course", "create", "hist2", "--code", "HIST 1", "--title", "Sources", "--term", "Spring 2027"];
    class.admin.run(&[&again[..], &["--instructor", "noether"]].concat()).ok();
    class.admin.run(&["course", "publish", "hist1"]).ok();
    class.admin.run(&["course", "complete", "hist1"]).ok();
    let done = class.admin.run(&import).json();
    assert!(done["notes"].to_string().contains("hist1 and hist2"), "{done}");
    class.admin.run(&[&import[..], &["--term", "Spring 2027"]].concat()).ok();
    assert_eq!(students("hist2").join(" "), "bob eve");
}

/// Runs a command with the machine's time zone set to UTC, and returns its stdout.
fn run_in_utc(who: &Person, args: &[&str]) -> String {
    let launch = args.iter().fold(who.full_screen(), |launch, arg| launch.arg(*arg));
    RunResult::of(&mut launch.command()).ok().stdout
}

#[test]
#[ignore = "slow"]
fn account_time_zone_overrides_machine_time_zone() {
    let class = Class::with_hw1(1, &["--due", "2031-05-01T12:00:00Z"]);
    let show = ["assignment", "show", "cs101/hw1"];
    assert!(run_in_utc(&class.student, &show).contains("2031-05-01 12:00 UTC"));
    class.student.run(&["time-zone", "Mars/Olympus"]).refused(1, "INVALID_ARGUMENT");
    assert_eq!(class.student.run(&["time-zone", "Asia/Tokyo"]).json()["time_zone"], "Asia/Tokyo");
    assert!(run_in_utc(&class.student, &show).contains("2031-05-01 21:00 JST"));
    let mut terminal = class.student.full_screen().size(120, 30).start();
    terminal.wait_for("1 May 2031 21:00");

    // The time zone belongs to the account, so it applies on another machine and can be cleared there.
    let elsewhere = class.cluster.person("lectern-student");
    elsewhere.run_with_input(&["sign-in", "ada", "--password-stdin"], PASSWORD).ok();
    assert!(run_in_utc(&elsewhere, &show).contains("21:00 JST"));
    elsewhere.run(&["time-zone", "none"]).ok();
    assert!(run_in_utc(&elsewhere, &show).contains("12:00 UTC"));
    terminal.wait_for("1 May 2031 12:00");

    // Dates that don't belong to a course are also parsed in the account's time zone.
    class.admin.run(&["time-zone", "Asia/Tokyo"]).ok();
    let term = class.admin.run(&["term", "create", "Spring 2031", "--starts", "2031-04-01"]).json();
    assert_eq!(term["starts_at"], "2031-03-31T15:00:00Z");
}

/// If the reply is lost, the user repeats the command. The repeated command must report success.
#[test]
#[ignore = "slow"]
fn activation_and_password_change_are_idempotent() {
    let class = Class::with_nodes(1);
    class.admin.run(&["account", "create", "grace", "--name", "Grace Hopper"]).ok();
    let issued = class.admin.run(&["account", "code", "grace"]).json();
    let code = issued["codes"][0]["code"].as_str().expect("a code");
    let grace = class.cluster.activate("grace", code);
    let activate = ["activate", "grace", "--code-stdin", "--password-stdin"];
    grace.run_with_input(&activate, &format!("{code}\n{PASSWORD}\n")).ok();
    grace.run(&["whoami"]).ok();
    grace.run_with_input(&activate, &format!("{code}\nnot {PASSWORD}\n")).refused(1, "BAD_CREDENTIALS");
    let change = ["password", "change", "--password-stdin"];
    for _ in 0..2 {
        grace.run_with_input(&change, &format!("{PASSWORD}\nanother {PASSWORD}\n")).ok();
    }
    grace.run_with_input(&change, &format!("{PASSWORD}\nnot {PASSWORD}\n")).refused(1, "BAD_CREDENTIALS");
}

#[test]
#[ignore = "slow"]
fn only_operator_can_recover_admin_account() {
    let cluster = Cluster::bootstrap(1).started();
    let signed_in = cluster.admin();
    let admin_code_args = ["admin-code", "admin"];
    signed_in.with_program("lectern-monitor").run(&admin_code_args).refused(1, "NOT_AN_OPERATOR");
    let forgetful = cluster.person("lectern-instructor");
    wait::until_true("guesses to be throttled", || {
        let guess = forgetful.run_with_input(&["sign-in", "admin", "--password-stdin"], "was it this one\n");
        guess.stderr.contains("TOO_MANY_ATTEMPTS")
    });
    let issued = cluster.retry_as_operator(&admin_code_args);
    signed_in.run(&["whoami"]).ok();
    let recovered = cluster.activate("admin", issued["code"].as_str().expect("a code"));
    signed_in.run(&["whoami"]).refused(3, "NOT_SIGNED_IN");
    let trail = recovered.run(&["audit", "list", "--action", "account.reset-code"]).json();
    assert_eq!(trail["entries"][0]["actor"]["username"], "operator ada", "{trail}");
}

#[test]
#[ignore = "slow"]
fn adds_new_people_by_name_and_email() {
    let class = Class::with_nodes(1);
    let add = |args: &[&str]| class.instructor.run(&[&["roster", "add", "cs101"][..], args].concat());
    let jo = add(&["Jo@example.org", "--name", "March, Jo", "--section", "Lab A"]).json();
    assert_eq!([&jo["person"]["name"], &jo["section"]], ["March, Jo", "Lab A"]);
    class.instructor.run(&["roster", "codes", "cs101", "jo@example.org"]).ok();

    let meg = ["meg", "--name", "Meg", "--email", "meg@example.org", "--role", "ta", "--only-section", "Lab A"];
    assert!(add(&[&meg[..8], &["Lab Z"][..]].concat()).stderr.contains("has no section"));
    assert_eq!(add(&meg).json()["only_sections"][0], "Lab A");

    // Neither a member's address nor somebody's username makes a new person.
    assert!(add(&["jo", "--name", "Jo", "--email", "jo@example.org"]).stderr.contains("already in the course"));
    assert!(add(&["ada", "--name", "Ada King", "--email", "king@example.org"]).stderr.contains("is taken"));

    // A mistyped id must not enrol its owner.
    add(&["amy@example.org", "--name", "Amy March", "--sis-id", "s77"]).ok();
    assert!(add(&["beth@example.org", "--name", "Beth March", "--sis-id", "s77"]).stderr.contains("student id s77"));

    // Somebody from another of the instructor's courses keeps their account.
    for (course, user) in [("second", "meg"), ("third", "meg@example.org")] {
        class.admin.run(&["course", "create", course, "--title", "More", "--instructor", "noether"]).ok();
        let added =
            class.instructor.run(&["roster", "add", course, user, "--name", "Meg", "--email", "meg@example.org"]);
        assert_eq!(added.json()["person"]["username"], "meg");
    }
}
