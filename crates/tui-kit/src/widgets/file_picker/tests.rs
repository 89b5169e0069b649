use super::*;
use crate::testkit::{draw, render};
use crate::theme::ThemeName;
use crate::widgets::testing::press;

fn entry(dir: &str, name: &str, size: Option<u64>) -> Entry {
    Entry { name: name.into(), path: Path::new(dir).join(name), is_dir: size.is_none(), size: size.unwrap_or(0) }
}

/// Lists a directory of a small fake file system.
fn listing(dir: &Path) -> Result<Listing, Failure> {
    let name = dir.to_str().unwrap();
    let entries = match name {
        "/" => vec![entry("/", "home", None)],
        "/home" => vec![entry("/home", "ada", None), entry("/home", "bob", None)],
        "/home/ada" => vec![
            entry(name, ".config", None),
            entry(name, "course", None),
            entry(name, ".profile", Some(807)),
            entry(name, "hw1.md", Some(2_150)),
            entry(name, "hw2.pdf", Some(3 << 20)),
            entry(name, "notes.txt", Some(90)),
        ],
        "/home/ada/course" => vec![entry(name, "slides.pdf", Some(7 << 20))],
        _ => return Err(Failure::local(format!("{name}: No such file or directory"))),
    };
    Ok(Listing { dir: dir.to_owned(), entries })
}

/// Answers the picker's listing requests until there are none left.
fn settle(picker: &mut FilePicker) {
    for _ in 0..10 {
        match picker.wants() {
            Some(dir) => picker.listed(listing(&dir)),
            None => return,
        }
    }
    panic!("the picker asks for ever");
}

fn at_home() -> FilePicker {
    let mut picker = FilePicker::new("/home/ada", "/home/ada");
    settle(&mut picker);
    picker
}

fn type_path(picker: &mut FilePicker, path: &str, keys: &str) -> Outcome {
    picker.act(&TYPE_PATH);
    press(picker, "ctrl-u");
    picker.paste(path);
    let outcome = press(picker, keys);
    settle(picker);
    outcome
}

fn render_picker(picker: &FilePicker, width: u16, height: u16) -> String {
    render_picker_with(picker, width, height, &RenderContext::new(ThemeName::Dark, false))
}

fn render_picker_with(picker: &FilePicker, width: u16, height: u16, ctx: &RenderContext) -> String {
    render(width, height, ctx, |area, canvas| picker.view(area, canvas, true))
}

/// Terminals may quote or escape the paths that they paste.
#[test]
fn pasted_path_replaces_prefilled_directory() {
    for pasted in ["/home/ada/notes.txt", "'/home/ada/notes.txt' '/home/ada/hw1.md'", "/home/ada/no\\tes.txt"] {
        let mut picker = at_home();
        picker.act(&TYPE_PATH);
        picker.paste(pasted);
        assert_eq!(press(&mut picker, "enter"), Outcome::Chosen, "{pasted}");
        assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/notes.txt")]);
    }
}

#[test]
fn open_action_enters_a_directory_or_chooses_a_file() {
    let mut picker = at_home();
    assert_eq!(picker.chosen(), Vec::<PathBuf>::new(), "a directory is not chosen");
    assert!(picker.act(&OPEN));
    settle(&mut picker);
    assert_eq!(picker.dir(), Path::new("/home/ada/course"));
    assert!(!picker.act(&OPEN));
    assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/course/slides.pdf")]);
}

#[test]
fn going_up_selects_the_directory_that_was_left() {
    let mut picker = at_home();
    assert!(picker.act(&PARENT));
    settle(&mut picker);
    assert_eq!(picker.table.selected().unwrap().name, "ada");
    picker.act(&PARENT);
    settle(&mut picker);
    assert_eq!(picker.dir(), Path::new("/"));
    assert!(!picker.act(&PARENT));
}

#[test]
fn toggles_hidden_files() {
    let mut picker = at_home();
    assert!(!render_picker(&picker, 60, 10).contains(".profile"));
    picker.act(&HIDDEN);
    assert!(render_picker(&picker, 60, 10).contains(".profile"));
    picker.act(&HIDDEN);
    assert!(!render_picker(&picker, 60, 10).contains(".config"));
}

#[test]
fn marked_files_stay_chosen_across_directories() {
    let mut picker = at_home();
    picker.act(&MARK);
    assert_eq!(picker.chosen(), Vec::<PathBuf>::new(), "a directory is not marked");
    picker.act(&DOWN);
    picker.act(&MARK);
    picker.act(&MARK);
    picker.act(&TOP);
    picker.act(&OPEN);
    settle(&mut picker);
    assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/hw1.md"), PathBuf::from("/home/ada/hw2.pdf")]);
    assert!(render_picker(&picker, 60, 10).contains("2 marked, 3.0 MiB"));
    picker.act(&PARENT);
    settle(&mut picker);
    picker.act(&DOWN);
    picker.act(&MARK);
    assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/hw2.pdf")]);
}

