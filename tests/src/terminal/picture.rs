//! Draws a terminal's screen for the manual.

use lectern_test_kit::screens::{DARK, svg};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};

use super::Terminal;

impl Terminal {
    /// Returns the screen as an SVG document with a dark background.
    pub fn picture(&self) -> String {
        let state = self.screen.lock_after_frame();
        let screen = state.parser.screen();
        let (rows, columns) = screen.size();
        let area = Rect::new(0, 0, columns.get(), rows.get());

        let mut buffer = Buffer::empty(area);
        for position in area.positions() {
            let source = screen.cell(position.y, position.x).expect("the cell is on the screen");
            let cell = &mut buffer[position];
            if source.has_contents() {
                cell.set_symbol(source.contents());
            }
            cell.fg = colour(source.fgcolor());
            cell.bg = colour(source.bgcolor());
            cell.modifier.set(Modifier::BOLD, source.bold());
            cell.modifier.set(Modifier::DIM, source.dim());
            cell.modifier.set(Modifier::ITALIC, source.italic());
            cell.modifier.set(Modifier::UNDERLINED, source.underline());
            cell.modifier.set(Modifier::REVERSED, source.inverse());
        }
        svg(&buffer, None, &DARK)
    }
}

fn colour(colour: vt100::Color) -> Color {
    match colour {
        vt100::Color::Default => Color::Reset,
        vt100::Color::Idx(index) => Color::Indexed(index),
        vt100::Color::Rgb(red, green, blue) => Color::Rgb(red, green, blue),
    }
}
