//! Tests that students get no comments, and no pictures of texts that they can't read.

use lectern_proto::v1::{CourseState, ItemKind, ResultsWhen};

use super::*;
use crate::fixture::{Class, HOUR_MS, cs101, sample};
use crate::requests::course::{courses, search};
use crate::requests::coursework::assignments;
use crate::requests::messages::announcements;
use crate::requests::quizzes::fixture::{Exam, add_items, item, settings, single};

const COMMENTED: &str = "Count. <!-- eleventy -->";

fn add(class: &mut Class, slug: &str, name: &str, content: &[u8], release_at_ms: Option<i64>) -> v1::Material {
    let upload_id = class.upload("tom", &[(name, content)]);
    let request = v1::CreateMaterialRequest { release_at_ms, ..sample::material(slug, slug, upload_id) };
    class.send("tom", request).unwrap().material.unwrap()
}

fn picture(class: &mut Class, slug: &str) -> v1::Material {
    add(class, slug, &format!("{slug}.png"), b"pixels", None)
}

/// Also checks that the list, the lookup and the download agree.
fn sees(class: &Class, who: &str, material: &v1::Material) -> bool {
    let is_listed = class.view_of(who).materials().unwrap().iter().any(|it| it.slug == material.slug);
    let request = v1::GetMaterialRequest { material: material.slug.clone(), ..cs101() };
    let file_id = &material.file.as_ref().unwrap().file_id;
    assert_eq!(class.ask(who, &request).is_ok(), is_listed);
    assert_eq!(class.world.query(who, |view| files::open_download(view, file_id)).is_ok(), is_listed);
    is_listed
}

#[test]
fn picture_is_released_with_its_page() {
    let mut class = Class::new();
    class.world.now_ms += 1;
    let soon = class.world.now_ms + HOUR_MS;
    let pictures = ["tree", "logo", "answer", "loose"].map(|slug| picture(&mut class, slug));
    add(&mut class, "solved", "solved.md", b"![](img/tree.png) ![](logo.png)", Some(soon));
    add(&mut class, "lab", "lab.md", b"![](logo.png) <!-- ![](answer.png) -->", None);
    let seen = |class: &Class, who| pictures.each_ref().map(|it| sees(class, who, it));
    assert_eq!(seen(&class, "ada"), [false, true, false, true]);
    assert_eq!(seen(&class, "tom"), [true; 4]);
    assert_eq!(class.view_of("tom").materials().unwrap()[1].used_by, ["material/lab", "material/solved"]);
    assert_eq!(class.view_of("ada").materials().unwrap()[0].used_by, ["material/lab"]);
    let news = class.view_of("ada").notifications().unwrap();
    assert_eq!(news.iter().map(|it| &it.material_slug).collect::<Vec<_>>(), ["lab"]);
    class.world.now_ms = soon;
    assert_eq!(seen(&class, "ada"), [true, true, false, true]);
}

/// Large pictures are downloaded one by one, so the cost must stay linear across requests.
#[test]
fn downloading_all_pictures_is_linear() {
    let rows_read = |pages: usize| {
        let mut class = Class::new();
        let mut file_ids = Vec::new();
        for number in 0..pages {
            add(&mut class, &format!("page{number}"), "page.md", format!("![](p{number}.png)").as_bytes(), None);
            file_ids.push(picture(&mut class, &format!("p{number}")).file.unwrap().file_id);
        }

        // A mirror lists first. That also fills the cache of parsed pages, which all tests share.
        class.view_of("ada").materials().unwrap();
        class.world.store.probe.take();
        for file_id in &file_ids {
            class.world.now_ms += 1;
            class.world.query("ada", |view| files::open_download(view, file_id)).unwrap();
        }
        class.world.store.probe.take().rows()
    };
    let [few, many] = [5, 20].map(rows_read);
    assert!(many <= 5 * few, "{few} rows for 5 pictures, and {many} for 20");
}

#[test]
fn namesake_does_not_release_a_picture() {
    let mut class = Class::new();
    let soon = class.world.now_ms + HOUR_MS;
    picture(&mut class, "tree");
    let solved = add(&mut class, "solved-tree", "tree.png", b"solved", None);
    add(&mut class, "lab", "lab.md", b"![](tree.png)", None);
    add(&mut class, "solved", "solved.md", b"![](solved/tree.png)", Some(soon));
    assert!(!sees(&class, "ada", &solved));
    class.world.now_ms = soon;
    assert!(sees(&class, "ada", &solved));
}

