//! Chromium plays a film of a barcode in place of its camera.

use barcoders::sym::ean13::EAN13;
use messages::v1::machines::ScreenRole;
use sandbox::in_system;
use sandbox::terminal::COFFEE;
use sandbox::touch::Tablet;

use super::TouchShop;

const WIDTH: usize = 640;
const HEIGHT: usize = 480;
const MODULE_PIXELS: usize = 4;

/// Returns one grey frame in the format YUV4MPEG2.
fn film_of(code: &str) -> Vec<u8> {
    let modules = EAN13::new(&code[..12]).unwrap().encode();
    let margin = (WIDTH - modules.len() * MODULE_PIXELS) / 2;
    let is_bar = |x: usize| x >= margin && modules.get((x - margin) / MODULE_PIXELS) == Some(&1);
    let row = Vec::from_iter((0..WIDTH).map(|x| if is_bar(x) { 50 } else { 190 }));
    let head = format!("YUV4MPEG2 W{WIDTH} H{HEIGHT} F5:1 Ip A1:1 C420jpeg\nFRAME\n");
    [head.into_bytes(), row.repeat(HEIGHT), vec![128; WIDTH * HEIGHT / 2]].concat()
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn the_camera_sells_once_what_it_sees() {
    in_system(async {
        let mut shop = TouchShop::open().await;
        let film = shop.shop.folder.path().join("coffee.y4m");
        std::fs::write(&film, film_of(COFFEE)).unwrap();
        let film = format!("--use-file-for-fake-video-capture={}", film.display());
        let flags = ["--use-fake-ui-for-media-stream", "--use-fake-device-for-media-stream", &film];
        let tablet = Tablet::switch_on_with(&flags).await;
        shop.pair_through(shop.server.address, &tablet, ScreenRole::Till).await;

        tablet.tap_all(&["Scan with the camera", "Pay 349.00", "Card"]).await;
        tablet.shows("Receipt S1/1-1").await;
        assert_eq!(shop.charges(), ["349.00"]);
        tablet.switch_off().await;
        shop.close().await;
    });
}
