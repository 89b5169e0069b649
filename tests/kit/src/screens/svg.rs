//! Renders screenshots for the guides as SVG.
//!
//! The grid must stay aligned whichever fonts the reader has. Borders and bars are therefore drawn as shapes, and each
//! run of text is stretched to fill its columns.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use lectern_tui_kit::contrast::{Rgb, TerminalColours};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::{Position, Rect};
use ratatui::style::{Color, Modifier};
use unicode_width::UnicodeWidthStr as _;

/// The width and height of a cell, in pixels.
const CELL: (u32, u32) = (10, 20);
/// The margin around the grid, in pixels.
const MARGIN: u32 = 14;
const FONTS: &str = "ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono','Liberation Mono',monospace";

/// A terminal colour scheme.
#[derive(Debug)]
pub struct Scheme {
    /// `dark` or `light`. Used as the suffix of screenshot file names.
    pub name: &'static str,
    background: Rgb,
    text: Rgb,
    frame: Rgb,
    ansi_colours: [Rgb; 16],
}

/// Light text on a dark background.
pub const DARK: Scheme = Scheme {
    name: "dark",
    background: Rgb(0x16, 0x1b, 0x22),
    text: Rgb(0xe6, 0xed, 0xf3),
    frame: Rgb(0x3d, 0x44, 0x4d),
    ansi_colours: [
        Rgb(0x48, 0x4f, 0x58),
        Rgb(0xff, 0x7b, 0x72),
        Rgb(0x3f, 0xb9, 0x50),
        Rgb(0xd2, 0x99, 0x22),
        Rgb(0x58, 0xa6, 0xff),
        Rgb(0xbc, 0x8c, 0xff),
        Rgb(0x39, 0xc5, 0xcf),
        Rgb(0xb1, 0xba, 0xc4),
        Rgb(0x6e, 0x76, 0x81),
        Rgb(0xff, 0xa1, 0x98),
        Rgb(0x56, 0xd3, 0x64),
        Rgb(0xe3, 0xb3, 0x41),
        Rgb(0x79, 0xc0, 0xff),
        Rgb(0xd2, 0xa8, 0xff),
        Rgb(0x56, 0xd4, 0xdd),
        Rgb(0xff, 0xff, 0xff),
    ],
};

/// Dark text on a light background.
pub const LIGHT: Scheme = Scheme {
    name: "light",
    background: Rgb(0xff, 0xff, 0xff),
    text: Rgb(0x1f, 0x23, 0x28),
    frame: Rgb(0xd1, 0xd9, 0xe0),
    ansi_colours: [
        Rgb(0x24, 0x29, 0x2f),
        Rgb(0xcf, 0x22, 0x2e),
        Rgb(0x11, 0x63, 0x29),
        Rgb(0x4d, 0x2d, 0x00),
        Rgb(0x09, 0x69, 0xda),
        Rgb(0x82, 0x50, 0xdf),
        Rgb(0x1b, 0x7c, 0x83),
        Rgb(0x6e, 0x77, 0x81),
        Rgb(0x57, 0x60, 0x6a),
        Rgb(0xa4, 0x0e, 0x26),
        Rgb(0x1a, 0x7f, 0x37),
        Rgb(0x63, 0x3c, 0x01),
        Rgb(0x21, 0x8b, 0xff),
        Rgb(0xa4, 0x75, 0xf9),
        Rgb(0x31, 0x92, 0xaa),
        Rgb(0x8c, 0x95, 0x9f),
    ],
};

impl Scheme {
    /// Returns the background and text colours that a terminal with this scheme would report.
    pub fn ground(&self) -> TerminalColours {
        TerminalColours { background: self.background, text: Some(self.text) }
    }

    /// Converts a colour to RGB. Returns `None` for the default text or background colour.
    fn resolve(&self, colour: Color) -> Option<Rgb> {
        const NAMED: [Color; 16] = [
            Color::Black,
            Color::Red,
            Color::Green,
            Color::Yellow,
            Color::Blue,
            Color::Magenta,
            Color::Cyan,
            Color::Gray,
            Color::DarkGray,
            Color::LightRed,
            Color::LightGreen,
            Color::LightYellow,
            Color::LightBlue,
            Color::LightMagenta,
            Color::LightCyan,
            Color::White,
        ];
        match colour {
            Color::Reset => None,
            Color::Rgb(red, green, blue) => Some(Rgb(red, green, blue)),
            Color::Indexed(index) => Rgb::indexed(index).or_else(|| self.ansi_colours.get(usize::from(index)).copied()),
            named => NAMED.iter().position(|it| *it == named).map(|at| self.ansi_colours[at]),
        }
    }

