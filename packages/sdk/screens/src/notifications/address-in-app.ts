/** Gives a toast the link that the service worker gives to the notification of the same notice. */

/**
 * Returns the whole address of a notice's `url`, or undefined if that leads out of the app. The sender chooses it, and
 * could link to a false sign-in. If the app starts at `/club/`, both `/tasks/7` and `/club/tasks/7` give the second.
 * Without a `start`, the app has the whole site, and a `url` that begins with `?` or `#` continues the path of `page`.
 */
export function addressInApp(url: string | undefined, page: URL, start?: string): string | undefined {
  if (!url) return undefined;
  try {
    const from = new URL(start ?? page.pathname, page);
    const base = new URL(start === undefined ? "/" : ".", from).href;
    const candidates = [url, url.replace(/^\/(?![/\\])/, "./")].map((each) => new URL(each, from).href);
    // A comparison of origins would also let `blob:` addresses pass.
    return candidates.find((href) => href.startsWith(base));
  } catch {
    // A malformed address leads nowhere.
    return undefined;
  }
}

/** Makes an address name this team, whatever team the sender has put into it. */
export function inTeam(address: URL, id: string): string {
  const named = new URL(address);
  named.searchParams.set("team", id);
  return named.href;
}

/** Returns the scope of the Vite plugin's service worker, which is the app's base. Only a build has one. */
export function workerScope(): string | undefined {
  const script = document.querySelector<HTMLScriptElement>('script[src$="register-service-worker.js"]');
  return script ? new URL(".", script.src).href : undefined;
}
