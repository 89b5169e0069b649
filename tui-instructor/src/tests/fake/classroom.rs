//! Sample data for attendance and a running exam.

use lectern_proto::POINT;
use lectern_proto::v1::{self, ExamineeState};

use super::NOW;

/// Returns each sample student with their sections. There are no students unless `busy` is true.
fn students(busy: bool) -> impl Iterator<Item = (Option<v1::PersonRef>, Vec<String>)> {
    let all = [("ada", "Ada Lovelace", "Lab 1"), ("bob", "Bob Kahn", "Lab 2"), ("cy", "Cy Young", "Lab 2")];
    all.into_iter().filter(move |_| busy).map(|(username, name, section)| {
        let person = v1::PersonRef { user_id: format!("id-{username}"), username: username.into(), name: name.into() };
        (Some(person), vec![section.to_owned()])
    })
}

pub fn attendance(busy: bool) -> v1::ListAttendanceResponse {
    let rows = students(busy).map(|(student, sections)| v1::AttendanceRow { student, sections, ..Default::default() });
    let code =
        v1::RoomCode { code: "482913".into(), section: "Lab 2".into(), expires_at_ms: NOW + 300_000, score: POINT };
    v1::ListAttendanceResponse { rows: rows.collect(), codes: vec![code], now_ms: NOW, ..Default::default() }
}

pub fn examinees(busy: bool) -> v1::ListExamineesResponse {
    let states = [ExamineeState::InProgress, ExamineeState::Submitted, ExamineeState::NotStarted];
    let examinees = students(busy).zip(states).map(|((student, sections), state)| v1::Examinee {
        student,
        sections,
        state: state.into(),
        ends_at_ms: Some(NOW + 600_000),
        sees_results: state == ExamineeState::Submitted,
        ..Default::default()
    });
    v1::ListExamineesResponse { examinees: examinees.collect(), now_ms: NOW, ..Default::default() }
}
