//! The catalogue of everything that can be done to a course, an assignment or a person.
//!
//! An entry declares what it needs, and opens over the current screen. The menu offers it wherever the
//! [selection](Selection) has that, and asks for whatever is missing. Its key works on the screens whose scope lists it.
//! Such a screen needs no code for it, but may take it over in `Screen::act`, for example to act on marked rows.

use crate::action::{Action, Scope};
use crate::place::{ASSIGNMENT, COURSE, PERSON, Place, STUDENT};
use crate::program::Program;
use crate::screen::Cx;
use crate::selection::Selection;

/// What an entry acts on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Needs {
    pub(crate) course: bool,
    /// The kind of assignment, such as `quiz`.
    pub(crate) assignment: Option<&'static str>,
    /// The kind of person.
    pub(crate) person: Option<&'static str>,
    pub(crate) is_person_optional: bool,
}

impl Needs {
    /// Nothing, as for signing out.
    pub const NOTHING: Self = Self { course: false, assignment: None, person: None, is_person_optional: false };
    /// A course.
    pub const COURSE: Self = Self { course: true, ..Self::NOTHING };
    /// Any assignment.
    pub const ASSIGNMENT: Self = Self::assignment(ASSIGNMENT);
    /// Any member of a course.
    pub const PERSON: Self = Self { person: Some(PERSON), ..Self::COURSE };
    /// An active student.
    pub const STUDENT: Self = Self { person: Some(STUDENT), ..Self::COURSE };
    /// A student in an assignment.
    pub const WORK: Self = Self { person: Some(STUDENT), ..Self::ASSIGNMENT };
    /// An assignment, and a student if one is selected or named.
    pub const WORK_OR_ASSIGNMENT: Self = Self { is_person_optional: true, ..Self::WORK };

    /// An assignment whose place has the tag `kind`.
    pub const fn assignment(kind: &'static str) -> Self {
        Self { assignment: Some(kind), ..Self::COURSE }
    }

    /// Drops an optional student whom `selection` lacks.
    pub(crate) fn given(self, selection: &Selection) -> Self {
        if self.is_person_optional && !selection.is_student { Self { person: None, ..self } } else { self }
    }

    /// Returns the kinds of places that it takes, in the order in which the menu asks for them.
    pub(crate) fn kinds(self) -> Vec<&'static str> {
        let kinds: Vec<_> = self.assignment.into_iter().chain(self.person).collect();
        if self.course && kinds.is_empty() { vec![COURSE] } else { kinds }
    }

    /// Returns the first kind of place that `selection` lacks. `places` say which tags its assignment has.
    pub(crate) fn missing(self, selection: &Selection, places: &[Place]) -> Option<&'static str> {
        let has = |kind: &str| match kind {
            COURSE => !selection.course.is_empty(),
            ASSIGNMENT => !selection.assignment.is_empty(),
            PERSON => selection.person.is_some(),
            STUDENT => selection.is_student,
            tag => places.iter().any(|place| place.is(tag) && selection.contains(place)),
        };
        self.given(selection).kinds().into_iter().find(|kind| !has(kind))
    }
}

/// Starts an entry. The selection has exactly what the entry needs.
pub type RunFn<P> = fn(&Selection, &mut Cx<'_, P>);
/// Returns the reason why an entry is unavailable, if it is. The selection may still be incomplete.
pub type ReasonFn<P> = fn(&Selection, &<P as Program>::Model) -> Option<String>;

/// Limits actions of a screen to some roles, as [`Entry::only`] does for an entry.
pub type Restriction<P> = (&'static Scope, &'static [Action], ReasonFn<P>);

/// How an entry starts.
pub(crate) enum Start<P: Program> {
    Run(RunFn<P>),
    /// The first screen performs this action.
    AtHome(&'static Action),
}

/// Something that the user can do from any screen, such as posting grades.
pub struct Entry<P: Program> {
    /// What it does, such as `Post grades`.
    pub title: &'static str,
    /// What it acts on.
    pub needs: Needs,
    pub(crate) start: Start<P>,
    pub(crate) words: &'static str,
    pub(crate) command: &'static str,
    /// The subcommands whose work this entry also does.
    pub covers: &'static [&'static str],
    pub(crate) tab: Option<&'static str>,
    keys: &'static [Action],
    local_key: Option<(&'static Scope, &'static Action)>,
    pub(crate) screens: &'static [&'static Scope],
    /// The last part of its path, and its title as a place.
    pub(crate) page: Option<(&'static str, &'static str)>,
    pub(crate) unavailable: ReasonFn<P>,
    pub(crate) forbidden: ReasonFn<P>,
}

impl<P: Program> Entry<P> {
    /// Creates an entry that calls `run`.
    pub const fn new(title: &'static str, needs: Needs, run: RunFn<P>) -> Self {
        Self::starting(title, needs, Start::Run(run))
    }

    /// Creates an entry that leaves `action` to the first screen. The others close once the user confirms it.
    pub const fn at_home(title: &'static str, action: &'static Action) -> Self {
        Self::starting(title, Needs::NOTHING, Start::AtHome(action)).keys(std::slice::from_ref(action))
    }

    const fn starting(title: &'static str, needs: Needs, start: Start<P>) -> Self {
        Self {
            title,
            needs,
            start,
            words: "",
            command: "",
            covers: &[],
            tab: None,
            keys: &[],
            local_key: None,
            screens: &[],
            page: None,
            unavailable: |_, _| None,
            forbidden: |_, _| None,
        }
    }

