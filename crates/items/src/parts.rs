//! Questions with several answers: pairs, categories, blanks. Lectern asks one thing at a time, so that each answer becomes a question.

use lectern_proto::v1::{ItemContent, ItemKind, ItemOption};

/// A blank that another question asks for.
pub(crate) const OTHER_BLANK: &str = "[…]";
/// Answers that a question may have: all of its text goes along with each.
const MOST: usize = 50;
/// The largest prompt, in bytes.
const ROOM: usize = 16 * 1024;

/// Divides the points of a question. The parts add up to them.
pub(crate) fn shares(points: i64, count: usize) -> impl Iterator<Item = i64> {
    let count = i64::try_from(count).unwrap_or(i64::MAX).max(1);
    (0..count).map(move |at| points / count + i64::from(at < points % count))
}

/// Says what became of a question with so many pairs, categories or blanks.
pub(crate) fn remark(count: usize, parts: &str) -> String {
    format!("its {count} {parts} became {count} questions, which share its points")
}

/// Refuses a question of which too much would become of it.
pub(crate) fn check(text: &str, count: usize, parts: &str) -> Result<(), String> {
    if count > MOST {
        return Err(format!(
            "a question with {count} {parts} was left out: divide it into questions with at most {MOST}"
        ));
    }
    if text.len() > ROOM {
        return Err(format!("a question with {parts} was left out: its text has more than {} KiB", ROOM >> 10));
    }
    Ok(())
}

/// Asks for the partner of each in a choice between all partners. Those without anything to match are wrong everywhere.
pub(crate) fn of_pairs(whole: &ItemContent, pairs: &[(String, String)]) -> Result<Vec<ItemContent>, String> {
    let mut partners: Vec<&str> = pairs.iter().map(|(_, partner)| &**partner).collect();
    // In the order of the pairs the first question would have the first option, and so on.
    partners.sort_unstable();
    partners.dedup();
    let asked: Vec<&(String, String)> = pairs.iter().filter(|(asked, _)| !asked.is_empty()).collect();
    check(&whole.prompt, asked.len(), "pairs")?;
    crate::limits::check_answers(partners.len())?;
    if asked.is_empty() || partners.len() < 2 || partners.contains(&"") {
        return Err("a matching question was left out: it needs two pairs with different answers".into());
    }
    let question = |((asked, right), points): (&(String, String), i64)| {
        let option = |text: &&str| ItemOption { text: (*text).into(), right: text == right, ..ItemOption::default() };
        let prompt = format!("{}\n\n{asked}", whole.prompt).trim_start().to_owned();
        let options = partners.iter().map(option).collect();
        ItemContent { kind: ItemKind::Choice.into(), prompt, points, options, ..whole.clone() }
    };
    Ok(asked.iter().copied().zip(shares(whole.points, asked.len())).map(question).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_add_up_to_the_whole() {
        assert_eq!(shares(10_000, 3).collect::<Vec<_>>(), [3_334, 3_333, 3_333]);
        assert_eq!(shares(0, 2).collect::<Vec<_>>(), [0, 0]);
    }
}
