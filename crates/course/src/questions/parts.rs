//! Splits matching, categorization and fill-in-the-blank questions. A Lectern question asks for only one answer, so
//! each pair, category or blank becomes a separate question.

use lectern_proto::v1::{ItemContent, ItemKind, ItemOption};

/// The placeholder for a blank that a different question asks about.
pub(crate) const OTHER_BLANK: &str = "[…]";
/// The maximum number of parts in a question. The limit is needed because each part gets a copy of the whole prompt.
const MAX_PARTS: usize = 50;
const MAX_PROMPT_BYTES: usize = 16 * 1024;

/// Splits `points` into `count` nearly equal shares that add up to the exact total.
pub(crate) fn split_points(points: i64, count: usize) -> impl Iterator<Item = i64> {
    let count = i64::try_from(count).unwrap_or(i64::MAX).max(1);
    (0..count).map(move |at| points / count + i64::from(at < points % count))
}

/// Returns the remark for a question that was split into `count` questions. `parts` is a plural noun such as "pairs".
pub(crate) fn split_remark(count: usize, parts: &str) -> String {
    format!("its {count} {parts} became {count} questions, which share its points")
}

/// Rejects a question that has too many parts, or a prompt that is too long to copy into each part.
pub(crate) fn check_limits(text: &str, count: usize, parts: &str) -> Result<(), String> {
    if count > MAX_PARTS {
        return Err(format!(
            "a question with {count} {parts} was left out: divide it into questions with at most {MAX_PARTS}"
        ));
    }
    if text.len() > MAX_PROMPT_BYTES {
        return Err(format!(
            "a question with {parts} was left out: its text has more than {} KiB",
            MAX_PROMPT_BYTES >> 10
        ));
    }
    Ok(())
}

/// Splits a matching question into one choice question per pair. Each new question offers all right-hand sides as
/// options. A pair with an empty left-hand side doesn't become a question, but its right-hand side is offered as a
/// wrong option.
pub(crate) fn split_pairs(whole: &ItemContent, pairs: &[(String, String)]) -> Result<Vec<ItemContent>, String> {
    let mut partners: Vec<&str> = pairs.iter().map(|(_, partner)| &**partner).collect();
    // Sort the options. Otherwise the nth option would always be the answer to the nth question.
    partners.sort_unstable();
    partners.dedup();
    let asked: Vec<&(String, String)> = pairs.iter().filter(|(asked, _)| !asked.is_empty()).collect();
    check_limits(&whole.prompt, asked.len(), "pairs")?;
    crate::questions::limits::check_answers(partners.len())?;
    if asked.is_empty() || partners.len() < 2 || partners.contains(&"") {
        return Err("a matching question was left out: it needs two pairs with different answers".into());
    }
    let question = |((asked, right), points): (&(String, String), i64)| {
        let option = |text: &&str| ItemOption { text: (*text).into(), right: text == right, ..ItemOption::default() };
        let prompt = format!("{}\n\n{asked}", whole.prompt).trim_start().to_owned();
        let options = partners.iter().map(option).collect();
        ItemContent { kind: ItemKind::Choice.into(), prompt, points, options, ..whole.clone() }
    };
    Ok(asked.iter().copied().zip(split_points(whole.points, asked.len())).map(question).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sum_of_shares_equals_total_points() {
        assert_eq!(split_points(10_000, 3).collect::<Vec<_>>(), [3_334, 3_333, 3_333]);
        assert_eq!(split_points(0, 2).collect::<Vec<_>>(), [0, 0]);
    }
}
