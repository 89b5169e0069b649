//! The destinations that the menu offers: assignments, materials, courses and unread items.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use lectern_frontend::features::courses::home::deadline;
use lectern_frontend::features::courses::material::{MaterialPages, Materials};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_tui_kit::operation::Job;
use lectern_tui_kit::place::{ASSIGNMENT, COURSE, PAGE, Place, TAB};
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::shared::material;
use lectern_tui_kit::shared::material::ReaderScreen;

use crate::app::course_screen::{Course, TITLES};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses;
use crate::grades::screen::GradeScreen;
use crate::home::screen::open_unread;
use crate::workbench::screen::Workbench;

const FEEDBACK: &str = "feedback";
const TESTS: &str = "tests";
pub const QUIZ: &str = "quiz";
/// The tag of an assignment that students submit in teams.
pub const TEAM_WORK: &str = "team assignment";
const UNREAD: &str = "unread";

/// The data that only the menu loads.
#[derive(Debug, Default)]
pub struct MenuCache {
    materials: BTreeMap<String, Vec<v1::Material>>,
    /// The text of each material's first page, keyed by the name of its `Place`. The text is empty while loading.
    first_pages: BTreeMap<String, String>,
}

/// Reloads the assignments and materials of the student's current courses. After an error, the menu keeps its old data.
pub fn load(cx: &mut Cx<'_, Student>) {
    for course in cx.model.current_courses().map(str::to_owned).collect::<Vec<_>>() {
        cx.start_for_model(courses::cache_assignments(&course));
        let job = Job::query(Materials::of(&course), |library, cx: &mut Cx<'_, Student>| {
            cx.model.menu.materials.insert(course, library.materials);
        });
        cx.start_for_model(job.quiet());
    }
    cx.model.menu.first_pages.clear();
}

/// Loads the first page of a material, unless it is already loaded.
pub fn load_preview(place: &Place, cx: &mut Cx<'_, Student>) {
    if place.kind != PAGE || cx.model.menu.first_pages.contains_key(&place.name) {
        return;
    }
    let (course, slug) = place.split();
    let query = MaterialPages { course: course.into(), material: slug.into(), first_page: 1, page_count: 1 };
    let name = place.name.clone();
    let job = Job::query(query, |found, cx: &mut Cx<'_, Student>| {
        cx.model.menu.first_pages.insert(name, found.pages.into_iter().map(|page| page.text).collect());
    });
    cx.start_for_model(job.quiet());
    cx.model.menu.first_pages.insert(place.name.clone(), String::new());
}

fn material_of<'a>(place: &Place, model: &'a Model) -> Option<&'a v1::Material> {
    let (course, slug) = place.split();
    model.menu.materials.get(course)?.iter().find(|material| material.slug == slug)
}

/// Returns the Markdown for a place's preview.
pub fn preview(place: &Place, model: &Model) -> Option<String> {
    let (course, slug) = place.split();
    match place.kind {
        ASSIGNMENT => Some(model.assignment(&AssignmentRef::new(course, slug))?.settings.as_ref()?.description.clone()),
        PAGE => {
            let page = model.menu.first_pages.get(&place.name).filter(|page| !page.is_empty())?;
            let markdown =
                lectern_frontend::features::courses::material::page_markdown(material_of(place, model)?, page);
            Some(markdown.unwrap_or_else(|| plain_text_as_markdown(page)))
        }
        _ => None,
    }
}

/// Escapes a page of plain text. Long lines are joined, so that they wrap to the preview's width.
fn plain_text_as_markdown(page: &str) -> String {
    const MIN_JOINED_LINE_BYTES: usize = 70;
    let mut markdown = String::new();
    for line in page.lines().map(str::trim) {
        for letter in line.chars() {
            // Escape punctuation with HTML character references. Backslashes won't do, because `\(` and `\[` start a
            // formula.
            if letter.is_ascii_punctuation() {
                let _ = write!(markdown, "&#{};", u32::from(letter));
            } else {
                markdown.push(letter);
            }
        }
        markdown.push_str(if line.len() < MIN_JOINED_LINE_BYTES { "  \n" } else { "\n" });
    }
    markdown
}

/// Lists all destinations: assignments, materials, courses, their tabs, and unread items.
pub fn all(model: &Model) -> Vec<Place> {
    let empty = v1::GetHomeResponse::default();
    let home = model.home.as_ref().unwrap_or(&empty);
    let mut places = assignments(home, model);
    for (course, materials) in &model.menu.materials {
        places.extend(materials.iter().map(|it| {
            Place::new(format!("{course}/{}", it.slug), &*it.title, PAGE).with_facts(vec![material::kind(it).into()])
        }));
    }
    for course in &home.courses {
        let tab = |title: &str| {
            Place::new(format!("{}/{}", course.slug, title.to_lowercase()), title, TAB)
                .with_facts(vec![course.title.clone()])
        };
        places.push(Place::new(&*course.slug, &*course.title, COURSE));
        places.extend(TITLES.map(tab));
    }
    for item in &home.unread {
        places.extend(unread_name(item).map(|name| Place::new(name, &*item.title, UNREAD)));
    }
    places
}

