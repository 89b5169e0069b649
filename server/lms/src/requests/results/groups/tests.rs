use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};
use crate::records::group::list;
use lectern_proto::POINT;

fn create(class: &mut Class, who: &str, slug: &str, settings: AssignmentGroupSettings) -> RunResult<AssignmentGroup> {
    let request = v1::CreateAssignmentGroupRequest { slug: slug.into(), settings: Some(settings), ..cs101() };
    Ok(class.send(who, request)?.group.unwrap())
}

fn update(
    class: &mut Class,
    slug: &str,
    revision: u64,
    settings: AssignmentGroupSettings,
) -> RunResult<AssignmentGroup> {
    let request =
        v1::UpdateAssignmentGroupRequest { group: slug.into(), settings: Some(settings), revision, ..cs101() };
    Ok(class.send("ines", request)?.group.unwrap())
}

fn named(name: &str) -> AssignmentGroupSettings {
    AssignmentGroupSettings { name: name.into(), ..AssignmentGroupSettings::default() }
}

fn my_grades(class: &Class, page_size: u32) -> v1::ListMyGradesResponse {
    class.ask("ada", &v1::ListMyGradesRequest { page_size, ..cs101() }).unwrap()
}

#[test]
fn only_instructors_manage_groups() {
    let mut class = Class::new();
    for (who, refused) in [("tom", "WRONG_ROLE"), ("ada", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        assert_eq!(create(&mut class, who, "homework", named("Homework")).unwrap_err(), refused);
    }
    let group = create(&mut class, "ines", "homework", named(" Homework ")).unwrap();
    assert_eq!((group.settings.as_ref().unwrap().name.as_str(), group.revision), ("Homework", 1));
    assert_eq!(create(&mut class, "ines", "homework", named("Again")).unwrap_err(), "DUPLICATE_NAME");
    let reweigh = |revision, weight| v1::UpdateAssignmentGroupRequest {
        group: "homework".into(),
        settings: Some(AssignmentGroupSettings { weight, ..named("Home work") }),
        revision,
        reason: "the syllabus says so".into(),
        ..cs101()
    };
    assert_eq!(class.send("ines", reweigh(0, 4_000)).unwrap_err(), "STALE_REVISION");
    assert_eq!(class.send("ines", reweigh(1, 10_001)).unwrap_err(), "INVALID_ARGUMENT");
    assert_eq!(class.send("tom", reweigh(1, 4_000)).unwrap_err(), "WRONG_ROLE");
    assert_eq!(class.send("ines", reweigh(1, 4_000)).unwrap().group.unwrap().revision, 2);
    let entry = class.view_of("ines").audit().unwrap().remove(0);
    assert_eq!((entry.action.as_str(), entry.reason.as_str()), ("group.update", "the syllabus says so"));
    assert!(entry.after.contains("weight 40.00 %"), "{}", entry.after);
}

#[test]
fn only_empty_group_can_be_deleted() {
    let mut class = Class::new();
    let group = create(&mut class, "ines", "homework", named("Homework")).unwrap();
    class.assignment("hw1", 10, |settings| settings.group = group.group_id.clone());
    let delete = |class: &mut Class, slug: &str| -> RunResult<v1::DeleteAssignmentGroupResponse> {
        class.send("ines", v1::DeleteAssignmentGroupRequest { group: slug.into(), ..cs101() })
    };
    assert_eq!(delete(&mut class, "homework").unwrap_err(), "WRONG_STATE");
    create(&mut class, "ines", "exams", named("Exams")).unwrap();
    delete(&mut class, "exams").unwrap();
    assert_eq!(delete(&mut class, "exams").unwrap_err(), "NOT_FOUND");
}

#[test]
fn assignment_cannot_use_unknown_group() {
    let mut class = Class::new();
    let group = create(&mut class, "ines", "homework", named("Homework")).unwrap();
    assert_eq!(class.create_work("ines", "hw1", |it| it.group = "exams".into()).unwrap_err(), "NOT_FOUND");
    class.create_work("ines", "hw1", |it| it.group = "homework".into()).unwrap();
    assert_eq!(class.seen_by("ines", "hw1").settings.unwrap().group, group.group_id);

    let mut ungroup = |who: &str| class.edit_work(who, "hw1", |it| it.group.clear());
    assert_eq!(ungroup("tom").unwrap_err(), "WRONG_ROLE", "only instructors can set group weights");
    ungroup("ines").unwrap();
}

/// Creates a class where homework weighs 60 % and exams weigh 40 %. The lowest homework score is dropped, but `hw1` is
/// never dropped.
fn weighted_class() -> Class {
    let mut class = Class::new();
    let homework = create(&mut class, "ines", "homework", named("Homework")).unwrap();
    let exams =
        create(&mut class, "ines", "exams", AssignmentGroupSettings { weight: 4_000, ..named("Exams") }).unwrap();
    for slug in ["hw1", "hw2", "hw3"] {
        class.assignment(slug, 10, |settings| settings.group = homework.group_id.clone());
    }
    class.assignment("exam", 50, |settings| settings.group = exams.group_id.clone());
    let settings =
        AssignmentGroupSettings { weight: 6_000, drop_lowest: 1, never_drop: vec!["hw1".into()], ..named("Homework") };
    update(&mut class, "homework", 1, settings).unwrap();
    class
}

#[test]
fn update_ignores_deleted_assignment_in_never_drop_list() {
    let mut class = weighted_class();
    class.send("ines", v1::DeleteAssignmentRequest { ..on("hw1") }).unwrap();
    let group = list(&class.world.store, class.course_id()).unwrap().remove(0);
    let settings = group.settings.unwrap();
    assert_eq!(settings.never_drop.len(), 1);
    let mut keep = |never_drop: &[String]| {
        let settings = AssignmentGroupSettings { never_drop: never_drop.to_vec(), ..settings.clone() };
        update(&mut class, "homework", group.revision, settings).map(|group| group.settings.unwrap().never_drop)
    };
    assert_eq!(keep(&["hw9".into()]).unwrap_err(), "NOT_FOUND", "hw9 doesn't exist");
    assert!(keep(&settings.never_drop).unwrap().is_empty());
}

#[test]
fn student_totals_include_only_posted_grades() {
    let mut class = weighted_class();
    for (slug, score) in [("hw1", 2), ("hw2", 5), ("hw3", 9)] {
        class.by("tom").grade(slug, "ada", score).unwrap();
    }
    let before = my_grades(&class, 0);
    assert_eq!(before.total.unwrap().current, None, "nothing is posted");
    assert!(before.grades.iter().all(|row| !row.dropped));
    class.by("ines").post_grades("hw1").unwrap();
    class.by("ines").post_grades("hw2").unwrap();
    let some = my_grades(&class, 0);
    assert_eq!(some.total.unwrap().current, Some(2_000), "hw2 is dropped and hw3 is not posted");
    class.by("ines").post_grades("hw3").unwrap();
    let all = my_grades(&class, 1);
    assert_eq!(all.grades.len(), 1, "totals are of the whole course, not of the page");
    assert_eq!(all.total.as_ref().unwrap().current, Some(5_500), "11 of 20");
    assert_eq!(all.total.unwrap().r#final, Some(3_300), "60 % of 11/20, and zero for the exam");
    let dropped: Vec<bool> = my_grades(&class, 0).grades.iter().map(|row| row.dropped).collect();
    assert_eq!(dropped, [false, true, false, false]);
    assert_eq!(all.group_totals.len(), 3, "the last total is for ungrouped assignments");
    assert_eq!((all.group_totals[0].current_score, all.group_totals[0].current_possible), (11 * POINT, 20 * POINT));
}

#[test]
fn staff_totals_include_unposted_grades() {
    let mut class = weighted_class();
    class.by("tom").grade("hw1", "ada", 10).unwrap();
    class.by("tom").grade("exam", "ada", 25).unwrap();
    let book = class.view_of("tom").gradebook().unwrap();
    let total = book.rows[0].total.clone().unwrap();
    assert_eq!(total.current, Some(8_000), "60 % of 10/10 and 40 % of 25/50");
    assert_eq!(book.groups.len(), 2);
    assert_eq!(book.columns[3].group_id, book.groups[1].group_id);
    class.world.now_ms += 2 * HOUR_MS;
    let home = class.view_of("ada").home().unwrap();
    assert_eq!(home.courses[0].current_percent, None, "no grades are posted");
}

#[test]
fn students_cannot_see_unpublished_assignments_in_never_drop_list() {
    let mut class = weighted_class();
    let secret = class.assignment("secret", 10, |settings| settings.published = false);
    let settings = AssignmentGroupSettings { never_drop: vec!["secret".into(), "exam".into()], ..named("Exams") };
    update(&mut class, "exams", 1, settings).unwrap();
    let request = v1::GetGradingPolicyRequest { ..cs101() };
    let never_drop = |groups: Vec<AssignmentGroup>| groups[1].settings.clone().unwrap().never_drop;
    let read = |who: &str| never_drop(class.ask(who, &request).unwrap().groups);
    assert!(read("tom").contains(&secret));
    assert_eq!((read("ada").len(), read("ada").contains(&secret)), (1, false));
    assert!(!never_drop(my_grades(&class, 0).groups).contains(&secret));
}
