use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use crate::store::keys::NO_ID;
use lectern_proto::v1;

fn used(class: &Class, who: &str) -> u64 {
    read(&class.world.store, class.course_id(), UserId::new(who)).unwrap().bytes
}

/// Returns the bytes used by Ada and by the whole course.
fn ada_and_course_bytes(class: &Class) -> (u64, u64) {
    (used(class, &class.ada), used(class, NO_ID))
}

fn save(class: &mut Class, text: &str, base_revision: u64) -> RunResult<v1::SaveDraftResponse> {
    class.send("ada", v1::SaveDraftRequest { text: text.into(), base_revision, ..on("hw1") })
}

fn ask(class: &mut Class, who: &str, title: &str, body: &str) -> RunResult<v1::CreateThreadResponse> {
    class.send(who, v1::CreateThreadRequest { title: title.into(), body: body.into(), ..cs101() })
}

#[test]
fn student_text_is_charged_to_student_and_course() {
    let mut class = Class::with_hw1();
    let submit = v1::SubmitRequest { text: "ten bytes!".into(), comment: "and five".into(), ..on("hw1") };
    class.send("ada", submit).unwrap();
    assert_eq!(ada_and_course_bytes(&class), (18, 18));
    ask(&mut class, "ada", "Why", "Because").unwrap();
    assert_eq!(ada_and_course_bytes(&class), (28, 28));
    class.by("tom").reply(1, "So").unwrap();
    assert_eq!(ada_and_course_bytes(&class), (28, 30), "staff replies count only towards the course");
}

#[test]
fn only_staff_see_course_usage() {
    let mut class = Class::with_hw1();
    ask(&mut class, "ada", "Why", "Because").unwrap();
    let request = v1::GetCourseRequest { ..cs101() };
    let course_for = |who: &str| class.ask(who, &request).unwrap();
    assert_eq!(["ines", "tom", "ada"].map(|who| course_for(who).course.unwrap().used_bytes), [10, 10, 0]);
}

#[test]
fn refuses_text_over_quota() {
    let mut class = Class::with_hw1();
    class.change_course(|course| course.student_quota_bytes = 20);
    class.submit("ada", "hw1", "ten bytes!", "").unwrap();
    assert_eq!(class.submit("ada", "hw1", "eleven more", ""), Err("QUOTA_EXCEEDED".into()));
    assert_eq!(save(&mut class, "eleven more", 0).unwrap_err(), "QUOTA_EXCEEDED");
    assert_eq!(ask(&mut class, "ada", "Eleven", " more").unwrap_err(), "QUOTA_EXCEEDED");
    assert_eq!(ada_and_course_bytes(&class), (10, 10));
    class.submit("bob", "hw1", "has room", "").unwrap();
    class.change_course(|course| course.course_quota_bytes = 20);
    assert_eq!(class.submit("ada", "hw1", "three", ""), Err("QUOTA_EXCEEDED".into()), "the course quota is used up");
}

#[test]
fn only_retained_draft_revisions_use_quota() {
    let mut class = Class::with_hw1();
    for revision in 0..limits::DRAFT_REVISIONS + 5 {
        save(&mut class, "ten bytes!", revision).unwrap();
    }
    let retained_bytes = 10 * limits::DRAFT_REVISIONS;
    assert_eq!(ada_and_course_bytes(&class), (retained_bytes, retained_bytes));
}

#[test]
fn announcement_uses_quota_until_deleted() {
    let mut class = Class::with_hw1();
    let request = v1::CreateAnnouncementRequest { title: "New".into(), body: "Words".into(), ..cs101() };
    let created = class.send("ines", request).unwrap();
    assert_eq!(used(&class, NO_ID), 8);
    let announcement_id = created.announcement.unwrap().announcement_id;
    for (body, bytes) in [("Other words", 3 + 11 + 5), ("Few", 3 + 3 + 5)] {
        let request = v1::UpdateAnnouncementRequest {
            announcement_id: announcement_id.clone(),
            body: Some(body.into()),
            ..cs101()
        };
        class.send("ines", request).unwrap();
        assert_eq!(used(&class, NO_ID), bytes, "only the original and current texts use quota");
    }
    class.send("ines", v1::DeleteAnnouncementRequest { announcement_id, ..cs101() }).unwrap();
    assert_eq!(used(&class, NO_ID), 0);
}

#[test]
fn feedback_may_exceed_quota() {
    let mut class = Class::with_hw1();
    class.change_course(|course| course.course_quota_bytes = 5);
    for (base_revision, feedback) in [(0, "Well argued."), (1, "Better.")] {
        let request = v1::SetGradeRequest { user: "ada".into(), feedback: feedback.into(), base_revision, ..on("hw1") };
        class.send("tom", request).unwrap();
        assert_eq!(ada_and_course_bytes(&class), (0, feedback.len() as u64));
    }
}

/// The text is stored in both the late-work request and the submission.
#[test]
fn accepted_late_work_is_charged_twice() {
    let mut class = Class::with_hw1();
    let now_ms = class.world.now_ms;
    class.assignment("late", 10, |settings| {
        (settings.due_at_ms, settings.lock_at_ms) = (Some(now_ms - HOUR_MS), Some(now_ms - HOUR_MS));
    });
    let late_request = class.submit("ada", "late", "ten bytes!", "").unwrap().extension_request.unwrap();
    assert_eq!(ada_and_course_bytes(&class), (10, 10));
    class.by("ines").accept_late_work(late_request.request_id).unwrap();
    assert_eq!(ada_and_course_bytes(&class), (20, 20));
}
