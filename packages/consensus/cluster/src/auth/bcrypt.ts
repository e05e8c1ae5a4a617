/** Computes bcrypt in a thread, which runs only while there is work. bcrypt uses the first 72 bytes of a password. */
import { Worker } from "node:worker_threads";
import { LatticeError } from "@lattice/model";
import { BCRYPT_IDLE_MS } from "./limits.ts";

export type BcryptRequest =
  | { readonly password: string; readonly cost: number }
  | { readonly password: string; readonly hash: string };

let thread: BcryptThread | undefined;

export function bcryptHash(password: string, cost: number): Promise<string> {
  return ask({ password, cost }) as Promise<string>;
}

export function bcryptMatches(password: string, hash: string): Promise<boolean> {
  return ask({ password, hash }) as Promise<boolean>;
}

function ask(request: BcryptRequest): Promise<unknown> {
  if (thread?.isOpen !== true) thread = new BcryptThread();
  return thread.ask(request);
}

class BcryptThread {
  isOpen = true;
  readonly #worker: Worker;
  readonly #waiting: PromiseWithResolvers<unknown>[] = [];
  #idleTimer: NodeJS.Timeout | undefined;

  constructor() {
    const isSource = import.meta.url.endsWith(".ts");
    const file = new URL(`./bcrypt-worker.${isSource ? "ts" : "js"}`, import.meta.url);
    // The flags of the program, such as its loaders, are not meant for this thread.
    this.#worker = new Worker(file, { execArgv: [] });
    this.#worker.on("message", (answer) => this.#answered(answer));
    this.#worker.on("error", (error) => this.#end(error));
    this.#worker.on("exit", () => this.#end(undefined));
  }

  ask(request: BcryptRequest): Promise<unknown> {
    const answer = Promise.withResolvers<unknown>();
    this.#waiting.push(answer);
    clearTimeout(this.#idleTimer);
    this.#worker.ref();
    this.#worker.postMessage(request);
    return answer.promise;
  }

  #answered(answer: unknown): void {
    this.#waiting.shift()?.resolve(answer);
    if (this.#waiting.length > 0) return;
    this.#worker.unref();
    this.#idleTimer = setTimeout(() => this.#end(undefined), BCRYPT_IDLE_MS).unref();
  }

  #end(cause: unknown): void {
    this.isOpen = false;
    void this.#worker.terminate();
    for (const { reject } of this.#waiting.splice(0))
      reject(new LatticeError("internal", "the thread that checks passwords has ended", { cause }));
  }
}
