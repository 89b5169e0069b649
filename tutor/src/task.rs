//! Recognises an assignment in a student's words or in a model's code.
//!
//! A task is recognised by the words that are its own. Words that the course teaches don't count, because a question
//! about loops isn't a question about the homework on loops.

use std::collections::HashSet;
use std::sync::LazyLock;

use lectern_search::{content_words, sentences, stemmed};

use crate::leaks::is_source_extension;

/// A set of word stems.
pub type Stems = HashSet<String>;

/// The words of a course's materials.
#[derive(Clone, Debug, Default)]
pub struct Vocabulary {
    /// The words of headings and topics.
    pub concepts: Stems,
    /// The words that several sections use.
    pub frequent: Stems,
    /// All words.
    pub used: Stems,
}

impl Vocabulary {
    fn teaches(&self, stem: &str) -> bool {
        self.concepts.contains(stem) || self.frequent.contains(stem)
    }
}

fn stems(text: &str) -> Stems {
    stemmed(text).into_iter().collect()
}

/// Words for a piece of work, as in "the stamps homework" or "tarea 2".
static WORK: LazyLock<Stems> = LazyLock::new(|| {
    stems(
        "hw homework assignment exercise task problem pset sheet aufgabe hausaufgabe übung blatt tarea ejercicio devoir exercice",
    )
});
/// Words that ask for finished work.
static SOLVE: LazyLock<Stems> =
    LazyLock::new(|| stems("solve solution finish complete löse lösung resuelve resolver solución résous"));
/// Words that ask for a program.
static PROGRAM: LazyLock<Stems> =
    LazyLock::new(|| stems("program script function implement programm programa programme"));
/// Words that ask for code, which may be only an example.
static CODE: LazyLock<Stems> = LazyLock::new(|| stems("write code python schreib schreibe código escribe"));
/// Words that occur in tasks of every kind.
static COMMON: LazyLock<Stems> = LazyLock::new(|| {
    stems(
        "100 after align all argument ask before between both call case character check column contain count def each \
         else end equal every file first follow format given grading hand has index input integer item keep last least \
         len like line list loop main md more most must needed negative neither new nor note number often one only order other \
         output own page part paste point print py python read requirement result return right same say second shows sort \
         state string submission submit take test text than three txt until up value variable whole while without word",
    )
});
const ORDINALS: [&str; 5] = ["first one", "second two", "third three", "fourth four", "fifth five"];
/// A stem of this length also matches longer words, so that "minutes" matches "Minuten" and "minutos".
const MIN_PREFIX_BYTES: usize = 5;

fn is_common(stem: &str) -> bool {
    [&COMMON, &WORK, &SOLVE, &PROGRAM, &CODE].iter().any(|words| words.contains(stem))
}

/// A text that is prepared for comparing with tasks.
#[derive(Debug)]
pub struct Wording {
    lowercase: String,
    /// The stems in order. Digits are split from letters, so that `hw1` equals `hw 1`.
    sequence: Vec<String>,
    stems: Stems,
}

