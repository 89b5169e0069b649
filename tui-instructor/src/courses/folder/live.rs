//! Reads a course from the cluster. Also reads and writes the course's merge base, which records each field as it was
//! last applied from a folder.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::try_join_all;
use lectern_client::Reason;
use lectern_course::folder::parse_stamp;
use lectern_course::{
    About, Announcement, Assignment, Base, Checker, Comment, Course, Group, Ids, Item, Kind, Material, Module,
    Override, PartId, Parts, Policy, Quiz, Rubric, Section, ServerIds, StoredFile, TeamSet, match_keys, normalize,
};
use lectern_frontend::features::courses::course;
use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::files::zip_file::is_zip;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::{DEFAULT_SECTION, PUBLIC_TESTS, v1};
use serde_json::json;

use super::files::{Files, Place, Places};
use super::invalid;
use crate::autograding::{self, bundles};

/// The maximum page size of a list request. Also the maximum number of merge base entries to write in one call.
const PAGE_SIZE: u32 = 500;
/// The number of assignments whose details are read at the same time.
const CONCURRENT_READS: usize = 16;

/// A course as it is on the server.
#[derive(Clone, Default)]
pub struct Live {
    /// The normalized course.
    pub course: Course,
    pub parts: Parts,
    pub course_id: String,
    /// The stored merge base. `None` if the caller didn't ask for it.
    pub base: Option<Base>,
    pub ids: Ids,
    /// The current revision of each part of the course. A request that updates a part must include its revision. An
    /// assignment without a rubric can still have a rubric revision.
    pub revisions: BTreeMap<PartId, u64>,
    /// The position of each module and material, and each question's number in the question bank.
    pub numbers: BTreeMap<PartId, u32>,
    /// The checkers' settings, by the assignment's slug.
    pub checkers: BTreeMap<String, v1::CheckerSettings>,
    /// Where each checker's total comes from, by the assignment's slug.
    pub total_sources: BTreeMap<String, v1::TotalSource>,
    /// The stamps of the tests that were made from a source, by the assignment's slug.
    pub stamps: BTreeMap<String, StoredFile>,
    pub places: Places,
    /// True if students can see the course.
    pub is_published: bool,
    /// The modules and materials that were hidden until staff released them.
    pub released_by_hand: BTreeSet<PartId>,
    /// The texts that use each picture, by the material's slug.
    pub used_by: BTreeMap<String, Vec<String>>,
    /// The slugs of the assignments in which a student has an extension, which no folder holds.
    pub with_student_extensions: BTreeSet<String>,
    /// The quizzes' regrades, which no folder holds, by the assignment's slug.
    pub regrades: BTreeMap<String, Vec<v1::ItemRegrade>>,
}

struct Lists {
    sections: Vec<v1::Section>,
    team_sets: Vec<v1::TeamSet>,
    comments: Vec<v1::SavedComment>,
}

struct Coursework {
    policy: v1::GetGradingPolicyResponse,
    assignments: Vec<v1::Assignment>,
    /// One for each assignment.
    details: Vec<Details>,
}

/// An assignment's rubric, quiz, extensions and checker, which the server stores separately from the assignment.
struct Details {
    rubric: Option<v1::Rubric>,
    quiz: Option<v1::Quiz>,
    overrides: Vec<v1::Override>,
    checker: Option<v1::Checker>,
    /// The files inside each of the checker's zip files, keyed by the zip file's name.
    zipped: BTreeMap<String, Vec<StoredFile>>,
}

impl Live {
    /// Returns the state that `wanted` would have right after it is created: its general settings, but no content.
    pub fn empty(wanted: &Course) -> Result<Self> {
        let course = Course { about: wanted.about.clone(), ..Course::default() };
        Ok(Self { parts: Parts::of(&course).map_err(invalid)?, course, ..Self::default() })
    }

