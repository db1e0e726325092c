// Helps to fill in a table of items: it suggests them as one types, names those that are chosen, and adds rows.

const INPUTS = "input[name$='.item']";
const PAUSE_MS = 150;

const names = new Map(Object.entries(JSON.parse(document.querySelector("[data-names]").dataset.names)));
let pause = 0;

function name(input) {
  const cell = input.parentElement;
  Object.assign(input, { autocomplete: "off", role: "combobox" });
  input.ariaExpanded ??= "false";
  const note = cell.querySelector("small") ?? cell.appendChild(Object.assign(document.createElement("small"), { className: "quiet" }));
  note.textContent = names.get(input.value) ?? "";
}

async function suggest(input) {
  const q = input.value;
  const found = await (await fetch(`/stock/scan/items?${new URLSearchParams({ q })}`)).json();
  for (const [code, called, barcodes] of found) for (const key of [code, ...barcodes.split("\n")]) if (key) names.set(key, called);
  const options = found.map(([code, called]) => ({ value: code, label: called, note: code }));
  if (input.value === q) input.dispatchEvent(new CustomEvent("suggest", { detail: options, bubbles: true }));
  name(input);
}

function addRow(row) {
  const added = row.parentElement.appendChild(row.cloneNode(true));
  const number = String(row.parentElement.rows.length);
  added.cells[0].textContent = number;
  for (const input of added.querySelectorAll("input")) Object.assign(input, { value: "", ariaLabel: input.ariaLabel.replace(/\d+$/, number) });
  name(added.querySelector(INPUTS));
}

addEventListener("input", ({ target }) => {
  if (!target.matches(INPUTS)) return;
  name(target);
  if (!target.closest("tr").nextElementSibling) addRow(target.closest("tr"));
  clearTimeout(pause);
  if (target.value.trim()) pause = setTimeout(() => suggest(target).catch(() => {}), PAUSE_MS);
});
// A scanner ends a barcode with Enter, which must not send the form: it leads to the quantity, and then to the next row.
addEventListener("keydown", (event) => {
  const { key, target } = event;
  const row = target.closest("tr");
  if (key !== "Enter" || !row?.querySelector(INPUTS)) return;
  event.preventDefault();
  (target.matches(INPUTS) ? row.querySelector("[name$='.quantity']") : row.nextElementSibling?.querySelector(INPUTS))?.focus();
});
document.querySelectorAll(INPUTS).forEach(name);
