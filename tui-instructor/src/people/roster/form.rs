//! The forms that enrol and import people, change an enrolment and create one-time codes.

use lectern_proto::v1;
use lectern_tables::sis::SectionColumn;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};

use super::import::PreviewImport;
use super::new_person::{AddNewPerson, unused_id_warning};
use super::registrar::RosterImportOptions;
use super::{state_label, update};
use crate::admin::codes;
use crate::app::{Cx, FormScreen, Job};
use crate::ui::fields::{Choice, choice, chosen, reason};
use crate::ui::import::{PREVIEW_NOTE, one_path, preview};
use crate::ui::labels;

const ROLES: [Choice<v1::EnrollmentType>; 3] = [
    ("student", "student", v1::EnrollmentType::Student),
    ("ta", "teaching assistant", v1::EnrollmentType::Ta),
    ("instructor", "instructor", v1::EnrollmentType::Instructor),
];

const STATES: [Choice<v1::EnrollmentState>; 4] = [
    ("active", "enrolled", v1::EnrollmentState::Active),
    ("completed", "completed: can only read", v1::EnrollmentState::Completed),
    ("inactive", "inactive: has no access", v1::EnrollmentState::Inactive),
    ("deleted", "removed; the work is kept", v1::EnrollmentState::Deleted),
];

/// Builds the form that asks who should get one-time codes. The default choice doesn't replace codes that are still
/// valid.
pub fn codes(course: &str, selected: Option<&v1::Enrollment>) -> FormScreen {
    let person = selected.filter(|it| !it.activated).and_then(|it| it.person.as_ref());
    let options = [
        Some(("missing", "everyone without a working code".to_owned())),
        person.map(|_| ("selected", format!("only {}", labels::name(person)))),
        Some(("all", "everyone who never signed in".to_owned())),
    ];
    let form = Form::new([Field::choice("whom", "For", options.into_iter().flatten())]);
    let username = labels::username(person);
    let course = course.to_owned();
    FormScreen::new(format!("One-time codes for {course}"), "this", form, move |form| {
        let recipients = form.choice("whom");
        let users = if recipients == "selected" { vec![username.clone()] } else { Vec::new() };
        Ok(codes::screen::issue(codes::for_course(&course, users, recipients == "all")))
    })
    .note("A new code replaces the earlier one.")
}

/// Builds the form that adds a new person by name and email, or an existing account by its username.
pub fn add(course: &str) -> FormScreen {
    let main = vec![
        Field::text("name", "Full name"),
        Field::text("email", "Email"),
        Field::picker("user", "Username", Kind::KnownPeople.of(course)).or_new().hint("empty: the email address"),
        choice("role", "Role", &ROLES, v1::EnrollmentType::Student),
        section_field(course).hint("pick one, or name a new one; empty: the default section"),
        Field::text("id", "Student id").hint("for the registrar's export").shown_if(is_student),
        section_limit_field(course, &[]).shown_if(is_ta),
    ];
    let more = vec![Field::toggle("invite", "Invite").hint("they are enrolled once they accept")];

    let course = course.to_owned();
    FormScreen::new("Add a person", "the new person", Form::folded(main, more), move |form| add_job(&course, form))
        .note("For somebody who already has an account, pick or type only the username.")
}

fn is_student(form: &Form) -> bool {
    chosen(form, "role", &ROLES) == v1::EnrollmentType::Student
}

fn is_ta(form: &Form) -> bool {
    chosen(form, "role", &ROLES) == v1::EnrollmentType::Ta
}

fn add_job(course: &str, form: &Form) -> Result<Job, FieldError> {
    let name = form.text("name");
    let email = form.text("email");
    let username = form.text("user");
    let student_id = if is_student(form) { form.text("id") } else { String::new() };
    let enroll = v1::EnrollRequest {
        course: course.to_owned(),
        user: if username.is_empty() { email.clone() } else { username },
        r#type: chosen(form, "role", &ROLES).into(),
        section: form.text("section"),
        more_sections: Vec::new(),
        only_sections: Some(section_limit(form)).filter(|limit| is_ta(form) && !limit.sections.is_empty()),
        invite: form.toggle("invite"),
    };

    if name.is_empty() && email.is_empty() && !enroll.user.is_empty() {
        if !student_id.is_empty() {
            return Err(FieldError {
                field: "id",
                message: "An existing account keeps its id. Leave this empty.".into(),
            });
        }
        return Ok(Job::change(enroll, |enrolled, cx| report_added(&enrolled.enrollment.unwrap_or_default(), cx)));
    }
    if name.is_empty() {
        return Err(FieldError { field: "name", message: "A new person needs a name.".into() });
    }
    if !email.contains('@') {
        return Err(FieldError { field: "email", message: "Type an address, such as ada@example.org.".into() });
    }

    let code = codes::for_course(course, vec![enroll.user.clone()], false);
    Ok(Job::change(AddNewPerson { name, email, student_id: student_id.clone(), enroll }, move |enrollment, cx| {
        match unused_id_warning(&student_id, &enrollment) {
            Some(warning) => cx.toast(Tone::Bad, warning),
            None => report_added(&enrollment, cx),
        }
        if !enrollment.activated {
            cx.start_for_model(codes::screen::issue(code).failing("Added, but without a one-time code"));
        }
    }))
}

