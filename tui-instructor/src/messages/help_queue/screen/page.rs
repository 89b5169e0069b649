//! Lays out the text of a ticket and of a group.

use lectern_diagnosis::split_hint;
use lectern_frontend::features::checks::check;
use lectern_proto::v1;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::widgets::markdown;
use lectern_tui_kit::{code, text};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::messages::help_queue::keys::ANSWER;
use crate::messages::help_queue::ticket::Details;
use crate::messages::help_queue::wording;

struct Page<'a> {
    lines: Vec<Line<'static>>,
    width: u16,
    ctx: &'a RenderContext,
}

impl Page<'_> {
    fn text(&mut self, text: &str, style: Style) {
        if !text.trim().is_empty() {
            self.lines.extend(text::wrapped(text.trim_end(), self.width, style));
        }
    }

    /// Adds a blank line, and then the text.
    fn section(&mut self, text: &str, style: Style) {
        self.lines.push(Line::default());
        self.text(text, style);
    }

    fn failing_test(&self, ticket: &v1::Ticket) -> String {
        format!("{} {}", self.ctx.glyphs.failed, ticket.test)
    }

    /// Adds a file's lines with their numbers. A line that is too long loses its colours.
    fn source(&mut self, name: &str, content: &str) {
        let theme = self.ctx.theme;
        let content = content.replace('\t', "    ");
        let digits = content.lines().count().to_string().len();
        let width = usize::from(self.width).saturating_sub(digits + 1).max(1);
        let tokens = code::language(name).map_or_default(|language| code::tokenize(language, &content));

        for (index, line) in content.lines().enumerate() {
            let rows: Vec<Vec<Span<'static>>> = if text::width(line) <= width {
                let spans = code::coloured(line, tokens.get(index).map_or(&[], Vec::as_slice), &theme);
                vec![spans.into_iter().map(|span| Span::styled(span.content.into_owned(), span.style)).collect()]
            } else {
                text::wrap(line, width).into_iter().map(|row| vec![Span::raw(row)]).collect()
            };

            let mut number = (index + 1).to_string();
            for mut spans in rows {
                spans.insert(0, Span::styled(format!("{:>digits$} ", std::mem::take(&mut number)), theme.dim));
                self.lines.push(Line::from(spans));
            }
        }
    }
}

/// Lays out the failing test, the code and what the tutor has said.
pub fn details(details: &Details, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    let ticket = &details.ticket;
    let mut page = Page { lines: Vec::new(), width, ctx };

    let hints = if details.hints.is_empty() { "" } else { " (the tutor's hints are at the end)" };
    page.section(&format!("{}{hints}", wording::shared_work(details)), theme.dim);
    if !ticket.test.is_empty() {
        page.text(&page.failing_test(ticket), theme.bad);
    }
    match (details.failure(), &details.check) {
        (Some(failure), _) => {
            let (hint, output) = split_hint(&failure);
            page.text(&compact(output), theme.text);
            page.text(&hint.map_or_default(|hint| format!("They have seen: {hint}")), theme.info);
        }
        (None, Some(found)) => page.text(&check::describe(found, false), theme.text),
        (None, None) => {}
    }

    for (name, content) in &details.files {
        page.section(name, theme.title);
        match content {
            Some(content) => page.source(name, content),
            None => page.text("This file isn't shown here.", theme.dim),
        }
    }

    for hint in &details.hints {
        page.section(&format!("The tutor, asked: {}", text::first_line(&hint.question)), theme.title);
        page.lines.extend(markdown::generated(&text::clean_body(&hint.answer), width, ctx));
    }
    page.lines
}

/// Puts a comparison of single lines on three rows, which leaves room for the code.
fn compact(output: &str) -> String {
    let Some(found) = lectern_diagnosis::Comparison::parse(output) else { return output.to_owned() };
    let rows = [("input", found.input), ("expected", found.expected), ("got", found.actual)];
    if !found.preamble.trim().is_empty() || rows.iter().any(|(_, value)| value.trim_end().contains('\n')) {
        return output.to_owned();
    }
    rows.map(|(label, value)| format!("{label:<9} {}", value.trim_end())).join("\n")
}

/// Lays out the students of a group, without anybody's code or output.
pub fn group(tickets: &[&v1::Ticket], width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let theme = ctx.theme;
    let mut page = Page { lines: Vec::new(), width, ctx };
    let Some(first) = tickets.first() else {
        page.text("You are helping nobody now.", theme.dim);
        return page.lines;
    };

    if !first.test.is_empty() {
        page.text(&format!("{} in {}", page.failing_test(first), first.assignment_slug), theme.bad);
        let answer = match &*first.answer {
            "" => page
                .ctx
                .key_hint(&format!("Press {ANSWER} to write an answer. Everybody who fails this test will see it.")),
            answer => format!("Answer: {answer}"),
        };
        page.text(&answer, theme.info);
    }

    page.lines.push(Line::default());
    for ticket in tickets {
        let seat = if ticket.seat.is_empty() { String::new() } else { format!(" ({})", ticket.seat) };
        page.text(&format!("{}{seat}", wording::student(ticket)), theme.title);
        page.text(&ticket.question, theme.text);
    }
    page.section("Code is hidden here, because the group may see your screen.", theme.dim);
    page.lines
}
