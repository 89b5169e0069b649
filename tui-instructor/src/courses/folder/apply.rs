//! The subcommands `course check`, `course plan` and `course apply`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lectern_client::{Code, Reason};
use lectern_course::folder::{AssignmentSource, Folder, would_change_source};
use lectern_course::merge::{Detail, Difference, Side};
use lectern_course::{Assignment, Base, Course, Kind, Parts, Rename, Uncommitted};
use lectern_frontend::session::{Error, Result, Session, input, output};
use lectern_frontend::text;
use lectern_proto::v1::rule_change::Request;
use serde_json::{Value, json};

use super::copies::SyncFile;
use super::directory::{Directory, Pulled, warn};
use super::engine::{self, Comparison, Plan, Wanted};
use super::files::Files;
use super::git::{AppliedCommit, Checkout, Missing};
use super::live::{self, Live};
use super::report::{self, Direction, Reporter};
use super::steps::{Options, Step};
use super::{create, invalid, screening, sources};
use crate::courses::folder::args::{ApplyCourseArgs, FolderArgs, PlanCourseArgs};
use crate::rule_change::{self, Impact, Scaling};

/// The maximum number of writes whose effect on grades can be previewed at once. Each new question counts as one write.
const MAX_PREVIEWED: usize = 1_000;
/// The value of `--overwrite` that covers every conflict.
const ALL: &str = "all";

/// Runs `course check`, which validates a course folder without contacting a server.
pub async fn check(dir: &Path, session: &Session) -> Result<()> {
    let mut directory = Directory::open(dir)?;
    directory.require_acceptable(dir, |_| true)?;
    let hidden = directory.folder.hidden_notes(&Course::default());
    directory.folder.warnings.extend(hidden);
    add_reminders(dir, &mut directory.folder)?;

    let course = &directory.folder.course;
    let mut files = directory.files()?;
    engine::check_tests(course, |_| true, &mut files, session).await?;
    Box::pin(screening::clear(course, &Live::empty(course)?, &mut files, session)).await?;
    directory.warn(session);
    let (slug, contents) = (&course.about.slug, report::contents(&Parts::of(course).map_err(invalid)?));
    session.show(json!({"course": slug, "holds": contents, "warnings": directory.folder.warnings}), || {
        let contents = if contents.is_empty() { "no content".into() } else { contents.join(", ") };
        format!("{} is valid: {slug} has {contents}.", dir.display())
    })
}

/// Adds the warnings about what may well be intended, which `course apply` doesn't repeat every time.
fn add_reminders(dir: &Path, folder: &mut Folder) -> Result<()> {
    let unused = super::init::deleted_proposals_note(dir, folder)?;
    folder.warnings.extend(folder.comments_note.take().into_iter().chain(unused));
    Ok(())
}

/// Runs `course plan`, which shows what `course apply` would change.
pub async fn plan(args: &PlanCourseArgs, session: &Session) -> Result<()> {
    let mut directory = Directory::open_for(&args.folder.dir, args.folder.course.as_deref(), session).await?;
    add_reminders(&args.folder.dir, &mut directory.folder)?;
    directory.warn(session);
    let mut files = directory.files()?;
    let review = Box::pin(Review::new(args, &mut directory, &mut files, session)).await?;
    warn(&review.warnings, session);
    session.show(review.to_json(args, false), || review.describe(args, Extent::Full))
}

