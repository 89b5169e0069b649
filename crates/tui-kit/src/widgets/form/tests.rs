use super::*;
use crate::action::SEND;
use crate::testkit::render;
use crate::theme::ThemeName;
use crate::widgets::testing::{mouse, press};

/// 24 November 2026, 22:00 UTC.
const NOW: i64 = 1_795_557_600_000;

fn ctx(plain: bool) -> RenderContext {
    RenderContext { now_ms: NOW, ..RenderContext::new(ThemeName::Dark, plain) }
}

fn form() -> Form {
    let mut form = Form::new([
        Field::text("title", "Title").required().hint("What students see in the list."),
        Field::body("statement", "Statement").max_bytes(10_000).rows(3),
        Field::choice("kind", "Kind", [("text", "a text"), ("files", "files"), ("quiz", "questions")]),
        Field::date("due", "Due").required(),
        Field::points("points", "Points")
            .value("10")
            .check(|typed| if typed == "0" { Err("More than nothing.".into()) } else { Ok(()) }),
        Field::toggle("published", "Published"),
        Field::paths("files", "Files"),
        Field::secret("key", "Key of the course"),
    ]);
    form.is_unfolded = true;
    form
}

fn render_form(form: &Form, width: u16, height: u16) -> String {
    render(width, height, &ctx(false), |area, canvas| form.view(area, canvas, true))
}

/// Returns a partly filled form in which one field has failed validation.
fn half_filled() -> Form {
    let mut form = form();
    form.paste("Homework 1");
    form.focus("statement");
    form.paste("Explain why a log that is replicated by a majority survives any minority, and what a reader may see meanwhile.\n\n1. Safety");
    form.focus("due");
    form.paste("2026-12-01 23:59");
    form.focus("points");
    press(&mut form, "ctrl-u 0");
    form.focus("key");
    form.paste("abc");
    assert!(form.check(&ctx(false)).is_err());
    form
}

#[test]
fn reads_typed_values_by_field_name() {
    let mut form = form();
    assert!(!form.is_dirty());
    form.set("title", "  Homework 1 ");
    form.set("due", "2026-12-01 23:59");
    form.set("points", "12.5");
    form.set("kind", "quiz");
    form.set("published", "true");
    form.set("files", "a.pdf 'my notes.md'");
    form.set("key", " secret ");
    form.set("statement", "one\ntwo");
    assert_eq!(form.check(&ctx(false)), Ok(()));
    assert_eq!(form.text("title"), "Homework 1");
    assert_eq!(form.text("statement"), "one\ntwo");
    assert_eq!(form.date("due"), Some(1_796_169_599_000));
    assert_eq!((form.points("points"), form.choice("kind"), form.toggle("published")), (Some(125_000), "quiz", true));
    assert_eq!(form.paths("files"), [PathBuf::from("a.pdf"), PathBuf::from("my notes.md")]);
    form.set("files", "~/a.pdf");
    assert_eq!(form.paths("files"), [crate::files::expand_tilde("~/a.pdf".as_ref())]);
    assert_eq!(form.text("key"), " secret ");
    assert!(form.is_dirty());
    form.mark_saved();
    assert!(!form.is_dirty());
}

#[test]
fn validation_moves_focus_to_first_invalid_field() {
    let mut form = form();
    form.set("title", "x");
    form.set("due", "soon");
    form.set("points", "0");
    assert_eq!(form.check(&ctx(false)).unwrap_err().field, "due");
    assert_eq!(form.focused(), "due");
    let screen = render_form(&form, 80, 24);
    assert!(screen.contains("✗ `soon` is not a date") && screen.contains("✗ More than nothing."), "{screen}");
    press(&mut form, "left");
    assert!(render_form(&form, 80, 24).contains("is not a date"), "moving the cursor changes nothing");
    press(&mut form, "x");
    assert!(!render_form(&form, 80, 24).contains("is not a date"));
}

#[test]
fn shows_server_error_without_clearing_input() {
    let mut form = form();
    form.set("title", "Homework 1");
    form.set_busy(true);
    press(&mut form, "x");
    assert!(render_form(&form, 80, 24).contains("Sending"));
    assert!(form.set_error("title", "There is a \u{1b}Homework 1 already."));
    assert!(!form.is_busy());
    let screen = render_form(&form, 80, 24);
    assert!(screen.contains("✗ There is a Homework 1 already.") && screen.contains("Homework 1x"), "{screen}");
    assert!(!form.set_error("slug", "Unknown here."));
}

