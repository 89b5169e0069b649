//! Renders a thread: its state, its visibility, the outcome of any regrade request, and its messages.

use lectern_frontend::features::grading::regrade;
use lectern_frontend::features::messages::threads::{hidden_label, publication_status};
use lectern_frontend::features::messages::tutor::HELD;
use lectern_frontend::text::format::regrade_state;
use lectern_proto::v1;
use ratatui::text::{Line, Span};

use super::{Conversation, Role, threads, tutor};
use crate::render_context::RenderContext;
use crate::text;
use crate::widgets::markdown;

/// Renders the whole thread as lines wrapped to `width`.
pub(super) fn lines(conversation: &Conversation, role: Role, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    let thread = &conversation.thread;
    let mut state = vec![Span::raw("This thread is ")];
    state.extend(threads::state(thread, ctx).spans);
    let mut lines = vec![Line::from(state)];
    let visibility = visibility_label(thread);
    let suffix = format!("; {visibility}");
    if lines[0].width() + text::width(&suffix) <= width.into() {
        lines[0].push_span(Span::styled(suffix, theme.dim));
    } else {
        lines.extend(text::wrapped(visibility, width, theme.dim));
    }
    lines.extend(thread.regrade.as_ref().map(|regrade| regrade_line(regrade, role, ctx)));
    if let Some(standing) = publication_status(thread, &conversation.messages) {
        lines.extend(text::wrapped(standing, width, theme.info));
    }
    for message in &conversation.messages {
        lines.push(Line::default());
        lines.push(message_header(message, thread, ctx));
        lines.extend(body_lines(message, &message.body, width, ctx));
    }
    if let Some(advice) = tutor::key_hints(conversation, role, ctx) {
        lines.push(Line::default());
        lines.extend(text::wrapped(&advice, width, theme.dim));
    }
    lines
}

/// Renders `body`, which is all or the start of a message's text, or a notice if it awaits the staff's approval.
pub(super) fn body_lines(
    message: &v1::ThreadMessage,
    body: &str,
    width: u16,
    ctx: &RenderContext,
) -> Vec<Line<'static>> {
    if message.held && body.is_empty() {
        markdown::generated(HELD, width, ctx)
    } else if message.tutor.is_some() {
        markdown::generated(body.trim_end(), width, ctx)
    } else {
        markdown::message(body, width, ctx)
    }
}

/// Describes who can see the thread, and whether it is anonymous. Staff always see who asked.
fn visibility_label(thread: &v1::Thread) -> &'static str {
    let is_team_regrade = thread.regrade.as_ref().is_some_and(|regrade| !regrade::team(regrade).is_empty());
    match thread.visibility() {
        v1::ThreadVisibility::Private if is_team_regrade => "only the asker's team and staff see it",
        v1::ThreadVisibility::Private if thread.from_staff => "only the student and staff see it",
        v1::ThreadVisibility::Private => "only the asker and staff see it",
        _ if thread.awaits_exam_end => "only the asker and staff see it until the exam has closed for everybody",
        _ if thread.anonymous => "the whole course sees it; anonymous to other students",
        _ => "the whole course sees it",
    }
}

/// Renders a regrade request's state, scores and team. If the request is active, staff also see who has to answer it.
pub(super) fn regrade_line(regrade: &v1::Regrade, role: Role, ctx: &RenderContext) -> Line<'static> {
    let active = regrade.state() == v1::RegradeState::Active;
    let style = if active { ctx.theme.warn } else { ctx.theme.accent };
    let mut spans = vec![Span::raw("Regrade request: "), Span::styled(regrade_state(regrade), style)];
    let scores = regrade::scores(regrade);
    if !scores.is_empty() {
        spans.push(Span::raw(format!(", {scores}")));
    }
    if active && role == Role::Staff {
        let who = if regrade.mine { "you".into() } else { regrade::reviewer(regrade) };
        spans.push(Span::styled(format!("; assigned to {who}"), ctx.theme.dim));
    }
    let team = regrade::team(regrade);
    if !team.is_empty() {
        spans.push(Span::styled(format!("; also for {team}"), ctx.theme.dim));
    }
    Line::from(spans)
}

pub(super) fn message_header(message: &v1::ThreadMessage, thread: &v1::Thread, ctx: &RenderContext) -> Line<'static> {
    let theme = ctx.theme;
    let name = match &message.author {
        Some(author) if !author.name.is_empty() => author.name.clone(),
        _ if thread.anonymous => "anonymous".into(),
        _ => "somebody".into(),
    };
    let mut spans = vec![Span::styled(name, theme.title)];
    if message.from_staff {
        spans.push(Span::styled(" (staff)", theme.info));
    }
    spans.extend(tutor::mark(message, ctx));
    spans.extend(hidden_label(message).map(|label| Span::styled(format!(" ({label})"), theme.warn)));
    spans.push(Span::styled(format!(" {} {}", ctx.glyphs.separator, ctx.time(message.created_at_ms)), theme.dim));
    if message.unread {
        spans.push(Span::styled(format!(" {} new", ctx.glyphs.unread), theme.info));
    }
    Line::from(spans)
}
