// Lets people pick things by name where a field holds their codes. See `forms/picker.rs`.

const TYPING_PAUSE_MS = 150;
const ANSWER_DEADLINE_MS = 10000;
/** A longer list stays text. */
const VALUES_MAX = 100;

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
  const list = create("span", { id, className: "picker-options", role: "listbox", ariaLabel: hint, hidden: true });
  const chips = create("span", { className: "picker-chips" });
  input.setAttribute("aria-controls", id);
  field.before(input);
  field.hidden = true;
  field.parentElement?.after(list, chips);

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
  let active = 0;
  /** @type {(index: number) => void} */
  const activate = (index) => {
    active = Math.max(0, Math.min(index, list.children.length - 1));
    for (const [position, row] of [...list.children].entries()) row.ariaSelected = String(position === active);
    input.setAttribute("aria-activedescendant", list.children[active]?.id ?? "");
    list.children[active]?.scrollIntoView({ block: "nearest" });
  };
  /** @type {(options: PickerOption[]) => void} */
  const show = (options) => {
    list.replaceChildren();
    for (const option of options.filter(({ value }) => !labels.has(value))) {
      const row = create("span", { id: `${id}-${list.children.length}`, role: "option", textContent: option.label });
      row.append(create("small", { textContent: option.note }));
      row.addEventListener("click", () => add(option));
      list.append(row);
    }
    list.hidden = list.children.length === 0;
    input.ariaExpanded = String(!list.hidden);
    activate(0);
  };
  /** @type {(option: PickerOption) => void} */
  const add = (option) => {
    labels.set(option.value, option.label);
    input.value = "";
    show([]);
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
  list.addEventListener("mousedown", (event) => event.preventDefault());
  input.addEventListener("blur", () => show([]));
  input.addEventListener("input", () => {
    show([]);
    store();
  });
  input.addEventListener("paste", (event) => {
    const values = split(event.clipboardData?.getData("text") ?? "");
    if (values.length < 2) return;
    event.preventDefault();
    addAsTyped(values);
  });
  input.addEventListener("keydown", (event) => {
    const row = list.children[active];
    if (event.key === "ArrowDown") activate(active + 1);
    else if (event.key === "ArrowUp") activate(active - 1);
    else if (event.key === "Escape") show([]);
    else if (event.key !== "Enter") return;
    else if (row instanceof HTMLElement) row.click();
    else addAsTyped(split(input.value));
    event.preventDefault();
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
  for (const input of inputs ?? []) input.setAttribute("list", list.id);
}

let pickerCount = 0;

/**
 * @param {Element} field
 * @returns {void}
 */
function attachOptions(field) {
  const id = `options-${pickerCount++}`;
  if (field instanceof HTMLInputElement && !field.dataset.separator) {
    const list = document.body.appendChild(create("datalist", { id }));
    field.setAttribute("list", id);
    offerWhileTyping(field, field.dataset.options ?? "", (options) => {
      const labels = new Map([...options, ...ownOffers(field)].map(({ value, label }) => [value, label]));
      list.replaceChildren(...[...labels].map(([value, label]) => new Option(label, value)));
    });
  } else if (field instanceof HTMLInputElement || field instanceof HTMLTextAreaElement) {
    attachPicker(field, id);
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
    const name = input.nextElementSibling ?? input.insertAdjacentElement("afterend", create("small", {}));
    if (name) name.textContent = options.find(({ value }) => value === input.value.trim())?.label ?? "";
  }
}

for (const table of document.querySelectorAll("table")) {
  const inputs = [...table.querySelectorAll("input")].filter((input) => input.dataset.options);
  if (inputs.length === 0) continue;
  table.addEventListener("change", ({ target }) => {
    if (target instanceof HTMLInputElement && target.dataset.options) showNames([target]);
  });
  showNames(inputs);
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
