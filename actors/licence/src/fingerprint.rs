//! Recognises a computer after some of its parts were replaced.

use std::fs;
use std::path::Path;

use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::check_in::NAME_BYTES_MAX;

const MATCHES_MIN: usize = 2;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Computer {
    /// The host name. It is shown to people and never compared.
    pub name: String,
    /// Hashes of the ids of the board, the disk, the network card and the operating system. Empty if unreadable.
    pub parts: [String; 4],
}

impl Computer {
    pub fn this() -> Computer {
        Computer::read(Path::new("/"))
    }

    /// Reads the Linux system mounted at `root`.
    pub fn read(root: &Path) -> Computer {
        let ids = [
            first_text(root, &["sys/class/dmi/id/product_uuid", "proc/device-tree/serial-number"]),
            first_device(&root.join("sys/block"), &["device/serial", "device/wwid", "serial"]),
            first_device(&root.join("sys/class/net"), &["address"]),
            first_text(root, &["etc/machine-id"]),
        ];
        let name = first_text(root, &["proc/sys/kernel/hostname"]).filter(|name| name.len() <= NAME_BYTES_MAX);
        let hash = |id: String| HEXLOWER.encode(&Sha256::digest(format!("openstore machine {id}"))[..8]);
        Computer { name: name.unwrap_or_default(), parts: ids.map(|id| id.map(hash).unwrap_or_default()) }
    }

    /// Whether two of the four `parts` are this computer's. Where fewer can be compared, those must match.
    pub fn matches(&self, parts: &[String]) -> bool {
        let mut compared = 0;
        let mut equal = 0;
        for (ours, theirs) in self.parts.iter().zip(parts) {
            if ours.is_empty() || theirs.is_empty() {
                continue;
            }
            compared += 1;
            if ours == theirs {
                equal += 1;
            }
        }
        equal >= MATCHES_MIN.min(compared)
    }
}

fn first_text(folder: &Path, files: &[&str]) -> Option<String> {
    let texts = files.iter().filter_map(|file| fs::read_to_string(folder.join(file)).ok());
    texts.map(|text| text.trim().to_owned()).find(|text| !text.is_empty())
}

/// Skips virtual devices, such as bridges, whose ids change.
fn first_device(class: &Path, files: &[&str]) -> Option<String> {
    let mut devices: Vec<_> = fs::read_dir(class).ok()?.flatten().map(|entry| entry.path()).collect();
    devices.sort();
    devices.iter().filter(|device| device.join("device").exists()).find_map(|device| first_text(device, files))
}
