//! Tests the stream reader against failures seen in practice, with the body split at every byte offset.

use super::*;

const DONE: &str = r#"{"message":{"role":"assistant","content":""},"done":true,"done_reason":"stop","prompt_eval_count":9,"eval_count":3}"#;

fn line(text: &str) -> String {
    format!("{}\n", serde_json::json!({"message": {"role": "assistant", "content": text}, "done": false}))
}

fn read<'a>(pieces: impl IntoIterator<Item = &'a [u8]>) -> (String, End) {
    let mut reader = Reader::default();
    let mut text = String::new();
    for piece in pieces {
        text += &reader.feed(piece);
    }
    let (rest, end) = reader.finish();
    (text + &rest, end)
}

/// Returns response bodies that have caused problems, each with its expected text and `End`.
fn bodies() -> Vec<(String, &'static str, End)> {
    let lines = line("Grüße, ") + &line("Zoë 🦆");
    let counts = Counts { prompt: 9, answer: 3 };
    let error = || End::UpstreamError("model runner has unexpectedly stopped".into());
    vec![
        (format!("{lines}{DONE}\n"), "Grüße, Zoë 🦆", End::Stop(counts)),
        (format!("{lines}{DONE}"), "Grüße, Zoë 🦆", End::Stop(counts)),
        (format!("{lines}\r\n\n{DONE}\n"), "Grüße, Zoë 🦆", End::Stop(counts)),
        (format!("{lines}{}\n", DONE.replace("stop", "length")), "Grüße, Zoë 🦆", End::Length(counts)),
        (format!("{lines}{{\"error\":\"model runner has unexpectedly stopped\"}}\n"), "Grüße, Zoë 🦆", error()),
        (lines.clone(), "Grüße, Zoë 🦆", End::Truncated),
        (format!("{lines}{}", &DONE[..40]), "Grüße, Zoë 🦆", End::Truncated),
        (String::new(), "", End::Truncated),
        (format!("{lines}{DONE}\n{}", line("after the end")), "Grüße, Zoë 🦆", End::Stop(counts)),
    ]
}

#[test]
fn body_is_parsed_correctly_wherever_it_is_split() {
    for (body, text, end) in bodies() {
        let bytes = body.as_bytes();
        for at in 0..=bytes.len() {
            let read = read([&bytes[..at], &bytes[at..]]);
            assert_eq!((read.0.as_str(), &read.1), (text, &end), "split at {at}: {body}");
        }
        let by_byte = read(bytes.chunks(1));
        assert_eq!((by_byte.0.as_str(), by_byte.1), (text, end));
    }
}

#[test]
fn invalid_response_is_never_complete() {
    for body in ["<html>\n", "{}\n", "[1]\n", "{\"message\":{\"content\":\"\u{fffd}\"", "\u{0}\n"] {
        let (text, end) = read([body.as_bytes()]);
        assert_eq!(text, "");
        assert!(!end.is_complete(), "{body}: {end:?}");
    }
    let (_, end) = read([b"{\"message\":{\"content\":\"\xff\"},\"done\":false}\n".as_slice()]);
    assert!(matches!(end, End::UpstreamError(_)), "{end:?}");
    let reason = DONE.replace("\"stop\"", "\"unload\"") + "\n";
    assert!(matches!(read([reason.as_bytes()]).1, End::UpstreamError(_)));
}

#[test]
fn rejects_overlong_line() {
    let mut reader = Reader::default();
    let piece = vec![b' '; 64 * 1024];
    for _ in 0..=MAX_LINE_BYTES / piece.len() {
        reader.feed(&piece);
    }
    assert!(matches!(reader.end(), Some(End::UpstreamError(_))));
}

proptest::proptest! {
    #[test]
    fn random_bytes_are_never_a_complete_response(pieces in proptest::collection::vec(proptest::collection::vec(0u8.., 0..40), 0..10)) {
        let (_, end) = read(pieces.iter().map(Vec::as_slice));
        proptest::prop_assert!(!end.is_complete());
    }

    #[test]
    fn any_text_survives_a_round_trip(texts in proptest::collection::vec(".{0,20}", 0..8), size in 1usize..50) {
        let body = texts.iter().map(|text| line(text)).collect::<String>() + DONE;
        let (text, end) = read(body.as_bytes().chunks(size));
        proptest::prop_assert_eq!(text, texts.concat());
        proptest::prop_assert!(end.is_complete());
    }
}
