use lectern_proto::POINT;
use lectern_proto::v1::MarkReadRequest;

use crate::fixture::{Class, HOUR_MS, cs101, on, sample};

use super::*;

fn listed(class: &Class, who: &str, unread_only: bool) -> Vec<Notification> {
    class.ask(who, &v1::ListNotificationsRequest { unread_only, ..Default::default() }).unwrap().notifications
}

/// Returns the kind and title of each of a user's unread notifications, newest first.
fn list_unread(class: &Class, who: &str) -> Vec<(NotificationKind, String)> {
    listed(class, who, true).into_iter().map(|it| (it.kind(), it.title)).collect()
}

fn everything() -> MarkReadRequest {
    MarkReadRequest { everything: true, ..Default::default() }
}

fn grade(class: &mut Class, score: i64, revision: u64) {
    let request =
        v1::SetGradeRequest { user: "ada".into(), score: score * POINT, base_revision: revision, ..on("hw1") };
    class.send("tom", request).unwrap();
}

fn update(class: &mut Class, change: impl FnOnce(&mut v1::AssignmentSettings)) {
    class.by("ines").update_assignment("hw1", change).unwrap();
}

#[test]
fn notifies_when_grade_is_posted_or_changed() {
    let mut class = Class::with_hw1();
    let grade_notification = [(NotificationKind::Grade, "Title of hw1".to_owned())];
    grade(&mut class, 7, 0);
    assert_eq!(list_unread(&class, "ada"), [], "a hidden grade causes no notification");
    class.world.now_ms += 1;
    class.by("ines").post_grades("hw1").unwrap();
    assert_eq!(list_unread(&class, "ada"), grade_notification);
    assert_eq!((list_unread(&class, "bob"), list_unread(&class, "tom")), (vec![], vec![]));
    let id = listed(&class, "ada", true).remove(0).id;
    class.send("ada", MarkReadRequest { notification_ids: vec![id], ..Default::default() }).unwrap();
    assert_eq!(class.world.events.len(), 1, "ada's other sessions receive an event");
    assert_eq!((list_unread(&class, "ada"), listed(&class, "ada", false).len()), (vec![], 1));
    class.world.now_ms += 1;
    grade(&mut class, 8, 1);
    assert_eq!(list_unread(&class, "ada"), grade_notification);
    class.world.now_ms += MAX_AGE_MS + 1;
    assert_eq!(listed(&class, "ada", false), [], "the notification has expired");
}

#[test]
fn only_affected_students_are_notified_of_date_change() {
    let mut class = Class::with_hw1();
    update(&mut class, |settings| settings.description = "Sort a list.".into());
    assert_eq!(list_unread(&class, "ada"), []);
    let due = class.world.now_ms + 9 * HOUR_MS;
    update(&mut class, |settings| settings.due_at_ms = Some(due));
    for who in ["ada", "bob"] {
        assert_eq!(listed(&class, who, true)[0].due_at_ms, Some(due), "{who}");
        class.send(who, everything()).unwrap();
    }
    class.world.now_ms += 1;
    class.extend("hw1", "ada", due + HOUR_MS);
    assert_eq!(listed(&class, "ada", true)[0].due_at_ms, Some(due + HOUR_MS));
    assert_eq!(list_unread(&class, "bob"), []);
}

#[test]
fn marking_all_as_read_clears_every_kind_of_notification() {
    let mut class = Class::new();
    let past = class.world.now_ms - HOUR_MS;
    class.assignment("hw1", 10, |it| (it.due_at_ms, it.lock_at_ms) = (Some(past), Some(past)));
    let submitted = class.by("ada").submit("hw1", "sorry").unwrap();
    assert_eq!(list_unread(&class, "ada"), []);
    class.world.now_ms += 1;
    class.by("ines").accept_late_work(submitted.extension_request.unwrap().request_id).unwrap();
    let question = v1::CreateThreadRequest { title: "Why?".into(), body: "I wonder.".into(), ..cs101() };
    class.send("ada", question).unwrap();
    class.world.now_ms += 1;
    class.by("tom").reply(1, "Because.").unwrap();
    class.world.now_ms += 1;
    class.by("ines").announce("Welcome", "Hello.").unwrap();
    let kinds: Vec<NotificationKind> = list_unread(&class, "ada").into_iter().map(|(kind, _)| kind).collect();
    assert_eq!(kinds, [NotificationKind::Announcement, NotificationKind::Message, NotificationKind::Extension]);
    let home = class.view_of("ada").home().unwrap();
    assert_eq!((home.unread.len(), home.courses[0].unread_notifications), (3, 1));
    assert_eq!(class.send("ada", everything()).unwrap().still_unread, 0);
    assert_eq!(list_unread(&class, "ada"), []);
    assert_eq!(list_unread(&class, "bob"), [(NotificationKind::Announcement, "Welcome".to_owned())]);
}

