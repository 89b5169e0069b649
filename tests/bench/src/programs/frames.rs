//! Measures the time to draw the table and editor widgets, and the time to handle key presses that change which rows
//! are shown.
//!
//! Drawing only visits the visible rows, so a table with 100 times as many rows should take no longer to draw.
//! Likewise, a text of 100 KB should draw as fast as a short text, whether it has one line or 1,100 lines. The goal is
//! 2 ms per frame. Three operations visit every row once: typing a filter character, sorting and reloading.

use std::hint::black_box;
use std::time::{Duration, Instant};

use lectern_tui_kit::action::{BACK, BOTTOM, FILTER, PAGE_DOWN, SORT, TOP};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::theme::ThemeName;
use lectern_tui_kit::widgets::Part as _;
use lectern_tui_kit::widgets::editor::Editor;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::print_line;

const FRAMES: usize = 501;
const SCREEN: Rect = Rect { x: 0, y: 0, width: 120, height: 40 };
const LARGE_ROW_COUNT: u32 = 100_000;

#[derive(Clone)]
struct Row {
    name: String,
    title: String,
    points: u32,
    submitted_ms: i64,
}

fn rows(count: u32) -> Vec<Row> {
    let row = |n: u32| Row {
        name: format!("student-{n:06}"),
        title: format!("Assignment {} on consensus, logs and snapshots", n % 17),
        points: n.wrapping_mul(7_919) % 10_000,
        submitted_ms: i64::from(n) * 61_000,
    };
    (0..count).map(row).collect()
}

fn table(rows: Vec<Row>) -> Table<Row> {
    let columns = vec![
        Column::new("name", Width::Fixed(16), |row: &Row, _| Line::raw(row.name.clone()))
            .sorted_by(|a, b| a.name.cmp(&b.name)),
        Column::new("work", Width::Fill(1), |row: &Row, _| Line::raw(row.title.clone())),
        Column::new("points", Width::Fixed(8), |row: &Row, _| Line::raw(row.points.to_string()))
            .right()
            .sorted_by(|a, b| a.points.cmp(&b.points)),
        Column::new("handed in", Width::Fixed(22), |row: &Row, ctx| {
            Line::styled(ctx.time(row.submitted_ms), ctx.theme.dim)
        })
        .drop_order(1),
    ];
    let mut table = Table::new(columns, |row: &Row| row.name.clone(), "Nobody is here yet.");
    table.set_rows(rows);
    table
}

fn median(mut times: Vec<Duration>) -> Duration {
    times.sort_unstable();
    times[times.len() / 2]
}

/// Returns the median time to draw the table. Calls `between` before each frame, for example to scroll.
fn table_frame(table: &mut Table<Row>, between: impl Fn(&mut Table<Row>) -> bool) -> Duration {
    let ctx = RenderContext::new(ThemeName::Dark, false);
    let times = (0..FRAMES).map(|_| {
        black_box(between(table));
        let mut buf = Buffer::empty(SCREEN);
        let begin = Instant::now();
        table.view(SCREEN, &mut Canvas::new(&mut buf, &ctx), true);
        let took = begin.elapsed();
        black_box(&buf);
        took
    });
    median(times.collect())
}

/// Runs `before` as setup, then measures how long `step` takes. Returns the fastest of five runs, because a run is long
/// enough that the operating system may interrupt it.
fn time_change(
    table: &mut Table<Row>,
    before: impl Fn(&mut Table<Row>) -> bool,
    step: impl Fn(&mut Table<Row>) -> bool,
) -> Duration {
    let times = (0..5).map(|_| {
        black_box(before(table));
        let begin = Instant::now();
        black_box(step(table));
        begin.elapsed()
    });
    times.min().unwrap_or_default()
}

fn type_filter(table: &mut Table<Row>, text: &str) -> bool {
    let used = table.act(&FILTER);
    table.paste(text);
    used
}

/// Returns the median time to draw an editor that contains `text`.
fn editor_frame(text: &str) -> Duration {
    let (editor, ctx) = (Editor::new(text), RenderContext::new(ThemeName::Dark, false));
    let mut buf = Buffer::empty(SCREEN);
    let mut times: Vec<Duration> = (0..FRAMES)
        .map(|_| {
            let begin = Instant::now();
            editor.view(SCREEN, &mut Canvas::new(black_box(&mut buf), &ctx), true);
            begin.elapsed()
        })
        .collect();
    times.sort_unstable();
    times[FRAMES / 2]
}

/// Runs and prints all widget benchmarks. Returns the slowest frame time for a table with 100,000 rows.
pub fn measure() -> Duration {
    print_line(&format!("frames of {}x{}, median of {FRAMES}", SCREEN.width, SCREEN.height));
    let mut slowest = Duration::ZERO;
    for count in [1_000, LARGE_ROW_COUNT] {
        slowest = Duration::ZERO;
        let mut table = table(rows(count));
        let top = table_frame(&mut table, |_| true);
        let paging = table_frame(&mut table, |table| table.act(&PAGE_DOWN));
        table.act(&BOTTOM);
        let bottom = table_frame(&mut table, |_| true);
        table.act(&TOP);
        table.act(&SORT);
        type_filter(&mut table, "7");
        let filtered = table_frame(&mut table, |table| table.act(&PAGE_DOWN));
        print_line(&format!(
            "{count:>7} rows: at the top {top:?}, paging {paging:?}, at the end {bottom:?}, sorted and filtered {filtered:?}"
        ));
        slowest = slowest.max(top).max(paging).max(bottom).max(filtered);
    }
    measure_editor();
    measure_changes();
    slowest
}

fn measure_editor() {
    let sentence = "Lorem ipsum dolor sit amet, consectetur adipiscing elit, sed do eiusmod tempor incididunt.\n";
    let lines = sentence.repeat(1_100);
    let (many_lines, one_line) = (editor_frame(&lines), editor_frame(&lines.replace('\n', " ")));
    print_line(&format!("editor with 100 KB: 1,100 lines {many_lines:?}, one line {one_line:?}"));
}

/// Measures the operations that visit every row: filtering, sorting and reloading.
fn measure_changes() {
    let all = rows(LARGE_ROW_COUNT);
    let mut table = table(all.clone());
    let letter = time_change(&mut table, |table| table.act(&BACK), |table| type_filter(table, "s"));
    let next_letter = time_change(
        &mut table,
        |table| {
            table.act(&BACK);
            type_filter(table, "student-0999")
        },
        |table| {
            table.paste("9");
            table.text_focus()
        },
    );
    table.act(&BACK);
    let sort = time_change(&mut table, |_| true, |table| table.act(&SORT));
    let reload = time_change(
        &mut table,
        |_| true,
        |table| {
            table.set_rows(all.clone());
            true
        },
    );
    print_line(&format!(
        "{LARGE_ROW_COUNT} rows, once: first letter of a filter {letter:?}, a further one {next_letter:?}, sort {sort:?}, reload {reload:?}"
    ));
}