#[test]
fn filter_is_cleared_when_directory_changes() {
    let mut picker = at_home();
    picker.act(&FILTER);
    assert!(picker.text_focus());
    press(&mut picker, "c o u enter");
    picker.act(&OPEN);
    settle(&mut picker);
    assert!(!picker.text_focus());
    assert!(render_picker(&picker, 60, 10).contains("slides.pdf"));
}

#[test]
fn typed_path_opens_directory_or_selects_file() {
    let mut picker = at_home();
    assert_eq!(type_path(&mut picker, "hw2.pdf", "enter"), Outcome::Chosen);
    assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/hw2.pdf")]);
    assert_eq!(type_path(&mut picker, "course/slides.pdf", "enter"), Outcome::Changed);
    assert_eq!((picker.dir(), picker.text_focus()), (Path::new("/home/ada/course"), false));
    assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/course/slides.pdf")]);
    type_path(&mut picker, "~/../bob/..", "enter");
    assert_eq!(picker.dir(), Path::new("/home"));
    type_path(&mut picker, "~/.profile", "enter");
    assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/.profile")], "a hidden file can be chosen by name");
}

#[test]
fn shows_error_and_stays_in_directory_if_path_does_not_exist() {
    let mut picker = at_home();
    type_path(&mut picker, "hw9.md", "enter");
    assert!(render_picker(&picker, 60, 10).contains("There is no `hw9.md` here."));
    type_path(&mut picker, "/nowhere/", "enter");
    let picture = render_picker(&picker, 60, 10);
    assert!(picture.contains("No such file") && picture.starts_with("path /nowhere/") && picture.contains("hw1.md"));
    assert_eq!(picker.dir(), Path::new("/home/ada"));
    picker.refresh();
    settle(&mut picker);
    assert!(!render_picker(&picker, 60, 10).contains("No such file"));
}

#[test]
fn mistyped_path_stays_open_for_correction() {
    for (typed, correction, meant) in [
        ("hw1.mdx", "backspace", "/home/ada/hw1.md"),
        ("course/slides.pd", "f", "/home/ada/course/slides.pdf"),
        ("ourse/slides.pdf", "home c", "/home/ada/course/slides.pdf"),
    ] {
        let mut picker = at_home();
        type_path(&mut picker, typed, "enter");
        assert!(picker.failure.is_some() && render_picker(&picker, 60, 10).contains(typed), "{typed}");

        press(&mut picker, correction);
        press(&mut picker, "enter");
        settle(&mut picker);
        assert_eq!(picker.chosen(), [PathBuf::from(meant)], "{typed}");
    }
}

#[test]
fn error_disappears_with_the_next_input() {
    let inputs: [fn(&mut FilePicker); 4] =
        [|it| _ = it.act(&DOWN), |it| _ = it.act(&TYPE_PATH), |it| _ = press(it, "h"), |it| it.paste("hw1.md")];
    for input in inputs {
        let mut picker = at_home();
        type_path(&mut picker, "hw9.md", "enter");
        assert!(picker.failure.is_some());

        input(&mut picker);
        assert_eq!(picker.failure, None);
    }
}

/// Types `text` as the app delivers it: outside a text input, a shortcut runs its action.
fn type_with_shortcuts(picker: &mut FilePicker, text: &str) {
    for letter in text.chars() {
        let name = letter.to_string();
        match PICKER.actions.iter().find(|action| action.keys.contains(&name.as_str())) {
            Some(action) if !picker.text_focus() => _ = picker.act(action),
            _ => _ = picker.key(KeyCode::Char(letter).into()),
        }
    }
}

#[test]
fn path_needs_no_key_first() {
    for typed in [
        "/home/ada/course/slides.pdf",
        "~/course/slides.pdf",
        "./course/slides.pdf",
        "../ada/course/slides.pdf",
        ".config/../course/slides.pdf",
        "course/slides.pdf",
        "pcourse/slides.pdf",
        "p/home/ada/course/slides.pdf",
        "p~/course/slides.pdf",
        "/~/course/slides.pdf",
    ] {
        let mut picker = at_home();
        type_with_shortcuts(&mut picker, typed);
        press(&mut picker, "enter");
        settle(&mut picker);
        assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/course/slides.pdf")], "{typed}");
    }
}

