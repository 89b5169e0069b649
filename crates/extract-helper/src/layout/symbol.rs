//! Turns glyphs into symbols: characters with their accents, and brackets that are drawn in pieces.

use hayro::kurbo::{Point, Rect};
use lectern_documents::math::{Part, accented, negated};
use unicode_normalization::UnicodeNormalization as _;
use unicode_normalization::char::is_combining_mark;

use super::ink::Glyph;
use super::row::WORD_GAP;

/// The height of the math axis above the baseline, in ems. Fraction bars and minus signs lie on this axis.
const AXIS: f64 = 0.25;
const LARGE_OPERATORS: &str = "∑∏∐∫∬∭∮⋃⋂⋁⋀⨁⨂";
const BRACKETS: &str = "([{⟨⌊⌈)]}⟩⌋⌉|‖";
/// Maps variant characters, and the pieces that tall brackets are drawn from, to their plain forms.
const VARIANTS: [(&str, char); 11] = [
    ("⎛⎜⎝\u{f8eb}\u{f8ec}\u{f8ed}", '('),
    ("⎞⎟⎠\u{f8f6}\u{f8f7}\u{f8f8}", ')'),
    ("⎡⎢⎣\u{f8ee}\u{f8ef}\u{f8f0}", '['),
    ("⎤⎥⎦\u{f8f9}\u{f8fa}\u{f8fb}", ']'),
    ("⎧⎨⎩⎪\u{f8f1}\u{f8f2}\u{f8f3}\u{f8f4}", '{'),
    ("⎫⎬⎭\u{f8fc}\u{f8fd}\u{f8fe}", '}'),
    ("∣", '|'),
    ("∥", '‖'),
    ("\u{2329}\u{3008}", '⟨'),
    ("\u{232a}\u{3009}", '⟩'),
    // Use the dot operator, because the terminal UI's plain mode shows a middle dot as a dash, which looks like a
    // minus.
    ("·", '⋅'),
];
/// Maps standalone accent characters to the matching Unicode combining characters.
const ACCENTS: [(&str, char); 13] = [
    ("`", '\u{300}'),
    ("´", '\u{301}'),
    ("ˆ^", '\u{302}'),
    ("˜~", '\u{303}'),
    ("¯ˉ", '\u{304}'),
    ("˘", '\u{306}'),
    ("˙", '\u{307}'),
    ("¨", '\u{308}'),
    ("˚", '\u{30a}'),
    ("˝", '\u{30b}'),
    ("ˇ", '\u{30c}'),
    ("¸", '\u{327}'),
    ("˛", '\u{328}'),
];

/// A character, or a piece of a formula that is positioned as one unit, such as a whole fraction.
#[derive(Clone, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub struct Symbol {
    pub part: Part,
    /// The symbol's left edge, in points. The symbol takes up the space from here to `right`.
    pub left: f64,
    pub right: f64,
    /// The bounding box of the symbol's visible outline.
    pub bounds: Rect,
    /// The vertical position of the symbol's baseline, or of its middle if `centred` is true.
    pub y: f64,
    /// True for fractions, large operators and tall brackets. They don't sit on the baseline, but are vertically
    /// centred at the height of a minus sign.
    pub centred: bool,
    pub size: f64,
    /// The number of space characters that were drawn before this symbol.
    pub spaces: usize,
    pub upright: bool,
    /// True if the symbol, or any part of it, couldn't be recognised.
    pub damaged: bool,
    /// True if the symbol is mathematical notation.
    pub is_math: bool,
}

impl Symbol {
    /// Merges `symbols` into one symbol, which takes the baseline of the largest of them. The result is marked as
    /// damaged if `part` is `None`.
    pub fn group(symbols: &[Self], part: Option<Part>) -> Self {
        let anchor = anchor(symbols);
        let (left, right) = extent(symbols);
        Self {
            damaged: part.is_none() || symbols.iter().any(|symbol| symbol.damaged),
            part: part.unwrap_or_else(|| Part::Text(String::new())),
            left,
            right,
            bounds: bounds(symbols),
            y: anchor.baseline(anchor.size),
            centred: false,
            size: anchor.size,
            spaces: symbols[0].spaces,
            upright: true,
            is_math: true,
        }
    }