fn report_added(enrollment: &v1::Enrollment, cx: &mut Cx<'_>) {
    let name = labels::name(enrollment.person.as_ref());
    let verb = if enrollment.state() == v1::EnrollmentState::Invited { "is invited" } else { "is enrolled" };
    cx.toast(Tone::Good, format!("{name} {verb} as {}.", labels::role(enrollment.r#type())));
}

fn section_field(course: &str) -> Field {
    Field::picker("section", "Section", Kind::Sections.of(course)).or_new()
}

/// Builds the field for the sections that a teaching assistant is limited to.
fn section_limit_field(course: &str, sections: &[String]) -> Field {
    Field::picker("only", "Limit to sections", Kind::Sections.of(course))
        .several(sections)
        .hint("for a TA; empty: all students")
}

fn section_limit(form: &Form) -> v1::SectionLimit {
    v1::SectionLimit { sections: form.picked("only") }
}

pub fn edit(course: &str, enrollment: &v1::Enrollment) -> FormScreen {
    let form = Form::new([
        choice("role", "Role", &ROLES, enrollment.r#type()),
        choice("state", "State", &STATES, enrollment.state()),
        section_field(course).value(&enrollment.section),
        section_limit_field(course, &enrollment.only_sections),
        reason().required(),
    ]);
    // The form has no "invited" option, so send a state only if the user changes the initial choice.
    let initial_state = chosen(&form, "state", &STATES);
    let (course, before) = (course.to_owned(), enrollment.clone());
    let name = labels::name(enrollment.person.as_ref());
    FormScreen::new(format!("Role of {name} in {course}"), "this change", form, move |form| {
        let kind = chosen(form, "role", &ROLES);
        let section = Some(form.text("section")).filter(|section| !section.is_empty() && *section != before.section);
        // Changing the main section keeps the person in their other sections.
        let mut more_sections = if section.is_some() { before.more_sections.clone() } else { Vec::new() };
        more_sections.retain(|other| Some(other) != section.as_ref());
        let request = v1::UpdateEnrollmentRequest {
            r#type: (kind != before.r#type()).then(|| kind.into()),
            state: Some(chosen(form, "state", &STATES)).filter(|now| *now != initial_state).map(Into::into),
            section,
            more_sections,
            only_sections: Some(section_limit(form)).filter(|limit| limit.sections != before.only_sections),
            ..update(&course, &labels::username(before.person.as_ref()), form.text("reason"))
        };
        Ok(Job::change(request, |updated, cx| {
            let enrollment = updated.enrollment.unwrap_or_default();
            let name = labels::name(enrollment.person.as_ref());
            cx.toast(
                Tone::Good,
                format!("{name}: {}, {}.", labels::role(enrollment.r#type()), state_label(&enrollment)),
            );
        }))
    })
    .note("The change applies immediately.")
}

/// Builds the form that removes a person from the course.
pub fn remove(course: &str, enrollment: &v1::Enrollment) -> FormScreen {
    let name = labels::name(enrollment.person.as_ref());
    let username = labels::username(enrollment.person.as_ref());
    let title = format!("Remove {name} from {course}");
    let note = format!("Their work and grades are kept. To bring them back, add {username} again.");

    let course = course.to_owned();
    FormScreen::new(title, "this change", Form::new([reason().required()]), move |form| {
        let state = Some(v1::EnrollmentState::Deleted.into());
        let request = v1::UpdateEnrollmentRequest { state, ..update(&course, &username, form.text("reason")) };
        Ok(Job::save(request).saying(format!("Removed {name} from {course}.")))
    })
    .verb("remove")
    .note(note)
}

/// Builds the form for importing a roster. If `course` is empty, the import covers every course named in the files.
pub fn import(course: &str) -> FormScreen {
    let mut fields = vec![
        Field::paths("enrollments", "Enrolments")
            .required()
            .hint("Canvas's enrollments.csv, a zip of its SIS files, or a class list"),
        Field::paths("users", "Accounts").hint("CSV of new people: user_id, login_id, full_name, email"),
    ];
    if course.is_empty() {
        fields.push(Field::text("term", "Term").hint("the term of the courses that the files name by code"));
    }
    fields.push(Field::toggle("remove", "Remove missing").hint("removes students who are not in the files"));
    fields.push(Field::text("sections", "Section column").hint("only if it has another header, such as Groups"));
    fields.push(Field::text("prefix", "Group prefix").hint("picks one of a person's groups, such as Lab"));
    let title = format!("Import people into {}", if course.is_empty() { "many courses" } else { course });
    let course = course.to_owned();
    FormScreen::new(title, "this", Form::new(fields), move |form| {
        let term = if course.is_empty() { form.text("term") } else { String::new() };
        let enrollments = one_path(form, "enrollments")?;
        let users = if form.text("users").is_empty() { None } else { Some(one_path(form, "users")?) };
        let sections = SectionColumn { title: form.text("sections"), group_prefix: form.text("prefix") };
        if sections.title.is_empty() && !sections.group_prefix.is_empty() {
            return Err(FieldError { field: "sections", message: "Name the column that lists the groups.".into() });
        }
        Ok(preview(PreviewImport(RosterImportOptions {
            course: course.clone(),
            term,
            enrollments,
            extra_files: users.into_iter().collect(),
            all_or_nothing: false,
            remove_missing: form.toggle("remove"),
            sections,
        })))
    })
    .file_fields(&["enrollments", "users"])
    .note(PREVIEW_NOTE)
}
