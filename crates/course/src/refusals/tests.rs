use std::collections::BTreeMap;

use crate::folder::{Today, read};

const COURSE: &str = "course.toml";
const TASK: &str = "assignments/a/task.md";
const RUBRIC: &str = "assignments/a/rubric.toml";
const QUIZ: &str = "assignments/q/quiz.toml";
const QUESTIONS: &str = "questions/a.toml";

/// Adds settings to one file of a correct folder, and returns the refusals.
fn refusals(changed: &str, settings: &str) -> Vec<String> {
    let mut files: BTreeMap<String, Vec<u8>> = [
        (COURSE, "format = 2\nslug = 'cs1'\ntitle = 'One'\ntime_zone = 'UTC'\nsections = ['B']\n…"),
        (TASK, "+++\ntitle = 'A'\ncloses = 2027-01-26\n…\n+++\n"),
        (RUBRIC, "[[criterion]]\ntitle = 'Style'\npoints = 5\n…"),
        (QUIZ, "[[entry]]\nitem = 'why'\n…"),
        (QUESTIONS, "[[item]]\nkey = 'why'\nkind = 'essay'\nprompt = 'Why?'\n…"),
        ("assignments/a/tests/test_a.py", ""),
        ("assignments/q/task.md", "+++\ntitle = 'Q'\n+++\n"),
    ]
    .map(|(path, text)| (path.into(), text.replace('…', if path == changed { settings } else { "" }).into()))
    .into();
    read(&mut files, &Today::default()).unwrap().refusals.into_iter().map(|(_, message)| message).collect()
}

#[test]
fn refusals_name_their_file_and_line() {
    assert_eq!(refusals(COURSE, ""), [""; 0]);
    for (path, settings, expected) in [
        (COURSE, "grace_seconds = 90000", "6: 90000 seconds are too many"),
        (COURSE, "[[group]]\nkey = 'labs'\nweight = 120", "8: a percentage can't be above 100"),
        (TASK, "extensions = ['*.py']", "4: `*.py` is not an extension"),
        (TASK, "anonymous = true\npost_manually = false", "4: anonymous grading needs"),
        (TASK, "section.B.due = 2027-02-01", "4: for this section too"),
        (TASK, "checker.criteria.tests = ['a']", "4: there is no criterion `tests`; use style"),
        (RUBRIC, "key = 'Code Style'", "1: `Code Style` is not a key"),
        (RUBRIC, "[[criterion.level]]\ntitle = 'Good'\npoints = 6", "4: a level's points"),
        (QUIZ, "[[entry]]\nitem = 'why'", "3: the quiz has this question twice"),
        (QUIZ, "[[entry]]\ndraw = 1\npoints = 1", "3: the entry draws 1, but has only 0"),
        (QUESTIONS, "accepted = ['yes']", "5: this kind of question can't have `accepted`"),
        (QUESTIONS, "case_sensitive = true", "5: this kind of question can't have `case_sensitive`"),
        (
            QUESTIONS,
            "[[item]]\nkey = 'how'\nkind = 'essay'\nprompt = 'How?'\nvariant_of = 'why'\npools = 'all'",
            "10: a variant can't be in a quiz's pool",
        ),
    ] {
        let found = refusals(path, settings);
        assert!(found.len() == 1 && found[0].starts_with(&format!("{path}:{expected}")), "{settings}: {found:?}");
    }
}
