//! The tokenizer for both indexed text and questions.
//!
//! * A word is a run of letters and digits. Words are folded: case, accents and Unicode compatibility forms are
//!   ignored.
//! * Punctuation separates words. `print()` becomes `print`, `__init__` becomes `init`, and `x^2` becomes `x` and `2`.
//!   `c++` and `c#` stay whole, because the letter alone means nothing.
//! * A camel-case identifier also yields its parts, so `KeyError` matches `key` and `error`.
//! * Symbols such as `//`, `|>` and `'a` are words ([`symbols`]).
//! * In scripts that are written without spaces, each character is a word.
//! * Stop words are indexed, because students in a programming course ask about `for`, `if` and `not`. Common words get
//!   a lower weight in the query instead (see [`classify`]).

use tantivy::tokenizer::{Language, Stemmer, TextAnalyzer, Token, TokenStream, Tokenizer};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

use crate::symbols;

/// The maximum length of a word, in characters. Longer runs are assumed to be hashes or encoded data, and are skipped.
pub(crate) const MAX_WORD_CHARS: usize = 40;

/// Common English function words, including informal spellings. Sorted for binary search.
const STOP_WORDS: &[&str] = &[
    "a",
    "about",
    "actually",
    "aint",
    "also",
    "am",
    "an",
    "and",
    "any",
    "anyone",
    "anything",
    "are",
    "arent",
    "as",
    "at",
    "be",
    "because",
    "been",
    "btw",
    "but",
    "by",
    "can",
    "cannot",
    "cant",
    "could",
    "couldnt",
    "cuz",
    "did",
    "didn",
    "didnt",
    "do",
    "does",
    "doesn",
    "doesnt",
    "don",
    "dont",
    "ever",
    "for",
    "from",
    "get",
    "gets",
    "getting",
    "going",
    "gonna",
    "got",
    "had",
    "has",
    "hasnt",
    "have",
    "havent",
    "havnt",
    "he",
    "hello",
    "her",
    "here",
    "hes",
    "hey",
    "hi",
    "his",
    "how",
    "hows",
    "i",
    "idk",
    "if",
    "im",
    "in",
    "into",
    "is",
    "isn",
    "isnt",
    "it",
    "its",
    "ive",
    "just",
    "lets",
    "ll",
    "lol",
    "many",
    "may",
    "me",
    "much",
    "my",
    "no",
    "not",
    "now",
    "of",
    "ok",
    "okay",
    "on",
    "or",
    "our",
    "please",
    "pls",
    "plz",
    "really",
    "s",
    "she",
    "shes",
    "should",
    "shouldnt",
    "so",
    "some",
    "someone",
    "something",
    "stuff",
    "such",
    "t",
    "thank",
    "thanks",
    "that",
    "thats",
    "the",
    "their",
    "them",
    "then",
    "there",
    "theres",
    "these",
    "they",
    "theyre",
    "thing",
    "things",
    "this",
    "those",
    "thx",
    "to",
    "too",
    "two",
    "u",
    "ur",
    "us",
    "ve",
    "very",
    "wanna",
    "was",
    "wasnt",
    "we",
    "were",
    "what",
    "whats",
    "when",
    "whens",
    "where",
    "wheres",
    "which",
    "who",
    "whos",
    "why",
    "whys",
    "will",
    "with",
    "wont",
    "would",
    "wouldnt",
    "you",
    "your",
    "youre",
];

/// Words that describe a task rather than a subject, mostly verbs from learning objectives and students' questions.
/// Sorted for binary search.
const TASK_WORDS: &[&str] = &[
    "allowed",
    "analyze",
    "answer",
    "apply",
    "choose",
    "compare",
    "construct",
    "create",
    "define",
    "demonstrate",
    "describe",
    "develop",
    "diff",
    "difference",
    "differences",
    "differentiate",
    "discuss",
    "distinguish",
    "draw",
    "employ",
    "evaluate",
    "example",
    "examples",
    "explain",
    "explanation",
    "find",
    "give",
    "happen",
    "happens",
    "help",
    "identify",
    "implement",
    "importance",
    "know",
    "label",
    "make",
    "makes",
    "mean",
    "means",
    "name",
    "need",
    "perform",
    "possible",
    "purpose",
    "question",
    "recognize",
    "show",
    "solve",
    "summarize",
    "tell",
    "time",
    "tried",
    "try",
    "trying",
    "understand",
    "use",
    "used",
    "uses",
    "using",
    "vs",
    "want",
    "way",
    "ways",
    "work",
    "works",
    "write",
];

