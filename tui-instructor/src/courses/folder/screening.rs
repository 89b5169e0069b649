//! Takes a whole course through the gate. A folder's secrets are refused, because the folder can record a choice about
//! them. Those of a copy or an import are withheld.

use std::collections::BTreeMap;

use lectern_base::file_kind::{has_folded_solution, is_archive, needs_content};
use lectern_course::{Assignment, Course, Material, NEVER, StoredFile};
use lectern_documents::markdown::is_picture;
use lectern_frontend::session::{Error, Result, Session};
use lectern_frontend::text;

use super::files::Files;
use super::live::Live;
use crate::gate::hidden_tests::may_have_tests;
use crate::gate::{Closings, Destination, File, Gate, Objection, Pass, Review};

/// Fails if changing `live` into `target` would give students a file that they must not get.
pub async fn clear(target: &Course, live: &Live, files: &mut Files, session: &Session) -> Result<Pass> {
    files.add(&live.places);
    let stored: BTreeMap<&String, &Material> = live.course.materials.iter().map(|it| (&it.slug, it)).collect();
    let is_new = |material: &&Material| {
        let is_stored = stored.get(&material.slug).is_some_and(|old| old.file.digest == material.file.digest);
        !is_stored && material.release_at.is_none() && !files.named.contains(&material.file.digest)
    };
    let materials: Vec<&Material> = target.materials.iter().filter(is_new).collect();
    let assignments: Vec<&Assignment> =
        target.assignments.iter().filter(|it| hands_out_more(it, target, live)).collect();
    if materials.is_empty() && assignments.is_empty() {
        return Review::default().pass(|_| String::new());
    }

    let gate = Box::pin(open_gate(target, live, files, session)).await?;
    let mut mistakes = Vec::new();
    for material in materials {
        let mut review = review_material(&gate, material, target, files, session).await?;
        // The staff have released a file with this name before.
        let is_known = stored.get(&material.slug).is_some_and(|old| old.file.name == material.file.name);
        review.accept(|it| is_known && it.finding.is_by_name && it.finding.path == it.file);
        mistakes.extend(review.pass(|_| "Give it a `release`, which may be \"never\"".into()).err());
    }
    for assignment in assignments {
        let cleared = Box::pin(clear_assignment(&gate, assignment, target, &live.course, files, session)).await;
        match cleared {
            Err(Error::LocalFile(message)) => {
                mistakes.push(Error::local_file(format!("{}: {message}", assignment.slug)));
            }
            cleared => cleared?,
        }
    }

    if mistakes.is_empty() {
        return Review::default().pass(|_| String::new());
    }
    Err(Error::local_file(mistakes.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n")))
}

/// Hides the solutions among the materials of a copied or imported course, and leaves out those among its starter files.
/// `original` is the copied course. Returns each part's key with its objection.
pub async fn withhold(
    course: &mut Course,
    original: &Live,
    files: &mut Files,
    session: &Session,
) -> Result<Vec<(String, Objection)>> {
    let before = course.clone();
    let gate = Box::pin(open_gate(&before, original, files, session)).await?;
    let now_ms = text::now_ms();
    let mut withheld = Vec::new();

    // A date that is still to come is the instructor's choice for this term too.
    for material in course.materials.iter_mut().filter(|it| release_time(it, &before) <= Some(now_ms)) {
        let mut review = review_material(&gate, material, &before, files, session).await?;
        if is_picture(&material.file.name) && !review.objections().is_empty() {
            let is_shown = is_shown(&material.file.name, &before, files, session).await?;
            review.accept(|_| is_shown);
        }
        for objection in review.withhold(|_| true) {
            material.release_at = Some(NEVER);
            withheld.push((material.slug.clone(), objection));
        }
    }

    for assignment in &mut course.assignments {
        let checker = course.checkers.iter_mut().find(|it| it.assignment == assignment.slug);
        let tests = read_tests(checker.as_ref().map_or(&[][..], |it| &it.tests), files, session).await?;
        let to = Destination { assignment: Some(&assignment.slug), from_ms: opening(assignment, &before) };

        for list in std::iter::once(&mut assignment.attachments).chain(checker.map(|it| &mut it.public)) {
            let mut review = gate.review(&read(list, files, session).await?, to)?;
            review.accept_harmless();
            review.accept(|objection| objection.is_needed_stub(&assignment.description, &tests));
            for objection in review.withhold(|_| true) {
                list.retain(|file| file.name != objection.file);
                withheld.push((assignment.slug.clone(), objection));
            }
        }
    }

    files.named.extend(course.files().map(|file| file.digest.clone()));
    Ok(withheld)
}

/// Collects the solutions and the hidden tests of `course`. The server has the solutions that no folder has.
async fn open_gate(course: &Course, live: &Live, files: &mut Files, session: &Session) -> Result<Gate> {
    let mut gate = Gate::default();
    let mut closings: Closings = course.assignments.iter().map(|it| (it.slug.clone(), closing(it, course))).collect();

    for (key, source) in files.sources.clone() {
        let closes_at_ms = closings.insert(key.clone(), i64::MIN).unwrap_or(i64::MIN);
        if closes_at_ms > text::now_ms() && !source.solution.is_empty() {
            let solved = read(&source.solution, files, session).await?;
            gate.add_solution(&key, closes_at_ms, &solved, &read(&source.tests(), files, session).await?);
        }
    }
    for checker in &course.checkers {
        let source = files.source_of(&checker.assignment, &checker.tests);
        let tests = source.map_or_else(|| checker.tests.clone(), |source| source.withheld.clone());
        // Checking the tests reports a `visibility.toml` that can't be read.
        let _ = gate.add_tests(&checker.assignment, &read_tests(&tests, files, session).await?);
    }

    if !live.checkers.is_empty() {
        gate.add_stored(&live.course.about.slug, &closings, &|_| false, session).await?;
    }
    Ok(gate)
}

async fn review_material(
    gate: &Gate,
    material: &Material,
    course: &Course,
    files: &mut Files,
    session: &Session,
) -> Result<Review> {
    let content = read(std::slice::from_ref(&material.file), files, session).await?;
    let mut review =
        gate.review(&content, Destination { assignment: None, from_ms: release_time(material, course) })?;
    review.accept_harmless();
    Ok(review)
}

/// Returns true if an assignment has other files or another text than on the server, or gives them to students sooner.
fn hands_out_more(assignment: &Assignment, target: &Course, live: &Live) -> bool {
    let Some(old) = live.course.assignments.iter().find(|it| it.slug == assignment.slug) else { return true };
    old.attachments != assignment.attachments
        || old.description != assignment.description
        || public_tests(old, &live.course) != public_tests(assignment, target)
        || opening(assignment, target) < opening(old, &live.course)
        || (assignment.published && !old.published)
}

async fn clear_assignment(
    gate: &Gate,
    assignment: &Assignment,
    target: &Course,
    live: &Course,
    files: &mut Files,
    session: &Session,
) -> Result<()> {
    let old = live.assignments.iter().find(|it| it.slug == assignment.slug);
    let released = old.filter(|old| old.published && opening(old, live) <= Some(text::now_ms()));
    let source = files.sources.get(&assignment.slug).cloned();

    if let Some(readme) = source.as_ref().and_then(|source| source.readme.as_ref())
        && has_folded_solution(&assignment.description)
        && !files.named_tasks.contains(readme)
        && released.is_none_or(|old| !has_folded_solution(&old.description))
    {
        let name = readme.rsplit('/').next().unwrap_or_default();
        let message =
            format!("{readme} has a folded solution. Take it out, or add \"!{name}\" to `withhold` in task.md");
        return Err(Error::local_file(text::clean(&message)));
    }

    let given: Vec<&StoredFile> =
        released.iter().flat_map(|old| old.attachments.iter().chain(public_tests(old, live))).collect();
    let to = Destination { assignment: Some(&assignment.slug), from_ms: opening(assignment, target) };
    for list in [&assignment.attachments[..], public_tests(assignment, target)] {
        if list.iter().all(|file| files.named.contains(&file.digest)) {
            continue;
        }

        let mut review = gate.review(&read(list, files, session).await?, to)?;
        review.accept_harmless();
        review.accept(|objection| {
            let is_by_own_name = objection.finding.is_by_name && objection.finding.path == objection.file;
            let Some(file) = list.iter().find(|file| file.name == objection.file) else { return false };
            let is_released =
                given.iter().any(|old| old.name == file.name && (is_by_own_name || old.digest == file.digest));
            is_released || files.named.contains(&file.digest)
        });
        review.pass(|first| {
            let keep = if source.is_some() { "Add it to `withhold` in task.md" } else { "Move it elsewhere" };
            format!("{keep}, or hand it out with withhold = [\"!{}\"]", first.file)
        })?;
    }
    Ok(())
}

/// Returns an assignment's public tests. Those of a source are its starter files, so it has none.
fn public_tests<'a>(assignment: &Assignment, course: &'a Course) -> &'a [StoredFile] {
    let checker = course.checkers.iter().find(|it| it.assignment == assignment.slug && !it.is_from_source());
    checker.map_or(&[], |checker| &checker.public)
}

