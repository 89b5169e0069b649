//! Resolves the links in a course's documents.

use lectern_documents::markdown::MaterialIndex;
use lectern_frontend::features::courses::material::path_of;
use lectern_proto::v1;
use percent_encoding::percent_decode_str;

use crate::render_context::is_web_address;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Target<'a> {
    /// A web page or a mail address.
    Web,
    /// A heading in the document that contains the link.
    Heading(String),
    /// A course material, and the part of the link after `#`, which may be empty.
    Material(&'a v1::Material, String),
    /// A file that is attached to the document that contains the link.
    Attachment(&'a v1::FileRef),
    /// The assignment with this slug.
    Assignment(String),
    Syllabus,
    /// The target doesn't exist, or the user isn't allowed to see it.
    Missing,
}

/// Resolves the address of a link. `page` is the path of the material that has the link, or empty for another text.
pub(super) fn resolve<'a>(
    page: &str,
    address: &str,
    materials: &'a [v1::Material],
    attachments: &'a [v1::FileRef],
) -> Target<'a> {
    if is_web_address(address) {
        return Target::Web;
    }
    let decode = |text: &str| percent_decode_str(text).decode_utf8_lossy().into_owned();
    let (path, fragment) = address.split_once('#').unwrap_or((address, ""));
    if path.is_empty() {
        return Target::Heading(decode(fragment));
    }
    let path = decode(path.split('?').next().unwrap_or_default());
    if path.contains(':') {
        return Target::Missing;
    }
    let mut segments = path.rsplit('/');
    let (name, folder) = (segments.next().unwrap_or_default(), segments.next().unwrap_or_default());
    if ["", "task.md"].contains(&name) && !["", ".", ".."].contains(&folder) {
        let is_assignment = !name.is_empty() || segments.next() == Some("assignments");
        if is_assignment {
            return Target::Assignment(folder.into());
        }
    }
    // The syllabus is at the root of a course folder, so other documents link to it through `..`.
    if name == "syllabus.md" && folder == ".." {
        return Target::Syllabus;
    }
    let has_name = |file: &v1::FileRef| file.name.rsplit('/').next() == Some(name);
    if let Some(file) = attachments.iter().find(|file| has_name(file)) {
        return Target::Attachment(file);
    }
    let index = MaterialIndex::new(materials.iter().map(|material| (&*material.slug, path_of(material))));
    match index.find(page, &path) {
        Some(at) => Target::Material(&materials[at], decode(fragment)),
        None if name == "syllabus.md" && !materials.is_empty() => Target::Syllabus,
        None => Target::Missing,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn relative_links_resolve_to_course_content() {
        let material = |slug: &str, name: &str| v1::Material {
            slug: slug.into(),
            file: Some(v1::FileRef { name: name.into(), ..Default::default() }),
            ..Default::default()
        };
        let all = [material("week1", "index.md"), material("week2", "index.md"), material("fig", "my fig.png")];
        let found = |address: &str| resolve("", address, &all, &[]);
        assert_eq!(found("img/my%20fig.png"), Target::Material(&all[2], String::new()));
        assert_eq!(found("../week2/index.md#loops"), Target::Material(&all[1], "loops".into()));
        assert_eq!(found("week2.html"), Target::Material(&all[1], String::new()));
        assert_eq!(found("../assignments/hw1/task.md"), Target::Assignment("hw1".into()));
        assert_eq!(found("../../syllabus.md"), Target::Syllabus);
        assert_eq!(found("#top"), Target::Heading("top".into()));
        assert_eq!(found("https://example.org/week1"), Target::Web);
        assert_eq!(found("file:///week1"), Target::Missing);
        assert_eq!(found("week3.md"), Target::Missing);
    }
}
