/** Keeps the files of the page, so that it starts offline. A new version takes over once all tabs are closed. */

/** Both are set by build.ts. */
declare const FILES: readonly string[];
declare const VERSION: string;

/** The types of workers conflict with those of pages, so this declares the few that it needs. */
interface WorkerEvent {
  readonly request: Request;
  waitUntil(work: Promise<unknown>): void;
  respondWith(response: Promise<Response>): void;
}
const worker = self as unknown as {
  readonly registration: ServiceWorkerRegistration;
  addEventListener(kind: "install" | "activate" | "fetch", listener: (event: WorkerEvent) => void): void;
};

const PREFIX = `todo ${worker.registration.scope} `;
const CACHE = PREFIX + VERSION;

worker.addEventListener("install", (event) => event.waitUntil(keepFiles()));
worker.addEventListener("activate", (event) => event.waitUntil(dropOldVersions()));
worker.addEventListener("fetch", (event) => event.respondWith(answer(event.request)));

async function keepFiles(): Promise<void> {
  const cache = await caches.open(CACHE);
  await cache.addAll(["./", ...FILES].map((file) => new Request(file, { cache: "reload" })));
}

async function dropOldVersions(): Promise<void> {
  for (const name of await caches.keys())
    if (name.startsWith(PREFIX) && name !== CACHE) await caches.delete(name);
}

async function answer(request: Request): Promise<Response> {
  return (await caches.match(request, { cacheName: CACHE, ignoreSearch: true })) ?? (await fetch(request));
}
