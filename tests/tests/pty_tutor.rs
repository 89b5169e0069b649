//! Tests the tutor in the full-screen programs. A student asks a question, opens the cited page, and practises the
//! topic until they have a mastery level. The student then forwards the question to the instructor, who corrects the
//! tutor's answer and publishes the corrected answer.
//!
//! Set `LECTERN_TEST_SCREENS=FILE` to save the screen at each step.

use std::fs::File;
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;

use lectern_test_kit::fake_ollama::answer;
use lectern_tests::terminal::Terminal;
use lectern_tests::tutored::TutoredClass;
use lectern_tests::wait;

/// The number of questions in the bank. It must be enough to determine a mastery level.
const QUESTION_COUNT: usize = 5;

/// Writes captioned screenshots to the file named by `LECTERN_TEST_SCREENS`, if it is set.
struct Screenshots(Option<File>);

impl Screenshots {
    fn open() -> Screenshots {
        let path = std::env::var_os("LECTERN_TEST_SCREENS");
        Screenshots(path.map(|path| File::create(path).expect("the screenshot file is writable")))
    }

    fn capture(&mut self, caption: &str, terminal: &Terminal) {
        if let Some(file) = &mut self.0 {
            writeln!(file, "── {caption}\n{}\n", terminal.screen()).expect("the screenshot file is writable");
        }
    }
}

fn add_practice_questions(tutored: &TutoredClass) {
    let item = |number: usize| {
        format!(
            "[[item]]\nkind = \"choice\"\nprompt = \"A while loop begins with a condition that is false. How often does body {number} \
             run?\"\npoints = \"1\"\ntopics = [\"loops\"]\ndifficulty = 2\nfeedback = \"The condition is tested first.\"\n\
             [[item.option]]\ntext = \"never\"\nright = true\n[[item.option]]\ntext = \"once\"\n[[item.option]]\ntext = \"for ever\"\n"
        )
    };
    let class = &tutored.class;
    let file = class.file("bank.toml", (1..=QUESTION_COUNT).map(item).collect::<String>());
    class.instructor.run(&["item", "add", "cs101", &file]).ok();
    wait::until_true("the items to be released", || {
        class.instructor.run(&["item", "release", "cs101", "--topic", "loops"]).code == 0
    });
}

/// Returns the number key that selects `option` on the screen.
fn option_key(option: &str, screen: &str) -> String {
    let line = screen.lines().find(|line| line.contains("( )") && line.contains(option));
    let before = line.and_then(|line| line.split("( )").next()).expect("the option is on the screen");
    before.split_whitespace().last().expect("the option has a number").to_owned()
}

fn ask(student: &mut Terminal, screenshots: &mut Screenshots) {
    student.keys("tab enter");
    student.wait_for("Assignments");
    student.keys("3 a");
    student.wait_for("A question");
    student.type_text("When does a while loop end?");
    student.keys("tab");
    student.type_text("I do not see it.");
    student.keys("alt-t");
    student.wait_for("The tutor answers from the course's pages");
    screenshots.capture("A question to the tutor", student);
    student.keys("ctrl-s");
    student.wait_for("Notes, page 1");
    student.wait_for("o opens its page");
    // The answer doesn't fit on the screen, so scroll to the top.
    student.keys("g");
    student.wait_for("This thread is");
    student.wait_for("a full explanation");
    screenshots.capture("The answer, with its page", student);
    student.keys("o");
    // The answer also quotes the page's text, so that text doesn't prove that the page is open. First wait for a key
    // hint that only the page reader shows.
    student.wait_for("w save");
    student.wait_for("A while loop repeats its body");
    screenshots.capture("The page that it cites", student);
    student.keys("esc");
    student.wait_for("This thread is");
}

fn practise(student: &mut Terminal, screenshots: &mut Screenshots) {
    student.keys("esc p");
    student.wait_for("up next");
    student.keys("p");
    for count in 1..=QUESTION_COUNT {
        student.wait_for(&format!("Question {count}"));
        student.wait_for("choose one");
        let right = option_key("never", &student.screen());
        student.keys(&right);
        student.keys("enter");
        student.wait_for("The condition is tested first.");
        match count {
            1 => {
                student.wait_for("1 of 5 answers");
                screenshots.capture("The first question of practice, answered", student);
            }
            5 => {
                student.wait_for("secure");
                screenshots.capture("The fifth: the level is known", student);
            }
            _ => {}
        }
        if count < QUESTION_COUNT {
            student.keys("n");
        }
    }
    student.keys("esc");
    student.wait_for("Your levels come from");
    student.wait_for("secure");
    screenshots.capture("What the student can do", student);
    student.keys("esc");
}

fn publish(instructor: &mut Terminal, screenshots: &mut Screenshots) {
    instructor.wait_for("p publishes it");
    instructor.keys("p");
    instructor.wait_for("Question:");
    assert!(!instructor.screen().contains("Question: When"), "the private title is not offered for publication");
    instructor.type_text("What ends a while loop?");
    screenshots.capture("The instructor rewords the question", instructor);
    instructor.keys("ctrl-s");
    instructor.wait_for("The answer is published.");
}

fn ask_similar_question(student: &mut Terminal, screenshots: &mut Screenshots) {
    student.keys("esc");
    student.wait_for("What ends a while loop?");
    student.keys("a");
    student.wait_for("A question");
    student.type_text("what ends while loops");
    student.keys("tab");
    student.type_text("I forgot.");
    student.keys("alt-t ctrl-s");
    student.wait_for("answered by the staff");
    student.wait_for("It ends when its condition is false");
    screenshots.capture("The same question gets the staff's answer", student);
}

#[test]
#[ignore = "slow"]
fn instructor_corrects_and_publishes_tutor_answer() {
    let tutored = TutoredClass::new(1, answer("The loop ends when its condition becomes false [1]."));
    add_practice_questions(&tutored);
    let class = &tutored.class;
    let editor =
        class.file("editor", "#!/bin/sh\nprintf 'It ends when its condition is false, or at `break`.' > \"$1\"\n");
    std::fs::set_permissions(&editor, std::fs::Permissions::from_mode(0o755)).expect("permissions can be set");
    let mut screenshots = Screenshots::open();
    let mut student = class.student.full_screen().size(100, 30).start();
    let mut instructor = class.instructor.full_screen().env("EDITOR", editor).size(100, 30).start();
    student.wait_for("cs101");
    instructor.wait_for("cs101");

    ask(&mut student, &mut screenshots);
    practise(&mut student, &mut screenshots);
    student.keys("enter");
    student.wait_for("o opens its page");
    student.keys("i");
    student.wait_for("Your instructor gets the question now");
    screenshots.capture("The question goes to the instructor", &student);

    instructor.keys("t");
    instructor.wait_for("When does a while");
    instructor.keys("enter");
    instructor.wait_for("w corrects");
    screenshots.capture("The instructor reads it", &instructor);
    instructor.keys("w");
    instructor.wait_for("corrected by Emmy Noether");
    screenshots.capture("The instructor has put the tutor right", &instructor);
    student.wait_for("It ends when its condition is false");
    student.wait_for("corrected by Emmy Noether");
    screenshots.capture("The student reads that at once", &student);
    publish(&mut instructor, &mut screenshots);
    ask_similar_question(&mut student, &mut screenshots);

    for terminal in [&mut student, &mut instructor] {
        terminal.quit_with("ctrl-c");
    }
}