/// Runs `course apply`. Shows the planned changes, asks for confirmation, and makes them on the server.
pub async fn apply(args: &ApplyCourseArgs, session: &Session) -> Result<()> {
    let folder = &args.plan.folder;
    let mut directory = Directory::open_for(&folder.dir, folder.course.as_deref(), session).await?;
    directory.warn(session);
    let mut files = directory.files()?;
    let mut review = Box::pin(Review::new(&args.plan, &mut directory, &mut files, session)).await?;
    let is_first = review.comparison.base == Base::default();
    let shown = review.describe(&args.plan, if is_first { Extent::Summary } else { Extent::Full });
    let slug = review.wanted.course.about.slug.clone();
    let (mut value, has_changes) = (review.to_json(&args.plan, true), review.has_changes());
    if !session.is_json() && (has_changes || !review.sorted(folder).conflicts.is_empty()) {
        output::verbatim(&format!("{shown}\n"));
    }
    warn(&review.warnings, session);

    require_no_undo(&review.sorted(folder).conflicts, &review.made_elsewhere, &folder.dir)?;
    require_no_conflicts(&review.sorted(folder).conflicts)?;
    if let Some(reason) = review.outdated.as_ref().filter(|_| has_changes && !args.force) {
        let message = format!("{reason}, so it may undo newer edits. Get them with git, or apply anyway with --force");
        return Err(Error::refused(Code::FailedPrecondition, Reason::OldCheckout, message));
    }
    require_no_renames(&review.renames(&review.sorted(folder)), &review.comparison.live, args)?;
    let scaling = Scaling::of(args.plan.scale, args.plan.keep_points);
    if let Some(impact) = review.impact.as_ref().filter(|it| it.typed_scores > 0 && scaling == Scaling::Undecided) {
        return Err(Scaling::refusal(impact.typed_scores));
    }
    // Without `--lower`, the server normally keeps a posted grade at its old value instead of lowering it. It can't do
    // so if the assignment's points change, so refuse such a plan here.
    if let Some(impact) = review.impact.as_ref().filter(|impact| impact.posted_down > 0 && !args.plan.lower) {
        let grades = text::count(impact.posted_down, "posted grade", "posted grades");
        let message = format!("{grades} would fall, so nothing was changed. To allow that, add --lower");
        return Err(Error::refused(Code::FailedPrecondition, Reason::LowersGrades, message));
    }
    if review.is_too_long {
        require_safe_without_preview(&review.sorted(folder).changes, args.plan.lower, scaling)?;
    }
    if has_changes && !args.yes && !input::confirm(&format!("Apply these changes to {slug}?"))? {
        value["applied"] = false.into();
        return session.show(value, || "Nothing was changed.".into());
    }

    if session.is_json()
        && let Some(impact) = review.impact.as_ref().filter(|impact| impact.needs_warning())
    {
        session.note(&format!("{}\nTo undo this, apply the folder's earlier version.", impact.report()));
    }

    Box::pin(sources::record(&review.plan.steps, &mut files, args.allow_setup, session)).await?;

    let is_new = review.is_new;
    if is_new {
        session.call(create::request(&review.wanted.course, "")).await?;
        review = Box::pin(Review::new(&args.plan, &mut directory, &mut files, session)).await?;
        require_no_conflicts(&review.sorted(folder).conflicts)?;
    }
    let pulled = Pulled::new(&folder.dir, &review.comparison.live.course_id, session);
    let base = &mut review.comparison.base;
    if let Some(checkout) = &review.checkout
        && let Some(state) = checkout.state()
        && (review.outdated.is_none() || args.force)
    {
        base.set_commit(&state.to_string(), &checkout.blobs(checkout.uncommitted.iter())?);
        pulled.set_applied(&base.revision().unwrap_or_default())?;
    }
    if directory.follows_git {
        base.set_follows_git();
    }
    super::with_progress(session, async |progress| {
        Box::pin(review.comparison.run(&review.wanted, &review.plan, &mut files, progress, session)).await
    })
    .await?;
    if !review.wanted.pulled.is_empty() && review.sorted(folder).kept.is_empty() {
        // The merge base on the server now includes the values that `course pull` wrote into the folder, so the local
        // record of them is no longer needed.
        pulled.write(BTreeSet::new())?;
    }
    let comparison = &review.comparison;
    if let Some(file) = SyncFile::new(&folder.dir, &comparison.live, session) {
        file.record(&comparison.live, &comparison.parts, &comparison.merge(&review.sorted(folder).changes)?.1)?;
    }
    session.show(value, || match (is_new, has_changes) {
        (true, _) => format!("Created {slug}. To show it to students: course publish {slug}"),
        (false, true) => format!("Applied to {slug}."),
        (false, false) => shown,
    })
}

/// Fails if the folder has old values of parts that another copy of it has changed.
fn require_no_undo(conflicts: &[&Difference], made_elsewhere: &BTreeSet<String>, dir: &Path) -> Result<()> {
    let Some(part) = conflicts.iter().map(|it| &it.part).find(|it| made_elsewhere.contains(&it.key)) else {
        return Ok(());
    };
    let message = format!(
        "another copy of the folder has changed {part}, so nothing was changed. Get that with `course pull {}`, or \
         undo it with `--overwrite {}`",
        dir.display(),
        part.key
    );
    Err(Error::refused(Code::FailedPrecondition, Reason::OldCheckout, message))
}

