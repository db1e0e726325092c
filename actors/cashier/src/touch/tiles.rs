//! What the tiles of a touch screen show. The node reads it from the till's catalogue.

use std::collections::HashMap;
use std::sync::Arc;

use domain::ids::OperatorNumber;
use futures_util::future::BoxFuture;
use messages::v1::catalogue::Item;

pub trait TileSource: Send + Sync {
    /// A catalogue that cannot be read gives an empty board.
    fn board(&self, request: TileRequest) -> BoxFuture<'static, TileBoard>;

    /// Returns the JPEG file of an item.
    fn picture(&self, code: String) -> BoxFuture<'static, Option<Vec<u8>>>;
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TileRequest {
    /// `None` asks for the favourites. The largest group stands in for a tab that does not exist.
    pub group: Option<String>,
    /// A customer is offered only the goods that cannot be scanned.
    pub is_for_customer: bool,
    /// It is the id of the price list of the sale's customer, or empty.
    pub price_list: String,
    /// Only the page for signing on shows people.
    pub wants_staff: bool,
}

#[derive(Clone, Debug, Default)]
pub struct TileBoard {
    pub tabs: Vec<TileTab>,
    /// The items are those of this tab.
    pub group: Option<String>,
    pub items: Vec<Item>,
    /// The group has more goods than tiles.
    pub is_cut: bool,
    /// An idle display shows these goods, which all have pictures.
    pub showcase: Vec<Item>,
    /// It holds the version of each picture, by the code of its item.
    pub pictures: Arc<HashMap<String, u64>>,
    /// The shop has chosen no favourites, so their tab has what this till sells most often.
    pub has_best_sellers: bool,
    /// The catalogue has empties that are bought back.
    pub has_buy_back: bool,
    /// Some name of an item needs Cyrillic letters.
    pub has_cyrillic: bool,
    /// These people may sign on here. They are in the order of their names.
    pub staff: Vec<StaffTile>,
    /// There are too many people to list.
    pub is_staff_cut: bool,
}

#[derive(Clone, Debug)]
pub struct StaffTile {
    pub number: OperatorNumber,
    pub name: String,
}

#[derive(Clone, Debug)]
pub struct TileTab {
    /// `None` is the tab of the favourites, and an empty name that of goods without a group.
    pub group: Option<String>,
    /// The picture of this item stands for the group.
    pub cover: Option<String>,
}
