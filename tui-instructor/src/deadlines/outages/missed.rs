//! The words for the students who missed a date, which the command and the screen share.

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

/// Counts late and missing work. Returns `None` if there is neither.
pub(super) fn summary(missed: &[MissedDate]) -> Option<String> {
    let count = |kind: MissedDateKind| missed.iter().filter(|it| it.kind() == kind).count();
    let absent = count(MissedDateKind::NotSubmitted);
    let late = missed.len() - absent;

    let still_late = match count(MissedDateKind::StillLate) {
        0 => String::new(),
        count => format!(" ({count} even once extended)"),
    };
    (!missed.is_empty()).then(|| format!("{late} submitted late{still_late}, {absent} not at all"))
}
