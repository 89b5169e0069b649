//! Shortens a passage of course material to the sentences that matter for a question. Sentences are never reworded.

use std::ops::Range;

use lectern_search::{FenceTracker, LineKind, Passage, sentences};

use super::quotation::{TextFormat, close_code_block, escape, fenced, join_pages};
use crate::model::budget::truncate;
use crate::model::fences::strip_invisible;

/// Phrases that mark a sentence as an example.
const EXAMPLE_PHRASES: &[&str] = &["for example", "for instance", "e.g.", "example:"];
/// Code counts less than prose toward an extract's word limit, because most of its "words" are symbols. Its word count
/// is divided by this number.
const CODE_DISCOUNT: usize = 2;

/// A passage that is split into sentences and blocks.
#[derive(Debug)]
pub struct Outline {
    format: TextFormat,
    units: Vec<Unit>,
}

/// A sentence, or a code block or table that can't be split.
#[derive(Debug)]
struct Unit {
    text: String,
    /// The whitespace before the unit.
    separator: &'static str,
    is_code: bool,
}

impl Unit {
    fn words(&self) -> usize {
        self.text.split_whitespace().count() / if self.is_code { CODE_DISCOUNT } else { 1 }
    }

    fn is_example(&self) -> bool {
        let text = self.text.to_lowercase();
        self.is_code || EXAMPLE_PHRASES.iter().any(|phrase| text.contains(phrase))
    }
}

impl Outline {
    /// Splits a passage, leaving out its heading.
    pub fn new(passage: &Passage, format: TextFormat) -> Outline {
        let text = strip_invisible(&join_pages(passage));
        let is_heading = |line: &str| {
            let line = line.trim_matches(['#', ' ']);
            !line.is_empty() && passage.title.ends_with(line)
        };
        let body = text.split_once('\n').filter(|(first, rest)| is_heading(first) && !rest.trim().is_empty());
        Outline::of_text(body.map_or(text.as_str(), |(_, rest)| rest), format)
    }

    /// Splits any text.
    pub fn of_text(text: &str, format: TextFormat) -> Outline {
        let mut units = Vec::new();
        for block in blocks(text) {
            let is_code = is_code(&block, format);
            if is_code || block.starts_with('|') {
                units.push(Unit { text: block, separator: "\n\n", is_code });
                continue;
            }
            let mut separator = "\n\n";
            for item in items(&block) {
                for sentence in sentences(&item) {
                    units.push(Unit { text: sentence.into(), separator, is_code: false });
                    separator = " ";
                }
                separator = "\n";
            }
        }
        Outline { format, units }
    }

    /// Returns the range of consecutive sentences that has the highest `score` and fits in `max_words`. A single
    /// sentence may exceed the limit. On a tie, returns the first range.
    pub fn best(&self, max_words: usize, score: impl Fn(&str) -> f32) -> Range<usize> {
        let mut best = (f32::NEG_INFINITY, 0..0);
        for start in 0..self.units.len() {
            let (mut end, mut words) = (start + 1, self.units[start].words());
            while let Some(next) = self.units.get(end).filter(|next| words + next.words() <= max_words) {
                (end, words) = (end + 1, words + next.words());
            }
            let score = score(&self.text(&(start..end)));
            if score > best.0 {
                best = (score, start..end);
            }
        }
        let (_, range) = best;
        // If the last sentence ends in a colon or is a question, also include what it introduces.
        let is_open = range.end < self.units.len() && self.units[range.end - 1].text.ends_with([':', '?']);
        range.start..range.end + usize::from(is_open)
    }

