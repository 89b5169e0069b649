use std::io::Cursor;

use lectern_proto::POINT;
use lectern_proto::v1::ResultsWhen;

use super::*;
use crate::{Assignment, Material, NEVER, folder, testing};

/// A small Canvas export, written as one text. Blank lines separate its files, and each file starts with a line that
/// gives its path.
const SAMPLE: &str = include_str!("../../../../tests/fuzz/seeds/canvas/course.txt");

type Converted = Conversion<Cursor<Vec<u8>>>;

fn zipped(files: &str) -> Cursor<Vec<u8>> {
    let files: Vec<_> = files.split("\n\n").filter_map(|file| file.split_once('\n')).collect();
    testing::zipped(&files)
}

/// Converts the `SAMPLE` export after applying each (from, to) text replacement in `edits`.
fn sample(edits: &[(&str, &str)]) -> Converted {
    let edit = |files: String, (from, to): &(&str, &str)| {
        assert!(files.contains(from), "{from}");
        files.replace(from, to)
    };
    convert(zipped(&edits.iter().fold(SAMPLE.to_owned(), edit))).unwrap()
}

fn assignment<'a>(converted: &'a Converted, slug: &str) -> &'a Assignment {
    converted.course.assignments.iter().find(|it| it.slug == slug).unwrap()
}

fn material<'a>(converted: &'a Converted, name: &str) -> &'a Material {
    converted.course.materials.iter().find(|it| it.file.name == name).unwrap()
}

fn text(converted: &mut Converted, name: &str) -> String {
    let file = material(converted, name).file.clone();
    String::from_utf8(converted.contents.read(&file).unwrap()).unwrap()
}

fn assert_noted(converted: &Converted, subject: &str, message: &str) {
    let is_wanted = |note: &Note| note.subject.contains(subject) && note.message.contains(message);
    assert!(converted.notes.iter().any(is_wanted), "{:#?}", converted.notes);
}

fn date(text: &str) -> Option<i64> {
    Some(text.parse::<jiff::Timestamp>().ok()?.as_millisecond())
}

#[test]
fn converted_course_folder_has_no_broken_links() {
    let Conversion { course, mut contents, .. } = sample(&[]);
    let dir = tempfile::tempdir().unwrap();
    let files = folder::write(&course).unwrap();
    folder::save(dir.path(), &files, |file| contents.read(file)).unwrap();
    let read = |path: String| (path.clone(), std::fs::read(dir.path().join(path)).unwrap());
    let mut source: std::collections::BTreeMap<String, Vec<u8>> = files.into_keys().map(read).collect();
    let folder = folder::read(&mut source, &folder::Today::default()).unwrap();
    assert!(folder.warnings.is_empty(), "{:?}", folder.warnings);
    let materials =
        |course: &Course| course.materials.iter().map(|it| (it.slug.clone(), it.release_at)).collect::<Vec<_>>();
    assert_eq!(materials(&folder.course), materials(&course));
}

#[test]
fn course_settings_and_grading_policy_are_converted() {
    let Course { about, policy, groups, .. } = sample(&[]).course;
    assert_eq!((&*about.slug, &*about.title, &*about.time_zone), ("cs-1", "Programming", "America/Chicago"));
    assert_eq!((policy.levels.len(), policy.levels[0].from, policy.missing), (12, 9_400, Some(0)));
    assert_eq!(policy.late.map(|late| (late.deduct, late.floor)), Some((1_000, 0)));
    assert_eq!((groups[0].weight, groups[0].drop_lowest, &*groups[0].never_drop[0]), (6_050, 1, "loops"));
}

#[test]
fn group_weights_are_ignored_when_weighting_is_off() {
    let converted = sample(&[(">percent<", ">equal<")]);
    assert_eq!(converted.course.groups[0].weight, 0);
    assert_noted(&converted, "course.toml", "weighting was turned off");
}

