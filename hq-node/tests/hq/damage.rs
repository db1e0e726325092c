//! A head office whose database file was damaged while it was stopped.

use hq_node::node::HqNode;
use hq_node::settings::HqSettings;
use program::hq_location::HqLocation;

#[actix::test]
async fn a_cut_or_emptied_database_is_refused_with_advice_and_left_as_it_is() {
    let folder = tempfile::tempdir().unwrap();
    let settings_for = |data: &str| {
        let file = folder.path().join("hq.toml");
        std::fs::write(&file, format!("data = {:?}\nlisten = \"127.0.0.1:0\"", folder.path().join(data))).unwrap();
        HqSettings::read(&file, &hq_node::features::all()).unwrap()
    };
    let node = HqNode::start(settings_for("whole")).await.unwrap();
    let copy = folder.path().join("copy.sqlite");
    db::backup::copy_database(&node.database().writer, &copy).await.unwrap();
    node.shutdown().await;
    let whole = std::fs::read(copy).unwrap();

    for (name, bytes, cause) in [
        ("emptied", &whole[..0], "is empty, although"),
        ("cut", &whole[..whole.len() / 2], "is damaged"),
        ("overwritten", &whole[1000..], "is damaged"),
    ] {
        let settings = settings_for(name);
        let file = settings.data.join("hq.sqlite");
        std::fs::create_dir_all(settings.data.join(link::trust::FOLDER)).unwrap();
        std::fs::write(&file, bytes).unwrap();
        let of_command = HqLocation::of(Some(settings.data.clone()), None).open().await.unwrap_err();
        let of_node = HqNode::start(settings).await.err().expect("it does not start");
        for error in [of_command, of_node] {
            let error = format!("{error:#}");
            assert!(error.contains(cause) && error.contains("restore the newest backup"), "{name}: {error}");
        }
        assert!(std::fs::read(&file).unwrap() == bytes, "{name}");
    }
}
