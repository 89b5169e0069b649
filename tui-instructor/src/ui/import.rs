//! The screen that previews an import or another bulk change. It lists every change and every rejected row. Applying
//! the import saves exactly the listed changes.

use std::path::PathBuf;

use lectern_client::Reason;
use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::operation::{Change, Query, Ticket};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Event, Screen, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::form::Form;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use super::keys::{APPLY, IMPORT_SCOPE};
use crate::app::{Cx, Instructor, Job, Model};

/// The height of the selected row's reason, below the table.
const REASON_ROWS: u16 = 4;
/// The note on a form that leads to a preview.
pub const PREVIEW_NOTE: &str = "You see the changes before they are saved.";

/// The `action` of a preview's row that is a remark about the files. No server sends it.
pub(super) const NOTE: i32 = -1;

/// Numbers with their labels, such as `3 invited`.
pub type Counts = Vec<(u32, &'static str)>;

/// A change that is previewed row by row before it is made.
pub trait Import: Change + Send {
    /// Returns the preview's name in the title line.
    fn title(&self) -> &'static str {
        "import"
    }

    /// Returns the title of the preview's pane.
    fn heading(&self) -> String {
        "Preview".into()
    }

    /// Returns true if it is known that nothing would change.
    fn is_empty(&self) -> bool {
        false
    }

    /// Tells the user the result. The preview has closed.
    fn finished(output: Self::Output, cx: &mut Cx<'_>);

    /// Starts a new preview, after somebody else changed what this one showed. By default there is none.
    fn preview_again(&self, _cx: &mut Cx<'_>) -> Ticket<Preview<Self>> {
        Ticket::default()
    }
}

/// What an import would do. It holds the change, so that the files are only read once.
#[derive(Clone, Debug, PartialEq)]
pub struct Preview<C> {
    /// The change to make if the user agrees.
    pub change: C,
    /// The outcome for each row.
    pub rows: Vec<v1::ImportRow>,
    pub counts: Counts,
}

pub fn preview<C: Import>(query: impl Query<Output = Preview<C>>) -> Job {
    Job::query(query, |preview, cx| cx.push(PreviewScreen::new(preview)))
}

/// Shows the totals of a finished import.
pub fn report(counts: &Counts, cx: &mut Cx<'_>) {
    cx.toast(Tone::Good, format!("Done: {}.", format_totals(counts)));
}

fn format_totals(counts: &Counts) -> String {
    counts.iter().map(|(count, label)| format!("{count} {label}")).collect::<Vec<_>>().join(", ")
}

/// Returns the path entered in a form field. Fails unless the field holds exactly one path.
pub fn one_path(form: &Form, field: &'static str) -> Result<PathBuf, FieldError> {
    let mut paths = form.paths(field);
    match (paths.pop(), paths.is_empty()) {
        (Some(path), true) => Ok(path),
        _ => Err(FieldError { field, message: "Name one file; put a path with spaces into quotes.".into() }),
    }
}

/// Shows the changes that an import would make, and lets the user apply them.
pub struct PreviewScreen<C: Import> {
    preview: Preview<C>,
    refused: usize,
    table: Table<v1::ImportRow>,
    importing: Ticket<C::Output>,
    failure: Option<Failure>,
    next_preview: Ticket<Preview<C>>,
}

impl<C: Import> PreviewScreen<C> {
    /// Creates the screen, with rejected rows listed first.
    pub fn new(preview: Preview<C>) -> Self {
        let mut rows = preview.rows.clone();
        rows.sort_by_key(|row| (row.action() != v1::ImportAction::Refused, row.line));
        let refused = rows.iter().filter(|row| row.action() == v1::ImportAction::Refused).count();
        let key = |row: &v1::ImportRow| format!("{} {} {}", row.line, row.subject, row.message);
        let mut table = Table::new(columns(), key, "Nothing would change.");
        table.set_rows(rows);
        Self { preview, refused, table, importing: Ticket::default(), failure: None, next_preview: Ticket::default() }
    }

    fn on_answers(&mut self, cx: &mut Cx<'_>) {
        match self.next_preview.take() {
            Some(Ok(preview)) => *self = Self { failure: self.failure.take(), ..Self::new(preview) },
            Some(Err(failure)) => cx.toast(Tone::Bad, failure.sentence()),
            None => {}
        }
        match self.importing.take() {
            Some(Ok(output)) => {
                cx.pop();
                C::finished(output, cx);
            }
            Some(Err(failure)) => {
                cx.toast(Tone::Bad, failure.sentence());
                if failure.has_reason(Reason::StaleRevision) {
                    self.next_preview = self.preview.change.preview_again(cx);
                }
                self.failure = Some(failure);
            }
            None => {}
        }
    }
}

impl<C: Import> Screen<Instructor> for PreviewScreen<C> {
    fn about(&self, _model: &Model) -> About {
        About::new(&IMPORT_SCOPE, self.preview.change.title())
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            APPLY if self.refused > 0 && self.refused == self.preview.rows.len() => {
                Some("No row can be imported. Correct the files first.".into())
            }
            APPLY if self.preview.change.is_empty() => Some("Nothing would change.".into()),
            APPLY if self.importing.is_running() => Some("Saving …".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        if *action == APPLY {
            self.failure = None;
            self.importing = cx.apply(self.preview.change.clone());
            return true;
        }
        self.table.act(action)
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.table)
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        if let Event::Answered = event {
            self.on_answers(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &self.preview.change.heading(), true);
        let theme = canvas.ctx.theme;
        let line = if self.importing.is_running() {
            Line::styled("Saving", theme.info)
        } else if let Some(failure) = &self.failure {
            Line::styled(format!("Failed: {}", failure.sentence()), theme.bad)
        } else if self.refused == 0 && self.preview.change.is_empty() {
            Line::raw(format!("Nothing would change: {}", format_totals(&self.preview.counts)))
        } else if self.refused > 0 {
            let (rows, sums) = (text::count(self.refused as u64, "row"), format_totals(&self.preview.counts));
            Line::styled(format!("{rows} left out, listed first. Nothing is saved yet. The others: {sums}"), theme.warn)
        } else {
            Line::from(vec![
                Span::raw("Preview, not saved yet: "),
                Span::styled(format_totals(&self.preview.counts), theme.title),
            ])
        };
        let wrapped = text::wrap(&line.to_string(), inner.width.into());
        let rows = u16::try_from(wrapped.len()).unwrap_or(u16::MAX).min(inner.height / 2);
        let head = Rect { height: rows, ..inner };
        if wrapped.len() == 1 {
            canvas.line(head, line);
        } else {
            let style = line.style;
            canvas.lines(head, wrapped.into_iter().map(|part| Line::styled(part, style)));
        }
        let below = Rect { y: inner.y + rows + 1, height: inner.height.saturating_sub(rows + 1), ..inner };
        // The table cuts a long result, and a refusal or a note ends with what to do.
        let is_repeated = |row: &&v1::ImportRow| {
            row.action() == v1::ImportAction::Refused || row.message.len() > usize::from(below.width / 2)
        };
        let reason = self.table.selected().filter(is_repeated).map_or_default(|row| row.message.clone());
        // A table with rows to spare shows what it has cut by itself.
        let has_spare_rows = self.preview.rows.len() + usize::from(2 * REASON_ROWS) <= usize::from(below.height);
        let needs_footer =
            (canvas.ctx.plain || !has_spare_rows) && self.preview.rows.iter().any(|row| is_repeated(&row));
        let reason_rows = if needs_footer { REASON_ROWS.min(below.height / 3) } else { 0 };
        let [table, footer] = Layout::vertical([Constraint::Fill(1), Constraint::Length(reason_rows)]).areas(below);
        self.table.view(table, canvas, true);
        canvas.lines(footer, text::wrapped(&reason, footer.width, theme.warn));
    }
}

fn columns() -> Vec<Column<v1::ImportRow>> {
    type Row = v1::ImportRow;
    vec![
        Column::new("line", Width::Fixed(5), |row: &Row, _| {
            // Rows that don't come from a file have line number 0.
            Line::raw(if row.line == 0 { String::new() } else { row.line.to_string() })
        })
        .right()
        .drop_order(2)
        .sorted_by(|a, b| a.line.cmp(&b.line)),
        Column::new("what", Width::Fixed(9), |row: &Row, ctx| {
            let (word, style) = match row.action() {
                _ if row.action == NOTE => ("note", ctx.theme.warn),
                v1::ImportAction::Create => ("new", ctx.theme.good),
                v1::ImportAction::Update => ("change", ctx.theme.info),
                v1::ImportAction::Unchanged => ("unchanged", ctx.theme.dim),
                v1::ImportAction::Delete => ("remove", ctx.theme.warn),
                v1::ImportAction::Refused => ("REFUSED", ctx.theme.bad),
                v1::ImportAction::Unspecified => ("left out", ctx.theme.warn),
            };
            Line::styled(word, style)
        })
        .drop_order(1)
        .sorted_by(|a, b| a.action.cmp(&b.action)),
        Column::text("who", Width::Fill(1), |row: &Row| row.subject.clone()),
        Column::new("result", Width::Fill(3), |row: &Row, _| Line::raw(row.message.clone())).min_width(24),
    ]
}
