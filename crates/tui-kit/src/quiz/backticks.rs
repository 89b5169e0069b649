//! Decides whether a question's backticks only mark code, or belong to what is asked.

use lectern_proto::v1;

use crate::widgets::markdown::Backticks;

/// Hides a question's backticks, unless the answer may depend on them.
pub fn backticks_of(question: &v1::Question) -> Backticks {
    let mut texts = question.options.iter().chain([&question.prompt]);
    let mut right_texts = question.result.iter().flat_map(|result| &result.right_texts);

    let matter = texts.any(|text| has_own_backticks(text))
        || right_texts.any(|text| text.contains('`'))
        || tell_options_apart(&question.options);
    if matter { Backticks::Shown } else { Backticks::Hidden }
}

fn tell_options_apart(options: &[String]) -> bool {
    let mut bare: Vec<String> = options.iter().map(|option| option.replace('`', "")).collect();
    bare.sort_unstable();
    bare.dedup();
    bare.len() < options.len()
}

/// Returns true if `text` speaks of backticks, or has code that uses them.
fn has_own_backticks(text: &str) -> bool {
    let lower = text.to_lowercase();
    // Between two backticks, an author has already said which ones are code.
    let mut lines = text.lines().filter(|line| !line.contains("``"));

    ["backtick", "backquote"].iter().any(|word| lower.contains(word))
        || lectern_documents::markdown::code_in_blocks(text).contains('`')
        || lines.any(has_backtick_syntax)
}

/// Recognises Haskell's infix calls, the shell's substitutions and JavaScript's templates.
fn has_backtick_syntax(line: &str) -> bool {
    let parts: Vec<&str> = line.split('`').collect();
    parts.windows(3).step_by(2).any(|window| {
        let [before, code, after] = *window else { return false };
        let is_infix = before.trim_end().ends_with(char::is_numeric)
            && code.chars().all(char::is_alphabetic)
            && after.trim_start().starts_with(char::is_numeric);
        is_infix || before.ends_with('=') || code.contains("${")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asking(prompt: &str) -> v1::Question {
        v1::Question { prompt: prompt.into(), ..Default::default() }
    }

    #[test]
    fn marks_around_code_are_hidden() {
        for prompt in ["What is `17 // 5`?", "Is `a` like `b`?", "Try `` 7 `div` 2 ``.", "Run:\n```\nf(1)\n```"] {
            assert_eq!(backticks_of(&asking(prompt)), Backticks::Hidden, "{prompt}");
        }
    }

    #[test]
    fn backticks_that_may_be_asked_about_stay() {
        for prompt in [
            "What is 7 `div` 2?",
            "After today=`date`, what is in it?",
            "What does `a ${b}` give?",
            "What do the Backticks in `ls` do?",
            "Run:\n```sh\necho `date`\n```",
        ] {
            assert_eq!(backticks_of(&asking(prompt)), Backticks::Shown, "{prompt}");
        }
    }

    #[test]
    fn right_answer_is_shown_as_it_must_be_typed() {
        let result = v1::QuestionResult { right_texts: vec!["`date`".into()], ..Default::default() };
        let question = v1::Question { result: Some(result), ..asking("How do you insert the date?") };

        assert_eq!(backticks_of(&question), Backticks::Shown);
    }
}
