use lectern_proto::POINT;
use lectern_proto::v1::AssignmentSettings;

use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use crate::requests::coursework::files;

fn settings() -> AssignmentSettings {
    AssignmentSettings {
        title: "Homework".into(),
        points_possible: 10 * POINT,
        submission_types: vec![SubmissionType::Text.into(), SubmissionType::Files.into()],
        published: true,
        post_manually: true,
        ..AssignmentSettings::default()
    }
}

fn create(class: &mut Class, who: &str, slug: &str, settings: AssignmentSettings) -> RunResult<v1::Assignment> {
    Ok(class.by(who).create_assignment(slug, settings)?.assignment.unwrap())
}

fn update(
    class: &mut Class,
    revision: u64,
    settings: AssignmentSettings,
    attachments_upload_id: Option<String>,
) -> RunResult<v1::Assignment> {
    let request = v1::UpdateAssignmentRequest {
        settings: Some(settings),
        attachments_upload_id,
        reason: "snow".into(),
        revision,
        ..on("hw1")
    };
    Ok(class.send("ines", request)?.assignment.unwrap())
}

#[test]
fn rejects_invalid_settings() {
    let mut class = Class::new();
    let bad: &[fn(&mut AssignmentSettings)] = &[
        |it| it.title = String::new(),
        |it| it.points_possible = -1,
        |it| (it.unlock_at_ms, it.due_at_ms) = (Some(2), Some(1)),
        |it| (it.due_at_ms, it.lock_at_ms) = (Some(2), Some(1)),
        |it| (it.unlock_at_ms, it.lock_at_ms) = (Some(2), Some(1)),
        |it| it.due_at_ms = Some(i64::MAX),
        |it| it.submission_types = vec![],
        |it| it.submission_types = vec![0],
        |it| it.submission_types = vec![99],
        |it| it.submission_types = vec![1, 1],
        |it| it.submission_types = vec![SubmissionType::Text.into(), SubmissionType::OnPaper.into()],
        |it| it.allowed_extensions = vec!["p/df".into()],
        |it| (it.submission_types, it.allowed_extensions) = (vec![1], vec!["pdf".into()]),
        |it| it.max_file_bytes = limits::FILE_BYTES + 1,
        |it| it.max_text_bytes = limits::TEXT_BYTES + 1,
    ];
    for (number, change) in bad.iter().enumerate() {
        let mut settings = settings();
        change(&mut settings);
        assert_eq!(create(&mut class, "ines", "hw1", settings).unwrap_err(), "INVALID_ARGUMENT", "number {number}");
    }
    let long = AssignmentSettings { description: "x".repeat(limits::BODY_BYTES + 1), ..settings() };
    assert_eq!(create(&mut class, "ines", "hw1", long).unwrap_err(), "TOO_LONG");
    assert_eq!(create(&mut class, "ines", "HW 1", settings()).unwrap_err(), "INVALID_ARGUMENT");
    let extensions = vec![".PDF".into(), "pdf".into(), "tar.gz".into()];
    let good = AssignmentSettings { allowed_extensions: extensions, ..settings() };
    let created = create(&mut class, "ines", "hw1", good).unwrap();
    assert_eq!(created.settings.unwrap().allowed_extensions, ["pdf", "tar.gz"]);
    assert_eq!(create(&mut class, "ines", "hw1", settings()).unwrap_err(), "DUPLICATE_NAME");
}

#[test]
fn students_only_see_published_assignments() {
    let mut class = Class::new();
    assert_eq!(create(&mut class, "ada", "hw1", settings()).unwrap_err(), "WRONG_ROLE");
    assert_eq!(create(&mut class, "eve", "hw1", settings()).unwrap_err(), "NOT_FOUND");
    create(&mut class, "tom", "hw1", AssignmentSettings { published: false, ..settings() }).unwrap();
    assert_eq!(class.world.events[0].audience, Audience::Staff);
    assert_eq!(class.view_of("ada").assignment("hw1").unwrap_err(), "NOT_FOUND");
    create(&mut class, "tom", "hw2", settings()).unwrap();
    let count = |who: &str| class.view_of(who).assignments().unwrap().len();
    assert_eq!((count("ada"), count("tom")), (1, 2));
    update(&mut class, 1, settings(), None).unwrap();
    assert_eq!(class.world.events.last().unwrap().audience, Audience::Course);
    assert_eq!(class.view_of("ada").assignment("hw1").unwrap().revision, 2);
}

