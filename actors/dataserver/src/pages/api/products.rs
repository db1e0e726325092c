//! Products with variants in the REST API. A product is its variants, which are items.

use actix_web::web::{Path, Query};
use domain::ids::ItemCode;
use domain::item::Item;
use domain::item::merge::ProductRecode;
use domain::item::variant::{VARIANTS_MAX, sort_variants};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use web::body::Json;
use web::http_error::HttpError;
use web::page::Page;
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, delete, get, post, put};

use super::{NoQuery, published, read_item};
use crate::browse;
use crate::invalid::english;
use crate::pages::{CatalogueState, archive, failed, products};
use crate::publisher::edits::RowEdit;
use crate::requests::PublishSummary;

const PAGE_PRODUCTS_MAX: usize = 100;

type ChangePage = Page<ChangeCatalogue, CatalogueState>;

pub(super) fn routes() -> [GuardedRoute; 5] {
    const PRODUCT: &str = "/api/v1/products/{code:.+}";
    [
        get("/api/v1/products", Some(ViewCatalogue), list, "Products with their variants, a page at a time.")
            .for_stores(),
        get(PRODUCT, Some(ViewCatalogue), one, "One product with its variants.").for_stores(),
        put(
            PRODUCT,
            Some(ChangeCatalogue),
            replace,
            "Add or replace a product. Variants that are left out are archived.",
        )
        .documented(|operation| operation.body::<ProductRequest<Item>>()),
        delete(PRODUCT, Some(ChangeCatalogue), remove, "Archive all variants of a product."),
        post("/api/v1/product-recodes", Some(ChangeCatalogue), recode, "Give a product another code."),
    ]
}

#[derive(Serialize, JsonSchema)]
struct Product {
    code: String,
    name: String,
    variants: Vec<Item>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct ProductRequest<V> {
    /// It may be left out, since the address has it.
    code: Option<String>,
    name: String,
    /// Each needs a code and `variant_options`. One without a name is called after the product and its options.
    variants: Vec<V>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ProductList {
    products: Vec<Product>,
    next_offset: Option<usize>,
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
struct ProductQuery {
    /// Words of the name.
    name: String,
    /// The last answer's `next_offset`.
    offset: u32,
}

async fn read(page: &Page<ViewCatalogue, CatalogueState>, code: &str) -> Result<Product, HttpError> {
    let mut variants = products::variants(page, code).await?;
    sort_variants(&mut variants);
    Ok(Product { code: code.to_owned(), name: variants[0].product_name().to_owned(), variants })
}

async fn list(page: Page<ViewCatalogue, CatalogueState>, query: Query<ProductQuery>) -> JsonResult<ProductList> {
    let offset = query.offset as usize;
    let end = offset + PAGE_PRODUCTS_MAX;
    let found = page.index.products(&query.name, offset..end).await.map_err(failed)?;
    let mut products = Vec::new();
    for product in &found.products {
        let code = product.facet.text().to_owned();
        let variants = page.index.variants(&code).await.map_err(failed)?;
        products.push(Product { code, name: product.name.clone(), variants });
    }
    Ok(JsonResponse::ok(&ProductList { products, next_offset: (end < found.total).then_some(end) }))
}

async fn one(page: Page<ViewCatalogue, CatalogueState>, code: Path<String>) -> JsonResult<Product> {
    Ok(JsonResponse::ok(&read(&page, &code).await?))
}

fn read_variant(mut body: Value, code: &str, name: &str) -> Result<Item, HttpError> {
    let fields = body.as_object_mut().ok_or_else(|| HttpError::bad_request("A variant is a JSON object."))?;
    let has_name = fields.contains_key("name");
    fields.entry("name").or_insert(name.into());
    let mut item = Item { variant_of: Some(code.to_owned()), base_name: Some(name.to_owned()), ..read_item(body)? };
    if !has_name && !item.variant_options.is_empty() {
        item.name = format!("{name}, {}", item.variant_text());
    }
    Ok(item)
}

async fn replace(
    page: ChangePage,
    address: Path<String>,
    _: NoQuery,
    Json(request): Json<ProductRequest<Value>>,
) -> JsonResult<PublishSummary> {
    if !(1..=VARIANTS_MAX).contains(&request.variants.len()) {
        return Err(HttpError::against_rules(format!("A product has 1 to {VARIANTS_MAX} variants.")).into());
    }
    let code = address.as_str();
    if request.code.is_some_and(|inside| inside != code) {
        return Err(HttpError::bad_request("The code in the body is not the code in the address.").into());
    }
    let variants = request.variants.into_iter().map(|body| read_variant(body, code, &request.name));
    let after: Vec<Item> = variants.collect::<Result<_, _>>()?;
    let codes = Vec::from_iter(after.iter().map(|item| item.code.0.clone()));
    let known = browse::with_codes(&page.reader, &codes).await.map_err(failed)?;
    if let Some(other) = known.iter().find(|item| item.variant_of.as_ref().is_some_and(|own| *own != *address)) {
        let facts = [("code", other.code.0.as_str().into()), ("name", other.name.as_str().into())];
        return Err(HttpError::conflict(english().tr_with("variant-code-taken", facts)).into());
    }

    let before = page.index.variants(&address).await.map_err(failed)?;
    let leaving = Vec::from_iter(before.iter().map(|item| item.code.clone()).filter(|old| !codes.contains(&old.0)));
    require_removable(&page, &leaving).await?;
    let answer = published(&page, RowEdit::ReplaceItems { before, after }).await?;
    if !leaving.is_empty() {
        published(&page, RowEdit::RemoveItems(leaving)).await?;
    }
    Ok(answer)
}

async fn require_removable(page: &ChangePage, codes: &[ItemCode]) -> Result<(), HttpError> {
    archive::require_no_deposit(page, &Vec::from_iter(codes.iter().map(|code| code.0.as_str()))).await
}

async fn remove(page: ChangePage, code: Path<String>, _: NoQuery) -> JsonResult<PublishSummary> {
    let variants = page.index.variants(&code).await.map_err(failed)?;
    let codes = Vec::from_iter(variants.into_iter().map(|item| item.code));
    require_removable(&page, &codes).await?;
    published(&page, RowEdit::RemoveItems(codes)).await
}

async fn recode(page: ChangePage, _: NoQuery, Json(recode): Json<ProductRecode>) -> JsonResult<PublishSummary> {
    products::variants(&page, &recode.product).await?;
    published(&page, RowEdit::RecodeProduct(recode)).await
}
