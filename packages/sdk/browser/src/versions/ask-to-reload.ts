/** Asks the user to reload tabs. The page does nothing else until then, so the request must show in every app. */
import { warn } from "../warn.ts";

/** The `detail` of the event `lattice-reload`. */
interface ReloadRequest {
  /** The tabs that run the older version. */
  readonly tabs: "others" | "this";
  /** Aborts when the request is over. */
  readonly signal: AbortSignal;
}

const TEXTS = {
  others:
    "This site is open in an older version too. Reload or close its other tabs and windows to continue.",
  this: "This site has a new version. Reload the page to continue.",
};

let hasAskedForThisTab = false;

/** Only a reload ends this request, so a page gets it once. */
export function askToReloadThisTab(): void {
  if (!hasAskedForThisTab) askToReload({ tabs: "this", signal: new AbortController().signal });
  hasAskedForThisTab = true;
}

/** Shows a dialog, unless the app cancels the event and shows the request by itself. */
export function askToReload(request: ReloadRequest): void {
  const { tabs, signal } = request;
  if (signal.aborted) return;
  if (!("document" in globalThis)) return warn(TEXTS[tabs]);
  if (!dispatchEvent(new CustomEvent("lattice-reload", { cancelable: true, detail: request }))) return;

  const dialog = document.createElement("dialog");
  dialog.textContent = TEXTS[tabs];
  const attributes = { role: "alertdialog", "aria-label": TEXTS[tabs], lang: "en", closedby: "none" };
  for (const [name, value] of Object.entries(attributes)) dialog.setAttribute(name, value);
  // Many style sheets remove the margin that centers a dialog.
  dialog.style.cssText = "margin: auto; padding: 1.5em; max-width: min(30em, 80vw)";
  // A framework may replace all children of the body.
  document.documentElement.append(dialog);
  dialog.showModal();
  signal.addEventListener("abort", () => dialog.remove());
}
