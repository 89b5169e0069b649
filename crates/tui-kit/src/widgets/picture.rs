//! A picture that is ready to be drawn in the terminal.
//!
//! Scaling and encoding are too slow for the event loop, so a background task does both by calling [`Picture::decode`].
//! The picture is only scaled and encoded again during drawing if it no longer fits.

use std::fmt;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use image::{DynamicImage, ImageFormat};
use ratatui::buffer::Buffer;
use ratatui::layout::{Rect, Size};
use ratatui::widgets::Widget as _;
use ratatui_image::Image;
use ratatui_image::protocol::Protocol;
use ratatui_image::protocol::halfblocks::Halfblocks;
use ratatui_image::protocol::iterm2::Iterm2;
use ratatui_image::protocol::kitty::Kitty;
use ratatui_image::protocol::sixel::Sixel;

use super::reading::MAX_TEXT_WIDTH;
use crate::graphics::Graphics;
use crate::render_context::Canvas;

/// The size of a cell in pixels, if the terminal doesn't report it.
const DEFAULT_CELL: Size = Size::new(10, 20);
/// The number of terminal rows that a picture must leave free for the title line, the key hints and a caption.
const RESERVED_ROWS: u16 = 4;
/// A zoomed page is at most this many columns wide.
const MAX_ZOOMED_WIDTH: u16 = 130;

/// The part of an image to show, and its size.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Framing {
    /// The whole image, small enough to fit between paragraphs.
    Inline,
    /// The whole image, as large as the screen allows.
    Whole,
    /// One horizontal strip of the image, zoomed to the screen's width. Strips are numbered from 0, and each overlaps
    /// half of the previous strip.
    Strip(u32),
}

/// The terminal's size and graphics support, which determine how pictures are scaled and encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    /// The size in cells.
    pub size: Size,
    /// The size of a cell in pixels.
    pub cell: Size,
    /// How this terminal displays pictures.
    pub graphics: Graphics,
}

impl Window {
    /// Asks the operating system for the size of the terminal.
    pub fn current() -> Self {
        let (columns, rows) =
            crossterm::terminal::size().ok().filter(|size| size.0 > 0 && size.1 > 0).unwrap_or((80, 24));
        let cell = crossterm::terminal::window_size().ok().map(|it| Size::new(it.width / columns, it.height / rows));
        let cell = cell.filter(|cell| cell.width > 0 && cell.height > 0).unwrap_or(DEFAULT_CELL);
        Self { size: Size::new(columns, rows), cell, graphics: Graphics::current() }
    }

    /// Returns the maximum size of a picture, in cells.
    fn bounds(self, framing: Framing) -> Size {
        let (width, height) = (self.size.width, self.size.height.saturating_sub(RESERVED_ROWS));
        let (width, height) = match framing {
            Framing::Inline => (width.saturating_sub(2).min(MAX_TEXT_WIDTH), height * 2 / 3),
            Framing::Whole => (width, height),
            Framing::Strip(_) => (width.min(MAX_ZOOMED_WIDTH), height),
        };
        Size::new(width.max(1), height.max(1))
    }

    /// Returns the image width to request from the server, in pixels. It is rounded up, so that terminals of similar
    /// sizes request the same width and the server can reuse its cached image.
    pub fn source_width(self) -> u32 {
        (u32::from(self.bounds(Framing::Strip(0)).width) * u32::from(self.cell.width)).next_multiple_of(512)
    }
}

/// A decoded image, together with its visible part, which is encoded for the terminal. Clones share their data.
#[derive(Clone)]
pub struct Picture(Arc<Prepared>);

struct Prepared {
    source: Arc<DynamicImage>,
    shown: DynamicImage,
    window: Window,
    size: Size,
    strips: u32,
    encoded: Mutex<Encoded>,
}

/// A picture in the form that is written to the terminal.
struct Encoded {
    /// The picture encoded in the terminal's graphics protocol. `None` if the terminal has no such protocol, or if
    /// encoding failed.
    pixels: Option<Protocol>,
    /// The picture drawn with half-block characters. Unlike `pixels`, this version can be cropped by scrolling or
    /// covered by a dialog.
    blocks: Buffer,
}

