//! Estimates token counts to fit a prompt into the model's context, and detects truncated prompts.
//!
//! Ollama cuts off the start of an overlong prompt and still returns HTTP 200. A long paste could therefore silently
//! push the tutor's policy instructions out of the prompt. To prevent this, the tutor estimates a prompt's size before
//! sending it. Afterwards, the tutor compares the estimate with the token count that the model reports. The reported
//! counts also calibrate the estimate.

/// The initial estimate of bytes per token. The value is low because small models fit fewer bytes into a token for code
/// and non-English text.
const INITIAL_BYTES_PER_TOKEN: f64 = 3.0;
/// The allowed range for the calibrated estimate.
const BYTES_PER_TOKEN: std::ops::RangeInclusive<f64> = 1.0..=6.0;
/// The tokens that a chat template adds to each message.
const TOKENS_PER_MESSAGE: f64 = 8.0;
/// The weight of each new observation in the estimate's moving average.
const LEARNING_RATE: f64 = 0.2;
/// The fraction of the budget left unused, in case the estimate is too low.
const MARGIN: f64 = 0.1;
/// A prompt is considered truncated if the model's token count is below this fraction of the estimate.
const TRUNCATION_THRESHOLD: f64 = 0.5;

/// Estimates token counts from byte counts. It is calibrated with the counts that the model reports.
#[derive(Debug, Clone, PartialEq)]
pub struct Estimate {
    bytes_per_token: f64,
}

impl Default for Estimate {
    fn default() -> Estimate {
        Estimate { bytes_per_token: INITIAL_BYTES_PER_TOKEN }
    }
}

/// The model counted far fewer tokens than were sent, so the prompt was truncated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "the model saw {counted} tokens of about {expected}: its context is smaller than num_ctx says, and it lost the beginning"
)]
pub struct PromptTruncated {
    /// The number of tokens that the model counted.
    pub counted: u64,
    /// The estimated number of tokens sent.
    pub expected: u64,
}

impl Estimate {
    /// Estimates the tokens in a prompt with the given total size and number of messages.
    pub fn tokens(&self, bytes: usize, messages: usize) -> f64 {
        as_f64(bytes) / self.bytes_per_token + as_f64(messages) * TOKENS_PER_MESSAGE
    }

    /// Estimates how many bytes of a single message fit into `tokens`, leaving a safety margin.
    pub fn bytes(&self, tokens: usize) -> usize {
        let tokens = as_f64(tokens) * (1.0 - MARGIN) - TOKENS_PER_MESSAGE;
        as_count(tokens * self.bytes_per_token)
    }

    /// Returns the chat template's overhead per message, converted to bytes of text.
    pub fn message_overhead_bytes(&self) -> usize {
        as_count((TOKENS_PER_MESSAGE * self.bytes_per_token).ceil())
    }

    /// Calibrates the estimate with the model's token count for a prompt. If the prompt was truncated, returns an error
    /// and leaves the estimate unchanged.
    pub fn calibrate(&mut self, bytes: usize, messages: usize, counted: u64) -> Result<(), PromptTruncated> {
        // The model may count zero tokens if it has the prompt cached from the previous request.
        if counted == 0 || bytes == 0 {
            return Ok(());
        }
        let expected = self.tokens(bytes, messages);
        #[allow(clippy::cast_precision_loss)]
        let tokens = counted as f64;
        if tokens < expected * TRUNCATION_THRESHOLD {
            return Err(PromptTruncated { counted, expected: as_count(expected) as u64 });
        }
        let text_tokens = (tokens - as_f64(messages) * TOKENS_PER_MESSAGE).max(1.0);
        let observed = as_f64(bytes) / text_tokens;
        let next = self.bytes_per_token + LEARNING_RATE * (observed - self.bytes_per_token);
        self.bytes_per_token = next.clamp(*BYTES_PER_TOKEN.start(), *BYTES_PER_TOKEN.end());
        Ok(())
    }
}

#[expect(clippy::cast_precision_loss, reason = "a prompt is far too small for that")]
fn as_f64(count: usize) -> f64 {
    count as f64
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it rounds down, and to no less than 0")]
fn as_count(estimate: f64) -> usize {
    estimate as usize
}

/// Truncates `text` to at most `bytes` bytes, at a character boundary. Also returns whether the whole text fit.
pub fn truncate(text: &str, bytes: usize) -> (&str, bool) {
    let end = text.floor_char_boundary(bytes);
    (&text[..end], end == text.len())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn estimate_converges_to_model_count() {
        let mut estimate = Estimate::default();
        for _ in 0..40 {
            estimate.calibrate(4_400, 2, 1_016).expect("not cut");
        }
        let tokens = estimate.tokens(4_400, 2);
        assert!((tokens - 1_016.0).abs() < 20.0, "{tokens}");
    }

    #[test]
    fn truncated_prompt_is_an_error_and_leaves_estimate_unchanged() {
        let mut estimate = Estimate::default();
        let cut = estimate.calibrate(30_000, 2, 2_048).expect_err("cut");
        assert_eq!((cut.counted, cut.expected), (2_048, 10_016));
        assert_eq!(estimate, Estimate::default());
    }

    proptest! {
        #[test]
        fn budget_in_bytes_never_exceeds_budget_in_tokens(tokens in 0usize..100_000, counts in prop::collection::vec(1u64..5_000, 0..20)) {
            let mut estimate = Estimate::default();
            for counted in counts {
                let _ = estimate.calibrate(3_000, 1, counted);
            }
            let bytes = estimate.bytes(tokens);
            prop_assert!(bytes == 0 || estimate.tokens(bytes, 1) <= as_f64(tokens));
        }

        #[test]
        fn truncate_returns_prefix(text in ".{0,60}", bytes in 0usize..80) {
            let (capped, all) = truncate(&text, bytes);
            prop_assert!(text.starts_with(capped) && capped.len() <= bytes);
            prop_assert_eq!(all, capped == text);
        }
    }
}
