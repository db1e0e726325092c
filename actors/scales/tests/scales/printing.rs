//! Label printers through the pages: a store's administrator and the owner of a single shop print on an emulator.

mod layout;
mod witness;

use devices::label_printer::barcode::LinearBarcode;
use domain::stock::document::StockDocumentKind;
use emulators::fault::InjectedFault;
use emulators::listen::{DeviceListener, listen_tcp};
use emulators::zpl::ZplPrinterHandle;
use sandbox::books::document;
use sandbox::management::between;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use sandbox::{in_system, labels_known, stock_room, until};
use web::site::StoreSite;

const PRINT: &str = "/labels/print";
const PRINTERS: &str = "/labels/printers";

const GOODS: &str = r#"
{"do":"item","code":"SHIRT-M","name":"Сорочка лляна, M","price":"1249.90","vat":"22","barcodes":["036000291452"]}
{"do":"item","code":"12345-L","name":"Сорочка лляна ^XZ~JR, L","price":"1249.90","vat":"22"}
{"do":"item","code":"ЧАЙ","name":"Чай","price":"2.50","vat":"22","unit":"g"}
{"do":"item","code":"GUM","name":"Gum","price":"30.00","vat":"22","barcodes":["96385074"]}
"#;

struct Printer {
    device: ZplPrinterHandle,
    address: String,
    listener: DeviceListener,
}

impl Printer {
    async fn start() -> Printer {
        let device = ZplPrinterHandle::new();
        let listener = listen_tcp(&device, "127.0.0.1:0".parse().unwrap()).await.unwrap();
        Printer { device, address: listener.address().to_string().replace("tcp://", ""), listener }
    }

    fn copies(&self) -> Vec<u32> {
        self.device.printed().iter().map(|format| format.copies).collect()
    }
}

/// The inputs and choices of a form, as a browser would send them.
#[derive(Clone)]
struct FilledForm {
    action: String,
    fields: Vec<(String, String)>,
}

impl FilledForm {
    /// Reads the last form of the page whose address begins with `path`.
    fn on(page: &str, path: &str) -> FilledForm {
        let start = page.rfind(&format!("action=\"{path}")).unwrap_or_else(|| panic!("no form for {path}: {page}"));
        let form = page[start..].split("</form>").next().unwrap();
        let attribute = |tag: &str, name: &str| between(tag, &format!("{name}=\""), "\"").replace("&#34;", "\"");
        let inputs = form.split("<input").skip(1).map(|rest| rest.split('>').next().unwrap());
        let sent = inputs.filter(|tag| tag.contains("name=") && (!tag.contains("checkbox") || tag.contains("checked")));
        let mut fields = Vec::from_iter(sent.map(|tag| (attribute(tag, "name"), attribute(tag, "value"))));
        for select in form.split("<select").skip(1).map(|rest| rest.split("</select>").next().unwrap()) {
            let options = Vec::from_iter(select.split("<option").skip(1));
            let chosen = options.iter().find(|option| option.contains(" selected")).unwrap_or(&options[0]);
            fields.push((attribute(select, "name"), attribute(chosen, "value")));
        }
        FilledForm { action: attribute(form, "action"), fields }
    }

    /// Fills in the first field with this name.
    fn with(mut self, name: &str, value: &str) -> FilledForm {
        self.fields.iter_mut().find(|(known, _)| known == name).expect("the form has the field").1 = value.to_owned();
        self
    }

    fn values(&self, name: &str) -> Vec<&str> {
        self.fields.iter().filter(|(known, _)| known == name).map(|(_, value)| value.as_str()).collect()
    }

    async fn press(&self, visitor: &Visitor, button: &str) -> Result<String, String> {
        let fields = self.fields.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        visitor.post(&self.action, &Vec::from_iter(fields.chain([("do", button)]))).await
    }
}

fn refusal(answer: Result<String, String>) -> String {
    between(&answer.expect_err("it is refused"), "class=\"refusal\" role=\"alert\">", "</p>").to_owned()
}

async fn open_shop() -> Shop {
    let mut shop = Shop::open().await;
    shop.run(GOODS).await;
    shop
}

async fn store_admin(shop: &mut Shop) -> Visitor {
    let store = shop.store.clone();
    Visitor::admin_of(shop.chain(), &store).await
}

async fn new_printer(visitor: &Visitor, name: &str, address: &str) -> FilledForm {
    FilledForm::on(&visitor.page(&format!("{PRINTERS}?new=true")).await, PRINTERS)
        .with("name", name)
        .with("address", address)
}