/// Fails if the plan would create a second copy of a part whose key has changed.
fn require_no_renames(renames: &[Rename], live: &Live, args: &ApplyCourseArgs) -> Result<()> {
    // `--delete` replaces a part that holds nothing but what the folder had. An edit on the server is a conflict, and
    // the server refuses to delete an assignment with work.
    let is_replaceable = |it: &Rename| match it.new.kind {
        Kind::Group | Kind::Module | Kind::Material => true,
        Kind::Assignment => !live.with_student_extensions.contains(&it.old),
        _ => false,
    };
    let is_replaced = |it: &Rename| args.plan.folder.delete && is_replaceable(it);
    let is_new = |it: &Rename| args.new.iter().any(|key| key == ALL || it.new.is_named(key));
    let Some(rename) = renames.iter().find(|it| it.was_in_folder && !is_replaced(it) && !is_new(it)) else {
        return Ok(());
    };
    let hint = report::rename_hint(rename);
    let message = format!("nothing was changed, because {hint} Otherwise add --new \"{}\"", rename.new.key);
    Err(Error::refused(Code::FailedPrecondition, Reason::LikelyRename, message))
}

/// Checks a plan that has too many changes for the server to preview. Fails if the plan does either of the following:
///
/// * Changes an assignment's points without `--lower` and a decision about typed scores. This could lower posted
///   grades without consent.
/// * Deletes an assignment. The server might refuse the deletion after earlier steps have already removed the
///   assignment's rubric, checker and extensions.
fn require_safe_without_preview(changes: &[&Difference], lower: bool, scaling: Scaling) -> Result<()> {
    for change in changes.iter().filter(|it| it.part.kind == Kind::Assignment) {
        let key = &change.part.key;
        let advice = if change.detail == Detail::OnlyOnServer {
            format!("It deletes {key}. Apply it without --delete first, or delete fewer parts at once")
        } else if change.field() == Some("points") && !lower {
            format!("New points for {key} may lower posted grades. Apply them separately, or add --lower")
        } else if change.field() == Some("points") && scaling == Scaling::Undecided {
            format!("New points for {key} may affect typed scores. Add --scale or --keep-points")
        } else {
            continue;
        };
        return Err(Error::usage(format!("the plan is too long for a preview, so nothing was changed. {advice}")));
    }
    Ok(())
}

/// Fails if the folder and the server have conflicting changes. The error explains how to resolve them.
pub(super) fn require_no_conflicts(conflicts: &[&Difference]) -> Result<()> {
    let keys: BTreeSet<&str> = conflicts.iter().map(|conflict| conflict.part.key.as_str()).collect();
    let Some(first) = keys.first() else { return Ok(()) };
    let message = format!(
        "the folder and the server have both changed {}, so nothing was changed. Add `--overwrite {first}` to \
         `course apply` to keep the folder's version, or to `course pull` to keep the server's",
        keys.iter().copied().collect::<Vec<_>>().join(", ")
    );
    Err(Error::refused(Code::Aborted, Reason::Conflict, message))
}

/// Returns true if `--overwrite` names the part that differs, or if it is `all` and the difference is a conflict.
pub(super) fn is_overwritten(difference: &Difference, args: &FolderArgs) -> bool {
    args.overwrite.iter().any(|key| difference.part.is_named(key) || (key == ALL && difference.side == Side::Both))
}

/// Fails if a key given to `--overwrite` exists neither in the folder nor on the server.
pub(super) fn check_overwrite(comparison: &Comparison, args: &FolderArgs) -> Result<()> {
    let is_known = |key: &str| comparison.parts.0.iter().chain(&comparison.live.parts.0).any(|it| it.id.is_named(key));
    match args.overwrite.iter().find(|key| key.as_str() != ALL && !is_known(key)) {
        Some(key) => {
            Err(Error::usage(format!("--overwrite: nothing has the key `{key}`; `course plan` shows the keys")))
        }
        None => Ok(()),
    }
}

