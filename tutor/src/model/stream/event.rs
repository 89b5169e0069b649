//! Parses the server-sent events of an OpenAI-compatible chat stream, one line at a time.
//!
//! Each `data:` line holds a `chat.completion.chunk`, and `data: [DONE]` ends the stream. The reason for stopping and
//! the token counts come in chunks of their own before that.

use serde_json::Value;

use super::line::{Counts, Line, error_message};

/// What the stream has said about its end.
#[derive(Debug, Default)]
pub(super) struct Events {
    reason: Option<String>,
    counts: Counts,
}

impl Events {
    /// Parses a line. Comments, such as a gateway's keep-alive, become empty text.
    pub fn parse(&mut self, bytes: &[u8]) -> Line {
        let line = bytes.trim_ascii();
        let Some(data) = line.strip_prefix(b"data:").map(<[u8]>::trim_ascii) else {
            let is_field = [&b":"[..], b"event:", b"id:", b"retry:"].iter().any(|name| line.starts_with(name));
            return if is_field { Line::Text(String::new()) } else { Line::Error(not_an_event(line)) };
        };
        if data == b"[DONE]" {
            return self.done().unwrap_or_else(|| Line::Error("its answer ended without a reason".into()));
        }

        let chunk: Value = match serde_json::from_slice(data) {
            Ok(chunk) => chunk,
            Err(error) => return Line::Error(format!("a line of its answer cannot be read: {error}")),
        };
        if let Some(message) = error_message(&chunk) {
            return Line::Error(message);
        }

        let choice = &chunk["choices"][0];
        if let Some(reason) = choice["finish_reason"].as_str().filter(|it| !it.is_empty()) {
            self.reason = Some(reason.into());
        }
        let usage = &chunk["usage"];
        if let (Some(prompt), Some(answer)) = (usage["prompt_tokens"].as_u64(), usage["completion_tokens"].as_u64()) {
            self.counts = Counts { prompt, answer };
        }
        let text = choice["delta"]["content"].as_str().unwrap_or_default().into();
        if has_thought(&chunk) { Line::Thought(text) } else { Line::Text(text) }
    }

    /// Returns the answer's last line, if the server has said why the model stopped.
    pub fn done(&self) -> Option<Line> {
        Some(Line::Done(String::new(), self.reason.clone()?, self.counts))
    }
}

/// llama.cpp sends thoughts as `reasoning_content`, and Ollama as `reasoning`. Other servers only count them.
fn has_thought(chunk: &Value) -> bool {
    let delta = &chunk["choices"][0]["delta"];
    let mut thoughts = ["reasoning_content", "reasoning"].into_iter().filter_map(|field| delta[field].as_str());
    let counted = chunk["usage"]["completion_tokens_details"]["reasoning_tokens"].as_u64().unwrap_or(0);
    thoughts.any(|it| !it.trim().is_empty()) || counted > 0
}

fn not_an_event(line: &[u8]) -> String {
    let message = serde_json::from_slice(line).ok().and_then(|body| error_message(&body));
    message.unwrap_or_else(|| "its answer is not a stream of events".into())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::{TestRng, TestRunner};

    use crate::model::client::Api;
    use crate::model::stream::{Counts, End, Reader};

    const STREAM: &str = concat!(
        ": keep-alive\r\n\r\n",
        "data: {\"choices\":[{\"delta\":{\"role\":\"assistant\",\"content\":null},\"finish_reason\":null}]}\n\n",
        "data: {\"choices\":[{\"delta\":{\"reasoning_content\":\"Hm.\"}}]}\n\n",
        "data:{\"choices\":[{\"delta\":{\"content\":\"Grüße \"}}],\"usage\":null}\n\n",
        "data: {\"choices\":[{\"delta\":{\"content\":\"dir.\"},\"finish_reason\":\"stop\"}]}\n\n",
        "data: {\"choices\":[],\"usage\":{\"prompt_tokens\":7,\"completion_tokens\":3}}\n\n",
        "data: [DONE]\n\n",
    );

    fn read<'a>(chunks: impl IntoIterator<Item = &'a [u8]>) -> (String, End) {
        let mut reader = Reader::new(Api::OpenAi);
        let text: String = chunks.into_iter().map(|chunk| reader.feed(chunk)).collect();
        let (rest, end) = reader.finish();
        (text + &rest, end)
    }

    #[test]
    fn stream_can_be_split_or_cut_anywhere() {
        let stopped_at = STREAM.find("\"stop\"}]}").unwrap() + "\"stop\"}]}\n".len();
        for at in 0..=STREAM.len() {
            let (start, rest) = STREAM.as_bytes().split_at(at);
            assert_eq!(read([start, rest]), ("Grüße dir.".into(), End::Stop(Counts { prompt: 7, answer: 3 })));
            assert_eq!(read([start]).1 == End::Truncated, at < stopped_at, "{at}");
        }
    }

    #[test]
    fn errors_name_their_cause() {
        for (stream, cause) in [
            ("data: {\"error\":{\"message\":\"out of memory\"}}\n", "out of memory"),
            ("data: {\"choices\":[{\"finish_reason\":\"content_filter\"}]}\ndata: [DONE]\n", "content_filter"),
            ("data: [DONE]\n", "without a reason"),
            ("<html>\n", "not a stream"),
        ] {
            let (_, end) = read([stream.as_bytes()]);
            assert!(matches!(&end, End::UpstreamError(it) if it.contains(cause)), "{end:?}");
        }
    }

    #[test]
    fn damaged_stream_never_shows_thoughts() {
        let config = ProptestConfig::default();
        let rng = TestRng::deterministic_rng(config.rng_algorithm);
        let check = |(at, byte): (usize, u8)| {
            let mut bytes = STREAM.as_bytes().to_vec();
            bytes[at] = byte;
            prop_assert!(!read([&*bytes]).0.contains("Hm"));
            Ok(())
        };
        TestRunner::new_with_rng(config, rng).run(&(0..STREAM.len(), any::<u8>()), check).unwrap();
    }
}
