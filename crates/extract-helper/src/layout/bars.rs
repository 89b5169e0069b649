//! Recognises fractions, roots and overlines by their horizontal bars.
//!
//! The symbols above and below such a bar are drawn consecutively, and fill the bar's width. This distinguishes the bar
//! from an underline or a table border.

use std::ops::Range;

use hayro::kurbo::Rect;
use lectern_documents::math::{Part, accented};

use super::ink::{Shape, ShapeKind};
use super::row;
use super::symbol::{self, Symbol};

/// The maximum thickness of a bar, in points.
const MAX_THICKNESS: f64 = 2.5;
/// The maximum number of bar-to-symbol comparisons per page. A page that needs more is probably a drawing, so its
/// remaining bars are ignored.
const MAX_COMPARISONS: usize = 20_000_000;

/// Replaces the symbols of each fraction, root and overline with one symbol.
pub fn apply(symbols: &mut Vec<Symbol>, shapes: &[Shape]) {
    let is_bar = |shape: &&Shape| {
        let size = shape.bounds.size();
        shape.kind == ShapeKind::Straight && size.height < MAX_THICKNESS && size.width > size.height.max(1.0) * 2.0
    };
    let mut bars: Vec<Rect> = shapes.iter().filter(is_bar).map(|shape| shape.bounds).collect();
    // Handle narrow bars first, so that nested formulas are built from the inside out. An inner bar is never wider than
    // the outer one.
    bars.sort_by(|one, other| one.width().total_cmp(&other.width()));
    bars.truncate(MAX_COMPARISONS / symbols.len().max(1));
    for bar in bars {
        let bar = Bar { left: bar.x0, right: bar.x1, y: bar.center().y };
        if let Some((range, group)) = bar.group(symbols) {
            symbols.splice(range, [group]);
        }
    }
}

struct Bar {
    left: f64,
    right: f64,
    y: f64,
}

/// The index range of the symbols in a fraction, root or overline, and the single symbol that replaces them.
type Group = (Range<usize>, Symbol);

impl Bar {
    fn group(&self, symbols: &[Symbol]) -> Option<Group> {
        let gap = |at: &usize| symbols[*at].bounds.y0 - self.y;
        let is_below = |at: &usize| (-0.02..0.75).contains(&(gap(at) / symbols[*at].size)) && self.spans(&symbols[*at]);
        let nearest = (0..symbols.len()).filter(is_below).min_by(|one, other| gap(one).total_cmp(&gap(other)))?;
        let below = self.run(symbols, nearest);
        self.root(symbols, below.clone())
            .or_else(|| self.fraction(symbols, below.clone()))
            .or_else(|| self.overline(symbols, below))
    }

    /// Returns true if `symbol` lies between the ends of the bar.
    fn spans(&self, symbol: &Symbol) -> bool {
        let within =
            |x: f64, slack: f64| (self.left - slack * symbol.size..self.right + slack * symbol.size).contains(&x);
        symbol.upright
            && within(symbol.bounds.center().x, 0.1)
            && within(symbol.left, 0.35)
            && within(symbol.right, 0.35)
    }

    /// Returns true if `symbols` are nearly as wide as the bar.
    fn is_filled_by(&self, symbols: &[Symbol]) -> bool {
        let (left, right) = symbol::extent(symbols);
        (self.right - self.left) - (right - left) < 0.5 * symbol::anchor(symbols).size
    }

    /// Returns the range of consecutive symbols around index `seed` that lie close together on the same side of the
    /// bar, such as a whole denominator.
    fn run(&self, symbols: &[Symbol], seed: usize) -> Range<usize> {
        let is_below = |symbol: &Symbol| symbol.bounds.center().y > self.y;
        let (mut run, mut ink) = (seed..seed + 1, symbols[seed].bounds);
        let slack = 0.35 * symbols[seed].size;
        let mut joins = |symbol: &Symbol| {
            let is_near = symbol.bounds.y0 < ink.y1 + slack && symbol.bounds.y1 > ink.y0 - slack;
            let joins = is_near && self.spans(symbol) && is_below(symbol) == is_below(&symbols[seed]);
            ink = if joins { ink.union(symbol.bounds) } else { ink };
            joins
        };
        run.end += symbols[seed + 1..].iter().take_while(|symbol| joins(symbol)).count();
        run.start -= symbols[..seed].iter().rev().take_while(|symbol| joins(symbol)).count();
        run
    }

