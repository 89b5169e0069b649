//! Turns Canvas's values into names, texts, numbers and dates that the cluster accepts.

use std::collections::{HashMap, HashSet};

use crate::questions::Element;
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::TimeZone;
use lectern_proto::POINT;
use unicode_normalization::UnicodeNormalization as _;

use crate::check::is_unsafe_char;
use crate::{MAX_SLUG_CHARS, MAX_TITLE_BYTES};

const MAX_STEM_BYTES: usize = 100;
pub(super) const MAX_POINTS: i64 = 1_000_000 * POINT;

/// Hands out names that are unique, even on file systems that ignore case.
#[derive(Default)]
pub(super) struct Names {
    taken: HashSet<String>,
    /// The last number appended to each name to make it unique, such as 3 after handing out `notes-3`.
    numbers: HashMap<String, usize>,
}

impl Names {
    /// Returns a new slug for a title. Uses `fallback` if the title has no Latin letters or digits.
    pub(super) fn slug(&mut self, title: &str, fallback: &str) -> String {
        self.unique(&slug(title, fallback), "", MAX_SLUG_CHARS)
    }

    /// Returns a new file name that is close to `name`, and needs no escaping in a link.
    pub(super) fn file(&mut self, name: &str) -> String {
        let name: String = name.nfc().collect();
        let is_extension = |text: &str| text.len() <= 10 && text.chars().all(|c| c.is_ascii_alphanumeric());
        let split = name.rsplit_once('.').filter(|(_, extension)| !extension.is_empty() && is_extension(extension));
        let (stem, extension) = split.map_or((&*name, String::new()), |(stem, end)| (stem, format!(".{end}")));
        let words = stem.split(|c: char| !(c.is_alphanumeric() || matches!(c, '_' | '.'))).filter(|it| !it.is_empty());
        let stem = words.collect::<Vec<_>>().join("-");
        let stem = truncate(&stem, MAX_STEM_BYTES).trim_matches(['.', '-']);
        self.unique(if stem.is_empty() { "file" } else { stem }, &extension, MAX_STEM_BYTES)
    }

    fn unique(&mut self, stem: &str, extension: &str, max_bytes: usize) -> String {
        let mut name = format!("{stem}{extension}");
        let number = self.numbers.entry(name.to_lowercase()).or_insert(1);
        while !self.taken.insert(name.to_lowercase()) {
            *number += 1;
            let suffix = format!("-{number}");
            name = format!("{}{suffix}{extension}", truncate(stem, max_bytes - suffix.len()).trim_end_matches('-'));
        }
        name
    }
}

/// Returns a slug for a title, without accents. A long title is cut after a whole word.
pub(super) fn slug(title: &str, fallback: &str) -> String {
    let (title, mut slug) = (title.replace(['\'', '’'], ""), String::new());
    for word in title.split([' ', '-', '_']).map(crate::slugify).filter(|word| !word.is_empty()) {
        if slug.is_empty() {
            slug = word;
        } else if slug.len() + 1 + word.len() <= MAX_SLUG_CHARS {
            slug.extend(["-", &*word]);
        } else {
            break;
        }
    }
    if slug.is_empty() { fallback.to_owned() } else { slug }
}

fn truncate(text: &str, max_bytes: usize) -> &str {
    &text[..text.floor_char_boundary(max_bytes)]
}

/// Removes the characters that the cluster refuses, and cuts the text to `max_bytes`.
pub(super) fn body(text: &str, max_bytes: usize) -> String {
    let text = text.replace(|c: char| is_unsafe_char(c) && !matches!(c, '\n' | '\t'), "");
    let text = text.trim_end().trim_start_matches([' ', '\n', '\t']);
    if text.len() <= max_bytes {
        return text.to_owned();
    }
    format!("{}…", truncate(text, max_bytes - '…'.len_utf8()).trim_end())
}

/// Like [`body`], but returns a single line.
pub(super) fn line(text: &str, max_bytes: usize) -> String {
    let words: String = text.split_whitespace().collect::<Vec<_>>().join(" ").nfc().collect();
    body(&words, max_bytes)
}

/// Converts `text` to a one-line title. Returns `fallback` if the title would be empty.
pub(super) fn title(text: &str, fallback: &str) -> String {
    let title = line(text, MAX_TITLE_BYTES);
    if title.is_empty() { fallback.to_owned() } else { title }
}

/// Formats a title in quotation marks, for use in a message to the user.
pub(super) fn quoted(text: &str) -> String {
    format!("“{}”", title(text, "Untitled"))
}

/// Returns true if the child element called `name` contains the text `true`.
pub(super) fn flag(element: &Element, name: &str) -> bool {
    element.value(name) == "true"
}

/// Returns true if this Canvas workflow state hides an item from students.
pub(super) fn is_unpublished(state: &str) -> bool {
    !matches!(state, "" | "active" | "published" | "locked")
}

/// Parses a number of points. Returns 0 if the text is invalid.
pub(super) fn points(text: &str) -> i64 {
    crate::questions::parse_rounded_points(text).unwrap_or(0).clamp(0, MAX_POINTS)
}

/// Parses a percentage from 0 to 100, and returns hundredths of a percent.
pub(super) fn percent(text: &str) -> u32 {
    u32::try_from((points(text) + 50) / 100).unwrap_or(u32::MAX).min(10_000)
}

/// Parses a date into Unix milliseconds, dropping any fraction of a second. A date without a time zone is read as UTC,
/// because Canvas writes UTC and usually omits the zone.
pub(super) fn date(text: &str) -> Option<i64> {
    let text = text.trim_end_matches(" UTC");
    let in_utc = || Some(text.parse::<DateTime>().ok()?.to_zoned_datetime(TimeZone::UTC).ok()?.timestamp());
    let time = text.parse::<Timestamp>().ok().or_else(in_utc)?;
    Some(time.as_second() * 1_000).filter(|ms| (1..crate::NEVER).contains(ms))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slugs_are_unique_and_short() {
        let mut names = Names::default();
        let long = "Week 12: a very long title about everything";
        let slugs = ["Programación", "programacion", "数学", long, long].map(|title| names.slug(title, "page"));
        let cut = "week-12-a-very-long-title-about";
        assert_eq!(slugs, ["programacion", "programacion-2", "page", cut, &format!("{cut}-2")]);
    }

    #[test]
    fn file_names_are_safe() {
        let mut names = Names::default();
        let files = ["Main.java", "main.java", "a b (1).pdf", "..", ".env", "x\u{1b}.y/z"].map(|name| names.file(name));
        assert_eq!(files, ["Main.java", "main-2.java", "a-b-1.pdf", "file", "file.env", "x-.y-z"]);
    }

    #[test]
    fn dates_are_in_utc() {
        assert_eq!(date("1970-01-02T00:00:01"), Some(86_401_000));
        assert_eq!(date("1970-01-02T01:00:01+01:00"), Some(86_401_000));
        assert_eq!(date(""), None);
    }
}
