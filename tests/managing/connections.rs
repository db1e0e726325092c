//! Partners and label scales that an owner sets up on pages, while the servers keep running.

use exchange::partner::Exchange;
use reqwest::Method;
use sandbox::emulator::Emulator;
use sandbox::management::{status, store, user};
use sandbox::shop::Shop;
use sandbox::{in_system, until};
use serde_json::json;
use web::rights::Role;

use super::console::{says, trading_chain};

const NEW_CSV: &str = "/exchange/partner?kind=csv";
const ERP: &str = "/exchange/partner?partner=erp";

/// The server takes the first value of a repeated field, so `changes` win.
fn csv_form<'a>(changes: &[(&'a str, &'a str)]) -> Vec<(&'a str, &'a str)> {
    let usual = [
        ("do", "save"),
        ("name", "erp"),
        ("from", "erp/in"),
        ("to", "erp/out"),
        ("settle_ms", "0"),
        ("options.records", "items"),
        ("options.rows", "lines"),
        ("options.separator", "semicolon"),
        ("options.import.code", "SKU"),
        ("options.export.lines", "Article=code\r\nprice"),
        ("options.export.cash", "-"),
        ("options.export.shifts", "-"),
    ];
    [changes, &usual].concat()
}

#[test]
#[ignore = "slow"]
fn a_partner_is_connected_changed_and_disconnected_without_a_restart() {
    in_system(async {
        let mut shop = trading_chain().await;
        let owner = shop.visitor("admin").await;
        let hq = shop.chain().hq().unwrap().clone();
        let exchange = hq.site().app_state::<Exchange>().unwrap().clone();
        owner.submit(NEW_CSV, &csv_form(&[("remote_token", "s3cret")])).await;
        assert!(owner.post(NEW_CSV, &csv_form(&[])).await.unwrap_err().contains("already connected"));

        let settings = exchange.partner("erp").unwrap().settings.clone();
        let outbox = settings.to.unwrap().to_string();
        let sales = until("the sales are sent", async || {
            let mut files =
                std::fs::read_dir(&outbox).unwrap().filter_map(|file| std::fs::read_to_string(file.ok()?.path()).ok());
            files.find(|text| text.contains("MILK;89.90"))
        });
        assert!(sales.await.contains("Article;price"));
        let inbox = settings.from.unwrap().to_string();
        std::fs::write(format!("{inbox}/prices.tmp"), "SKU,price\nMILK,91.50\nBREAD,much\n").unwrap();
        std::fs::rename(format!("{inbox}/prices.tmp"), format!("{inbox}/prices.csv")).unwrap();
        says(&owner, "/catalogue/items/MILK", &["91.50"]).await;
        says(&owner, "/inbox", &["The last file from erp has skipped or doubtful rows"]).await;

        // The sales files have a code and a price, but are no price list.
        owner
            .submit(ERP, &csv_form(&[("from", "erp/out"), ("to", "erp/sent"), ("options.import.code", "Article")]))
            .await;
        exchange.partner("erp").unwrap().receive().await.unwrap();
        assert_eq!(owner.json("/api/v1/items/MILK").await["price"], "91.50");

        owner.submit(ERP, &csv_form(&[("from", &format!("{}/nowhere?key=s3cret", owner.at))])).await;
        says(&owner, "/inbox", &["The exchange with erp is failing"]).await;
        owner.submit(ERP, &csv_form(&[("from", &format!("{}/nowhere…", owner.at)), ("at", "9:00, 23:30")])).await;
        assert_eq!(exchange.partner("erp").unwrap().settings.remote_token.as_deref(), Some("s3cret"));
        for path in [ERP, "/exchange/journal?partner=erp", "/api/v1/changes?area=exchange"] {
            let page = owner.page(path).await;
            assert!(page.contains("23:30") && !page.contains("s3cret"), "{page}");
        }

        let mut by_rest = owner.json("/api/v1/partners/erp").await;
        assert!(!by_rest.to_string().contains("s3cret"), "{by_rest}");
        by_rest["title"] = "Accounting".into();
        by_rest["archived"] = true.into();
        owner.send_json(reqwest::Method::PUT, "/api/v1/partners/erp", &by_rest).await;
        assert!(exchange.partner("erp").is_none());
        owner.submit(ERP, &[("do", "unarchive")]).await;
        says(&owner, "/exchange", &["Accounting"]).await;
        assert_eq!(exchange.partner("erp").unwrap().settings.remote_token.as_deref(), Some("s3cret"));

        owner.submit(ERP, &[("do", "remove")]).await;
        until("its worker stops", async || {
            hq.node().counted().iter().all(|child| child.path != "exchange/erp").then_some(())
        })
        .await;
        assert_eq!(status(&owner, ERP).await, 404);
        shop.close().await;
    });
}

