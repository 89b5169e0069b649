use lectern_proto::POINT;
use lectern_proto::internal::v1::DoneMailMark;
use lectern_proto::internal::v1::command::Body;
use lectern_proto::v1::{OverrideSettings, ThreadVisibility};

use super::*;
use crate::fixture::{Class, HOUR_MS};

type RunResult<T> = std::result::Result<T, String>;

fn note(class: &mut Class, note: NoteMail) {
    class.world.run::<()>("", Body::NoteMail(note)).unwrap();
}

/// Creates a class on a cluster that has started sending mail.
fn class() -> Class {
    let mut class = Class::new();
    note(&mut class, NoteMail { begins: true, ..NoteMail::default() });
    class
}

/// Returns the recipient, kind and topic of each email that is waiting to be sent.
fn pending_emails(class: &Class) -> Vec<(String, MailKind, String)> {
    let (store, now_ms) = (&class.world.store, class.world.now_ms);
    let tasks = [tasks(store, now_ms, None).unwrap(), reminders(store, now_ms, CourseId::EMPTY).unwrap().0].concat();
    let pending = tasks.iter().flat_map(|task| emails(store, now_ms, task, UserId::EMPTY).unwrap().0);
    pending.map(|it| (it.user.username, it.topic.kind(), it.slug_or_number)).collect()
}

/// Returns the recipient and topic of each email that is waiting to be sent, sorted.
fn topics(class: &Class) -> Vec<String> {
    let (store, now_ms) = (&class.world.store, class.world.now_ms);
    let tasks = tasks(store, now_ms, None).unwrap();
    let pending = tasks.iter().flat_map(|task| emails(store, now_ms, task, UserId::EMPTY).unwrap().0);
    let mut topics: Vec<String> = pending.map(|it| format!("{} {:?}", it.user.username, it.topic)).collect();
    topics.sort();
    topics
}

/// Records all pending emails as sent, as the leader would.
fn send(class: &mut Class) {
    let (store, now_ms) = (&class.world.store, class.world.now_ms);
    let marks = tasks(store, now_ms, None).unwrap();
    let tasks = [marks.clone(), reminders(store, now_ms, CourseId::EMPTY).unwrap().0].concat();
    let pending = tasks.iter().flat_map(|task| emails(store, now_ms, task, UserId::EMPTY).unwrap().0);
    let sent = pending.map(|it| SentMail {
        user_id: it.user.user_id,
        mail_id: it.mail_id,
        at_ms: it.at_ms,
        ..SentMail::default()
    });
    let sent = sent.collect();
    let done = marks.into_iter().map(|MailTask { course_id, subject, last_index }| DoneMailMark {
        course_id: course_id.into(),
        subject,
        last_index,
    });
    let done = done.collect();
    note(class, NoteMail { begins: false, sent, done });
}

fn grade(class: &mut Class, user: &str, base_revision: u64) {
    let request = v1::SetGradeRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        user: user.into(),
        score: (8 - i64::from(base_revision > 0)) * POINT,
        base_revision,
        ..Default::default()
    };
    class.world.run::<v1::SetGradeResponse>("ines", Body::SetGrade(request)).unwrap();
}

fn expected_email(user: &str, kind: MailKind, slug_or_number: &str) -> (String, MailKind, String) {
    (user.into(), kind, slug_or_number.into())
}

/// Also checks that a grade set while the leader is sending mail still causes an email.
#[test]
fn grade_email_is_sent_once() {
    let mut class = class();
    class.assignment("hw1", 10, |it| (it.post_manually, it.due_at_ms) = (false, None));
    grade(&mut class, "ada", 0);
    assert_eq!(pending_emails(&class), [expected_email("ada", MailKind::Grade, "hw1")]);
    let before = tasks(&class.world.store, class.world.now_ms, None).unwrap().remove(0);
    grade(&mut class, "bob", 0);
    let MailTask { course_id, subject, last_index } = before;
    let done = vec![DoneMailMark { course_id: course_id.into(), subject, last_index }];
    note(&mut class, NoteMail { done, ..NoteMail::default() });
    assert_eq!(pending_emails(&class).len(), 2, "a newer grade keeps the mail task pending");
    send(&mut class);
    assert_eq!((pending_emails(&class), class.world.store.len(Table::MailMarks)), (vec![], 0));
    class.world.now_ms += 1;
    grade(&mut class, "ada", 1);
    assert_eq!(topics(&class), ["ada ChangedGrade"]);
}

