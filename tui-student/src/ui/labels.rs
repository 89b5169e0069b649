//! Text and styles for the status and dates of a student's work.

use std::path::Path;

use lectern_client::Reason;
use lectern_frontend::features::checks::check;
pub use lectern_frontend::features::coursework::assignment::{accepted, accepts, accepts_file};
use lectern_frontend::features::coursework::timed;
use lectern_frontend::features::deadlines::{earn_back, lateness};
use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::{files, text};
use ratatui::style::Style;
use ratatui::text::Span;

/// Explains that work has become a late-work request, because the assignment is closed or the allowance can't pay.
pub const KEPT_AS_REQUEST: &str =
    "it is too late. Your work is kept, and your instructor decides whether to accept it.";

/// Explains that work stays in the outbox until the cluster is reachable. This text is shown after the assignment's
/// name.
pub const QUEUED: &str = "is queued here, NOT submitted. Keep this app open, and it is sent.";

/// The status label of a late-work request that the staff haven't decided yet.
const LATE_WORK_PENDING: &str = "pending";

const IN_PROGRESS: &str = "in progress";

/// Shown instead of the description until an assignment opens.
pub const DESCRIPTION_HIDDEN: &str = "The description is shown when the assignment opens.";

/// Explains why a timed assignment takes no work yet.
pub const START_FIRST: &str = "It has a time limit. Start it on the assignment's screen first.";

/// Work due within this many milliseconds counts as due soon.
pub const SOON_MS: i64 = 24 * 3_600_000;

/// Returns the dates that apply to the student: opening, due and closing.
pub fn dates(assignment: &v1::Assignment, ctx: &RenderContext) -> Vec<Span<'static>> {
    let theme = ctx.theme;
    let mine = assignment.mine.unwrap_or_default();
    let done = is_done(&mine);
    let due = effective_due_date(assignment);
    let mut facts = Vec::new();
    if let Some(opens) = mine.unlock_at_ms.filter(|at| *at > ctx.now_ms) {
        facts.push(Span::styled(format!("opens {}", ctx.relative_time(opens)), theme.warn));
    }
    match due {
        Some(at) => {
            let style = due_style(due, done, ctx);
            facts.push(Span::styled(due_text(at, ctx), style));
            facts.push(Span::styled(ctx.time_and_zone(at), theme.dim));
            facts.extend(mine.due_moved_by_outage.then(|| Span::styled("moved after an outage", theme.info)));
        }
        None => facts.push(Span::styled("no due date", theme.dim)),
    }
    if let Some(limit) = timed::describe_limit(assignment) {
        facts.push(Span::styled(limit, theme.info));
    } else if let Some(lock) = mine.lock_at_ms {
        let label = if lock < ctx.now_ms { "closed" } else { "closes" };
        facts.push(Span::styled(format!("{label} {}", ctx.time(lock)), theme.dim));
    }
    facts
}

/// Says when work is due, such as `due in 2 hours` or `was due just now`.
fn due_text(due_at_ms: i64, ctx: &RenderContext) -> String {
    let when = ctx.relative_time(due_at_ms);
    match when.as_str() {
        _ if due_at_ms >= ctx.now_ms => format!("due {when}"),
        "now" => "was due just now".into(),
        _ => format!("was due {when}"),
    }
}

/// Formats the time until a due date compactly, such as `19 h`, `2 d 5 h` or `3 d ago`.
pub fn short_due(due_at_ms: Option<i64>, ctx: &RenderContext) -> String {
    let Some(due) = due_at_ms else { return ctx.glyphs.dash.into() };
    let (minutes, is_past) = (due.abs_diff(ctx.now_ms) / 60_000, due < ctx.now_ms);
    let (hours, days) = (minutes / 60, minutes / 1_440);
    let length = match (days, hours % 24) {
        (0, 0) => format!("{minutes} min"),
        (0, _) => format!("{hours} h"),
        (1..=2, hours @ 1..) if !is_past => format!("{days} d {hours} h"),
        _ => format!("{days} d"),
    };
    if is_past { format!("{length} ago") } else { length }
}

