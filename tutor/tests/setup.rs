//! Runs `lectern-tutor setup` against a fake Ollama.

use std::process::Command;

use lectern_test_kit::fake_ollama::{FakeOllama, answer};

const CONFIG: &str = "nodes = []\ntoken_file = 'token'\nlisten = '127.0.0.1:0'\ndata_dir = 'index'\n\
    [ollama]\nmodel = 'tiny:1m'\nembedding = ''";

#[tokio::test]
async fn without_terminal_says_how_to_agree() {
    let fake = FakeOllama::start(answer("")).await.unwrap();
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("tutor.toml"), format!("{CONFIG}\nurl = '{}'", fake.url())).unwrap();

    let mut command = Command::new(env!("CARGO_BIN_EXE_lectern-tutor"));
    command.arg("setup").current_dir(folder.path());
    let output = tokio::task::spawn_blocking(move || command.output()).await.unwrap().unwrap();

    let error = String::from_utf8_lossy(&output.stderr);
    assert!(error.contains("no terminal to ask in. To download tiny:1m") && error.contains("add --yes"), "{error}");
    assert!(!output.status.success() && fake.requests().is_empty());
}
