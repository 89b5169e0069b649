//! The screens for finding similar submissions with JPlag, a plagiarism detector: a form that starts the comparison, a
//! list of similar pairs, and a side-by-side view of one pair.

use std::collections::HashSet;

use lectern_tui_kit::action::{Action, OPEN, REFRESH};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::overflow::AtMost as _;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Event, Screen, Tone};
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::Passages;
use super::keys::{OPEN_CASE, PASSAGES_SCOPE, SIMILAR_SCOPE};
use super::layout::default_dir;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::{Cx, Instructor};
use crate::app::{FormScreen, Job};
use crate::grading::similar::{
    CompareOptions, Comparison, LineRange, ListedPair, PairDetails, Passage, case_request, describe_range, percent,
};
use crate::ui::fields::{Choice, choice, chosen};
use crate::ui::import::one_path;

const STEPS: [Choice<bool>; 2] = [("new", "compare the current work", true), ("last", "show the last result", false)];
/// How many identical files are named above the pairs.
const MAX_IDENTICAL: usize = 5;
/// The width of a line number and the space after it.
const NUMBER_WIDTH: usize = 5;

/// Builds the form that starts a comparison.
pub fn form(hw: &AssignmentRef) -> FormScreen {
    let form = Form::new([
        Field::paths("jar", "JPlag").hint("its jar file, 6.2 or newer; empty: the installed one"),
        Field::picker("with", "Earlier terms", Kind::OtherAssignments.of(&hw.course))
            .several(&[])
            .or_new()
            .hint("assignments of your other courses to compare with"),
        Field::paths("dir", "Folder").required().value(&default_dir(hw)),
        choice("step", "Do", &STEPS, true),
    ]);
    let assignment = hw.clone();
    FormScreen::opening(format!("Compare the work of {}", hw.assignment), "the comparison", form, move |form| {
        let earlier = |name: &String| {
            name.parse::<AssignmentRef>().map_err(|_| FieldError {
                field: "with",
                message: format!("{name} is not a course and an assignment, such as cs101/hw1."),
            })
        };
        let export = chosen(form, "step", &STEPS);
        if !export && !form.paths("jar").is_empty() {
            let message = "Showing the last result doesn't run JPlag. Clear this, or compare the current work.".into();
            return Err(FieldError { field: "jar", message });
        }

        Ok(SimilarScreen::new(CompareOptions {
            assignment: assignment.clone(),
            dir: one_path(form, "dir")?,
            with: form.picked("with").iter().map(earlier).collect::<Result<_, _>>()?,
            jar: if form.paths("jar").is_empty() { None } else { Some(one_path(form, "jar")?) },
            export,
        }))
    })
    .file_fields(&["jar", "dir"])
    .note("JPlag (github.com/jplag/JPlag) runs on this computer. Delete the folder when you are done.")
}

pub struct SimilarScreen {
    options: CompareOptions,
    /// The command line that the user can run to compare the exported submissions with JPlag.
    command: Option<String>,
    /// The lines about identical files, and any warning.
    findings: Vec<String>,
    is_comparing: bool,
    /// Not among the screen's `queries`, because an automatic reload would export again and move the result away.
    list: LiveTable<CompareOptions, ListedPair>,
}

impl SimilarScreen {
    /// Creates the screen. The comparison starts when it opens.
    pub fn new(options: CompareOptions) -> Self {
        let columns = vec![
            Column::new("first", Width::Fill(1), |row: &ListedPair, _| Line::raw(row.labels[0].clone())),
            Column::new("second", Width::Fill(1), |row: &ListedPair, _| Line::raw(row.labels[1].clone())),
            Column::new("similar", Width::Fixed(7), |row: &ListedPair, _| Line::raw(percent(row.pair.average))).right(),
            Column::new("of one", Width::Fixed(7), |row: &ListedPair, _| Line::raw(percent(row.pair.highest)))
                .right()
                .sorted_by(|a, b| b.pair.highest.total_cmp(&a.pair.highest)),
        ];
        let empty = "JPlag found no similar passages. It finds none in very short files, even if they are the same.";
        let table = Table::new(columns, |row: &ListedPair| row.number.to_string(), empty);
        let list = LiveTable::with_rows(options.clone(), table, "the comparison", |it: &Comparison| {
            it.pairs.clone().unwrap_or_default()
        });
        Self { options, command: None, findings: Vec::new(), is_comparing: false, list }
    }