/// Returns the status label of submitted work that is being tested, or that has a test result.
fn tests_status(tests: Option<v1::TestSummary>, ctx: &RenderContext) -> Option<Span<'static>> {
    let tests = tests?;
    if tests.pending {
        return Some(Span::styled("being tested", ctx.theme.info));
    }
    if tests.unscored {
        return Some(Span::styled("no test score", ctx.theme.warn));
    }
    let (part, whole) = check::fraction(&tests);
    let style = if check::is_failing(&tests) { ctx.theme.warn } else { ctx.theme.good };
    let [full, empty] = ctx.meter(part, whole, 5, style);
    Some(Span::styled(format!("tests {}{} {}", full.content, empty.content, check::fraction_text(&tests)?), style))
}

/// Returns the style of a score: a warning if the score is below half or the work fails its tests, and otherwise green.
pub fn score_style(score: i64, possible: i64, tests: Option<v1::TestSummary>, ctx: &RenderContext) -> Style {
    let is_poor = score.saturating_mul(2) < possible || tests.as_ref().is_some_and(check::is_failing);
    if is_poor { ctx.theme.warn } else { ctx.theme.good }
}

/// Returns the reason why an assignment can't have a working folder, if there is one.
pub fn no_folder_message(assignment: &v1::Assignment) -> Option<String> {
    let settings = assignment.settings.as_ref()?;
    if timed::awaits_start(assignment) {
        return Some(START_FIRST.into());
    }
    if assignment.content_hidden {
        return Some("The assignment is not open yet.".into());
    }
    let takes_files = accepts(settings, &[v1::SubmissionType::Files, v1::SubmissionType::Directory]);
    (!takes_files).then(|| format!("This assignment accepts {}, not files.", accepted(settings)))
}

/// Names who saved a version of a draft: the teammate, or the device if the draft is the student's own.
pub fn saved_by(draft: &v1::DraftRevision) -> String {
    text::clean(draft.writer.as_ref().map_or(&draft.device_label, |writer| &writer.name))
}

/// Reports a new working folder.
pub fn folder_created(folder: &Path) -> String {
    format!("Your folder is {}.", files::display(folder))
}

/// Returns the style for a due date. Overdue work and work due soon are highlighted, unless `done` is true.
pub fn due_style(due_at_ms: Option<i64>, done: bool, ctx: &RenderContext) -> Style {
    match due_at_ms {
        Some(due) if !done && due < ctx.now_ms => ctx.theme.bad,
        Some(due) if !done && due < ctx.now_ms + SOON_MS => ctx.theme.warn,
        _ => ctx.theme.text,
    }
}

/// Returns the status label of an item in the home screen's to-do list.
pub fn due_item_status(item: &v1::DueItem, ctx: &RenderContext) -> Span<'static> {
    let theme = ctx.theme;
    match item {
        v1::DueItem { under_way: true, .. } => Span::styled(IN_PROGRESS, theme.warn),
        v1::DueItem { earn_back_until_ms: Some(_), .. } => Span::styled("can resubmit", theme.info),
        v1::DueItem { score: Some(score), .. } => {
            let style = score_style(*score, item.points_possible, item.test_summary(), ctx);
            Span::styled(format!("graded {}", format_score(*score, item.points_possible)), style)
        }
        v1::DueItem { submitted: true, .. } => {
            tests_status(item.test_summary(), ctx).unwrap_or_else(|| Span::styled("submitted", theme.good))
        }
        v1::DueItem { late_work_waits: true, .. } => Span::styled(LATE_WORK_PENDING, theme.info),
        v1::DueItem { missing: true, .. } => Span::styled("missing", theme.bad),
        v1::DueItem { uploading: true, .. } => Span::styled("uploading", theme.info),
        v1::DueItem { has_draft: true, .. } => Span::styled("draft saved", theme.info),
        _ if item.unlock_at_ms.is_some_and(|at| at > ctx.now_ms) => Span::styled("not open yet", theme.dim),
        _ if item.lock_at_ms.is_some_and(|at| at <= ctx.now_ms) => Span::styled("closed", theme.dim),
        _ => Span::styled("not started", theme.dim),
    }
}

