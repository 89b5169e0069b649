use std::cell::Cell;
use std::rc::Rc;

use proptest::prelude::*;
use ratatui::text::Line;

use super::*;
use crate::action::{BOTTOM, DOWN};
use crate::testkit::render;
use crate::widgets::testing::{dark, mouse, press};

type Row = (u32, &'static str);

fn table(rows: &[Row]) -> Table<Row> {
    let columns = vec![
        Column::new("name", Width::Fill(1), |row: &Row, _| Line::raw(row.1)).sorted_by(|a, b| a.1.cmp(b.1)),
        Column::new("points", Width::Fixed(6), |row: &Row, _| Line::raw(row.0.to_string()))
            .right()
            .sorted_by(|a, b| a.0.cmp(&b.0)),
        Column::new("note", Width::Fixed(10), |_: &Row, _| Line::raw("a long remark")).drop_order(1),
    ];
    let mut table = Table::new(columns, |row: &Row| row.1.to_owned(), "Nobody is here yet.");
    table.set_rows(rows.to_vec());
    table
}

fn render_table<R>(table: &Table<R>, width: u16, height: u16) -> String {
    render(width, height, &dark(), |area, canvas| table.view(area, canvas, true))
}

const ROWS: &[Row] = &[(3, "cleo"), (10, "ada"), (7, "bob")];

#[test]
fn narrow_table_drops_optional_column() {
    assert_eq!(
        render_table(&table(ROWS), 40, 5),
        "  name           points  note\n▸ cleo                3  a long remark\n  ada                10  a long remark\n  bob                 7  a long remark\n---\n0: 2..29 bold\n1: 0..40 reversed\n"
    );
    assert!(!render_table(&table(ROWS), 24, 4).contains("note"));
}

#[test]
fn spare_width_goes_to_truncated_columns() {
    let columns = vec![
        Column::new("name", Width::Fixed(4), |row: &Row, _| Line::raw(row.1)),
        Column::new("what", Width::Fill(1), |row: &Row, _| Line::raw("x".repeat(row.0 as usize))),
        Column::new("", Width::Fixed(9), |_: &Row, _| Line::default()),
    ];
    let mut table = Table::new(columns, |row: &Row| row.1.to_owned(), "");
    table.set_rows(vec![(12, "marguerite"), (3, "bob")]);
    assert!(render_table(&table, 31, 3).contains("▸ marguerite  xxxxxxxxxxxx\n"));
    assert!(render_table(&table, 25, 3).contains("▸ margue…  xxxxxxxxxxxx\n"), "the fill column gets its width first");
    // Column widths don't shrink when the rows change.
    table.set_rows(vec![(3, "bob")]);
    assert!(render_table(&table, 31, 3).contains("▸ bob         xxx\n"));
}

#[test]
fn drops_columns_to_honor_min_width() {
    let columns = || {
        vec![
            Column::new("name", Width::Fill(1), |row: &Row, _| Line::raw(row.1)).min_width(20),
            Column::new("note", Width::Fixed(10), |_: &Row, _| Line::raw("remark")).drop_order(1),
        ]
    };
    let mut table = Table::new(columns(), |row: &Row| row.1.to_owned(), "");
    table.set_rows(vec![(1, "a name of twenty let")]);
    assert!(
        render_table(&table, 30, 3).contains("a name of twenty let") && !render_table(&table, 30, 3).contains("remark")
    );
    assert!(render_table(&table, 36, 3).contains("remark"));
    assert!(render_table(&table, 16, 3).contains('…'));
}

#[test]
fn selection_survives_sort_and_reload() {
    let mut table = table(ROWS);
    table.act(&DOWN);
    assert_eq!(table.selected().unwrap().1, "ada");
    table.act(&SORT);
    assert_eq!((table.position(), table.selected().unwrap().1), (0, "ada"));
    table.set_rows(vec![(1, "aaron"), (10, "ada")]);
    assert_eq!((table.position(), table.selected().unwrap().1), (1, "ada"));
    table.set_rows(vec![(1, "aaron")]);
    assert_eq!(table.selected().unwrap().1, "aaron");
    table.set_rows(Vec::new());
    assert!(table.selected().is_none());
}

#[test]
fn sorting_repeatedly_returns_to_original_order() {
    let mut table = table(ROWS);
    let mut orders = Vec::new();
    for _ in 0..5 {
        table.act(&SORT);
        orders.push(table.shown.iter().map(|at| table.rows[*at].1).collect::<Vec<_>>().join(" "));
    }
    assert_eq!(orders, ["ada bob cleo", "cleo bob ada", "cleo bob ada", "ada bob cleo", "cleo ada bob"]);
}

#[test]
fn sorting_selects_the_first_row() {
    let mut table = table(ROWS);
    table.act(&SORT);
    assert_eq!((table.position(), table.selected().unwrap().1), (0, "ada"));
    table.act(&SORT);
    assert_eq!((table.position(), table.selected().unwrap().1), (0, "cleo"));
}

#[test]
fn sorting_skips_hidden_columns() {
    let column = |title| {
        Column::new(title, Width::Fixed(10), |row: &u32, _| Line::raw(format!("{row:010}"))).sorted_by(u32::cmp)
    };
    let mut table =
        Table::new(vec![column("first"), column("hidden").drop_order(1), column("last")], u32::to_string, "");
    table.set_rows(vec![2, 1]);
    render_table(&table, 26, 4);

    for _ in 0..3 {
        table.act(&SORT);
    }
    assert_eq!(table.sorting, Some(Sorting { column: 2, descending: false }));
}

#[test]
fn sort_arrow_is_visible_when_title_fills_column() {
    let mut table = table(ROWS);
    table.act(&SORT);
    table.act(&SORT);
    assert!(render_table(&table, 40, 5).contains("name▼"));
    table.act(&SORT);
    assert!(render_table(&table, 40, 5).contains("points▲"));
}

#[test]
fn wheel_only_works_over_rows() {
    let mut table = table(ROWS);
    render_table(&table, 40, 3);
    let wheel = |row| mouse(MouseEventKind::ScrollDown, 3, row);
    assert_eq!(table.mouse(wheel(7)), Outcome::Ignored);
    assert_eq!(table.position(), 0);
    assert_eq!(table.mouse(wheel(1)), Outcome::Changed);
    assert_eq!(table.position(), 2);
}

#[test]
fn filtering_ignores_accents_and_includes_extra_text() {
    let mut table = table(&[(1, "Núñez"), (2, "Ødegaard")]).extra_filter_text(|row| format!("id-{}", row.0));
    table.act(&FILTER);
    for (typed, found) in [("nunez", "Núñez"), ("ODE", "Ødegaard"), ("id-1", "Núñez")] {
        table.filter.set("");
        table.paste(typed);
        assert_eq!((table.shown_count(), table.selected().unwrap().1), (1, found));
    }
}

#[test]
fn filter_applies_while_typing_and_esc_clears_it() {
    let mut table = table(ROWS);
    table.act(&FILTER);
    assert!(table.text_focus());
    press(&mut table, "B");
    assert!(render_table(&table, 40, 5).contains("1 of 3"));
    press(&mut table, "enter");
    assert!(!table.text_focus());
    assert_eq!(table.selected().unwrap().1, "bob");
    assert!(table.act(&BACK));
    assert_eq!(table.shown_count(), 3);
    assert!(!table.act(&BACK), "without a filter Esc is left to the screen");
}

#[test]
fn first_click_selects_row_and_second_opens_it() {
    let mut table = table(ROWS);
    render_table(&table, 40, 5);
    let click = |row| mouse(MouseEventKind::Down(MouseButton::Left), 3, row);
    assert_eq!(table.mouse(click(2)), Outcome::Changed);
    assert_eq!(table.selected().unwrap().1, "ada");
    assert_eq!(table.mouse(click(2)), Outcome::Chosen);
    assert_eq!(table.mouse(click(4)), Outcome::Ignored);
}

#[test]
fn draws_only_visible_rows() {
    let drawn = Rc::new(Cell::new(0));
    let counter = Rc::clone(&drawn);
    let columns = vec![Column::new("n", Width::Fill(1), move |row: &usize, _| {
        counter.set(counter.get() + 1);
        Line::raw(row.to_string())
    })];
    let mut table = Table::new(columns, usize::to_string, "");
    table.set_rows((0..100_000).collect());
    table.act(&BOTTOM);
    drawn.set(0);
    let screen = render_table(&table, 20, 11);
    assert_eq!(drawn.get(), 10);
    assert!(screen.contains("99999") && screen.contains("99990"));
}

#[test]
fn wide_table_keeps_columns_together() {
    let table = table(&[(7, "Ada")]);
    let columns = &table.columns;
    let total = || column::widths(columns, &[0, 1, 2], 200).iter().map(|(_, cells)| cells).sum::<u16>();
    assert!(total() < 120);
    columns[0].render_cell(&(7, &*"long ".repeat(30).leak()), &table.ctx.borrow());
    assert!(total() > 150, "a long name is not cut");
}

fn click_heading<R>(table: &mut Table<R>, title: &str) {
    let screen = render_table(table, 60, 6);
    let column = u16::try_from(screen[..screen.find(title).unwrap()].chars().count()).unwrap();
    assert_eq!(table.mouse(mouse(MouseEventKind::Down(MouseButton::Left), column, 0)), Outcome::Changed);
}

#[test]
fn click_on_heading_sorts_up_down_and_back() {
    let mut table = table(ROWS);
    for expected in [[3, 7, 10], [10, 7, 3], [3, 10, 7]] {
        click_heading(&mut table, "points");
        assert_eq!(table.shown().map(|row| row.0).collect::<Vec<_>>(), expected);
        assert_eq!(table.selected().unwrap().0, expected[0]);
    }
}

/// As text, Friday would come before Thursday.
#[test]
fn column_without_comparison_sorts_times_by_time() {
    const DAY_MS: i64 = 86_400_000;
    let columns = vec![Column::new("when", Width::Fill(1), |day: &i64, ctx| Line::raw(ctx.time(day * DAY_MS)))];
    let mut table = Table::new(columns, i64::to_string, "");
    table.set_rows(vec![40, 1, 0, 4]);
    click_heading(&mut table, "when");
    assert_eq!(table.shown().copied().collect::<Vec<_>>(), [0, 1, 4, 40]);
}

#[test]
fn selected_row_is_shown_in_full_below_the_rows() {
    let mut table = table(&[(1, "Marguerite Lindqvist"), (2, "Bob")]);
    let screen = render_table(&table, 24, 9);
    assert!(screen.contains("  name: Marguerite\n        Lindqvist\n  note: a long remark\n"), "{screen}");

    table.act(&DOWN);
    assert!(!render_table(&table, 24, 9).contains("name: Marguerite"));
    assert!(!render_table(&table, 60, 9).contains('─'), "nothing is cut");
}

#[test]
fn long_table_gives_rows_to_details_only_if_tall() {
    let mut table = table(&[(1, "Bob"); 50]);
    table.act(&BOTTOM);
    assert!(!render_table(&table, 24, 20).contains("note"));

    let screen = render_table(&table, 24, 30);
    assert!(screen.contains('▸') && screen.contains("note: a long remark"), "{screen}");
}

proptest! {
    #[test]
    fn title_is_not_cut_beside_an_empty_column(
        title_width in 1_usize..70,
        others in proptest::collection::vec((4_u16..20, 0_u8..4, any::<bool>()), 0..6),
        table_width in 20_u16..130,
    ) {
        let title = Column::new("t", Width::Fill(1), move |(): &(), _| Line::raw("t".repeat(title_width)));
        let others = others.into_iter().map(|(width, drop_order, is_empty)| {
            let cell = move |(): &(), ctx: &RenderContext| Line::raw(if is_empty { ctx.glyphs.dash } else { "x" });
            Column::new("c", Width::Fixed(width), cell).drop_order(drop_order)
        });
        let mut table = Table::new([title].into_iter().chain(others).collect(), |()| String::new(), "");
        table.set_rows(vec![()]);

        let ctx = dark();
        let screen = render(table_width, 2, &ctx, |area, canvas| table.view(area, canvas, true));
        prop_assert!(!(screen.contains("t…") && screen.contains(ctx.glyphs.dash)), "{screen}");
    }
}

/// Returns a table whose numbers are dates. Rows before the date 5 are finished, except `old`.
fn dated(rows: &[Row]) -> Table<Row> {
    table(rows).dated(|row, _| Timing { is_finished: row.0 < 5 && row.1 != "old", date_ms: Some(row.0.into()) })
}

#[test]
fn opens_on_closest_unfinished_row() {
    let mut table = dated(&[(0, "old"), (2, "b"), (3, "c"), (4, "d"), (7, "now"), (8, "next"), (9, "last")]);
    table.select_current(5);
    assert_eq!(table.selected(), Some(&(7, "now")));

    let shown = render_table(&table, 40, 5);
    assert!(shown.contains("next") && !shown.contains(" old"), "{shown}");
}

#[test]
fn finished_table_is_dimmed_and_opens_on_latest_row() {
    let rows = [(1, "a"), (2, "b")];
    let mut finished = dated(&rows);
    finished.select_current(5);

    let mut dimmed = table(&rows).row_style(|_, ctx| ctx.theme.dim);
    dimmed.select_key("b");

    // Dim text looks plain until the terminal has reported its colours.
    let mut ctx = dark();
    ctx.theme.dim = ctx.theme.warn;
    let draw = |table: &Table<Row>| render(40, 5, &ctx, |area, canvas| table.view(area, canvas, true));
    assert_eq!(draw(&finished), draw(&dimmed));
}
