//! Runs a program in a pseudo-terminal, sends it key presses, and reads its screen through a terminal emulator.
//!
//! There are no fixed sleeps. Every wait has a deadline, and a failure prints the screen.

mod keys;
mod modes;
mod picture;

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::{Read, Write};
use std::num::NonZeroU16;
use std::os::fd::OwnedFd;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};
use rustix::fs::{Mode, OFlags};
use rustix::process::{Pid, Signal};
use tokio::net::unix::pipe::Receiver;

use crate::wait;

pub use crate::wait::TIMEOUT;

/// A builder for running a program in a terminal. The program inherits only `PATH` from the test's environment.
#[derive(Clone, Debug)]
pub struct Launch {
    program: PathBuf,
    args: Vec<OsString>,
    env: BTreeMap<OsString, OsString>,
    size: (u16, u16),
    directory: Option<PathBuf>,
}

impl Launch {
    /// Prepares to run `program` in an 80×24 terminal with `home` as its home directory. Creates `home` if needed.
    pub fn new(program: &Path, home: &Path) -> Self {
        std::fs::create_dir_all(home).expect("the folder is writable");
        let mut env: BTreeMap<OsString, OsString> = BTreeMap::new();
        env.insert("PATH".into(), std::env::var_os("PATH").unwrap_or_default());
        env.insert("HOME".into(), home.into());
        for (name, value) in [("TERM", "xterm-256color"), ("LANG", "C.UTF-8"), ("TZ", "UTC")] {
            env.insert(name.into(), value.into());
        }
        Self { program: program.to_owned(), args: Vec::new(), env, size: (80, 24), directory: None }
    }

    /// Appends an argument.
    #[must_use]
    pub fn arg(mut self, arg: impl Into<OsString>) -> Self {
        self.args.push(arg.into());
        self
    }

    /// Sets an environment variable.
    #[must_use]
    pub fn env(mut self, name: &str, value: impl Into<OsString>) -> Self {
        self.env.insert(name.into(), value.into());
        self
    }

    /// Sets the working directory.
    #[must_use]
    pub fn directory(mut self, directory: &Path) -> Self {
        self.directory = Some(directory.to_owned());
        self
    }

    /// Returns one of the program's environment variables as a path. Panics if it isn't set.
    pub fn env_path(&self, name: &str) -> PathBuf {
        self.env.get(std::ffi::OsStr::new(name)).unwrap_or_else(|| panic!("{name} was not given")).into()
    }

    /// Sets the terminal size.
    #[must_use]
    pub fn size(mut self, columns: u16, rows: u16) -> Self {
        self.size = (columns, rows);
        self
    }

    /// Builds a command that runs the program without a terminal, with the same arguments and environment.
    pub fn command(&self) -> std::process::Command {
        let mut command = std::process::Command::new(&self.program);
        command.args(&self.args).env_clear().envs(&self.env);
        command
    }

    /// Starts an interactive shell with the program's environment, and waits for its prompt.
    pub fn shell(&self) -> Terminal {
        let mut shell = Self { program: "/bin/sh".into(), args: vec!["-i".into()], ..self.clone() };
        shell.env.insert("PS1".into(), format!("{SHELL_PROMPT} ").into());
        let mut terminal = shell.start();
        terminal.wait_for(SHELL_PROMPT);
        terminal
    }

    /// Returns the shell command that starts the program.
    pub fn command_line(&self) -> String {
        let args = self.args.iter().map(|arg| format!(" '{}'", arg.display()));
        format!("'{}'{}", self.program.display(), args.collect::<String>())
    }

    /// Starts the program in a new pseudo-terminal.
    pub fn start(&self) -> Terminal {
        Terminal::start(self)
    }
}

/// The prompt of [`Launch::shell`].
pub const SHELL_PROMPT: &str = "shell>";

/// A program's exit status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exit {
    /// The exit code.
    pub code: u32,
    /// The signal that killed the program, if any.
    pub signal: Option<String>,
}

impl Exit {
    /// Returns the status of a normal exit with `code`.
    pub fn code(code: u32) -> Self {
        Self { code, signal: None }
    }
}

/// The escape sequences that begin and end a frame (synchronized output). Between the two, the screen is only partly
/// drawn.
const FRAME_MARKERS: [&[u8]; 2] = [b"\x1b[?2026h", b"\x1b[?2026l"];

/// The program's output so far, both raw and parsed into a screen.
struct ScreenState {
    parser: vt100::Parser,
    raw: Vec<u8>,
    /// True while the program is in the middle of a frame.
    drawing: bool,
    /// True once no process has the terminal open.
    closed: bool,
    /// True once the test has hung up. Tells the reader thread to stop.
    abandoned: bool,
}