#[test]
fn every_format_takes_its_options_and_a_mistake_is_named() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        for (field, typed, message) in [
            ("name", "1С бух", "Latin letters"),
            ("from", "/etc", "a folder is a plain name"),
            ("from", "../in", "a folder is a plain name"),
            ("to", "/mnt/../etc", "a folder is a plain name"),
            ("to", "sqlite:hq.db", "a folder is a plain name"),
            ("to", r"C:\exchange", "type a folder of the server"),
            ("at", "25:00", "is not a time"),
            ("stores", "Nowhere", "is not one of your stores"),
            ("remote_password", "alone", "both the user and the password"),
            ("options.export.lines", "colour", "unknown field"),
        ] {
            assert!(owner.post(NEW_CSV, &csv_form(&[(field, typed)])).await.unwrap_err().contains(message), "{typed}");
        }
        let manager = user(&mut shop, "manager", Role::StoreAdmin, &[]).await;
        assert_eq!(status(&manager, NEW_CSV).await, 403);

        let exchange = shop.chain().hq().unwrap().site().app_state::<Exchange>().unwrap().clone();
        for (format, typed, stored) in [
            (
                "frontol",
                "dialect=1c tax_groups.key=3 tax_groups.value=5,5 payments.qr=2",
                json!({ "dialect": "1c", "tax_groups": { "3": "5.5" }, "payments": { "qr": 2 } }),
            ),
            (
                "set-retail",
                "shops.key=S1 shops.value=12 reports=zreports",
                json!({ "shops": { "S1": 12 }, "reports": ["zreports"] }),
            ),
            ("poslog", "utc_offset_minutes=-300", json!({ "utc_offset_minutes": -300 })),
            ("commerceml", "prices_include_vat=false", json!({ "prices_include_vat": false })),
            (
                "json",
                "records=customers import.phone=tel",
                json!({ "records": "customers", "import": { "phone": "tel" } }),
            ),
        ] {
            let options = Vec::from_iter(typed.split(' ').map(|pair| format!("options.{pair}")));
            let mut form = vec![("name", format), ("from", format)];
            form.extend(options.iter().filter_map(|pair| pair.split_once('=')));
            owner.submit(&format!("/exchange/partner?kind={format}"), &form).await;
            assert_eq!(json!(exchange.partner(format).unwrap().settings.options), stored);
            let page = owner.page(&format!("/exchange/partner?partner={format}")).await;
            assert!(!page.contains(">input") && !page.contains(">choice-"), "{page}");
        }
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_scale_that_the_head_office_names_is_loaded_by_its_store() {
    in_system(async {
        let mut shop = Shop::open().await;
        let owner = shop.visitor("admin").await;
        let item = json!({ "name": "Brie", "price": "12.50", "vat": "10", "unit": "kg", "plu": 77 });
        owner.send_json(Method::PUT, "/api/v1/items/BRIE", &item).await;
        owner.submit("/catalogue/barcodes?rule=22/13", &[("do", "remove")]).await;
        let save = async |part: &str, form: &[(&str, &str)]| {
            owner.post(&format!("/tills/settings/scales?part={part}"), form).await
        };
        let department = |name| [("name", name), ("items", "BRIE"), ("value", "amount"), ("weight_unit", "kg")];
        save("departments.new", &department("Deli")).await.unwrap();
        let save_scale = async |part: &str, name: &str, address: &str| {
            save(
                part,
                &[
                    ("name", name),
                    ("in_store", "S1"),
                    ("protocol", "mertech"),
                    ("address", address),
                    ("department", "Deli"),
                ],
            )
            .await
        };

        for wrong in ["192.168.1", "serial:///etc/passwd", "memory:"] {
            assert!(
                save_scale("devices.new", "Сыр 1", wrong).await.unwrap_err().contains("is not an address"),
                "{wrong}"
            );
        }
        // The second scale takes the place of the first.
        for part in ["devices.new", "devices.0"] {
            let scale = Emulator::on("mertech", shop.folder.path().join(part)).await;
            save_scale(part, "Сыр 1", scale.address().trim_start_matches("tcp://")).await.unwrap();
            until("the scale is loaded", async || (scale.articles() == [(77, "12.50".to_owned())]).then_some(())).await;
            assert!(save_scale("devices.new", "Twin", &scale.address()).await.unwrap_err().contains("another scale"));
        }

        // Nothing listens on this port, as with a scale that is switched off.
        let closed = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().to_string();
        save_scale("devices.0", "Сыр 1", &closed).await.unwrap();
        says(&owner, "/inbox", &["A label scale does not answer", "Сыр 1"]).await;

        save("departments.0", &department("Cheese")).await.unwrap();
        assert!(
            save("departments.0", &[("do", "remove")]).await.unwrap_err().contains("needs the department “Cheese”")
        );
        save("devices.0", &[("do", "remove")]).await.unwrap();
        let node = shop.chain().store(&store("S1")).unwrap().node.clone();
        until("its keeper stops", async || {
            node.counted().iter().all(|child| child.kind != "scale_keeper").then_some(())
        })
        .await;
        shop.close().await;
    });
}
