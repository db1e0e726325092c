//! A strict XML tree for reading exports back. It shares no code with the crate's reader.

use std::collections::BTreeMap;

use quick_xml::events::Event;
use quick_xml::{Reader, XmlVersion};

/// Names are without prefixes; the text of a leaf is exact.
#[derive(Clone, Debug, Default)]
pub(crate) struct Node {
    pub(crate) name: String,
    pub(crate) text: String,
    pub(crate) children: Vec<Node>,
    attributes: BTreeMap<String, String>,
}

/// The root of a document in UTF-8.
pub(crate) fn parse(file: &[u8]) -> Node {
    let mut reader = Reader::from_str(std::str::from_utf8(file).expect("UTF-8"));
    reader.config_mut().expand_empty_elements = true;
    let mut parents = Vec::new();
    let mut node = Node::default();
    loop {
        match reader.read_event().expect("well-formed XML") {
            Event::Start(tag) => {
                let mut child = Node { name: tag.local_name().into_inner().to_owned(), ..Node::default() };
                for attribute in tag.attributes().map(|attribute| attribute.expect("an attribute")) {
                    let value = attribute.normalized_value(XmlVersion::Implicit1_0).expect("a value");
                    child.attributes.insert(attribute.key.local_name().into_inner().to_owned(), value.into_owned());
                }
                parents.push(std::mem::replace(&mut node, child));
            }
            Event::End(_) => {
                let child = std::mem::replace(&mut node, parents.pop().expect("a parent"));
                node.children.push(child);
            }
            Event::Text(text) => node.text.push_str(&text.xml10_content()),
            Event::GeneralRef(name) => {
                node.text.push_str(&quick_xml::escape::unescape(&format!("&{};", &*name)).expect("a known entity"));
            }
            Event::Eof => break,
            _ => {}
        }
    }
    assert!(parents.is_empty() && node.children.len() == 1, "one complete root");
    node.children.remove(0)
}

impl Node {
    pub(crate) fn attribute(&self, name: &str) -> Option<&str> {
        self.attributes.get(name).map(String::as_str)
    }

    pub(crate) fn all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a Node> {
        self.children.iter().filter(move |child| child.name == name)
    }

    pub(crate) fn child(&self, path: &str) -> Option<&Node> {
        path.split('/').try_fold(self, |node, name| node.children.iter().find(|child| child.name == name))
    }

    pub(crate) fn text_of(&self, path: &str) -> &str {
        &self.child(path).unwrap_or_else(|| panic!("no {path} in {self:?}")).text
    }

    pub(crate) fn descendants(&self, name: &str) -> Vec<&Node> {
        let mut found = Vec::new();
        for child in &self.children {
            found.extend((child.name == name).then_some(child));
            found.extend(child.descendants(name));
        }
        found
    }
}