#[test]
fn course_export_and_canvas_commons_assignments_are_converted() {
    let converted = sample(&[]);
    let (exported, commons) = (assignment(&converted, "loops"), assignment(&converted, "essay"));
    assert_eq!((exported.points, exported.due_at), (10 * POINT, date("2031-01-20T05:59:59Z")));
    assert_eq!((exported.group.as_deref(), &*exported.allowed_extensions[0]), (Some("homework"), "py"));
    assert_eq!(exported.description, "Edit [this](../../materials/Main.py).");
    assert_eq!((&*commons.description, &*commons.submission_types[0], commons.published), ("Write.", "text", false));
    // Canvas also exports the essay's description as an HTML file, for an LMS that can't import assignments. That copy
    // must not become a page.
    assert!(converted.course.materials.iter().all(|it| !it.slug.contains("essay")));
}

#[test]
fn canvas_links_become_relative_paths() {
    let mut converted = sample(&[]);
    let page = "# Welcome\n\n![A graph](a-graph.png) [Key](key.md) [Loops](../assignments/loops/task.md) Gone\n";
    assert_eq!(text(&mut converted, "welcome.md"), page);
    assert_eq!(text(&mut converted, "a-graph.png"), "PNG");
    assert_eq!(converted.course.about.syllabus, "See [week 1](materials/week-1-contents.md).");
    assert_noted(&converted, "materials/welcome.md", "gone.pdf, which is not in the export");
}

#[test]
fn module_overview_page_lists_its_items() {
    let mut converted = sample(&[]);
    let overview = "# Week 1 (contents)\n\n- [Welcome](welcome.md)\n\n## Work\n\n\
                    - [Loops](../assignments/loops/task.md)\n- [Manual](https://example.org/)\n";
    assert_eq!(text(&mut converted, "week-1-contents.md"), overview);
    assert_eq!(material(&converted, "welcome.md").module, Some(1));
    assert_noted(&converted, "Video tool", "external tools");
}

/// The sample course hides Canvas's Files tab, so students could only open a file by following a link to it.
#[test]
fn hidden_content_stays_hidden() {
    let converted = sample(&[]);
    let release = |name: &str| material(&converted, name).release_at;
    assert_eq!([release("key.md"), release("solution.py"), release("old-news.md")], [Some(NEVER); 3]);
    assert_eq!(release("a-graph.png"), None);
    assert_eq!(release("Main.py"), date("2031-01-10T06:00:00Z"));
    assert_eq!(release("tree.png"), date("2031-02-01T06:00:00Z"));
    assert!(converted.course.announcements.is_empty());
}

#[test]
fn files_in_visible_tab_are_released_unless_locked() {
    let visible_tab = ("\"id\":11", "\"id\":12");
    assert_eq!(material(&sample(&[visible_tab]), "solution.py").release_at, None);
    let locked = ("<folders/>", "<folder path='staff'><locked>true</locked></folder>");
    assert_eq!(material(&sample(&[visible_tab, locked]), "solution.py").release_at, Some(NEVER));
}

#[test]
fn unpublished_module_hides_its_content() {
    let converted =
        sample(&[("<title>Week 1</title>", "<title>Week 1</title><workflow_state>unpublished</workflow_state>")]);
    assert_eq!(converted.course.modules[0].release_at, Some(NEVER));
    assert_eq!(material(&converted, "a-graph.png").release_at, Some(NEVER));
    assert!(!assignment(&converted, "loops").published);
}

#[test]
fn rubric_is_scaled_to_assignment_points() {
    let converted = sample(&[]);
    let criteria = converted.course.rubrics[0].criteria().unwrap();
    assert_eq!((criteria[0].points, criteria[1].points, criteria[0].levels[1].points), (66_600, 33_400, 33_300));
    assert_noted(&converted, "loops", "scaled from 3 points");
}

#[test]
fn quiz_with_question_pool_is_converted() {
    let converted = sample(&[]);
    let quiz = converted.course.quizzes[0].settings().unwrap();
    let pool = quiz.entries[1].pool.clone().unwrap();
    assert_eq!((quiz.entries.len(), pool.draw, pool.items.len(), quiz.entries[1].points), (2, 1, 2, 3 * POINT));
    assert_eq!(
        (quiz.time_limit_seconds, quiz.scores(), quiz.answers()),
        (1_200, ResultsWhen::AfterAttempt, ResultsWhen::Never)
    );
    assert!(!quiz.access_code.is_empty() && quiz.access_code != "swordfish");
    let prompt = converted.course.items[0].content().unwrap().prompt;
    assert_eq!(prompt, "Which tree? ![](../materials/tree.png)");
    assert_eq!(assignment(&converted, "quiz-1").points, 5 * POINT);
    assert_noted(&converted, "quiz-1", "asks for a file");
    assert_noted(&converted, "quiz-1", "give 5 points; in Canvas it had 6");
}

