//! The previews of a thread and of an announcement. Neither marks anything as read.

use lectern_frontend::features::messages::threads::ThreadMessages;
use lectern_proto::v1;
use ratatui::text::{Line, Span};

use super::{announcements, messages, threads};
use crate::action::OPEN;
use crate::previews::PreviewCx;
use crate::shared::SharedScreens;
use crate::text;
use crate::widgets::preview::Preview;

/// Builds the preview of a thread: its state, and as many messages as fit.
pub fn thread<P: SharedScreens>(thread: &v1::Thread, pane: &PreviewCx<'_, P>) -> Preview {
    let ctx = pane.ctx;
    let dim = |fact: String| Line::from(Span::styled(fact, ctx.theme.dim));
    let mut facts = vec![threads::state(thread, ctx), dim(text::count(thread.message_count, "message"))];
    if let Some(label) = threads::privacy(thread) {
        facts.insert(0, Span::styled(label, ctx.theme.info).into());
    }
    if !thread.assignment_slug.is_empty() {
        facts.push(dim(format!("on {}", thread.assignment_slug)));
    }
    let mut head = ctx.facts(facts, pane.width);
    if let Some(regrade) = &thread.regrade {
        head.extend(fitted(messages::regrade_line(regrade, P::ROLE, ctx), pane.width));
    }

    let mut groups = vec![head];
    match pane.load(ThreadMessages::of(thread)) {
        Ok(conversation) => {
            for message in &conversation.messages {
                if groups.iter().map(Vec::len).sum::<usize>() > pane.height.into() {
                    break;
                }
                let header = messages::message_header(message, thread, ctx);
                let body = messages::body_lines(message, pane.excerpt(&message.body), pane.width, ctx);
                groups.push([fitted(header, pane.width), body].concat());
            }
            if thread.updated_at_ms > conversation.thread.updated_at_ms {
                groups.push(pane.note(&format!("This thread has changed. Press {OPEN} to read it.")));
            }
        }
        Err(placeholder) => groups.push(placeholder),
    }
    Preview { title: thread.title.clone(), lines: pane.paragraphs(groups) }
}

/// Breaks a line between its spans, so that it fits in `width`. A continued line drops its leading punctuation.
fn fitted(line: Line<'static>, width: u16) -> Vec<Line<'static>> {
    let mut lines: Vec<Line<'static>> = Vec::new();
    for span in line.spans {
        match lines.last_mut() {
            Some(last) if last.width() + span.width() <= width.into() => last.push_span(span),
            _ => {
                let content = span.content.trim_start_matches([' ', ',', ';', '·']).to_owned();
                lines.push(Span::styled(content, span.style).into());
            }
        }
    }
    lines
}

/// Builds the preview of an announcement, which its list has loaded in full.
pub(crate) fn announcement<P: SharedScreens>(announcement: &v1::Announcement, pane: &PreviewCx<'_, P>) -> Preview {
    let groups = [announcements::head_lines(announcement, pane.ctx), pane.message(&announcement.body)];
    Preview { title: announcement.title.clone(), lines: pane.paragraphs(groups) }
}