#[test]
fn conflicts_are_reported_when_edits_are_merged() {
    let form_with = |title: &str, score: &str, code: &str| {
        Form::new([
            Field::text("title", "Title").value(title),
            Field::points("score", "New score").hint(format!("it is {score} of 10")),
            Field::text("code", "Code").value(code),
            Field::text("term", "Term").value("2026"),
        ])
    };
    let mut before = form_with("Loops", "5", "CS 101");
    for (field, typed) in [("title", "Loops!"), ("score", "8"), ("term", "2027")] {
        before.set(field, typed);
    }
    let mut now = form_with("Minutes", "9", "CS 102");
    assert_eq!(now.merge_edits(&before), ["Title", "New score"]);
    assert_eq!(["title", "score", "code", "term"].map(|field| now.text(field)), ["Loops!", "8", "CS 102", "2027"]);
    assert!(render_form(&now, 80, 24).contains("Someone changed it to \"Minutes\"."));
    assert!(now.check(&ctx(false)).is_ok(), "a merge conflict doesn't block submitting");
}

#[test]
fn enter_moves_to_next_field_or_submits_from_last_field() {
    let mut form = form();
    assert_eq!((press(&mut form, "enter"), form.focused()), (Outcome::Changed, "statement"));
    press(&mut form, "enter");
    assert_eq!((form.text("statement").as_str(), form.focused()), ("\n", "statement"));
    assert!(form.act(&NEXT_FIELD));
    assert!(!form.text_focus(), "a choice field has no text focus");
    press(&mut form, "right space");
    assert_eq!(form.choice("kind"), "quiz");
    press(&mut form, "right left left down");
    assert_eq!((form.choice("kind"), form.focused()), ("files", "due"));
    assert!(form.act(&PREVIOUS_FIELD) && form.act(&PREVIOUS_FIELD) && form.act(&PREVIOUS_FIELD));
    assert!(form.act(&PREVIOUS_FIELD) && !form.act(&SEND));
    assert_eq!((press(&mut form, "enter"), form.focused()), (Outcome::Chosen, "key"));
    assert_eq!(press(&mut form, "esc"), Outcome::Left);
}

#[test]
fn date_field_shows_live_preview() {
    let mut form = form();
    render_form(&form, 80, 24);
    assert_eq!(form.wakes_at(), None);
    form.set("due", "2026-12-01 23:59");
    assert!(render_form(&form, 80, 24).contains("Tue 1 Dec 23:59 UTC, in 7 days 1 hour"));
    assert!(form.wakes_at().is_some_and(|at| at > NOW && at <= NOW + 3_600_000));
    form.set("due", "+30m");
    assert!(render_form(&form, 40, 30).contains("Tue 24 Nov 22:30 UTC, in 30 min"));
}

/// In a `start_date` field, a date without a time means the start of the day. In other date fields, it means the end of
/// the day.
#[test]
fn default_time_depends_on_field_kind() {
    let mut form = Form::new([Field::start_date("opens", "Opens"), Field::date("due", "Due")]);
    form.set("opens", "2026-12-01");
    form.set("due", "2026-12-01");
    assert_eq!(form.check(&ctx(false)), Ok(()));
    assert_eq!((form.date("opens"), form.date("due")), (Some(1_796_083_200_000), Some(1_796_169_599_000)));
}

#[test]
fn clicking_focuses_a_field_and_selects_an_option() {
    let mut form = form();
    render_form(&form, 80, 40);
    let click = |form: &mut Form, name: &str, column: u16| {
        let drawn = form.field(name).input_area.get();
        form.mouse(mouse(MouseEventKind::Down(MouseButton::Left), drawn.x + column, drawn.y))
    };
    assert_eq!(click(&mut form, "kind", 14), Outcome::Changed);
    assert_eq!((form.focused(), form.choice("kind")), ("kind", "files"));
    click(&mut form, "published", 0);
    assert!(form.toggle("published"));
    render_form(&form, 34, 40);
    click(&mut form, "kind", 0);
    assert_eq!(form.choice("kind"), "quiz", "where one option is shown, a click goes to the next");
}

#[test]
fn focused_field_is_visible_on_tiny_screens() {
    let mut form = half_filled();
    for _ in 0..form.stops().count() {
        form.act(&NEXT_FIELD);
        let label = form.fields[form.focused].label.clone();
        for (width, height) in [(40, 10), (80, 10), (40, 5), (20, 3)] {
            let screen = render_form(&form, width, height);
            assert!(screen.contains(&label[..5.min(label.len())]), "{label} at {width}×{height}\n{screen}");
            let drawn = form.fields[form.focused].input_area.get();
            assert!(drawn.height > 0, "{label} at {width}×{height}\n{screen}");
            assert_eq!(screen.contains("cursor"), form.text_focus(), "{label} at {width}×{height}\n{screen}");
        }
    }
}

