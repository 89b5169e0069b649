//! Tests how the table is drawn, with snapshots at common sizes and random input at random sizes.

use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use insta::assert_snapshot;
use lectern_test_kit::screens::{buffer_text, render};
use lectern_tui_kit::action::{BACK, BOTTOM, DOWN, FILTER, PAGE_DOWN, PAGE_UP, SORT, TOP, UP};
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::theme::ThemeName;
use lectern_tui_kit::widgets::Part as _;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use proptest::prelude::*;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

#[derive(Clone)]
struct Submission {
    student: String,
    title: String,
    points: u32,
    unread: bool,
}

fn submission(student: &str, title: &str, points: u32, unread: bool) -> Submission {
    Submission { student: student.into(), title: title.into(), points, unread }
}

/// Returns rows for 30 students. The first four rows hold the special cases that the snapshots test.
fn class() -> Vec<Submission> {
    let mut rows = vec![
        submission("cleo", "Leader election, with a title that no terminal of forty columns shows whole", 75, true),
        submission("ada", "Log replication", 100, false),
        submission("漢字 e\u{301}", "Wide letters and joined ones", 60, true),
        submission("bob", "Snapshots", 0, false),
    ];
    rows.extend((5..=30).map(|n| submission(&format!("student-{n:02}"), "Snapshots", n, false)));
    rows
}

fn table(rows: Vec<Submission>) -> Table<Submission> {
    let columns = vec![
        Column::new("student", Width::Fixed(12), |row: &Submission, ctx: &RenderContext| {
            let mark = if row.unread { ctx.glyphs.unread } else { " " };
            Line::from(vec![Span::styled(mark, ctx.theme.info), Span::raw(format!(" {}", row.student))])
        })
        .sorted_by(|a, b| a.student.cmp(&b.student)),
        Column::new("work", Width::Fill(1), |row: &Submission, _: &RenderContext| Line::raw(row.title.clone())),
        Column::new("points", Width::Fixed(6), |row: &Submission, _: &RenderContext| Line::raw(row.points.to_string()))
            .right()
            .sorted_by(|a, b| a.points.cmp(&b.points)),
        Column::new("attempt", Width::Fixed(9), |_: &Submission, ctx: &RenderContext| {
            Line::styled("1 of 3", ctx.theme.dim)
        })
        .drop_order(1),
    ];
    let bold_when_unread =
        |row: &Submission, ctx: &RenderContext| if row.unread { ctx.theme.title } else { Style::new() };
    let mut table = Table::new(columns, |row: &Submission| row.student.clone(), "Nobody has handed in yet.");
    table = table.row_style(bold_when_unread);
    table.set_rows(rows);
    table
}

fn render_table(table: &Table<Submission>, width: u16, height: u16, plain: bool) -> String {
    let theme = if plain { ThemeName::Mono } else { ThemeName::Dark };
    render(width, height, &RenderContext::new(theme, plain), |area, canvas| table.view(area, canvas, true))
}

fn type_filter(table: &mut Table<Submission>, text: &str) {
    table.act(&FILTER);
    for ch in text.chars() {
        table.key(ch.to_string().parse::<Chord>().unwrap().event());
    }
}

#[test]
fn renders_on_standard_terminal() {
    let mut table = table(class());
    table.act(&DOWN);
    assert_snapshot!("table_80x24", render_table(&table, 80, 24, false));
}

#[test]
fn renders_last_rows_on_small_terminal() {
    let mut table = table(class());
    table.act(&BOTTOM);
    assert_snapshot!("table_40x12_end", render_table(&table, 40, 12, false));
}

#[test]
fn renders_sorted_table_in_plain_mode() {
    let mut table = table(class());
    for _ in 0..4 {
        table.act(&SORT);
    }
    let screen = render_table(&table, 80, 24, true);
    let (text, _) = screen.split_once("\n---\n").unwrap();
    let non_ascii = text.chars().filter(|ch| !ch.is_ascii()).collect::<String>();
    assert_eq!(non_ascii, "漢字\u{301}", "only the row data is non-ASCII");
    assert_snapshot!("table_80x24_plain", screen);
}

#[test]
fn filter_shows_number_of_matches() {
    let mut table = table(class());
    type_filter(&mut table, "SNAP");
    let screen = render_table(&table, 40, 12, false);
    assert!(screen.contains("27 of 30") && screen.contains("cursor 5,11"), "{screen}");
    assert_snapshot!("table_40x12_filter", screen);
}

#[test]
fn times_are_filtered_by_their_displayed_text() {
    let due = Column::new("due", Width::Fill(1), |due: &i64, ctx: &RenderContext| Line::raw(ctx.relative_time(*due)));
    let mut table = Table::new(vec![due], i64::to_string, "");
    table.set_rows(vec![200_000_000, 500_000_000, 900_000_000]);
    let mut ctx = RenderContext::new(ThemeName::Dark, false);
    ctx.now_ms = 300_000_000;
    let screen = render(40, 5, &ctx, |area, canvas| table.view(area, canvas, true));
    let second = screen.lines().nth(2).unwrap().trim().to_owned();
    table.act(&FILTER);
    table.paste(&second);
    assert_eq!((table.shown_count(), table.selected()), (1, Some(&500_000_000)), "{screen}");
    // The filter still applies after a reload.
    table.set_rows(vec![200_000_000, 900_000_000]);
    assert_eq!(table.shown_count(), 0);
    table.set_rows(vec![900_000_000, 500_000_000]);
    assert_eq!(table.selected(), Some(&500_000_000));
}

