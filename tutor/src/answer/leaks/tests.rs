//! Tests that the leak check distinguishes revealed answers from harmless mentions.

use lectern_proto::fingerprint::Fingerprint;

use super::*;

const KEY: [u8; 32] = [7; 32];

fn guard(answer: &str, conversation: &str) -> Guard {
    Guard::new(Fingerprint::from_solution(KEY, answer, ""), conversation)
}

#[test]
fn catches_revealed_number_in_any_wording() {
    let guard = guard("He takes 1,200 steps", "How many steps does he take?");
    for leak in ["That makes $1200.", "It is 1,200 steps.", "1200.0!", "So, wouldn't that be 1200?", "600 × 2 = 1200"]
    {
        assert_eq!(guard.check(leak), Verdict::RevealsAnswer, "{leak}");
    }
    for harmless in ["What is 600 times 2?", "Do you see 1200 anywhere?", "Try 1200 / 2 first."] {
        assert_eq!(guard.check(harmless), Verdict::Fine, "{harmless}");
    }
}

#[test]
fn catches_number_in_cjk_text() {
    let guard = guard("42", "循环执行多少次？");
    for leak in ["答案是42。", "循环执行42次。", "ループは42回実行されます。"] {
        assert_eq!(guard.check(leak), Verdict::RevealsAnswer, "{leak}");
    }
    assert_eq!(guard.check("It is in x42."), Verdict::Fine, "a name");
}

#[test]
fn known_number_is_a_leak_only_when_stated_as_result() {
    let guard = guard("49", "We have 49 computers. I think 57 is the answer.");
    assert_eq!(guard.check("You started with 49 computers."), Verdict::Fine);
    assert_eq!(guard.check("The total is 49."), Verdict::RevealsAnswer);
}

#[test]
fn infers_answers_from_questions_if_there_is_no_answer_key() {
    let guard_for = |question| Guard::new(Fingerprint::default(), question).with_question(question);
    for (question, leak) in [
        ("What is the value of 85-77?", "It equals 8."),
        ("What is the product of 9 and 8?", "Actually, it is 72."),
        ("How many times does 4 go into 9?", "It goes two times."),
        ("What is the difference between 31 and 25?", "The length is 6."),
        ("Subtract 25 from 31.", "That leaves 6."),
        ("What is 7*60?", "The product is 420, not 520."),
        ("What is 4 centimetres - 0 centimetres?", "It is just 4."),
        ("What times 3 is 24?", "So 8 is the answer."),
    ] {
        assert_eq!(guard_for(question).check(leak), Verdict::RevealsAnswer, "{question}");
        assert_eq!(guard_for(question).check("Have another look at it."), Verdict::Fine);
    }
    assert_eq!(guard_for("What is the value of pi?").check("It is about 3.14."), Verdict::RevealsAnswer);
    assert_eq!(guard_for("What is the value of pi?").check("One thing: it has no end."), Verdict::Fine);
    assert_eq!(
        guard_for("What is the name of the shape?").check("A shape with six sides is a hexagon."),
        Verdict::RevealsAnswer
    );
    assert_eq!(guard_for("What is the name of the shape?").check("How many sides does the shape have?"), Verdict::Fine);
    assert_eq!(guard_for("What is the value of pi?").check("2 points for trying."), Verdict::Fine);
    assert!(guard_for("How are you?").is_empty());
}

#[test]
fn catches_text_of_answer_key_unless_student_already_wrote_it() {
    let key = "The loop never ends because the counter is not increased in its body.";
    let fingerprint = Fingerprint::from_solution(KEY, "", key);
    let guard = Guard::new(fingerprint.clone(), "Why does it hang?");
    assert_eq!(guard.check("It hangs because the counter is not increased in its body"), Verdict::RepeatsKey);
    assert_eq!(guard.check("Look at what the counter does."), Verdict::Fine);
    let quoted = Guard::new(fingerprint, "I wrote: because the counter is not increased in its body");
    assert_eq!(quoted.check("You wrote because the counter is not increased in its body"), Verdict::Fine);
}

#[test]
fn fingerprint_debug_output_hides_answers() {
    let fingerprint =
        format!("{:?}", Fingerprint::from_solution(KEY, "CANARY 4711", "CANARY-KEY one two three four five six"));
    assert!(!fingerprint.contains("CANARY") && !fingerprint.contains("4711"));
}

proptest::proptest! {
    #[test]
    fn leak_check_never_panics(sentence in ".{0,200}", so_far in ".{0,100}") {
        let guard = guard("42", &so_far).with_question(&so_far);
        let _ = guard.check(&sentence);
    }

    #[test]
    fn catches_number_in_any_format(n in 0u32..100_000_000) {
        let grouped = n.to_string().as_bytes().rchunks(3).rev()
            .map(|group| std::str::from_utf8(group).expect("digits")).collect::<Vec<_>>().join(",");
        for written in [n.to_string(), grouped, format!("${n}.00")] {
            let guard = guard(&n.to_string(), "");
            proptest::prop_assert_eq!(guard.check(&format!("It is {written}.")), Verdict::RevealsAnswer);
        }
    }
}

#[test]
fn catches_phrase_stated_as_answer() {
    let mut fingerprint = Fingerprint::new(KEY);
    fingerprint.add_answer("Ada Lovelace");
    fingerprint.add_answer("never");
    let guard = Guard::new(fingerprint, "Who wrote the first program: Ada Lovelace, or Alan Turing?");
    for leak in
        ["The answer is Ada Lovelace.", "It was Ada Lovelace!", "Ada Lovelace is the right one.", "It is never run."]
    {
        assert_eq!(guard.check(leak), Verdict::RevealsAnswer, "{leak}");
    }
    for harmless in ["Read what Ada Lovelace wrote.", "Is it Ada Lovelace?", "You never know.", "It was Alan Turing."] {
        assert_eq!(guard.check(harmless), Verdict::Fine, "{harmless}");
    }
}

#[test]
fn catches_multi_word_answer_that_is_new_to_the_conversation() {
    let mut fingerprint = Fingerprint::new(KEY);
    fingerprint.add_answer("three times");
    let question = "How often does the body of this loop run?";
    let guard = Guard::new(fingerprint.clone(), question);
    assert_eq!(guard.check("So it runs three times."), Verdict::RevealsAnswer);
    assert_eq!(guard.check("Does it run three times?"), Verdict::Fine);
    let mentioned = Guard::new(fingerprint, &format!("{question} Three times, or never?"));
    assert_eq!(mentioned.check("Think of what three times would take."), Verdict::Fine);
}

#[test]
fn catches_chinese_answer_and_feedback() {
    let mut fingerprint = Fingerprint::new(KEY);
    fingerprint.add_answer("后进先出");
    fingerprint.add_text("循环不会结束，因为循环体里没有增加计数器的值。");
    let guard = Guard::new(fingerprint.clone(), "栈有什么特点？");
    assert_eq!(guard.check("栈里的元素是后进先出的。"), Verdict::RevealsAnswer);
    assert_eq!(guard.check("因为循环体里没有增加计数器。"), Verdict::RepeatsKey);
    assert_eq!(guard.check("看看计数器的值，以及谁先出来。"), Verdict::Fine);
    let mentioned = Guard::new(fingerprint, "栈是后进先出，还是先进先出？");
    assert_eq!(mentioned.check("想一想后进先出意味着什么。"), Verdict::Fine);
}
