//! The `image` subcommands, which install, list and remove the images that tests run in.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use lectern_frontend::session::{Result, output};
use lectern_frontend::text::table;
use lectern_runner::{DEFAULT_IMAGE, ImageRef, Images, Mirrors, StateDir};
use serde_json::json;

/// The subcommands of `image`.
#[derive(Subcommand, Debug)]
pub enum ImageCommand {
    /// Install an image. Without arguments, build the default: Debian 12 with tools for Python, C, C++, Java,
    /// JavaScript and Rust.
    ///
    /// Tests that name no image run in the image named after their format: gradescope, github-classroom or autolab.
    /// Without one, they run in the image named default, or else in this machine's system. This includes existing
    /// tests, once the runner restarts. Existing results stay as they are.
    Install(InstallArgs),
    /// List the installed images.
    List,
    /// Delete an image. Stop the runner first if tests are using it.
    Remove {
        /// The image's name or ID.
        name: String,
    },
}

/// The arguments of `image install`.
#[derive(Args, Debug)]
pub struct InstallArgs {
    /// A registry reference, or a file from `docker save` or `podman save`.
    image: Option<String>,
    /// The name by which tests refer to the image. Defaults to the registry reference.
    #[arg(long)]
    name: Option<String>,
    /// Also write the default image to this file, to install the same image on other runners.
    #[arg(long, value_name = "FILE", conflicts_with = "image")]
    save: Option<PathBuf>,
    /// Build the default image from this mirror of Debian.
    #[arg(long, value_name = "URL", conflicts_with = "image")]
    debian_mirror: Option<String>,
    /// Get the default image's Gradle and Node.js from this mirror of conda-forge.
    #[arg(long, value_name = "URL", conflicts_with = "image")]
    conda_mirror: Option<String>,
}

/// Runs a subcommand of `image`.
pub fn run(command: &ImageCommand, state: &Path, as_json: bool) -> Result<()> {
    let images = Images::new(&StateDir::open(state)?);
    match command {
        ImageCommand::Install(args) => return install(&images, args, as_json),
        ImageCommand::List => {
            let list = images.list()?;
            let values: Vec<_> = list.iter().map(|(id, names)| json!({"id": id, "names": names})).collect();
            output::show(as_json, json!({ "images": values }), || {
                let rows = list.iter().map(|(id, names)| vec![id.clone(), names.join(", ")]);
                let empty = "No images. Run `lectern-runner image install` to build the default.";
                table::table(&[table::keep("ID"), table::keep("NAMES")], rows, empty)
            });
        }
        ImageCommand::Remove { name } => {
            let id = images.remove(name)?;
            output::show(as_json, json!({ "removed": id }), || format!("Removed {id}."));
        }
    }
    Ok(())
}

fn install(images: &Images, args: &InstallArgs, as_json: bool) -> Result<()> {
    args.name.as_deref().map(ImageRef::name).transpose()?;
    let source =
        args.image.as_deref().filter(|text| *text != DEFAULT_IMAGE).map(ImageRef::from_argument).transpose()?;
    let (image, name) = if let Some(source) = &source {
        let reference = if let ImageRef::Name(reference) = source { Some(reference.as_str()) } else { None };
        let name = args.name.as_deref().or(reference);
        (images.install(source, name)?, name)
    } else {
        let name = args.name.as_deref().unwrap_or(DEFAULT_IMAGE);
        let mirrors = Mirrors { debian: args.debian_mirror.clone(), conda: args.conda_mirror.clone() };
        (images.install_default(&mirrors, name, args.save.as_deref())?, Some(name))
    };
    for note in image.notes.iter().filter(|_| !as_json) {
        output::note(&format!("note: {note}"));
    }
    output::show(as_json, json!({"id": image.id, "pinned": image.pinned, "name": name}), || {
        let usage = if name == Some(DEFAULT_IMAGE) {
            "Restart the runner. Tests that name no image then run in this one.".to_owned()
        } else {
            format!("Tests can use it with `--image {}`.", name.unwrap_or(&image.pinned))
        };
        format!("Installed {}.\n{usage}", image.pinned)
    });
    Ok(())
}
