//! Detects duplicate questions. A false match is worse than a missed one, so two questions must share most of their
//! words.

use crate::synonyms::synonyms;
use crate::tokenizer;
use crate::tokenizer::WordKind;

/// Interrogatives such as `when` and `who`, grouped by meaning. If two questions use interrogatives from different
/// groups, they ask different things even if their subject is the same.
const QUESTION_WORDS: &[&[&str]] =
    &[&["when", "whens"], &["where", "wheres"], &["who", "whos"], &["how", "hows", "why", "whys"]];
/// Stop words that count as subject words when followed by one of [`CONSTRUCTS`], as in `for loop`.
const KEYWORDS: &[&str] = &["and", "for", "if", "in", "is", "not", "or", "with"];
const CONSTRUCTS: &[&str] = &["keyword", "loop", "loops", "operator", "statement", "statements"];
/// Two questions only match if each contains at least this fraction of the other's subject words.
const MIN_OVERLAP: f32 = 0.75;

/// The words that distinguish a question from other questions.
#[derive(Default)]
struct Gist {
    /// The index of the [`QUESTION_WORDS`] group that contains the first interrogative in the question.
    question_type: Option<usize>,
    /// The question's numbers and operators, sorted. These must match exactly.
    exact: Vec<String>,
    /// One entry per subject word: its stem, followed by the stems of its synonyms.
    subject: Vec<Vec<String>>,
}

/// Returns the fraction of subject words that two questions share, up to 1. Returns `None` if they ask different
/// things.
pub fn question_similarity(one: &str, other: &str) -> Option<f32> {
    let (one, other) = (Gist::of(one), Gist::of(other));
    let ask_differently = one.question_type.zip(other.question_type).is_some_and(|(one, other)| one != other);
    if ask_differently || one.exact != other.exact {
        return None;
    }
    let (one_overlap, other_overlap) = (one.overlap_with(&other), other.overlap_with(&one));
    // One of the two questions may have a few extra words, but not both. If each question has a word that the other
    // lacks, such as `sort` in one and `copy` in the other, the questions differ.
    Some(one_overlap.min(other_overlap)).filter(|share| *share >= MIN_OVERLAP && one_overlap.max(other_overlap) >= 1.0)
}

impl Gist {
    fn of(question: &str) -> Gist {
        let words: Vec<String> = tokenizer::words(question).into_iter().map(|(word, ..)| word).collect();
        let question_type =
            words.iter().find_map(|word| QUESTION_WORDS.iter().position(|group| group.contains(&word.as_str())));
        let mut gist = Gist { question_type, ..Gist::default() };
        for (at, word) in words.iter().enumerate() {
            let is_keyword = KEYWORDS.contains(&word.as_str())
                && words.get(at + 1).is_some_and(|next| CONSTRUCTS.contains(&next.as_str()));
            if is_keyword || tokenizer::classify(word) == WordKind::Subject {
                // Split off trailing digits, so that `hw2` matches `hw 2`.
                let (name, number) = word.split_at(word.trim_end_matches(|c: char| c.is_ascii_digit()).len());
                gist.add(name);
                gist.add(number);
            }
        }
        gist.exact.sort_unstable();
        gist.exact.dedup();
        gist
    }

    fn add(&mut self, word: &str) {
        if word.is_empty() {
            return;
        }
        let mut stems: Vec<String> = synonyms(word).iter().map(|word| tokenizer::stem(word)).collect();
        if word.contains(char::is_alphabetic) {
            stems.insert(0, tokenizer::stem(word));
        } else {
            self.exact.push(word.into());
            stems.insert(0, word.into());
        }
        if self.subject.iter().all(|known| known[0] != stems[0]) {
            self.subject.push(stems);
        }
    }

    /// Returns the fraction of this question's subject words that also occur in `other`.
    #[allow(clippy::cast_precision_loss, reason = "a question's word count fits in f32")]
    fn overlap_with(&self, other: &Gist) -> f32 {
        let is_shared = |stems: &&Vec<String>| other.subject.iter().flatten().any(|stem| stems.contains(stem));
        self.subject.iter().filter(is_shared).count() as f32 / self.subject.len().max(1) as f32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reworded_questions_match() {
        for (one, other) in [
            ("When does a while loop end?", "hey, when do while loops end??"),
            ("How do I submit homework 2?", "how to submit hw2"),
            ("What does // do?", "what is //"),
            ("循环什么时候结束？", "循环什么时候结束"),
        ] {
            assert_eq!(question_similarity(one, other), Some(1.0), "{other}");
        }
    }

    #[test]
    fn different_questions_do_not_match() {
        for (one, other) in [
            ("How do I sort a long nested list?", "How do I copy a long nested list?"),
            ("How do I submit part 1 of my homework?", "How do I submit part 2 of my homework?"),
            ("Why does dividing integers with / give a float?", "Why does dividing integers with // give a float?"),
            ("How do I read a text file?", "How do I write a text file?"),
            ("When is the exam?", "Where is the exam?"),
            ("What is a for loop?", "What is a loop?"),
            ("Why?", "Why?"),
        ] {
            assert_eq!(question_similarity(one, other), None, "{other}");
        }
    }
}
