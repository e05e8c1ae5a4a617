/** A host for the portable script, on a context of V8 that has only the language, and not its latest parts. */
import { randomBytes } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import { createContext, runInContext } from "node:vm";
import { onTestFinished } from "vitest";

/** What Hermes, or JavaScriptCore of iOS 16, lacks. */
export const OLDER_LANGUAGE = `
  for (const name of Reflect.ownKeys(Iterator.prototype)) if (name !== Symbol.iterator) delete Iterator.prototype[name];
  for (const name of ["Iterator", "console", "Intl", "WebAssembly", "DisposableStack", "AsyncDisposableStack", "SuppressedError", "FinalizationRegistry"]) delete globalThis[name];
  for (const name of ["union", "intersection", "difference", "isSubsetOf", "isSupersetOf", "isDisjointFrom"]) delete Set.prototype[name];
  for (const name of ["toSorted", "toReversed", "toSpliced", "with"]) delete Array.prototype[name];
  delete Array.fromAsync; delete Map.groupBy; delete Object.groupBy; delete Promise.withResolvers; delete Promise.try;
  delete String.prototype.isWellFormed; delete String.prototype.toWellFormed;`;

// oxlint-disable-next-line typescript/no-explicit-any -- It comes from another context, and a test checks it.
export type Foreign = any;

interface Answer {
  readonly value?: Foreign;
  readonly error?: { readonly code: string; readonly message: string };
  readonly isLast: boolean;
}

/** All engines share it, and it outlives them. */
const keychain = new Map<string, string | null>();

/** It ends with the test. */
export class BareEngine {
  readonly logged: string[] = [];
  readonly #context = createContext({ host: (message: Foreign[]) => this.#own(this.#serve(message)) });
  readonly #bytes = runInContext("Uint8Array", this.#context) as typeof Uint8Array;
  readonly #database: DatabaseSync;
  readonly #sockets = new Map<number, WebSocket>();
  readonly #calls: ((answer: Answer) => void)[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(script: string, database: string) {
    this.#database = new DatabaseSync(database);
    runInContext(OLDER_LANGUAGE, this.#context);
    runInContext(script, this.#context);
    onTestFinished(() => this.kill());
  }

  /** Resolves with the first answer that passes the test. `path` has dots. */
  call(
    object: number,
    path: string,
    given: unknown[] = [],
    { bytes = null as Uint8Array | null, test = (_: Foreign): boolean => true } = {},
  ): Promise<Foreign> {
    return new Promise((resolve, reject) => {
      const id = this.#calls.length;
      this.#calls.push(({ value, error }) => {
        if (error !== undefined) return reject(Object.assign(new Error(error.message), error));
        if (!test(value)) return;
        resolve(value);
        queueMicrotask(() => this.#tell("cancel", id));
      });
      this.#tell("call", id, JSON.stringify({ object, path: path.split("."), arguments: given }), bytes);
    });
  }

  kill(): void {
    Object.assign(this.#context, { receive() {}, host: () => 0 });
    clearTimeout(this.#timer);
    for (const socket of this.#sockets.values()) socket.close();
    if (this.#database.isOpen) this.#database.close();
  }

  #serve([name, first, second, third]: Foreign[]): unknown {
    if (name === "sql") return this.#database.prepare(first, { returnArrays: true }).all(...second);
    if (name === "random") return randomBytes(first);
    if (name === "inflate") return null;
    if (name === "now") return performance.now();
    if (name === "readKey") return keychain.get(first) ?? null;
    if (name === "wake") {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.#tell("wake"), first);
    } else if (name === "connect") this.#connect(first, second);
    else if (name === "writeKey") keychain.set(first, second);
    else if (name === "send") this.#sockets.get(first)!.send(second);
    else if (name === "close") this.#sockets.get(first)!.close();
    else if (name === "answer")
      this.#calls[first]!({ ...JSON.parse(second), ...(third && { value: third }) });
    else this.logged.push(first);
    return null;
  }

  #connect(id: number, url: string): void {
    const socket = Object.assign(new WebSocket(url), { binaryType: "arraybuffer" });
    socket.addEventListener("open", () => this.#tell("opened", id));
    socket.addEventListener("message", ({ data }) => this.#tell("data", id, new Uint8Array(data)));
    for (const type of ["error", "close"]) socket.addEventListener(type, () => this.#tell("closed", id));
    this.#sockets.set(id, socket);
  }

  #tell(...message: unknown[]): void {
    this.#context["receive"](this.#own(message));
  }

  #own(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((each) => this.#own(each));
    return value instanceof Uint8Array ? new this.#bytes(value) : value;
  }
}
