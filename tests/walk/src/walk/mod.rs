//! One walk: a user presses keys at random, and the promises are checked after each step.
//!
//! `moves` and `forms` choose what to do. Each promise has its own module.

mod allowed;
mod essential;
mod forms;
mod moves;
mod named_keys;
mod never_stuck;
mod readable;
mod typed_text;
mod way_back;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;
use std::{env, fmt};

use fastrand::Rng;
use lectern_instructor::Instructor;
use lectern_student::Student;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::app::{Focus, Offer};
use lectern_tui_kit::headless::Simulated;
use lectern_tui_kit::screen::ScreenId;

use crate::bug::Bug;
use crate::class::{self, class};
use crate::coverage::Coverage;
use crate::machine::{CALL_DEADLINE, Machine};
use crate::server::Outage;
use crate::user::User;

/// A walk ends with the move that reaches this many inputs.
const INPUTS: usize = 150;
const SIZES: [(u16, u16); 3] = [(125, 13), (80, 24), (120, 40)];
/// Consecutive seeds take turns. `class/term.txt` says who these people are.
const USERS: [&str; 8] = ["ada", "ines", "tom", "bob", "lena", "admin", "cleo", "ines"];
const OUTAGE_PERCENT: u32 = 4;

/// A broken promise.
struct Violation(String);

type Checked<T = ()> = Result<T, Violation>;

/// A walk that broke a promise.
#[derive(Debug)]
pub struct Failure {
    seed: u32,
    setting: String,
    problem: String,
    keys: String,
    screen: String,
}

impl Failure {
    /// Returns true if the promise that `bug` is meant to break has failed.
    pub fn reveals(&self, bug: Bug) -> bool {
        self.problem.contains(bug.symptom())
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { seed, setting, problem, keys, screen } = self;
        writeln!(formatter, "FAILED seed {seed} ({setting}): {problem}")?;
        writeln!(formatter, "keys: {keys}\n{}", screen.trim_end())?;
        writeln!(formatter, "To see each step: scripts/walk --seed {seed} --screens")
    }
}

thread_local! {
    /// The first panic of the current walk. Tokio would swallow that of a background task.
    static PANIC: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Plays the walk with this seed, and passes each step's screen to `watch`. Changes the current directory.
pub fn play(seed: u32, bug: Option<Bug>, coverage: &mut Coverage, watch: fn(&str)) -> Result<(), Failure> {
    static RECORD_PANICS: Once = Once::new();
    RECORD_PANICS.call_once(|| {
        let print = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            PANIC.with_borrow_mut(|first| _ = first.get_or_insert_with(|| info.to_string()));
            print(info);
        }));
    });

    let username = USERS[seed as usize % USERS.len()];
    if class::STUDENTS.contains(&username) {
        Walk::<Student>::new(seed, username, bug, coverage, watch).play(seed)
    } else {
        Walk::<Instructor>::new(seed, username, bug, coverage, watch).play(seed)
    }
}

struct Walk<'a, P: Simulated> {
    user: User<P>,
    username: &'static str,
    rng: Rng,
    coverage: &'a mut Coverage,
    watch: fn(&str),
    /// How often each action was used, by the names of its screen and itself.
    uses: BTreeMap<(&'static str, &'static str), u32>,
    /// The word that was typed last, while it must not get lost.
    typed: Option<typed_text::Typed>,
    /// What has been read to its end, with the name of its screen.
    read: BTreeSet<(&'static str, readable::Cut)>,
    /// How many of the server's calls have been checked for refusals.
    checked_calls: usize,
}

