// Lets people pick things by name where a field holds their codes. See `forms/picker.rs`.

const TYPING_PAUSE_MS = 150;
const SCAN_PAUSE_MS = 200;
const ANSWER_DEADLINE_MS = 10000;
/** A longer list stays text. */
const VALUES_MAX = 100;
/** No quantity or price begins with so many digits. */
const BARCODE = /^\d{8}/;

/** @typedef {{value: string, label: string, note: string}} PickerOption */

/**
 * Returns no options if the server does not answer. Whatever is typed then goes into the field as it is.
 * @param {string} source
 * @param {"find" | "value"} parameter
 * @param {string[]} texts
 * @returns {Promise<PickerOption[]>}
 */
async function fetchOptions(source, parameter, texts) {
  const address = new URL(source, location.href);
  for (const text of texts) address.searchParams.append(parameter, text);
  try {
    const answer = await fetch(address, { redirect: "error", signal: AbortSignal.timeout(ANSWER_DEADLINE_MS) });
    return answer.ok ? await answer.json() : [];
  } catch {
    return [];
  }
}

/**
 * @param {HTMLInputElement} input
 * @param {string} source
 * @param {(options: PickerOption[]) => void} show
 * @returns {void}
 */
function offerWhileTyping(input, source, show) {
  let timer = 0;
  const search = () => {
    clearTimeout(timer);
    timer = setTimeout(async () => {
      const typed = input.value;
      const options = await fetchOptions(source, "find", [typed]);
      if (typed === input.value && document.activeElement === input) show(options);
    }, TYPING_PAUSE_MS);
  };
  input.addEventListener("input", search);
  input.addEventListener("click", search);
  input.addEventListener("keydown", ({ key }) => key === "ArrowDown" && input.ariaExpanded !== "true" && search());
}

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
 * @returns {HTMLElementTagNameMap[Tag]}
 */
function create(tag, properties) {
  return Object.assign(document.createElement(tag), properties);
}

/** The options under an input, of which the arrow keys choose one. */
class OptionList {
  /** @param {string} id */
  constructor(id) {
    this.element = create("span", { id, className: "picker-options", role: "listbox", hidden: true });
    this.element.addEventListener("mousedown", (event) => event.preventDefault());
    /** @type {HTMLInputElement | undefined} */
    this.input = undefined;
    this.active = -1;
  }

  /**
   * @param {HTMLInputElement} input
   * @param {PickerOption[]} options
   * @param {(option: PickerOption) => void} pick
   * @returns {void}
   */
  show(input, options, pick) {
    this.hide();
    for (const option of options) {
      const id = `${this.element.id}-${this.element.children.length}`;
      const row = create("span", { id, role: "option", textContent: option.label || option.value });
      row.append(create("small", { textContent: option.note }));
      row.addEventListener("click", () => pick(option));
      this.element.append(row);
    }
    this.element.hidden = options.length === 0;
    this.input = input;
    input.ariaExpanded = String(options.length > 0);
    input.setAttribute("aria-controls", this.element.id);
  }

  /** @returns {void} */
  hide() {
    this.element.replaceChildren();
    this.element.hidden = true;
    this.input?.setAttribute("aria-expanded", "false");
    this.activate(-1);
  }

  /**
   * @param {number} index
   * @returns {void}
   */
  activate(index) {
    const rows = [...this.element.children];
    this.active = Math.min(Math.max(0, index), rows.length - 1);
    for (const [position, row] of rows.entries()) row.ariaSelected = String(position === this.active);
    this.input?.setAttribute("aria-activedescendant", rows[this.active]?.id ?? "");
    rows[this.active]?.scrollIntoView({ block: "nearest" });
  }

  /**
   * Returns false if the key means nothing to the list.
   * @param {string} key
   * @returns {boolean}
   */
  press(key) {
    const row = this.element.children[this.active];
    if (this.element.hidden) return false;
    if (key === "ArrowDown") this.activate(this.active + 1);
    else if (key === "ArrowUp") this.activate(this.active - 1);
    else if (key === "Escape") this.hide();
    else if (key === "Enter" && row instanceof HTMLElement) row.click();
    else return false;
    return true;
  }
}

/**
 * Hides the field, and keeps it filled from a search box and the chips below that.
 * @param {HTMLInputElement | HTMLTextAreaElement} field
 * @param {string} id
 * @returns {Promise<void>}
 */
