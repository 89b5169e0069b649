//! Follows a tutorial for the full-screen apps. The page is the script:
//!
//! * `<kbd>KEY</kbd>` presses a key, and the word "type" before a code span types that text.
//! * `**WORDS**` waits until a line of the screen has these words. `…` stands for any text.
//! * `<!-- shows: WORDS -->` and `<!-- hides: WORDS -->` wait too, where a reader needn't be told to.
//! * `<!-- edit: NAME -->` waits for the editor to open this file, and saves the code block below in it.
//! * A picture must show the words that were awaited since the last key. `LECTERN_WRITE_GUIDES=1` draws it again.

use std::fs;
use std::path::Path;

use lectern_tests::terminal::Exit;
use lectern_tests::{Launch, Terminal};

use super::{read, repository};

/// Stands in for the reader's editor. On Enter, it replaces the file with `~/edited`.
const EDITOR: &str = r#"
echo "Editing ${1##*/}"
read -r line
mv ~/edited "$1"
"#;

#[derive(Debug, PartialEq, Eq)]
enum Step<'a> {
    Press(&'a str),
    Type(&'a str),
    Shows(&'a str),
    Hides(&'a str),
    Edit { name: &'a str, content: &'a str },
    Picture(&'a str),
}

/// The text that opens a step, the text that closes it, and the parser of what is between them.
type Markup = (&'static str, &'static str, fn(&str) -> Step<'_>);

const MARKUP: [Markup; 7] = [
    ("<kbd>", "</kbd>", |key| Step::Press(key)),
    ("type `", "`", |text| Step::Type(text)),
    ("**", "**", |words| Step::Shows(words)),
    ("<!-- shows: ", " -->", |words| Step::Shows(words)),
    ("<!-- hides: ", " -->", |words| Step::Hides(words)),
    ("<!-- edit: ", "```\n", edit_step),
    ("](../pictures/", ")", |name| Step::Picture(name)),
];

fn edit_step(text: &str) -> Step<'_> {
    let (name, block) = text.split_once(" -->\n```").expect("a code block follows the comment");
    let (_language, content) = block.split_once('\n').expect("the block has a line");
    Step::Edit { name, content }
}

fn steps(mut page: &str) -> Vec<Step<'_>> {
    let mut steps = Vec::new();
    loop {
        let found = MARKUP.into_iter().filter_map(|markup| Some((page.find(markup.0)?, markup)));
        let Some((at, (open, close, parse))) = found.min_by_key(|(at, _)| *at) else { return steps };
        let (inner, rest) = page[at + open.len()..].split_once(close).unwrap_or_else(|| panic!("{open} is not closed"));

        steps.push(parse(inner));
        page = rest;
    }
}

/// Starts the demo's app with `launch`, and follows the page until the app has quit.
pub(super) fn follow(page: &str, launch: Launch) {
    let home = launch.env_path("HOME");
    fs::write(home.join("editor"), EDITOR).expect("the home is writable");
    let editor = format!("sh '{}/editor'", home.display());
    let mut terminal = launch.env("EDITOR", editor).directory(&home).size(120, 26).start();

    let mut awaited = Vec::new();
    for step in steps(page) {
        eprintln!("{step:?}");
        match step {
            Step::Press(key) => {
                terminal.keys(&key.replace("&lt;", "<").replace("&gt;", ">"));
                awaited.clear();
            }
            Step::Type(text) => terminal.type_text(text),
            Step::Shows(words) => {
                terminal.wait_until(&format!("`{words}`"), |screen| shows(screen, words));
                awaited.push(words);
            }
            Step::Hides(words) => terminal.wait_until(&format!("`{words}` to go"), |screen| !shows(screen, words)),
            Step::Edit { name, content } => edit(&mut terminal, &home, name, content),
            Step::Picture(name) => check_picture(&terminal, name, &awaited),
        }
    }
    assert_eq!(terminal.exit(), Exit::code(0));
}

fn edit(terminal: &mut Terminal, home: &Path, name: &str, content: &str) {
    terminal.wait_for(&format!("Editing {name}"));
    fs::write(home.join("edited"), content).expect("the home is writable");
    terminal.keys("enter");
}

/// Dates, graphs and the leader differ in each run, so only the words that the page names are compared.
fn check_picture(terminal: &Terminal, name: &str, awaited: &[&str]) {
    let path = format!("docs/pictures/{name}");
    if std::env::var_os("LECTERN_WRITE_GUIDES").is_some() {
        fs::write(repository(&path), terminal.picture()).expect("the picture can be written");
    }

    let picture = read(&path);
    let text: String = picture.lines().filter_map(|line| line.strip_suffix("</text>")?.rsplit('>').next()).collect();
    assert!(!awaited.is_empty(), "the page doesn't say what {name} shows");
    for words in awaited {
        assert!(shows(&text, words), "{path} lacks `{words}`; LECTERN_WRITE_GUIDES=1 draws it again");
    }
}

/// Returns true if one line of `screen` has the words. Spacing may differ.
fn shows(screen: &str, words: &str) -> bool {
    let words = words.replace(char::is_whitespace, "");
    let screen = screen.replace(' ', "");
    screen.lines().any(|line| words.split('…').try_fold(line, |rest, piece| Some(rest.split_once(piece)?.1)).is_some())
}

#[test]
fn steps_follow_the_page() {
    let page = "At **FIX**, press <kbd>e</kbd>.\n<!-- edit: a.py -->\n```python\n2 ** 3\n```\nThen type `hi`, not `q`.";
    let edit = Step::Edit { name: "a.py", content: "2 ** 3\n" };
    assert_eq!(steps(page), [Step::Shows("FIX"), Step::Press("e"), edit, Step::Type("hi")]);
}

#[test]
fn words_must_share_a_line() {
    assert!(shows("Ada  7 hidden\nZoë  10 posted", "Zoë … posted"));
    assert!(!shows("Ada  7 hidden\nZoë  10 posted", "Ada … posted"));
}
