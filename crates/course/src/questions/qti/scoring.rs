//! Reads a QTI item's scoring rules and finds the feedback linked to its answers.

use lectern_grading::decimal::Decimal;

use crate::questions::numbers;
use crate::questions::xml::Element;

/// A scoring rule, which awards points if the response meets a condition.
pub(super) struct Rule<'a> {
    pub condition: &'a Element,
    pub points: Decimal,
}

/// Returns the item's scoring rules that award points. Also returns the highest score awarded by a single rule.
pub(super) fn rules(item: &Element) -> (Vec<Rule<'_>>, Option<Decimal>) {
    let zero = numbers::parse_rounded("0");
    let conditions = item.descendants("respcondition").into_iter().filter_map(|respcondition| {
        let scores =
            respcondition.children.iter().filter(|set| set.name == "setvar" && set.attribute("action") != "Subtract");
        let scores = scores.filter_map(|set| match set.text.trim() {
            "" => None,
            // Blackboard writes `SCORE.max` for full points.
            text if text.contains("max") => numbers::parse_rounded("100"),
            text => numbers::parse_rounded(text),
        });
        let points = scores.max().filter(|points| Some(*points) > zero)?;
        Some(Rule { condition: respcondition.child("conditionvar")?, points })
    });
    let rules: Vec<Rule<'_>> = conditions.collect();
    let max_points = rules.iter().map(|rule| rule.points).max();
    (rules, max_points)
}

/// Returns a condition's comparison elements that have the given `name`. Skips comparisons that are negated by `not`.
pub(super) fn comparisons<'a>(condition: &'a Element, name: &str) -> Vec<&'a Element> {
    let mut found = Vec::new();
    for child in condition.children.iter().filter(|child| child.name != "not") {
        if child.name == name {
            found.push(child);
        }
        found.extend(self::comparisons(child, name));
    }
    found
}

/// Returns the identifier of the feedback specific to `answer`, if a condition links to such feedback.
pub(super) fn linked_feedback<'a>(item: &'a Element, answer: &str) -> Option<&'a str> {
    let shows = |it: &&Element| answers(it) == [answer];
    let links =
        item.descendants("respcondition").into_iter().filter(shows).flat_map(|it| it.descendants("displayfeedback"));
    links.map(|link| link.attribute("linkrefid")).find(|link| !is_general_feedback(link))
}

/// Returns true if the feedback `ident` belongs to a right answer. An answer is right if its condition sets the score,
/// or if the answer is listed in `accepted`.
pub(super) fn is_right_answer_feedback(item: &Element, ident: &str, accepted: &[String]) -> bool {
    let shows =
        |it: &&Element| it.descendants("displayfeedback").iter().any(|link| link.attribute("linkrefid") == ident);
    item.descendants("respcondition")
        .into_iter()
        .filter(shows)
        .any(|it| it.child("setvar").is_some() || accepted.iter().any(|text| answers(it).contains(&text.as_str())))
}

/// Returns the answers that a `respcondition` element compares a response with.
fn answers(respcondition: &Element) -> Vec<&str> {
    let compared = respcondition.child("conditionvar").map_or_default(|condition| comparisons(condition, "varequal"));
    compared.into_iter().map(|it| it.text.trim()).collect()
}

/// Returns true if the feedback `ident` is one of the three general kinds: for every answer, for every right answer, or
/// for every wrong answer.
pub(super) fn is_general_feedback(ident: &str) -> bool {
    matches!(ident, "general_fb" | "correct_fb" | "general_incorrect_fb")
}