    /// Reads everything that staff can see of a course, except for people and their work. Modules, questions and
    /// announcements have no slug on the server, so each takes the key of its match in the merge base or in `wanted`.
    pub async fn read(slug: &str, wanted: &Course, with_base: bool, session: &Session) -> Result<Self> {
        let found = course::get(&CourseArg::new(slug), session).await?;
        let mut live = Self { course_id: found.course_id.clone(), ..Self::default() };
        live.is_published = found.state() != v1::CourseState::Unpublished;
        live.course.about = About::new(&found);
        live.revisions.insert(PartId::single(Kind::Course), found.revision);
        let course = found.course_id.as_str();
        let (lists, coursework, (modules, materials), items, announcements, base) = tokio::try_join!(
            Box::pin(read_lists(course, session)),
            Box::pin(read_coursework(course, session)),
            Box::pin(read_materials(course, session)),
            Box::pin(read_questions(course, session)),
            Box::pin(read_announcements(course, session)),
            Box::pin(read_base(slug, with_base, session)),
        )?;
        live.base = base;
        live.add_lists(lists);
        live.add_coursework(coursework)?;
        live.add_materials(&modules, materials);
        for item in &items {
            live.course.items.push(Item::new(item).map_err(Error::internal)?);
        }
        for it in announcements.clone() {
            live.course.announcements.push(Announcement {
                key: String::new(),
                title: it.title,
                body: it.body,
                posted_at: Some(it.created_at_ms),
                sections: it.sections,
            });
        }

        live.add_named_sections();
        normalize(&mut live.course);
        if wanted.about.slug.is_empty() {
            Box::pin(live.keep_measured_totals(session)).await?;
        }
        live.omit_default_totals(wanted);
        live.match_sources(wanted);
        let ids = ServerIds::from([
            (Kind::Module, modules.iter().map(|it| it.module_id.clone()).collect()),
            (Kind::Question, items.iter().map(|it| it.item_id.clone()).collect()),
            (Kind::Announcement, announcements.iter().map(|it| it.announcement_id.clone()).collect()),
        ]);
        match_keys(&mut live.course, &ids, wanted, live.base.as_ref().unwrap_or(&Base::default()));
        live.parts = Parts::of(&live.course).map_err(invalid)?;
        let part_ids = |kind: Kind| live.parts.of_kind(kind).map(|part| part.id.clone()).collect::<Vec<_>>();
        let [module_ids, question_ids, announcement_ids] =
            [Kind::Module, Kind::Question, Kind::Announcement].map(part_ids);
        for (part, it) in module_ids.into_iter().zip(modules) {
            live.numbers.insert(part.clone(), it.position);
            live.released_by_hand.extend(it.released_by_hand.then(|| part.clone()));
            live.identify(part, &it.module_id, it.revision);
        }
        for (part, it) in question_ids.into_iter().zip(items) {
            live.numbers.insert(part.clone(), it.number);
            live.identify(part, &it.item_id, it.version.into());
        }
        for (part, it) in announcement_ids.into_iter().zip(announcements) {
            live.identify(part, &it.announcement_id, it.revision.into());
        }
        Ok(live)
    }

    /// Notes the tests' maximum wherever the files don't declare it, because a copy couldn't find it again.
    async fn keep_measured_totals(&mut self, session: &Session) -> Result<()> {
        for checker in &mut self.course.checkers {
            if self.total_sources.get(&checker.assignment) != Some(&v1::TotalSource::Solution) {
                continue;
            }

            let scratch = Scratch::new()?;
            let mut files = Files::new(self.places.clone())?;
            let bundle = files.bundle(&checker.tests, &scratch.path().join("tests.zip"), session).await;
            if bundle.ok().and_then(|bundle| bundle.declared_total) != Some(checker.total) {
                checker.tests_maximum = checker.total;
            }
        }
        Ok(())
    }

    /// Leaves out each checker's total that a folder without `total` stands for: the tests' maximum, or the
    /// assignment's points.
    fn omit_default_totals(&mut self, wanted: &Course) {
        for checker in &mut self.course.checkers {
            let slug = &checker.assignment;
            let source = self.total_sources.get(slug).copied().unwrap_or_default();
            let is_points = self.course.assignments.iter().any(|it| it.slug == *slug && it.points == checker.total);
            let wanted = wanted.checkers.iter().find(|it| it.assignment == *slug);
            if let Some(wanted) = wanted {
                // It is only a starting value, so the server never differs from it.
                checker.tests_maximum = wanted.tests_maximum;
            }

            let is_default = match wanted {
                Some(wanted) => wanted.total == 0 && (is_points || source == v1::TotalSource::Solution),
                None if source == v1::TotalSource::Solution => true,
                None => is_points && source != v1::TotalSource::Instructor,
            };
            if is_default {
                checker.total = 0;
            }
        }
    }

