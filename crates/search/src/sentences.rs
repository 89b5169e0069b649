//! Splits text into sentences.

/// Splits a text into sentences, dropping only the whitespace between them. A blank line also ends a sentence, because
/// headings and code have no full stop.
pub fn sentences(text: &str) -> Vec<&str> {
    let mut found = Vec::new();
    let mut start = 0;
    for (at, c) in text.char_indices() {
        let end = at + c.len_utf8();
        if ends_sentence(text, at, c) {
            found.push(text[start..end].trim());
            start = end;
        }
    }
    found.push(text[start..].trim());
    found.retain(|sentence| !sentence.is_empty());
    found
}

/// Returns true if a paragraph is code: it starts with a fence or a prompt, or has `=` or `(` but no sentence.
pub fn is_code(paragraph: &str) -> bool {
    let ends_word = |c: char| c.is_alphanumeric() || ")`*".contains(c);
    let ends_sentence = |word: &str| word.strip_suffix('.').is_some_and(|word| word.ends_with(ends_word));
    let is_prose = paragraph.ends_with([':', '?', '!']) || paragraph.split_whitespace().any(ends_sentence);
    paragraph.starts_with(">>>") || paragraph.starts_with("```") || (!is_prose && paragraph.contains(['=', '(']))
}

/// Returns true if the character `c`, at byte offset `at`, ends a sentence.
fn ends_sentence(text: &str, at: usize, c: char) -> bool {
    let after = &text[at + c.len_utf8()..];
    match c {
        '\n' => after.starts_with('\n') || at == 0 || text[..at].ends_with('\n'),
        '.' => after.starts_with(char::is_whitespace) && !is_abbreviation(&text[..at]),
        '!' | '?' => after.starts_with(char::is_whitespace),
        '。' | '！' | '？' => true,
        _ => false,
    }
}

/// Returns true if `before` ends with an abbreviation (`e.g`, `Ex`), a single capital letter, or a list number. A full
/// stop after any of these doesn't end a sentence.
fn is_abbreviation(before: &str) -> bool {
    const ABBREVIATIONS: &[&str] =
        &["cf", "dr", "e.g", "eq", "etc", "ex", "fig", "i.e", "mr", "mrs", "ms", "no", "prof", "vs"];
    let word = before.rsplit(|c: char| c.is_whitespace() || c == '(').next().unwrap_or_default();
    let is_list_number = word.chars().all(|c| c.is_ascii_digit()) && before.len() == word.len();
    let lower = word.to_lowercase();
    is_list_number
        || ABBREVIATIONS.contains(&lower.as_str())
        || (word.len() == 1 && word.starts_with(char::is_uppercase))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn abbreviations_and_decimals_do_not_end_sentences() {
        let text = "A loop, e.g. a while loop, repeats. It costs 3.5 units! Ex. 4 shows it\n\nNext heading\n\nDone";
        assert_eq!(
            sentences(text),
            ["A loop, e.g. a while loop, repeats.", "It costs 3.5 units!", "Ex. 4 shows it", "Next heading", "Done"]
        );
    }

    proptest::proptest! {
        #[test]
        fn splitting_drops_only_whitespace(text in "[a-z .!?\\n]{0,200}") {
            let kept: String = sentences(&text).concat().split_whitespace().collect();
            let all: String = text.split_whitespace().collect();
            proptest::prop_assert_eq!(kept, all);
        }
    }
}
