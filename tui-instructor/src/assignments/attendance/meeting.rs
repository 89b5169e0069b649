//! Today's meeting of a course: the assignment that taking attendance creates.

use std::str::FromStr;

use jiff::tz::TimeZone;
use lectern_cli::courses::course;
use lectern_proto::{POINT, v1};
use lectern_session::args::{AssignmentRef, CourseArg};
use lectern_session::{Result, Session, output, pages};
use lectern_text::{self as text, dates};
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::effects::Change;
use crate::app::program::Cx;
use crate::assignments::assignment::form::group_field;
use crate::assignments::attendance::screen::AttendanceScreen;
use crate::courses::course::form::zone_of;
use crate::legacy::form::FormScreen;
use crate::results::groups;
use crate::ui::fields::toggle;

const PREFIX: &str = "meeting-";

/// Returns the request that creates today's meeting, with the points and the group of the latest one. A meeting has no
/// due date, so that students don't see it as work to do.
fn today(course: &str, all: &[v1::Assignment], zone: &TimeZone, now_ms: i64) -> v1::CreateAssignmentRequest {
    let day = dates::to_local(now_ms, zone).date();
    let latest = all
        .iter()
        .filter(|it| it.slug.starts_with(PREFIX))
        .max_by_key(|it| it.created_at_ms)
        .and_then(|it| it.settings.as_ref());
    let settings = v1::AssignmentSettings {
        title: day.strftime("Meeting, %a %-d %b").to_string(),
        points_possible: latest.map_or(POINT, |it| it.points_possible),
        group: latest.map(|it| it.group.clone()).unwrap_or_default(),
        submission_types: vec![v1::SubmissionType::None.into()],
        published: true,
        ..Default::default()
    };
    v1::CreateAssignmentRequest {
        course: course.into(),
        slug: format!("{PREFIX}{day}"),
        settings: Some(settings),
        ..Default::default()
    }
}

/// Opens the attendance list of today's meeting. If `all` has no such meeting, a form creates it first.
pub fn open(course: &str, all: &[v1::Assignment], cx: &mut Cx<'_>) {
    let request = today(course, all, &zone_of(course, cx.model), cx.now_ms);
    let hw = AssignmentRef::new(course, &request.slug);
    if all.iter().any(|it| it.slug == request.slug) {
        return cx.push(AttendanceScreen::new(hw));
    }
    let defaults = request.settings.clone().unwrap_or_default();
    let counts = defaults.points_possible > 0 && all.iter().any(|it| it.slug.starts_with(PREFIX));
    let form = Form::new([
        Field::text("title", "Title").required().value(&defaults.title),
        toggle("counts", "Counts for the grade", counts).hint("if not, it is only a record, with 0 points"),
        Field::points("points", "Points")
            .required()
            .hint("for being there")
            .value(&text::points(if counts { defaults.points_possible } else { POINT }))
            .shown_if(|form| form.toggle("counts")),
        group_field(&defaults.group, cx.model, course).shown_if(|form| form.toggle("counts")),
    ]);
    let screen = FormScreen::new("Today's meeting", "the new meeting", form, move |form| {
        let counts = form.toggle("counts");
        let settings = v1::AssignmentSettings {
            title: form.text("title"),
            points_possible: form.points("points").filter(|_| counts).unwrap_or(0),
            group: if counts { form.text("group") } else { String::new() },
            ..defaults.clone()
        };
        Ok(Change::CreateAssignment(v1::CreateAssignmentRequest { settings: Some(settings), ..request.clone() }).into())
    });
    let note = "Save to take attendance. The meeting is for all sections, and gets a column in the gradebook. Each student sees their own mark at once.";
    cx.push(screen.note(note).on_success(move |_, cx| cx.push(AttendanceScreen::new(hw.clone()))));
}

/// An assignment, or a course for its meeting of today.
#[derive(Clone, Debug)]
pub enum MeetingArg {
    Assignment(AssignmentRef),
    Today(CourseArg),
}

impl FromStr for MeetingArg {
    type Err = String;

    fn from_str(text: &str) -> std::result::Result<Self, String> {
        if text.contains('/') { text.parse().map(Self::Assignment) } else { text.parse().map(Self::Today) }
    }
}

impl MeetingArg {
    /// Returns the assignment's name, whether or not it exists.
    pub async fn name(&self, session: &Session) -> Result<AssignmentRef> {
        Ok(self.find(session).await?.0)
    }

    /// Returns the assignment's name, after creating today's meeting if needed.
    pub async fn create(&self, session: &Session) -> Result<AssignmentRef> {
        let (hw, missing) = self.find(session).await?;
        let Some(settings) = missing else { return Ok(hw) };
        match crate::assignments::assignment::command::create_with_settings(
            &hw,
            settings.clone(),
            String::new(),
            session,
        )
        .await
        {
            // A colleague in another room was faster.
            Err(error) if error.reason() == "DUPLICATE_NAME" => {}
            Err(error) => return Err(error),
            Ok(_) => {
                output::note(&format!("Created {hw}, for {}.", text::with_points(settings.points_possible)));
                groups::command::warn_if_uncounted(&hw, &settings.group, session).await;
            }
        }
        Ok(hw)
    }

    /// Returns the assignment's name, and its settings if it is a meeting that doesn't exist yet.
    async fn find(&self, session: &Session) -> Result<(AssignmentRef, Option<v1::AssignmentSettings>)> {
        let course = match self {
            Self::Assignment(hw) => return Ok((hw.clone(), None)),
            Self::Today(course) => course::get(course, session).await?,
        };
        let list =
            |page_token| v1::ListAssignmentsRequest { course: course.slug.clone(), page_token, ..Default::default() };
        let all = pages::all(session, list).await?;
        let request = today(&course.slug, &all, &crate::ui::dates::zone(&course.time_zone)?, text::now_ms());
        let is_missing = all.iter().all(|it| it.slug != request.slug);
        Ok((AssignmentRef::new(&course.slug, &request.slug), request.settings.filter(|_| is_missing)))
    }
}
