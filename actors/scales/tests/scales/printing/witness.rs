//! Foreign programs draw the labels that the emulator got from the page, and scan them.

use std::path::Path;
use std::process::Command;

use sandbox::in_system;
use sandbox::management::between;

use super::{FilledForm, PRINT, Printer, add_item, deliver, new_printer, open_shop, store_admin};

fn scan(picture: &Path) -> String {
    let output = Command::new("zbarimg").args(["--quiet", "--nodbus"]).arg(picture).output().expect("zbarimg runs");
    String::from_utf8(output.stdout).unwrap().trim().to_owned()
}

/// Returns what is read from each label. `measures` are its width, its height, and the dots in a millimetre.
fn render_and_scan(zpl: &[String], measures: [&str; 3]) -> Vec<String> {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("labels.zpl");
    std::fs::write(&file, zpl.concat()).unwrap();
    let library = std::env::var("ZPL_RENDERER").expect("ZPL_RENDERER names the folder of zpl-renderer-js");
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../actors/scales/tests/render_zpl.js");
    assert!(Command::new("node").arg(script).arg(library).arg(file).args(measures).status().unwrap().success());
    (0..zpl.len()).map(|index| scan(&folder.path().join(format!("{index}.png")))).collect()
}

fn scan_svg(svg: &str) -> String {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("preview.svg");
    let picture = folder.path().join("preview.png");
    std::fs::write(&file, svg).unwrap();
    assert!(Command::new("rsvg-convert").arg(file).arg("--output").arg(&picture).status().unwrap().success());
    scan(&picture)
}

#[test]
#[ignore = "needs zpl-renderer-js, zbarimg and rsvg-convert"]
fn a_foreign_renderer_draws_our_labels_and_a_foreign_reader_scans_them() {
    in_system(async {
        let mut shop = open_shop().await;
        let admin = store_admin(&mut shop).await;
        let lines = [("MILK", 2, "50"), ("SHIRT-M", 1, "500"), ("12345-L", 1, "500"), ("APPLE", 5, "80")];
        let from_delivery = deliver(&mut shop, &admin, "S1", &lines).await;
        let expected = ["EAN-13:4600000000015", "EAN-13:0036000291452", "CODE-128:12345-L", "CODE-128:APPLE"];

        for (resolution, measures) in [("203", ["58", "40", "8"]), ("300", ["40", "25", "12"])] {
            let printer = Printer::start().await;
            let settings = new_printer(&admin, resolution, &printer.address).await.with("resolution", resolution);
            settings.with("width_mm", measures[0]).with("height_mm", measures[1]).press(&admin, "add").await.unwrap();
            for kind in ["barcode", "shelf"] {
                let page = from_delivery.press(&admin, "list_labels").await.unwrap();
                let printers = between(&page, "<select name=\"printer\"", "value=\"sheet:");
                let newest = printers.rsplit("value=\"").next().unwrap();
                let id = newest.split('"').next().unwrap();
                FilledForm::on(&page, PRINT)
                    .with("printer", id)
                    .with("kind", kind)
                    .press(&admin, "print")
                    .await
                    .unwrap();
            }
            let zpl = Vec::from_iter(printer.device.printed().into_iter().map(|format| format.zpl));
            assert_eq!(render_and_scan(&zpl, measures), [expected, expected].concat(), "{resolution} dpi");
        }

        // The renderer does not know the command for an EAN-8, so only its preview is scanned.
        let list = add_item(&admin, FilledForm::on(&admin.page(PRINT).await, PRINT), "GUM").await;
        assert!(list.press(&admin, "download").await.unwrap().contains(",N,N^FD9638507^FS"));
        let page = list.with("find", "12345-L").press(&admin, "add").await.unwrap();
        let mut previews = Vec::new();
        for tag in page.split("<img class=\"label-preview\"").skip(1) {
            previews.push(scan_svg(&admin.page(&between(tag, "src=\"", "\"").replace("&#38;", "&")).await));
        }
        assert_eq!(previews, ["EAN-8:96385074", "CODE-128:12345-L"]);
        shop.close().await;
    });
}

#[test]
#[ignore = "needs pdftoppm and zbarimg"]
fn labels_on_an_office_sheet_are_scanned_by_a_foreign_reader() {
    in_system(async {
        let mut shop = open_shop().await;
        let admin = store_admin(&mut shop).await;
        let list = add_item(&admin, FilledForm::on(&admin.page(PRINT).await, PRINT), "MILK").await;
        let list = add_item(&admin, list, "SHIRT-M").await;
        for (sheet, used) in [("sheet:L7160", "20"), ("sheet:L7651", "64")] {
            let form = list.clone().with("printer", sheet).with("used", used);
            let fields = form.fields.iter().map(|(name, value)| (name.as_str(), value.as_str()));
            let answer = admin.form(&form.action, &Vec::from_iter(fields.chain([("do", "download")]))).send().await;
            let folder = tempfile::tempdir().unwrap();
            std::fs::write(folder.path().join("labels.pdf"), answer.unwrap().bytes().await.unwrap()).unwrap();
            let mut drawing = Command::new("pdftoppm");
            drawing.args(["-r", "300", "-gray", "labels.pdf", "page"]).current_dir(folder.path());
            assert!(drawing.status().unwrap().success());
            // Only one label was left on the first sheet.
            let read = ["page-1.pgm", "page-2.pgm"].map(|page| scan(&folder.path().join(page)));
            assert_eq!(read, ["EAN-13:4600000000015", "EAN-13:0036000291452"], "{sheet}");
        }
        shop.close().await;
    });
}
