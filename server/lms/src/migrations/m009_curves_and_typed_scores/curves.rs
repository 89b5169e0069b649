//! Builds an assignment's curves from the copies that its grades had, so that each grade gets exactly its own again.
//!
//! Equal copies become one curve that lists their students. The most common copy of a class's curve is for everybody
//! else too, so that it reaches later scores.

use std::collections::BTreeMap;

use prost::Message;

use super::records::{Curve, Curved, Curves, Grade};

/// Sorts the curves of each student as their grade had them. That is by age, unless a copy was put before an older curve.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Position {
    /// The newest change among this curve and those before it.
    newest_id: String,
    /// The number of curves since that of `newest_id`.
    distance: usize,
    /// The encoded curve, which tells unequal copies apart.
    curve: Vec<u8>,
}

/// The curves of one assignment's grades.
#[derive(Default)]
pub(super) struct Class {
    curves: BTreeMap<Position, Curve>,
}

impl Class {
    pub(super) fn add(&mut self, grade: &Grade) {
        if let Some(curved) = &grade.curved {
            self.add_list(grade, curved, grade.held());
        }
        if let Some(curved) = grade.replaced.as_ref().and_then(|replaced| replaced.curved.as_ref()) {
            self.add_list(grade, curved, grade.dropped());
        }
    }

    fn add_list<'a>(&mut self, grade: &Grade, curved: &Curved, list: impl Iterator<Item = &'a Curve>) {
        let mut newest_id = "";
        let mut distance = 0;
        let uncurved = grade.entered_score - grade.points_deducted - curved.points;

        for stored in list {
            distance += 1;
            if stored.origin_id() > newest_id {
                newest_id = stored.origin_id();
                distance = 0;
            }

            let mut curve = rescale(stored, curved.out_of);
            curve.out_of = grade.points_possible.unwrap_or(curved.out_of);
            // Once a grade had a curve, it kept it even if its score fell to 0.
            curve.skips_zeros &= uncurved > 0 || curved.points == 0;

            let position = Position { newest_id: newest_id.into(), distance, curve: curve.encode_to_vec() };
            self.curves.entry(position).or_insert(curve).user_ids.push(grade.user_id.clone());
        }
    }

    pub(super) fn finish(self) -> Curves {
        let all: Vec<Curve> = self.curves.into_values().collect();
        let mut curves = Vec::new();
        for (index, curve) in all.iter().enumerate() {
            let copies = || all.iter().enumerate().filter(|(_, other)| other.origin_id() == curve.origin_id());
            let originals = copies().filter(|(_, other)| other.original_change_id.is_empty());
            let most_common = originals.max_by_key(|(_, other)| other.user_ids.len()).map(|(index, _)| index);

            let mut curve = curve.clone();
            curve.is_for_class &= most_common == Some(index);
            if curve.is_for_class {
                let others = copies().filter(|(other_index, _)| *other_index != index);
                curve.except_user_ids.retain(|user_id| !curve.user_ids.contains(user_id));
                curve.except_user_ids.extend(others.flat_map(|(_, other)| other.user_ids.clone()));
                curve.user_ids.clear();
            }

            curve.except_user_ids.sort();
            curve.user_ids.sort();
            curves.push(curve);
        }
        Curves { curves }
    }
}

impl Curves {
    /// Returns the ids of the class's curves that would now reach a grade, although it never had them.
    pub(super) fn missed_by(&self, grade: &Grade) -> Vec<String> {
        let is_for_missing_work = grade.automatic && grade.attempt == 0;
        let is_zero = grade.entered_score == grade.points_deducted;

        let mut ids = Vec::new();
        for curve in self.curves.iter().filter(|curve| curve.is_for_class) {
            let had_it = grade.held().chain(grade.dropped()).any(|it| it.origin_id() == curve.change_id);
            let is_excepted = curve.except_user_ids.binary_search(&grade.user_id).is_ok();
            let is_left_alone = is_for_missing_work || (is_zero && curve.skips_zeros && grade.curved.is_none());
            if !had_it && !is_excepted && !is_left_alone {
                ids.push(curve.change_id.clone());
            }
        }
        ids
    }
}

/// Returns the curve with the numbers that it had for a raw score out of `possible`.
fn rescale(stored: &Curve, possible: i64) -> Curve {
    let scale = |amount: i64| {
        if stored.out_of <= 0 {
            return amount;
        }
        let former = i128::from(stored.out_of);
        let share = (2 * i128::from(amount.abs()) * i128::from(possible) + former) / (2 * former);
        i64::try_from(share).map_or(amount, |share| share * amount.signum())
    };

    let mut curve = stored.clone();
    curve.add = curve.add.map(scale);
    curve.at_least = curve.at_least.map(scale);
    curve.max_score = scale(curve.max_score);
    if let Some(factor) = &mut curve.factor {
        factor.step = scale(factor.step);
    }
    curve
}