    /// Returns the paragraphs around the sentence with the highest `score`, up to about `max_words`.
    pub fn around_best(&self, max_words: usize, score: impl Fn(&str) -> f32) -> Range<usize> {
        let is_boundary = |at: &usize| {
            let next = self.units.get(*at);
            *at == 0
                || next.is_none_or(|it| it.separator != " " && !it.is_code && !self.units[at - 1].text.ends_with(':'))
        };
        let start_before = |at: usize| (0..at).rev().find(is_boundary);
        let end_after = |at: usize| (at + 1..=self.units.len()).find(is_boundary);
        let fits = |range: Range<usize>| self.units[range].iter().map(Unit::words).sum::<usize>() <= max_words;

        let best = self.best(0, score).start;
        let mut range = start_before(best + 1).unwrap_or(0)..end_after(best).unwrap_or(0);
        while let Some(end) = end_after(range.end).filter(|end| fits(range.start..*end)) {
            range.end = end;
        }
        let mut earliest = range.start;
        while let Some(start) = start_before(earliest).filter(|start| fits(*start..range.end)) {
            earliest = start;
            // A paragraph that refers back makes a poor opening.
            if start == 0 || !["This ", "It "].iter().any(|word| self.units[start].text.starts_with(word)) {
                range.start = start;
            }
        }

        // Finish a list if little of it is left.
        let rest = &self.units[range.end..];
        let items = &rest[..rest.iter().take_while(|it| it.separator != "\n\n").count()];
        if items.iter().map(Unit::words).sum::<usize>() <= max_words / 4 {
            range.end += items.len();
        }
        range
    }

    /// Returns the sentence of prose with the highest `score` as one line of Markdown, cut to about `max_bytes`.
    pub fn best_line(&self, max_bytes: usize, score: impl Fn(&str) -> f32) -> String {
        let is_prose = |it: &&Unit| !it.is_code && !it.text.starts_with(['|', '<', '#', ':', '{', '!']);
        let best = self.units.iter().filter(is_prose).rev().max_by(|a, b| score(&a.text).total_cmp(&score(&b.text)));
        let sentence = best.map_or("", |it| it.text.trim_start_matches(['-', '>', ' ']));
        // A list item's number would look like that of an offered section.
        let item = sentence.split_once(". ").filter(|(number, _)| number.parse::<u8>().is_ok());
        let sentence = item.map_or(sentence, |(_, text)| text);

        let (start, is_whole) = truncate(sentence, max_bytes);
        let start = if is_whole { start } else { start.rsplit_once(' ').map_or(start, |(words, _)| words) };
        let mut line = if self.format == TextFormat::Plain { escape(start) } else { start.into() };
        if self.format == TextFormat::Markdown && !line.matches('`').count().is_multiple_of(2) {
            line.push('`');
        }
        if is_whole { line } else { line + " …" }
    }

    /// Returns true if the sentences in `range` contain an example.
    pub fn has_example(&self, range: &Range<usize>) -> bool {
        self.units[range.clone()].iter().any(Unit::is_example)
    }

    /// Extends a range of sentences to include the nearest example, if the passage has one.
    pub fn with_example(&self, range: Range<usize>) -> Range<usize> {
        let distance = |at: &usize| range.start.saturating_sub(*at) + (at + 1).saturating_sub(range.end);
        let examples = (0..self.units.len()).rev().filter(|at| self.units[*at].is_example());
        examples.min_by_key(distance).map_or(range.clone(), |at| range.start.min(at)..range.end.max(at + 1))
    }

    /// Extends a range of sentences to the end of a list that it introduces.
    pub fn with_list(&self, range: Range<usize>) -> Range<usize> {
        let mut lines: Vec<(Range<usize>, bool)> = Vec::new();
        for units in self.units.chunk_by(|_, next| next.separator == " ") {
            let start = lines.last().map_or(0, |(line, _)| line.end);
            let line = start..start + units.len();
            let is_item = !units[0].is_code && is_list_item(&self.text(&line));
            lines.push((line, is_item));
        }

        for list in lines.chunk_by(|one, next| one.1 && next.1) {
            if let [(first, _), .., (last, _)] = list
                && (range.start + 1..=range.end).contains(&first.start)
                && range.end < last.end
            {
                return range.start..last.end;
            }
        }
        range
    }

    /// Returns the range that covers the whole passage.
    pub fn all(&self) -> Range<usize> {
        0..self.units.len()
    }

    /// Returns the text of the sentences in `range`.
    pub fn text(&self, range: &Range<usize>) -> String {
        let text: String =
            self.units[range.clone()].iter().flat_map(|unit| [unit.separator, unit.text.as_str()]).collect();
        text.trim_start().into()
    }

