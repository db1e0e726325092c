//! A server may be stopped while a request is in flight.

use actix_web::HttpResponse;
use runtime::node::Tree;
use tokio::sync::mpsc;
use web::server::{self, Routes, Serve};

/// Like a database connection, it needs a runtime when it is dropped. It reports whether it had one.
struct PooledConnection(mpsc::Sender<bool>);

impl Drop for PooledConnection {
    fn drop(&mut self) {
        self.0.try_send(tokio::runtime::Handle::try_current().is_ok()).ok();
    }
}

#[actix::test]
async fn a_request_that_is_cut_off_is_dropped_within_the_runtime() {
    let (sender, mut reports) = mpsc::channel(2);
    let handler = move || {
        let connection = PooledConnection(sender.clone());
        async move {
            connection.0.send(true).await.unwrap();
            std::future::pending::<HttpResponse>().await
        }
    };
    let routes = Routes::new(move |config| {
        config.route("/", actix_web::web::get().to(handler.clone()));
    });
    let mut tree = Tree::new("server");
    let server = server::register(&mut tree);
    let node = tree.start().await;
    let address = server.ask(Serve::plain("127.0.0.1:0", routes)).await.unwrap().unwrap();
    actix_web::rt::spawn(harness::http_client().get(format!("http://{address}/")).send());

    let mut report = async || tokio::time::timeout(std::time::Duration::from_secs(60), reports.recv()).await.unwrap();
    report().await.expect("the request has arrived");
    node.shutdown().await;
    assert_eq!(report().await, Some(true));
}
