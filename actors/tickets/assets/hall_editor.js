// The hall editor: draws the sketch, and turns dragging, keys and the forms beside it into changes that can be undone.

import { ARROWS, all, one, sendPlan } from "./elements.js";
import {
  PITCH, boxAround, contains, groups, labelRows, nameOf, newBlock, numberSeats, rowOf, sizeInSeats, snap, zoneNamed,
} from "./hall_sketch.js";

/** @import { Box, Caption, Point, Seat, Sketch } from "./hall_sketch.js" */
/** @typedef {Seat | Caption} Item */

const UNDO_MAX = 50;
/** There is always this much room to draw in around the hall. */
const MARGIN = 300;
const ZOOM = { least: 0.2, most: 2.5, step: 1.25 };

/** @param {string} name */
const input = (name) => one(`#sketch-${name}`, HTMLInputElement);
/** @param {string} name */
const list = (name) => one(`#sketch-${name}`, HTMLSelectElement);
/** @param {string} name */
const button = (name) => one(`#sketch-${name}`, HTMLButtonElement);
/** @param {string} name */
const part = (name) => one(`#sketch-${name}`, Element);

const settings = one("#hall-editor", HTMLElement).dataset;
const colours = settings.colours?.split(" ") ?? [];
const board = one("#sketch-board", HTMLElement);
const picture = one("#sketch", SVGSVGElement);

/** @type {Sketch} */
let sketch = JSON.parse(settings.sketch ?? "");
/** @type {Set<Item>} */
let selected = new Set();
/** Earlier and undone states of the sketch, as JSON. @type {{ undo: string[], redo: string[] }} */
const steps = { undo: [], redo: [] };
/** @type {"draw" | "select"} */
let tool = sketch.seats.length ? "select" : "draw";
let zoom = 1;
/** @type {Point} */
let cursor = { x: sketch.seats.at(0)?.x ?? 0, y: sketch.seats.at(0)?.y ?? PITCH.y };
/** A block is being spanned from here to the cursor. @type {Point | undefined} */
let anchor;
/** The selection is being dragged from here. @type {Point | undefined} */
let grip;

/** @returns {Item[]} */
const items = () => [...sketch.captions, ...sketch.seats];
const selectedSeats = () => sketch.seats.filter((seat) => selected.has(seat));
const spanned = () => boxAround([anchor ?? cursor, cursor]);

/** @param {Element} element @param {Record<string, string | number>} attributes */
function set(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  return element;
}

/** @param {string} tag @param {Record<string, string | number>} attributes @param {(Element | string)[]} children */
function shape(tag, attributes, ...children) {
  const element = set(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes);
  element.append(...children);
  return element;
}

/** @param {Item} item @param {Box} hall */
function shapeOf(item, hall) {
  if ("text" in item) {
    const width = hall.right - hall.left;
    const screen = shape("path", { d: `M${hall.left - item.x} 0q${width / 2} -24 ${width} 0` });
    return shape("g", { class: "captions" }, item.text ? shape("text", { class: "large" }, item.text) : screen);
  }
  const sign = item.kind === "standard" ? shape("text", {}, item.number) : shape("use", { class: "sign", href: `#seat-${item.kind}` });
  return shape("g", { class: `seat ${item.kind}`, color: sketch.zones[item.zone].colour }, shape("use", { href: "#seat-box" }), sign);
}

/** Returns the point of the sketch that is at a point of the window. @param {Point} point */
function pointAt({ x, y }) {
  const found = new DOMPoint(x, y).matrixTransform(picture.getScreenCTM()?.inverse());
  return { x: found.x, y: found.y };
}

/** Makes room around the hall, and keeps `middle` in the middle of the board. @param {Point} [middle] */
function fitPicture(middle) {
  const half = { x: board.clientWidth / 2 / zoom, y: board.clientHeight / 2 / zoom };
  const corner = board.getBoundingClientRect();
  const { x, y } = middle ?? pointAt({ x: corner.x + board.clientLeft + half.x * zoom, y: corner.y + board.clientTop + half.y * zoom });
  const hall = boxAround([...items(), cursor]);
  const left = Math.min(hall.left - MARGIN, x - half.x);
  const top = Math.min(hall.top - MARGIN, y - half.y);
  const width = Math.max(hall.right + MARGIN, x + half.x) - left;
  const height = Math.max(hall.bottom + MARGIN, y + half.y) - top;
  set(picture, { viewBox: `${left} ${top} ${width} ${height}`, width: width * zoom, height: height * zoom });
  board.scrollTo(Math.round((x - half.x - left) * zoom), Math.round((y - half.y - top) * zoom));
}