#[test]
fn external_tool_quiz_is_scaled_to_assignment_points() {
    let tool = "<submission_types>external_tool</submission_types><points_possible>100";
    let converted = sample(&[("<points_possible>6.0", tool)]);
    assert_eq!(assignment(&converted, "quiz-1").points, 100 * POINT);
    assert_eq!(converted.course.quizzes[0].settings().unwrap().entries[1].points, 60 * POINT);
}

#[test]
fn unpublished_web_link_is_listed_on_hidden_page() {
    let mut converted = sample(&[("<url>", "<workflow_state>unpublished</workflow_state><url>")]);
    assert!(!text(&mut converted, "week-1-contents.md").contains("example.org"));
    assert!(text(&mut converted, "week-1-unpublished-links.md").contains("example.org"));
    assert_eq!(material(&converted, "week-1-unpublished-links.md").release_at, Some(NEVER));
}

#[test]
fn file_renamed_by_unzipping_on_windows_is_found() {
    let converted = sample(&[("\"a1/loops.html", "\"a1/a|b.html"), ("a1/loops.html", "a1/a_b.html")]);
    assert!(assignment(&converted, "loops").description.starts_with("Edit"));
}

#[test]
fn link_to_empty_syllabus_is_removed() {
    let link = ("$WIKI_REFERENCE$/pages/key", "$CANVAS_COURSE_REFERENCE$/assignments/syllabus");
    assert!(text(&mut sample(&[link]), "welcome.md").contains("[Key](../syllabus.md)"));
    let hidden = ("<p>See <a", "<p hidden style='display:none'>See <a");
    assert!(!text(&mut sample(&[link, hidden]), "welcome.md").contains("[Key]"));
}

#[test]
fn question_over_size_limit_is_left_out() {
    let converted = sample(&[("Why not?", &"long ".repeat(4_000))]);
    assert_noted(&converted, "questions", "longer than 16 KiB");
    assert_eq!(converted.course.quizzes[0].settings().unwrap().entries[1].pool.as_ref().unwrap().items.len(), 1);
}

#[test]
fn assignment_omitted_from_final_grade_gets_no_weight() {
    let omitted = ("<points_possible>10.0", "<omit_from_final_grade>true</omit_from_final_grade><points_possible>10.0");
    assert_eq!(assignment(&sample(&[omitted]), "loops").group.as_deref(), Some("not-counted"));
    assert!(!assignment(&sample(&[omitted, (">percent<", ">equal<")]), "loops").published);
}

#[test]
fn long_assignment_description_moves_to_its_own_page() {
    let converted = sample(&[("Edit <a", &format!("{} <a", "word ".repeat(20_000)))]);
    assert_eq!(assignment(&converted, "loops").description, "See [Loops](../../materials/loops.md).");
    assert_eq!(material(&converted, "loops.md").release_at, date("2031-01-10T06:00:00Z"));
}

#[test]
fn damaged_and_unknown_files_are_reported() {
    let converted = sample(&[("</rubrics>", ""), ("web_resources/tree.png\n", "scorm/tree.png\n")]);
    assert_noted(&converted, "rubrics.xml", "line");
    assert_noted(&converted, "tree.png", "doesn't contain it");
    assert_noted(&converted, "scorm/tree.png", "can't use");
}

#[test]
fn files_that_are_not_canvas_exports_are_rejected() {
    let error = |file: Cursor<Vec<u8>>| convert(file).err().unwrap().to_string();
    assert!(error(Cursor::new(b"text".to_vec())).contains("not a zip file"));
    assert!(error(zipped("a.txt\ntext")).contains("no imsmanifest.xml"));
    assert!(error(zipped("imsmanifest.xml\n<!DOCTYPE a [<!ENTITY b 'c'>]><a/>")).contains("entities"));
}

#[test]
#[ignore = "slow"]
fn huge_page_is_left_out() {
    let converted = sample(&[("The answer", &" ".repeat(17 << 20))]);
    assert_noted(&converted, "wiki_content/key.html", "larger than 16 MiB");
}
