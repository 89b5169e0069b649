//! Reminds the students who haven't submitted an assignment.

use lectern_proto::internal::v1::ReminderRecord;
use lectern_proto::v1::{self, CourseState, EventKind};

use crate::access::prelude::*;
use crate::records::{anonymous, assignment, dates, reminder};
use crate::rules::{audit, mail};

/// Records a reminder, from which notifications and emails are derived. Changes nothing if it concerns nobody.
pub(crate) fn remind_students(
    tx: &mut Tx<'_, '_>,
    request: &v1::RemindStudentsRequest,
) -> Result<v1::RemindStudentsResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let mut record = assignment::open(&*tx.store, &access, &request.assignment)?;
    let is_visible = access.course.state() == CourseState::Available && assignment::is_published(&record);
    if !is_visible || !record.settings.as_ref().is_some_and(dates::takes_submissions) {
        return refuse(because::nothing_to_remind_of(&record.slug));
    }
    if anonymous::is_active(&record) && !request.section.is_empty() {
        return refuse(because::reminder_tells_names(&record.slug));
    }

    let at_ms = tx.now_ms();
    let section_ids = reminded_sections(&*tx.store, &access, &request.section)?;
    let new: Vec<_> = section_ids.into_iter().map(|section_id| ReminderRecord { section_id, at_ms }).collect();
    let students = reminder::count_recipients(&*tx.store, &access.course, &record, &new)?;
    if students == 0 {
        return Ok(v1::RemindStudentsResponse { students });
    }

    record.reminders.retain(|old| new.iter().all(|it| it.section_id != old.section_id));
    record.reminders.extend(new);
    let course_id = access.course.id();
    tx.put(tables::Assignments, (course_id, record.id()), &record);
    tx.event(EventKind::Assignment, course_id, &record.assignment_id, Audience::Course);
    mail::mark_subject(tx, course_id, &format!("reminder-{}", record.assignment_id))?;

    let subject = format!("{}/{}", access.course.slug, record.slug);
    audit::Entry::new(course_id, "assignment.remind", &subject).after(&request.section).write(tx);
    Ok(v1::RemindStudentsResponse { students })
}

/// Returns the ids of the sections to remind. An empty id stands for the whole course.
fn reminded_sections(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<Vec<String>> {
    let named = sections::resolve_optional(store, &access.course, name)?;
    let own = match &access.enrollment {
        Some(enrollment) if access.is_limited() => &enrollment.only_section_ids,
        _ => return Ok(vec![named.unwrap_or_default()]),
    };
    match named {
        None => Ok(own.clone()),
        Some(id) if own.contains(&id) => Ok(vec![id]),
        Some(_) => refuse(because::beyond_reach()),
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::{NotificationKind, OverrideSettings};

    use super::*;
    use crate::fixture::{Class, HOUR_MS, on};

    fn remind(class: &mut Class, who: &str, section: &str) -> Option<u32> {
        let request = v1::RemindStudentsRequest { section: section.into(), ..on("hw1") };
        class.send(who, request).ok().map(|response| response.students)
    }

    fn reminded(class: &Class) -> Vec<&'static str> {
        let has_reminder = |who: &&str| {
            let unread = class.view_of(who).unread_notifications().unwrap();
            unread.iter().any(|it| it.kind() == NotificationKind::Reminder)
        };
        ["ada", "bob"].into_iter().filter(has_reminder).collect()
    }

    #[test]
    fn reminder_lasts_until_submission() {
        let mut class = Class::with_hw1();
        class.by("ada").submit("hw1", "Done.").unwrap();
        assert_eq!(remind(&mut class, "ada", ""), None);
        assert_eq!(remind(&mut class, "ines", ""), Some(1));
        assert_eq!(reminded(&class), ["bob"]);

        class.by("bob").submit("hw1", "Done.").unwrap();
        assert!(reminded(&class).is_empty());
    }

    #[test]
    fn skips_teammates() {
        let mut class = Class::with_team_work("hw1");
        assert_eq!(remind(&mut class, "ines", ""), Some(0));
    }

    #[test]
    fn reminds_of_late_work_unless_excused_or_closed() {
        let mut class = Class::new();
        let closes = class.world.now_ms + 3 * HOUR_MS;
        class.assignment("hw1", 10, |it| it.lock_at_ms = Some(closes));
        class.set_override("hw1", "ada", OverrideSettings { excused: true, ..Default::default() });

        class.world.now_ms += 2 * HOUR_MS;
        assert_eq!(remind(&mut class, "ines", ""), Some(1));
        class.world.now_ms += 2 * HOUR_MS;
        assert_eq!(remind(&mut class, "ines", ""), Some(0));
    }

    #[test]
    fn limited_ta_reminds_only_own_sections() {
        let mut class = Class::with_hw1();
        class.move_to("ada", "A");
        class.put_in_toms_section("bob", "B");

        assert_eq!(remind(&mut class, "tom", "A"), None);
        assert_eq!(remind(&mut class, "tom", ""), Some(1));
        assert_eq!(reminded(&class), ["bob"]);
        assert_eq!(remind(&mut class, "ines", "A"), Some(1));
        assert_eq!(reminded(&class), ["ada", "bob"]);
    }

    #[test]
    fn skips_other_sections_and_unmet_prerequisites() {
        let mut class = Class::new();
        class.move_to("ada", "A");
        class.assignment("intro", 10, |_| {});
        class.assignment("hw1", 10, |_| {});
        class.by("ines").update_assignment("hw1", |it| it.sections = vec!["A".into()]).unwrap();
        assert_eq!(remind(&mut class, "ines", ""), Some(1));

        class.change_settings("hw1", |it| it.prerequisite = "done(intro)".into());
        assert_eq!(remind(&mut class, "ines", ""), Some(0));
        assert!(reminded(&class).is_empty());
    }

    #[test]
    fn refuses_a_draft() {
        let mut class = Class::new();
        class.assignment("hw1", 10, |it| it.published = false);
        assert_eq!(remind(&mut class, "ines", ""), None);
    }
}
