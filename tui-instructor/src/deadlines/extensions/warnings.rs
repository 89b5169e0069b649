//! Notes on extensions that no longer do what the staff meant. A failed read is only a warning, because the change
//! that the note follows has been saved.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{OptionalRead as _, Query as _, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_proto::v1::ExamineeState;

use super::{Extensions, Target, target_name};

/// Warns if an extension's due date is earlier than the assignment's. This can happen because a relative date such as
/// `+3d` counts from now, not from the assignment's due date.
pub async fn warn_if_earlier(assignment: &AssignmentRef, own_due_ms: i64, session: &Session) {
    let read =
        lectern_frontend::features::coursework::assignment::get(assignment, session).await.or_warn("the due date");
    if let Some(due_ms) =
        read.unwrap_or_default().settings.and_then(|settings| settings.due_at_ms).filter(|due_ms| own_due_ms < *due_ms)
    {
        session.note(&format!(
            "This is earlier than everyone else's due date, {}. To give more time, use `--by 7d`.",
            text::time(due_ms)
        ));
    }
}

/// Warns about extensions that now give less time than the assignment itself. Call this after the assignment's due date
/// moves from `old_due` to `new_due`.
pub async fn warn_overtaken_extensions(
    assignment: &AssignmentRef,
    old_due: Option<i64>,
    new_due: Option<i64>,
    session: &Session,
) {
    let all = assignment.request::<Extensions>().run(session).await.or_warn("the extensions").unwrap_or_default();
    if let Some(warning) = overtaken_warning(&all, old_due, new_due) {
        session.note(&warning);
    }
}

/// Returns a warning that names each extension whose due date is at or after `old_due`, but before `new_due`. Returns
/// `None` if there are no such extensions.
fn overtaken_warning(all: &[v1::Override], old_due: Option<i64>, new_due: Option<i64>) -> Option<String> {
    let is_overtaken =
        |due: i64| old_due.is_some_and(|old_due| old_due <= due) && new_due.is_none_or(|new_due| due < new_due);
    // Skip extensions that postponed the due date. If the assignment's date moves past such an extension, the
    // assignment's date applies automatically.
    let own_due = |it: &v1::Override| it.settings?.due?.at_ms.filter(|_| !it.gives_more_time);
    let names: Vec<String> = all.iter().filter(|it| own_due(it).is_some_and(is_overtaken)).map(target_name).collect();
    (!names.is_empty()).then(|| {
        format!(
            "These have less time than everyone else: {}. Their own due date is now earlier than the assignment's. To \
             change it, use `extend set`.",
            names.join(", ")
        )
    })
}

/// Warns that fixed amounts of extra time don't scale with a quiz's time limit. Call this after the limit changes.
pub async fn warn_fixed_extra_time(quiz: &AssignmentRef, session: &Session) {
    let all = quiz.request::<Extensions>().run(session).await.or_warn("the extensions").unwrap_or_default();
    if let Some(warning) = extra_time_warning(quiz, &all) {
        session.note(&warning);
    }
}

fn extra_time_warning(quiz: &AssignmentRef, all: &[v1::Override]) -> Option<String> {
    let seconds = |it: &v1::Override| it.settings.map_or(0, |settings| settings.extra_seconds);
    let with_extra_time = all.iter().filter(|it| seconds(it) > 0);
    let names: Vec<String> =
        with_extra_time.map(|it| format!("{} ({} more)", target_name(it), text::span(seconds(it).into()))).collect();
    (!names.is_empty()).then(|| {
        format!(
            "Extra time did not change with the time limit: {}. Change it with `extend set {quiz} --extra-time`. \
             `roster extra-time {} STUDENT 50` adds a share of each quiz's time on top of it.",
            names.join(", "),
            quiz.course
        )
    })
}

/// Prints a note if extra time was given to students whose quiz attempts have already ended. The time has no effect on
/// those attempts, so the note suggests `quiz reopen`.
pub async fn note_ended_attempts(quiz: &AssignmentRef, target: &Target, session: &Session) {
    let Target { user, section } = target;
    let request = v1::ListExamineesRequest { section: section.clone(), ..quiz.request() };
    let examinees = session.list(request).await.or_warn("the students' attempts").unwrap_or_default();
    let ended = examinees.iter().filter(|it| matches!(it.state(), ExamineeState::Submitted | ExamineeState::TimedOut));
    let meant =
        ended.filter_map(|it| it.student.as_ref()).filter(|student| user.is_empty() || target.is_student(student));
    let (attempts, option) = match meant.count() {
        0 => return,
        _ if !user.is_empty() => (format!("the attempt of {user}, which has"), format!("--student {user}")),
        count => (text::count(count, "attempt that has", "attempts that have"), format!("--section \"{section}\"")),
    };
    session.note(&format!(
        "note: Extra time changes nothing for {attempts} ended. To continue with the saved answers, run: quiz reopen \
         {quiz} {option} --time 20m"
    ));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warns_when_due_date_moves_past_extension() {
        let section_extension = |section: &str, at_ms| {
            let due = Some(v1::OverriddenDate { at_ms });
            let settings = Some(v1::OverrideSettings { due, ..Default::default() });
            v1::Override { section: section.into(), settings, ..Default::default() }
        };
        let all = [
            section_extension("early", Some(5)),
            section_extension("longer", Some(15)),
            section_extension("longest", Some(30)),
            section_extension("never", None),
        ];
        let warning = overtaken_warning(&all, Some(10), Some(20)).unwrap();
        assert!(warning.starts_with("These have less time than everyone else: all of longer. "), "{warning}");
        assert_eq!(overtaken_warning(&all, Some(20), Some(10)), None);
    }
}
