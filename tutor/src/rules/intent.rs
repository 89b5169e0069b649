//! Recognises what kind of message a student sent. The rules know English, and a few phrases of other languages. A
//! message that they miss still reaches the model, with the dialogue.

use lectern_search::{content_words, stemmed};

use crate::answer::instructions::Style;

/// The words that the apps' keys send. A model understands any other wish from the dialogue.
const WISHES: [(Style, &str); 4] = [
    (Style::WorkedExample, "simpler,im lost,with an example"),
    (Style::Hints, "in full"),
    (Style::Questions, "shorter"),
    (Style::Deeper, "go deeper,deeper"),
];

/// Words that point back to an earlier message.
const PRONOUNS: &str = "it,that,them,there,these,they,this,those";

/// Words that name no subject.
const FILLERS: &str = "again another behind bit completely confused follow idea lost more one page paragraph question \
                       section sense simpler still totally";

/// Returns true if `text` has one of the comma-separated phrases, ignoring case, accents and endings.
pub(crate) fn has_phrase(text: &str, phrases: &str) -> bool {
    let spaced = |text: &str| format!(" {} ", stemmed(&text.replace(['\'', '’'], "")).join(" "));
    let text = spaced(text);
    phrases.split(',').any(|phrase| text.contains(&spaced(phrase)))
}

/// Returns true if `text` has no subject besides `words`.
pub(crate) fn has_only(text: &str, words: &str) -> bool {
    let allowed = stemmed(words);
    content_words(&text.replace(['\'', '’'], "")).iter().all(|stem| allowed.contains(stem))
}

pub(crate) fn is_small_talk(text: &str) -> bool {
    const PHRASES: &str = "hi,hello,hey,thanks,thx,bye,got it,makes sense,hallo,danke,hola,gracias,merci,bonjour";
    !text.contains('?')
        && has_phrase(text, PHRASES)
        && !has_phrase(text, "but,how,why,what,example,explain,show,dont,not")
        && has_only(text, &format!("{PHRASES} worked helped great cool lot perfect good clear tutor vielen muchas"))
}

/// Returns the style that a message asks for, if its first line says nothing else, as in "Shorter, please."
pub(crate) fn wished_style(text: &str) -> Option<Style> {
    let line = text.lines().next()?.to_lowercase().replace("please", "");
    let letters = |text: &str| text.replace(|c: char| !c.is_alphanumeric(), "");
    let line = letters(&line);
    WISHES.iter().find(|(_, phrases)| phrases.split(',').any(|phrase| letters(phrase) == line)).map(|(style, _)| *style)
}

pub(crate) fn wants_hint(text: &str) -> bool {
    has_phrase(text, "next hint,another hint,more hints,a hint,any hints,bigger hint,still stuck")
        || (has_phrase(text, "hint") && has_only(text, "hint"))
}

/// Returns true if a message only says how the last answer should go on.
pub(crate) fn only_steers(text: &str) -> bool {
    only_restyles(text) || (wants_hint(text) && has_only(text, &format!("bigger hint next stuck {FILLERS}")))
}

/// Returns true if a message only asks for the last answer in another style.
pub(crate) fn only_restyles(text: &str) -> bool {
    wished_style(text).is_some() && text.trim().lines().count() == 1
}

/// Returns true if the student wants a practice question.
pub(crate) fn wants_quiz(text: &str) -> bool {
    const MAX_WORDS: usize = 15;
    let phrases = "quiz me,test me,test my knowledge,ask me a question,ask me another,me a practice question,\
                   another practice question,me a practice problem,me some practice,me an exercise,want to practice,\
                   want to practise,frag mich ab,ponme a prueba";
    text.split_whitespace().count() <= MAX_WORDS && has_phrase(text, phrases) && !has_phrase(text, "dont,not,exam,will")
}

/// Returns true for questions like "What is this course about?".
pub(crate) fn wants_overview(text: &str, course: &str) -> bool {
    has_phrase(text, &format!("course,this class,the class,we learn,i learn,we cover,to learn,{course}"))
        && has_phrase(text, "about,learn,cover,overview,topics,teach,describe,like")
        && !has_phrase(text, "who,whos,when,where")
        && has_only(text, &format!("course class learn cover overview topics teach like all semester term {course}"))
}

/// Returns true for a request like "summarize chapter 2", if `title` is that of the chapter.
pub(crate) fn wants_summary(text: &str, title: &str) -> bool {
    const PHRASES: &str = "summarize,summarise,summary,recap,main points,key points,cover";
    // Students call the notes of a lecture by either word.
    let text = &text.to_lowercase().replace("lecture", "notes");
    let title = title.to_lowercase().replace("lecture", "notes");
    let short_title = title.split([':', ',']).next().unwrap_or_default();
    has_phrase(text, short_title) && has_phrase(text, PHRASES) && has_only(text, &format!("{PHRASES} {title}"))
}

/// Returns true if a message names no subject, like "why?" or "I'm still lost".
pub(crate) fn lacks_subject(text: &str) -> bool {
    has_only(text, FILLERS) || only_steers(text)
}

