/** @lattice/yjs as a module of real daemons, with providers over gRPC and HTTP. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { methodsOfStore, type LatticeClient } from "../../../packages/api/src/index.ts";
import { httpClient } from "../../../packages/wire/http-client/src/index.ts";
import { DocumentsClient, LatticeProvider } from "../../../packages/types/yjs/src/index.ts";
import { name, newDoc } from "../../../packages/types/yjs/test/replicas.ts";
import {
  expectRefusal,
  expectSame,
  expectVerified,
  IN_PROCESS,
  newNode,
  type Daemon,
} from "../../harness/daemons/index.ts";
import { until } from "../../harness/until.ts";

const TYPES = ["--types", join(import.meta.dirname, "../../../packages/types/yjs")];

async function startPair(ann: Daemon, role: string): Promise<[Daemon, Daemon]> {
  const bob = newNode(IN_PROCESS);
  await Promise.all([ann.start(...TYPES, "--web", "0"), bob.start(...TYPES)]);
  await ann.answer("store", "create", "docs", "--root", "--type", "lattice:yjs");
  await bob.answer("team", "join", await ann.answer("peer", "invite", "--role", role));
  return [ann, bob];
}

function editorOn(client: Pick<LatticeClient, "dynamic" | "close">): LatticeProvider {
  const methods = methodsOfStore(client, { store: "docs", service: DocumentsClient });
  const provider = new LatticeProvider(methods, name, newDoc());
  onTestFinished(async () => {
    provider.destroy();
    await client.close();
  });
  return provider;
}

it("an editor's text survives kill -9, and a reader sees it and shows a cursor but cannot type", async () => {
  const [ann, bob] = await startPair(newNode(), "reader");
  const token = readFileSync(join(ann.dataDirectory, "lattice.token"), "utf8").trim();
  const url = new URL(await ann.answer("node", "link")).origin;
  const writer = editorOn(await ann.connect());
  const reader = editorOn(await bob.connect());
  const page = editorOn(httpClient({ url, token }));
  const text = writer.doc.getText("text");
  reader.awareness.setLocalStateField("user", "bob");
  await until(() => expect(page.awareness.getStates().get(reader.doc.clientID)).toEqual({ user: "bob" }));
  page.doc.getText("large").insert(0, "x".repeat(1_200_000));
  text.insert(0, "saved");
  await Promise.all([page.flush(), writer.flush()]);
  page.destroy();

  await ann.kill();
  text.insert(5, ", then unsaved");
  await ann.start();
  await writer.flush();
  await ann.answer("compact", name);
  await until(() => expect(reader.doc.getText("text").toJSON()).toBe("saved, then unsaved"));
  expect(reader.doc.getText("large").length).toBe(1_200_000);

  reader.doc.getText("text").insert(0, "no");
  await expect(reader.flush()).rejects.toMatchObject({ code: "permission-denied" });
  await expectSame(ann, bob);
});

it("the command line edits a text, and a revocation takes back its member's edits", async () => {
  const [ann, bob] = await startPair(newNode(IN_PROCESS), "writer");
  await ann.answer("append", name, "Hello world");
  await ann.answer("insert", name, "5", ",");
  expectRefusal(await ann.run(["insert", name, "99", "x"]), "give a position from 0 to 12");
  await expectSame(ann, bob);
  await bob.answer("append", name, " SPAM");
  await expectSame(ann, bob);
  await ann.answer("append", name, "!");
  await ann.answer("compact", name);
  const editor = editorOn(await ann.connect());
  await until(() => expect(editor.doc.getText("text").toJSON()).toBe("Hello, world SPAM!"));

  const { public_key } = await bob.json<{ public_key: string }>("node", "status");
  await ann.answer("peer", "revoke", public_key, "--since", "1h", "--yes");
  await until(() => expect(editor.doc.getText("text").toJSON()).toBe("Hello, world!"));
  await expectVerified(ann);
  await ann.answer("store", "copy", "copy");
  expect(await ann.answer("list", "--store", "copy")).toBe(name);
  expect(await ann.answer("text", name, "--store", "copy")).toBe("Hello, world!");
});
