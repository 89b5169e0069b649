//! Validates a rubric's criteria and their levels.

use std::collections::BTreeSet;

use lectern_grading::points;
use lectern_proto::v1::{Criterion, RatingLevel, Scoring};

use crate::store::phrases::names;
use crate::store::prelude::*;

/// Validates the criteria and returns them normalized for storage.
pub(super) fn validate_criteria(criteria: &[Criterion]) -> Result<Vec<Criterion>> {
    if criteria.len() > limits::CRITERIA {
        return refuse(because::too_many_criteria(&limits::CRITERIA));
    }

    let mut keys = BTreeSet::new();
    let mut validated = Vec::new();
    for criterion in criteria {
        let criterion = validate_criterion(criterion)?;
        if !keys.insert(criterion.key.clone()) {
            return refuse(because::criterion_key_taken(&criterion.key));
        }
        validated.push(criterion);
    }
    Ok(validated)
}

fn validate_criterion(criterion: &Criterion) -> Result<Criterion> {
    validate::slug(&names::criterion_key(), &criterion.key)?;
    let key = &criterion.key;
    let title = validate::line(&names::title_of(&key), &criterion.title)?;
    validate::body(&names::description_of(&key), &criterion.description, limits::MARK_COMMENT_BYTES)?;
    validate::points(&names::points_of(&key), criterion.points)?;

    let scoring = match Scoring::try_from(criterion.scoring) {
        Ok(Scoring::Unspecified) => Scoring::One,
        Ok(scoring) => scoring,
        Err(_) => return refuse(because::unknown_scoring(&key)),
    };
    if criterion.levels.is_empty() && scoring != Scoring::One {
        return refuse(because::no_levels(&key));
    }
    if criterion.levels.len() > limits::RATING_LEVELS {
        return refuse(because::too_many_levels(&key, &limits::RATING_LEVELS));
    }

    let mut keys = BTreeSet::new();
    let mut levels = Vec::new();
    for level in &criterion.levels {
        let level = validate_level(criterion, level)?;
        if !keys.insert(level.key.clone()) {
            return refuse(because::level_key_taken(&key, &level.key));
        }
        levels.push(level);
    }

    Ok(Criterion { title, levels, scoring: scoring.into(), ..criterion.clone() })
}

fn validate_level(criterion: &Criterion, level: &RatingLevel) -> Result<RatingLevel> {
    let criterion_key = &criterion.key;
    let key = &level.key;
    validate::slug(&names::level_key(&criterion_key), key)?;
    let title = validate::line(&names::level_title(&criterion_key, &key), &level.title)?;
    validate::body(&names::level_description(&criterion_key, &key), &level.description, limits::MARK_COMMENT_BYTES)?;

    if !(0..=criterion.points).contains(&level.points) {
        let max = points::format(criterion.points);
        return refuse(because::rubric_points(&criterion_key, &key, &max));
    }
    Ok(RatingLevel { title, ..level.clone() })
}