impl<'a, P: Simulated> Walk<'a, P> {
    fn new(seed: u32, username: &'static str, bug: Option<Bug>, coverage: &'a mut Coverage, watch: fn(&str)) -> Self {
        let mut machine = Machine::new(&class());
        machine.bug = bug;
        if bug == Some(Bug::IgnoresRole) && username == "ines" {
            machine.server.state().writer = Some("tom");
        }

        class::copy_folder(&class::folder().join("files"), &machine.work_folder(), &mut str::to_owned);
        env::set_current_dir(machine.work_folder()).expect("the folder exists");
        if username == "ines" {
            machine.link_moodle(username);
        }

        Self {
            user: User::on(machine, username, SIZES[seed as usize % SIZES.len()]),
            username,
            rng: Rng::with_seed(seed.into()),
            coverage,
            watch,
            uses: BTreeMap::new(),
            typed: None,
            read: BTreeSet::new(),
            checked_calls: 0,
        }
    }

    fn play(mut self, seed: u32) -> Result<(), Failure> {
        let result = panic::catch_unwind(AssertUnwindSafe(|| self.make_moves()));
        let violation = result.ok().and_then(Result::err).map(|Violation(problem)| problem);
        let Some(problem) = PANIC.take().or(violation) else { return Ok(()) };

        let area = self.user.frame.area;
        Err(Failure {
            seed,
            setting: format!("{}, {}×{}, {}", self.username, area.width, area.height, self.scope().name),
            problem,
            keys: self.user.history.join(" "),
            screen: self.user.screen().into(),
        })
    }

    fn make_moves(&mut self) -> Checked {
        self.look()?;
        self.take_any_route()?;
        while self.user.history.len() < INPUTS && !self.user.app().has_ended() {
            self.make_move()?;
            self.check_readable()?;
        }
        self.quit()
    }

    /// Presses a key, and checks what must hold after any key.
    fn press(&mut self, key: &str) -> Checked {
        self.user.press(key);
        self.look()?;
        self.check_typed_text(key)
    }

    /// Like `press`, but sometimes the key's calls fail.
    fn press_at_risk(&mut self, key: &str) -> Checked {
        if !self.chance(OUTAGE_PERCENT) {
            return self.press(key);
        }

        let outage = Outage { after_calls: 0, applies_writes: self.rng.bool() };
        self.user.history.push(if outage.applies_writes { "[answers lost]" } else { "[outage]" }.into());
        self.user.machine.server.set_outage(Some(outage));
        self.user.press(key);
        self.user.wait(CALL_DEADLINE * 4);

        self.user.machine.server.set_outage(None);
        self.user.wait(never_stuck::PATIENCE);
        self.look()?;
        self.check_typed_text(key)
    }

    /// Records the current screen, and checks the promises that need no keys.
    fn look(&mut self) -> Checked {
        let input = self.user.history.last().map_or("the start", String::as_str);
        (self.watch)(&format!("after {input}:\n{}", self.user.screen()));
        self.coverage.add_screen::<P>(self.scope());

        self.check_allowed()?;
        self.check_named_keys()?;
        self.check_not_stuck()?;
        self.user.check_essentials()
    }

    fn chance(&mut self, percent: u32) -> bool {
        self.rng.u32(..100) < percent
    }

    fn scope(&self) -> &'static Scope {
        self.user.app().scope().expect("a screen is always open")
    }

    fn focus(&self) -> Focus {
        self.user.app().focus()
    }

    /// Returns true if the menu or a dialog covers the screen.
    fn is_covered(&self) -> bool {
        matches!(self.focus(), Focus::Menu | Focus::Dialog)
    }

    fn screen_id(&self) -> ScreenId {
        self.user.app().open_screens().pop().expect("a screen is always open")
    }

    fn is_open(&self, screen: ScreenId) -> bool {
        self.user.app().open_screens().contains(&screen)
    }

    /// Finds an action by its name, because screens give the usual actions their own labels.
    fn offer(&self, action: &Action) -> Option<Offer> {
        self.user.app().offers().into_iter().find(|offer| offer.action.name == action.name)
    }

    fn call_count(&self) -> usize {
        self.user.machine.server.state().calls.len()
    }
}
