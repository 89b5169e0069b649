//! The `assignment list` and `assignment show` subcommands, and helpers that describe assignments.

use clap::Subcommand;
use lectern_client::outbox::is_cluster_unavailable;
use lectern_proto::v1;

use crate::features::checks::check;
use crate::features::courses::section::SectionArg;
use crate::features::courses::team;
use crate::features::coursework::{offline, submission, timed};
use crate::features::deadlines::{earn_back, extension_request, late_rule};
use crate::features::grading::rubric;
use crate::features::json;
use crate::features::messages::tutor;
use crate::features::quizzes::quiz;
use crate::session::args::{AssignmentRef, CourseArg};
use crate::session::{OptionalRead as _, Result, Session, output};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// Commands for viewing assignments.
#[derive(Subcommand, Debug)]
pub enum ReadCommand {
    /// List the assignments of a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Show an assignment: the task, its dates, and your status.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
}

/// Runs `assignment list` or `assignment show`.
pub async fn read(command: &ReadCommand, session: &Session) -> Result<()> {
    match command {
        ReadCommand::List { course, section } => list(course, section, session).await,
        ReadCommand::Show { assignment } => show(assignment, session).await,
    }
}

/// Fetches an assignment.
pub async fn get(assignment: &AssignmentRef, session: &Session) -> Result<v1::Assignment> {
    Ok(fetch(assignment, session).await?.assignment.unwrap_or_default())
}

/// Fetches an assignment and the cluster time, and saves the assignment for offline use.
pub async fn fetch(assignment: &AssignmentRef, session: &Session) -> Result<v1::GetAssignmentResponse> {
    let response = session.call(assignment.request::<v1::GetAssignmentRequest>()).await?;
    if let Some(found) = &response.assignment {
        offline::save_assignment(session, found).await;
    }
    Ok(response)
}

/// Fetches the assignments of the course with this slug.
pub async fn all(course: &str, session: &Session) -> Result<Vec<v1::Assignment>> {
    session.list(v1::ListAssignmentsRequest::of(course)).await
}

async fn list(course: &CourseArg, section: &SectionArg, session: &Session) -> Result<()> {
    let assignments = all(course, session).await?;
    let assignments = section.filter(&course.to_string(), assignments, session).await?;
    let value = json::list("assignments", assignments.iter().map(json::assignment).collect());
    session.show(value, || {
        let rows = assignments.iter().map(|assignment| {
            let settings = assignment.settings.clone().unwrap_or_default();
            let due_at_ms = assignment.mine.as_ref().map_or(class_due_at_ms(assignment), |mine| mine.due_at_ms);
            let reason = if is_due_date_moved(assignment) { " (outage)" } else { "" };
            vec![
                assignment.slug.clone(),
                settings.title.clone(),
                text::points(settings.points_possible),
                format!("{}{reason}", text::optional_time(due_at_ms)),
                status_text(assignment, text::now_ms()),
            ]
        });
        let columns = [keep("assignment"), cut("title"), spare("points"), keep("due"), cut("state")];
        text::table(&columns, rows, "This course has no assignments yet.")
    })
}

/// Returns the due date that applies to the class. For staff, this includes a move by an outage.
pub fn class_due_at_ms(assignment: &v1::Assignment) -> Option<i64> {
    assignment.after_outage.and_then(|moved| moved.due_at_ms).or(assignment.settings.as_ref()?.due_at_ms)
}

/// Returns the closing date that applies to the class. For staff, this includes a move by an outage.
pub fn class_lock_at_ms(assignment: &v1::Assignment) -> Option<i64> {
    assignment.after_outage.and_then(|moved| moved.lock_at_ms).or(assignment.settings.as_ref()?.lock_at_ms)
}

/// Returns true if an outage moved the class's due date. It is false unless the caller is on the staff.
pub fn is_due_date_moved(assignment: &v1::Assignment) -> bool {
    assignment.after_outage.is_some_and(|moved| moved.due_at_ms.is_some())
}

