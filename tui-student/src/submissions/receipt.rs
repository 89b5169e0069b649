//! Draws a submission's receipt in the style of a paper ticket. It shows what was submitted, when, and the start of
//! each digest.

use lectern_proto::v1;
use lectern_tui_kit::render_context::{Canvas, RenderContext, is_short};
use lectern_tui_kit::text;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, BorderType, Padding};

use crate::ui::labels;

/// The width of the receipt in columns, including its frame.
const WIDTH: u16 = 62;
/// How many bytes of a digest are shown. This is enough to compare digests by eye.
const DIGEST_PREFIX_BYTES: usize = 8;
/// The width of the name column next to the digests.
const NAME_WIDTH: usize = 30;

/// Draws the receipt at the top of `area`, and returns the remaining area below it. `signed` says whether the signed
/// receipt is saved on this machine.
pub fn view(submission: &v1::Submission, signed: bool, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
    let width = WIDTH.min(area.width);
    let framed = !canvas.ctx.plain && !is_short(area);
    let inner_width = if framed { width.saturating_sub(4) } else { area.width };
    let mut lines = lines(submission, signed, inner_width, canvas.ctx);
    // Leave some rows for the text below the receipt.
    let max_lines = usize::from(area.height.saturating_sub(if framed { 7 } else { 4 }).max(2));
    if lines.len() > max_lines {
        let hidden = lines.len() - max_lines + 1;
        lines.truncate(max_lines - 1);
        lines.push(Line::styled(format!("… and {}", text::count(hidden as u64, "more line")), canvas.ctx.theme.dim));
    }
    let rows = u16::try_from(lines.len()).unwrap_or(u16::MAX);
    let (ticket, used) = if framed {
        let x = area.x + (area.width - width) / 2;
        let frame = Rect { x, width, height: rows + 2, ..area };
        let theme = canvas.ctx.theme;
        let block = Block::bordered()
            .border_type(BorderType::Double)
            .border_style(theme.good)
            .padding(Padding::horizontal(1))
            .title(Line::styled(" RECEIPT ", theme.title));
        let inner = block.inner(frame);
        canvas.draw(block, frame);
        (inner, rows + 3)
    } else {
        (Rect { height: rows.min(area.height), ..area }, rows + u16::from(!is_short(area)))
    };
    canvas.lines(ticket, lines);
    let used = used.min(area.height);
    Rect { y: area.y + used, height: area.height - used, ..area }
}

/// Returns the receipt's lines: the assignment, the attempt, whether it was on time, the submission time, and the
/// digests of the text and files.
fn lines(submission: &v1::Submission, signed: bool, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
    let (theme, glyphs) = (ctx.theme, ctx.glyphs);
    let assignment_ref = format!("{}/{}", submission.course_slug, submission.assignment_slug);
    let heading = format!("{assignment_ref} {} attempt {}", glyphs.separator, submission.attempt);
    let timely = labels::timeliness(submission, ctx);
    let mark = if submission.late { String::new() } else { format!("{} ", glyphs.done) };
    let timely = Span::styled(format!("{mark}{}", timely.content.to_uppercase()), timely.style);
    let mut lines = vec![
        justify(Span::styled(heading, theme.title), timely, width),
        Line::raw(format!("Submitted {}", ctx.time_and_zone(submission.submitted_at_ms))),
        Line::styled(if signed { format!("Stored {} signed", glyphs.separator) } else { "Stored".into() }, theme.good),
        // A dashed line, like the perforation on a ticket.
        Line::styled("- ".repeat(usize::from(width) / 2), theme.dim),
    ];
    let part = |name: &str, digest: &[u8]| {
        let name = text::pad(&text::clean(name), NAME_WIDTH.min(usize::from(width) / 2), glyphs.ellipsis);
        Line::from(vec![Span::raw(name), Span::styled(format!("  {}", digest_prefix(digest, ctx)), theme.dim)])
    };
    if !submission.text_digest.is_empty() {
        lines.push(part("text", &submission.text_digest));
    }
    lines.extend(submission.files.iter().map(|file| part(&file.name, &file.digest)));
    if !submission.comment.is_empty() {
        lines.extend(text::wrapped(&format!("Note: {}", submission.comment), width, theme.text));
    }
    lines
}

/// Puts `left` and `right` at opposite ends of a line. The two spans are always at least two spaces apart, even if the
/// line then exceeds `width`.
fn justify(left: Span<'static>, right: Span<'static>, width: u16) -> Line<'static> {
    let taken = left.width() + right.width();
    let gap = usize::from(width).saturating_sub(taken).max(2);
    Line::from(vec![left, Span::raw(" ".repeat(gap)), right])
}

/// Formats the start of a digest as groups of hex digits: `f0ec 294b 3732 9084 …`.
fn digest_prefix(digest: &[u8], ctx: &RenderContext) -> String {
    let groups: Vec<String> = digest.chunks(2).take(DIGEST_PREFIX_BYTES / 2).map(lectern_frontend::text::hex).collect();
    format!("{} {}", groups.join(" "), ctx.glyphs.ellipsis)
}