function drawItems() {
  const hall = boxAround(sketch.seats.length ? sketch.seats : [{ x: -150, y: 0 }, { x: 150, y: 0 }]);
  /** @type {Set<Item>} */
  const repeated = new Set(groups(sketch.seats, nameOf).filter((group) => group.length > 1).flat());
  const layers = { labels: part("labels"), resting: part("items"), selected: part("selected") };
  for (const layer of Object.values(layers)) layer.replaceChildren();
  layers.selected.removeAttribute("transform");
  items().forEach((item, at) => {
    const element = set(shapeOf(item, hall), { transform: `translate(${item.x} ${item.y})`, "data-item": at });
    element.classList.toggle("is-chosen", selected.has(item));
    element.classList.toggle("is-repeated", repeated.has(item));
    (selected.has(item) ? layers.selected : layers.resting).append(element);
  });
  for (const row of groups(sketch.seats, (seat) => seat.line + rowOf(seat))) {
    const first = row.reduce((leftmost, seat) => (seat.x < leftmost.x ? seat : leftmost));
    layers.labels.append(shape("text", { x: first.x - PITCH.x, y: first.y }, first.row));
  }
  part("repeated").toggleAttribute("hidden", repeated.size === 0);
  part("repeated b").textContent = String(repeated.size);
}

function drawCursor() {
  /** @param {Box} box */
  const rectangle = ({ left, top, right, bottom }) => ({ x: left, y: top, width: right - left, height: bottom - top });
  const box = spanned();
  set(part("cursor"), rectangle(boxAround([cursor])));
  set(part("band"), { ...rectangle(box), visibility: anchor ? "visible" : "hidden", class: tool === "draw" ? "is-drawing" : "" });
  set(part("ghosts"), { x: box.left, y: box.top });

  const { rows, columns } = sizeInSeats(box);
  const pointed = anchor ? undefined : sketch.seats.find((seat) => contains(box, seat));
  const name = pointed ? `· ${nameOf(pointed)}, ${sketch.zones[pointed.zone].name}` : "";
  part("pointed").textContent = anchor && tool === "draw" ? `· ${rows} × ${columns}` : name;
}

function drawControls() {
  const seats = selectedSeats();
  /** @param {(seat: Seat) => string} valueOf */
  const shared = (valueOf) => (new Set(seats.map(valueOf)).size === 1 ? valueOf(seats[0]) : "");
  input("zone").value = shared((seat) => sketch.zones[seat.zone].name);
  input("section").value = shared((seat) => seat.section);
  list("kind").value = shared((seat) => seat.kind);
  input("row").value = seats.at(0)?.row ?? "";
  input("number").value = seats.at(0)?.number ?? "";
  part("properties").toggleAttribute("disabled", seats.length === 0);
  part("count").textContent = String(sketch.seats.length);
  part("chosen").textContent = String(selected.size);
  for (const name of ["draw", "select"]) button(name).ariaPressed = String(tool === name);
  button("delete").disabled = selected.size === 0;
  button("undo").disabled = steps.undo.length === 0;
  button("redo").disabled = steps.redo.length === 0;
}

function drawZones() {
  const zones = one("#sketch-zones", HTMLElement);
  /** @param {number} index @param {"name" | "colour"} field */
  const control = (index, field) => {
    const element = document.createElement("input");
    element.type = field === "colour" ? "color" : "text";
    element.value = sketch.zones[index][field];
    element.ariaLabel = `${zones.dataset[field]}: ${sketch.zones[index].name}`;
    element.addEventListener("change", () => change(() => (sketch.zones[index][field] = element.value.trim())));
    return element;
  };
  zones.replaceChildren();
  for (const index of sketch.zones.keys()) {
    zones.appendChild(document.createElement("li")).append(control(index, "colour"), control(index, "name"));
  }
}

function draw() {
  drawItems();
  drawCursor();
  drawControls();
}

/** Makes one step that can be undone. @param {() => unknown} edit */
function change(edit) {
  const before = JSON.stringify(sketch);
  edit();
  if (JSON.stringify(sketch) !== before) {
    steps.undo = [...steps.undo, before].slice(-UNDO_MAX);
    steps.redo = [];
    fitPicture();
  }
  draw();
}

/** @param {"undo" | "redo"} direction */
function revert(direction) {
  const state = steps[direction].pop();
  if (!state) return;
  steps[direction === "undo" ? "redo" : "undo"].push(JSON.stringify(sketch));
  sketch = JSON.parse(state);
  fitPicture();
  drawZones();
  select([]);
}

