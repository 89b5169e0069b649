//! Reads input from the terminal.
//!
//! The terminal's reply to a colour query, called a colour report, arrives as ordinary key events. This module
//! separates colour reports from real key presses, even if a report arrives late.

use std::collections::VecDeque;
use std::io;
use std::time::Duration;

use crossterm::event::{Event, EventStream, KeyCode, KeyEvent, KeyModifiers};
use lectern_base::platform::System;
use tokio::time::Instant;
use tokio_stream::{Stream, StreamExt as _};

use crate::console_keys::ConsoleKeys;
use crate::contrast::Rgb;
use crate::escape_sequences::{ESCAPE_TIMEOUT, EscapeSequences};
use crate::host::Host;
use crate::stale_replies::StaleReplies;

/// Queries the terminal's foreground and background colours. Terminals that don't support the query don't reply.
pub(crate) const COLOUR_QUERY: &str = "\x1b]10;?\x07\x1b]11;?\x07";

/// The maximum delay between two characters of a colour report. People type more slowly than this.
const REPORT_CHAR_TIMEOUT: Duration = Duration::from_millis(50);
/// The maximum length of a colour report. The longest form is `]11;rgba:ffff/ffff/ffff/ffff`.
const MAX_REPORT_LEN: usize = 40;

/// An input event or a colour report from the terminal.
#[derive(Debug)]
pub(crate) enum Received {
    /// A user action or a window change.
    Event(Event),
    /// The terminal's default text colour.
    Text(Rgb),
    /// The terminal's background colour.
    Background(Rgb),
}

/// A stream of terminal events that recognizes colour reports.
pub(crate) struct TerminalInput<S = EventStream> {
    events: S,
    /// `None` outside a browser.
    stale_replies: Option<StaleReplies>,
    sequences: EscapeSequences,
    /// Events that `sequences` has passed on, and that may still belong to a colour report.
    rejoined: VecDeque<Event>,
    /// Buffered keys that may be the start of a colour report.
    held: Vec<KeyEvent>,
    /// Buffered events that turned out not to be part of a colour report. They are queued here until `next` returns
    /// them.
    released: VecDeque<Event>,
    /// Converts the events of a Windows console, which sends no colour reports. `None` on other systems.
    console: Option<ConsoleKeys>,
    last_event_at: Instant,
}

impl TerminalInput {
    /// Starts reading events from the terminal.
    pub(crate) fn new() -> Self {
        let stale_replies = (Host::current() == Host::Browser).then(StaleReplies::default);
        Self { stale_replies, ..Self::from_stream(EventStream::new(), System::CURRENT) }
    }
}

impl<S: Stream<Item = io::Result<Event>> + Unpin> TerminalInput<S> {
    fn from_stream(events: S, system: System) -> Self {
        let console = (system == System::Windows).then(ConsoleKeys::default);
        Self {
            events,
            stale_replies: None,
            sequences: EscapeSequences::default(),
            rejoined: VecDeque::new(),
            held: Vec::new(),
            released: VecDeque::new(),
            console,
            last_event_at: Instant::now(),
        }
    }

    /// Returns the next event or colour report, or `None` if the terminal is closed. This method is cancel safe.
    pub(crate) async fn next(&mut self) -> Option<io::Result<Received>> {
        loop {
            if let Some(event) = self.released.pop_front() {
                return Some(Ok(Received::Event(event)));
            }
            if let Some(console) = &mut self.console {
                let event = match console.gap() {
                    Some(gap) => tokio::time::timeout_at(self.last_event_at + gap, self.events.next()).await,
                    None => Ok(self.events.next().await),
                };
                match event {
                    Ok(Some(Ok(event))) => console.push(event, &mut self.released),
                    Ok(Some(Err(error))) => return Some(Err(error)),
                    Ok(None) => return None,
                    Err(_) => console.flush(&mut self.released),
                }
                self.last_event_at = Instant::now();
                continue;
            }
            if let Some(event) = self.rejoined.pop_front() {
                if let Some(report) = self.process(event) {
                    return Some(Ok(report));
                }
                continue;
            }

            let event = match self.timeout() {
                Some(timeout) => tokio::time::timeout_at(self.last_event_at + timeout, self.events.next()).await,
                None => Ok(self.events.next().await),
            };
            match event {
                Ok(Some(Ok(event))) => {
                    let events = match &mut self.stale_replies {
                        Some(replies) => replies.push(event),
                        None => vec![event],
                    };
                    self.rejoin(events);
                }
                Ok(Some(Err(error))) => return Some(Err(error)),
                Ok(None) => return None,
                Err(_) => {
                    self.release();
                    let events = self.stale_replies.as_mut().map_or_default(StaleReplies::flush);
                    self.rejoin(events);
                    self.sequences.flush(&mut self.rejoined);
                }
            }
            self.last_event_at = Instant::now();
        }
    }

