//! Reads a course's settings and contents from the cluster.

use std::collections::BTreeMap;

use lectern_archive::{
    About, Announcement, Assignment, Comment, Course, Group, Item, Material, Module, Override, Policy, Quiz, Rubric,
    Section, StoredFile, TeamSet,
};
use lectern_cli::args::{AssignmentRef, CourseArg};
use lectern_cli::{Error, Result, Session, course, format, pages, quiz, rubric};
use lectern_proto::v1;

use super::files::Files;
use crate::commands::material;

/// A course read from the cluster, with references to its stored files.
pub struct FetchedCourse {
    pub course: Course,
    pub files: BTreeMap<String, v1::FileRef>,
    pub raw_course: v1::Course,
    /// The modules as returned by the cluster, in the same order as in `course`.
    pub modules: Vec<v1::Module>,
    /// The assignments as returned by the cluster, in the same order as in `course`.
    pub assignments: Vec<v1::Assignment>,
    /// The questions as returned by the cluster, in the same order as in `course`.
    pub items: Vec<v1::Item>,
}

impl FetchedCourse {
    pub fn into_parts(self) -> (Course, Files) {
        (self.course, Files::Cluster(self.files))
    }
}

/// Reads everything that staff can see of a course, except for people and their submissions.
pub async fn course(course_arg: &CourseArg, session: &Session) -> Result<FetchedCourse> {
    let found = course::get(course_arg, session).await?;
    let policy = session.call(v1::GetGradingPolicyRequest { course: course_arg.to_string() }).await?;
    let modules = material::modules(course_arg, session).await?;
    let materials: Vec<v1::Material> = pages::all(session, |page_token| v1::ListMaterialsRequest {
        course: course_arg.to_string(),
        page_token,
        ..Default::default()
    })
    .await?;
    let assignments: Vec<v1::Assignment> = pages::all(session, |page_token| v1::ListAssignmentsRequest {
        course: course_arg.to_string(),
        page_token,
        ..Default::default()
    })
    .await?;
    let items = bank(course_arg, session).await?;
    let slug_of = |id: &str| assignments.iter().find(|it| it.assignment_id == id).map(|it| it.slug.clone());
    let group_slug = |id: &str| policy.groups.iter().find(|group| group.group_id == id).map(|group| group.slug.clone());
    let assignment_group =
        |assignment: &v1::Assignment| assignment.settings.as_ref().and_then(|settings| group_slug(&settings.group));
    let module_position = |id: &str| modules.iter().position(|module| module.module_id == id).map(|at| at + 1);
    let material = |material: &v1::Material| Material {
        slug: material.slug.clone(),
        title: material.title.clone(),
        module: module_position(&material.module_id),
        release_at: material.release_at_ms,
        file: StoredFile::new(&material.file.clone().unwrap_or_default()),
    };
    let material_files = materials.iter().filter_map(|material| material.file.as_ref());
    let stored = material_files.chain(assignments.iter().flat_map(|assignment| &assignment.attachments));
    Ok(FetchedCourse {
        files: stored.map(|file| (format::hex(&file.digest), file.clone())).collect(),
        course: Course {
            about: About::new(&found),
            sections: sections(course_arg, session).await?,
            team_sets: team_sets(course_arg, session).await?,
            groups: policy.groups.iter().map(|group| Group::new(group, slug_of)).collect(),
            policy: Policy::new(&policy.policy.clone().unwrap_or_default()),
            modules: modules
                .iter()
                .map(|module| Module { name: module.name.clone(), release_at: module.release_at_ms })
                .collect(),
            materials: materials.iter().map(material).collect(),
            assignments: assignments.iter().map(|it| Assignment::new(it, assignment_group(it))).collect(),
            rubrics: rubrics(course_arg, &assignments, session).await?,
            overrides: overrides(course_arg, &assignments, session).await?,
            items: items.iter().map(|item| Item::new(item).map_err(Error::local_file)).collect::<Result<_>>()?,
            quizzes: quizzes(course_arg, &assignments, session).await?,
            comments: shared_comments(course_arg, session).await?,
            announcements: announcements(course_arg, session).await?,
        },
        raw_course: found,
        modules,
        assignments,
        items,
    })
}