#[test]
fn path_pasted_into_the_filter_is_a_path() {
    let mut picker = at_home();
    picker.act(&FILTER);
    picker.paste("/home/ada/notes.txt");
    assert_eq!(press(&mut picker, "enter"), Outcome::Chosen);
    assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/notes.txt")]);
}

#[test]
fn tab_completes_typed_path() {
    let mut picker = at_home();
    type_path(&mut picker, "h", "tab");
    assert_eq!(picker.path.text(), "hw");
    press(&mut picker, "tab");
    assert!(render_picker(&picker, 60, 10).contains("2 entries begin with `hw`."));
    press(&mut picker, "1 tab");
    assert_eq!(picker.path.text(), "hw1.md");
    type_path(&mut picker, "~/cou", "tab");
    assert_eq!(picker.path.text(), "~/course/");
    press(&mut picker, "s tab");
    settle(&mut picker);
    assert_eq!(picker.path.text(), "~/course/slides.pdf");
    assert_eq!(press(&mut picker, "enter"), Outcome::Chosen);
}

#[test]
fn dropping_a_file_fills_in_its_path() {
    let mut picker = at_home();
    picker.paste("'/home/ada/notes.txt' ");
    assert!(picker.text_focus());
    assert_eq!(press(&mut picker, "enter"), Outcome::Chosen);
    assert_eq!(picker.chosen(), [PathBuf::from("/home/ada/notes.txt")]);
}

#[test]
fn ignores_stale_listing() {
    let mut picker = at_home();
    picker.act(&OPEN);
    let course = picker.wants().unwrap();
    picker.act(&PARENT);
    picker.listed(listing(&course));
    assert_eq!(picker.dir(), Path::new("/home/ada"));
    settle(&mut picker);
    assert_eq!(picker.dir(), Path::new("/home"));
}

/// The app refreshes its top screen when an outage ends.
#[test]
fn refresh_keeps_a_typed_path() {
    let mut picker = at_home();
    picker.paste("/home/");
    press(&mut picker, "enter");
    assert_eq!(picker.wants(), Some(PathBuf::from("/home")));

    picker.refresh();
    assert!(picker.is_changing_dir());
    settle(&mut picker);
    assert_eq!(picker.dir(), Path::new("/home"));

    picker.refresh();
    assert!(!picker.is_changing_dir());
}

#[test]
fn picker_matches_snapshots() {
    let mut picker = at_home();
    picker.act(&DOWN);
    picker.act(&MARK);
    insta::assert_snapshot!("picker_80x24", render_picker(&picker, 80, 24));
    insta::assert_snapshot!(
        "picker_plain",
        render_picker_with(&picker, 80, 12, &RenderContext::new(ThemeName::Mono, true))
    );
    type_path(&mut picker, "/nowhere/at/all", "enter");
    insta::assert_snapshot!("picker_failed_40x12", render_picker(&picker, 40, 12));
    picker.act(&TYPE_PATH);
    insta::assert_snapshot!("picker_typing_40x12", render_picker(&picker, 40, 12));
    let waiting = FilePicker::new("/home/ada", "/home/ada");
    insta::assert_snapshot!("picker_loading_40x12", render_picker(&waiting, 40, 12));
}

#[test]
fn picker_keys_do_not_clash() {
    const SCOPES: &[crate::action::Scope] =
        &[crate::action::Scope { name: "pick", title: "Choosing a file", groups: &[&PICKER] }];
    crate::testkit::check_scopes(SCOPES);
}

proptest::proptest! {
    #[test]
    fn random_input_and_sizes_never_panic(
        steps in proptest::collection::vec(0_usize..22, 0..40),
        width in 0_u16..300,
        height in 0_u16..100,
    ) {
        let mut picker = FilePicker::new("/home/ada", "/home/ada");
        for step in steps {
            match step {
                0..8 => settle(&mut picker),
                8 => drop(press(&mut picker, "tab")),
                9 => drop(press(&mut picker, "enter")),
                10 => picker.paste("~/c"),
                11 => picker.listed(Err(Failure::local("gone"))),
                12 => picker.listed(listing(Path::new("/"))),
                13 => picker.refresh(),
                other => {
                    let actions = [OPEN, PARENT, MARK, HIDDEN, TYPE_PATH, FILTER, DOWN, BACK];
                    picker.act(&actions[other - 14]);
                }
            }
            let ctx = RenderContext::new(ThemeName::Dark, step % 2 == 0);
            draw(width, height, &ctx, |area, canvas| picker.view(area, canvas, true));
            picker.chosen();
        }
    }
}