#[test]
fn filter_does_not_match_across_cells() {
    let mut table = table(vec![submission("bob", "Snapshots", 0, false)]);
    table.act(&FILTER);
    table.paste("bobsnap");
    assert_eq!(table.shown_count(), 0);
    table.act(&BACK);
    assert_eq!(table.shown_count(), 1);
}

#[test]
fn shows_different_messages_for_no_rows_and_no_matches() {
    assert_snapshot!("table_40x12_empty", render_table(&table(Vec::new()), 40, 12, false));
    let mut table = table(class());
    type_filter(&mut table, "zebra");
    assert_snapshot!("table_40x12_no_match", render_table(&table, 40, 12, false));
}

#[test]
fn only_focused_table_has_cursor() {
    let table = table(class());
    let ctx = RenderContext::new(ThemeName::Mono, false);
    let unfocused = render(40, 4, &ctx, |area, canvas| table.view(area, canvas, false));
    let focused = render(40, 4, &ctx, |area, canvas| table.view(area, canvas, true));
    assert!(
        !unfocused.contains('▸') && !unfocused.contains("reversed") && focused.contains("1: 0..38 bold reversed"),
        "{unfocused}{focused}"
    );
}

#[test]
fn strips_control_characters_from_cells() {
    let table = table(vec![submission("eve", "ti\u{1b}[2Jt\u{7}le\nnext\u{202e}", 1, false)]);
    let screen = render_table(&table, 80, 6, false);
    assert!(!screen.contains(['\u{1b}', '\u{7}', '\u{202e}']), "{screen:?}");
    assert_eq!(
        screen.split("\n---\n").next().unwrap().lines().count(),
        2,
        "a newline in a cell must not add a row: {screen}"
    );
}

#[test]
fn scrolls_with_wheel_and_ignores_clicks_outside_table() {
    let mut table = table(class());
    render_table(&table, 40, 12, false);
    table.mouse(mouse(MouseEventKind::ScrollDown, 5, 5));
    assert_eq!(table.position(), 3);
    let before = table.position();
    assert!(!table.mouse(mouse(MouseEventKind::Down(MouseButton::Left), 60, 5)).was_used(), "outside");
    assert_eq!(table.position(), before);
}

fn mouse(kind: MouseEventKind, column: u16, row: u16) -> MouseEvent {
    MouseEvent { kind, column, row, modifiers: KeyModifiers::NONE }
}

#[derive(Clone, Debug)]
enum Input {
    Act(usize),
    Char(char),
    Paste(String),
    Mouse(usize, u16, u16),
    Rows(Vec<(String, String)>),
}

fn input() -> impl Strategy<Value = Input> {
    prop_oneof![
        4 => (0_usize..9).prop_map(Input::Act),
        2 => "\\PC".prop_map(|text| Input::Char(text.chars().next().unwrap())),
        1 => ".{0,12}".prop_map(Input::Paste),
        2 => (0_usize..4, 0_u16..300, 0_u16..100).prop_map(|(kind, x, y)| Input::Mouse(kind, x, y)),
        1 => prop::collection::vec((".{0,20}", ".{0,60}"), 0..30).prop_map(Input::Rows),
    ]
}

fn apply(table: &mut Table<Submission>, input: Input) {
    let actions = [&DOWN, &UP, &TOP, &BOTTOM, &PAGE_DOWN, &PAGE_UP, &FILTER, &SORT, &BACK];
    let kinds = [
        MouseEventKind::Down(MouseButton::Left),
        MouseEventKind::ScrollDown,
        MouseEventKind::ScrollUp,
        MouseEventKind::Moved,
    ];
    match input {
        Input::Act(at) => drop(table.act(actions[at])),
        Input::Char(ch) => {
            let code = crossterm::event::KeyCode::Char(ch);
            table.key(crossterm::event::KeyEvent::new(code, KeyModifiers::NONE));
        }
        Input::Paste(text) => table.paste(&text),
        Input::Mouse(kind, column, row) => drop(table.mouse(mouse(kinds[kind], column, row))),
        Input::Rows(rows) => {
            table.set_rows(rows.iter().map(|(student, title)| submission(student, title, 3, false)).collect());
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    // Also checks that the table only draws inside its area.
    #[test]
    fn random_input_keeps_selection_valid(
        inputs in prop::collection::vec((input(), 0_u16..=300, 0_u16..=100), 1..12),
        plain in any::<bool>(),
    ) {
        let mut table = table(class());
        let ctx = RenderContext::new(ThemeName::Dark, plain);
        for (input, width, height) in inputs {
            apply(&mut table, input);
            // The table's area is offset from the corner, and may extend beyond the buffer.
            let mut buf = Buffer::empty(Rect::new(0, 0, width, height));
            let mut canvas = Canvas::new(&mut buf, &ctx);
            table.view(Rect::new(3, 2, 120, 40), &mut canvas, true);
            if let Some(at) = canvas.cursor {
                prop_assert!(buf.area.contains(at), "{at:?} of {:?}", buf.area);
            }
            let text = buffer_text(&buf);
            prop_assert!(text.lines().take(2).all(str::is_empty), "{text}");
            prop_assert!(text.lines().all(|line| line.chars().take(3).all(|ch| ch == ' ')), "{text}");
            prop_assert_eq!(table.selected().is_some(), table.shown_count() > 0);
            prop_assert!(table.position() < table.shown_count().max(1));
        }
    }
}
