// The views of `hadr serve` for one file, with its workspace in a worker.

import { button, element } from "../../view/page/player/dom.js";
import { LiveHost } from "../../view/page/player/live.js";
import { linkLogo } from "./screen.js";
import { WorkerTransport } from "./transport.js";

/** @import {Editing} from "../../view/page/player/types.js" */

export class Viewer {
  /**
   * @param {string} name
   * @param {{result?: Uint8Array, editing?: Editing, goHome: () => void, restart: () => void}} options
   */
  constructor(name, { result, editing, goHome, restart }) {
    this.node = element("div");
    this.node.id = "replay";
    /** @type {() => void} */
    const onCrash = () =>
      this.host.frame.say("The engine has stopped. Nothing is lost.", button("plain", restart, "Restart"));
    this.transport = new WorkerTransport(name, result, onCrash);
    this.host = new LiveHost(this.node, this.transport, editing);
    this.host.frame.commands.prepend(button("save", goHome, "Open…"));
    linkLogo(this.node, goHome);
    this.host.frame.showView("Verdicts");
  }

  close() {
    this.host.player.pause();
    this.transport.close();
  }
}
