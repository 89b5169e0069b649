//! Arguments of the `material` subcommands, which manage lecture notes, readings and other files.

use std::path::PathBuf;

use clap::Subcommand;
use lectern_frontend::features::courses::material;
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};

/// The `material` subcommands.
#[derive(Subcommand, Debug)]
pub enum MaterialCommand {
    /// The subcommands that list, read and save materials.
    #[command(flatten)]
    Read(material::ReadCommand),
    /// Upload a file: PDF, text, Markdown or anything else.
    #[command(name = "upload", alias = "add")]
    Add {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The file.
        file: PathBuf,
        /// The material's short name; by default derived from the file name.
        #[arg(long)]
        slug: Option<String>,
        /// The title; by default the file name.
        #[arg(long)]
        title: Option<String>,
        /// The module's name or id.
        #[arg(long, default_value = "")]
        module: String,
        /// When the material becomes visible to students; `never` hides it. Without this, a solution is hidden.
        #[arg(long)]
        release: Option<String>,
    },
    /// Edit a material, or replace its file.
    #[command(name = "edit", alias = "update")]
    Update {
        /// The material, such as `cs101/notes`.
        material: AssignmentRef,
        /// The new title.
        #[arg(long)]
        title: Option<String>,
        /// The module's name or id.
        #[arg(long)]
        module: Option<String>,
        /// The position in the module, starting at 1.
        #[arg(long)]
        position: Option<u32>,
        /// When the material becomes visible to students; `none` for immediately, `never` to hide it.
        #[arg(long)]
        release: Option<String>,
        /// A file to replace the current one.
        #[arg(long)]
        file: Option<PathBuf>,
    },
    /// List the students who opened a material, and when they first did.
    Opened {
        /// The material, such as `cs101/notes`.
        material: AssignmentRef,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Delete a material.
    #[command(name = "delete", alias = "remove")]
    Remove {
        /// The material, such as `cs101/notes`.
        material: AssignmentRef,
    },
}
