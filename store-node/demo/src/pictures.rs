//! Gives the grocery's items their pictures, which are the squares of one sheet in the order of the goods.

use dataserver::pictures::ItemPicture;
use dataserver::publisher::edits::{EditRow, RowEdit};
use dataserver::publisher::log::OnBehalfOf;
use hq_node::node::HqNode;
use messages::v1::catalogue::ITEM_PICTURES;

use crate::goods;

const SHEET: &[u8] = include_bytes!("../assets/goods.png");
const COLUMNS: u32 = 8;

/// A demo that has run before keeps the pictures that its visitor has uploaded.
pub(super) async fn publish(hq: &HqNode) -> anyhow::Result<()> {
    if link::datasets::version(&hq.database().reader, ITEM_PICTURES).await? > 0 {
        return Ok(());
    }
    for edit in tokio::task::spawn_blocking(cut_sheet).await?? {
        let message = EditRow { expected: None, edit };
        hq.changes().edit_row.ask(OnBehalfOf { author: "demo".to_owned(), message }).await??;
    }
    Ok(())
}

fn cut_sheet() -> anyhow::Result<Vec<RowEdit>> {
    let sheet = image::load_from_memory(SHEET)?;
    let side = sheet.width() / COLUMNS;
    let mut edits = Vec::new();
    for (item, index) in goods::items().into_iter().zip(0..) {
        let square = sheet.crop_imm(index % COLUMNS * side, index / COLUMNS * side, side, side);
        let picture = ItemPicture::shrink(square).map_err(|invalid| anyhow::anyhow!(invalid.key))?;
        edits.push(RowEdit::PutPicture { code: item.code, picture });
    }
    Ok(edits)
}
