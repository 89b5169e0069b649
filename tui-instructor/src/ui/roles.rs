//! Who may do what, so that the app offers nothing that the server would refuse.
//!
//! Each rule returns the reason why the user may not act on a selection. If no course is selected, it is enough that
//! they may act in one of their courses. What the app hasn't loaded yet is left to the server.

use lectern_proto::WriteRules;
use lectern_proto::v1::method_rules::{Reach, Role};
use lectern_proto::v1::{self, EnrollmentType};
use lectern_tui_kit::selection::Selection;

use crate::app::Model;

/// Those whom the contract lets send the request `Q`.
pub fn senders_of<Q: WriteRules>(selection: &Selection, model: &Model) -> Option<String> {
    match (Role::try_from(Q::ROLE), Reach::try_from(Q::REACH)) {
        (Ok(Role::Admin), _) => administrators(selection, model),
        (Ok(Role::Instructor), _) => instructors(selection, model),
        (_, Ok(Reach::Course)) => staff_of_all_sections(selection, model),
        _ => None,
    }
}

pub fn administrators(_selection: &Selection, model: &Model) -> Option<String> {
    (!model.rights().admin).then(|| "Only administrators can open this.".into())
}

pub fn course_creators(_selection: &Selection, model: &Model) -> Option<String> {
    let rights = model.rights();
    let may_create = rights.admin || rights.course_creator;
    (!may_create).then(|| "Your account may not create courses. Ask an administrator.".into())
}

pub fn instructors(selection: &Selection, model: &Model) -> Option<String> {
    (!is_instructor(&selection.course, model)).then(|| "Only the course's instructors can do this.".into())
}

/// Everybody but a TA who is limited to some sections.
pub fn staff_of_all_sections(selection: &Selection, model: &Model) -> Option<String> {
    let sees_all = holds_in(&selection.course, model, |course| !course.limited);
    (!sees_all).then(|| "This affects students outside your sections. Ask an instructor.".into())
}

/// A limited TA may change only an assignment that is for their own sections.
pub fn assignment_editors(selection: &Selection, model: &Model) -> Option<String> {
    let reason = staff_of_all_sections(selection, model)?;
    let courses = model.cache.assignments.iter().filter(|(slug, _)| is_selected(slug, &selection.course));
    let assignments = courses.flat_map(|(_, assignments)| assignments);

    let mut selected = assignments.filter(|it| is_selected(&it.slug, &selection.assignment));
    (!selected.any(|assignment| is_for_own_sections(assignment, model))).then_some(reason)
}

/// A new rubric changes the scores that were given already, which needs an instructor.
pub fn rubric_editors(selection: &Selection, model: &Model) -> Option<String> {
    let is_graded = model.assignment(selection).and_then(|it| it.counts).is_some_and(|counts| counts.graded > 0);
    if is_graded && !is_instructor(&selection.course, model) {
        return Some("Grading has started, so only an instructor can change the rubric.".into());
    }
    assignment_editors(selection, model)
}

/// A limited TA can't see other sections' quizzes, so their app can't tell whether one of them uses a question.
pub fn question_editors(selection: &Selection, model: &Model) -> Option<String> {
    staff_of_all_sections(selection, model)?;
    Some("Other sections' quizzes may use this question. Ask an instructor, or try `question edit` in a shell.".into())
}

/// A copy gets the original's tests and settings, some of which only an instructor may choose.
pub fn duplicators(selection: &Selection, model: &Model) -> Option<String> {
    let source = model.assignment(selection);
    let has_tests = source.is_some_and(|it| it.has_checker);
    let needs_instructor = source.and_then(|it| it.settings.as_ref()).is_some_and(|settings| {
        let has_late_rules = settings.late_rule.is_some() || settings.retake.is_some();
        has_late_rules
            || settings.anonymous_grading
            || !settings.sections.is_empty()
            || !settings.prerequisite.is_empty()
    });
    if has_tests || needs_instructor { instructors(selection, model) } else { staff_of_all_sections(selection, model) }
}

/// For actions that would tell a TA whose anonymous work is whose.
pub fn instructors_while_anonymous(selection: &Selection, model: &Model) -> Option<String> {
    let is_hidden = model.assignment(selection)?.names_hidden && !is_instructor(&selection.course, model);
    is_hidden.then(|| "This is graded anonymously, so only an instructor can do this.".into())
}

/// Spent late days would tell a TA whose anonymous work was late.
pub fn balance_readers(selection: &Selection, model: &Model) -> Option<String> {
    let has_anonymous_work = model.cache.assignments.get(&selection.course)?.iter().any(|it| it.names_hidden);
    let is_hidden = has_anonymous_work && !is_instructor(&selection.course, model);
    is_hidden.then(|| "Only instructors see late days during anonymous grading.".into())
}

/// An instructor may delete a course only before students have seen it.
pub fn course_deleters(selection: &Selection, model: &Model) -> Option<String> {
    if holds_in(&selection.course, model, |course| course.state() == v1::CourseState::Unpublished) {
        return instructors(selection, model);
    }
    Some("Students have seen this course, so only an administrator can delete it.".into())
}

/// The author of something, and the instructors.
pub fn author_or_instructors(author: Option<&v1::PersonRef>, course: &str, model: &Model) -> Option<String> {
    let author = author?;
    let is_allowed = is_user(author, model) || is_instructor(course, model);
    (!is_allowed).then(|| format!("Only {} or an instructor can do this.", author.name))
}

/// The person whom a regrade request is assigned to, and the instructors.
pub fn regraders(request: &v1::Thread, model: &Model) -> Option<String> {
    let is_allowed = request.regrade.as_ref()?.mine || is_instructor(&request.course_slug, model);
    (!is_allowed).then(|| "This request is assigned to somebody else.".into())
}

/// Returns true if the user is an instructor of `course`, or an administrator.
pub fn is_instructor(course: &str, model: &Model) -> bool {
    holds_in(course, model, |course| course.my_type == EnrollmentType::Instructor as u32)
}

fn holds_in(course: &str, model: &Model, rule: fn(&v1::HomeCourse) -> bool) -> bool {
    let own = model.cache.home.iter().flat_map(|home| &home.courses);
    let mut selected = own.filter(|it| is_selected(&it.slug, course)).peekable();
    model.rights().admin || selected.peek().is_none() || selected.any(rule)
}

fn is_selected(slug: &str, selected: &str) -> bool {
    selected.is_empty() || slug == selected
}

fn is_user(person: &v1::PersonRef, model: &Model) -> bool {
    model.me.as_ref().is_some_and(|me| me.username == person.username)
}

fn is_for_own_sections(assignment: &v1::Assignment, model: &Model) -> bool {
    let sections = assignment.settings.as_ref().map_or(&[][..], |settings| &settings.sections);
    let mut people = model.cache.people.get(&assignment.course_slug).into_iter().flatten();
    let own = people.find(|it| it.person.as_ref().is_some_and(|person| is_user(person, model)));

    !sections.is_empty() && own.is_none_or(|own| sections.iter().all(|name| own.only_sections.contains(name)))
}