/// Tells staff which configured dates an outage has moved, if any. `time` formats a date.
pub fn outage_note(assignment: &v1::Assignment, time: impl Fn(i64) -> String) -> Option<String> {
    let moved = assignment.after_outage?;
    let settings = assignment.settings.as_ref()?;
    Some(match (moved.due_at_ms, moved.lock_at_ms) {
        (Some(_), Some(_)) => format!("an outage moved both dates; it was due {}", time(settings.due_at_ms?)),
        (Some(_), None) => format!("an outage moved the due date from {}", time(settings.due_at_ms?)),
        (None, _) => format!("an outage moved the closing date from {}", time(settings.lock_at_ms?)),
    })
}

/// Returns the number of grades that students can't see yet. It is 0 unless the caller is on the staff.
pub fn grades_to_post(assignment: &v1::Assignment) -> u32 {
    assignment.counts.map_or(0, |counts| counts.graded.saturating_sub(counts.posted))
}

/// Describes an assignment's status. Students see the status of their own work, and staff see submission counts for the
/// class.
fn status_text(assignment: &v1::Assignment, now_ms: i64) -> String {
    let published = assignment.settings.as_ref().is_some_and(|settings| settings.published);
    if let Some(counts) = &assignment.counts {
        let hidden = if published { "" } else { " · not published" };
        let to_post = match grades_to_post(assignment) {
            0 => String::new(),
            count => format!(", {count} to post"),
        };
        return format!(
            "{} of {} submitted, {} to grade{to_post}{hidden}",
            counts.submitted, counts.students, counts.needs_grading
        );
    }
    let Some(mine) = &assignment.mine else { return String::new() };
    match (mine.score, mine.submitted_at_ms, mine.missing) {
        _ if mine.excused => "excused".into(),
        _ if mine.under_way => "in progress".into(),
        (Some(score), ..) if earn_back::open_until(assignment, now_ms).is_some() => {
            format!("graded: {}, can resubmit", text::points(score))
        }
        (Some(score), ..) => format!("graded: {}", text::points(score)),
        (None, Some(_), _) if mine.late => check::with_summary("submitted late", mine.test_summary()),
        (None, Some(_), _) => check::with_summary("submitted", mine.test_summary()),
        (None, None, _) if mine.joined_later => "your team submitted before you joined it; ask for its grade".into(),
        (None, None, _) if mine.late_work_waits => "late-work request pending".into(),
        (None, None, true) => "missing".into(),
        (None, None, false) => unsubmitted_status(mine, now_ms).into(),
    }
}

/// Describes a student's work that is neither submitted nor missing.
pub fn unsubmitted_status(mine: &v1::MySubmissionState, now_ms: i64) -> &'static str {
    match mine {
        v1::MySubmissionState { under_way: true, .. } => "in progress",
        v1::MySubmissionState { uploading: true, .. } => "uploading",
        v1::MySubmissionState { has_draft: true, .. } => "draft saved",
        _ if mine.unlock_at_ms.is_some_and(|at| at > now_ms) => "not open yet",
        _ => "not submitted",
    }
}

async fn show(assignment: &AssignmentRef, session: &Session) -> Result<()> {
    let response = match fetch(assignment, session).await {
        // Fall back to the saved copy, except with `--json`. Scripts expect current data, so they get the error.
        Err(error) if is_cluster_unavailable(&error) && !session.is_json() => {
            let saved = offline::assignment(session, assignment).await.ok_or(error)?;
            output::note("Can't reach the server. This copy was saved earlier and may be out of date.");
            return session.show(json::assignment(&saved), || describe(&saved, "", text::now_ms()));
        }
        response => response?,
    };
    let found = response.assignment.unwrap_or_default();
    let (shown, group, note) = tokio::join!(
        with_quiz_rules(&found, session),
        group_slug(&found, session),
        uncounted_attempt_note(assignment, &found, session),
    );
    let mut blocks = vec![describe(&shown, &group, response.now_ms)];
    blocks.extend(note);
    session.show(json::assignment(&found), || blocks.join("\n\n"))
}

