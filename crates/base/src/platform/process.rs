//! The running process: its stack, signals and standard streams.

use std::fs::File;
use std::io;
use std::process::{Command, ExitCode, Stdio};
use std::task::{Context, Poll};

use crate::platform::System;

/// The stack size for `main` on Windows, where the default is 1 MiB. Linux and macOS give it 8 MiB.
const MAIN_STACK_BYTES: usize = 16 << 20;

/// Runs a program's `main` with a stack that is large enough on every operating system.
pub fn run_main(main: fn() -> ExitCode) -> ExitCode {
    if System::CURRENT.is_unix() {
        return main();
    }
    match std::thread::Builder::new().name("main".into()).stack_size(MAIN_STACK_BYTES).spawn(main) {
        Ok(thread) => thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)),
        Err(_) => main(),
    }
}

/// A Unix signal, or the equivalent console event on Windows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Signal {
    /// The terminal was closed.
    HangUp,
    /// The user pressed Ctrl-C.
    Interrupt,
    /// The process must end. On Windows, the user pressed Ctrl-Break.
    Terminate,
    /// The process was resumed after [`suspend`]. Windows never sends this.
    Continue,
}

type Listener = Box<dyn FnMut(&mut Context<'_>) -> Poll<Option<()>> + Send>;

impl Signal {
    /// Returns the exit code with which a shell reports that this signal ended a program.
    pub fn exit_code(self) -> u8 {
        match self {
            Self::HangUp => 129,
            Self::Interrupt => 130,
            Self::Terminate => 143,
            Self::Continue => 0,
        }
    }

    #[cfg(unix)]
    fn listen(self) -> io::Result<Listener> {
        use tokio::signal::unix::{SignalKind, signal};
        let mut stream = signal(match self {
            Self::HangUp => SignalKind::hangup(),
            Self::Interrupt => SignalKind::interrupt(),
            Self::Terminate => SignalKind::terminate(),
            Self::Continue => SignalKind::from_raw(rustix::process::Signal::CONT.as_raw()),
        })?;
        Ok(Box::new(move |cx| stream.poll_recv(cx)))
    }

    #[cfg(windows)]
    fn listen(self) -> io::Result<Listener> {
        use tokio::signal::windows::{ctrl_break, ctrl_c, ctrl_close};
        match self {
            Self::HangUp => {
                let mut stream = ctrl_close()?;
                Ok(Box::new(move |cx| stream.poll_recv(cx)))
            }
            Self::Interrupt => {
                let mut stream = ctrl_c()?;
                Ok(Box::new(move |cx| stream.poll_recv(cx)))
            }
            Self::Terminate => {
                let mut stream = ctrl_break()?;
                Ok(Box::new(move |cx| stream.poll_recv(cx)))
            }
            Self::Continue => Ok(Box::new(|_| Poll::Pending)),
        }
    }
}

/// A set of signal handlers. A signal that is caught no longer ends the process.
pub struct Signals(Vec<(Signal, Listener)>);

impl Signals {
    /// Starts to catch `signals`. Must be called in a Tokio runtime.
    pub fn catch(signals: &[Signal]) -> io::Result<Self> {
        signals.iter().map(|signal| Ok((*signal, signal.listen()?))).collect::<io::Result<_>>().map(Self)
    }

    /// Waits for a signal. If several are pending, returns the one that was listed first. This method is cancel safe.
    pub async fn recv(&mut self) -> Signal {
        std::future::poll_fn(|cx| {
            let received = self.0.iter_mut().find_map(|(signal, poll)| poll(cx).is_ready().then_some(*signal));
            received.map_or(Poll::Pending, Poll::Ready)
        })
        .await
    }
}

/// Suspends the program, as Ctrl-Z does, and returns when the shell resumes it. Suspends the whole process group, which
/// includes any wrapper script that started the program. Does nothing on Windows.
pub fn suspend() -> io::Result<()> {
    #[cfg(unix)]
    rustix::process::kill_current_process_group(rustix::process::Signal::TSTP)?;
    Ok(())
}

/// Returns a standard stream as a file, which has no buffer.
#[cfg(unix)]
pub fn unbuffered(stream: &impl std::os::fd::AsFd) -> io::Result<File> {
    stream.as_fd().try_clone_to_owned().map(File::from)
}

/// Returns a standard stream as a file, which has no buffer.
#[cfg(windows)]
pub fn unbuffered(stream: &impl std::os::windows::io::AsHandle) -> io::Result<File> {
    stream.as_handle().try_clone_to_owned().map(File::from)
}

/// Returns true if `file` is a pipe with bytes that nobody has read yet. Always returns false on Windows.
#[cfg_attr(windows, allow(unused_variables))]
pub fn has_unread_bytes(file: &File) -> io::Result<bool> {
    #[cfg(unix)]
    if std::os::unix::fs::FileTypeExt::is_fifo(&file.metadata()?.file_type()) {
        return Ok(rustix::io::ioctl_fionread(file)? > 0);
    }
    Ok(false)
}

/// Runs a program and returns its output, or `None` if it fails.
pub(crate) fn output_of(program: &str, args: &[&str]) -> Option<String> {
    let output = Command::new(program).args(args).stdin(Stdio::null()).output().ok()?;
    String::from_utf8(output.stdout).ok().filter(|_| output.status.success())
}
