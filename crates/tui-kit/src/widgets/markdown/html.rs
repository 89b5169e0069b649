//! Converts hand-written HTML in Markdown to plain text by removing formatting tags.

/// The tags to remove. Anything else is kept, such as the `<T>` in `Vec<T>`. Link tags are kept too, so that their URLs
/// stay visible.
const STRIPPED_TAGS: [&str; 30] = [
    "b",
    "big",
    "blockquote",
    "br",
    "center",
    "code",
    "del",
    "details",
    "div",
    "em",
    "font",
    "h1",
    "h2",
    "h3",
    "h4",
    "hr",
    "i",
    "img",
    "ins",
    "kbd",
    "li",
    "mark",
    "ol",
    "p",
    "small",
    "span",
    "strong",
    "summary",
    "u",
    "ul",
];

/// Returns the text shown in place of an image, e.g. `[picture: a meter <https://example.org/meter.png>]`. Omits
/// `data:` URLs. Without `with_address`, the address appears only if there is no alt text.
pub fn image_placeholder(alt: &str, address: &str, with_address: bool) -> String {
    let show_address = (with_address || alt.is_empty()) && !address.is_empty() && !address.starts_with("data:");
    let alt = if alt.is_empty() { String::new() } else { format!(": {alt}") };
    let address = if show_address { format!(" <{address}>") } else { String::new() };
    format!("[picture{alt}{address}]")
}

/// Converts an HTML fragment to plain text. `in_comment` tracks an HTML comment that spans several fragments. The
/// addresses of pictures are added to `images`.
pub fn to_text(html: &str, in_comment: &mut bool, with_address: bool, images: &mut Vec<String>) -> String {
    let (mut text, mut rest) = (String::new(), html);
    while !rest.is_empty() {
        if *in_comment {
            let Some((_, after)) = rest.split_once("-->") else { return text };
            (*in_comment, rest) = (false, after);
        }
        let Some(start) = rest.find('<') else { break };
        text.push_str(&rest[..start]);
        rest = &rest[start..];
        if let Some(after) = rest.strip_prefix("<!--") {
            (*in_comment, rest) = (true, after);
            continue;
        }
        let Some(end) = rest.find('>') else { break };
        let (tag, after) = rest.split_at(end + 1);
        text.push_str(&tag_replacement(tag, with_address, images));
        rest = after;
    }
    text.push_str(rest);
    text
}

/// Returns the text that replaces a tag.
fn tag_replacement(tag: &str, with_address: bool, images: &mut Vec<String>) -> String {
    let inner = tag.trim_start_matches('<').trim_end_matches('>');
    let name = inner.strip_prefix('/').unwrap_or(inner);
    let name = name.split(|c: char| !c.is_ascii_alphanumeric()).next().unwrap_or_default().to_ascii_lowercase();
    match &*name {
        "br" => "\n".into(),
        "img" => {
            images.push(attribute(tag, "src"));
            image_placeholder(&attribute(tag, "alt"), &attribute(tag, "src"), with_address)
        }
        "li" if !inner.starts_with('/') => "- ".into(),
        name if STRIPPED_TAGS.contains(&name) => String::new(),
        _ => tag.to_owned(),
    }
}

/// Returns the value of an attribute, with or without quotes, or an empty string if it is missing.
pub fn attribute(tag: &str, name: &str) -> String {
    let mut rest = tag.strip_suffix("/>").or_else(|| tag.strip_suffix('>')).unwrap_or(tag);
    while let Some((before, after)) = rest.split_once('=') {
        let after = after.trim_start();
        let parts = match after.chars().next() {
            Some(quote @ ('"' | '\'')) => after[1..].split_once(quote).or(Some((&after[1..], ""))),
            _ => after.split_once(char::is_whitespace),
        };
        let (value, next) = parts.unwrap_or((after, ""));
        if before.split_whitespace().next_back().is_some_and(|found| found.eq_ignore_ascii_case(name)) {
            return value.into();
        }
        rest = next;
    }
    String::new()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strips_only_formatting_tags() {
        let read = |html: &str| to_text(html, &mut false, true, &mut Vec::new());
        assert_eq!(read("<details><summary>If I am ill?</summary>"), "If I am ill?");
        assert_eq!(read("<p align=\"center\">one<br/>two</P>"), "one\ntwo");
        assert_eq!(read("Vec<T> and <a href='x'>"), "Vec<T> and <a href='x'>");
        assert_eq!(read("a <!-- not\nshown --> b <"), "a  b <");
        assert_eq!(read("<img width=3 SRC='a.png' alt=\"A cat\">"), "[picture: A cat <a.png>]");
        assert_eq!(read("<img alt='a src=b'\nsrc = img/a.png/>"), "[picture: a src=b <img/a.png>]");
        assert_eq!(read("<img src=\"data:image/png;base64,xx\">"), "[picture]");
    }

    #[test]
    fn comment_can_span_fragments() {
        let mut in_comment = false;
        let read: Vec<String> = ["a<!-- b\n", "c\n", "d --> e"]
            .iter()
            .map(|piece| to_text(piece, &mut in_comment, true, &mut Vec::new()))
            .collect();
        assert_eq!(read, ["a", "", " e"]);
    }
}
