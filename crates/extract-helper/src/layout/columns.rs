//! Puts the lines of a page into reading order.
//!
//! Most PDFs draw their text in reading order. Some draw two columns row by row, or draw a slide's title last.

use hayro::kurbo::Rect;

use super::Line;
use super::symbol::{self, Symbol};

/// The narrowest gutter, in ems. A monospaced space is 0.6 wide, and LaTeX's default gutter at least 0.83.
const MIN_GUTTER: f64 = 0.75;
/// The narrowest column of prose, in ems. Most cells of a table are narrower.
const MIN_COLUMN_WIDTH: f64 = 12.0;
/// The fewest rows of prose that make two columns.
const MIN_ROWS: usize = 4;
/// The widest gap between two lines of one block, in ems.
const MAX_LINE_GAP: f64 = 4.0;
/// A page with more blocks keeps its drawing order, because sorting them takes cubic time.
const MAX_BLOCKS: usize = 100;

/// Separates two columns that are drawn row by row. The rows of a table stay whole.
pub(super) fn separate(mut rows: &[Vec<Symbol>]) -> Vec<&[Symbol]> {
    let mut lines = Vec::new();
    while let Some(first) = rows.first() {
        let Some(gutter) = gutter(first) else {
            lines.push(first.as_slice());
            rows = &rows[1..];
            continue;
        };

        let halves: Vec<_> = rows.iter().map_while(|row| cut(row, gutter)).collect();
        let (section, rest) = rows.split_at(halves.len().max(1));
        let prose_rows = halves.iter().filter(|(left, right)| is_prose(left) && is_prose(right)).count();
        if prose_rows >= MIN_ROWS && 2 * prose_rows > section.len() {
            lines.extend(halves.iter().map(|(left, _)| *left));
            lines.extend(halves.iter().map(|(_, right)| *right));
        } else {
            lines.extend(section.iter().map(Vec::as_slice));
        }
        rows = rest;
    }

    lines.retain(|line| !line.is_empty());
    lines
}

/// Returns a horizontal position just before the row's second column, if it has one.
fn gutter(row: &[Symbol]) -> Option<f64> {
    let [_, first] = row.array_windows().find(|[before, after]| is_gutter(before, after))?;
    Some(first.left - 0.5 * first.size)
}

/// Returns true if a gap is wide enough to separate columns. Code aligns its comments with spaces, and columns don't.
fn is_gutter(before: &Symbol, after: &Symbol) -> bool {
    after.spaces <= 1 && after.left - before.right > MIN_GUTTER * before.size.max(after.size)
}

/// Cuts a row in two at `gutter`. Returns `None` if its text runs across the gutter.
fn cut(row: &[Symbol], gutter: f64) -> Option<(&[Symbol], &[Symbol])> {
    let (left, right) = row.split_at(row.iter().take_while(|symbol| symbol.right < gutter).count());
    let is_clear = match (left.last(), right.first()) {
        (Some(before), Some(after)) => is_gutter(before, after),
        (None, Some(first)) => first.left > gutter,
        (_, None) => true,
    };
    is_clear.then_some((left, right))
}

/// Returns true if `line` is long and has no wide gaps.
fn is_prose(line: &[Symbol]) -> bool {
    let (left, right) = symbol::extent(line);
    line.first().is_some_and(|first| right - left > MIN_COLUMN_WIDTH * first.size) && gutter(line).is_none()
}

/// Lines that are drawn one below the other.
struct Block {
    lines: Vec<Line>,
    bounds: Rect,
}

impl Block {
    fn is_continued_by(&self, line: &Line) -> bool {
        let gap = (line.bounds.center().y - self.bounds.y1) / line.size;
        (0.0..MAX_LINE_GAP).contains(&gap) && share_columns(self.bounds, line.bounds)
    }

    /// Returns true if this block is directly above `other`, or directly to its left. A page number follows all that is above it.
    fn precedes(&self, other: &Self) -> bool {
        let is_page_number = matches!(other.lines.as_slice(), [line] if line.text.parse::<u32>().is_ok());
        let (one, other) = (self.bounds, other.bounds);
        if is_page_number || share_columns(one, other) {
            return one.y1 < other.y0;
        }
        one.x1 < other.x0 && one.y0 < other.y1 && other.y0 < one.y1
    }
}

fn share_columns(one: Rect, other: Rect) -> bool {
    one.x0 < other.x1 && other.x0 < one.x1
}

/// Sorts blocks of lines from top to bottom and from left to right. Where positions don't decide, the drawing order does.
pub(super) fn sort(lines: Vec<Line>) -> Vec<Line> {
    let mut blocks: Vec<Block> = Vec::new();
    for line in lines {
        match blocks.last_mut() {
            Some(block) if block.is_continued_by(&line) => {
                block.bounds = block.bounds.union(line.bounds);
                block.lines.push(line);
            }
            _ => blocks.push(Block { bounds: line.bounds, lines: vec![line] }),
        }
    }

    let mut sorted = Vec::new();
    while (1..=MAX_BLOCKS).contains(&blocks.len()) {
        let next = blocks.iter().position(|block| !blocks.iter().any(|other| other.precedes(block)));
        sorted.extend(blocks.remove(next.unwrap_or(0)).lines);
    }
    sorted.extend(blocks.into_iter().flat_map(|block| block.lines));
    sorted
}
