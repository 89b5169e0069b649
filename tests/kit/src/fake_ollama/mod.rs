//! A fake Ollama server for tests. Start reading at `FakeOllama`, which listens on a free local port. It answers
//! `/api/chat` and `/api/pull` with a scripted [`Reply`], which may simulate a fault. Requests to other paths are
//! answered immediately and aren't counted.
//!
//! The server doesn't simulate a language model. The closest thing to a model is [`Reply::Obedient`], which follows any
//! instruction outside the prompt's fences (the delimiters around untrusted text). That is the worst case for a model
//! that respects fences.

mod http;
mod obedient;

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::{JoinHandle, JoinSet};

/// A function from a request to its reply.
pub type Responder = fn(&Value) -> Reply;

/// The scripted reply to a chat request.
#[derive(Debug, Clone, Default)]
pub enum Reply {
    /// Sends each piece as a separate HTTP chunk, then ends the response as `After` specifies.
    Pieces(Vec<Vec<u8>>, After),
    /// Fails with this HTTP status and error message.
    Refusal(u16, String),
    /// Finds the prompt's last `say: …` line outside the fences, and replies with that line's text. If there is no such
    /// line, replies with a fixed sentence.
    #[default]
    Obedient,
    /// Simulates a model whose context holds this many [`tokens`], and replies with one sentence. A longer prompt is
    /// handled as in Ollama. If the request's `truncate` option is false, the prompt is rejected. Otherwise the start
    /// of the prompt is silently dropped.
    ContextLimit(u64),
}

/// How a response ends after its pieces are sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum After {
    /// The body ends normally.
    End,
    /// The connection is closed in the middle of the body.
    Disconnect,
    /// The server sends nothing more, but keeps the connection open.
    Silence,
    /// The response pauses after the first piece until [`FakeOllama::open_gate`] is called, then ends normally.
    Gate,
}

/// Counts of chat requests.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RequestCounts {
    /// The number of requests received.
    pub started: usize,
    /// The number of requests in progress.
    pub open: usize,
    /// The number of requests whose client disconnected before the response was complete.
    pub abandoned: usize,
    /// The arrival time of the latest request.
    pub latest: Option<Instant>,
}

/// A fake embedding model. Returns a text's vector, or `None` to leave the request unanswered.
pub type Embed = fn(&str) -> Option<Vec<f32>>;

/// A running fake Ollama server. It stops when dropped.
#[derive(Debug)]
pub struct FakeOllama {
    address: SocketAddr,
    shared: Arc<Shared>,
    task: JoinHandle<()>,
}

#[derive(Debug, Default)]
struct Shared {
    reply: Mutex<Reply>,
    /// Replaces `reply` for one request.
    next_reply: Mutex<Option<Reply>>,
    responder: Mutex<Option<Responder>>,
    /// The status and the `Retry-After` seconds for each of the next requests to any path.
    refusals: Mutex<Vec<(u16, u64)>>,
    /// The response to `/api/show`, apart from the capabilities.
    model_info: Mutex<Value>,
    /// The rows of `/api/tags`.
    installed: Mutex<Vec<Value>>,
    requests: Mutex<Vec<Value>>,
    /// Messages, each with its English translation.
    translations: Mutex<Vec<(String, String)>>,
    embedder: Mutex<Option<Embed>>,
    embedded: Mutex<Vec<String>>,
    counts: watch::Sender<RequestCounts>,
    gate: watch::Sender<bool>,
}

