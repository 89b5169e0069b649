//! Records what a PDF page draws, and where.
//!
//! The page is run through hayro's interpreter, with an output device that records the drawing operations instead of
//! painting them.

use std::collections::HashMap;
use std::f64::consts::FRAC_PI_2;

use hayro::hayro_interpret::font::{Glyph as FontGlyph, GlyphRun, Type3Glyph};
use hayro::hayro_interpret::{
    BlendMode, CacheKey as _, ClipPath, Context, Device, DrawMode, DrawProps, Image, ImageDrawProps, InterpreterCache,
    InterpreterSettings, Paint, SoftMask, TransformExt as _, interpret_page,
};
use hayro::hayro_syntax::object::{self, Dict};
use hayro::hayro_syntax::page::Page;
use hayro::kurbo::{Affine, BezPath, PathSeg, Point, Rect, Shape as _};
use hayro_font::FontCache;

use super::fonts::{self, FontKind};
use super::symbol::is_unknown;

/// The number of font units in one em. Glyph outlines are measured in these units.
const UNITS_PER_EM: f64 = 1000.0;
/// The maximum height, in points, of a filled path that can be part of a formula.
const MAX_FORMULA_HEIGHT: f64 = 150.0;
/// The smallest plausible font size, in points. Bitmap fonts can report less, because they give the size of one pixel
/// instead.
const MIN_FONT_SIZE: f64 = 1.5;
/// How many of the latest glyphs are searched for one that is being drawn again. This covers a long line.
const REPEAT_WINDOW: usize = 150;

/// The contents of a page in drawing order. Coordinates are in points, and `y` grows downwards.
#[derive(Debug, Default)]
pub struct Ink {
    /// The bounds of the page.
    pub page: Rect,
    /// The characters.
    pub glyphs: Vec<Glyph>,
    /// The paths and images.
    pub shapes: Vec<Shape>,
}

/// A character on the page.
#[derive(Clone, Debug)]
pub struct Glyph {
    /// Empty if the font doesn't say which character this is.
    pub text: String,
    /// The start of the glyph on its baseline.
    pub origin: Point,
    /// The distance from `origin` to the start of the next glyph.
    pub advance: f64,
    /// The font size.
    pub size: f64,
    /// The bounding box of the outline.
    pub bounds: Rect,
    /// False for rotated text, such as the label of an axis.
    pub upright: bool,
    /// True if the font is only used for mathematics.
    pub is_math: bool,
}

/// A path or an image on the page.
#[derive(Clone, Copy, Debug)]
pub struct Shape {
    /// The bounding box of the visible part.
    pub bounds: Rect,
    /// The kind of shape.
    pub kind: ShapeKind,
    /// True for a filled shape that is upright and thin. Office draws tall brackets and root signs this way.
    pub is_slender: bool,
}

/// Distinguishes bars and borders from the parts of a picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShapeKind {
    /// A path of horizontal and vertical lines, perhaps with rounded corners.
    Straight,
    /// A single slanted line.
    Diagonal,
    /// Any other path.
    Drawing,
    /// A bitmap.
    Image,
}

/// What the pages of one document share.
#[derive(Default)]
pub struct Caches<'a> {
    interpreter: InterpreterCache<'a>,
    fonts: FontCache<'a>,
}

/// Records the contents of `page`. If most of its text runs up or down, as in a wide table, the page is turned first.
pub fn record<'a>(page: &Page<'a>, caches: &Caches<'a>) -> Ink {
    let ink = record_turned(page, caches, Affine::IDENTITY);
    if is_mostly_upright(&ink) {
        return ink;
    }

    let turned = [FRAC_PI_2, -FRAC_PI_2, 2.0 * FRAC_PI_2].into_iter();
    turned.map(|angle| record_turned(page, caches, Affine::rotate(angle))).find(is_mostly_upright).unwrap_or(ink)
}

fn is_mostly_upright(ink: &Ink) -> bool {
    2 * ink.glyphs.iter().filter(|glyph| glyph.upright).count() >= ink.glyphs.len()
}

fn record_turned<'a>(page: &Page<'a>, caches: &Caches<'a>, turn: Affine) -> Ink {
    let (width, height) = page.render_dimensions();
    let area = turn.transform_rect_bbox(Rect::new(0.0, 0.0, width.into(), height.into()));
    let transform = turn * page.initial_transform(true).to_kurbo();
    let mut context = Context::new(transform, area, &caches.interpreter, page.xref(), InterpreterSettings::default());

    let mut recorder = Recorder { fonts: fonts::of_page(page, &caches.fonts), ..Recorder::new(area) };
    interpret_page(page, &mut context, &mut recorder);
    estimate_bitmap_sizes(&mut recorder.ink.glyphs);
    recorder.ink
}

