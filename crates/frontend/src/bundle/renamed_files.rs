//! Recognises a file that was submitted under another name than the tests use, such as `hw2 (1).py`.
//!
//! The student app warns by these rules, and runners explain a result by them.

use crate::bundle::project::names::stem;
use crate::bundle::test_files::{extension, file_name};

/// What editors and converters put in the place of a source file's extension.
const OTHER_EXTENSIONS: [&str; 5] = ["", "txt", "rtf", "ipynb", "py"];

/// Returns the first of the `submitted` paths that looks like the file `expected` under another name.
pub fn find<'a>(expected: &str, submitted: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    submitted.into_iter().find(|path| is_renamed(file_name(expected), file_name(path)))
}

fn is_renamed(expected: &str, name: &str) -> bool {
    if name == expected || name.starts_with('.') {
        return false;
    }

    let expected = expected.to_lowercase();
    let name = name.to_lowercase();
    if extension(&name) != extension(&expected) {
        let is_same_file = [stem(&expected), expected.as_str()].contains(&stem(&name));
        return is_same_file && OTHER_EXTENSIONS.contains(&extension(&name));
    }

    let wanted = words(stem(&expected));
    let found = words(stem(&name));
    if wanted.is_empty() || (is_test(&found) && !is_test(&wanted)) {
        return false;
    }
    found.concat() == wanted.concat() || found.windows(wanted.len()).any(|part| part == wanted)
}

/// Splits a name into its runs of letters and its runs of digits.
fn words(name: &str) -> Vec<String> {
    let letters: Vec<char> = name.chars().collect();
    let kind = |letter: &char| (letter.is_alphanumeric(), letter.is_numeric());
    let runs = letters.chunk_by(|one, next| kind(one) == kind(next));
    runs.filter(|run| run[0].is_alphanumeric()).map(|run| run.iter().collect()).collect()
}

fn is_test(words: &[String]) -> bool {
    words.iter().any(|word| word == "spec" || word.starts_with("test") || word.ends_with("test"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_what_browsers_and_people_do_to_a_name() {
        for name in
            ["hw2 (1).py", "hw2(3).py", "HW2.PY", "hw_2.py", "sam-hw2.py", "Copy of hw2.py", "hw2.py.txt", "hw2"]
        {
            assert_eq!(find("src/hw2.py", ["notes.md", name]), Some(name), "{name}");
        }
        assert_eq!(find("cash_box.py", ["work/CashBox.py"]), Some("work/CashBox.py"));
    }

    #[test]
    fn other_files_are_no_renamed_copies() {
        for (expected, name) in [
            ("hw2.py", "old/hw2.py"),
            ("hw2.py", "hw21.py"),
            ("hw2.py", "test_hw2.py"),
            ("hw2.py", "hw2.pyc"),
            ("hw2.py", "._hw2.py"),
            ("main.py", "domain.py"),
            ("list.c", "list.h"),
            ("_.py", "a.py"),
        ] {
            assert_eq!(find(expected, [name]), None, "{name}");
        }
    }
}