#[test]
fn pages_are_ordered_newest_first() {
    let mut class = Class::new();
    for number in 0..7 {
        class.world.now_ms += 1;
        class.by("ines").announce(&format!("News {number}"), "…").unwrap();
    }
    let (mut titles, mut page_token) = (Vec::new(), String::new());
    loop {
        let request = v1::ListNotificationsRequest { page_size: 3, page_token, ..Default::default() };
        let page = class.ask("ada", &request).unwrap();
        titles.extend(page.notifications.into_iter().map(|it| it.title));
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }
    assert_eq!(titles, (0..7).rev().map(|number| format!("News {number}")).collect::<Vec<_>>());
}

fn add_material(class: &mut Class, slug: &str, release_at_ms: Option<i64>) {
    let material = sample::material(slug, &format!("Title of {slug}"), class.upload("ines", &[("notes.md", b"words")]));
    let request = v1::CreateMaterialRequest { release_at_ms, ..material };
    class.send("ines", request).unwrap();
}

#[test]
fn notifies_when_assignment_is_published_or_opens() {
    let mut class = Class::new();
    class.world.now_ms += 1;
    let opens = class.world.now_ms + HOUR_MS;
    class.assignment("hw1", 10, |it| (it.published, it.unlock_at_ms) = (false, Some(opens)));
    assert_eq!(list_unread(&class, "ada"), []);
    update(&mut class, |it| it.published = true);
    let new = [(NotificationKind::Assignment, "Title of hw1".to_owned())];
    assert_eq!((list_unread(&class, "ada"), list_unread(&class, "tom")), (new.to_vec(), vec![]));
    class.send("ada", everything()).unwrap();
    assert_eq!(list_unread(&class, "ada"), []);
    class.world.now_ms = opens;
    assert_eq!(list_unread(&class, "ada"), new);
}

#[test]
fn released_material_is_unread_until_opened() {
    let mut class = Class::new();
    let released = class.world.now_ms + HOUR_MS;
    add_material(&mut class, "notes", Some(released));
    class.world.now_ms = released - 1;
    assert_eq!(listed(&class, "ada", false), []);
    class.world.now_ms = released;
    let new = [(NotificationKind::Material, "Title of notes".to_owned())];
    assert_eq!((list_unread(&class, "ada"), list_unread(&class, "tom")), (new.to_vec(), vec![]));
    let home = class.view_of("ada").home().unwrap();
    assert_eq!((&*home.unread[0].material_slug, home.courses[0].unread_notifications), ("notes", 1));
    class.send("ada", v1::MarkOpenedRequest { material: "notes".into(), ..cs101() }).unwrap();
    assert_eq!((list_unread(&class, "ada"), listed(&class, "ada", false).len()), (vec![], 1));
    assert_eq!(list_unread(&class, "bob"), new);
    class.send("bob", everything()).unwrap();
    assert_eq!(list_unread(&class, "bob"), []);
}

#[test]
fn completed_course_has_no_content_notifications() {
    let mut class = Class::new();
    class.world.now_ms += 1;
    class.assignment("hw1", 10, |it| it.published = false);
    update(&mut class, |it| it.published = true);
    add_material(&mut class, "notes", None);
    assert_eq!(list_unread(&class, "ada").len(), 2);
    class.set_course_state(v1::CourseState::Completed);
    assert_eq!(listed(&class, "ada", false), []);
}

/// Covers content added before the course opened, and content added before the student enrolled.
#[test]
fn preexisting_content_causes_no_notification() {
    let mut class = Class::new();
    class.set_course_state(v1::CourseState::Unpublished);
    class.world.now_ms += 1;
    add_material(&mut class, "first", None);
    class.world.now_ms += 1;
    class.by("ines").set_course_state(v1::CourseState::Available).unwrap();
    assert_eq!(list_unread(&class, "ada"), []);
    class.world.now_ms += 1;
    add_material(&mut class, "second", None);
    class.world.now_ms += 1;
    class.add_student("carl");
    let second = vec![(NotificationKind::Material, "Title of second".to_owned())];
    assert_eq!((list_unread(&class, "ada"), list_unread(&class, "carl")), (second, vec![]));
}

#[test]
fn changed_grade_is_first_on_home() {
    let mut class = Class::new();
    let latest = |class: &Class| class.view_of("ada").home().unwrap().grades.remove(0).assignment_slug;
    for assignment in ["hw1", "hw2"] {
        class.assignment(assignment, 10, |_| {});
        class.send("tom", v1::SetGradeRequest { user: "ada".into(), ..on(assignment) }).unwrap();
        class.by("ines").post_grades(assignment).unwrap();
        class.world.now_ms += 1;
    }
    assert_eq!(latest(&class), "hw2");
    grade(&mut class, 8, 1);
    assert_eq!(latest(&class), "hw1");
}
