//! Finds the pictures that a text shows or links to.

use std::collections::BTreeSet;

use pulldown_cmark::{Event, Tag};
use serde_json::Value;

use crate::markdown::{Format, comments, extension, local_path, path_key};

/// Nodes use this list when they mark notifications as read, so changing it changes the format.
const EXTENSIONS: [&str; 11] = ["png", "jpg", "jpeg", "gif", "svg", "webp", "avif", "bmp", "tif", "tiff", "heic"];

/// Returns true if a file's name is that of a picture.
pub fn is_picture(file_name: &str) -> bool {
    EXTENSIONS.contains(&&*extension(file_name))
}

/// Returns a picture's file name, in the form for comparing.
pub fn picture_key(path: &str) -> String {
    path_key(path.rsplit(['/', '\\']).next().unwrap_or(path))
}

/// The local pictures that a text uses, each by the [`path_key`] of its relative path.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pictures {
    /// The pictures that a reader sees, or can open through a link.
    pub shown: BTreeSet<String>,
    /// The pictures inside comments.
    pub commented: BTreeSet<String>,
}

impl Pictures {
    /// Finds the pictures of a text.
    pub fn of(text: &str, format: Format) -> Self {
        let mut pictures = Self::default();
        match format {
            Format::Page | Format::Literate => pictures.add_markdown(text),
            Format::Html => pictures.add_markdown(&unindent(text)),
            Format::Notebook => markdown_cells(text).iter().for_each(|cell| pictures.add_markdown(cell)),
        }
        pictures
    }

    fn add_markdown(&mut self, markdown: &str) {
        // Most questions and tasks have no link at all, and need no parsing.
        if !["](", "]:", "<"].iter().any(|sign| markdown.contains(sign)) {
            return;
        }
        let (visible, comments) = comments::split(markdown);
        self.shown.extend(keys(&visible));
        self.commented.extend(comments.iter().flat_map(|comment| keys(&unindent(comment))));
    }
}

/// Removes indentation, which Markdown would take for code.
fn unindent(text: &str) -> String {
    text.lines().map(str::trim_start).collect::<Vec<_>>().join("\n")
}

/// Returns the text of each Markdown cell of a notebook.
pub fn markdown_cells(notebook: &str) -> Vec<String> {
    let notebook: Value = serde_json::from_str(notebook).unwrap_or_default();
    let cells = notebook["cells"].as_array().into_iter().flatten();
    let source = |cell: &Value| match &cell["source"] {
        Value::Array(lines) => lines.iter().filter_map(Value::as_str).collect(),
        text => text.as_str().unwrap_or_default().to_owned(),
    };
    cells.filter(|cell| cell["cell_type"] == "markdown").map(source).collect()
}

fn keys(markdown: &str) -> Vec<String> {
    let mut keys = Vec::new();
    let mut html = String::new();
    for event in crate::markdown::parser(markdown) {
        match event {
            Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. }) => keys.extend(key(&dest_url)),
            Event::Html(tags) | Event::InlineHtml(tags) => html.push_str(&tags),
            _ => {}
        }
    }
    keys.extend(html_addresses(&html).into_iter().filter_map(key));
    keys
}

/// Returns the values of all `src` and `href` attributes, with or without quotes.
pub fn html_addresses(mut html: &str) -> Vec<&str> {
    let mut found = Vec::new();
    while let Some((before, after)) = html.split_once('=') {
        html = after.trim_start();
        let name = before.split_whitespace().next_back().unwrap_or_default();
        if name.eq_ignore_ascii_case("src") || name.eq_ignore_ascii_case("href") {
            let parts = match html.chars().next() {
                Some(quote @ ('"' | '\'')) => html[1..].split_once(quote),
                _ => html.split_once(|c: char| c.is_whitespace() || c == '>'),
            };
            let Some((value, rest)) = parts else { break };
            found.push(value.trim_end_matches('/'));
            html = rest;
        }
    }
    found
}

/// Returns the key of the picture at `address`, or `None` if that is no picture or is on the web.
fn key(address: &str) -> Option<String> {
    local_path(address).filter(|path| is_picture(path)).map(|path| path_key(&path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_each_way_to_show_a_picture() {
        for (text, format) in [
            ("![](img/Tree.PNG?raw=1 'A tree')", Format::Page),
            ("[the tree][1]\n\n[1]: ../tr%65e.png", Format::Page),
            ("See <img width=3 src=img/tree.png/>.", Format::Page),
            ("<p>\n<IMG\n SRC = 'my img/tree.png'>", Format::Literate),
            ("<body>\n\n      <a href=\"tree.png\">a</a>", Format::Html),
            (r#"{"cells": [{"cell_type": "markdown", "source": ["a\n", "![](tree.png)"]}]}"#, Format::Notebook),
        ] {
            let names: Vec<String> = Pictures::of(text, format).shown.iter().map(|path| picture_key(path)).collect();
            assert_eq!(names, ["tree.png"], "{text}");
        }
    }

    #[test]
    fn ignores_mentions_and_web_pictures() {
        let text = "Save a.png. `![](b.png)` ![](https://example.org/c.png) [slides](d.pdf)";
        assert_eq!(Pictures::of(text, Format::Page), Pictures::default());
    }

    #[test]
    fn separates_commented_pictures() {
        let pictures = Pictures::of("![](a.png)\n<!--\n\n    <img src=b.png>\n-->", Format::Page);
        assert_eq!(pictures, Pictures { shown: ["a.png".into()].into(), commented: ["b.png".into()].into() });
    }
}
