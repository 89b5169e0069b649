//! Writes a lease's metadata as Gradescope's `submission_metadata.json`. See
//! <https://gradescope-autograders.readthedocs.io/en/latest/submission_metadata/>.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use lectern_client::v1;
use lectern_grading::points;
use lectern_runner::Report;
use serde_json::{Value, json};

/// The placeholder for a missing due date: 2100-01-01. Gradescope assignments always have a due date, so tests don't
/// expect `null`.
const NO_DUE_DATE_MS: i64 = 4_102_444_800_000;

/// Returns the content of `submission_metadata.json`, or `None` if the lease has no metadata.
///
/// Students' code may read the file, so it has SIS ids, `extra_data` and hidden tests' output only if `with_private` is set.
/// Scores are always included, because a library may calculate the grade from them.
pub fn to_gradescope(lease: &v1::CheckLease, with_private: bool) -> Option<Vec<u8>> {
    let (facts, checker) = (lease.metadata.as_ref()?, lease.checker.as_ref()?);
    let zone = TimeZone::get(&facts.time_zone).unwrap_or(TimeZone::UTC);
    let time = |ms: i64| {
        let at = Timestamp::from_millisecond(ms).unwrap_or(Timestamp::UNIX_EPOCH).to_zoned_datetime(zone.clone());
        at.strftime("%Y-%m-%dT%H:%M:%S%.6f%:z").to_string()
    };
    let due = time(facts.due_at_ms.or(facts.closes_at_ms).unwrap_or(NO_DUE_DATE_MS));
    let late_due = facts.closes_at_ms.filter(|closes| facts.due_at_ms.is_some_and(|due| *closes > due)).map(time);
    let dates = json!({"release_date": time(facts.opens_at_ms), "due_date": due, "late_due_date": late_due});
    let user = |it: &v1::CheckSubmitter| {
        let mut user = json!({"email": it.email, "id": it.number, "name": it.name, "assignment": dates});
        // If the SIS id is withheld, omit `sid` entirely. A grading library that needs the id then fails, instead of
        // grading with an empty id.
        if with_private {
            user["sid"] = json!(it.sis_id);
        }
        user
    };
    let earlier = |it: &v1::EarlierAttempt| {
        json!({
            "submission_time": time(it.submitted_at_ms),
            "score": number(it.score.unwrap_or_default()),
            "autograder_error": it.score.is_none(),
            "results": it.report.as_ref().map_or_else(|| json!({}), |report| results(report, with_private)),
        })
    };
    let metadata = json!({
        "id": id(&lease.check_id),
        "created_at": time(facts.submitted_at_ms),
        "assignment": {
            "due_date": due,
            "group_size": null,
            "group_submission": facts.for_teams,
            "id": id(&checker.assignment_id),
            "course_id": id(&checker.course_slug),
            "late_due_date": late_due,
            "release_date": time(facts.opens_at_ms),
            "title": facts.title,
            "total_points": number(facts.points).to_string(),
        },
        "submission_method": "upload",
        "users": facts.submitters.iter().map(user).collect::<Vec<_>>(),
        "previous_submissions": facts.earlier.iter().map(earlier).collect::<Vec<_>>(),
    });
    Some(metadata.to_string().into_bytes())
}

/// Converts an earlier attempt's report to Gradescope's `results.json` format. An autograder that limits the number of
/// submissions returns this earlier result when the student is over the limit.
fn results(report: &v1::CheckReport, with_private: bool) -> Value {
    let test = |test: &v1::TestResult| {
        let is_included = with_private || test.visibility() == v1::TestVisibility::Visible;
        let output = if is_included { test.output.as_str() } else { "" };
        json!({
            "name": test.name, "number": test.number, "tags": test.tags, "output": output,
            "score": number(test.score), "max_score": number(test.max_score),
            "status": if test.passed { "passed" } else { "failed" },
            "visibility": match test.visibility() {
                v1::TestVisibility::Visible => "visible",
                v1::TestVisibility::AfterDueDate => "after_due_date",
                v1::TestVisibility::AfterPublished => "after_published",
                v1::TestVisibility::Hidden | v1::TestVisibility::Unspecified => "hidden",
            },
        })
    };
    let tests: Vec<Value> = report.tests.iter().map(test).collect();
    let mut results =
        json!({"score": number(report.score), "output": report.output, "tests": tests, "leaderboard": []});

    let kept: BTreeMap<String, Value> = serde_json::from_str(&report.extra_data).unwrap_or_default();
    for (pointer, data) in kept.into_iter().filter(|_| with_private) {
        if let Some(Value::Object(owner)) = results.pointer_mut(&pointer) {
            owner.insert("extra_data".into(), data);
        }
    }
    results
}

