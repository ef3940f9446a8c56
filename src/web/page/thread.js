// Calls the engine in a worker. To cancel is to end the worker: a page from a file has no shared memory for a flag.

/** @import {News} from "./types.js" */
/** @import {Calls} from "./worker.js" */

/** @type {{module: WebAssembly.Module, script: string}} */
let engine;

/** @param {string} id That of an element which `build.js` has filled with JSON. */
export function embedded(id) {
  return JSON.parse(document.getElementById(id)?.textContent ?? "");
}

/** Must be done before the first call. All workers share the compiled code. */
export async function compileEngine() {
  const text = atob(embedded("engine"));
  const packed = new Uint8Array(text.length);
  for (let index = 0; index < text.length; index++) packed[index] = text.charCodeAt(index);
  const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"));
  engine = {
    module: await WebAssembly.compile(await new Response(stream).arrayBuffer()),
    script: URL.createObjectURL(new Blob([embedded("worker")], { type: "text/javascript" })),
  };
}

/** After its worker has ended, the next call starts another. */
export class Thread {
  /**
   * @param {string} name For a debugger.
   * @param {(news: News) => void} [onNews]
   */
  constructor(name, onNews) {
    this.name = name;
    this.onNews = onNews;
    /** @type {Worker | undefined} */
    this.worker = undefined;
    /** @type {Map<number, {resolve: (value: never) => void, reject: (error: Error) => void}>} */
    this.calls = new Map();
    this.lastId = 0;
  }

  /**
   * @template {keyof Calls} Name
   * @param {Name} name
   * @param {Parameters<Calls[Name]>} values
   * @returns {Promise<Awaited<ReturnType<Calls[Name]>>>}
   */
  call(name, ...values) {
    return new Promise((resolve, reject) => {
      const id = ++this.lastId;
      this.worker ??= this.start();
      this.calls.set(id, { resolve, reject });
      this.worker.postMessage({ id, name, values });
    });
  }

  /** Unfinished calls never return. */
  end() {
    this.worker?.terminate();
    this.worker = undefined;
    this.calls.clear();
  }

  /** An idle worker is kept, since a new one takes a while to warm up. */
  cancel() {
    if (this.calls.size > 0) this.end();
  }

  start() {
    const worker = new Worker(engine.script, { name: this.name });
    worker.postMessage({ module: engine.module });
    worker.onmessage = ({ data }) => {
      if (worker === this.worker) this.receive(data);
    };
    worker.onerror = (event) => {
      event.preventDefault();
      if (worker === this.worker) this.crash(event.message ?? "the browser did not start its worker");
    };
    return worker;
  }

  /** @param {News & {id?: number, value: never, refusal?: string}} message */
  receive({ id, value, refusal, ...news }) {
    if (news.crash) return this.crash(news.crash);
    if (id === undefined) return this.onNews?.(news);
    const call = this.calls.get(id);
    this.calls.delete(id);
    if (refusal === undefined) call?.resolve(value);
    else call?.reject(new Error(refusal));
  }

  /** @param {string} cause */
  crash(cause) {
    const crash = `hadr failed on this file, which may be damaged or too large for the browser (${cause}).`;
    for (const { reject } of this.calls.values()) reject(new Error(crash));
    this.end();
    this.onNews?.({ crash });
  }
}