/** @param {Item[]} some */
function select(some) {
  selected = new Set(some);
  anchor = undefined;
  grip = undefined;
  draw();
}

/** Adds the items to the selection, or takes them out if they are all in it. @param {Item[]} some */
function toggle(some) {
  const toggled = new Set(some);
  const areSelected = some.every((item) => selected.has(item));
  select(areSelected ? [...selected].filter((item) => !toggled.has(item)) : [...selected, ...some]);
}

/** Fills the spanned block with seats, or selects what is in it. @param {"draw" | "select" | "toggle"} action */
function finishBlock(action) {
  const box = spanned();
  const inside = items().filter((item) => contains(box, item));
  if (action === "toggle") return toggle(inside);
  if (action === "select") return select(inside);
  anchor = undefined;
  change(() => {
    const block = newBlock(sketch.seats, box).slice(0, Number(settings.seatsMax) - sketch.seats.length);
    sketch.seats = sketch.seats.concat(block);
    selected = new Set(block.length ? block : inside);
  });
}

/** @param {Point} step */
function moveSelected(step) {
  change(() => selected.forEach((item) => Object.assign(item, { x: item.x + step.x, y: item.y + step.y })));
}

function deleteSelected() {
  change(() => {
    sketch.seats = sketch.seats.filter((seat) => !selected.has(seat));
    sketch.captions = sketch.captions.filter((caption) => !selected.has(caption));
    selected.clear();
  });
}

/** @param {"draw" | "select"} chosen */
function useTool(chosen) {
  tool = chosen;
  anchor = undefined;
  draw();
  board.focus();
}

/** @param {number} factor */
function zoomBy(factor) {
  zoom = Math.min(ZOOM.most, Math.max(ZOOM.least, zoom * factor));
  fitPicture();
}

/** @param {Point} from @param {PointerEvent} event */
function wayFrom(from, event) {
  const { x, y } = pointAt(event);
  return { x: x - from.x, y: y - from.y };
}

/** @param {MouseEvent} event @returns {Item | undefined} */
const itemAt = ({ x, y }) => items()[Number(document.elementFromPoint(x, y)?.closest("[data-item]")?.getAttribute("data-item"))];

picture.addEventListener("pointerdown", (event) => {
  if (event.button !== 0 || !event.isPrimary) return;
  const item = itemAt(event);
  const point = pointAt(event);
  event.preventDefault();
  picture.setPointerCapture(event.pointerId);
  board.focus({ preventScroll: true });
  board.classList.remove("is-keyed");
  if (item) {
    cursor = { x: item.x, y: item.y };
    if (event.shiftKey) return toggle([item]);
    if (!selected.has(item)) select([item]);
    grip = point;
  } else {
    // A block that begins beside a row lines up with it.
    const beside = sketch.seats.find((seat) => Math.abs(seat.y - point.y) <= PITCH.y / 2);
    cursor = { x: snap(point).x, y: beside?.y ?? snap(point).y };
    anchor = cursor;
  }
  drawCursor();
});
picture.addEventListener("pointermove", (event) => {
  if (!picture.hasPointerCapture(event.pointerId)) return;
  if (grip) {
    const { x, y } = snap(wayFrom(grip, event));
    set(part("selected"), { transform: `translate(${x} ${y})` });
  } else if (anchor) {
    const { x, y } = wayFrom(anchor, event);
    cursor = { x: anchor.x + Math.round(x / PITCH.x) * PITCH.x, y: anchor.y + Math.round(y / PITCH.y) * PITCH.y };
    drawCursor();
  }
});
picture.addEventListener("pointerup", (event) => {
  if (grip) {
    const way = snap(wayFrom(grip, event));
    const clicked = way.x === 0 && way.y === 0 && itemAt(event);
    grip = undefined;
    // A seat that is drawn anew under the pointer would get no double click.
    if (!clicked) moveSelected(way);
    else if (selected.size > 1) select([clicked]);
  } else if (anchor) finishBlock(event.shiftKey ? "toggle" : tool);
});
picture.addEventListener("pointercancel", () => select([...selected]));
picture.addEventListener("dblclick", (event) => {
  const item = itemAt(event);
  if (item && "row" in item) select(sketch.seats.filter((seat) => rowOf(seat) === rowOf(item)));
});