    fn root(&self, symbols: &[Symbol], below: Range<usize>) -> Option<Group> {
        let at = below.start.checked_sub(1)?;
        let (sign, anchor) = (symbols[at].bounds, symbol::anchor(&symbols[below.clone()]));
        let size = symbols[at].size;
        if symbols[at].text() != "√" || (sign.x1 - self.left).abs().max((sign.y0 - self.y).abs()) > 0.2 * size {
            return None;
        }
        // Find the root's index, such as the 3 of a cube root. It ends above the hook of the root sign.
        let is_in_index = |symbol: &&Symbol| {
            symbol.size < 0.65 * size
                && symbol.bounds.center().x > sign.x0 - 1.5 * size
                && (sign.y0 - 0.5 * size..sign.y1).contains(&symbol.bounds.center().y)
        };
        let is_on_hook = |last: &Symbol| is_in_index(&last) && (sign.x0 + 0.1 * size..sign.x1).contains(&last.right);
        let has_index = symbols[..at].last().is_some_and(is_on_hook);
        let start = if has_index { at - symbols[..at].iter().rev().take_while(is_in_index).count() } else { at };
        let index = row::text(&symbols[start..at]);
        let part = index.zip(row::text(&symbols[below.clone()])).map(|(index, body)| Part::Root(index, body));
        let group = Symbol { y: anchor.baseline(size), size, ..Symbol::group(&symbols[start..below.end], part) };
        Some((start..below.end, group))
    }

    fn fraction(&self, symbols: &[Symbol], below: Range<usize>) -> Option<Group> {
        let is_above = |at: &usize| symbols.get(*at).is_some_and(|it| self.spans(it) && it.bounds.center().y < self.y);
        // The numerator is usually drawn just before the denominator, but in PDFs from browsers it comes just after.
        let above = self.run(symbols, [below.start.wrapping_sub(1), below.end].into_iter().find(is_above)?);
        let (top, bottom) = (&symbols[above.clone()], &symbols[below.clone()]);
        let anchor = symbol::anchor(top);
        let is_centred = |symbols: &[Symbol]| {
            let (left, right) = symbol::extent(symbols);
            ((left + right) - (self.left + self.right)).abs() < 0.6 * anchor.size
        };
        let is_fraction = is_centred(top)
            && is_centred(bottom)
            && (self.is_filled_by(top) || self.is_filled_by(bottom))
            // Exclude underlines, which are closer to the baseline than a fraction bar is.
            && self.y - anchor.baseline(anchor.size) > 0.17 * anchor.size
            && self.y - symbol::bounds(top).y1 < 0.8 * anchor.size;
        if !is_fraction {
            return None;
        }
        let range = above.start.min(below.start)..above.end.max(below.end);
        let part = row::text(top).zip(row::text(bottom)).map(|(top, bottom)| Part::Fraction(top, bottom));
        let group = Symbol::group(&symbols[range.clone()], part);
        let (left, right) = (group.left.min(self.left), group.right.max(self.right));
        Some((range, Symbol { left, right, y: self.y, centred: true, ..group }))
    }

    fn overline(&self, symbols: &[Symbol], below: Range<usize>) -> Option<Group> {
        let covered = &symbols[below.clone()];
        let is_underlined =
            |symbol: &Symbol| self.spans(symbol) && (-0.02..0.25).contains(&((self.y - symbol.y) / symbol.size));
        let is_close = symbol::bounds(covered).y0 - self.y < 0.3 * symbol::anchor(covered).size;
        if !is_close || !self.is_filled_by(covered) || symbols.iter().any(is_underlined) {
            return None;
        }
        let mut group = Symbol::group(covered, row::text(covered).map(|text| Part::Text(accented(&text, '\u{305}'))));
        group.bounds.y0 = self.y;
        Some((below, group))
    }
}