    /// Formats the sentences in `range` as Markdown. Prose is left unwrapped, so that it fits any screen.
    pub fn markdown(&self, range: &Range<usize>) -> String {
        if self.format == TextFormat::Markdown {
            return close_code_block(&self.text(range));
        }
        let paragraphs = self.units[range.clone()].chunk_by(|_, next| next.separator != "\n\n");
        let render = |units: &[Unit]| {
            let text: String = units.iter().flat_map(|unit| [unit.separator, unit.text.as_str()]).collect();
            if units[0].is_code {
                fenced(&units[0].text)
            } else {
                text.trim_start().lines().map(prose_line).collect::<Vec<_>>().join("  \n")
            }
        };
        paragraphs.map(render).collect::<Vec<_>>().join("\n\n")
    }
}

/// Returns true if a paragraph starts with a bullet, a number, or a label of one or two words.
fn is_list_item(text: &str) -> bool {
    let ends_label = |word: &str| word.trim_end_matches(['*', '_']).ends_with(['.', ':']);
    ["- ", "– ", "• ", "* "].iter().any(|bullet| text.starts_with(bullet)) || text.split(' ').take(2).any(ends_label)
}

/// Converts a paragraph or list item of plain text to Markdown.
fn prose_line(line: &str) -> String {
    match ["– ", "• ", "* "].iter().find_map(|bullet| line.strip_prefix(bullet)) {
        Some(item) => format!("- {}", escape(item)),
        None => escape(line),
    }
}

/// Splits a text at blank lines and around fenced code blocks.
fn blocks(text: &str) -> Vec<String> {
    let mut blocks = Vec::new();
    let mut lines = Vec::<&str>::new();
    let mut tracker = FenceTracker::default();
    for line in text.lines() {
        let kind = tracker.read(line);
        let is_blank = kind == LineKind::Prose && line.trim().is_empty();
        let is_underline = kind == LineKind::Prose && line.len() > 2 && line.chars().all(|c| c == '=');
        if is_blank || kind == LineKind::Opening {
            blocks.push(std::mem::take(&mut lines).join("\n"));
        }
        if !is_blank && !is_underline {
            lines.push(line);
        }
        if kind == LineKind::Closing {
            blocks.push(std::mem::take(&mut lines).join("\n"));
        }
    }
    blocks.push(lines.join("\n"));
    blocks.retain(|block| !block.is_empty());
    blocks
}

/// Returns true if a block must keep its layout. In Markdown, that is fenced code. In plain text, it is whatever looks
/// like code, or like a table of numbers.
fn is_code(block: &str, format: TextFormat) -> bool {
    if format == TextFormat::Markdown {
        return FenceTracker::default().read(block.lines().next().unwrap_or_default()) == LineKind::Opening;
    }
    let is_table = block.contains('\n') && block.lines().skip(1).all(|row| !row.contains(char::is_alphabetic));
    let is_sentence = block.starts_with(char::is_uppercase) && block.ends_with('.');
    is_table || (lectern_search::is_code(block) && !is_sentence)
}

/// Joins the wrapped lines of a paragraph. Each list item or space-aligned table row starts a new string.
fn items(block: &str) -> Vec<String> {
    let is_numbered = |line: &str| line.split_once(". ").is_some_and(|(number, _)| number.parse::<u32>().is_ok());
    // A single such line is the end of a wrapped sentence.
    let has_numbered_list = block.lines().filter(|line| is_numbered(line.trim())).count() > 1;

    let mut items: Vec<String> = Vec::new();
    for line in block.lines().map(str::trim) {
        let starts_item = (has_numbered_list && is_numbered(line))
            || ["- ", "– ", "• "].iter().any(|bullet| line.starts_with(bullet))
            || (line.starts_with("* ") && block.starts_with("* "))
            || line.contains("   ");
        match items.last_mut().filter(|_| !starts_item) {
            Some(item) => item.extend([" ", line]),
            None => items.push(line.into()),
        }
    }
    items
}

#[cfg(test)]
mod tests {
    use lectern_search::Subject;

    use super::*;
    use crate::fixture::passage;

    const PLAIN: &str = "Two divisions\nPython has two operators. The slash always gives a\nfloat. The percent sign gives \
                         the remainder.\n\n>>> 7 % 2\n1\n\nIt is useful for clocks.";

    fn outline(text: &str, format: TextFormat) -> Outline {
        Outline::new(&Passage { title: "Two divisions".into(), ..passage(1, text) }, format)
    }

