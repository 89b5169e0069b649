//! Sets up the terminal for full-screen use and restores it afterwards.
//!
//! The terminal is restored on exit, on a panic and on a signal. It is also restored temporarily while the program is
//! suspended or the user's external editor is open.

use std::io::{self, BufWriter, IsTerminal, Stdout, Write};
use std::sync::atomic::{AtomicBool, Ordering};

use crossterm::cursor::{SetCursorStyle, Show};
use crossterm::event::{DisableBracketedPaste, DisableMouseCapture, EnableBracketedPaste, EnableMouseCapture};
use crossterm::style::Print;
use crossterm::terminal::{EnterAlternateScreen, LeaveAlternateScreen, disable_raw_mode, enable_raw_mode};
use crossterm::{Command as _, execute};
use lectern_base::platform::System;

use crate::host::Host;
use crate::painter::Painter;
use crate::stale_replies::ATTRIBUTES_QUERY;
use crate::terminal_input::COLOUR_QUERY;

/// True while the terminal is in full-screen mode. The panic hook uses this to decide whether to restore the terminal.
static ENTERED: AtomicBool = AtomicBool::new(false);

/// A guard that keeps the terminal in full-screen mode, and restores it when dropped.
pub struct Terminal {
    /// Draws frames to stdout.
    pub painter: Painter<BufWriter<Stdout>>,
    mouse: bool,
}

impl Terminal {
    /// Returns an error message if stdin or stdout isn't a terminal, or if the terminal can't move its cursor.
    pub fn check() -> Result<(), String> {
        if !io::stdin().is_terminal() || !io::stdout().is_terminal() {
            return Err("the full-screen app needs a terminal; see --help for subcommands, which do not".into());
        }
        if std::env::var("TERM").is_ok_and(|term| term == "dumb") {
            return Err("this terminal cannot move its cursor (TERM=dumb); see --help for subcommands".into());
        }
        Ok(())
    }

    /// Enters full-screen mode, and installs a panic hook that restores the terminal. `mouse` enables mouse events.
    ///
    /// If `query_colours` is set, asks the terminal for its colours without waiting for the reply. A terminal that
    /// doesn't understand the query may print garbage, which the first frame clears.
    pub fn enter(mouse: bool, query_colours: bool) -> io::Result<Self> {
        restore_on_panic();
        let in_browser = Host::current() == Host::Browser;
        let modes = modes(mouse, in_browser).map_err(io::Error::other)?;
        let painter = Painter::new(BufWriter::new(io::stdout())).restoring(modes, in_browser);
        let mut terminal = Self { painter, mouse };
        terminal.resume()?;
        // A Windows console would deliver the reply as typed keys.
        if query_colours && System::CURRENT.is_unix() {
            execute!(io::stdout(), Print(COLOUR_QUERY))?;
        }
        Ok(terminal)
    }

    /// Enters full-screen mode again after [`Terminal::release`].
    pub fn resume(&mut self) -> io::Result<()> {
        ENTERED.store(true, Ordering::SeqCst);
        enable_raw_mode()?;
        execute!(io::stdout(), EnterAlternateScreen)?;
        // On Windows, `console_keys` recognizes pastes.
        if System::CURRENT.is_unix() {
            execute!(io::stdout(), EnableBracketedPaste)?;
        }
        if self.mouse {
            execute!(io::stdout(), EnableMouseCapture)?;
        }
        if Host::current() == Host::Browser && System::CURRENT.is_unix() {
            execute!(io::stdout(), Print(ATTRIBUTES_QUERY))?;
        }
        self.painter.invalidate();
        Ok(())
    }

    /// Restores the terminal, before running the external editor, suspending or exiting.
    pub fn release(&mut self) -> io::Result<()> {
        restore()
    }

    /// Returns the size as (columns, rows). Falls back to 80×24 if the terminal reports no size, as on a serial line.
    pub fn size(&self) -> io::Result<(u16, u16)> {
        let (columns, rows) = crossterm::terminal::size()?;
        Ok(if columns == 0 || rows == 0 { (80, 24) } else { (columns, rows) })
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        // Ignore errors: a disconnected terminal doesn't need restoring.
        let _ = restore();
    }
}

/// Returns the escape sequences that restore the modes of a terminal that has lost them, as a reloaded tab has.
fn modes(mouse: bool, in_browser: bool) -> Result<String, std::fmt::Error> {
    let mut modes = String::new();
    if !System::CURRENT.is_unix() {
        return Ok(modes);
    }

    // Other terminals may forget the shell's cursor if they enter twice.
    if in_browser {
        EnterAlternateScreen.write_ansi(&mut modes)?;
    }
    EnableBracketedPaste.write_ansi(&mut modes)?;
    if mouse {
        EnableMouseCapture.write_ansi(&mut modes)?;
    }
    Ok(modes)
}

fn restore() -> io::Result<()> {
    if !ENTERED.swap(false, Ordering::SeqCst) {
        return Ok(());
    }
    // On Windows, this fails if the mouse was never captured.
    let _ = execute!(io::stdout(), DisableMouseCapture);
    let written =
        execute!(io::stdout(), DisableBracketedPaste, SetCursorStyle::DefaultUserShape, Show, LeaveAlternateScreen);
    disable_raw_mode()?;
    written?;
    io::stdout().flush()
}

fn restore_on_panic() {
    static ONCE: std::sync::Once = std::sync::Once::new();
    ONCE.call_once(|| {
        let previous_hook = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            // Print the panic message even if restoring the terminal fails.
            let _ = restore();
            previous_hook(panic);
        }));
    });
}