/// Returns true if a message can't be understood without the one before it.
pub(crate) fn is_follow_up(text: &str) -> bool {
    lacks_subject(text)
        || stemmed(text).first().is_some_and(|first| ["and", "but", "ok", "or", "so"].contains(&first.as_str()))
        || (has_phrase(text, PRONOUNS)
            && !has_phrase(text, "is there,are there,is it ok,is it okay,this course,this class"))
}

/// Returns true if a message is about the student's own work, or asks for it.
pub(crate) fn refers_to_work(text: &str) -> bool {
    has_phrase(
        text,
        "my,mine,solve,solution,answer,homework,the task,the assignment,the code,the program,part,full code,complete,whole code,\
         full program,whole program,finish,rest,next step,next line,first line,fix",
    ) || wants_hint(text)
}

/// Returns true if a message, in a chat about an assignment, is about that assignment rather than about a concept.
pub(crate) fn points_at_task(text: &str) -> bool {
    !is_general_question(text) && (refers_to_work(text) || names_part_of_work(text))
}

/// Returns true if a message asks what is required or allowed.
pub(crate) fn asks_for_rules(text: &str) -> bool {
    const PHRASES: &str = "should,i need,we need,have to,has to,must,supposed,allowed,required,may i,may we,\
                           can i use,can we use,ok to,okay to,for this";
    has_phrase(text, PHRASES) && !has_phrase(text, "when,why,how can,how do")
}

/// Returns true for "the output" or "the input", but not for "the input function".
fn names_part_of_work(text: &str) -> bool {
    const PARTS: &str = "case example expected file format function input output result test";
    const KINDS: &str = "function keyword method operator statement";

    let parts = stemmed(PARTS);
    let kinds = stemmed(KINDS);
    let stems = stemmed(text);
    stems.split(|stem| stem == "the").skip(1).any(|after| {
        after.first().is_some_and(|noun| parts.contains(noun)) && after.get(1).is_none_or(|next| !kinds.contains(next))
    })
}

pub(crate) fn changes_subject(text: &str) -> bool {
    has_phrase(
        text,
        "unrelated,in general,general question,different question,separate question,different topic,other topic,\
         another topic,new topic,something else,forget that,forget it,never mind,\
         andere frage,otra pregunta,autre question",
    )
}

/// Returns true if a message asks about a concept, and can be understood without what came before it.
pub(crate) fn is_general_question(text: &str) -> bool {
    let asks_concept = has_phrase(text, "what,how,example,show me a,explain,difference,when do,when should,why do");
    let is_definite = has_phrase(text, "the") && !has_phrase(text, "the difference,the notes,the lecture");
    let stands_alone = !lacks_subject(text) && !has_phrase(text, PRONOUNS) && !is_definite;
    !refers_to_work(text) && (changes_subject(text) || (asks_concept && stands_alone))
}

/// Returns true if a message asks to see how something is written or used. An example of input is about the task.
pub(crate) fn wants_example(text: &str) -> bool {
    (has_phrase(text, "example,show me,syntax,difference between")
        || (has_phrase(text, "how") && has_phrase(text, "work")))
        && !has_phrase(text, "here,start,begin,example input,example output,example run")
}

/// Returns true if a message only asks for more on the last answer.
pub(crate) fn stays_with_answer(text: &str) -> bool {
    (lacks_subject(text) || has_phrase(text, PRONOUNS)) && !has_phrase(text, "here,start,begin,now,next,back")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tells_kinds_of_messages_apart() {
        assert!(is_small_talk("thanks, that worked!") && !is_small_talk("hi, what is a loop"));
        assert!(wants_quiz("Can you quiz me on loops?") && !wants_quiz("will the exam test me on loops"));
        assert!(
            wants_overview("What is this course about?", "cs101")
                && !wants_overview("Does the course cover sets?", "cs101")
        );
        assert!(!wants_overview("Who teaches this course?", "cs101"));
        assert!(wants_summary("summarize chapter 2", "Chapter 2: Trees"));
        assert!(!wants_summary("summarize chapter 3", "Chapter 2: Trees"));
        assert!(is_follow_up("I'm still lost") && !is_follow_up("What is a tuple?"));
        assert!(lacks_subject("Explain the idea behind this question") && !lacks_subject("the idea behind recursion"));
        assert!(is_general_question("What is a tuple?") && !is_general_question("how do I write the loop"));
    }

    /// These are the messages that the chat's keys send.
    #[test]
    fn recognises_steering() {
        use lectern_frontend::features::messages::tutor::wishes;

        for (style, messages) in [
            (Some(Style::WorkedExample), [wishes::SIMPLER, "With an example, please.", "I’m lost"]),
            (Some(Style::Deeper), [wishes::DEEPER, "deeper", "Go deeper.\n\nWhat is 2 + 2?"]),
            (None, ["why is a deeper tree slower", "I lost points", "an example of recursion"]),
        ] {
            assert_eq!(messages.map(wished_style), [style; 3], "{messages:?}");
        }
        assert_eq!(
            ["In full, please.", "Shorter, please."].map(wished_style),
            [Some(Style::Hints), Some(Style::Questions)]
        );
        assert!(wants_hint(wishes::NEXT_HINT) && wants_quiz(wishes::QUIZ) && !wants_hint("what is a type hint"));
        assert!([wishes::SIMPLER, wishes::DEEPER, wishes::NEXT_HINT].into_iter().all(only_steers));
    }
}
