import fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  describeService,
  messageTypesOf,
  nodeHandlers,
  callStream,
  callUnary,
} from "../../packages/api/src/index.ts";
import { decodeMessage } from "../../packages/wire/rpc/src/wire/messages.ts";
import { Reflection } from "../../packages/wire/rpc/src/server/reflection.ts";
import { decodeError, encodeError } from "../../packages/wire/rpc/src/wire/wire-error.ts";
import { kvstoreV1 } from "../../packages/kvstore/src/index.ts";
import { logstoreV1 } from "../../packages/logstore/src/index.ts";
import { ERROR_CODES, LatticeError, utf8 } from "../../packages/model/src/index.ts";

import { daemon, reflection } from "../../packages/proto/src/index.ts";
import { fuzzRuns, mutateBytes } from "../../packages/proof/testkit/src/mutate-bytes.ts";
import { Mesh } from "../harness/nodes/mesh.ts";
import { createChild, createRoot, put, share } from "../harness/nodes/steps.ts";
import { outcomeLater, outcomeOf } from "./outcome.ts";

const expected = ERROR_CODES.filter((code) => code !== "internal" && code !== "corrupt" && code !== "closed");
const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

describe("service descriptors", () => {
  const services = [kvstoreV1.KvStore, logstoreV1.LogStore, daemon.StoreService];

  it("of arbitrary bytes are rejected or describe a usable service", () => {
    const described = services.map((service) => describeService(service));
    fc.assert(
      fc.property(mutateBytes(described, { changesMax: 3 }), (bytes) => {
        const types = outcomeOf(["invalid-argument", "too-large"], () => messageTypesOf(bytes));
        if (types === undefined) return;
        for (const { typeName } of services) {
          const codes = ["not-found", "invalid-argument", "unimplemented"] as const;
          const service = outcomeOf(codes, () => types.service(typeName));
          for (const { I } of service?.methods ?? []) I.fromBinary(I.toBinary(I.create()));
        }
      }),
      fuzzRuns(400),
    );
  });

  it("are returned for any reflection request, or a valid error is", () => {
    const state = new Reflection(services);
    const { I, O } = reflection.ServerReflection.methods[0]!;
    const requests: reflection.ServerReflectionRequest["messageRequest"][] = [
      { oneofKind: "fileByFilename", fileByFilename: "lattice/kvstore/v1/kvstore.proto" },
      { oneofKind: "fileContainingSymbol", fileContainingSymbol: "lattice.kvstore.v1.KvStore.Put" },
      { oneofKind: "listServices", listServices: "" },
    ];
    const encoded = requests.map((messageRequest) => I.toBinary({ host: "", messageRequest }));
    fc.assert(
      fc.property(mutateBytes(encoded), (bytes) => {
        const request = outcomeOf(["invalid-argument"], () => decodeMessage(I, bytes, "invalid-argument"));
        if (request === undefined) return;
        const answer = outcomeOf([], () => state.answer(request as reflection.ServerReflectionRequest))!;
        expect(O.fromBinary(O.toBinary(answer))).toBeDefined();
      }),
      fuzzRuns(1500),
    );
  });
});

describe("an error from the network", () => {
  it("becomes an error with a known code and textual details, whatever was received", () => {
    const sent = encodeError(new LatticeError("conflict", "no \u{1F600}", { details: { store: "köln" } }));
    const codes = mutateBytes([utf8("conflict"), utf8("internal")]);
    const details = mutateBytes([
      utf8(sent.metadata["lattice-details"]!),
      utf8('{"a":{"b":[1]},"__proto__":"x"}'),
    ]);
    fc.assert(
      fc.property(codes, details, mutateBytes([utf8(sent.text)]), (code, detail, message) => {
        const metadata = new Map([
          ["lattice-code", text(code)],
          ["lattice-details", text(detail)],
        ]);
        const error = outcomeOf([], () => decodeError(text(message), (key) => metadata.get(key)))!;
        expect(ERROR_CODES).toContain(error.code);
        expect(Object.values(error.details).every((value) => typeof value === "string")).toBe(true);
        expect(error.message).not.toMatch(/[\n\r]/);
        // A long message is cut only once.
        const passedOn = decodeError(...again(error))!;
        expect(passedOn.code).toBe(error.code);
        expect(decodeError(...again(passedOn))!.message).toBe(passedOn.message);
      }),
      fuzzRuns(2500),
    );
  });
});

