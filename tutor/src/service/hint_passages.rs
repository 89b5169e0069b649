//! Chooses the passages that serve as hints, if an assignment's task names the materials that it builds on.
//!
//! A task is a poor search query: its everyday words, such as "read" and "file", match headings all over the course.

use std::collections::{HashMap, HashSet};

use lectern_search::{Passage, content_words, stemmed};

/// Later passages share too little with the task to help.
const MAX_HINTS: usize = 3;
/// How much more a word counts if the task writes it as code.
const CODE_WEIGHT: f32 = 3.0;

/// Returns true if `task` names a material, by its title or by a numbered short title such as "Chapter 2".
pub(super) fn names_material(task: &str, title: &str) -> bool {
    let task = stemmed(task);
    let short_title = title.split_once(':').map(|(start, _)| start).filter(|it| it.contains(char::is_numeric));

    // A title of one word is also an ordinary word.
    let mut names = std::iter::once(title).chain(short_title).map(stemmed).filter(|name| name.len() > 1);
    names.any(|name| task.windows(name.len()).any(|words| words == name))
}

/// Returns the passages that share the most with the task, best first. A word counts more if fewer passages have it.
pub(super) fn closest(task: &str, passages: Vec<Passage>) -> Vec<Passage> {
    let vocabularies: Vec<HashSet<String>> =
        passages.iter().map(|it| stemmed(&format!("{}\n{}", it.title, it.text())).into_iter().collect()).collect();

    let mut scores = vec![0.0; passages.len()];
    for (word, weight) in weighted_words(task) {
        let matches: Vec<usize> = (0..passages.len()).filter(|at| vocabularies[*at].contains(&word)).collect();
        let share = weight / f32::from(u16::try_from(matches.len()).unwrap_or(u16::MAX));
        for at in matches {
            scores[at] += share;
        }
    }

    let mut ranked: Vec<(f32, Passage)> = scores.into_iter().zip(passages).filter(|(score, _)| *score > 0.0).collect();
    ranked.sort_by(|(a, _), (b, _)| b.total_cmp(a));
    ranked.into_iter().take(MAX_HINTS).map(|(_, passage)| passage).collect()
}

/// Returns the task's words without its numbers. They are sorted, so that the scores are rounded alike in every run.
fn weighted_words(task: &str) -> Vec<(String, f32)> {
    let mut weights: HashMap<String, f32> = content_words(task).into_iter().map(|word| (word, 1.0)).collect();
    for prose in task.split("```").step_by(2) {
        let code = prose.split('`').skip(1).step_by(2);
        weights.extend(code.flat_map(content_words).map(|word| (word, CODE_WEIGHT)));
    }

    let mut words: Vec<_> = weights.into_iter().filter(|(word, _)| !word.chars().all(char::is_numeric)).collect();
    words.sort_by(|(a, _), (b, _)| a.cmp(b));
    words
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::passage;

    #[test]
    fn recognises_named_materials() {
        let task = "Read *Chapter 2* and the style guide. Trees are hard.";
        for (title, is_named) in
            [("Chapter 2: Heaps", true), ("Style guide", true), ("Chapter 21: Tries", false), ("Trees", false)]
        {
            assert_eq!(names_material(task, title), is_named, "{title}");
        }
    }

    #[test]
    fn code_and_rare_words_rank_first() {
        let texts = ["A program reads a file.", "A program has 12 lines.", "`<<` shifts bits.", "Pointers dangle."];
        let passages = (1..).zip(texts).map(|(page, text)| passage(page, text)).collect();

        let hints = closest("Write a program that reads 12 flags. Use `<<`.", passages);
        assert_eq!(hints.iter().map(Passage::page).collect::<Vec<_>>(), [3, 1, 2]);
    }

    #[test]
    fn sample_homework_gets_its_topics() {
        let notes = include_str!("../../../data/sample-course/src/01-values-and-names.md");
        let task = include_str!("../../../data/sample-course/assignments/hw1/task.md").rsplit("+++").next().unwrap();
        let section = |text: &str| Passage { title: text.lines().next().unwrap().into(), ..passage(1, text) };
        let sections = notes.split("\n## ").map(section).filter(Passage::explains).collect();

        let titles: Vec<String> = closest(task, sections).into_iter().map(|it| it.title).collect();
        for needed in ["Division and remainder", "Input and output"] {
            assert!(titles.iter().any(|title| title == needed), "{titles:?}");
        }
    }
}