/// Grades that were posted before the cluster started sending mail cause no email.
#[test]
fn grade_email_waits_for_posting() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |it| it.due_at_ms = None);
    grade(&mut class, "ada", 0);
    let post = |class: &mut Class, user: &str| {
        let request = v1::PostGradesRequest {
            course: "cs101".into(),
            assignment: "hw1".into(),
            users: vec![user.into()],
            hide: false,
        };
        class.world.run::<v1::PostGradesResponse>("ines", Body::PostGrades(request)).unwrap();
    };
    post(&mut class, "ada");
    class.world.now_ms += 1;
    note(&mut class, NoteMail { begins: true, ..NoteMail::default() });
    grade(&mut class, "bob", 0);
    assert_eq!(pending_emails(&class), []);
    post(&mut class, "bob");
    assert_eq!(pending_emails(&class), [expected_email("bob", MailKind::Grade, "hw1")]);
}

#[test]
fn unread_staff_answer_causes_email() {
    let mut class = class();
    let ask = v1::CreateThreadRequest {
        course: "cs101".into(),
        title: "Why?".into(),
        body: "I do not see it.".into(),
        visibility: ThreadVisibility::Course.into(),
        ..Default::default()
    };
    class.world.run::<v1::CreateThreadResponse>("ada", Body::CreateThread(ask)).unwrap();
    let reply = |class: &mut Class, who: &str| {
        class.world.now_ms += 1;
        let request = v1::ReplyThreadRequest { course: "cs101".into(), number: 1, body: "Look again.".into() };
        class.world.run::<v1::ReplyThreadResponse>(who, Body::ReplyThread(request)).unwrap();
    };
    send(&mut class);
    reply(&mut class, "bob");
    assert_eq!(pending_emails(&class), [], "a classmate's reply sends no email");
    reply(&mut class, "tom");
    assert_eq!(pending_emails(&class), [expected_email("ada", MailKind::Answer, "1")]);
    send(&mut class);
    reply(&mut class, "ines");
    assert_eq!(pending_emails(&class).len(), 1);
    let read = v1::MarkReadRequest { course: "cs101".into(), thread_number: 1, ..Default::default() };
    class.world.run::<v1::MarkReadResponse>("ada", Body::MarkRead(read)).unwrap();
    assert_eq!(pending_emails(&class), []);
}

/// The email's subject line would name both students in the similarity case.
#[test]
fn email_about_similarity_case_is_sent_only_to_users_with_access() {
    let mut class = class();
    let case = v1::CreateThreadRequest {
        course: "cs101".into(),
        title: "Similar passages: ada and bob".into(),
        body: "Look.".into(),
        ..Default::default()
    };
    class.world.run::<v1::CreateThreadResponse>("tom", Body::CreateThread(case)).unwrap();
    let reply = v1::ReplyThreadRequest { course: "cs101".into(), number: 1, body: "I agree.".into() };
    class.world.run::<v1::ReplyThreadResponse>("ines", Body::ReplyThread(reply)).unwrap();
    assert_eq!(pending_emails(&class), [expected_email("tom", MailKind::Answer, "1")]);
    class.move_to("ada", "A");
    class.limit_to("tom", &["A"]);
    assert!(pending_emails(&class).is_empty());
}

/// Only students who haven't submitted are reminded, and extensions are taken into account.
#[test]
fn reminder_is_sent_one_day_before_due() {
    let mut class = class();
    let due_at_ms = class.world.now_ms + 30 * HOUR_MS;
    class.assignment("hw1", 10, |it| it.due_at_ms = Some(due_at_ms));
    assert_eq!(pending_emails(&class), []);
    class.advance(7 * HOUR_MS);
    assert_eq!(
        pending_emails(&class),
        [expected_email("ada", MailKind::Due, "hw1"), expected_email("bob", MailKind::Due, "hw1")]
    );
    class.submit("ada", "hw1", "my words", "").unwrap();
    assert_eq!(pending_emails(&class), [expected_email("bob", MailKind::Due, "hw1")]);
    send(&mut class);
    assert_eq!(pending_emails(&class), []);
    let due = Some(v1::OverriddenDate { at_ms: Some(due_at_ms + 48 * HOUR_MS) });
    class.set_override("hw1", "bob", OverrideSettings { due, ..OverrideSettings::default() });
    send(&mut class);
    class.advance(48 * HOUR_MS);
    assert_eq!(
        pending_emails(&class),
        [expected_email("bob", MailKind::Due, "hw1")],
        "a new due date triggers a new reminder"
    );
}

