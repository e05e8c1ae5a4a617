/** A `MemoryReplica` has no clock, so no cursor in these tests ends by a timeout of the store. */
import type { Methods } from "@lattice/store";
import { afterEach, expect, it, vi } from "vitest";
import {
  applyAwarenessUpdate,
  Awareness,
  encodeAwarenessUpdate,
  removeAwarenessStates,
} from "y-protocols/awareness";
import * as Y from "yjs";
import { until } from "../../../../test/harness/until.ts";
import { LatticeProvider, type DocumentsClient } from "../src/index.ts";
import { name, replicaOf } from "./replicas.ts";

type Client = Methods<DocumentsClient>;
type Changes = Record<"added" | "updated" | "removed", number[]>;

const docs: Y.Doc[] = [];
afterEach(() => {
  for (const doc of docs.splice(0)) doc.destroy();
  vi.unstubAllGlobals();
});

interface EditorOptions {
  readonly name?: string;
  readonly doc?: Y.Doc;
  readonly awareness?: Awareness;
}

function editorOn(client: Client, user?: string, options: EditorOptions = {}): LatticeProvider {
  const { name: document = name, doc = new Y.Doc(), ...rest } = options;
  const provider = new LatticeProvider(client, document, doc, { mergeMs: 0, ...rest });
  docs.push(doc);
  if (user !== undefined) provider.awareness.setLocalStateField("user", user);
  return provider;
}

function usersOf({ awareness }: { readonly awareness: Awareness }): string[] {
  return [...awareness.getStates().values()].flatMap(({ user }) => (user as string | undefined) ?? []).sort();
}

/** Passes on every change in both directions, as providers with a server do. */
function bridge(...ends: [Awareness, Awareness]): void {
  for (const [from, to] of [ends, ends.toReversed()] as const) {
    from.on("update", ({ added, updated, removed }: Changes) => {
      const update = encodeAwarenessUpdate(from, [...added, ...updated, ...removed]);
      queueMicrotask(() => applyAwarenessUpdate(to, update, "bridge"));
    });
  }
}

it("removes the cursor of an editor whose stream ends without a goodbye", async () => {
  const { methods } = replicaOf("ann");
  const death = new AbortController();
  const dying: Client = {
    ...methods,
    watch: (request) => methods.watch(request, { signal: death.signal }),
    setAwareness: async (request) => (death.signal.aborted ? {} : methods.setAwareness(request)),
  };
  const viewer = editorOn(methods);
  editorOn(dying, "one");
  await until(() => expect(usersOf(viewer)).toEqual(["one"]));
  death.abort();
  await until(() => expect(usersOf(viewer)).toEqual([]));
});

it("keeps a cursor until the last stream of its editor ends", async () => {
  const { methods, presence } = replicaOf("ann");
  const streams = [1, 2].map(() => methods.watch({ name, editor: "e" })[Symbol.asyncIterator]());
  for (const stream of streams) await stream.next();
  await methods.setAwareness({ name, editor: "e", client: 1, clock: 1, state: "{}" });
  await streams[0]!.return!();
  expect(presence.list()).toHaveLength(1);
  await streams[1]!.return!();
  expect(presence.list()).toHaveLength(0);
});

it("shows its cursor again if its client continues the stream in another tab", async () => {
  const first = replicaOf("ann");
  const second = replicaOf("ann");
  const takeover = new AbortController();
  const client: Client = {
    ...first.methods,
    async *watch(request, options) {
      yield* first.methods.watch(request, { signal: takeover.signal });
      yield* second.methods.watch(request, options);
    },
    setAwareness: (request) => (takeover.signal.aborted ? second : first).methods.setAwareness(request),
  };
  editorOn(client, "one");
  await until(() => expect(first.presence.list()).toHaveLength(1));
  takeover.abort();
  await until(() => expect(second.presence.list()).toHaveLength(1));
});

it("saves its edits and leaves when its page is hidden, and returns with the page", async () => {
  const { methods } = replicaOf("ann");
  const viewer = editorOn(methods);
  const page = new EventTarget();
  vi.stubGlobal("addEventListener", page.addEventListener.bind(page));
  const doc = new Y.Doc();
  docs.push(doc);
  const provider = new LatticeProvider(methods, name, doc, { mergeMs: 3_600_000 });
  provider.awareness.setLocalStateField("user", "one");
  doc.getText("text").insert(0, "a");
  await provider.flush();
  await until(() => expect(usersOf(viewer)).toEqual(["one"]));
  doc.getText("text").insert(1, "b");
  page.dispatchEvent(new Event("pagehide"));
  await until(() => expect([usersOf(viewer), viewer.doc.getText("text").toJSON()]).toEqual([[], "ab"]));
  page.dispatchEvent(new Event("pageshow"));
  await until(() => expect(usersOf(viewer)).toEqual(["one"]));
});

