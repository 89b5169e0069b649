//! Answers questions about using Lectern, which neither a course's pages nor a language model know.

use super::context::QuestionContext;
use super::intent::{has_only, has_phrase};
use super::named_work;

/// What the tutor says about itself.
pub(crate) const ABOUT: &str = "The tutor answers from your course's pages and your own results. Ask it about a term, an error \
    message or a rule of the course. You can also ask \"what is due this week?\", \"why do my tests fail?\" or \"what should I \
    practise?\"";

/// Words that any of the questions may have.
const COMMON_WORDS: &str = "assignment homework hw code program file solution class course lectern exactly supposed";

struct Topic {
    /// The question has one of these comma-separated phrases.
    phrases: &'static str,
    /// Other words that it may have.
    words: &'static str,
    /// `WORK` stands for the assignment, and `COURSE` for the course.
    answer: &'static str,
}

const TOPICS: &[Topic] = &[
    Topic {
        phrases: "what can you do,what can you help,who are you,what are you,how can you help,what can i ask,what do you do,tutor work,use the tutor",
        words: "",
        answer: ABOUT,
    },
    Topic {
        phrases: "run the tests,run tests,run my tests,public tests,test my code before,test my program before,check my code before,test before",
        words: "before locally myself submit own computer",
        answer: "Open the assignment and press `t`. If it has public tests, you can run them there without submitting. On the \
                 command line: `lectern-student test run WORK FILE…`",
    },
    Topic {
        phrases: "how do i submit,how to submit,how can i submit,how do we submit,how should i submit,where do i submit,how do i hand,\
                  where do i hand,how do i turn in,where do i turn in,how do i upload,where do i upload",
        words: "",
        answer: "Open the assignment and press `f` to choose your files, or `e` to write a text. You get a receipt once the server \
                 has your work. On the command line: `lectern-student submit WORK FILE…`",
    },
    Topic {
        phrases: "ask for an extension,request an extension,i get an extension",
        words: "deadline",
        answer: "Open the assignment and press `m` to send your instructor a request. For the course's rules, ask about late work.",
    },
    Topic {
        phrases: "regrade,dispute,appeal",
        words: "ask request grade",
        answer: "Once the grade is posted, say what should be checked again: `lectern-student regrade request WORK --body TEXT`",
    },
    Topic {
        phrases: "how do i contact,how can i contact,how do i reach,how can i reach,talk to,speak to,how do i ask the,how do i ask a,\
                  can i ask a human,how do i message",
        words: "instructor professor prof teacher lecturer ta staff person human real",
        answer: "In the chat, \"ask a person\" sends it to the staff. For a new question, open the course's threads and press \
                 `a`, or run `lectern-student ask COURSE QUESTION`.",
    },
    Topic {
        phrases: "find the lecture notes,find the notes,find the slides,find the lecture slides,find the course materials,find the materials,\
                  where are the lecture notes,where are the notes,where are the slides,find the syllabus,where is the syllabus",
        words: "",
        answer: "Open the course and press `2` for its materials, or `S` for the syllabus. On the command line: \
                 `lectern-student material list COURSE`",
    },
];

/// Answers a question that only asks how to do something in Lectern. Returns `None` for any other.
pub(crate) fn answer(asked: &QuestionContext) -> Option<String> {
    let rest = named_work::without_name(asked, &asked.text);
    let fits = |it: &&Topic| {
        has_phrase(&rest, it.phrases) && has_only(&rest, &format!("{} {} {COMMON_WORDS}", it.phrases, it.words))
    };
    let topic = TOPICS.iter().find(fits)?;

    let slug = named_work::meant_or_current(asked, &asked.text).map_or("ASSIGNMENT", |it| &it.slug);
    Some(topic.answer.replace("COURSE", &asked.course).replace("WORK", &format!("{}/{slug}", asked.course)))
}
