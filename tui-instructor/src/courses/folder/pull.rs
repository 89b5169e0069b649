//! The `course pull` subcommand, which writes the server's changes into a folder, or creates the folder.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use lectern_course::folder::{self, COURSE_FILE, Content, Folder, would_change_source};
use lectern_course::merge::{self, Detail, Difference, Side};
use lectern_course::{Base, Course, Kind, PartId, Parts};
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::{Error, Result, Session, output};
use lectern_frontend::text;
use serde_json::{Value, json};

use super::apply::{check_overwrite, is_overwritten, require_no_conflicts};
use super::copies::SyncFile;
use super::directory::{Directory, Pulled};
use super::engine::Comparison;
use super::files::Files;
use super::git::Checkout;
use super::line_ends::write_git_attributes;
use super::live::{Live, save_base};
use super::report::{self, Direction, Reporter};
use super::{invalid, listing};
use crate::courses::folder::args::{FolderArgs, PullCourseArgs};

pub async fn run(args: &PullCourseArgs, session: &Session) -> Result<()> {
    let dir = &args.folder.dir;
    if dir.join(COURSE_FILE).exists() {
        return Box::pin(update(args, session)).await;
    }
    let Some(slug) = &args.folder.course else {
        let dir = dir.display();
        return Err(Error::usage(format!(
            "{dir} has no course yet; name one, as in: course pull {dir} --course cs101"
        )));
    };
    Box::pin(create(dir, slug, session)).await
}

async fn create(dir: &Path, slug: &str, session: &Session) -> Result<()> {
    let live = Box::pin(Live::read(slug, &Course::default(), true, session)).await?;
    let changes = folder::write(&live.course).map_err(invalid)?;
    if let Some(path) = changes.keys().map(|name| dir.join(name)).find(|path| path.exists()) {
        return Err(Error::local_file(format!("{} exists already; pull into a new folder", path.display())));
    }
    save(dir, &changes, &mut Files::new(live.places.clone())?, session).await?;
    write_git_attributes(dir)?;
    let mut base = live.base.clone().unwrap_or_default();
    base.forget_replaced(&live.ids);
    // The new folder comes from the server, so it has the content of the git commit that was last applied to the
    // course. Record that commit as pulled, so that `course apply` doesn't reject the folder as outdated.
    let seen = base.revision().into_iter().collect();
    record(dir, &live.parts, &Parts::default(), &live, base, seen, session).await?;
    if let Some(file) = SyncFile::new(dir, &live, session) {
        file.record(&live, &live.parts, &live.parts)?;
    }
    if let Err(error) = Directory::open(dir).and_then(|directory| verify(directory, &live.parts, &live)) {
        output::note(&format!("warning: {error}"));
    }
    warn_about_secrets(&live.course, "folder", session);
    let (slug, contents) = (&live.course.about.slug, report::contents(&live.parts));
    let value = json!({"course": slug, "holds": contents, "files": changes.keys().collect::<Vec<_>>()});
    session.show(value, || {
        format!("Pulled {slug} into {}: {}.", dir.display(), text::count(changes.len(), "file", "files"))
    })
}

/// The differences between the folder and the server, grouped by how `pull` handles them.
#[derive(Default)]
struct Sorted<'a> {
    changes: Vec<&'a Difference>,
    /// Parts that were deleted on the server, but stay in the folder because `--delete` wasn't given.
    undeleted: Vec<&'a Difference>,
    /// Changes that were made in the folder, which `pull` leaves alone.
    kept: Vec<&'a Difference>,
    /// Changes on the server to what comes from a source, which `pull` never writes to.
    in_sources: Vec<&'a Difference>,
    conflicts: Vec<&'a Difference>,
}

fn sort<'a>(comparison: &'a Comparison, folder: &Folder, args: &FolderArgs) -> Sorted<'a> {
    let mut sorted = Sorted::default();
    for difference in &comparison.differences {
        let side = if is_overwritten(difference, args) { Side::Server } else { difference.side };
        let is_in_source = would_change_source(folder.sources(), difference, &comparison.live.parts);
        let list = match (&difference.detail, side) {
            (_, Side::Folder) => &mut sorted.kept,
            _ if is_in_source => &mut sorted.in_sources,
            (Detail::OnlyInFolder, _) if !args.delete => &mut sorted.undeleted,
            (_, Side::Server) => &mut sorted.changes,
            (_, Side::Both) => &mut sorted.conflicts,
        };
        list.push(difference);
    }
    sorted
}

