//! Records what a PDF page draws, and where.
//!
//! The text parser reports neither the shapes of glyphs nor the order in which they are drawn, and it drops TeX's large
//! brackets. So the page is also run through the renderer's interpreter, with an output device that records the drawing
//! operations instead of painting them.

use std::collections::HashMap;

use hayro::hayro_interpret::font::Glyph as FontGlyph;
use hayro::hayro_interpret::{
    BlendMode, CacheKey as _, ClipPath, Context, Device, GlyphDrawMode, Image, InterpreterCache, InterpreterSettings,
    Paint, PathDrawMode, SoftMask, TransformExt as _, interpret_page,
};
use hayro::hayro_syntax::page::Page;
use hayro::vello_cpu::kurbo::{Affine, BezPath, PathSeg, Point, Rect, Shape as _};

use super::fonts::{self, MathFont};

/// The number of font units in one em. Glyph outlines are measured in these units.
const UNITS_PER_EM: f64 = 1000.0;
/// The maximum height, in points, of a filled path that can be part of a formula.
const MAX_FORMULA_HEIGHT: f64 = 150.0;

/// The contents of a page in drawing order. Coordinates are in points, and `y` grows downwards.
#[derive(Debug, Default)]
pub struct Ink {
    /// The bounds of the page.
    pub page: Rect,
    /// Converts the PDF's own coordinates to the page coordinates used in this struct.
    pub transform: Affine,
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
    /// False for a glyph of a Type 3 font, whose width and bounds are only guessed.
    pub has_outline: bool,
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

/// Records the contents of `page`.
pub fn record<'a>(page: &Page<'a>, cache: &InterpreterCache<'a>) -> Ink {
    let (width, height) = page.render_dimensions();
    let area = Rect::new(0.0, 0.0, width.into(), height.into());
    let transform = page.initial_transform(true).to_kurbo();
    let mut context = Context::new(transform, area, cache, page.xref(), InterpreterSettings::default());
    let ink = Ink { page: area, transform, ..Ink::default() };
    let mut recorder = Recorder { ink, fonts: fonts::of_page(page), clips: Vec::new(), outlines: HashMap::new() };
    interpret_page(page, &mut context, &mut recorder);
    recorder.ink
}

struct Recorder {
    ink: Ink,
    fonts: HashMap<u128, MathFont>,
    /// The stack of active clipping regions, as bounding boxes. Each lies within the previous one.
    clips: Vec<Rect>,
    /// The bounding box of each glyph seen so far, in font units.
    outlines: HashMap<u128, Rect>,
}

impl Recorder {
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
    fn draw_glyph(
        &mut self,
        glyph: &FontGlyph<'a>,
        transform: Affine,
        glyph_transform: Affine,
        _paint: &Paint<'a>,
        _mode: &GlyphDrawMode,
    ) {
        let transform = transform * glyph_transform;
        let [x_scale, skew, _, y_scale, ..] = transform.as_coeffs();
        let mut text = glyph.as_unicode().map_or_default(fonts::to_string);
        let (outline, advance, is_math) = match glyph {
            FontGlyph::Outline(glyph) => {
                let key = glyph.identifier().cache_key();
                let outline = *self.outlines.entry(key).or_insert_with(|| glyph.outline().bounding_box());
                let (width, font) = (glyph.advance_width(), self.fonts.get(&glyph.font_cache_key()));
                if let Some(font) = font {
                    text = font.correct(text, width.unwrap_or(0.0), outline.height());
                }
                (outline, width.map_or(outline.x1, f64::from), font.is_some())
            }
            // Type 3 glyphs are drawing programs without an outline, so assume a typical size.
            FontGlyph::Type3(_) => (Rect::new(0.0, 0.0, 500.0, 700.0), 500.0, false),
        };
        let upright = x_scale > 0.0 && skew.abs() < 0.02 * x_scale;
        let glyph = Glyph {
            text,
            origin: transform * Point::ZERO,
            advance: advance * x_scale.hypot(skew),
            size: UNITS_PER_EM * if upright { y_scale.abs() } else { x_scale.hypot(skew) },
            bounds: transform.transform_rect_bbox(outline),
            upright,
            is_math,
            has_outline: matches!(glyph, FontGlyph::Outline(_)),
        };
        // Text that is both filled and stroked is drawn twice.
        let is_repeat = |last: &Glyph| last.text == glyph.text && last.origin.distance(glyph.origin) < 0.01;
        let is_visible = glyph.bounds.is_finite() && glyph.bounds.overlaps(self.clip()) && glyph.size > 0.0;
        if is_visible && !self.ink.glyphs.last().is_some_and(is_repeat) {
            self.ink.glyphs.push(glyph);
        }
    }

    fn draw_path(&mut self, path: &BezPath, transform: Affine, paint: &Paint<'a>, mode: &PathDrawMode) {
        if let Paint::Color(colour) = paint
            && colour.to_rgba().to_rgba8()[3] == 0
        {
            return;
        }
        let (path, is_filled) = (transform * path, matches!(mode, PathDrawMode::Fill(_)));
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

    fn draw_image(&mut self, image: Image<'a, '_>, transform: Affine) {
        let pixels = Rect::new(0.0, 0.0, image.width().into(), image.height().into());
        // TeX's `dvips` draws straight lines, such as fraction bars, by stretching a one-pixel image.
        let kind = if pixels.area() <= 4.0 { ShapeKind::Straight } else { ShapeKind::Image };
        self.add_shape(transform.transform_rect_bbox(pixels), kind, false);
    }

    fn push_clip_path(&mut self, clip: &ClipPath) {
        self.clips.push(clip.path.bounding_box().intersect(self.clip()));
    }

    fn pop_clip_path(&mut self) {
        self.clips.pop();
    }

    fn set_soft_mask(&mut self, _mask: Option<SoftMask<'a>>) {}

    fn set_blend_mode(&mut self, _mode: BlendMode) {}

    fn push_transparency_group(&mut self, _opacity: f32, _mask: Option<SoftMask<'a>>, _mode: BlendMode) {}

    fn pop_transparency_group(&mut self) {}
}
