//! Lays out the parts of a submission one below the other, each under a heading. A part is laid out when it is first
//! needed.

use std::cell::OnceCell;
use std::rc::Rc;

use lectern_documents::extract::is_notebook;
use lectern_proto::v1;
use lectern_tui_kit::action::REFRESH;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::shared::check;
use lectern_tui_kit::{placeholders, text};
use ratatui::text::{Line, Span};

use super::parts::{self, Note, Part, Row, RowCache};
use super::work_scroll::{Parts, Spot};
use crate::grading::marking::keys::OPEN_IN_VIEWER;
use crate::grading::marking::work::{FileText, MAX_SHOWN_FILES, Work};

/// The minimum width for showing line numbers.
const MIN_NUMBERED_WIDTH: u16 = 44;

pub struct Source<'a> {
    /// The student's username.
    pub user: &'a str,
    pub work: &'a Work,
    /// Returns the content of the file with this id, if it is loaded.
    pub file_text: &'a dyn Fn(&str) -> Option<&'a FileText>,
    /// Returns the line comments on the file with this id, or on the text if the id is empty.
    pub notes: &'a dyn Fn(&str) -> Vec<Note>,
    pub cache: &'a RowCache,
}

enum Body {
    /// A text, and the number of digits in its line numbers. Without digits, there are no numbers.
    Text(Rc<Vec<Row>>, usize),
    /// Test results or the reason why a file isn't shown, and a hint about a key that works on the current part.
    Lines(Vec<Line<'static>>, Option<String>),
}

/// The rows of a submission in one frame.
pub struct Sections<'a> {
    source: Source<'a>,
    parts: Vec<Part>,
    bodies: Vec<OnceCell<Body>>,
    width: u16,
    ctx: &'a RenderContext,
}

/// Returns the row of a part's heading. From the second part on, a blank row comes first.
pub fn heading_of(part: usize) -> Spot {
    Spot { part, row: usize::from(part > 0) }
}

impl<'a> Sections<'a> {
    /// Returns the sections of a submission, or `None` if it has no parts.
    pub fn new(source: Source<'a>, width: u16, ctx: &'a RenderContext) -> Option<Self> {
        let parts = parts::list(source.work);
        let bodies = parts.iter().map(|_| OnceCell::new()).collect();
        (!parts.is_empty()).then_some(Self { source, parts, bodies, width, ctx })
    }

    /// Returns the first and the last row of a line, with its comments. The first line includes the heading.
    pub fn rows_of(&self, part: usize, line: usize) -> Option<[Spot; 2]> {
        let Body::Text(rows, _) = self.body(part)? else { return None };
        let spot = |row: usize| Spot { part, row: self.head_height(part) + row };
        let start = rows.partition_point(|row| row.line() < line);
        let end = rows.partition_point(|row| row.line() <= line);
        let first = if line == 1 { heading_of(part) } else { spot(start) };
        Some([first, spot(end.saturating_sub(1))])
    }

    /// Returns the 1-based number of the line that a row belongs to.
    pub fn line_at(&self, spot: Spot) -> Option<usize> {
        let Body::Text(rows, _) = self.body(spot.part)? else { return None };
        rows.get(spot.row.checked_sub(self.head_height(spot.part))?).map(Row::line)
    }

