//! Makes `lectern-check` available in a workspace.

use std::path::Path;

use lectern_frontend::session::Result;

use crate::contracts::workspace::{PROGRAMS, Workspace};
use crate::environment::helper::{Helper, NAME};
use crate::environment::system::System;

/// The folder in a sandbox with the helper's own libraries.
const LIBRARIES: &str = "/run/lectern/lib";

impl Helper {
    /// Puts the helper into the workspace's `PATH`. An image may have another C library, so there it brings the host's.
    pub fn add_to(&self, workspace: &mut Workspace, system: &System) -> Result<()> {
        let loader = self.libraries.iter().filter_map(|it| it.file_name()?.to_str()).find(|it| it.starts_with("ld-"));
        let Some(loader) = loader.filter(|_| *system != System::Host) else {
            workspace.mount_read_only(&self.program, &Path::new(PROGRAMS).join(NAME));
            return Ok(());
        };
        for library in &self.libraries {
            workspace.mount_read_only(library, &Path::new(LIBRARIES).join(library.file_name().unwrap_or_default()));
        }
        workspace.mount_read_only(&self.program, &Path::new(LIBRARIES).join(NAME));
        let script =
            format!("#!/bin/sh\nexec {LIBRARIES}/{loader} --library-path {LIBRARIES} {LIBRARIES}/{NAME} \"$@\"\n");
        workspace.add_program(NAME, &script)
    }
}