struct Screen {
    state: Mutex<ScreenState>,
    changed: Condvar,
}

impl Screen {
    fn lock(&self) -> MutexGuard<'_, ScreenState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Like [`Screen::lock`], but first waits for the program to finish drawing the current frame.
    fn lock_after_frame(&self) -> MutexGuard<'_, ScreenState> {
        let is_drawing = |state: &mut ScreenState| state.drawing && !state.closed;
        self.changed.wait_timeout_while(self.lock(), TIMEOUT, is_drawing).unwrap_or_else(PoisonError::into_inner).0
    }
}

/// A pseudo-terminal with a running program. Dropping it kills the program.
pub struct Terminal {
    name: String,
    master: Box<dyn MasterPty + Send>,
    writer: Box<dyn Write + Send>,
    child: ChildGuard,
    screen: Arc<Screen>,
    reader: Option<JoinHandle<()>>,
    /// The terminal's settings before the program started.
    line_settings: String,
}

impl Terminal {
    fn start(launch: &Launch) -> Self {
        let (columns, rows) = launch.size;
        let pair = native_pty_system().openpty(pty_size(columns, rows)).expect("the system has pseudo-terminals");
        let line_settings = line_settings(&*pair.master);
        let mut command = CommandBuilder::new(&launch.program);
        command.args(&launch.args);
        command.env_clear();
        launch.env.iter().for_each(|(name, value)| command.env(name, value));
        if let Some(directory) = &launch.directory {
            command.cwd(directory);
        }
        let child = ChildGuard(pair.slave.spawn_command(command).expect("the program starts"));
        // Close our handle to the slave side of the pseudo-terminal, so that reading stops when the program exits.
        drop(pair.slave);
        let parser = vt100::Parser::new(cells(rows), cells(columns), 0);
        let screen = Arc::new(Screen {
            state: Mutex::new(ScreenState { parser, raw: Vec::new(), drawing: false, closed: false, abandoned: false }),
            changed: Condvar::new(),
        });
        let output = pair.master.try_clone_reader().expect("the terminal can be read");
        let reader = std::thread::spawn({
            let screen = Arc::clone(&screen);
            move || read_all(output, &screen)
        });
        let writer = pair.master.take_writer().expect("the terminal can be written to");
        let name = launch.program.file_name().unwrap_or_default().to_string_lossy().into_owned();
        Self { name, master: pair.master, writer, child, screen, reader: Some(reader), line_settings }
    }

    fn write(&mut self, bytes: &[u8]) {
        self.writer.write_all(bytes).and_then(|()| self.writer.flush()).unwrap_or_else(|error| {
            panic!("{} cannot be typed to ({error}); its screen:\n{}", self.name, self.screen());
        });
    }

    /// Sends space-separated keys, such as `j j enter ctrl-s`. Waits for the program to read each key before sending
    /// the next, so that Esc isn't mistaken for the start of an escape sequence.
    pub fn keys(&mut self, keys: &str) {
        for key in keys.split_whitespace() {
            self.write(&keys::bytes(key));
            self.await_input_read();
        }
    }

    /// Types `text` one character at a time. A newline is sent as Enter.
    pub fn type_text(&mut self, text: &str) {
        for ch in text.chars() {
            let bytes = if ch == '\n' { b"\r".to_vec() } else { ch.to_string().into_bytes() };
            self.write(&bytes);
        }
        self.await_input_read();
    }

    /// Pastes `text`, using bracketed paste if the program has enabled it.
    pub fn paste(&mut self, text: &str) {
        let bracketed = self.screen.lock().parser.screen().bracketed_paste();
        let text = text.replace('\n', "\r");
        let bytes = if bracketed { format!("\x1b[200~{text}\x1b[201~") } else { text };
        self.write(bytes.as_bytes());
        self.await_input_read();
    }

    /// Waits until the program has read everything that was typed.
    fn await_input_read(&self) {
        let Some(path) = self.master.tty_name() else { return };
        let flags = OFlags::RDONLY | OFlags::NOCTTY | OFlags::CLOEXEC | OFlags::NONBLOCK;
        // If the terminal is gone, there is nothing to wait for. The next wait for output will report the failure.
        let Ok(slave) = rustix::fs::open(path, flags, Mode::empty()) else { return };
        wait::until_true(&format!("{} to read what was typed", self.name), || {
            flush_input(&slave);
            let unread = rustix::io::ioctl_fionread(&slave).unwrap_or(0);
            unread == 0 || self.screen.lock().closed
        });
    }

    /// Resizes the terminal.
    pub fn resize(&mut self, columns: u16, rows: u16) {
        self.screen.lock().parser.set_size(cells(rows), cells(columns));
        self.master.resize(pty_size(columns, rows)).expect("the terminal can be resized");
    }

