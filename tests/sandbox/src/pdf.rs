//! Reads our PDF files with a foreign program.

use std::process::Command;

use reqwest::Method;

use crate::visitor::Visitor;

/// Downloads a PDF, and returns its words as `pdftotext` reads them.
pub async fn pdf_text(visitor: &Visitor, address: &str) -> String {
    let answer = visitor.ask(Method::GET, address).send().await.expect("an answer");
    assert_eq!(answer.headers()["content-type"], "application/pdf");
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, answer.bytes().await.expect("a body")).expect("written");
    let read = Command::new("pdftotext").arg("-layout").arg(file.path()).arg("-").output().expect("pdftotext runs");
    Vec::from_iter(String::from_utf8_lossy(&read.stdout).split_whitespace()).join(" ")
}
