//! Splits sections into chunks. A chunk should be short enough to quote, but long enough to make sense on its own.
//!
//! A chunk has about [`TARGET_WORDS`] words, and ends at a nearby sentence or paragraph boundary if there is one.
//! Consecutive chunks overlap by about [`OVERLAP_WORDS`] words, so that a statement near a boundary is complete in at
//! least one of them. The overlap starts at the beginning of a sentence if possible.
//!
//! A code block or a table stays whole, together with its lead-in. Only a block that exceeds [`MAX_WORDS`] is cut,
//! between lines, and each piece of a code block then starts with the block's opening fence.
//!
//! A long run of text without spaces counts as several words, so that no chunk is too large for a model to read.

use serde::{Deserialize, Serialize};
use unicode_normalization::char::is_combining_mark;

use crate::fence::{FenceTracker, LineKind};
use crate::material::{Material, Page, Section};
use crate::tokenizer::{MAX_WORD_CHARS, is_single_char_word};

/// The target length of a chunk, in words.
pub const TARGET_WORDS: usize = 150;
/// The target number of words that a chunk shares with the next one.
pub const OVERLAP_WORDS: usize = 30;
/// A chunk may be up to this many words longer or shorter than its target, so that it can end at a sentence boundary.
const LENGTH_TOLERANCE: usize = 40;
/// To keep a block whole, a chunk may be this short or this long.
const MIN_WORDS: usize = 40;
const MAX_WORDS: usize = 320;
/// The overlap may be up to this many words longer or shorter than its target, so that it can start at a sentence
/// boundary.
const OVERLAP_TOLERANCE: usize = 15;
/// ASCII text that exceeds this many bytes without any whitespace is treated as encoded data.
const DATA_BYTES: usize = 1_000;

/// The part of a chunk that is on a single page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Part {
    /// The page's number.
    pub page: u32,
    /// The text, copied verbatim from the page.
    pub text: String,
}

/// A short excerpt of a section. Chunks are the unit of indexing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Chunk {
    /// The chunk's position in the material, starting at 0.
    pub ordinal: u32,
    /// The position of the chunk's section in the material, starting at 0.
    pub section: u32,
    /// The title of the chunk's section.
    pub title: String,
    /// The chunk's text, split by page.
    pub parts: Vec<Part>,
}

impl Chunk {
    /// Returns the chunk's text, without the section title.
    pub fn text(&self) -> String {
        let texts: Vec<&str> = self.parts.iter().map(|part| part.text.as_str()).collect();
        texts.join("\n")
    }

    /// Returns true if the chunk is encoded data that isn't worth quoting, such as an image embedded in Markdown.
    pub(crate) fn is_data(&self) -> bool {
        let is_run = |part: &Part| part.text.is_ascii() && !part.text.contains(char::is_whitespace);
        self.parts.iter().all(|part| part.text.len() > DATA_BYTES && is_run(part))
    }
}

/// Splits a material into chunks, in order. A section without any words produces no chunks.
pub fn chunks(material: &Material) -> Vec<Chunk> {
    let mut all = Vec::new();
    for (number, section) in material.sections.iter().enumerate() {
        for parts in split_section(section) {
            all.push(Chunk {
                ordinal: saturating_u32(all.len()),
                section: saturating_u32(number),
                title: section.title.clone(),
                parts,
            });
        }
    }
    all
}

fn saturating_u32(n: usize) -> u32 {
    u32::try_from(n).unwrap_or(u32::MAX)
}

/// A word in a section: its page, its byte range on that page, and the kind of boundary that follows it.
struct Word {
    page: usize,
    start: usize,
    end: usize,
    boundary: Boundary,
    /// The index of the word that opens the code block, if this word follows it in that block.
    fence: Option<usize>,
}

/// The kind of boundary after a word, ordered from worst to best place to end a chunk.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Boundary {
    /// Within a line of a block, or between a block and its lead-in.
    Glued,
    /// Between two lines of a block.
    BlockLine,
    Word,
    Sentence,
    Paragraph,
}