/// Returns when students get a material, which also waits for its module. `None` means at once.
fn release_time(material: &Material, course: &Course) -> Option<i64> {
    let module = material.module.and_then(|number| course.modules.get(number - 1));
    material.release_at.max(module.and_then(|it| it.release_at))
}

/// Returns when an assignment opens for its first section. `None` means at once.
fn opening(assignment: &Assignment, course: &Course) -> Option<i64> {
    let sections = course.overrides.iter().filter(|it| it.assignment == assignment.slug);
    sections.filter_map(|it| Some(it.unlock.as_ref()?.at)).fold(assignment.unlock_at, Ord::min)
}

/// Returns when an assignment closes for its last section. Without a closing date, that is when it is due.
fn closing(assignment: &Assignment, course: &Course) -> i64 {
    let sections = course.overrides.iter().filter(|it| it.assignment == assignment.slug);
    let dates = sections.flat_map(|it| [&it.due, &it.lock]).filter_map(|date| date.as_ref()?.at);
    dates.fold(assignment.lock_at.or(assignment.due_at).unwrap_or(i64::MAX), i64::max)
}

/// Returns true if a text of the course names a picture, which then waits for that text.
async fn is_shown(picture: &str, course: &Course, files: &mut Files, session: &Session) -> Result<bool> {
    let name = picture.rsplit('/').next().unwrap_or_default();
    let mut pages: Vec<StoredFile> = course.materials.iter().map(|it| it.file.clone()).collect();
    pages.retain(|file| lectern_documents::markdown::Format::of(&file.name).is_some());

    let pages = read(&pages, files, session).await?;
    let is_in_page = pages.iter().any(|page| lectern_base::encoding::decode(&page.content).text.contains(name));
    Ok(is_in_page || course.assignments.iter().any(|it| it.description.contains(name)))
}

/// Reads the files that can have tests, or can hide them.
async fn read_tests(tests: &[StoredFile], files: &mut Files, session: &Session) -> Result<Vec<File>> {
    let mut tests = tests.to_vec();
    tests.retain(|file| may_have_tests(&file.name) || is_archive(&file.name));
    read(&tests, files, session).await
}

async fn read(list: &[StoredFile], files: &mut Files, session: &Session) -> Result<Vec<File>> {
    let mut read = Vec::new();
    for file in list {
        let content = if needs_content(&file.name) { files.read(file, session).await? } else { Vec::new() };
        read.push(File { name: file.name.clone(), content });
    }
    Ok(read)
}
