//! Finds the part of an assignment's task that a question is about, such as "the sorting problem".

use lectern_client::v1;
use lectern_search::{content_words, subject_stems};

use super::asker::{QuestionContext, is_open};
use super::intent::has_phrase;
use super::named_work;

/// What students call a part of a task.
const PART_WORDS: [&str; 6] = ["problem", "question", "part", "exercise", "task", "program"];

/// Returns the only section of an open task that the question refers to.
pub(super) fn section<'a>(asked: &'a QuestionContext, question: &str) -> Option<(&'a v1::Assignment, &'a str)> {
    let meant = named_work::meant(asked, question);
    let words = words(question);
    let is_referred_to = |section: &str| {
        (1..words.len()).filter(|at| ["the", "my"].contains(&words[at - 1].as_str())).any(|at| {
            // Without a word like "problem", only a heading is specific enough.
            let is_part = words.get(at + 1).is_some_and(|next| PART_WORDS.contains(&next.as_str()));
            let text = if is_part { section } else { section.split(['\n', '(']).next().unwrap_or_default() };
            content_words(&words[at]).iter().any(|stem| content_words(text).contains(stem))
        })
    };

    let mut found = Vec::new();
    for assignment in asked.assignments.iter().filter(|it| is_open(it) && meant.is_none_or(|own| own.slug == it.slug)) {
        let sections = description(assignment).split("## ").skip(1).map(|it| it.trim_end_matches('#').trim());
        found.extend(sections.filter(|it| is_referred_to(it)).map(|it| (assignment, it)));
    }
    found.pop().filter(|_| found.is_empty())
}

/// Returns true if a question names nothing but a part of a task, as in "help me with the sorting problem".
pub(super) fn only_names_part(question: &str) -> bool {
    let generic = content_words(&format!("stuck approach begin {}", PART_WORDS.join(" ")));
    let is_reference = |phrase: &[String]| phrase[0] == "the" && PART_WORDS.contains(&phrase[2].as_str());
    words(question).windows(3).any(is_reference)
        && subject_stems(question).iter().filter(|stem| !generic.contains(stem)).count() == 1
}

/// If the question asks what may be used or must be handed in, returns the task's paragraphs about that.
pub(super) fn rules(assignment: &v1::Assignment, question: &str) -> Option<String> {
    let is_wanted: fn(&str) -> bool = if has_phrase(question, "how,when,why") {
        return None;
    } else if has_phrase(question, "can i use,can we use,may i use,allowed to use,have to use,need to use") {
        |it| has_phrase(it, "use,allowed,forbidden")
    } else if has_phrase(question, "what file,which file,file name,filename") {
        |it| has_phrase(it, "hand in,submit") || it.split('`').skip(1).step_by(2).any(is_file_name)
    } else {
        return None;
    };

    let paragraphs = description(assignment).split("\n\n").filter(|it| !it.contains("```") && is_wanted(it));
    Some(paragraphs.collect::<Vec<_>>().join("\n\n")).filter(|it| !it.is_empty())
}

/// Removes a closing phrase like "in the sorting problem", which the course's pages won't have.
pub(super) fn without_reference(question: &str) -> String {
    match words(question).as_slice() {
        [start @ .., place, the, _, part] if place == "in" && the == "the" && PART_WORDS.contains(&part.as_str()) => {
            question.split_whitespace().take(start.len()).collect::<Vec<_>>().join(" ")
        }
        _ => question.into(),
    }
}

fn is_file_name(code: &str) -> bool {
    let is_extension = |it: &str| (1..=5).contains(&it.len()) && it.chars().all(char::is_alphabetic);
    code.rsplit_once('.').is_some_and(|(_, extension)| is_extension(extension))
}

fn description(assignment: &v1::Assignment) -> &str {
    assignment.settings.as_ref().map_or("", |settings| &settings.description)
}

fn words(text: &str) -> Vec<String> {
    text.split_whitespace().map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()).to_lowercase()).collect()
}
