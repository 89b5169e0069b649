use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on, sample};

fn at(ms: i64) -> OverriddenDate {
    OverriddenDate { at_ms: Some(ms) }
}

fn request(user: &str, section: &str, base_revision: u64, settings: OverrideSettings) -> v1::SetOverrideRequest {
    v1::SetOverrideRequest {
        user: user.into(),
        section: section.into(),
        settings: Some(settings),
        base_revision,
        reason: "illness".into(),
        ..on("hw1")
    }
}

fn set(class: &mut Class, who: &str, request: v1::SetOverrideRequest) -> RunResult<v1::Override> {
    class.send(who, request).map(|done| done.r#override.unwrap())
}

fn excuse(class: &mut Class, revision: u64, excused: bool) -> v1::Override {
    let settings = OverrideSettings { excused, ..OverrideSettings::default() };
    set(class, "ines", request("ada", "", revision, settings)).unwrap()
}

/// Returns course `cs101` with assignment `hw1`, which is due in an hour. All students are in the section `Monday`.
fn class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |settings| settings.allowed_attempts = 1);
    let course = class.world.store.get(tables::Courses, class.course_id()).unwrap().unwrap();
    let section = SectionRecord {
        section_id: course.default_section_id.clone(),
        course_id: course.course_id.clone(),
        name: "Monday".into(),
        ..SectionRecord::default()
    };
    class.put(Table::Sections, tables::Sections.key((course.id(), &course.default_section_id)), &section);
    class
}

fn state(class: &Class, who: &str) -> v1::MySubmissionState {
    class.view_of(who).assignment("hw1").unwrap().mine.unwrap()
}

fn cell(class: &Class, row: usize) -> v1::GradebookCell {
    class.view_of("tom").gradebook().unwrap().rows[row].cells[0]
}

#[test]
fn override_for_student_wins_over_override_for_section_per_date() {
    let mut class = class();
    let now_ms = class.world.now_ms;
    let later = sample::due_at(now_ms + 5 * HOUR_MS);
    set(&mut class, "ines", request("", "Monday", 0, later)).unwrap();
    let own = OverrideSettings {
        lock: Some(at(now_ms + 9 * HOUR_MS)),
        unlock: Some(at(now_ms - HOUR_MS)),
        extra_attempts: 2,
        ..OverrideSettings::default()
    };
    set(&mut class, "ines", request("ada", "", 0, own)).unwrap();
    let (ada, bob) = (state(&class, "ada"), state(&class, "bob"));
    assert_eq!((ada.due_at_ms, ada.lock_at_ms), (Some(now_ms + 5 * HOUR_MS), Some(now_ms + 9 * HOUR_MS)));
    assert_eq!((bob.due_at_ms, bob.lock_at_ms), (Some(now_ms + 5 * HOUR_MS), None));
    assert_eq!((ada.allowed_attempts, bob.allowed_attempts), (3, 1));
    let earlier = OverrideSettings { due: Some(at(now_ms + 2 * HOUR_MS)), ..own };
    set(&mut class, "ines", request("ada", "", 1, earlier)).unwrap();
    assert_eq!(state(&class, "ada").due_at_ms, Some(now_ms + 2 * HOUR_MS));
    let never = OverrideSettings { due: Some(OverriddenDate { at_ms: None }), ..OverrideSettings::default() };
    set(&mut class, "ines", request("ada", "", 2, never)).unwrap();
    assert_eq!(state(&class, "ada").due_at_ms, None, "no due date at all");
}

#[test]
fn missing_status_uses_overridden_due_date() {
    let mut class = class();
    let later = sample::due_at(class.world.now_ms + 5 * HOUR_MS);
    set(&mut class, "ines", request("ada", "", 0, later)).unwrap();
    class.world.now_ms += 2 * HOUR_MS;
    assert_eq!([cell(&class, 0).missing, cell(&class, 1).missing], [false, true], "ada has an extension");
    assert_eq!([state(&class, "ada").missing, state(&class, "bob").missing], [false, true]);
    class.world.now_ms += 5 * HOUR_MS;
    assert!(cell(&class, 0).missing && state(&class, "ada").missing);
    set(&mut class, "ines", request("", "Monday", 0, later)).unwrap();
    set(&mut class, "ines", request("ada", "", 1, OverrideSettings::default())).unwrap();
    assert!(cell(&class, 1).missing, "the section's date has passed as well");
}