/// The role of a word in a question. It determines the word's weight before rarity is considered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WordKind {
    /// A word that names the question's subject, such as `loop`.
    Subject,
    /// A word that describes a task, such as `explain`.
    Task,
    /// A stop word, such as `the`.
    Grammar,
}

/// Classifies a folded, unstemmed word.
pub(crate) fn classify(word: &str) -> WordKind {
    if STOP_WORDS.binary_search(&word).is_ok() {
        WordKind::Grammar
    } else if TASK_WORDS.binary_search(&word).is_ok() {
        WordKind::Task
    } else {
        WordKind::Subject
    }
}

/// Splits a text into folded words, each with its start and end byte offsets.
pub(crate) fn words(text: &str) -> Vec<(String, usize, usize)> {
    let mut found = Vec::new();
    let mut chars = text.char_indices().peekable();
    while let Some((start, first)) = chars.next() {
        if symbols::is_symbol_char(first) {
            let mut end = start + 1;
            while chars.next_if(|(_, c)| symbols::is_symbol_char(*c)).is_some() {
                end += 1;
            }
            found.extend(symbols::symbol(text, start, end).map(|it| (it.to_owned(), start, start + it.len())));
            continue;
        }
        if !first.is_alphanumeric() {
            continue;
        }
        let mut end = start + first.len_utf8();
        while let Some((at, next)) = chars.next_if(|(_, c)| continues_word(first, *c)) {
            end = at + next.len_utf8();
        }
        if end - start == 1 {
            end = consume_language_suffix(text, end, &mut chars);
        }
        let start = start - usize::from(symbols::is_primed(text, start, end));
        let word = folded(&text[start..end]);
        if !word.is_empty() && word.chars().count() <= MAX_WORD_CHARS {
            found.push((word, start, end));
            found.extend(camel_case_parts(text, start, end));
        }
    }
    found
}

/// Splits a camel-case identifier such as `KeyError` into its words. Returns an empty list if there is only one word.
fn camel_case_parts(text: &str, start: usize, end: usize) -> Vec<(String, usize, usize)> {
    let name = &text[start..end];
    let follows_lowercase = |at: usize| name[..at].chars().next_back().is_some_and(char::is_lowercase);
    let starts = name.char_indices().filter(|(at, c)| c.is_uppercase() && follows_lowercase(*at)).map(|(at, _)| at);
    let mut bounds: Vec<usize> = std::iter::once(0).chain(starts).chain([name.len()]).collect();
    if bounds.len() == 2 {
        bounds.clear();
    }
    bounds.windows(2).map(|part| (folded(&name[part[0]..part[1]]), start + part[0], start + part[1])).collect()
}

/// Returns true if `next` continues a word that starts with `first`.
fn continues_word(first: char, next: char) -> bool {
    let joins = next.is_alphanumeric() && !is_single_char_word(first) && !is_single_char_word(next);
    joins || is_combining_mark(next) || is_invisible(next)
}

