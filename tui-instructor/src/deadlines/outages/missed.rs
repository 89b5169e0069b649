//! The words for the students who missed a date, which the command and the screen share.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::v1::{MissedDate, MissedDateKind};

/// Stands for a student's name while their assignment is graded anonymously.
pub(super) const NAME_HIDDEN: &str = "name hidden";

/// Says what became of a student's work.
pub(super) fn label(kind: MissedDateKind) -> &'static str {
    match kind {
        MissedDateKind::LateUntilExtended => "late; on time once extended",
        MissedDateKind::StillLate => "late even once extended",
        MissedDateKind::LateWorkRequest => "late-work request to decide",
        MissedDateKind::NotSubmitted => "not submitted",
        MissedDateKind::Unspecified => "",
    }
}

/// Counts the students with late work, and those with missing work. Returns `None` if there are neither.
pub(super) fn summary(missed: &[MissedDate]) -> Option<String> {
    use MissedDateKind::{LateUntilExtended, LateWorkRequest, NotSubmitted, StillLate};

    let late = students(missed, &[LateUntilExtended, StillLate, LateWorkRequest]);
    let absent = students(missed, &[NotSubmitted]);
    let still_late = match students(missed, &[StillLate]) {
        0 => String::new(),
        count => format!(" ({count} even once extended)"),
    };
    (!missed.is_empty()).then(|| format!("{late} submitted late{still_late}, {absent} not at all"))
}

/// Says that the extension doesn't decide late-work requests. Returns `None` if there are none.
pub(super) fn requests_note(missed: &[MissedDate]) -> Option<String> {
    let count = missed.iter().filter(|it| it.kind() == MissedDateKind::LateWorkRequest).count();
    let requests = lectern_frontend::text::count(count, "late-work request", "late-work requests");
    (count > 0).then(|| format!("You still need to grant or decline {requests}."))
}

/// Counts each student once, however many assignments they missed. Hidden names can't be told apart, so they count as
/// the most that any one assignment has.
fn students(missed: &[MissedDate], kinds: &[MissedDateKind]) -> usize {
    let mut named = BTreeSet::new();
    let mut hidden: BTreeMap<&str, usize> = BTreeMap::new();
    for row in missed.iter().filter(|row| kinds.contains(&row.kind())) {
        if let Some(student) = &row.student {
            named.insert(&student.username);
        } else {
            *hidden.entry(&row.assignment_slug).or_default() += 1;
        }
    }
    hidden.into_values().fold(named.len(), usize::max)
}
