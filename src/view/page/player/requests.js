// Asks the workspace about the chosen design. A string in place of an answer says why there is none.

/** @import {Transport} from "./types.js" */

/** The status when an edit, a later request or the user has ended the work. */
const SUPERSEDED = 409;
const RETRY_MILLISECONDS = 300;

export class Requests {
  /**
   * @param {Transport} transport
   * @param {() => {variant: string, settings: string[]}} choice
   */
  constructor(transport, choice) {
    this.transport = transport;
    this.choice = choice;
    /** @type {Map<string, number>} By route: how often it was asked. Only the last answer counts. */
    this.turns = new Map();
  }

  /**
   * The JSON of a quick route. Undefined if the route has been asked again meanwhile.
   * @template Answer
   * @param {string} route
   * @param {Record<string, string>} [parameters]
   * @returns {Promise<Answer | string | undefined>}
   */
  async ask(route, parameters) {
    const turn = this.nextTurn(route);
    // Two tabs cancel each other's replay until one waits long enough.
    for (let pause = RETRY_MILLISECONDS; this.isCurrent(route, turn); pause *= 2) {
      const answer = await this.send(route, parameters, (response) => response.json());
      if (answer !== undefined) return this.isCurrent(route, turn) ? answer : undefined;
      await new Promise((resolve) => setTimeout(resolve, pause));
    }
    return undefined;
  }

  /**
   * The JSON of long work, which is not taken up again once it has been stopped.
   * @template Answer
   * @param {string} route
   * @param {Record<string, string>} parameters
   * @returns {Promise<Answer | string>}
   */
  async compute(route, parameters) {
    return (await this.send(route, parameters, (response) => response.json())) ?? "The work was stopped.";
  }

  /**
   * @param {string} route
   * @param {Record<string, string>} [parameters]
   */
  async file(route, parameters) {
    const content = await this.send(route, parameters, (response) => response.blob());
    return content ?? "The work was stopped, or the scenario has changed.";
  }

  /** @param {string} route */
  nextTurn(route) {
    const turn = (this.turns.get(route) ?? 0) + 1;
    this.turns.set(route, turn);
    return turn;
  }

  /**
   * @param {string} route
   * @param {number} turn
   */
  isCurrent(route, turn) {
    return this.turns.get(route) === turn;
  }

  /**
   * Undefined if the work was ended.
   * @template Body
   * @param {string} route
   * @param {Record<string, string> | undefined} parameters
   * @param {(response: Response) => Promise<Body>} read
   */
  async send(route, parameters, read) {
    const { variant, settings } = this.choice();
    const query = new URLSearchParams({ variant, ...parameters });
    for (const setting of settings) query.append("set", setting);
    try {
      const response = await this.transport.request(route, query);
      if (response.status === SUPERSEDED) return undefined;
      return response.ok ? await read(response) : await response.text();
    } catch (error) {
      return reasonOf(error);
    }
  }
}

/** @param {unknown} error */
export function reasonOf(error) {
  return error instanceof Error ? error.message : String(error);
}
