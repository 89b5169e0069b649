use super::*;
use crate::fixture::{Class, RunResult, on};
use lectern_proto::internal::v1::command::Body;
use lectern_proto::{POINT, v1};

const SLUG: &str = "blind";

/// Creates a class with an anonymously graded assignment.
fn class() -> Class {
    let mut class = Class::new();
    create(&mut class, settings()).unwrap();
    class
}

fn settings() -> AssignmentSettings {
    AssignmentSettings {
        title: "Blind".into(),
        points_possible: 10 * POINT,
        submission_types: vec![SubmissionType::Text.into(), SubmissionType::Files.into()],
        post_manually: true,
        published: true,
        anonymous_grading: true,
        ..AssignmentSettings::default()
    }
}

fn create(class: &mut Class, settings: AssignmentSettings) -> RunResult<v1::Assignment> {
    Ok(class.by("ines").create_assignment(SLUG, settings)?.assignment.unwrap())
}

fn update(class: &mut Class, who: &str, settings: AssignmentSettings) -> RunResult<v1::Assignment> {
    Ok(class.by(who).update_assignment(SLUG, |current| *current = settings)?.assignment.unwrap())
}

fn submit(class: &mut Class, who: &str) {
    class.by(who).submit(SLUG, &format!("work of {who}")).unwrap();
}

fn list_submissions(class: &Class, who: &str) -> Vec<v1::SubmissionSummary> {
    class.view_of(who).submissions(SLUG).unwrap()
}

fn get_submission(class: &Class, who: &str, user: &str) -> RunResult<v1::Submission> {
    class.view_of(who).submission_of(SLUG, user).map(|it| it.submission.unwrap())
}

fn grade(class: &mut Class, user: &str, score: i64) -> RunResult<v1::Grade> {
    class.by("tom").grade_attempt(SLUG, user, 1, score).map(|made| made.grade.unwrap())
}

fn post(class: &mut Class, users: &[&str]) -> RunResult<u32> {
    class.by("ines").post_grades_of(SLUG, users).map(|made| made.changed)
}

fn number_of(class: &Class, who: &str) -> String {
    let rows = list_submissions(class, "tom");
    let wanted = format!("work of {who}");
    let names = rows.into_iter().map(|row| row.submitter.unwrap().username);
    names.into_iter().find(|name| get_submission(class, "tom", name).unwrap().text == wanted).unwrap()
}

#[test]
fn names_are_hidden_until_grades_are_posted() {
    let mut class = class();
    submit(&mut class, "bob");
    submit(&mut class, "ada");
    let ada = number_of(&class, "ada");
    assert!(ada.starts_with(PREFIX), "{ada}");
    for staff in ["tom", "ines", "root"] {
        assert_eq!(
            get_submission(&class, staff, &ada).unwrap().submitter.unwrap().name,
            format!("Student {}", &ada[5..])
        );
        assert_eq!(get_submission(&class, staff, "ada").unwrap_err(), "WRONG_STATE");
    }
    assert_eq!(
        get_submission(&class, "ada", "").unwrap().submitter.unwrap().username,
        "ada",
        "students see their own name"
    );
    assert_eq!(get_submission(&class, "ada", &number_of(&class, "bob")).unwrap_err(), "WRONG_ROLE");
    assert_eq!(grade(&mut class, "ada", 7).unwrap_err(), "WRONG_STATE");
    grade(&mut class, &ada, 7).unwrap();
    assert_eq!(post(&mut class, &["ada"]).unwrap_err(), "WRONG_STATE", "posting per student would reveal identities");
    assert_eq!(post(&mut class, &[]).unwrap(), 1);
    let names: Vec<String> =
        list_submissions(&class, "tom").into_iter().map(|row| row.submitter.unwrap().username).collect();
    assert_eq!(names, ["ada", "bob"]);
    assert_eq!(
        get_submission(&class, "tom", &ada).unwrap().submitter.unwrap().username,
        "ada",
        "the anonymous number still resolves after posting"
    );
}

#[test]
fn refusal_does_not_identify_departed_student() {
    let mut class = class();
    submit(&mut class, "ada");
    let ada = number_of(&class, "ada");
    class.by("ines").set_enrollment_state("ada", v1::EnrollmentState::Inactive).unwrap();
    let grade = v1::SetGradeRequest { user: ada.clone(), attempt: 1, ..on(SLUG) };
    let refused = class.world.expect_refusal("tom", Body::SetGrade(grade)).message;
    assert!(refused.contains(&ada) && !refused.contains(&class.ada), "{refused}");
}

#[test]
fn posting_no_grades_keeps_names_hidden() {
    let mut class = class();
    submit(&mut class, "ada");
    assert_eq!(post(&mut class, &[]).unwrap(), 0);
    assert!(list_submissions(&class, "ines")[0].submitter.as_ref().unwrap().username.starts_with(PREFIX));
}

