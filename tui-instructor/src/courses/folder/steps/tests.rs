use lectern_course::folder::{self, Today};

use super::*;
use crate::courses::folder::order;

const COURSE: &str = "format = 2\nslug = 'cs1'\ntitle = 'One'\ntime_zone = 'UTC'\n";
const QUESTION: &str = "[[item]]\nkey = 'why'\nkind = 'essay'\nprompt = 'Why?'\n";
const TASK: &str = "+++\ntitle = 'A'\n+++\n";

fn course(settings: &str, files: &[(&str, &str)]) -> Course {
    let mut source: BTreeMap<String, Vec<u8>> =
        files.iter().map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec())).collect();
    source.insert("course.toml".into(), format!("{COURSE}{settings}").into_bytes());
    folder::read(&mut source, &Today::default()).unwrap().course
}

fn live(course: Course) -> Live {
    Live { parts: Parts::of(&course).unwrap(), course, ..Live::default() }
}

fn steps(target: &Course, live: &Live) -> Vec<Step> {
    plan(target, &Parts::of(target).unwrap(), live, Options::default()).unwrap()
}

/// Returns the name of each step's `Write` variant, such as `CreateModule`.
fn names(steps: &[Step]) -> Vec<String> {
    steps.iter().map(|step| format!("{:?}", step.write).split('(').next().unwrap().to_owned()).collect()
}

/// An interruption between two steps would leave the scores unscaled for good.
#[test]
fn new_points_and_scaling_are_one_step() {
    let worth =
        |points: u32| course("", &[("assignments/a/task.md", &format!("+++\ntitle = 'A'\npoints = {points}\n+++\n"))]);
    let target = worth(20);
    let options = Options { scale: true, ..Options::default() };

    let steps = plan(&target, &Parts::of(&target).unwrap(), &live(worth(10)), options).unwrap();
    assert!(matches!(&steps[..], [Step { write: Write::UpdateAssignment(update), .. }] if update.scale_scores));
}

#[test]
fn new_quiz_is_published_after_its_questions_are_set() {
    let quiz = "access_code = true\n[[entry]]\nitem = 'why'\n";
    let target = course(
        "",
        &[("questions/a.toml", QUESTION), ("assignments/a/task.md", TASK), ("assignments/a/quiz.toml", quiz)],
    );
    let mut live = live(course("", &[]));
    live.numbers.insert(PartId::new(Kind::Question, "older"), 7);
    let steps = steps(&target, &live);
    let writes: Vec<&Write> = steps.iter().map(|step| &step.write).collect();
    let [
        Write::CreateItems(_),
        Write::CreateAssignment(create),
        Write::SetQuiz(quiz),
        Write::UpdateAssignment(publish),
    ] = writes[..]
    else {
        panic!("{:?}", names(&steps));
    };
    assert!(!create.settings.as_ref().unwrap().published && publish.settings.as_ref().unwrap().published);
    // Creating the assignment gives it revision 1. Setting the quiz then changes its points, which gives it revision 2.
    assert_eq!(publish.revision, 2);
    let quiz = quiz.settings.as_ref().unwrap();
    assert_eq!((quiz.entries[0].item, steps[0].first_number, quiz.access_code.len()), (8, 8, 8));
}

#[test]
fn files_are_uploaded_only_if_they_changed() {
    let with = |task: &str, test: &str| {
        let task = format!("+++\ntitle = 'A'\npoints = 1\n{task}\n+++\n");
        let files =
            [("assignments/a/task.md", &*task), ("assignments/a/starter/a.py", ""), ("assignments/a/tests/t", test)];
        course("", &files)
    };
    let live = live(with("", "1"));
    assert!(steps(&live.course, &live).is_empty());
    let settings = steps(&with("attempts = 2\nchecker.best_counts = true", "1"), &live);
    assert_eq!(names(&settings), ["UpdateAssignment", "SetChecker"]);
    assert!(settings.iter().all(|step| step.files.is_none()));
    let tests = steps(&with("", "2"), &live);
    assert!(tests.len() == 1 && tests[0].files.is_some());
}