#[test]
fn form_matches_snapshots() {
    let form = half_filled();
    insta::assert_snapshot!("form_80x24", render_form(&form, 80, 24));
    insta::assert_snapshot!("form_40x12", render_form(&form, 40, 12));
    let plain = render(80, 24, &ctx(true), |area, canvas| form.view(area, canvas, true));
    insta::assert_snapshot!("form_80x24_plain", plain);
    let mut form = half_filled();
    form.focus("kind");
    form.set_busy(true);
    insta::assert_snapshot!("form_30x12_choice", render_form(&form, 30, 12));
}

proptest::proptest! {
    #![proptest_config(proptest::prelude::ProptestConfig::with_cases(64))]

    #[test]
    fn random_input_never_panics(
        steps in proptest::collection::vec((0_usize..20, 0_u16..120, 0_u16..40), 0..40),
        plain: bool,
    ) {
        let names = ["a", "enter", "backspace", "left", "right", "up", "down", "space", "0", "+", "d", "ctrl-u", "esc"];
        let mut form = form();
        for (step, width, height) in steps {
            match names.get(step) {
                Some(key) => drop(press(&mut form, key)),
                None => match step {
                    13 => drop(form.act(&PREVIOUS_FIELD)),
                    14 => drop(form.check(&ctx(plain))),
                    15 => form.set_busy(width % 2 == 0),
                    16 => form.paste("two\nlines"),
                    17 => drop(form.set_error("points", "Too many of them, says the server, at some length.")),
                    _ => {
                        for kind in [MouseEventKind::Down(MouseButton::Left), MouseEventKind::ScrollDown] {
                            form.mouse(mouse(kind, width / 2, height / 2));
                        }
                    }
                },
            }
            form.act(&NEXT_FIELD);
            render(width, height, &ctx(plain), |area, canvas| form.view(area, canvas, true));
        }
    }
}

#[test]
fn past_date_field_picks_most_recent_weekday() {
    let mut form = Form::new([Field::past_date("sent", "Sent at")]);
    form.set("sent", "fri 17:00");
    assert!(render_form(&form, 80, 24).contains("Fri 20 Nov 17:00"));
}

#[test]
fn typing_replaces_an_untouched_value() {
    for (keys, expected) in
        [("2 5", "25"), ("end 5", "105"), ("backspace 5", "15"), ("down up 5", "5"), ("2 down up 5", "25")]
    {
        let mut form = form();
        form.focus("points");
        press(&mut form, keys);
        assert_eq!(form.text("points"), expected, "{keys}");
    }
}

#[test]
fn hidden_field_is_skipped_and_not_checked() {
    let mut form = Form::new([
        Field::toggle("on", "On"),
        Field::text("why", "Why").required().shown_if(|form| form.toggle("on")),
        Field::text("last", "Last"),
    ]);
    form.act(&NEXT_FIELD);
    assert_eq!((form.check(&ctx(false)), form.focused()), (Ok(()), "last"));
    form.set("on", "true");
    assert_eq!(form.check(&ctx(false)).unwrap_err().field, "why");
}

/// Returns a form with the fields `f0` to `f9`, of which `f7` is set and `f9` is required.
fn long_form() -> Form {
    Form::new((0..10).map(|at| {
        let field = Field::text(format!("f{at}"), format!("Field {at}"));
        match at {
            6 => field.value("1").suggested().check(|typed| typed.parse::<u8>().map(drop).map_err(|_| "No.".into())),
            7 => field.value("set"),
            9 => field.required(),
            _ => field,
        }
    }))
}

fn shown_labels(form: &Form) -> String {
    form.stops().map(|at| form.fields[at].label.trim_start_matches("Field ")).collect::<Vec<_>>().join(" ")
}

#[test]
fn opens_with_six_fields_and_those_that_are_set() {
    let form = long_form();
    assert_eq!(shown_labels(&form), "0 1 2 3 4 7 9 More");
    assert!(render_form(&form, 80, 24).contains("[+] Field 5, Field 6, Field 8"));
}

#[test]
fn tab_and_enter_unfold_the_rest() {
    let mut tabbed = long_form();
    tabbed.focus("f9");
    tabbed.act(&NEXT_FIELD);

    let mut entered = long_form();
    entered.focus("f9");
    press(&mut entered, "down enter");

    for form in [tabbed, entered] {
        assert_eq!((&*shown_labels(&form), form.focused()), ("0 1 2 3 4 7 9 5 6 8", "f5"));
    }
}

#[test]
fn invalid_field_is_never_hidden() {
    let mut form = long_form();
    form.field_mut("f6").set("many");
    assert_eq!(form.check(&ctx(false)).unwrap_err().field, "f9");
    assert!(render_form(&form, 80, 24).contains("✗ No."));
}

