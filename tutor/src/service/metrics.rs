//! The tutor's Prometheus metrics, served at `metrics_listen`. This module counts the outcomes of questions. Most other
//! metrics are recorded where the event happens.

use lectern_base::metrics::{BuildError, Exporter, Metric, register};
use lectern_client::v1::TutorEnd;
use tokio::net::TcpListener;
use tonic::Status;
use tonic_types::StatusExt as _;

use super::tls_listener::{self, Certificate};

/// Histogram buckets in seconds. The smallest suit a quick answer, when the prompt is cached. The largest suit a long
/// wait for the model to load.
const SECONDS_BUCKETS: &[f64] = &[0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 20.0, 30.0, 60.0, 120.0, 180.0];
/// The maximum number of concurrent connections from metrics collectors.
const MAX_COLLECTORS: usize = 8;

/// All tutor metrics, apart from the process metrics in [`lectern_base::metrics::OF_PROCESS`].
pub const METRICS: &[Metric] = &[
    Metric::gauge("lectern_build_info", "1, with the version of this program").labelled(),
    Metric::counter("lectern_tutor_answers_total", "Questions that were answered or left, by how they ended")
        .labelled(),
    Metric::counter("lectern_tutor_refusals_total", "Calls that were refused, by reason").labelled(),
    Metric::counter("lectern_tutor_searches_total", "Searches that found passages, by how these were ordered")
        .labelled(),
    Metric::gauge("lectern_tutor_questions_waiting", "Questions that wait for the model"),
    Metric::counter("lectern_tutor_model_requests_total", "Requests to the model, by how they ended").labelled(),
    Metric::histogram("lectern_tutor_first_word_seconds", "From a request to the model to its first word"),
    Metric::gauge(
        "lectern_tutor_model_passed",
        "1 if the language model has passed the test of `lectern-tutor doctor`",
    ),
    Metric::gauge("lectern_tutor_breaker_open", "1 from three failures of the model in a row until it answers again"),
    Metric::gauge("lectern_tls_certificate_expiry_seconds", "When a file's certificate expires, Unix seconds")
        .labelled(),
    Metric::counter(
        "lectern_tutor_cut_prompts_total",
        "Prompts whose beginning the model lost: its context is smaller than it was told",
    ),
];

/// The reasons for the tutor's own refusals. Any other refusal reason comes from the cluster.
const REFUSALS: [&str; 5] = ["BUSY", "ASKED_A_LOT", "ALREADY_ASKING", "TUTOR_OFF", "INTERNAL"];
/// The label values for how a model request ended.
const MODEL_ENDS: [&str; 9] =
    ["stop", "length", "cancelled", "refused", "busy", "repeats", "upstream_error", "truncated", "idle"];

/// Serves the metrics at `/metrics`. If `certificate` is given, uses TLS and requires a client certificate issued by
/// the cluster.
///
/// Must be called inside the Tokio runtime, and only once per process.
pub(super) fn serve(listener: TcpListener, certificate: Option<Certificate>) -> Result<(), BuildError> {
    let exporter = Exporter::install(&[("_seconds", SECONDS_BUCKETS)])?;
    register(METRICS);
    metrics::gauge!("lectern_build_info", "version" => env!("CARGO_PKG_VERSION")).set(1.0);
    for end in (1..).map_while(|end| TutorEnd::try_from(end).ok()).map(Some).chain([None]) {
        metrics::counter!("lectern_tutor_answers_total", "end" => end_label(end)).increment(0);
    }
    for reason in REFUSALS {
        metrics::counter!("lectern_tutor_refusals_total", "reason" => reason).increment(0);
    }
    for by in ["meaning", "words"] {
        metrics::counter!("lectern_tutor_searches_total", "by" => by).increment(0);
    }
    for end in MODEL_ENDS {
        metrics::counter!("lectern_tutor_model_requests_total", "end" => end).increment(0);
    }
    exporter.serve(tls_listener::incoming(listener, certificate, MAX_COLLECTORS));
    Ok(())
}

/// Returns the label value for how an answer ended. `None` means that the student disconnected.
fn end_label(end: Option<TutorEnd>) -> String {
    end.map_or("LEFT", |end| end.as_str_name().trim_start_matches("TUTOR_END_")).to_ascii_lowercase()
}

/// Counts a question by how its answer ended. `None` means that the student disconnected.
pub(super) fn count_answer(end: Option<TutorEnd>) {
    metrics::counter!("lectern_tutor_answers_total", "end" => end_label(end)).increment(1);
}

/// Counts a refused call, labelled with its reason.
pub(super) fn count_refusal(refused: &Status) {
    let reason = refused.get_details_error_info().map_or_default(|info| info.reason);
    metrics::counter!("lectern_tutor_refusals_total", "reason" => reason).increment(1);
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::model::stream::End;

    /// Returns the tutor metric names that appear in `text`.
    fn metric_names_in(text: &str) -> BTreeSet<&str> {
        let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
        words.filter(|word| word.starts_with("lectern_tutor_")).map(|word| word.trim_end_matches("_bucket")).collect()
    }

    /// The alert rules and the dashboard must use only metrics that exist, and the manual must list every metric.
    #[test]
    fn metric_names_are_consistent_with_alerts_and_docs() {
        let known: BTreeSet<&str> = METRICS.iter().flat_map(|metric| metric_names_in(metric.name)).collect();
        for text in [
            include_str!("../../../data/ops/examples/lectern-alerts.yml"),
            include_str!("../../../data/ops/examples/lectern-dashboard.json"),
        ] {
            assert!(metric_names_in(text).is_subset(&known), "{:?}", metric_names_in(text));
        }
        let pages = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/reference"))
            .expect("the docs folder is readable");
        let pages = pages.map(|page| page.expect("a page").path()).filter(|page| page.is_file());
        let manual: String = pages.map(|page| std::fs::read_to_string(page).expect("text")).collect();
        assert_eq!(metric_names_in(&manual), known);
    }

    #[test]
    fn label_for_repetition_is_initialised() {
        assert!(MODEL_ENDS.contains(&End::Repeats.name()));
    }
}