    fn cell_style(&self, cell: &Cell) -> CellStyle {
        let (mut text, mut background) = (self.resolve(cell.fg).unwrap_or(self.text), self.resolve(cell.bg));
        if cell.modifier.contains(Modifier::REVERSED) {
            (text, background) = (background.unwrap_or(self.background), Some(text));
        }
        if cell.modifier.contains(Modifier::DIM) {
            text = text.towards(background.unwrap_or(self.background));
        }
        let font = cell.modifier & (Modifier::BOLD | Modifier::ITALIC);
        let decorations = cell.modifier & (Modifier::UNDERLINED | Modifier::CROSSED_OUT);
        CellStyle { text, background, font, decorations }
    }
}

/// The resolved colours and text attributes of a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct CellStyle {
    text: Rgb,
    background: Option<Rgb>,
    font: Modifier,
    decorations: Modifier,
}

/// SVG path data, keyed by stroke colour and width.
type Strokes = BTreeMap<(String, u32), String>;

/// Renders a buffer as an SVG document, with the cursor if one is given.
pub fn svg(buf: &Buffer, cursor: Option<Position>, scheme: &Scheme) -> String {
    let (width, height) =
        (u32::from(buf.area.width) * CELL.0 + 2 * MARGIN, u32::from(buf.area.height) * CELL.1 + 2 * MARGIN);
    let (mut backgrounds, mut strokes, mut texts) = (String::new(), Strokes::new(), String::new());
    for row in buf.area.rows() {
        draw_row(buf, row, scheme, &mut backgrounds, &mut strokes, &mut texts);
    }
    let (back, frame, text) = (scheme.background.hex(), scheme.frame.hex(), scheme.text.hex());
    let mut picture = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" \
         font-family=\"{FONTS}\" font-size=\"16.6\" fill=\"{text}\" xml:space=\"preserve\">\n\
         <style>text{{white-space:pre}}</style>\n\
         <rect x=\".5\" y=\".5\" width=\"{}\" height=\"{}\" rx=\"8\" fill=\"{back}\" stroke=\"{frame}\"/>\n",
        width - 1,
        height - 1
    );
    picture.push_str(&backgrounds);
    for ((colour, width), path) in &strokes {
        let _ = writeln!(picture, "<path d=\"{path}\" fill=\"none\" stroke=\"{colour}\" stroke-width=\"{width}\"/>");
    }
    picture.push_str(&texts);
    if let Some(at) = cursor {
        let (x, y) = corner(at.x, at.y);
        let _ = writeln!(picture, "<rect x=\"{x}\" y=\"{y}\" width=\"2\" height=\"{}\"/>", CELL.1);
    }
    picture.push_str("</svg>\n");
    picture
}

/// Returns the pixel position of a cell's upper left corner.
fn corner(column: u16, row: u16) -> (u32, u32) {
    (MARGIN + u32::from(column) * CELL.0, MARGIN + u32::from(row) * CELL.1)
}

/// Adjacent cells in a row that are drawn together.
struct Run {
    column: u16,
    cells: u16,
    style: CellStyle,
    kind: Kind,
    text: String,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// Ordinary text. Adjacent characters are merged into one run.
    Text,
    /// A symbol that fonts may lack, or may draw with a different width.
    Symbol,
    /// A box-drawing character.
    Frame,
    /// A block character, as used in bars.
    Block,
}

fn draw_row(
    buf: &Buffer,
    row: Rect,
    scheme: &Scheme,
    backgrounds: &mut String,
    strokes: &mut Strokes,
    texts: &mut String,
) {
    let y = corner(0, row.y).1;
    for run in runs(buf, row, scheme) {
        let Run { column, cells, style, kind, text } = run;
        let (x, width) = (corner(column, 0).0, u32::from(cells) * CELL.0);
        if let Some(background) = style.background {
            let background = background.hex();
            let _ = writeln!(
                backgrounds,
                "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{}\" fill=\"{background}\"/>",
                CELL.1
            );
        }
        let colour = style.text.hex();
        for (line, below) in [(Modifier::UNDERLINED, CELL.1 - 2), (Modifier::CROSSED_OUT, CELL.1 / 2)] {
            if style.decorations.contains(line) {
                let _ = write!(strokes.entry((colour.clone(), 1)).or_default(), "M{x} {}h{width}", y + below);
            }
        }
        match kind {
            Kind::Frame => {
                let arms = arms(&text).unwrap_or_default();
                let weight = arms.into_iter().max().unwrap_or(1);
                let path = strokes.entry((colour, if weight == HEAVY { 2 } else { 1 })).or_default();
                draw_border(arms, "╭╮╰╯".contains(&*text), (x, y), width, path);
            }
            Kind::Block => {
                let (eighths, opacity) = block(&text).unwrap_or_default();
                let height = CELL.1 * eighths / 8;
                let _ = writeln!(
                    texts,
                    "<rect x=\"{x}\" y=\"{}\" width=\"{width}\" height=\"{height}\" fill=\"{colour}\"{opacity}/>",
                    y + CELL.1 - height
                );
            }
            Kind::Text | Kind::Symbol => {
                let trimmed = text.trim_end_matches(' ');
                let indent = trimmed.len() - trimmed.trim_start_matches(' ').len();
                if trimmed.len() > indent {
                    let (x, columns) = (x + columns_to_pixels(indent), trimmed[indent..].width());
                    let stretch = if kind == Kind::Symbol { " lengthAdjust=\"spacingAndGlyphs\"" } else { "" };
                    let _ = writeln!(
                        texts,
                        "<text x=\"{x}\" y=\"{}\" textLength=\"{}\"{stretch}{}>{}</text>",
                        y + 15,
                        columns_to_pixels(columns),
                        font_attributes(style, scheme),
                        escaped(&trimmed[indent..])
                    );
                }
            }
        }
    }
}

