//! What `backup`, `backup verify` and `restore` do in both programs. Each returns a report for the operator.

use std::path::{Path, PathBuf};

use chrono::DateTime;
use clap::Args;
use db::database::Location;
use web::differences::Wording;
use web::rights::RightRegistry;
use web::texts::{Language, Localizer};

use crate::copying::{self, PostgresHandling, dump_file};
use crate::machine::{BackupMachine, HEAD_OFFICE, NodeData, NodeKind};
use crate::manifest::VerifiedBackup;
pub use crate::restoring::WholeTill;
use crate::restoring::{self, SalvageSummary};
use crate::unpacked::EncryptedBackupArgs;
use crate::{TEXTS, manifest, pages, unpacked};

#[derive(Debug, Args)]
pub struct BackupArgs {
    /// A new folder. It will contain keys: protect it like the data itself. Or the word "verify".
    pub to: PathBuf,
    /// After "verify": the backup to check.
    pub backup: Option<PathBuf>,
    /// Include a database on PostgreSQL, with the program pg_dump.
    #[arg(long)]
    pub pg_dump: bool,
    #[command(flatten)]
    pub encrypted: EncryptedBackupArgs,
}

impl BackupArgs {
    /// `machine` may fail for `verify`, which takes only the recovery key from it.
    pub async fn run(self, machine: impl FnOnce() -> anyhow::Result<BackupMachine>) -> anyhow::Result<String> {
        match (self.to == Path::new("verify"), &self.backup) {
            (true, Some(backup)) => {
                let key_folder = machine().ok().map(|machine| machine.main_folder());
                let scratch = std::env::temp_dir().join(format!("openstore-verify-{:x}", rand::random::<u64>()));
                let unpacked = self.encrypted.unpack(backup, key_folder.as_deref(), &scratch).await;
                let report = match unpacked {
                    Ok(unpacked) => verify(unpacked.as_ref().map_or(backup, |copy| copy.folder()), backup).await,
                    Err(error) => Err(error),
                };
                std::fs::remove_dir(scratch).ok();
                report
            }
            (true, None) => {
                anyhow::bail!("name the backup to verify. To make one in a folder of this name, write ./verify")
            }
            (false, Some(_)) => anyhow::bail!("write `backup FOLDER` or `backup verify FOLDER`"),
            (false, None) => {
                let postgres = if self.pg_dump { PostgresHandling::Dumped } else { PostgresHandling::LeftOut };
                back_up(&machine()?, &self.to, postgres).await
            }
        }
    }
}

pub(crate) fn time(at_ms: i64) -> String {
    DateTime::from_timestamp_millis(at_ms).unwrap_or_default().format("%Y-%m-%d %H:%M:%S UTC").to_string()
}

fn count_files(backup: &VerifiedBackup) -> String {
    match backup.files.len() {
        1 => "1 file".to_owned(),
        count => format!("{count} files"),
    }
}

async fn back_up(machine: &BackupMachine, to: &Path, postgres: PostgresHandling) -> anyhow::Result<String> {
    let backup = copying::back_up(machine, to, postgres).await?;
    let files = count_files(&backup);
    let mut report = format!("copied {files} from {} to {}\n", machine.data.display(), to.display());
    for till in machine.nodes.iter().filter(|node| node.kind == NodeKind::Till) {
        if backup.folder_of(till).is_some() && !backup.files.contains(&till.file) {
            report += &format!("till {} is damaged, and is left out: run `store-node repair`\n", till.name);
        }
    }
    for database in machine.nodes.iter().filter_map(NodeData::location) {
        if matches!(database, Location::Postgres(_)) && postgres == PostgresHandling::LeftOut {
            report += &format!(
                "its database {database} is not included: copy it with pg_dump --format=custom, or add --pg-dump\n"
            );
        }
    }
    Ok(report)
}

/// `backup` is how the operator has named what is in `folder`.
async fn verify(folder: &Path, backup: &Path) -> anyhow::Result<String> {
    let verified = manifest::verify(folder).await?;
    let damaged = manifest::damaged_receipts(folder, &verified).await?.join("; ");
    anyhow::ensure!(
        damaged.is_empty(),
        "{} can be restored, but {damaged}. They were damaged before this backup was made; an earlier one may have them whole",
        backup.display()
    );
    let about = match &verified.label {
        Some(label) => format!("of \"{}\" from {}", label.names(), time(label.at_ms)),
        None => "of an earlier release, which wrote no hashes; sizes and databases were checked".to_owned(),
    };
    let files = count_files(&verified);
    let lacking = verified.nodes_without_database(folder).join(", ");
    if !lacking.is_empty() {
        return Ok(format!(
            "{} has {files} {about}, undamaged, but NO DATABASE of \"{lacking}\": that is on PostgreSQL, and needs \
             a dump or an archive of its own\n",
            backup.display()
        ));
    }
    let mut report = format!("{} is whole: {files} {about}\n", backup.display());
    for file in &verified.damaged {
        report += &format!("{} was damaged already: its till gets its receipts from the store\n", file.display());
    }
    Ok(report)
}

