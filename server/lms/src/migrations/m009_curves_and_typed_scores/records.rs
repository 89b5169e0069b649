//! The fields that this migration reads and writes, as formats 15 and 16 have them.

use prost::Message;

#[derive(Message)]
#[allow(clippy::struct_excessive_bools, reason = "the stored record has them")]
pub(super) struct Grade {
    #[prost(string, tag = "3")]
    pub user_id: String,
    #[prost(int64, tag = "4")]
    pub entered_score: i64,
    #[prost(int64, tag = "5")]
    pub points_deducted: i64,
    #[prost(uint32, tag = "11")]
    pub attempt: u32,
    #[prost(bool, tag = "13")]
    pub automatic: bool,
    #[prost(int64, optional, tag = "140")]
    pub points_possible: Option<i64>,
    #[prost(bool, tag = "400")]
    pub by_rubric: bool,

    #[prost(message, optional, tag = "1200")]
    pub curved: Option<Curved>,
    #[prost(message, optional, tag = "1201")]
    pub replaced: Option<Replaced>,
    #[prost(bool, tag = "1460")]
    pub typed_total: bool,
    #[prost(bytes = "vec", optional, tag = "1540")]
    pub quiz_curve: Option<Vec<u8>>,

    #[prost(int64, tag = "2400")]
    pub curve_points: i64,
    #[prost(string, repeated, tag = "2401")]
    pub skipped_curve_ids: Vec<String>,
    #[prost(bool, tag = "2403")]
    pub waived_by_final: bool,
}

impl Grade {
    pub(super) fn held(&self) -> impl Iterator<Item = &Curve> {
        self.curved.iter().flat_map(|curved| &curved.curves)
    }

    /// Returns the curves that a typed score has replaced.
    pub(super) fn dropped(&self) -> impl Iterator<Item = &Curve> {
        let replaced = self.replaced.iter().flat_map(|replaced| &replaced.curved).flat_map(|curved| &curved.curves);
        replaced.filter(|dropped| self.held().all(|held| held.origin_id() != dropped.origin_id()))
    }
}

#[derive(Message)]
pub(super) struct Curved {
    #[prost(message, repeated, tag = "1")]
    pub curves: Vec<Curve>,
    #[prost(int64, tag = "2")]
    pub points: i64,
    /// The points that the raw score is out of.
    #[prost(int64, tag = "3")]
    pub out_of: i64,
}

#[derive(Message)]
pub(super) struct Replaced {
    #[prost(int64, tag = "1")]
    pub adjustment: i64,
    #[prost(message, optional, tag = "3")]
    pub curved: Option<Curved>,
    #[prost(bool, tag = "4")]
    pub waived_by_import: bool,
}

#[derive(Clone, Message)]
pub(super) struct Curve {
    #[prost(string, tag = "1")]
    pub change_id: String,
    #[prost(int64, optional, tag = "2")]
    pub add: Option<i64>,
    #[prost(message, optional, tag = "3")]
    pub factor: Option<Factor>,
    #[prost(int64, optional, tag = "4")]
    pub at_least: Option<i64>,
    #[prost(int64, tag = "5")]
    pub max_score: i64,
    #[prost(int64, tag = "6")]
    pub out_of: i64,
    #[prost(bool, tag = "7")]
    pub is_for_class: bool,
    #[prost(int64, tag = "1401")]
    pub target_mean: i64,
    #[prost(string, tag = "1402")]
    pub section_id: String,
    #[prost(string, tag = "1403")]
    pub original_change_id: String,
    #[prost(bool, tag = "2301")]
    pub skips_zeros: bool,
    #[prost(string, repeated, tag = "2302")]
    pub except_user_ids: Vec<String>,
    #[prost(string, repeated, tag = "2400")]
    pub user_ids: Vec<String>,
}

impl Curve {
    /// Returns the id of the bulk change that added this curve, or the one that it is a copy of.
    pub(super) fn origin_id(&self) -> &str {
        if self.original_change_id.is_empty() { &self.change_id } else { &self.original_change_id }
    }
}

#[derive(Clone, Copy, Message)]
pub(super) struct Factor {
    #[prost(int64, tag = "1")]
    pub numerator: i64,
    #[prost(int64, tag = "2")]
    pub denominator: i64,
    #[prost(int64, tag = "3")]
    pub step: i64,
}

/// An assignment's curves.
#[derive(Message)]
pub(super) struct Curves {
    #[prost(message, repeated, tag = "1")]
    pub curves: Vec<Curve>,
}

#[derive(Message)]
pub(super) struct Marking {
    #[prost(int64, tag = "6")]
    pub adjustment: i64,
    #[prost(int64, tag = "1400")]
    pub granted_points: i64,
}

/// A grade that was saved for an undo.
#[derive(Message)]
pub(super) struct Saved {
    #[prost(bytes = "vec", optional, tag = "1")]
    pub before: Option<Vec<u8>>,
    #[prost(bytes = "vec", optional, tag = "1400")]
    pub replaced_curve: Option<Vec<u8>>,
    #[prost(bytes = "vec", optional, tag = "1401")]
    pub granted: Option<Vec<u8>>,
}

/// An attempt that the autograder has tested.
#[derive(Message)]
pub(super) struct Tested {
    #[prost(bytes = "vec", optional, tag = "4")]
    pub rerun: Option<Vec<u8>>,
}

#[derive(Message)]
pub(super) struct Rerun {
    #[prost(bytes = "vec", optional, tag = "6")]
    pub saved_grade: Option<Vec<u8>>,
}
