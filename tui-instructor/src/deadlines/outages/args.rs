//! Arguments of the `outage` subcommands, which list outages and extend the affected dates.

use std::time::Duration;

use clap::{Args, Subcommand};
use lectern_frontend::session::args::{CourseArg, duration};

use crate::app::cli::ReasonArg;

/// Selects an outage, the dates to move, and how far to move them.
#[derive(Args, Clone, Debug, Default)]
pub struct TimeArgs {
    /// When the outage began, as `outage list` shows it; by default the latest outage. A brief restart or election is
    /// skipped if it was within --reach of an outage in which one of the course's dates fell. A period with full
    /// disks is never the default.
    #[arg(long, value_name = "TIME")]
    pub began: Option<String>,
    /// The start of an outage that the servers couldn't see, such as a failure of the campus network.
    #[arg(long, value_name = "TIME", requires = "until", conflicts_with = "began")]
    pub from: Option<String>,
    /// The end of the outage that began at --from, such as "yesterday 23:30".
    #[arg(long, value_name = "TIME", requires = "from", conflicts_with = "began")]
    pub until: Option<String>,
    /// How much more time to give, such as 2h; by default the outage's length in whole hours. A date that fell during
    /// the outage moves to the outage's end plus this time.
    #[arg(long, value_parser = duration)]
    pub extra: Option<Duration>,
    /// Also move dates that fall within this time after the outage.
    #[arg(long, value_parser = duration, default_value = "24h")]
    pub reach: Duration,
}

/// The `outage` subcommands.
#[derive(Subcommand, Debug)]
pub enum OutageCommand {
    /// List outages and periods with full disks, latest first.
    List,
    /// Extend the course dates that an outage affected, for all students.
    ///
    /// It also shows who submitted late or not at all. Running the command twice doesn't move the dates again.
    Extend {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The outage, the dates to move, and how far to move them.
        #[command(flatten)]
        time: TimeArgs,
        /// Only show which dates would move.
        #[arg(long)]
        dry_run: bool,
        /// Don't ask for confirmation.
        #[arg(long)]
        yes: bool,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
