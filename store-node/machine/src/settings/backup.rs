//! What a backup of this machine covers.

use std::path::{Path, absolute};

use backups::machine::{BackupMachine, NodeData, NodeKind, SettingsFile};

use super::{FILE_IN_FOLDER, HEAD_OFFICE_FILE, StoreSettings};
use crate::nodes;
use crate::print_node;

impl StoreSettings {
    pub fn machine(&self) -> anyhow::Result<BackupMachine> {
        let store = &self.store;
        let top = Path::new("");
        let mut all = Vec::new();
        if let Some(hq) = &self.head_office {
            let hq_folder = absolute(&hq.data)?;
            let relative = hq_folder.strip_prefix(absolute(&self.data)?)?;
            all.push(NodeData::head_office(relative, hq.location()?));
        }
        if self.own_server().is_some() {
            let kind = NodeKind::Server(self.server_location()?);
            all.push(NodeData { name: store.to_string(), kind, file: nodes::server_file(top, store) });
        }
        for till in self.till_numbers() {
            let file = nodes::till_file(top, store, till);
            all.push(NodeData { name: format!("{store}/{till}"), kind: NodeKind::Till, file });
        }
        if self.own_print().is_some() {
            all.push(NodeData {
                name: format!("{store}/print"),
                kind: NodeKind::PrintServer,
                file: print_node::file(top, store),
            });
        }

        let mut machine = BackupMachine::new(self.data.clone(), all);
        machine.schedule = self.sections.get().or_else(|| self.head_office.as_ref()?.sections.get()).cloned();
        // The first run and `join` write the settings of their folder.
        if self.is_self_contained() {
            machine.settings_files.push(SettingsFile { name: FILE_IN_FOLDER, path: self.file.clone() });
            if self.head_office.is_some() {
                let path = self.file.with_file_name(HEAD_OFFICE_FILE);
                machine.settings_files.push(SettingsFile { name: HEAD_OFFICE_FILE, path });
            }
        }
        Ok(machine)
    }
}
