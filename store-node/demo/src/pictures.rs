//! Gives the items their pictures. These are the squares of one sheet: the grocery's, the café's and then the cinema's.

use dataserver::pictures::ItemPicture;
use dataserver::publisher::edits::{EditRow, RowEdit};
use dataserver::publisher::log::OnBehalfOf;
use hq_node::node::HqNode;
use messages::v1::catalogue::ITEM_PICTURES;
use messages::v1::licence::Product;

use crate::market::Market;
use crate::{cafe, cinema, goods};

const SHEET: &[u8] = include_bytes!("../assets/goods.png");
const COLUMNS: u32 = 8;

pub(super) async fn are_published(hq: &HqNode) -> anyhow::Result<bool> {
    Ok(link::datasets::version(&hq.database().reader, ITEM_PICTURES).await? > 0)
}

pub(super) async fn publish(hq: &HqNode, product: Product) -> anyhow::Result<()> {
    for edit in tokio::task::spawn_blocking(move || cut_sheet(product)).await?? {
        let message = EditRow { expected: None, edit };
        hq.changes().edit_row.ask(OnBehalfOf { author: "demo".to_owned(), message }).await??;
    }
    Ok(())
}

fn cut_sheet(product: Product) -> anyhow::Result<Vec<RowEdit>> {
    let (items, first_square) = match product {
        Product::Store => (goods::items(Market::Generic), 0),
        Product::Service => (cafe::items(Market::Generic), goods::items(Market::Generic).len()),
        Product::Show => {
            (cinema::items(Market::Generic), goods::items(Market::Generic).len() + cafe::items(Market::Generic).len())
        }
    };
    let sheet = image::load_from_memory(SHEET)?;
    let side = sheet.width() / COLUMNS;
    let mut edits = Vec::new();
    for (item, index) in items.into_iter().zip(first_square as u32..) {
        let square = sheet.crop_imm(index % COLUMNS * side, index / COLUMNS * side, side, side);
        let picture = ItemPicture::shrink(square).map_err(|invalid| anyhow::anyhow!(invalid.key))?;
        edits.push(RowEdit::PutPicture { code: item.code, picture });
    }
    Ok(edits)
}