/// If the student's latest attempt doesn't count, says which one does.
async fn uncounted_attempt_note(name: &AssignmentRef, found: &v1::Assignment, session: &Session) -> Option<String> {
    if found.mine?.attempts_used < 2 || session.is_json() {
        return None;
    }
    let response = session.call(name.request::<v1::GetSubmissionRequest>()).await;
    let response = response.or_warn("which attempt counts")?;
    let counted = response.counted.filter(|counted| counted.attempt < response.attempts)?;
    Some(format!("Your latest attempt doesn't count. {}", submission::explain_counted_attempt(&counted, "you")))
}

/// Prints an assignment that was just created or changed, without its description.
pub async fn show_settings(assignment: &v1::Assignment, session: &Session) -> Result<()> {
    let (shown, group) = tokio::join!(with_quiz_rules(assignment, session), group_slug(assignment, session));
    session.show(json::assignment(assignment), || summary_lines(&shown, &group, text::now_ms()).join("\n"))
}

/// For staff, copies a quiz's time limit and access code to where a programming exam has them, so that both print alike.
async fn with_quiz_rules(assignment: &v1::Assignment, session: &Session) -> v1::Assignment {
    let mut shown = assignment.clone();
    let settings = shown.settings.get_or_insert_default();
    let is_quiz = settings.submission_types().any(|kind| kind == v1::SubmissionType::Quiz);
    if !is_quiz || assignment.mine.is_some() || session.is_json() {
        return shown;
    }

    let name = AssignmentRef::new(&assignment.course_slug, &assignment.slug);
    if let Some(rules) = quiz::get(&name, session).await.or_warn("the quiz's rules").and_then(|it| it.quiz?.settings) {
        settings.time_limit_seconds = rules.time_limit_seconds;
        settings.access_code = rules.access_code;
        settings.exam = rules.exam;
    }
    shown
}

/// Looks up the slug of the assignment's group. Returns an empty string if there is no group, the lookup fails or the
/// output is JSON.
async fn group_slug(assignment: &v1::Assignment, session: &Session) -> String {
    let group_id = assignment.settings.as_ref().map_or_default(|settings| &*settings.group);
    if group_id.is_empty() || session.is_json() {
        return String::new();
    }
    let policy = session.call(v1::GetGradingPolicyRequest { course: assignment.course_slug.clone() }).await;
    let groups = policy.map_or_default(|policy| policy.groups);
    groups.into_iter().find(|group| group.group_id == group_id).map_or_default(|group| group.slug)
}

/// Formats an assignment as text. Relative dates are calculated from the cluster time `now_ms`.
fn describe(assignment: &v1::Assignment, group: &str, now_ms: i64) -> String {
    let mut lines = summary_lines(assignment, group, now_ms);
    if timed::awaits_start(assignment) {
        let name = format!("{}/{}", assignment.course_slug, assignment.slug);
        lines.push(format!("The task and its files are shown once you start your time: start {name}"));
    } else if assignment.content_hidden {
        lines.push("The task and its files are shown when it opens.".into());
    }
    let description = assignment.settings.as_ref().map_or_default(|settings| &*settings.description);
    if !description.is_empty() {
        lines.extend([String::new(), text::clean_body(description)]);
    }
    if let Some(grading_rubric) = &assignment.rubric {
        lines.extend([String::new(), "Rubric:".into(), rubric::describe(grading_rubric)]);
    }
    lines.join("\n")
}