    /// Adds everyday phrases that find it, separated by commas. The search knows their forms and common synonyms.
    #[must_use]
    pub const fn words(mut self, words: &'static str) -> Self {
        self.words = words;
        self
    }

    /// Names the subcommand that does the same. `{}` stands for the course or assignment, and `{user}` for the person.
    #[must_use]
    pub const fn command(mut self, command: &'static str) -> Self {
        self.command = command;
        self
    }

    /// Names other subcommands, or groups of them, whose jobs it also does.
    #[must_use]
    pub const fn covers(mut self, subcommands: &'static [&'static str]) -> Self {
        self.covers = subcommands;
        self
    }

    /// Names the course's tab that it opens, so that a search lists only one of the two.
    #[must_use]
    pub const fn tab(mut self, name: &'static str) -> Self {
        self.tab = Some(name);
        self
    }

    /// Runs it for these actions, on every screen that has one of them.
    #[must_use]
    pub const fn keys(mut self, actions: &'static [Action]) -> Self {
        self.keys = actions;
        self
    }

    /// Runs it for `action` on one screen. Use this for actions such as `add`, which mean something else elsewhere.
    #[must_use]
    pub const fn key_on(mut self, scope: &'static Scope, action: &'static Action) -> Self {
        self.local_key = Some((scope, action));
        self
    }

    /// Names the screen that it opens, and then those that open from there. The menu uses it to reach their actions.
    #[must_use]
    pub const fn shows(mut self, screens: &'static [&'static Scope]) -> Self {
        self.screens = screens;
        self
    }

    /// Also makes it a place with a path, such as `cs101/teams`.
    #[must_use]
    pub const fn page(mut self, name: &'static str, title: &'static str) -> Self {
        self.page = Some((name, title));
        self
    }

    /// Makes it unavailable while `reason` returns one.
    #[must_use]
    pub const fn unless(mut self, reason: ReasonFn<P>) -> Self {
        self.unavailable = reason;
        self
    }

    /// Limits it to some roles. While `role` returns a reason, no screen offers it, and a search for it shows the reason.
    #[must_use]
    pub const fn only(mut self, role: ReasonFn<P>) -> Self {
        self.forbidden = role;
        self
    }

    /// Returns the actions that run it on some screen.
    pub fn actions(&self) -> impl Iterator<Item = &'static Action> + use<P> {
        self.keys.iter().chain(self.local_key.map(|(_, action)| action))
    }

    /// Returns the help of its own action, if it has one.
    pub(crate) fn help(&self) -> Option<&'static str> {
        self.keys.first().map(|action| action.help)
    }

    /// Returns true if `action` runs it on the screen `scope`.
    pub fn is_run_by(&self, scope: &Scope, action: &Action) -> bool {
        let is_local = self.local_key.is_some_and(|(own_scope, own)| own_scope.name == scope.name && own == action);
        is_local || self.keys.contains(action)
    }

    /// Returns the name of its subcommand, such as `grade post`.
    pub fn command_name(&self) -> String {
        let words = self.command.split(' ').take_while(|word| word.starts_with(char::is_lowercase));
        words.collect::<Vec<_>>().join(" ")
    }

    /// Returns its command line, with placeholders for what `selection` lacks.
    pub fn command_line(&self, selection: &Selection) -> Option<String> {
        if self.command.is_empty() {
            return None;
        }

        let or = |name: &str, placeholder: &str| if name.is_empty() { placeholder } else { name }.to_owned();
        let mut target = or(&selection.course, "COURSE");
        if let Some(kind) = self.needs.assignment {
            let placeholder = kind.rsplit(' ').next().unwrap_or(kind).to_uppercase();
            target = format!("{target}/{}", or(&selection.assignment, &placeholder));
        }
        let user = or(&selection.who().username, "USERNAME");

        let arguments = self.command.replace("{user}", &user).replacen("{}", &target, 1);
        Some(format!("{} {arguments}", P::NAME))
    }
}

/// Returns a program's entries, in the order in which equal matches are listed.
pub fn entries<P: Program>() -> impl Iterator<Item = &'static Entry<P>> {
    P::CATALOGUE.iter().copied().flatten()
}

/// Returns the entry that `action` runs on the screen `scope`, with its index.
pub fn run_by<P: Program>(scope: &Scope, action: &Action) -> Option<(usize, &'static Entry<P>)> {
    entries::<P>().enumerate().find(|(_, entry)| entry.is_run_by(scope, action))
}

/// Returns the entry that opens the course's tab with this name, with its index.
pub(crate) fn of_tab<P: Program>(name: &str) -> Option<(usize, &'static Entry<P>)> {
    entries::<P>().enumerate().find(|(_, entry)| entry.tab == Some(name))
}

/// Returns the reason why the user's role doesn't allow `action` on the screen `scope`, if it doesn't.
pub(crate) fn forbidden<P: Program>(
    scope: &Scope,
    action: &Action,
    selection: &Selection,
    model: &P::Model,
) -> Option<String> {
    let own =
        P::RESTRICTIONS.iter().filter(|(screen, actions, _)| screen.name == scope.name && actions.contains(action));
    let entry = run_by::<P>(scope, action).or_else(|| of_tab::<P>(action.name));

    let mut roles = own.map(|(.., role)| *role).chain(entry.map(|(_, entry)| entry.forbidden));
    roles.find_map(|role| role(selection, model))
}
