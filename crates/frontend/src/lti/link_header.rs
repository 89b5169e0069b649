//! Finds the next page in a `Link` header (RFC 8288, section 3).

/// Returns the target of the first link with the relation `next`, as it is written.
pub fn next_page(header: &str) -> Option<&str> {
    let mut rest = header;
    loop {
        let (_, link) = rest.split_once('<')?;
        let (target, after_target) = link.split_once('>')?;
        let (parameters, other_links) = split_outside_quotes(after_target, ',');
        if is_next(parameters) {
            return Some(target);
        }
        rest = other_links;
    }
}

/// Only the first `rel` counts, and it may list several relations.
fn is_next(mut parameters: &str) -> bool {
    while !parameters.is_empty() {
        let (parameter, rest) = split_outside_quotes(parameters, ';');
        if let Some((name, value)) = parameter.split_once('=')
            && name.trim().eq_ignore_ascii_case("rel")
        {
            let mut relations = value.trim().trim_matches('"').split_whitespace();
            return relations.any(|relation| relation.eq_ignore_ascii_case("next"));
        }
        parameters = rest;
    }
    false
}

/// Returns the text before and after the first `separator` that is in no quoted string.
fn split_outside_quotes(text: &str, separator: char) -> (&str, &str) {
    let mut is_quoted = false;
    let mut characters = text.char_indices();
    while let Some((at, character)) = characters.next() {
        match character {
            '\\' if is_quoted => _ = characters.next(),
            '"' => is_quoted = !is_quoted,
            _ if character == separator && !is_quoted => return (&text[..at], &text[at + separator.len_utf8()..]),
            _ => {}
        }
    }
    (text, "")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn finds_next_among_other_links() {
        for (header, expected) in [
            (r#"<https://m.example/p?limit=3&from=3>; rel="next""#, Some("https://m.example/p?limit=3&from=3")),
            ("<a>; rel=prev, <b,c>;REL = Next", Some("b,c")),
            (r#"<a>; rel="last next""#, Some("a")),
            (r#"<a>; rel="differences""#, None),
            ("<a>; rel=prev; rel=next", None),
            ("<a; rel=next", None),
        ] {
            assert_eq!(next_page(header), expected, "{header}");
        }
    }

    proptest! {
        #[test]
        fn quoted_text_is_never_a_link(title in r#"(<x>|; rel=next|[,;"\\ é])*"#, target in "[^>]*") {
            let title = title.replace('\\', r"\\").replace('"', r#"\""#);
            let previous = format!(r#"<a>; title="{title}"; rel="prev""#);
            prop_assert_eq!(next_page(&previous), None);

            let both = format!(r#"{previous}, <{target}>; title="{title}"; rel="next""#);
            prop_assert_eq!(next_page(&both), Some(&*target));
        }
    }
}
