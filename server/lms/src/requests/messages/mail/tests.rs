use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use lectern_proto::POINT;
use lectern_proto::internal::v1::DoneMailMark;
use lectern_proto::v1::ThreadVisibility;

/// Creates a class on a cluster that has started sending mail.
fn class() -> Class {
    let mut class = Class::new();
    class.send("", NoteMail { begins: true, ..NoteMail::default() }).unwrap();
    class
}

/// Returns the emails that are waiting to be sent, including reminders.
fn all_emails(class: &Class) -> Vec<Email> {
    let (store, now_ms) = (&class.world.store, class.world.now_ms);
    let tasks = [tasks(store, now_ms, None).unwrap(), reminders(store, now_ms, CourseId::EMPTY).unwrap().0].concat();
    tasks.iter().flat_map(|task| emails(store, now_ms, task, UserId::EMPTY).unwrap().0).collect()
}

/// Returns the marks that finish the waiting tasks.
fn done_marks(class: &Class) -> Vec<DoneMailMark> {
    let mark =
        |MailTask { course_id, subject, last_index }| DoneMailMark { course_id: course_id.into(), subject, last_index };
    tasks(&class.world.store, class.world.now_ms, None).unwrap().into_iter().map(mark).collect()
}

/// Returns the recipient, kind and topic of each email that is waiting to be sent.
fn pending_emails(class: &Class) -> Vec<(String, MailKind, String)> {
    all_emails(class).into_iter().map(|it| (it.user.username, it.topic.kind(), it.slug_or_number)).collect()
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
    let sent = all_emails(class).into_iter().map(|it| SentMail {
        user_id: it.user.user_id,
        mail_id: it.mail_id,
        at_ms: it.at_ms,
        ..SentMail::default()
    });
    let done = done_marks(class);
    class.send("", NoteMail { begins: false, sent: sent.collect(), done }).unwrap();
}

fn grade(class: &mut Class, user: &str, base_revision: u64) {
    let score = (8 - i64::from(base_revision > 0)) * POINT;
    class.send("ines", v1::SetGradeRequest { user: user.into(), score, base_revision, ..on("hw1") }).unwrap();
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
    let done = done_marks(&class);
    grade(&mut class, "bob", 0);
    class.send("", NoteMail { done, ..NoteMail::default() }).unwrap();
    assert_eq!(pending_emails(&class).len(), 2, "a newer grade keeps the mail task pending");
    send(&mut class);
    assert_eq!((pending_emails(&class), class.world.store.len(Table::MailMarks)), (vec![], 0));
    class.world.now_ms += 1;
    grade(&mut class, "ada", 1);
    assert_eq!(topics(&class), ["ada ChangedGrade"]);

    send(&mut class);
    for hide in [true, false] {
        class.world.now_ms += 1;
        class.send("ines", v1::PostGradesRequest { users: vec!["ada".into()], hide, ..on("hw1") }).unwrap();
    }
    assert_eq!(topics(&class), ["ada Grade"], "posting it again doesn't change it");
}

/// Grades that were posted before the cluster started sending mail cause no email.
#[test]
fn grade_email_waits_for_posting() {
    let mut class = Class::new();
    class.assignment("hw1", 10, |it| it.due_at_ms = None);
    grade(&mut class, "ada", 0);
    class.by("ines").post_grades_of("hw1", &["ada"]).unwrap();
    class.world.now_ms += 1;
    class.send("", NoteMail { begins: true, ..NoteMail::default() }).unwrap();
    grade(&mut class, "bob", 0);
    assert_eq!(pending_emails(&class), []);
    class.by("ines").post_grades_of("hw1", &["bob"]).unwrap();
    assert_eq!(pending_emails(&class), [expected_email("bob", MailKind::Grade, "hw1")]);
}

#[test]
fn unread_staff_answer_causes_email() {
    let mut class = class();
    class.by("ada").create_thread("Why?", "I do not see it.", ThreadVisibility::Course).unwrap();
    let reply = |class: &mut Class, who: &str| {
        class.world.now_ms += 1;
        class.by(who).reply(1, "Look again.").unwrap();
    };
    send(&mut class);
    reply(&mut class, "bob");
    assert_eq!(pending_emails(&class), [], "a classmate's reply sends no email");
    reply(&mut class, "tom");
    assert_eq!(pending_emails(&class), [expected_email("ada", MailKind::Answer, "1")]);
    send(&mut class);
    reply(&mut class, "ines");
    assert_eq!(pending_emails(&class).len(), 1);
    class.by("ada").mark_thread_read(1).unwrap();
    assert_eq!(pending_emails(&class), []);
}

/// The email's subject line would name both students in the similarity case.
#[test]
fn email_about_similarity_case_is_sent_only_to_users_with_access() {
    let mut class = class();
    let case =
        v1::CreateThreadRequest { title: "Similar passages: ada and bob".into(), body: "Look.".into(), ..cs101() };
    class.send("tom", case).unwrap();
    class.by("ines").reply(1, "I agree.").unwrap();
    assert_eq!(pending_emails(&class), [expected_email("tom", MailKind::Answer, "1")]);
    class.put_in_toms_section("ada", "A");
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
    class.extend("hw1", "bob", due_at_ms + 48 * HOUR_MS);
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
        Ok(class.send("ada", request)?.settings.unwrap().off().collect())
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
    class.send("", NoteMail { sent: vec![refused], ..NoteMail::default() }).unwrap();
    assert_eq!(pending_emails(&class), []);
    let list = |class: &Class, who: &str| {
        class.ask(who, &v1::ListRefusedAddressesRequest::default()).map(|listed| listed.addresses.len())
    };
    assert_eq!((list(&class, "root"), list(&class, "ines")), (Ok(1), Err("WRONG_ROLE".into())));
    let email = Some("ada@example.com".into());
    class.send("root", v1::UpdateUserRequest { user: "ada".into(), email, ..Default::default() }).unwrap();
    assert_eq!((pending_emails(&class).len(), list(&class, "root")), (1, Ok(0)));
}