    fn rejoin(&mut self, events: Vec<Event>) {
        for event in events {
            self.sequences.push(event, &mut self.rejoined);
        }
    }

    /// Returns how long to wait for the next event, if some keys are being held back.
    fn timeout(&self) -> Option<Duration> {
        if self.sequences.is_waiting() {
            return Some(ESCAPE_TIMEOUT);
        }
        let is_waiting = !self.held.is_empty() || self.stale_replies.as_ref().is_some_and(StaleReplies::is_waiting);
        is_waiting.then_some(REPORT_CHAR_TIMEOUT)
    }

    /// Processes one event. Returns a colour report if this event completes one.
    fn process(&mut self, event: Event) -> Option<Received> {
        let Event::Key(key) = event else {
            self.release();
            self.released.push_back(event);
            return None;
        };
        match (report_part(&key), self.held.is_empty()) {
            (Some(ReportPart::Begin), true) => self.held.push(key),
            (Some(ReportPart::Body), false) if self.held.len() < MAX_REPORT_LEN => self.held.push(key),
            (Some(ReportPart::End), false) => {
                let chars: String = self.held.iter().filter_map(|key| key.code.as_char()).collect();
                if let Some(report) = parse_report(&chars) {
                    self.held.clear();
                    return Some(report);
                }
                self.release();
                self.released.push_back(event);
            }
            _ => {
                self.release();
                self.released.push_back(event);
            }
        }
        None
    }

    fn release(&mut self) {
        self.released.extend(self.held.drain(..).map(Event::Key));
    }
}

/// The role that a key could have in a colour report.
enum ReportPart {
    Begin,
    Body,
    End,
}

/// Returns the part of a colour report that this key could represent, if any.
///
/// A report looks like `ESC ] 11;rgb:2e2e/3434/4040 BEL`. Decoded as keys, it starts with Alt-] and ends with Ctrl-G.
fn report_part(key: &KeyEvent) -> Option<ReportPart> {
    let KeyCode::Char(letter) = key.code else { return None };
    match (letter, key.modifiers) {
        (']', KeyModifiers::ALT) => Some(ReportPart::Begin),
        ('g', KeyModifiers::CONTROL) | ('\\', KeyModifiers::ALT) => Some(ReportPart::End),
        (';' | ':' | '/' | 'r' | 'g', KeyModifiers::NONE) => Some(ReportPart::Body),
        (digit, KeyModifiers::NONE | KeyModifiers::SHIFT) if digit.is_ascii_hexdigit() => Some(ReportPart::Body),
        _ => None,
    }
}

