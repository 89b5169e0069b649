//! Corrections: announcements that belong to a quiz or a timed assignment.
//!
//! A correction gives away a part of the task, so a student gets it only once they have started. Editing the task posts
//! a correction too. It goes to the students who began with the old task and work on after the edit.

use lectern_documents::markdown::without_comments;
use lectern_proto::internal::v1::{AnnouncementRecord, AssignmentRecord};

use crate::access::prelude::*;
use crate::records::quizzes::{attempt, quiz};
use crate::records::{assignment, starter};
use crate::requests::messages::announcements;
use crate::rules::usage;

/// Returns the id of the assignment that a new announcement corrects, or an empty string if `name` is empty.
pub(super) fn resolve(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<String> {
    if name.is_empty() {
        return Ok(String::new());
    }

    let assignment = assignment::open(store, access, name)?;
    if !quiz::has_clock(&assignment) {
        return refuse(because::correction_needs_start(&assignment.slug));
    }
    Ok(assignment.assignment_id)
}

/// Returns false if the announcement is a correction that isn't for this student.
pub(super) fn reaches(store: &dyn Store, record: &AnnouncementRecord, user_id: &UserId) -> StoreResult<bool> {
    if record.assignment_id.is_empty() {
        return Ok(true);
    }

    let assignment_id = AssignmentId::new(&record.assignment_id);
    if !record.task_changed && !record.starter_changed {
        return store.contains_prefix(tables::QuizAttempts, (assignment_id, user_id));
    }

    let Some(first) = attempt::first(store, assignment_id, user_id)? else { return Ok(false) };
    let ended_at_ms = attempt::latest(store, assignment_id, user_id)?.and_then(|latest| latest.completed_at_ms);
    Ok((first.started_at_ms..=ended_at_ms.unwrap_or(i64::MAX)).contains(&record.created_at_ms))
}

/// Returns the slug of the corrected assignment, or an empty string if the announcement is no correction.
pub(super) fn assignment_slug(store: &dyn Store, record: &AnnouncementRecord) -> StoreResult<String> {
    if record.assignment_id.is_empty() {
        return Ok(String::new());
    }

    // This also finds a deleted assignment, so that its corrections never pass for announcements to the course.
    let key = (record.course_id(), AssignmentId::new(&record.assignment_id));
    Ok(store.get(tables::Assignments, key)?.map_or_default(|assignment| assignment.slug))
}

/// Returns an announcement's text. The text about an edit isn't stored, so that a release can reword it.
pub(super) fn body(record: &AnnouncementRecord) -> &str {
    if !record.body.is_empty() {
        return &record.body;
    }

    match (record.task_changed, record.starter_changed) {
        (true, true) => "The task and the starter files have changed. Read the task again.",
        (true, false) => "The task has changed. Read it again.",
        (false, true) => "The starter files have changed.",
        (false, false) => "",
    }
}

/// Posts a correction if an edit changes the task or the starter files between the first start and the last end.
///
/// Call this before the replaced starter files are deleted.
pub(crate) fn announce_edit(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    before: &AssignmentRecord,
    after: &AssignmentRecord,
) -> Result<()> {
    if !quiz::has_clock(after) || !attempt::has_any(&*tx.store, after.id())? {
        return Ok(());
    }

    let task_changed = without_comments(task(before)).trim() != without_comments(task(after)).trim();
    let starter_changed = !starter::has_same_files(&*tx.store, &starter::current(before), &starter::current(after))?;
    if !(task_changed || starter_changed) || quiz::is_closed_for_all(&tx.view(), &access.course, after)? {
        return Ok(());
    }

    let content = AnnouncementRecord {
        title: assignment::title(after).into(),
        assignment_id: after.assignment_id.clone(),
        task_changed,
        starter_changed,
        ..AnnouncementRecord::default()
    };
    usage::charge_text(tx, &access.course, None, content.title.len())?;
    announcements::post(tx, access, content);
    Ok(())
}

fn task(assignment: &AssignmentRecord) -> &str {
    assignment.settings.as_ref().map_or("", |settings| &settings.description)
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1;

    use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};

    /// Returns a class with the timed assignment `exam`, which ada has started.
    fn class() -> Class {
        let mut class = Class::new();
        let closes_ms = class.world.now_ms + 2 * HOUR_MS;
        class.assignment("exam", 10, |it| {
            it.description = "Reverse a list.".into();
            it.submission_types = vec![v1::SubmissionType::Files.into()];
            it.post_manually = true;
            it.due_at_ms = Some(closes_ms);
            it.lock_at_ms = Some(closes_ms);
            it.time_limit_seconds = 3600;
        });
        start(&mut class, "ada");
        class
    }

    fn start(class: &mut Class, who: &str) {
        class.world.now_ms += 1;
        class.send(who, v1::StartQuizAttemptRequest { timed_assignment: true, ..on("exam") }).unwrap();
        class.world.now_ms += 1;
    }

    fn correct(class: &mut Class, assignment: &str, sections: Vec<String>) -> RunResult<()> {
        let (title, body) = ("Task 1".into(), "It may be empty.".into());
        class.send("tom", v1::CreateAnnouncementRequest { title, body, sections, ..on(assignment) }).map(drop)
    }

    fn edit_task(class: &mut Class, task: &str) {
        class.by("ines").update_assignment("exam", |it| it.description = task.into()).unwrap();
    }

    fn corrections(class: &Class, who: &str) -> Vec<String> {
        let listed = class.ask(who, &v1::ListAnnouncementsRequest { ..on("exam") }).unwrap().announcements;
        assert!(listed.iter().all(|it| it.assignment_slug == "exam"));
        listed.into_iter().map(|it| it.body).collect()
    }

    #[test]
    fn later_sitting_gets_correction_at_its_start() {
        let mut class = class();
        class.by("ines").announce("Room", "Room 4.").unwrap();
        correct(&mut class, "exam", Vec::new()).unwrap();
        assert_eq!(corrections(&class, "ada"), ["It may be empty."]);
        assert!(corrections(&class, "bob").is_empty());

        let notifications = class.view_of("ada").notifications().unwrap();
        assert_eq!(notifications.iter().find(|it| it.title == "Task 1").unwrap().assignment_slug, "exam");

        start(&mut class, "bob");
        assert_eq!(corrections(&class, "bob"), ["It may be empty."]);
        assert_eq!(class.ask("bob", &v1::ListAnnouncementsRequest { ..cs101() }).unwrap().announcements.len(), 2);
    }

    #[test]
    fn correction_can_be_for_one_section() {
        let mut class = class();
        class.move_to("bob", "B");
        start(&mut class, "bob");

        correct(&mut class, "exam", vec!["B".into()]).unwrap();
        assert_eq!([corrections(&class, "ada").len(), corrections(&class, "bob").len()], [0, 1]);
    }

    #[test]
    fn homework_cannot_have_a_correction() {
        let mut class = class();
        class.assignment("hw1", 10, |_| {});
        assert_eq!(correct(&mut class, "hw1", Vec::new()).unwrap_err(), "WRONG_TYPE");
        assert_eq!(correct(&mut class, "hw2", Vec::new()).unwrap_err(), "NOT_FOUND");
    }

    #[test]
    fn edited_task_notifies_only_running_students() {
        let mut class = class();
        class.add_student("cy");
        start(&mut class, "cy");
        class.send("cy", v1::FinishQuizAttemptRequest { attempt: 1, ..on("exam") }).unwrap();
        class.world.now_ms += 1;

        class.by("ines").update_assignment("exam", |it| it.title = "Midterm".into()).unwrap();
        edit_task(&mut class, "Reverse a list.\n<!-- easy -->");
        assert!(corrections(&class, "ines").is_empty());

        edit_task(&mut class, "Reverse a list in place.");
        start(&mut class, "bob");
        assert_eq!(corrections(&class, "ada"), ["The task has changed. Read it again."]);
        assert!(corrections(&class, "bob").is_empty());
        assert!(corrections(&class, "cy").is_empty());

        let selection = Some(v1::ExamineeSelection { users: vec!["cy".into()], ..Default::default() });
        class.send("ines", v1::ReopenQuizAttemptsRequest { selection, seconds: 60, ..on("exam") }).unwrap();
        assert_eq!(corrections(&class, "cy").len(), 1);
    }

    #[test]
    fn changed_starter_files_notify_once() {
        let mut class = class();
        for _ in 0..2 {
            let attachments_upload_id = Some(class.upload("ines", &[("main.py", b"pass")]));
            let v1::Assignment { settings, revision, .. } = class.view_of("ines").assignment("exam").unwrap();
            let request = v1::UpdateAssignmentRequest { settings, revision, attachments_upload_id, ..on("exam") };
            class.send("ines", request).unwrap();
        }
        assert_eq!(corrections(&class, "ada"), ["The starter files have changed."]);
    }

    /// A timed assignment hides its task even without `exam`.
    #[test]
    fn thread_on_timed_assignment_stays_private() {
        let mut class = class();
        let (title, body) = ("Right?".into(), "xs[::-1]".into());
        let visibility = v1::ThreadVisibility::Course.into();
        class.send("ada", v1::CreateThreadRequest { title, body, visibility, ..on("exam") }).unwrap();
        start(&mut class, "bob");
        assert!(class.view_of("bob").threads().unwrap().is_empty());

        class.advance(2 * HOUR_MS);
        assert_eq!(class.view_of("bob").threads().unwrap().len(), 1);
    }
}
