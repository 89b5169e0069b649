//! Texts that are taller than any screen. Each paragraph starts with a tag such as `lt07p03`, and the last word is
//! `lt07end`. A screen therefore shows which text it has cut, without any help from its widgets.

use std::collections::BTreeMap;
use std::fmt::Write as _;

const PARAGRAPHS: u32 = 20;

/// A long text, identified by its number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LongText(u8);

impl LongText {
    pub const TUTOR_ANSWER: Self = Self(0);
    pub const TEST_OUTPUT: Self = Self(1);

    /// Returns the texts that have no fixed use.
    pub fn unused() -> impl Iterator<Item = Self> {
        (2..100).map(Self)
    }

    pub fn text(self) -> String {
        let mut text = String::new();
        for number in 1..=PARAGRAPHS {
            let _ = writeln!(text, "lt{:02}p{number:02} is one of many paragraphs.\n", self.0);
        }
        text + &self.last_word()
    }

    pub fn last_word(self) -> String {
        format!("lt{:02}end", self.0)
    }

    /// Returns the texts that `screen` shows without their end, each with the paragraphs that start its rows.
    pub fn cut_on(screen: &str) -> BTreeMap<Self, Vec<u8>> {
        let mut texts = BTreeMap::<Self, Vec<u8>>::new();
        for row in screen.lines() {
            let first_tags: BTreeMap<_, _> = row.rmatch_indices("lt").filter_map(|(at, _)| tag(&row[at..])).collect();
            for (text, paragraph) in first_tags {
                texts.entry(text).or_default().push(paragraph);
            }
        }

        texts.retain(|text, _| !screen.contains(&text.last_word()));
        texts
    }
}

/// Parses the tag at the start of `text`.
fn tag(text: &str) -> Option<(LongText, u8)> {
    let (number, paragraph) = text.get(2..7)?.split_once('p')?;
    Some((LongText(number.parse().ok()?), paragraph.parse().ok()?))
}
