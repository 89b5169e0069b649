//! Converts API messages to the JSON that `--json` prints. Times are RFC 3339 in UTC, scores are decimal strings,
//! digests are lower-case hexadecimal, and enum values are lower-case names.

use lectern_course::questions::scoring_name;
use lectern_grading::Percent;
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::features::grading::score_parts::ScoreParts;
use crate::text::format::{hex, points, rfc3339};

/// Converts Unix milliseconds to an RFC 3339 string, or `None` to `null`.
pub fn time(ms: Option<i64>) -> Value {
    ms.map_or(Value::Null, |ms| Value::String(rfc3339(ms)))
}

/// Converts a score to a decimal string, or `None` to `null`.
pub fn score(value: Option<i64>) -> Value {
    value.map_or(Value::Null, |value| Value::String(points(value)))
}

/// Converts a digest to a hexadecimal string, or to `null` if it is empty.
pub fn digest(bytes: &[u8]) -> Value {
    if bytes.is_empty() { Value::Null } else { Value::String(hex(bytes)) }
}

/// Strips the prefix from a protobuf enum name and lower-cases the rest: `SUBMISSION_TYPE_TEXT` becomes `text`.
pub fn enum_name(full: &str, prefix: &str) -> String {
    full.strip_prefix(prefix).unwrap_or(full).trim_start_matches('_').to_lowercase()
}

/// Wraps a list in an object, under the key `field`.
pub fn list(field: &str, items: Vec<Value>) -> Value {
    let mut object = serde_json::Map::new();
    object.insert(field.into(), Value::Array(items));
    Value::Object(object)
}

/// Converts a person's id, username and name to JSON. Returns `null` if the person is missing or has no id.
pub fn person(person: Option<&v1::PersonRef>) -> Value {
    match person {
        Some(person) if !person.user_id.is_empty() => {
            json!({"id": person.user_id, "username": person.username, "name": person.name})
        }
        _ => Value::Null,
    }
}

/// Converts a stored file's metadata to JSON.
pub fn file(file: &v1::FileRef) -> Value {
    json!({"id": file.file_id, "name": file.name, "size": file.size, "digest": digest(&file.digest)})
}

/// Converts the metadata of several files to a JSON array.
pub fn files(list: &[v1::FileRef]) -> Value {
    list.iter().map(file).collect()
}

/// Converts a user account and its rights to JSON.
pub fn user(user: &v1::User) -> Value {
    let rights = user.rights.unwrap_or_default();
    json!({
        "id": user.user_id, "username": user.username, "sis_user_id": user.sis_user_id, "name": user.name,
        "sortable_name": user.sortable_name,
        "email": user.email, "time_zone": user.time_zone,
        "state": enum_name(user.state().as_str_name(), "USER_STATE"),
        "admin": rights.admin, "course_creator": rights.course_creator, "operator": rights.operator,
        "tutor": rights.tutor, "runner": rights.runner, "created_at": rfc3339(user.created_at_ms),
    })
}

/// Converts a one-time code and its recipient to JSON.
pub fn code(code: &v1::IssuedCode) -> Value {
    let person = code.person.clone().unwrap_or_default();
    json!({
        "username": person.username, "name": person.name, "sis_user_id": code.sis_user_id, "email": code.email,
        "code": code.code, "expires_at": rfc3339(code.expires_at_ms),
    })
}

/// Converts a course to JSON.
pub fn course(course: &v1::Course) -> Value {
    json!({
        "id": course.course_id, "slug": course.slug, "code": course.code, "title": course.title, "term": course.term,
        "time_zone": course.time_zone, "syllabus": course.syllabus,
        "state": enum_name(course.state().as_str_name(), "COURSE_STATE"),
        "my_role": role(course.my_type()), "students": course.student_count, "grace_seconds": course.grace_seconds,
        "tutor": tutor_mode(course.tutor_mode()),
        "tutor_notes": string_or_null(&course.tutor_notes),
        "student_quota_bytes": course.student_quota_bytes, "course_quota_bytes": course.course_quota_bytes,
        "used_bytes": (course.used_bytes > 0).then_some(course.used_bytes),
        "created_at": rfc3339(course.created_at_ms), "in_term": course.in_term.as_ref().map(term),
        "revision": course.revision, "sis_id": course.sis_course_id,
    })
}

/// Converts a team and its members to JSON.
pub fn team(team: &v1::Team) -> Value {
    let members: Vec<Value> = team.members.iter().map(|member| person(Some(member))).collect();
    json!({"id": team.team_id, "name": team.name, "members": members})
}

