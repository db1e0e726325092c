//! Backs up and restores either server with the product's own commands. These take a whole machine's folder, while the
//! nodes of a test share one, so a server's files are moved to a folder of their own meanwhile.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use backups::commands::{BackupArgs, WholeTill, run_restore};
use backups::machine::{BackupMachine, HEAD_OFFICE, NodeData, NodeKind};
use db::database::{Database, Location};
use db::scratch;
use machine::nodes::store_folder;
use program::hq_location::DATABASE_FILE;
use tempfile::TempDir;

use super::OnlineHouse;
use crate::program::output_of;

const COPY: &str = "backup";

pub struct ServerBackup {
    name: String,
    /// The server runs in this folder.
    home: PathBuf,
    /// Its main database comes first.
    files: &'static [&'static str],
    postgres_url: Option<String>,
    folder: TempDir,
}

fn temporary_folder() -> TempDir {
    tempfile::tempdir().expect("a folder")
}

impl ServerBackup {
    fn machine(&self, data: &Path) -> BackupMachine {
        let file = PathBuf::from(self.files[0]);
        let location = self.postgres_url.clone().map_or(Location::File(data.join(&file)), Location::Postgres);
        let node = NodeData { name: self.name.clone(), kind: NodeKind::Server(location), file };
        BackupMachine::new(data.to_owned(), vec![node])
    }

    async fn taken_from(self, databases: &[Database]) -> ServerBackup {
        let data = temporary_folder();
        if self.postgres_url.is_none() {
            for (file, database) in self.files.iter().zip(databases) {
                let copy = format!("VACUUM INTO '{}'", data.path().join(file).display());
                scratch::run(&database.writer, &copy, []).await.expect("a copy");
            }
        } else {
            // The command knows a server on PostgreSQL by its folder of keys. The real keys stay where they are.
            let keys = data.path().join(link::trust::FOLDER);
            fs::create_dir(&keys).and_then(|()| fs::write(keys.join("placeholder"), "")).expect("it is written");
        }
        let command = BackupArgs {
            to: self.folder.path().join(COPY),
            backup: None,
            pg_dump: true,
            encrypted: Default::default(),
        };
        command.run(|| Ok(self.machine(data.path()))).await.expect("a backup");
        self
    }

    async fn put_back(&self) {
        let data = temporary_folder();
        for name in self.files.iter().flat_map(|file| ["", "-wal", "-shm"].map(|end| format!("{file}{end}"))) {
            fs::rename(self.home.join(&name), data.path().join(&name)).ok();
        }
        let copy = self.folder.path().join(COPY);
        let rights = hq_node::rights::all();
        run_restore(&self.machine(data.path()), &copy, WholeTill::Spared, &rights).await.expect("it is restored");
        for entry in fs::read_dir(data.path()).expect("a folder").flatten().filter(|entry| entry.path().is_file()) {
            fs::rename(entry.path(), self.home.join(entry.file_name())).expect("it is moved");
        }
        if let Some(url) = &self.postgres_url {
            let (server, name) = url.rsplit_once('/').expect("the name of a database");
            let maintenance = format!("--maintenance-db={server}/postgres");
            output_of(Command::new("dropdb").args([&maintenance, "--force", name])).expect("it is dropped");
            output_of(Command::new("createdb").args([&maintenance, name])).expect("it is made anew");
            let dump = copy.join("hq.pg_dump");
            output_of(Command::new("pg_restore").args(["--dbname", url]).arg(dump)).expect("it is restored");
        }
    }
}

impl OnlineHouse {
    fn venue_databases(&self) -> [Database; 2] {
        [self.chain.store(&self.store).expect("the store runs").database.clone(), self.server().database]
    }

    pub async fn back_up_office(&self) -> ServerBackup {
        let backup = ServerBackup {
            name: HEAD_OFFICE.to_owned(),
            home: self.folder.path().to_owned(),
            files: &[DATABASE_FILE],
            postgres_url: self.postgres_url.clone(),
            folder: temporary_folder(),
        };
        backup.taken_from(std::slice::from_ref(self.office_database())).await
    }

    pub async fn back_up_venue(&self) -> ServerBackup {
        let backup = ServerBackup {
            name: self.store.to_string(),
            home: store_folder(self.folder.path(), &self.store),
            files: &["store.sqlite", tickets::FILE],
            postgres_url: None,
            folder: temporary_folder(),
        };
        backup.taken_from(&self.venue_databases()).await
    }

    /// Kills the backup's server, restores it, and starts it again.
    pub async fn restore(&mut self, backup: &ServerBackup) {
        if backup.name == HEAD_OFFICE {
            let database = self.office_database().clone();
            let restore = async {
                if backup.postgres_url.is_none() {
                    database.close().await.expect("it closes");
                }
                backup.put_back().await;
            };
            return self.interrupt_office(restore).await;
        }
        let databases = self.venue_databases();
        self.house.chain.kill_store(&self.house.store).await.expect("it dies");
        for database in databases {
            database.close().await.expect("it closes");
        }
        backup.put_back().await;
        self.crash_venue().await;
    }
}
