//! An emulated third-party back-office. It talks to the chain only through Frontol files in two folders, and reads them
//! with its own code, so that its totals are an independent check.

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use domain::money::Money;
use messages::v1::catalogue::{Item, Unit};
use program::settings::ConfigSections;
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::POLL_INTERVAL;
use crate::market::Market;

/// Its folders: goods for the chain, sales from it, and the sales that it has taken.
const IN: &str = "in";
const OUT: &str = "out";
const BOOKED: &str = "booked";
const GOODS_FLAG: &str = "goods-flag.txt";
const EXPORT_EVERY_S: u64 = 3;
/// Its tax groups for the two VAT rates that the groceries have.
const FOOD_TAX_GROUP: &str = "2";
const STANDARD_TAX_GROUP: &str = "11";

#[derive(Clone, Copy, Default, PartialEq)]
pub(super) struct DemoSales {
    pub(super) receipts: u64,
    pub(super) net: Money,
}

#[derive(Clone)]
pub(super) struct ThirdParty {
    pub(super) folder: PathBuf,
    market: Market,
}

impl ThirdParty {
    pub(super) fn open(data: &Path, market: Market) -> anyhow::Result<ThirdParty> {
        let folder = data.join("erp");
        for inner in [IN, OUT, BOOKED] {
            fs::create_dir_all(folder.join(inner))?;
        }
        Ok(ThirdParty { folder, market })
    }

    /// The head office's table `[exchange.erp]`.
    pub(super) fn exchange_settings(&self) -> anyhow::Result<ConfigSections> {
        let settings: exchange::settings::ExchangeSettings = serde_json::from_value(json!({ "erp": {
            "format": "frontol",
            "from": self.folder.join(IN),
            "poll_s": 1,
            "settle_ms": 0,
            "to": self.folder.join(OUT),
            "every_s": EXPORT_EVERY_S,
            "options": { "load_flag": GOODS_FLAG, "tax_groups": { FOOD_TAX_GROUP: self.market.food_vat(), STANDARD_TAX_GROUP: self.market.standard_vat() } },
        }}))?;
        Ok(ConfigSections::default().with(settings))
    }

    /// Write a load file and wait until the head office removes its flag.
    pub(super) async fn send_goods(&self, items: &[Item], within: Duration) -> anyhow::Result<()> {
        let mut text = "##@@&&\r\n#\r\n$$$ADDQUANTITY\r\n".to_owned();
        for item in items {
            let Item { code, name, price, .. } = item;
            let barcodes = item.barcodes.join(",");
            let is_weighed = u8::from(item.unit == Unit::Kilogram);
            let tax_group = if item.vat == self.market.food_vat() { FOOD_TAX_GROUP } else { STANDARD_TAX_GROUP };
            let plu = item.plu.map(|plu| plu.to_string()).unwrap_or_default();
            write!(text, "{code};{barcodes};{name};;{price};;;{is_weighed};;;;;;;;;1;;;;;;{tax_group};;{plu};\r\n")?;
        }

        let flag = self.folder.join(IN).join(GOODS_FLAG);
        let deadline = Instant::now() + within;
        fs::write(flag.with_file_name("goods.txt"), text)?;
        fs::write(&flag, "")?;
        while flag.exists() {
            anyhow::ensure!(Instant::now() < deadline, "the head office did not take the goods in time");
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    /// Take sales until the task is dropped.
    pub(super) async fn work(self) {
        loop {
            if let Err(error) = self.take_sales() {
                tracing::warn!(%error, "the third-party back-office cannot take the sales");
            }
            sleep(Duration::from_secs(EXPORT_EVERY_S)).await;
        }
    }

    fn take_sales(&self) -> std::io::Result<()> {
        for file in fs::read_dir(self.folder.join(OUT))? {
            let file = file?;
            if let Some(name) =
                file.file_name().to_str().filter(|name| name.starts_with("sales") && name.ends_with(".txt"))
            {
                // The file gets a new name, because one that is delivered twice must show in the totals.
                fs::rename(file.path(), self.folder.join(BOOKED).join(format!("{}-{name}", uuid::Uuid::now_v7())))?;
            }
        }
        Ok(())
    }

    /// Receipts and net sales of `tills` ("S0001/1"), once it has at least `receipts` or the time is up.
    pub(super) async fn totals_after(
        &self,
        tills: &[String],
        receipts: u64,
        within: Duration,
    ) -> anyhow::Result<DemoSales> {
        let deadline = Instant::now() + within;
        loop {
            self.take_sales()?;
            let totals = self.totals(tills)?;
            if totals.receipts >= receipts || Instant::now() >= deadline {
                return Ok(totals);
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    fn totals(&self, tills: &[String]) -> anyhow::Result<DemoSales> {
        let mut receipts = 0;
        let mut net = Money::ZERO;
        for file in fs::read_dir(self.folder.join(BOOKED))? {
            for line in String::from_utf8_lossy(&fs::read(file?.path())?).lines() {
                let field = |number: usize| line.split(';').nth(number - 1).unwrap_or_default();
                // Transaction 55 closes a document; operation 0 is a sale, 1 a return with a negative total.
                let is_receipt = field(4) == "55" && matches!(field(13), "0" | "1");
                if is_receipt && tills.contains(&format!("{}/{}", field(27), field(5))) {
                    receipts += 1;
                    net += field(12).replace(',', ".").parse().with_context(|| format!("no total in {line}"))?;
                }
            }
        }
        Ok(DemoSales { receipts, net })
    }
}