    /// Returns the symbol's characters. Fractions and roots have none.
    pub fn text(&self) -> &str {
        if let Part::Text(text) = &self.part { text } else { "" }
    }

    /// Returns true if the symbol is one of `characters`.
    pub fn is_one_of(&self, characters: &str) -> bool {
        self.text().chars().count() == 1 && characters.contains(self.text())
    }

    pub fn is_large_operator(&self) -> bool {
        self.is_one_of(LARGE_OPERATORS)
    }

    /// Returns true for a bracket that is tall enough to enclose several rows.
    pub fn is_tall_bracket(&self) -> bool {
        self.centred && self.is_one_of(BRACKETS) && self.bounds.height() > 1.3 * self.size
    }

    /// Returns the baseline of the symbol in a line of font size `size`.
    pub fn baseline(&self, size: f64) -> f64 {
        if self.centred { self.y + AXIS * size } else { self.y }
    }

    /// Returns how far the symbol is below `anchor`, in ems.
    pub fn offset(&self, anchor: &Self) -> f64 {
        let size = self.size.max(anchor.size);
        (self.baseline(size) - anchor.baseline(size)) / size
    }

    /// Returns true if the symbol is small enough to be a subscript or superscript of `anchor`.
    pub fn is_smaller(&self, anchor: &Self) -> bool {
        self.size < 0.86 * anchor.size
    }

    /// Returns true if the symbol stands on the baseline of `anchor`.
    pub fn is_level(&self, anchor: &Self) -> bool {
        let tolerance = match (self.centred || anchor.centred, self.is_smaller(anchor)) {
            (true, _) => 0.14,
            (false, true) => 0.04,
            (false, false) => 0.2,
        };
        self.offset(anchor).abs() < tolerance
    }
}

/// Returns the symbol that defines the baseline and size of `symbols`, which must not be empty.
pub fn anchor(symbols: &[Symbol]) -> &Symbol {
    let size = symbols.iter().map(|symbol| symbol.size).fold(0.0, f64::max);
    let largest = symbols.iter().filter(|symbol| symbol.size > 0.9 * size);
    largest.min_by_key(|symbol| symbol.centred).unwrap_or(&symbols[0])
}

/// Returns the bounding box of the visible outlines of `symbols`.
pub fn bounds(symbols: &[Symbol]) -> Rect {
    symbols.iter().map(|symbol| symbol.bounds).reduce(|one, other| one.union(other)).unwrap_or_default()
}

/// Returns the left and right ends of `symbols`.
pub fn extent(symbols: &[Symbol]) -> (f64, f64) {
    symbols.iter().fold((f64::MAX, f64::MIN), |(left, right), symbol| (left.min(symbol.left), right.max(symbol.right)))
}

/// Returns true if a glyph's `text` doesn't identify a character. Overbraces and underbraces also count as unknown,
/// since they can't be written in a line of text.
pub fn is_unknown(text: &str) -> bool {
    let is_private = |c: char| matches!(c, '\u{e000}'..='\u{f8ea}' | '\u{f8ff}');
    text.is_empty()
        || text.contains(|c: char| {
            is_private(c) || (c.is_control() && !c.is_whitespace()) || "\u{fffd}︷︸⏞⏟⎴⎵".contains(c)
        })
}

/// Turns the glyphs of a page into symbols, in the same order.
pub fn from_glyphs(glyphs: &[Glyph]) -> Vec<Symbol> {
    let (mut symbols, mut spaces) = (Vec::<Symbol>::new(), Vec::new());
    for (at, glyph) in glyphs.iter().enumerate() {
        let is_space = !glyph.text.is_empty() && glyph.text.trim().is_empty();
        if is_space || (is_unknown(&glyph.text) && glyph.bounds.size().max_side() <= 0.0) {
            spaces.push(glyph.origin);
            continue;
        }
        // `row` only measures horizontal gaps, so the spaces of rotated text are found here.
        if !glyph.upright && spaces.is_empty() && at > 0 && is_next_rotated_word(&glyphs[at - 1], glyph) {
            spaces.push(glyph.origin);
        }
        // Only count spaces on this glyph's own line, so that the previous line's trailing spaces don't indent it.
        let is_before = |space: &Point| !glyph.upright || (space.y - glyph.origin.y).abs() < 0.7 * glyph.size;
        let symbol = from_glyph(glyph, spaces.drain(..).filter(is_before).count());
        match symbols.last_mut().filter(|last| is_next_piece(last, &symbol)) {
            Some(bracket) => {
                bracket.bounds = bracket.bounds.union(symbol.bounds);
                bracket.y = bracket.bounds.center().y;
            }
            None => symbols.push(symbol),
        }
    }
    let mut at = 0;
    while at < symbols.len() {
        if overlay(&mut symbols, at) || accent(&mut symbols, at) {
            symbols.remove(at);
        } else {
            at += 1;
        }
    }
    symbols
}