/// Replaces implausible font sizes with twice the median width of the lowercase letters, which is about one em.
fn estimate_bitmap_sizes(glyphs: &mut [Glyph]) {
    let letters =
        glyphs.iter().filter(|glyph| glyph.size < MIN_FONT_SIZE && glyph.text.starts_with(char::is_lowercase));
    let mut advances: Vec<f64> = letters.map(|glyph| glyph.advance).collect();
    advances.sort_by(f64::total_cmp);
    let size = advances.get(advances.len() / 2).map_or(10.0, |advance| 2.0 * advance);

    for glyph in glyphs.iter_mut().filter(|glyph| glyph.size < MIN_FONT_SIZE && glyph.advance > 2.0 * glyph.size) {
        glyph.size = size.max(MIN_FONT_SIZE);
    }
}

/// Returns the bounding box of a Type 3 glyph, in font units. Such a glyph is a drawing program instead of an outline.
fn type3_bounds<'a>(glyph: &Type3Glyph<'a>, paint: &Paint<'a>) -> Rect {
    let mut recorder = Recorder::new(Rect::new(f64::MIN, f64::MIN, f64::MAX, f64::MAX));
    glyph.interpret(&mut recorder, Affine::IDENTITY, Affine::IDENTITY, paint);
    recorder.ink.shapes.iter().map(|shape| shape.bounds).reduce(|one, other| one.union(other)).unwrap_or_default()
}

#[derive(Default)]
struct Recorder {
    ink: Ink,
    fonts: HashMap<u128, FontKind>,
    /// The stack of active clipping regions, as bounding boxes. Each lies within the previous one.
    clips: Vec<Rect>,
    /// The bounding box of each glyph seen so far, in font units.
    outlines: HashMap<u128, Rect>,
    /// The stack of open marked-content sequences: the index of each one's first glyph, and its `ActualText`.
    sequences: Vec<(usize, Option<String>)>,
}

impl Recorder {
    fn new(page: Rect) -> Self {
        Self { ink: Ink { page, ..Ink::default() }, ..Self::default() }
    }

    fn glyph<'a>(&mut self, glyph: &FontGlyph<'a>, transform: Affine, paint: &Paint<'a>) -> Glyph {
        let mut text = glyph.as_unicode().map_or_default(fonts::to_string);
        let mut is_math = false;
        let (outline, width) = match glyph {
            FontGlyph::Outline(glyph) => {
                let id = glyph.identifier();
                let outline = *self.outlines.entry(id.glyph_key()).or_insert_with(|| glyph.outline().bounding_box());
                let width = glyph.advance_width();
                if let Some(font) = self.fonts.get(&id.font_key()) {
                    if text.is_empty() {
                        text.extend(font.char_at(glyph.char_code()));
                    }
                    text = font.correct(text, width.unwrap_or(0.0), outline.height());
                    is_math = font.is_math();
                }
                (outline, width)
            }
            FontGlyph::Type3(glyph) => {
                if text.is_empty() {
                    text = fonts::tex_text(glyph.char_code()).map_or_default(String::from);
                }
                let outline = *self.outlines.entry(glyph.cache_key()).or_insert_with(|| type3_bounds(glyph, paint));
                (outline, glyph.advance_width())
            }
        };

        let [x_scale, skew, _, y_scale, ..] = transform.as_coeffs();
        let upright = x_scale > 0.0 && skew.abs() < 0.02 * x_scale;
        Glyph {
            text,
            origin: transform * Point::ZERO,
            advance: width.map_or(outline.x1, f64::from) * x_scale.hypot(skew),
            size: UNITS_PER_EM * if upright { y_scale.abs() } else { x_scale.hypot(skew) },
            bounds: transform.transform_rect_bbox(outline),
            upright,
            is_math,
        }
    }

    /// Returns true if `glyph` has just been drawn in nearly the same place, for an outline, a shadow or a bold look.
    fn is_repeat(&self, glyph: &Glyph) -> bool {
        let reach = 0.1 * glyph.size;
        let is_same = |other: &Glyph| {
            (other.origin.x - glyph.origin.x).abs() < reach
                && (other.origin.y - glyph.origin.y).abs() < reach
                && other.text == glyph.text
        };
        self.ink.glyphs.iter().rev().take(REPEAT_WINDOW).any(is_same)
    }

    fn clip(&self) -> Rect {
        self.clips.last().copied().unwrap_or(self.ink.page)
    }

    fn add_shape(&mut self, bounds: Rect, kind: ShapeKind, is_slender: bool) {
        if bounds.is_finite() && bounds.overlaps(self.clip()) {
            self.ink.shapes.push(Shape { bounds: bounds.intersect(self.clip()), kind, is_slender });
        }
    }

    fn add_path(&mut self, path: &BezPath, is_filled: bool) {
        let bounds = path.bounding_box();
        let is_straight = |segment: PathSeg| {
            let size = segment.bounding_box().size();
            let is_corner = !matches!(segment, PathSeg::Line(_))
                && size.max_side() < 0.3 * bounds.size().min_side().max(0.2 * bounds.size().max_side());
            size.min_side() < 0.3 || is_corner
        };
        let has_side = path.segments().any(|segment| matches!(segment, PathSeg::Line(_)));
        let kind = match (has_side, path.segments().count()) {
            (true, _) if path.segments().all(is_straight) => ShapeKind::Straight,
            (true, 1) => ShapeKind::Diagonal,
            (_, 0) => return,
            _ => ShapeKind::Drawing,
        };
        let is_thin = bounds.width() < 0.45 * bounds.height()
            || (kind == ShapeKind::Drawing && path.area().abs() < 0.2 * bounds.area());
        self.add_shape(bounds, kind, is_filled && is_thin);
    }
}

