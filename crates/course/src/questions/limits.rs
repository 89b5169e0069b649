//! Size limits for importing files of quiz questions.
//!
//! A small file can expand to a lot of text on import. Each question gets a copy of its category name, and of any
//! reading passage before it. If a question is split into parts, each part also gets a copy of the original question.
//! The limits therefore apply both to each question and to the total of all questions in a file.

use lectern_proto::v1::ItemContent;

use crate::questions::Problem;
use crate::questions::html::without_base64;
use crate::questions::xml::Element;

/// The maximum number of questions in a file, including those that the import skips.
pub(crate) const MAX_QUESTIONS: usize = 50_000;
/// The maximum number of XML elements in a file or an archive.
pub(crate) const MAX_ELEMENTS: usize = 2_000_000;
/// The maximum total size of a file's questions.
const MAX_TOTAL_BYTES: usize = 64 << 20;
/// The maximum size of one question's source text, not counting embedded pictures.
const MAX_QUESTION_BYTES: usize = 256 << 10;
/// The maximum number of XML elements in one question.
const MAX_QUESTION_ELEMENTS: usize = 20_000;
/// The maximum number of answers in one question.
const MAX_ANSWERS: usize = 500;
/// The names of the XML elements that occur once per answer in a question.
const PER_ANSWER: [&str; 6] = ["answer", "subquestion", "selectoption", "dragbox", "itemfeedback", "respcondition"];

/// Counts the questions of a file and their size.
#[derive(Default)]
pub(crate) struct Budget {
    questions: usize,
    bytes: usize,
}

impl Budget {
    pub(crate) fn add(&mut self, item: &ItemContent) {
        let options = item.options.iter().flat_map(|option| [&option.text, &option.feedback]);
        let texts = [&item.prompt, &item.feedback, &item.right_feedback, &item.wrong_feedback];
        let texts = texts.into_iter().chain(options).chain(&item.topics).chain(&item.accepted);
        self.bytes += texts.map(|text| size_of::<String>() + text.len()).sum::<usize>();
        self.questions += 1;
    }

    pub(crate) fn add_skipped(&mut self) {
        self.questions += 1;
    }

    /// Returns an error if the file has exceeded a limit.
    pub(crate) fn check(&self) -> Result<(), Problem> {
        if self.questions > MAX_QUESTIONS {
            return Err(too_many_questions());
        }
        if self.bytes > MAX_TOTAL_BYTES {
            let message = format!("its questions have more than {} MiB of text; split the file", MAX_TOTAL_BYTES >> 20);
            return Err(Problem::new(1, message));
        }
        Ok(())
    }
}

pub(crate) fn too_many_questions() -> Problem {
    Problem::new(1, format!("it has more than {MAX_QUESTIONS} questions; split the file"))
}

pub(crate) fn too_many_elements() -> Problem {
    Problem::new(1, format!("it has more than {MAX_ELEMENTS} XML elements; export fewer questions at once"))
}

/// Refuses a question whose text is too long.
pub(crate) fn check_text(text: &str) -> Result<(), String> {
    check_bytes(without_base64(text).len())
}

/// Rejects an XML question that is too long or has too many parts.
pub(crate) fn check_element(question: &Element) -> Result<(), String> {
    let (mut elements, mut bytes, mut answers) = (0, 0, [0; PER_ANSWER.len()]);
    question.visit(&mut |element| {
        elements += 1;
        // In Moodle XML, a `file` element holds a picture.
        if element.name != "file" {
            bytes +=
                without_base64(if element.markup.is_empty() { element.text.trim() } else { &element.markup }).len();
        }
        if let Some(kind) = PER_ANSWER.iter().position(|name| *name == element.name) {
            answers[kind] += 1;
        }
    });
    if elements > MAX_QUESTION_ELEMENTS {
        return Err(format!("a question was left out: it has more than {MAX_QUESTION_ELEMENTS} XML elements"));
    }
    answers.into_iter().try_for_each(check_answers)?;
    check_bytes(bytes)
}

/// Refuses a question with too many answers.
pub(crate) fn check_answers(count: usize) -> Result<(), String> {
    if count > MAX_ANSWERS {
        return Err(format!("a question was left out: it has more than {MAX_ANSWERS} answers"));
    }
    Ok(())
}

fn check_bytes(bytes: usize) -> Result<(), String> {
    if bytes > MAX_QUESTION_BYTES {
        return Err(format!("a question was left out: it has more than {} KiB of text", MAX_QUESTION_BYTES >> 10));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::questions::read_question_bytes;

    fn refusal(file: &str) -> String {
        read_question_bytes(file.as_bytes(), None).unwrap_err().message
    }

    fn first_note(file: &str) -> String {
        read_question_bytes(file.as_bytes(), None).unwrap().notes.remove(0).message
    }

    #[test]
    fn rejects_file_with_too_many_questions() {
        let moodle = format!("<quiz>{}</quiz>", "<question type='x'/>".repeat(50_001));
        let qti = format!("<questestinterop>{}</questestinterop>", "<item/>".repeat(50_001));
        for file in ["a {T}\n\n".repeat(50_001), moodle, qti] {
            assert!(refusal(&file).contains("more than 50000 questions"));
        }
    }

    #[test]
    fn category_copied_into_questions_counts_toward_size_limit() {
        let file = format!("$CATEGORY: {}\n\n{}", "c".repeat(100_000), "a {T}\n\n".repeat(1_000));
        assert!(refusal(&file).contains("more than 64 MiB"));
    }

    #[test]
    fn huge_question_is_left_out() {
        assert!(first_note(&format!("{} {{T}}", "a".repeat(300_000))).contains("more than 256 KiB"));
        let moodle = format!("<quiz><question type='numerical'>{}</question></quiz>", "<answer/>".repeat(501));
        assert!(first_note(&moodle).contains("more than 500 answers"));
        let labels = format!("<response_lid>{}</response_lid>", "<response_label/>".repeat(501));
        let qti = format!("<questestinterop><item><presentation>{labels}</presentation></item></questestinterop>");
        assert!(first_note(&qti).contains("more than 500 answers"));
    }

    #[test]
    fn size_limit_ignores_embedded_pictures() {
        let file = format!("[html]<p>Which? <img src='data:image/png;base64,{}'></p> {{T}}", "A".repeat(1_000_000));
        assert_eq!(read_question_bytes(file.as_bytes(), None).unwrap().questions.len(), 1);
    }
}