/// Converts an academic term to JSON.
pub fn term(term: &v1::Term) -> Value {
    json!({
        "id": term.term_id, "name": term.name, "starts_at": time(term.starts_at_ms), "ends_at": time(term.ends_at_ms),
    })
}

/// Converts an enrolment type to a role name, or to `null` if it is unspecified.
pub fn role(kind: v1::EnrollmentType) -> Value {
    match kind {
        v1::EnrollmentType::Unspecified => Value::Null,
        kind => Value::String(enum_name(kind.as_str_name(), "ENROLLMENT_TYPE")),
    }
}

/// Converts an enrolment to JSON.
pub fn enrollment(enrollment: &v1::Enrollment) -> Value {
    json!({
        "person": person(enrollment.person.as_ref()), "role": role(enrollment.r#type()),
        "state": enum_name(enrollment.state().as_str_name(), "ENROLLMENT_STATE"), "section": enrollment.section,
        "more_sections": enrollment.more_sections, "only_sections": enrollment.only_sections,
        "extra_time_percent": enrollment.extra_time_percent,
        "sis_user_id": enrollment.sis_user_id, "email": enrollment.email, "activated": enrollment.activated,
        "code_expires_at": time(enrollment.code_expires_at_ms),
    })
}

/// Converts one row of an import's result or preview to JSON.
pub fn import_row(row: &v1::ImportRow) -> Value {
    json!({
        "line": row.line, "action": enum_name(row.action().as_str_name(), "IMPORT_ACTION"), "subject": row.subject,
        "message": row.message,
    })
}

/// Converts a course module to JSON.
pub fn module(module: &v1::Module) -> Value {
    json!({
        "id": module.module_id, "name": module.name, "position": module.position,
        "release_at": time(module.release_at_ms),
    })
}

/// Converts a course material to JSON.
pub fn material(material: &v1::Material) -> Value {
    json!({
        "id": material.material_id, "slug": material.slug, "title": material.title,
        "kind": enum_name(material.kind().as_str_name(), "MATERIAL_KIND"),
        "file": material.file.as_ref().map(file), "module_id": material.module_id, "position": material.position,
        "release_at": time(material.release_at_ms), "opened": material.opened, "opened_count": material.opened_count,
        "released_by_hand": material.released_by_hand, "used_by": material.used_by,
    })
}

/// Converts an `Opening` to JSON. An `Opening` records when a student first opened a material.
pub fn opening(opening: &v1::Opening) -> Value {
    json!({"student": person(opening.student.as_ref()), "opened_at": rfc3339(opening.opened_at_ms)})
}

/// Returns the name of a course's tutor mode: `on` (the default), `review` or `off`.
pub fn tutor_mode(mode: v1::TutorMode) -> String {
    let mode = if mode == v1::TutorMode::Unspecified { v1::TutorMode::On } else { mode };
    enum_name(mode.as_str_name(), "TUTOR_MODE")
}

/// Returns the name of the highest level of help that the tutor may give on an assignment. Returns `None` if the
/// assignment sets no level, in which case the tutor's own configuration applies.
pub fn tutor_ceiling(settings: &v1::AssignmentSettings) -> Option<String> {
    let ceiling = settings.tutor_ceiling();
    (ceiling != v1::TutorCeiling::Unspecified).then(|| enum_name(ceiling.as_str_name(), "TUTOR_CEILING"))
}

/// Converts a page of a document's text to JSON.
pub fn page(page: &v1::Page) -> Value {
    json!({"number": page.number, "text": page.text, "scanned": page.scanned})
}

/// Returns the names of the submission types that an assignment accepts.
pub fn submission_types(settings: &v1::AssignmentSettings) -> Vec<String> {
    settings.submission_types().map(|kind| enum_name(kind.as_str_name(), "SUBMISSION_TYPE")).collect()
}

/// Converts an assignment to JSON, with its settings flattened into the same object.
pub fn assignment(assignment: &v1::Assignment) -> Value {
    let settings = assignment.settings.clone().unwrap_or_default();
    let mut value = json!({
        "id": assignment.assignment_id, "course": assignment.course_slug, "slug": assignment.slug,
        "title": settings.title, "description": settings.description, "points_possible": points(settings.points_possible),
        "unlock_at": time(settings.unlock_at_ms), "due_at": time(settings.due_at_ms), "lock_at": time(settings.lock_at_ms),
        "submission_types": submission_types(&settings), "allowed_extensions": settings.allowed_extensions,
        "max_file_bytes": settings.max_file_bytes, "max_text_bytes": settings.max_text_bytes,
        "regrades_until": time(settings.regrades_until_ms),
        "allowed_attempts": settings.allowed_attempts, "post_manually": settings.post_manually,
        "published": settings.published, "group_id": settings.group, "attachments": files(&assignment.attachments), "revision": assignment.revision,
        "points_for_submitting": settings.points_for_submitting,
        "anonymous_grading": settings.anonymous_grading, "names_hidden": assignment.names_hidden,
        "tutor_ceiling": tutor_ceiling(&settings),
        "tutor_notes": string_or_null(&settings.tutor_notes),
        "prerequisite": string_or_null(&settings.prerequisite),
        "admission": assignment.admission.as_ref().map(crate::features::grading::course_grade::admission_json),
        "late_rule": crate::features::deadlines::late_rule::to_json(settings.late_rule.as_ref()), "retake": retake(settings.retake.as_ref()),
        "content_hidden": assignment.content_hidden, "has_rubric": assignment.has_rubric, "has_checker": assignment.has_checker,
        "rubric": assignment.rubric.as_ref().map(rubric), "mine": assignment.mine.as_ref().map(my_state),
        "team_set": assignment.team_set, "team": assignment.team.as_ref().map(team), "topics": settings.topics,
        "sections": settings.sections,
        "counts": assignment.counts.as_ref().map(|counts| json!({
            "students": counts.students, "submitted": counts.submitted, "graded": counts.graded,
            "posted": counts.posted, "needs_grading": counts.needs_grading,
        })),
    });

    // These keys are added apart, to stay below the recursion limit of `json!`.
    value["time_limit_seconds"] = Some(settings.time_limit_seconds).filter(|seconds| *seconds > 0).into();
    value["access_code"] = json!(string_or_null(&settings.access_code));
    value["exam"] = settings.exam.into();
    value["check_off"] = settings.check_off.into();
    value["starter_passes"] = settings.starter_passes.into();
    value["starter_held"] = assignment.starter_held.into();
    value["earn_back"] = crate::features::deadlines::earn_back::to_json(assignment);
    value["after_outage"] = assignment
        .after_outage
        .map(|moved| json!({ "due_at": time(moved.due_at_ms), "lock_at": time(moved.lock_at_ms) }))
        .into();
    value
}

fn my_state(mine: &v1::MySubmissionState) -> Value {
    json!({
        "attempts_used": mine.attempts_used, "submitted_at": time(mine.submitted_at_ms), "late": mine.late,
        "missing": mine.missing, "unlock_at": time(mine.unlock_at_ms), "due_at": time(mine.due_at_ms),
        "lock_at": time(mine.lock_at_ms), "score": score(mine.score), "has_draft": mine.has_draft,
        "uploading": mine.uploading, "excused": mine.excused, "allowed_attempts": mine.allowed_attempts,
        "late_policy": mine.late_policy.map(late_policy), "late_days_left": mine.late_days_left,
        "under_way": mine.under_way, "late_work_waits": mine.late_work_waits,
        "clock": mine.clock.map(crate::features::coursework::timed::to_json),
        "tests": crate::features::checks::check::summary_json(mine.tests),
    })
}

/// Converts a grade to JSON, or `None` to `null`.
pub fn grade(grade: Option<&v1::Grade>) -> Value {
    let Some(grade) = grade else { return Value::Null };
    json!({
        "score": points(grade.score), "entered_score": points(grade.entered_score),
        "raw_score": points(ScoreParts::of_grade(grade).raw_score), "curve_points": points(grade.curve_points),
            "frozen": grade.frozen, "points_deducted": points(grade.points_deducted), "points_possible": points(grade.points_possible),
        "feedback": grade.feedback, "grader": person(grade.grader.as_ref()), "graded_at": rfc3339(grade.graded_at_ms),
        "posted": grade.posted, "posted_at": time(grade.posted_at_ms), "attempt": grade.attempt,
        "grade_matches_current_submission": grade.grade_matches_current_submission, "revision": grade.revision,
        "automatic": grade.automatic, "by_checker": grade.by_checker, "late_waived": grade.late_waived, "adjustment": points(grade.adjustment),
        "marks": marks(&grade.marks), "is_resubmission": grade.is_resubmission,
        "feedback_attempt": grade.feedback_attempt,
        "feedback_files": files(&grade.feedback_files),
    })
}

/// Converts a submission, with its grade and line comments, to JSON.
pub fn submission(submission: &v1::Submission) -> Value {
    json!({
        "id": submission.submission_id, "course": submission.course_slug, "assignment": submission.assignment_slug,
        "submitter": person(submission.submitter.as_ref()), "attempt": submission.attempt,
        "submitted_at": rfc3339(submission.submitted_at_ms), "stamped_at": rfc3339(submission.stamped_at_ms),
        "unconfirmed_at": time(submission.unconfirmed_at_ms),
        "due_at": time(submission.due_at_ms), "late": submission.late, "late_days": submission.late_days, "text": submission.text,
        "text_digest": digest(&submission.text_digest), "files": files(&submission.files),
        "directory": submission.directory, "comment": submission.comment, "index": submission.index,
        "term": submission.term, "grade": grade(submission.grade.as_ref()),
        "team": submission.team.as_ref().map(team),
        "resubmits_attempt": (submission.resubmits_attempt > 0).then_some(submission.resubmits_attempt),
        "by_staff": submission.by_staff.as_ref().map(|it| json!({"staff": person(it.staff.as_ref()), "reason": it.reason})),
        "line_comments": submission.line_comments.iter().map(line_comment).collect::<Value>(),
    })
}

/// Converts a comment on one line of a submission to JSON.
pub fn line_comment(comment: &v1::LineComment) -> Value {
    json!({
        "id": comment.comment_id, "file_id": string_or_null(&comment.file_id),
        "cell": (comment.cell > 0).then_some(comment.cell), "line": comment.line, "text": comment.text, "author": person(comment.author.as_ref()), "written_at": rfc3339(comment.written_at_ms),
    })
}

/// Returns JSON that says which attempt counts for the grade and why, or `null` if there is no such attempt.
pub fn counted(counted: Option<&v1::Counted>) -> Value {
    counted.filter(|counted| counted.attempt > 0).map_or(Value::Null, |counted| {
        let because = enum_name(counted.because().as_str_name(), "COUNTS_BECAUSE");
        let chosen_by = counted.chosen_at_ms.map(|_| match counted.chosen_by() {
            v1::ChosenBy::Unspecified => "student",
            v1::ChosenBy::Staff => "staff",
            v1::ChosenBy::Posting => "posting",
        });
        json!({
            "attempt": counted.attempt, "because": because, "chosen_at": time(counted.chosen_at_ms),
            "chosen_by": chosen_by, "locked": counted.locked,
        })
    })
}

/// Converts an unfinished upload (a pledge) to JSON, including how many chunks are missing.
pub fn pledge(pledge: &v1::Pledge) -> Value {
    let missing: usize = pledge.upload.iter().flat_map(|upload| &upload.files).map(|file| file.missing.len()).sum();
    let total: u32 = pledge.upload.iter().flat_map(|upload| &upload.files).map(|file| file.chunk_count).sum();
    json!({
        "id": pledge.pledge_id, "pledged_at": rfc3339(pledge.pledged_at_ms), "expires_at": rfc3339(pledge.expires_at_ms),
        "files": pledge.upload.iter().flat_map(|upload| &upload.files).filter_map(|file| file.declaration.as_ref())
            .map(|file| file.name.as_str()).collect::<Vec<_>>(),
        "missing_chunks": missing, "total_chunks": total, "after_lock": pledge.after_lock,
    })
}

/// Converts one row of the submission list to JSON.
pub fn submission_summary(row: &v1::SubmissionSummary) -> Value {
    json!({
        "assignment": row.assignment_slug, "title": row.assignment_title,
        "submitter": person(row.submitter.as_ref()), "state": enum_name(row.state().as_str_name(), "WORKFLOW_STATE"),
        "attempts": row.attempts, "submitted_at": time(row.submitted_at_ms), "late": row.late, "missing": row.missing,
        "uploading": row.uploading, "grade": grade(row.grade.as_ref()), "counted": counted(row.counted.as_ref()),
        "graded_by": person(row.graded_by.as_ref()),
        "marked": row.marked, "excused": row.excused, "unscored": row.unscored,
    })
}

/// Converts a revision of a draft to JSON.
pub fn draft(draft: &v1::DraftRevision) -> Value {
    json!({
        "revision": draft.revision, "base_revision": draft.base_revision, "saved_at": rfc3339(draft.saved_at_ms),
        "device": draft.device_label, "text": draft.text, "bytes": draft.text_bytes,
    })
}

/// Converts a late-work request to JSON.
pub fn extension_request(request: &v1::ExtensionRequest) -> Value {
    json!({
        "id": request.request_id, "course": request.course_slug, "assignment": request.assignment_slug,
        "requester": person(request.requester.as_ref()), "offered_at": rfc3339(request.offered_at_ms),
        "state": enum_name(request.state().as_str_name(), "EXTENSION_STATE"), "text": request.text,
        "files": files(&request.files), "directory": request.directory, "comment": request.comment, "decided_by": person(request.decided_by.as_ref()),
        "decided_at": time(request.decided_at_ms), "reason": request.reason,
    })
}

/// Converts one row of the student's own grade list to JSON.
pub fn my_grade(row: &v1::MyGrade) -> Value {
    json!({
        "assignment": row.assignment_slug, "title": row.title, "points_possible": points(row.points_possible),
        "due_at": time(row.due_at_ms), "submitted_at": time(row.submitted_at_ms), "attempts": row.attempts,
        "grade": grade(row.grade.as_ref()), "late": row.late, "missing": row.missing,
        "state": enum_name(row.state().as_str_name(), "WORKFLOW_STATE"), "group_id": row.group_id, "excused": row.excused,
        "dropped": row.dropped, "dropped_in_final": row.dropped_in_final, "late_work_waits": row.late_work_waits,
    })
}

/// Converts hundredths of a percent to a decimal string such as `66.67`, or `None` to `null`.
pub fn percent(hundredths: Option<i64>) -> Value {
    hundredths.map_or(Value::Null, |hundredths| Value::String(Percent(hundredths).to_string()))
}

/// Converts a string to JSON, or to `null` if it is empty.
pub(super) fn string_or_null(name: &str) -> Value {
    if name.is_empty() { Value::Null } else { name.into() }
}

/// Converts a student's current and final course grade to JSON.
pub fn total(total: Option<&v1::CourseTotal>) -> Value {
    let total = total.cloned().unwrap_or_default();
    let mut value = json!({
        "current": percent(total.current), "current_level": string_or_null(&total.current_level),
        "final": percent(total.r#final), "final_level": string_or_null(&total.final_level), "override": percent(total.r#override),
        "problem": string_or_null(&total.problem), "is_score": total.is_score,
        "points": total.points.map(|it| json!({
            "current": points(it.current), "current_possible": points(it.current_possible),
            "final": points(it.r#final), "final_possible": points(it.final_possible),
        })),
        "unmet_excuses": total.unmet_excuses, "empty_groups": total.empty_groups,
        "override_revision": total.override_revision, "override_label": string_or_null(&total.override_label),
    });
    if let Some(posted) = &total.posted {
        value["posted"] =
            json!({"current": percent(posted.current), "current_level": string_or_null(&posted.current_level)});
    }
    value
}

/// Converts a student's totals for one assignment group to JSON.
pub fn group_total(total: &v1::GroupTotal) -> Value {
    json!({
        "group_id": total.group_id, "current_score": points(total.current_score),
        "current_possible": points(total.current_possible), "final_score": points(total.final_score),
        "final_possible": points(total.final_possible),
    })
}

/// Converts an assignment group, with its weight and drop rules, to JSON.
pub fn group(group: &v1::AssignmentGroup) -> Value {
    let settings = group.settings.clone().unwrap_or_default();
    json!({
        "id": group.group_id, "slug": group.slug, "name": settings.name, "weight": percent(Some(settings.weight.into())),
        "drop_lowest": settings.drop_lowest, "drop_highest": settings.drop_highest, "never_drop": settings.never_drop,
        "bonus": settings.bonus, "revision": group.revision,
        "late_rule": crate::features::deadlines::late_rule::to_json(settings.late_rule.as_ref()),
    })
}

/// Converts a course's grading policy to JSON.
pub fn policy(policy: &v1::GradingPolicy) -> Value {
    let levels = policy.levels.iter().map(|level| json!({"name": level.name, "from": percent(Some(level.from))}));
    let columns = policy.columns.iter().map(|column| json!({"name": column.name, "formula": column.formula}));
    let results =
        policy.results.iter().map(|row| json!({"label": row.label, "condition": row.condition, "passes": row.passes}));
    json!({
        "columns": columns.collect::<Vec<_>>(), "results": results.collect::<Vec<_>>(), "show_points": policy.show_points,
        "levels": levels.collect::<Vec<_>>(), "late": policy.late.map(late_policy),
        "missing": percent(policy.missing_percent.map(i64::from)), "late_days": policy.late_days,
        "late_rule": crate::features::deadlines::late_rule::to_json(policy.late_rule.as_ref()),
        "allowances": policy.allowances.iter().map(|it| json!({"name": it.name, "units": it.units})).collect::<Vec<_>>(),
    })
}

/// Converts the cost of a retake to JSON, or `None` to `null`.
pub fn retake(retake: Option<&v1::Retake>) -> Value {
    retake.map_or(Value::Null, |retake| json!({"allowance": retake.allowance, "units": retake.units}))
}

fn late_policy(late: v1::LatePolicy) -> Value {
    json!({
        "deduct": percent(Some(late.deduct.into())), "floor": percent(Some(late.floor.into())),
        "interval": enum_name(late.interval().as_str_name(), "LATE_INTERVAL"),
    })
}

/// Converts an extension (different dates or extra attempts for a student or section) to JSON.
pub fn extension(extension: &v1::Override) -> Value {
    let settings = extension.settings.unwrap_or_default();
    let date = |date: Option<v1::OverriddenDate>| {
        date.map_or(Value::Null, |date| date.at_ms.map_or_else(|| "none".into(), |ms| rfc3339(ms).into()))
    };
    json!({
        "assignment": extension.assignment_slug, "student": person(extension.student.as_ref()),
        "section": string_or_null(&extension.section),
        "unlock_at": date(settings.unlock), "due_at": date(settings.due), "lock_at": date(settings.lock),
        "extra_attempts": settings.extra_attempts, "extra_seconds": settings.extra_seconds, "excused": settings.excused,
        "admitted": settings.admitted,
        "revision": extension.revision, "time_limit_seconds": Some(extension.time_limit_seconds).filter(|seconds| *seconds > 0),
    })
}

/// Converts grade statistics to JSON. The values are percentages if `for_course` is set. Otherwise they are points for
/// one assignment.
pub fn statistics(stats: &v1::GetStatisticsResponse, for_course: bool) -> Value {
    let value = |value: i64| match stats.count {
        0 => Value::Null,
        _ if for_course => percent(Some(value)),
        _ => points(value).into(),
    };
    json!({
        "students": stats.students, "count": stats.count, "lowest": value(stats.lowest),
        "lower_quartile": value(stats.lower_quartile), "median": value(stats.median),
        "upper_quartile": value(stats.upper_quartile), "highest": value(stats.highest), "mean": value(stats.mean),
        "histogram": stats.histogram,
    })
}

/// Converts a student's gradebook row to JSON. The cells are keyed by assignment slug.
pub fn gradebook_row(row: &v1::GradebookRow, columns: &[v1::GradebookColumn]) -> Value {
    let cells: serde_json::Map<String, Value> = columns
        .iter()
        .zip(&row.cells)
        .map(|(column, cell)| {
            let value = json!({
                "score": score(cell.score), "posted": cell.posted, "late": cell.late, "missing": cell.missing,
                "needs_grading": cell.needs_grading, "attempts": cell.attempts, "graded_attempt": cell.graded_attempt,
                "grade_revision": cell.grade_revision, "excused": cell.excused, "not_assigned": cell.not_assigned, "dropped": cell.dropped,
                "dropped_in_final": cell.dropped_in_final, "hidden": cell.hidden, "frozen": cell.frozen,
            });
            (column.slug.clone(), value)
        })
        .collect();
    let mut value = json!({
        "student": person(row.student.as_ref()), "sis_user_id": row.sis_user_id, "sortable_name": row.sortable_name, "section": row.section, "cells": null,
        "current_score": points(row.current_score), "current_possible": points(row.current_possible),
        "final_score": points(row.final_score), "final_possible": points(row.final_possible),
        "groups": row.groups.iter().map(group_total).collect::<Vec<_>>(), "total": total(row.total.as_ref()),
    });
    // `json!` would copy the cells, which are most of a gradebook.
    value["cells"] = cells.into();
    value
}

/// Converts a discussion thread to JSON, without its messages.
pub fn thread(thread: &v1::Thread) -> Value {
    json!({
        "id": thread.thread_id, "course": thread.course_slug, "number": thread.number,
        "assignment": thread.assignment_slug, "title": thread.title,
        "visibility": enum_name(thread.visibility().as_str_name(), "THREAD_VISIBILITY"), "anonymous": thread.anonymous,
        "state": enum_name(thread.state().as_str_name(), "THREAD_STATE"), "author": person(thread.author.as_ref()),
        "created_at": rfc3339(thread.created_at_ms), "updated_at": rfc3339(thread.updated_at_ms),
        "messages": thread.message_count, "unread": thread.unread_count,
        "asked_of": enum_name(thread.asked_of().as_str_name(), "ASKED_OF"), "held_answers": thread.held_answers,
        "regrade": thread.regrade.as_ref().map(regrade), "published": thread.published,
        "awaits_exam_end": thread.awaits_exam_end, "from_staff": thread.from_staff,
    })
}

/// Converts a thread message to JSON.
pub fn message(message: &v1::ThreadMessage) -> Value {
    json!({
        "number": message.number, "author": person(message.author.as_ref()), "from_staff": message.from_staff,
        "body": message.body, "created_at": rfc3339(message.created_at_ms), "unread": message.unread,
        "tutor": message.tutor.as_ref().map(tutor_answer), "endorsed_by": person(message.endorsed_by.as_ref()),
        "hidden_by": person(message.hidden_by.as_ref()),
        "held": message.held, "corrected_by": person(message.corrected_by.as_ref()),
        "original_body": message.corrected_by.as_ref().map(|_| &message.original_body), "revision": message.revision,
    })
}

/// Converts the metadata of a tutor's answer to JSON, including the model and citations.
pub fn tutor_answer(answer: &v1::TutorAnswer) -> Value {
    json!({
        "citations": answer.citations.iter().map(citation).collect::<Vec<_>>(),
        "end": enum_name(answer.end().as_str_name(), "TUTOR_END"), "model": answer.model, "level": answer.level,
        "attempts": answer.attempts, "template_digest": answer.template_digest, "prompt_tokens": answer.prompt_tokens,
        "answer_tokens": answer.answer_tokens, "style": answer.style, "topic": string_or_null(&answer.topic),
        "confidence": (answer.confidence != 0).then(|| enum_name(answer.confidence().as_str_name(), "TUTOR_CONFIDENCE")),
        "published_thread": (answer.published_thread > 0).then_some(answer.published_thread),
    })
}

/// Converts a citation to JSON. A citation refers to a passage in a course material.
pub fn citation(citation: &v1::Citation) -> Value {
    json!({
        "material_id": citation.material_id, "material": citation.material_slug, "title": citation.material_title,
        "pages": citation.pages, "ordinal": citation.ordinal, "hash": citation.hash, "verified": citation.verified,
    })
}

/// Converts an announcement to JSON.
pub fn announcement(announcement: &v1::Announcement) -> Value {
    json!({
        "id": announcement.announcement_id, "course": announcement.course_slug, "title": announcement.title,
        "body": announcement.body, "author": person(announcement.author.as_ref()),
        "created_at": rfc3339(announcement.created_at_ms), "unread": announcement.unread,
        "edited_by": person(announcement.edited_by.as_ref()), "edited_at": time(announcement.edited_at_ms),
        "revision": announcement.revision, "original_body": announcement.original_body,
        "sections": announcement.sections, "assignment": announcement.assignment_slug,
    })
}

/// Converts an audit log entry to JSON.
pub fn audit(entry: &v1::AuditEntry) -> Value {
    json!({
        "id": entry.audit_id, "at": rfc3339(entry.at_ms), "actor": person(entry.actor.as_ref()), "action": entry.action,
        "subject": entry.subject, "before": entry.before, "after": entry.after, "reason": entry.reason,
        "index": entry.index,
    })
}

/// Converts an upcoming assignment from the home view to JSON.
pub fn due(item: &v1::DueItem) -> Value {
    json!({
        "course": item.course_slug, "assignment": item.assignment_slug, "title": item.title,
        "points_possible": points(item.points_possible), "unlock_at": time(item.unlock_at_ms),
        "due_at": time(item.due_at_ms), "lock_at": time(item.lock_at_ms), "submitted": item.submitted,
        "missing": item.missing, "has_draft": item.has_draft, "uploading": item.uploading, "score": score(item.score),
        "under_way": item.under_way, "late_work_waits": item.late_work_waits,
        "earn_back_until": time(item.earn_back_until_ms),
        "tests": crate::features::checks::check::summary_json(item.tests),
    })
}

/// Converts an unread item from the home view to JSON.
fn unread(item: &v1::UnreadItem) -> Value {
    let announcement = (!item.announcement_id.is_empty()).then_some(&item.announcement_id);
    let thread = (item.thread_number > 0).then_some(item.thread_number);
    json!({
        "course": item.course_slug, "thread": thread, "announcement": announcement,
        "assignment": string_or_null(&item.assignment_slug), "material": string_or_null(&item.material_slug), "title": item.title,
        "at": rfc3339(item.at_ms), "count": item.count,
    })
}

/// Converts the home view to JSON: the user's courses, upcoming assignments, latest grades and unread items.
pub fn home(home: &v1::GetHomeResponse) -> Value {
    let courses: Vec<Value> = home
        .courses
        .iter()
        .map(|course| {
            let kind = i32::try_from(course.my_type).ok().and_then(|kind| v1::EnrollmentType::try_from(kind).ok());
            json!({
                "id": course.course_id, "slug": course.slug, "code": course.code, "title": course.title,
                "state": enum_name(course.state().as_str_name(), "COURSE_STATE"), "time_zone": course.time_zone,
                "current_score": points(course.current_score), "current_possible": points(course.current_possible),
                "current": percent(course.current_percent),
                "my_role": role(kind.unwrap_or_default()), "unread_announcements": course.unread_announcements,
                "unread_messages": course.unread_messages, "unread_notifications": course.unread_notifications,
                "reviews_due": course.reviews_due,
                "needs_grading": course.needs_grading,
                "open_threads": course.open_threads, "pending_extension_requests": course.pending_extension_requests,
                "term": course.term.as_ref().map(term), "done": course.done,
                "open_regrades": course.open_regrades, "my_regrades": course.my_regrades,
                "help_queues": course.help_queues.iter().map(crate::features::messages::help_queue::queue_json).collect::<Vec<_>>(),
            })
        })
        .collect();
    let grades: Vec<Value> = home
        .grades
        .iter()
        .map(|grade| {
            json!({
                "course": grade.course_slug, "assignment": grade.assignment_slug, "title": grade.title,
                "score": points(grade.score), "points_possible": points(grade.points_possible),
                "posted_at": rfc3339(grade.posted_at_ms),
            })
        })
        .collect();
    let unread: Vec<Value> = home.unread.iter().map(unread).collect();
    let closed = home.closed.iter().map(|course| {
        json!({
            "slug": course.slug, "code": course.code, "title": course.title, "my_role": role(course.my_type()),
            "state": enum_name(course.state().as_str_name(), "ENROLLMENT_STATE"),
        })
    });
    let closed: Vec<Value> = closed.collect();
    json!({
        "now": rfc3339(home.now_ms), "user": home.user.as_ref().map(user), "courses": courses,
        "due": home.due.iter().map(due).collect::<Vec<_>>(), "grades": grades, "unread": unread,
        "closed": closed,
    })
}

/// Converts a change event to JSON for the `watch` subcommand.
pub fn event(event: &v1::WatchEvent) -> Value {
    json!({
        "index": event.index, "kind": enum_name(event.kind().as_str_name(), "EVENT_KIND"), "course_id": event.course_id,
        "id": event.id, "at": rfc3339(event.at_ms),
    })
}

/// Converts a rubric, with its criteria and levels, to JSON.
pub fn rubric(rubric: &v1::Rubric) -> Value {
    let level = |it: &v1::RatingLevel| json!({ "key": it.key, "title": it.title, "description": it.description, "points": points(it.points) });
    let criterion = |it: &v1::Criterion| {
        json!({
            "key": it.key, "title": it.title, "description": it.description, "points": points(it.points),
            "scoring": scoring_name(it.scoring()), "extra": it.extra, "levels": it.levels.iter().map(level).collect::<Value>(),
        })
    };
    json!({
        "course": rubric.course_slug, "assignment": rubric.assignment_slug, "revision": rubric.revision,
        "points_possible": points(rubric.points_possible), "criteria": rubric.criteria.iter().map(criterion).collect::<Value>(),
    })
}

/// Converts rubric scores to a JSON array.
pub fn marks(marks: &[v1::CriterionMark]) -> Value {
    let mark = |it: &v1::CriterionMark| {
        json!({
            "criterion": it.criterion, "levels": it.levels, "points": points(it.points), "by_hand": it.by_hand,
            "comment": it.comment, "grader": person(it.grader.as_ref()), "marked_at": rfc3339(it.marked_at_ms),
            "revision": it.revision, "cleared": it.cleared,
        })
    };
    marks.iter().map(mark).collect()
}

/// Converts a regrade request to JSON.
pub fn regrade(regrade: &v1::Regrade) -> Value {
    json!({
        "state": enum_name(regrade.state().as_str_name(), "REGRADE_STATE"), "outcome": regrade_outcome(regrade),
        "criterion": regrade.criterion, "routed_to": person(regrade.routed_to.as_ref()), "mine": regrade.mine,
        "score_before": regrade.score_before.map(points), "score_after": regrade.score_after.map(points),
        "points_possible": points(regrade.points_possible), "entered_score": regrade.entered_score.map(points),
        "points_deducted": points(regrade.points_deducted), "curve_points": points(regrade.curve_points),
        "team": regrade.team.iter().map(|member| person(Some(member))).collect::<Vec<_>>(),
        "decided_by": person(regrade.decided_by.as_ref()), "decided_at": regrade.decided_at_ms.map(rfc3339),
    })
}

fn regrade_outcome(regrade: &v1::Regrade) -> &'static str {
    match regrade.outcome() {
        v1::RegradeOutcome::Unspecified => "open",
        v1::RegradeOutcome::Granted => "granted",
        v1::RegradeOutcome::Denied => "denied",
        v1::RegradeOutcome::Withdrawn => "withdrawn",
    }
}