/// The differences between the folder and the server, grouped by how `apply` handles them.
#[derive(Default)]
struct Sorted<'a> {
    changes: Vec<&'a Difference>,
    /// Parts that were removed from the folder, but stay on the server because `--delete` wasn't given.
    undeleted: Vec<&'a Difference>,
    /// Changes that were made on the server, which `apply` leaves alone.
    kept: Vec<&'a Difference>,
    conflicts: Vec<&'a Difference>,
}

fn sort<'a>(differences: &'a [Difference], args: &FolderArgs) -> Sorted<'a> {
    let mut sorted = Sorted::default();
    for difference in differences {
        let side = if is_overwritten(difference, args) { Side::Folder } else { difference.side };
        let list = match (&difference.detail, side) {
            (Detail::Archived, _) => continue,
            (_, Side::Server) => &mut sorted.kept,
            (Detail::OnlyOnServer, _) if !args.delete => &mut sorted.undeleted,
            (_, Side::Folder) => &mut sorted.changes,
            (_, Side::Both) => &mut sorted.conflicts,
        };
        list.push(difference);
    }
    sorted
}

/// Whether a description lists the new parts, or counts them.
#[derive(Clone, Copy)]
enum Extent {
    Full,
    Summary,
}

/// The changes that `course apply` would make and their effect on grades, for the user to review.
struct Review {
    wanted: Wanted,
    comparison: Comparison,
    plan: Plan,
    /// True if the course doesn't exist yet.
    is_new: bool,
    /// True if the plan has too many writes to preview their effect on grades. See `MAX_PREVIEWED`.
    is_too_long: bool,
    checkout: Option<Checkout>,
    /// A warning that the git checkout may be older than the one last applied to the course, or `None` if it isn't.
    outdated: Option<Missing>,
    /// The keys of the parts that another copy of a folder outside git has changed.
    made_elsewhere: BTreeSet<String>,
    /// The plan's effect on grades, or `None` if there was no preview.
    impact: Option<Impact>,
    /// The effect on grades if the user added `--lower`. Only set if some grades are kept from falling without it.
    lowered: Option<Impact>,
    /// Names the drafts and solutions that are hidden.
    warnings: Vec<String>,
    /// The folder's sources, by their assignments' keys.
    sources: BTreeMap<String, AssignmentSource>,
}

impl Review {
    async fn new(
        args: &PlanCourseArgs,
        directory: &mut Directory,
        files: &mut Files,
        session: &Session,
    ) -> Result<Self> {
        let wanted = directory.wanted(args.folder.course.as_deref());
        let slug = wanted.course.about.slug.clone();
        let is_new = live::find(&slug, session).await?.is_none();
        create::check_rights(&wanted.course, "", !is_new, session).await?;
        let live = if is_new {
            Live::empty(&wanted.course)?
        } else {
            Box::pin(Live::read(&slug, &wanted.course, true, session)).await?
        };
        directory.follow(&live);
        let warnings = directory.folder.hidden_notes(&live.course);
        let pulled = Pulled::new(&args.folder.dir, &live.course_id, session);
        let wanted = Wanted { pulled: pulled.read()?, ..directory.wanted(Some(&slug)) };
        let mut comparison = Comparison::new(&wanted, live)?;
        // A folder that two machines share may have been edited back on purpose, so its owner decides.
        let made_elsewhere = match SyncFile::new(&args.folder.dir, &comparison.live, session) {
            Some(file) => file.attribute(&mut comparison, Side::Both)?,
            None => BTreeSet::new(),
        };
        check_overwrite(&comparison, &args.folder)?;
        if !args.folder.delete {
            comparison.hide_removed_materials()?;
        }

        let sorted = sort(&comparison.differences, &args.folder);
        let options = Options { lower: args.lower, scale: args.scale, reason: "applied from the course's folder" };
        // If there are conflicts, plan nothing, since `apply` will stop anyway. Planning only the other changes could
        // produce misleading errors, which would disappear once the conflicts are resolved.
        let chosen = if sorted.conflicts.is_empty() { sorted.changes } else { Vec::new() };
        directory.require_acceptable(&args.folder.dir, |part| is_new || chosen.iter().any(|it| it.part == *part))?;
        let mut plan = comparison.plan(&wanted, &chosen, options, files, session).await?;
        engine::check_tests(&wanted.course, |slug| plan.uploads_tests(slug), files, session).await?;

        let writes: Vec<Request> = plan.steps.iter().filter_map(Step::to_rule_change).collect();
        let size = |write: &Request| if let Request::CreateItems(it) = write { it.items.len() } else { 1 };
        let (mut impact, mut lowered) = (None, None);
        let is_too_long = writes.iter().map(size).sum::<usize>() > MAX_PREVIEWED;
        if comparison.live.base.is_some() && !is_too_long {
            impact = Some(rule_change::preview(&writes, args.lower, session).await?);
            if !args.lower && impact.as_ref().is_some_and(|impact| impact.frozen > 0) {
                lowered = Some(rule_change::preview(&writes, true, session).await?);
            }
        }
        plan.is_effect_shown = impact.is_some();

        let checkout = Checkout::open(&args.folder.dir, &directory.folder)?;
        let base = &comparison.base;
        let revision = base.revision().unwrap_or_default();
        let mut outdated = None;
        if !wanted.pulled.contains(&revision)
            && let Some(checkout) = &checkout
            && let Some(applied) = base.commit().and_then(AppliedCommit::parse)
        {
            let foreign_files = if pulled.has_applied(&revision)? { Uncommitted::new() } else { base.uncommitted() };
            outdated = checkout.staleness(&applied, &foreign_files)?;
        }

        Ok(Self {
            wanted,
            comparison,
            plan,
            is_new,
            is_too_long,
            checkout,
            outdated,
            made_elsewhere,
            impact,
            lowered,
            warnings,
            sources: directory.folder.sources().clone(),
        })
    }