impl Picture {
    /// Decodes a PNG image, and prepares it for `window`.
    pub fn decode(png: &[u8], framing: Framing, window: Window) -> Result<Self, String> {
        let image = image::load_from_memory_with_format(png, ImageFormat::Png).map_err(|error| error.to_string())?;
        Ok(Self::prepare(Arc::new(image), framing, window))
    }

    /// Returns a copy that is cropped and scaled according to `framing`, without decoding the image again.
    #[must_use]
    pub fn reframe(&self, framing: Framing, window: Window) -> Self {
        Self::prepare(Arc::clone(&self.0.source), framing, window)
    }

    fn prepare(source: Arc<DynamicImage>, framing: Framing, window: Window) -> Self {
        let (bounds, cell) = (window.bounds(framing), window.cell);
        let (max_width, max_height) = pixels(bounds, cell);
        let strip_height = scale(max_height, source.width(), max_width).max(2);
        let (shown, strips) = match framing {
            // Only split an image that is much taller than the screen. An image that nearly fits, such as a slide, is
            // shown whole.
            Framing::Strip(index) if source.height() > strip_height + strip_height / 2 => {
                let (last_top, step) = (source.height() - strip_height, strip_height / 2);
                let top = index.saturating_mul(step).min(last_top);
                (source.crop_imm(0, top, source.width(), strip_height), last_top.div_ceil(step) + 1)
            }
            _ => (DynamicImage::clone(&source), 1),
        };
        let cells = |pixels: u32, per_cell: u16| u16::try_from(pixels.div_ceil(per_cell.into())).unwrap_or(u16::MAX);
        let size = shrink(Size::new(cells(shown.width(), cell.width), cells(shown.height(), cell.height)), bounds);
        let encoded = Mutex::new(encode(&shown, size, window));
        Self(Arc::new(Prepared { source, shown, window, size, strips, encoded }))
    }

    /// Returns the number of strips that the image is split into, or 1 if the whole image is shown.
    pub fn strips(&self) -> u32 {
        self.0.strips
    }

    /// Returns the picture's size in cells, scaled down to fit `bounds`.
    pub fn size_within(&self, bounds: Size) -> Size {
        shrink(self.0.size, bounds)
    }

    /// Draws the picture at the top left of `area`, scaled to `size` cells. Omits the top `skipped` rows.
    pub fn view(&self, size: Size, skipped: u16, area: Rect, canvas: &mut Canvas<'_>) {
        let area = area.intersection(canvas.buf.area);
        if area.is_empty() {
            return;
        }
        let mut encoded = self.0.encoded.lock().unwrap_or_else(PoisonError::into_inner);
        if encoded.blocks.area.as_size() != size {
            *encoded = encode(&self.0.shown, size, self.0.window);
        }
        let is_whole = skipped == 0 && size.width <= area.width && size.height <= area.height;
        if let Some(pixels) = &encoded.pixels
            && is_whole
            && canvas.ctx.graphics == self.0.window.graphics
        {
            return canvas.draw(Image::new(pixels), area);
        }
        for (y, from_y) in (area.top()..area.bottom()).zip(skipped..size.height) {
            for (x, from_x) in (area.left()..area.right()).zip(0..size.width) {
                canvas.buf[(x, y)] = encoded.blocks[(from_x, from_y)].clone();
            }
        }
    }
}

impl PartialEq for Picture {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl fmt::Debug for Picture {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Picture({})", self.0.size)
    }
}

fn pixels(size: Size, cell: Size) -> (u32, u32) {
    (u32::from(size.width) * u32::from(cell.width), u32::from(size.height) * u32::from(cell.height))
}

/// Returns `value * numerator / denominator`.
fn scale(value: u32, numerator: u32, denominator: u32) -> u32 {
    u32::try_from(u64::from(value) * u64::from(numerator) / u64::from(denominator.max(1))).unwrap_or(u32::MAX)
}

/// Scales `size` down until it fits `bounds`. Each side is at least 1.
fn shrink(size: Size, bounds: Size) -> Size {
    let fit = |length: u16, limit: u16, other: u16, other_limit: u16| {
        let scaled = scale(length.into(), other_limit.into(), other.into());
        u16::try_from(scaled).unwrap_or(u16::MAX).min(length).min(limit).max(1)
    };
    Size::new(
        fit(size.width, bounds.width, size.height, bounds.height),
        fit(size.height, bounds.height, size.width, bounds.width),
    )
}

