//! Says how to regrade the quizzes whose answer keys a course folder has corrected.

use std::collections::BTreeMap;

/// This many corrected questions on one topic get a single command.
const MIN_FOR_TOPIC: usize = 3;

/// The numbers of the corrected questions, by the quiz that asked them and their first topic.
#[derive(Default)]
pub(super) struct OldKeys(BTreeMap<(String, Option<String>), Vec<u32>>);

impl OldKeys {
    pub(super) fn add(&mut self, quiz: String, topic: Option<String>, number: u32) {
        self.0.entry((quiz, topic)).or_default().push(number);
    }

    pub(super) fn notes(&self, course: &str) -> Vec<String> {
        let mut notes = Vec::new();
        for ((quiz, topic), numbers) in &self.0 {
            let targets = match topic {
                Some(topic) if numbers.len() >= MIN_FOR_TOPIC => {
                    vec![format!("--topic {}", shell_words::quote(topic))]
                }
                _ => numbers.iter().map(u32::to_string).collect(),
            };
            for target in targets {
                notes.push(format!(
                    "Attempts in {quiz} were scored by the old answer key. To regrade them: quiz regrade {course}/{quiz} \
                     {target} --new-key --reason TEXT"
                ));
            }
        }
        notes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variants_share_one_command() {
        let mut old_keys = OldKeys::default();
        for (number, topic) in [(1, "loops"), (2, "sums"), (3, "sums"), (4, "sums")] {
            old_keys.add("quiz1".into(), Some(topic.into()), number);
        }

        let [single, variants] = &old_keys.notes("cs101")[..] else { panic!("expected two notes") };

        assert!(single.contains("quiz regrade cs101/quiz1 1 --new-key"), "{single}");
        assert!(variants.contains("quiz regrade cs101/quiz1 --topic sums --new-key"), "{variants}");
    }
}
