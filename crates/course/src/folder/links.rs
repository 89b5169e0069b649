//! Finds broken relative links in a course's Markdown files.

use std::collections::BTreeSet;

use lectern_documents::markdown::{MaterialIndex, html_addresses, linked_path, local_path, without_comments};
use pulldown_cmark::{Event, Parser, Tag};

use super::{SYLLABUS, TASK, file_name};
use crate::course::Course;

/// A relative link in a Markdown file.
pub(super) struct Link {
    /// The file and line of the link.
    pub place: String,
    /// The path of the material that has the link. Empty for other texts.
    pub page: String,
    pub target: String,
}

/// Returns the relative links and pictures of a text that starts at line `first_line` of the file at `path`.
pub(super) fn find(path: &str, first_line: usize, text: &str) -> Vec<Link> {
    let newlines: Vec<usize> = text.match_indices('\n').map(|(offset, _)| offset).collect();
    let mut links = Vec::new();
    for (event, range) in Parser::new(text).into_offset_iter() {
        let line = first_line + newlines.partition_point(|newline| *newline < range.start);
        let targets: Vec<String> = match event {
            Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => {
                Vec::from_iter(local_path(&dest_url))
            }
            Event::Start(Tag::HtmlBlock) | Event::InlineHtml(_) => {
                html_addresses(&without_comments(&text[range])).into_iter().filter_map(local_path).collect()
            }
            _ => continue,
        };
        let to_link = |target| Link { place: format!("{path}:{line}"), page: String::new(), target };
        links.extend(targets.into_iter().filter(|target| !target.contains('@')).map(to_link));
    }
    links
}

/// Returns a warning for each link that Lectern's reader can't follow. All materials together name a missing file
/// once, and so does each other text. `left_out` has the path keys of the files that may be missing on
/// purpose. The materials' links to them share one warning, which comes first, so that it buries no other.
pub(super) fn warnings(links: &[Link], course: &Course, left_out: &BTreeSet<String>) -> Vec<String> {
    let index = MaterialIndex::new(course.materials.iter().map(|it| (&*it.slug, &*it.file.name)));
    let starter_files = course.assignments.iter().flat_map(|it| &it.attachments);
    let starter_names: BTreeSet<&str> = starter_files.map(|file| file_name(&file.name)).collect();
    let mut named = BTreeSet::new();
    let is_broken = |link: &&Link| {
        let name = file_name(link.target.trim_end_matches('/'));
        let is_found = [TASK, SYLLABUS].contains(&name)
            || (link.page.is_empty() && starter_names.contains(name))
            || course.assignments.iter().any(|it| it.slug == name)
            || index.find(&link.page, &link.target).is_some();
        let text = link.place.rsplit_once(':').filter(|_| link.page.is_empty()).map(|(file, _)| file.to_owned());
        !is_found && named.insert((text, linked_path(&link.page, &link.target)))
    };
    let is_left_out = |link: &&Link| !link.page.is_empty() && left_out.contains(&linked_path(&link.page, &link.target));
    let (intended, others): (Vec<&Link>, Vec<&Link>) = links.iter().filter(is_broken).partition(is_left_out);
    let describe = |link: &Link| format!("{}: the link to {} leads to no material", link.place, link.target);
    let summary = intended.first().map(|first| match intended.len() {
        1 => describe(first),
        count => format!("links lead to {count} files that `content` leaves out, first in {}", first.place),
    });
    summary.into_iter().chain(others.into_iter().map(describe)).collect()
}
