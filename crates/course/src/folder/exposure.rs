//! Warns about comments and pictures that the server can't hide or release as their author expects.

use std::collections::BTreeMap;

use lectern_documents::markdown::{Format, MAX_DOCUMENT_BYTES, is_picture, path_key, without_comments};

use super::STARTER;
use crate::course::Course;

/// The most files that one warning names.
const MAX_NAMES: usize = 10;

/// Returns true if students get the file at `path` with HTML comments that a preview of it wouldn't show.
pub(super) fn hands_out_comments(path: &str, bytes: &[u8], is_material: bool) -> bool {
    if !is_material {
        return path.split_inclusive('/').nth(2) == Some(STARTER) && starter_has_comments(path, bytes);
    }

    let text = || lectern_base::encoding::decode(bytes).text;
    match Format::of(path) {
        None => false,
        Some(Format::Page) if bytes.len() as u64 <= MAX_DOCUMENT_BYTES => false,
        Some(Format::Html) => text().contains("<!--"),
        Some(_) => has_comments(&text()),
    }
}

/// Returns true if a starter file is a document with HTML comments. Those of a web page are written for students.
pub(super) fn starter_has_comments(name: &str, bytes: &[u8]) -> bool {
    Format::of(name).is_some_and(|format| format != Format::Html)
        && has_comments(&lectern_base::encoding::decode(bytes).text)
}

fn has_comments(text: &str) -> bool {
    without_comments(text).len() < text.len()
}

/// Lists the first names, and counts the rest.
pub(super) fn name_some(names: &[String]) -> String {
    let (first, rest) = names.split_at(names.len().min(MAX_NAMES));
    let more = if rest.is_empty() { String::new() } else { format!(" and {} more", rest.len()) };
    first.join(", ") + &more
}

/// Names the texts whose comments students can read. `commented` lists the files that [`hands_out_comments`] found.
pub(super) fn comments_note(course: &Course, mut commented: Vec<String>) -> Option<String> {
    let questions = course.items.iter().filter(|item| item.content().is_ok_and(|it| has_comments(&it.prompt)));
    commented.extend(questions.map(|item| format!("question {}", item.key)));
    (!commented.is_empty()).then(|| format!("students can read the <!-- comments --> in {}", name_some(&commented)))
}

/// Warns about the pictures that the server can't tell apart.
pub(super) fn picture_warnings(course: &Course) -> Vec<String> {
    let mut warnings = Vec::new();
    let mut pictures: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for material in course.materials.iter().filter(|it| is_picture(&it.file.name)) {
        pictures.entry(path_key(&material.file.name)).or_default().push(&material.slug);
    }
    for (name, keys) in pictures.iter().filter(|(_, keys)| keys.len() > 1) {
        warnings.push(format!(
            "the pictures {} share the name {name}, so they stay hidden while any text that uses it is; rename the files",
            keys.join(", ")
        ));
    }
    warnings
}

#[cfg(test)]
mod tests {
    use crate::folder::tests::{memory, open};

    #[test]
    fn names_what_the_server_cannot_hide() {
        let course = "format = 2\nslug = 'cs1'\ntitle = 'One'\ntime_zone = 'UTC'\n\
                      [[material]]\nfile = 'materials/b/tree.png'\nkey = 'solved'\npath = 'a/tree.png'\n";
        let folder = open(&memory(&[
            ("course.toml", course),
            ("materials/a/tree.png", "a"),
            ("materials/b/tree.png", "b"),
            ("materials/page.md", "<!-- 42 -->"),
            ("materials/lab.Rmd", "<!-- 42 -->"),
            ("assignments/a/task.md", "+++\ntitle = 'A'\npoints = 1\n+++\n<!-- 42 -->"),
            ("assignments/a/starter/README.md", "<!-- 42 -->"),
            ("assignments/a/starter/index.html", "<!-- your code -->"),
            ("questions/a.toml", "[[item]]\nkey = 'why'\nkind = 'essay'\nprompt = 'Why? <!-- 42 -->'\n"),
        ]));
        let note = folder.comments_note.unwrap();
        assert!(note.ends_with("in materials/lab.Rmd, assignments/a/starter/README.md, question why"), "{note}");
        assert!(folder.warnings[0].starts_with("the pictures solved, tree share"), "{:?}", folder.warnings);
    }
}