/// Formats an assignment's title and settings, one per line.
fn summary_lines(assignment: &v1::Assignment, group: &str, now_ms: i64) -> Vec<String> {
    let settings = assignment.settings.clone().unwrap_or_default();
    let (unlock, due, lock) = match assignment.mine {
        Some(mine) => (mine.unlock_at_ms, mine.due_at_ms, mine.lock_at_ms),
        None => (settings.unlock_at_ms, class_due_at_ms(assignment), class_lock_at_ms(assignment)),
    };
    let date = |date: Option<i64>| date.map(|at| format!("{} ({})", text::time(at), text::relative_time(at, now_ms)));
    let late = late_rule::describe_for_student(assignment);
    let terms = assignment.late_terms.as_ref();
    let extendable = if settings.time_limit_seconds == 0 { terms } else { None };
    let non_empty = |text: String| Some(text).filter(|text| !text.is_empty());
    let hidden_note =
        if assignment.names_hidden { ": you see numbers instead until all grades are posted" } else { "" };
    let rows = [
        ("For", non_empty(text::clean(&settings.sections.join(", ")))),
        ("Opens", date(unlock)),
        ("Due", date(due)),
        ("Closes", date(lock)),
        ("Moved", outage_note(assignment, text::time)),
        ("Time", timed::describe_limit(assignment)),
        ("Code", non_empty(text::clean(&settings.access_code))),
        ("Regrade", date(settings.regrades_until_ms)),
        ("Grading", settings.points_for_submitting.then(|| "all points for submitting".into())),
        ("Queue", settings.check_off.then(|| "students can ask for a check-off".into())),
        ("Starter", settings.starter_passes.then(|| "may pass all tests".into())),
        ("Starter", assignment.starter_held.then(|| "held back until the staff have checked it".into())),
        ("Late", late),
        ("Resubmit", earn_back::status(assignment, now_ms, text::time)),
        ("Needs", non_empty(crate::features::grading::course_grade::one_line(&settings.prerequisite))),
        ("You are", assignment.admission.as_ref().map(crate::features::grading::course_grade::admission)),
        ("Retake", late_rule::retake_notice(assignment)),
        ("Extend", extendable.and_then(|terms| late_rule::describe_extensions(terms.rule.as_ref()?))),
        ("Request", terms.and_then(|terms| terms.request.as_ref()).map(extension_request::describe)),
        ("Takes", Some(json::submission_types(&settings).join(", "))),
        ("Files", non_empty(settings.allowed_extensions.join(", "))),
        ("Attempts", attempts(assignment, &settings)),
        ("Group", non_empty(text::clean(group))),
        ("Team", teams(assignment)),
        ("Topics", non_empty(text::clean(&settings.topics.join(", ")))),
        ("Tutor", tutor::describe_ceiling(settings.tutor_ceiling()).map(Into::into)),
        ("State", Some(status_text(assignment, now_ms))),
        ("Names", settings.anonymous_grading.then(|| format!("graded anonymously{hidden_note}"))),
    ];
    let attached = assignment.attachments.iter().map(|file| {
        let value = format!("{} ({})", text::clean(&file.name), text::size(file.size));
        ("Attached", Some(value))
    });
    let rows = rows.into_iter().chain(attached).filter_map(|(label, value)| Some(format!("{label:8} {}", value?)));
    let (title, points) = (text::clean(&settings.title), text::with_points(settings.points_possible));
    let title = format!("{}/{} – {title} ({points})", assignment.course_slug, assignment.slug);
    std::iter::once(title).chain(rows).collect()
}

/// Fails if the starter code is held back from the caller.
pub fn require_starter(assignment: &v1::Assignment) -> Result<()> {
    if !assignment.starter_held || !assignment.attachments.is_empty() {
        return Ok(());
    }
    let name = format!("{}/{}", assignment.course_slug, assignment.slug);
    let message =
        format!("the starter code of {name} is held back until the staff have checked it. Tell your instructor");
    Err(crate::session::Error::rejected(lectern_client::Reason::NotUnlocked, message))
}

fn attempts(assignment: &v1::Assignment, settings: &v1::AssignmentSettings) -> Option<String> {
    match assignment.mine {
        Some(mine) if mine.allowed_attempts > 0 => {
            Some(format!("{} of {} used", mine.attempts_used, mine.allowed_attempts))
        }
        None if settings.allowed_attempts > 0 => Some(format!("{} allowed", settings.allowed_attempts)),
        _ => None,
    }
}

fn teams(assignment: &v1::Assignment) -> Option<String> {
    let description = match &assignment.team {
        Some(team) => format!("{}: {}", text::clean(&team.name), text::clean(&team::members(team))),
        None => format!("the teams of {}", assignment.team_set),
    };
    (!assignment.team_set.is_empty()).then_some(description)
}

