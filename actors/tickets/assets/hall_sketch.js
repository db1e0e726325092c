// What the hall editor does to seats, apart from the page: new blocks, the labels of rows and the numbers of seats.

/** @typedef {import("./elements.js").Point} Point */
/**
 * Seats with the same `line` were made as one row, whatever their labels are now.
 * @typedef {Point & { id: string, section: string, row: string, number: string, zone: number, kind: string, line: string }} Seat
 */
/** @typedef {Point & { text: string }} Caption */
/** @typedef {{ key: string, name: string, colour: string }} Zone */
/** @typedef {{ name: string, version: string, zones: Zone[], seats: Seat[], captions: Caption[] }} Sketch */
/** @typedef {{ left: number, top: number, right: number, bottom: number }} Box */

/** From one seat to the next, as in typed rows. */
export const PITCH = { x: 26, y: 30 };
const SEAT_SIZE = 22;
const ALPHABETS = ["ABCDEFGHIJKLMNOPQRSTUVWXYZ", "АБВГДЕЖЗИКЛМНОПРСТУФХЦЧШЩЮЯ"].flatMap((it) => [it, it.toLowerCase()]);

/** Rounds to half a seat, so that rows can be staggered. @param {Point} point */
export function snap({ x, y }) {
  return { x: (Math.round((2 * x) / PITCH.x) * PITCH.x) / 2, y: (Math.round((2 * y) / PITCH.y) * PITCH.y) / 2 };
}

/** Returns the box that seats at these points take up. @param {Point[]} points @returns {Box} */
export function boxAround(points) {
  const box = { left: Infinity, top: Infinity, right: -Infinity, bottom: -Infinity };
  for (const { x, y } of points) {
    box.left = Math.min(box.left, x - PITCH.x / 2);
    box.right = Math.max(box.right, x + PITCH.x / 2);
    box.top = Math.min(box.top, y - PITCH.y / 2);
    box.bottom = Math.max(box.bottom, y + PITCH.y / 2);
  }
  return box;
}

/** @param {Box} box @param {Point} point */
export const contains = (box, { x, y }) => x >= box.left && x < box.right && y >= box.top && y < box.bottom;

/** @param {Box} box */
export const sizeInSeats = (box) => ({ columns: (box.right - box.left) / PITCH.x, rows: (box.bottom - box.top) / PITCH.y });

/** @param {Seat} seat */
export const rowOf = (seat) => `${seat.section}\n${seat.row}`;

/** @param {Seat} seat */
export const nameOf = (seat) => `${seat.section} ${seat.row}-${seat.number}`.trim();

/** @param {Seat[]} seats @param {(seat: Seat) => string} keyOf */
export function groups(seats, keyOf) {
  /** @type {Map<string, Seat[]>} */
  const found = new Map();
  for (const seat of seats) {
    const group = found.get(keyOf(seat)) ?? [];
    group.push(seat);
    found.set(keyOf(seat), group);
  }
  return [...found.values()];
}

/** After "9" comes "10", after "T1" comes "T2", and after "Z" comes "AA". @param {string} label @returns {string} */
function nextLabel(label) {
  if (/\d$/.test(label)) return label.replace(/\d{1,9}$/, (digits) => String(Number(digits) + 1).padStart(digits.length, "0"));
  const stem = label.slice(0, -1);
  const letter = label.slice(-1);
  const alphabet = ALPHABETS.find((letters) => letter && letters.includes(letter));
  if (!alphabet) return `${label}1`;
  const next = alphabet.at(alphabet.indexOf(letter) + 1);
  return next ? stem + next : (stem ? nextLabel(stem) : alphabet[0]) + alphabet[0];
}

/** @param {string} first @param {Set<string>} used */
function takeLabel(first, used) {
  let label = first;
  for (let tries = 0; tries < used.size && used.has(label); tries += 1) label = nextLabel(label);
  used.add(label);
  return label;
}

/**
 * Returns seats for the empty places of the box. Beside a row they go on with its label and its numbers; elsewhere they
 * make new rows, in the section and the zone of the nearest one.
 * @param {Seat[]} seats
 * @param {Box} box
 */
export function newBlock(seats, box) {
  const corner = { x: box.left + PITCH.x / 2, y: box.top + PITCH.y / 2 };
  const nearest = [...seats].sort((a, b) => Math.abs(a.y - corner.y) - Math.abs(b.y - corner.y)).at(0);
  const labels = new Set(seats.filter((seat) => seat.section === nearest?.section).map((seat) => seat.row));
  /** @type {Seat[]} */
  const block = [];
  for (let y = corner.y; y < box.bottom; y += PITCH.y) {
    const level = seats.filter((seat) => Math.abs(seat.y - y) < SEAT_SIZE);
    const { section, row, zone, line } = level.find((seat) => Math.abs(seat.y - y) < SEAT_SIZE / 2) ?? {
      section: nearest?.section ?? "",
      row: takeLabel(nearest?.row ?? "A", labels),
      zone: nearest?.zone ?? 0,
      line: String(Math.random()),
    };
    const numbers = new Set(seats.filter((it) => it.section === section && it.row === row).map((it) => it.number));
    let number = "1";
    for (let x = corner.x; x < box.right; x += PITCH.x) {
      if (level.some((seat) => Math.abs(seat.x - x) < SEAT_SIZE)) continue;
      number = takeLabel(number, numbers);
      block.push({ id: "", section, row, number, zone, kind: "standard", x, y, line });
    }
  }
  return block;
}

/** Rows at one height get one label. @param {Seat[]} seats @param {string} first @param {number} step 1 or -1 */
export function labelRows(seats, first, step) {
  const rows = groups(seats, (seat) => seat.line + rowOf(seat)).map((members) => ({
    members,
    y: members.reduce((sum, seat) => sum + seat.y, 0) / members.length,
  }));
  rows.sort((a, b) => step * (a.y - b.y));
  let label = first;
  rows.forEach(({ members, y }, at) => {
    if (at > 0 && Math.abs(y - rows[at - 1].y) >= SEAT_SIZE / 2) label = nextLabel(label);
    for (const seat of members) seat.row = label;
  });
}

/** @param {Seat[]} seats @param {string} first @param {number} step A negative one counts from the right. */
export function numberSeats(seats, first, step) {
  for (const row of groups(seats, rowOf)) {
    let number = first;
    for (const seat of row.sort((a, b) => step * (a.x - b.x || a.y - b.y))) {
      seat.number = number;
      for (let skipped = 0; skipped < Math.abs(step); skipped += 1) number = nextLabel(number);
    }
  }
}

/** Returns the index of the zone, which is added if it is new. @param {Zone[]} zones @param {string} name @param {string[]} colours */
export function zoneNamed(zones, name, colours) {
  const known = zones.findIndex((zone) => zone.name === name);
  if (known >= 0) return known;
  const key = takeLabel(name, new Set(zones.map((zone) => zone.key)));
  return zones.push({ key, name, colour: colours[zones.length % colours.length] }) - 1;
}
