//! The programs whose exports are recognised, and the names that they give their columns.

use sheets::{key, stem};

use crate::requests::ImportSubject;

pub(super) const CLOVER: &str = "Clover";
pub(super) const ERPNEXT: &str = "ERPNext";
pub(super) const LIGHTSPEED: &str = "Lightspeed";
pub(super) const LOYVERSE: &str = "Loyverse";
pub(super) const MOYSKLAD: &str = "MoySklad";
pub(super) const ODOO: &str = "Odoo";
pub(super) const PRESTASHOP: &str = "PrestaShop";
pub(super) const SHOPIFY: &str = "Shopify";
pub(super) const SQUARE: &str = "Square";
pub(super) const SUMUP: &str = "SumUp";
pub(super) const VEND: &str = "Vend";
pub(super) const WIX: &str = "Wix";
pub(super) const WOOCOMMERCE: &str = "WooCommerce";

/// Another program's export.
pub(super) struct ForeignSystem {
    pub(super) name: &'static str,
    /// The header has a name of each of these lists.
    signs: &'static [&'static str],
    /// Names that mean something only in this program, written like the lists of headings beside this file.
    pub(super) columns: &'static str,
    /// Columns whose names begin like this, in lower case, only look like one of our fields.
    misleading: &'static [&'static str],
}

/// The first that fits a header counts.
static SYSTEMS: [ForeignSystem; 15] = [
    ForeignSystem {
        name: LIGHTSPEED,
        signs: &["system id|manufact. sku", "custom sku|item|upc"],
        columns: "code: custom sku\nspare_code: system id\nname: item|description\nbarcodes: upc\nskip_row: archived",
        misleading: &["msrp"],
    },
    ForeignSystem {
        name: VEND,
        signs: &["handle", "retail_price|supply_price|variant_option_one_value"],
        columns: "handle: handle\ncode: sku\ngroup: product_category|type|product_type\nactive: active\n\
                  vat: tax_name|outlet_tax_*\ntax_fraction: tax_value\ncomponent: composite_sku",
        misleading: &[],
    },
    ForeignSystem {
        name: CLOVER,
        signs: &["clover id|non-revenue item"],
        columns: "code: sku\nspare_code: clover id\nbarcodes: product code\nunit: price unit\nprice_type: price type\n\
                  vat: tax rates\ntaxable: default tax rates\noption_name: variant attribute\noption: variant option",
        misleading: &[],
    },
    ForeignSystem {
        name: WIX,
        signs: &["handleId|handle", "fieldType"],
        columns: "handle: handleId\nrow_type: fieldType\nsurcharge: surcharge\n\
                  group: collection|primaryCategorySlug|categorySlugs",
        misleading: &["baseunit"],
    },
    ForeignSystem {
        name: PRESTASHOP,
        signs: &[
            "price tax excluded|price tax included|price (tax excl.)|price (tax incl.)|\
             price tax excluded or price tax included",
            "product id|tax rules id|active (0/1)|reference",
        ],
        columns: "code: reference\nspare_code: product id|id\nactive: status\n\
                  price: price tax included|price (tax incl.)|price tax excluded|price (tax excl.)|\
                  price tax excluded or price tax included",
        misleading: &["unit price"],
    },
    ForeignSystem {
        name: "Zoho",
        signs: &["item name", "rate", "purchase rate"],
        columns: "price: rate\nspare_code: item id\nunit: usage unit",
        misleading: &[],
    },
    ForeignSystem {
        name: SUMUP,
        signs: &["item name", "variations"],
        columns: "code: sku\nhandle: item id\nspare_code: variant id\noption: variations\n\
                  price_type: variable price? (yes/no)",
        misleading: &["regular price"],
    },
    ForeignSystem {
        name: ERPNEXT,
        signs: &["item code|item name", "default unit of measure|stock_uom|standard selling rate|maintain stock"],
        columns: "spare_code: id\nname: item name|name\nprice: standard selling rate|standard_rate\ngroup: item group\n\
                  unit: default unit of measure|stock_uom\nvat: item tax template (taxes)|item tax template\n\
                  barcode_unit: uom (barcodes)\nskip_row: disabled\nhas_variants: has variants\n\
                  is_stocked: maintain stock|is_stock_item",
        misleading: &["id (", "uom (uoms", "tax category", "item code ("],
    },
    ForeignSystem {
        name: MOYSKLAD,
        signs: &["цена: цена продажи|валюта (цена продажи)|код товара модификации|архивный", "uuid|внешний код|группы"],
        columns: "spare_code: uuid\nparent: код товара модификации\nskip_row: архивный\ncurrency: валюта (цена продажи)",
        misleading: &["валюта (закуп", "валюта (мин", "валюта (опт"],
    },
    ForeignSystem {
        name: LOYVERSE,
        signs: &["handle", "sold by weight|track stock|артикул|ref"],
        columns: "handle: handle\ncode: sku|ref",
        misleading: &[],
    },
    ForeignSystem {
        name: SHOPIFY,
        signs: &["handle|url handle", "title|variant sku|variant price"],
        columns: "handle: url handle\ngroup: type|custom product type\ntaxable: variant taxable|charge tax\nbrand: vendor",
        misleading: &[],
    },
    ForeignSystem {
        name: SQUARE,
        signs: &["item name", "token|variation name"],
        columns: "spare_code: token\noption: variation name\nskip_row: archived",
        misleading: &[],
    },
    ForeignSystem {
        name: WOOCOMMERCE,
        signs: &[
            "regular price|базовая цена|звичайна ціна|regulärer preis|precio normal|tarif régulier|prezzo di listino|preço promocional|normal fiyat",
            "type|тип|typ|tipo|id|tür",
        ],
        columns: "code: ref|stok kodu (sku)\nspare_code: id|kimlik\nrow_type: type|тип|typ|tipo|tür\n\
                  parent: родительский|батьківський|ebeveyn\n\
                  taxable: tax status|статус налога|статус податку",
        misleading: &[],
    },
    ForeignSystem {
        name: ODOO,
        signs: &[
            "internal reference|default_code|interne referenz|внутренняя ссылка|внутрішнє посилання|external id|categ_id",
        ],
        columns: "spare_code: external id|id\noption: variant values|attribute values",
        misleading: &[],
    },
    ForeignSystem {
        name: "1C",
        signs: &["номенклатура|вид номенклатуры|это группа|це група|наименование полное"],
        columns: "",
        misleading: &[],
    },
];

