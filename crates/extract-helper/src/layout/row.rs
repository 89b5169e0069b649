//! Converts a row of symbols to text. A row is a line, a script (a subscript or superscript), or a part of a fraction.

use lectern_documents::extract::FORMULA_MARK;
use lectern_documents::math::{Part, is_function_name, is_prose, linear};

use super::symbol::{self, Symbol};

/// The maximum nesting depth of subscripts and superscripts. A deeper formula is treated as unreadable.
const MAX_DEPTH: usize = 6;
/// A gap wider than this many ems counts as a space.
pub const WORD_GAP: f64 = 0.14;
/// Relation signs that may have small text above or below them, such as "def" over `=`.
const RELATIONS: &str = "=→⇒⇔≤≥≈∼";
const BULLETS: &str = "•◦▪■□●○◆❖➢➤►▶✓";
/// Long arrows, which TeX puts together from two glyphs.
const LONG_ARROWS: [(&str, &str); 5] = [("⇐⇒", "⇔"), ("=⇒", "⇒"), ("⇐=", "⇐"), ("−→", "→"), ("←−", "←")];

/// A symbol on the baseline, with its subscripts and superscripts.
#[derive(Default)]
struct Item<'a> {
    /// The symbol on the baseline. `None` if a superscript or subscript stands alone, like a footnote number.
    base: Option<&'a Symbol>,
    spaces: usize,
    below: Vec<Symbol>,
    above: Vec<Symbol>,
    damaged: bool,
}

/// A piece of text or of a formula between two spaces.
#[derive(Default)]
struct Word {
    spaces: usize,
    parts: Vec<Part>,
    damaged: bool,
}

/// Returns the text of a part of a formula, or `None` if any of it is not understood.
pub fn text(symbols: &[Symbol]) -> Option<String> {
    nested_text(symbols, 0)
}

fn nested_text(symbols: &[Symbol], depth: usize) -> Option<String> {
    if symbols.is_empty() || depth > MAX_DEPTH {
        return symbols.is_empty().then(String::new);
    }
    let words = words(&items(symbols), depth);
    words.iter().all(|word| !word.damaged).then(|| write(words).trim().to_owned())
}

/// Returns the text of a line, with a placeholder for each unreadable formula. Also returns whether the line contains
/// any mathematics.
pub fn line_text(symbols: &[Symbol]) -> (String, bool) {
    let items = items(symbols);
    let mut words = words(&items, 0);
    if let [bullet, next, ..] = words.as_mut_slice()
        && bullet.parts.len() == 1
        && bullet.damaged
        && symbols[0].damaged
        && next.is_prose()
    {
        // An unknown symbol before a line of prose is probably a bullet from a dingbat font.
        (bullet.parts[0], bullet.damaged) = (Part::Text("•".into()), false);
    }
    let is_formula = words.iter().any(|word| word.damaged)
        || symbols.iter().any(|symbol| symbol.is_math)
        || items.iter().any(|item| !item.above.is_empty() || !item.below.is_empty());
    (write(mark_damage(words)), is_formula)
}

/// Replaces each formula that contains a damaged (unreadable) word with a single placeholder.
fn mark_damage(words: Vec<Word>) -> Vec<Word> {
    let mut damaged: Vec<bool> = words.iter().map(|word| word.damaged).collect();
    for at in 1..words.len() {
        damaged[at] |= damaged[at - 1] && !words[at].is_prose();
    }
    for at in (1..words.len()).rev() {
        damaged[at - 1] |= damaged[at] && !words[at - 1].is_prose();
    }
    let mut marked = Vec::new();
    for (at, word) in words.into_iter().enumerate() {
        if !damaged[at] {
            marked.push(word);
        } else if at == 0 || !damaged[at - 1] {
            marked.push(Word { parts: vec![Part::Text(FORMULA_MARK.into())], ..word });
        }
    }
    marked
}

