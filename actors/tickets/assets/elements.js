// What the scripts of plans share: typed access to the page, the arrow keys, and sending a plan to the server.

/** @typedef {{ x: number, y: number }} Point */

/** @type {Record<string, Point | undefined>} */
export const ARROWS = {
  ArrowLeft: { x: -1, y: 0 },
  ArrowRight: { x: 1, y: 0 },
  ArrowUp: { x: 0, y: -1 },
  ArrowDown: { x: 0, y: 1 },
};

/**
 * @template {Element} T
 * @param {string} selector
 * @param {new () => T} type
 * @param {ParentNode} within
 */
export function all(selector, type, within = document) {
  return /** @type {T[]} */ ([...within.querySelectorAll(selector)].filter((element) => element instanceof type));
}

/**
 * @template {Element} T
 * @param {string} selector
 * @param {new () => T} type
 * @param {ParentNode} within
 */
export function one(selector, type, within = document) {
  const element = within.querySelector(selector);
  if (element instanceof type) return element;
  throw new Error(`The page lacks ${selector}`);
}

/**
 * Returns the page to open next, or shows why the plan was refused.
 * @param {string} address
 * @param {BodyInit | undefined} body
 * @returns {Promise<string | undefined>}
 */
export async function sendPlan(address, body) {
  const refusal = one("#plan-refusal", HTMLElement);
  const sent = fetch(address, { method: "POST", body }).then((response) => response.json());
  const answer = await sent.catch(() => ({ text: refusal.dataset.noAnswer }));
  refusal.textContent = answer.text ?? "";
  refusal.hidden = Boolean(answer.page);
  return answer.page;
}
