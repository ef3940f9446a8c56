// The engine in a worker. The first message is the compiled module, and each later one a call.

import * as engine from "hadr-engine";

/** @import {Choices, Imported, Plan, Step} from "../../view/page/player/types.js" */
/** @import {Checked, Input, Recognized, Schema} from "./types.js" */
/** @typedef {typeof CALLS} Calls */

const PROGRESS_MILLISECONDS = 100;

/** @type {engine.Session} Set by the call `open`, in the one worker that holds the workspace. */
let session;
/** @type {Map<engine.Reply, (ready: engine.Reply) => void>} */
const waiting = new Map();
let lastProgress = 0;
let panic = "";

const CALLS = {
  /** @type {(file: Input) => Recognized} */
  recognize: ({ name, bytes }) => JSON.parse(engine.recognize(name, bytes)),
  /** @type {() => Schema} */
  schema: () => JSON.parse(engine.schema()),
  /** @type {(plan: Plan, step: Step) => Plan} */
  revise: (plan, step) => JSON.parse(engine.revise(JSON.stringify(plan), JSON.stringify(step))),
  /** @type {(plan: Plan, earlier: string) => Plan} */
  replay: (plan, earlier) => JSON.parse(engine.replay(JSON.stringify(plan), earlier)),
  /** @type {(plan: Plan) => [answered: string, positions: number[]]} */
  comparison: (plan) => JSON.parse(engine.comparison(JSON.stringify(plan))),
  run: engine.run,

  /** @type {(files: Input[], choices: Partial<Choices>) => Imported} */
  import: (files, choices) => {
    const inputs = new engine.Import();
    for (const { name, bytes } of files) inputs.add(name, bytes);
    return JSON.parse(inputs.run(JSON.stringify(choices)));
  },

  /** @type {(name: string, result?: Uint8Array) => void} */
  open: (name, result) => {
    session = new engine.Session(name, result);
  },
  /** @type {engine.Session["compareWith"]} */
  compareWith: (text) => session.compareWith(text),
  /** @type {(text: string) => Checked} */
  edit: (text) => JSON.parse(session.edit(text)),
  /** @type {engine.Session["finish"]} */
  finish: (lane, key, outcome) => session.finish(lane, key, outcome),
  /** @type {engine.Session["fail"]} */
  fail: (lane, key, reason) => session.fail(lane, key, reason),

  /**
   * @param {string} route
   * @param {string} query
   */
  async answer(route, query) {
    /** @type {engine.Reply} */
    const reply = await new Promise((resolve) => waiting.set(session.answer(route, query), resolve));
    const answer = reply.render();
    const { status, content_type, body } = answer;
    answer.free();
    return { status, content_type, body };
  },
};

// The engine calls these.
Object.assign(self, {
  /** @param {string} json */
  reportProgress(json) {
    if (performance.now() - lastProgress < PROGRESS_MILLISECONDS) return;
    lastProgress = performance.now();
    postMessage({ progress: JSON.parse(json) });
  },
  /** @param {string} message */
  reportPanic(message) {
    panic = message;
  },
});

/** Any call can change the jobs, and make replies ready. */
function publish() {
  postMessage({ state: JSON.parse(session.state()) });
  for (const [reply, resolve] of waiting) {
    if (!reply.isReady()) continue;
    waiting.delete(reply);
    resolve(reply);
  }
}

/** @param {MessageEvent<{module?: WebAssembly.Module, id: number, name: keyof Calls, values: unknown[]}>} event */
self.onmessage = async ({ data: { module, id, name, values } }) => {
  try {
    if (module) return engine.initSync({ module });
    const value = Reflect.apply(CALLS[name], undefined, values);
    if (session) publish();
    postMessage({ id, value: await value });
  } catch (error) {
    postMessage(typeof error === "string" ? { id, refusal: error } : { crash: panic || String(error) });
  }
};
