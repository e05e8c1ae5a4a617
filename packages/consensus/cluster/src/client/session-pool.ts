/**
 * Client sessions, in which a repeated write is applied only once: see `../sessions/sessions.ts`. A session
 * has one write at a time, so there are as many sessions as concurrent writes.
 */
import { randomBytes } from "node:crypto";
import type { MetadataFields } from "./connection.ts";
import { SESSION_COUNT_MAX } from "./limits.ts";

export class ClientSession {
  #id = newId();
  #seq = 0;

  /** Gives the next write a new number. */
  advance(): void {
    this.#seq += 1;
  }

  /** Starts a new session, because the cluster has forgotten this one. */
  restart(): void {
    this.#id = newId();
    this.#seq = 1;
  }

  get metadata(): MetadataFields {
    return { "lattice-session": this.#id, "lattice-seq": String(this.#seq) };
  }
}

export class SessionPool {
  /** The most recently used session is reused first, so that few stay active. */
  readonly #idle: ClientSession[] = [];
  readonly #waiting: ((session: ClientSession) => void)[] = [];
  #count = 0;

  async use<T>(body: (session: ClientSession) => Promise<T>): Promise<T> {
    const session = await this.#take();
    session.advance();
    try {
      return await body(session);
    } finally {
      this.#give(session);
    }
  }

  async #take(): Promise<ClientSession> {
    const idle = this.#idle.pop();
    if (idle !== undefined) return idle;
    if (this.#count === SESSION_COUNT_MAX) return await new Promise((resolve) => this.#waiting.push(resolve));
    this.#count += 1;
    return new ClientSession();
  }

  #give(session: ClientSession): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#idle.push(session);
    else next(session);
  }
}

function newId(): string {
  return randomBytes(16).toString("hex");
}