board.addEventListener("keyup", (event) => event.key === "Tab" && board.classList.add("is-keyed"));
board.addEventListener("keydown", (event) => {
  const step = ARROWS[event.key];
  const hasControl = event.ctrlKey || event.metaKey;
  if (step && (hasControl || event.altKey)) moveSelected({ x: (step.x * PITCH.x) / 2, y: (step.y * PITCH.y) / 2 });
  else if (step) {
    anchor = event.shiftKey ? (anchor ?? cursor) : undefined;
    cursor = { x: cursor.x + step.x * PITCH.x, y: cursor.y + step.y * PITCH.y };
    board.classList.add("is-keyed");
    fitPicture();
    drawCursor();
    part("cursor").scrollIntoView({ block: "nearest", inline: "nearest" });
  } else if (event.key === "Enter") finishBlock(tool);
  else if (event.key === " ") finishBlock("toggle");
  else if (event.key === "Escape") select([]);
  else if (["Delete", "Backspace"].includes(event.key)) deleteSelected();
  else if (hasControl && letterOf(event) === "a") select(sketch.seats);
  else return;
  event.preventDefault();
});
document.addEventListener("keydown", (event) => {
  const letter = letterOf(event);
  if (!(event.ctrlKey || event.metaKey) || !["z", "y"].includes(letter) || event.target instanceof HTMLInputElement) return;
  event.preventDefault();
  revert(letter === "y" || event.shiftKey ? "redo" : "undo");
});

/** With a Cyrillic layout, shortcuts go by the place of the key. @param {KeyboardEvent} event */
function letterOf({ key = "", code = "" }) {
  return (/^[a-z]$/i.test(key) ? key : code.replace("Key", "")).toLowerCase();
}

const commands = {
  draw: () => useTool("draw"),
  select: () => useTool("select"),
  delete: deleteSelected,
  undo: () => revert("undo"),
  redo: () => revert("redo"),
  "zoom-in": () => zoomBy(ZOOM.step),
  "zoom-out": () => zoomBy(1 / ZOOM.step),
};
for (const [name, command] of Object.entries(commands)) button(name).addEventListener("click", command);

/** @param {Partial<Seat>} values */
const assign = (values) => selectedSeats().forEach((seat) => Object.assign(seat, values));

/** A whole zone that gets a new name is renamed, so that it keeps its prices. @param {string} name */
function setZone(name) {
  const known = [...sketch.zones.map((zone) => zone.name), ...all("#sketch-zone-names option", HTMLOptionElement).map((it) => it.value)];
  const { zone } = selectedSeats()[0];
  const isWholeZone = sketch.seats.every((seat) => selected.has(seat) === (seat.zone === zone));
  if (isWholeZone && !known.includes(name)) sketch.zones[zone].name = name;
  else assign({ zone: zoneNamed(sketch.zones, name, colours) });
}

/** What each input beside the board does with its text. @type {Record<string, (text: string) => void>} */
const properties = {
  zone: setZone,
  section: (section) => assign({ section }),
  row: (first) => labelRows(selectedSeats(), first, Number(list("row-step").value)),
  number: (first) => numberSeats(selectedSeats(), first, Number(list("number-step").value)),
  caption: (text) => {
    const hall = boxAround([...items(), cursor]);
    const caption = { text, ...snap({ x: (hall.left + hall.right) / 2, y: hall.top - PITCH.y }) };
    sketch.captions.push(caption);
    selected = new Set([caption]);
  },
};
for (const [name, apply] of Object.entries(properties)) {
  input(name).form?.addEventListener("submit", (event) => {
    event.preventDefault();
    input(name).value = input(name).value.trim();
    if (input(name).reportValidity()) change(() => apply(input(name).value));
    drawZones();
  });
}
list("kind").addEventListener("change", () => change(() => assign({ kind: list("kind").value })));

part("save").addEventListener("submit", async (event) => {
  event.preventDefault();
  const page = await sendPlan(location.pathname, JSON.stringify({ ...sketch, name: input("name").value }));
  if (!page) return;
  steps.undo = [];
  location.assign(page);
});
addEventListener("beforeunload", (event) => {
  if (steps.undo.length) event.preventDefault();
});

function start() {
  input("name").value = sketch.name;
  for (const seat of sketch.seats) seat.line = rowOf(seat);
  if (!sketch.zones.length) zoneNamed(sketch.zones, settings.firstZone ?? "", colours);
  if (!items().length) sketch.captions.push({ text: "", x: 0, y: -PITCH.y / 2 });

  const { left, top, right, bottom } = boxAround(items());
  const fitting = Math.min(board.clientWidth / (right - left + 4 * PITCH.x), board.clientHeight / (bottom - top + 2 * PITCH.y));
  zoom = Math.min(1, Math.max(ZOOM.least, fitting));
  fitPicture({ x: (left + right) / 2, y: top - PITCH.y + board.clientHeight / 2 / zoom });
  drawZones();
  draw();
}
start();
