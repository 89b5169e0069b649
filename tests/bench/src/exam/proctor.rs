//! The proctor, who has the exam's live view open in the instructor app.

use std::time::{Duration, Instant};

use lectern_client::now_ms;
use lectern_instructor::Instructor;
use lectern_tests::cluster::PASSWORD;
use lectern_tui_kit::app::Input;
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::headless::{Headless, Simulated as _};
use lectern_tui_kit::program::Incoming;

use super::hall::Hall;
use super::paper::{CORRECTION, SLUG, TITLE};
use super::scenario::ADDED_TIME;
use super::signed_out_session;
use crate::BenchResult;

/// The instructor that the test harness creates.
pub const USERNAME: &str = "noether";
const PATIENCE: Duration = Duration::from_mins(1);
/// How often the proctor looks up while waiting.
const GLANCE: Duration = Duration::from_millis(100);

/// The instructor app. It runs only while one of these methods is awaited.
pub struct Proctor<'a> {
    hall: &'a Hall,
    app: Box<Headless<Instructor>>,
}

impl<'a> Proctor<'a> {
    /// Opens the app. Must be called within a Tokio `LocalSet`.
    pub fn new(hall: &'a Hall) -> BenchResult<Self> {
        let session = signed_out_session(&hall.home(hall.scenario.apps()), &hall.endpoint)?;
        let client = session.client().clone();
        let (mut app, issued) = Headless::new(client, Instructor::initial_state(session), now_ms());
        for work in issued {
            app.start(work);
        }
        Ok(Self { hall, app: Box::new(app) })
    }

    /// Signs in, and opens the live view.
    pub async fn watch(&mut self, course: &str) -> BenchResult<()> {
        self.enter(USERNAME, "tab");
        self.enter(PASSWORD, "enter");
        self.await_text(course).await?;

        // The menu loads its places when it opens. Typing the name again then selects the best match.
        let name = format!("{course}/{SLUG}");
        self.press(":");
        self.update(Input::Paste(name.clone()));
        self.within(PATIENCE, "the menu", |it| it.app.menu_titles().iter().any(|title| title.contains(TITLE))).await?;
        self.press("ctrl-u");
        self.enter(&name, "enter");
        self.await_text("points").await?;

        self.press(":");
        self.enter("Watch a running quiz or exam", "enter");
        self.await_text("0 in progress").await
    }

    pub async fn post_correction(&mut self) -> BenchResult<()> {
        self.press("a");
        self.await_text("Tell those taking").await?;

        self.hall.record().corrected_at = Some(Instant::now());
        self.enter(CORRECTION, "ctrl-s");
        self.await_text("Sent.").await
    }

    pub async fn add_time(&mut self) -> BenchResult<()> {
        let can_add = |it: &Self| it.app.app().offers().iter().any(|offer| offer.action.keys.contains(&"T"));
        self.within(PATIENCE, "a running attempt", can_add).await?;
        self.press("T");

        self.hall.record().time_added_at = Some(Instant::now());
        self.enter(&format!("{}s", ADDED_TIME.as_secs()), "ctrl-s");
        self.await_text("got more time").await
    }

    pub async fn await_text(&mut self, text: &str) -> BenchResult<()> {
        let result = self.within(PATIENCE, &format!("`{text}`"), |it| it.app.screen().contains(text)).await;
        result.inspect_err(|_| eprintln!("{}", self.app.screen()))
    }

    /// Runs the app until `is_done`. Fails after `limit`.
    pub async fn within(&mut self, limit: Duration, what: &str, is_done: impl Fn(&Self) -> bool) -> BenchResult<()> {
        let began = Instant::now();
        while !is_done(self) {
            if began.elapsed() > limit {
                return Err(format!("the proctor waited {} s for {what}", limit.as_secs()).into());
            }
            self.rest_until(Instant::now() + GLANCE).await;
        }
        Ok(())
    }

    pub async fn rest_until(&mut self, end: Instant) {
        while Instant::now() < end {
            let Ok(input) = tokio::time::timeout_at(end.into(), self.app.next_input()).await else { return };
            if let Input::Incoming(Incoming::Answer(_, Err(failure))) = &input {
                self.hall.record().fail(format!("proctor: {}", failure.sentence()));
            }
            self.update(input);
        }
    }

    /// Types `text`, and then presses `key`.
    fn enter(&mut self, text: &str, key: &str) {
        self.update(Input::Paste(text.into()));
        self.press(key);
    }

    fn press(&mut self, key: &str) {
        let chord: Chord = key.parse().expect("the key has a valid name");
        self.update(Input::Key(chord.event()));
    }

    fn update(&mut self, input: Input<Instructor>) {
        for work in self.app.update(input) {
            self.app.start(work);
        }
    }
}
