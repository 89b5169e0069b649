//! Decides which topic "quiz me" asks the cluster for. The cluster then finds the topic by its words.

use super::intent::{has_only, lacks_subject};

/// Returns the topic to ask for, or an empty text for any.
///
/// `guessed` is the topic that the tutor recognises in the conversation. `released` are the topics that have practice
/// questions.
pub(crate) fn choose(message: &str, guessed: Option<&str>, released: &[String]) -> String {
    let message = message.to_lowercase();
    let typed = message.split_once(" on ").map(|(_, name)| name.trim_end_matches(['.', '?', '!']).trim());
    let Some(typed) = typed.filter(|name| !lacks_subject(name)) else { return guessed.unwrap_or_default().into() };

    // "Nested loops" stands for "loops" only if no released topic has both words.
    let is_released = released.iter().any(|topic| has_only(typed, topic));
    match guessed {
        Some(guessed) if !is_released && typed.contains(guessed.trim_end_matches('s')) => guessed.into(),
        _ => typed.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn released_topic_wins_over_a_guess() {
        let released = ["loops", "nested loops", "conditionals and recursion"].map(String::from);
        for (message, guessed, expected) in [
            ("Quiz me on nested loops!", Some("loops"), "nested loops"),
            ("quiz me on recursion", Some("loops"), "recursion"),
            ("quiz me on endless loops", Some("loops"), "loops"),
            ("quiz me on trees", Some("loops"), "trees"),
            ("quiz me on this", Some("loops"), "loops"),
            ("quiz me", None, ""),
        ] {
            assert_eq!(choose(message, guessed, &released), expected, "{message}");
        }
    }
}