#[test]
fn changes_to_dates_and_points_are_audited() {
    let mut class = Class::new();
    create(&mut class, "ines", "hw1", settings()).unwrap();
    let due_at_ms = Some(1_788_264_000_000);
    let changed = AssignmentSettings { due_at_ms, points_possible: 125_000, ..settings() };
    update(&mut class, 1, changed.clone(), None).unwrap();
    assert_eq!(update(&mut class, 1, settings(), None).unwrap_err(), "STALE_REVISION");
    update(&mut class, 2, AssignmentSettings { title: "Other".into(), ..changed }, None).unwrap();
    let entries: Vec<_> = class.world.audit_records().into_iter().map(|it| (it.action, it.before, it.after)).collect();
    let expected = [
        (
            "assignment.dates",
            "opens: none, due: none, closes: none",
            "opens: none, due: 2026-09-01T12:00:00Z, closes: none",
        ),
        ("assignment.points", "10", "12.5"),
    ];
    assert_eq!(entries, expected.map(|(action, before, after)| (action.into(), before.into(), after.into())));
    let first = class.world.audit_records().remove(0);
    assert_eq!((&*first.subject, &*first.reason), ("cs101/hw1", "snow"));
}

#[test]
fn assignment_with_work_cannot_be_deleted_or_unpublished() {
    let mut class = Class::new();
    create(&mut class, "ines", "hw1", settings()).unwrap();
    assert_eq!(class.delete_work("ada", "hw1").unwrap_err(), "WRONG_ROLE");
    class.delete_work("ines", "hw1").unwrap();
    assert_eq!(class.view_of("ines").assignment("hw1").unwrap_err(), "NOT_FOUND");
    assert_eq!(class.world.audit_records()[0].action, "assignment.delete");
    let locked = AssignmentSettings { lock_at_ms: Some(class.world.now_ms - 1), ..settings() };
    create(&mut class, "ines", "hw1", locked.clone()).expect("the slug is free again");
    assert!(class.submit("ada", "hw1", "offered late", "").unwrap().extension_request.is_some());
    assert_eq!(class.delete_work("ines", "hw1").unwrap_err(), "WRONG_STATE");
    let hidden = AssignmentSettings { published: false, ..locked };
    assert_eq!(update(&mut class, 1, hidden, None).unwrap_err(), "WRONG_STATE");
}

#[test]
fn attachments_are_visible_only_if_assignment_is_visible() {
    let mut class = Class::new();
    create(&mut class, "ines", "hw1", AssignmentSettings { published: false, ..settings() }).unwrap();
    let upload_id = class.upload("ines", &[("data.csv", b"1,2"), ("task.pdf", b"pdf")]);
    let hidden = AssignmentSettings { published: false, ..settings() };
    let attachments = update(&mut class, 1, hidden, Some(upload_id)).unwrap().attachments;
    assert_eq!(attachments.len(), 2);
    let read =
        |class: &Class, who: &str| class.world.query(who, |view| files::open_file(view, &attachments[0].file_id));
    assert_eq!(read(&class, "ada").unwrap_err(), "NOT_FOUND");
    assert!(read(&class, "tom").is_ok());
    let kept = update(&mut class, 2, settings(), None).unwrap().attachments;
    assert_eq!(kept.len(), 2, "attachments are kept if the update omits them");
    assert!(read(&class, "ada").is_ok());
    assert_eq!(read(&class, "eve").unwrap_err(), "NOT_FOUND");
    class.send("ada", v1::MarkStarterFetchedRequest { ..on("hw1") }).unwrap();
    assert_eq!(update(&mut class, 3, settings(), Some(String::new())).unwrap().attachments, []);
    assert!(read(&class, "ada").is_ok(), "she fetched it before it was removed");
    assert_eq!(read(&class, "bob").unwrap_err(), "NOT_FOUND");
    update(&mut class, 4, AssignmentSettings { published: false, ..settings() }, None).unwrap();
    assert_eq!(read(&class, "ada").unwrap_err(), "NOT_FOUND");
}

#[test]
fn students_see_status_and_staff_see_counts() {
    let mut class = Class::new();
    let due_at_ms = Some(class.world.now_ms + HOUR_MS);
    create(&mut class, "ines", "hw1", AssignmentSettings { due_at_ms, ..settings() }).unwrap();
    class.submit("ada", "hw1", "text", "").unwrap();
    class.submit("ada", "hw1", "again", "").unwrap();
    let submitted_at = class.world.now_ms;
    class.world.now_ms += HOUR_MS + 60_001;
    let ada = class.view_of("ada").assignment("hw1").unwrap();
    assert!(ada.counts.is_none());
    let mine = ada.mine.unwrap();
    assert_eq!((mine.attempts_used, mine.submitted_at_ms), (2, Some(submitted_at)));
    assert_eq!((mine.late, mine.missing, mine.due_at_ms), (false, false, due_at_ms));
    assert!(class.view_of("bob").assignment("hw1").unwrap().mine.unwrap().missing);
    let tom = class.view_of("tom").assignment("hw1").unwrap();
    assert!(tom.mine.is_none());
    let counts = tom.counts.unwrap();
    assert_eq!((counts.students, counts.submitted, counts.needs_grading), (2, 1, 1));
}