async fn update(args: &PullCourseArgs, session: &Session) -> Result<()> {
    let dir = &args.folder.dir;
    let mut directory = Directory::open_for(dir, args.folder.course.as_deref(), session).await?;
    let wanted = directory.wanted(args.folder.course.as_deref());
    let (slug, old_slug) = (wanted.course.about.slug.clone(), directory.folder.course.about.slug.clone());
    if directory.folder.is_legacy {
        return Err(Error::usage(format!(
            "{} has the first format, which can't hold every change. Pull into a new folder: course pull NEW --course {slug}",
            dir.display()
        )));
    }
    let live = Box::pin(Live::read(&slug, &wanted.course, true, session)).await?;
    directory.follow(&live);
    let mut wanted = directory.wanted(Some(&slug));
    wanted.pulled = Pulled::new(dir, &live.course_id, session).read()?;
    let mut comparison = Comparison::new(&wanted, live)?;
    let sync_file = SyncFile::new(dir, &comparison.live, session);
    if let Some(file) = &sync_file {
        file.attribute(&mut comparison, Side::Server)?;
    }
    check_overwrite(&comparison, &args.folder)?;
    let sorted = sort(&comparison, &directory.folder, &args.folder);
    let reporter = Reporter::new(&wanted.course.about.time_zone);
    if let Some(conflicts) =
        reporter.section("Conflicts:", &sorted.conflicts, Direction::Undecided).filter(|_| !session.is_json())
    {
        output::verbatim(&format!("{conflicts}\n"));
    }
    require_no_conflicts(&sorted.conflicts)?;

    let (_, target) = comparison.merge(&[&sorted.kept[..], &sorted.undeleted, &sorted.in_sources].concat())?;
    let mut old = comparison.parts.clone();
    if let Some(course) = old.0.iter_mut().find(|part| part.id.kind == Kind::Course && slug != old_slug) {
        course.set("slug", old_slug.as_str().into());
        // The course code defaults to the slug, which is changing. Clear the old code, so that the code is written to
        // the folder explicitly.
        course.set("code", Value::Null);
    }
    let changes = folder::update(&directory.folder, &old, &target).map_err(invalid)?;
    if !args.force {
        require_committed(dir, &directory, &changes)?;
    }
    let mut files = directory.files()?;
    files.add(&comparison.live.places);
    save(dir, &changes, &mut files, session).await?;
    let is_deleted = |id: &PartId| sorted.undeleted.iter().any(|it| it.part == *id && it.side == Side::Server);
    let deleted = Parts(comparison.parts.0.iter().filter(|part| is_deleted(&part.id)).cloned().collect());
    let taken = without_values(&comparison.live, &sorted.in_sources);
    record(dir, &target, &deleted, &taken, comparison.base.clone(), wanted.pulled, session).await?;
    if let Some(file) = &sync_file {
        file.record(&comparison.live, &target, &comparison.live.parts)?;
    }
    verify(directory.reread(dir, &comparison.live)?, &target, &comparison.live)?;

    let value = json!({
        "course": slug, "files": changes.keys().collect::<Vec<_>>(),
        "changes": reporter.to_json(&sorted.changes, Direction::FromServer),
        "not_deleted": reporter.to_json(&sorted.undeleted, Direction::FromServer),
        "not_pulled": reporter.to_json(&sorted.in_sources, Direction::FromServer),
    });
    session.show(value, || {
        let nothing = sorted.in_sources.is_empty().then(|| format!("The folder has everything that {slug} has."));
        let pulled = reporter.section(&format!("Pulled from {slug}:"), &sorted.changes, Direction::FromServer);
        let heading = "Deleted on the server, and kept. To remove these, add --delete:";
        let undeleted = reporter.section(heading, &sorted.undeleted, Direction::FromServer);
        let heading = "Changed on the server, and not pulled, because a pull never changes a source:";
        let in_sources = reporter.section(heading, &sorted.in_sources, Direction::FromServer);
        [pulled.or(nothing), undeleted, in_sources].into_iter().flatten().collect::<Vec<_>>().join("\n\n")
    })
}