/// Parses a colour report such as `]11;rgb:2e2e/3434/4040`. Each channel has one to four hex digits. A fourth (alpha)
/// channel is ignored.
fn parse_report(chars: &str) -> Option<Received> {
    let (which, value) = chars.strip_prefix(']')?.split_once(';')?;
    let (_, parts) = value.split_once(':')?;
    let level = |part: &str| {
        let max = 16_u32.checked_pow(u32::try_from(part.len()).ok()?)?.checked_sub(1).filter(|max| *max > 0)?;
        u8::try_from(u32::from_str_radix(part, 16).ok()? * 255 / max).ok()
    };
    let mut parts = parts.split('/').map(level);
    let colour = Rgb(parts.next()??, parts.next()??, parts.next()??);
    match which {
        "10" => Some(Received::Text(colour)),
        "11" => Some(Received::Background(colour)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Decodes raw terminal bytes into key events.
    fn typed(text: &str) -> Vec<Event> {
        let mut modifiers = KeyModifiers::NONE;
        let mut keys = Vec::new();
        for letter in text.chars() {
            let (code, with) = match letter {
                '\x1b' => {
                    modifiers = KeyModifiers::ALT;
                    continue;
                }
                '\x07' => ('g', KeyModifiers::CONTROL),
                letter => (letter, std::mem::replace(&mut modifiers, KeyModifiers::NONE)),
            };
            keys.push(Event::Key(KeyEvent::new(KeyCode::Char(code), with)));
        }
        keys
    }

    async fn received(events: Vec<Event>) -> Vec<String> {
        let mut input = TerminalInput::from_stream(tokio_stream::iter(events.into_iter().map(Ok)), System::Linux);
        let mut all = Vec::new();
        while let Some(Ok(next)) = input.next().await {
            all.push(match next {
                Received::Event(Event::Key(key)) => key.code.to_string(),
                Received::Event(event) => format!("{event:?}"),
                colour => format!("{colour:?}"),
            });
        }
        all
    }

    #[tokio::test]
    async fn separates_colour_reports_from_keys() {
        let text = "a\x1b]10;rgb:d8d8/dede/e9e9\x07b\x1b]11;rgba:2E/34/40/ff\x1b\\c";
        let all = received(typed(text)).await;
        assert_eq!(all, ["a", "Text(Rgb(216, 222, 233))", "b", "Background(Rgb(46, 52, 64))", "c"]);
    }

    #[tokio::test]
    async fn incomplete_report_is_returned_as_keys() {
        assert_eq!(received(typed("\x1b]11x")).await, ["]", "1", "1", "x"]);
        assert_eq!(received(typed("\x1b]11;red\x07")).await.len(), 8);
        let resized = [typed("\x1b]1"), vec![Event::Resize(80, 24)]].concat();
        assert_eq!(received(resized).await, ["]", "1", "Resize(80, 24)"]);
    }

    #[tokio::test]
    async fn console_paste_ends_after_pause() {
        let keys = tokio_stream::iter(typed("quit").into_iter().map(Ok)).chain(tokio_stream::pending());
        let mut input = TerminalInput::from_stream(keys, System::Windows);
        assert!(matches!(input.next().await, Some(Ok(Received::Event(Event::Paste(text)))) if text == "quit"));
    }

    #[tokio::test]
    async fn split_sequences_are_rejoined() {
        let esc = || vec![Event::Key(KeyCode::Esc.into())];
        let events = [esc(), typed("[C"), esc(), typed("]11;rgb:00/00/00\x07")].concat();
        assert_eq!(received(events).await, ["Right", "Background(Rgb(0, 0, 0))"]);
    }

    #[tokio::test]
    async fn lone_esc_is_released_after_timeout() {
        let esc = Event::Key(KeyCode::Esc.into());
        let keys = tokio_stream::iter([Ok(esc.clone())]).chain(tokio_stream::pending());
        let mut input = TerminalInput::from_stream(keys, System::Linux);
        assert!(matches!(input.next().await, Some(Ok(Received::Event(event))) if event == esc));
    }

    #[tokio::test]
    async fn buffered_key_is_released_after_timeout() {
        let keys = tokio_stream::iter(typed("\x1b]").into_iter().map(Ok)).chain(tokio_stream::pending());
        let mut input = TerminalInput::from_stream(keys, System::Linux);
        assert!(matches!(input.next().await, Some(Ok(Received::Event(Event::Key(_))))));
    }

    /// The `q` in the cursor's shape would quit the app.
    #[tokio::test]
    async fn replies_to_vim_are_not_typed() {
        let keys = typed("0;276;0c\x1bP1$r2 q\x1b\\j0");
        let keys = tokio_stream::iter(keys.into_iter().map(Ok)).chain(tokio_stream::pending());
        let mut input = TerminalInput::from_stream(keys, System::Linux);
        input.stale_replies = Some(StaleReplies::default());

        for expected in typed("j0") {
            assert!(matches!(input.next().await, Some(Ok(Received::Event(event))) if event == expected));
        }
    }
}
