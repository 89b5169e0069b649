//! Makes sections of a column that the user names, such as `Groups` in Moodle's list of participants.

use crate::spreadsheet::Line;

use crate::sis::columns::{Column, Columns};
use crate::sis::files::{FileError, Notes};
use crate::sis::groups;
use crate::sis::people::Person;

/// The column of a class list that holds the sections. By default it is found by its header.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SectionColumn {
    /// The column's header. Its cells may list several groups, separated by commas.
    pub title: String,
    /// Only the groups whose name starts with this are sections.
    pub group_prefix: String,
}

impl SectionColumn {
    /// Makes this column the one of the sections, and leaves at most one group in each of its cells.
    pub(super) fn apply(
        &self,
        columns: &mut Columns,
        lines: &mut [Line],
        notes: &mut Notes<'_>,
    ) -> Result<(), FileError> {
        if self.title.is_empty() {
            suggest_groups(columns, lines, notes);
            return Ok(());
        }
        let Some(at) = columns.use_as_sections(&self.title) else {
            let problem = format!("has no column `{}`; its columns are `{}`", self.title, columns.titles.join("`, `"));
            return Err(FileError { file: notes.file.into(), problem });
        };

        let mut has_sections = false;
        for line in lines.iter_mut().filter(|line| at < line.cells.len()) {
            let section = match groups::choose(line.cell(at), &self.group_prefix) {
                Ok(section) => section.to_owned(),
                Err(several) => {
                    let name = Person::from_row(columns, line).name;
                    notes.add_skipped(line.line, &name, format!("{several}. Only the section is left out"));
                    String::new()
                }
            };
            has_sections |= !section.is_empty();
            line.cells[at] = section;
        }

        if !has_sections && !self.group_prefix.is_empty() {
            notes.add_once(0, &format!("nobody has a single group that starts with `{}`", self.group_prefix));
        }
        Ok(())
    }
}

fn suggest_groups(columns: &Columns, lines: &[Line], notes: &mut Notes<'_>) {
    if let Some(at) = columns.group_lists()
        && !columns.has(Column::Section)
        && lines.iter().any(|line| !groups::is_nothing(line.cell(at)))
    {
        let title = &columns.titles[at];
        let message = format!("to make sections of the groups, name the section column (--section-column {title})");
        notes.add_once(0, &message);
    }
}
