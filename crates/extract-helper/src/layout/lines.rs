//! Splits the symbols of a page into lines. A line includes its scripts (subscripts and superscripts), and all rows of
//! a matrix.

use super::symbol::{self, Symbol};

/// The maximum number of consecutive symbols above or below a line before the text must return to the baseline.
const MAX_DETOUR: usize = 40;

/// Splits `symbols`, which are in drawing order, into lines.
pub fn split(mut symbols: &[Symbol]) -> Vec<Vec<Symbol>> {
    let mut lines = Vec::new();
    while !symbols.is_empty() {
        let (line, rest) = symbols.split_at(line_length(symbols));
        lines.push(line.to_vec());
        symbols = rest;
    }
    let mut at = 0;
    while at < lines.len() {
        if let Some((line, base)) = owner(&lines, at) {
            lines[line][base].damaged = true;
            lines.remove(at);
        } else {
            at += 1;
        }
    }

    let is_same_row = |one: &Vec<Symbol>, next: &Vec<Symbol>| one[0].is_level(&next[0]);
    lines.chunk_by(is_same_row).flat_map(mend).collect()
}

/// Joins the pieces of a line of prose that were drawn out of order, such as its italic words last. Pieces that overlap
/// or lie far apart stay separate.
fn mend(pieces: &[Vec<Symbol>]) -> Vec<Vec<Symbol>> {
    if pieces.len() == 1 || pieces.iter().flatten().any(|symbol| symbol.is_math || !symbol.upright) {
        return pieces.to_vec();
    }

    let mut line = pieces.concat();
    line.sort_by(|one, other| one.left.total_cmp(&other.left));
    let fits = line.array_windows().all(|[one, next]| (-0.3..1.0).contains(&((next.left - one.right) / next.size)));
    if fits { vec![line] } else { pieces.to_vec() }
}

/// Checks whether line `at` is really a subscript, a superscript or an operator's limit that was drawn out of order. If
/// so, returns the line and index of the symbol that it belongs to.
fn owner(lines: &[Vec<Symbol>], at: usize) -> Option<(usize, usize)> {
    const REACH: usize = 6;
    let stray = &lines[at];
    if !stray.iter().all(|symbol| symbol.is_math) {
        return None;
    }
    let (anchor, bounds) = (symbol::anchor(stray), symbol::bounds(stray));
    let is_base = |base: &Symbol| {
        base.is_math
            && anchor.is_smaller(base)
            && base.bounds.inflate(0.25 * base.size, 0.3 * base.size).overlaps(bounds)
    };
    let mut near = (at.saturating_sub(REACH)..lines.len().min(at + REACH + 1)).filter(|line| *line != at);
    near.find_map(|line| Some((line, lines[line].iter().position(is_base)?)))
}

/// The state of the line that is being collected.
struct Line<'a> {
    /// The largest symbol on the baseline.
    anchor: &'a Symbol,
    /// The last symbol on the baseline.
    last: &'a Symbol,
    right: f64,
    /// The line's tallest bracket so far, counting only those that can enclose several rows, as in a matrix.
    bracket: Option<&'a Symbol>,
}

/// Returns the number of symbols in the first line.
fn line_length(symbols: &[Symbol]) -> usize {
    let mut line = Line { anchor: &symbols[0], last: &symbols[0], right: symbols[0].right, bracket: None };
    let mut length = 1;
    while let Some(next) = symbols.get(length) {
        let before = &symbols[length - 1];
        if before.is_tall_bracket() && line.bracket.is_none_or(|it| it.bounds.height() < before.bounds.height()) {
            line.bracket = Some(before);
        }
        let count = if next.upright && before.upright {
            if line.accept(next) { 1 } else { line.detour(&symbols[length..]) }
        } else {
            let is_near = next.bounds.center().distance(before.bounds.center()) < 2.0 * next.size;
            usize::from(next.upright == before.upright && is_near)
        };
        if count == 0 {
            break;
        }
        line.right = symbols[length..length + count].iter().fold(line.right, |right, symbol| right.max(symbol.right));
        length += count;
    }
    length
}

impl<'a> Line<'a> {
    /// Returns true if `next` belongs to the line.
    fn accept(&mut self, next: &'a Symbol) -> bool {
        let (anchor, size) = (self.anchor, self.anchor.size.max(next.size));
        let (offset, gap) = (next.offset(anchor).abs(), (next.left - self.right) / size);
        if (next.is_level(anchor) && next.left > self.last.left - size) || (offset < 0.2 && gap > 0.3) {
            let is_better = next.size > 1.05 * anchor.size || (anchor.centred && next.size > 0.9 * anchor.size);
            (self.anchor, self.last) = (if is_better { next } else { anchor }, next);
            return true;
        }
        // If the line began with a small raised symbol, such as a footnote number or the upper limit of a sum, `next`
        // may be the first symbol on the real baseline.
        let is_under_limit = next.is_large_operator()
            && (gap < 0.0 && next.right > anchor.left)
            && (-0.2..0.6).contains(&((next.bounds.y0 - anchor.y) / size));
        if anchor.is_smaller(next) && (is_under_limit || ((-0.3..0.5).contains(&gap) && offset < 0.7)) {
            (self.anchor, self.last) = (next, next);
            return true;
        }
        let is_enclosed = |bracket: &Symbol| {
            (bracket.bounds.y0..bracket.bounds.y1).contains(&next.bounds.center().y) && bracket.left < next.left
        };
        (gap < 0.5 && self.is_near(next, size) && (next.is_smaller(anchor) || (gap > -0.2 && offset < 0.8)))
            || (gap < 12.0 && self.bracket.is_some_and(is_enclosed))
    }

    /// Returns true if `next` is positioned like a subscript, superscript or limit of the line's last symbol.
    fn is_near(&self, next: &Symbol, size: f64) -> bool {
        let last = self.last;
        let (back, up, down) = if last.is_large_operator() { (3.0, 1.2, 1.2) } else { (0.1, 0.7, 0.6) };
        let heights = last.bounds.y0.min(last.baseline(size) - 0.5 * size) - up * size
            ..last.bounds.y1.max(last.baseline(size)) + down * size;
        next.left > last.left - back * size && heights.contains(&next.bounds.center().y)
    }

    /// Counts the leading symbols that lie above or below the line, such as those under `lim`. Returns 0 if the line
    /// doesn't continue after them.
    fn detour(&self, symbols: &[Symbol]) -> usize {
        let (size, mut right) = (self.anchor.size, self.right);
        for (at, symbol) in symbols.iter().enumerate().take(MAX_DETOUR) {
            if symbol.is_level(self.anchor) {
                // The line only continues if this symbol is close by. After a wider gap, it starts the next cell of a
                // table.
                return if (self.right - 0.2 * size..right + 0.45 * size).contains(&symbol.left) { at } else { 0 };
            }
            // Allow a wider gap before a small symbol. It may be the upper limit of a ∑ that hasn't been drawn yet.
            let reach = if symbol.is_smaller(self.anchor) { 2.0 } else { 1.0 };
            if symbol.offset(self.anchor).abs() > 2.2
                || !(self.last.left - 6.0 * size..right + reach * size).contains(&symbol.left)
            {
                break;
            }
            right = right.max(symbol.right);
        }
        0
    }
}