/// Returns true if a character is a word by itself. This applies to Chinese, Japanese and South-East Asian scripts,
/// which have no spaces between words.
pub(crate) fn is_single_char_word(c: char) -> bool {
    matches!(c,
        '\u{0e00}'..='\u{0eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' | '\u{3040}'..='\u{30ff}'
        | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{323af}')
}

/// Returns true for invisible characters that can occur inside a word: soft hyphens, joiners and direction marks.
fn is_invisible(c: char) -> bool {
    matches!(c, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

fn is_accent(c: char) -> bool {
    matches!(c, '\u{300}'..='\u{36f}')
}

/// Removes the accents from a text.
pub fn without_accents(text: &str) -> String {
    text.nfd().filter(|c| !is_accent(*c)).nfc().collect()
}

/// Folds a word for comparison, so that `Resume` finds `résumé`.
fn folded(word: &str) -> String {
    let plain = word.nfkd().filter(|c| !is_accent(*c) && !is_invisible(*c));
    // The Greek final sigma has no capital of its own, so treat it as an ordinary sigma.
    plain
        .flat_map(char::to_lowercase)
        .map(|c| if c == 'ς' { 'σ' } else { c })
        .filter(|c| !is_accent(*c))
        .nfc()
        .collect()
}

/// Consumes a `++` or `#` that follows a one-letter word, as in `c++` and `c#`. Takes the word's current `end` and
/// returns its new end.
fn consume_language_suffix(
    text: &str,
    end: usize,
    chars: &mut std::iter::Peekable<std::str::CharIndices<'_>>,
) -> usize {
    let suffix_len = if text[end..].starts_with("++") { 2 } else { usize::from(text[end..].starts_with('#')) };
    let follows = text[end + suffix_len..].chars().next();
    if suffix_len == 0 || follows.is_some_and(char::is_alphanumeric) {
        return end;
    }
    for _ in 0..suffix_len {
        chars.next();
    }
    end + suffix_len
}

/// The name under which the stemming analyser is registered with tantivy.
pub(crate) const ANALYSER: &str = "lectern";

/// Builds the analyser for indexed text and questions. It tokenizes with [`words`] and then stems.
pub(crate) fn analyser() -> TextAnalyzer {
    TextAnalyzer::builder(WordTokenizer).filter(Stemmer::new(Language::English)).build()
}

/// The name under which the non-stemming analyser is registered with tantivy.
pub(crate) const PLAIN_ANALYSER: &str = "lectern-plain";

/// Builds an analyser that tokenizes with [`words`] but doesn't stem. Used to match partly typed words.
pub(crate) fn plain_analyser() -> TextAnalyzer {
    TextAnalyzer::builder(WordTokenizer).build()
}

/// Returns the stems of a text's words, in order.
pub fn stemmed(text: &str) -> Vec<String> {
    let mut analyser = analyser();
    let mut stream = analyser.token_stream(text);
    let mut stems = Vec::new();
    while let Some(token) = stream.next() {
        stems.push(token.text.clone());
    }
    stems
}

pub(crate) fn stem(word: &str) -> String {
    // Out of its context, a symbol can look like punctuation.
    if word.chars().all(symbols::is_symbol_char) {
        return word.into();
    }
    stemmed(word).into_iter().next().unwrap_or_default()
}

/// Returns the stems of a text's subject words, omitting stop words and task words.
pub fn content_words(text: &str) -> Vec<String> {
    let plain = words(text);
    let subject_words = plain.iter().filter(|(word, ..)| classify(word) == WordKind::Subject);
    let joined: Vec<&str> = subject_words.map(|(word, ..)| word.as_str()).collect();
    stemmed(&joined.join(" "))
}

#[derive(Clone)]
struct WordTokenizer;

struct WordStream {
    tokens: std::vec::IntoIter<(String, usize, usize)>,
    token: Token,
}

impl Tokenizer for WordTokenizer {
    type TokenStream<'a> = WordStream;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> WordStream {
        let mut token = Token::default();
        token.reset();
        WordStream { tokens: words(text).into_iter(), token }
    }
}

impl TokenStream for WordStream {
    fn advance(&mut self) -> bool {
        let Some((word, start, end)) = self.tokens.next() else { return false };
        self.token.position = self.token.position.wrapping_add(1);
        self.token.offset_from = start;
        self.token.offset_to = end;
        self.token.text = word;
        true
    }

    fn token(&self) -> &Token {
        &self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        &mut self.token
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tokens(text: &str) -> Vec<String> {
        words(text).into_iter().map(|(word, ..)| word).collect()
    }

    #[test]
    fn tokenizes_code_and_formulas() {
        assert_eq!(tokens("what is f(x) = x^2 + 1?"), ["what", "is", "f", "x", "=", "x", "2", "+", "1"]);
        assert_eq!(tokens("`__init__()` and print(\"a_b\")"), ["init", "and", "print", "a", "b"]);
        assert_eq!(tokens("C++, C# and c"), ["c++", "c#", "and", "c"]);
        assert_eq!(tokens("ﬁle ＡＢＣ"), ["file", "abc"]);
        assert_eq!(tokens("a KeyError"), ["a", "keyerror", "key", "error"]);
    }

    #[test]
    fn keeps_operators_but_drops_punctuation() {
        assert_eq!(tokens("difference between / and //?"), ["difference", "between", "/", "and", "//"]);
        assert_eq!(tokens("`==` x==5, i+=1 (a // b)"), ["==", "x", "==", "5", "i", "+=", "1", "a", "//", "b"]);
        assert_eq!(tokens(">>> 7 % 2"), ["7", "%", "2"]);
        let without_operators = ["**bold** *it*", "http://x", "=====", "a/b", "-1 - 2", "85%", "# a", "--x"];
        let words: Vec<String> = without_operators.into_iter().flat_map(tokens).collect();
        assert_eq!(words, ["bold", "it", "http", "x", "a", "b", "1", "2", "85", "a", "x"]);
    }

    #[test]
    fn keeps_symbols_of_other_languages() {
        assert_eq!(
            stemmed("is 'a a `|>` or h::t, +. or @?"),
            ["is", "'a", "a", "|>", "or", "h", "::", "t", "+.", "or", "@"]
        );
        assert_eq!(tokens("the ? in `?`, $? and df$x"), ["the", "?", "in", "?", "$?", "and", "df", "$", "x"]);
        let prose = ["it's 'a'", "so ... ok ?", "| a | b |\n", "`x`: `y`.", "a@b", "::: note"];
        let words: Vec<String> = prose.into_iter().flat_map(tokens).collect();
        assert_eq!(words, ["it", "s", "a", "so", "ok", "a", "b", "x", "y", "a", "b", "note"]);
    }

    #[test]
    fn ignores_case_and_accents() {
        assert_eq!(tokens("Résumé re\u{301}sume\u{301} RESUME re\u{ad}su\u{200b}me"), ["resume"; 4]);
        assert_eq!(tokens("Łódź İstanbul ΟΔΟΣ οδός Ёлка елка"), ["łodz", "istanbul", "οδοσ", "οδοσ", "елка", "елка"]);
        assert_eq!(tokens("한국어 \u{1112}\u{1161}\u{11ab}"), ["한국어", "한"]);
    }

    #[test]
    fn tokenizes_non_latin_scripts() {
        assert_eq!(tokens("排序算法 merge排序"), ["排", "序", "算", "法", "merge", "排", "序"]);
        assert_eq!(tokens("हिन्दी में"), ["हिन्दी", "में"]);
        assert_eq!(tokens("מיון מיזוג, والفرز"), ["מיון", "מיזוג", "والفرز"]);
        let long = "сверхпроизводительностью";
        assert_eq!(tokens(long), [long]);
    }

    /// `classify` uses binary search on these lists.
    #[test]
    fn word_lists_are_sorted() {
        assert!(STOP_WORDS.is_sorted() && TASK_WORDS.is_sorted());
    }

    #[test]
    fn inflected_forms_share_a_stem() {
        assert_eq!(stemmed("loops looping looped"), ["loop", "loop", "loop"]);
        assert_eq!(content_words("Explain how the loops are used"), ["loop"]);
    }

    #[test]
    fn skips_overlong_words() {
        assert!(tokens(&"x".repeat(MAX_WORD_CHARS + 1)).is_empty());
    }

    proptest::proptest! {
        #[test]
        fn word_offsets_are_valid_for_any_text(text in ".{0,200}") {
            for (word, start, end) in words(&text) {
                proptest::prop_assert!(!word.is_empty());
                proptest::prop_assert!(text.get(start..end).is_some());
            }
        }
    }
}
