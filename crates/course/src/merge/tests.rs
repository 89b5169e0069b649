use super::*;
use crate::base::Ids;
use crate::course::Course;
use crate::kinds::Module;
use crate::testing::{self, course, file};

type Edit = fn(&mut Course, u32);

/// One sample edit for each kind of part that has fields. The new value depends on the argument `n`, so a test can make
/// two conflicting edits to one field.
const EDITS: [(Kind, Edit); 14] = [
    (Kind::Course, |it, n| it.about.title = format!("Title {n}")),
    (Kind::Policy, |it, n| it.policy.late_days = 10 + n),
    (Kind::Allowance, |it, n| it.policy.allowances[0].units = 10 + n),
    (Kind::TeamSet, |it, n| it.team_sets[0].max_size = 10 + n),
    (Kind::Group, |it, n| it.groups[0].weight = n),
    (Kind::Module, |it, n| it.modules[0].name = format!("Name {n}")),
    (Kind::Material, |it, n| it.materials[0].file = file(&format!("{n}.md"))),
    (Kind::Question, |it, n| drop(it.items[0].item.insert("prompt".into(), format!("{n}?").into()))),
    (Kind::Assignment, |it, n| it.assignments[0].allowed_attempts = 10 + n),
    (Kind::Rubric, |it, n| it.rubrics[0].rubric["criterion"][0]["title"] = format!("Title {n}").into()),
    (Kind::Quiz, |it, n| it.quizzes[0].quiz["time_limit"] = format!("{n}m").into()),
    (Kind::Checker, |it, n| it.checkers[0].tests.push(file(&format!("z{n}")))),
    (Kind::Override, |it, n| it.overrides[0].extra_attempts = 10 + n),
    (Kind::Announcement, |it, n| it.announcements[0].body = format!("Text {n}")),
];

fn edited(edit: impl FnOnce(&mut Course)) -> Parts {
    let mut course = course();
    edit(&mut course);
    Parts::of(&course).unwrap()
}

fn original() -> Parts {
    edited(|_| {})
}

/// Returns the merge base that results from applying the unedited test course.
fn applied() -> Base {
    testing::applied(&course())
}

fn differences(folder: &Parts, live: &Parts, base: &Base) -> Vec<Difference> {
    compare(folder, live, History { base, pulled: &BTreeSet::new(), initial: &BTreeSet::new() })
}

fn sides(folder: &Parts, live: &Parts, base: &Base) -> Vec<(Kind, Side)> {
    differences(folder, live, base).iter().map(|it| (it.part.kind, it.side)).collect()
}

/// Returns the side that made the first difference, if the folder has last pulled the course `pulled`.
fn side_after_pull(pulled: &Parts, folder: &Parts, live: &Parts) -> Side {
    let base = applied();
    let history = History { base: &base, pulled: &fingerprints(pulled, &base), initial: &BTreeSet::new() };
    compare(folder, live, history)[0].side
}

/// Returns the course with both the folder's and the server's changes.
fn merged(folder: &Parts, live: &Parts) -> Parts {
    let differences = differences(folder, live, &applied());
    merge(folder, live, &differences.iter().filter(|it| it.side == Side::Folder).collect::<Vec<_>>())
}

#[test]
fn edits_are_attributed_to_folder_server_or_both() {
    let (original, base) = (original(), applied());
    for (kind, edit) in EDITS {
        let [one, two] = [1, 2].map(|number| edited(|course| edit(course, number)));
        assert_eq!(sides(&one, &original, &base), [(kind, Side::Folder)]);
        assert_eq!(sides(&original, &one, &base), [(kind, Side::Server)]);
        assert_eq!(sides(&one, &two, &base), [(kind, Side::Both)]);
        assert_eq!(sides(&one, &two, &Base::default()), [(kind, Side::Both)]);
        assert!(sides(&one, &one, &base).is_empty());
    }
}

#[test]
fn edits_to_different_assignment_fields_are_merged() {
    let title: fn(&mut Course) = |it| it.assignments[0].title = "New".into();
    let due: fn(&mut Course) = |it| it.assignments[0].due_at = None;
    let both = edited(|it| {
        title(it);
        due(it);
    });
    assert_eq!(merged(&edited(title), &edited(due)), both);
}

#[test]
fn comparison_distinguishes_additions_from_removals() {
    let (original, base) = (original(), applied());
    let without = edited(|it| it.announcements.clear());
    let changed = edited(|it| it.announcements[0].title = "Changed".into());
    let side = |folder, live, base: &Base| sides(folder, live, base)[0].1;
    assert_eq!(side(&original, &without, &Base::default()), Side::Folder);
    assert_eq!(side(&without, &original, &Base::default()), Side::Server);
    assert_eq!(side(&without, &original, &base), Side::Folder);
    assert_eq!(side(&original, &without, &base), Side::Server);
    assert_eq!(side(&without, &changed, &base), Side::Both);
    assert_eq!(side(&changed, &without, &base), Side::Both);
}