/// A refused address gets no email until the user's address changes.
#[test]
fn email_is_not_sent_after_opt_out_or_to_refused_address() {
    let mut class = class();
    class.assignment("hw1", 10, |it| (it.post_manually, it.due_at_ms) = (false, None));
    let set = |class: &mut Class, kinds: &[MailKind], off| -> RunResult<Vec<MailKind>> {
        let request = v1::SetMailSettingsRequest { kinds: kinds.iter().map(|kind| (*kind).into()).collect(), off };
        let set: v1::SetMailSettingsResponse = class.world.run("ada", Body::SetMailSettings(request))?;
        Ok(set.settings.unwrap().off().collect())
    };
    assert_eq!(set(&mut class, &[MailKind::Grade], true), Ok(vec![MailKind::Grade]));
    assert_eq!(set(&mut class, &[MailKind::Unspecified], true), Err("INVALID_ARGUMENT".into()));
    grade(&mut class, "ada", 0);
    assert_eq!(pending_emails(&class), []);
    assert_eq!(set(&mut class, &[], true).unwrap().len(), 8);
    assert_eq!(set(&mut class, &[], false), Ok(vec![]));
    assert_eq!(pending_emails(&class).len(), 1);
    let refused = SentMail {
        user_id: class.ada.clone(),
        mail_id: "grade-x".into(),
        address: "ada@example.org".into(),
        refusal: "550 no such user".into(),
        ..SentMail::default()
    };
    note(&mut class, NoteMail { sent: vec![refused], ..NoteMail::default() });
    assert_eq!(pending_emails(&class), []);
    let list = |class: &Class, who: &str| {
        let request = v1::ListRefusedAddressesRequest::default();
        class.world.query(who, |view| list_refused_addresses(view, &request)).map(|listed| listed.addresses.len())
    };
    assert_eq!((list(&class, "root"), list(&class, "ines")), (Ok(1), Err("WRONG_ROLE".into())));
    let email = Some("ada@example.com".into());
    let update = v1::UpdateUserRequest { user: "ada".into(), email, ..Default::default() };
    class.world.run::<v1::UpdateUserResponse>("root", Body::UpdateUser(update)).unwrap();
    assert_eq!((pending_emails(&class).len(), list(&class, "root")), (1, Ok(0)));
}

fn announce(class: &mut Class) -> String {
    let request = v1::CreateAnnouncementRequest {
        course: "cs101".into(),
        title: "Exam moved".into(),
        body: "To Monday.".into(),
        sections: Vec::new(),
    };
    let response: v1::CreateAnnouncementResponse = class.world.run("ines", Body::CreateAnnouncement(request)).unwrap();
    response.announcement.unwrap().announcement_id
}

#[test]
fn unread_announcement_is_mailed_once() {
    let mut class = class();
    let announcement_id = announce(&mut class);
    let read =
        v1::MarkReadRequest { course: "cs101".into(), announcement_id: announcement_id.clone(), ..Default::default() };
    class.world.run::<v1::MarkReadResponse>("bob", Body::MarkRead(read)).unwrap();
    assert_eq!(topics(&class), ["ada Announcement"]);
    send(&mut class);
    class.world.now_ms += 1;
    let title = Some("The exam has moved".into());
    let edit = v1::UpdateAnnouncementRequest { course: "cs101".into(), announcement_id, title, ..Default::default() };
    class.world.run::<v1::UpdateAnnouncementResponse>("ines", Body::UpdateAnnouncement(edit)).unwrap();
    assert!(topics(&class).is_empty());
}

#[test]
fn moved_date_is_mailed_with_own_due_date() {
    let mut class = class();
    let due_at_ms = class.world.now_ms + 100 * HOUR_MS;
    class.assignment("hw1", 10, |it| it.due_at_ms = Some(due_at_ms));
    assert!(topics(&class).is_empty());
    let expected = |user: &str, due_at_ms| format!("{user} {:?}", Topic::Dates { due_at_ms: Some(due_at_ms) });
    class.postpone("hw1", due_at_ms + HOUR_MS);
    assert_eq!(topics(&class), [expected("ada", due_at_ms + HOUR_MS), expected("bob", due_at_ms + HOUR_MS)]);
    send(&mut class);
    class.world.now_ms += 1;
    let due = Some(v1::OverriddenDate { at_ms: Some(due_at_ms + 9 * HOUR_MS) });
    class.set_override("hw1", "bob", OverrideSettings { due, ..OverrideSettings::default() });
    assert_eq!(topics(&class), [expected("bob", due_at_ms + 9 * HOUR_MS)]);
}

#[test]
fn question_is_mailed_to_staff_who_see_the_student() {
    let mut class = class();
    let ask = v1::CreateThreadRequest {
        course: "cs101".into(),
        title: "My illness".into(),
        body: "May I?".into(),
        ..Default::default()
    };
    class.world.run::<v1::CreateThreadResponse>("ada", Body::CreateThread(ask)).unwrap();
    assert_eq!(topics(&class), ["ines Question", "tom Question"]);
    class.move_to("bob", "B");
    class.limit_to("tom", &["B"]);
    assert_eq!(topics(&class), ["ines Question"]);
}

