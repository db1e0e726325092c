//! Forms read from a page and sent back with all their fields, as a browser does.

use reqwest::StatusCode;
use sandbox::office::Office;

/// A page and the edit form on it.
pub(super) struct OpenForm {
    pub(super) page: String,
    action: String,
    fields: Vec<(String, String)>,
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> Option<&'a str> {
    Some(text.split_once(start)?.1.split_once(end)?.0)
}

fn unescaped(html: &str) -> String {
    let unescape = |text: String, sign: char| text.replace(&format!("&#{};", u32::from(sign)), &sign.to_string());
    "\"'<>&".chars().fold(html.to_owned(), unescape)
}

impl OpenForm {
    pub(super) async fn at(office: &Office, path: &str) -> OpenForm {
        OpenForm::on(office.get(path).await.1)
    }

    fn on(page: String) -> OpenForm {
        let main = between(&page, "<main", "</main>").unwrap_or_default();
        let form = between(main, "<form method=\"post\"", "</form>").unwrap_or_else(|| panic!("no form: {page}"));
        let attribute = |tag: &str, name: &str| between(tag, &format!(" {name}=\""), "\"").map(unescaped);
        let mut fields: Vec<(String, String)> = Vec::new();
        let mut is_first_option = false;
        for (tag, text) in form.split('<').filter_map(|part| part.split_once('>')) {
            let [name, value] = ["name", "value"].map(|name| attribute(tag, name).unwrap_or_default());
            match tag.split(' ').next().unwrap() {
                "input" if tag.contains("\"checkbox\"") && !tag.contains(" checked") => (),
                "input" => fields.push((name, value)),
                "select" => {
                    fields.push((name, value));
                    is_first_option = true;
                }
                "textarea" => fields.push((name, unescaped(&text[1..]).replace('\n', "\r\n"))),
                "option" => {
                    // As in a browser, the first option counts unless another is selected, even if its value is empty.
                    if is_first_option || tag.ends_with(" selected") {
                        fields.last_mut().unwrap().1 = value;
                    }
                    is_first_option = false;
                }
                _ => (),
            }
        }
        OpenForm { action: attribute(form, "action").unwrap(), fields, page }
    }

    pub(super) fn value(&self, name: &str) -> &str {
        web::forms::text(&self.fields, name)
    }

    pub(super) fn with(mut self, name: &str, text: &str) -> OpenForm {
        self.fields.retain(|(known, _)| known != name);
        self.fields.push((name.to_owned(), text.to_owned()));
        self
    }

    async fn send(&self, office: &Office) -> Result<String, (StatusCode, String)> {
        let fields: Vec<(&str, &str)> = self.fields.iter().map(|(name, text)| (&**name, &**text)).collect();
        office.send(&self.action, &fields).await
    }

    /// Returns the address that the browser is sent to.
    pub(super) async fn save(&self, office: &Office) -> String {
        self.send(office).await.unwrap()
    }

    /// Expects a refusal that says `sentence`, and returns the form that comes with it.
    pub(super) async fn refused(&self, office: &Office, status: u16, sentence: &str) -> OpenForm {
        let (answered, page) = self.send(office).await.unwrap_err();
        assert!(answered == status && page.contains(sentence), "{sentence}: {answered} {page}");
        OpenForm::on(page)
    }
}