async function attachPicker(field, id) {
  const { options: source = "", separator = "", hint, remove } = field.dataset;
  /** @type {(text: string) => string[]} */
  const split = (text) => text.split(new RegExp(`[\n${separator}]`)).map((part) => part.trim()).filter(Boolean);
  const labels = new Map(split(field.value).map((value) => [value, value]));
  if (labels.size > VALUES_MAX) return;

  const input = create("input", { placeholder: hint, autocomplete: "off", role: "combobox", ariaExpanded: "false" });
  const list = new OptionList(id);
  list.element.ariaLabel = hint ?? "";
  const chips = create("span", { className: "picker-chips" });
  field.before(input);
  field.hidden = true;
  field.parentElement?.after(list.element, chips);

  // Text that was typed and not picked is sent too. An empty field often means "all", which nobody meant then.
  const store = () => (field.value = [...labels.keys(), ...split(input.value)].join(`${separator} `));
  const drawChips = () => {
    chips.replaceChildren();
    for (const [value, label] of labels) {
      const chip = create("button", { type: "button", className: "chip on", textContent: label, title: remove });
      chip.addEventListener("click", () => {
        labels.delete(value);
        drawChips();
        input.focus();
      });
      chips.append(chip);
    }
    store();
    field.dispatchEvent(new Event("input", { bubbles: true }));
  };
  /** @type {(options: PickerOption[]) => void} */
  const show = (options) => {
    list.show(input, options.filter(({ value }) => !labels.has(value)), add);
    list.activate(0);
  };
  /** @type {(option: PickerOption) => void} */
  const add = (option) => {
    labels.set(option.value, option.label);
    input.value = "";
    list.hide();
    drawChips();
  };
  /** @type {(values: string[]) => Promise<void>} */
  const addAsTyped = async (values) => {
    if (values.length === 0) return;
    for (const value of values) labels.set(value, value);
    input.value = "";
    drawChips();
    for (const { value, label } of await fetchOptions(source, "value", values.slice(0, VALUES_MAX))) {
      if (labels.has(value)) labels.set(value, label);
    }
    drawChips();
  };

  offerWhileTyping(input, source, show);
  input.addEventListener("blur", () => list.hide());
  input.addEventListener("input", () => {
    list.hide();
    store();
  });
  input.addEventListener("paste", (event) => {
    const values = split(event.clipboardData?.getData("text") ?? "");
    if (values.length < 2) return;
    event.preventDefault();
    addAsTyped(values);
  });
  input.addEventListener("keydown", (event) => {
    const isUsed = list.press(event.key);
    if (!isUsed && event.key === "Enter") addAsTyped(split(input.value));
    if (isUsed || event.key === "Enter") event.preventDefault();
  });
  await addAsTyped([...labels.keys()]);
}

/**
 * Returns what the page itself offers for the column of this input.
 * @param {HTMLInputElement} input
 * @returns {PickerOption[]}
 */
function ownOffers(input) {
  const lists = [...(input.form?.querySelectorAll("datalist") ?? [])];
  const list = lists.find(({ dataset }) => input.name.endsWith(`.${dataset.column}`));
  return [...(list?.options ?? [])].map(({ value, text }) => ({ value, label: text, note: "" }));
}

for (const [index, list] of [...document.querySelectorAll("datalist[data-column]")].entries()) {
  list.id = `offers-${index}`;
  const inputs = list.parentElement?.querySelectorAll(`td > [name$=".${list.getAttribute("data-column")}"]`);
  for (const input of inputs ?? []) if (!input.hasAttribute("data-options")) input.setAttribute("list", list.id);
}

// A datalist would drop what the server has found without accents or hyphens. This list floats, so no table cuts it off.
const suggestions = new OptionList("suggestions");
suggestions.element.popover = "manual";
let pickedValue = "";

/** @returns {void} */
function placeSuggestions() {
  if (!suggestions.input || suggestions.element.hidden) return;
  const { left, top, bottom } = suggestions.input.getBoundingClientRect();
  const { offsetWidth, offsetHeight, style } = suggestions.element;
  const fitsBelow = bottom + offsetHeight < innerHeight || top < offsetHeight;
  style.left = `${Math.max(0, Math.min(left, document.documentElement.clientWidth - offsetWidth))}px`;
  style.top = `${fitsBelow ? bottom : top - offsetHeight}px`;
}

/**
 * @param {HTMLInputElement} input
 * @param {PickerOption} option
 * @returns {void}
 */
function fillIn(input, { value }) {
  pickedValue = value;
  input.value = value;
  for (const name of ["input", "change"]) input.dispatchEvent(new Event(name, { bubbles: true }));
}

/**
 * A scanner ends a barcode with Enter. In a table that leads to the quantity or the next cell, and takes the only thing that is found.
 * @param {HTMLInputElement} input
 * @returns {Promise<void>}
 */
