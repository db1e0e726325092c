//! Tells a program what it can order.

use std::collections::BTreeMap;

use actix_web::web::Path;
use domain::money::Money;
use restaurant::menu::{DiningOption, Dish};
use restaurant::online::reservation::{TableSeats, all_tables};
use restaurant::rights::PlaceOnlineOrders;
use restaurant::setup::ModifierGroup;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use web::page::Page;
use web::routes::api::{JsonResponse, JsonResult};

use crate::office::OnlineOffice;
use crate::pages::{own_restaurants, own_storefront};

#[derive(Deserialize, JsonSchema)]
pub(super) struct RestaurantPath {
    /// The store's code.
    store: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct RestaurantList {
    restaurants: Vec<ListedRestaurant>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ListedRestaurant {
    store: String,
    name: String,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
pub(super) struct RestaurantOffer {
    /// It is false while the restaurant has paused online orders, or cannot be reached.
    is_taking_orders: bool,
    dishes: Vec<OfferedDish>,
    modifier_groups: Vec<ModifierGroup>,
    /// It says how many portions are left of the items that are short, by their codes. Modifiers use items too.
    stop_list: BTreeMap<String, u32>,
    tables: Vec<TableSeats>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct OfferedDish {
    code: String,
    name: String,
    section: Option<String>,
    price: Money,
    takeaway_price: Money,
    delivery_price: Money,
    /// Half a portion costs this much of the price, if there are halves.
    half_percent: Option<u32>,
    min_age: Option<u8>,
    modifier_groups: Vec<String>,
    /// It is served at this hour, and has not run out.
    is_available: bool,
}

pub(super) async fn list(page: Page<PlaceOnlineOrders, OnlineOffice>) -> JsonResult<RestaurantList> {
    let directory = page.site.directory();
    let named = |store: String| ListedRestaurant { name: directory.store_name(&store).to_owned(), store };
    let restaurants = own_restaurants(&page.erase_right()).await?.into_iter().map(named).collect();
    Ok(JsonResponse::ok(&RestaurantList { restaurants }))
}

pub(super) async fn read(
    page: Page<PlaceOnlineOrders, OnlineOffice>,
    path: Path<RestaurantPath>,
) -> JsonResult<RestaurantOffer> {
    let front = own_storefront(&page.erase_right(), &path.store).await?;
    let now = front.clock.now().naive_local();
    let offered = |dish: &Dish| OfferedDish {
        code: dish.code.0.clone(),
        name: dish.name.clone(),
        section: dish.section.clone(),
        price: dish.price,
        takeaway_price: dish.terms(DiningOption::Takeaway).price,
        delivery_price: dish.terms(DiningOption::Delivery).price,
        half_percent: dish.half_percent,
        min_age: dish.min_age,
        modifier_groups: dish.groups.clone(),
        is_available: dish.is_sold_at(now) && !front.is_sold_out(dish),
    };
    Ok(JsonResponse::ok(&RestaurantOffer {
        is_taking_orders: front.is_taking_orders(),
        dishes: front.menu.dishes.iter().map(offered).collect(),
        modifier_groups: front.menu.groups.values().cloned().collect(),
        stop_list: front.stop_list.iter().map(|(code, portions)| (code.0.clone(), portions.left)).collect(),
        tables: all_tables(&front.menu),
    }))
}