    /// Renders a row. `current` is the part to highlight, and `selected_line` is a line in it.
    pub fn render(&self, spot: Spot, current: Option<usize>, selected_line: Option<usize>) -> Line<'static> {
        let is_current = current == Some(spot.part);
        let Some(row) = spot.row.checked_sub(self.head_height(spot.part)) else {
            return if spot == heading_of(spot.part) { self.heading(spot.part, is_current) } else { Line::default() };
        };
        let line = match self.body(spot.part) {
            Some(Body::Text(rows, digits)) => {
                rows.get(row).map(|row| self.text_row(row, *digits, is_current && selected_line == Some(row.line())))
            }
            Some(Body::Lines(lines, hint)) => {
                let hint = hint
                    .as_ref()
                    .filter(|_| is_current)
                    .map(|hint| Line::styled(self.ctx.key_hint(hint), self.ctx.theme.dim));
                lines.get(row).cloned().or(hint)
            }
            None => None,
        };
        line.unwrap_or_default()
    }

    /// Returns the number of rows above a part's content. A single part needs no heading.
    fn head_height(&self, part: usize) -> usize {
        if self.parts.len() == 1 { 0 } else { heading_of(part).row + 1 }
    }

    fn heading(&self, part: usize, is_current: bool) -> Line<'static> {
        let theme = self.ctx.theme;
        let name = self.parts[part].name(self.source.work);
        if self.ctx.plain {
            return Line::raw(format!("== {name} =="));
        }

        let rest = usize::from(self.width).saturating_sub(text::width(&name) + 4);
        Line::from(vec![
            Span::styled("── ", theme.border),
            Span::styled(name, if is_current { theme.accent } else { theme.title }),
            Span::styled(format!(" {}", "─".repeat(rest)), theme.border),
        ])
    }

    fn text_row(&self, row: &Row, digits: usize, is_selected: bool) -> Line<'static> {
        let theme = self.ctx.theme;
        let mut spans = Vec::new();
        if digits > 0 {
            let number = if let Row::Text(number, true, _) = row { number.to_string() } else { String::new() };
            let style = if is_selected { theme.selected } else { theme.dim };
            spans.push(Span::styled(format!("{number:>digits$}  "), style));
        }

        match row {
            Row::Note(_, content) => spans.push(Span::styled(content.clone(), theme.info)),
            Row::Text(_, _, pieces) => spans.extend(pieces.iter().map(|(kind, content)| {
                let style = kind.map_or(theme.text, |kind| kind.style(&theme));
                Span::styled(content.clone(), if is_selected { theme.selected } else { style })
            })),
        }
        Line::from(spans)
    }

    fn body(&self, part: usize) -> Option<&Body> {
        let work = self.source.work;
        Some(self.bodies.get(part)?.get_or_init(|| match self.parts[part] {
            Part::Text => self.text_body(part, &v1::FileRef::default(), &work.submission.text),
            Part::File(index) => self.file_body(part, index),
            Part::Tests => {
                let lines = work.check.as_deref().map(|found| check::lines(found, true, self.width, self.ctx));
                Body::Lines(lines.unwrap_or_default(), None)
            }
        }))
    }

    fn text_body(&self, part: usize, file: &v1::FileRef, body: &str) -> Body {
        let Source { user, work, notes, cache, .. } = self.source;
        // Notebooks show cell numbers instead of line numbers.
        let is_numbered = self.width >= MIN_NUMBERED_WIDTH && !is_notebook(&file.name);
        let digits = if is_numbered { body.lines().count().to_string().len().max(2) } else { 0 };
        let gutter = if is_numbered { digits + 2 } else { 0 };

        let name = format!("{user}/{}/{}/{}", file.file_id, work.submission.attempt, file.name);
        let width = usize::from(self.width).saturating_sub(gutter).max(1);
        Body::Text(cache.rows(part, &name, body, notes(&file.file_id), width), digits)
    }

    fn file_body(&self, part: usize, index: usize) -> Body {
        let open_hint = Some(format!("Press {OPEN_IN_VIEWER} to open it in your own viewer."));
        let theme = self.ctx.theme;
        let file = &self.source.work.submission.files[index];
        let name = &file.name;
        let (notice, style, hint) = match (self.source.file_text)(&file.file_id) {
            Some(FileText::Text(body) | FileText::Pages(body)) => return self.text_body(part, file, body),
            Some(FileText::Notebook(notebook)) => return self.text_body(part, file, notebook.text()),
            Some(FileText::Refused(reason)) => (format!("{name} is not shown here: {reason}."), theme.text, open_hint),
            Some(FileText::Other) => {
                (format!("{name} ({}) is not shown here.", text::size(file.size)), theme.text, open_hint)
            }
            Some(FileText::Failed(failure)) => {
                let why = placeholders::failure_message(failure);
                let notice = format!("{} Could not load the file: {why}", self.ctx.glyphs.failed);
                (notice, theme.bad, Some(format!("Press {REFRESH} to try again.")))
            }
            None if index < MAX_SHOWN_FILES => {
                (format!("Loading {name} {}", self.ctx.glyphs.ellipsis), theme.dim, None)
            }
            None => {
                let notice = format!("{name} is not shown here: only the first {MAX_SHOWN_FILES} files are loaded.");
                (notice, theme.text, open_hint)
            }
        };

        Body::Lines(text::wrapped(&notice, self.width, style).collect(), hint)
    }
}

impl Parts for Sections<'_> {
    fn count(&self) -> usize {
        self.parts.len()
    }

    fn height(&self, part: usize) -> usize {
        let rows = match self.body(part) {
            Some(Body::Text(rows, _)) => rows.len(),
            Some(Body::Lines(lines, hint)) => lines.len() + usize::from(hint.is_some()),
            None => 0,
        };
        self.head_height(part) + rows.max(1)
    }
}
