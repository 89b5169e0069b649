//! The home screen's to-do list. Each task combines an assignment's status on the server with its status on this
//! machine.

use std::collections::BTreeMap;

use lectern_frontend::features::checks::check;
use lectern_frontend::features::courses::home::deadline;
use lectern_proto::v1::{self, NotificationKind};
use lectern_tui_kit::action::OPEN;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::{Line, Span};

use crate::app::model::{AssignmentRef, Model};
use crate::quizzes::screen::view::time_left;
use crate::ui::keys::TESTS;
use crate::ui::labels;

pub type RunningAttempts = BTreeMap<AssignmentRef, v1::QuizAttempt>;

/// How soon a task needs the student's attention. Tasks are listed in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Urgency {
    /// The task is a quiz in progress, is due within a day, is overdue, or has work that hasn't reached the server yet.
    Now,
    /// The submitted work fails its tests, and a new attempt would count.
    Fix,
    /// The work waits for its tests and can still be corrected, or is late and waits for the staff.
    Wait,
    /// The task isn't due soon, or hasn't opened yet.
    Next,
    /// The task is submitted, graded or closed.
    Done,
}

/// An assignment on the to-do list.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Task {
    /// The assignment's dates and status, as reported by the server.
    pub item: v1::DueItem,
    /// Whether the work is queued in this machine's outbox. Queued work is not submitted yet.
    pub queued: bool,
    /// Whether this program is submitting the work right now.
    pub sending: bool,
    /// The quiz attempt in progress, if there is one and it has been loaded.
    pub attempt: Option<v1::QuizAttempt>,
    /// Whether the assignment has an unread grade.
    pub new_grade: bool,
}

impl Task {
    pub fn assignment_ref(&self) -> AssignmentRef {
        AssignmentRef::new(&self.item.course_slug, &self.item.assignment_slug)
    }

    /// Returns true if the latest attempt fails tests that the student can see.
    pub fn is_failing(&self) -> bool {
        self.item.test_summary().as_ref().is_some_and(check::is_failing)
    }

    fn is_being_tested(&self) -> bool {
        self.item.test_summary().is_some_and(|tests| tests.pending)
    }

    pub fn urgency(&self, now_ms: i64) -> Urgency {
        let item = &self.item;
        let is_past = |at: Option<i64>| at.is_some_and(|at| at <= now_ms);
        let is_soon = deadline(item).is_some_and(|at| at < now_ms + labels::SOON_MS);
        let opens_later = item.unlock_at_ms.is_some_and(|at| at > now_ms);
        match item {
            _ if self.queued || self.sending || item.under_way => Urgency::Now,
            _ if item.earn_back_until_ms.is_some() && is_soon => Urgency::Now,
            _ if item.earn_back_until_ms.is_some() => Urgency::Next,
            _ if self.is_failing() && !item.is_settled && !is_past(item.lock_at_ms) => Urgency::Fix,
            _ if self.is_being_tested() && !is_past(item.lock_at_ms) => Urgency::Wait,
            _ if item.late_work_waits => Urgency::Wait,
            _ if item.submitted || item.score.is_some() => Urgency::Done,
            _ if is_past(item.lock_at_ms) => Urgency::Done,
            _ if is_soon && !opens_later => Urgency::Now,
            _ => Urgency::Next,
        }
    }

