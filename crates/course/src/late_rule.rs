//! Serialises a late rule as an object of its options, such as `{"steps": "deduct=10,every=1d", "closes": "2d"}`.

// serde always passes fields by reference.
#![allow(clippy::ref_option)]

use std::collections::BTreeMap;

use lectern_grading::late_text;
use lectern_proto::v1::LateRule;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};

pub fn serialize<S: Serializer>(rule: &Option<LateRule>, serializer: S) -> Result<S::Ok, S::Error> {
    rule.as_ref().map(|rule| BTreeMap::from_iter(late_text::changed_options(rule))).serialize(serializer)
}

pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<LateRule>, D::Error> {
    let Some(options) = Option::<BTreeMap<String, String>>::deserialize(deserializer)? else { return Ok(None) };
    let mut rule = LateRule::default();
    for (name, value) in options {
        late_text::set_option(&mut rule, &name, &value).map_err(D::Error::custom)?;
    }
    Ok(Some(rule))
}
