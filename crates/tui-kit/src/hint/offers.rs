//! Takes refused offers out of a message, so that the rest still reads well.
//!
//! An offer is a sentence, a remark in brackets, what follows a colon or semicolon, or one of several alternatives.

use super::START;

/// Says whether all keys that a piece of text names are allowed.
type IsAllowed<'a> = &'a dyn Fn(&str) -> bool;

const SENTENCE_ENDS: [char; 3] = ['.', '?', '!'];
const OR: &str = ", or ";

/// Returns `message` without the offers that aren't allowed.
pub(super) fn keep_allowed(message: &str, is_allowed: IsAllowed<'_>) -> String {
    let lines: Vec<String> = message.split('\n').map(|line| keep_in_line(line, is_allowed)).collect();
    lines.join("\n")
}

fn keep_in_line(line: &str, is_allowed: IsAllowed<'_>) -> String {
    if is_allowed(line) {
        return line.to_owned();
    }

    let line = keep_in_brackets(line, is_allowed);
    let mut kept: Vec<String> = sentences(&line).into_iter().map(|it| keep_in_sentence(it, is_allowed)).collect();
    kept.retain(|sentence| !sentence.is_empty());
    kept.join(" ")
}

fn keep_in_brackets(line: &str, is_allowed: IsAllowed<'_>) -> String {
    let mut kept = String::new();
    for piece in line.split_inclusive(')') {
        let Some((before, remark)) = piece.strip_suffix(')').and_then(|piece| piece.rsplit_once('(')) else {
            kept.push_str(piece);
            continue;
        };

        let remark_left = keep_in_sentence(remark, is_allowed);
        if remark_left.is_empty() && !remark.is_empty() {
            kept.push_str(before.trim_end());
        } else {
            kept.extend([before, "(", &remark_left, ")"]);
        }
    }
    kept
}

fn sentences(line: &str) -> Vec<&str> {
    let breaks = line.match_indices(' ').map(|(at, _)| at).filter(|at| line[..*at].ends_with(SENTENCE_ENDS));
    let mut sentences = Vec::new();
    let mut start = 0;
    for end in breaks {
        sentences.push(&line[start..end]);
        start = end + 1;
    }

    sentences.push(&line[start..]);
    sentences
}

fn keep_in_sentence(sentence: &str, is_allowed: IsAllowed<'_>) -> String {
    if is_allowed(sentence) {
        return sentence.to_owned();
    }

    let words = sentence.trim_end_matches(SENTENCE_ENDS);
    let full_stop = &sentence[words.len()..];
    let before_key = words.split(START).next().unwrap_or_default();
    let fact_end = before_key.rfind(": ").max(before_key.rfind("; "));
    let (fact, offer) = words.split_at(fact_end.map_or(0, |at| at + 2));

    match (fact, keep_alternatives(offer, is_allowed)) {
        ("", None) => String::new(),
        (_, None) => format!("{}{full_stop}", fact.trim_end_matches([':', ';', ' '])),
        (_, Some(offer)) => format!("{fact}{offer}{full_stop}"),
    }
}

/// Shortens an offer such as `Press a to add one, D to draw lots, or i to import`. Returns `None` if nothing is left.
fn keep_alternatives(offer: &str, is_allowed: IsAllowed<'_>) -> Option<String> {
    let mut kept = alternatives(offer);
    kept.retain(|alternative| is_allowed(alternative));

    let last = kept.pop()?;
    let conjunction = if offer.contains(OR) { OR } else { ", " };
    let rest = if kept.is_empty() { last.to_owned() } else { format!("{}{conjunction}{last}", kept.join(", ")) };

    // The first alternative may have taken the verb or the capital letter with it.
    let verb = ["Press ", "press "].into_iter().find(|verb| offer.starts_with(verb));
    if rest.starts_with(START) {
        return Some(format!("{}{rest}", verb.unwrap_or_default()));
    }
    Some(if offer.starts_with(char::is_uppercase) { capitalised(&rest) } else { rest })
}

fn alternatives(offer: &str) -> Vec<&str> {
    let mut alternatives = Vec::new();
    let mut start = 0;
    for (at, comma) in offer.match_indices(", ") {
        let separator = if offer[at..].starts_with(OR) { OR } else { comma };
        if separator == OR || offer[at + comma.len()..].starts_with(START) {
            alternatives.push(&offer[start..at]);
            start = at + separator.len();
        }
    }

    alternatives.push(&offer[start..]);
    alternatives
}

fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}
