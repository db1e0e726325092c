//! How the emulators of web services read a request.

use emulators::http::{ParseProgress, read_request};

proptest::proptest! {
    #[test]
    fn a_damaged_request_is_never_read_past_its_limit(at in 0_usize..48, byte: u8, length in 0_usize..49) {
        let mut bytes = *b"POST /a HTTP/1.1\r\nContent-Length: 9\r\n\r\n123456789";
        bytes[at] = byte;
        if let ParseProgress::Whole(request) = read_request(&bytes[..length], 9) {
            assert!(request.body.len() <= 9);
        }
    }
}

#[test]
fn a_request_is_read_within_its_limit() {
    let bytes = b"POST /fault HTTP/1.1\r\nauthorization: Basic x\r\nContent-Length: 7\r\n\r\noffline";
    let ParseProgress::Whole(request) = read_request(bytes, 7) else { panic!("the request is whole") };
    assert_eq!([request.method, request.path, request.header("Authorization")], ["POST", "/fault", "Basic x"]);
    assert_eq!(request.body, b"offline");
    assert_eq!(read_request(&bytes[..bytes.len() - 1], 7), ParseProgress::Part);
    assert_eq!(read_request(bytes, 6), ParseProgress::Noise);
}