    fn load(&mut self, cx: &mut Cx<'_>) {
        self.is_comparing = true;
        self.list.live().set(self.options.clone());
        self.list.poll(cx);
    }
}

fn findings(comparison: &Comparison, hw: &AssignmentRef) -> Vec<String> {
    let mut lines = Vec::from_iter(comparison.warning.clone());
    for file in comparison.identical.iter().take(MAX_IDENTICAL) {
        lines.push(text::clean(&format!("Identical {}: {}", file.name_list(), file.author_list())));
    }
    if comparison.identical.len() > MAX_IDENTICAL {
        lines.push(format!("To list all {} identical files: similar check {hw}", comparison.identical.len()));
    }
    lines
}

impl Screen<Instructor> for SimilarScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&SIMILAR_SCOPE, "similar")
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        match *action {
            OPEN if self.list.selected().is_none() => Some("No pair is selected.".into()),
            REFRESH if self.is_comparing => Some("The comparison is still running.".into()),
            _ => None,
        }
    }

    fn on(&mut self, event: Event<'_, Instructor>, cx: &mut Cx<'_>) {
        match event {
            Event::Opened => self.load(cx),
            Event::Answered => {
                self.is_comparing &= !self.list.poll(cx);
                if let Some(comparison) = self.list.live().arrived() {
                    // Export the submissions only once. Later refreshes just reread the comparison's result.
                    if std::mem::take(&mut self.options.export) {
                        self.findings = findings(comparison, &self.options.assignment);
                    }
                    self.command = comparison.command.clone().or_else(|| self.command.take());
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match (*action, self.list.selected()) {
            (OPEN, Some(row)) => cx.push(PassagesScreen {
                number: row.number,
                hw: self.options.assignment.clone(),
                details: Live::new(Passages {
                    result: self.options.result(),
                    hw: self.options.assignment.clone(),
                    number: row.number,
                }),
                scroll: Scroll::default(),
            }),
            (REFRESH, _) => self.load(cx),
            _ => return self.list.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.list)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, &format!("Plagiarism check of {}", self.options.assignment.assignment), true);
        let (theme, dir) = (canvas.ctx.theme, text::clean(&self.options.dir.display().to_string()));
        let ctx = canvas.ctx;
        let paragraph = |words: &str, style: Style| text::wrapped(words, inner.width, style);
        let findings = self.findings.iter().flat_map(|it| paragraph(it, theme.warn).at_most(2, ctx));
        let inner = if self.findings.is_empty() { inner } else { canvas.header(inner, findings) };

        let lines: Vec<Line<'static>> = match (self.list.value().map(|it| it.pairs.is_some()), &self.command) {
            (None, _) if self.is_comparing && self.options.export => {
                paragraph("Saving and comparing the work. This can take minutes.", theme.info).collect()
            }
            (None, _) => return self.list.view(inner, canvas),
            (Some(true), _) => {
                let below = canvas.header(inner, paragraph("Similar work isn't always copied. Read both.", theme.dim));
                return self.list.view(below, canvas);
            }
            (Some(false), None) => paragraph(&format!("{dir} has no result yet."), theme.dim).collect(),
            (Some(false), Some(command)) => paragraph(&format!("Saved the work in {dir}. Now run:"), theme.text)
                .chain(paragraph(&text::clean(command), theme.accent))
                .chain(paragraph(
                    &canvas.ctx.key_hint(&format!("Then press {REFRESH} to list the result.")),
                    theme.text,
                ))
                .collect(),
        };
        let below = canvas.header(inner, lines);
        if self.list.value().is_some() {
            self.list.view_status(below, canvas);
        }
    }
}

/// Shows the similar passages of two submissions side by side.
struct PassagesScreen {
    hw: AssignmentRef,
    number: u32,
    details: Live<Passages>,
    scroll: Scroll,
}

impl PassagesScreen {
    fn case_form(&self, details: &PairDetails) -> FormScreen {
        let form = Form::new([Field::body("note", "Note").required().hint("what you saw in the passages")]);
        let (hw, details) = (self.hw.clone(), details.clone());
        FormScreen::new(format!("Case about {}", details.people.join(" and ")), "the case", form, move |form| {
            let course = hw.course.clone();
            Ok(Job::change(case_request(&hw, &details, &form.text("note")), move |created, cx| {
                let number = created.thread.map_or(0, |thread| thread.number);
                cx.toast(Tone::Good, format!("Opened the case as thread {course}/{number}."));
            }))
        })
        .note("Only staff who see both students can read it. It lists where the passages are.")
    }
}

