//! Estimates how much memory a request will take once it is decoded.
//!
//! An empty list entry takes two bytes on the wire but more than a hundred in memory. The server limits the encoded
//! size of requests. That limit only bounds memory use if decoding can't expand a request too much.

use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};

/// The maximum ratio of decoded to encoded size. The highest ratio found for a legitimate request is just over 16, for
/// a bank of arithmetic questions with one-digit answers. A new field of `ItemContent` raises that ratio.
const MAX_GROWTH_FACTOR: usize = 17;
/// Extra bytes allowed for every request, because short requests can have a higher ratio.
const SLACK_BYTES: usize = 16 << 10;

/// A request message with a known memory layout. `build.rs` generates the implementations.
pub trait Request: prost::Message + Default {
    /// The memory layout of the message and its nested fields.
    const SHAPE: &'static Shape;
}

/// The memory layout of a message, or of one string in a repeated field.
#[derive(Debug)]
pub struct Shape {
    /// The in-memory size of the value itself, excluding its heap allocations.
    bytes: usize,
    /// The shapes of nested messages and repeated strings, by field number.
    parts: &'static [(u32, Shape)],
}

#[allow(clippy::all, clippy::pedantic)]
mod shapes {
    use super::{Request, Shape};

    include!(concat!(env!("OUT_DIR"), "/shapes.rs"));
}

/// Returns true if decoding the request would take more memory than a legitimate request of its size needs.
pub fn exceeds_memory_budget<Q: Request>(mut encoded: &[u8]) -> bool {
    let length = encoded.len();
    let mut budget = SLACK_BYTES + MAX_GROWTH_FACTOR * length;
    // Ignore malformed input here. The decoder stops at the same position and rejects it.
    let _ = Q::SHAPE.charge(&mut budget, &mut encoded, length);
    budget == 0
}

impl Shape {
    /// Subtracts the decoded size of the next `length` bytes from `budget`. Returns `None` if the budget runs out or
    /// the input is malformed.
    ///
    /// This mirrors prost, which allocates memory for a nested field before noticing that the field extends past the
    /// end of its parent message.
    fn charge(&self, budget: &mut usize, encoded: &mut &[u8], length: usize) -> Option<()> {
        let rest = encoded.len().checked_sub(length)?;
        if self.parts.is_empty() {
            *encoded = &encoded[length..];
        }
        while encoded.len() > rest {
            let (number, kind) = decode_key(encoded).ok()?;
            match self.parts.iter().find(|(field_number, _)| *field_number == number) {
                Some((_, part)) if kind == WireType::LengthDelimited => {
                    *budget = budget.saturating_sub(part.bytes);
                    if *budget == 0 {
                        return None;
                    }
                    let length = usize::try_from(decode_varint(encoded).ok()?).ok()?;
                    part.charge(budget, encoded, length)?;
                }
                _ => skip_field(kind, number, encoded, DecodeContext::default()).ok()?,
            }
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::v1::{
        CheckItemsRequest, FileDeclaration, GiveFeedbackRequest, ItemContent, ItemKind, ItemOption, NumericAnswer,
        PreviewFeedbackRequest, QuizEntry, QuizSettings, SetQuizRequest, StudentFeedback,
    };

    fn over_budget<Q: Request>(request: &Q) -> bool {
        exceeds_memory_budget::<Q>(&request.encode_to_vec())
    }

    fn check_items_request(items: Vec<ItemContent>) -> CheckItemsRequest {
        CheckItemsRequest { course: "cs101".into(), items }
    }

    #[test]
    fn empty_entries_exceed_budget_at_any_depth() {
        let options = vec![ItemOption::default(); 10_000];
        let texts = ItemContent { accepted: vec![String::new(); 10_000], ..ItemContent::default() };
        let empty = vec![ItemContent::default(); 1_000];
        assert!(over_budget(&check_items_request(vec![ItemContent { options, ..ItemContent::default() }])));
        assert!(over_budget(&check_items_request([vec![texts], empty.clone()].concat())));
        assert!(over_budget(&check_items_request(empty)));
    }

    #[test]
    fn legitimate_requests_fit_budget() {
        let sum = ItemContent {
            kind: ItemKind::Numeric.into(),
            prompt: "1+1".into(),
            numbers: vec![NumericAnswer { value: "2".into(), ..NumericAnswer::default() }],
            points: crate::POINT,
            ..ItemContent::default()
        };
        assert!(!over_budget(&check_items_request(vec![sum; 10_000])));
        let entries = (1..=200).map(|item| QuizEntry { item, ..QuizEntry::default() }).collect();
        let settings = Some(QuizSettings { entries, ..QuizSettings::default() });
        assert!(!over_budget(&SetQuizRequest { settings, ..SetQuizRequest::default() }));
    }

    #[test]
    fn forged_field_length_cannot_bypass_budget() {
        let files = vec![FileDeclaration::default(); 10_000];
        let students = vec![StudentFeedback { files, ..StudentFeedback::default() }];
        let feedback = Some(GiveFeedbackRequest { students, ..GiveFeedbackRequest::default() });
        let mut encoded = PreviewFeedbackRequest { feedback }.encode_to_vec();
        // Make the 20,000-byte feedback field claim a length of one byte.
        encoded[1..4].copy_from_slice(&[0x81, 0x80, 0]);
        assert!(exceeds_memory_budget::<PreviewFeedbackRequest>(&encoded));
        assert!(PreviewFeedbackRequest::decode(&*encoded).is_err());
    }
}
