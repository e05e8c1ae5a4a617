import type { Ticket } from "../../tables/tickets.ts";
import { runTables } from "./run-tables.ts";

declare class Worker {
  constructor(url: URL, options: { type: "module" });
  postMessage(message: unknown, transfer: []): void;
  addEventListener(
    type: "message",
    listener: (event: { data: never }) => void,
    options: { once: true },
  ): void;
}

let worker: Worker | undefined;

runTables({ fill: ({ batches }) => ask(batches), list: () => ask("list") });

/** The worker starts with the first call, as that of Lattice does. */
function ask<Answer>(request: Ticket[][] | "list"): Promise<Answer> {
  return new Promise((resolve) => {
    worker ??= new Worker(new URL("sqlite-worker.ts", import.meta.url), { type: "module" });
    worker.addEventListener("message", ({ data }) => resolve(data), { once: true });
    worker.postMessage(request, []);
  });
}
