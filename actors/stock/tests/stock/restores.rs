//! Backs up a server of the shop, and later restores it, by the commands that an operator uses.
//!
//! The commands take a whole data folder, which here has the other nodes too. So they work on a copy of the server's
//! database in a folder of its own.

use std::path::{Path, PathBuf};

use backups::commands::{BackupArgs, WholeTill, run_restore};
use backups::machine::{BackupMachine, NodeData, NodeKind};
use db::database::{Database, Location};
use sandbox::management::office;
use sandbox::shop::Shop;
use tempfile::TempDir;
use web::rights::RightRegistry;

#[derive(Clone, Copy)]
pub(super) enum BackedUpServer {
    HeadOffice,
    Store,
}

impl BackedUpServer {
    fn file(self) -> &'static str {
        match self {
            BackedUpServer::HeadOffice => "hq.sqlite",
            BackedUpServer::Store => "store.sqlite",
        }
    }

    fn database(self, shop: &mut Shop) -> Database {
        let store = shop.store.clone();
        match self {
            BackedUpServer::HeadOffice => office(shop),
            BackedUpServer::Store => shop.chain().store(&store).expect("it runs").database.clone(),
        }
    }

    /// Makes a machine in the new folder `data` that has the server's present database.
    async fn copy_to(self, shop: &mut Shop, data: PathBuf) -> BackupMachine {
        std::fs::create_dir(&data).expect("a folder");
        let file = data.join(self.file());
        db::backup::copy_database(&self.database(shop).writer, &file).await.expect("a copy");
        let location = Location::File(file);
        match self {
            BackedUpServer::HeadOffice => BackupMachine::head_office(data, location),
            BackedUpServer::Store => {
                let node = NodeData {
                    name: shop.store.to_string(),
                    kind: NodeKind::Server(location),
                    file: self.file().into(),
                };
                BackupMachine::new(data, vec![node])
            }
        }
    }
}

pub(super) struct ServerBackup {
    server: BackedUpServer,
    folder: TempDir,
}

impl ServerBackup {
    /// The server must be on SQLite.
    pub(super) async fn take(shop: &mut Shop, server: BackedUpServer) -> ServerBackup {
        let folder = tempfile::tempdir().expect("a folder");
        let machine = server.copy_to(shop, folder.path().join("then")).await;
        let command = BackupArgs {
            to: folder.path().join("backup"),
            backup: None,
            pg_dump: false,
            encrypted: Default::default(),
        };
        command.run(|| Ok(machine)).await.expect("a backup");
        ServerBackup { server, folder }
    }

    /// Visitors must sign in again afterwards.
    pub(super) async fn restore(self, shop: &mut Shop) {
        let restored = self.folder.path().join("now");
        let machine = self.server.copy_to(shop, restored.clone()).await;
        let backup = self.folder.path().join("backup");
        run_restore(&machine, &backup, WholeTill::Spared, &RightRegistry::default()).await.expect("restored");

        let store = shop.store.clone();
        let database = self.server.database(shop);
        let data = shop.folder.path().to_owned();
        match self.server {
            BackedUpServer::HeadOffice => {
                shop.chain().hq().expect("it runs").clone().shutdown().await;
                self.put_back(database, &restored, &data).await;
                shop.chain().crash_hq().await.expect("it comes back");
            }
            BackedUpServer::Store => {
                shop.chain().kill_store(&store).await.expect("it stops");
                self.put_back(database, &restored, &data.join(store.as_str())).await;
                shop.chain().crash_store(&store).await.expect("it comes back");
            }
        }
    }

    async fn put_back(&self, database: Database, restored: &Path, folder: &Path) {
        database.close().await.expect("it closes");
        for log in ["-wal", "-shm"] {
            std::fs::remove_file(folder.join(format!("{}{log}", self.server.file()))).ok();
        }
        for entry in restored.read_dir().expect("a folder").flatten().filter(|entry| entry.path().is_file()) {
            std::fs::rename(entry.path(), folder.join(entry.file_name())).expect("it is moved");
        }
    }
}
