//! Settings and till scripts as Notepad saves them, and the script operations that correct a sale.

use std::process::Command;

use demo::replay::script;
use sandbox::program::binary;
use sandbox::{self, in_system};

/// "Ромашка" in windows-1251.
const ANSI_NAME: &[u8] = b"\xd0\xee\xec\xe0\xf8\xea\xe0";

/// UTF-8 and UTF-16, each with a byte order mark and Windows line ends.
fn notepad(text: &str) -> [Vec<u8>; 2] {
    let text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    [text.encode_utf16().flat_map(u16::to_le_bytes).collect(), text.into_bytes()]
}

#[test]
fn settings_are_read_in_unicode_and_refused_in_a_code_page() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let hq = |arguments: &[&str]| {
        let output = Command::new(binary("hq-node")).current_dir(&folder).args(arguments).output().unwrap();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    // An import creates the database.
    std::fs::write(folder.path().join("items.csv"), "code,name,price,vat\nA,Tea,1,10\n").unwrap();
    hq(&["import", "items", "items.csv", "--data", "Ромашка"]);
    let put = |toml: &[u8], json: &[u8]| {
        std::fs::write(folder.path().join("hq.toml"), toml).unwrap();
        std::fs::write(folder.path().join("text.json"), json).unwrap();
        hq(&["till-settings", "put", "receipt_text", "text.json", "--config", "hq.toml"])
    };
    let toml = notepad("data = \"Ромашка\"\nlisten = \"127.0.0.1:0\"\n");
    let json = notepad("{\"columns\": 32}\n");
    assert_eq!(put(&toml[0], &json[0]), "receipt_text: changed\n");
    assert_eq!(put(&toml[1], &json[1]), "receipt_text: unchanged\n");
    let commented = [b"# ", ANSI_NAME, "\ndata = \"Ромашка\"\nlisten = \"127.0.0.1:0\"".as_bytes()].concat();
    assert_eq!(put(&commented, &json[0]), "receipt_text: unchanged\n");
    for refused in [put(&[b"name = \"", ANSI_NAME, b"\""].concat(), &json[0]), put(&toml[0], ANSI_NAME)] {
        assert!(refused.contains("line 1 is not UTF-8 (it looks like windows-1251)"), "{refused}");
    }
}

#[test]
fn scripts_are_read_in_unicode_and_refused_in_a_code_page() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let read = |bytes: &[u8]| {
        std::fs::write(&file, bytes).unwrap();
        script::read(file.path())
    };
    for bytes in notepad("\n{\"do\":\"settle\",\"id\":\"Ромашка\",\"at\":\"2026-01-31 09:05:00\"}\n") {
        let operation = read(&bytes).unwrap().remove(0);
        assert_eq!((operation.n, operation.id.as_deref()), (2, Some("Ромашка")));
        assert_eq!(operation.at.to_rfc3339(), "2026-01-31T09:05:00+00:00");
    }
    assert!(read(ANSI_NAME).unwrap_err().reason.contains("windows-1251"));
}

#[test]
fn a_script_chooses_an_item_and_corrects_and_exchanges_a_sale() {
    let script = r#"
{"do":"item","code":"A","price":"100.00","vat":"10","barcodes":["46000005"]}
{"do":"item","code":"B","price":"150.00","vat":"10","barcodes":["46000005"]}
{"do":"item","code":"JAR","price":"5.00","vat":"10","buy_back":true}
{"do":"open_shift","store":"S1","operator":"1","float":"500.00","at":"2026-01-31T09:00:00"}
{"do":"scan","data":"46000005","expect":{"ok":false,"error.code":"asks_item"}}
{"do":"answer","item":"A"}
{"do":"discount","line":1,"percent":"5","reason":"dent"}
{"do":"remove_discount","line":1}
{"do":"buy_back","data":"JAR"}
{"do":"cancel_exchange"}
{"do":"pay","tender":"cash","amount":"30.00"}
{"do":"undo_tender"}
{"do":"pay","tender":"cash","amount":"100.00","expect":{"receipt.total":"100.00","change":"0.00"}}
{"do":"correct_tender","tender":"card","id":"sale","expect":{"returned.total":"100.00"}}
{"do":"plan_return","of":"@sale","expect":{"refund.0.amount":"100.00"}}
{"do":"exchange","of":"@sale"}
{"do":"sell","code":"B"}
{"do":"pay","tender":"cash","amount":"50.00","expect":{"receipt.total":"150.00","returned.total":"100.00"}}
"#;
    in_system(async {
        let data = tempfile::tempdir().expect("a temporary folder");
        let (summary, results, runner) = sandbox::run(data.path(), script).await;
        assert!(summary.all_met(), "{}", serde_json::json!(results));
        runner.into_chain().stop().await;
    });
}
