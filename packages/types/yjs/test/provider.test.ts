import { LatticeError, type ErrorCode, type Methods } from "@lattice/store";
import { afterEach, expect, it } from "vitest";
import * as Y from "yjs";
import { until } from "../../../../test/harness/until.ts";
import { LatticeProvider, type DocumentsClient, type ProviderOptions } from "../src/index.ts";
import { edit, name, replicaOf, textOn, type Replica } from "./replicas.ts";

/** The client of a replica, with failures on demand. */
class Line {
  readonly client: Methods<DocumentsClient>;
  readonly failures: { code: ErrorCode; isWritten?: boolean }[] = [];
  replica: Replica;
  #broken = new AbortController();

  constructor(replica: Replica) {
    this.replica = replica;
    this.client = {
      ...replica.methods,
      watch: (request, options) =>
        this.replica.methods.watch(request, {
          signal: AbortSignal.any([options!.signal!, this.#broken.signal]),
        }),
      push: async (request) => {
        const failure = this.failures.shift();
        if (failure === undefined || failure.isWritten === true) await this.replica.methods.push(request);
        if (failure !== undefined) throw new LatticeError(failure.code, "it failed");
        return {};
      },
    };
  }

  breakStream(): void {
    this.#broken.abort();
    this.#broken = new AbortController();
  }
}

const docs: Y.Doc[] = [];
afterEach(() => docs.splice(0).forEach((doc) => doc.destroy()));

function editorOn(replica: Replica, options: ProviderOptions = {}, doc = new Y.Doc()) {
  const line = new Line(replica);
  const provider = new LatticeProvider(line.client, name, doc, { mergeMs: 0, ...options });
  const errors: string[] = [];
  provider.on("error", ({ code }) => errors.push(code));
  docs.push(doc);
  return { line, provider, errors, text: doc.getText("text") };
}

it("sends what the document had before, gets the rest, and echoes nothing", async () => {
  const store = replicaOf("ann");
  await store.methods.append({ name, text: "stored" });
  const doc = new Y.Doc();
  doc.getText("title").insert(0, "early");
  const { provider, text } = editorOn(store, { connect: false }, doc);
  const events: unknown[] = [];
  provider.on("status", ({ status }) => events.push(status));
  provider.on("sync", (isSynced) => events.push(isSynced));
  provider.connect();
  await provider.whenSynced;
  await provider.flush();
  expect([text.toJSON(), await store.methods.text({ name, field: "title" })]).toEqual([
    "stored",
    { text: "early" },
  ]);
  await edit(store, (other) => other.delete(0, 1));
  await until(() => expect(text.toJSON()).toBe("tored"));
  provider.disconnect();
  provider.connect();
  await provider.flush();
  expect(store.log).toHaveLength(3);
  expect(events).toEqual([
    "connecting",
    "connected",
    true,
    "disconnected",
    false,
    "connecting",
    "connected",
    true,
  ]);
});

it("merges the edits of its window into one small write, which flush does not wait for", async () => {
  const store = replicaOf("ann");
  const { provider, text } = editorOn(store, { mergeMs: 3_600_000 });
  text.insert(0, ">");
  await provider.flush();
  for (let count = 0; count < 1500; count++) await Promise.resolve(text.insert(text.length, "x"));
  expect(provider.hasUnsavedEdits).toBe(true);
  await provider.flush();
  expect(store.log.map(({ bytes }) => Math.round(bytes.length / 100))).toEqual([0, 15]);
  expect([await textOn(store), provider.hasUnsavedEdits]).toEqual([text.toJSON(), false]);
  provider.destroy();
});

it("carries a paste that is larger than a write", async () => {
  const store = replicaOf("ann");
  const one = editorOn(store);
  const two = editorOn(store);
  await two.provider.whenSynced;
  one.text.insert(0, "ä".repeat(700_000));
  await until(() => expect(two.text.length).toBe(700_000));
});

it("loses and doubles nothing when the stream breaks and a reply is lost", async () => {
  const store = replicaOf("ann");
  const { provider, line, text, errors } = editorOn(store);
  await provider.whenSynced;
  line.failures.push({ code: "unavailable", isWritten: true });
  line.breakStream();
  text.insert(0, "mine");
  await store.methods.append({ name, field: "title", text: "theirs" });
  await provider.flush();
  await until(() => expect(provider.doc.getText("title").toJSON()).toBe("theirs"));
  expect([await textOn(store), errors]).toEqual(["mine", []]);
});

it("catches up after a gap", async () => {
  const store = replicaOf("ann");
  const { provider, text } = editorOn(store);
  await provider.whenSynced;
  const other = new Y.Doc();
  other.on("update", (update) => store.submit({ name, update }));
  for (let count = 0; count < 1100; count++) other.getText("text").insert(0, "x");
  other.getText("text").delete(0, 100);
  await until(() => expect(text.length).toBe(1000));
});

it("gives a store that was restored from a backup what it has lost", async () => {
  const store = replicaOf("ann");
  await store.methods.append({ name, text: "old" });
  const backup = replicaOf("backup", store);
  const { provider, line, text } = editorOn(store);
  await provider.whenSynced;
  text.delete(0, 1);
  text.insert(2, " lost");
  await provider.flush();
  line.replica = backup;
  text.insert(7, " new");
  await provider.flush();
  expect(await textOn(backup)).toBe("ld lost new");
});

it.each(["permission-denied", "disk-full"] as const)("reports %s, and keeps the edits", async (code) => {
  const store = replicaOf("ann");
  const { provider, line, text, errors } = editorOn(store);
  line.failures.push({ code });
  text.insert(0, "kept");
  await expect(provider.flush()).rejects.toMatchObject({ code });
  expect([errors, provider.hasUnsavedEdits]).toEqual([[code], true]);
  if (code === "permission-denied") await provider.flush();
  await until(async () => expect(await textOn(store)).toBe("kept"));
});

it("sends its last edits when it is destroyed, and rejects a flush that cannot end", async () => {
  const store = replicaOf("ann");
  const online = editorOn(store);
  const offline = editorOn(store, { connect: false });
  await online.provider.whenSynced;
  online.text.insert(0, "last");
  const flushing = offline.provider.flush();
  for (const { provider } of [online, offline]) provider.doc.destroy();
  await expect(flushing).rejects.toMatchObject({ code: "closed" });
  await until(async () => expect(await textOn(store)).toBe("last"));
  await until(() => expect(store.subscriptionCount).toBe(0));
});

it("gives up on a name that the store refuses", async () => {
  const provider = new LatticeProvider(replicaOf("ann").methods, "", new Y.Doc());
  await expect(provider.whenSynced).rejects.toThrow("give the name of a document");
  await expect(provider.flush()).rejects.toThrow("give the name of a document");
  provider.destroy();
});

it("does not bring back what a revocation has cut", async () => {
  const store = replicaOf("ann");
  await store.methods.append({ name, text: "good words" });
  const { provider, text } = editorOn(store);
  await edit(store, (other) => other.applyDelta([{ delete: 5 }, { retain: 5 }, { insert: " SPAM" }]));
  await until(() => expect(text.toJSON()).toBe("words SPAM"));
  const stale = new Promise<void>((resolve) => provider.once("stale", resolve));
  store.reapply([{ id: store.log[1]!.op.id, role: "cut" }]);
  await stale;
  text.insert(5, "!");
  await provider.flush();
  expect([text.toJSON(), await textOn(store)]).toEqual(["words!", "good words!"]);
});

it("shows the cursors of those who are connected, and ignores damaged ones", async () => {
  const store = replicaOf("ann");
  const one = editorOn(store).provider;
  const two = editorOn(store).provider;
  const seen = () => two.awareness.getStates().get(one.doc.clientID);
  store.presence.receive(replicaOf("eve").author, "1", Uint8Array.of(255));
  one.awareness.setLocalStateField("user", "one");
  await until(() => expect(seen()).toEqual({ user: "one" }));
  one.disconnect();
  await until(() => expect(seen()).toBeUndefined());
  one.connect();
  await until(() => expect(seen()).toEqual({ user: "one" }));
  one.destroy();
  await until(() => expect(seen()).toBeUndefined());
});
