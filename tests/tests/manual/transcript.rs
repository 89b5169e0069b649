//! Reads the steps of a tutorial, and compares its output with that of the programs.
//!
//! In a `console` block, a line that begins with `$ ` is a command, and the lines below it are its output. `…` stands
//! for any text. Dates, ids and spacing may differ. A comment directly above a block changes its meaning:
//!
//! * `<!-- file: PATH -->`: the reader saves the block as this file.
//! * `<!-- repeat -->`: the output appears only after a while, so the commands are repeated.
//! * `<!-- varies -->`: numbers may differ too, such as that of the leader.

pub(super) enum Step {
    Save { path: String, content: String },
    Run(Example),
}

#[derive(Default)]
pub(super) struct Example {
    pub(super) command: String,
    pub(super) output: String,
    pub(super) is_repeated: bool,
    numbers_vary: bool,
}

pub(super) fn steps(page: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    let parts: Vec<&str> = page.split("\n```").collect();
    for pair in parts.as_chunks::<2>().0 {
        let above = pair[0].rsplit('\n').next().unwrap_or_default();
        let comment = above.strip_prefix("<!-- ").and_then(|it| it.strip_suffix(" -->")).unwrap_or_default();
        let (language, block) = pair[1].split_once('\n').expect("the block has a line");
        if let Some(path) = comment.strip_prefix("file: ") {
            steps.push(Step::Save { path: path.to_owned(), content: format!("{block}\n") });
        } else if language == "console" {
            for example in format!("\n{block}").replace("\\\n", "").split("\n$ ").skip(1) {
                let (command, output) = example.split_once('\n').unwrap_or((example, ""));
                steps.push(Step::Run(Example {
                    command: command.to_owned(),
                    output: output.to_owned(),
                    is_repeated: comment == "repeat",
                    numbers_vary: comment == "varies",
                }));
            }
        }
    }
    steps
}

impl Example {
    pub(super) fn matches(&self, actual: &str) -> bool {
        let actual = self.stable_words(actual);
        let expected = self.stable_words(&self.output);
        let mut pieces = expected.split(|word| *word == "…");
        let Some(mut rest) = actual.strip_prefix(pieces.next().unwrap_or_default()) else { return false };
        let Some(last) = pieces.next_back() else { return rest.is_empty() };
        for piece in pieces.filter(|piece| !piece.is_empty()) {
            let Some(at) = rest.windows(piece.len()).position(|window| window == piece) else { return false };
            rest = &rest[at + piece.len()..];
        }
        rest.ends_with(last)
    }

    /// Returns the words of `text`, with a placeholder for each one that depends on when and where it was printed.
    fn stable_words<'a>(&self, text: &'a str) -> Vec<&'a str> {
        text.split_whitespace().map(|word| if self.varies(word) { "(varies)" } else { word }).collect()
    }

    fn varies(&self, word: &str) -> bool {
        let word = word.trim_matches(|it: char| !it.is_alphanumeric());
        let has_digit = word.contains(|it: char| it.is_ascii_digit());
        let is_time = word.contains(':') || word.parse::<jiff::civil::Date>().is_ok();
        let is_id = word.len() >= 12 && word.chars().all(char::is_alphanumeric);
        matches!(word, "CET" | "CEST") || (has_digit && (self.numbers_vary || is_time || is_id))
    }
}

#[test]
fn dates_may_differ_but_scores_may_not() {
    let example = Example { output: "Due 2027-01-04 23:59 CET\nGrade: 9 of 10".into(), ..Example::default() };
    assert!(example.matches("Due  2027-07-16 08:00 CEST\nGrade: 9 of 10\n"));
    assert!(!example.matches("Due 2027-07-16 08:00 CEST\nGrade: 8 of 10"));
    assert!(!example.matches("Due 2027-07-16 08:00 CEST\nGrade: 9 of 10\nwarning"));
}

#[test]
fn ellipsis_skips_text() {
    let example = Example { output: "a\n…\nc … e".into(), ..Example::default() };
    assert!(example.matches("a b b c d e") && example.matches("a c e"));
    assert!(!example.matches("a b d e") && !example.matches("a c e f") && !example.matches("b c e"));
}