impl<'a> Device<'a> for Recorder {
    fn draw_glyph_run(&mut self, run: &GlyphRun<'_, 'a>, props: DrawProps<'a>, _mode: &DrawMode) {
        // Runs are repeated as a whole, so the search ends at the first new glyph.
        let mut is_repeat = true;
        let mut is_visible = false;
        for glyph in run.glyphs() {
            let glyph = self.glyph(glyph, props.transform * glyph.transform(), &props.paint);
            // Keep the end of a line that runs off the page, as long lines of code do.
            is_visible |= glyph.bounds.overlaps(self.clip());
            if !(is_visible && glyph.bounds.is_finite() && glyph.size > 0.0) {
                continue;
            }

            is_repeat = is_repeat && self.is_repeat(&glyph);
            if !is_repeat {
                self.ink.glyphs.push(glyph);
            }
        }
    }

    fn begin_marked_content(&mut self, _tag: &[u8], properties: Option<&Dict<'_>>) {
        let actual = properties.and_then(|properties| properties.get::<object::String<'_>>(b"ActualText"));
        let text = actual.map(|text| match text.as_bytes() {
            [0xfe, 0xff, utf16 @ ..] => String::from_utf16be_lossy(utf16),
            bytes => String::from_utf8_lossy(bytes).into_owned(),
        });
        self.sequences.push((self.ink.glyphs.len(), text));
    }

    /// Browsers leave ligatures unnamed in the font, and give their letters as the `ActualText` of a sequence.
    fn end_marked_content(&mut self) {
        if let Some((start, Some(text))) = self.sequences.pop()
            && let [glyph] = &mut self.ink.glyphs[start..]
            && is_unknown(&glyph.text)
        {
            glyph.text = text;
        }
    }

    fn draw_path(&mut self, path: &BezPath, props: DrawProps<'a>, mode: &DrawMode) {
        if let Paint::Color(colour) = &props.paint
            && colour.to_rgba().to_rgba8()[3] == 0
        {
            return;
        }
        let path = props.transform * path;
        let is_filled = matches!(mode, DrawMode::Fill(_) | DrawMode::FillAndStroke(..));
        if is_filled && path.bounding_box().height() < MAX_FORMULA_HEIGHT {
            // Split the path into its pieces, because Microsoft Office draws all brackets and bars of a formula as one
            // path.
            for part in path.subpaths() {
                self.add_path(&part.iter().copied().collect(), true);
            }
        } else {
            self.add_path(&path, false);
        }
    }

    fn draw_image(&mut self, image: Image<'a, '_>, props: ImageDrawProps<'a>) {
        let pixels = Rect::new(0.0, 0.0, image.width().into(), image.height().into());
        // TeX's `dvips` draws straight lines, such as fraction bars, by stretching a one-pixel image.
        let kind = if pixels.area() <= 4.0 { ShapeKind::Straight } else { ShapeKind::Image };
        self.add_shape(props.transform.transform_rect_bbox(pixels), kind, false);
    }

    fn push_clip_path(&mut self, clip: &ClipPath) {
        self.clips.push(clip.path.bounding_box().intersect(self.clip()));
    }

    fn pop_clip(&mut self) {
        self.clips.pop();
    }

    fn push_transparency_group(&mut self, _: f32, _: Option<SoftMask<'a>>, _: BlendMode, _: bool, _: bool) {}

    fn pop_transparency_group(&mut self) {}
}