/// Returns the server's course with a placeholder for each value that wasn't pulled. If those values counted as pulled,
/// the next edit of a source would replace them without a conflict.
fn without_values(live: &Live, not_pulled: &[&Difference]) -> Live {
    let mut live = live.clone();
    for difference in not_pulled {
        let part = live.parts.0.iter_mut().find(|part| part.id == difference.part);
        if let (Some(part), Some(field)) = (part, difference.field()) {
            part.set(field, Value::Bool(false));
        }
    }
    live
}

/// Fails if `changes` would overwrite a file that git couldn't restore, because it is uncommitted or ignored.
fn require_committed(dir: &Path, directory: &Directory, changes: &folder::Files) -> Result<()> {
    let uncommitted = Checkout::open(dir, &directory.folder)?.map_or_default(|checkout| checkout.uncommitted);
    let is_at_risk = |name: &&str| dir.join(name).is_file() && (uncommitted.contains(*name) || !directory.has(name));
    let names: Vec<&str> = changes.keys().map(String::as_str).filter(is_at_risk).collect();
    if names.is_empty() {
        return Ok(());
    }
    let names = names.join(", ");
    Err(Error::local_file(format!(
        "the pull would change files that are not committed: {names}. Commit them, or add --force"
    )))
}

/// Writes the changed files into `dir`. Downloads them all first, so that a lost connection leaves the folder as it
/// was.
async fn save(dir: &Path, changes: &folder::Files, files: &mut Files, session: &Session) -> Result<()> {
    let scratch = Scratch::new()?;
    for content in changes.values() {
        if let Content::Stored { file, .. } = content {
            files.copy(file, &scratch.path().join(&file.digest), session).await?;
        }
    }
    folder::save(dir, changes, |file| fs::read(scratch.path().join(&file.digest))).map_err(invalid)?;
    for name in listing::keep_pulled(dir, changes)?.iter().filter(|_| !session.is_json()) {
        output::note(&format!("Git ignores {name}, which the course needs. Commit it with `git add --force`."));
    }
    Ok(())
}

/// Adds any missing parts to the merge base on the server, and records the pulled values locally.
///
/// `deleted` holds the parts that were deleted on the server, but remain unedited in the folder.
async fn record(
    dir: &Path,
    pulled: &Parts,
    deleted: &Parts,
    live: &Live,
    mut base: Base,
    mut seen: BTreeSet<String>,
    session: &Session,
) -> Result<()> {
    let Some(stored) = &live.base else { return Ok(()) };
    base.adopt(pulled, &live.parts, &live.ids);
    // Forget the values that earlier pulls recorded. Keep only the id of the last applied git commit.
    let revision = base.revision();
    seen.retain(|it| revision.as_ref() == Some(it));
    seen.extend(merge::fingerprints(&live.parts, &base));
    seen.extend(merge::fingerprints(deleted, &base));
    Pulled::new(dir, &live.course_id, session).write(seen)?;
    match save_base(&live.course_id, &base, stored, session).await {
        // The server refuses this write if the course is completed. That's fine: no folder can be applied to such a
        // course, so it needs no merge base.
        Err(error) if error.is_permanent_refusal() => Ok(()),
        result => result,
    }
}

/// Warns if the folder, as read after a pull, differs from `target`.
fn verify(mut directory: Directory, target: &Parts, live: &Live) -> Result<()> {
    directory.follow(live);
    let folder = directory.folder;
    let mut parts = Parts::of(&folder.course).map_err(invalid)?;
    merge::settle(&mut parts, target, &folder.relative_dates);
    let parts = parts.by_id();
    for part in target.0.iter().filter(|part| parts.get(&part.id) != Some(part)) {
        output::note(&format!("warning: {} reads differently from the folder; `course plan` shows how", part.id));
    }
    Ok(())
}

/// If the course has quiz questions or tests, warns the user not to share its export with students. `holder` names the
/// export in the message, such as "folder".
pub(super) fn warn_about_secrets(course: &Course, holder: &str, session: &Session) {
    if !session.is_json() && (!course.items.is_empty() || !course.checkers.is_empty()) {
        output::note(&format!("The {holder} contains answers or hidden tests. Keep it from students."));
    }
}