/// Returns the name of an unread announcement or thread. Other unread items have destinations already.
fn unread_name(item: &v1::UnreadItem) -> Option<String> {
    if !item.announcement_id.is_empty() {
        Some(format!("{}/announcements", item.course_slug))
    } else if item.thread_number > 0 {
        Some(format!("{}/#{}", item.course_slug, item.thread_number))
    } else {
        None
    }
}

/// Lists a destination for each assignment, starting with those that are due. The destinations for test results and
/// feedback come last.
fn assignments(home: &v1::GetHomeResponse, model: &Model) -> Vec<Place> {
    let place = |course: &str, slug: &str, title: &str, points: i64, due: Option<i64>| {
        let facts = [text::with_points(points)].into_iter().chain(due.map(|at| format!("due {}", text::time(at))));
        Place::new(format!("{course}/{slug}"), title, ASSIGNMENT).with_facts(facts.collect())
    };
    let due = home.due.iter();
    let mut places: Vec<Place> = due
        .map(|it| place(&it.course_slug, &it.assignment_slug, &it.title, it.points_possible, deadline(it)))
        .collect();
    let mut details = Vec::new();
    for (course, it) in model.assignments.iter().flat_map(|(course, list)| list.iter().map(move |it| (course, it))) {
        let (Some(settings), mine) = (&it.settings, it.mine.unwrap_or_default()) else { continue };
        places.push(place(course, &it.slug, &settings.title, settings.points_possible, mine.due_at_ms));
        let detail = |label: &str, kind: &'static str| {
            Place::new(format!("{course}/{}/{kind}", it.slug), format!("{label} {}", settings.title), kind)
        };
        details.extend(it.has_checker.then(|| detail("Tests of", TESTS)));
        details.extend(mine.score.map(|score| {
            let facts = vec![crate::ui::labels::format_score(score, settings.points_possible)];
            detail("Feedback on", FEEDBACK).with_facts(facts).with_keywords("grade rubric regrade")
        }));
    }
    let graded = home.grades.iter();
    places.extend(graded.map(|it| place(&it.course_slug, &it.assignment_slug, &it.title, it.points_possible, None)));
    let mut seen = BTreeSet::new();
    places.retain(|place| seen.insert(place.name.clone()));
    for place in &mut places {
        let (course, slug) = place.split();
        let found = model.assignments.get(course).into_iter().flatten().find(|it| it.slug == slug);
        let is_quiz = found.is_some_and(lectern_frontend::features::quizzes::quiz::is_quiz);
        let has_teams = found.is_some_and(|it| !it.team_set.is_empty());

        place.tags.extend(is_quiz.then_some(QUIZ));
        place.tags.extend(has_teams.then_some(TEAM_WORK));
    }
    places.extend(details);
    places
}

/// Opens the screen for a destination.
pub fn visit(place: &Place, cx: &mut Cx<'_, Student>) {
    let (course, rest) = place.split();
    let assignment_ref = AssignmentRef::new(course, rest.split('/').next().unwrap_or(rest));
    match place.kind {
        ASSIGNMENT => cx.push(AssignmentScreen::new(assignment_ref)),
        TESTS => cx.push(Workbench::new(assignment_ref)),
        FEEDBACK => cx.push(GradeScreen::new(assignment_ref)),
        PAGE => {
            if let Some(material) = material_of(place, cx.model).cloned() {
                cx.push(ReaderScreen::new(course, material));
            }
        }
        UNREAD => {
            let mut unread = cx.model.home.iter().flat_map(|home| &home.unread);
            let found = unread
                .find(|item| item.title == place.title && unread_name(item).as_ref() == Some(&place.name))
                .cloned();
            if let Some(item) = found {
                open_unread(&item, cx);
            }
        }
        TAB => cx.push(Course::on_tab(course, rest)),
        _ => cx.push(Course::new(course)),
    }
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::render_context::RenderContext;
    use lectern_tui_kit::theme::ThemeName;
    use lectern_tui_kit::widgets::markdown;

    use super::*;

    #[test]
    fn plain_text_stays_literal() {
        let page = "# 2*3*4 costs $5 (or $6)\n- a_b_c <b>";
        let lines = markdown::lines(&plain_text_as_markdown(page), 60, &RenderContext::new(ThemeName::Mono, false));
        assert_eq!(lines.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"), page);
    }
}
