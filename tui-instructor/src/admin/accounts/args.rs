//! Arguments of the `account` subcommands, which administrators use to manage accounts.

use std::path::PathBuf;

use clap::{Args, Subcommand};

use crate::admin::links::args::{LinkArgs, UnlinkArgs};
use crate::app::cli::ReasonArg;

/// Subcommands for managing accounts.
#[derive(Subcommand, Debug)]
pub enum AccountCommand {
    /// Create an account.
    ///
    /// The person activates it with a one-time code from `account code`.
    Create(CreateAccountArgs),
    /// List accounts.
    List {
        /// List only accounts whose username or name contains this text.
        #[arg(long, default_value = "")]
        contains: String,
    },
    /// Show one account.
    Show {
        /// Username or id.
        user: String,
    },
    /// Edit an account.
    #[command(name = "edit", alias = "update")]
    Update(UpdateAccountArgs),
    /// Import accounts from a `users.csv` in Canvas's SIS format.
    ///
    /// Rows with errors are listed, and the other rows are imported.
    Import {
        /// The file; `-` for standard input.
        file: PathBuf,
        /// Import nothing if a row has an error.
        #[arg(long)]
        all_or_nothing: bool,
        /// Only show what would happen.
        #[arg(long)]
        preview: bool,
    },
    /// Create a one-time code for each account, to activate the account or set a new password.
    Code {
        /// Usernames or ids.
        #[arg(required = true)]
        users: Vec<String>,
    },
    /// Suspend an account.
    ///
    /// The person can't sign in. Their work is kept.
    Suspend {
        /// Username or id.
        user: String,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Delete an account permanently.
    ///
    /// A pseudonym replaces the person's name, even in the audit log. Grades are kept. Work is kept unless you pass
    /// `--with-work`.
    Erase {
        /// Username or id.
        user: String,
        /// The reason, for the audit log.
        #[arg(long, required_unless_present = "preview")]
        reason: Option<String>,
        /// Also delete the person's submissions, threads, messages and answers. Grades and team submissions are kept.
        #[arg(long)]
        with_work: bool,
        /// Only show what `--with-work` would delete.
        #[arg(long)]
        preview: bool,
        /// Don't ask for confirmation.
        #[arg(long)]
        yes: bool,
    },
    /// List the links between accounts and your institution's sign-in.
    Links,
    /// Link an account to a person at your institution, or relink all accounts of a provider.
    ///
    /// The person's next sign-in completes the link, and revokes the account's password, earlier sign-ins, tokens and
    /// ssh keys.
    Link(LinkArgs),
    /// Unlink an account, or all accounts of a provider.
    ///
    /// The accounts lose their sign-ins, tokens and ssh keys. If you unlink a single account, only `account link` can
    /// link it to the same person again.
    Unlink(UnlinkArgs),
    /// Revoke an account's sign-ins, tokens, ssh keys and one-time code.
    ///
    /// The owner can sign in again. Your current sign-in stays valid.
    SignOut {
        /// Username or id.
        #[arg(required_unless_present = "old_links")]
        user: Option<String>,
        /// Sign out every account that `account links` shows as old.
        #[arg(long, conflicts_with = "user")]
        old_links: bool,
        /// Don't ask for confirmation.
        #[arg(long)]
        yes: bool,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// List the accounts whose email address the mail server refuses.
    Refused,
    /// Send email to refused addresses again.
    ResetMail {
        /// Username or id; by default all refused addresses.
        #[arg(value_parser = clap::builder::NonEmptyStringValueParser::new())]
        user: Option<String>,
    },
    /// Reactivate a suspended account.
    Reactivate {
        /// Username or id.
        user: String,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
}

/// Arguments of `account create`.
#[derive(Args, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "each bool is a command-line flag")]
pub struct CreateAccountArgs {
    /// The username.
    pub username: String,
    /// The person's name.
    #[arg(long)]
    pub name: String,
    /// The name to sort by, such as "García Márquez, Gabriel".
    #[arg(long, default_value = "")]
    pub sortable_name: String,
    /// The person's id in the registrar's files (SIS id).
    #[arg(long, default_value = "")]
    pub sis_id: String,
    /// The email address.
    #[arg(long, default_value = "")]
    pub email: String,
    /// The time zone, such as Europe/Berlin.
    #[arg(long, default_value = "")]
    pub time_zone: String,
    /// Can manage accounts.
    #[arg(long)]
    pub admin: bool,
    /// Can create courses.
    #[arg(long)]
    pub course_creator: bool,
    /// An account for the tutor. It can do nothing else.
    #[arg(long, conflicts_with_all = ["admin", "course_creator"])]
    pub tutor: bool,
    /// An account for a runner. It can only run the autograder.
    #[arg(long, conflicts_with_all = ["admin", "course_creator", "tutor"])]
    pub runner: bool,
}

/// Arguments of `account edit`.
#[derive(Args, Debug)]
pub struct UpdateAccountArgs {
    /// Username or id.
    pub user: String,
    /// A new username. The person stays signed in.
    #[arg(long)]
    pub username: Option<String>,
    /// The person's name.
    #[arg(long)]
    pub name: Option<String>,
    /// The name to sort by, such as "García Márquez, Gabriel"; "" removes it.
    #[arg(long)]
    pub sortable_name: Option<String>,
    /// The email address.
    #[arg(long)]
    pub email: Option<String>,
    /// The time zone, such as Europe/Berlin.
    #[arg(long)]
    pub time_zone: Option<String>,
    /// The person's id in the registrar's files (SIS id); "" removes it.
    #[arg(long)]
    pub sis_id: Option<String>,
    /// Whether the person can manage accounts.
    #[arg(long)]
    pub admin: Option<bool>,
    /// Whether the person can create courses.
    #[arg(long)]
    pub course_creator: Option<bool>,
    /// The reason, for the audit log.
    #[command(flatten)]
    pub reason: ReasonArg,
}