    fn sorted(&self, args: &FolderArgs) -> Sorted<'_> {
        sort(&self.comparison.differences, args)
    }

    fn has_changes(&self) -> bool {
        self.is_new || !self.plan.steps.is_empty()
    }

    fn to_json(&self, args: &PlanCourseArgs, applied: bool) -> Value {
        let (about, sorted) = (&self.wanted.course.about, self.sorted(&args.folder));
        let reporter = Reporter::new(&about.time_zone);
        let files: Vec<Value> =
            self.with_sources().map(|(it, source)| sources::to_json(&it.slug, source, &it.attachments)).collect();
        json!({
            "sources": files,
            "course": about.slug, "new_course": self.is_new, "applied": applied, "warnings": self.warnings,
            "changes": reporter.to_json(&sorted.changes, Direction::FromFolder),
            "not_deleted": reporter.to_json(&sorted.undeleted, Direction::FromFolder),
            "changed_on_server": reporter.to_json(&sorted.kept, Direction::FromServer),
            "conflicts": reporter.to_json(&sorted.conflicts, Direction::Undecided),
            "old_checkout": self.outdated.as_ref().map(ToString::to_string),
            "impact": self.impact.as_ref().map(Impact::to_json), "with_lower": self.lowered.as_ref().map(Impact::to_json),
        })
    }

    fn describe(&self, args: &PlanCourseArgs, extent: Extent) -> String {
        let (about, sorted) = (&self.wanted.course.about, self.sorted(&args.folder));
        let (slug, dir, reporter) = (&about.slug, args.folder.dir.display(), Reporter::new(&about.time_zone));
        let heading = if self.is_new { format!("{slug} is a new course:") } else { format!("Changes to {slug}:") };
        let nothing = match (self.is_new, sorted.conflicts.is_empty()) {
            (true, _) => Some(format!("{slug} is a new course.")),
            (false, true) => Some(format!("{slug} has everything that the folder has.")),
            (false, false) => None,
        };
        let kept = format!("Changed on the server, and kept. To get these: course pull {dir}");
        let undeleted = "Removed from the folder, and kept. To do these, add --delete:";
        let changes = match extent {
            Extent::Full => reporter.section(&heading, &sorted.changes, Direction::FromFolder),
            Extent::Summary => reporter.summary(&heading, &sorted.changes),
        };
        let sections = [
            changes.or(nothing),
            self.describe_sources(&sorted, extent),
            reporter.section(undeleted, &sorted.undeleted, Direction::FromFolder),
            reporter.section(&kept, &sorted.kept, Direction::FromServer),
            reporter.section("Conflicts. Decide each with --overwrite KEY:", &sorted.conflicts, Direction::Undecided),
            Some(self.hints(&sorted).join("\n")).filter(|hints| !hints.is_empty()),
            self.describe_grades(args),
        ];
        sections.into_iter().flatten().collect::<Vec<_>>().join("\n\n")
    }

    fn with_sources(&self) -> impl Iterator<Item = (&Assignment, &AssignmentSource)> {
        self.wanted.course.assignments.iter().filter_map(|it| Some((it, self.sources.get(&it.slug)?)))
    }

    /// Lists the files of each source that is new, gets other starter files, or is published.
    fn describe_sources(&self, sorted: &Sorted<'_>, extent: Extent) -> Option<String> {
        let changes = sorted.changes.iter().filter(|it| it.part.kind == Kind::Assignment);
        let handed_out = changes.filter(|it| matches!(it.field(), None | Some("attachments" | "published")));
        let keys: BTreeSet<&String> = handed_out.map(|it| &it.part.key).collect();

        let is_short = matches!(extent, Extent::Summary);
        let listed = self.with_sources().filter(|(it, _)| keys.contains(&it.slug));
        let lists: Vec<String> =
            listed.map(|(it, source)| sources::describe(&it.slug, source, &it.attachments, is_short)).collect();
        (!lists.is_empty()).then(|| lists.join("\n"))
    }

    fn renames(&self, sorted: &Sorted<'_>) -> Vec<Rename> {
        let Comparison { parts, live, base, differences } = &self.comparison;
        lectern_course::renames(&sorted.changes, differences, parts, &live.parts, base)
    }

    fn hints(&self, sorted: &Sorted<'_>) -> Vec<String> {
        let Comparison { live, base, .. } = &self.comparison;
        let mut hints: Vec<String> = self.renames(sorted).iter().map(report::rename_hint).collect();
        if sorted.changes.iter().any(|it| it.part.kind == Kind::Announcement && it.detail == Detail::OnlyInFolder) {
            hints.push("New announcements are posted at once.".into());
        }
        if let Some(kept) = sorted.kept.iter().find(|it| would_change_source(&self.sources, it, &live.parts)) {
            let key = &kept.part.key;
            hints.push(format!(
                "A pull never changes a source. Edit that of {key}, or restore it with --overwrite {key}."
            ));
        }
        if !sorted.conflicts.is_empty() && *base == Base::default() {
            hints.push("No folder was applied to this course yet, so every difference is a conflict.".into());
        }
        if self.has_changes() {
            hints.extend(self.outdated.as_ref().map(|reason| format!("Careful: {reason}.")));
            if base.commit().is_some() && self.checkout.is_none() {
                hints.push("Careful: the course was applied from git, and this folder is not a git checkout.".into());
            }
        }
        hints
    }

    fn describe_grades(&self, args: &PlanCourseArgs) -> Option<String> {
        if self.is_new || self.plan.steps.is_empty() {
            return None;
        }
        let Some(impact) = &self.impact else {
            return Some("The server can't preview what these changes do to grades.".into());
        };
        let mut lines =
            vec![if impact.is_empty() { "No grades change.".to_owned() } else { impact.describe(usize::MAX) }];
        lines.extend(self.lowered.as_ref().map(|lowered| format!("With --lower: {}.", lowered.summary())));
        if impact.typed_scores > 0 && !args.scale && !args.keep_points {
            lines.push(Scaling::options(impact.typed_scores));
        }
        Some(lines.join("\n"))
    }
}

#[cfg(test)]
mod tests {
    use lectern_course::PartId;

    use super::*;

    #[test]
    fn deleting_assignment_or_changing_points_needs_preview() {
        let is_safe = |detail: Detail, lower: bool| {
            let change = Difference { part: PartId::new(Kind::Assignment, "hw1"), detail, side: Side::Folder };
            require_safe_without_preview(&[&change], lower, Scaling::Scale).is_ok()
        };
        let points = Detail::Field { name: "points".into(), folder: json!(20), server: json!(10) };
        assert!(is_safe(Detail::OnlyInFolder, false));
        assert!(!is_safe(Detail::OnlyOnServer, true));
        assert!(!is_safe(points.clone(), false));
        assert!(is_safe(points, true));
    }
}