/// Lists a course's sections, except for the default section that every course has.
async fn sections(course_arg: &CourseArg, session: &Session) -> Result<Vec<Section>> {
    let sections = session.call(v1::ListSectionsRequest { course: course_arg.to_string() }).await?.sections;
    Ok(sections.into_iter().filter(|section| !section.usual).map(|section| Section { name: section.name }).collect())
}

async fn team_sets(course_arg: &CourseArg, session: &Session) -> Result<Vec<TeamSet>> {
    let sets = session.call(v1::ListTeamSetsRequest { course: course_arg.to_string() }).await?.team_sets;
    Ok(sets.iter().map(TeamSet::new).collect())
}

async fn rubrics(course_arg: &CourseArg, assignments: &[v1::Assignment], session: &Session) -> Result<Vec<Rubric>> {
    let mut rubrics = Vec::new();
    for assignment in assignments.iter().filter(|assignment| assignment.has_rubric) {
        let name = AssignmentRef { course: course_arg.to_string(), assignment: assignment.slug.clone() };
        let found = rubric::get(&name, session).await?;
        rubrics.push(Rubric::new(&assignment.slug, &found.criteria).map_err(Error::local_file)?);
    }
    Ok(rubrics)
}

/// Lists the saved comments that a course's graders share. Private comments are left out.
async fn shared_comments(course_arg: &CourseArg, session: &Session) -> Result<Vec<Comment>> {
    let comments = session.call(v1::ListCommentsRequest { course: course_arg.to_string() }).await?.comments;
    Ok(comments.into_iter().filter(|comment| comment.shared).map(|comment| Comment { text: comment.text }).collect())
}

/// Lists all enrollments in a course.
pub async fn people(course_arg: &CourseArg, session: &Session) -> Result<Vec<v1::Enrollment>> {
    pages::all(session, |page_token| v1::ListEnrollmentsRequest {
        course: course_arg.to_string(),
        page_size: 500,
        page_token,
        ..Default::default()
    })
    .await
}

async fn overrides(course_arg: &CourseArg, assignments: &[v1::Assignment], session: &Session) -> Result<Vec<Override>> {
    let mut overrides = Vec::new();
    for assignment in assignments {
        let listed: Vec<v1::Override> = pages::all(session, |page_token| v1::ListOverridesRequest {
            course: course_arg.to_string(),
            assignment: assignment.assignment_id.clone(),
            page_token,
            ..Default::default()
        })
        .await?;
        overrides.extend(listed.iter().filter(|it| it.student.is_none()).map(Override::new));
    }
    Ok(overrides)
}

/// Lists the whole question bank, sorted by number. Includes archived questions, and questions that a language model
/// drafted.
async fn bank(course_arg: &CourseArg, session: &Session) -> Result<Vec<v1::Item>> {
    let mut items: Vec<v1::Item> = Vec::new();
    for (archived, drafted) in [(false, false), (true, false), (false, true)] {
        let part = pages::all(session, |page_token| v1::ListItemsRequest {
            course: course_arg.to_string(),
            archived,
            drafted,
            page_size: 500,
            page_token,
            ..Default::default()
        });
        items.append(&mut part.await?);
    }
    items.sort_by_key(|item| item.number);
    Ok(items)
}

async fn quizzes(course_arg: &CourseArg, assignments: &[v1::Assignment], session: &Session) -> Result<Vec<Quiz>> {
    let mut quizzes = Vec::new();
    for assignment in assignments.iter().filter(|assignment| quiz::is_quiz(assignment)) {
        let name = AssignmentRef { course: course_arg.to_string(), assignment: assignment.slug.clone() };
        let found = quiz::get(&name, session).await?.quiz.unwrap_or_default();
        if let Some(settings) = found.settings.filter(|_| found.revision > 0) {
            quizzes.push(Quiz::new(&assignment.slug, &settings).map_err(Error::local_file)?);
        }
    }
    Ok(quizzes)
}

async fn announcements(course_arg: &CourseArg, session: &Session) -> Result<Vec<Announcement>> {
    let mut listed: Vec<v1::Announcement> = pages::all(session, |page_token| v1::ListAnnouncementsRequest {
        course: course_arg.to_string(),
        page_token,
        ..Default::default()
    })
    .await?;
    listed.sort_by(|one, other| one.announcement_id.cmp(&other.announcement_id));
    let convert =
        |it: v1::Announcement| Announcement { title: it.title, body: it.body, posted_at: Some(it.created_at_ms) };
    Ok(listed.into_iter().map(convert).collect())
}
