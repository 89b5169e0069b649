//! Arguments of the `quiz` subcommands, which manage quizzes and exams.

use clap::Args;

/// The end of the help of `quiz create`.
pub const EXAMPLE: &str = concat!("An example of the file:\n\n", include_str!("example.toml"));

/// How to regrade a question. Exactly one of these options is required.
#[derive(Args, Debug, Default)]
#[group(required = true, multiple = false)]
#[allow(clippy::struct_excessive_bools, reason = "each bool is a command-line flag")]
pub struct RegradeArgs {
    /// Also count these answer options as correct. Give their numbers, such as 2 or 1,3.
    #[arg(long, value_delimiter = ',')]
    pub also_right: Vec<u32>,
    /// Also accept this typed answer.
    #[arg(long)]
    pub also_accept: Option<String>,
    /// Give full points to everyone who was asked the question.
    #[arg(long)]
    pub full_points: bool,
    /// Drop the question. Its points are shared among the other questions.
    #[arg(long)]
    pub drop: bool,
    /// Score earlier attempts by the question's current answer key.
    #[arg(long)]
    pub new_key: bool,
    /// Undo earlier regrades of the question.
    #[arg(long)]
    pub as_it_says: bool,
}

#[cfg(test)]
mod tests {
    /// The example in `--help` must parse, and must also appear in the instructor guide.
    #[test]
    fn help_example_parses_and_matches_guide() {
        let example = include_str!("example.toml");
        assert_eq!(lectern_course::questions::read_quiz(example).map(|quiz| quiz.entries.len()), Ok(2));
        assert!(include_str!("../../../../docs/teaching/quizzes.md").contains(example));
    }
}