#[test]
fn excused_work_is_not_missing_or_counted() {
    let mut class = class();
    class.world.now_ms += 2 * HOUR_MS;
    assert!(cell(&class, 0).missing);
    let revision = excuse(&mut class, 0, true).revision;
    let excused_cell = cell(&class, 0);
    assert!(excused_cell.excused && !excused_cell.missing);
    assert!(state(&class, "ada").excused && !state(&class, "ada").missing);
    let book = class.view_of("tom").gradebook().unwrap();
    let finals: Vec<Option<i64>> = book.rows.iter().map(|row| row.total.as_ref().unwrap().r#final).collect();
    assert_eq!(finals, [None, Some(0)], "nothing counts for ada");
    excuse(&mut class, revision, false);
    assert!(cell(&class, 0).missing && !cell(&class, 0).excused);
}

#[test]
fn old_revision_is_rejected_after_override_is_recreated() {
    let mut class = class();
    let old_revision = excuse(&mut class, 0, true).revision;
    excuse(&mut class, old_revision, false);
    assert!(excuse(&mut class, 0, true).revision > old_revision + 1);
    let stale = request("ada", "", old_revision, OverrideSettings { extra_attempts: 1, ..OverrideSettings::default() });
    assert_eq!(set(&mut class, "ines", stale).unwrap_err(), "STALE_REVISION");
}

/// Only instructors may set overrides. A request with a stale revision can't overwrite an existing override.
#[test]
fn set_override_is_validated_and_audited() {
    let mut class = class();
    let settings = OverrideSettings { extra_attempts: 1, ..OverrideSettings::default() };
    for (who, refused) in [("tom", "WRONG_ROLE"), ("ada", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        assert_eq!(set(&mut class, who, request("ada", "", 0, settings)).unwrap_err(), refused);
    }
    set(&mut class, "ines", request("ada", "", 0, settings)).unwrap();
    assert_eq!(set(&mut class, "ines", request("ada", "", 0, settings)).unwrap_err(), "STALE_REVISION");
    assert_eq!(set(&mut class, "ines", request("tom", "", 0, settings)).unwrap_err(), "NOT_FOUND", "no student");
    assert_eq!(set(&mut class, "ines", request("", "Friday", 0, settings)).unwrap_err(), "NOT_FOUND");
    assert_eq!(set(&mut class, "ines", request("ada", "Monday", 0, settings)).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(set(&mut class, "ines", request("", "", 0, settings)).unwrap_err(), "INVALID_ARGUMENT");
    let entry = class.ask("ines", &v1::ListAuditRequest { ..cs101() }).unwrap().entries.remove(0);
    let fields = [entry.subject.as_str(), entry.before.as_str(), entry.after.as_str(), entry.reason.as_str()];
    assert_eq!(fields, ["cs101/hw1 ada", "none", "1 more attempt", "illness"]);
    let request = v1::ListOverridesRequest { ..on("hw1") };
    assert_eq!(class.ask("tom", &request).unwrap().overrides.len(), 1);
    assert_eq!(class.ask("ada", &request).unwrap_err(), "WRONG_ROLE");
}

/// An override's dates must be in a valid order when combined with the dates inherited from the assignment.
#[test]
fn rejects_invalid_override_dates() {
    let mut class = class();
    let settings = OverrideSettings { lock: Some(at(class.world.now_ms)), ..OverrideSettings::default() };
    assert_eq!(set(&mut class, "ines", request("ada", "", 0, settings)).unwrap_err(), "INVALID_ARGUMENT");
    let settings = sample::due_at(-1);
    assert_eq!(set(&mut class, "ines", request("ada", "", 0, settings)).unwrap_err(), "INVALID_ARGUMENT");
}

#[test]
fn submission_within_extension_is_not_late() {
    let mut class = class();
    let later = sample::due_at(class.world.now_ms + 5 * HOUR_MS);
    set(&mut class, "ines", request("ada", "", 0, later)).unwrap();
    class.world.now_ms += 2 * HOUR_MS;
    for (who, late) in [("ada", false), ("bob", true)] {
        let done = class.by(who).submit("hw1", "my work").unwrap();
        assert_eq!(done.submission.unwrap().late, late, "{who}");
    }
    let again = class.by("ada").submit("hw1", "my work");
    assert_eq!(again.unwrap_err(), "NO_ATTEMPTS_LEFT");
    let more = OverrideSettings { extra_attempts: 1, ..later };
    set(&mut class, "ines", request("ada", "", 1, more)).unwrap();
    class.by("ada").submit("hw1", "my work").unwrap();
}

#[test]
fn latest_section_due_date_wins() {
    let mut class = class();
    let now_ms = class.world.now_ms;
    let both = v1::UpdateEnrollmentRequest {
        user: "ada".into(),
        section: Some("Lecture".into()),
        more_sections: vec!["Lab A".into(), "Lab B".into()],
        ..cs101()
    };
    class.send("ines", both).unwrap();
    assert_eq!(state(&class, "ada").due_at_ms, Some(now_ms + HOUR_MS));
    for (section, hours) in [("Lab A", 4), ("Lab B", 3)] {
        let due = sample::due_at(now_ms + hours * HOUR_MS);
        set(&mut class, "ines", request("", section, 0, due)).unwrap();
    }
    assert_eq!(state(&class, "ada").due_at_ms, Some(now_ms + 4 * HOUR_MS));
    let own = sample::due_at(now_ms + 2 * HOUR_MS);
    set(&mut class, "ines", request("ada", "", 0, own)).unwrap();
    assert_eq!(state(&class, "ada").due_at_ms, Some(now_ms + 2 * HOUR_MS), "her own date beats both sections' dates");
}
