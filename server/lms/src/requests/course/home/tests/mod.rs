mod growth;
mod posts;

use lectern_proto::internal::v1::ExtensionRequestRecord;
use lectern_proto::{
    POINT,
    v1::{CourseState, EnrollmentType, ExtensionState, ThreadVisibility},
};

use crate::fixture::{Class, HOUR_MS, cs101};

use super::*;

fn home(class: &Class, who: &str) -> v1::GetHomeResponse {
    class.view_of(who).home().unwrap()
}

fn due(class: &Class, who: &str) -> Vec<(String, bool, bool)> {
    home(class, who).due.into_iter().map(|item| (item.assignment_slug, item.submitted, item.missing)).collect()
}

fn set_grade(class: &mut Class, assignment: &str, user: &str, post: bool) {
    class.by("tom").grade(assignment, user, 7).unwrap();
    if post {
        class.by("ines").post_grades(assignment).unwrap();
    }
}

/// The list also includes missing work that can still be submitted.
#[test]
fn due_work_is_sorted_soonest_first() {
    let mut class = Class::new();
    let now_ms = class.world.now_ms;
    let at = |hours: i64| Some(now_ms + hours * HOUR_MS);
    class.assignment("undated", 5, |settings| settings.due_at_ms = None);
    class.assignment("closing", 5, |settings| (settings.due_at_ms, settings.lock_at_ms) = (None, at(3)));
    class.assignment("later", 5, |settings| (settings.due_at_ms, settings.unlock_at_ms) = (at(48), at(24)));
    class.assignment("soon", 5, |_| {});
    class.assignment("missed", 5, |settings| settings.due_at_ms = at(-2));
    class.assignment("locked", 5, |settings| (settings.due_at_ms, settings.lock_at_ms) = (at(-2), at(-1)));
    class.assignment("unpublished", 5, |settings| settings.published = false);
    class.assignment("done", 5, |settings| settings.due_at_ms = at(-3));
    class.submission("done", "ada", 1, false);
    class.submission("soon", "ada", 1, false);
    let expected = [
        ("missed", false, true),
        ("soon", true, false),
        ("closing", false, false),
        ("later", false, false),
        ("undated", false, false),
    ];
    assert_eq!(due(&class, "ada"), expected.map(|(slug, submitted, missing)| (slug.to_owned(), submitted, missing)));
    assert_eq!(due(&class, "tom"), [], "staff have no work due");
    class.set_course_state(CourseState::Completed);
    assert_eq!(due(&class, "ada"), [], "nothing is due any more");
}

#[test]
fn excused_work_is_not_due() {
    let mut class = Class::new();
    class.assignment("hw1", 5, |_| {});
    class.assignment("hw2", 5, |_| {});
    class.set_override("hw1", "ada", v1::OverrideSettings { excused: true, ..v1::OverrideSettings::default() });
    assert_eq!(due(&class, "ada"), [("hw2".to_owned(), false, false)]);
    assert_eq!(due(&class, "bob").len(), 2);
}

#[test]
fn quiz_in_progress_stays_listed_after_closing() {
    let mut class = Class::new();
    let closed = Some(class.world.now_ms - 1);
    let quiz = class.assignment("q1", 5, |settings| {
        settings.submission_types = vec![v1::SubmissionType::Quiz.into()];
        (settings.due_at_ms, settings.lock_at_ms) = (closed, closed);
    });
    let key = (AssignmentId::new(&quiz), UserId::new(&class.ada));
    class.put_raw(Table::OpenQuizAttempts, tables::OpenQuizAttempts.key(key), 1_u32.to_be_bytes().into());
    assert_eq!(due(&class, "ada"), [("q1".to_owned(), false, false)]);
    assert!(home(&class, "ada").due[0].under_way, "the attempt is in progress");
    assert_eq!(due(&class, "bob"), []);
}

#[test]
fn due_items_and_grades_are_capped() {
    let mut class = Class::new();
    for number in 0..25 {
        class.assignment(&format!("hw{number}"), 10, |_| {});
    }
    for number in 0..12 {
        class.world.now_ms += 1;
        set_grade(&mut class, &format!("hw{number}"), "ada", true);
    }
    let home = home(&class, "ada");
    assert_eq!(home.due.len(), 20);
    let latest: Vec<_> = home.grades.iter().map(|grade| &*grade.assignment_slug).collect();
    assert_eq!(latest[..3], ["hw11", "hw10", "hw9"]);
    assert_eq!((home.grades.len(), home.grades[0].score), (10, 7 * POINT));
    let course = &home.courses[0];
    assert_eq!((course.current_score, course.current_possible), (12 * 7 * POINT, 12 * 10 * POINT));
}

