//! Gives distinct titles to the materials that `content` selects and that state none.

use std::collections::{BTreeMap, BTreeSet};

use lectern_documents::markdown::Format;

use super::{file_name, pages, stem};
use crate::check::MAX_TITLE_BYTES;
use crate::keys::{shortened_line, title_from};

/// How many of a path's directories can each tell namesakes apart.
const MAX_DEPTH: usize = 6;

/// What a file's title can be made of.
#[derive(Clone, Debug)]
pub(super) struct Titles {
    path: String,
    /// A document's first heading, or else the file's name.
    pub plain: String,
    /// The heading directly below the first one.
    subtitle: Option<String>,
}

impl Titles {
    pub(super) fn read(path: &str, bytes: &[u8]) -> Self {
        let (mut heading, mut subtitle) = (None, None);
        if let Some(format) = Format::of(path) {
            let text = crate::questions::read_text(bytes);
            let front = pages::front_matter(&text).unwrap_or_default();
            let mut headings = lectern_documents::markdown::opening_headings(&text[front.len..], format).into_iter();
            let stated = pages::yaml_value(front.yaml.unwrap_or_default(), "title").map(str::to_owned);
            heading = stated.or_else(|| headings.next());
            subtitle = headings.next().map(|it| title_from(&it, file_name(path)));
        }
        let plain = title_from(heading.as_deref().unwrap_or_default(), file_name(path));
        Self { path: path.into(), plain, subtitle }
    }

    /// Returns true if [`choose`] can give the file this title when it has namesakes.
    pub(super) fn has_longer_form(&self, title: &str) -> bool {
        let mut bases = self.subtitle.iter().chain([&self.plain]);
        self.subtitle.as_deref() == Some(title)
            || bases.any(|base| self.qualifiers().iter().any(|it| !it.is_empty() && qualified(base, it) == title))
    }

    /// Returns the parts of the path that can follow a title, best first. A part that the path lacks is empty.
    fn qualifiers(&self) -> Vec<&str> {
        let directory = self.path.rsplit_once('/').map_or("", |(directory, _)| directory);
        let mut qualifiers = vec![file_name(&self.path)];
        qualifiers.extend(directory.split('/').chain(std::iter::repeat("")).take(MAX_DEPTH));
        qualifiers.extend([file_name(directory), directory, &self.path]);
        qualifiers
    }
}

/// Returns a material's title in a folder without `content`: the heading that a page begins with, or the file's name.
pub(super) fn without_content(path: &str, bytes: &[u8]) -> String {
    let text = if pages::is_page(path) { crate::questions::read_text(bytes) } else { String::new() };

    let front = pages::front_matter(&text).unwrap_or_default();
    let stated = pages::yaml_value(front.yaml.unwrap_or_default(), "title");
    title_from(stated.or_else(|| pages::heading(&text[front.len..])).unwrap_or_default(), stem(path))
}

fn qualified(title: &str, qualifier: &str) -> String {
    if qualifier.is_empty() {
        return title.into();
    }
    let suffix = format!(" ({})", shortened_line(qualifier, MAX_TITLE_BYTES / 2));
    shortened_line(title, MAX_TITLE_BYTES - suffix.len()) + &suffix
}

/// Returns a title for each file. Namesakes get their subtitles, or else a part of their paths.
pub(super) fn choose(files: &[&Titles]) -> Vec<String> {
    let mut titles: Vec<String> = files.iter().map(|it| it.plain.clone()).collect();
    for group in namesakes(&titles) {
        let subtitles: BTreeSet<&String> = group.iter().filter_map(|at| files[*at].subtitle.as_ref()).collect();
        // Two files often share a heading because it is right, as with the homework of two terms.
        let is_letterhead = group.len() > 2 || file_name(&files[group[0]].path) != file_name(&files[group[1]].path);
        if is_letterhead && subtitles.len() * 2 > group.len() {
            for at in group {
                titles[at].clone_from(files[at].subtitle.as_ref().unwrap_or(&files[at].plain));
            }
        }
    }
    for group in namesakes(&titles) {
        let lists: Vec<Vec<&str>> = group.iter().map(|at| files[*at].qualifiers()).collect();
        let tells_apart = |position: &usize| {
            let mut seen = BTreeSet::new();
            group.iter().zip(&lists).all(|(at, list)| {
                let is_whole_path = titles[*at] == files[*at].path;
                (is_whole_path || !list[*position].is_empty()) && seen.insert(list[*position])
            })
        };
        let Some(position) = (0..lists[0].len()).find(tells_apart) else { continue };
        for (at, list) in group.iter().zip(&lists) {
            titles[*at] = qualified(&titles[*at], list[position]);
        }
    }
    titles
}

/// Returns the positions of each title that occurs more than once.
fn namesakes(titles: &[String]) -> Vec<Vec<usize>> {
    let mut groups: BTreeMap<&String, Vec<usize>> = BTreeMap::new();
    for (at, title) in titles.iter().enumerate() {
        groups.entry(title).or_default().push(at);
    }
    groups.into_values().filter(|group| group.len() > 1).collect()
}
