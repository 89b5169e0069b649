//! Imports Moodle's fill-in-the-blank questions.
//!
//! Cloze questions embed the answers in the text: `The capital is
//! {1:SHORTANSWER:=Paris#Yes.~%50%Lyon}.` The other types use numbered blanks: `The capital is [[1]].`

use std::ops::Range;

use lectern_grading::quiz::FULL_WEIGHT;
use lectern_proto::POINT;
use lectern_proto::v1::{ItemContent, ItemKind, ItemOption};

use crate::questions::gift::{find_unescaped, parse_weight, unescape, unescaped_chars};
use crate::questions::html::{Format, Missing, to_markdown};
use crate::questions::imported::quote;
use crate::questions::moodle::{Draft, WeightedAnswer, percent};
use crate::questions::parts::{self, OTHER_BLANK, split_points};
use crate::questions::{BLANK, numbers};

/// The word that import notes use for the parts of these questions.
const BLANKS: &str = "blanks";
/// Marks the position of a blank during conversion to Markdown. The marker is a Unicode private-use character, so real
/// text won't contain it.
const PLACEHOLDER: char = '\u{e000}';

/// A blank in a cloze question, with its answers still unparsed.
struct Gap<'a> {
    range: Range<usize>,
    /// The blank's share of the points, relative to the other blanks.
    weight: u32,
    kind: &'a str,
    answers: &'a str,
}

impl<'a> Gap<'a> {
    /// Parses the blank whose opening brace is at `start`. Returns `None` if the brace doesn't start a blank.
    fn parse_at(text: &'a str, start: usize) -> Option<Self> {
        let inside = &text[start + 1..];
        let digits = inside.find(|c: char| !c.is_ascii_digit())?;
        let rest = inside[digits..].strip_prefix(':')?;
        let (kind, rest) = rest.split_at(rest.find(|c: char| !(c.is_ascii_uppercase() || c == '_'))?);
        let answers = rest.strip_prefix(':').filter(|_| !kind.is_empty())?;
        let end = find_unescaped(answers, '}')?;
        let range = start..text.len() - answers.len() + end + 1;
        Some(Self { range, weight: inside[..digits].parse().unwrap_or(1), kind, answers: &answers[..end] })
    }

    /// Finds all blanks in the text. Stops at a blank that is never closed.
    fn find_all(text: &'a str) -> Vec<Self> {
        let (mut gaps, mut from): (Vec<Self>, usize) = (Vec::new(), 0);
        let last = unescaped_chars(text).filter(|(_, c)| *c == '}').last().map_or(0, |(at, _)| at);
        while let Some(start) = text[from..last].find('{').map(|at| from + at) {
            let gap = Self::parse_at(text, start);
            from = gap.as_ref().map_or(start + 1, |gap| gap.range.end).min(last);
            gaps.extend(gap);
        }
        gaps
    }

    /// Parses the blank's answers and adds them to `draft`.
    fn fill(&self, draft: &mut Draft, format: Format) -> Result<(), String> {
        let ends =
            unescaped_chars(self.answers).filter(|(_, c)| *c == '~').map(|(at, _)| at).chain([self.answers.len()]);
        let (mut given, mut from) = (Vec::new(), 0);
        for end in ends {
            let answer = self.answers[from..end].trim();
            from = (end + 1).min(self.answers.len());
            if !answer.is_empty() {
                given.push(parse_answer(answer, format, &mut draft.missing));
            }
        }
        match self.kind.split('_').next().unwrap_or_default() {
            "SHORTANSWER" | "SA" | "MW" | "SAC" | "MWC" => {
                // Moodle's manual lists these types under "Embedded Answers (Cloze) question type".
                draft.item.case_sensitive = matches!(self.kind, "SHORTANSWER_C" | "SAC" | "MWC");
                draft.set_short_text(given)
            }
            "NUMERICAL" | "NM" => draft.set_numeric(given, |text| {
                numbers::parse_moodle_answer(text)
                    .ok_or_else(|| format!("a question was left out: {} is not a number", quote(text)))
            }),
            "MULTICHOICE" | "MC" | "MCV" | "MCH" | "MCS" | "MCVS" | "MCHS" => draft.set_choices(given, false),
            "MULTIRESPONSE" | "MR" | "MRH" | "MRS" | "MRHS" => {
                draft.set_choices(given, true)?;
                // If the answers have no explicit percentages, Moodle scores a multiple-answer blank the same way as
                // Lectern.
                let options = &mut draft.item.options;
                if options.iter().all(|option| matches!(option.weight, 0 | FULL_WEIGHT)) {
                    for option in options {
                        option.weight = 0;
                    }
                }
                Ok(())
            }
            other => Err(format!("a question with a blank of the type {} was left out", quote(other))),
        }
    }
}

/// Parses one answer, such as `=right#feedback`, `%50%half` or `wrong`.
fn parse_answer(answer: &str, format: Format, missing: &mut Vec<Missing>) -> WeightedAnswer {
    let (answer, feedback) = find_unescaped(answer, '#').map_or((answer, ""), |at| (&answer[..at], &answer[at + 1..]));
    let (share, text) = match (answer.strip_prefix('='), parse_weight(answer)) {
        (Some(right), _) => (percent(100), right),
        (None, (share, text)) => (share.unwrap_or_else(|| percent(0)), text),
    };
    let [text, feedback] = [text, feedback].map(|text| to_markdown(&unescape(text), format, missing));
    WeightedAnswer { percent: share, text, feedback }
}

