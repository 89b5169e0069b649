//! Tells the staff when new dates don't help a student who has already started a quiz or exam, and what does.

use futures_util::future::try_join;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, Result, Session};
use lectern_frontend::text;
use lectern_grading::timed::is_timed;
use lectern_proto::v1;
use lectern_proto::v1::ExamineeState;

use super::Target;

/// A note names at most this many students.
const MAX_NAMES: usize = 5;

/// Changes the dates of a quiz or exam for a student or section, and then returns a [`note`].
#[derive(Clone, Debug, PartialEq)]
pub(super) struct NewDates<C> {
    pub(super) change: C,
    pub(super) hw: AssignmentRef,
    pub(super) target: Target,
}

impl<C: Change> Change for NewDates<C> {
    type Output = Option<String>;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        self.change.apply(session).await?;
        Ok(note(&self.hw, &self.target, session).await)
    }
}

/// Returns true if students start the assignment, because it is a quiz or is timed.
pub(super) fn has_clock(settings: &v1::AssignmentSettings) -> bool {
    is_timed(settings) || settings.submission_types().any(|kind| kind == v1::SubmissionType::Quiz)
}

/// Returns a note on the target's students who can't use their new dates. The dates are saved already, so a failed read
/// is reported in the note.
pub(super) async fn note(hw: &AssignmentRef, target: &Target, session: &Session) -> Option<String> {
    let unchecked = |error| Some(format!("Couldn't check whether anybody has already started: {error}"));
    read_note(hw, target, session).await.unwrap_or_else(unchecked)
}

async fn read_note(hw: &AssignmentRef, target: &Target, session: &Session) -> Result<Option<String>> {
    let settings = assignment::get(hw, session).await?.settings.unwrap_or_default();
    if !has_clock(&settings) {
        return Ok(None);
    }

    let extensions = session.list(hw.request::<v1::ListOverridesRequest>());
    let examinees = session.list(v1::ListExamineesRequest { section: target.section.clone(), ..hw.request() });
    let (extensions, mut examinees) = try_join(extensions, examinees).await?;
    let extension = target.find(&extensions).and_then(|it| it.settings).unwrap_or_default();
    if !target.user.is_empty() {
        examinees.retain(|it| it.student.as_ref().is_some_and(|student| target.is_student(student)));
    }

    let (barred, others): (Vec<_>, Vec<_>) = examinees.into_iter().partition(|it| it.barred);
    let notes = [
        describe_early_due_date(&settings, &extension),
        describe_barred(hw, &barred),
        describe(hw, &settings, &extension, &others),
    ];
    Ok(notes.into_iter().flatten().reduce(|first, second| format!("{first} {second}")))
}

/// Warns if all of a sitting is late, or if it can be late although the class's quiz is due when it closes.
fn describe_early_due_date(settings: &v1::AssignmentSettings, extension: &v1::OverrideSettings) -> Option<String> {
    let due_ms = extension.due.map_or(settings.due_at_ms, |date| date.at_ms)?;
    let opens_when_due = extension.unlock.is_some_and(|date| date.at_ms == Some(due_ms));
    let can_be_late = (opens_when_due || settings.due_at_ms == settings.lock_at_ms) && due_ms < extension.lock?.at_ms?;
    can_be_late
        .then(|| format!("Attempts that end after {} are late, unless you move the due date too.", text::time(due_ms)))
}

/// Neither new dates nor extra attempts lift the bar of `quiz end`.
fn describe_barred(hw: &AssignmentRef, barred: &[v1::Examinee]) -> Option<String> {
    if barred.is_empty() {
        return None;
    }
    let students = usernames(&barred.iter().collect::<Vec<_>>(), ",");
    Some(format!("New attempts stay barred until you run `quiz reopen {hw} --student {students}`."))
}

fn describe(
    hw: &AssignmentRef,
    settings: &v1::AssignmentSettings,
    extension: &v1::OverrideSettings,
    examinees: &[v1::Examinee],
) -> Option<String> {
    let attempts = match settings.allowed_attempts {
        _ if is_timed(settings) => 1,
        0 => return None,
        allowed => allowed.saturating_add(extension.extra_attempts),
    };
    let closes_ms = extension.lock.map_or(settings.lock_at_ms, |date| date.at_ms).unwrap_or(i64::MAX);
    let opens_ms = extension.unlock.and_then(|date| date.at_ms);

    let started = examinees.iter().filter(|it| it.attempt >= attempts);
    let (running, mut stuck): (Vec<&v1::Examinee>, Vec<_>) =
        started.partition(|it| it.state() == ExamineeState::InProgress);
    // A student who started before the new opening date is meant to continue then.
    let (too_early, working): (Vec<_>, Vec<_>) = running.into_iter().partition(|it| it.started_at_ms < opens_ms);
    stuck.extend(&too_early);

    let mut sentences = Vec::new();
    if !stuck.is_empty() {
        let who = if stuck.len() > MAX_NAMES { format!("{} students", stuck.len()) } else { usernames(&stuck, ", ") };
        let verb = if stuck.len() == 1 { "has" } else { "have" };
        sentences.push(format!("{who} {verb} already started, and new dates don't restart the clock."));
        if !too_early.is_empty() {
            sentences.push(format!("To stop it now, run `quiz end {hw} --student {}`.", usernames(&too_early, ",")));
        }

        let time = if stuck.iter().any(|it| it.state() == ExamineeState::TimedOut) { " --time MINUTES" } else { "" };
        let students = usernames(&stuck, ",");
        sentences.push(format!("When they should continue, run `quiz reopen {hw} --student {students}{time}`."));
        if !is_timed(settings) {
            sentences.push("For a fresh start, give an extra attempt.".into());
        }
    }
    if working.iter().any(|it| it.ends_at_ms.is_some_and(|ends_ms| ends_ms < closes_ms)) {
        sentences.push(
            "The time limit still applies to those who have already started. Use `quiz add-time` to give them more, or \
             `quiz end` and later `quiz reopen` to let them continue another day."
                .into(),
        );
    }

    if sentences.is_empty() { None } else { Some(sentences.join(" ")) }
}

