//! Matches the names of tests against the patterns in rubric criteria, hints and visibility rules.

/// Returns true if `pattern` matches a test's name or one of its labels, which are its number and its tags.
///
/// A unit test has its file as a tag. Only a pattern with an extension matches that, or else `test_add*` would select
/// every test in `test_address.py`.
pub fn selects<'a>(pattern: &str, name: &str, labels: impl IntoIterator<Item = &'a str>) -> bool {
    let is_meant = |label: &&str| !label.is_empty() && (pattern.contains('.') || !label.contains('.'));
    matches(pattern, name) || labels.into_iter().filter(is_meant).any(|label| matches_wildcards(pattern, label, '*'))
}

/// Returns true if `pattern` matches a test's name. The pattern may leave out the class and the parameters, so
/// `test_*` and `test_area` both match `Shapes::test_area[2]`.
pub fn matches(pattern: &str, name: &str) -> bool {
    let function = name.split_once('[').map_or(name, |(function, _)| function);
    let start = function.rfind("::").map_or(0, |at| at + "::".len());

    let spellings = [name, function, &name[start..], &function[start..]];
    spellings.into_iter().any(|text| !text.is_empty() && matches_wildcards(pattern, text, '*'))
}

/// Returns true if `pattern` matches all of `text`. Each `wildcard` in the pattern matches any text.
pub fn matches_wildcards(pattern: &str, text: &str, wildcard: char) -> bool {
    let mut pieces = pattern.split(wildcard);
    let Some(mut rest) = text.strip_prefix(pieces.next().unwrap_or_default()) else { return false };
    let Some(last) = pieces.next_back() else { return rest.is_empty() };

    for piece in pieces {
        let Some((_, after)) = rest.split_once(piece) else { return false };
        rest = after;
    }
    rest.ends_with(last)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_needs_its_extension() {
        assert!(selects("test_add*.py", "test_zip", ["test_address.py"]));
        assert!(!selects("test_add*", "test_zip", ["test_address.py"]));
    }

    #[test]
    fn class_and_parameters_are_optional() {
        let name = "Shapes::test_area[a::b]";
        for pattern in ["*", "test_*", "test_area", "Shapes::*", "*_area", "Shapes::test_area", name] {
            assert!(matches(pattern, name), "{pattern}");
        }
        for pattern in ["", "test", "area*", "b]", "test_area*area"] {
            assert!(!matches(pattern, name), "{pattern}");
        }
    }
}
