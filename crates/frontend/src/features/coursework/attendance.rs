//! Formats attendance as text, for both the command line and the terminal UI.

use lectern_proto::v1;

use crate::text;

/// Formats the code that students type to check in to a class, in two groups such as `482 913`.
pub fn format_code(code: &str) -> String {
    code.split_at_checked(3).map_or_else(|| code.to_owned(), |(first, last)| format!("{first} {last}"))
}

/// Describes the result of a student's check-in.
pub fn describe_check_in(response: &v1::CheckInResponse) -> String {
    let verb = if response.repeated { "You are already checked in" } else { "Checked in" };
    let guest = match response.guest_in.as_str() {
        "" => String::new(),
        section => format!(", as a guest of {}", text::clean(section)),
    };
    let points = response.score.map_or_else(
        || "You see the points once they are posted.".to_owned(),
        |score| format!("{} of {}.", text::points(score), text::with_points(response.points_possible)),
    );
    format!("{verb} to {} in {}{guest}. {points}", response.title, response.course_slug)
}

/// Returns a student's attendance as a word.
pub fn state(row: &v1::AttendanceRow) -> &'static str {
    match row.presence() {
        v1::Presence::Present => "present",
        _ if row.excused => "excused",
        v1::Presence::Absent => "absent",
        v1::Presence::Unspecified => "",
    }
}

/// Says how a student checked in, such as `code, guest of Lab 102`.
pub fn note(row: &v1::AttendanceRow) -> String {
    let guest = (!row.guest_in.is_empty()).then(|| format!("guest of {}", text::clean(&row.guest_in)));
    row.by_code.then(|| "code".to_owned()).into_iter().chain(guest).collect::<Vec<_>>().join(", ")
}

/// Summarizes a class's attendance, such as `12 present, 2 absent, 3 not marked`.
pub fn summary<'a>(rows: impl Iterator<Item = &'a v1::AttendanceRow>) -> String {
    let states: Vec<&str> = rows.map(state).collect();
    let count = |wanted: &str| states.iter().filter(|state| **state == wanted).count();
    format!("{} present, {} absent, {} not marked", count("present"), count("absent"), count(""))
}
