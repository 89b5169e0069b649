//! Starts a full-screen program: checks the terminal, loads the settings, opens the log file and runs the event loop.

use std::fs;
use std::process::ExitCode;

use lectern_client::{Client, Dirs};
use lectern_frontend::session::args::GlobalArgs;
use lectern_frontend::session::{Error, Session, output};
use tracing_subscriber::EnvFilter;

use crate::app::App;
use crate::demo::{DemoApp, Launcher};
use crate::program::{Feed, Incoming, Program};
use crate::runtime::{self, ExitReason, Setup};
use crate::screen::{Issued, Screen, Tone};
use crate::settings::{Settings, TuiArgs};
use crate::terminal::Terminal;
use crate::{cluster, external_programs};

/// The initial state of a program.
pub struct InitialState<P: Program, S: Screen<P>> {
    /// The environment in which the program's effects run.
    pub env: P::Env,
    /// The model that the program's screens share.
    pub model: P::Model,
    /// The first screen.
    pub first: S,
}

/// Runs a full-screen program and returns its exit code. `open` is called inside the Tokio runtime to build the initial
/// state from the user's session.
pub fn launch<P, S>(
    global: &GlobalArgs,
    args: TuiArgs,
    open: impl FnOnce(Session) -> Result<InitialState<P, S>, Error>,
) -> ExitCode
where
    P: Program,
    S: Screen<P> + 'static,
{
    if let Err(message) = Terminal::check() {
        return output::fail(&Error::usage(message), false);
    }
    lectern_frontend::text::screen_time::enable();

    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return output::fail(&Error::usage(format!("the program cannot start: {error}")), false),
    };
    let ended = tokio::task::LocalSet::new().block_on(&runtime, start(global, args, open));
    // Don't let tasks that are waiting on the network delay the exit.
    runtime.shutdown_background();
    match ended {
        Ok(ExitReason::Quit) => ExitCode::SUCCESS,
        Ok(ExitReason::Switch(app)) => match Launcher::find().map(|launcher| launcher.switch_to(app)) {
            Some(Err(error)) => output::fail(&Error::io("lectern-demo", error), false),
            _ => ExitCode::SUCCESS,
        },
        Ok(ExitReason::Signal(signal)) => ExitCode::from(signal.exit_code()),
        Err(error) => output::fail(&error, false),
    }
}

async fn start<P, S>(
    global: &GlobalArgs,
    args: TuiArgs,
    open: impl FnOnce(Session) -> Result<InitialState<P, S>, Error>,
) -> Result<ExitReason, Error>
where
    P: Program,
    S: Screen<P> + 'static,
{
    let session = Session::open(global)?;
    let dirs = session.profiles().dirs().clone();
    let Settings { ctx, theme, keymap, mouse } = Settings::load(&dirs, args, P::SCOPES).map_err(Error::usage)?;
    ctx.graphics.install();
    log_to_file(&dirs, P::NAME);
    let (client, whereabouts) = (session.client().clone(), session.endpoint_tracker());
    let is_configured = !session.identity().endpoints.is_empty();
    let initial = open(session)?;
    let (feed, incoming) = Feed::new();
    let launcher = Launcher::find();
    let (panel_open, is_panel_open) = tokio::sync::watch::channel(false);
    if P::REPORTS_CONNECTION {
        tokio::spawn(cluster::poll::run(client.clone(), is_configured, is_panel_open, feed.clone()));
        tokio::spawn(follow_link(client.clone(), feed.clone()));
    } else if launcher.is_some() {
        // The monitor has no panel, but the demo's next app shows what happened meanwhile.
        tokio::spawn(cluster::poll::run_without_panel(client.clone(), feed.clone()));
    }

    let earlier_history = launcher.as_ref().and_then(Launcher::take_history);
    let demo_app = launcher.as_ref().and(DemoApp::of(P::NAME));
    if let Some(launcher) = launcher.clone() {
        tokio::spawn(launcher.clone().await_runner(feed.clone()));
        tokio::spawn(launcher.await_monitor(feed.clone()));
    }

    let edit_dir = external_programs::edit_dir(&dirs);
    let leftover_notice = external_programs::check_leftover_edits(&edit_dir, |text| P::has_saved_draft(&dirs, text));
    let setup = Setup { env: initial.env, client, feed, incoming, edit_dir, mouse, theme, panel_open, launcher };
    let make_app = |now_ms| -> (App<P>, Vec<Issued<P>>) {
        let (mut app, issued) = App::new(initial.model, initial.first, keymap, ctx, now_ms);
        if let Some(demo_app) = demo_app {
            app.start_demo(demo_app);
        }
        if let Some(history) = earlier_history {
            app.continue_history(history);
        }
        if let Some(notice) = leftover_notice {
            app.show_toast_from(None, Tone::Bad, notice);
        }
        (app, issued)
    };
    output::set_full_screen(true);
    let ended = runtime::run(setup, make_app).await;
    output::set_full_screen(false);
    whereabouts.save();
    ended.map_err(|error| Error::io("the terminal", error))
}

/// Forwards each change of the connection state to the app.
pub(crate) async fn follow_link<P: Program>(client: Client, feed: Feed<P>) {
    let mut link = client.link();
    loop {
        let state = link.borrow_and_update().clone();
        feed.send(Incoming::Link(state)).await;
        if link.changed().await.is_err() {
            return;
        }
    }
}

/// Sends log output to a file, because the UI occupies the terminal. `LECTERN_LOG` sets the level, which defaults to
/// warnings.
fn log_to_file(dirs: &Dirs, name: &str) {
    let dir = dirs.state.join("log");
    let file = fs::create_dir_all(&dir).and_then(|()| {
        lectern_base::platform::fs::private_options().create(true).append(true).open(dir.join(format!("{name}.log")))
    });
    // If the file can't be opened, run without a log.
    let Ok(file) = file else { return };
    let filter = EnvFilter::try_from_env("LECTERN_LOG").unwrap_or_else(|_| EnvFilter::new("warn"));
    let log =
        tracing_subscriber::fmt().with_env_filter(filter).with_ansi(false).with_writer(std::sync::Mutex::new(file));
    let _ = log.try_init();
}
