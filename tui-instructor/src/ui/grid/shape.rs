//! Aligns the cells of a grid's column.

use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;

/// The minimum and maximum width of a value column.
const CELL_WIDTHS: (usize, usize) = (5, 14);

/// The widths needed to align a column's cells, so that both the decimal points and any text after the numbers line up.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Shape {
    /// The widths of the text up to the decimal point, of the decimals, and of the rest.
    parts: [usize; 3],
    /// The width of the title and of cells without a number.
    pub(super) other: usize,
}

impl Shape {
    /// Splits a cell around the decimals of its first number. For example, `87.5 B` becomes `["87", ".5", " B"]`.
    /// Returns `None` if the cell has no number.
    fn split(cell: &str) -> Option<[&str; 3]> {
        let end_of_digits =
            |from: usize| cell.len() - cell[from..].trim_start_matches(|it: char| it.is_ascii_digit()).len();
        let point = end_of_digits(cell.find(|it: char| it.is_ascii_digit())?);
        let end = if cell[point..].starts_with('.') { end_of_digits(point + 1) } else { point };
        Some([&cell[..point], &cell[point..end], &cell[end..]])
    }

    pub(super) fn fit(&mut self, cell: &str) {
        match Self::split(cell) {
            Some(parts) => self.parts = std::array::from_fn(|at| self.parts[at].max(text::width(parts[at]))),
            None => self.other = self.other.max(text::width(cell)),
        }
    }

    pub(super) fn width(&self) -> usize {
        self.parts.iter().sum::<usize>().max(self.other).clamp(CELL_WIDTHS.0, CELL_WIDTHS.1)
    }

    /// Pads a cell to the column's width. If the parts are too wide to line up, the cell is aligned to the right.
    pub(super) fn align(&self, cell: &str, ctx: &RenderContext) -> String {
        let aligned = match Self::split(cell).filter(|_| self.parts.iter().sum::<usize>() <= self.width()) {
            Some([whole, decimals, rest]) if rest.starts_with(' ') => {
                format!("{whole}{}{}", text::pad(decimals, self.parts[1], ""), text::pad(rest, self.parts[2], ""))
            }
            Some([whole, decimals, rest]) => {
                format!("{whole}{}", text::pad(&format!("{decimals}{rest}"), self.parts[1] + self.parts[2], ""))
            }
            // The mark of an empty cell lines up with the last digit before the decimal point.
            None if text::width(cell) == 1 => {
                text::pad(cell, (1 + self.parts[1] + self.parts[2]).min(self.width()), "")
            }
            None => cell.to_owned(),
        };
        text::pad_left(&aligned, self.width(), ctx.glyphs.ellipsis)
    }
}
