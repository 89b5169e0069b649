//! Moodle's texts with blanks. In `cloze` questions each has its answers in the text,
//! `The capital is {1:SHORTANSWER:=Paris#Yes.~%50%Lyon}.`, in the others a number, `The capital is [[1]].`

use std::ops::Range;

use lectern_proto::POINT;
use lectern_proto::v1::{ItemContent, ItemKind, ItemOption};

use crate::gift::{find, plain, unescape, weight};
use crate::html::{Format, Missing, to_markdown};
use crate::imported::quote;
use crate::moodle::{Draft, Given, percent};
use crate::parts::{self, OTHER_BLANK, shares};
use crate::{BLANK, numbers};

/// The name of blanks in notes.
const BLANKS: &str = "blanks";
/// Stands in a text where a blank was, before it is Markdown. Nobody writes characters of private use.
const MARK: char = '\u{e000}';

/// A blank with its answers, as it is written.
struct Gap<'a> {
    place: Range<usize>,
    /// The part of the points, compared with the others.
    weight: u32,
    kind: &'a str,
    answers: &'a str,
}

impl<'a> Gap<'a> {
    /// The blank that begins at this brace, if one does.
    fn at(text: &'a str, start: usize) -> Option<Self> {
        let inside = &text[start + 1..];
        let digits = inside.find(|c: char| !c.is_ascii_digit())?;
        let rest = inside[digits..].strip_prefix(':')?;
        let (kind, rest) = rest.split_at(rest.find(|c: char| !(c.is_ascii_uppercase() || c == '_'))?);
        let answers = rest.strip_prefix(':').filter(|_| !kind.is_empty())?;
        let end = find(answers, '}')?;
        let place = start..text.len() - answers.len() + end + 1;
        Some(Self { place, weight: inside[..digits].parse().unwrap_or(1), kind, answers: &answers[..end] })
    }

    /// All of them. An answer that is never closed ends the search.
    fn all(text: &'a str) -> Vec<Self> {
        let (mut gaps, mut from): (Vec<Self>, usize) = (Vec::new(), 0);
        let last = plain(text).filter(|(_, c)| *c == '}').last().map_or(0, |(at, _)| at);
        while let Some(start) = text[from..last].find('{').map(|at| from + at) {
            let gap = Self::at(text, start);
            from = gap.as_ref().map_or(start + 1, |gap| gap.place.end).min(last);
            gaps.extend(gap);
        }
        gaps
    }

    /// Makes the answers those of a question.
    fn fill(&self, draft: &mut Draft, format: Format) -> Result<(), String> {
        let ends = plain(self.answers).filter(|(_, c)| *c == '~').map(|(at, _)| at).chain([self.answers.len()]);
        let (mut given, mut from) = (Vec::new(), 0);
        for end in ends {
            let answer = self.answers[from..end].trim();
            from = (end + 1).min(self.answers.len());
            if !answer.is_empty() {
                given.push(read(answer, format, &mut draft.missing));
            }
        }
        match self.kind.split('_').next().unwrap_or_default() {
            "SHORTANSWER" | "SA" | "MW" | "SAC" | "MWC" => draft.short_text(given),
            "NUMERICAL" | "NM" => draft.numeric(given, |text| {
                numbers::written(text)
                    .ok_or_else(|| format!("a question was left out: {} is not a number", quote(text)))
            }),
            "MULTICHOICE" | "MC" | "MCV" | "MCH" | "MCS" | "MCVS" | "MCHS" => draft.choice(given, false),
            "MULTIRESPONSE" | "MR" | "MRH" | "MRS" | "MRHS" => draft.choice(given, true),
            other => Err(format!("a question with a blank of the type {} was left out", quote(other))),
        }
    }
}

/// One answer: `=right#feedback`, `%50%half`, `wrong`.
fn read(answer: &str, format: Format, missing: &mut Vec<Missing>) -> Given {
    let (answer, feedback) = find(answer, '#').map_or((answer, ""), |at| (&answer[..at], &answer[at + 1..]));
    let (share, text) = match (answer.strip_prefix('='), weight(answer)) {
        (Some(right), _) => (percent(100), right),
        (None, (share, text)) => (share.unwrap_or_else(|| percent(0)), text),
    };
    let [text, feedback] = [text, feedback].map(|text| to_markdown(&unescape(text), format, missing));
    Given { percent: share, text, feedback }
}

