// Reads EAN-13, UPC-A and EAN-8 from a camera's picture, for browsers that cannot. It runs on the phone, since there may be no line.

// The widths of each digit's four stripes, in sevenths. The left half of an EAN-13 has some of them mirrored.
const DIGITS = ["3211", "2221", "2122", "1411", "1132", "1231", "1114", "1312", "1213", "3112"].map((it) => [...it].map(Number));
// Which of them are mirrored gives the first digit.
const MIRRORED = ["000000", "001011", "001101", "001110", "010011", "011001", "011100", "010101", "010110", "011010"];
const LINES = 15;
// A check digit alone lets one misreading in ten through.
const AGREEING = 3;
// In stripes' widths, summed over a digit.
const ERROR_MAX = 1.5;
const CONTRAST_MIN = 30;

const sum = (numbers) => numbers.reduce((all, one) => all + one, 0);

// Light and dark in turn, light first. Edges lie between pixels, where the brightness crosses the middle of its surroundings.
function stripes(line) {
  const reach = Math.ceil(line.length / 30);
  const above = line.map((value, x) => {
    const near = line.slice(Math.max(0, x - reach), x + reach);
    const [darkest, lightest] = [Math.min(...near), Math.max(...near)];
    return lightest - darkest < CONTRAST_MIN ? 1 : value - (darkest + lightest) / 2;
  });
  const edges = above[0] < 0 ? [0, 0] : [0];
  for (let x = 1; x < above.length; x++) {
    if (above[x] < 0 !== above[x - 1] < 0) edges.push(x - above[x] / (above[x] - above[x - 1]));
  }
  return [...edges.slice(1), line.length].map((edge, nth) => edge - edges[nth]);
}

function digit(widths) {
  const unit = sum(widths) / 7;
  const fits = DIGITS.flatMap((pattern, value) => [pattern, [...pattern].reverse()].map((stripes, mirrored) => {
    return { value, mirrored, error: sum(stripes.map((width, nth) => Math.abs(width - widths[nth] / unit))) };
  }));
  return fits.reduce((best, fit) => (fit.error < best.error ? fit : best));
}

// `half`: the digits on each side of the middle guard.
function code(widths, first, half) {
  const count = 11 + 8 * half;
  const bars = widths.slice(first, first + count);
  const unit = sum(bars) / (11 + 14 * half);
  const guards = [0, 1, 2, count - 3, count - 2, count - 1, ...[0, 1, 2, 3, 4].map((nth) => 3 + 4 * half + nth)];
  const hasMargins = widths[first - 1] > 4 * unit && widths[first + count] > 4 * unit;
  if (!hasMargins || guards.some((nth) => Math.abs(bars[nth] / unit - 1) > 0.7)) return null;
  const starts = Array.from({ length: 2 * half }, (_, nth) => 3 + 4 * nth + (nth < half ? 0 : 5));
  const digits = starts.map((start) => digit(bars.slice(start, start + 4)));
  const lead = MIRRORED.indexOf(digits.slice(0, half).map((it) => it.mirrored).join("").padEnd(6, "0"));
  if (lead < 0 || (half === 4 && lead > 0) || digits.some((it, nth) => it.error > ERROR_MAX || (nth >= half && it.mirrored))) return null;
  const values = [...(half === 6 ? [lead] : []), ...digits.map((it) => it.value)];
  return sum(values.map((value, nth) => value * ((values.length - nth) % 2 ? 1 : 3))) % 10 === 0 ? values.join("") : null;
}

function read(line) {
  const widths = stripes(line);
  for (let first = 1; first < widths.length; first += 2) {
    const found = code(widths, first, 6) ?? code(widths, first, 4);
    if (found) return found;
  }
  return null;
}

// The part of the browser's BarcodeDetector that the page uses. The bars must stand upright.
export class Bars {
  #canvas = document.createElement("canvas").getContext("2d", { willReadFrequently: true });

  async detect(video) {
    const width = Math.min(video.videoWidth, 1280);
    Object.assign(this.#canvas.canvas, { width, height: LINES });
    for (let y = 0; y < LINES; y++) {
      this.#canvas.drawImage(video, 0, video.videoHeight * (0.25 + (0.5 * y) / LINES), video.videoWidth, 2, 0, y, width, 1);
    }
    const [{ data }, votes] = [this.#canvas.getImageData(0, 0, width, LINES), new Map()];
    for (let y = 0; y < LINES; y++) {
      const line = Array.from({ length: width }, (_, x) => data[4 * (y * width + x) + 1]);
      const found = read(line) ?? read(line.reverse());
      if (found) votes.set(found, (votes.get(found) ?? 0) + 1);
    }
    return [...votes].filter(([, count]) => count >= AGREEING).map(([rawValue]) => ({ rawValue }));
  }
}