    /// Gives tests from a source the form that they have in `wanted`: their stamp, or else their files. The base
    /// follows, because a folder with the other form may have been applied last.
    fn match_sources(&mut self, wanted: &Course) {
        for checker in &mut self.course.checkers {
            let slug = &checker.assignment;
            let Some(stamp) = self.stamps.get(slug) else { continue };
            let has_source = wanted.checkers.iter().any(|it| it.assignment == *slug && it.is_from_source());
            let part = PartId::new(Kind::Checker, slug);

            for (field, files) in [("tests", &mut checker.tests), ("public", &mut checker.public)] {
                let mut other_form = vec![stamp.clone()];
                if has_source && !files.is_empty() {
                    std::mem::swap(files, &mut other_form);
                }
                if let Some(base) = self.base.as_mut().filter(|_| !files.is_empty()) {
                    base.replace_value(&part, field, &json!(other_form), &json!(files));
                }
            }
        }
    }

    fn identify(&mut self, part: PartId, id: &str, revision: u64) {
        self.ids.insert(part.clone(), id.into());
        self.revisions.insert(part, revision);
    }

    fn add_file(&mut self, file: &v1::FileRef) -> StoredFile {
        let stored = StoredFile::new(file);
        self.places.insert(stored.digest.clone(), Place::Stored(file.clone()));
        stored
    }

    fn add_lists(&mut self, lists: Lists) {
        // Skip the default section, since every course has one.
        for it in lists.sections {
            if !it.usual {
                self.identify(PartId::new(Kind::Section, &it.name), &it.section_id, 0);
                self.course.sections.push(Section { name: it.name });
            }
        }
        for it in lists.team_sets {
            self.identify(PartId::new(Kind::TeamSet, &it.name), &it.set_id, 0);
            self.course.team_sets.push(TeamSet::new(&it));
        }
        for it in lists.comments {
            if it.shared {
                self.identify(PartId::of_comment(&it.text), &it.comment_id, 0);
                self.course.comments.push(Comment { text: it.text });
            }
        }
    }

    /// Adds the sections that other parts refer to. A limited TA's list has only their own sections.
    fn add_named_sections(&mut self) {
        let Course { sections, assignments, announcements, overrides, .. } = &mut self.course;
        let mut named: BTreeSet<&String> = overrides.iter().map(|it| &it.section).collect();
        named.extend(assignments.iter().flat_map(|it| &it.sections));
        named.extend(announcements.iter().flat_map(|it| &it.sections));

        for name in named {
            if name != DEFAULT_SECTION && sections.iter().all(|it| it.name != *name) {
                sections.push(Section { name: name.clone() });
            }
        }
    }

    fn add_coursework(&mut self, Coursework { policy, assignments, details }: Coursework) -> Result<()> {
        self.course.policy = Policy::new(&policy.policy.clone().unwrap_or_default());
        self.revisions.insert(PartId::single(Kind::Policy), policy.revision);
        let slug_of = |id: &str| assignments.iter().find(|it| it.assignment_id == id).map(|it| it.slug.clone());
        for group in &policy.groups {
            self.identify(PartId::new(Kind::Group, &group.slug), &group.group_id, group.revision);
            self.course.groups.push(Group::new(group, slug_of));
        }
        for (assignment, details) in assignments.iter().zip(details) {
            let group_id = assignment.settings.as_ref().map_or("", |settings| settings.group.as_str());
            let group = policy.groups.iter().find(|group| group.group_id == group_id).map(|group| group.slug.clone());
            self.course.assignments.push(Assignment::new(assignment, group));
            self.add_details(assignment, details).map_err(Error::internal)?;
        }
        Ok(())
    }

