//! The student program of either release, behind the steps that a student takes.

use std::path::Path;

use lectern_session::Session;
use lectern_student::simulation::{Observation, Simulation};

use super::old_program::OldProgram;

/// Something that a student does.
#[derive(Clone, Copy, Debug)]
pub enum Step<'a> {
    /// Opens the assignment that is due first, from the home.
    OpenAssignment,
    OpenDraft,
    Type(&'a str),
    CloseDraft,
    /// Closes any other screen.
    Back,
    OpenFilePicker,
    EnterFolder(&'a Path),
    ChooseFolder,
    Submit,
}

/// An open program.
pub enum Program {
    Current(Box<Simulation>),
    Old(Box<OldProgram>),
}

impl Program {
    pub fn open(session: Session, is_old: bool) -> Self {
        if is_old {
            Self::Old(Box::new(OldProgram::open(session)))
        } else {
            Self::Current(Box::new(Simulation::open(session)))
        }
    }

    pub fn act(&mut self, step: Step<'_>) {
        let program = match self {
            Self::Current(program) => program,
            Self::Old(program) => return program.act(step),
        };
        match step {
            Step::OpenAssignment => program.press("enter"),
            Step::OpenDraft => program.press("e"),
            Step::Type(text) => program.paste(text),
            // The first key only leaves the text field.
            Step::CloseDraft => program.press("esc esc"),
            Step::Back => program.press("esc"),
            Step::OpenFilePicker => program.press("f"),
            Step::EnterFolder(folder) => {
                program.press("p ctrl-u");
                program.paste(&format!("{}/", folder.display()));
                program.press("enter");
            }
            Step::ChooseFolder => program.press("D"),
            Step::Submit => program.press("ctrl-s y"),
        }
    }

    /// Runs the program for one step. Nothing is lost if the future is dropped.
    pub async fn step(&mut self) -> Option<Observation> {
        match self {
            Self::Current(program) => program.step().await,
            Self::Old(program) => program.step().await,
        }
    }

    /// Returns true while the student waits for a screen.
    pub fn is_loading(&self) -> bool {
        match self {
            Self::Current(program) => program.is_loading(),
            Self::Old(program) => program.is_loading(),
        }
    }

    /// Returns what the student sees, for error messages.
    pub fn screen(&self) -> String {
        match self {
            Self::Current(program) => program.screen(),
            Self::Old(_) => String::new(),
        }
    }
}
