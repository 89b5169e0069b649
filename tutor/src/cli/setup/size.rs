//! Estimates a model's size from its name, because Ollama only reports the size once it is downloading.

/// Returns the approximate size in bytes, if the tag has the number of parameters, as in `llama3.1:8b-instruct-q8_0`.
pub(super) fn estimate(model: &str) -> Option<u64> {
    if model == "all-minilm" {
        return Some(46_000_000);
    }

    let tag = model.rsplit_once(':')?.1.to_lowercase();
    let parameters = tag.split('-').find_map(parameters)?;
    // Most tags without a quantization have 4 bits.
    let bits = tag.split('-').find_map(bits_per_parameter).unwrap_or(5);
    (parameters / 8).checked_mul(bits)
}

/// Parses a count such as `270m`, `7b` or `1.5b`.
fn parameters(part: &str) -> Option<u64> {
    if let Some(millions) = part.strip_suffix('m') {
        return millions.parse::<u64>().ok()?.checked_mul(1_000_000);
    }

    let billions = part.strip_suffix('b')?;
    let (whole, fraction) = billions.split_once('.').unwrap_or((billions, ""));
    format!("{whole}{fraction:0<9}").parse().ok()
}

/// Parses a format such as `fp16` or `q4_0`. Quantized weights need about one more bit for their scales.
fn bits_per_parameter(part: &str) -> Option<u64> {
    if matches!(part, "fp16" | "bf16" | "f16") {
        return Some(16);
    }

    let bits = part.strip_prefix('q')?.chars().next()?.to_digit(10)?;
    Some(u64::from(bits) + 1)
}