    /// Sends a signal to the program.
    pub fn signal(&self, signal: Signal) {
        rustix::process::kill_process(self.pid(), signal).expect("the signal is sent");
    }

    /// Returns the program's process id.
    pub fn pid(&self) -> Pid {
        let id = self.child.0.process_id().and_then(|id| i32::try_from(id).ok());
        id.and_then(Pid::from_raw).expect("the child has a pid")
    }

    /// Returns the text on the screen, without trailing spaces.
    pub fn screen(&self) -> String {
        self.screen.lock_after_frame().text()
    }

    /// Returns true if any cell has a foreground or background colour.
    pub fn is_coloured(&self) -> bool {
        let state = self.screen.lock_after_frame();
        let screen = state.parser.screen();
        let (rows, columns) = screen.size();
        (0..rows.get()).flat_map(|row| (0..columns.get()).map(move |column| (row, column))).any(|(row, column)| {
            screen
                .cell(row, column)
                .is_some_and(|cell| cell.fgcolor() != vt100::Color::Default || cell.bgcolor() != vt100::Color::Default)
        })
    }

    /// Waits until `text` is on the screen.
    #[track_caller]
    pub fn wait_for(&mut self, text: &str) {
        self.wait_until(&format!("`{text}`"), |screen| screen.contains(text));
    }

    /// Waits until all `texts` are on the screen at the same time.
    #[track_caller]
    pub fn wait_for_all(&mut self, texts: &[&str]) {
        self.wait_until(&format!("{texts:?} at once"), |screen| texts.iter().all(|text| screen.contains(text)));
    }

    /// Waits until `text` is no longer on the screen.
    #[track_caller]
    pub fn wait_gone(&mut self, text: &str) {
        self.wait_until(&format!("`{text}` to go"), |screen| !screen.contains(text));
    }

    /// Waits until `predicate` accepts the screen's text. `description` names the condition in failure messages.
    #[track_caller]
    pub fn wait_until(&mut self, description: &str, predicate: impl Fn(&str) -> bool) {
        let deadline = Instant::now() + TIMEOUT;
        let mut state = self.screen.lock();
        loop {
            let text = state.text();
            if !state.drawing && predicate(&text) {
                return;
            }
            let remaining = deadline.saturating_duration_since(Instant::now());
            let closed = state.closed;
            assert!(!closed, "{} ended while {description} was awaited; its last screen:\n{text}", self.name);
            assert!(!remaining.is_zero(), "{description} was awaited in vain; the screen of {}:\n{text}", self.name);
            state = self.screen.changed.wait_timeout(state, remaining).unwrap_or_else(PoisonError::into_inner).0;
        }
    }

    /// Waits until the program has written nothing for `span`.
    #[track_caller]
    pub fn wait_quiet(&mut self, span: Duration) {
        let deadline = Instant::now() + TIMEOUT;
        let mut state = self.screen.lock();
        loop {
            assert!(Instant::now() < deadline, "{} is never quiet for {span:?}:\n{}", self.name, state.text());
            let before = state.raw.len();
            let waited = self.screen.changed.wait_timeout_while(state, span, |state| state.raw.len() == before);
            let (after, waited) = waited.unwrap_or_else(PoisonError::into_inner);
            if waited.timed_out() {
                return;
            }
            state = after;
        }
    }

    /// Returns the raw bytes that the program has written.
    pub fn raw(&self) -> Vec<u8> {
        self.screen.lock().raw.clone()
    }

    /// Writes `text` to the screen without the program's knowledge, as another process on the same terminal might.
    pub fn inject_output(&mut self, text: &str) {
        let path = self.master.tty_name().expect("a pseudo-terminal has a name");
        let flags = OFlags::WRONLY | OFlags::NOCTTY | OFlags::CLOEXEC;
        let slave = rustix::fs::open(path, flags, Mode::empty()).expect("the terminal can be opened");
        rustix::io::write(&slave, text.as_bytes()).expect("the terminal can be written to");
    }

    /// Returns true if the program is using the alternate screen.
    pub fn is_full_screen(&self) -> bool {
        self.screen.lock().parser.screen().alternate_screen()
    }

    /// Waits until the program has exited and all its output has been read.
    #[track_caller]
    pub fn exit(&mut self) -> Exit {
        let deadline = Instant::now() + TIMEOUT;
        let mut state = self.screen.lock();
        while !state.closed {
            let remaining = deadline.saturating_duration_since(Instant::now());
            assert!(!remaining.is_zero(), "{} does not end; its screen:\n{}", self.name, state.text());
            state = self.screen.changed.wait_timeout(state, remaining).unwrap_or_else(PoisonError::into_inner).0;
        }
        drop(state);
        let status = wait::until(&format!("the end of {}", self.name), TIMEOUT, || {
            self.child.0.try_wait().expect("the program can be waited for")
        });
        Exit { code: status.exit_code(), signal: status.signal().map(ToOwned::to_owned) }
    }