/// Returns a student's daily late deduction for `hw1` and their remaining late days.
fn lateness(class: &Class, who: &str) -> (Option<u32>, Option<u32>) {
    let mine = class.view_of(who).assignment("hw1").unwrap().mine.unwrap();
    (mine.late_policy.map(|late| late.deduct), mine.late_days_left)
}

#[test]
fn shows_late_deduction_and_remaining_days() {
    let mut class = Class::with_hw1();
    assert_eq!(lateness(&class, "ada"), (None, None), "the course deducts nothing");
    let late = v1::LatePolicy { deduct: 1_000, interval: v1::LateInterval::Day.into(), floor: 5_000 };
    class.set_policy(v1::GradingPolicy { late: Some(late), late_days: 3, ..v1::GradingPolicy::default() }).unwrap();
    assert_eq!(lateness(&class, "ada"), (Some(1_000), Some(3)));
    class.world.now_ms += 3 * HOUR_MS;
    class.submit("ada", "hw1", "two hours late", "").unwrap();
    assert_eq!(lateness(&class, "ada"), (Some(1_000), Some(2)), "ada has spent one late day");
    assert_eq!(lateness(&class, "bob"), (Some(1_000), Some(3)), "bob has spent no late days");
    let grades = class.view_of("ada").my_grades().unwrap();
    assert_eq!(grades.late_days_left, Some(2), "the grade list shows the same late days");
    class.set_override("hw1", "bob", v1::OverrideSettings { excused: true, ..v1::OverrideSettings::default() });
    assert_eq!(lateness(&class, "bob"), (None, None), "excused work has no late penalty");
}

/// Creates `hw1`, which opens in an hour and has one attachment. Returns the attachment's file id.
fn create_unopened_assignment(class: &mut Class) -> String {
    let upload = class.upload("ines", &[("questions.pdf", b"Question 1")]);
    let request = v1::CreateAssignmentRequest {
        slug: "hw1".into(),
        settings: Some(AssignmentSettings {
            description: "Prove it.".into(),
            unlock_at_ms: Some(class.world.now_ms + HOUR_MS),
            due_at_ms: Some(class.world.now_ms + 2 * HOUR_MS),
            ..settings()
        }),
        attachments_upload_id: upload,
        ..cs101()
    };
    class.send("ines", request).unwrap().assignment.unwrap().attachments[0].file_id.clone()
}

/// Returns whether user `who` can read the assignment's content in each of three ways: getting the assignment, listing
/// assignments, and downloading the attachment.
fn can_read_content(class: &Class, who: &str, file_id: &str) -> [bool; 3] {
    let has_content = |assignment: v1::Assignment| {
        let settings = assignment.settings.unwrap();
        assert_eq!(
            (&*settings.title, settings.points_possible),
            ("Homework", 10 * POINT),
            "title and points stay visible"
        );
        assert!(settings.due_at_ms.is_some() && settings.unlock_at_ms.is_some());
        let has_description = settings.description == "Prove it.";
        assert_eq!(
            (has_description, has_description),
            (!assignment.attachments.is_empty(), !assignment.content_hidden)
        );
        has_description
    };
    let listed = class.view_of(who).assignments().unwrap().remove(0);
    let downloads = class.world.query(who, |view| files::open_file(view, file_id));
    if let Err(refused) = &downloads {
        assert_eq!(refused, "NOT_FOUND");
    }
    [has_content(class.view_of(who).assignment("hw1").unwrap()), has_content(listed), downloads.is_ok()]
}

#[test]
fn content_is_hidden_until_assignment_opens() {
    let mut class = Class::new();
    let file_id = create_unopened_assignment(&mut class);
    for student in ["ada", "bob"] {
        assert_eq!(can_read_content(&class, student, &file_id), [false; 3], "{student}");
    }
    for staff in ["tom", "ines", "root"] {
        assert_eq!(can_read_content(&class, staff, &file_id), [true; 3], "{staff}");
    }
    let home = class.view_of("ada").home().unwrap();
    assert_eq!((&*home.due[0].title, home.due[0].unlock_at_ms), ("Homework", Some(class.world.now_ms + HOUR_MS)));
    class.world.now_ms += HOUR_MS;
    assert_eq!(can_read_content(&class, "ada", &file_id), [true; 3]);
}