#[test]
fn numbers_are_stable_and_determine_list_order() {
    let mut class = class();
    for at in 0..12 {
        let who = format!("s{at}");
        class.add_student(&who);
        submit(&mut class, &who);
    }
    let before = number_of(&class, "s3");
    submit(&mut class, "s3");
    assert_eq!(number_of(&class, "s3"), before);
    let all = list_submissions(&class, "tom");
    let numbers: Vec<u32> =
        all.iter().map(|row| row.submitter.as_ref().unwrap().username[5..].parse().unwrap()).collect();
    assert!(numbers.is_sorted() && numbers.len() == 12, "{numbers:?}");
    for (assignment, needs_grading) in [(SLUG, false), (SLUG, true), ("", true)] {
        let (mut token, mut paged) = (String::new(), Vec::new());
        loop {
            let request =
                v1::ListSubmissionsRequest { needs_grading, page_size: 5, page_token: token, ..on(assignment) };
            let page = class.ask("tom", &request).unwrap();
            paged.extend(page.submissions);
            token = page.next_page_token;
            if token.is_empty() {
                break;
            }
        }
        assert_eq!(paged, all, "{assignment} {needs_grading}");
    }
}

#[test]
fn gradebook_hides_anonymous_scores() {
    let mut class = class();
    submit(&mut class, "ada");
    let book = |class: &Class| class.view_of("ines").gradebook().unwrap();
    let before = book(&class);
    let ada = number_of(&class, "ada");
    grade(&mut class, &ada, 9).unwrap();
    assert_eq!(book(&class), before);
    assert!(before.rows.iter().all(|row| row.cells[0] == v1::GradebookCell { hidden: true, ..Default::default() }));
    post(&mut class, &[]).unwrap();
    assert_eq!(book(&class).rows[0].cells[0].score, Some(9 * POINT));
}

/// If excusing a student changed the statistics, the difference would reveal their score.
#[test]
fn statistics_do_not_leak_score_of_excused_student() {
    let mut class = class();
    for (who, score) in [("ada", 9), ("bob", 5)] {
        submit(&mut class, who);
        let number = number_of(&class, who);
        grade(&mut class, &number, score).unwrap();
    }
    let request = v1::GetStatisticsRequest { ..on(SLUG) };
    let statistics = |class: &Class| class.ask("ines", &request).unwrap();
    let before = statistics(&class);
    assert_eq!(before.count, 2);
    class.set_override(SLUG, "ada", v1::OverrideSettings { excused: true, ..Default::default() });
    assert_eq!(statistics(&class), before);
    post(&mut class, &[]).unwrap();
    assert_eq!(statistics(&class).count, 1);
}

#[test]
fn student_is_named_in_audit_log_only_after_posting() {
    let mut class = class();
    submit(&mut class, "ada");
    submit(&mut class, "ada");
    class.by("ada").choose_attempt(SLUG, 1).unwrap();
    let audit_log = |class: &Class| class.view_of("ines").audit().unwrap();
    let entry = audit_log(&class).remove(0);
    let ada = class.world.query("tom", |view| {
        let assignment = lookup::assignment(view.store, class.course_id(), SLUG)?.unwrap();
        Ok(person(view, &assignment, UserId::new(&class.ada))?.username)
    });
    let ada = ada.unwrap();
    assert_eq!((entry.subject, entry.actor), (format!("cs101/blind {ada}"), None));
    grade(&mut class, &ada, 7).unwrap();
    post(&mut class, &[]).unwrap();
    let entry = audit_log(&class).into_iter().find(|entry| entry.action == "submission.choose").unwrap();
    assert_eq!(entry.subject, format!("cs101/blind {ada} (ada)"));
    assert_eq!(entry.actor.unwrap().username, "ada");
}

#[test]
fn audit_log_hides_who_chose_team_attempt() {
    let mut class = Class::new();
    class.team_up();
    create(&mut class, AssignmentSettings { team_set: "labs".into(), ..settings() }).unwrap();
    submit(&mut class, "ada");
    submit(&mut class, "ada");
    class.by("ada").choose_attempt(SLUG, 1).unwrap();
    let mut audit_log = class.view_of("ines").audit().unwrap();
    audit_log.retain(|entry| entry.action == "submission.choose");
    let actors: Vec<Option<PersonRef>> = audit_log.into_iter().map(|entry| entry.actor).collect();
    assert_eq!(actors, [None, None]);
}

/// Only instructors can change the anonymous grading setting. They can't turn it off to reveal names, or turn it on
/// once the names have been shown.
#[test]
fn changing_anonymous_grading_is_restricted() {
    let mut class = Class::new();
    let open = AssignmentSettings { anonymous_grading: false, ..settings() };
    for wrong in [
        AssignmentSettings { post_manually: false, ..settings() },
        AssignmentSettings { submission_types: vec![SubmissionType::OnPaper.into()], ..settings() },
    ] {
        assert_eq!(create(&mut class, wrong).unwrap_err(), "INVALID_ARGUMENT");
    }
    create(&mut class, open.clone()).unwrap();
    submit(&mut class, "bob");
    assert_eq!(update(&mut class, "tom", settings()).unwrap_err(), "WRONG_ROLE");
    update(&mut class, "ines", settings()).unwrap();
    let bob = number_of(&class, "bob");
    assert!(bob.starts_with(PREFIX), "existing submitters get a number too");
    assert_eq!(
        update(&mut class, "ines", open.clone()).unwrap_err(),
        "WRONG_STATE",
        "only posting grades may reveal names"
    );
    grade(&mut class, &bob, 7).unwrap();
    post(&mut class, &[]).unwrap();
    update(&mut class, "ines", open).unwrap();
    assert_eq!(update(&mut class, "ines", settings()).unwrap_err(), "WRONG_STATE", "the names were already revealed");
    class.by("ines").hide_grades(SLUG).unwrap();
    assert_eq!(
        update(&mut class, "ines", settings()).unwrap_err(),
        "WRONG_STATE",
        "hiding grades doesn't restore anonymity"
    );
}