    /// Sends `keys`, and asserts that the program exits successfully and restores the terminal.
    #[track_caller]
    pub fn quit_with(&mut self, keys: &str) {
        self.keys(keys);
        assert_eq!(self.exit(), Exit::code(0));
        self.assert_restored();
    }

    /// Closes the terminal, as if the window was closed or the connection dropped. Waits for the program to exit.
    pub fn hang_up(self) {
        let name = self.name.clone();
        let mut child = self.abandon();
        wait::until(&format!("the end of {name} after its terminal was closed"), TIMEOUT, || {
            child.0.try_wait().expect("the program can be waited for")
        });
    }

    /// Closes all our handles to the terminal, and returns the child process without killing it.
    fn abandon(mut self) -> ChildGuard {
        self.screen.lock().abandoned = true;
        // The reader thread holds a handle and is blocked in a read. Resizing makes the program redraw, which wakes the
        // thread.
        self.resize(73, 21);
        if let Some(reader) = self.reader.take() {
            reader.join().expect("the reader does not panic");
        }
        self.child
    }

    /// Asserts that the program has restored the terminal's original modes and settings.
    #[track_caller]
    pub fn assert_restored(&self) {
        let state = self.screen.lock();
        let enabled = modes::enabled_after(&state.raw);
        let text = state.text();
        assert!(
            enabled.iter().eq([&modes::CURSOR]),
            "modes left on (25 is the cursor): {enabled:?}; the screen:\n{text}"
        );
        let screen = state.parser.screen();
        assert!(!screen.alternate_screen() && !screen.bracketed_paste() && !screen.hide_cursor(), "{text}");
        assert_eq!(screen.mouse_protocol_mode(), vt100::MouseProtocolMode::None, "{text}");
        assert_eq!(line_settings(&*self.master), self.line_settings, "the terminal settings were not restored");
    }
}

/// A child process that is killed on drop, so that it can't outlive its test.
struct ChildGuard(Box<dyn Child + Send + Sync>);

impl Drop for ChildGuard {
    fn drop(&mut self) {
        // Usually the program has exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl ScreenState {
    /// Processes new output from the program.
    fn feed(&mut self, bytes: &[u8]) {
        // A frame marker may be split across two reads, so also search the end of the previous read.
        let from = self.raw.len().saturating_sub(FRAME_MARKERS[0].len() - 1);
        self.raw.extend_from_slice(bytes);
        self.parser.process(bytes);
        let marker = self.raw[from..].windows(FRAME_MARKERS[0].len()).rfind(|part| FRAME_MARKERS.contains(part));
        self.drawing = marker.map_or(self.drawing, |marker| marker == FRAME_MARKERS[0]);
    }

    fn text(&self) -> String {
        let screen = self.parser.screen();
        let rows = screen.rows(0, screen.size().1.get());
        rows.map(|row| row.trim_end().to_owned()).collect::<Vec<_>>().join("\n").trim_end().to_owned()
    }
}

fn read_all(mut reader: Box<dyn Read + Send>, screen: &Screen) {
    let mut buffer = [0; 16 * 1024];
    loop {
        // A closed terminal gives a read error on some systems and EOF on others.
        let count = reader.read(&mut buffer).unwrap_or(0);
        let mut state = screen.lock();
        state.feed(&buffer[..count]);
        state.closed = count == 0;
        let done = state.closed || state.abandoned;
        drop(state);
        screen.changed.notify_all();
        if done {
            return;
        }
    }
}

/// Makes typed input immediately readable on the slave side of the pseudo-terminal.
///
/// Input normally reaches the slave side after a short delay, but polling the slave side delivers the input at once.
/// Registering the descriptor with a Tokio runtime causes such a poll.
fn flush_input(slave: &OwnedFd) {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build().expect("the system has epoll");
    let _entered = runtime.enter();
    let slave = slave.try_clone().expect("a handle can be cloned");
    Receiver::from_owned_fd_unchecked(slave).map(drop).expect("the terminal can be registered for polling");
}

fn cells(count: u16) -> NonZeroU16 {
    NonZeroU16::new(count).expect("the terminal size is nonzero")
}

fn pty_size(cols: u16, rows: u16) -> PtySize {
    PtySize { rows, cols, ..PtySize::default() }
}

/// Returns the termios settings (echo, line editing, signals and so on) as a string for comparison.
fn line_settings(master: &dyn MasterPty) -> String {
    format!("{:?}", master.get_termios())
}