const STOCK_NAMES: &str = "stock|in stock|opening stock|stock quantity|quantity|qty|on hand|quantity on hand|\
                           qty on hand|qty_available|inventory|inventory quantity|variant inventory qty|\
                           остаток|остатки|количество|кол-во|залишок|залишки|кількість";
const COST_NAMES: &str = "cost|cost price|unit cost|default cost|default unit cost|cost per item|supply price|\
                          purchase price|valuation rate|standard_price|\
                          закупочная цена|цена закупки|себестоимость|закупівельна ціна|ціна закупівлі|собівартість";

impl ForeignSystem {
    /// Returns the program that wrote this header. Only exports of items are known.
    pub(super) fn of(subject: ImportSubject, header: &[String]) -> Option<&'static ForeignSystem> {
        let keys = Vec::from_iter(header.iter().map(|name| key(name)));
        let has_any = |names: &&str| names.split('|').any(|name| keys.contains(&key(name)));
        SYSTEMS.iter().find(|system| system.signs.iter().all(has_any)).filter(|_| subject == ImportSubject::Items)
    }

    pub(super) fn is_misleading(&self, column: &str) -> bool {
        let column = column.to_lowercase();
        self.misleading.iter().any(|start| column.starts_with(start))
    }
}

/// Whether the column with this key holds a variant's size, colour or the like, in a program that has several such.
pub(super) fn is_option_column(system: Option<&str>, key: &str) -> bool {
    match system {
        Some(VEND) => key.starts_with("variantoption") && key.ends_with("value"),
        Some(WIX) => key.starts_with("productoptiondescription") || key.starts_with("productoptionchoices"),
        Some(SUMUP) => key.strip_prefix("option").is_some_and(|number| number.parse::<u8>().is_ok()),
        Some(MOYSKLAD) => key.starts_with("характеристика"),
        _ => false,
    }
}

/// Whether the column with this key says if the item is for sale. Loyverse has one for each shop.
pub(super) fn is_offer_column(system: Option<&str>, key: &str) -> bool {
    let headings = match system {
        Some(LOYVERSE) => {
            "available for sale*|disponible* para la venta*|disponible* à la vente*|доступ* для продаж*|zum verkauf*"
        }
        Some(SHOPIFY) => "status",
        Some(SQUARE) => "sellable",
        _ => return false,
    };
    imports::matches_pattern(key, headings)
}

fn is_among(column: &str, names: &str) -> bool {
    let column = stem(column);
    names.split('|').any(|name| key(name) == column)
}

/// Whether the column holds the quantity in stock. Vend and Square have one for each shop.
pub(super) fn is_stock_column(column: &str) -> bool {
    let is_of_shop = column.starts_with("inventory_") || column.starts_with("Current Quantity");
    // WooCommerce's "In stock?" is yes or no.
    is_of_shop || is_among(column, STOCK_NAMES) && !column.ends_with('?')
}

/// Whether the column holds what the shop pays for the item.
pub(super) fn is_cost_column(system: Option<&str>, column: &str) -> bool {
    is_among(column, COST_NAMES) || system == Some(PRESTASHOP) && is_among(column, "wholesale price")
}