#[test]
fn reordered_and_added_materials_are_merged() {
    let swapped = edited(|it| it.materials.swap(2, 3));
    let added = edited(|it| {
        let new = crate::kinds::Material { slug: "new".into(), ..it.materials[2].clone() };
        it.materials.insert(3, new);
    });
    assert_eq!(merged(&swapped, &added).materials_in("week-1"), ["notes", "slides", "new", "card"]);
    assert_eq!(merged(&added, &swapped).materials_in("week-1"), ["notes", "slides", "new", "card"]);
    assert_eq!(sides(&swapped, &edited(|it| it.materials.swap(3, 4)), &applied()), [(Kind::Module, Side::Both)]);
}

#[test]
fn new_module_keeps_its_position_after_merge() {
    let folder = edited(|it| it.modules.insert(1, Module { key: "new".into(), name: "New".into(), release_at: None }));
    assert_eq!(merged(&folder, &original()).keys(Kind::Module), ["week-1", "new", "hidden"]);
}

/// If applying a folder is interrupted, a new assignment may be left unpublished. The next run must publish it, and not
/// assume that the staff unpublished it.
#[test]
fn half_created_assignment_is_finished_by_next_run() {
    let (folder, mut base) = (original(), Base::default());
    let live = edited(|it| it.assignments[0].published = false);
    base.begin(&folder, &Parts::default());
    assert_eq!(sides(&folder, &live, &base), [(Kind::Assignment, Side::Folder)]);
    base.record(&folder, None, &live, &Ids::new());
    assert_eq!(sides(&folder, &live, &base), [(Kind::Assignment, Side::Folder)]);
    base.record(&folder, Some(&folder), &folder, &Ids::new());
    assert_eq!(sides(&folder, &live, &base), [(Kind::Assignment, Side::Server)]);
}

#[test]
fn reapplying_folder_keeps_change_made_on_server() {
    let (folder, live, mut base) = (original(), edited(|it| it.assignments[0].due_at = None), applied());
    base.record(&folder, Some(&live), &live, &Ids::new());
    assert_eq!(sides(&folder, &live, &base), [(Kind::Assignment, Side::Server)]);
}

#[test]
fn editing_pulled_value_does_not_conflict() {
    let [live, folder] = [1, 2].map(|number| edited(|it| it.groups[0].weight = number));
    assert_eq!(side_after_pull(&live, &folder, &live), Side::Folder);
    // A checkout that still has the value from before the pull must not overwrite the server's value.
    assert_eq!(side_after_pull(&live, &original(), &live), Side::Server);
}

/// After a pull, somebody may change the value on the server again, or revert it. Both count as server changes.
#[test]
fn pulled_value_is_not_a_local_edit() {
    let [folder, live] = [1, 2].map(|number| edited(|it| it.groups[0].weight = number));
    assert_eq!(side_after_pull(&folder, &folder, &live), Side::Server);
    assert_eq!(side_after_pull(&folder, &folder, &original()), Side::Server);
}

#[test]
fn group_recreated_on_server_loses_its_merge_base() {
    let (parts, mut base) = (original(), Base::default());
    let ids = |id: &str| Ids::from([(PartId::new(Kind::Group, "homework"), id.to_owned())]);
    base.record(&parts, Some(&parts), &parts, &ids("first"));
    base.forget_replaced(&ids("second"));
    assert_eq!(sides(&edited(|it| it.groups[0].weight = 1), &parts, &base), [(Kind::Group, Side::Both)]);
}

#[test]
fn folder_can_only_delete_previously_applied_content() {
    let (live, without, mut base) = (original(), edited(|it| it.announcements.clear()), Base::default());
    base.adopt(&live, &live, &Ids::new());
    base.record(&without, Some(&live), &live, &Ids::new());
    assert_eq!(sides(&without, &live, &base), [(Kind::Announcement, Side::Server)]);
    assert_eq!(sides(&live, &without, &base), [(Kind::Announcement, Side::Server)]);
    base.record(&live, Some(&live), &live, &Ids::new());
    assert_eq!(sides(&without, &live, &base), [(Kind::Announcement, Side::Folder)]);
}

#[test]
fn pulled_material_order_is_not_a_local_edit() {
    let (swapped, other) = (edited(|it| it.materials.swap(2, 3)), edited(|it| it.materials.swap(3, 4)));
    assert_eq!(side_after_pull(&swapped, &swapped, &original()), Side::Server);
    assert_eq!(side_after_pull(&swapped, &swapped, &other), Side::Server);
    assert_eq!(side_after_pull(&swapped, &other, &swapped), Side::Folder);
}

#[test]
fn deleting_pulled_announcement_on_server_does_not_conflict() {
    let folder = edited(|it| it.announcements[0].title = "Changed".into());
    assert_eq!(side_after_pull(&folder, &folder, &edited(|it| it.announcements.clear())), Side::Server);
}

#[test]
fn server_edit_is_kept_after_applying_folder_fails() {
    let (folder, mut base) = (original(), Base::default());
    base.begin(&folder, &Parts::default());
    let live = edited(|it| it.assignments[0].points += 100);
    assert_eq!(sides(&folder, &live, &base), [(Kind::Assignment, Side::Server)]);
    // Simulate a run that published the assignment and then failed. Unpublishing it later is a server change.
    base.record(&folder, None, &folder, &Ids::new());
    let hidden = edited(|it| it.assignments[0].published = false);
    assert_eq!(sides(&folder, &hidden, &base), [(Kind::Assignment, Side::Server)]);
}