#[test]
fn regrade_is_mailed_to_grader_then_student() {
    let mut class = class();
    class.assignment("hw1", 10, |it| (it.post_manually, it.due_at_ms) = (false, None));
    grade(&mut class, "ada", 0);
    send(&mut class);
    let ask = v1::RequestRegradeRequest {
        course: "cs101".into(),
        assignment: "hw1".into(),
        body: "Line 3 is right.".into(),
        ..Default::default()
    };
    class.world.run::<v1::RequestRegradeResponse>("ada", Body::RequestRegrade(ask)).unwrap();
    assert_eq!(topics(&class), ["ines Requested(Regrade)"]);
    let deny = v1::DecideRegradeRequest { course: "cs101".into(), number: 1, body: "No.".into(), ..Default::default() };
    class.world.run::<v1::DecideRegradeResponse>("ines", Body::DecideRegrade(deny)).unwrap();
    assert_eq!(topics(&class), ["ada Decided(Regrade)"]);
}

#[test]
fn late_work_is_mailed_to_instructor_then_student() {
    let mut class = class();
    let closed_at_ms = class.world.now_ms - HOUR_MS;
    class.assignment("hw1", 10, |it| (it.due_at_ms, it.lock_at_ms) = (Some(closed_at_ms), Some(closed_at_ms)));
    let request_id = class.submit("ada", "hw1", "my words", "").unwrap().extension_request.unwrap().request_id;
    assert_eq!(topics(&class), ["ines Requested(LateWork)"]);
    let decline = v1::DecideExtensionRequestRequest { course: "cs101".into(), request_id, ..Default::default() };
    class.world.run::<v1::DecideExtensionRequestResponse>("ines", Body::DecideExtensionRequest(decline)).unwrap();
    assert_eq!(topics(&class), ["ada Decided(LateWork)"]);
}

/// A user who ran `mail off` before the upgrade wanted no mail at all.
#[test]
fn old_opt_out_covers_new_kinds() {
    let mut class = class();
    let off = mail::LEVEL_9_KINDS.map(Into::into).into();
    class.put(
        Table::MailPeople,
        tables::MailPeople.key(UserId::new(&class.ada)),
        &MailPersonRecord { off, ..MailPersonRecord::default() },
    );
    announce(&mut class);
    assert_eq!(topics(&class), ["bob Announcement"]);
    let on = v1::SetMailSettingsRequest { kinds: vec![MailKind::Announcement.into()], off: false };
    let set: v1::SetMailSettingsResponse = class.world.run("ada", Body::SetMailSettings(on)).unwrap();
    assert_eq!((set.settings.unwrap().off.len(), topics(&class).len()), (7, 2));
}

#[test]
fn admin_resets_refused_addresses() {
    let mut class = class();
    let refusal = |user_id: &str, address: &str| SentMail {
        user_id: user_id.into(),
        address: address.into(),
        refusal: "550 5.1.0 Sender address rejected".into(),
        ..SentMail::default()
    };
    let sent = vec![refusal(&class.ada, "ada@example.org"), refusal(&class.bob, "bob@example.org")];
    note(&mut class, NoteMail { sent, ..NoteMail::default() });
    announce(&mut class);
    let reset = |class: &mut Class, who: &str, user: &str| -> RunResult<u32> {
        let request = Body::ResetRefusedAddresses(v1::ResetRefusedAddressesRequest { user: user.into() });
        Ok(class.world.run::<v1::ResetRefusedAddressesResponse>(who, request)?.count)
    };
    assert_eq!(reset(&mut class, "ines", ""), Err("WRONG_ROLE".into()));
    assert_eq!(reset(&mut class, "root", "bob"), Ok(1));
    assert_eq!(topics(&class), ["bob Announcement"]);
    assert_eq!(reset(&mut class, "root", ""), Ok(1));
    assert_eq!(topics(&class).len(), 2);
}

#[test]
fn extension_request_is_mailed_to_instructor_then_student() {
    let mut class = class();
    let due_at_ms = class.world.now_ms + 100 * HOUR_MS;
    class.assignment("hw1", 10, |it| it.due_at_ms = Some(due_at_ms));
    let (course, assignment) = (String::from("cs101"), String::from("hw1"));
    let ask = v1::RequestTimeRequest {
        course: course.clone(),
        assignment: assignment.clone(),
        seconds: 3_600,
        reason: "I am ill.".into(),
    };
    class.world.run::<v1::RequestTimeResponse>("ada", Body::RequestTime(ask)).unwrap();
    assert_eq!(topics(&class), ["ines Requested(Extension)"]);
    let decline = v1::DecideTimeRequestRequest { course, assignment, user: "ada".into(), ..Default::default() };
    class.world.run::<v1::DecideTimeRequestResponse>("ines", Body::DecideTimeRequest(decline)).unwrap();
    assert_eq!(topics(&class), ["ada Decided(Extension)"]);
}
