//! Reads the settings of pages and sites in the forms that their authors write.
//!
//! This is more lenient than `pages.rs`, which decides what is cut off a page. A block after an empty line is no front
//! matter, but its author still meant to hide the page.

use lectern_documents::markdown::Format;
use serde_json::Value;

use crate::folder::{document, extension};
use crate::parts::Fields;
use crate::{Problem, Result};

/// The settings about visibility that span lines, and so can't be recovered from a block with a syntax error.
const NESTED: [&str; 7] = ["build", "_build", "cascade", "defaults", "drafts", "exclude", "render"];

/// Returns a document's front matter, or all settings of a configuration file. The top-level names are in lower case.
pub(super) fn read(path: &str, bytes: &[u8]) -> Result<Value> {
    let mut text = crate::questions::read_text(bytes);
    if Format::of(path) == Some(Format::Notebook) {
        text = first_cell(&text);
    }
    let text = text.replace("\r\n", "\n").replace('\r', "\n").replace('\u{a0}', " ");

    let fields = if matches!(&*extension(path), "yml" | "yaml" | "toml" | "json") {
        parse(path, &text)?
    } else {
        front_matter(path, &text)?
    };
    Ok(Value::Object(fields.into_iter().map(|(name, value)| (name.to_lowercase(), value)).collect()))
}

/// Quarto keeps a notebook's front matter in its first cell.
fn first_cell(notebook: &str) -> String {
    let notebook: Value = serde_json::from_str(notebook).unwrap_or_default();
    texts(&notebook["cells"][0]["source"]).collect()
}

/// Returns the items of a list, or a single value as the only item.
pub(super) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}

pub(super) fn texts(value: &Value) -> impl Iterator<Item = &str> {
    items(value).iter().filter_map(Value::as_str)
}

fn front_matter(path: &str, text: &str) -> Result<Fields> {
    let mut text = text.trim_start();
    while let Some((_, rest)) = text.strip_prefix("<!--").and_then(|comment| comment.split_once("-->")) {
        text = rest.trim_start();
    }
    if text.starts_with('{') {
        let first = serde_json::Deserializer::from_str(text).into_iter::<Fields>().next();
        return Ok(first.and_then(std::result::Result::ok).unwrap_or_default());
    }

    let mut lines = text.lines().map(str::trim_end);
    let Some(fence @ ("---" | "+++")) = lines.next() else { return Ok(Fields::new()) };
    let lines: Vec<&str> = lines.collect();
    let closed = lines.iter().position(|line| *line == fence || *line == "..." || line.trim_start() == "+++");
    let end = closed.or_else(|| lines.iter().position(|line| line.is_empty())).unwrap_or(lines.len());
    parse(path, &lines[..end].join("\n"))
}

/// Parses TOML, YAML or JSON. After a syntax error, reads each line alone, so that a mistake in another setting
/// neither publishes the page nor stops the course.
fn parse(path: &str, block: &str) -> Result<Fields> {
    if let Ok((fields, _)) = document::parse(block, 1) {
        return Ok(fields);
    }
    if let Some(Value::Object(fields)) = yaml(block)
        && !fields.keys().any(|name| name.contains('='))
    {
        return Ok(fields);
    }

    let mut fields = Fields::new();
    for (name, value) in block.lines().filter_map(|line| line.split_once([':', '='])) {
        let name = name.trim().trim_matches(['"', '\'']);
        if NESTED.contains(&name) {
            let message =
                format!("a syntax error makes `{name}` unreadable, and it may hide pages; correct the settings");
            return Err(Problem::new(path, message));
        }
        let value = value.split(" #").next().unwrap_or_default().trim().trim_matches(['"', '\'']);
        fields.insert(name.into(), value.into());
    }
    Ok(fields)
}

fn yaml(text: &str) -> Option<Value> {
    // Jekyll accepts a repeated key.
    let options = serde_saphyr::options! { duplicate_keys: serde_saphyr::DuplicateKeyPolicy::LastWins };
    serde_saphyr::from_str_with_options(text, options).ok()
}