async function finishCell(input) {
  const typed = input.value;
  if (typed.trim() === "") return;
  input.closest("tr")?.setAttribute("data-scanned", typed);
  const others = [...(input.closest("tr")?.querySelectorAll("input") ?? [])].filter(({ type }) => type !== "hidden");
  const quantity = others.find(({ name }) => name.endsWith(".quantity"));
  const next = quantity ?? others[others.indexOf(input) + 1];
  if (quantity?.value === "" && BARCODE.test(typed)) quantity.value = "1";
  next?.focus();
  next?.select();
  const options = await fetchOptions(input.dataset.options ?? "", "find", [typed]);
  const isOwn = ownOffers(input).some(({ value }) => value === typed);
  if (options.length === 1 && !isOwn && input.value === typed) fillIn(input, options[0]);
}

/** A cell had this text before the last run of keys, which a scanner types without a pause. */
let keptText = "";
let typedRun = "";
let lastKeyMs = 0;
addEventListener("keydown", ({ key, target, timeStamp }) => {
  if (key.length > 1 || !(target instanceof HTMLInputElement)) return;
  if (timeStamp - lastKeyMs > SCAN_PAUSE_MS || typedRun === "") {
    keptText = target.value;
    typedRun = "";
  }
  typedRun += key;
  lastKeyMs = timeStamp;
});
addEventListener("focusin", () => (typedRun = ""));

/**
 * Leads to the next row. A barcode that was scanned into this cell goes there, or counts one more of the same goods.
 * @param {HTMLInputElement} input
 * @returns {void}
 */
function finishRow(input) {
  const row = input.closest("tr");
  const next = row?.nextElementSibling?.querySelector("input[data-options]");
  const scanned = typedRun;
  typedRun = "";
  if (!row || !(next instanceof HTMLInputElement)) return;
  if (!BARCODE.test(scanned)) return next.focus();

  input.value = keptText;
  const earlier = [...(row.parentElement?.children ?? [])].find((it) => it.getAttribute("data-scanned") === scanned);
  const quantity = earlier?.querySelector("input[name$='.quantity']");
  if (quantity instanceof HTMLInputElement && /^\d+$/.test(quantity.value)) {
    quantity.value = String(Number(quantity.value) + 1);
    return input.select();
  }
  if (earlier && !quantity) return input.select();
  const blank = [...(row.parentElement?.querySelectorAll("input") ?? [])].find(({ name, value }) => name === next.name && !value);
  if (!blank) return;
  fillIn(blank, { value: scanned, label: "", note: "" });
  finishCell(blank);
}

/**
 * Any other text may be typed too, so Enter picks only what the arrow keys have chosen.
 * @param {HTMLInputElement} input
 * @param {PickerOption[]} options
 * @returns {void}
 */
function suggest(input, options) {
  if (document.activeElement !== input || (pickedValue && input.value === pickedValue)) return;
  suggestions.show(input, options, (option) => fillIn(input, option));
  // Only what lies inside an open dialog can be clicked.
  (input.closest("dialog, [popover]") ?? document.body).append(suggestions.element);
  suggestions.element.showPopover();
  placeSuggestions();
}

addEventListener("keydown", (event) => suggestions.press(event.key) && event.preventDefault(), { capture: true });
addEventListener("input", () => suggestions.hide());
addEventListener("focusout", () => {
  suggestions.hide();
  pickedValue = "";
});
addEventListener("scroll", placeSuggestions, { capture: true });

/**
 * Drops case, accents, apostrophes and hyphens, as the server does for what it finds.
 * @param {string} text
 * @returns {string}
 */
