//! `lectern-tutor setup`: gets Ollama running, and downloads the tutor's models if the user agrees.

mod machine;
mod pull;
mod size;
#[cfg(test)]
mod tests;

use std::io::{self, IsTerminal as _, Write as _};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Args;
use lectern_frontend::session::{input, output};

use self::machine::{Machine, format_size};
use super::doctor::{self, Finding, passed};
use crate::model::catalogue::Catalogue;
use crate::model::choice::{Choice, DEFAULT_MODEL, NoModel};
use crate::model::client::{Api, CallError, Client, Limits};
use crate::service::config::{Config, ConfigError, OllamaConfig};
use crate::service::question::describe_end;

/// Where the configuration is looked for, in this order.
const CONFIG_FILES: [&str; 2] = ["tutor.toml", "/etc/lectern-tutor/tutor.toml"];

/// The arguments of `lectern-tutor setup`.
#[derive(Debug, Args)]
pub struct SetupArgs {
    /// The configuration file. By default tutor.toml or /etc/lectern-tutor/tutor.toml, if there is one
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Download without asking
    #[arg(long)]
    yes: bool,
    /// From the demo: wait for Enter at the end, because a full-screen app then covers the output.
    #[arg(long, hide = true)]
    pause: bool,
}

#[derive(Debug, thiserror::Error)]
enum SetupError {
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    Model(#[from] NoModel),
    #[error(transparent)]
    Question(#[from] lectern_frontend::session::Error),
    #[error(
        "Ollama is not installed. Install it, and run this again:\n\n  {}\n\nOther ways: https://ollama.com/download",
        machine::INSTALL_COMMAND
    )]
    NotInstalled,
    #[error("nothing was downloaded, because there is no terminal to ask in. To download {0}, add --yes")]
    NoTerminal(String),
    #[error("update Ollama, and run this again")]
    Outdated,
    #[error("Ollama did not start. Run `ollama serve` to see why")]
    NotStarted,
    #[error("the model's server at {address}: {source}. Check that it runs there, and check [ollama] in tutor.toml")]
    Unreachable { address: String, source: CallError },
    #[error("the models need {} of memory, but only {} is free. Close other programs, or set a smaller ollama.model", format_size(*.needed), format_size(*.free))]
    Memory { needed: u64, free: u64 },
    #[error("the models need {} of disk space, but only {} is free. Free some, or set OLLAMA_MODELS", format_size(*.needed), format_size(*.free))]
    Disk { needed: u64, free: u64 },
    #[error("{model} could not be downloaded: {reason}. Run this again to resume")]
    Download { model: String, reason: String },
    #[error("the model is installed, but the tutor won't use it until it passes the test")]
    FailedTest,
    #[error("the tutor can't use the model ({0}). Check the server's log, and [ollama] in tutor.toml")]
    Refused(String),
}