pub(crate) fn split_section(section: &Section) -> Vec<Vec<Part>> {
    let mut words = split_words(&section.pages);
    mark_blocks(&section.pages, &mut words);

    let mut cuts = Vec::new();
    let mut start = 0;
    while start < words.len() {
        let end = chunk_end(&words, start);
        let fence = words[start].fence.map_or_default(|at| parts(&section.pages, &words[at..=at]));
        cuts.push([fence, parts(&section.pages, &words[start..end])].concat());
        if end == words.len() {
            break;
        }
        start = next_start(&words, start, end);
    }
    cuts
}

fn split_words(pages: &[Page]) -> Vec<Word> {
    let mut words: Vec<Word> = Vec::new();
    for (page, Page { text, .. }) in pages.iter().enumerate() {
        let (mut start, mut length) = (None, 0);
        for (at, c) in text.char_indices().chain([(text.len(), ' ')]) {
            let is_alone = is_single_char_word(c) && !is_combining_mark(c);
            let ends = c.is_whitespace() || is_alone || length == MAX_WORD_CHARS;
            if let Some(from) = start.filter(|_| ends) {
                let boundary = boundary_after(text, from, at, page + 1 == pages.len());
                words.push(Word { page, start: from, end: at, boundary, fence: None });
                start = None;
            }
            if !c.is_whitespace() {
                length = if start.is_some() { length + 1 } else { 1 };
                start = start.or(Some(at));
            }
        }
    }
    words
}

/// Adjusts the boundaries in and around Markdown's code blocks and tables, and after a lead-in.
fn mark_blocks(pages: &[Page], words: &mut [Word]) {
    let is_same_line = |a: &Word, b: &Word| a.page == b.page && !pages[a.page].text[a.end..b.start].contains('\n');
    let lengths: Vec<usize> = words.chunk_by(is_same_line).map(<[Word]>::len).collect();

    let mut tracker = FenceTracker::default();
    let mut opening = 0;
    let mut first = 0;
    let mut follows_row = false;
    for length in lengths {
        let last = first + length - 1;
        let line = &pages[words[first].page].text[words[first].start..words[last].end];
        let kind = tracker.read(line);
        let is_row = kind == LineKind::Prose && line.starts_with('|');

        if kind == LineKind::Opening {
            opening = first;
        }
        if first > 0 && (kind == LineKind::Opening || is_row) {
            words[first - 1].boundary = if is_row && follows_row { Boundary::BlockLine } else { Boundary::Glued };
        }
        if first > 0 && kind == LineKind::Closing {
            words[first - 1].boundary = Boundary::Glued;
        }
        if kind != LineKind::Prose || is_row {
            for word in &mut words[first..last] {
                word.boundary = Boundary::Glued;
            }
        }
        if matches!(kind, LineKind::Code | LineKind::Closing) {
            for word in &mut words[first..=last] {
                word.fence = Some(opening);
            }
        }
        words[last].boundary = match kind {
            LineKind::Opening => Boundary::Glued,
            LineKind::Code => Boundary::BlockLine,
            LineKind::Closing => Boundary::Paragraph,
            LineKind::Prose if line.ends_with(':') => Boundary::Glued,
            LineKind::Prose => words[last].boundary,
        };

        follows_row = is_row;
        first = last + 1;
    }
}

/// Classifies the boundary after the word at `start..end`. A sentence can continue on the next page, so the end of a
/// page is not a paragraph boundary unless that page is the last.
fn boundary_after(text: &str, start: usize, end: usize, is_last_page: bool) -> Boundary {
    let gap = text[end..].split(|c: char| !c.is_whitespace()).next().unwrap_or_default();
    let ends_page = end + gap.len() == text.len();
    if gap.matches('\n').count() > 1 || ends_page && is_last_page {
        return Boundary::Paragraph;
    }
    if gap.ends_with("  ") && gap.contains('\n') && !ends_page {
        // If the next line is indented, this text is code. In code, a colon doesn't end a sentence.
        return Boundary::Word;
    }
    let word = text[start..end].trim_end_matches(['"', '\'', ')', '”', '’', '」', '）']);
    if word.ends_with(['.', '!', '?', ':', '。', '！', '？', '：']) { Boundary::Sentence } else { Boundary::Word }
}

