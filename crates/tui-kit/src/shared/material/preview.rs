//! The preview of a material or a directory. It doesn't mark a material as opened.

use lectern_frontend::features::courses::material::{MaterialPages, is_source, path_of};
use lectern_frontend::features::courses::material_rows::Entry;
use lectern_proto::v1;
use ratatui::text::Line;

use super::list;
use crate::previews::PreviewCx;
use crate::shared::SharedScreens;
use crate::text;
use crate::widgets::preview::Preview;
use crate::widgets::reading::flow;

/// Builds the preview of a row in a course's materials: a material's first page, or a directory's files.
pub fn preview<P: SharedScreens>(course: &str, entry: &Entry, pane: &PreviewCx<'_, P>) -> Preview {
    if let Some(material) = entry.material() {
        return Preview { title: material.title.clone(), lines: first_page(course, material, pane) };
    }

    // One line more than fits, so that the border shows its arrow.
    let files = entry.files().iter().take(pane.ctx.overflow.lines_needed(pane.height));
    Preview { title: entry.title(), lines: files.map(|it| Line::raw(path_of(it).to_owned())).collect() }
}

fn first_page<P: SharedScreens>(course: &str, material: &v1::Material, pane: &PreviewCx<'_, P>) -> Vec<Line<'static>> {
    let no_text = || {
        let file = material.file.as_ref().map(|file| format!("{}, {}. ", file.name, text::size(file.size)));
        pane.note(&format!("{}No text to preview.", file.unwrap_or_default()))
    };
    if !has_text(material) {
        return no_text();
    }

    let query = MaterialPages { course: course.into(), material: material.slug.clone(), first_page: 1, page_count: 1 };
    let answer = match pane.load(query) {
        Ok(answer) => answer,
        Err(placeholder) => return placeholder,
    };
    let content = answer.pages.first().map_or("", |first| &first.text);
    let mut lines = match material.kind() {
        _ if content.trim().is_empty() => no_text(),
        v1::MaterialKind::Markdown => pane.markdown(without_title(content, &material.title)),
        _ if list::is_notebook(material) => pane.markdown(&lectern_documents::extract::notebook_markdown(content)),
        v1::MaterialKind::Pdf => pane.text(&flow::paragraphs(pane.excerpt(content))),
        _ => pane.text(content),
    };
    if answer.total_pages > 1 {
        lines.extend(pane.note(&format!("{} Open it to read on.", pane.ctx.glyphs.ellipsis)));
    }
    lines
}

/// Removes a first heading that only repeats the title in the border.
fn without_title<'t>(markdown: &'t str, title: &str) -> &'t str {
    match markdown.split_once('\n') {
        Some((first, rest)) if first.trim_end().strip_prefix("# ") == Some(title) => rest,
        _ => markdown,
    }
}

fn has_text(material: &v1::Material) -> bool {
    use v1::MaterialKind::{Markdown, Pdf, Text};
    matches!(material.kind(), Markdown | Pdf | Text)
        || list::is_word_document(material)
        || list::is_notebook(material)
        || is_source(material)
}