    fn best(outline: &Outline, max_words: usize, question: &str) -> Range<usize> {
        outline.best(max_words, |text| Subject::of(question).coverage(text))
    }

    #[test]
    fn wrapped_number_starts_no_list() {
        assert_eq!(items("It boils at\n100. Let it cool."), ["It boils at 100. Let it cool."]);
        assert_eq!(items("Steps:\n1. Boil\n2. Cool").len(), 3);
    }

    #[test]
    fn sentence_matching_question_is_extracted() {
        let outline = outline(PLAIN, TextFormat::Plain);
        let range = best(&outline, 6, "why is it a float");
        assert_eq!(outline.markdown(&range), "The slash always gives a float.");
        assert_eq!(outline.text(&best(&outline, 1, "nothing")), "Python has two operators.");
    }

    #[test]
    fn extract_can_be_extended_to_nearest_example() {
        let outline = outline(PLAIN, TextFormat::Plain);
        let range = best(&outline, 1, "remainder");
        assert!(!outline.has_example(&range));
        let range = outline.with_example(range);
        assert_eq!(outline.markdown(&range), "The percent sign gives the remainder.\n\n```text\n>>> 7 % 2\n1\n```");
    }

    #[test]
    fn paragraph_keeps_its_code() {
        let outline = outline(PLAIN, TextFormat::Plain);
        let around = |word: &str| outline.text(&outline.around_best(8, |text| Subject::of(word).coverage(text)));
        assert_eq!(around("clocks"), "It is useful for clocks.");
        assert!(around("float").starts_with("Python has") && around("float").ends_with("7 % 2\n1"));
    }

    #[test]
    fn line_is_prose_and_keeps_its_code_closed() {
        let outline = outline("```\nhalve(n)\n```\n\nIntro. To halve it, write `n // 2` there.", TextFormat::Markdown);
        assert_eq!(outline.best_line(24, |text| Subject::of("halve").coverage(text)), "To halve it, write `n` …");
    }

    /// A thread rejects messages that contain bidirectional control characters.
    #[test]
    fn strips_bidi_controls() {
        let outline = outline("\u{202B}לולאה\u{202C}", TextFormat::Plain);
        assert_eq!(outline.markdown(&outline.all()), "לולאה");
    }

    #[test]
    fn code_block_is_never_split() {
        let text = "## Two divisions\n\nIntro. Halve it:\n```\nn = 7\n\nn //= 2\n```\nDone.";
        let outline = outline(text, TextFormat::Markdown);
        assert_eq!(outline.markdown(&best(&outline, 1, "halve")), "Halve it:\n\n```\nn = 7\n\nn //= 2\n```");
    }

    #[test]
    fn introduced_list_is_not_cut() {
        for list in ["- Stir it well.\n- Bake it.", "*Stir.* Do it well.\n\n*Bake.* Then wait."] {
            let outline = outline(&format!("There are two steps.\n\n{list}\n\nThat is all."), TextFormat::Markdown);
            assert!(outline.text(&outline.with_list(0..1)).ends_with(list));
            assert_eq!(outline.with_list(1..2), 1..2);
        }
    }

    #[test]
    fn list_items_stay_on_separate_lines() {
        let outline = outline(" 1. Use names.\n 2. Indent with\n    four blanks.", TextFormat::Plain);
        assert_eq!(outline.text(&outline.all()), "1. Use names.\n2. Indent with four blanks.");
    }

    proptest::proptest! {
        #[test]
        fn extracts_are_always_verbatim(text in "([a-zé`>|=(]{1,6}[.:]?[ \\n]{1,2}){0,60}", max_words in 0..40_usize) {
            let words = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
            for format in [TextFormat::Plain, TextFormat::Markdown] {
                // Avoid `===`, which looks like a heading's underline and would be dropped from the extract.
                let text = text.replace("===", "=a=");
                let outline = outline(&text, format);
                let range = outline.with_example(best(&outline, max_words, "a"));
                proptest::prop_assert!(words(&text).contains(&words(&outline.text(&range))));
                outline.markdown(&range);
                outline.markdown(&outline.around_best(max_words, |_| 0.0));
            }
        }
    }
}