/// Returns the end (exclusive) of the chunk that begins at word `start`. Picks the strongest boundary near the target
/// length. Among equally strong boundaries, picks the one closest to the target.
fn chunk_end(words: &[Word], start: usize) -> usize {
    let target = start + TARGET_WORDS;
    // Include a short remainder in this chunk. As a separate chunk, it would be mostly overlap.
    if target + LENGTH_TOLERANCE >= words.len() {
        return words.len();
    }
    let near = (target - LENGTH_TOLERANCE)..(target + LENGTH_TOLERANCE);
    let has_block = near.clone().any(|end| words[end - 1].boundary < Boundary::Word);
    let best = near.max_by_key(|&end| (words[end - 1].boundary, std::cmp::Reverse(end.abs_diff(target))));
    let best = best.unwrap_or(target);
    if !has_block || words[best - 1].boundary == Boundary::Paragraph {
        return best;
    }

    let far = (start + MIN_WORDS)..=(start + MAX_WORDS).min(words.len());
    let between_blocks = far.filter(|&end| end == words.len() || words[end - 1].boundary == Boundary::Paragraph);
    between_blocks.min_by_key(|end| end.abs_diff(target)).unwrap_or(best)
}

/// Returns the index of the first word of the next chunk, given the current chunk `start..end`. Prefers the beginning
/// of a sentence, even if the two chunks then don't overlap.
fn next_start(words: &[Word], start: usize, end: usize) -> usize {
    let target = end - OVERLAP_WORDS;
    let near = target.saturating_sub(OVERLAP_TOLERANCE).max(start + 1)..=(target + OVERLAP_TOLERANCE);
    let best = near.max_by_key(|&first| (words[first - 1].boundary, std::cmp::Reverse(first.abs_diff(target))));
    let starts_sentence = |first: &usize| words[first - 1].boundary > Boundary::Word;
    if let Some(first) = best.filter(starts_sentence) {
        return first;
    }
    // Only the middle of a long sentence needs an overlap that starts anywhere.
    let is_in_prose = |first: &usize| words[first - 1].boundary == Boundary::Word;
    best.filter(|first| is_in_prose(first) && is_in_prose(&end)).unwrap_or(end)
}

