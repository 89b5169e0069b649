//! The list and form for an assignment's extensions. An extension gives a student or section different dates, more
//! attempts or more quiz time, or excuses them from the assignment.

use std::rc::Rc;

use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};
use lectern_cli::courses::section::{InSection, Section};
use lectern_grading::late_text::parse_length;
use lectern_items::{format_span, parse_span};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::OVERRIDES_SCOPE;
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Cx;
use crate::courses::course::form::zone_of;
use crate::legacy::form::{FieldError, FormScreen};
use crate::legacy::listing::{Listing, Rows};
use crate::ui::fields::{check_number, earlier_date, number, reason, toggle};
use crate::ui::keys::DELETE;
use crate::ui::{labels, names};

/// The form lists at most this many students who match a typed name.
const MAX_LISTED_NAMES: usize = 3;

/// The list of an assignment's extensions, which the API calls overrides.
pub struct Overrides {
    /// The assignment that the extensions belong to.
    pub hw: AssignmentRef,
}

impl Listing for Overrides {
    type Row = v1::Override;
    type Value = Vec<v1::Override>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Grading];
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = InSection::is_in;
    const NO_SELECTION_MESSAGE: &'static str = "No extension is selected.";
    const DELETED_MESSAGE: &'static str = "Extension deleted.";

    fn scope(&self) -> &'static Scope {
        &OVERRIDES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Override| it.student.as_ref().map_or(&it.section, |student| &student.user_id).clone();
        let table = Table::new(columns(), key, "No extensions yet. Press a to give one.");
        List::new(table, "the extensions")
    }

    fn title(&self) -> String {
        "extensions".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Extensions in {}", self.hw.assignment)
    }

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Overrides(self.hw.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Overrides(overrides) = message { Some(overrides) } else { None }
    }

    fn form(&self, row: Option<&v1::Override>, _rows: &Rows<Self>, model: &Model) -> Option<FormScreen> {
        Some(form(&self.hw, &row.cloned().unwrap_or_default(), model))
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let it = rows.selected().filter(|_| *action == DELETE)?;
        let question = Confirm {
            question: format!("Delete the extension for {} in {}?", target_label(it), self.hw.assignment),
            consequence: "The assignment's own dates, attempts and time apply again.".into(),
            yes: "delete".into(),
        };
        Some((question, Change::SetOverride(clear_request(&self.hw, it))))
    }
}

/// Opens the extension form for one student, after loading any extension that the student already has.
#[derive(Default)]
pub struct ExtensionLoader(Option<(RequestId, AssignmentRef, v1::PersonRef)>);

impl ExtensionLoader {
    /// Requests the assignment's extensions. Pass the response to `finish`.
    pub fn load(&mut self, hw: AssignmentRef, student: v1::PersonRef, cx: &mut Cx<'_>) {
        let request = cx.request(Effect::Read(Read::Overrides(hw.clone())));
        self.0 = Some((request, hw, student));
    }

    /// Opens the student's extension form once the extensions have loaded. Ignores responses to other requests.
    pub fn finish(&mut self, request: RequestId, result: Result<Vec<v1::Override>, Failure>, cx: &mut Cx<'_>) {
        let Some((_, hw, student)) = self.0.take_if(|(asked, ..)| *asked == request) else { return };
        match result {
            Ok(all) => {
                let is_theirs =
                    |it: &v1::Override| it.student.as_ref().is_some_and(|person| person.user_id == student.user_id);
                let existing = all.into_iter().find(is_theirs);
                // Use the student's name from the calling screen, which has already disambiguated duplicate names.
                let current = v1::Override { student: Some(student), ..existing.unwrap_or_default() };
                cx.push(form(&hw, &current, cx.model));
            }
            Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
        }
    }
}