/// Converts a cloze text into one question per blank.
pub(crate) fn cloze(mut draft: Draft, text: &str, format: Format) -> Result<Vec<Draft>, String> {
    let gaps = Gap::find_all(text);
    let (mut marked, mut from) = (String::new(), 0);
    for gap in &gaps {
        marked += &text[from..gap.range.start];
        marked.push(PLACEHOLDER);
        from = gap.range.end;
    }
    marked += &text[from..];
    let marked = to_markdown(&marked, format, &mut draft.missing);
    check_blank_count(&marked, gaps.len())?;
    let pieces: Vec<&str> = marked.split(PLACEHOLDER).collect();
    let mut items = Vec::new();
    for (at, gap) in gaps.iter().enumerate() {
        let mut question = Draft::default();
        gap.fill(&mut question, format)?;
        let blank = |piece: (usize, &&str)| [if piece.0 == at { BLANK } else { OTHER_BLANK }, *piece.1].concat();
        question.item.prompt = pieces[0].to_owned() + &pieces[1..].iter().enumerate().map(blank).collect::<String>();
        question.item.feedback.clone_from(&draft.item.feedback);
        question.item.points = i64::from(gap.weight) * POINT;
        draft.remarks.append(&mut question.remarks);
        draft.missing.append(&mut question.missing);
        items.push(question.item);
    }
    Ok(draft.split_into(items, BLANKS))
}

/// Converts a text with numbered blanks into one multiple-choice question per blank.
///
/// `words` holds (word, group) pairs. The word in the first pair is the answer to `[[1]]`. A blank's options are all
/// the words in the same group as its answer.
pub(crate) fn numbered(draft: Draft, words: &[(String, &str)]) -> Result<Vec<Draft>, String> {
    let text = &draft.item.prompt;
    let number = |at: usize| format!("[[{}]]", at + 1);
    let blanks: Vec<usize> = (0..words.len()).filter(|at| text.contains(&number(*at))).collect();
    check_blank_count(text, blanks.len())?;
    let question = |(at, points): (&usize, i64)| {
        let (right, group) = &words[*at];
        let mut options: Vec<&str> = words.iter().filter(|(_, of)| of == group).map(|(word, _)| &**word).collect();
        options.sort_unstable();
        options.dedup();
        let option = |text| ItemOption { text: String::from(text), right: text == right, ..ItemOption::default() };
        let fill =
            |text: String, other: &usize| text.replace(&number(*other), if other == at { BLANK } else { OTHER_BLANK });
        let prompt = blanks.iter().fold(text.clone(), fill);
        let options = options.into_iter().map(option).collect();
        ItemContent { kind: ItemKind::Choice.into(), prompt, options, points, ..draft.item.clone() }
    };
    let items = blanks.iter().zip(split_points(draft.item.points, blanks.len())).map(question).collect();
    Ok(draft.split_into(items, BLANKS))
}

fn check_blank_count(text: &str, count: usize) -> Result<(), String> {
    if count == 0 {
        Err("a question was left out: its text has no blank".into())
    } else {
        parts::check_limits(text, count, BLANKS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::marked;

    fn prompts_and_points(drafts: &[Draft]) -> Vec<(&str, i64)> {
        drafts.iter().map(|draft| (&*draft.item.prompt, draft.item.points)).collect()
    }

    #[test]
    fn each_cloze_blank_becomes_a_question() {
        let text = "<p>{1:SA:=Paris#Yes.~%50%Lyon~*#No.} lies in {2:MULTICHOICE_S:~Spain~=France}, at {:NM:=48.9:0.1}&deg; {north}.</p>";
        let drafts = cloze(Draft::default(), text, Format::Html).unwrap();
        assert_eq!(
            prompts_and_points(&drafts),
            [
                ("_____ lies in […], at […]° {north}.", POINT),
                ("[…] lies in _____, at […]° {north}.", 2 * POINT),
                ("[…] lies in […], at _____° {north}.", POINT),
            ]
        );
        let items: Vec<&ItemContent> = drafts.iter().map(|draft| &draft.item).collect();
        assert_eq!((&*items[0].accepted, &*items[0].wrong_feedback), (&["Paris".to_owned()][..], "No."));
        assert_eq!(items[1].options.iter().map(|it| it.right).collect::<Vec<_>>(), [false, true]);
        assert_eq!((&*items[2].numbers[0].value, &*items[2].numbers[0].tolerance), ("48.9", "0.1"));
        assert_eq!(drafts[0].remarks.len(), 2, "expected remarks on Lyon and on the split: {:?}", drafts[0].remarks);
        for text in ["no {blank}", "{1:SA:=never closed", "{1:OTHER:=x}"] {
            assert!(cloze(Draft::default(), text, Format::Html).is_err(), "{text}");
        }
    }

    #[test]
    fn options_of_numbered_blank_come_from_its_group() {
        let mut draft = Draft::default();
        draft.item.prompt = "The [[2]] sat on the [[1]].".into();
        let words =
            [("mat".to_owned(), "1"), ("cat".to_owned(), "2"), ("dog".to_owned(), "2"), ("hat".to_owned(), "1")];
        let drafts = numbered(draft, &words).unwrap();
        assert_eq!(
            prompts_and_points(&drafts),
            [("The […] sat on the _____.", POINT / 2), ("The _____ sat on the […].", POINT / 2)]
        );
        assert_eq!(marked(&drafts[0].item), ["~hat", "=mat"]);
        assert_eq!(marked(&drafts[1].item), ["=cat", "~dog"]);
    }
}
