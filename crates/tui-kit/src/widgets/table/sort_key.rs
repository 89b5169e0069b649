//! Orders the rows of a column that has no comparison function, by what its cells show.

use crate::text;

/// The units of [`text::size`], each 1,024 times the one before.
const SIZE_UNITS: [&str; 4] = [" KiB", " MiB", " GiB", " TiB"];
/// Numbers are compared to this many decimal places.
const DECIMALS: usize = 4;

/// A run of a cell's text. Numbers come before words.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Piece {
    Number(u128),
    Word(String),
}

/// Returns a key that ignores case and accents, and compares numbers and sizes by their value.
pub(super) fn of(cell: &str) -> Vec<Piece> {
    let mut pieces = Vec::new();
    let mut rest = cell.trim();
    while !rest.is_empty() {
        let word_end = rest.find(|c: char| c.is_ascii_digit()).unwrap_or(rest.len());
        if word_end > 0 {
            pieces.push(Piece::Word(text::folded(&rest[..word_end])));
            rest = &rest[word_end..];
            continue;
        }

        let whole = take_digits(&mut rest);
        let mut fraction = "";
        if let Some(after_point) = rest.strip_prefix('.') {
            rest = after_point;
            fraction = take_digits(&mut rest);
        }
        let value = format!("{whole}{fraction:0<DECIMALS$.DECIMALS$}").parse().unwrap_or(u128::MAX);
        let power = (1..).zip(SIZE_UNITS).find(|(_, unit)| rest.starts_with(unit)).map_or(0, |(power, _)| power);
        pieces.push(Piece::Number(value.saturating_mul(1024_u128.pow(power))));
    }
    pieces
}

fn take_digits<'t>(rest: &mut &'t str) -> &'t str {
    let (digits, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
    *rest = after;
    digits
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn orders_numbers_sizes_and_names() {
        let sizes = [900, 2_000, 30_000, 2_000_000].map(text::size);
        let ascending: [&[&str]; 3] = [
            &["", "7.25/10", "7.5/10", "10/10"],
            &["hw2", "HW10", "Ødegaard", "zoe"],
            &sizes.each_ref().map(String::as_str),
        ];
        for cells in ascending {
            assert!(cells.is_sorted_by(|a, b| of(a) < of(b)), "{cells:?}");
        }
    }
}