/// Posts a delivery, and returns the form with which its page asks for labels.
async fn deliver(shop: &mut Shop, visitor: &Visitor, store: &str, lines: &[(&str, i64, &str)]) -> FilledForm {
    let stock = shop.chain().hq().expect("it runs").stock();
    stock.put_supplier(sandbox::books::supplier()).await.expect("a supplier");
    let delivery = document(StockDocumentKind::Delivery, store, stock_room::at("08:00"), lines);
    let id = stock_room::enter(&stock, delivery).await.id;
    FilledForm::on(&visitor.page(&format!("/stock/document?id={id}")).await, PRINT)
}

async fn add_item(visitor: &Visitor, list: FilledForm, typed: &str) -> FilledForm {
    FilledForm::on(&list.with("find", typed).press(visitor, "add").await.unwrap(), PRINT)
}

#[test]
#[ignore = "slow"]
fn a_store_administrator_labels_a_delivery_and_no_fault_prints_it_twice() {
    in_system(async {
        let mut shop = open_shop().await;
        let admin = store_admin(&mut shop).await;
        let printer = Printer::start().await;
        new_printer(&admin, "Back room", &printer.address).await.press(&admin, "add").await.unwrap();

        let lines = [("SHIRT-M", 3, "500"), ("APPLE", 20, "80"), ("12345-L", 2, "500"), ("SHIRT-M", 1, "500")];
        let page = deliver(&mut shop, &admin, "S1", &lines).await.press(&admin, "list_labels").await.unwrap();
        let list = FilledForm::on(&page, PRINT);
        assert_eq!(list.values("item"), ["SHIRT-M", "APPLE", "12345-L"]);
        assert_eq!(list.values("copies"), ["4", "1", "2"]);

        // A mistake loses nothing of the list.
        let page = list.clone().with("copies", "many").press(&admin, "print").await.unwrap_err();
        assert_eq!(FilledForm::on(&page, PRINT).values("copies"), ["many", "1", "2"]);
        assert!(refusal(list.clone().with("copies", "1998").press(&admin, "print").await).contains("At most 2000"));
        let list = list.with("copies", "5");
        printer.device.set_fault(InjectedFault::PaperOut);
        assert_eq!(refusal(list.press(&admin, "print").await), "Nothing was printed: the roll of labels has run out.");
        printer.device.set_fault(InjectedFault::None);
        assert!(printer.copies().is_empty());

        let page = list.press(&admin, "print").await.unwrap();
        assert!(page.contains("The printer has received the labels."), "{page}");
        assert!(refusal(list.press(&admin, "print").await).contains("nothing was printed again"));
        assert_eq!(printer.copies(), [5, 1, 2]);
        let printed = String::from_iter(printer.device.printed().iter().map(|format| format!("{}\n", format.zpl)));
        assert!(printed.is_ascii() && !printed.contains('~'), "a name is never a command");
        assert_eq!(list.press(&admin, "download").await.unwrap(), printed);

        // The printer falls silent within the next job, and is then switched off.
        printer.device.set_fault(InjectedFault::NoAnswerAfterCommit);
        let list = FilledForm::on(&page, PRINT);
        let page = list.press(&admin, "print").await.unwrap();
        assert!(page.contains("The labels are being sent."), "{page}");
        assert!(refusal(FilledForm::on(&page, PRINT).press(&admin, "print").await).contains("another job"));
        drop(printer.listener);
        until("the job is uncertain", async || admin.page(PRINT).await.contains("Uncertain: ").then_some(())).await;
        assert!(refusal(list.press(&admin, "print").await).contains("nothing was printed again"));
        assert_eq!(printer.device.printed().len(), 6);

        let store = shop.store.clone();
        shop.chain().crash_store(&store).await.unwrap();
        let admin = store_admin(&mut shop).await;
        let page = admin.page(PRINT).await;
        assert!(page.contains("Uncertain: ") && page.contains("The printer has received the labels."), "{page}");
        assert!(refusal(list.press(&admin, "print").await).contains("nothing was printed again"));
        shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn the_owner_of_a_single_shop_sets_up_a_printer_and_replaces_shelf_labels() {
    in_system(async {
        let mut shop = open_shop().await;
        let store = shop.store.clone();
        let owner = shop.visitor("admin").await;
        let site = shop.chain().store(&store).unwrap().site.clone();
        let shared = StoreSite { site: &site, store: store.clone(), limits: scales::pages::LIMITS };
        shop.chain().hq().unwrap().serve_store_pages(&shared, false);
        until("the store's pages are shared", async || owner.try_page(PRINT).await).await;
        let printer = Printer::start().await;

        let form = new_printer(&owner, "Counter", &printer.address).await;
        for (field, value, why) in [
            ("address", "printer:port", "Address: it must be a host"),
            ("address", "two words", "Address: it must be a host"),
            ("width_mm", "29", "from 30 to 104 mm"),
            ("height_mm", "tall", "not a whole number"),
        ] {
            assert!(refusal(form.clone().with(field, value).press(&owner, "add").await).contains(why), "{value}");
        }
        form.press(&owner, "add").await.unwrap();
        let namesake = new_printer(&owner, "COUNTER", "").await;
        assert_eq!(refusal(namesake.press(&owner, "add").await), "Name: another entry has this name.");
        let address = format!("{PRINTERS}?id={}", between(&owner.page(PRINTERS).await, "printers?id=", "\""));
        let settings = FilledForm::on(&owner.page(&address).await, PRINTERS);
        settings.clone().with("resolution", "300").press(&owner, "save").await.unwrap();
        assert!(
            refusal(settings.clone().with("resolution", "203").with("name", "Old").press(&owner, "save").await)
                .contains("Not saved")
        );
        owner.submit(&address, &[("do", "test")]).await;
        assert!(printer.device.printed()[0].zpl.contains("^PW685\n^LL472\n"));

        // A price document of this store makes a label outdated.
        labels_known(shop.chain(), &store).await;
        shop.run(r#"{"do":"prices","name":"June","stores":["S1"],"rows":[{"item":"MILK","price":"94.90"}]}"#).await;
        let outdated = async || owner.page(scales::pages::printing::OUTDATED).await;
        let page = until("it is outdated", async || Some(outdated().await).filter(|page| page.contains("94.90"))).await;
        let page = FilledForm::on(&page, PRINT).press(&owner, "print").await.unwrap();
        assert!(printer.device.printed().iter().any(|format| format.zpl.contains("^FD460000000001^FS")));
        assert!(owner.page("/labels").await.contains("MILK"), "a printed label is not on the shelf yet");
        FilledForm::on(&page, PRINT).press(&owner, "replaced").await.unwrap();
        assert!(owner.page("/labels").await.contains("All labels are up to date."));

        let from_delivery = deliver(&mut shop, &owner, "S1", &[("GUM", 7, "10")]).await;
        let page = from_delivery.press(&owner, "list_labels").await.unwrap();
        assert_eq!(FilledForm::on(&page, PRINT).values("copies"), ["7"]);
        assert!(
            from_delivery.with("store", "S2").press(&owner, "list_labels").await.unwrap_err().contains("another store")
        );

        settings.press(&owner, "remove").await.unwrap();
        assert!(refusal(FilledForm::on(&page, PRINT).press(&owner, "print").await).contains("no such printer"));
        let log = owner.json("/api/v1/changes?area=label_printers").await;
        let actions = log["changes"].as_array().unwrap().iter().map(|change| change["action"].as_str().unwrap());
        assert_eq!(Vec::from_iter(actions), ["removed", "changed", "added"]);
        shop.close().await;
    });
}

#[test]
fn items_are_found_by_code_barcode_or_name_and_tills_read_what_is_printed() {
    in_system(async {
        let mut shop = open_shop().await;
        let admin = store_admin(&mut shop).await;
        let mut list = FilledForm::on(&admin.page(PRINT).await, PRINT);
        for typed in ["ЛЛЯНА сорочка", "0036000291452", "ЧАЙ", "4600000000015"] {
            list = add_item(&admin, list, typed).await;
        }
        assert_eq!(list.values("item"), ["12345-L", "SHIRT-M", "ЧАЙ", "MILK"]);
        assert_eq!(list.values("copies"), ["1", "2", "1", "1"]);
        assert!(refusal(list.clone().with("find", "unicorn").press(&admin, "add").await).contains("No item has"));
        let page = list.clone().with("copies", "0").press(&admin, "refresh").await.unwrap();
        assert_eq!(FilledForm::on(&page, PRINT).values("item"), ["SHIRT-M", "ЧАЙ", "MILK"]);
        assert_eq!(page.matches("No barcode: ").count(), 1, "Code 128 has no Cyrillic letters");
        assert!(
            refusal(list.clone().with("item", "GONE").press(&admin, "download").await).contains("not in this store")
        );
        assert_eq!(list.with("printer", "zpl").press(&admin, "download").await.unwrap().matches("^XA").count(), 4);

        for barcode in [LinearBarcode::retail("036000291452"), LinearBarcode::code_128("12345-L")] {
            shop.run(&format!(r#"{{"do":"scan","data":"{}"}}"#, barcode.unwrap().data())).await;
        }
        shop.run(r#"{"do":"pay","tender":"cash","amount":"2499.80","expect":{"receipt.lines.0.code":"SHIRT-M","receipt.lines.1.code":"12345-L"}}"#).await;
        shop.close().await;
    });
}
