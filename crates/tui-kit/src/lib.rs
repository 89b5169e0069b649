//! The shared framework of the three full-screen programs: an Elm-style update loop, a stack of screens, and widgets.
//!
//! A program defines its model, messages, effects and screens by implementing [`program::Program`]. Start there, then
//! read `screen` for the `Screen` trait. `app` holds the state and routes input, `runtime` runs the event loop, and
//! `launch` starts a program. `operation` runs the queries and changes of screens, and `list_screen` turns a query into
//! a list. `catalogue` declares what can be done from any screen.
//! `widgets` and `shared` provide reusable widgets and screens. `tests/kit` runs programs in tests.
//!
//! A single task owns all of a program's state:
//!
//! ```text
//! keys, mouse, paste ─►┐                         ┌─► frame: screens draw themselves into cells, only what differs is written
//! signals ────────────►│  update: one screen, or │
//! answers of effects ─►│  the model; synchronous ├─► effects: tasks of their own, whose answers come back as messages
//! events of the server►┘  and pure               └─► push, pop, toast, confirm, quit
//! ```
//!
//! Invariants:
//! - Handling an event never awaits, so an unreachable cluster can't freeze the keyboard.
//! - A frame is drawn only after a change, at most 60 times a second. An idle program writes nothing to the terminal.
//! - A response only updates the screen that requested it, and outdated responses are ignored ([`remote::Remote`]).
//! - Each key binding is declared once ([`action`]), so the key bar, the menu and the guides always agree.
//! - A sentence gets its key from the action, and names it only if the key bar would ([`hint`]).
//! - Text from the server is sanitised before it is drawn ([`text::clean`]).
//! - The terminal is restored however the program exits ([`terminal`]).

// Unit tests can't use `tests/kit` as a crate, because it links a second copy of this one. They compile its source.
#[cfg(test)]
extern crate self as lectern_tui_kit;

pub mod action;
pub mod app;
pub mod attention;
pub mod catalogue;
pub mod chord;
pub mod cluster;
pub mod code;
mod console_keys;
pub mod contrast;
pub mod demo;
mod editor;
mod escape_sequences;
pub mod external_programs;
pub mod files;
pub mod form_screen;
pub mod graphics;
mod guest;
pub mod guide;
pub mod headless;
pub mod hint;
pub mod host;
mod keyboard_layout;
pub mod keymap;
pub mod launch;
pub mod list_screen;
pub mod mutation;
pub mod operation;
pub mod overflow;
pub mod painter;
pub mod place;
pub mod placeholders;
pub mod previews;
pub mod program;
pub mod quiz;
pub mod remote;
pub mod render_context;
pub mod runtime;
pub mod screen;
pub mod selection;
pub mod settings;
pub mod shared;
pub mod signpost;
mod stale_replies;
pub mod subject;
mod tasks;
pub mod terminal;
mod terminal_input;
#[cfg(test)]
#[allow(dead_code, unused_imports, reason = "the apps' tests use the rest")]
#[path = "../../../tests/kit/src/screens/mod.rs"]
mod testkit;
pub mod text;
pub mod theme;
pub mod widgets;
