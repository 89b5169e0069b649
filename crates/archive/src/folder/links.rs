//! Finds broken relative links in a course's Markdown files.

use std::collections::BTreeSet;

use pulldown_cmark::{Event, Parser, Tag};

use super::{TASK, file_name, stem};
use crate::course::Course;
use crate::keys::slugify;

/// A relative link in a Markdown file.
pub(super) struct Link {
    /// The file and line of the link.
    pub place: String,
    pub target: String,
}

/// Returns the relative links and pictures of a text that starts at line `first_line` of the file at `path`.
pub(super) fn find(path: &str, first_line: usize, text: &str) -> Vec<Link> {
    let newlines: Vec<usize> = text.match_indices('\n').map(|(offset, _)| offset).collect();
    let mut links = Vec::new();
    for (event, range) in Parser::new(text).into_offset_iter() {
        if let Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) = event
            && !dest_url.is_empty()
            && !dest_url.contains([':', '@'])
            && !dest_url.starts_with('#')
        {
            let line = first_line + newlines.partition_point(|newline| *newline < range.start);
            links.push(Link { place: format!("{path}:{line}"), target: dest_url.to_string() });
        }
    }
    links
}

/// Returns a warning for each link that Lectern's clients can't follow. Clients resolve a link by looking up its last
/// path component among the course's file names and slugs.
pub(super) fn warnings(links: &[Link], course: &Course) -> Vec<String> {
    let starter_files = course.assignments.iter().flat_map(|it| &it.attachments);
    let files = course.materials.iter().map(|it| &it.file).chain(starter_files);
    let mut names: BTreeSet<&str> = files.map(|file| file_name(&file.name)).collect();
    names.extend(course.materials.iter().map(|it| it.slug.as_str()));
    names.extend(course.assignments.iter().map(|it| it.slug.as_str()));
    names.extend([TASK, super::SYLLABUS]);
    let is_broken = |link: &&Link| {
        let path = link.target.split(['#', '?']).next().unwrap_or_default().trim_end_matches('/').replace("%20", " ");
        !names.contains(file_name(&path)) && !names.contains(slugify(stem(&path)).as_str())
    };
    let describe = |link: &Link| format!("{}: the link to {} leads to no material", link.place, link.target);
    links.iter().filter(is_broken).map(describe).collect()
}