/// Runs the command, and prints its progress and any error.
pub async fn run(args: &SetupArgs) -> ExitCode {
    let result = set_up(args).await;
    if let Err(error) = &result {
        output::note(&format!("lectern-tutor: {error}"));
    }
    if args.pause {
        // Without a terminal, there is nobody to wait for.
        let _ = input::ask("", "Press Enter to continue.");
    }
    if result.is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

async fn set_up(args: &SetupArgs) -> Result<(), SetupError> {
    let path = args.config.clone().or_else(|| CONFIG_FILES.iter().map(PathBuf::from).find(|path| path.exists()));
    let config = path.as_deref().map(Config::load).transpose()?;
    let settings = config.as_ref().map_or_default(|it| it.ollama.clone());
    let client = settings.client()?;
    let catalogue = Catalogue::new(client.clone());

    // Another server's models are for its operator to install.
    if settings.api == Api::Ollama {
        report(&machine::find_or_start_ollama(&settings, &catalogue).await?);
        if let Some(finding) = doctor::check_version(&catalogue).await {
            report(&finding);
            return Err(SetupError::Outdated);
        }

        let machine = Machine::of_ollama(&settings);
        let agrees = |models: &str| Ok(args.yes || ask_to_download(models)?);
        let installed = install(&settings, &client, machine, agrees).await;
        let has_model = usable_model(&settings, &catalogue).await?.is_some();
        match installed {
            Ok(true) => {}
            Ok(false) => output::note("Nothing was downloaded."),
            Err(error) if has_model => {
                output::note(&format!("lectern-tutor: {error}\nThe installed model is used instead."));
            }
            Err(error) => return Err(error),
        }
        if !has_model {
            return Ok(());
        }
    }

    let mut choice = config.as_ref().map_or(Choice { is_automatic: true, ..Choice::default() }, Config::choice);
    // A model that has passed the test would otherwise keep the recommended one from taking it.
    choice.is_automatic &= catalogue.find(DEFAULT_MODEL).await.map_or(true, |entry| entry.digest.is_empty());
    let mut chosen = choice.choose(&catalogue, &settings.settings()).await?;
    output::note(&format!("Trying {}. Without a GPU, this can take a few minutes.", chosen.model.name));
    let timeouts = config.as_ref().map_or(Limits::COLD, Config::timeouts);
    let mut warn = |it: Finding| report(&Finding { ok: true, is_warning: it.is_warning || !it.ok, ..it });
    if let Some(search) = doctor::check_embedding(&settings).await {
        warn(search);
    }

    let tried = doctor::try_model(&choice, timeouts, &client, &mut chosen, &mut warn).await;
    match &tried {
        Ok(()) => {}
        Err(end) if end.is_error() => {
            return Err(SetupError::Refused(lectern_frontend::text::clean(&describe_end(end))));
        }
        Err(end) => warn(doctor::no_answer(end)),
    }

    if chosen.has_passed != Some(true)
        && let Some(config) = &config
    {
        let answers = doctor::check_answers(config, &client, &chosen, false).await;
        report(&answers);
        if !answers.ok && config.ollama.require_test {
            return Err(SetupError::FailedTest);
        }
    }

    let name = &chosen.model.name;
    if tried.is_ok() {
        output::note(&format!("A running tutor uses {name} within a minute."));
    } else {
        output::note(&format!("{name} didn't finish its trial. Run this again, or raise the timeouts in [limits]."));
    }
    Ok(())
}

fn ask_to_download(models: &str) -> Result<bool, SetupError> {
    if !io::stdin().is_terminal() {
        return Err(SetupError::NoTerminal(models.into()));
    }
    Ok(input::confirm_with(&format!("Ollama will download {models}."), "Download?")?)
}

/// Downloads the models that Ollama lacks. Returns false if the user declines. `agrees` receives their names and sizes.
async fn install(
    settings: &OllamaConfig,
    client: &Client,
    machine: Machine,
    agrees: impl FnOnce(&str) -> Result<bool, SetupError>,
) -> Result<bool, SetupError> {
    let missing = missing_models(settings, &Catalogue::new(client.clone())).await?;
    if missing.is_empty() {
        return Ok(true);
    }

    machine.check(missing.iter().copied().filter_map(size::estimate).sum())?.iter().for_each(report);

    let describe = |name: &str| match size::estimate(name) {
        Some(bytes) => format!("{name} (about {})", format_size(bytes)),
        None => format!("{name} (its size is checked when the download starts)"),
    };
    let names: Vec<String> = missing.iter().copied().map(describe).collect();
    if !agrees(&names.join(" and "))? {
        return Ok(false);
    }

    for name in missing {
        pull::pull(client, name, machine).await?;
        report(&passed("model", format!("{name} is installed")));
    }
    Ok(true)
}

/// Returns the name of the installed model that the tutor would use.
async fn usable_model(settings: &OllamaConfig, catalogue: &Catalogue) -> Result<Option<String>, NoModel> {
    let choice = Choice { is_automatic: !settings.model_is_named, ..Choice::default() };
    match choice.choose(catalogue, &settings.settings()).await {
        Ok(chosen) if !chosen.entry.digest.is_empty() => Ok(Some(chosen.model.name)),
        Ok(_) | Err(NoModel::NoneInstalled | NoModel::Ollama(CallError::Refused { .. })) => Ok(None),
        Err(error) => Err(error),
    }
}

/// Returns the models to download. The recommended model is among them even if another one is installed.
async fn missing_models<'a>(settings: &'a OllamaConfig, catalogue: &Catalogue) -> Result<Vec<&'a str>, NoModel> {
    let mut missing = Vec::new();
    let has_wanted_model = !catalogue.find(&settings.model).await?.digest.is_empty();
    if let Some(name) = usable_model(settings, catalogue).await? {
        let advice = if has_wanted_model { String::new() } else { format!(", but {DEFAULT_MODEL} is recommended") };
        report(&passed("model", format!("{name} is installed{advice}")));
    }
    if !has_wanted_model {
        missing.push(&*settings.model);
    }

    if !settings.embedding.is_empty() && catalogue.find(&settings.embedding).await?.digest.is_empty() {
        missing.push(&settings.embedding);
    }
    Ok(missing)
}

fn report(finding: &Finding) {
    // The exit code still gives the result if the output is closed.
    let _ = writeln!(io::stdout(), "{finding}");
}
