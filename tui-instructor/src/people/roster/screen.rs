//! A course's roster, and the forms for enrolling people, changing enrolments and issuing one-time codes.

use lectern_cli::courses::section::{InSection, Section};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{CODES, JOIN_CODES, PEOPLE_SCOPE, ROLE, TEAM_SETS};
use crate::admin::codes::screen::CodesScreen;
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::legacy::form::FormScreen;
use crate::legacy::import;
use crate::legacy::listing::{Listing, Rows, screen_of};
use crate::people::join_codes;
use crate::people::roster::command::section_of;
use crate::people::student::screen::StudentScreen;
use crate::people::teams::screen::TeamSets;
use crate::ui::fields::{Choice, choice, chosen, reason, split_commas};
use crate::ui::keys::IMPORT;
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

/// The list of people enrolled in a course.
pub struct People {
    /// The course's slug.
    pub course: String,
}

impl Listing for People {
    type Row = v1::Enrollment;
    type Value = Vec<v1::Enrollment>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Enrollment, v1::EventKind::Account];
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = InSection::is_in;
    const ROW_ACTIONS: &'static [Action] = &[OPEN, ROLE];
    const NO_SELECTION_MESSAGE: &'static str = "No person is selected.";

    fn scope(&self) -> &'static Scope {
        &PEOPLE_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Enrollment| labels::username(it.person.as_ref());
        let empty = "No people yet. Press a to add someone, or i to import a roster.";
        let table = Table::new(columns(), key, empty);
        List::new(
            table.extra_filter_text(|it| format!("{}\n{}", labels::username(it.person.as_ref()), it.sis_user_id)),
            "the people",
        )
    }

    fn title(&self) -> String {
        "people".into()
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        match rows.value().map_or(0, Vec::len) {
            0 => "People".into(),
            count => format!("People: {count}"),
        }
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::People(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::People(people) = message { Some(people) } else { None }
    }

    fn form(&self, who: Option<&v1::Enrollment>, _rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        Some(who.map_or_else(|| add_form(&self.course), |who| change_form(&self.course, who)))
    }

    fn open(&self, who: &v1::Enrollment, cx: &mut Cx<'_>) -> bool {
        let Some(student) = who.person.as_ref().filter(|_| has_page(who)) else { return false };
        cx.push(StudentScreen::new(&self.course, student));
        true
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let all_signed_in = || rows.value().is_some_and(|people| people.iter().all(|it| it.activated));
        (*action == CODES && all_signed_in()).then(|| "Everyone has signed in already.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (ROLE, Some(who)) => cx.push(change_form(&self.course, who)),
            (CODES, who) => cx.push(codes_form(&self.course, who)),
            (IMPORT, _) => cx.push(import::roster(&self.course)),
            (TEAM_SETS, _) => cx.push(screen_of(TeamSets { course: self.course.clone() })),
            (JOIN_CODES, _) => cx.push(join_codes::screen::list(&self.course)),
            _ => return false,
        }
        true
    }

    fn cached(&self, model: &Model) -> Option<Self::Value> {
        model.cache.people.get(&self.course).cloned()
    }

    fn store_in_cache(&self, people: &Self::Value, model: &mut Model) {
        model.cache.people.insert(self.course.clone(), people.clone());
    }
}

/// Returns true if the person is a student with a row in the gradebook.
pub fn has_page(who: &v1::Enrollment) -> bool {
    who.r#type() == v1::EnrollmentType::Student
        && !matches!(who.state(), v1::EnrollmentState::Inactive | v1::EnrollmentState::Deleted)
}

/// Builds the form that asks who should get one-time codes. The default choice doesn't replace codes that are still
/// valid.
fn codes_form(course: &str, selected: Option<&v1::Enrollment>) -> FormScreen {
    let person = selected.filter(|it| !it.activated).and_then(|it| it.person.as_ref());
    let options = [
        Some(("missing", "everyone without a working code".to_owned())),
        person.map(|_| ("selected", format!("only {}", labels::name(person)))),
        Some(("all", "everyone who never signed in".to_owned())),
    ];
    let form = Form::new([Field::choice("whom", "For", options.into_iter().flatten())]);
    let (username, course, name) = (labels::username(person), course.to_owned(), course.to_owned());
    FormScreen::new(format!("One-time codes for {course}"), "this", form, move |form| {
        let recipients = form.choice("whom");
        let users = if recipients == "selected" { vec![username.clone()] } else { Vec::new() };
        let request = v1::IssueCodesRequest { users, course: course.clone(), renew: recipients == "all" };
        Ok(Change::IssueCodes(request).into())
    })
    .note("A new code replaces the earlier one.")
    .on_success(move |made, cx| {
        if let Made::IssueCodes(answer) = made {
            cx.push(CodesScreen::new(&name, answer.clone()));
        }
    })
}