/// Returns a form with this picker of people, after pressing the keys.
fn picking(adjust: fn(Field) -> Field, keys: &str) -> Form {
    let mut form =
        Form::new([adjust(Field::picker("who", "Who", Kind::Students.of("cs101"))), Field::text("why", "Why")]);
    let people = [("ada", "Ada Ray"), ("adam", "Adam Barr"), ("nb", "Noémie Barrault")];
    form.focused_picker().unwrap().list.put(people.map(|(name, title)| Candidate::new(name, title, title)).into());
    press(&mut form, keys);
    form
}

#[test]
fn picker_finds_one_by_name_or_username() {
    for (keys, expected) in [
        ("n o e m", "nb"),
        ("A d a", "ada"),
        ("b a r r space a", "adam"),
        ("b a r down down enter", "nb"),
        ("z e d", "zed"),
        ("right", "adam"),
        ("backspace", ""),
        ("backspace down down tab", "adam"),
        ("down down tab", "ada"),
    ] {
        let mut form = picking(|field| field.value("ada"), keys);
        assert_eq!((form.check(&ctx(false)), &*form.text("who")), (Ok(()), expected), "{keys}");
    }
}

#[test]
fn picker_never_guesses_between_several() {
    let mut form = picking(|field| field, "b a r");
    assert!(form.check(&ctx(false)).is_err());
    assert_eq!(form.error("who").unwrap(), "Which one? Adam Barr (adam), Noémie Barrault (nb)");
    assert_eq!(picking(Field::or_new, "n o e m").text("who"), "noem");
}

/// The person who was meant may be missing from the list, for example because they are in another section.
#[test]
fn picker_never_completes_a_username() {
    let mut form = picking(|field| field, "ctrl-u");
    form.focused_picker().unwrap().list.put(vec![Candidate::new("csanna", "Anna Berg", "Anna Berg")]);
    press(&mut form, "c s a n n");
    assert_eq!(form.text("who"), "csann");

    let mut form = picking(|field| field.several(&[]), "ctrl-u");
    form.paste("noem, adam");
    assert_eq!(form.picked("who"), ["noem", "adam"]);
}

#[test]
fn picker_ticks_several() {
    for (keys, expected) in [
        ("down space down space", "adam"),
        ("n o e enter z e d", "ada nb zed"),
        ("n b space a d a m space a d a", "ada nb adam"),
        ("n b , backspace backspace", ""),
    ] {
        let form = picking(|field| field.several(&["ada".into()]), keys);
        assert_eq!(form.picked("who").join(" "), expected, "{keys}");
    }
}

#[test]
fn lines_pasted_into_a_title_move_to_the_body() {
    let mut form = form();
    form.set("statement", "Read this.");
    form.paste("Loops\n\n  one\ntwo\n");
    assert_eq!([form.text("title"), form.text("statement")], ["Loops", "Read this.\n  one\ntwo"]);
    assert_eq!(form.focused(), "statement");
}

#[test]
fn clearing_a_picker_can_be_undone() {
    let mut form = picking(|field| field.several(&[]), "n b , a d a , ctrl-u");
    form.key(crate::widgets::undo::UNDO_KEY.into());
    assert_eq!(form.picked("who"), ["nb", "ada"]);
}

#[test]
fn picker_keeps_its_filter_after_a_tick() {
    for (keys, expected) in [
        ("b a r down space down space", "adam nb"),
        ("b a r down space down", "adam"),
        ("b a r down space down down", "adam"),
        ("b a r down space space", ""),
        ("b a r down space r a y", "adam ada"),
    ] {
        let mut form = picking(|field| field.several(&[]), keys);
        assert_eq!((form.check(&ctx(false)), &*form.picked("who").join(" ")), (Ok(()), expected), "{keys}");
    }
}

#[test]
fn page_keys_reach_the_end_of_header_and_hint() {
    let mut form = Form::new([Field::text("why", "Why").hint(format!("{}last word", "word ".repeat(100)))]);
    let shown = |form: &Form| {
        let header = (1..=6).map(|number| format!("note {number}").into()).collect();
        render(125, 8, &ctx(false), |area, canvas| form.view_with_header(header, area, canvas))
    };
    assert!(shown(&form).contains('▼'));

    press(&mut form, "pagedown");
    let end = shown(&form);
    assert!(end.contains("note 6") && end.contains("last word") && !end.contains('▼'), "{end}");
}

#[test]
fn short_picker_shows_its_highlight() {
    let form = picking(|field| field.several(&[]), "down down down");
    assert!(render_form(&form, 125, 3).contains("▸ [ ] Noémie"));
}