/// Returns the `extra_data` of a report and of its tests, each by the JSON pointer to its owner in `results.json`.
pub fn extra_data(report: &Report) -> String {
    let of_tests = report.tests.iter().enumerate();
    let of_tests =
        of_tests.filter_map(|(index, it)| Some((format!("/tests/{index}"), it.extra_fields.get("extra_data")?)));
    let mut kept: BTreeMap<String, &Value> = of_tests.chain([(String::new(), &report.extra_data)]).collect();
    kept.retain(|_, data| !data.is_null());
    if kept.is_empty() { String::new() } else { json!(kept).to_string() }
}

fn number(score: i64) -> Value {
    points::format(score).parse::<f64>().unwrap_or_default().into()
}

/// Derives a stable number from an id, because Gradescope's ids are numbers.
fn id(text: &str) -> u32 {
    blake3::hash(text.as_bytes()).as_bytes().first_chunk().map_or(0, |bytes| u32::from_be_bytes(*bytes)) >> 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_and_points_use_gradescope_formats() {
        let earlier = vec![v1::EarlierAttempt::default()];
        let facts = v1::CheckMetadata { submitted_at_ms: 1_500, points: 200_000, earlier, ..Default::default() };
        let lease =
            v1::CheckLease { metadata: Some(facts), checker: Some(v1::Checker::default()), ..Default::default() };
        let written: Value = serde_json::from_slice(&to_gradescope(&lease, true).unwrap()).unwrap();
        assert_eq!(written["created_at"], "1970-01-01T00:00:01.500000+00:00");
        assert_eq!(written["assignment"]["due_date"], "2100-01-01T00:00:00.000000+00:00");
        assert_eq!(written["assignment"]["total_points"], "20.0");
        assert_eq!(written["previous_submissions"][0]["autograder_error"], true);
    }

    #[test]
    fn next_run_gets_the_extra_data() {
        let written = json!({"extra_data": {"tokens": 2}, "tests": [{"score": 1}, {"score": 1, "extra_data": [7]}]});
        let report = lectern_runner::contracts::parse_results(written.to_string().as_bytes()).unwrap();
        let stored = super::super::report::to_proto_report(report, false);

        let next = results(&stored, true);
        assert_eq!((&next["extra_data"], &next["tests"][1]["extra_data"]), (&written["extra_data"], &json!([7])));
        assert!(!results(&stored, false).to_string().contains("extra_data"));
    }

    #[test]
    fn sis_id_and_hidden_output_can_be_withheld() {
        let test = |output: &str, visibility: v1::TestVisibility| v1::TestResult {
            output: output.into(),
            visibility: visibility.into(),
            score: 75_000,
            ..Default::default()
        };
        let tests = vec![
            test("public", v1::TestVisibility::Visible),
            test("secret", v1::TestVisibility::Hidden),
            test("secret", v1::TestVisibility::AfterDueDate),
        ];
        let report = Some(v1::CheckReport { tests, ..Default::default() });
        let facts = v1::CheckMetadata {
            earlier: vec![v1::EarlierAttempt { report, ..Default::default() }],
            submitters: vec![v1::CheckSubmitter { sis_id: "secret".into(), ..Default::default() }],
            ..Default::default()
        };
        let lease =
            v1::CheckLease { metadata: Some(facts), checker: Some(v1::Checker::default()), ..Default::default() };
        for (with_private, secrets) in [(true, 3), (false, 0)] {
            let written = String::from_utf8(to_gradescope(&lease, with_private).unwrap()).unwrap();
            assert_eq!(["secret", "public", "7.5"].map(|text| written.matches(text).count()), [secrets, 1, 3]);
        }
    }
}