#[test]
fn postponing_open_date_hides_content_again() {
    let mut class = Class::new();
    let file_id = create_unopened_assignment(&mut class);
    class.world.now_ms += HOUR_MS;
    assert_eq!(can_read_content(&class, "ada", &file_id), [true; 3]);
    let again = class.view_of("ines").assignment("hw1").unwrap();
    let settings = AssignmentSettings { unlock_at_ms: Some(class.world.now_ms + 1), ..again.settings.clone().unwrap() };
    update(&mut class, again.revision, settings, None).unwrap();
    assert_eq!(can_read_content(&class, "ada", &file_id), [false; 3]);
}

#[test]
fn notifies_watchers_when_assignment_opens() {
    let mut class = Class::new();
    create_unopened_assignment(&mut class);
    let id = class.view_of("ines").assignment("hw1").unwrap().assignment_id;
    let opened = |class: &Class| {
        let events = class.world.events.iter().filter(|event| event.kind == EventKind::Assignment);
        events.map(|event| (event.id.clone(), event.audience.clone())).collect::<Vec<_>>()
    };
    class.world.now_ms += HOUR_MS - 1;
    class.send("", lectern_proto::internal::v1::Advance::default()).unwrap();
    assert_eq!(opened(&class), []);
    class.world.now_ms += 1;
    class.send("", lectern_proto::internal::v1::Advance::default()).unwrap();
    assert_eq!(opened(&class), [(id, Audience::Course)]);
}

/// After the due date, an assignment is over for a student who has submitted or can no longer submit.
#[test]
fn assignment_is_over_after_due_date() {
    let mut class = Class::new();
    let now_ms = class.world.now_ms;
    let lock_at_ms = now_ms + 5 * HOUR_MS;
    class.assignment("hw1", 10, |it| it.lock_at_ms = Some(lock_at_ms));
    class.assignment("paper", 10, |it| it.submission_types = vec![SubmissionType::OnPaper.into()]);
    let is_over =
        |class: &Class| ["ada", "bob"].map(|who| class.view_of(who).assignment("hw1").unwrap().mine.unwrap().over);
    class.submit("ada", "hw1", "in time", "").unwrap();
    let in_time_until_ms = now_ms + HOUR_MS + i64::from(limits::GRACE_SECONDS) * 1000;
    class.world.now_ms = in_time_until_ms;
    assert_eq!(is_over(&class), [false, false], "within the grace period");
    class.world.now_ms = in_time_until_ms + 1;
    assert_eq!(is_over(&class), [true, false], "bob can still submit late");
    let paper = class.view_of("bob").assignment("paper").unwrap();
    assert!(paper.mine.unwrap().over, "an on-paper assignment is over once due");
    class.world.now_ms = lock_at_ms + 1;
    assert_eq!(is_over(&class), [true, true], "the assignment is locked");

    class.world.now_ms = in_time_until_ms + 1;
    class.submit("bob", "hw1", "late", "").unwrap();
    assert_eq!(is_over(&class), [true, true]);
    class.extend("hw1", "ada", now_ms + 3 * HOUR_MS);
    assert_eq!(is_over(&class), [false, true], "ada has an extension");
}

#[test]
fn assignment_without_due_date_ends_on_close() {
    let mut class = Class::new();
    let lock_at_ms = class.world.now_ms + HOUR_MS;
    class.assignment("hw1", 10, |it| (it.due_at_ms, it.lock_at_ms) = (None, Some(lock_at_ms)));
    let is_over = |class: &Class| class.view_of("ada").assignment("hw1").unwrap().mine.unwrap().over;
    class.world.now_ms = lock_at_ms;
    assert!(!is_over(&class), "submissions are still accepted");
    class.world.now_ms += 1;
    assert!(is_over(&class));
}

#[test]
fn counts_leave_out_former_students() {
    let mut class = Class::new();
    create(&mut class, "ines", "hw1", settings()).unwrap();
    class.submit("ada", "hw1", "text", "").unwrap();
    class.submit("bob", "hw1", "text", "").unwrap();
    class.change_grades("hw1", v1::change_grades_request::What::Csv(b"student,score\nada,5\n".to_vec()));
    for (state, expected) in [(v1::EnrollmentState::Inactive, (1, 1, 0)), (v1::EnrollmentState::Active, (2, 2, 1))] {
        class.by("ines").set_enrollment_state("ada", state).unwrap();
        let counts = class.view_of("ines").assignment("hw1").unwrap().counts.unwrap();
        assert_eq!((counts.students, counts.submitted, counts.graded), expected);
    }
}
