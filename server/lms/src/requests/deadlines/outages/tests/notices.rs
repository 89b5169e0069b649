//! Who is told about an outage, and what they see.

use lectern_proto::v1::{MissedDateKind, Notification, NotificationKind};

use super::*;
use crate::fixture::MINUTE_MS;

/// Returns the notifications behind the caller's "Needs you".
pub(super) fn needs(class: &Class, who: &str) -> Vec<Notification> {
    class.view_of(who).home().unwrap().courses.remove(0).outages
}

fn moved_dates(class: &Class, who: &str) -> Vec<(String, Option<i64>, bool)> {
    let mut unread = class.view_of(who).unread_notifications().unwrap();
    unread.retain(|it| it.kind() == NotificationKind::Dates);
    unread.into_iter().map(|it| (it.assignment_slug, it.due_at_ms, it.moved_by_outage)).collect()
}

fn missed(class: &Class, extension: Option<OutageExtension>) -> Vec<(String, MissedDateKind)> {
    let missed = plan(class, "ines", extension).unwrap().missed;
    missed.iter().map(|it| (it.student.clone().unwrap_or_default().username, it.kind())).collect()
}

#[test]
fn instructor_is_told_until_dates_are_extended() {
    let (mut class, noon) = class();
    let [notice] = &needs(&class, "ines")[..] else { panic!("one outage touched the course") };
    assert_eq!(notice.outage.unwrap().started_at_ms, noon);
    // hw2 was due an hour after an outage of two hours.
    assert_eq!((&*notice.title, &*notice.assignment_slug, notice.count), ("Outage: Title of hw1", "hw1", 2));
    assert_eq!(class.view_of("ines").unread_notifications().unwrap(), std::slice::from_ref(notice));
    assert_eq!(needs(&class, "tom"), [], "a TA can't extend dates");

    // hw2 is then still within the outage's length after it.
    let asked = extension(noon, 24, 1).map(|it| OutageExtension { extra_seconds: 60, ..it });
    extend(&mut class, "ines", asked, "").unwrap();
    assert_eq!(class.view_of("ines").notifications().unwrap(), []);
}

#[test]
fn dismissal_outlasts_later_elections() {
    let (mut class, noon) = class();
    let notification_ids = vec![needs(&class, "ines").remove(0).id];
    class.send("ines", v1::MarkReadRequest { notification_ids, ..cs101() }).unwrap();

    fail(&mut class, noon + 2 * HOUR_MS + 1_000, 1);
    fail(&mut class, noon + 30 * HOUR_MS, 1);
    assert_eq!(needs(&class, "ines"), []);
}

#[test]
fn election_notifies_only_if_it_moved_a_date() {
    let mut class = Class::new();
    let due_ms = class.world.now_ms + HOUR_MS;
    class.assignment("hw1", 10, |_| {});

    fail(&mut class, due_ms - 3_000, 2);
    assert_eq!((needs(&class, "ines"), moved_dates(&class, "ada")), (vec![], vec![]));

    fail(&mut class, due_ms - 500, 1);
    assert_eq!(needs(&class, "ines").len(), 1);
    assert_eq!(moved_dates(&class, "ada"), [("hw1".into(), Some(due_ms + 500 + MINUTE_MS), true)]);
}

#[test]
fn only_students_whose_date_moved_are_told() {
    let mut class = Class::new();
    let noon = class.world.now_ms;
    class.assignment("hw1", 10, |it| it.due_at_ms = Some(noon + 48 * HOUR_MS));
    class.extend("hw1", "ada", noon + 72 * HOUR_MS);

    fail(&mut class, noon + 72 * HOUR_MS - 1_000, 2);
    assert!(matches!(moved_dates(&class, "ada")[..], [(_, _, true)]));
    assert_eq!(moved_dates(&class, "bob"), []);
    assert_eq!(class.view_of("ines").assignment("hw1").unwrap().after_outage, None);
    assert_eq!(missed(&class, extension(noon + 72 * HOUR_MS - 1_000, 0, 1)).len(), 1, "bob's date wasn't touched");
}

#[test]
fn extension_replaces_the_students_notice() {
    let (mut class, noon) = class();
    assert_eq!(moved_dates(&class, "ada"), [("hw1".into(), Some(noon + 121 * MINUTE_MS), true)]);
    assert_eq!(class.view_of("ada").home().unwrap().courses[0].unread_notifications, 1);

    extend(&mut class, "ines", extension(noon, 0, 1), "").unwrap();
    assert_eq!(moved_dates(&class, "ada"), [("hw1".into(), Some(noon + 181 * MINUTE_MS), false)]);
}

#[test]
fn backdated_assignment_notifies_nobody() {
    let mut class = Class::new();
    let noon = class.world.now_ms;
    fail(&mut class, noon, 7_200);
    class.assignment("hw1", 10, |it| it.due_at_ms = Some(noon + HOUR_MS));

    assert_eq!((needs(&class, "ines"), moved_dates(&class, "ada")), (vec![], vec![]));
}

#[test]
fn staff_see_the_date_that_applies() {
    let (class, noon) = class();
    let seen = class.view_of("tom").assignment("hw1").unwrap();

    assert_eq!(seen.settings.unwrap().due_at_ms, Some(noon + HOUR_MS));
    let due_at_ms = class.view_of("ada").assignment("hw1").unwrap().mine.unwrap().due_at_ms;
    assert_eq!(seen.after_outage, Some(v1::DatesAfterOutage { due_at_ms, lock_at_ms: None }));
    assert_eq!(class.view_of("tom").assignment("hw2").unwrap().after_outage, None);
}

#[test]
fn plan_lists_who_missed_the_date() {
    let mut class = Class::new();
    let noon = class.world.now_ms;
    class.assignment("hw1", 10, |it| it.lock_at_ms = Some(noon + 3 * HOUR_MS));
    for student in ["carl", "dora", "emil", "finn"] {
        class.add_student(student);
    }
    fail(&mut class, noon, 7_200);
    class.add_student("latecomer");
    class.set_override("hw1", "finn", OverrideSettings { excused: true, ..OverrideSettings::default() });
    for (minutes, student) in [(120, "ada"), (130, "bob"), (170, "carl"), (190, "dora")] {
        class.world.now_ms = noon + minutes * MINUTE_MS;
        class.by(student).submit("hw1", "work").unwrap();
    }

    let half_hour = extension(noon, 0, 1).map(|it| OutageExtension { extra_seconds: HOUR / 2, ..it });
    let expected = [
        ("bob".to_owned(), MissedDateKind::LateUntilExtended),
        ("carl".to_owned(), MissedDateKind::StillLate),
        ("dora".to_owned(), MissedDateKind::LateWorkRequest),
        ("emil".to_owned(), MissedDateKind::NotSubmitted),
    ];
    assert_eq!(missed(&class, half_hour), expected);
}

#[test]
fn plan_hides_names_during_anonymous_grading() {
    let (mut class, noon) = class();
    class.by("ines").update_assignment("hw1", |it| it.anonymous_grading = true).unwrap();
    class.world.now_ms = noon + 130 * MINUTE_MS;
    class.by("bob").submit("hw1", "work").unwrap();

    let missed = plan(&class, "ines", extension(noon, 0, 1)).unwrap().missed;
    assert_eq!(missed.len(), 2);
    assert!(missed.iter().all(|it| it.student.is_none() && it.submitted_at_ms.is_none()));
}
