/** A short message above everything else. It needs no React, so it also works if the app fails to start. */
import { topDialog } from "./focus.ts";

const SHOWN_MS = 4000;
const box = document.getElementById("toast")!;
let timer: number | undefined;

export function toast(text: string, { stays = false } = {}): void {
  const hide = () => box.replaceChildren();
  box.replaceChildren(text);
  clearTimeout(timer);
  if (stays)
    box.append(Object.assign(document.createElement("button"), { textContent: "OK", onclick: hide }));
  else timer = window.setTimeout(hide, SHOWN_MS);
}

/** An open dialog covers and disables all that is outside it. */
export function raiseToast(): void {
  (topDialog() ?? document.body).append(box);
}