impl Word {
    fn is_prose(&self) -> bool {
        let text = linear(&self.parts);
        let word = text.trim_matches(|c: char| ".,;:()“”".contains(c));
        let is_plain = self.parts.iter().all(|part| matches!(part, Part::Text(_)))
            && word.chars().all(|c| c.is_alphabetic() || "’'-".contains(c));
        // Accept words in non-Latin alphabets too. They have none of the vowels that `is_prose` looks for.
        let is_foreign =
            word.chars().filter(|c| matches!(c, '\u{370}'..='\u{1fff}' | '\u{3040}'..='\u{d7ff}')).count() > 2;
        !self.damaged && is_plain && (is_foreign || is_prose(&word.to_lowercase()))
    }
}

fn write(words: Vec<Word>) -> String {
    let mut parts = Vec::new();
    for word in words {
        parts.push(Part::Text(" ".repeat(word.spaces)));
        parts.extend(word.parts);
    }
    LONG_ARROWS.iter().fold(linear(&parts), |text, (pieces, arrow)| text.replace(pieces, arrow))
}

fn words(items: &[Item<'_>], depth: usize) -> Vec<Word> {
    let (mut words, mut word) = (Vec::new(), Word::default());
    for item in items {
        if item.spaces > 0 && !word.parts.is_empty() {
            words.push(std::mem::take(&mut word));
        }
        word.spaces += item.spaces;
        word.parts.push(item.base.map_or_else(|| Part::Text(String::new()), |base| base.part.clone()));
        word.damaged |= item.damaged;
        if !item.damaged && (!item.below.is_empty() || !item.above.is_empty()) {
            match nested_text(&item.below, depth + 1).zip(nested_text(&item.above, depth + 1)) {
                Some((below, above)) => word.parts.push(Part::Scripts { below, above }),
                None => word.damaged = true,
            }
        }
    }
    words.push(word);
    words
}

/// Groups `symbols` into items, each a symbol on the baseline with its subscripts and superscripts.
fn items(symbols: &[Symbol]) -> Vec<Item<'_>> {
    let anchor = symbol::anchor(symbols);
    let is_base = |symbol: &Symbol| !symbol.upright || symbol.is_level(anchor);
    // A subscript's own superscript can land on the main baseline. Recognise it by being small and close to the
    // previous symbol.
    let is_nested = |pair: &[Symbol]| {
        pair[1].is_smaller(anchor) && !pair[1].centred && pair[1].left - pair[0].right < WORD_GAP * anchor.size
    };
    let (mut items, mut limit) = (Vec::<Item<'_>>::new(), &symbols[..0]);
    let (mut at, mut right) = (0, None::<f64>);
    while let Some(first) = symbols.get(at) {
        if is_base(first) {
            let left = limit.first().map_or(first.left, |limit| limit.left.min(first.left));
            let spaces =
                right.map_or(first.spaces, |right| spaces_before(first, &symbols[..at], (left - right) / anchor.size));
            right = Some(first.right.max(symbol::extent(limit).1));
            let above = std::mem::take(&mut limit).to_vec();
            items.push(Item { base: Some(first), spaces, above, damaged: first.damaged, ..Item::default() });
            at += 1;
            continue;
        }
        let end = at + 1 + symbols[at..].windows(2).take_while(|pair| !is_base(&pair[1]) || is_nested(pair)).count();
        let (scripts, upper_limit) = split_upper_limit(&symbols[at..end], symbols.get(end));
        (at, limit) = (end, upper_limit);
        if scripts.is_empty() {
            continue;
        }
        if right.is_none_or(|right| first.left - right > 0.3 * anchor.size) {
            items.push(Item { spaces: usize::from(right.is_some()), ..Item::default() });
        }
        attach(&mut items, scripts, anchor);
        // TeX leaves a little space after a subscript or superscript. Don't count it as a gap between words.
        right = Some(right.unwrap_or(f64::MIN).max(symbol::extent(scripts).1 + 0.04 * anchor.size));
    }
    items
}

/// Returns the number of spaces before `symbol`, which follows the symbols in `before` after a gap of `gap` ems.
fn spaces_before(symbol: &Symbol, before: &[Symbol], gap: f64) -> usize {
    // A wide bullet can touch its text.
    if matches!(before, [bullet] if bullet.is_one_of(BULLETS)) {
        return symbol.spaces.max(1);
    }

    // Formulas leave a little room before punctuation. In prose, such a gap is a space, as in "run ./configure".
    let follows_word = matches!(before, [.., last] if !last.is_math && last.is_level(symbol) && last.text().starts_with(char::is_alphabetic));
    let min_gap = match (symbol.is_one_of(".,;)]"), follows_word) {
        (true, false) => 0.3,
        (true, true) => 0.2,
        (false, _) => WORD_GAP,
    };
    if !symbol.upright || (symbol.spaces > 0 && gap > 0.05) { symbol.spaces } else { usize::from(gap > min_gap) }
}

/// Splits `run` in two. The second part is the upper limit of the operator `next`, such as the n above ∑, and may be
/// empty. TeX draws that limit before the operator, so it ends up at the end of `run`.
fn split_upper_limit<'a>(run: &'a [Symbol], next: Option<&Symbol>) -> (&'a [Symbol], &'a [Symbol]) {
    let start = next.filter(|next| takes_limits(next)).and_then(|next| {
        let above = run.iter().rev().take_while(|symbol| symbol.bounds.center().y < next.bounds.y0).count();
        (run.len() - above..run.len()).find(|start| {
            let (left, right) = symbol::extent(&run[*start..]);
            ((left + right) - (next.left + next.right)).abs() < 0.4 * next.size
        })
    });
    run.split_at(start.unwrap_or(run.len()))
}