/// Builds the form for editing an extension. For a new extension, the form also asks for the student or section.
pub fn form(hw: &AssignmentRef, extension: &v1::Override, model: &Model) -> FormScreen {
    let zone = zone_of(&hw.course, model);
    let members = model.cache.people.get(&hw.course).into_iter().flatten();
    // Inactive students are included, or their username could match the start of somebody else's name.
    let is_student = |it: &&v1::Enrollment| it.r#type() == v1::EnrollmentType::Student;
    let students: Rc<[v1::PersonRef]> = members.filter(is_student).filter_map(|it| it.person.clone()).collect();
    let mut fields = Vec::new();
    if is_new(extension) {
        fields.extend([
            Field::choice("kind", "For", [("student", "a student"), ("section", "a section")]),
            student_field(&students).shown_if(|form| form.choice("kind") == "student"),
            Field::text("section", "Section").required().shown_if(|form| form.choice("kind") == "section"),
        ]);
    }
    fields.extend(settings_fields(&extension.settings.unwrap_or_default(), &assignment_settings(hw, model), &zone));
    let name = if is_new(extension) { String::new() } else { format!(" for {}", target_label(extension)) };
    let title = format!("Extension{name} in {}", hw.assignment);
    let defaults = assignment_settings(hw, model);
    let own = extension.settings.unwrap_or_default();
    let due = own.due.map_or(defaults.due_at_ms, |date| date.at_ms);
    let closes = own.lock.map_or(defaults.lock_at_ms, |date| date.at_ms);
    let (rebuild_hw, before) = (hw.clone(), extension.clone());
    let (hw, extension) = (hw.clone(), extension.clone());
    let rebuild_students = Rc::clone(&students);
    FormScreen::new(title, "this", Form::new(fields), move |form| {
        let (user, section) = target(&extension, form, &students);
        let (settings, reason) = (Some(settings(form)?), form.text("reason"));
        if let Ok(seconds) = parse_length(&form.text("by")) {
            if settings != Some(extension.settings.unwrap_or_default()) {
                return Err(FieldError {
                    field: "by",
                    message: "Save this and the other changes one at a time.".into(),
                });
            }
            let (course, assignments) = (hw.course.clone(), vec![hw.assignment.clone()]);
            let request = v1::PostponeDatesRequest { course, assignments, user, section, seconds, reason };
            return Ok(Change::PostponeDates(request).into());
        }
        Ok(Change::SetOverride(v1::SetOverrideRequest {
            user,
            section,
            settings,
            reason,
            ..clear_request(&hw, &extension)
        })
        .into())
    })
    .on_conflict(Read::Overrides(rebuild_hw.clone()), move |message, typed, model| {
        let Message::Overrides(Ok(all)) = message else { return None };
        let (user, section) = target(&before, typed, &rebuild_students);
        let is_theirs = |other: &&v1::Override| {
            labels::username(other.student.as_ref()).eq_ignore_ascii_case(&user) && other.section == section
        };
        // If someone else ended the extension in the meantime, saving creates it again.
        let ended = || v1::Override { settings: None, revision: 0, ..before.clone() };
        let latest = all.iter().find(is_theirs).cloned().unwrap_or_else(ended);
        let student = before.student.clone().or(latest.student);
        Some(form(&rebuild_hw, &v1::Override { student, ..latest }, model))
    })
    .zone(zone)
    .note("Excused work does not count. Leave everything empty to apply the assignment's own dates.")
    .confirm_if(move |form| earlier_date(form, "due", due).or_else(|| earlier_date(form, "lock", closes)))
    .on_success(|made, cx| match made {
        Made::SetOverride(v1::SetOverrideResponse { r#override: Some(saved) })
            if saved.settings.is_some_and(|settings| settings.excused) =>
        {
            cx.toast(Tone::Good, format!("Excused: this work doesn't count for {}.", target_label(saved)));
        }
        _ => cx.toast(Tone::Good, "Extension saved."),
    })
}

/// Builds the field that names a student, and shows who is meant. A name that nobody in `students` has is left to the
/// server, since the list may be out of date.
fn student_field(students: &Rc<[v1::PersonRef]>) -> Field {
    let (checked, explained) = (Rc::clone(students), Rc::clone(students));
    let listed = |people: &[&v1::PersonRef]| {
        let first: Vec<_> = people.iter().take(MAX_LISTED_NAMES).map(|person| names::with_username(person)).collect();
        first.join(", ") + if people.len() > MAX_LISTED_NAMES { " and others" } else { "" }
    };
    Field::text("name", "Name")
        .required()
        .hint("the start of a name, or a username")
        .check(move |typed| match &names::matching(typed, &checked)[..] {
            [] | [_] => Ok(()),
            several => Err(format!("Which one? {}", listed(several))),
        })
        .explain(move |typed, _| Some(listed(&names::matching(typed, &explained))).filter(|names| !names.is_empty()))
}

/// Returns whether the extension has no student or section yet.
fn is_new(extension: &v1::Override) -> bool {
    extension.student.is_none() && extension.section.is_empty()
}

/// Returns who the extension is for, as `(username, section)`. One of the two strings is empty. For a new extension,
/// the values are read from the form.
fn target(extension: &v1::Override, form: &Form, students: &[v1::PersonRef]) -> (String, String) {
    match is_new(extension).then(|| form.choice("kind")) {
        Some("section") => (String::new(), form.text("section")),
        Some(_) => match names::matching(&form.text("name"), students)[..] {
            [student] => (student.username.clone(), String::new()),
            _ => (form.text("name"), String::new()),
        },
        None => (labels::username(extension.student.as_ref()), extension.section.clone()),
    }
}

/// Builds the request that ends an extension. To change the extension instead, replace the request's `settings`.
fn clear_request(hw: &AssignmentRef, extension: &v1::Override) -> v1::SetOverrideRequest {
    v1::SetOverrideRequest {
        course: hw.course.clone(),
        assignment: hw.assignment.clone(),
        user: labels::username(extension.student.as_ref()),
        section: extension.section.clone(),
        settings: Some(v1::OverrideSettings::default()),
        base_revision: extension.revision,
        reason: String::new(),
        lower: false,
    }
}

/// Returns the assignment's own settings from the cache, or empty settings if the assignment isn't cached.
fn assignment_settings(hw: &AssignmentRef, model: &Model) -> v1::AssignmentSettings {
    let assignments = model.cache.assignments.get(&hw.course).map(Vec::as_slice).unwrap_or_default();
    let assignment = assignments.iter().find(|candidate| candidate.slug == hw.assignment);
    assignment.and_then(|candidate| candidate.settings.clone()).unwrap_or_default()
}

fn settings_fields(settings: &v1::OverrideSettings, defaults: &v1::AssignmentSettings, zone: &TimeZone) -> [Field; 12] {
    let date = |field: Field, date: Option<v1::OverriddenDate>, default_ms: Option<i64>| {
        let default_label = default_ms.and_then(|ms| Timestamp::from_millisecond(ms).ok()).map_or_else(
            || "the assignment's own".into(),
            |time| time.to_zoned_datetime(zone.clone()).strftime("%Y-%m-%d %H:%M %Z").to_string(),
        );
        field
            .date_value(date.and_then(|date| date.at_ms), zone)
            .current_date(date.map_or(default_ms, |date| date.at_ms))
            .hint(format!("+3d counts from now; empty: {default_label}"))
    };
    let due = settings.due.map_or(defaults.due_at_ms, |date| date.at_ms);
    let never = |date: Option<v1::OverriddenDate>| date.is_some_and(|date| date.at_ms.is_none());
    let time = Some(settings.extra_seconds).filter(|seconds| *seconds > 0).map(format_span).unwrap_or_default();
    [
        Field::text("by", "More time")
            .hint("such as a week or 2d; moves the due and closing dates")
            .check(|typed| parse_length(typed).map(|_| ()))
            .explain(move |typed, ctx| {
                let seconds = parse_length(typed).ok()?;
                let after = lectern_text::dates::shift(
                    due?,
                    Span::new().days(seconds / 86_400).seconds(seconds % 86_400),
                    &ctx.zone,
                )?;
                Some(format!("{} becomes {}", ctx.time(due?), ctx.time_and_zone(after)))
            }),
        date(Field::date("due", "Or due on"), settings.due, defaults.due_at_ms),
        toggle("excused", "Excused", settings.excused),
        toggle("no-due", "No due date at all", never(settings.due)),
        date(Field::date("lock", "Closes"), settings.lock, defaults.lock_at_ms),
        toggle("no-lock", "Never closes", never(settings.lock)),
        date(Field::start_date("unlock", "Opens"), settings.unlock, defaults.unlock_at_ms),
        toggle("no-unlock", "Open immediately", never(settings.unlock)),
        Field::text("attempts", "More attempts").value(&settings.extra_attempts.to_string()).check(check_number),
        Field::text("time", "More quiz time")
            .value(&time)
            .hint("such as 15m; extends a running attempt, too")
            .check(|typed| parse_span(typed).map(|_| ())),
        toggle("admitted", "Waive prerequisite", settings.admitted),
        reason().required(),
    ]
}

fn settings(form: &Form) -> Result<v1::OverrideSettings, FieldError> {
    let date = |name: &str, never: &str| match (form.toggle(never), form.date(name)) {
        (true, _) => Some(v1::OverriddenDate { at_ms: None }),
        (false, None) => None,
        (false, date) => Some(v1::OverriddenDate { at_ms: date }),
    };
    let extra_seconds = match &*form.text("time") {
        "" => 0,
        typed => parse_span(typed).map_err(|message| FieldError { field: "time", message })?,
    };
    Ok(v1::OverrideSettings {
        unlock: date("unlock", "no-unlock"),
        due: date("due", "no-due"),
        lock: date("lock", "no-lock"),
        extra_attempts: number(form, "attempts"),
        excused: form.toggle("excused"),
        admitted: form.toggle("admitted"),
        extra_seconds,
    })
}

/// Returns the name of the student or section that an extension applies to.
fn target_label(extension: &v1::Override) -> String {
    match &extension.student {
        Some(student) => labels::name(Some(student)),
        None => format!("all of {}", text::clean(&extension.section)),
    }
}

/// Describes the settings other than dates: excused, extra attempts and extra quiz time.
fn describe_extras(settings: &v1::OverrideSettings) -> String {
    let excused = settings.excused.then(|| "excused".to_owned());
    let attempts = (settings.extra_attempts > 0).then(|| text::count(settings.extra_attempts, "more attempt"));
    let time = (settings.extra_seconds > 0).then(|| format!("{} more", format_span(settings.extra_seconds)));
    let admitted = settings.admitted.then(|| "admitted".to_owned());
    [excused, admitted, attempts, time].into_iter().flatten().collect::<Vec<_>>().join(", ")
}

fn columns() -> Vec<Column<v1::Override>> {
    type Row = v1::Override;
    let settings = |row: &Row| row.settings.unwrap_or_default();
    let date = move |get_date: fn(&v1::OverrideSettings) -> Option<v1::OverriddenDate>| {
        move |row: &Row, ctx: &RenderContext| match get_date(&settings(row)) {
            None => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
            Some(date) => Line::raw(date.at_ms.map_or_else(|| "never".into(), |at| ctx.time(at))),
        }
    };
    vec![
        // Always show the username. The name alone could be ambiguous, because a student outside this list may have the
        // same name.
        Column::new("for", Width::Fill(1), |row: &Row, _| {
            Line::raw(row.student.as_ref().map_or_else(|| target_label(row), names::with_username))
        })
        .min_width(20),
        Column::new("due", Width::Fixed(17), date(|it| it.due)),
        Column::new("closes", Width::Fixed(17), date(|it| it.lock)).drop_order(2),
        Column::new("opens", Width::Fixed(17), date(|it| it.unlock)).drop_order(3),
        Column::new("also", Width::Fill(1), move |row: &Row, _| Line::raw(describe_extras(&settings(row))))
            .min_width(16)
            .drop_order(1),
    ]
}