    /// Returns a short, styled status label.
    pub fn status(&self, ctx: &RenderContext) -> Span<'static> {
        let theme = ctx.theme;
        match &self.attempt {
            _ if self.queued => Span::styled("NOT submitted", theme.bad),
            _ if self.sending => Span::styled("being submitted", theme.info),
            Some(v1::QuizAttempt { ends_at_ms: Some(end), .. }) => {
                Span::styled(time_left(*end, ctx.now_ms), theme.warn)
            }
            _ if self.new_grade && self.item.score.is_some() && self.item.earn_back_until_ms.is_none() => {
                let (score, possible) = (self.item.score.unwrap_or_default(), self.item.points_possible);
                let label = format!("{} {}", labels::format_score(score, possible), ctx.glyphs.unread);
                Span::styled(label, labels::score_style(score, possible, self.item.test_summary(), ctx))
            }
            _ => labels::due_item_status(&self.item, ctx),
        }
    }

    /// Returns a longer explanation of the task's status, if it needs one.
    pub fn explanation(&self) -> Option<String> {
        if self.queued {
            return Some("Queued on this machine, NOT submitted. Keep this app open, and it is sent.".into());
        }
        if self.item.earn_back_until_ms.is_some() {
            return Some(format!("You can resubmit to earn back points. Press {OPEN} to see how many."));
        }
        if self.item.late_work_waits {
            return Some("You missed the closing date. Your instructor decides whether to accept it.".into());
        }
        if self.is_failing() && self.item.tests_unscored {
            return Some(format!("Your latest attempt is submitted, but has no score. Press {TESTS} to see why."));
        }
        if self.is_failing() {
            return Some(format!("Your latest attempt is submitted, but fails tests. Press {TESTS} to see them."));
        }
        if self.is_being_tested() {
            return Some("Your latest attempt is submitted. It is being tested.".into());
        }
        let attempt = self.attempt.as_ref()?;
        let (answered, all) = (attempt.questions_answered, attempt.questions_total);
        Some(format!("Attempt {}: {answered} of {all} answered. Press {OPEN} to continue.", attempt.attempt))
    }
}

/// Builds the to-do list, with the most urgent tasks first.
pub fn tasks(home: &v1::GetHomeResponse, model: &Model, running: &RunningAttempts, now_ms: i64) -> Vec<Task> {
    let has_unread_grade = |assignment_ref: &AssignmentRef| {
        home.unread.iter().any(|it| {
            it.kind() == NotificationKind::Grade
                && (&it.course_slug, &it.assignment_slug) == (&assignment_ref.course, &assignment_ref.assignment)
        })
    };
    let task = |item: &v1::DueItem| {
        let assignment_ref = AssignmentRef::new(&item.course_slug, &item.assignment_slug);
        Task {
            queued: model.queued.contains(&assignment_ref),
            sending: model.sending.contains(&assignment_ref),
            attempt: running.get(&assignment_ref).filter(|_| item.under_way).cloned(),
            new_grade: has_unread_grade(&assignment_ref),
            item: item.clone(),
        }
    };
    let mut tasks: Vec<Task> = home.due.iter().map(task).collect();
    // Within each urgency level, queued work and quizzes in progress come first.
    tasks.sort_by_key(|task| (task.urgency(now_ms), !(task.queued || task.item.under_way)));
    tasks
}

