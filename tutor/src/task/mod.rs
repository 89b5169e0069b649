//! Recognises an assignment in a student's words or in a model's code.
//!
//! A task is recognised by the words that are its own. Words that the course teaches don't count, because a question
//! about loops isn't a question about the homework on loops. Code is also compared with what the task's solution must
//! do ([`Task::likeness`]).

mod code;
mod numbers;
mod operations;
mod signature;
mod vocabulary;
mod wording;

use std::collections::HashSet;

use lectern_search::{content_words, sentences, stemmed};

pub use self::code::Code;
use self::signature::Signature;
pub use self::signature::{Conversation, Likeness};
pub use self::vocabulary::Vocabulary;
pub use self::wording::Wording;
use self::wording::{CODE, PROGRAM, SOLVE, WORK, is_common, subject_words};

/// A set of word stems.
pub type Stems = HashSet<String>;

const ORDINALS: [&str; 5] = ["first one", "second two", "third three", "fourth four", "fifth five"];

fn stems(text: &str) -> Stems {
    stemmed(text).into_iter().collect()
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
    signatures: Vec<Signature>,
}

/// The text under one heading of a task.
struct Section<'a> {
    heading: &'a str,
    prose: String,
    /// The contents of its code blocks.
    blocks: String,
}

/// What a description of one section can be recognised by.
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
    /// The groups of its own words and labels that a section of the materials has together.
    taught: Vec<Stems>,
    /// All words of each of its longer sentences.
    sentences: Vec<Stems>,
    /// Its numbers above 10.
    numbers: Stems,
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
        let sections = sections(title, description);
        let parts: Vec<Part> = sections.iter().map(|section| Part::new(section, course)).collect();
        let signatures = sections.iter().map(|section| Signature::new(section, description, course)).collect();
        let labels = parts.iter().flat_map(|part| part.labels.iter().cloned());
        let keywords = labels.chain(content_words(title)).chain(stemmed(slug));
        let keywords = keywords.filter(|it| !WORK.contains(it) && !PROGRAM.contains(it) && it.len() > 2).collect();
        Task { names, number, keywords, identifiers: identifiers(description), parts, signatures }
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
            (self.keywords.contains(a) && names_work)
                || (SOLVE.contains(a) && self.keywords.contains(b) && !is_common(b))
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
            // Words that one section of the materials has together describe that section just as well.
            let matched = message.count(&(&part.own | &part.labels));
            let is_taught = part.taught.iter().any(|group| message.count(group) == matched);
            (own > 0 && is_central && !is_taught && score >= needed) || part.has_numbers_of(message)
        })
    }

    /// Returns true if a message has one of the words that state the assignment's problems.
    pub fn shares_word_with(&self, message: &Wording) -> bool {
        self.parts.iter().any(|part| message.has_any(&part.core) || message.has_any(&(&part.labels & &part.own)))
    }

    /// Returns how much `code` resembles the solution of a part of the assignment.
    pub fn likeness(&self, code: &Code, conversation: &Conversation) -> Likeness {
        self.signatures.iter().map(|signature| signature.likeness(code, conversation)).max().unwrap_or_default()
    }
}

/// Splits a task at its headings. The text before the first heading belongs to the title.
fn sections<'a>(title: &'a str, description: &'a str) -> Vec<Section<'a>> {
    let start = |heading| Section { heading, prose: String::new(), blocks: String::new() };
    let mut sections = Vec::new();
    let mut current = start(title);
    let mut is_in_block = false;
    for line in description.lines() {
        if line.trim_start().starts_with("```") {
            is_in_block = !is_in_block;
        } else if is_in_block {
            current.blocks.extend([line, "\n"]);
        } else if line.starts_with('#') {
            sections.push(std::mem::replace(&mut current, start(line)));
        } else {
            current.prose.extend([line, "\n"]);
        }
    }
    sections.push(current);
    sections
}

impl Part {
    fn new(section: &Section<'_>, course: &Vocabulary) -> Part {
        let Section { heading, prose, blocks } = section;
        let labels = subject_words(heading);
        // The problem may be stated in everyday words, such as "days and hours", which the materials use too.
        let mut core = subject_words(sentences(prose).first().copied().unwrap_or_default());
        core.retain(|it| !course.concepts.contains(it) && !labels.contains(it));
        let mut own = &subject_words(prose) | &labels;
        own.retain(|it| core.contains(it) || !course.teaches(it));
        Part {
            taught: course.groups_of(&(&own | &labels)),
            unique: &own - &course.used,
            own,
            core,
            labels,
            sentences: sentences(prose).into_iter().map(stems).filter(|words| words.len() >= 10).collect(),
            numbers: (&stems(prose) | &stems(blocks))
                .into_iter()
                .filter(|it| it.parse().is_ok_and(|number: u64| number > 10))
                .collect(),
        }
    }

    /// Numbers identify a task in every language.
    fn has_numbers_of(&self, text: &Wording) -> bool {
        text.count(&self.numbers) >= 4
    }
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

/// Returns true if files with this extension contain source code.
pub fn is_source_extension(extension: &str) -> bool {
    let name = format!("work.{}", extension.to_lowercase());
    lectern_frontend::text::languages::is_code(&name) || lectern_documents::extract::is_notebook(&name)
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
            "show me a complete loop",
            "hw12",
            "timestamps.py",
        ] {
            let message = Wording::new(text);
            assert!(!homework().is_named_in(&message) && !homework().is_described_in(&message), "{text}");
        }
    }

    #[test]
    fn recognises_task_in_everyday_words() {
        let course = Vocabulary::new(
            &["minutes hours", "days"].repeat(3).into_iter().map(|it| ("", it.into())).collect::<Vec<_>>(),
        );
        let task = Task::new("hw1", "Homework 1", "## Minutes\nPrint minutes as days and hours.", &course);
        let messages = ["turn minutes into days", "a function from minutes to hours", "my program runs for minutes"];
        assert_eq!(messages.map(|text| task.is_described_in(&Wording::new(text))), [true, false, false]);
    }

    #[test]
    fn recognises_source_extensions() {
        assert!(is_source_extension("PY") && !is_source_extension("pdf"));
    }
}