function again(error: LatticeError): Parameters<typeof decodeError> {
  const wire = encodeError(error);
  return [wire.text, (key) => wire.metadata[key]];
}

const SERVICES = {
  node: daemon.NodeService,
  store: daemon.StoreService,
  dynamic: daemon.DynamicStoreService,
};
const METHODS = Object.entries(SERVICES).flatMap(([key, { methods }]) =>
  methods.map((method) => ({ key: key as keyof typeof SERVICES, name: method.name, method })),
);

it.each(METHODS)(
  "$key: $name answers arbitrary requests or rejects them with a declared error",
  async ({ key, method }) => {
    await using mesh = new Mesh();
    const node = await mesh.node("a");
    const store = await createRoot(node);
    await put(store, "k", "v");
    const team = await createRoot(node, "team");
    await createChild(node, team, "old");
    const ben = await mesh.node("b");
    await ben.setName("ben");
    await share(node, team, ben);
    await ben.close();
    const handlers = nodeHandlers(node, { dataDirectory: "", version: "", pid: 1, warnings: [] });
    const { id } = store.log.at(1).intention;
    const cursor = new Uint8Array(8).fill(0, 0, 7).with(7, 1);
    const message = kvstoreV1.GetRequest.toBinary({ key: utf8("k") });
    const samples: Readonly<Record<string, object>> = {
      SetName: { store: "notes", name: "notes" },
      History: { store: "notes", limit: 2, cursor },
      Log: { store: "notes", limit: 2, cursor },
      Floating: { store: "notes", limit: 2, cursor: id },
      Intention: { store: "notes", prefix: Buffer.from(id.subarray(8, 14)).toString("hex") },
      Activity: {
        store: "notes",
        member: "a",
        prefix: utf8("k"),
        sinceMs: 5n,
        since: Uint8Array.of(2),
        limit: 2,
      },
      Holders: { store: "notes", hash: id.subarray(8), file: { size: 5n, hash: id.subarray(8) } },
      Invite: { store: "notes", role: "writer", expiresInMs: 5n },
      Uninvite: { store: "notes", invite: "00" },
      SetRole: { store: "team", member: "ben", role: "reader", sinceMs: 5n, keepAdmitted: true },
      Revoke: { store: "team", member: "ben", sinceMs: 5n },
      Readmit: { store: "team", member: "ben", role: "writer" },
      Leave: { store: "team" },
      Archive: { store: "team" },
      Unarchive: { store: "team" },
      Destroy: { store: "old" },
      Delete: { store: "old", force: true },
      SyncChildren: { store: "team", pattern: "a*,b" },
      RemoveKeeper: { store: "team", keeper: "0000", force: true },
      ListKeepers: { store: "team" },
      Call: { store: "notes", method: "Get", message },
    };
    // A message leaves out the fields that it does not have.
    const sample = samples[method.name] ?? { store: "team", team: "team", member: "ben", name: "new" };
    const answer = async (request: object): Promise<void> => {
      // Some calls wait for other nodes, and some streams never end.
      const stop = new AbortController();
      const cancel = mesh.clock.after(1000, () => stop.abort());
      const call = [handlers[key], method, request, { signal: stop.signal }] as const;
      try {
        for await (const reply of method.serverStreaming ? callStream(...call) : [callUnary(...call)])
          method.O.toBinary(reply);
      } finally {
        cancel();
      }
    };
    await fc.assert(
      fc.asyncProperty(mutateBytes([method.I.toBinary(method.I.create(sample))]), async (bytes) => {
        // Many calls together may wait longer than a test that is stuck.
        await mesh.pass(0);
        const request = outcomeOf(["invalid-argument"], () =>
          decodeMessage(method.I, bytes, "invalid-argument"),
        );
        if (request !== undefined) await outcomeLater(expected, () => answer(request));
      }),
      fuzzRuns(100),
    );
  },
);
