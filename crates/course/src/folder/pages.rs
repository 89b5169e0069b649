//! Splits the front matter off Markdown files.

use super::extension;

const TOML_FENCE: &str = "+++";
const YAML_FENCE: &str = "---";
/// Materials are split without being decoded, because their stored bytes must not change.
const BYTE_ORDER_MARK: &str = "\u{feff}";

/// The block of settings that a Markdown file may start with.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct FrontMatter<'a> {
    /// The TOML between the `+++` lines. It starts at line 2.
    pub toml: Option<&'a str>,
    /// The YAML between the `---` lines, as used by static site generators.
    pub yaml: Option<&'a str>,
    /// The length in bytes, including the delimiters.
    pub len: usize,
}

/// Finds the front matter of a Markdown text. Fails if the opening `+++` line has no closing `+++` line.
pub(super) fn front_matter(text: &str) -> Result<FrontMatter<'_>, &'static str> {
    let mut lines = text.split_inclusive('\n');
    let first = lines.next().unwrap_or_default();
    let fence = first.trim_start_matches(BYTE_ORDER_MARK).trim_end();
    if fence != TOML_FENCE && fence != YAML_FENCE {
        return Ok(FrontMatter::default());
    }
    let mut end = first.len();
    for line in lines {
        if line.trim_end() == fence {
            let (inner, len) = (&text[first.len()..end], end + line.len());
            return Ok(match fence {
                TOML_FENCE => FrontMatter { toml: Some(inner), yaml: None, len },
                _ if looks_like_yaml(inner) => FrontMatter { toml: None, yaml: Some(inner), len },
                _ => FrontMatter::default(),
            });
        }
        end += line.len();
    }
    if fence == TOML_FENCE { Err("the settings have no closing +++ line") } else { Ok(FrontMatter::default()) }
}

/// Returns true if the text between two `---` lines looks like YAML. It could also be prose between two horizontal
/// rules.
fn looks_like_yaml(text: &str) -> bool {
    let first = text.lines().find(|line| !line.trim().is_empty() && !line.starts_with('#'));
    let is_key = |key: &str| key.chars().all(|c| c.is_alphanumeric() || "_-".contains(c));
    first.map_or(text.trim().is_empty(), |line| line.split_once(':').is_some_and(|(key, _)| is_key(key)))
}

/// Returns a top-level value of YAML front matter, if it is on one line.
pub(super) fn yaml_value<'a>(yaml: &'a str, key: &str) -> Option<&'a str> {
    let value = yaml.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(':'))?;
    Some(value.trim().trim_matches(['"', '\''])).filter(|value| !value.is_empty() && !value.starts_with(['>', '|']))
}

/// Wraps TOML in `+++` lines, turning it into front matter.
pub(super) fn fenced(toml: &str) -> String {
    format!("{TOML_FENCE}\n{toml}{TOML_FENCE}\n")
}

/// Returns the heading that a page begins with.
pub(super) fn heading(text: &str) -> Option<&str> {
    Some(text.lines().find(|line| !line.trim().is_empty())?.strip_prefix("# ")?.trim())
}

/// Returns true if the file is a Markdown page.
pub(super) fn is_page(path: &str) -> bool {
    matches!(extension(path).as_str(), "md" | "markdown")
}

/// Returns a page's text, or nothing for another file. The text ends at the first invalid byte, because a page that
/// isn't valid UTF-8 can still have front matter.
pub(super) fn text<'a>(path: &str, bytes: &'a [u8]) -> &'a str {
    if is_page(path) { bytes.utf8_chunks().next().map_or("", |it| it.valid()) } else { "" }
}