    fn add_details(&mut self, assignment: &v1::Assignment, mut details: Details) -> std::result::Result<(), String> {
        let (slug, id) = (&assignment.slug, &assignment.assignment_id);
        self.identify(PartId::new(Kind::Assignment, slug), id, assignment.revision);
        for file in &assignment.attachments {
            self.add_file(file);
        }
        if let Some(rubric) = details.rubric {
            self.identify(PartId::new(Kind::Rubric, slug), id, rubric.revision);
            if !rubric.criteria.is_empty() {
                self.course.rubrics.push(Rubric::new(slug, &rubric.criteria)?);
            }
        }
        if let Some(quiz) = details.quiz.filter(|quiz| quiz.revision > 0) {
            self.identify(PartId::new(Kind::Quiz, slug), id, quiz.revision);
            self.regrades.insert(slug.clone(), quiz.regrades);
            self.course.quizzes.push(Quiz::new(slug, &quiz.settings.unwrap_or_default())?);
        }
        if details.overrides.iter().any(|it| it.student.is_some()) {
            self.with_student_extensions.insert(slug.clone());
        }
        for it in details.overrides.iter().filter(|it| it.student.is_none()) {
            self.identify(PartId::of_override(slug, &it.section), id, it.revision);
            self.course.overrides.push(Override::new(it));
        }
        let Some(found) = details.checker else { return Ok(()) };
        let mut checker = Checker::new(&found);
        for file in &found.files {
            self.stamps.extend(parse_stamp(&file.name).map(|stamp| (slug.clone(), stamp)));
            let files = if file.name == PUBLIC_TESTS { &mut checker.public } else { &mut checker.tests };
            let Some(inside) = details.zipped.remove(&file.name) else {
                files.push(self.add_file(file));
                continue;
            };
            self.places.extend(inside.iter().map(|it| (it.digest.clone(), Place::Zipped(file.clone()))));
            files.extend(inside);
        }
        self.identify(PartId::new(Kind::Checker, slug), id, found.version.into());
        self.total_sources.insert(slug.clone(), found.total_source());
        self.checkers.insert(slug.clone(), found.settings.unwrap_or_default());
        self.course.checkers.push(checker);
        Ok(())
    }

    fn add_materials(&mut self, modules: &[v1::Module], materials: Vec<v1::Material>) {
        for it in modules {
            self.course.modules.push(Module {
                key: String::new(),
                name: it.name.clone(),
                release_at: it.release_at_ms,
            });
        }
        for it in materials {
            let part = PartId::new(Kind::Material, &it.slug);
            self.numbers.insert(part.clone(), it.position);
            self.released_by_hand.extend(it.released_by_hand.then(|| part.clone()));
            self.used_by.insert(it.slug.clone(), it.used_by);
            self.identify(part, &it.material_id, it.revision);
            let module = modules.iter().position(|module| module.module_id == it.module_id).map(|index| index + 1);
            let file = self.add_file(&it.file.unwrap_or_default());
            let material = Material { slug: it.slug, title: it.title, module, release_at: it.release_at_ms, file };
            self.course.materials.push(material);
        }
    }
}

async fn read_lists(course: &str, session: &Session) -> Result<Lists> {
    let (sections, team_sets, comments) = tokio::try_join!(
        session.call(v1::ListSectionsRequest { course: course.into() }),
        session.call(v1::ListTeamSetsRequest { course: course.into() }),
        session.call(v1::ListCommentsRequest { course: course.into() }),
    )?;
    Ok(Lists { sections: sections.sections, team_sets: team_sets.team_sets, comments: comments.comments })
}

async fn read_coursework(course: &str, session: &Session) -> Result<Coursework> {
    let request = v1::ListAssignmentsRequest::of(course);
    let (policy, assignments): (_, Vec<v1::Assignment>) =
        tokio::try_join!(session.call(v1::GetGradingPolicyRequest { course: course.into() }), session.list(request),)?;
    let mut details = Vec::new();
    for chunk in assignments.chunks(CONCURRENT_READS) {
        let mut reads = Vec::new();
        for assignment in chunk {
            reads.push(read_details(assignment, session));
        }
        details.extend(try_join_all(reads).await?);
    }
    Ok(Coursework { policy, assignments, details })
}

async fn read_materials(course: &str, session: &Session) -> Result<(Vec<v1::Module>, Vec<v1::Material>)> {
    let modules = v1::ListModulesRequest::of(course);
    let materials = v1::ListMaterialsRequest::of(course);
    tokio::try_join!(session.list(modules), session.list(materials))
}

