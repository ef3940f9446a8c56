// The lines of the diagram: a band from each user group to the sites that serve it, and arrows between services.

import { setAttribute, shape } from "./dom.js";
import { BEFORE } from "./playback.js";

/** @import {TrackId, UserGroup} from "./types.js" */
/** @import {Context} from "./cards.js" */

/** @typedef {{left: number, right: number, top: number, bottom: number, middle: number}} Box */
/** @typedef {{node: SVGElement, draw: (time: number) => void}} Wire */

/**
 * Where the parts of the diagram are. None for one that is not drawn.
 * @typedef {object} Boxes
 * @property {(name: string) => Box | undefined} site
 * @property {(name: string) => Box | undefined} users
 * @property {(service: string, site: string | null) => Box | undefined} card
 * @property {Box[]} obstacles What an arrow must not cross.
 */

/** In pixels. */
const WIDEST_BAND = 20;
const ARROW = 5;
/** How far a detour stays from the rows, and from the sides of a box. */
const ROW_GAP = 10;
const SIDE_GAP = 3.5;
/** Dependencies without traffic that get a line. Those on hosts would hide all others. */
const SILENT_KINDS = new Set(["vote", "replication_store", "startup"]);

/**
 * @param {Context} context
 * @param {Boxes} boxes
 * @returns {Wire[]}
 */
export function wires(context, boxes) {
  return [...bands(context, boxes), ...silentArrows(context, boxes), ...trafficArrows(context, boxes)];
}

/**
 * @param {Context} context
 * @param {Boxes} boxes
 */
function bands(context, boxes) {
  const { playback } = context;
  const groups = playback.design.structure.users.filter(({ name }) => boxes.users(name));
  const routes = groups.flatMap((group) => {
    const destinations = entryRoutes(group, context);
    const from = boxes.users(group.name);
    return [...destinations(undefined).keys()].flatMap((site) => {
      const to = boxes.site(site);
      return from && to ? [{ group, site, from, to, destinations }] : [];
    });
  });

  return routes.map((route) => {
    const { group, site, from, to, destinations } = route;
    const arriving = routes.filter((other) => other.site === site).sort((a, b) => a.from.middle - b.from.middle);
    const spacing = (to.right - to.left) / (arriving.length + 1);
    const end = to.left + spacing * (arriving.indexOf(route) + 1);
    const bend = (from.bottom + to.top) / 2;
    const node = shape("path", {
      d: `M${from.middle} ${from.bottom}C${from.middle} ${bend} ${end} ${bend} ${end} ${to.top}`,
    });
    const largest = Math.max(...groups.filter(({ unit }) => unit === group.unit).map(({ count }) => count));
    const widest = Math.min(WIDEST_BAND, 0.8 * spacing, 140 / groups.length);
    const wasUsed = (destinations(BEFORE).get(site) ?? 0) > 0;
    const users = playback.users.get(group.name);

    const draw = (/** @type {number} */ time) => {
      const loads = destinations(time);
      const all = [...loads.values()].reduce((sum, load) => sum + load, 0);
      const { served = 0, degraded = 0 } = users ? playback.shares(users, time) : {};
      const amount = all > 0 ? ((served + degraded) * (loads.get(site) ?? 0)) / all : 0;
      const unused = wasUsed ? "lost" : "unused";
      setAttribute(node, "class", `band ${amount === 0 ? unused : degraded > served ? "degraded" : "served"}`);
      setAttribute(node, "stroke-width", amount > 0 ? Math.max(1.5, (widest * amount) / largest).toFixed(1) : "1.2");
    };
    return { node, draw };
  });
}

/**
 * A function from a time to the load that a user group sends to each site. Without a time, it has every such site.
 * @param {UserGroup} group
 * @param {Context} context
 */
function entryRoutes(group, { playback, layout }) {
  const needs = playback.design.structure.dependencies.filter(({ from }) => from.users === group.name);
  const others = new Set(needs.flatMap(({ kind, to }) => (kind === "entry" ? [] : to)));
  const listed = layout.entries.get(group.name) ?? [];
  // An operator can repoint users to a service that they do not name.
  const entries = [...playback.services].filter(([name]) => listed.includes(name) || !others.has(name));
  const direct = entries.flatMap(([name, { inbound }]) =>
    inbound.filter(({ from }) => from.users === group.name).map((flow) => ({ name, flow })),
  );

  return (/** @type {number | undefined} */ time) => {
    /** @type {Map<string, number>} */
    const loads = new Map();
    const amount = (/** @type {TrackId} */ id) => (time === undefined ? playback.peak(id) : playback.value(id, time));
    /** @type {(service: string, site: string | null, load: number) => void} */
    const add = (service, site, load) => {
      const members = layout.members.get(service);
      if (load === 0) return;
      if (!members) {
        const name = site ?? layout.services.get(service)?.site ?? "";
        loads.set(name, (loads.get(name) ?? 0) + load);
        return;
      }
      const onward = members.flatMap((name) => {
        const flows = playback.services.get(name)?.inbound.filter(({ from }) => from.service === service) ?? [];
        return flows.map((flow) => ({ name, site: flow.to_site, load: amount(flow.load) }));
      });
      const all = onward.reduce((sum, hop) => sum + hop.load, 0);
      for (const hop of all > 0 ? onward : []) add(hop.name, hop.site, (load * hop.load) / all);
    };
    for (const { name, flow } of direct) add(name, flow.to_site, amount(flow.load));
    return loads;
  };
}