/// An assignment must exist before a formula can refer to it, and can't be deleted while a formula still does.
#[test]
fn formulas_change_between_creating_and_deleting_assignments() {
    let with = |slug: &str| {
        let policy =
            format!("[[policy.column]]\nname = 'sum1'\nformula = '{slug}'\n[[allowance]]\nkey = '{slug}'\nunits = 1\n");
        course(
            &policy,
            &[(&format!("assignments/{slug}/task.md"), "+++\ntitle = 'A'\npoints = 1\npublished = false\n+++\n")],
        )
    };
    assert_eq!(
        names(&steps(&with("new"), &live(with("old")))),
        ["UpdateGradingPolicy", "CreateAssignment", "UpdateGradingPolicy", "DeleteAssignment", "UpdateGradingPolicy"]
    );
}

#[test]
fn modules_are_renumbered_only_if_order_changes() {
    let with = |keys: &[&str]| {
        course(&keys.iter().map(|key| ["[[module]]\nkey = '", *key, "'\n"].concat()).collect::<String>(), &[])
    };
    let mut live = live(with(&["a", "b"]));
    live.numbers.extend([(PartId::new(Kind::Module, "a"), 1), (PartId::new(Kind::Module, "b"), 5)]);
    assert_eq!(names(&steps(&with(&["a", "b", "c"]), &live)), ["CreateModule"]);
    assert_eq!(names(&steps(&with(&["a", "c", "b"]), &live)), ["CreateModule", "UpdateModule", "UpdateModule"]);
}

#[test]
fn new_questions_are_created_in_batches() {
    let question = |number: usize| {
        format!("[[item]]\nkey = 'q{number}'\nkind = 'essay'\nprompt = 'Why?'\ndrafted = {}\n", number == 0)
    };
    let target = course("", &[("questions/a.toml", &(0..52).map(question).collect::<String>())]);
    let numbers: Vec<u32> = steps(&target, &live(course("", &[]))).iter().map(|step| step.first_number).collect();
    assert_eq!(numbers, [1, 2, 52]);
}

#[test]
fn published_course_gets_pictures_after_their_texts() {
    let target =
        course("", &[("materials/a.png", "pixels"), ("materials/b.md", "![](a.png)"), ("questions/a.toml", QUESTION)]);
    let steps = steps(&target, &Live { is_published: true, ..live(course("", &[])) });
    assert_eq!(names(&steps), ["CreateMaterial", "UpdateMaterial", "CreateItems", "CreateMaterial", "UpdateMaterial"]);
    assert!(matches!(&steps[4].write, Write::UpdateMaterial(it) if it.material == "a" && it.position == Some(1)));
}

/// Returns true if the step at `index` can't be sent before the step at `earlier` has succeeded.
fn waits_for(waits: &[order::Waits], index: usize, earlier: usize) -> bool {
    let mut direct = waits[index].before_upload.iter().chain(&waits[index].before_call);
    direct.any(|step| *step == earlier || waits_for(waits, *step, earlier))
}

#[test]
fn only_independent_steps_run_side_by_side() {
    let quiz = "[[entry]]\nitem = 'why'\n";
    let files = [
        ("materials/week/a.md", "# A\n"),
        ("materials/week/b.md", "# B\n"),
        ("questions/a.toml", QUESTION),
        ("assignments/a/task.md", TASK),
        ("assignments/a/quiz.toml", quiz),
        ("assignments/b/task.md", "+++\ntitle = 'B'\npoints = 5\n+++\n"),
    ];
    let mut live = live(course("", &[]));
    live.course.about.title = "Old".into();
    live.parts = Parts::of(&live.course).unwrap();
    let steps = steps(&course("content = ['materials/*']", &files), &live);
    let (names, waits) = (names(&steps), order::side_by_side(&steps));
    let nth = |name: &str, skipped: usize| (0..names.len()).filter(|at| names[*at] == name).nth(skipped).unwrap();
    let follows = |(later, m), (earlier, n)| waits_for(&waits, nth(later, m), nth(earlier, n));

    assert!((1..steps.len()).all(|index| waits_for(&waits, index, nth("UpdateCourse", 0))));
    assert!(follows(("CreateMaterial", 0), ("CreateModule", 0)));
    assert!(follows(("CreateMaterial", 1), ("CreateMaterial", 0)));
    assert!(follows(("CreateAssignment", 1), ("CreateAssignment", 0)));
    assert!(follows(("SetQuiz", 0), ("CreateItems", 0)));
    assert!(follows(("UpdateAssignment", 0), ("SetQuiz", 0)));
    assert!(!follows(("CreateAssignment", 0), ("CreateMaterial", 0)));
    assert!(!follows(("UpdateAssignment", 1), ("UpdateAssignment", 0)));
}