/// Reads the whole question bank, including archived questions and drafts. Returns it sorted by number.
async fn read_questions(course: &str, session: &Session) -> Result<Vec<v1::Item>> {
    let mut reads = Vec::new();
    for (archived, drafted) in [(false, false), (true, false), (false, true)] {
        reads.push(session.list(v1::ListItemsRequest { archived, drafted, ..v1::ListItemsRequest::of(course) }));
    }
    let mut items: Vec<v1::Item> = try_join_all(reads).await?.into_iter().flatten().collect();
    items.sort_by_key(|item| item.number);
    items.dedup_by_key(|item| item.number);
    Ok(items)
}

/// Reads the announcements, oldest first. Leaves out corrections, because a folder or a copy would post them to the whole
/// course.
async fn read_announcements(course: &str, session: &Session) -> Result<Vec<v1::Announcement>> {
    let mut listed: Vec<v1::Announcement> = session.list(v1::ListAnnouncementsRequest::of(course)).await?;
    listed.retain(|it| it.assignment_slug.is_empty());
    listed.sort_by(|one, other| one.announcement_id.cmp(&other.announcement_id));
    Ok(listed)
}

async fn read_base(slug: &str, is_wanted: bool, session: &Session) -> Result<Option<Base>> {
    if !is_wanted {
        return Ok(None);
    }
    Ok(Some(Base::new(session.list(v1::ListCourseBaseRequest::of(slug)).await?)))
}

async fn read_details(found: &v1::Assignment, session: &Session) -> Result<Details> {
    let hw = AssignmentRef::new(&found.course_id, &found.assignment_id);
    let overrides = session.list(hw.request::<v1::ListOverridesRequest>());
    let quiz_or_rubric = async {
        Ok::<_, Error>(if quiz::is_quiz(found) {
            (quiz::get(&hw, session).await?.quiz, None)
        } else {
            (None, session.call(hw.request::<v1::GetRubricRequest>()).await?.rubric)
        })
    };
    let (overrides, (quiz, rubric)) = tokio::try_join!(overrides, quiz_or_rubric)?;
    let mut details = Details { rubric, quiz, overrides, checker: None, zipped: BTreeMap::new() };
    if found.has_checker {
        details.checker = autograding::get(&hw, session).await?.checker;
    }
    let files = details.checker.as_ref().map_or_default(|checker| checker.files.clone());
    let is_one_file = files.iter().filter(|file| file.name != PUBLIC_TESTS).count() == 1;
    for file in files {
        if file.name == PUBLIC_TESTS || (is_one_file && is_zip(&file.name)) {
            let inside = bundles::list(&file, session).await?;
            details.zipped.insert(file.name, inside);
        }
    }
    Ok(details)
}

/// Saves `base` as the course's merge base. Only sends the entries that differ from `stored`, the server's current
/// copy.
pub async fn save_base(course: &str, base: &Base, stored: &Base, session: &Session) -> Result<()> {
    let (entries, names) = base.changes_since(stored);
    for entries in entries.chunks(PAGE_SIZE as usize) {
        let request =
            v1::UpdateCourseBaseRequest { course: course.into(), entries: entries.to_vec(), remove: Vec::new() };
        session.call(request).await?;
    }
    for names in names.chunks(PAGE_SIZE as usize) {
        let request =
            v1::UpdateCourseBaseRequest { course: course.into(), entries: Vec::new(), remove: names.to_vec() };
        session.call(request).await?;
    }
    Ok(())
}

/// Looks up a course by slug. Returns `None` if it doesn't exist or the user can't see it.
pub async fn find(slug: &str, session: &Session) -> Result<Option<v1::Course>> {
    match session.call(v1::GetCourseRequest { course: slug.into() }).await {
        Ok(response) => Ok(response.course),
        Err(error) if error.is_refused_for(Reason::NotFound) => Ok(None),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limited_ta_gets_the_sections_that_assignments_name() {
        let mut live = Live::default();
        live.course.sections.push(Section { name: "A".into() });
        let sections = ["A", "B", DEFAULT_SECTION].map(String::from).into();
        live.course.assignments.push(Assignment { sections, ..Assignment::default() });

        live.add_named_sections();
        assert_eq!(live.course.sections, ["A", "B"].map(|name| Section { name: name.into() }));
    }
}
