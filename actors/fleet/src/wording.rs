//! Names nodes and their faults in the same words on pages, in commands and in notices.

use messages::v1::business::Directory;
use web::texts::Localizer;

use crate::view::FaultKind;
use crate::wire::OFFICE;

pub(crate) fn node_title(l10n: &Localizer, directory: &Directory, node: &str) -> String {
    node.strip_prefix(OFFICE).map_or_else(|| directory.node_name(node), |process| l10n.tr("head-office") + process)
}

pub(crate) fn fault_text(l10n: &Localizer, kind: FaultKind, detail: &str) -> String {
    if detail.is_empty() { l10n.word(kind.name()) } else { format!("{} ({detail})", l10n.word(kind.name())) }
}