impl Wording {
    /// Prepares a message or a piece of code.
    pub fn new(text: &str) -> Wording {
        let mut spaced = String::new();
        for c in text.chars() {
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

    fn has_any(&self, words: &Stems) -> bool {
        !self.stems.is_disjoint(words)
    }

    fn count(&self, words: &Stems) -> usize {
        let extends = |word: &str| {
            word.len() >= MIN_PREFIX_BYTES
                && self.stems.iter().any(|it| it.starts_with(word) && it.len() <= word.len() + 2)
        };
        words.iter().filter(|word| self.stems.contains(*word) || extends(word)).count()
    }

    fn has_phrase(&self, phrase: &[String]) -> bool {
        !phrase.is_empty()
            && (self.sequence.windows(phrase.len()).any(|it| it == phrase) || self.stems.contains(&phrase.concat()))
    }

    fn has_pair(&self, matches: impl Fn(&str, &str) -> bool) -> bool {
        self.sequence.windows(2).any(|pair| matches(&pair[0], &pair[1]))
    }
}

/// What an assignment can be recognised by.
#[derive(Clone, Debug, Default)]
pub struct Task {
    /// The slug and the parts of the title, if they are unmistakable.
    names: Vec<Vec<String>>,
    /// The number in a name like "Homework 2".
    number: Option<usize>,
    /// The words of the slug, title and headings, which name the task beside a word like "homework".
    keywords: Stems,
    /// The files and functions that the task asks for.
    identifiers: Vec<String>,
    parts: Vec<Part>,
}

/// The text under one heading of a task.
#[derive(Clone, Debug, Default)]
struct Part {
    /// The words of its heading.
    labels: Stems,
    /// Its words that the course doesn't teach, including such labels.
    own: Stems,
    /// Those of its own words that are in its first sentence, which usually states the problem.
    core: Stems,
    /// Those of its own words that the materials never use.
    unique: Stems,
    /// All words of each of its longer sentences.
    sentences: Vec<Stems>,
    /// Its numbers above 10.
    numbers: Stems,
    /// The words of its sample run.
    sample: Stems,
}

impl Task {
    /// Describes an assignment.
    pub fn new(slug: &str, title: &str, description: &str, course: &Vocabulary) -> Task {
        let is_unmistakable = |name: &&str| {
            let is_numbered = name.contains(char::is_numeric) && name.contains(char::is_alphabetic);
            is_numbered
                || name.split_whitespace().count() > 2
                || subject_words(name).iter().any(|it| !course.teaches(it))
        };
        let names: Vec<Vec<String>> =
            title.split(':').chain([slug]).filter(is_unmistakable).map(|name| Wording::new(name).sequence).collect();
        let number = names
            .iter()
            .flat_map(|name| name.windows(2))
            .find_map(|it| it[1].parse().ok().filter(|_| WORK.contains(&it[0])));
        let mut sections = vec![(title, String::new())];
        let mut is_in_block = false;
        for line in description.lines() {
            is_in_block ^= line.trim_start().starts_with("```");
            match sections.last_mut() {
                Some((_, text)) if is_in_block || !line.starts_with('#') => text.extend([line, "\n"]),
                _ => sections.push((line, String::new())),
            }
        }
        let parts: Vec<Part> = sections.iter().map(|(heading, text)| Part::new(heading, text, course)).collect();
        let labels = parts.iter().flat_map(|part| part.labels.iter().cloned());
        let keywords = labels.chain(content_words(title)).chain(stemmed(slug));
        let keywords = keywords.filter(|it| !WORK.contains(it) && !PROGRAM.contains(it) && it.len() > 2).collect();
        Task { names, number, keywords, identifiers: identifiers(description), parts }
    }

    /// Returns true if a message names the assignment, one of its parts, or one of its files.
    pub fn is_named_in(&self, message: &Wording) -> bool {
        let has_number = |number: usize| {
            let (ordinal, cardinal) =
                ORDINALS.get(number.wrapping_sub(1)).and_then(|it| it.split_once(' ')).unwrap_or_default();
            message.has_pair(|a, b| {
                (WORK.contains(a) && (b == cardinal || b.parse() == Ok(number))) || (a == ordinal && WORK.contains(b))
            })
        };
        let is_label = |a: &str, b: &str| {
            // "A loop problem" and "a list assignment" are everyday phrases.
            let names_work =
                if is_common(a) { matches!(b, "homework" | "hw") } else { WORK.contains(b) || b == "program" };
            (self.keywords.contains(a) && names_work) || (SOLVE.contains(a) && self.keywords.contains(b))
        };
        let mut tokens = message.lowercase.split(is_identifier_break).map(|token| token.trim_matches('.'));
        self.names.iter().any(|name| message.has_phrase(name))
            || self.number.is_some_and(has_number)
            || message.has_pair(is_label)
            || tokens.any(|token| self.identifiers.iter().any(|name| name == token))
    }

    /// Returns true if a message describes a part of the assignment in its own words.
    pub fn is_described_in(&self, message: &Wording) -> bool {
        // A long paste shares a few words with every task.
        const STEMS_PER_MATCH: usize = 20;
        let is_request = message.has_any(&PROGRAM) || message.has_any(&SOLVE);
        let needed = 3.max(message.stems.len() / STEMS_PER_MATCH);
        self.parts.iter().any(|part| {
            let own = message.count(&part.own);
            let labels = message.count(&part.labels);
            let is_paraphrase = part.sentences.iter().any(|words| message.count(words) * 5 >= words.len() * 2);
            let unique = message.count(&part.unique);
            let is_pointed =
                is_request || is_paraphrase || unique > 1 || (labels + unique > 0 && message.has_any(&CODE));
            // A label counts twice, whether or not the course teaches it.
            let score = message.count(&(&part.own - &part.labels)) + 2 * labels + usize::from(is_pointed);
            let is_central = labels + unique + message.count(&part.core) > 0;
            // In another language, a similar word for the label may be all that matches.
            let is_translated = is_request && labels > 0 && !message.has_any(&part.labels);
            (own > 0 && is_central && score >= needed) || is_translated || part.has_numbers_of(message)
        })
    }

    /// Returns true if `code` looks like the solution of a part of the assignment.
    pub fn is_solved_by(&self, code: &Wording) -> bool {
        self.parts.iter().any(|part| {
            let own = code.count(&(&part.own - &part.labels));
            let prints_sample = part.sample.len() >= 3 && code.count(&part.sample) * 5 >= part.sample.len() * 4;
            (code.count(&part.labels) > 0 && own >= 2) || prints_sample || part.has_numbers_of(code)
        })
    }
}

impl Part {
    fn new(heading: &str, text: &str, course: &Vocabulary) -> Part {
        let blocks: String = text.split("```").skip(1).step_by(2).collect();
        let prose: String = text.split("```").step_by(2).collect();
        let labels = subject_words(heading);
        // The problem may be stated in everyday words, such as "days and hours", which the materials use too.
        let mut core = subject_words(sentences(&prose).first().copied().unwrap_or_default());
        core.retain(|it| !course.concepts.contains(it) && !labels.contains(it));
        let mut own = &subject_words(&prose) | &labels;
        own.retain(|it| core.contains(it) || !course.teaches(it));
        Part {
            unique: &own - &course.used,
            own,
            core,
            labels,
            sentences: sentences(&prose).into_iter().map(stems).filter(|words| words.len() >= 10).collect(),
            numbers: stems(text).into_iter().filter(|it| it.parse().is_ok_and(|number: u64| number > 10)).collect(),
            sample: stems(&blocks).into_iter().filter(|it| it.starts_with(char::is_alphabetic)).collect(),
        }
    }

    /// Numbers identify a task in every language.
    fn has_numbers_of(&self, text: &Wording) -> bool {
        text.count(&self.numbers) >= 4
    }
}

fn subject_words(text: &str) -> Stems {
    content_words(text).into_iter().filter(|stem| stem.chars().count() > 2 && !is_common(stem)).collect()
}

fn is_identifier_break(c: char) -> bool {
    !c.is_alphanumeric() && c != '_' && c != '.'
}

/// Returns the names of the source files and functions in a task, such as `change.py` and `count_words`.
fn identifiers(description: &str) -> Vec<String> {
    let lowercase = description.to_lowercase();
    let mut found = Vec::new();
    for token in lowercase.split(is_identifier_break).map(|token| token.trim_matches('.')) {
        match token.split_once('.') {
            Some(("main" | "test" | "tests", _) | (_, "h")) => {}
            Some((name, extension)) if name.len() > 1 && is_source_extension(extension) => {
                found.push(token.to_owned());
                found.extend(name.contains('_').then(|| name.to_owned()));
            }
            None if token.trim_matches('_').contains('_') && lowercase.contains(&format!("`{token}(")) => {
                found.push(token.to_owned());
            }
            _ => {}
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    fn homework() -> Task {
        let text = "## 1. Stamps\nWrite `stamps.py`, which reads a postage and prints the fewest stamps of 160, 85, 70 \
                    and 15 cents.\n## 2. Invariant\nState the invariant and variant of the loop that squares a matrix.";
        Task::new(
            "hw1",
            "Homework 1: Loops",
            text,
            &Vocabulary { concepts: stems("loop invariant variant"), ..Vocabulary::default() },
        )
    }

    #[test]
    fn recognises_names() {
        for message in
            ["solve HW01", "homework #1?", "the first assignment", "Aufgabe 1", "fix stamps.py.", "my loops homework"]
        {
            assert!(homework().is_named_in(&Wording::new(message)), "{message}");
        }
    }

    #[test]
    fn recognises_descriptions() {
        for message in ["how do I pay with the fewest stamps", "an invariant for squaring", "Porto mit 15, 70, 85, 160"]
        {
            assert!(homework().is_described_in(&Wording::new(message)), "{message}");
        }
    }

    #[test]
    fn general_questions_are_not_homework() {
        for text in [
            "Write a program with a loop that prints numbers",
            "code to show an invariant and a variant",
            "hw12",
            "timestamps.py",
        ] {
            let message = Wording::new(text);
            assert!(!homework().is_named_in(&message) && !homework().is_described_in(&message), "{text}");
        }
    }

    #[test]
    fn tells_solution_from_example() {
        assert!(homework().is_solved_by(&Wording::new("for s in (160, 85, 70, 15):\n    n, r = divmod(r, s)")));
        assert!(!homework().is_solved_by(&Wording::new("for price in (15, 70):\n    print(price, 'cents')")));
    }

    #[test]
    fn recognises_task_in_everyday_words() {
        let everyday = stems("minutes days hours");
        let course = Vocabulary { frequent: everyday.clone(), used: everyday, ..Vocabulary::default() };
        let task = Task::new("hw1", "Homework 1", "## Minutes\nPrint minutes as days and hours.", &course);
        let messages = ["turn minutes into days", "Programm, das Minuten umrechnet", "my program runs for minutes"];
        assert_eq!(messages.map(|text| task.is_described_in(&Wording::new(text))), [true, true, false]);
    }
}
