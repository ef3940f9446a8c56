// Starts the page of `hadr serve`, which reaches its workspace over HTTP.

import { LiveHost } from "./live.js";

/** @import {Transport} from "./types.js" */

const DISCONNECTED = "The server does not answer. If it was stopped, run hadr serve again, and open its new address.";

/** @type {Transport} */
const SERVER = {
  request: (route, query) => fetch(`${route}?${query}`).catch(() => Promise.reject(new Error(DISCONNECTED))),

  // Browsers allow six connections to a host, so a hidden tab frees its own. A new stream begins with the status.
  listen(onStatus, onLost) {
    /** @type {EventSource | undefined} */
    let events;
    const listenWhileVisible = () => {
      events?.close();
      if (document.hidden) return;
      events = new EventSource("events");
      events.addEventListener("message", ({ data }) => onStatus(JSON.parse(data)));
      events.addEventListener("error", () => onLost(DISCONNECTED));
    };
    document.addEventListener("visibilitychange", listenWhileVisible);
    listenWhileVisible();
  },
};

new LiveHost(document.getElementById("replay") ?? document.body, SERVER).frame.showView("Replay");
