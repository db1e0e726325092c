//! The licence commands and pages, beside a running head office.

use std::process::Command;

use domain::ids::TillId;
use hq_node::node::HqNode;
use hq_node::settings::HqSettings;
use licence::check_in::{CheckIn, LicensedMachine};
use licence::documents::{RETAIL, Seats};
use licence::keys::SecretKey;
use licence::registry::Registry;
use reqwest::StatusCode;
use runtime::clock::Clock;
use web::rights::{Role, StoreScope};

const TOKEN: &str = "a-long-token-of-the-administrator";
const ISSUE: &str = "issue --customer Acme --seats store=3";

struct Office {
    node: HqNode,
    folder: tempfile::TempDir,
}

impl Office {
    async fn open() -> Office {
        let folder = tempfile::tempdir().unwrap();
        let mut settings = HqSettings::in_process(folder.path().join("data"));
        let machine = "admin".to_owned();
        let token = TOKEN.to_owned();
        settings.machines =
            vec![web::authentication::ApiClient { machine, token, role: Role::HqAdmin, stores: StoreScope::default() }];
        let office = Office { node: HqNode::start(settings).await.unwrap(), folder };
        office.licence("keygen --development --out key").await.unwrap();
        office
    }

    /// What the command printed, or its complaint.
    async fn licence(&self, arguments: &str) -> Result<String, String> {
        let mut command = Command::new(sandbox::program::binary("hq-node"));
        command.current_dir(self.folder.path()).arg("licence").args(arguments.split(' '));
        let output = tokio::process::Command::from(command).output().await.unwrap();
        let text = |bytes| String::from_utf8(bytes).unwrap();
        if output.status.success() { Ok(text(output.stdout)) } else { Err(text(output.stderr)) }
    }

    async fn issue(&self, arguments: &str) -> String {
        self.licence(&format!("{ISSUE} {arguments}")).await.unwrap()
    }

    async fn install(&self, text: &str) -> Result<String, String> {
        std::fs::write(self.folder.path().join("file"), text).unwrap();
        self.licence("install file").await
    }

    /// Store S1 reports three tills.
    async fn check_in(&self) {
        let product = || RETAIL.to_owned();
        let name = |till| format!("<pos-{till}>");
        let machine = |till| LicensedMachine {
            till: TillId(till),
            product: product(),
            name: name(till),
            seen_ms: 1,
            has_seat: true,
        };
        let report = CheckIn {
            modules: Vec::new(),
            store_key: SecretKey([1; 32]).public(),
            licence: None,
            allotment: None,
            release: None,
            needed: [(product(), 3)].into(),
            wanted: Seats::new(),
            machines: (1..=3).map(machine).collect(),
        };
        let registry = Registry::new(self.node.database().clone(), Clock::system());
        registry.check_in(&"S1".parse().unwrap(), &report).await.unwrap();
    }

    async fn get(&self, path: &str) -> String {
        let answer = harness::http_client().get(self.node.pages_url() + path).bearer_auth(TOKEN).send().await.unwrap();
        answer.error_for_status().unwrap().text().await.unwrap()
    }

    async fn post(&self, path: &str, form: &str) -> (StatusCode, String) {
        let request =
            harness::http_client().post(self.node.pages_url() + path).bearer_auth(TOKEN).body(form.replace('+', "%2B"));
        let answer = request.header("content-type", "application/x-www-form-urlencoded").send().await.unwrap();
        (answer.status(), answer.text().await.unwrap())
    }
}

#[actix_web::test]
async fn forged_older_foreign_and_expired_files_are_refused_each_for_its_reason() {
    let office = Office::open().await;
    let status = office.licence("status --check").await.unwrap();
    let chain = status.lines().find_map(|line| line.strip_prefix("Chain id")).unwrap().trim();
    let good = office.issue(&format!("--key key --serial 5 --chain {}", chain.to_lowercase())).await;
    office.install(&format!("\u{feff}Hello,\r\n> {}", good.replace('\n', "\r\n> "))).await.unwrap();
    assert!(office.licence("inspect file").await.unwrap().contains(chain));

    office.licence("keygen --out other").await.unwrap();
    let newer = office.issue("--key key --serial 6").await;
    let signature = |file: &str| file.lines().nth(2).unwrap().to_owned();
    for (file, code) in [
        (good[..200].to_owned(), "OS-6001"),
        (office.issue("--key other --serial 6").await, "OS-6003"),
        (newer.replace(&signature(&newer), &signature(&good)), "OS-6004"),
        (office.issue("--key key --serial 6 --chain 0000-0000-0000-0000-0000").await, "OS-6005"),
        (office.issue("--key key --serial 4").await, "OS-6006"),
        (office.issue("--key key --serial 6 --expires 2020-01-31").await, "OS-6008"),
    ] {
        let complaint = office.install(&file).await.unwrap_err();
        assert!(complaint.contains(code), "{code}: {complaint}");
        let (status, page) = office.post("/licence", &format!("do=install&licence={file}")).await;
        assert!(status.is_client_error() && page.contains(code), "{code}: {page}");
    }
    assert!(office.get("/licence").await.contains("<dt>Serial number</dt><dd>5</dd>"));
    assert!(office.licence(&format!("{ISSUE} --key key --serial 7 --out key")).await.unwrap_err().contains("exists"));
    assert!(office.licence("remove").await.unwrap().contains("OS-6007"));
    assert!(office.licence("status --check").await.is_err());
    office.node.shutdown().await;
}

#[actix_web::test]
async fn an_administrator_clears_the_banner_and_drops_what_is_dead() {
    let office = Office::open().await;
    assert!(!office.get("/licence").await.contains("OS-60"));
    office.check_in().await;
    for path in ["/licence", "/", "/inbox"] {
        assert!(office.get(path).await.contains("OS-6015"), "{path}");
    }
    let (status, page) =
        office.post("/licence", &format!("licence={}", office.issue("--key key --serial 1").await)).await;
    assert!(status.is_success() && page.contains("Acme"), "{page}");
    assert!(!office.get("/").await.contains("OS-60"));

    office.check_in().await;
    assert!(office.get("/licence/stores?format=csv").await.contains("S1,3,3,0,"));
    let (_, page) = office.post("/licence/machines", "store=S1&till=2").await;
    assert!(page.contains("pos-1") && !page.contains("<pos-1") && !page.contains("pos-2"), "{page}");
    assert!(office.post("/licence/machines", "store=S1&till=2").await.0.is_client_error());
    office.licence("drop S1/3").await.unwrap();
    let machines = office.licence("machines --store S1").await.unwrap();
    assert!(machines.contains("<pos-1>") && !machines.contains("pos-3"), "{machines}");
    assert!(office.post("/licence/stores", "store=S1").await.0.is_success());
    assert!(office.licence("drop S1").await.unwrap_err().contains("no such store"));
    office.node.shutdown().await;
}
