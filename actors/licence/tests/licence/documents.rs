//! Signed documents, their files, and the reasons for refusing them.

use data_encoding::BASE64_NOPAD;
use licence::documents::{Licence, RETAIL, SeatRelease, Seats};
use licence::keys::{SecretKey, vendor_keys};
use licence::reason::LicenceReason;
use licence::signed::{FILE_BYTES_MAX, Signed};
use proptest::prelude::*;
use strum::IntoEnumIterator;

use crate::chain::{SeatModel, cases, signed, terms};

fn bytes_of(file: &str) -> Vec<u8> {
    BASE64_NOPAD.decode(file.lines().filter(|line| !line.starts_with('-')).collect::<String>().as_bytes()).unwrap()
}

fn licence_of(bytes: &[u8]) -> Signed<Licence> {
    serde_json::from_value(BASE64_NOPAD.encode(bytes).into()).unwrap()
}

proptest! {
    #![proptest_config(cases(48))]

    #[test]
    fn invariant_il5_bad_documents_are_refused_each_for_its_reason_and_change_nothing(
        serial in 0..=100u64,
        seed: [u8; 32],
        at: prop::sample::Index,
        flip in 1..=255u8,
    ) {
        let mut chain = SeatModel::new(&terms(100, 4));
        let newer = terms(101 + serial, 40);
        let release = SeatRelease { store: chain.stores[0].id.clone(), serial, keeps: Seats::new() };
        let mut changed = bytes_of(&signed(&newer).to_file());
        let at = at.index(changed.len());
        changed[at] ^= flip;
        let damage = match at {
            0..32 => LicenceReason::UnknownKey,
            96..103 => LicenceReason::Unreadable,
            103..111 => LicenceReason::WrongKind,
            _ => LicenceReason::Forged,
        };
        let before = chain.pool.clone();
        for (document, reason) in [
            (licence_of(&changed), damage),
            (licence_of(&bytes_of(&Signed::new(&release, &SecretKey::development()).to_file())), LicenceReason::WrongKind),
            (Signed::new(&newer, &SecretKey(seed)), LicenceReason::UnknownKey),
            (signed(&Licence { chain: Some(SecretKey(seed).public().chain_id()), ..newer.clone() }), LicenceReason::Foreign),
            (signed(&Licence { customer: "Other".to_owned(), ..newer.clone() }), LicenceReason::Foreign),
            (signed(&terms(serial, 40)), LicenceReason::Older),
            (signed(&Licence { expires: newer.issued.pred_opt(), ..newer.clone() }), LicenceReason::Expired),
        ] {
            prop_assert_eq!(chain.pool.install(&document, chain.clock_ms), Err(reason));
            prop_assert_eq!(&chain.pool, &before);
        }
        let renamed = Licence { customer: "Acme Ltd".to_owned(), chain: Some(before.chain_id()), ..newer };
        prop_assert_eq!(chain.install(&renamed), Ok(()));
    }
}

#[test]
fn the_signed_text_is_canonical() {
    let text = concat!(
        r#"oslic1/licence/{"after_grace":"sell","chain":null,"customer":"Acme","expires":null,"grace_days":30,"#,
        r#""issued":"2027-03-01","products":{"store":{"modules":null,"overage_percent":0,"seats":40}},"#,
        r#""serial":7,"sites":null}"#,
    );
    assert_eq!(String::from_utf8_lossy(&bytes_of(&signed(&terms(7, 40)).to_file())[96..]), text);
}

#[test]
fn a_file_survives_windows_and_mail() {
    let licence = signed(&Licence { customer: "ТОВ «Її крамниця»".to_owned(), ..terms(1, 4) });
    let file = licence.to_file();
    let windows = format!("\u{feff}{}", file.replace('\n', "\r\n"));
    let mail = format!("Лицензия - ниже:\n> > {}\n-- \nVendor +44 20", file.replace('\n', "\u{a0}\n\n> > "));
    for bytes in [
        windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        windows.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        file.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        encoding_rs::WINDOWS_1251.encode(&mail).0.into_owned(),
        windows.into_bytes(),
        mail.into_bytes(),
        file.replace('\n', " ").into_bytes(),
        file.replace("-----", "—–").into_bytes(),
    ] {
        assert_eq!(Signed::from_file(&bytes), Ok(licence.clone()), "{}", String::from_utf8_lossy(&bytes));
    }
    for text in ["", &file[..file.len() / 2], &(file.clone() + &" ".repeat(FILE_BYTES_MAX))] {
        assert_eq!(Signed::<Licence>::from_file(text.as_bytes()), Err(LicenceReason::Unreadable));
    }
}

#[test]
fn entitlements_name_products_modules_and_overage() {
    let mut licence = terms(1, 10);
    let retail = licence.products.get_mut(RETAIL).unwrap();
    (retail.overage_percent, retail.modules) = (25, Some(["scales".to_owned()].into()));
    assert_eq!([licence.ceiling(RETAIL), licence.ceiling("show")], [12, 0]);
    assert_eq!(licence.covers(RETAIL, &["scales".to_owned()]), Ok(()));
    assert_eq!(licence.covers(RETAIL, &["kitchen".to_owned()]), Err(LicenceReason::NoModule));
    assert_eq!(licence.covers("show", &[]), Err(LicenceReason::NoProduct));
}

#[test]
fn two_vendor_keys_are_pinned() {
    assert_eq!(vendor_keys().iter().filter(|key| **key != SecretKey::development().public()).count(), 2);
}

#[test]
fn every_reason_has_its_own_code_and_its_texts() {
    assert!(LicenceReason::iter().is_sorted_by(|first, next| first.code() < next.code()));
    for key in
        LicenceReason::iter().flat_map(|reason| ["licence", "remedy"].map(|kind| format!("{kind}-{} =", reason.name())))
    {
        assert!(include_str!("../../locales/en/licence.ftl").contains(&key), "{key}");
    }
}
