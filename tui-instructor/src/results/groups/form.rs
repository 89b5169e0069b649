//! The forms that create and edit assignment groups.

use std::cell::OnceCell;
use std::rc::Rc;

use jiff::tz::TimeZone;
use lectern_frontend::text::format::parse_percent;
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};

use super::contents::{Contents, CreateFilled, LoadContents};
use crate::app::{FormScreen, Job};
use crate::courses::materials::slug_of;
use crate::results::policy::Policy;
use crate::ui::course_fields::check_slug;
use crate::ui::fields::reason;
use crate::ui::settings::fields;

/// The course's groups and assignments, once they are loaded.
type Loaded = Rc<OnceCell<Contents>>;

const NEW_FIELDS: [&str; 5] = ["name", "weight", "contains", "drop_lowest", "bonus"];

pub fn create(course: &str) -> FormScreen {
    let contents = Loaded::default();
    let mut fields = settings_fields(course, &v1::AssignmentGroup::default(), &contents);
    fields.extend([
        contains_field(course, Rc::clone(&contents)),
        Field::text("slug", "Short name").hint("it never changes; empty: made from the name").check(check_slug),
    ]);

    let load = LoadContents { course: course.to_owned() };
    let slot = Rc::clone(&contents);
    let slug = course.to_owned();
    let course = course.to_owned();
    FormScreen::new("New group", "the new group", Form::with_more(fields, &NEW_FIELDS), move |form| {
        let name = short_name(form)?;
        let done = format!("Group {name} added.");
        let moves = moves(form, &name, contents.get())?;
        let create = super::create(&slug, name, fields::read(form, &v1::AssignmentGroupSettings::default())?);
        Ok(Job::save(CreateFilled { create, moves }).saying(done))
    })
    .loading(load.clone(), slot)
    .on_conflict(load, move |_, _, _| Some(create(&course)))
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

    let contents = Loaded::default();
    let shown = v1::AssignmentGroup { settings: Some(before.clone()), ..group.clone() };
    let form = Form::new(settings_fields(course, &shown, &contents).into_iter().chain([reason()]));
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
    .loading(LoadContents { course: course.to_owned() }, contents)
    .on_conflict(Policy::of(course), move |latest, _, _| rebuild(&latest.groups))
    .note("All grades are recalculated immediately.")
}

fn settings_fields(course: &str, group: &v1::AssignmentGroup, contents: &Loaded) -> Vec<Field> {
    let settings = group.settings.clone().unwrap_or_default();
    fields::build(&settings, &TimeZone::UTC, &["name", "weight", "bonus"], |name, field| match name {
        "weight" => {
            let contents = Rc::clone(contents);
            let id = group.group_id.clone();
            field.explain_with(move |form, _| {
                let weight = Some(typed_weight(form)).filter(|weight| *weight > 0)?;
                Some(contents.get()?.weight_example(&id, weight.into(), form.toggle("bonus")))
            })
        }
        "never_drop" => Field::picker(name, "Never drop", Kind::Assignments.of(course)).several(&settings.never_drop),
        _ => field,
    })
}

fn contains_field(course: &str, contents: Loaded) -> Field {
    Field::picker("contains", "Contains", Kind::Assignments.of(course))
        .several(&[])
        .hint("the assignments leave their current group")
        .explain_with(move |form, _| {
            let settings = v1::AssignmentGroupSettings {
                weight: typed_weight(form),
                bonus: form.toggle("bonus"),
                ..Default::default()
            };
            contents.get()?.uncounted_warning(&settings, &form.picked("contains"))
        })
}

/// Returns the weight in hundredths of a percent, or 0 while it isn't valid.
fn typed_weight(form: &Form) -> u32 {
    parse_percent(&form.text("weight")).ok().and_then(|weight| u32::try_from(weight).ok()).unwrap_or(0)
}

/// Returns the typed short name, or else makes one from the name.
fn short_name(form: &Form) -> Result<String, FieldError> {
    let name = form.text("name");
    match form.text("slug") {
        typed if !typed.is_empty() => Ok(typed),
        _ if name.is_ascii() && name.contains(char::is_alphanumeric) => Ok(slug_of(&name).trim_end_matches('-').into()),
        _ => Err(FieldError { field: "slug", message: "Type a short name, such as homework.".into() }),
    }
}

/// Builds the updates that put the ticked assignments into the group.
fn moves(
    form: &Form,
    group: &str,
    contents: Option<&Contents>,
) -> Result<Vec<v1::UpdateAssignmentRequest>, FieldError> {
    let update = |slug: &String| {
        let refuse = |message| FieldError { field: "contains", message };
        let contents = contents.ok_or_else(|| refuse("The assignments are not loaded yet.".into()))?;
        let assignment = contents.assignments.iter().find(|it| it.slug == *slug);
        let assignment = assignment.ok_or_else(|| refuse(format!("The course has no assignment {slug}.")))?;

        let settings = assignment.settings.clone().unwrap_or_default();
        Ok(v1::UpdateAssignmentRequest {
            course: assignment.course_slug.clone(),
            assignment: slug.clone(),
            settings: Some(v1::AssignmentSettings { group: group.to_owned(), ..settings }),
            revision: assignment.revision,
            ..Default::default()
        })
    };
    form.picked("contains").iter().map(update).collect()
}
