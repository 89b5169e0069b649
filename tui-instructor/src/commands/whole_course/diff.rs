//! Compares two courses to find the parts that still need to be created, and summarizes those parts for a preview.

use lectern_archive::{Course, Item, Policy};
use lectern_cli::text;

/// Returns the parts of `wanted` that `existing` doesn't have. Parts are matched by name, or by content if they have no
/// name.
pub fn missing_parts(wanted: &Course, existing: &Course) -> Course {
    Course {
        about: wanted.about.clone(),
        sections: missing(&wanted.sections, &existing.sections, |it| &it.name),
        team_sets: missing(&wanted.team_sets, &existing.team_sets, |it| &it.name),
        groups: missing(&wanted.groups, &existing.groups, |it| &it.slug),
        policy: if is_unset(&existing.policy, &wanted.policy) { wanted.policy.clone() } else { Policy::default() },
        modules: missing(&wanted.modules, &existing.modules, |it| &it.name),
        materials: missing(&wanted.materials, &existing.materials, |it| &it.slug),
        assignments: missing(&wanted.assignments, &existing.assignments, |it| &it.slug),
        rubrics: missing(&wanted.rubrics, &existing.rubrics, |it| &it.assignment),
        overrides: missing(&wanted.overrides, &existing.overrides, |it| (&it.assignment, &it.section)),
        items: missing(&wanted.items, &existing.items, Item::content),
        quizzes: missing(&wanted.quizzes, &existing.quizzes, |it| &it.assignment),
        comments: missing(&wanted.comments, &existing.comments, |it| &it.text),
        announcements: missing(&wanted.announcements, &existing.announcements, |it| (&it.title, &it.body)),
    }
}

fn missing<'c, T: Clone, N: PartialEq>(wanted: &'c [T], existing: &'c [T], name: impl Fn(&'c T) -> N) -> Vec<T> {
    let indexes = match_indexes(wanted, existing, name);
    wanted.iter().zip(indexes).filter(|(_, index)| index.is_none()).map(|(it, _)| it.clone()).collect()
}

/// For each element of `wanted`, returns the index of the matching element in `existing`. Duplicates are matched in
/// order, so each existing element is used at most once.
pub fn match_indexes<'c, T, N: PartialEq>(
    wanted: &'c [T],
    existing: &'c [T],
    name: impl Fn(&'c T) -> N,
) -> Vec<Option<usize>> {
    let mut unmatched: Vec<(usize, N)> = existing.iter().map(&name).enumerate().collect();
    let take_match = |it: N| {
        let at = unmatched.iter().position(|(_, other)| *other == it)?;
        Some(unmatched.remove(at).0)
    };
    wanted.iter().map(name).map(take_match).collect()
}

/// Lists how many parts of each kind a course has, such as `2 modules`. A kind is omitted if its count is 0.
pub fn describe_contents(course: &Course) -> Vec<String> {
    let counts = [
        (course.sections.len(), "section", "sections"),
        (course.team_sets.len(), "set of teams", "sets of teams"),
        (course.groups.len(), "group", "groups"),
        (usize::from(course.policy != Policy::default()), "grading policy", "grading policies"),
        (course.modules.len(), "module", "modules"),
        (course.materials.len(), "material", "materials"),
        (course.items.len(), "question", "questions"),
        (course.assignments.len(), "assignment", "assignments"),
        (course.rubrics.len(), "rubric", "rubrics"),
        (course.overrides.len(), "extension", "extensions"),
        (course.comments.len(), "saved comment", "saved comments"),
        (course.announcements.len(), "announcement", "announcements"),
    ];
    let present = counts.into_iter().filter(|(count, ..)| *count > 0);
    present.map(|(count, one, many)| text::count(count, one, many)).collect()
}

/// Returns true if a course has no policy yet. An interrupted import may have created only the wanted allowances.
fn is_unset(existing: &Policy, wanted: &Policy) -> bool {
    let allowances_only = Policy { allowances: wanted.allowances.clone(), ..Policy::default() };
    *existing == Policy::default() || (*existing == allowances_only && existing != wanted)
}

#[cfg(test)]
mod tests {
    use lectern_archive::{Announcement, Module, Section};

    use super::*;

    /// If two wanted parts have the same name and only one exists, the second is still missing.
    #[test]
    fn finds_missing_parts_including_duplicates() {
        let module = |name: &str, release_at| Module { name: name.into(), release_at };
        let announcement = |body: &str| Announcement { title: "Room".into(), body: body.into(), posted_at: None };
        let wanted = Course {
            sections: vec![Section { name: "Monday".into() }],
            modules: vec![module("Week", None), module("Week", Some(1)), module("Exam", None)],
            announcements: vec![announcement("5"), announcement("6")],
            policy: Policy { late_days: 3, ..Policy::default() },
            ..Course::default()
        };
        assert_eq!(missing_parts(&wanted, &Course::default()), wanted);
        assert_eq!(missing_parts(&wanted, &wanted), Course { about: wanted.about.clone(), ..Course::default() });
        let existing = Course {
            modules: vec![module("Week", None)],
            announcements: vec![announcement("6")],
            policy: Policy { late_days: 1, ..Policy::default() },
            ..Course::default()
        };
        let missing = missing_parts(&wanted, &existing);
        assert_eq!(missing.modules, wanted.modules[1..]);
        assert_eq!(describe_contents(&missing), ["1 section", "2 modules", "1 announcement"]);
    }
}
