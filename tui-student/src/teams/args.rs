//! The arguments of this feature's subcommands.

use clap::Subcommand;
use lectern_frontend::features::courses::team;
use lectern_frontend::session::args::CourseArg;

/// Subcommands for teams.
#[derive(Subcommand, Debug)]
pub enum TeamCommand {
    /// List teams.
    #[command(flatten)]
    Read(team::ReadCommand),
    /// Join a team or create one, if the course lets students sign up.
    Join {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The team set, as `team list` shows it.
        team_set: String,
        /// The team's name.
        team: String,
    },
    /// Leave your team.
    ///
    /// You can't leave a team that has saved a draft or submitted.
    Leave {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The team set, as `team list` shows it.
        team_set: String,
    },
}
