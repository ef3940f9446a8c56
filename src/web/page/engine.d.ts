// The exports of the crate, so that the page can be type-checked without building it. Strings are JSON, unless they
// are names or the text of a scenario. A refusal is thrown as a string.

declare module "hadr-engine" {
  export function initSync(options: { module: WebAssembly.Module }): void;
  export function recognize(name: string, bytes: Uint8Array): string;
  export function caption(name: string, text: string): string;
  export function schema(): string;
  export function revise(plan: string, step: string): string;
  export function replay(plan: string, earlier: string): string;
  export function comparison(plan: string): string;
  export function run(input: string): string;

  export class Import {
    add(name: string, bytes: Uint8Array): void;
    run(choices: string): string;
  }

  export class Session {
    constructor(name: string, result?: Uint8Array);
    compareWith(text: string): void;
    edit(text: string): string;
    answer(route: string, query: string): Reply;
    state(): string;
    finish(lane: number, key: string, outcome: string): void;
    fail(lane: number, key: string, reason: string): void;
  }

  export interface Reply {
    isReady(): boolean;
    render(): { status: number; content_type: string; body: Uint8Array<ArrayBuffer>; free(): void };
  }
}
