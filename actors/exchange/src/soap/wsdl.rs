//! Describes a SOAP service in WSDL 1.1.

use crate::xml::XmlWriter;

#[derive(Debug)]
pub struct SoapService {
    pub name: String,
    pub namespace: String,
    pub operations: Vec<SoapOperation>,
}

#[derive(Debug)]
pub struct SoapOperation {
    pub name: String,
    pub input: Vec<SoapField>,
    pub output: Vec<SoapField>,
}

/// Every field is optional. Types are those of XML Schema, such as "date".
#[derive(Clone, Copy, Debug)]
pub enum SoapField {
    Value(&'static str, &'static str),
    Attribute(&'static str, &'static str),
    Group(&'static str, &'static [SoapField]),
}

impl SoapService {
    /// `address` is the URL at which the service answers.
    pub fn wsdl(&self, address: &str) -> XmlWriter {
        let SoapService { name, namespace, operations } = self;
        let messages = || operations.iter().flat_map(SoapOperation::messages);
        let mut xml = XmlWriter::new();
        xml.open("definitions").attribute("name", name).attribute("targetNamespace", namespace);
        xml.attribute("xmlns", "http://schemas.xmlsoap.org/wsdl/").attribute("xmlns:tns", namespace);
        xml.attribute("xmlns:soap", "http://schemas.xmlsoap.org/wsdl/soap/");

        xml.open("types").open("xs:schema").attribute("targetNamespace", namespace);
        xml.attribute("xmlns:xs", "http://www.w3.org/2001/XMLSchema");
        for message in messages() {
            complex_type(xml.open("xs:element").attribute("name", message.name), message.fields).close();
        }
        xml.close().close();

        for message in messages() {
            xml.open("message").attribute("name", &message.name).open("part").attribute("name", "parameters");
            xml.attribute("element", format!("tns:{}", message.name)).close().close();
        }

        xml.open("portType").attribute("name", name);
        for operation in operations {
            xml.open("operation").attribute("name", &operation.name);
            for message in operation.messages() {
                xml.open(message.direction).attribute("message", format!("tns:{}", message.name)).close();
            }
            xml.close();
        }
        xml.close();

        xml.open("binding").attribute("name", format!("{name}Binding")).attribute("type", format!("tns:{name}"));
        xml.open("soap:binding").attribute("style", "document");
        xml.attribute("transport", "http://schemas.xmlsoap.org/soap/http").close();
        for operation in operations {
            xml.open("operation").attribute("name", &operation.name);
            xml.open("soap:operation").attribute("soapAction", "").close();
            for message in operation.messages() {
                xml.open(message.direction).open("soap:body").attribute("use", "literal").close().close();
            }
            xml.close();
        }
        xml.close();

        xml.open("service").attribute("name", name).open("port").attribute("name", format!("{name}Port"));
        xml.attribute("binding", format!("tns:{name}Binding")).open("soap:address").attribute("location", address);
        xml
    }
}

struct WsdlMessage<'a> {
    direction: &'static str,
    name: String,
    fields: &'a [SoapField],
}

impl SoapOperation {
    fn messages(&self) -> [WsdlMessage<'_>; 2] {
        [
            WsdlMessage { direction: "input", name: self.name.clone(), fields: &self.input },
            WsdlMessage { direction: "output", name: format!("{}Response", self.name), fields: &self.output },
        ]
    }
}

fn complex_type<'a>(xml: &'a mut XmlWriter, fields: &[SoapField]) -> &'a mut XmlWriter {
    xml.open("xs:complexType").open("xs:sequence");
    for field in fields {
        match field {
            SoapField::Value(name, kind) => optional(xml, name).attribute("type", format!("xs:{kind}")).close(),
            SoapField::Group(name, fields) => complex_type(optional(xml, name), fields).close(),
            SoapField::Attribute(..) => continue,
        };
    }
    xml.close();
    for field in fields {
        if let SoapField::Attribute(name, kind) = field {
            xml.open("xs:attribute").attribute("name", name).attribute("type", format!("xs:{kind}")).close();
        }
    }
    xml.close()
}

fn optional<'a>(xml: &'a mut XmlWriter, name: &str) -> &'a mut XmlWriter {
    xml.open("xs:element").attribute("name", name).attribute("minOccurs", 0)
}