function folded(text) {
  return text.toLowerCase().normalize("NFD").replace(/[\p{M}\p{Pd}'’‘ʼ`´]/gu, "");
}

let pickerCount = 0;

/**
 * @param {Element} field
 * @returns {void}
 */
function attachOptions(field) {
  if (field instanceof HTMLInputElement && !field.dataset.separator) {
    Object.assign(field, { autocomplete: "off", role: "combobox", ariaExpanded: "false" });
    offerWhileTyping(field, field.dataset.options ?? "", (options) => {
      const words = folded(field.value).split(" ");
      const own = ownOffers(field).filter(({ value, label }) => words.every((word) => folded(`${value} ${label}`).includes(word)));
      suggest(field, [...own, ...options.filter((option) => own.every(({ value }) => value !== option.value))]);
    });
  } else if (field instanceof HTMLInputElement || field instanceof HTMLTextAreaElement) {
    attachPicker(field, `options-${pickerCount++}`);
  }
}

document.querySelectorAll("[data-options]").forEach(attachOptions);

/**
 * Writes under each input of a table the name of the code that it holds.
 * @param {HTMLInputElement[]} inputs
 * @returns {Promise<void>}
 */
async function showNames(inputs) {
  const values = inputs.map((input) => input.value.trim()).filter(Boolean).slice(0, VALUES_MAX);
  const fetched = values.length > 0 ? await fetchOptions(inputs[0].dataset.options ?? "", "value", values) : [];
  const options = [...fetched, ...ownOffers(inputs[0])];
  for (const input of inputs) {
    const name = input.parentElement?.querySelector("small") ?? input.insertAdjacentElement("afterend", create("small", {}));
    if (name) name.textContent = options.find(({ value }) => value === input.value.trim())?.label ?? "";
  }
}

for (const table of document.querySelectorAll("table")) {
  const inputs = [...table.querySelectorAll("input")].filter((input) => input.dataset.options);
  if (inputs.length === 0) continue;
  table.addEventListener("change", ({ target }) => {
    if (target instanceof HTMLInputElement && target.dataset.options) showNames([target]);
  });
  table.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || !(event.target instanceof HTMLInputElement)) return;
    event.preventDefault();
    if (event.target.dataset.options) finishCell(event.target);
    else finishRow(event.target);
  });
  const unnamed = inputs.filter((input) => !input.parentElement?.querySelector("small"));
  if (unnamed.length > 0) showNames(unnamed);
}

/** @type {(row: HTMLTableRowElement) => boolean} */
const isBlank = (row) => [...row.querySelectorAll("input")].every((input) => input.value.trim() === "");

/** @type {(table: HTMLTableElement) => HTMLTableRowElement[]} */
const shownRows = (table) => [...table.tBodies[0].rows].filter((row) => !row.classList.contains("spare"));

/**
 * Returns the blank row at the end of a form's table, and first adds one if the last row has been typed in.
 * @param {HTMLTableElement} table
 * @param {HTMLTableRowElement} pattern
 * @returns {HTMLTableRowElement}
 */
function blankRow(table, pattern) {
  const last = shownRows(table).at(-1);
  if (last && isBlank(last)) return last;
  let row = [...table.tBodies[0].rows].find((row) => row.classList.contains("spare"));
  if (!row) {
    row = table.tBodies[0].appendChild(/** @type {HTMLTableRowElement} */ (pattern.cloneNode(true)));
    row.querySelectorAll("[data-options]").forEach(attachOptions);
  }
  row.classList.remove("spare");
  return row;
}

/**
 * @param {HTMLTableElement} table
 * @returns {void}
 */
function numberRows(table) {
  for (const row of table.tBodies[0].rows) {
    const number = String(row.sectionRowIndex + 1);
    row.cells[0].textContent = number;
    for (const part of row.querySelectorAll("[aria-label]")) part.ariaLabel = part.ariaLabel?.replace(/\d+$/, number) ?? "";
  }
}

// A form's table shows its filled rows and one blank one. Each row has a button that removes it.
for (const table of document.querySelectorAll("table")) {
  const { addRow, removeRow } = table.dataset;
  const rows = [...(table.tBodies[0]?.rows ?? [])];
  if (!addRow || rows.length === 0) continue;
  table.tHead?.rows[0].insertCell();
  for (const row of rows) {
    // Tab goes straight on to the next row. With the keyboard, a row is removed by emptying it.
    const remove = create("button", { type: "button", className: "row-remove", textContent: "×", tabIndex: -1 });
    remove.ariaLabel = `${removeRow} 0`;
    row.insertCell().append(remove);
  }
  const pattern = /** @type {HTMLTableRowElement} */ (rows[rows.length - 1].cloneNode(true));
  const keepBlankRow = () => {
    const row = blankRow(table, pattern);
    numberRows(table);
    return row;
  };
  numberRows(table);

  table.addEventListener("input", ({ target }) => {
    if (target instanceof Element && target.closest("tr") === shownRows(table).at(-1)) keepBlankRow();
  });
  table.addEventListener("click", ({ target }) => {
    const row = target instanceof Element && target.closest(".row-remove")?.closest("tr");
    if (!row) return;
    const index = row.sectionRowIndex;
    row.remove();
    const blank = keepBlankRow();
    (shownRows(table)[index] ?? blank).querySelector("input")?.focus();
    table.dispatchEvent(new Event("input", { bubbles: true }));
  });
  const add = create("button", { type: "button", className: "row-add", textContent: addRow });
  add.addEventListener("click", () => keepBlankRow().querySelector("input")?.focus());
  table.after(add);
}