#[test]
fn existing_submissions_are_numbered_in_batches() {
    let mut class = Class::new();
    let made = create(&mut class, AssignmentSettings { anonymous_grading: false, ..settings() }).unwrap();
    for number in 0..=BATCH {
        let user_id = class.add_student(&format!("s{number}"));
        class.submission(&made.assignment_id, &user_id, 1, false);
    }
    update(&mut class, "ines", settings()).unwrap();
    let numbered = |class: &Class| class.world.store.len(Table::AnonymousNumbers);
    assert_eq!(numbered(&class), BATCH, "one command numbers only one batch");
    class.advance(0);
    assert_eq!(numbered(&class), BATCH + 1);
}

/// Graders who were assigned while names were visible must be unassigned before anonymous grading is enabled. They can
/// be assigned again afterwards.
#[test]
fn cannot_enable_anonymity_while_graders_are_assigned() {
    let mut class = Class::new();
    create(&mut class, AssignmentSettings { anonymous_grading: false, ..settings() }).unwrap();
    let assign = |class: &mut Class, graders: &[&str]| {
        let request = v1::AssignGradersRequest {
            graders: graders.iter().map(ToString::to_string).collect(),
            anew: true,
            ..on(SLUG)
        };
        class.send("ines", request).unwrap();
    };
    assign(&mut class, &["tom"]);
    assert_eq!(update(&mut class, "ines", settings()).unwrap_err(), "WRONG_STATE");
    assign(&mut class, &[]);
    update(&mut class, "ines", settings()).unwrap();
    assign(&mut class, &["tom", "ines"]);
}

#[test]
fn redacts_student_names_from_file_names() {
    let mut class = class();
    let mut names = |name: &str, username: &str| {
        let mut user = v1::User { name: name.into(), username: username.into(), ..Default::default() };
        user.email = format!("{username}@example.org");
        let record = lectern_proto::internal::v1::UserRecord { user: Some(user), ..Default::default() };
        class.put(Table::Users, tables::Users.key(UserId::new("01K4000000000000000000000X")), &record);
        Names::of(&class.world.store, &AssignmentRecord::default(), UserId::new("01K4000000000000000000000X"), None)
            .unwrap()
    };
    let lovelace = names("Ada Lovelace", "alovelace");
    for (name, expected) in [
        ("lovelace_ada-hw1.pdf", "x_x-hw1.pdf"),
        ("src/AdaLovelace/main.py", "src/xx/main.py"),
        ("adalovelace.py", "xx.py"),
        ("lovelaceada.py", "xx.py"),
        ("alovelace@example.org.txt", "x.txt"),
        ("adapter.py", "adapter.py"),
        ("essay.md", "essay.md"),
    ] {
        assert_eq!(lovelace.redact(name), expected);
    }
    let li = names("Li Öztürk", "li2");
    assert_eq!(li.redact("list/li.ÖZTÜRK.py"), "list/x.x.py");
    let zoe = names("Zoë Brückenhof", "zoe.brueckenhof");
    for name in ["zoe", "Zoë", "Zoe\u{308}", "bruckenhof", "Brueckenhof", "BRÜCKENHOF"] {
        assert_eq!(zoe.redact(&format!("{name}_hw1.py")), "x_hw1.py", "{name}");
    }
    for (name, file, expected) in [
        ("王小明", "王小明作业一.docx", "x作业一.docx"),
        ("李娜", "Lab李娜作业.py", "Labx作业.py"),
        ("김민준", "문제김민준.pdf", "문제x.pdf"),
        ("ก้องภพ", "การบ้านก้องภพ.pdf", "การบ้านx.pdf"),
    ] {
        assert_eq!(names(name, "s1815").redact(file), expected);
    }
}

#[test]
fn redacts_former_teammates_from_file_names() {
    let mut class = Class::new();
    class.team_up();
    create(&mut class, AssignmentSettings { team_set: "labs".into(), ..settings() }).unwrap();
    class.submit_files("ada", SLUG, &[("ada_and_bob.txt", b"ours")]).unwrap();
    class.by("ines").set_team("labs", "Alpha", &["ada"]).unwrap();
    let rows = list_submissions(&class, "tom");
    assert_eq!(rows.len(), 2);
    for row in rows {
        let shown = get_submission(&class, "tom", &row.submitter.unwrap().username).unwrap();
        assert_eq!(shown.files[0].name, "x_and_x.txt");
    }
}