/// Returns the status label of an assignment, or its score if it is graded.
pub fn assignment_status(assignment: &v1::Assignment, ctx: &RenderContext) -> Span<'static> {
    let theme = ctx.theme;
    let Some(mine) = &assignment.mine else { return Span::raw("") };
    if mine.excused {
        return Span::styled("excused", theme.info);
    }
    if mine.under_way {
        return Span::styled(IN_PROGRESS, theme.warn);
    }
    if let Some(score) = mine.score {
        let possible = assignment.settings.as_ref().map_or(0, |settings| settings.points_possible);
        if earn_back::open_until(assignment, ctx.now_ms).is_some() {
            return Span::styled(format!("{}, can resubmit", format_score(score, possible)), theme.info);
        }
        return Span::styled(format_score(score, possible), score_style(score, possible, mine.test_summary(), ctx));
    }
    if let Some(status) = tests_status(mine.test_summary(), ctx) {
        return if mine.late { Span::styled(format!("late, {}", status.content), theme.warn) } else { status };
    }
    match mine {
        v1::MySubmissionState { submitted_at_ms: Some(_), late: true, .. } => {
            Span::styled("submitted late", theme.warn)
        }
        v1::MySubmissionState { submitted_at_ms: Some(_), .. } => Span::styled("submitted", theme.good),
        v1::MySubmissionState { late_work_waits: true, .. } => Span::styled(LATE_WORK_PENDING, theme.info),
        v1::MySubmissionState { missing: true, .. } => Span::styled("missing", theme.bad),
        _ => unsubmitted_status(mine, ctx),
    }
}

/// Returns the status label of work that is neither submitted nor missing.
fn unsubmitted_status(mine: &v1::MySubmissionState, ctx: &RenderContext) -> Span<'static> {
    let theme = ctx.theme;
    match mine {
        v1::MySubmissionState { under_way: true, .. } => Span::styled(IN_PROGRESS, theme.warn),
        v1::MySubmissionState { uploading: true, .. } => Span::styled("uploading", theme.info),
        v1::MySubmissionState { has_draft: true, .. } => Span::styled("draft saved", theme.info),
        _ if mine.unlock_at_ms.is_some_and(|at| at > ctx.now_ms) => Span::styled("not open yet", theme.dim),
        _ => Span::styled("not started", theme.dim),
    }
}

/// Returns true if the work is submitted, graded or excused, so its due date no longer matters.
pub fn is_done(mine: &v1::MySubmissionState) -> bool {
    mine.submitted_at_ms.is_some() || mine.score.is_some() || mine.excused
}

/// Returns a label that says whether an attempt was on time, and how many late days it used.
pub fn timeliness(submission: &v1::Submission, ctx: &RenderContext) -> Span<'static> {
    let style = if submission.late { ctx.theme.warn } else { ctx.theme.good };
    Span::styled(lateness::timeliness(submission), style)
}

/// Formats a score, such as `9.5 / 10`.
pub fn format_score(score: i64, possible: i64) -> String {
    format!("{} / {}", text::points(score), text::points(possible))
}

/// Returns the status label of a row in the grades table. `work` is the state of the row's work, if it is unsubmitted.
pub fn grade_status(row: &v1::MyGrade, work: Option<&v1::MySubmissionState>, ctx: &RenderContext) -> Span<'static> {
    let theme = ctx.theme;
    match (&row.grade, row.missing, row.late, row.state()) {
        _ if row.excused => Span::styled("excused", theme.info),
        (Some(_), ..) if row.dropped => Span::styled("graded, dropped", theme.dim),
        (Some(grade), ..) if !grade.grade_matches_current_submission => {
            Span::styled("graded (an earlier attempt)", theme.warn)
        }
        (Some(grade), ..) => Span::styled("graded", score_style(grade.score, row.points_possible, None, ctx)),
        (None, ..) if row.late_work_waits => Span::styled(LATE_WORK_PENDING, theme.info),
        (None, true, ..) => Span::styled("missing", theme.bad),
        (None, _, true, _) => Span::styled("submitted late", theme.warn),
        (None, _, _, v1::WorkflowState::Submitted | v1::WorkflowState::Graded) => Span::styled("submitted", theme.info),
        (None, ..) => work.map_or_else(|| Span::styled("not submitted", theme.dim), |it| unsubmitted_status(it, ctx)),
    }
}

