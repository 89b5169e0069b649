//! The forms that create and edit assignment groups.

use jiff::tz::TimeZone;
use lectern_proto::v1;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::Job;
use crate::results::policy::Policy;
use crate::ui::course_fields::check_slug;
use crate::ui::fields::reason;
use crate::ui::form::FormScreen;
use crate::ui::settings::fields;

fn settings_fields(settings: &v1::AssignmentGroupSettings) -> Vec<Field> {
    fields::build(settings, &TimeZone::UTC, &["name", "weight", "bonus"], |_, field| field)
}

/// Builds the form for a new assignment group.
pub fn create(course: &str) -> FormScreen {
    let defaults = v1::AssignmentGroupSettings::default();
    let slug =
        Field::text("slug", "Short name").required().hint("such as homework; it never changes").check(check_slug);
    let form = Form::new([slug].into_iter().chain(settings_fields(&defaults)));
    let course = course.to_owned();
    FormScreen::new("New group", "the new group", form, move |form| {
        let request = super::create(&course, form.text("slug"), fields::read(form, &defaults)?);
        Ok(Job::save(request).saying(format!("Group {} added.", form.text("slug"))))
    })
    .note("Select the group in an assignment's settings. Once any group has a weight, only weighted groups count.")
}

/// Builds the form that edits an assignment group. It shows those of the course's `assignments` that are never
/// dropped by their short names.
pub fn edit(course: &str, group: &v1::AssignmentGroup, assignments: &[v1::Assignment]) -> FormScreen {
    let mut before = group.settings.clone().unwrap_or_default();
    for id in &mut before.never_drop {
        if let Some(assignment) = assignments.iter().find(|it| it.assignment_id == *id) {
            id.clone_from(&assignment.slug);
        }
    }
    let form = Form::new(settings_fields(&before).into_iter().chain([reason()]));
    let rebuild = {
        let course = course.to_owned();
        let id = group.group_id.clone();
        let assignments = assignments.to_vec();
        move |groups: &[v1::AssignmentGroup]| {
            Some(edit(&course, groups.iter().find(|it| it.group_id == id)?, &assignments))
        }
    };
    let slug = course.to_owned();
    let group = group.clone();
    FormScreen::new(format!("Group {}", group.slug), "the changed group", form, move |form| {
        let request = super::update(&slug, &group, fields::read(form, &before)?, form.text("reason"));
        Ok(Job::save(request).saying(format!("Group {} saved.", group.slug)))
    })
    .on_conflict(Policy::of(course), move |latest, _, _| rebuild(&latest.groups))
    .note("All grades are recalculated immediately.")
}