fn is_next_rotated_word(before: &Glyph, glyph: &Glyph) -> bool {
    let gap = before.origin.distance(glyph.origin) - before.advance;
    !before.upright && (WORD_GAP..1.5).contains(&(gap / glyph.size))
}

fn from_glyph(glyph: &Glyph, spaces: usize) -> Symbol {
    let is_math =
        |c: char| matches!(c, '‖' | '\u{2200}'..='\u{22ff}' | '\u{239b}'..='\u{23b3}' | '\u{1d400}'..='\u{1d7ff}');
    // An italic capital can extend past its advance width, so also consider the right edge of its outline.
    let overhang = if glyph.text.starts_with(char::is_uppercase) { glyph.bounds.x1 } else { f64::MIN };
    let mut symbol = Symbol {
        part: Part::Text(glyph.text.chars().map(plain_form).collect()),
        left: glyph.origin.x,
        right: (glyph.origin.x + glyph.advance).max(overhang),
        bounds: glyph.bounds,
        y: glyph.origin.y,
        centred: false,
        size: glyph.size,
        spaces,
        upright: glyph.upright,
        damaged: is_unknown(&glyph.text),
        is_math: glyph.is_math || glyph.text.contains(is_math),
    };
    if !glyph.upright || glyph.bounds.height() <= 0.0 {
        return symbol;
    }
    let (bottom, top) = ((symbol.y - glyph.bounds.y1) / glyph.size, (symbol.y - glyph.bounds.y0) / glyph.size);
    if symbol.damaged && glyph.is_math && top < 0.2 && top - bottom > 0.55 {
        // An unknown glyph that hangs below its baseline is probably one of TeX's large brackets.
        symbol.part = Part::Text("|".into());
    }
    if let Some(raise) = script_raise(&symbol, bottom, top) {
        (symbol.y, symbol.size) = (symbol.y - raise * glyph.size, 0.65 * glyph.size);
    } else if symbol.is_large_operator() || (symbol.is_one_of(BRACKETS) && (top - bottom > 1.1 || top < 0.2)) {
        (symbol.centred, symbol.y) = (true, glyph.bounds.center().y);
    }
    symbol
}

/// Recognises a font's dedicated superscript and subscript glyphs, which report the same baseline and size as ordinary
/// text. `bottom` and `top` give the vertical extent of the outline. Returns how far the glyph is raised.
fn script_raise(symbol: &Symbol, bottom: f64, top: f64) -> Option<f64> {
    let is_alphanumeric = symbol.text().len() == 1 && symbol.text().starts_with(|c: char| c.is_ascii_alphanumeric());
    let (is_sign, is_parenthesis) = (symbol.is_one_of("+-−="), symbol.is_one_of("()"));
    let middle = f64::midpoint(bottom, top);
    if (is_alphanumeric && bottom > 0.2) || (is_sign && middle > 0.47) || (is_parenthesis && bottom > 0.1) {
        Some(0.35)
    } else {
        let is_low_digit = symbol.is_one_of("0123456789") && bottom < -0.04 && top - bottom < 0.5;
        (is_low_digit || (is_sign && middle < 0.12)).then_some(-0.15)
    }
}

/// Returns the plain form of a character in `VARIANTS` or of a mathematical italic letter. Few terminal fonts have
/// those letters.
fn plain_form(c: char) -> char {
    if matches!(c, 'ℎ' | '\u{1d434}'..='\u{1d467}' | '\u{1d6e2}'..='\u{1d71b}') {
        return std::iter::once(c).nfkc().next().unwrap_or(c);
    }
    VARIANTS.iter().find(|(variants, _)| !c.is_ascii() && variants.contains(c)).map_or(c, |(_, plain)| *plain)
}