/// Returns an error message if the assignment doesn't accept text.
pub fn text_not_accepted_message(settings: &v1::AssignmentSettings) -> Option<String> {
    let refuses = !accepts(settings, &[v1::SubmissionType::Text]);
    refuses.then(|| format!("This assignment accepts {}, not text.", accepted(settings)))
}

/// Returns an error message if a submission is certain to fail, because the assignment isn't open yet or all attempts
/// are used.
pub fn cannot_submit_message(assignment: &v1::Assignment, now_ms: i64) -> Option<String> {
    let mine = assignment.mine.unwrap_or_default();
    if mine.unlock_at_ms.is_some_and(|at| at > now_ms) {
        return Some("It is not open yet.".into());
    }
    no_attempts_left_message(mine.attempts_used, mine.allowed_attempts)
}

/// Returns an error message if all attempts are used. If `allowed` is 0, there is no limit.
pub fn no_attempts_left_message(used: u32, allowed: u32) -> Option<String> {
    (allowed > 0 && used >= allowed).then(|| match allowed {
        1 => "You have used your only attempt.".into(),
        _ => format!("You have used all {allowed} attempts."),
    })
}

/// Returns a warning if the next attempt is the last one allowed.
pub fn last_attempt_warning(used: u32, allowed: u32) -> Option<String> {
    (allowed > 0 && used + 1 == allowed).then(|| match allowed {
        1 => "This is your only attempt.".into(),
        _ => format!("This is the last of your {allowed} attempts."),
    })
}

/// Returns the due date that applies to this student.
pub fn effective_due_date(assignment: &v1::Assignment) -> Option<i64> {
    match &assignment.mine {
        Some(mine) => mine.due_at_ms,
        None => assignment.settings.as_ref()?.due_at_ms,
    }
}

/// Returns the student's due date, or the closing date if there is no due date.
pub fn due_or_closing_date(assignment: &v1::Assignment) -> Option<i64> {
    effective_due_date(assignment).or(assignment.mine.and_then(|mine| mine.lock_at_ms))
}

/// Says why work has to wait, given an error's machine-readable reason.
pub fn obstacle(reason: &str) -> &'static str {
    match Reason::named(reason) {
        Some(Reason::DisksFull) => "the server's disks are full",
        Some(Reason::Busy) => "the server is busy",
        Some(Reason::ServerTooOld) => "the server is too old for this app",
        _ => "the server is unavailable",
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;
    use lectern_tui_kit::theme::ThemeName;

    use super::*;

    #[test]
    fn formats_short_due_date() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        for (minutes, label) in [(5, "5 min"), (190, "3 h"), (1_440, "1 d"), (1_560, "1 d 2 h"), (-1_560, "1 d ago")] {
            assert_eq!(short_due(Some(minutes * 60_000), &ctx), label);
        }
    }

    #[test]
    fn status_of_late_work_includes_test_status() {
        let tests = Some(v1::TestSummary { pending: true, ..Default::default() });
        let mine = v1::MySubmissionState { submitted_at_ms: Some(1), late: true, tests, ..Default::default() };
        let assignment = v1::Assignment { mine: Some(mine), ..v1::Assignment::default() };
        let ctx = RenderContext::new(ThemeName::Mono, false);
        assert_eq!(assignment_status(&assignment, &ctx).content, "late, being tested");
    }

    #[test]
    fn graded_item_shows_score_instead_of_submitted() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let submitted = v1::DueItem { submitted: true, points_possible: 5 * POINT, ..v1::DueItem::default() };
        assert_eq!(due_item_status(&submitted, &ctx).content, "submitted");
        let graded = v1::DueItem { score: Some(3 * POINT), ..submitted };
        assert_eq!(due_item_status(&graded, &ctx).content, "graded 3 / 5");
    }

    #[test]
    fn quiz_in_progress_shows_its_status_instead_of_earlier_score() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let retake = v1::DueItem { under_way: true, submitted: true, score: Some(POINT), ..v1::DueItem::default() };
        assert_eq!(due_item_status(&retake, &ctx).content, "in progress");
        let mine = v1::MySubmissionState { under_way: true, score: Some(POINT), ..Default::default() };
        let assignment = v1::Assignment { mine: Some(mine), ..v1::Assignment::default() };
        assert_eq!(assignment_status(&assignment, &ctx).content, "in progress");
    }
}