pub fn table() -> Table<Task> {
    let urgency = |task: &Task, ctx: &RenderContext| match task.urgency(ctx.now_ms) {
        Urgency::Now => Line::styled("NOW", ctx.theme.accent),
        Urgency::Fix => Line::styled("FIX", ctx.theme.warn),
        Urgency::Wait => Line::styled("WAIT", ctx.theme.info),
        // Most tasks are simply next, so a label would drown the others.
        Urgency::Next => Line::default(),
        Urgency::Done => Line::styled("DONE", ctx.theme.dim),
    };
    let due = |task: &Task, ctx: &RenderContext| {
        let style = labels::due_style(deadline(&task.item), task.urgency(ctx.now_ms) == Urgency::Done, ctx);
        Line::styled(labels::short_due(deadline(&task.item), ctx), style)
    };
    let columns = vec![
        Column::new("", Width::Fixed(4), urgency).drop_order(3),
        Column::new("title", Width::Fill(1), |task: &Task, _| Line::raw(task.item.title.clone())).min_width(29),
        Column::new("course", Width::Fixed(6), |task: &Task, ctx| {
            Line::styled(task.item.course_slug.clone(), ctx.theme.dim)
        })
        .drop_order(4),
        Column::new("due", Width::Fixed(10), due)
            .right()
            .sorted_by(|a, b| deadline(&a.item).unwrap_or(i64::MAX).cmp(&deadline(&b.item).unwrap_or(i64::MAX))),
        Column::new("at", Width::Fixed(17), |task: &Task, ctx| {
            Line::styled(ctx.optional_time(deadline(&task.item)), ctx.theme.dim)
        })
        .drop_order(5),
        Column::new("state", Width::Fixed(16), |task: &Task, ctx| Line::from(task.status(ctx))).drop_order(2),
    ];
    Table::new(columns, |task: &Task| task.assignment_ref().to_string(), "Nothing is due.")
        .extra_filter_text(|task| task.assignment_ref().to_string())
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;
    use lectern_tui_kit::theme::ThemeName;

    use super::*;

    const NOW_MS: i64 = 100 * labels::SOON_MS;

    fn urgency(item: v1::DueItem) -> Urgency {
        Task { item, ..Task::default() }.urgency(NOW_MS)
    }

    fn due(due_at_ms: i64) -> v1::DueItem {
        v1::DueItem { due_at_ms: Some(due_at_ms), ..v1::DueItem::default() }
    }

    #[test]
    fn urgency_depends_on_dates_and_status() {
        let later = NOW_MS + 2 * labels::SOON_MS;
        assert_eq!(urgency(due(NOW_MS + 1)), Urgency::Now);
        assert_eq!(urgency(due(NOW_MS - 1)), Urgency::Now, "late work is still accepted");
        assert_eq!(urgency(v1::DueItem { lock_at_ms: Some(NOW_MS), ..due(NOW_MS - 1) }), Urgency::Done);
        assert_eq!(urgency(v1::DueItem { submitted: true, ..due(NOW_MS + 1) }), Urgency::Done);
        assert_eq!(urgency(v1::DueItem { unlock_at_ms: Some(NOW_MS + 1), ..due(NOW_MS + 2) }), Urgency::Next);
        assert_eq!(urgency(due(later)), Urgency::Next);
        let graded = v1::DueItem { submitted: true, score: Some(POINT), ..due(NOW_MS - 1) };
        assert_eq!(urgency(v1::DueItem { earn_back_until_ms: Some(later), ..graded }), Urgency::Next);
        assert_eq!(
            urgency(v1::DueItem { under_way: true, submitted: true, ..due(later) }),
            Urgency::Now,
            "an attempt in progress is urgent"
        );
    }

    #[test]
    fn failing_work_needs_a_fix_only_if_one_can_count() {
        let item = v1::DueItem { submitted: true, tests_unscored: true, ..due(NOW_MS + 1) };
        assert_eq!(urgency(item.clone()), Urgency::Fix);
        assert_eq!(urgency(v1::DueItem { is_settled: true, ..item }), Urgency::Done);
    }

    #[test]
    fn queued_work_shows_as_not_submitted() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let item = v1::DueItem { submitted: true, score: Some(8 * POINT), ..due(NOW_MS) };
        let task = Task { item, queued: true, ..Task::default() };
        assert_eq!((&*task.status(&ctx).content, task.urgency(NOW_MS)), ("NOT submitted", Urgency::Now));
    }

    #[test]
    fn unread_grade_does_not_hide_the_offer_to_resubmit() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let item = v1::DueItem { score: Some(POINT), earn_back_until_ms: Some(NOW_MS + 1), ..due(NOW_MS - 1) };
        assert_eq!(Task { item, new_grade: true, ..Task::default() }.status(&ctx).content, "can resubmit");
    }

    #[test]
    fn pending_late_work_shows_as_undecided() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let item = v1::DueItem { missing: true, late_work_waits: true, ..due(NOW_MS - 1) };
        let task = Task { item, ..Task::default() };
        assert_eq!((&*task.status(&ctx).content, task.urgency(NOW_MS)), ("pending", Urgency::Wait));
    }

    #[test]
    fn work_is_not_done_before_its_tests_are() {
        let tests = Some(v1::TestSummary { pending: true, ..Default::default() });
        let item = v1::DueItem { submitted: true, tests, ..due(NOW_MS + 1) };
        assert_eq!(urgency(item.clone()), Urgency::Wait);
        assert_eq!(urgency(v1::DueItem { lock_at_ms: Some(NOW_MS), ..item }), Urgency::Done);
    }
}