/// Cuts a line of code into rows of at most `width` columns. Unlike wrapping at words, this keeps the indentation.
fn split_code(line: &str, width: usize) -> Vec<String> {
    let (mut rows, mut used) = (vec![String::new()], 0);
    for c in text::clean(line).chars() {
        let cells = text::width(c.encode_utf8(&mut [0; 4]));
        if used + cells > width && used > 0 {
            rows.push(String::new());
            used = 0;
        }
        used += cells;
        rows.last_mut().expect("`rows` is never empty").push(c);
    }
    rows
}

/// Lays out a similar passage from two submissions side by side, in columns of `width` cells each. Highlights the lines
/// that appear on both sides.
fn passage_lines(passage: &Passage, width: usize, ctx: &RenderContext) -> Vec<Line<'static>> {
    let (theme, code_width) = (ctx.theme, width.saturating_sub(NUMBER_WIDTH).max(1));
    let [first, second] = &passage.ranges;
    let texts = |range: &LineRange| range.lines.iter().map(|line| line.trim().to_owned()).collect::<HashSet<_>>();
    let others = [texts(second), texts(first)];
    let mut lines =
        vec![Line::default(), pair_line(passage.ranges.each_ref().map(describe_range), width, theme.accent, ctx)];
    for index in 0..first.lines.len().max(second.lines.len()) {
        let sides = [first, second].map(|range| range.lines.get(index).map(|line| split_code(line, code_width)));
        for row in 0..sides.iter().flatten().map(Vec::len).max().unwrap_or(0) {
            let mut spans = Vec::new();
            for (side, range) in passage.ranges.iter().enumerate() {
                let code = sides[side].as_ref().and_then(|rows| rows.get(row));
                let number = code.filter(|_| row == 0).map(|_| (range.first_line + index).to_string());
                let is_shared = range.lines.get(index).is_some_and(|line| others[side].contains(line.trim()));
                let code = text::pad(code.map_or("", String::as_str), code_width, "");
                spans.extend((side == 1).then(|| separator(ctx)));
                spans.push(Span::styled(format!("{:>4} ", number.unwrap_or_default()), theme.dim));
                spans.push(Span::styled(code, if is_shared { theme.warn } else { theme.text }));
            }
            lines.push(Line::from(spans));
        }
    }
    lines
}

fn pair_line(texts: [String; 2], width: usize, style: Style, ctx: &RenderContext) -> Line<'static> {
    let [first, second] = texts.map(|it| Span::styled(text::pad(&text::clean(&it), width, ctx.glyphs.ellipsis), style));
    Line::from(vec![first, separator(ctx), second])
}

fn separator(ctx: &RenderContext) -> Span<'static> {
    Span::styled(if ctx.plain { " | " } else { " │ " }, ctx.theme.border)
}

impl Screen<Instructor> for PassagesScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&PASSAGES_SCOPE, format!("pair {}", self.number))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == OPEN_CASE && self.details.value().is_none()).then(|| "The passages are not loaded yet.".into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Instructor>> {
        vec![&mut self.details]
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        match (*action, self.details.value()) {
            (OPEN_CASE, Some(details)) => cx.push(self.case_form(details)),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let title = self.details.value().map_or_else(
            || "Matches".to_owned(),
            |it| {
                format!("{} similar, in {}", percent(it.pair.average), text::count(it.passages.len() as u64, "passage"))
            },
        );
        let inner = canvas.pane(area, &title, true);
        let Some(area) = placeholders::draw_load_state(self.details.remote(), "the passages", inner, canvas) else {
            return;
        };
        let Some(details) = self.details.value() else { return };
        // Leave room for the separator and for the scroll markers.
        let (ctx, width) = (canvas.ctx, usize::from(area.width).saturating_sub(4) / 2);
        let below = canvas.header(area, [pair_line(details.people.clone(), width, ctx.theme.title, ctx)]);
        let lines: Vec<Line<'static>> = details.passages.iter().flat_map(|it| passage_lines(it, width, ctx)).collect();
        self.scroll.view(lines.len(), |at| lines[at].clone(), below, canvas);
    }
}
