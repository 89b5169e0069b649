//! Finds out who in Moodle is who here, by student id and email address. A name can only rule a match out. Anything
//! doubtful is a conflict, because a wrong match shows somebody a classmate's grades.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use lectern_frontend::lti::Member;
use lectern_proto::likeness::{self, Likeness};
use lectern_proto::v1;

use crate::people::roster::{has_page, username_of};

const PRIVACY_WARNING: &str = "Moodle shares no email addresses, so people are matched only by their ID number. On the \
                               tool's edit page, under Privacy, choose Always for the name and the email.";

/// The people of both courses, sorted by whether the other course has them.
#[derive(Default)]
pub struct Matching<'a> {
    /// Those who are in both, in any role.
    pub pairs: Vec<(&'a Member, &'a v1::Enrollment)>,
    /// The learners who match nobody here.
    pub only_in_moodle: Vec<&'a Member>,
    /// Those whom no member could be.
    pub only_here: Vec<&'a v1::Enrollment>,
    /// The members who can't be told from somebody else, each with the reason.
    pub conflicts: Vec<(&'a Member, String)>,
    /// Explains the tool's setting, if it withholds email addresses.
    pub privacy_warning: Option<&'static str>,
}

impl<'a> Matching<'a> {
    pub fn new(members: &'a [Member], people: &'a [v1::Enrollment]) -> Self {
        let by_id = Index::new(people, |person| vec![&*person.sis_user_id]);
        // Whoever joined from a list without usernames has their address as their username.
        let by_email = Index::new(people, |person| vec![&*person.email, username_of(person)]);
        let name = |position: &usize| username_of(&people[*position]);

        let mut matching = Self::default();
        let mut claims: BTreeMap<usize, Vec<&Member>> = BTreeMap::new();
        let mut in_doubt = BTreeSet::new();
        for member in members {
            let candidates = candidates(by_id.find(&member.student_id), by_email.find(&member.email));
            match &candidates[..] {
                [] => matching.only_in_moodle.extend(member.is_learner().then_some(member)),
                [position] => claims.entry(*position).or_default().push(member),
                several => {
                    let names = several.iter().map(name).collect::<Vec<_>>().join(" and ");
                    matching.conflicts.push((member, format!("their ID number or email matches {names} here")));
                    in_doubt.extend(several.iter().copied());
                }
            }
        }

        for (position, person) in people.iter().enumerate() {
            match claims.get(&position).map(Vec::as_slice) {
                Some([member]) if is_somebody_else(member, person) => {
                    let reason = format!("{} here has their ID number, but another name", username_of(person));
                    matching.conflicts.push((*member, reason));
                }
                Some([member]) => matching.pairs.push((*member, person)),
                Some(several) => {
                    let reason = format!("{} people in Moodle match {} here", several.len(), username_of(person));
                    matching.conflicts.extend(several.iter().map(|member| (*member, reason.clone())));
                }
                None if in_doubt.contains(&position) => {}
                None => matching.only_here.push(person),
            }
        }

        let has_no_email = !members.is_empty() && members.iter().all(|member| member.email.is_empty());
        Self { privacy_warning: has_no_email.then_some(PRIVACY_WARNING), ..matching }
    }

    /// Returns the learners who get grades here. A student who has withdrawn gets none.
    pub fn students(&self) -> impl Iterator<Item = (&'a Member, &'a v1::Enrollment)> {
        self.pairs.iter().copied().filter(|(member, person)| member.is_learner() && has_page(person))
    }
}

/// Returns everybody whom a member may be. An id decides between people who share an address.
fn candidates(by_id: &[usize], by_email: &[usize]) -> Vec<usize> {
    match by_id {
        [position] if by_email.contains(position) => vec![*position],
        _ => by_id.iter().chain(by_email).copied().collect::<BTreeSet<_>>().into_iter().collect(),
    }
}

/// Returns true if only the id matches, and the name contradicts it. An id can be mistyped, or be a staff number too.
fn is_somebody_else(member: &Member, person: &v1::Enrollment) -> bool {
    let v1::PersonRef { username, name, .. } = person.person.clone().unwrap_or_default();
    let here = v1::User { username, name, email: person.email.clone(), ..Default::default() };
    let there = v1::User {
        username: member.username.clone(),
        name: member.name.clone(),
        email: member.email.clone(),
        ..Default::default()
    };

    let emails = likeness::of_emails(&here, &there);
    if emails == Likeness::Same || is_called(member, &here.username) {
        return false;
    }
    match likeness::of_names(&here, &there) {
        Likeness::Same | Likeness::Unknown => false,
        Likeness::Similar => emails == Likeness::Different,
        Likeness::Different => true,
    }
}

