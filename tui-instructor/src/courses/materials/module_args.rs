//! Arguments of the `module` subcommands. Modules group and order a course's materials.

use clap::Subcommand;
use lectern_frontend::session::args::CourseArg;

/// The `module` subcommands.
#[derive(Subcommand, Debug)]
pub enum ModuleCommand {
    /// Create a module.
    Create {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The module's name.
        name: String,
        /// When the module becomes visible to students; `never` hides it.
        #[arg(long)]
        release: Option<String>,
    },
    /// List the modules of a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Edit a module.
    #[command(name = "edit", alias = "update")]
    Update {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The module's id.
        module: String,
        /// The new name.
        #[arg(long)]
        name: Option<String>,
        /// The position in the course, starting at 1.
        #[arg(long)]
        position: Option<u32>,
        /// When the module becomes visible to students; `none` for immediately, `never` to hide it.
        #[arg(long)]
        release: Option<String>,
    },
    /// Delete a module that has no materials.
    Delete {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The module's name or id.
        module: String,
    },
}