/**
 * @param {Context} context
 * @param {Boxes} boxes
 */
function trafficArrows({ playback }, boxes) {
  /** @type {Wire[]} */
  const arrows = [];
  for (const [name, { inbound }] of playback.services) {
    for (const { from, from_site, to_site, load } of inbound) {
      const caller = from.service === undefined ? undefined : boxes.card(from.service, from_site);
      const callee = boxes.card(name, to_site);
      if (!caller || !callee || caller === callee) continue;
      const node = arrow(caller, callee, boxes.obstacles);
      const wasUsed = playback.value(load, BEFORE) > 0;
      const peak = playback.peak(load);
      const draw = (/** @type {number} */ time) => {
        const amount = playback.value(load, time);
        const state = amount > 0 ? (wasUsed ? "usual" : "rerouted") : wasUsed ? "lost" : "unused";
        setAttribute(node, "class", `arrow ${state}`);
        setAttribute(node, "stroke-width", (1 + (amount > 0 ? (wasUsed ? 0.6 : 1.6) * (amount / peak) : 0)).toFixed(1));
      };
      arrows.push({ node, draw });
    }
  }
  return arrows;
}

/**
 * @param {Context} context
 * @param {Boxes} boxes
 */
function silentArrows({ playback }, boxes) {
  return playback.design.structure.dependencies.flatMap(({ from, kind, to }) => {
    if (typeof kind !== "string" || !SILENT_KINDS.has(kind)) return [];
    const caller = boxes.card(from.service ?? "", null);
    const callee = boxes.card(to[0] ?? "", null);
    if (!caller || !callee || caller === callee) return [];
    const node = arrow(caller, callee, boxes.obstacles);
    node.setAttribute("class", "arrow silent");
    return [{ node, draw: () => {} }];
  });
}

/**
 * @param {Box} from
 * @param {Box} to
 * @param {Box[]} obstacles
 */
function arrow(from, to, obstacles) {
  const isBelow = to.top >= from.bottom;
  const isAbove = to.bottom <= from.top;
  const overlap = Math.min(from.right, to.right) - Math.max(from.left, to.left);
  const within = (/** @type {Box} */ box, /** @type {number} */ x) => {
    const inset = (box.right - box.left) / 4;
    return Math.min(Math.max(x, box.left + inset), box.right - inset);
  };
  const shared = Math.max(from.left, to.left) + overlap / 2;
  const startX = overlap > 24 ? shared : within(from, to.middle);
  const endX = overlap > 24 ? shared : within(to, from.middle);
  const startY = isAbove ? from.top : from.bottom;
  const tip = isBelow ? to.top : to.bottom;
  const base = isBelow ? tip - ARROW : tip + ARROW;
  // Within a row, an arrow dips below the cards between its ends.
  const bend = isBelow || isAbove ? (startY + base) / 2 : Math.max(from.bottom, to.bottom) + 15;
  const isClear =
    crossings(
      [startX, endX],
      [startY, bend, base],
      obstacles.filter((box) => box !== from && box !== to),
    ) === 0;
  const curve = { d: `M${startX} ${startY}C${startX} ${bend} ${endX} ${bend} ${endX} ${base}`, tip, base };
  const route = isClear ? curve : (detours(from, to, startX, endX, obstacles)[0] ?? curve);
  const points = `${endX},${route.tip} ${endX - 3.5},${route.base} ${endX + 3.5},${route.base}`;
  return shape("g", {}, shape("path", { d: route.d }), shape("polygon", { points }));
}

/**
 * The routes along the gaps between the boxes: first those with the fewest crossings, and then the shortest.
 * @param {Box} from
 * @param {Box} to
 * @param {number} startX
 * @param {number} endX
 * @param {Box[]} obstacles
 */
function detours(from, to, startX, endX, obstacles) {
  const routes = [];
  const gaps = new Set(obstacles.flatMap(({ left, right }) => [left - SIDE_GAP, right + SIDE_GAP]));
  for (const start of [from.bottom, from.top]) {
    for (const tip of [to.top, to.bottom]) {
      const first = start + (start === from.top ? -ROW_GAP : ROW_GAP) / 2;
      const side = tip === to.top ? -1 : 1;
      const [base, last] = [tip + side * ARROW, tip + side * ROW_GAP];
      for (const x of gaps) {
        const crossed =
          crossings([startX, x], [first], obstacles) +
          crossings([x], [first, last], obstacles) +
          crossings([x, endX], [last], obstacles);
        const length = Math.abs(x - startX) + Math.abs(last - first) + Math.abs(endX - x);
        routes.push({ d: `M${startX} ${start}V${first}H${x}V${last}H${endX}V${base}`, tip, base, crossed, length });
      }
    }
  }
  return routes.sort((a, b) => a.crossed - b.crossed || a.length - b.length);
}

/**
 * How many boxes meet the rectangle around these coordinates.
 * @param {number[]} xs
 * @param {number[]} ys
 * @param {Box[]} boxes
 */
function crossings(xs, ys, boxes) {
  const [left, right, top, bottom] = [Math.min(...xs), Math.max(...xs), Math.min(...ys) + 1, Math.max(...ys) - 1];
  return boxes.filter((box) => left < box.right && box.left < right && top < box.bottom && box.top < bottom).length;
}
