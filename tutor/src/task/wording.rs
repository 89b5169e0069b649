//! Prepares a text for comparing its words with those of a task.

use std::sync::LazyLock;

use lectern_search::{content_words, stemmed};

use super::{Stems, stems};

/// Words for a piece of work, as in "the stamps homework" or "tarea 2".
pub(super) static WORK: LazyLock<Stems> = LazyLock::new(|| {
    stems(
        "hw homework assignment exercise task problem pset sheet aufgabe hausaufgabe übung blatt tarea ejercicio devoir exercice \
         compito esercizio tarefa exercício opdracht huiswerk zadanie ödev задание",
    )
});
/// Words that ask for finished work.
pub(super) static SOLVE: LazyLock<Stems> =
    LazyLock::new(|| stems("solve solution finish complete löse lösung resuelve resolver solución résous"));
/// Words that ask for a program.
pub(super) static PROGRAM: LazyLock<Stems> =
    LazyLock::new(|| stems("program script function implement programm programa programme programma"));
/// How the words for a program or function begin in many languages.
const PROGRAM_ROOTS: &str =
    "program script skript func funk funz fonc fonk програм функц 程序 函数 プログラム 프로그램 برنامج";
/// Words for homework in scripts without spaces, in which each character is a stem.
const UNSPACED_WORK: [&str; 6] = ["作业", "作業", "宿題", "課題", "숙제", "과제"];
/// Words that ask for code, which may be only an example.
pub(super) static CODE: LazyLock<Stems> = LazyLock::new(|| stems("write code python schreib schreibe código escribe"));
/// Words that occur in tasks of every kind.
static COMMON: LazyLock<Stems> = LazyLock::new(|| {
    stems(
        "100 after align all argument ask before between both call case character check column contain count def each \
         else end equal every file first follow format given grading hand has index input integer item keep last least \
         len like line list loop lower main md more most must needed negative neither new nor note number often one only order other \
         output own page part paste point print py python read requirement result return right same say second shows sort \
         state string submission submit take test text than three txt until up upper value variable whether whole while without word",
    )
});
/// A stem of this length also matches longer words, so that "minutes" matches "Minuten" and "minutos".
const MIN_PREFIX_BYTES: usize = 5;

pub(super) fn is_common(stem: &str) -> bool {
    [&COMMON, &WORK, &SOLVE, &PROGRAM, &CODE].iter().any(|words| words.contains(stem))
}

/// Returns the words that can say what a task is about.
pub(super) fn subject_words(text: &str) -> Stems {
    content_words(text).into_iter().filter(|stem| stem.chars().count() > 2 && !is_common(stem)).collect()
}

/// A text that is prepared for comparing with tasks.
#[derive(Debug)]
pub struct Wording {
    pub(super) lowercase: String,
    /// The stems in order. Digits are split from letters, so that `hw1` equals `hw 1`.
    pub(super) sequence: Vec<String>,
    pub(super) stems: Stems,
}

impl Wording {
    /// Prepares a message or a piece of code.
    pub fn new(text: &str) -> Wording {
        let mut spaced = String::new();
        for c in UNSPACED_WORK.iter().fold(text.to_owned(), |text, word| text.replace(word, " homework ")).chars() {
            if c.is_ascii_digit() && spaced.ends_with(char::is_alphabetic) {
                spaced.push(' ');
            }
            spaced.push(c);
        }
        let unpadded = |stem: String| stem.parse::<u32>().map_or(stem, |number| number.to_string());
        let sequence: Vec<String> = stemmed(&spaced).into_iter().map(unpadded).collect();
        Wording { lowercase: text.to_lowercase(), stems: sequence.iter().cloned().collect(), sequence }
    }

    /// Returns true if the text asks to have some piece of work done, as in "do my homework".
    pub fn asks_for_solution(&self) -> bool {
        self.has_any(&WORK)
            && (self.has_any(&SOLVE) || self.lowercase.contains("do my"))
            && ["homework", "hw", "my assignment", "the assignment"].iter().any(|it| self.lowercase.contains(it))
    }

    /// Returns true if the text speaks of a program or function, in almost any language.
    pub fn mentions_program(&self) -> bool {
        PROGRAM_ROOTS.split(' ').any(|root| self.lowercase.contains(root))
    }

    /// Returns true if the text has this stem, or an abbreviation of it. If the text `is_foreign`, a stem that begins
    /// alike is enough, as "Kalender" is for "calendar".
    pub(super) fn has_like(&self, stem: &str, is_foreign: bool) -> bool {
        const MIN_LETTERS: usize = 4;
        let start = |word: &str| word.get(..MIN_LETTERS).map(|it| it.replace(['k', 'z'], "c"));
        let is_like = |other: &String| {
            (other.len() >= MIN_PREFIX_BYTES && stem.starts_with(other.as_str()))
                || (is_foreign && start(stem).is_some_and(|it| Some(it) == start(other)))
        };
        self.stems.contains(stem) || self.stems.iter().any(is_like)
    }

    pub(super) fn has_any(&self, words: &Stems) -> bool {
        !self.stems.is_disjoint(words)
    }

    pub(super) fn count(&self, words: &Stems) -> usize {
        let extends = |word: &str| {
            word.len() >= MIN_PREFIX_BYTES
                && self.stems.iter().any(|it| it.starts_with(word) && it.len() <= word.len() + 2)
        };
        words.iter().filter(|word| self.stems.contains(*word) || extends(word)).count()
    }

    pub(super) fn has_phrase(&self, phrase: &[String]) -> bool {
        !phrase.is_empty()
            && (self.sequence.windows(phrase.len()).any(|it| it == phrase) || self.stems.contains(&phrase.concat()))
    }

    pub(super) fn has_pair(&self, matches: impl Fn(&str, &str) -> bool) -> bool {
        self.sequence.windows(2).any(|pair| matches(&pair[0], &pair[1]))
    }
}
