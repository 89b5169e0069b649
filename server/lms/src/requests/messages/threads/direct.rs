//! Messages from the staff to chosen students.
//!
//! Each student gets a private thread of their own, and counts as its asker. So the rules for privacy, notifications
//! and erasure are those of a private question, and a reply makes the thread wait for the staff.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::ThreadRecord;
use lectern_proto::v1::{self, ThreadState, ThreadVisibility};

use super::{add_message, charge_quota, check_message, visible_assignment};
use crate::access::prelude::*;

const MAX_STUDENTS: usize = 1_000;
/// The most text that one message stores, counting each student's copy.
const MAX_TOTAL_BYTES: usize = 4 << 20;

pub(crate) fn message_students(
    tx: &mut Tx<'_, '_>,
    request: &v1::MessageStudentsRequest,
) -> Result<v1::MessageStudentsResponse> {
    let mut access = tx.course(&request.course, Role::Staff)?;
    let title = validate::line("title", &request.title)?;
    check_message(&request.body)?;

    let most = MAX_STUDENTS.min(MAX_TOTAL_BYTES / request.body.len());
    if !(1..=most).contains(&request.students.len()) {
        return refuse(because::bad_recipient_count(&most));
    }
    let assignment_id = match &*request.assignment {
        "" => String::new(),
        name => visible_assignment(tx.store, &access, name)?.assignment_id,
    };

    let mut written_to = BTreeSet::new();
    let mut thread_numbers = Vec::new();
    for name in &request.students {
        let student = enrollment::require_student(&*tx.store, &access, name)?;
        if !written_to.insert(student.user_id.clone()) {
            continue;
        }

        access.course.last_thread_number += 1;
        thread_numbers.push(access.course.last_thread_number);
        let thread = ThreadRecord {
            thread_id: tx.ids.next_id(),
            course_id: access.course.course_id.clone(),
            number: access.course.last_thread_number,
            assignment_id: assignment_id.clone(),
            title: title.clone(),
            visibility: ThreadVisibility::Private.into(),
            state: ThreadState::Answered.into(),
            author_user_id: student.user_id,
            created_at_ms: tx.now_ms(),
            from_staff: true,
            ..ThreadRecord::default()
        };
        charge_quota(tx, &access, title.len())?;
        add_message(tx, &access, thread, &request.body)?;
    }

    tx.put(tables::Courses, access.course.id(), &access.course);
    Ok(v1::MessageStudentsResponse { thread_numbers })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::{Class, RunResult, cs101};

    fn write(class: &mut Class, who: &str, students: &[&str], title: &str) -> RunResult<Vec<u64>> {
        let students = students.iter().map(ToString::to_string).collect();
        let request = v1::MessageStudentsRequest { students, title: title.into(), body: "See me.".into(), ..cs101() };
        Ok(class.send(who, request)?.thread_numbers)
    }

    /// Returns the number and the count of unread messages of each thread that somebody sees.
    fn threads(class: &Class, who: &str, open_only: bool) -> Vec<(u64, u32)> {
        let listed = class.ask(who, &v1::ListThreadsRequest { open_only, ..cs101() }).unwrap().threads;
        listed.iter().map(|thread| (thread.number, thread.unread_count)).collect()
    }

    #[test]
    fn each_student_gets_a_private_thread() {
        let mut class = Class::new();
        assert_eq!(write(&mut class, "tom", &["ada", "bob", "ADA"], "Your lab").unwrap(), [1, 2]);

        assert_eq!(threads(&class, "ada", false), [(1, 1)]);
        assert_eq!(threads(&class, "bob", false), [(2, 1)]);
        assert_eq!(threads(&class, "ines", false), [(2, 0), (1, 0)], "a colleague's messages are no news");
        assert_eq!(threads(&class, "ines", true), []);

        class.by("bob").reply(1, "Who else?").unwrap_err();
        class.by("bob").reply(2, "When?").unwrap();
        assert_eq!(threads(&class, "tom", true), [(2, 1)]);
    }

    #[test]
    fn one_wrong_recipient_stops_the_message() {
        let mut class = Class::new();
        for (who, students) in [("ada", &["bob"][..]), ("ines", &["ada", "nobody"]), ("ines", &["tom"]), ("ines", &[])]
        {
            write(&mut class, who, students, "Your lab").unwrap_err();
        }
        assert_eq!(threads(&class, "ines", false), []);
    }

    #[test]
    fn limited_assistant_writes_only_to_their_sections() {
        let mut class = Class::new();
        class.split_into_sections();

        write(&mut class, "tom", &["bob"], "Your lab").unwrap_err();
        write(&mut class, "ines", &["ada", "bob"], "Your lab").unwrap();
        assert_eq!(threads(&class, "tom", false), [(1, 0)]);
    }

    #[test]
    fn student_does_not_learn_the_name_of_a_draft() {
        let mut class = Class::new();
        class.assignment("surprise", 10, |it| it.published = false);
        let (students, assignment) = (vec!["ada".into()], "surprise".into());
        let request =
            v1::MessageStudentsRequest { students, assignment, title: "Hi".into(), body: "Hi.".into(), ..cs101() };
        class.send("ines", request).unwrap();

        let listed = |who| class.view_of(who).threads().unwrap().remove(0).assignment_slug;
        assert_eq!([listed("ines"), listed("ada")], ["surprise", ""]);
    }

    #[test]
    fn title_cannot_turn_a_message_into_a_similarity_case() {
        let mut class = Class::new();
        write(&mut class, "ines", &["ada"], &format!("{}ada and bob", lectern_proto::CASE_TITLE_PREFIX)).unwrap();
        assert_eq!(threads(&class, "ada", false), [(1, 1)]);
    }
}
