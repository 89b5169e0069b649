use crossterm::event::{KeyModifiers, MouseButton};
use lectern_test_kit::screens::render;
use lectern_tui_kit::action::DOWN;
use lectern_tui_kit::theme::ThemeName;

use super::*;

/// A test row whose value in each column is the student's number times the column index. Student 7 has no values.
#[derive(Default)]
struct Student(usize, String);

impl GridRow for Student {
    fn key(&self) -> &str {
        &self.1
    }

    fn name(&self, width: usize, ellipsis: &str) -> String {
        text::fit(&self.1, width, ellipsis)
    }

    fn search_text(&self) -> String {
        self.1.clone()
    }

    fn cell(&self, column: usize) -> GridCell {
        GridCell { text: (self.0 * column).to_string(), ..GridCell::default() }
    }

    fn value(&self, column: usize) -> Option<i64> {
        i64::try_from(self.0 * column).ok().filter(|_| self.0 != 7)
    }

    fn bar_percent(&self) -> Option<i64> {
        i64::try_from(self.0 * 1_000).ok()
    }
}

fn column(title: &str, is_hidden_while_empty: bool) -> GridColumn {
    GridColumn { title: title.into(), max_value: 10, format_mean: |mean| mean.to_string(), is_hidden_while_empty }
}

fn students(range: Range<usize>) -> Vec<Student> {
    range.map(|at| Student(at, format!("student {at}"))).collect()
}

fn grid(columns: usize, rows: usize) -> Grid<Student> {
    let mut grid = Grid::default();
    grid.set_columns((0..columns).map(|at| column(&format!("hw{at}"), false)).collect(), |at| at);
    grid.replace(0..0, students(0..rows));
    grid
}

fn draw(grid: &Grid<Student>, width: u16) -> String {
    draw_sized(grid, width, 5)
}

fn draw_sized(grid: &Grid<Student>, width: u16, height: u16) -> String {
    let ctx = RenderContext::new(ThemeName::Mono, false);
    let screen = render(width, height, &ctx, |area, canvas| grid.view("nobody", area, canvas));
    screen.split("\n---\n").next().unwrap_or_default().to_owned()
}

#[test]
fn columns_scroll_while_names_stay_fixed() {
    let mut grid = grid(20, 3);
    assert!(draw(&grid, 60).contains("hw0") && !draw(&grid, 60).contains("hw9"));
    for _ in 0..9 {
        grid.act(&RIGHT);
    }
    let screen = draw(&grid, 60);
    assert!(screen.contains("hw9") && screen.contains("student 2") && !screen.contains("hw0"), "{screen}");
    assert_eq!(grid.column(), 9);
}

#[test]
fn first_column_stays_on_a_wide_screen() {
    let mut grid = grid(20, 3);
    grid.act(&LAST_COLUMN);
    let screen = draw(&grid, 80);
    assert!(screen.contains("hw0 <") && screen.contains("hw19") && !screen.contains('>'), "{screen}");

    grid.act(&FIRST_COLUMN);
    let screen = draw(&grid, 80);
    assert!(screen.contains("hw1 ") && !screen.contains('<'), "{screen}");
}

#[test]
fn first_click_selects_a_cell_and_second_click_opens_it() {
    let mut grid = grid(20, 3);
    let screen = draw(&grid, 60);
    let head = screen.lines().next().unwrap_or_default();
    let column = u16::try_from(head.find("hw1").expect("the hw1 column is shown")).unwrap();
    let click = |grid: &mut Grid<Student>, column, row| {
        let kind = MouseEventKind::Down(MouseButton::Left);
        grid.mouse(MouseEvent { kind, column, row, modifiers: KeyModifiers::NONE })
    };
    assert_eq!(click(&mut grid, column, 2), Outcome::Changed);
    assert_eq!((grid.selected().unwrap().0, grid.column()), (1, 1));
    assert_eq!(click(&mut grid, column, 2), Outcome::Chosen);
    assert_eq!(click(&mut grid, 3, 2), Outcome::Chosen, "clicking a name chooses the selected column");
    assert_eq!(click(&mut grid, column, 4), Outcome::Ignored, "below the last row");
}

