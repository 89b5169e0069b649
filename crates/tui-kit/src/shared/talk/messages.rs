//! A thread as it is read: who sees it, what it came to, and its messages.

use lectern_cli::format::regrade_state;
use lectern_cli::regrade;
use lectern_cli::threads::{hidden, publication_status};
use lectern_cli::tutor::HELD;
use lectern_proto::v1;
use ratatui::text::{Line, Span};

use super::{Conversation, Role, threads, tutor};
use crate::render_context::RenderContext;
use crate::text;
use crate::widgets::markdown;

/// The whole thread as lines of this width.
pub(super) fn lines(conversation: &Conversation, role: Role, width: u16, look: &RenderContext) -> Vec<Line<'static>> {
    let theme = look.theme;
    let thread = &conversation.thread;
    let mut state = vec![Span::raw("This thread is ")];
    state.extend(threads::state(thread, look).spans);
    let mut lines = vec![Line::from(state)];
    let seen_by = seen_by(thread);
    let beside = format!("; {seen_by}");
    if lines[0].width() + text::width(&beside) <= width.into() {
        lines[0].push_span(Span::styled(beside, theme.dim));
    } else {
        lines.extend(text::wrapped(seen_by, width, theme.dim));
    }
    lines.extend(thread.regrade.as_ref().map(|regrade| regrade_line(regrade, role, look)));
    if let Some(standing) = publication_status(thread, &conversation.messages) {
        lines.extend(text::wrapped(standing, width, theme.info));
    }
    for message in &conversation.messages {
        lines.push(Line::default());
        lines.push(head(message, thread, look));
        let body = if message.held && message.body.is_empty() { HELD } else { message.body.trim_end() };
        lines.extend(markdown::message(body, width, look));
    }
    if let Some(advice) = tutor::advice(conversation, role, look) {
        lines.push(Line::default());
        lines.extend(text::wrapped(&advice, width, theme.dim));
    }
    lines
}

/// Returns who reads a thread, and whether by name: the staff know who asked.
fn seen_by(thread: &v1::Thread) -> &'static str {
    let of_team = thread.regrade.as_ref().is_some_and(|regrade| !regrade::team(regrade).is_empty());
    match thread.visibility() {
        v1::ThreadVisibility::Private if of_team => "only the asker's team and staff see it",
        v1::ThreadVisibility::Private => "only the asker and staff see it",
        _ if thread.anonymous => "the whole course sees it; anonymous to other students",
        _ => "the whole course sees it",
    }
}

/// Returns what a regrade request came to, or for whom it waits.
fn regrade_line(regrade: &v1::Regrade, role: Role, look: &RenderContext) -> Line<'static> {
    let active = regrade.state() == v1::RegradeState::Active;
    let style = if active { look.theme.warn } else { look.theme.accent };
    let mut spans = vec![Span::raw("Regrade request: "), Span::styled(regrade_state(regrade), style)];
    let scores = regrade::scores(regrade);
    if !scores.is_empty() {
        spans.push(Span::raw(format!(", {scores}")));
    }
    if active && role == Role::Staff {
        let who = if regrade.mine { "you".into() } else { regrade::waits_for(regrade) };
        spans.push(Span::styled(format!("; waits for {who}"), look.theme.dim));
    }
    let team = regrade::team(regrade);
    if !team.is_empty() {
        spans.push(Span::styled(format!("; also for {team}"), look.theme.dim));
    }
    Line::from(spans)
}

fn head(message: &v1::ThreadMessage, thread: &v1::Thread, look: &RenderContext) -> Line<'static> {
    let theme = look.theme;
    let name = match &message.author {
        Some(author) if !author.name.is_empty() => text::clean(&author.name),
        _ if thread.anonymous => "anonymous".into(),
        _ => "somebody".into(),
    };
    let mut spans = vec![Span::styled(name, theme.title)];
    if message.from_staff {
        spans.push(Span::styled(" (staff)", theme.info));
    }
    spans.extend(tutor::mark(message, look));
    spans.extend(hidden(message).map(|words| Span::styled(format!(" ({words})"), theme.warn)));
    spans.push(Span::styled(format!(" {} {}", look.glyphs.separator, look.time(message.created_at_ms)), theme.dim));
    if message.unread {
        spans.push(Span::styled(format!(" {} new", look.glyphs.unread), theme.info));
    }
    Line::from(spans)
}
