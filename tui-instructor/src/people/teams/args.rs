//! Arguments of the `team` subcommands. A team is a group of students who submit together.

use std::path::PathBuf;

use clap::Subcommand;
use lectern_frontend::features::courses::team;
use lectern_frontend::session::args::CourseArg;

use crate::rule_change::args::{ConsentArgs, ImportArgs};

/// The `team` subcommands.
#[derive(Subcommand, Debug)]
pub enum TeamCommand {
    /// The subcommand that lists teams.
    #[command(flatten)]
    Read(team::ReadCommand),
    /// Create a team set.
    ///
    /// To use it for an assignment: `assignment edit --teams`.
    Create {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The set's short name, such as `labs`.
        team_set: String,
        /// The maximum team size when students sign up; 0 for no limit.
        #[arg(long, default_value_t = 0)]
        max_size: u32,
        /// Let students join and leave teams until their team has started to work.
        #[arg(long)]
        sign_up: bool,
    },
    /// Edit a team set.
    #[command(name = "edit", alias = "update")]
    Update {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The set's short name.
        team_set: String,
        /// The maximum team size; 0 for no limit.
        #[arg(long)]
        max_size: Option<u32>,
        /// Whether students can join and leave teams.
        #[arg(long)]
        sign_up: Option<bool>,
    },
    /// Create a team, or replace its members.
    ///
    /// Students who are in another team of the set leave that team.
    Set {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The set's short name.
        team_set: String,
        /// The team's name.
        team: String,
        /// All members, by username or id; omit them for an empty team.
        members: Vec<String>,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// Put students without a team into random teams.
    Draw {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The set's short name.
        team_set: String,
        /// The number of members in a team.
        size: u32,
    },
    /// Import teams from a table or a sign-up sheet.
    ///
    /// The table needs a column `team`, `group` or Moodle's `groups`. Each row names one student by `login_id`, `user_id`, `email` or
    /// `name`, or a whole team in columns such as `member 1` and `member 2`, or in one column `members`.
    Import {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The set's short name.
        team_set: String,
        /// The file.
        file: PathBuf,
        /// Put a row without a team into the team above it, as for merged cells.
        #[arg(long)]
        fill_down: bool,
        /// If a cell lists several groups, use the one whose name starts with this, such as `Team`.
        #[arg(long, value_name = "TEXT")]
        group_prefix: Option<String>,
        /// Import nothing if a row has an error.
        #[arg(long)]
        all_or_nothing: bool,
        /// Whether to preview the import, and whether posted grades may fall.
        #[command(flatten)]
        consent: ImportArgs,
    },
    /// Delete a set, or one of its teams.
    Delete {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The set's short name.
        team_set: String,
        /// The team; by default the whole set.
        team: Option<String>,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
}