/// The caller has claimed the machine's databases. The report needs `rights` to describe lost users and tokens.
pub async fn run_restore(
    machine: &BackupMachine,
    from: &Path,
    whole_till: WholeTill,
    rights: &RightRegistry,
) -> anyhow::Result<String> {
    let restored = restoring::restore(machine, from, whole_till).await?;
    let source = if from.ends_with(unpacked::FOLDER) { "an encrypted backup".into() } else { from.to_string_lossy() };
    let mut lines = vec![format!("restored {} from {source}", machine.data.display())];
    lines.extend(restored.replaced_folder.map(|folder| format!("the replaced files are in {}", folder.display())));
    lines.push(format!("the backup is from {}", time(restored.backup_ms)));

    for till in machine.nodes.iter().filter(|node| node.kind == NodeKind::Till).map(|node| &node.name) {
        if machine.refilled.contains(till) {
            lines.push(format!("till {till} has its receipts back from its store; its numbers jump ahead"));
        } else if restored.spared_tills.contains(till) {
            lines.push(format!("till {till} is whole and was left as it is: its newer receipts come back"));
        } else if machine.name() == HEAD_OFFICE {
            lines.push(format!("WARNING: what till {till} sold after the backup is lost"));
        }
    }

    for (node, salvaged) in &restored.servers {
        lines.extend(describe_losses(&node.name, salvaged, rights));
        if let Some(database @ Location::Postgres(_)) = node.location() {
            lines.push(postgres_instruction(node, database, from));
        }
    }
    if !restored.servers.is_empty() {
        lines.push("after the start, the page Backups has the whole list of what must be entered again".to_owned());
        lines.push(
            "it also names the receipts that have not come back: keep the replaced files until there are none"
                .to_owned(),
        );
    }
    Ok(lines.join("\n") + "\n")
}

fn postgres_instruction(node: &NodeData, database: &Location, from: &Path) -> String {
    let mut dump = from.join(dump_file(node));
    // An unpacked backup is about to be deleted.
    if from.ends_with(unpacked::FOLDER) && std::fs::rename(&dump, from.with_file_name(dump_file(node))).is_ok() {
        dump = from.with_file_name(dump_file(node));
    }
    let source = if dump.exists() { dump.display().to_string() } else { "your own dump or archive".to_owned() };
    let then = if node.name == HEAD_OFFICE { ", then run `hq-node accounts restored`" } else { "" };
    format!(
        "NOT DONE YET: before the start, restore the database {database} from {source} as \
         docs/guides/backups.md says{then}"
    )
}

fn describe_losses(node: &str, salvaged: &SalvageSummary, rights: &RightRegistry) -> Vec<String> {
    let SalvageSummary { is_complete, lost_count, redone_count, .. } = salvaged;
    let mut lines = Vec::new();
    if !is_complete {
        lines.push(format!("{node}: the replaced data does not tell all that was done after the backup; other servers tell what they know once they link"));
    }
    if *is_complete || lost_count + redone_count > 0 {
        lines.push(format!(
            "{node}: later actions that will be done again at the start: {redone_count}; that are lost: {lost_count}"
        ));
    }
    lines.extend(list_lost(salvaged, rights));
    lines
}

/// Reports what people did on this machine's servers that only the data folder `other` knows.
pub async fn actions_only_in(
    machine: &BackupMachine,
    other: &Path,
    rights: &RightRegistry,
) -> anyhow::Result<Vec<String>> {
    let mut lines = Vec::new();
    for node in &machine.nodes {
        let Some(own) = node.location() else { continue };
        let salvaged = restoring::salvage::compare_trails(&Location::File(other.join(&node.file)), own).await?;
        if salvaged.lost_count > 0 {
            lines.push(format!("{}: NOT TAKEN; enter again what you still need of this:", node.name));
            lines.extend(list_lost(&salvaged, rights));
        }
    }
    Ok(lines)
}

fn list_lost(SalvageSummary { lost, lost_count, .. }: &SalvageSummary, rights: &RightRegistry) -> Vec<String> {
    let l10n = Localizer::new(&TEXTS, Language::En);
    let mut lines = Vec::new();
    for action in lost {
        let parts = [
            time(action.at_ms),
            pages::who(action),
            pages::what(&l10n, action),
            pages::details(Wording { l10n: &l10n, site: None, rights }, action),
        ];
        lines.push(format!("  {}", parts.join("  ").trim_end()));
    }
    if *lost_count > lost.len() {
        lines.push(format!("  and {} more", lost_count - lost.len()));
    }
    lines
}
