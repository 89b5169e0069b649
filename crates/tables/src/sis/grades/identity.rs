//! Finds the columns of a grades file that identify students, but have no English header.

use std::collections::{BTreeMap, BTreeSet};

use crate::spreadsheet::Line;

use super::columns::Columns;
use super::people::{name, sorted_words};
use super::{Reader, Student};
use crate::sis::columns::Column;
use crate::sis::files::FileError;
use crate::sis::{by_cells, translations};

impl Reader<'_> {
    /// Completes `columns`, which has those with known headers. `names` is the folded header.
    pub(super) fn identify_students(
        &mut self,
        header: &Line,
        names: &[String],
        rows: &[Line],
        columns: &mut Columns,
    ) -> Result<(), FileError> {
        let is_free: Vec<bool> = header.cells.iter().map(|head| !self.names_scores(head)).collect();
        if columns.full_name.is_none() && columns.last_name.is_none() {
            add_translated_names(names, &is_free, columns);
        }

        let candidates: Vec<usize> = (0..names.len()).filter(|at| is_free[*at] && !columns.identifies(*at)).collect();
        let known: Vec<Vec<&Student>> = rows.iter().map(|row| self.people.candidates(columns, row)).collect();
        let own: Vec<usize> =
            (0..names.len()).filter(|at| columns.identifies(*at) && Some(*at) != columns.canvas_id).collect();
        let found = by_cells::id_columns(&header.cells, rows, candidates.iter().copied(), &own, &known, &self.people);
        columns.recognized = found.map_err(|contradiction| FileError {
            file: self.notes.file.into(),
            problem: format!("{contradiction}; name the one whose scores these are `student`"),
        })?;

        let has_names = columns.full_name.is_some() || columns.last_name.is_some();
        let is_guess = columns.recognized.values().all(|column| column.is_guess);
        if let Some(at) = columns.recognized.keys().next()
            && is_guess
            && (has_names || !columns.ids.is_empty())
        {
            self.notes.add_once(0, &format!("the students were recognised by the column `{}`", header.cell(*at)));
        }

        // A file with a row for each score repeats every name.
        if has_names && columns.assignment_name.is_none() {
            let is_telling = |at: &usize| columns.recognized.contains_key(at) || by_cells::holds_addresses(rows, *at);
            let telling: Vec<usize> = candidates.into_iter().filter(is_telling).collect();
            columns.namesakes = namesakes(columns, rows, &telling);
        }
        Ok(())
    }
}

fn add_translated_names(names: &[String], is_free: &[bool], columns: &mut Columns) {
    for (column, at) in translations::find(names).into_iter().filter(|(_, at)| is_free[*at]) {
        match column {
            Column::FirstName => columns.first_name = columns.first_name.or(Some(at)),
            Column::LastName => columns.last_name = Some(at),
            Column::FullName => {
                columns.full_name = Some(at);
                columns.full_names.push(at);
            }
            _ => {}
        }
    }
}

/// Returns the names that occur in rows that differ in the columns `telling`.
fn namesakes(columns: &Columns, rows: &[Line], telling: &[usize]) -> BTreeSet<Vec<String>> {
    let mut first_rows: BTreeMap<Vec<String>, &Line> = BTreeMap::new();
    let mut namesakes = BTreeSet::new();
    for row in rows {
        let words = sorted_words(&name(columns, row));
        let first = *first_rows.entry(words.clone()).or_insert(row);
        if telling.iter().any(|at| !first.cell(*at).eq_ignore_ascii_case(row.cell(*at))) {
            namesakes.insert(words);
        }
    }
    namesakes
}
