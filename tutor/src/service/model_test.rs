//! Decides whether the language model may answer, based on the accuracy test in the `facts` module.
//!
//! `doctor` runs the test and saves the result beside `tutor.toml`, where the running tutor reads it. Results are keyed
//! by the model's digest, so a new version of a model must pass again.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::time::Duration;

use super::config::{Config, DEFAULT_MODEL, PREVIOUS_DEFAULT_MODEL};
use crate::answer::{Admission, Tutor};
use crate::client::Client as Ollama;
use crate::facts::Score;

/// How often the tutor checks for a new accuracy test result or a new version of the language model.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// How many times to try listing Ollama's models at startup, one second apart. Ollama may still be starting too.
const STARTUP_TRIES: u32 = 5;

/// Reads the saved results, keyed by model digest. Returns an empty map if the file is missing or corrupt.
fn read(path: &Path) -> BTreeMap<String, Score> {
    fs::read(path).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok()).unwrap_or_default()
}

/// Returns the saved accuracy test result of the model with this digest.
pub(super) fn saved_score(config: &Config, digest: &str) -> Option<Score> {
    read(&config.model_tests).remove(digest)
}

/// Saves a model's accuracy test result. The results of other models are kept.
pub(super) fn save_score(config: &Config, digest: &str, score: &Score) -> io::Result<()> {
    let mut scores = read(&config.model_tests);
    scores.insert(digest.into(), score.clone());
    lectern_atomic_file::write(&config.model_tests, &serde_json::to_vec_pretty(&scores)?, 0o644)?;
    // `doctor` usually runs as root, whose umask could make the file unreadable for the account that runs the tutor.
    fs::set_permissions(&config.model_tests, Permissions::from_mode(0o644))
}

/// Decides from a model's accuracy test result whether it may answer students. `score` is `None` for an untested model.
pub(super) fn admission(config: &Config, score: Option<&Score>) -> Admission {
    match score {
        Some(score) if score.has_passed() => Admission::Answers,
        _ if config.requires_test() => Admission::QuoteOnly,
        Some(_) => Admission::AnswersWithWarning,
        None => Admission::Answers,
    }
}

/// Falls back to the default model of release 0.2 if that model is installed and the current default isn't. Does
/// nothing if the configuration sets `model` or `require_test`.
pub(super) async fn keep_previous_default(config: &mut Config) {
    if config.ollama.model_is_named || config.ollama.require_test.is_some() {
        return;
    }
    let Ok(ollama) = Ollama::new(&config.ollama.url, config.timeouts().connect) else { return };
    for _ in 0..STARTUP_TRIES {
        if let (Ok(new), Ok(previous)) =
            (ollama.model_digest(DEFAULT_MODEL).await, ollama.model_digest(PREVIOUS_DEFAULT_MODEL).await)
        {
            if new.is_none() && previous.is_some() {
                (config.ollama.model, config.ollama.model_is_named) = (PREVIOUS_DEFAULT_MODEL.into(), true);
            }
            return;
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

/// Polls the saved test results, updates whether the model may answer, and logs each change. Runs until dropped.
pub(super) async fn follow_results(config: &Config, tutor: &Tutor) {
    let (name, mut logged) = (&config.ollama.model, None);
    loop {
        // If Ollama is unreachable, keep the previous decision. The model can't answer anyway.
        if let Ok(digest) = tutor.model_digest().await {
            let score = digest.and_then(|digest| saved_score(config, &digest));
            let (admission, passed) = (admission(config, score.as_ref()), score.as_ref().map(Score::has_passed));
            tutor.set_admission(admission);
            metrics::gauge!("lectern_tutor_model_passed").set(f64::from(u8::from(passed == Some(true))));
            if logged.replace(passed) != Some(passed) {
                let result = if passed.is_some() { "has failed" } else { "hasn't taken" };
                let effect = if admission == Admission::QuoteOnly { "only quotes" } else { "still uses it" };
                if passed == Some(true) {
                    tracing::info!("{name} has passed the test of facts");
                } else {
                    tracing::warn!(
                        "{name} {result} the test of facts, and the tutor {effect}: run lectern-tutor doctor"
                    );
                }
            }
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use lectern_fake_ollama::{FakeOllama, answer};

    use super::*;

    fn config(folder: &Path, ollama: &str) -> Config {
        let path = folder.join("tutor.toml");
        let start = "nodes = [\"127.0.0.1:7600\"]\ntoken_file = \"t\"\nlisten = \"127.0.0.1:0\"\ndata_dir = \"index\"";
        fs::write(&path, format!("{start}\n[ollama]\n{ollama}")).unwrap();
        Config::load(&path).unwrap()
    }

    #[test]
    fn explicitly_configured_model_need_not_pass_accuracy_test() {
        use Admission::{Answers, AnswersWithWarning, QuoteOnly};
        let folder = tempfile::tempdir().unwrap();
        let passed = Score { asked: 30, misses: Vec::new() };
        let failed = Score { asked: 30, misses: vec![(String::new(), String::new()); 3] };
        for (ollama, expected) in [
            ("", [QuoteOnly, QuoteOnly, Answers]),
            ("model = \"m\"\nrequire_test = true", [QuoteOnly, QuoteOnly, Answers]),
            ("model = \"m\"", [Answers, AnswersWithWarning, Answers]),
        ] {
            let config = config(folder.path(), ollama);
            assert_eq!(
                [None, Some(&failed), Some(&passed)].map(|score| admission(&config, score)),
                expected,
                "{ollama}"
            );
        }
    }

    #[test]
    fn results_are_saved_per_model_digest() {
        let folder = tempfile::tempdir().unwrap();
        let (config, score) = (config(folder.path(), ""), Score { asked: 30, misses: Vec::new() });
        save_score(&config, "old", &score).unwrap();
        assert_eq!((saved_score(&config, "old"), saved_score(&config, "new")), (Some(score), None));
    }

    #[tokio::test]
    async fn upgrade_keeps_previous_default_model() {
        let (folder, fake) = (tempfile::tempdir().unwrap(), FakeOllama::start(answer("")).await.unwrap());
        // Install the old default as an embedding model, just to make it appear in the fake server's list of models.
        fake.install_embedder(PREVIOUS_DEFAULT_MODEL, |_| None);
        for (key, model) in [("", PREVIOUS_DEFAULT_MODEL), ("require_test = true", DEFAULT_MODEL)] {
            let mut config = config(folder.path(), &format!("url = \"{}\"\n{key}", fake.url()));
            keep_previous_default(&mut config).await;
            assert_eq!((&*config.ollama.model, config.requires_test()), (model, !key.is_empty()));
        }
    }
}