fn announce(class: &mut Class) -> String {
    class.by("ines").announce("Exam moved", "To Monday.").unwrap().announcement.unwrap().announcement_id
}

#[test]
fn unread_announcement_is_mailed_once() {
    let mut class = class();
    let announcement_id = announce(&mut class);
    class.send("bob", v1::MarkReadRequest { announcement_id: announcement_id.clone(), ..cs101() }).unwrap();
    assert_eq!(topics(&class), ["ada Announcement"]);
    send(&mut class);
    class.world.now_ms += 1;
    let title = Some("The exam has moved".into());
    let edit = v1::UpdateAnnouncementRequest { announcement_id, title, ..cs101() };
    class.send("ines", edit).unwrap();
    assert!(topics(&class).is_empty());
}

#[test]
fn correction_is_mailed_only_to_those_who_started() {
    let mut exam = crate::requests::quizzes::fixture::Exam::new();
    exam.start("ada").unwrap();
    exam.class.send("", NoteMail { begins: true, ..NoteMail::default() }).unwrap();

    let correction = v1::CreateAnnouncementRequest { title: "Question 2".into(), ..on("q1") };
    exam.class.send("ines", correction).unwrap();
    assert_eq!(topics(&exam.class), ["ada Announcement"]);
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
    class.extend("hw1", "bob", due_at_ms + 9 * HOUR_MS);
    assert_eq!(topics(&class), [expected("bob", due_at_ms + 9 * HOUR_MS)]);
}

#[test]
fn question_is_mailed_to_staff_who_see_the_student() {
    let mut class = class();
    let ask = v1::CreateThreadRequest { title: "My illness".into(), body: "May I?".into(), ..cs101() };
    class.send("ada", ask).unwrap();
    assert_eq!(topics(&class), ["ines Question", "tom Question"]);
    class.put_in_toms_section("bob", "B");
    assert_eq!(topics(&class), ["ines Question"]);
}

#[test]
fn regrade_is_mailed_to_grader_then_student() {
    let mut class = class();
    class.assignment("hw1", 10, |it| (it.post_manually, it.due_at_ms) = (false, None));
    grade(&mut class, "ada", 0);
    send(&mut class);
    let ask = v1::RequestRegradeRequest { body: "Line 3 is right.".into(), ..on("hw1") };
    class.send("ada", ask).unwrap();
    assert_eq!(topics(&class), ["ines Requested(Regrade)"]);
    let deny = v1::DecideRegradeRequest { number: 1, body: "No.".into(), ..cs101() };
    class.send("ines", deny).unwrap();
    assert_eq!(topics(&class), ["ada Decided(Regrade)"]);
}

#[test]
fn late_work_is_mailed_to_instructor_then_student() {
    let mut class = class();
    let closed_at_ms = class.world.now_ms - HOUR_MS;
    class.assignment("hw1", 10, |it| (it.due_at_ms, it.lock_at_ms) = (Some(closed_at_ms), Some(closed_at_ms)));
    let request_id = class.submit("ada", "hw1", "my words", "").unwrap().extension_request.unwrap().request_id;
    assert_eq!(topics(&class), ["ines Requested(LateWork)"]);
    let decline = v1::DecideExtensionRequestRequest { request_id, ..cs101() };
    class.send("ines", decline).unwrap();
    assert_eq!(topics(&class), ["ada Decided(LateWork)"]);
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
    class.send("", NoteMail { sent, ..NoteMail::default() }).unwrap();
    announce(&mut class);
    let reset = |class: &mut Class, who: &str, user: &str| -> RunResult<u32> {
        Ok(class.send(who, v1::ResetRefusedAddressesRequest { user: user.into() })?.count)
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
    let ask = v1::RequestTimeRequest { seconds: 3_600, reason: "I am ill.".into(), ..on("hw1") };
    class.send("ada", ask).unwrap();
    assert_eq!(topics(&class), ["ines Requested(Extension)"]);
    let decline = v1::DecideTimeRequestRequest { user: "ada".into(), ..on("hw1") };
    class.send("ines", decline).unwrap();
    assert_eq!(topics(&class), ["ada Decided(Extension)"]);
}

#[test]
fn each_staff_reminder_is_emailed_once() {
    let mut class = class();
    class.assignment("hw1", 10, |it| it.due_at_ms = None);
    class.by("ada").submit("hw1", "Done.").unwrap();
    for _ in 0..2 {
        class.world.now_ms += 1;
        class.send("tom", on::<v1::RemindStudentsRequest>("hw1")).unwrap();
        assert_eq!(pending_emails(&class), [expected_email("bob", MailKind::Due, "hw1")]);
        send(&mut class);
        assert_eq!(pending_emails(&class), []);
    }
}
