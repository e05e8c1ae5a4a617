/** The service worker of a built app. Its text is copied into the build, so it can use nothing outside its function. */

export interface Build {
  readonly version: string;
  /** Of all files, relative to the worker. */
  readonly paths: readonly string[];
}

/** TypeScript's own types for workers cannot be in one program with those for Node. */
interface WorkerScope {
  readonly registration: { readonly scope: string };
  readonly clients: { claim(): Promise<void> };
  readonly caches: {
    open(name: string): Promise<{ put(url: string, response: Response): Promise<void> }>;
    match(url: string, options: { cacheName: string; ignoreVary: boolean }): Promise<Response | undefined>;
    keys(): Promise<string[]>;
    delete(name: string): Promise<boolean>;
  };
  skipWaiting(): Promise<void>;
  addEventListener(name: string, listener: (event: WorkerEvent) => void): void;
}

interface WorkerEvent {
  readonly request: Request;
  waitUntil(work: Promise<void>): void;
  respondWith(response: Promise<Response>): void;
}

export function serviceWorker(self: WorkerScope, { version, paths }: Build): void {
  /** After this time without an answer, a page starts from its copy. */
  const NETWORK_MS = 2_000;
  /** Tabs that are open since before an update still load the scripts of their own build. */
  const BUILD_COUNT_MAX = 3;
  const { caches } = self;
  const { scope } = self.registration;
  const prefix = `lattice ${scope} `;
  const cacheName = prefix + version;

  self.addEventListener("install", (event) => event.waitUntil(install()));
  self.addEventListener("activate", (event) => event.waitUntil(activate()));
  self.addEventListener("fetch", (event) => {
    const { request } = event;
    if (request.method !== "GET" || !request.url.startsWith(scope) || request.headers.has("range")) return;
    // A script's own request, such as to an API, has no destination.
    const isOfBuild = request.destination !== "" || paths.includes(request.url.slice(scope.length));
    if (request.mode === "navigate") {
      event.respondWith(page(request));
      event.waitUntil(restore());
    } else if (isOfBuild) event.respondWith(file(request));
  });

  /** If a file is missing, the previous build stays, and the browser tries again at the next visit. */
  async function install(): Promise<void> {
    const responses = await Promise.all(paths.map(download));
    const cache = await caches.open(cacheName);
    await Promise.all(paths.map((path, at) => cache.put(scope + path, responses[at]!)));
    await self.skipWaiting();
  }

  /** WebKit can clear a site's data and keep its worker, which then never installs again. */
  async function restore(): Promise<void> {
    // After a failure, the next visit tries again.
    if (!(await caches.keys()).includes(cacheName)) await install().catch(() => undefined);
  }

  async function download(path: string): Promise<Response> {
    const response = await fetch(scope + path, { cache: "no-cache" });
    // Many hosts answer with the page if they lack a file.
    const isPage = response.headers.get("content-type")?.startsWith("text/html") === true;
    if (!response.ok || (isPage && /\.(js|css)$/.test(path))) throw new Error(`the host lacks ${path}`);
    // Browsers refuse to show a response that was redirected, so this is a copy.
    return new Response(await response.blob(), { headers: response.headers });
  }

  async function activate(): Promise<void> {
    const older = (await caches.keys()).filter((name) => name.startsWith(prefix) && name !== cacheName);
    await Promise.all(older.slice(0, 1 - BUILD_COUNT_MAX).map((name) => caches.delete(name)));
    await self.clients.claim();
  }

  /** The network comes first, so that a reload shows the newest build. */
  async function page(request: Request): Promise<Response> {
    const fetched = fetch(request);
    const copy = await kept(request.url.replace(/[?#].*/, "").replace(/\/$/, "/index.html"));
    // Any other path may be the host's, such as a login that takes its time. Only if the host is gone is it a route of the app.
    if (copy === undefined) {
      // Without a copy, the browser gets the error below.
      const answer = await fetched.catch(() => undefined);
      const isGone = answer === undefined || answer.status >= 502;
      return (isGone ? await kept(`${scope}index.html`) : undefined) ?? fetched;
    }
    const late = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), NETWORK_MS));
    // Offline, the copy answers.
    const response = await Promise.race([fetched, late]).catch(() => undefined);
    return response !== undefined && response.status < 500 ? response : copy;
  }

  async function file(request: Request): Promise<Response> {
    return (await kept(request.url)) ?? (await keptEarlier(request.url)) ?? fetch(request);
  }

  function kept(url: string, name = cacheName): Promise<Response | undefined> {
    return caches.match(url, { cacheName: name, ignoreVary: true });
  }

  async function keptEarlier(url: string): Promise<Response | undefined> {
    const names = (await caches.keys()).filter((name) => name.startsWith(prefix));
    return (await Promise.all(names.map((name) => kept(url, name)))).findLast(Boolean);
  }
}
