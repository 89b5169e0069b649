//! Lists what a bulk change would do, for the preview screen.

use std::path::PathBuf;

use lectern_frontend::session::{Query, Result, Session};
use lectern_frontend::text::format::points;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, EventKind};
use lectern_tables::sis::Excuse;
use lectern_tui_kit::operation::Ticket;

use super::{BulkChange, grade_file};
use crate::app::Cx;
use crate::grading::grades::EXCUSED_NOTE;
use crate::ui::import::{self, Counts, Import, Preview};
use crate::ui::import_rows;
use crate::ui::import_rows::with_notes;

/// What a bulk change would do.
#[derive(Clone, Debug, PartialEq)]
pub struct PreviewChange {
    pub change: BulkChange,
    /// The file to read its grades from, if it is an import.
    pub file: Option<PathBuf>,
}

impl Query for PreviewChange {
    type Output = Preview<BulkChange>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut change = self.change.clone();
        if let Some(path) = &self.file {
            let file = import_rows::read_file(path)?;
            change.import = grade_file::read(&file, (&change.course, &change.assignment), false, session).await?;
            change.import.choices = self.change.import.choices;
        }
        let (planned, response) = change.plan(session).await?;
        let rows = response.changes.iter().map(grade_row).chain(change.import.excuses.iter().map(excuse_row)).collect();
        let rows = with_notes(rows, &change.import.notes);
        Ok(Preview { change: BulkChange { planned: Some(planned), ..change }, rows, counts: counts(&response) })
    }
}

impl Import for BulkChange {
    fn title(&self) -> &'static str {
        match self.import.what {
            Some(What::Rule(_)) => "curve",
            Some(What::Undo(_)) => "undo",
            _ => "import",
        }
    }

    fn finished(response: v1::ChangeGradesResponse, cx: &mut Cx<'_>) {
        import::report(&counts(&response), cx);
    }

    fn preview_again(&self, cx: &mut Cx<'_>) -> Ticket<Preview<Self>> {
        // Scores by criterion are planned while the file is read, so they can't be previewed again without it.
        if !self.import.criteria.requests.is_empty() {
            return Ticket::default();
        }
        cx.fetch(PreviewChange { change: self.clone(), file: None })
    }
}

fn counts(response: &v1::ChangeGradesResponse) -> Counts {
    let about_curves = [
        (response.already_curved, "already curved"),
        (u32::from(response.is_repeated_curve), "curve given before, and not added again"),
        (response.curves_removed, "no longer curved"),
    ];

    let mut counts = vec![(response.changed, "changed"), (response.unchanged, "unchanged")];
    counts.extend(about_curves.into_iter().filter(|(count, _)| *count > 0));
    counts
}

fn grade_row(change: &v1::GradeChange) -> v1::ImportRow {
    let student = change.student.clone().unwrap_or_default();
    let points = |score: Option<i64>| score.map_or_else(|| "no grade".into(), points);
    let (before, after) = (points(change.before), points(change.after));
    let (action, message) = match (change.before, change.after) {
        _ if !change.kept.is_empty() => (v1::ImportAction::Unchanged, format!("stays {before}: {}", change.kept)),
        (None, _) => (v1::ImportAction::Create, after),
        (_, None) => (v1::ImportAction::Delete, format!("{before} is removed")),
        _ => (v1::ImportAction::Update, format!("{before} becomes {after}")),
    };
    let message = if change.excused && change.after.is_some() { format!("{message}; {EXCUSED_NOTE}") } else { message };
    let message = if change.note.is_empty() { message } else { format!("{message}; {}", change.note) };
    let subject = format!("{} {}", student.name, change.assignment_slug);
    v1::ImportRow { line: change.line, action: action.into(), subject, message }
}

/// Builds the preview row for an excused student.
fn excuse_row(excuse: &Excuse) -> v1::ImportRow {
    let subject = format!("{} {}", excuse.username, excuse.slug);
    v1::ImportRow { line: excuse.line, action: v1::ImportAction::Update.into(), subject, message: "is excused".into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn totals_say_what_a_curve_includes() {
        let response = v1::ChangeGradesResponse { changed: 3, already_curved: 2, ..Default::default() };
        assert_eq!(counts(&response), [(3, "changed"), (0, "unchanged"), (2, "already curved")]);
    }
}