/// Describes the accepted submission types and file extensions, such as `text or files (pdf, txt)`.
pub fn accepted(settings: &v1::AssignmentSettings) -> String {
    let mut kinds: Vec<&str> = settings
        .submission_types()
        .map(|kind| match kind {
            v1::SubmissionType::Text => "text",
            v1::SubmissionType::Files => "files",
            v1::SubmissionType::Directory => "a directory",
            v1::SubmissionType::OnPaper => "on paper",
            v1::SubmissionType::Quiz => "a quiz",
            v1::SubmissionType::None | v1::SubmissionType::Unspecified => "nothing",
        })
        .collect();
    kinds.dedup();
    let extensions = settings.allowed_extensions.join(", ");
    let kinds = kinds.join(" or ");
    if extensions.is_empty() { kinds } else { format!("{kinds} ({extensions})") }
}

/// Returns true if the assignment accepts any of the given submission types.
pub fn accepts(settings: &v1::AssignmentSettings, kinds: &[v1::SubmissionType]) -> bool {
    settings.submission_types().any(|kind| kinds.contains(&kind))
}

/// Returns true if the assignment accepts a whole directory.
pub fn accepts_directory(assignment: &v1::Assignment) -> bool {
    assignment.takes_folders
        || assignment.settings.as_ref().is_some_and(|it| accepts(it, &[v1::SubmissionType::Directory]))
}

/// Returns true if the assignment accepts files with this name's extension.
pub fn accepts_file(name: &str, settings: &v1::AssignmentSettings) -> bool {
    let (name, allowed) = (name.to_lowercase(), &settings.allowed_extensions);
    let has_extension = |ending: &String| name.strip_suffix(&**ending).is_some_and(|stem| stem.ends_with('.'));
    allowed.is_empty() || allowed.iter().any(has_extension)
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    fn assignment(mine: v1::MySubmissionState) -> v1::Assignment {
        let settings = v1::AssignmentSettings { allowed_attempts: 1, ..Default::default() };
        v1::Assignment { settings: Some(settings), mine: Some(mine), ..Default::default() }
    }

    #[test]
    fn shows_own_attempts_and_late_policy() {
        let steps = vec![v1::LateStep { deduct: 1_000, every_seconds: 86_400, ..Default::default() }];
        let rule = Some(v1::LateRule { steps, allowance: "late-days".into(), ..Default::default() });
        let late_terms = Some(v1::LateTerms { rule, payers: vec![v1::LatePayer::default()], ..Default::default() });
        let mine = v1::MySubmissionState {
            attempts_used: 1,
            allowed_attempts: 3,
            late_days_left: Some(2),
            ..Default::default()
        };
        let shown = describe(&v1::Assignment { late_terms, ..assignment(mine) }, "homework", 0);
        assert!(shown.contains("\nAttempts 1 of 3 used\nGroup    homework\n"), "{shown}");
        assert!(shown.contains("\nLate     2 late days left, then 10% off per day or part of a day\n"), "{shown}");
        let for_staff = describe(&v1::Assignment { mine: None, ..assignment(mine) }, "", 0);
        assert!(for_staff.contains("\nAttempts 1 allowed\n"), "{for_staff}");
    }

    #[test]
    fn excused_status_takes_precedence() {
        let mine = v1::MySubmissionState { excused: true, score: Some(POINT), late: true, ..Default::default() };
        assert_eq!(status_text(&assignment(mine), 0), "excused");
    }

    #[test]
    fn status_counts_grades_to_post() {
        let status = |posted| {
            let counts = v1::AssignmentCounts { students: 3, submitted: 2, graded: 2, posted, needs_grading: 0 };
            let settings = Some(v1::AssignmentSettings { published: true, ..Default::default() });
            status_text(&v1::Assignment { settings, counts: Some(counts), ..Default::default() }, 0)
        };
        assert_eq!(status(1), "2 of 3 submitted, 0 to grade, 1 to post");
        assert_eq!(status(2), "2 of 3 submitted, 0 to grade");
    }
}
