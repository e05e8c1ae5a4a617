/** The editor. The page is a member of the store, and its text is the document `notes`. */
import { defaultKeymap } from "@codemirror/commands";
import { EditorState } from "@codemirror/state";
import { EditorView, keymap } from "@codemirror/view";
import { join, open, peekInvite, type PageStore } from "@lattice/browser";
import { documents, LatticeProvider, type DocumentsClient } from "@lattice/yjs";
import { yCollab, yUndoManagerKeymap } from "y-codemirror.next";
import * as Y from "yjs";

const nameInput = document.querySelector("input")!;
const status = document.querySelector("#status")!;
const problem = document.querySelector("#problem")!;

async function start(): Promise<void> {
  const invite = peekInvite();
  const options = { type: documents };
  const store = await (invite === undefined ? open(undefined, options) : join(invite, options));
  const provider = new LatticeProvider(store.client, "notes", new Y.Doc());
  provider.on("error", showProblem);
  provider.on("stale", () => void provider.flush().then(() => location.reload(), showProblem));
  addEventListener("beforeunload", (event) => provider.hasUnsavedEdits && event.preventDefault());
  shareName(provider);
  await provider.whenSynced;
  showEditor(provider);
  await showStatus(store);
}

function shareName({ awareness }: LatticeProvider): void {
  const share = (): void => {
    localStorage.setItem("name", nameInput.value);
    const name = nameInput.value || "Guest";
    // The binding draws a cursor again only if its color has changed, so each name has its own.
    const hash = [...name].reduce(
      (sum, letter) => (sum * 31 + letter.codePointAt(0)!) % 999_983,
      awareness.clientID,
    );
    const [color, colorLight] = [1, 0.2].map((alpha) => `hsl(${hash} 80% 26% / ${alpha})`);
    awareness.setLocalStateField("user", { name, color, colorLight });
  };
  nameInput.value ||= localStorage.getItem("name") ?? "";
  nameInput.oninput = share;
  share();
}

function showEditor({ doc, awareness }: LatticeProvider): void {
  const text = doc.getText("text");
  const extensions = [
    keymap.of([...yUndoManagerKeymap, ...defaultKeymap]),
    // Otherwise the editor would count "\r\n" as one character, and Yjs as two.
    EditorState.lineSeparator.of("\n"),
    EditorView.lineWrapping,
    EditorView.contentAttributes.of({ "aria-label": "Shared text" }),
    yCollab(text, awareness),
  ];
  new EditorView({ doc: text.toJSON(), extensions, parent: document.querySelector("#editor")! }).focus();
}

async function showStatus(store: PageStore<DocumentsClient>): Promise<void> {
  for await (const { isOnline } of store.watchStatus())
    status.textContent = isOnline
      ? "Online"
      : "Offline: your edits stay on this device until it connects again";
}

function showProblem(error: Error): void {
  problem.textContent = error.message;
}

// Browsers do not load a page again for a link that differs only after the "#".
addEventListener("hashchange", () => location.reload());

start().catch((error: Error) => {
  status.textContent = "";
  showProblem(error);
});
