//! What webhooks hear of the data that goes to tills.

use messages::v1::business::BUSINESS;
use messages::v1::catalogue::ITEMS;
use messages::v1::settings::TILL_SETTINGS;
use program::rows_event;

rows_event! {
    /// Holds codes of items.
    ItemsChanged of ITEMS
}

rows_event! {
    /// Holds the keys of the business, of stores and of tills.
    BusinessChanged of BUSINESS
}

rows_event! {
    /// Holds the names of sections, such as that of the taxes.
    TillSettingsChanged of TILL_SETTINGS
}
