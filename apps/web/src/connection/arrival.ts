/** Handles the links that sign in, before the page is drawn. */
import { useSyncExternalStore } from "react";
import { Listeners } from "../data/listeners.ts";

const PLACE = "lattice.place";
const listeners = new Listeners();
let pairingCode = "";
let isLinkUsed = false;

/** A link leads to `/`. If this tab showed the page before, it returns to where it was. */
export function handleArrival(): void {
  takePairingCode();
  isLinkUsed = location.hash === "#used-link";
  if (isLinkUsed) history.replaceState(null, "", location.pathname);
  addEventListener("hashchange", takePairingCode);
  try {
    const [visit] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
    const isByLink = pairingCode !== "" || (visit?.redirectCount ?? 0) > 0;
    const place = sessionStorage.getItem(PLACE);
    if (isByLink && place !== null && location.pathname === "/") history.replaceState(null, "", place);
    addEventListener("pagehide", () => sessionStorage.setItem(PLACE, location.pathname + location.search));
  } catch {
    // The browser may block storage. Then the link opens the home page.
  }
}

/** The code of the QR code that opened the page; empty if there was none. */
export function usePairingCode(): string {
  return useSyncExternalStore(listeners.subscribe, () => pairingCode);
}

/** Whether the node has refused the link that opened the page. */
export function cameByUsedLink(): boolean {
  return isLinkUsed;
}

export function forgetUsedLink(): void {
  isLinkUsed = false;
}

export function forgetPairingCode(): void {
  pairingCode = "";
}

function takePairingCode(): void {
  const code = /^#pair=(\d+)$/.exec(location.hash)?.[1];
  if (code === undefined) return;
  pairingCode = code;
  history.replaceState(null, "", location.pathname + location.search);
  listeners.notify();
}