fn parts(pages: &[Page], words: &[Word]) -> Vec<Part> {
    let runs = words.chunk_by(|a, b| a.page == b.page);
    let part = |run: &[Word]| {
        let (first, last) = (run.first()?, run.last()?);
        let page = &pages[first.page];
        // Code that continues from the previous page or chunk needs its indentation.
        let is_continued = first.page > words[0].page || first.fence.is_some();
        let start =
            if is_continued { page.text[..first.start].trim_end_matches([' ', '\t']).len() } else { first.start };
        Some(Part { page: page.number, text: page.text[start..last.end].to_owned() })
    };
    runs.filter_map(part).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::material::Audience;

    fn material(pages: Vec<Page>) -> Material {
        let sections = vec![Section { title: "Loops".into(), pages }];
        let audience = Audience::Students { from_ms: 0 };
        Material { course: "c".into(), id: "m".into(), title: "Book".into(), audience, sections }
    }

    fn chunks_of(text: &str) -> Vec<Chunk> {
        chunks(&material(vec![Page { number: 1, text: text.into() }]))
    }

    fn numbered(range: std::ops::Range<usize>) -> String {
        range.map(|n| format!("w{n}")).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn overlap_between_chunks_is_a_whole_sentence() {
        let cut = chunks_of(&format!("{}. {}. {}", numbered(0..112), numbered(112..140), numbered(140..400)));
        assert!(cut[0].text().ends_with("w139."), "{}", cut[0].text());
        assert!(cut[1].text().starts_with("w112 "), "{}", cut[1].text());
    }

    #[test]
    fn skips_overlap_after_long_sentence() {
        let cut = chunks_of(&format!("{}. {}", numbered(0..140), numbered(140..400)));
        assert!(cut[1].text().starts_with("w140 "), "{}", cut[1].text());
    }

    #[test]
    fn sentence_can_span_pages_and_lines_of_code() {
        let pages = vec![
            Page { number: 1, text: format!("{}. {}", numbered(0..120), numbered(120..125)) },
            Page { number: 2, text: format!("{}. while x:\n    {}", numbered(125..140), numbered(140..400)) },
        ];
        let cut = chunks(&material(pages));
        assert!(cut[0].text().ends_with("w139."), "{}", cut[0].text());
        assert!(cut[1].text().starts_with("w120 "), "{}", cut[1].text());
    }

    #[test]
    fn chunk_has_one_part_per_page() {
        let pages = vec![Page { number: 7, text: numbered(0..100) }, Page { number: 8, text: numbered(100..120) }];
        let cut = chunks(&material(pages));
        let pages: Vec<u32> = cut[0].parts.iter().map(|part| part.page).collect();
        assert_eq!((cut.len(), pages), (1, vec![7, 8]));
    }

    #[test]
    fn code_keeps_indentation_after_page_break() {
        let pages = vec![Page { number: 1, text: "if a:".into() }, Page { number: 2, text: "\n    b()".into() }];
        assert_eq!(chunks(&material(pages))[0].text(), "if a:\n    b()");
    }

    #[test]
    fn splits_chinese_text_between_sentences() {
        let cut = chunks_of(&"循环重复执行直到条件不再成立。".repeat(200));
        assert!(cut.len() > 10, "{}", cut.len());
        for text in cut.iter().map(Chunk::text) {
            assert!(text.ends_with('。') && text.chars().count() < 2 * TARGET_WORDS, "{text}");
        }
    }

    #[test]
    fn code_block_stays_with_its_lead_in() {
        let block = format!("Like this:\n\n```\n{}\n\n{}\n```", numbered(100..160), numbered(160..230));
        let cut = chunks_of(&format!("{}.\n\n{block}\n\n{}.", numbered(0..100), numbered(230..330)));
        assert!(cut.iter().any(|chunk| chunk.text().contains(&block)), "{cut:?}");
        assert!(cut.iter().all(|chunk| !chunk.text().ends_with(':')), "{cut:?}");
    }

    /// Blocks of up to 600 words include some that must be cut.
    #[test]
    fn code_stays_code_and_prose_stays_prose() {
        let config = ProptestConfig { cases: 40, ..ProptestConfig::default() };
        let rng = proptest::test_runner::TestRng::deterministic_rng(config.rng_algorithm);
        let blocks = prop::collection::vec((any::<bool>(), 1..200_usize), 1..8);
        let check = |blocks: Vec<(bool, usize)>| {
            let write = |(is_code, lines): &(bool, usize)| match is_code {
                true => format!("```py\n{}```\n\n", "  code = 1\n".repeat(*lines)),
                false => format!("{}\n\n", "prose goes on. ".repeat(*lines)),
            };
            for chunk in chunks(&material(vec![Page { number: 1, text: blocks.iter().map(write).collect() }])) {
                let mut tracker = FenceTracker::default();
                for line in chunk.text().lines() {
                    prop_assert_eq!(tracker.read(line) == LineKind::Code, line == "  code = 1", "{}", chunk.text());
                }
            }
            Ok(())
        };
        proptest::test_runner::TestRunner::new_with_rng(config, rng).run(&blocks, check).unwrap();
    }

    #[test]
    fn blank_material_has_no_chunks() {
        assert!(chunks_of(" \n ").is_empty());
    }

    proptest! {
        #[test]
        #[ignore = "slow"]
        fn chunks_cover_all_text_verbatim(
            pages in prop::collection::vec("([a-zé]{1,8}[.!,]?[ \\n]{1,2}){0,300}", 1..4),
        ) {
            let pages: Vec<Page> = (1..).zip(pages).map(|(number, text)| Page { number, text }).collect();
            let cut = chunks(&material(pages.clone()));
            for part in cut.iter().flat_map(|chunk| &chunk.parts) {
                prop_assert!(pages[part.page as usize - 1].text.contains(&part.text));
            }
            let longest = cut.iter().map(|chunk| chunk.text().split_whitespace().count()).max().unwrap_or(0);
            prop_assert!(longest <= TARGET_WORDS + LENGTH_TOLERANCE + 1, "{longest}");
            for page in &pages {
                for word in page.text.split_whitespace() {
                    prop_assert!(cut.iter().any(|chunk| chunk.text().contains(word)));
                }
            }
        }
    }
}