fn columns_to_pixels(columns: usize) -> u32 {
    u32::try_from(columns).unwrap_or(u32::MAX).saturating_mul(CELL.0)
}

/// Returns the SVG attributes for text that has a non-default colour, or is bold or italic.
fn font_attributes(style: CellStyle, scheme: &Scheme) -> String {
    let mut attributes = String::new();
    if style.text != scheme.text {
        let _ = write!(attributes, " fill=\"{}\"", style.text.hex());
    }
    if style.font.contains(Modifier::BOLD) {
        attributes.push_str(" font-weight=\"bold\"");
    }
    if style.font.contains(Modifier::ITALIC) {
        attributes.push_str(" font-style=\"italic\"");
    }
    attributes
}

/// Splits a row into runs of cells with the same style. Text colour and font are invisible on a space, so a space that
/// differs only in colour or font doesn't end a run.
fn runs(buf: &Buffer, row: Rect, scheme: &Scheme) -> Vec<Run> {
    let mut runs: Vec<Run> = Vec::new();
    let mut column = row.left();
    while column < row.right() {
        let cell = &buf[(column, row.y)];
        let (symbol, style) = (cell.symbol(), scheme.cell_style(cell));
        let cells = u16::try_from(symbol.width()).unwrap_or(1).max(1);
        let kind = kind(symbol);
        let fits = |run: &Run| {
            let same_style = run.style == style
                || (symbol == " "
                    && (run.style.background, run.style.decorations) == (style.background, style.decorations));
            same_style && run.kind == kind && (kind == Kind::Text || (kind != Kind::Symbol && run.text == symbol))
        };
        match runs.last_mut() {
            // Of the box-drawing characters, only horizontal lines are merged.
            Some(run) if fits(run) && (kind != Kind::Frame || is_straight(symbol)) => {
                run.cells += cells;
                if kind == Kind::Text {
                    run.text.push_str(symbol);
                }
            }
            _ => runs.push(Run { column, cells, style, kind, text: symbol.to_owned() }),
        }
        column += cells;
    }
    runs
}

fn kind(symbol: &str) -> Kind {
    let is_text = |letter: char| letter.is_ascii() || letter.is_alphanumeric() || "…·–—“”‘’".contains(letter);
    if arms(symbol).is_some() {
        Kind::Frame
    } else if block(symbol).is_some() {
        Kind::Block
    } else if symbol.width() == 1 && symbol.chars().all(is_text) {
        Kind::Text
    } else {
        Kind::Symbol
    }
}

fn is_straight(symbol: &str) -> bool {
    matches!(symbol, "─" | "━" | "═")
}

const HEAVY: u8 = 2;
const DOUBLE: u8 = 3;

/// Returns the line weights of a box-drawing character's four arms: left, right, up and down. A missing arm has
/// weight 0. Returns `None` for other characters.
fn arms(symbol: &str) -> Option<[u8; 4]> {
    const SIDES: [[u8; 4]; 11] = [
        [1, 1, 0, 0],
        [0, 0, 1, 1],
        [0, 1, 0, 1],
        [1, 0, 0, 1],
        [0, 1, 1, 0],
        [1, 0, 1, 0],
        [0, 1, 1, 1],
        [1, 0, 1, 1],
        [1, 1, 0, 1],
        [1, 1, 1, 0],
        [1, 1, 1, 1],
    ];
    let sides = |symbol: &str, signs: &str| signs.chars().position(|sign| symbol.chars().eq([sign]));
    let weights = [(1, "─│┌┐└┘├┤┬┴┼"), (1, "─│╭╮╰╯"), (HEAVY, "━┃┏┓┗┛┣┫┳┻╋"), (DOUBLE, "═║╔╗╚╝")];
    let (weight, at) = weights.iter().find_map(|(weight, signs)| Some((*weight, sides(symbol, signs)?)))?;
    Some(SIDES[at].map(|side| side * weight))
}