fn encode(image: &DynamicImage, size: Size, window: Window) -> Encoded {
    static NEXT_ID: AtomicU32 = AtomicU32::new(1);
    let (width, height) = pixels(size, window.cell);
    let fitted = |height: u32| {
        if image.width() <= width && image.height() <= height { image.clone() } else { image.thumbnail(width, height) }
    };
    let pixels = match window.graphics {
        Graphics::Kitty => {
            // All programs in a terminal share one set of image ids, so include the process id to avoid collisions.
            let id = (std::process::id() << 12) | (NEXT_ID.fetch_add(1, Ordering::Relaxed) & 0xfff);
            Kitty::new(fitted(height), size, id, false, true, false).map(Protocol::Kitty).ok()
        }
        // Sixel images consist of bands that are six pixels high. Round the height down, so that the last band doesn't
        // spill into the text below.
        Graphics::Sixel => Sixel::new(fitted((height / 6 * 6).max(1)), size, false).map(Protocol::Sixel).ok(),
        Graphics::Iterm2 => Iterm2::new(fitted(height), size, false).map(Protocol::ITerm2).ok(),
        Graphics::Blocks | Graphics::Off => None,
    };
    let mut blocks = Buffer::empty(Rect::new(0, 0, size.width, size.height));
    let small = image.thumbnail_exact(size.width.into(), u32::from(size.height) * 2);
    if let Ok(halves) = Halfblocks::new(small, size) {
        Image::new(&Protocol::Halfblocks(halves)).render(blocks.area, &mut blocks);
    }
    Encoded { pixels, blocks }
}

#[cfg(test)]
pub(crate) mod tests {
    use image::{Rgb, RgbImage};
    use ratatui::style::Color;

    use super::*;
    use crate::render_context::RenderContext;
    use crate::theme::ThemeName;

    /// Returns a picture whose upper half is red, and whose lower half is blue.
    pub(crate) fn flag(width: u32, height: u32, framing: Framing, graphics: Graphics) -> Picture {
        let image =
            RgbImage::from_fn(width, height, |_, y| Rgb(if y < height / 2 { [255, 0, 0] } else { [0, 0, 255] }));
        let window = Window { size: Size::new(20, 14), cell: Size::new(2, 4), graphics };
        Picture::prepare(Arc::new(DynamicImage::ImageRgb8(image)), framing, window)
    }

    fn draw(picture: &Picture, skipped: u16, graphics: Graphics) -> Buffer {
        let ctx = RenderContext { graphics, ..RenderContext::new(ThemeName::Dark, false) };
        let mut buf = Buffer::empty(Rect::new(0, 0, 20, 10));
        let area = buf.area;
        picture.view(picture.size_within(area.as_size()), skipped, area, &mut Canvas::new(&mut buf, &ctx));
        buf
    }

    #[test]
    fn draws_picture_with_each_graphics_protocol() {
        for (graphics, start) in [(Graphics::Kitty, "\x1b_G"), (Graphics::Sixel, "\x1bP"), (Graphics::Iterm2, "]1337;")]
        {
            let buf = draw(&flag(16, 16, Framing::Whole, graphics), 0, graphics);
            assert!(buf[(0, 0)].symbol().contains(start), "{graphics:?}");
        }
    }

    #[test]
    fn partly_hidden_picture_uses_block_characters() {
        let picture = flag(16, 16, Framing::Whole, Graphics::Sixel);
        assert_eq!(draw(&picture, 3, Graphics::Sixel)[(0, 0)].bg, Color::Rgb(0, 0, 255));
        assert_eq!(draw(&picture, 0, Graphics::Sixel.under_dialog())[(0, 0)].bg, Color::Rgb(255, 0, 0));
    }

    #[test]
    fn tall_page_is_split_into_strips() {
        let first = flag(40, 100, Framing::Strip(0), Graphics::Blocks);
        assert_eq!(first.strips(), 4);
        assert_eq!(draw(&first, 0, Graphics::Blocks)[(0, 9)].bg, Color::Rgb(255, 0, 0));
        let last = first.reframe(Framing::Strip(3), first.0.window);
        assert_eq!(draw(&last, 0, Graphics::Blocks)[(0, 0)].bg, Color::Rgb(0, 0, 255));
    }
}
