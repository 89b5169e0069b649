//! One known mistake for each law. A test switches each on, and requires that its law notices.
//!
//! A mistake alters commands on their way into the domain, or responses on their way out. To the laws this looks like
//! a faulty server, and the product needs no code for it.

use std::any::Any;

use lectern_lms::testing::token;
use lectern_proto::internal::v1::{Command, command::Body};
use lectern_proto::v1::{self, change_grades_request::What};

use crate::class::{INSTRUCTOR, LIMITED_TA, Name, TA};
use crate::term::Term;
use crate::{Law, client};

pub(crate) fn in_command(term: &Term, command: &mut Command) {
    let (Some(law), Some(body)) = (term.mistake, &mut command.body) else { return };
    match (law, body) {
        // A change of rules assumes consent.
        (Law::Consent, Body::UpdateAssignment(it)) => it.lower = true,
        (Law::Consent, Body::UpdateGradingPolicy(it)) => it.lower = true,
        // Grading asks for staff, and forgets the sections.
        (Law::Reach, Body::SetGrade(_)) if command.token_id == token(LIMITED_TA) => command.token_id = token(TA),
        // Feedback enters the score again, after its deduction.
        (Law::Origin, Body::GiveFeedback(it)) => {
            for student in &mut it.students {
                let grade = client::cell(&it.assignment, &student.user).and_then(|cell| term.grade(cell));
                student.score = student.score.or(grade.map(|grade| grade.score));
            }
        }
        // An import loses half points.
        (Law::RoundTrip, Body::ChangeGrades(v1::ChangeGradesRequest { what: Some(What::Csv(csv)), .. })) => {
            *csv = String::from_utf8_lossy(csv).replace(".5,", ",").into();
        }
        // New work joins a group without being asked to.
        (Law::NeutralChange, Body::CreateAssignment(v1::CreateAssignmentRequest { settings: Some(it), .. }))
            if it.group.is_empty() =>
        {
            it.group = "homework".into();
            it.points_possible += lectern_proto::POINT;
        }
        // Work that the staff enter is dated when they enter it.
        (Law::EqualRoutes, Body::SubmitForStudent(it)) => it.submitted_at_ms = None,
        // An excuse is stored as a score of 0.
        (Law::Bounds, Body::SetOverride(it)) if it.settings.is_some_and(|settings| settings.excused) => {
            let zero = command!(SetGrade { assignment: &it.assignment, user: &it.user });
            command.body = Some(client::complete(term, INSTRUCTOR, zero));
        }
        // A submission's idempotency key is not recorded.
        (Law::Repetition, Body::Submit(_)) => command.idempotency_key.clear(),
        _ => {}
    }
}

pub(crate) fn in_response(term: &Term, who: Name, response: &mut dyn Any) -> Option<()> {
    match term.mistake? {
        // A preview omits its last row.
        Law::Preview => drop(response.downcast_mut::<v1::PreviewRuleChangesResponse>()?.scores.pop()),
        // A student's total includes unposted scores.
        Law::Secrecy => {
            let grades = response.downcast_mut::<v1::ListMyGradesResponse>()?;
            grades.current_score = term.row(who)?.current_score;
        }
        // The late warning counts a late day that the student doesn't have.
        Law::Forecast => {
            let terms =
                response.downcast_mut::<v1::GetAssignmentResponse>()?.assignment.as_mut()?.late_terms.as_mut()?;
            *terms.payers.first_mut()?.units.get_or_insert(0) += 1;
        }
        // Missing work is forgotten when a student returns.
        Law::Absence => {
            let row = response.downcast_mut::<v1::GetStudentResponse>()?.gradebook.as_mut()?.rows.first_mut()?;
            term.enrollment(term.ids.student(&row.student.as_ref()?.user_id)?)?.absences.first()?.until_ms?;
            row.cells.iter_mut().filter(|cell| cell.missing).for_each(|cell| cell.score = None);
        }
        // The list of submissions shows scores before their deductions.
        Law::Agreement => {
            let rows = &mut response.downcast_mut::<v1::ListSubmissionsResponse>()?.submissions;
            rows.iter_mut().filter_map(|row| row.grade.as_mut()).for_each(|grade| grade.score = grade.entered_score);
        }
        _ => {}
    }
    Some(())
}
