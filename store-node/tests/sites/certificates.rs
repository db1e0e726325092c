//! What browsers are shown by a store server with TLS.

use crate::machine::{Browser, Machine, PASSWORD, between, eventually, free_port};

const SERVES: &str = "serves its pages";

/// Its head office is away.
fn store(port: u16, link: &str) -> Machine {
    Machine::new(&format!(
        "roles = [\"server\"]\nstore = \"S1\"\nlisten = \"127.0.0.1:{port}\"\n[link]\n{link}\n\
         [server]\nhq = \"ws://127.0.0.1:{}/link\"\nadmin_password = \"{PASSWORD}\"\n",
        free_port()
    ))
}

fn trusting(machine: &Machine, file: &str, site: &str) -> Browser {
    Browser::at(site).with("--cacert", machine.path(file).to_str().unwrap())
}

/// The chain that the server shows, in PEM.
fn shown_chain(machine: &Machine, port: u16) -> String {
    machine.shell(&format!(
        "openssl s_client -connect 127.0.0.1:{port} -showcerts </dev/null 2>&1 | sed -n '/BEGIN CERT/,/END CERT/p'"
    ))
}

#[test]
#[ignore = "needs curl and openssl"]
fn a_phone_that_installs_the_authority_trusts_the_server_across_restarts() {
    let port = free_port();
    let mut machine = store(port, "tls = true\ntls_names = [\"shop.example\", \"192.168.7.7\"]");
    machine.start(SERVES);

    let stranger = Browser::at(&format!("http://192.168.7.7:{port}"));
    let sent_on = stranger.get("/stock?store=S1");
    assert_eq!(sent_on.header("location"), Some(format!("https://192.168.7.7:{port}/stock?store=S1").as_str()));
    assert_eq!(stranger.post("/sign-in", &[("name", "admin"), ("password", PASSWORD)]).status, 400);
    assert_eq!(Browser::at(&format!("http://localhost:{port}")).get("/sign-in").status, 307);
    let page = stranger.get("/trust").body;
    assert!(page.contains(&format!("http://192.168.7.7:{port}/trust")) && page.contains("class=\"qr\""), "{page}");
    assert_eq!(stranger.get(between(&page, "rel=\"stylesheet\" href=\"", "\"")).status, 200);
    assert!(stranger.with("--header", "Accept-Language: uk").get("/trust").body.contains("Завантажити сертифікат"));

    let authority = stranger.get("/trust/openstore.crt").body;
    assert_eq!(authority.matches("-----BEGIN").count(), 1, "{authority}");
    machine.write("phone.crt", &authority);
    let fingerprint = machine.shell("openssl x509 -in phone.crt -noout -fingerprint -sha256");
    assert_eq!(
        between(&page, "id=\"fingerprint\"><code>", "</code>").replace("<br>", ""),
        between(&fingerprint, "=", "\n")
    );

    let status_at =
        |host: &str| trusting(&machine, "phone.crt", &format!("https://{host}:{port}")).get("/trust").status;
    assert_eq!(["192.168.7.7", "shop.example", "localhost", "127.0.0.1"].map(status_at), [200; 4]);
    assert_eq!(status_at("other.example"), 0);
    let phone = trusting(&machine, "phone.crt", &format!("https://shop.example:{port}"));
    assert!(phone.get("/sign-in").body.contains("href=\"/trust\""));
    assert!(phone.sign_in("admin", PASSWORD).unwrap().get("/users/tokens").body.contains("href=\"/trust\""));
    // Earlier releases could be trusted by the authority of the links.
    let script = trusting(&machine, "data/S1/link/authority.pem", &format!("https://localhost:{port}"));
    assert_eq!(script.get("/health/ready").status, 200);

    let chain = shown_chain(&machine, port);
    machine.write("shown.crt", &chain);
    let verified = machine.shell("openssl verify -x509_strict -purpose sslserver -CAfile phone.crt shown.crt");
    assert_eq!(verified, "shown.crt: OK\n");
    let outlives_apples_limit = machine.shell("openssl x509 -in shown.crt -noout -checkend $((824 * 86400))");
    assert_eq!(outlives_apples_limit, "Certificate will expire\n");

    machine.kill();
    machine.start(SERVES);
    assert_eq!(shown_chain(&machine, port), chain);
}

#[test]
#[ignore = "needs curl and openssl"]
fn the_key_of_the_installed_authority_is_no_good_for_other_sites() {
    let mut machine = store(free_port(), "tls = true\ntls_names = [\"shop\"]");
    machine.start(SERVES);
    let verdict = |name: &str| {
        machine.shell(&format!(
            "ca=data/S1/link/browser-authority.pem
             openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout made.key -out made.crt \
               -subj /O=Test -addext subjectAltName={name} -CA $ca -CAkey $ca 2>/dev/null
             openssl verify -CAfile $ca made.crt"
        ))
    };
    for name in ["DNS:shop", "DNS:till.local", "IP:10.9.8.7"] {
        assert_eq!(verdict(name), "made.crt: OK\n", "{name}");
    }
    for name in ["DNS:bank.example", "DNS:big.shop", "IP:203.0.113.7"] {
        assert!(verdict(name).contains("subtree violation"), "{name}");
    }
}

#[test]
#[ignore = "needs curl and openssl"]
fn renewed_files_are_picked_up_and_broken_ones_are_not() {
    let port = free_port();
    let mut machine = store(port, "tls_certificate = \"site.crt\"\ntls_key = \"site.key\"");
    for name in ["old", "new"] {
        machine.shell(&format!(
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout {name}.key -out {name}.crt \
             -subj /CN={name} -addext subjectAltName=DNS:shop.example"
        ));
    }
    machine.shell("cp old.crt site.crt; cp old.key site.key");
    machine.start(SERVES);
    let site = format!("https://shop.example:{port}");
    let admin = trusting(&machine, "old.crt", &site).sign_in("admin", PASSWORD).unwrap();
    assert_eq!(admin.get("/trust/openstore.crt").status, 404);

    for (damage, complaint) in [
        ("head -c 300 new.crt >site.crt", "site.crt does not hold whole certificates"),
        ("cp new.crt site.crt", "site.key does not hold the private key of the certificate"),
    ] {
        machine.shell(damage);
        eventually(complaint, || admin.get("/trust").body.contains(complaint).then_some(()));
        assert!(admin.get("/").body.contains("the old one stays in use"));
        assert!(machine.said().contains(complaint));
        assert!(!trusting(&machine, "old.crt", &site).get("/trust").body.contains(complaint));
    }

    machine.shell("cp new.key site.key");
    let admin = eventually("the new certificate", || {
        let renewed = trusting(&machine, "new.crt", &site);
        (renewed.get("/trust").status == 200).then(|| renewed.sign_in("admin", PASSWORD).unwrap())
    });
    assert!(!admin.get("/").body.contains("the old one stays in use"));
}

#[test]
fn a_name_with_a_scheme_is_refused() {
    store(free_port(), "tls = true\ntls_names = [\"https://shop.example\"]").start("is not a host name");
}