/// Returns true if `piece` extends `bracket` upwards or downwards.
fn is_next_piece(bracket: &Symbol, piece: &Symbol) -> bool {
    let (one, other) = (bracket.bounds, piece.bounds);
    bracket.centred
        && bracket.is_one_of(BRACKETS)
        && (piece.damaged || piece.is_one_of(BRACKETS))
        && (bracket.left - piece.left).abs() < 0.05 * piece.size
        && other.y0.max(one.y0) < other.y1.min(one.y1) + 0.1 * piece.size
}

/// If the symbol at `at` is drawn across a neighbour, as in ≠ and ↦, merges it into that neighbour and returns true.
fn overlay(symbols: &mut [Symbol], at: usize) -> bool {
    let stroke = &symbols[at];
    let (size, middle, spaces) = (stroke.size, stroke.bounds.center(), stroke.spaces);
    let is_slash = stroke.is_one_of("/\u{338}") || (stroke.damaged && stroke.right - stroke.left < 0.05 * size);
    if !is_slash {
        return false;
    }
    let is_short = stroke.bounds.height() < 0.5 * size;
    let mut crosses_neighbour = false;
    for neighbour in [at + 1, at.wrapping_sub(1)] {
        let Some(base) = symbols.get_mut(neighbour) else { continue };
        let is_crossed = (base.bounds.x0 - 0.1 * size..base.bounds.x1).contains(&middle.x)
            && (base.bounds.center().y - middle.y).abs() < 0.3 * size;
        let merged = if is_short { (base.text() == "→").then_some("↦") } else { negated(base.text()) };
        if let Some(merged) = merged.filter(|_| is_crossed) {
            (base.part, base.is_math) = (Part::Text(merged.into()), true);
            base.spaces += if neighbour > at { spaces } else { 0 };
            return true;
        }
        crosses_neighbour |= is_crossed;
    }
    // Mark a negation slash that couldn't be merged as damaged. TeX draws the slash before its relation, so as a
    // combining character it would cross out the wrong symbol.
    if crosses_neighbour && symbols[at].is_one_of("\u{338}") {
        symbols[at].damaged = true;
    }
    false
}

/// If the symbol at `at` is an accent over one other symbol, merges it into that symbol and returns true. An accent
/// that spans several symbols is marked as damaged (unreadable) instead.
fn accent(symbols: &mut [Symbol], at: usize) -> bool {
    const REACH: usize = 8;
    let symbol = &symbols[at];
    let combining = symbol.text().chars().next().filter(|c| is_combining_mark(*c));
    let spacing = || ACCENTS.iter().find(|(forms, _)| symbol.is_one_of(forms)).map(|(_, mark)| *mark);
    let Some(mark) =
        combining.filter(|c| matches!(c, '\u{300}'..='\u{36f}' | '\u{20d0}'..='\u{20ff}')).or_else(spacing)
    else {
        return false;
    };
    let (ink, size, spaces) = (symbol.bounds, symbol.size, symbol.spaces);
    let is_under = |base: &Symbol| {
        let is_within = |one: Rect, other: Rect| (one.x0..one.x1).contains(&other.center().x);
        let hangs = matches!(mark, '\u{327}' | '\u{328}');
        let gap = if hangs { ink.y0 - base.bounds.y1 } else { base.bounds.y0 - ink.y1 };
        (-0.15..if hangs { 0.15 } else { 0.45 }).contains(&(gap / size))
            && (is_within(ink, base.bounds) || is_within(base.bounds, ink))
            && base.size > 0.8 * size
    };
    let near = at.saturating_sub(REACH)..symbols.len().min(at + REACH + 1);
    let under: Vec<usize> = near.filter(|base| *base != at && is_under(&symbols[*base])).collect();
    let distance = |base: &usize| (symbols[*base].bounds.center().x - ink.center().x).abs();
    let nearest = under.iter().copied().min_by(|one, other| distance(one).total_cmp(&distance(other)));
    let Some(index) = nearest else { return false };
    if (under.len() > 1 && ink.width() > 0.62 * size) || symbols[index].text().is_empty() {
        symbols[at].damaged = true;
        return false;
    }
    let base = &mut symbols[index];
    base.part = Part::Text(accented(&base.text().replace('ı', "i"), mark));
    base.bounds = base.bounds.union(ink);
    base.spaces += if index > at { spaces } else { 0 };
    true
}