it("lets another provider pass on that an editor has left", async () => {
  const { methods } = replicaOf("ann");
  const viewer = editorOn(methods);
  const other = editorOn(methods, undefined, { name: "other" });
  bridge(viewer.awareness, other.awareness);
  const one = editorOn(methods, "one");
  await until(() => expect(usersOf(other)).toEqual(["one"]));
  one.destroy();
  await until(() => expect([viewer, other].map(usersOf)).toEqual([[], []]));
  expect(viewer.status).toBe("connected");
});

it("sends the true clock, so that it does not hide a later state from another provider", async () => {
  const { methods } = replicaOf("ann");
  const viewer = editorOn(methods);
  const one = editorOn(methods, "old");
  await until(() => expect(usersOf(viewer)).toEqual(["old"]));
  one.awareness.setLocalStateField("user", "new");
  applyAwarenessUpdate(viewer.awareness, encodeAwarenessUpdate(one.awareness, [one.doc.clientID]), "bridge");
  expect(usersOf(viewer)).toEqual(["new"]);
  viewer.disconnect();
  expect(usersOf(viewer)).toEqual(["new"]);
});

it("keeps an editor that only another provider has lost", async () => {
  const { methods } = replicaOf("ann");
  const viewer = editorOn(methods);
  const one = editorOn(methods, "one");
  await until(() => expect(usersOf(viewer)).toEqual(["one"]));
  removeAwarenessStates(viewer.awareness, [one.doc.clientID], "bridge");
  await until(() => expect(usersOf(viewer)).toEqual(["one"]));
});

it("shows an editor whose clock starts again, and leaves a given Awareness alive", async () => {
  const { methods } = replicaOf("ann");
  const doc = new Y.Doc();
  const awareness = new Awareness(doc);
  const viewer = editorOn(methods, "viewer", { doc, awareness });
  for (const [clock, user] of [
    [9, "first"],
    [1, "second"],
  ] as const) {
    await methods.setAwareness({ name, client: 7, clock, state: JSON.stringify({ user }) });
    await until(() => expect(usersOf(viewer)).toEqual([user, "viewer"]));
  }
  viewer.destroy();
  expect(usersOf(viewer)).toEqual(["viewer"]);
});

it("reports the error of a listener, and stays connected", async () => {
  const { methods } = replicaOf("ann");
  const viewer = editorOn(methods);
  await viewer.whenSynced;
  const reported = new Promise<Error>((resolve) => viewer.once("error", resolve));
  viewer.awareness.once("change", () => {
    throw new Error("a broken editor");
  });
  editorOn(methods, "one");
  expect([(await reported).message, viewer.status]).toEqual(["a broken editor", "connected"]);
});

it("keeps the cursors of one client in two documents apart, also without an editor id", async () => {
  const { methods } = replicaOf("ann");
  const names = ["a", "b"].map((letter) => letter.padStart(256, "x"));
  for (const each of names)
    await methods.setAwareness({ name: each, client: 7, clock: 1, state: `{"user":"${each.at(-1)}"}` });
  const viewers = names.map((each) => editorOn(methods, undefined, { name: each }));
  await until(() => expect(viewers.map(usersOf)).toEqual([["a"], ["b"]]));
});

it("gives each subdocument a cursor, once it has a state", async () => {
  const { methods, presence } = replicaOf("ann");
  const parent = editorOn(methods, "parent");
  const [edited, idle] = ["edited", "idle"].map((guid) => {
    const doc = parent.doc.getMap<Y.Doc>("pages").set(guid, new Y.Doc({ guid }));
    return editorOn(methods, undefined, { name: guid, doc });
  });
  await idle!.flush();
  edited!.awareness.setLocalStateField("user", "child");
  await until(() => expect(presence.list()).toHaveLength(2));
  const viewers = [name, "edited"].map((each) => editorOn(methods, undefined, { name: each }));
  await until(() => expect(viewers.map(usersOf)).toEqual([["parent"], ["child"]]));
  edited!.doc.destroy();
  await until(() => expect(viewers.map(usersOf)).toEqual([["parent"], []]));
});

it("follows the new clientID of a subdocument that is loaded again", async () => {
  const { methods } = replicaOf("ann");
  const pages = editorOn(methods, undefined, { name: "parent" }).doc.getMap<Y.Doc>("pages");
  const first = editorOn(methods, undefined, { doc: pages.set("page", new Y.Doc()) });
  first.doc.getText("text").insert(0, "mine");
  await first.flush();
  first.doc.destroy();
  const viewer = editorOn(methods);
  const again = editorOn(methods, "one", { doc: pages.get("page")! });
  await again.whenSynced;
  const { clientID } = again.doc;
  expect(clientID).not.toBe(first.doc.clientID);
  const clientsOf = ({ awareness }: LatticeProvider): number[] =>
    [...awareness.getStates()].filter(([, { user }]) => user === "one").map(([client]) => client);
  await until(() => expect([viewer, again].map(clientsOf)).toEqual([[clientID], [clientID]]));
});