/// Returns true if `name` is the member's email address or username.
pub fn is_called(member: &Member, name: &str) -> bool {
    !name.is_empty() && (member.email.eq_ignore_ascii_case(name) || member.username.eq_ignore_ascii_case(name))
}

/// The positions of people, by a text in lower case.
struct Index(HashMap<String, Vec<usize>>);

impl Index {
    fn new(people: &[v1::Enrollment], keys: fn(&v1::Enrollment) -> Vec<&str>) -> Self {
        let mut positions: HashMap<String, Vec<usize>> = HashMap::new();
        for (position, person) in people.iter().enumerate() {
            for key in keys(person).into_iter().filter(|key| !key.is_empty()) {
                positions.entry(key.to_lowercase()).or_default().push(position);
            }
        }
        Self(positions)
    }

    fn find(&self, key: &str) -> &[usize] {
        self.0.get(&key.to_lowercase()).map_or(&[], Vec::as_slice)
    }
}

pub fn is_student(person: &v1::Enrollment) -> bool {
    person.r#type() == v1::EnrollmentType::Student
}

/// Names a member by whatever Moodle has shared.
pub fn describe(member: &Member) -> String {
    match (&*member.name, &*member.email, &*member.student_id) {
        ("", "", "") => format!("Moodle's user {}", member.user_id),
        ("", "", student_id) => format!("ID number {student_id}"),
        ("", known, _) | (known, "", _) => known.to_owned(),
        (name, email, _) => format!("{name} ({email})"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Takes each person's id and email. Returns the matched pairs of positions, and the number of conflicts.
    fn matches(in_moodle: &[(&str, &str)], here: &[(&str, &str)]) -> (Vec<String>, usize) {
        let member = |(at, (id, email)): (usize, &(&str, &str))| Member {
            user_id: at.to_string(),
            student_id: (*id).into(),
            email: (*email).into(),
            ..Member::default()
        };
        let person = |(at, (id, email)): (usize, &(&str, &str))| v1::Enrollment {
            person: Some(v1::PersonRef { username: at.to_string(), ..Default::default() }),
            sis_user_id: (*id).into(),
            email: (*email).into(),
            ..Default::default()
        };
        let members: Vec<_> = in_moodle.iter().enumerate().map(member).collect();
        let people: Vec<_> = here.iter().enumerate().map(person).collect();

        let matching = Matching::new(&members, &people);
        let pairs = matching.pairs.iter().map(|(member, person)| format!("{}={}", member.user_id, username_of(person)));
        (pairs.collect(), matching.conflicts.len())
    }

    #[test]
    fn id_or_email_is_enough() {
        let (pairs, conflicts) =
            matches(&[("S1", "new@x"), ("", "Bob@X"), ("", "")], &[("", "bob@x"), ("s1", ""), ("", "")]);
        assert_eq!((pairs.join(" "), conflicts), ("1=0 0=1".into(), 0));
    }

    #[test]
    fn id_decides_between_people_with_one_address() {
        let twins = [("s1", "home@x"), ("s2", "home@x")];
        assert_eq!(matches(&[("s2", "home@x")], &twins), (vec!["0=1".into()], 0));
        assert_eq!(matches(&[("", "home@x")], &twins), (vec![], 1));
    }

    #[test]
    fn id_alone_needs_a_fitting_name() {
        let here = [v1::Enrollment {
            person: Some(v1::PersonRef { username: "ada".into(), name: "Ada Núñez".into(), ..Default::default() }),
            sis_user_id: "s1".into(),
            email: "ada@x".into(),
            ..Default::default()
        }];
        for (name, email, is_match) in [
            ("NUNEZ, Ada", "new@x", true),
            ("Ada King", "", true),
            ("Otto Berg", "ada@x", true),
            ("Otto Núñez", "otto@x", false),
            ("Otto Berg", "", false),
        ] {
            let members =
                [Member { student_id: "s1".into(), name: name.into(), email: email.into(), ..Member::default() }];
            assert_eq!(Matching::new(&members, &here).conflicts.is_empty(), is_match, "{name} {email}");
        }
    }

    #[test]
    fn contradictions_match_nobody() {
        let here = [("s1", "ada@x"), ("s2", "bob@x")];
        assert_eq!(matches(&[("s1", "bob@x")], &here), (vec![], 1));
        assert_eq!(matches(&[("s1", "old@x"), ("", "ada@x")], &here), (vec![], 2));
    }
}
