use lectern_proto::v1;
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{KitWork, Work};

use super::{mailto, recipients};
use crate::tests::fake::data;
use crate::tests::start_and_press;

#[test]
fn marked_students_get_a_message() {
    let (mut program, _) = start_and_press("i enter space space M");
    program.keys("enter tab");
    program.assert_shows("Message to 2 students");
    program.type_text("See me.");
    program.keys("ctrl-s");

    let sent = program.last::<v1::MessageStudentsRequest>();
    assert_eq!(sent.students, [0, 1].map(|index| data::person(index).user_id));
    assert_eq!((&*sent.title, &*sent.body), ("hw1", "See me."));
}

#[test]
fn link_hides_the_recipients_from_each_other() {
    let (mut program, _) = start_and_press("i enter space space M");
    program.assert_shows("2 students");
    program.keys("o");

    let [first, second] = [0, 1].map(|index| data::person(index).username);
    let expected = format!("mailto:?bcc={first}@example.edu,{second}@example.edu&subject=cs101%3A%20hw1");
    let opened = program.take_kit().map(|it| it.work);
    assert!(matches!(&opened, Some(Work::Kit(KitWork::Open(link))) if link.to_str() == Some(&*expected)), "{expected}");
}

#[test]
fn addresses_are_copied_without_a_mail_program() {
    let (mut program, _) = start_and_press("i enter space M");
    program.keys("o");
    let opening = program.take_kit().unwrap();
    program.finish_kit(&opening, KitAnswer::Opened(Err(Failure::local("no desktop"))));

    program.assert_shows("No mail program opened. Copied 1 address.");
    let copied = program.take_kit().map(|it| it.work);
    assert!(matches!(copied, Some(Work::Kit(KitWork::Copy(text))) if text == "ada@example.edu"));
}

#[test]
fn address_cannot_add_a_header() {
    let link = mailto(&["a+b&to=c@example.org"], "1 & 2\r\n").unwrap();
    assert_eq!(link, "mailto:?bcc=a%2Bb%26to%3Dc@example.org&subject=1%20%26%202%0D%0A");
}

#[test]
fn long_link_is_not_cut() {
    assert_eq!(mailto(&["somebody@students.example.org"; 100], "cs101"), None);
}

#[test]
fn only_members_of_the_roster_have_an_address() {
    let pseudonym = v1::PersonRef { user_id: "ada".into(), username: "ada".into(), ..Default::default() };
    let students = [data::person(0), data::person(0), data::person(5), pseudonym];

    let addresses: Vec<_> = recipients(&students, &data::people(2)).into_iter().map(|it| it.address).collect();
    assert_eq!(addresses, [Some("ada@example.edu".to_owned()), None, None]);
}