#[test]
fn task_picture_follows_each_students_dates() {
    let mut class = Class::new();
    let soon = class.world.now_ms + HOUR_MS / 2;
    let maze = picture(&mut class, "maze");
    class.assignment("walks", 10, |it| {
        it.description = "<img src=../../materials/maze.png>".into();
        it.unlock_at_ms = Some(soon);
    });
    let mut early = v1::OverrideSettings::default();
    early.unlock.get_or_insert_default().at_ms = Some(class.world.now_ms);
    class.set_override("walks", "bob", early);
    assert!(!sees(&class, "ada", &maze) && sees(&class, "bob", &maze));
    class.world.now_ms = soon;
    assert!(sees(&class, "ada", &maze));
    class.change_settings("walks", |it| it.published = false);
    assert!(!sees(&class, "ada", &maze));
}

#[test]
fn question_pictures_follow_the_attempt() {
    for shown in [ResultsWhen::AfterAttempt, ResultsWhen::Never] {
        let mut exam = Exam::new();
        let pictures = ["asked", "why"].map(|slug| picture(&mut exam.class, slug));
        let question = v1::ItemContent {
            prompt: "![](asked.png)".into(),
            feedback: "![](why.png)".into(),
            ..item(ItemKind::Choice)
        };
        add_items(&mut exam.class, vec![question]).unwrap();
        exam.set(v1::QuizSettings { scores: shown.into(), answers: shown.into(), ..settings(vec![single(6)]) })
            .unwrap();
        let seen = |exam: &Exam, who| pictures.each_ref().map(|it| sees(&exam.class, who, it));
        assert_eq!(seen(&exam, "ada"), [false, false]);
        exam.start("ada").unwrap();
        assert_eq!(seen(&exam, "ada"), [true, false]);
        exam.finish("ada", 1).unwrap();
        assert_eq!(seen(&exam, "ada"), [shown == ResultsWhen::AfterAttempt; 2]);
        assert_eq!(seen(&exam, "bob"), [false, false]);
    }
}

#[test]
fn students_download_pages_without_comments() {
    let utf16: Vec<u8> = format!("\u{feff}{COMMENTED}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for content in [COMMENTED.as_bytes(), &utf16] {
        let mut class = Class::new();
        let stored = add(&mut class, "lab", "lab.md", content, None).file.unwrap();
        let open =
            |class: &Class, who| class.world.query(who, |view| files::open_download(view, &stored.file_id)).unwrap();
        let listed = class.view_of("ada").materials().unwrap().remove(0).file.unwrap();
        assert_eq!((listed.size, &listed.digest[..]), (7, &blake3::hash(b"Count. ").as_bytes()[..]));
        assert_eq!(open(&class, "ada"), files::Download { file: listed, content: files::Content::Redacted });
        assert_eq!(class.world.query("ada", |view| files::read_redacted(view, &stored.file_id)).unwrap(), b"Count. ");
        assert_eq!(open(&class, "tom").file, stored);
    }
}

#[test]
fn only_staff_read_comments_in_texts() {
    let mut class = Class::new();
    class.assignment("walks", 10, |it| it.description = COMMENTED.into());
    let syllabus = v1::UpdateCourseRequest { syllabus: Some(COMMENTED.into()), ..cs101() };
    let updated = class.send("ines", syllabus).unwrap();
    class.by("tom").announce("A", COMMENTED).unwrap();
    let counts = |text: String| (text.matches("Count.").count(), text.matches("eleventy").count());
    for (who, comments) in [("ada", 0), ("tom", 3)] {
        let read = class.world.query(who, |view| {
            Ok((
                courses::get_course(view, &v1::GetCourseRequest { ..cs101() })?,
                assignments::list_assignments(view, &v1::ListAssignmentsRequest { ..cs101() })?,
                announcements::list_announcements(view, &v1::ListAnnouncementsRequest { ..cs101() })?,
            ))
        });
        assert_eq!(counts(format!("{read:?}")), (3, comments), "{who}");
    }
    let course_id = updated.course.unwrap().course_id;
    let documents = search::documents(&class.world.store, CourseId::new(&course_id)).unwrap();
    let indexed: Vec<_> =
        documents.iter().map(|it| search::text(&class.world.store, CourseId::new(&course_id), it).unwrap()).collect();
    assert_eq!(counts(format!("{indexed:?}")), (2, 0));
}

#[test]
fn release_by_hand_is_recorded() {
    let mut class = Class::new();
    let soon = class.world.now_ms + HOUR_MS;
    add(&mut class, "solved", "solved.md", b"42", None);
    let release = |class: &mut Class, at_ms| {
        let request = v1::UpdateMaterialRequest { material: "solved".into(), release_at_ms: Some(at_ms), ..cs101() };
        class.send("ines", request).unwrap().material.unwrap().released_by_hand
    };
    assert_eq!([0, soon, 0, 0, soon].map(|at| release(&mut class, at)), [false, false, true, true, false]);
    class.set_course_state(CourseState::Unpublished);
    assert_eq!([soon, 0].map(|at| release(&mut class, at)), [false, false], "the term hasn't begun");
}
