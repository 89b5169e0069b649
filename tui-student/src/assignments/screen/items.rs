//! The rows of an assignment's list: its grade, attempts, test results, requests and files.

use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::{Line, Span};

use crate::ui::labels;

/// A row in the list of attempts and files.
#[derive(Clone, Debug)]
pub(super) enum Item {
    /// The posted score and the possible points.
    Grade(i64, i64),
    Attempt {
        submission: Box<v1::Submission>,
        /// Whether this is the attempt that counts. False if there is only one attempt.
        counts: bool,
    },
    /// The results of automatic tests for the latest attempt.
    Check(Box<v1::Check>),
    Pledge(v1::Pledge),
    Request(Box<v1::ExtensionRequest>),
    Attachment(v1::FileRef),
}

/// Describes the status of a late-work request.
pub(super) fn late_work_message(request: &v1::ExtensionRequest) -> String {
    let reason = request.reason.clone();
    let suffix = if reason.is_empty() { String::new() } else { format!(": {reason}") };
    match request.state() {
        v1::ExtensionState::Accepted => format!("Your late-work request was granted{suffix}"),
        v1::ExtensionState::Declined => format!("Your late-work request was declined{suffix}"),
        v1::ExtensionState::Pending | v1::ExtensionState::Unspecified => {
            "You missed the closing date. Your instructor has not decided yet.".into()
        }
    }
}

fn name(item: &Item) -> String {
    match item {
        Item::Attempt { submission, .. } => format!("Attempt {}", submission.attempt),
        Item::Grade(..) => "Grade and feedback".into(),
        Item::Check(_) => "Autograder".into(),
        Item::Pledge(_) => "Unfinished upload".into(),
        Item::Request(_) => "Late work".into(),
        Item::Attachment(file) => file.name.clone(),
    }
}

fn state(item: &Item, ctx: &RenderContext) -> Span<'static> {
    let theme = ctx.theme;
    match item {
        Item::Attempt { submission, counts } => {
            let (label, style) = if submission.late { ("late", theme.warn) } else { ("on time", theme.good) };
            Span::styled(if *counts { format!("{label}, counts") } else { label.into() }, style)
        }
        Item::Grade(score, possible) => {
            Span::styled(labels::format_score(*score, *possible), labels::score_style(*score, *possible, None, ctx))
        }
        Item::Check(check) => match &check.report {
            Some(report) => Span::raw(lectern_frontend::features::checks::check::score(report)),
            None if lectern_frontend::features::checks::check::is_pending(check) => {
                Span::styled("being tested", theme.info)
            }
            None => Span::styled("no result", theme.dim),
        },
        Item::Pledge(_) => Span::styled("NOT submitted", theme.warn),
        Item::Request(request) => match request.state() {
            v1::ExtensionState::Accepted => Span::styled("granted", theme.good),
            v1::ExtensionState::Declined => Span::styled("declined", theme.bad),
            v1::ExtensionState::Pending | v1::ExtensionState::Unspecified => Span::styled("pending", theme.info),
        },
        Item::Attachment(file) => Span::styled(text::size(file.size), theme.dim),
    }
}

fn timestamp_ms(item: &Item) -> Option<i64> {
    match item {
        Item::Attempt { submission, .. } => Some(submission.submitted_at_ms),
        Item::Check(check) => Some(check.ended_at_ms.unwrap_or(check.queued_at_ms)),
        Item::Pledge(pledge) => Some(pledge.pledged_at_ms),
        Item::Request(request) => Some(request.offered_at_ms),
        Item::Grade(..) | Item::Attachment(_) => None,
    }
}

pub(super) fn table() -> Table<Item> {
    let columns = vec![
        Column::new("attempt or file", Width::Fill(1), |item: &Item, _| Line::raw(name(item))).min_width(26),
        Column::new("when", Width::Fixed(17), |item: &Item, ctx| {
            Line::raw(timestamp_ms(item).map_or_default(|at| ctx.time(at)))
        })
        .drop_order(1),
        Column::new("state", Width::Fixed(15), |item: &Item, ctx| Line::from(state(item, ctx))),
    ];
    let key = |item: &Item| match item {
        // Leave the time out of a check's row key, because the time changes when the result arrives.
        Item::Check(_) => name(item),
        _ => format!("{} {}", name(item), timestamp_ms(item).unwrap_or(0)),
    };
    Table::new(columns, key, "No submissions yet.").without_headings()
}
