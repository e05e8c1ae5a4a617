/** Opens the link of a notification that was clicked, in a window of the app if there is one. */
import { LINK_ANSWER_MS } from "../push/limits.ts";
import type { LinkMessage } from "../push/follow-link.ts";
import type { Clients, WindowClient } from "./worker-scope.ts";

export async function openLink(
  clients: Clients,
  { url, scope }: { url: string; scope: string },
): Promise<void> {
  // The browser lists the window that last had the focus first.
  const all = await clients.matchAll({ type: "window", includeUncontrolled: true });
  const ofApp = all.filter((each) => each.url.startsWith(scope) && each.frameType !== "nested");
  const chosen = ofApp.find((each) => teamIn(each.url) === teamIn(url)) ?? ofApp[0];
  // The window may have closed meanwhile, and one that the worker does not control refuses to navigate.
  const isShown = chosen !== undefined && (await showIn(chosen, url).catch(() => false));
  if (!isShown) await clients.openWindow(url);
}

async function showIn(window: WindowClient, url: string): Promise<true> {
  // A browser that refuses the focus can still show the link.
  await window.focus().catch(() => undefined);
  // A navigation loads the page again, which loses what the user has typed into forms. So the page is asked first.
  // Only the page knows whether it shows the link already, because `window.url` may ignore `pushState`.
  if (!(await isFollowedBy(window, url))) await window.navigate(url);
  return true;
}

/** A page without an open team does not answer. */
function isFollowedBy(window: WindowClient, url: string): Promise<boolean> {
  const { port1, port2 } = new MessageChannel();
  return new Promise<boolean>((resolve) => {
    port1.onmessage = () => resolve(true);
    setTimeout(() => resolve(false), LINK_ANSWER_MS);
    window.postMessage({ latticeLink: url } satisfies LinkMessage, [port2]);
  }).finally(() => port1.close());
}

function teamIn(url: string): string | undefined {
  return new URL(url).searchParams.getAll("team").at(-1);
}