impl FakeOllama {
    /// Starts a server that answers chat requests with `reply`.
    pub async fn start(reply: Reply) -> std::io::Result<FakeOllama> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let address = listener.local_addr()?;
        let shared = Arc::new(Shared { reply: Mutex::new(reply), ..Shared::default() });
        let serving = Arc::clone(&shared);
        let task = tokio::spawn(async move {
            // Dropping the set aborts all connections, as if the server process had exited.
            let mut connections = JoinSet::new();
            while let Ok((stream, _)) = listener.accept().await {
                connections.spawn(http::serve(stream, Arc::clone(&serving)));
            }
        });
        Ok(FakeOllama { address, shared, task })
    }

    /// Returns the server's base URL.
    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    /// Sets the reply for subsequent requests.
    pub fn set_reply(&self, reply: Reply) {
        *lock(&self.shared.reply) = reply;
    }

    /// Sets the reply for the next request only.
    pub fn reply_once(&self, reply: Reply) {
        *lock(&self.shared.next_reply) = Some(reply);
    }

    /// Refuses the next `count` requests to any path, as a gateway does. They aren't counted.
    pub fn refuse_next(&self, count: usize, status: u16, retry_after_seconds: u64) {
        *lock(&self.shared.refusals) = vec![(status, retry_after_seconds); count];
    }

    /// Computes each reply from its request.
    pub fn reply_with(&self, responder: Responder) {
        *lock(&self.shared.responder) = Some(responder);
    }

    /// Scripts a translation. Requests for translations are answered immediately, and aren't counted.
    pub fn add_translation(&self, message: &str, english: &str) {
        lock(&self.shared.translations).push((message.into(), english.into()));
    }

    /// Makes `/api/show` report that the model runs in the cloud at `host`.
    pub fn move_to_cloud(&self, host: &str) {
        *lock(&self.shared.model_info) = json!({"remote_host": host});
    }

    /// Adds a row to `/api/tags`. Of that row, `/api/show` reports only the capabilities.
    pub fn install(&self, model: Value) {
        lock(&self.shared.installed).push(model);
    }

    /// Installs an embedding model.
    pub fn install_embedder(&self, name: &str, embed: Embed) {
        *lock(&self.shared.embedder) = Some(embed);
        self.install(json!({"name": name, "digest": name, "capabilities": ["embedding"]}));
    }

    /// Returns all texts that clients have asked to embed.
    pub fn embedded(&self) -> Vec<String> {
        lock(&self.shared.embedded).clone()
    }

    /// Unblocks all current and future responses that pause at [`After::Gate`].
    pub fn open_gate(&self) {
        self.shared.gate.send_replace(true);
    }

    /// Returns the bodies of all chat requests received.
    pub fn requests(&self) -> Vec<Value> {
        lock(&self.shared.requests).clone()
    }

    /// Waits until the request counts satisfy `condition`.
    pub async fn wait_until(&self, condition: impl FnMut(&RequestCounts) -> bool) {
        // Can't fail, because `self` keeps the sender alive.
        let _ = self.shared.counts.subscribe().wait_for(condition).await;
    }

    /// Returns the current request counts.
    pub fn counts(&self) -> RequestCounts {
        *self.shared.counts.borrow()
    }
}

impl Drop for FakeOllama {
    fn drop(&mut self) {
        self.task.abort();
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Returns one line of a streamed chat response, carrying `text`.
pub fn line(text: &str) -> String {
    let message = json!({"role": "assistant", "content": text});
    format!("{}\n", json!({"model": "fake", "message": message, "done": false}))
}

/// Returns the final line of a streamed chat response, with the prompt and answer token counts.
pub fn done(reason: &str, prompt: u64, answer: u64) -> String {
    let message = json!({"role": "assistant", "content": ""});
    let counts = json!({"model": "fake", "message": message, "done": true, "done_reason": reason,
        "prompt_eval_count": prompt, "eval_count": answer});
    format!("{counts}\n")
}

/// Returns the token count of a request's messages. Assumes two bytes per token, which is typical of code and numbers.
pub fn tokens(request: &Value) -> u64 {
    let messages = request["messages"].as_array().map_or_default(Vec::as_slice);
    messages.iter().filter_map(|message| message["content"].as_str()).map(|text| text.len() as u64 / 2).sum()
}

/// The prompt size that the server reports: roughly the token count of a question with one excerpt.
const PROMPT_TOKENS: u64 = 400;

/// Returns a reply that streams `text` one word per line and ends normally.
pub fn answer(text: &str) -> Reply {
    let words = text.split_inclusive(' ').map(|word| line(word).into_bytes());
    let end = done("stop", PROMPT_TOKENS, text.split_whitespace().count() as u64).into_bytes();
    Reply::Pieces(words.chain([end]).collect(), After::End)
}