/// Appends a box-drawing character to an SVG path. Only horizontal lines can span several cells.
fn draw_border([left, right, up, down]: [u8; 4], is_round: bool, (x, y): (u32, u32), width: u32, path: &mut String) {
    let (middle, centre) = (x + CELL.0 / 2, y + CELL.1 / 2);
    let (side, end) = (if left > 0 { x } else { x + CELL.0 }, if up > 0 { y } else { y + CELL.1 });
    let is_corner = (left > 0) != (right > 0) && (up > 0) != (down > 0);
    let _ = if is_round {
        write!(path, "M{side} {centre}Q{middle} {centre} {middle} {end}")
    } else if is_corner && left.max(right) == DOUBLE {
        // Draw a double corner as two lines, the outer one longer than the inner one.
        let (out_x, in_x) = if right > 0 { (middle - 2, middle + 2) } else { (middle + 2, middle - 2) };
        let (out_y, in_y) = if down > 0 { (centre - 2, centre + 2) } else { (centre + 2, centre - 2) };
        write!(path, "M{side} {out_y}H{out_x}V{end}M{side} {in_y}H{in_x}V{end}")
    } else if is_corner {
        write!(path, "M{side} {centre}H{middle}V{end}")
    } else if left == DOUBLE {
        write!(path, "M{x} {}h{width}M{x} {}h{width}", centre - 2, centre + 2)
    } else if up == DOUBLE {
        write!(path, "M{} {y}v{}M{} {y}v{}", middle - 2, CELL.1, middle + 2, CELL.1)
    } else {
        let (from, to) = (if left > 0 { x } else { middle }, if right > 0 { x + width } else { middle });
        let (top, bottom) = (if up > 0 { y } else { centre }, if down > 0 { y + CELL.1 } else { centre });
        if from < to {
            let _ = write!(path, "M{from} {centre}H{to}");
        }
        if top < bottom { write!(path, "M{middle} {top}V{bottom}") } else { Ok(()) }
    };
}

/// Returns a block character's height in eighths of a cell, and its SVG opacity attribute.
fn block(symbol: &str) -> Option<(u32, &'static str)> {
    match symbol {
        "░" => Some((8, " opacity=\".25\"")),
        "█" => Some((8, "")),
        _ => {
            let at = ["▁", "▂", "▃", "▄", "▅", "▆", "▇"].iter().position(|level| *level == symbol)?;
            Some((u32::try_from(at + 1).ok()?, ""))
        }
    }
}

/// Escapes text so that user content isn't parsed as markup.
fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

#[cfg(test)]
mod tests {
    use ratatui::style::Style;
    use ratatui::widgets::{Block, BorderType, Widget as _};

    use super::*;

    fn drawn(draw: impl FnOnce(&mut Buffer)) -> String {
        let mut buf = Buffer::empty(Rect::new(0, 0, 12, 3));
        draw(&mut buf);
        svg(&buf, None, &DARK)
    }

    #[test]
    fn text_is_escaped_and_keeps_width() {
        let picture = drawn(|buf| buf.set_string(1, 1, "<b>&co</b>", Style::new()));
        assert!(
            picture.contains("<text x=\"24\" y=\"49\" textLength=\"100\">&lt;b&gt;&amp;co&lt;/b&gt;</text>"),
            "{picture}"
        );
        assert!(!picture.contains("<b>"));
    }

    #[test]
    fn draws_borders_and_bars_as_shapes() {
        for border in [BorderType::Rounded, BorderType::Thick, BorderType::Double, BorderType::Plain] {
            let picture = drawn(|buf| Block::bordered().border_type(border).render(buf.area, buf));
            assert!(picture.contains("<path") && !picture.contains("<text"), "{picture}");
        }
        let picture = drawn(|buf| buf.set_string(0, 0, "██░▁", Style::new()));
        assert_eq!((picture.matches("<rect").count(), picture.matches("<text").count()), (4, 0), "{picture}");
    }

    #[test]
    fn reversed_style_swaps_text_and_background_colours() {
        let picture = drawn(|buf| {
            buf.set_string(0, 1, "one two", Style::new());
            buf.set_style(Rect::new(0, 1, 12, 1), Style::new().add_modifier(Modifier::REVERSED));
        });
        assert!(picture.contains("width=\"120\" height=\"20\" fill=\"#e6edf3\""), "{picture}");
        assert!(picture.contains("fill=\"#161b22\">one two</text>"), "{picture}");
    }

    #[test]
    fn wide_character_takes_two_columns() {
        let picture = drawn(|buf| buf.set_string(0, 0, "a漢b", Style::new()));
        assert!(picture.contains("textLength=\"20\" lengthAdjust=\"spacingAndGlyphs\">漢"), "{picture}");
        assert!(picture.contains("<text x=\"44\" y=\"29\" textLength=\"10\">b"), "{picture}");
    }
}
