//! Splits text into words and runs of consecutive words, and detects quotations.

use std::collections::HashSet;

/// A text quotes a passage if it repeats this many consecutive words of the passage. A passage with fewer words must be
/// repeated in full.
const QUOTE_WORDS: usize = 8;
/// Passages with fewer words than this are too generic to count as quoted.
const MIN_PASSAGE_WORDS: usize = 3;

/// Text length is measured in sixths of a word, so that a character can count as half or a third of a word.
const SIXTHS_PER_WORD: usize = 6;

/// A word found in a text, with its position. In scripts without spaces, each character is a separate `Word`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Word {
    /// The word in lower case.
    pub text: String,
    /// The byte offset where the word starts.
    pub start: usize,
    /// The byte offset just past the word.
    pub end: usize,
}

impl Word {
    /// Returns the length in sixths of a word. A Chinese character counts as half a word. In other scripts without
    /// spaces, a character counts as a third of a word.
    fn sixths(&self) -> usize {
        match self.text.chars().next() {
            Some(letter @ '\u{3400}'..) if has_no_spaces(letter) => 3,
            Some(letter) if has_no_spaces(letter) => 2,
            _ => SIXTHS_PER_WORD,
        }
    }
}

/// Splits a text into words, i.e. sequences of letters and digits. All other characters are separators.
pub fn words(text: &str) -> Vec<Word> {
    let word = |start: usize, end: usize| Word { text: text[start..end].to_lowercase(), start, end };
    let mut found = Vec::new();
    let mut start = None;
    let ends = text.char_indices().chain([(text.len(), ' ')]);
    for (at, character) in ends {
        let (is_word_char, stands_alone) = (character.is_alphanumeric(), has_no_spaces(character));
        match (start, is_word_char && !stands_alone) {
            (None, true) => start = Some(at),
            (Some(first), false) => {
                found.push(word(first, at));
                start = None;
            }
            _ => {}
        }
        if is_word_char && stands_alone {
            found.push(word(at, at + character.len_utf8()));
        }
    }
    found
}

/// Counts words, rounding down. In scripts without spaces, each character counts as a fraction of a word.
pub fn word_count<'a>(words: impl IntoIterator<Item = &'a Word>) -> usize {
    words.into_iter().map(Word::sixths).sum::<usize>() / SIXTHS_PER_WORD
}

/// Returns true if the character belongs to a script that has no spaces between words: Chinese, Japanese or a
/// South-East Asian script.
pub fn has_no_spaces(letter: char) -> bool {
    matches!(letter,
        '\u{0e00}'..='\u{0eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' | '\u{3040}'..='\u{30ff}'
        | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{323af}')
}

/// Returns every run of `length` consecutive words, joined with spaces.
pub fn runs(words: &[Word], length: usize) -> impl Iterator<Item = String> {
    (0..words.len()).map_while(move |start| first_run(&words[start..], length)).map(join_words)
}

/// Returns the shortest prefix of `words` whose word count reaches `length`, or `None` if `words` is too short.
fn first_run(words: &[Word], length: usize) -> Option<&[Word]> {
    let mut missing = length * SIXTHS_PER_WORD;
    let last = words.iter().position(|word| {
        missing = missing.saturating_sub(word.sixths());
        missing == 0
    })?;
    Some(&words[..=last])
}

/// Returns every run of up to `max_words` consecutive words.
pub fn phrases(words: &[Word], max_words: usize) -> impl Iterator<Item = &[Word]> {
    (0..words.len()).flat_map(move |start| {
        let from_here = (start + 1..=words.len()).map(move |end| &words[start..end]);
        from_here.take_while(move |phrase| word_count(*phrase) <= max_words)
    })
}

/// Joins words with single spaces.
pub fn join_words(words: &[Word]) -> String {
    words.iter().map(|word| word.text.as_str()).collect::<Vec<_>>().join(" ")
}

/// An index of a text, for checking whether the text quotes a given passage.
#[derive(Debug)]
pub struct Quotes {
    /// The text's word runs, with one set for each length from [`MIN_PASSAGE_WORDS`] to [`QUOTE_WORDS`].
    runs: Vec<HashSet<String>>,
}

impl Quotes {
    /// Indexes the given text.
    pub fn new(text: &str) -> Self {
        let words = words(text);
        Self { runs: (MIN_PASSAGE_WORDS..=QUOTE_WORDS).map(|length| runs(&words, length).collect()).collect() }
    }

    /// Returns true if the text contains eight consecutive words of `passage`. A passage of fewer than eight words must
    /// appear in full. Always returns false for passages of fewer than three words.
    pub fn contains(&self, passage: &str) -> bool {
        let words = words(passage);
        let length = word_count(&words).min(QUOTE_WORDS);
        let known = length.checked_sub(MIN_PASSAGE_WORDS).and_then(|at| self.runs.get(at));
        known.is_some_and(|known| runs(&words, length).any(|run| known.contains(&run)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn splits_words_at_punctuation() {
        let found = words("The *loop*, été!");
        let texts: Vec<_> = found.iter().map(|word| word.text.as_str()).collect();
        assert_eq!(texts, ["the", "loop", "été"]);
        assert_eq!(&"The *loop*, été!"[found[1].start..found[1].end], "loop");
        assert!(words("…!?").is_empty());
    }

    #[test]
    fn quote_detection_ignores_case_and_punctuation() {
        let asked = Quotes::new("hi! my quiz says: WHAT IS the capital of France?? and I do not know");
        assert!(asked.contains("What is the capital of **France**?"));
        assert!(!asked.contains("What is the capital of Spain?"));
        assert!(!asked.contains("France"), "a single word doesn't count as a quotation");
        assert!(!asked.contains(""));
    }

    #[test]
    fn detects_quotes_in_unspaced_scripts() {
        for (question, asked) in [
            ("下列哪种数据结构遵循后进先出的原则？", "老师好，请问下列哪种数据结构遵循后进先出的原则呢"),
            ("次のコードを実行すると何が表示されますか。", "クイズの次のコードを実行すると何が表示されますか？"),
            ("ลูปนี้ทำงานกี่ครั้ง", "สวัสดีครับลูปนี้ทำงานกี่ครั้งครับ"),
        ] {
            assert!(Quotes::new(asked).contains(question), "{question}");
        }
    }

    #[test]
    fn ignores_common_phrases_in_unspaced_scripts() {
        for (question, asked) in [
            ("下列哪种说法是正确的：循环总会结束，还是可能不结束？", "下列哪种说法是正确的：栈更快，还是队列更快？"),
            ("次のコードを実行すると何が表示されますか。", "次のコードを実行するとエラーになります"),
            ("循环", "我不明白循环"),
        ] {
            assert!(!Quotes::new(asked).contains(question), "{question}");
        }
    }

    #[test]
    fn splits_mixed_latin_and_chinese_text() {
        let found = words("while循环执行42次。");
        let texts: Vec<_> = found.iter().map(|word| word.text.as_str()).collect();
        assert_eq!(texts, ["while", "循", "环", "执", "行", "42", "次"]);
        assert_eq!(word_count(&found), 4);
        assert_eq!(runs(&found, 2).next().as_deref(), Some("while 循 环"));
    }

    #[test]
    fn eight_matching_words_are_treated_as_a_quote() {
        let task = "Write a program that reads a list of numbers and prints the largest. Explain how it works.";
        assert!(Quotes::new("How do I write a program that reads a list of numbers").contains(task));
        assert!(!Quotes::new("How do I write a program that reads a file").contains(task));
    }
}