fn add_form(course: &str) -> FormScreen {
    let form = Form::new([
        Field::text("user", "Username")
            .required()
            .hint("an existing account; press i in the list to import new people"),
        choice("role", "Role", &ROLES, v1::EnrollmentType::Student),
        Field::text("section", "Section").hint("empty: the default section"),
        section_limit_field(""),
        Field::toggle("invite", "Invite").hint("they are enrolled once they accept"),
    ]);
    let course = course.to_owned();
    FormScreen::new("Add a person", "this", form, move |form| {
        let request = v1::EnrollRequest {
            course: course.clone(),
            user: form.text("user"),
            r#type: chosen(form, "role", &ROLES).into(),
            section: form.text("section"),
            more_sections: Vec::new(),
            only_sections: Some(section_limit(form)).filter(|limit| !limit.sections.is_empty()),
            invite: form.toggle("invite"),
        };
        Ok(Change::Enroll(request).into())
    })
    .on_success(|made, cx| {
        if let Made::Enroll(v1::EnrollResponse { enrollment: Some(enrollment) }) = made {
            let name = labels::name(enrollment.person.as_ref());
            let verb = if enrollment.state() == v1::EnrollmentState::Invited { "is invited" } else { "is enrolled" };
            cx.toast(Tone::Good, format!("{name} {verb} as {}.", labels::role(enrollment.r#type())));
        }
    })
}

/// Builds the field for the sections that a teaching assistant is limited to.
fn section_limit_field(value: &str) -> Field {
    Field::list("only", "Limit to sections").value(value).hint("for a TA, separated by commas; empty: all students")
}

fn section_limit(form: &Form) -> v1::SectionLimit {
    v1::SectionLimit { sections: split_commas(&form.text("only")) }
}

fn change_form(course: &str, enrollment: &v1::Enrollment) -> FormScreen {
    let form = Form::new([
        choice("role", "Role", &ROLES, enrollment.r#type()),
        choice("state", "State", &STATES, enrollment.state()),
        Field::text("section", "Section").value(&enrollment.section),
        section_limit_field(&enrollment.only_sections.join(", ")),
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
            course: course.clone(),
            user: labels::username(before.person.as_ref()),
            r#type: (kind != before.r#type()).then(|| kind.into()),
            state: Some(chosen(form, "state", &STATES)).filter(|now| *now != initial_state).map(Into::into),
            reason: form.text("reason"),
            section,
            more_sections,
            only_sections: Some(section_limit(form)).filter(|limit| limit.sections != before.only_sections),
            extra_time_percent: None,
            lower: false,
        };
        Ok(Change::UpdateEnrollment(request).into())
    })
    .note("The change applies immediately.")
    .on_success(|made, cx| {
        if let Made::UpdateEnrollment(v1::UpdateEnrollmentResponse { enrollment: Some(enrollment) }) = made {
            let name = labels::name(enrollment.person.as_ref());
            cx.toast(
                Tone::Good,
                format!("{name}: {}, {}.", labels::role(enrollment.r#type()), state_label(enrollment)),
            );
        }
    })
}

/// Returns the display label for an enrolment's state.
fn state_label(row: &v1::Enrollment) -> &'static str {
    match row.state() {
        v1::EnrollmentState::Invited => "invited",
        v1::EnrollmentState::Active => "enrolled",
        v1::EnrollmentState::Completed => "completed",
        v1::EnrollmentState::Inactive => "inactive",
        v1::EnrollmentState::Deleted => "removed",
        v1::EnrollmentState::Unspecified => "",
    }
}

fn columns() -> Vec<Column<v1::Enrollment>> {
    type Row = v1::Enrollment;
    let signed_in = |row: &Row, ctx: &RenderContext| {
        if row.activated { Line::default() } else { Line::styled("never signed in", ctx.theme.warn) }
    };
    vec![
        Column::new("name", Width::Fill(2), |row: &Row, _| Line::raw(labels::name(row.person.as_ref())))
            .min_width(20)
            .sorted_by(|a, b| labels::name(a.person.as_ref()).cmp(&labels::name(b.person.as_ref()))),
        Column::new("username", Width::Fixed(14), |row: &Row, _| Line::raw(labels::username(row.person.as_ref())))
            .drop_order(1)
            .sorted_by(|a, b| labels::username(a.person.as_ref()).cmp(&labels::username(b.person.as_ref()))),
        Column::new("role", Width::Fixed(10), |row: &Row, _| Line::raw(labels::role(row.r#type())))
            .sorted_by(|a, b| a.r#type.cmp(&b.r#type)),
        Column::new("state", Width::Fixed(10), |row: &Row, _| Line::raw(state_label(row))).drop_order(4),
        Column::new("section", Width::Fixed(10), |row: &Row, _| Line::raw(section_of(row))).drop_order(5),
        Column::new("", Width::Fixed(15), signed_in).drop_order(2).sorted_by(|a, b| a.activated.cmp(&b.activated)),
        Column::new("e-mail", Width::Fill(2), |row: &Row, ctx| Line::styled(row.email.clone(), ctx.theme.dim))
            .min_width(22)
            .drop_order(6),
    ]
}
