// The units of a load. A service without a capacity counts users and messages alike, and their sum means nothing.

/** @import {Service} from "./types.js" */
/** @import {Playback} from "./playback.js" */

/**
 * Whether the load of a service is a sum of different units.
 * @param {Playback} playback
 * @param {Service} service
 */
export function mixesUnits(playback, service) {
  return playback.mixedLoads.has(service.name);
}

/**
 * `12,000 users + 40 messages/s` for the load in one site. It is empty while a caller sends several units itself.
 * @param {Playback} playback
 * @param {Service} service
 * @param {string} site
 * @param {number} time
 */
export function loadByUnit(playback, service, site, time) {
  const callers = playback.mixedLoads.get(service.name) ?? [];
  /** @type {Map<string, number>} */
  const loads = new Map();
  for (const flow of playback.services.get(service.name)?.inbound ?? []) {
    const load = playback.value(flow.load, time);
    if (load === 0 || (flow.to_site ?? site) !== site) continue;
    const caller = callers.find(({ from }) => from.service === flow.from.service && from.users === flow.from.users);
    if (!caller) return "";
    loads.set(caller.unit, (loads.get(caller.unit) ?? 0) + load);
  }
  const largestFirst = [...loads].sort((a, b) => b[1] - a[1]);
  return largestFirst.map(([unit, load]) => `${playback.count(load)} ${unit}`).join(" + ");
}