#[test]
fn sorting_starts_with_the_lowest_and_goes_to_the_top() {
    let mut grid = grid(3, 9);
    grid.act(&RIGHT);
    grid.act(&DOWN);
    grid.act(&SORT);
    assert_eq!(grid.shown_rows, [0, 1, 2, 3, 4, 5, 6, 8, 7]);
    assert_eq!(grid.selected().unwrap().0, 0);

    grid.act(&SORT);
    assert_eq!(grid.shown_rows, [8, 6, 5, 4, 3, 2, 1, 0, 7]);
    assert_eq!(grid.selected().unwrap().0, 8);
}

#[test]
fn replacing_rows_keeps_selection() {
    let mut grid = grid(3, 4);
    draw(&grid, 60);
    grid.act(&DOWN);
    grid.act(&DOWN);
    grid.replace(4..4, students(4..9));
    assert_eq!((grid.rows().len(), grid.on_screen()), (9, &[0, 1, 2, 3][..]));
    grid.replace(0..2, students(1..2));
    assert_eq!((grid.rows().len(), grid.selected().unwrap().0), (8, 2));
}

#[test]
fn shows_means_of_filtered_rows() {
    let mut grid = grid(3, 3);
    let mean = |grid: &Grid<Student>| {
        let screen = draw_sized(grid, 60, 8);
        screen
            .lines()
            .find(|line| line.contains("mean"))
            .map(|line| line.split_whitespace().collect::<Vec<_>>().join(" "))
    };
    assert_eq!(mean(&grid).as_deref(), Some("mean 0 1 2"));
    grid.act(&FILTER);
    grid.paste("student 2");
    assert_eq!(mean(&grid), None, "no mean is shown for a single student");
}

#[test]
fn hides_column_until_it_has_values() {
    let mut grid = Grid::default();
    grid.set_columns(vec![column("now", false), column("final", true), column("hw1", false)], |at| at);
    grid.replace(0..0, students(7..8));
    assert!(!draw(&grid, 60).contains("final"));
    grid.act(&RIGHT);
    assert_eq!(grid.column(), 2);
    grid.replace(1..1, students(8..9));
    assert!(draw(&grid, 60).contains("final"));
    assert_eq!(grid.column(), 2, "the selected column stays");
    grid.act(&LEFT);
    assert_eq!(grid.column(), 1);
}

#[test]
fn rows_are_filtered_by_name() {
    let mut grid = grid(3, 12);
    grid.act(&FILTER);
    grid.paste("student 1");
    assert_eq!(grid.shown_rows, [1, 10, 11]);
    assert!(grid.act(&BACK));
    assert_eq!(grid.shown_rows.len(), 12);
}

#[test]
fn decimal_points_line_up() {
    let cells = ["78.15 B", "100 A+", "73.9 B-", "missing"];
    let mut shape = Shape::default();
    for cell in cells {
        shape.fit(cell);
    }
    let ctx = RenderContext::new(ThemeName::Mono, false);
    assert_eq!(cells.map(|cell| shape.align(cell, &ctx)), [" 78.15 B ", "100    A+", " 73.9  B-", "  missing"]);
}

#[test]
fn one_key_reaches_last_column() {
    let mut grid = grid(45, 3);
    grid.act(&LAST_COLUMN);
    assert!(draw(&grid, 60).contains("hw44"));
    grid.act(&PAGE_LEFT);
    assert!(grid.column() < 42, "{}", grid.column());
}

proptest::proptest! {
    #[test]
    fn renders_at_any_size(width in 0_u16..200, height in 0_u16..60, columns in 0_usize..30, right in 0_usize..30) {
        let mut grid = grid(columns, 7);
        for _ in 0..right {
            grid.act(&RIGHT);
        }
        let ctx = RenderContext::new(ThemeName::Mono, true);
        render(width, height, &ctx, |area, canvas| grid.view("nobody", area, canvas));
    }
}