/// Joins the students' usernames, or returns a placeholder if they are too many.
fn usernames(examinees: &[&v1::Examinee], separator: &str) -> String {
    if examinees.len() > MAX_NAMES {
        return "USER".into();
    }
    let students = examinees.iter().filter_map(|it| it.student.as_ref());
    students.map(|student| text::clean(&student.username)).collect::<Vec<_>>().join(separator)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::deadlines::extensions::fit_sitting;

    fn examinee(username: &str, state: ExamineeState) -> v1::Examinee {
        v1::Examinee {
            student: Some(v1::PersonRef { username: username.into(), ..Default::default() }),
            state: state.into(),
            attempt: u32::from(state != ExamineeState::NotStarted),
            started_at_ms: Some(5),
            ends_at_ms: Some(10),
            ..Default::default()
        }
    }

    fn note_for(settings: &v1::AssignmentSettings, extra_attempts: u32, examinees: &[v1::Examinee]) -> Option<String> {
        let [unlock, lock] = [15, 20].map(|at_ms| Some(v1::OverriddenDate { at_ms: Some(at_ms) }));
        let extension = v1::OverrideSettings { unlock, lock, extra_attempts, ..Default::default() };
        describe(&AssignmentRef::new("cs101", "exam"), settings, &extension, examinees)
    }

    #[test]
    fn names_those_who_have_started_an_exam() {
        let exam = v1::AssignmentSettings { time_limit_seconds: 60, ..Default::default() };
        let section = [
            examinee("ada", ExamineeState::Submitted),
            examinee("bob", ExamineeState::InProgress),
            examinee("cy", ExamineeState::NotStarted),
        ];

        assert_eq!(
            note_for(&exam, 0, &section).unwrap(),
            "ada, bob have already started, and new dates don't restart the clock. To stop it now, run \
             `quiz end cs101/exam --student bob`. When they should continue, run \
             `quiz reopen cs101/exam --student ada,bob`."
        );
        assert_eq!(note_for(&exam, 0, &section[2..]), None);
    }

    #[test]
    fn later_closing_date_of_a_running_exam_points_to_adding_time() {
        let exam = v1::AssignmentSettings { time_limit_seconds: 60, lock_at_ms: Some(20), ..Default::default() };
        let room = [examinee("ada", ExamineeState::InProgress)];

        let note =
            describe(&AssignmentRef::new("cs101", "exam"), &exam, &v1::OverrideSettings::default(), &room).unwrap();

        assert!(note.starts_with("The time limit still applies") && note.contains("quiz add-time"), "{note}");
    }

    #[test]
    fn another_sitting_is_never_late_unannounced() {
        let quiz = v1::AssignmentSettings { due_at_ms: Some(20), lock_at_ms: Some(20), ..Default::default() };
        for (opens_ms, is_moved) in [(0, true), (15, false), (20, false), (30, true)] {
            let [unlock, lock] = [opens_ms, opens_ms + 10].map(|at_ms| Some(v1::OverriddenDate { at_ms: Some(at_ms) }));

            let sitting = fit_sitting(v1::OverrideSettings { unlock, lock, ..Default::default() }, &quiz);

            assert_eq!(sitting.due == lock, is_moved, "{opens_ms}");
            assert_eq!(describe_early_due_date(&quiz, &sitting).is_none(), is_moved, "{opens_ms}");
        }
    }

    #[test]
    fn new_dates_work_for_a_quiz_with_attempts_left() {
        let quiz = |allowed_attempts| v1::AssignmentSettings { allowed_attempts, ..Default::default() };
        let ada = [examinee("ada", ExamineeState::TimedOut)];

        assert!(
            note_for(&quiz(1), 0, &ada)
                .unwrap()
                .ends_with("--time MINUTES`. For a fresh start, give an extra attempt.")
        );
        assert_eq!(note_for(&quiz(1), 1, &ada), None);
        assert_eq!(note_for(&quiz(0), 0, &ada), None);
    }
}
