//! Finds the columns of a sign-up sheet that name a team's members.
//!
//! Only the header says so, because a column such as `Reviewer` also has students in it.

use std::collections::BTreeMap;

use crate::spreadsheet::fold;

use crate::sis::columns::{Column, Columns};

/// Words for one person, or for what identifies them.
#[rustfmt::skip]
const PERSON_WORDS: &[&str] = &[
    "member", "student", "person", "name", "email", "mail", "username", "netid", "login", "mitglied", "teammitglied",
    "gruppenmitglied", "membre", "étudiant",
];
/// Words for several people in one cell.
#[rustfmt::skip]
const LIST_WORDS: &[&str] = &[
    "members", "students", "partners", "teammates", "names", "emails", "usernames", "mitglieder", "teammitglieder",
    "gruppenmitglieder", "membres", "étudiants",
];
/// Words that tell one member's columns from another's. So do numbers and single letters.
const ROLE_WORDS: &[&str] = &[
    "leader", "partner", "teammate", "second", "third", "fourth", "fifth", "sixth", "1st", "2nd", "3rd", "4th", "5th",
    "6th",
];
/// Words for a part of a name.
const NAME_PART_WORDS: &[&str] = &["first", "last", "given", "family", "firstname", "lastname", "surname"];
/// Other words that such a header may have, as in `Your e-mail address`.
const FILLER_WORDS: &[&str] = &[
    "", "and", "of", "team", "group", "your", "s", "e", "address", "id", "full", "user", "sis", "optional", "required",
];

/// What the cells of a column hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Content {
    /// One person's email address, id, username or name.
    Person,
    /// One person's name, which must not be taken for a classmate's username.
    Name,
    /// One person's given name or family name.
    NamePart,
    /// Any number of people.
    List,
}

/// The columns about one member, such as `Student 1 name` and `Student 1 email`, or one column with a list.
pub(super) type Member = Vec<(usize, Content)>;

/// Returns the members that a row can have, from left to right. The columns in `ids` are known to identify a student.
pub(super) fn find(columns: &Columns, ids: &[usize]) -> Vec<Member> {
    let mut members: Vec<Member> = Vec::new();
    let mut by_position: BTreeMap<(Vec<String>, usize), usize> = BTreeMap::new();
    let mut occurrences: BTreeMap<&str, usize> = BTreeMap::new();
    for (at, head) in columns.header.iter().enumerate() {
        let is_about_team =
            columns.position(Column::Team) == Some(at) || ["team name", "group name"].contains(&&**head);
        let parsed = if is_about_team {
            None
        } else if ids.iter().any(|id| columns.header[*id] == *head) {
            Some((Vec::new(), Content::Person))
        } else {
            parse(head).or_else(|| parse_without_remark(&columns.titles[at]))
        };
        let Some((position, content)) = parsed else { continue };

        // In `Name, ID, Name, ID`, the second `Name` and the second `ID` are about the same member.
        let occurrence = occurrences.entry(head).or_default();
        *occurrence += 1;
        let member = if content == Content::List {
            members.len()
        } else {
            *by_position.entry((position, *occurrence)).or_insert(members.len())
        };
        members.resize_with(members.len().max(member + 1), Vec::new);
        members[member].push((at, content));
    }
    members
}

/// Parses a title such as `Member 3 (if you have one)`. In `Name (reviewer)`, the brackets are no mere remark, so the rest
/// must say by itself that it is about a member.
fn parse_without_remark(title: &str) -> Option<(Vec<String>, Content)> {
    let outside: Vec<&str> = title.split(['(', ')', '[', ']']).step_by(2).collect();
    let head = fold(&outside.join(" "));
    let names_member = ["member", "student", "partner", "teammate", "your"].iter().any(|word| head.contains(word));
    parse(&head).filter(|(position, _)| names_member || !position.is_empty())
}

/// Parses a folded header. Returns the words that say which member it is about, such as `2` in `member2 email`.
fn parse(head: &str) -> Option<(Vec<String>, Content)> {
    // Elsewhere, `number` identifies nobody, and `first` is a part of a name.
    let mut head = head.replace("student number", "student id");
    for noun in ["member", "student", "person", "partner", "team", "group"] {
        head = head.replace(&format!("first {noun}"), &format!("1st {noun}"));
    }

    let mut words = Vec::new();
    let mut position = Vec::new();
    for word in head.split(' ') {
        let letters = word.trim_end_matches(|c: char| c.is_ascii_digit());
        let number = &word[letters.len()..];
        let is_known = [PERSON_WORDS, LIST_WORDS, NAME_PART_WORDS, FILLER_WORDS].iter().any(|it| it.contains(&letters));
        if !is_known && !ROLE_WORDS.contains(&letters) && letters.len() > 1 {
            return None;
        }

        words.push(letters);
        if !is_known {
            position.push(letters.to_owned());
        }
        if !number.is_empty() {
            position.push(number.to_owned());
        }
    }

    let has = |wanted: &[&str]| words.iter().any(|word| wanted.contains(word));
    let content = if has(LIST_WORDS) {
        Content::List
    } else if has(NAME_PART_WORDS) && words.iter().any(|word| word.ends_with("name")) {
        Content::NamePart
    } else if has(&["name"]) && !has(&["user", "login"]) {
        Content::Name
    } else if has(PERSON_WORDS) || has(ROLE_WORDS) {
        Content::Person
    } else {
        return None;
    };
    Some((position, content))
}