fn takes_limits(symbol: &Symbol) -> bool {
    symbol.is_large_operator() || symbol.is_one_of(RELATIONS)
}

/// Attaches `scripts` to the last item as subscripts and superscripts. If they turn out to be something else, such as
/// the rows of a matrix, marks the item as damaged.
fn attach(items: &mut [Item<'_>], scripts: &[Symbol], anchor: &Symbol) {
    let start = items.iter().rposition(|item| item.spaces > 0).unwrap_or(0);
    let word: String = items[start..].iter().filter_map(|item| item.base).map(Symbol::text).collect();
    let Some(item) = items.last_mut() else { return };
    let had_limit = !item.above.is_empty();
    let (mut leader, mut right, mut is_above) = (&scripts[0], f64::MIN, Vec::new());
    for script in scripts {
        // A nested superscript or subscript stays on the same side of the baseline as its parent.
        let is_nested = script.is_smaller(leader)
            && (leader.left..right + 0.2 * anchor.size).contains(&script.left)
            && script.offset(leader).abs() < 0.7;
        (leader, right) = if is_nested { (leader, right.max(script.right)) } else { (script, script.right) };
        is_above.push(leader.offset(anchor) < 0.0);
        (if leader.offset(anchor) < 0.0 { &mut item.above } else { &mut item.below }).push(script.clone());
    }
    let has_both = is_above.contains(&true) && is_above.contains(&false);
    let is_row = |script: &Symbol| !script.is_smaller(anchor) && (has_both || script.offset(anchor).abs() > 0.55);
    let is_misplaced = item.base.map_or(has_both, |base| {
        let is_stacked = symbol::extent(scripts).0 < base.left + 0.3 * (base.right - base.left) - 0.1 * anchor.size;
        let name = word.rsplit(|c: char| !c.is_ascii_alphabetic()).next().unwrap_or_default();
        let is_function = is_function_name(name.trim_start_matches("arg")) || ["minimize", "maximize"].contains(&name);
        (is_stacked && !takes_limits(base) && !is_function) || (has_both && base.is_one_of("([{"))
    });
    item.damaged |= is_misplaced || scripts.iter().any(is_row) || (had_limit && is_above.contains(&true));
}
