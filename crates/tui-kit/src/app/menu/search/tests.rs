use super::*;
use crate::app::menu::item::Choice;
use crate::catalogue::Needs;
use crate::place::{ASSIGNMENT, COURSE, PERSON, Place, SCREEN, STUDENT};

fn items() -> Vec<Item> {
    let places = [
        Place::new("cs101/hw1", "Minutes and hours", ASSIGNMENT),
        Place::new("cs101/lab-2", "Lab 2", ASSIGNMENT),
        Place::new("cs101/lab-3", "Lab 3", ASSIGNMENT),
        Place::new("cs101", "Introduction", COURSE),
        Place::new("cs101/notes-1", "Notes 1: Values, with 2 examples", PAGE),
        Place::new("cs101/notes-2", "Notes 2: Loops", PAGE),
        Place::new("cs101/ada", "Ada Núñez", STUDENT).with_tag(PERSON, true).with_keywords("S-4711"),
    ];
    let entries = [
        ("Show the teams", "", Needs::COURSE),
        ("Give an extension", "more days", Needs::WORK),
        ("Delete an assignment", "", Needs::ASSIGNMENT),
        ("Post grades", "", Needs::ASSIGNMENT),
    ];

    let mut items: Vec<_> = places.iter().map(Item::place).collect();
    items.push(Item::page(0, &Place::new("cs101/teams", "Teams", SCREEN)));
    for (at, (title, words, needs)) in entries.into_iter().enumerate() {
        items.push(Item { entry: Some(at), needs, ..Item::new(Choice::Entry(at), title, "", [title, words, ""]) });
    }
    items
}

/// Returns the titles of the results. Those of guesses end in a question mark.
fn find(query: &str) -> Vec<String> {
    let items = items();
    let found = search(query, &items);
    let guesses = found.guesses.iter().map(|at| format!("{}?", items[*at].title));
    found.matches.iter().map(|at| items[*at].title.clone()).chain(guesses).collect()
}

#[test]
fn place_is_found_by_name_title_or_keyword() {
    for (query, title) in [
        ("hw1", "Minutes and hours"),
        ("open hw1", "Minutes and hours"),
        ("cs101", "Introduction"),
        ("Notes 2", "Notes 2: Loops"),
        ("nunez", "Ada Núñez"),
        ("4711", "Ada Núñez"),
    ] {
        assert_eq!(find(query)[0], title, "{query}");
    }
}

#[test]
fn partial_matches_are_guesses() {
    assert_eq!(find("how do I release the marks"), ["Post grades"]);
    assert_eq!(find("post grades quickly"), ["Post grades?"]);
    assert_eq!(find("extnesion"), ["Give an extension?"]);
    assert_eq!(find("mnts hrs"), ["Minutes and hours?"]);
    assert_eq!(find("order a pizza"), [""; 0]);
}

#[test]
fn destructive_job_leads_only_a_full_match() {
    assert_eq!(find("delete hw1"), ["Delete an assignment"]);
    assert_eq!(find("delete a post"), ["Post grades?", "Delete an assignment?"]);
    assert_eq!(find("delete a pizza"), [""; 0]);
}

#[test]
fn page_and_its_entry_are_listed_once() {
    assert_eq!(find("teams"), ["Teams"]);
    assert_eq!(find("show teams"), ["Show the teams"]);
}

#[test]
fn names_are_found_anywhere_in_the_query() {
    for (query, expected) in [
        ("give ada an extension for lab 2", &["cs101/lab-2", "cs101/ada"][..]),
        ("give ada 3 more days", &["cs101/ada"]),
        ("post lab grades", &["lab"]),
        ("post grades", &[]),
    ] {
        let found = search(query, &items());
        let names: Vec<_> = found.names[&found.matches[0]].iter().map(|(_, name)| name.as_str()).collect();
        assert_eq!(names, expected, "{query}");
    }
}
