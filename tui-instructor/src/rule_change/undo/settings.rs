//! The commands that restore the settings and late rules of a course, a group or an assignment.

use lectern_frontend::features::courses::course;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Result, Session};
use lectern_grading::{late_rule, late_text};
use lectern_proto::v1;

use super::line::Line;

async fn stored_policy(course: &str, session: &Session) -> Result<v1::GetGradingPolicyResponse> {
    session.call(v1::GetGradingPolicyRequest { course: course.into() }).await
}

pub(super) async fn of_assignment(request: &v1::UpdateAssignmentRequest, session: &Session) -> Result<Vec<Line>> {
    let stored = assignment::get(&AssignmentRef::new(&request.course, &request.assignment), session).await?;
    let target = format!("{}/{}", request.course, stored.slug);
    let mut old = stored.settings.unwrap_or_default();
    let new = request.settings.clone().unwrap_or_default();

    if old.group != new.group {
        let groups = stored_policy(&request.course, session).await?.groups;
        old.group = groups.into_iter().find(|it| it.group_id == old.group).unwrap_or_default().slug;
    }

    let mut edit = Line::new("assignment edit", &target).settings(&new, &old);
    if old.points_possible != new.points_possible {
        edit = edit.map(|line| line.word(if request.scale_scores { "--scale" } else { "--keep-points" }));
    }
    let late = restore_late_rule(&target, new.late_rule.as_ref(), old.late_rule.as_ref());
    Ok(edit.into_iter().chain(late).map(Line::reason).collect())
}

pub(super) async fn of_group(request: &v1::UpdateAssignmentGroupRequest, session: &Session) -> Result<Vec<Line>> {
    let mut groups = stored_policy(&request.course, session).await?.groups.into_iter();
    let Some(group) = groups.find(|it| it.group_id == request.group || it.slug == request.group) else {
        return Ok(Vec::new());
    };

    // A group's other settings change no score.
    let old = group.settings.as_ref().and_then(|it| it.late_rule.as_ref());
    let new = request.settings.as_ref().and_then(|it| it.late_rule.as_ref());
    let late = restore_late_rule(&request.course, new, old);
    Ok(Vec::from_iter(late.map(|line| line.flag("group", &group.slug).reason())))
}

pub(super) async fn of_policy(request: &v1::UpdateGradingPolicyRequest, session: &Session) -> Result<Vec<Line>> {
    let course = &request.course;
    let old = stored_policy(course, session).await?.policy.unwrap_or_default();
    let new = request.policy.clone().unwrap_or_default();

    let mut lines = Vec::new();
    for allowance in old.allowances.iter().filter(|it| !new.allowances.contains(it)) {
        lines.push(Line::new("allowance set", course).word(&allowance.name).word(&allowance.units.to_string()));
    }

    // Only `late set` can restore every late rule.
    let without_rule = v1::GradingPolicy { late: new.late, late_rule: new.late_rule.clone(), ..old.clone() };
    lines.extend(Line::new("policy set", course).settings(&new, &without_rule));
    let [current, wanted] = [&without_rule, &old].map(late_rule::of_course);
    lines.extend(restore_late_rule(course, Some(&current), Some(&wanted)));

    let kept = new.days_off.unwrap_or_default().holidays;
    let mut removed = old.days_off.unwrap_or_default().holidays;
    removed.retain(|day| !kept.contains(day));
    if !removed.is_empty() {
        lines.push(removed.iter().fold(Line::new("late days-off", course), |line, day| line.flag("holiday", day)));
    }
    Ok(lines.into_iter().map(Line::reason).collect())
}

pub(super) async fn of_course(request: &v1::UpdateCourseRequest, session: &Session) -> Result<Vec<Line>> {
    let old = course::get(&CourseArg::new(&request.course), session).await?;
    // A new time zone may also have moved the dates.
    if request.time_zone.as_ref().is_some_and(|zone| *zone != old.time_zone) {
        return Ok(Vec::new());
    }
    Ok(vec![Line::new("course edit", &request.course).flag("grace-seconds", &old.grace_seconds.to_string())])
}

/// Returns the command that turns the rule `current` into `wanted`. `None` stands for an inherited rule.
fn restore_late_rule(scope: &str, current: Option<&v1::LateRule>, wanted: Option<&v1::LateRule>) -> Option<Line> {
    if current == wanted {
        return None;
    }
    let Some(wanted) = wanted else { return Some(Line::new("late delete", scope)) };

    let present = current.map_or_default(late_text::options);
    let mut line = Line::new("late set", scope);
    for (name, value) in late_text::options(wanted).into_iter().filter(|option| !present.contains(option)) {
        line = match name {
            "steps" if wanted.steps.is_empty() => line.word("--no-deduction"),
            "steps" => wanted.steps.iter().fold(line, |line, step| line.flag("step", &late_text::format_step(step))),
            _ => line.flag(name, &value),
        };
    }
    Some(line)
}