#[test]
fn old_announcement_stays_among_unread_items() {
    let item = |at_ms: i64| v1::UnreadItem {
        at_ms,
        announcement_id: if at_ms == 0 { "lab".into() } else { String::new() },
        ..v1::UnreadItem::default()
    };
    let mut unread: Vec<_> = (0..30).map(item).collect();
    keep_newest(&mut unread);
    assert_eq!(unread, (11..30).rev().chain([0]).map(item).collect::<Vec<_>>());
}

#[test]
fn home_omits_unposted_grades() {
    let mut class = Class::with_hw1();
    set_grade(&mut class, "hw1", "ada", false);
    assert_eq!(home(&class, "ada").grades, []);
    assert_eq!(home(&class, "ada").courses[0].current_possible, 0);
    assert_eq!(home(&class, "ada").due[0].score, None, "the due list hides the unposted score");
    class.by("ines").post_grades("hw1").unwrap();
    assert_eq!(home(&class, "ada").due[0].score, Some(7 * POINT), "the due list shows the posted score");
    assert_eq!(home(&class, "bob").due[0].score, None);
    assert_eq!(home(&class, "ada").grades.len(), 1);
    assert_eq!(home(&class, "bob").grades, []);
}

#[test]
fn pending_work_and_unread_items_are_counted() {
    let mut class = Class::with_hw1();
    class.submission("hw1", "ada", 1, false);
    class.submission("hw1", "bob", 1, false);
    for state in [ExtensionState::Pending, ExtensionState::Pending, ExtensionState::Declined] {
        let id = class.world.id();
        let request = ExtensionRequestRecord { state: state.into(), ..ExtensionRequestRecord::default() };
        let key = tables::ExtensionRequests.key((class.course_id(), &id));
        class.put(Table::ExtensionRequests, key.clone(), &request);
        if state == ExtensionState::Pending {
            class.put(Table::PendingExtensionRequests, key, &request);
        }
    }
    class.send("ines", v1::CreateAnnouncementRequest { title: "Welcome".into(), ..cs101() }).unwrap();
    class.by("ada").create_thread("Why?", "I wonder.", ThreadVisibility::Private).unwrap();

    let tom = home(&class, "tom").courses.remove(0);
    let waiting = (tom.needs_grading, tom.open_threads, tom.pending_extension_requests);
    assert_eq!(waiting, (2, 1, 2));
    assert_eq!((tom.unread_messages, tom.unread_announcements), (1, 1));
    assert_eq!(tom.my_type, u32::try_from(i32::from(EnrollmentType::Ta)).unwrap());
    let unread = |who: &str| home(&class, who).unread.into_iter().map(|item| item.title).collect::<Vec<_>>();
    assert_eq!(unread("tom"), ["Welcome", "Why?"]);
    assert_eq!(unread("bob"), ["Welcome"]);
    assert_eq!(home(&class, "bob").user.unwrap().username, "bob");
    let bob = home(&class, "bob").courses.remove(0);
    assert_eq!((&bob.course_id, bob.state), (&class.course_id, CourseState::Available.into()));
    assert_eq!((bob.unread_messages, bob.unread_announcements), (0, 1), "private threads are not even counted");
    assert_eq!((bob.needs_grading, bob.open_threads, bob.pending_extension_requests), (0, 0, 0));
}

#[test]
fn unpublished_course_is_hidden_from_students() {
    let mut class = Class::new();
    class.set_course_state(CourseState::Unpublished);
    assert_eq!(home(&class, "ada").courses, []);
    assert_eq!(home(&class, "tom").courses.len(), 1);
    assert_eq!(home(&class, "root").courses, []);
}

#[test]
fn marking_as_read_requires_exactly_one_existing_item() {
    let mut class = Class::new();
    let id = class.world.id();
    let mut mark = |thread_number, announcement_id: &str| {
        let request = v1::MarkReadRequest { thread_number, announcement_id: announcement_id.into(), ..cs101() };
        class.send("ada", request).unwrap_err()
    };
    assert_eq!(mark(0, ""), "INVALID_ARGUMENT");
    assert_eq!(mark(1, &id), "INVALID_ARGUMENT");
    assert_eq!(mark(0, &id), "NOT_FOUND");
    assert_eq!(mark(0, "nonsense"), "NOT_FOUND");
    assert_eq!(mark(7, ""), "NOT_FOUND");
}
