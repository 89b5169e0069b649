//! Before format 11, an enrolment only recorded the student's last return to the course. Turns that time into an absence
//! with an unknown start.

use prost::Message;

use crate::migrations::rows;
use crate::store::StoreResult;
use crate::store::overlay::Overlay;
use crate::store::tables::Table;

#[derive(Message)]
struct Enrollment {
    #[prost(int64, optional, tag = "503")]
    back_at_ms: Option<i64>,
    /// The encoded absences.
    #[prost(bytes, repeated, tag = "1460")]
    absences: Vec<Vec<u8>>,
}

#[derive(Message)]
struct Absence {
    #[prost(int64, optional, tag = "2")]
    until_ms: Option<i64>,
}

pub(super) fn run(store: &mut Overlay<'_>, _format: u32) -> StoreResult<()> {
    rows::each(store, Table::Enrollments, &[], |store, key, ()| rows::update(store, Table::Enrollments, key, convert))
}

fn convert(enrollment: &mut Enrollment) {
    let until_ms = enrollment.back_at_ms.take();
    if until_ms.is_some() && enrollment.absences.is_empty() {
        enrollment.absences.push(Absence { until_ms }.encode_to_vec());
    }
}
