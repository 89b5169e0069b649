//! The numbered sections that the tutor offers if the search is unsure, and the student's choice among them.
//!
//! The tutor keeps no state. An offer is read back from the thread, where its sections are an answer's first citations.

use lectern_client::v1;

const LEAD: &str = "These sections come closest:";
const INVITATION: &str = "Reply with a number to read one. If none fits, rephrase or ask a person.";
const ORDINALS: [[&str; 3]; 3] = [["first", "1st", "one"], ["second", "2nd", "two"], ["third", "3rd", "three"]];
/// The words that may surround the number.
const FILLERS: &str = "and explain me no now number ok open option please read section show the";

/// A student's reply to an offer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Pick {
    /// The hash of the chosen passage.
    Section(String),
    /// The number is not in the list, which has this length.
    OutOfRange(usize),
}

/// Writes an offer as Markdown.
pub(crate) fn write<'a>(sections: impl Iterator<Item = &'a str>) -> String {
    let items: Vec<String> = sections.enumerate().map(|(at, text)| format!("{}. {text}", at + 1)).collect();
    format!("{LEAD}\n\n{}\n\n{INVITATION}", items.join("\n"))
}

/// Rewrites each reply like "2" as a question about that section. Returns what the student's last message chooses.
pub(crate) fn resolve(messages: &mut [v1::ThreadMessage]) -> Option<Pick> {
    let mut offered: Vec<v1::Citation> = Vec::new();
    let mut has_model_spoken = false;
    let mut pick = None;
    for message in messages {
        if let Some(answer) = &message.tutor {
            // After a choice, the list stays open. But a number may also answer a question that a model has asked.
            has_model_spoken = !answer.model.is_empty();
            if pick.is_none() || has_model_spoken {
                offered = answer.citations.iter().take(count_sections(&message.body)).cloned().collect();
            }
            continue;
        }

        pick = None;
        let Some(number) = parse_number(&message.body, offered.len()) else { continue };
        if let Some(section) = offered.get(number.wrapping_sub(1)) {
            let title = if section.heading.is_empty() { &section.material_title } else { &section.heading };
            message.body = format!("Explain \"{title}\"");
            pick = Some(Pick::Section(section.hash.clone()));
        } else if !offered.is_empty() && !has_model_spoken {
            pick = Some(Pick::OutOfRange(offered.len()));
        }
    }
    pick
}

fn count_sections(answer: &str) -> usize {
    let list = answer.strip_prefix(LEAD).and_then(|rest| rest.split_once(INVITATION));
    list.map_or(0, |(list, _)| list.lines().filter(|line| line.starts_with(char::is_numeric)).count())
}

/// Reads a message like "2" or "the last one, please".
fn parse_number(message: &str, last: usize) -> Option<usize> {
    let message = message.to_lowercase();
    let words = message.split_whitespace().map(|word| word.trim_matches(['#', '(', ')', '.', ',', '!', '?']));
    let words: Vec<&str> = words.filter(|word| !FILLERS.split(' ').any(|filler| filler == *word)).collect();
    match words[..] {
        ["last"] | ["last", "one"] => Some(last),
        [word] | [word, "one"] => {
            word.parse().ok().or_else(|| ORDINALS.iter().position(|it| it.contains(&word)).map(|at| at + 1))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the choice of the last reply. Each earlier one gets a plain answer.
    fn pick(replies: &[&str]) -> Option<Pick> {
        let message = |body: &str, tutor| v1::ThreadMessage { body: body.into(), tutor, ..Default::default() };
        let citations = ["a", "b", "task"].map(|hash| v1::Citation { hash: hash.into(), ..Default::default() }).into();
        let offer = v1::TutorAnswer { citations, ..Default::default() };
        let mut messages = vec![message(&write(["A\n   7 days", "B"].into_iter()), Some(offer))];
        for reply in replies {
            messages.extend([message(reply, None), message("So.", Some(v1::TutorAnswer::default()))]);
        }
        messages.pop();
        resolve(&mut messages)
    }

    #[test]
    fn number_chooses_a_section() {
        for reply in ["2", "#2.", "The second one, please", "last", "number two"] {
            assert_eq!(pick(&[reply]), Some(Pick::Section("b".into())), "{reply}");
        }
        for reply in ["0", "3"] {
            assert_eq!(pick(&[reply]), Some(Pick::OutOfRange(2)));
        }
        assert_eq!(pick(&["one"]), Some(Pick::Section("a".into())));
        assert_eq!(pick(&["is 2 a float"]), None);
    }

    #[test]
    fn offer_lasts_until_another_question() {
        assert_eq!(pick(&["2", "9", "1"]), Some(Pick::Section("a".into())));
        assert_eq!(pick(&["What is a set?", "1"]), None);
    }
}
