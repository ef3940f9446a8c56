// Reaches a workspace in a worker, and runs the jobs that it asks for in further workers.

import { reasonOf } from "../../view/page/player/requests.js";
import { Thread } from "./thread.js";

/** @import {Progress, Transport, WorkspaceStatus} from "../../view/page/player/types.js" */
/** @import {Job, State} from "./types.js" */
/** @typedef {{thread: Thread, key?: string, progress: Progress | null}} Lane */

export class WorkerTransport {
  /**
   * @param {string} name
   * @param {Uint8Array | undefined} result A saved one, in place of a scenario.
   * @param {() => void} onCrash The workspace is gone, and only a new transport has another.
   */
  constructor(name, result, onCrash) {
    this.onCrash = onCrash;
    /** @type {{onStatus: (status: WorkspaceStatus) => void, onLost: (reason: string) => void} | undefined} */
    this.listener = undefined;
    /** @type {State["status"] | undefined} */
    this.status = undefined;
    /** @type {Lane[]} */
    this.lanes = [];
    /** Why it no longer answers. */
    this.ended = "";
    this.workspace = new Thread("workspace", ({ state, crash }) => {
      if (state) this.follow(state);
      if (crash) this.lose(crash);
    });
    this.workspace.call("open", name, result).catch((error) => this.lose(reasonOf(error)));
  }

  /** @type {Transport["listen"]} */
  listen(onStatus, onLost) {
    this.listener = { onStatus, onLost };
  }

  /** @type {Transport["request"]} */
  async request(route, query) {
    if (this.ended) throw new Error(this.ended);
    const { status, content_type, body } = await this.workspace.call("answer", route, String(query));
    return new Response(body, { status, headers: { "Content-Type": content_type } });
  }

  /**
   * Undefined if the workspace is lost.
   * @param {string} text
   */
  async edit(text) {
    return this.ended ? undefined : this.workspace.call("edit", text).catch(() => undefined);
  }

  /** @param {string} text The scenario before its changes. */
  async compareWith(text) {
    if (!this.ended) await this.workspace.call("compareWith", text).catch(() => undefined);
  }

  close(reason = "The file was closed.") {
    this.ended = reason;
    this.workspace.end();
    for (const { thread } of this.lanes) thread.end();
  }

  /** @param {string} reason */
  lose(reason) {
    if (this.ended) return;
    this.close(reason);
    this.listener?.onLost(reason);
    this.onCrash();
  }

  /** @param {State} state */
  follow({ status, jobs }) {
    this.status = status;
    for (const [index, job] of jobs.entries()) {
      const lane = this.lanes[index] ?? this.addLane();
      if (lane.key === job?.key) continue;
      lane.thread.cancel();
      lane.key = job?.key;
      lane.progress = null;
      if (job) this.run(index, lane.thread, job);
    }
    this.announce();
  }

  addLane() {
    const thread = new Thread(`lane ${this.lanes.length}`, ({ progress }) => {
      lane.progress = progress ?? null;
      this.announce();
    });
    /** @type {Lane} */
    const lane = { thread, progress: null };
    this.lanes.push(lane);
    return lane;
  }

  /**
   * @param {number} lane
   * @param {Thread} thread
   * @param {Job} job
   */
  run(lane, thread, { key, input }) {
    const reported = thread.call("run", input).then(
      (outcome) => this.workspace.call("finish", lane, key, outcome),
      (error) => this.workspace.call("fail", lane, key, reasonOf(error)),
    );
    reported.catch((error) => this.lose(reasonOf(error)));
  }

  announce() {
    if (this.status) this.listener?.onStatus({ ...this.status, progress: this.lanes[0]?.progress ?? null });
  }
}