/// A question for each blank of a cloze text.
pub(crate) fn cloze(mut draft: Draft, text: &str, format: Format) -> Result<Vec<Draft>, String> {
    let gaps = Gap::all(text);
    let (mut marked, mut from) = (String::new(), 0);
    for gap in &gaps {
        marked += &text[from..gap.place.start];
        marked.push(MARK);
        from = gap.place.end;
    }
    marked += &text[from..];
    let marked = to_markdown(&marked, format, &mut draft.missing);
    require_some(&marked, gaps.len())?;
    let pieces: Vec<&str> = marked.split(MARK).collect();
    let mut items = Vec::new();
    for (at, gap) in gaps.iter().enumerate() {
        let mut asked = Draft::default();
        gap.fill(&mut asked, format)?;
        let blank = |piece: (usize, &&str)| [if piece.0 == at { BLANK } else { OTHER_BLANK }, *piece.1].concat();
        asked.item.prompt = pieces[0].to_owned() + &pieces[1..].iter().enumerate().map(blank).collect::<String>();
        asked.item.feedback.clone_from(&draft.item.feedback);
        asked.item.points = i64::from(gap.weight) * POINT;
        draft.remarks.append(&mut asked.remarks);
        draft.missing.append(&mut asked.missing);
        draft.is_stricter |= asked.is_stricter;
        items.push(asked.item);
    }
    Ok(draft.divided(items, BLANKS))
}

/// A choice for each numbered blank, between the words of its group. The first word belongs to `[[1]]`.
pub(crate) fn numbered(draft: Draft, words: &[(String, &str)]) -> Result<Vec<Draft>, String> {
    let text = &draft.item.prompt;
    let number = |at: usize| format!("[[{}]]", at + 1);
    let asked: Vec<usize> = (0..words.len()).filter(|at| text.contains(&number(*at))).collect();
    require_some(text, asked.len())?;
    let question = |(at, points): (&usize, i64)| {
        let (right, group) = &words[*at];
        let mut options: Vec<&str> = words.iter().filter(|(_, of)| of == group).map(|(word, _)| &**word).collect();
        options.sort_unstable();
        options.dedup();
        let option = |text| ItemOption { text: String::from(text), right: text == right, ..ItemOption::default() };
        let fill =
            |text: String, other: &usize| text.replace(&number(*other), if other == at { BLANK } else { OTHER_BLANK });
        let prompt = asked.iter().fold(text.clone(), fill);
        let options = options.into_iter().map(option).collect();
        ItemContent { kind: ItemKind::Choice.into(), prompt, options, points, ..draft.item.clone() }
    };
    let items = asked.iter().zip(shares(draft.item.points, asked.len())).map(question).collect();
    Ok(draft.divided(items, BLANKS))
}

fn require_some(text: &str, count: usize) -> Result<(), String> {
    if count == 0 {
        Err("a question was left out: its text has no blank".into())
    } else {
        parts::check(text, count, BLANKS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked(drafts: &[Draft]) -> Vec<(&str, i64)> {
        drafts.iter().map(|draft| (&*draft.item.prompt, draft.item.points)).collect()
    }

    #[test]
    fn each_blank_of_a_cloze_text_becomes_a_question() {
        let text = "<p>{1:SA:=Paris#Yes.~%50%Lyon~*#No.} lies in {2:MULTICHOICE_S:~Spain~=France}, at {:NM:=48.9:0.1}&deg; {north}.</p>";
        let drafts = cloze(Draft::default(), text, Format::Html).unwrap();
        assert_eq!(
            asked(&drafts),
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
        assert_eq!(drafts[0].remarks.len(), 2, "Lyon, and the three questions: {:?}", drafts[0].remarks);
        for text in ["no {blank}", "{1:SA:=never closed", "{1:OTHER:=x}"] {
            assert!(cloze(Draft::default(), text, Format::Html).is_err(), "{text}");
        }
    }

    #[test]
    fn numbered_blanks_offer_the_words_of_their_group() {
        let mut draft = Draft::default();
        draft.item.prompt = "The [[2]] sat on the [[1]].".into();
        let words =
            [("mat".to_owned(), "1"), ("cat".to_owned(), "2"), ("dog".to_owned(), "2"), ("hat".to_owned(), "1")];
        let drafts = numbered(draft, &words).unwrap();
        assert_eq!(
            asked(&drafts),
            [("The […] sat on the _____.", POINT / 2), ("The _____ sat on the […].", POINT / 2)]
        );
        let options = |at: usize| drafts[at].item.options.iter().map(|it| (&*it.text, it.right)).collect::<Vec<_>>();
        assert_eq!(
            (options(0), options(1)),
            (vec![("hat", false), ("mat", true)], vec![("cat", true), ("dog", false)])
        );
    }
}
