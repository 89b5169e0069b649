//! Tells Java the memory limit. Otherwise it sizes its heap for the whole machine, and is killed for its garbage.
//!
//! `JAVA_TOOL_OPTIONS` reaches every virtual machine, but makes it print a line that would fail tests which compare
//! standard error. So a script in `PATH` passes the options, unless the tests locate Java themselves.

use lectern_frontend::session::Result;

use crate::contracts::workspace::Workspace;
use crate::sandbox::limits::Limits;

/// Signs that tests start Java by its path, or derive its folder from `PATH`.
pub(crate) const LOCATOR_SIGNS: [&str; 6] = ["JAVA_HOME", "which java", "command -v java", "mvn", "gradle", "<javac"];

/// Returns the options that limit the heap. The rest of the memory is for Java itself and the tests.
pub(crate) fn heap_options(limits: &Limits) -> [String; 2] {
    [format!("-XX:MaxRAM={}", limits.memory), "-XX:MaxRAMPercentage=70.0".into()]
}

/// Applies the workspace's memory limit to Java.
pub(crate) fn limit_heap(workspace: &mut Workspace) -> Result<()> {
    let options = heap_options(workspace.limits()).join(" ");
    if workspace.bundle.locates_java {
        workspace.java_options = Some(options);
        return Ok(());
    }
    workspace.override_program("java", &include_str!("java.sh").replace("@OPTIONS@", &options))
}
