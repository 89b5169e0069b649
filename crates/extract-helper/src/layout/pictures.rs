//! Finds the pictures of a page: images, and groups of paths that are not just frames around text.
//!
//! Sizes are in points.

use hayro::kurbo::{Point, Rect};
use lectern_documents::extract::PICTURE_MARK;
use lectern_documents::math::Part;

use super::ink::{Ink, Shape, ShapeKind};
use super::symbol::Symbol;

/// The maximum gap between two shapes of the same group.
const MAX_GAP: f64 = 7.0;
/// The maximum number of groups. Once it is reached, further shapes join the last group. This bounds the work for a
/// page of scattered dots.
const MAX_GROUPS: usize = 300;
/// The maximum fraction of a drawing's area that text may cover. Tables have more text than this. The stricter limit
/// below is for drawings made only of straight lines.
const MAX_TEXT_IN_DRAWING: f64 = 0.12;
const MAX_TEXT_IN_CHART: f64 = 0.025;

/// A cluster of shapes that touch or nearly touch, and so may form one picture.
#[derive(Clone, Copy)]
struct Group {
    bounds: Rect,
    count: usize,
    has_image: bool,
    has_drawing: bool,
}

/// Returns the bounds of the pictures that lie between lines of text.
///
/// Also updates `symbols`: inserts a placeholder for each picture inside a line, and marks crossed-out symbols as
/// damaged (unreadable).
pub fn find(ink: &Ink, symbols: &mut Vec<Symbol>) -> Vec<Rect> {
    let is_straight = |shape: &&Shape| shape.kind == ShapeKind::Straight;
    // Leave out frames and backgrounds, which would merge all the shapes inside them into one group.
    let is_background = |shape: &&Shape| {
        let (size, page) = (shape.bounds.size(), ink.page.size());
        is_straight(shape) && (size.width > 0.6 * page.width || size.height > 0.6 * page.height)
    };
    let mut pictures = Vec::new();
    let shapes = without_brackets(&ink.shapes, symbols);
    for group in groups(shapes.iter().filter(|shape| !is_background(shape))) {
        let text = text_share(group.bounds, symbols);
        let is_chart = group.count >= 5 && text < MAX_TEXT_IN_CHART;
        let is_drawing = (group.has_image || group.has_drawing) && text < MAX_TEXT_IN_DRAWING;
        if group.bounds.size().min_side() >= 36.0 && (is_chart || is_drawing) {
            pictures.push(group.bounds);
        }
    }
    let is_loose = |shape: &&Shape| !is_straight(shape) && !pictures.iter().any(|it| it.overlaps(shape.bounds));
    let loose: Vec<&Shape> = shapes.iter().filter(is_loose).collect();
    for group in groups(loose.iter().copied()) {
        let (size, text) = (group.bounds.size(), text_share(group.bounds, symbols));
        if text <= 0.0 && insert_inline(group.bounds, symbols) {
            continue;
        }
        // Ignore small shapes, such as bullets and buttons.
        let is_large = size.min_side() >= 20.0 || (size.width >= 24.0 && size.height >= 7.0);
        if is_large && (group.has_image || text < MAX_TEXT_IN_DRAWING) {
            pictures.push(group.bounds);
        }
    }
    for slash in loose.iter().filter(|shape| shape.kind == ShapeKind::Diagonal).take(MAX_GROUPS) {
        for symbol in symbols.iter_mut().filter(|symbol| slash.bounds.height() < 3.0 * symbol.size) {
            symbol.damaged |= slash.bounds.contains(symbol.bounds.center());
        }
    }
    pictures
}

/// Returns `shapes` without those that draw a bracket or a root sign. Marks the mathematical symbols next to such a
/// shape as damaged (unreadable).
fn without_brackets(shapes: &[Shape], symbols: &mut [Symbol]) -> Vec<Shape> {
    let (mut others, mut checked) = (Vec::new(), 0);
    for shape in shapes {
        let mut is_bracket = false;
        if shape.is_slender && checked < MAX_GROUPS {
            checked += 1;
            for symbol in symbols.iter_mut().filter(|symbol| symbol.is_math) {
                let (size, bounds) = (symbol.size, shape.bounds);
                let touches = (0.6 * size..5.0 * size).contains(&bounds.height())
                    && (bounds.y0..bounds.y1).contains(&symbol.bounds.center().y)
                    && symbol.left.max(bounds.x0) - symbol.right.min(bounds.x1) < 0.22 * size;
                symbol.damaged |= touches;
                is_bracket |= touches;
            }
        }
        others.extend((!is_bracket).then_some(*shape));
    }
    others
}

fn groups<'a>(shapes: impl Iterator<Item = &'a Shape>) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    for shape in shapes {
        let has_image = shape.kind == ShapeKind::Image;
        let has_drawing = matches!(shape.kind, ShapeKind::Drawing | ShapeKind::Diagonal);
        let mut group = Group { bounds: shape.bounds, count: 1, has_image, has_drawing };
        loop {
            let reach = group.bounds.inflate(MAX_GAP, MAX_GAP);
            let touched = groups.iter().rposition(|other| other.bounds.overlaps(reach));
            let Some(at) = touched.or((groups.len() >= MAX_GROUPS).then_some(MAX_GROUPS - 1)) else { break };
            let other = groups.remove(at);
            group = Group {
                bounds: group.bounds.union(other.bounds),
                count: group.count + other.count,
                has_image: group.has_image || other.has_image,
                has_drawing: group.has_drawing || other.has_drawing,
            };
        }
        groups.push(group);
    }
    groups
}

/// Returns the share of `area` that is covered by text.
fn text_share(area: Rect, symbols: &[Symbol]) -> f64 {
    let inside = symbols.iter().filter(|symbol| area.contains(symbol.bounds.center()));
    inside.map(|symbol| symbol.bounds.area()).sum::<f64>() / area.area().max(1.0)
}

/// Inserts a placeholder into `symbols` if the picture follows a word on the same line, like a pasted image of a
/// formula. Returns true if it was inserted.
fn insert_inline(picture: Rect, symbols: &mut Vec<Symbol>) -> bool {
    let is_before = |symbol: &Symbol| {
        let size = symbol.size;
        (-0.1 * size..size).contains(&(picture.x0 - symbol.right))
            && (0.35 * size..2.6 * size).contains(&picture.height())
            && picture.contains(Point::new(picture.center().x, symbol.y - 0.25 * size))
    };
    let Some(at) = symbols.iter().rposition(is_before) else { return false };
    let (left, right, part) = (picture.x0, picture.x1, Part::Text(PICTURE_MARK.into()));
    let mark =
        Symbol { part, left, right, bounds: picture, spaces: 0, damaged: false, is_math: true, ..symbols[at].clone() };
    symbols.insert(at + 1, mark);
    true
}
