import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { runInThisContext } from "node:vm";
import { LatticeError, type Log } from "@lattice/model";
import { sync } from "@lattice/proto";
import { afterEach, describe, expect, it, vi } from "vitest";
import { Mesh } from "../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../test/harness/nodes/steps.ts";
import { errorLog } from "../src/error-log.ts";
import { Features, type NodeFeature } from "../src/feature.ts";
import type { NodeOptions } from "../src/index.ts";
import { FakeClock } from "@lattice/testkit";

afterEach(() => void vi.restoreAllMocks());

describe("the feature in recipes.md", () => {
  it("sends a new frame and gives a finding, and leaves a node without it alone", async () => {
    declareUptime();
    const extraFeatures = uptimeOfTheDocument();
    await using mesh = new Mesh();
    const ann = await mesh.node("ann", { extraFeatures });
    const ben = await mesh.node("ben", { extraFeatures });
    const old = await mesh.node("old");
    await ben.setName("ben");
    const notes = await createRoot(ann);
    await share(ann, notes, old);
    expect(ann.warnings()).toEqual([]);
    await share(ann, notes, ben);
    expect(ann.warnings()).toEqual(["store notes: ben has just restarted"]);
    await ben.close();
    await mesh.until(() => ann.livePeers().length === 1);
    expect([ann.warnings(), old.warnings()]).toEqual([[], []]);
  });
});

describe("the features of a node", () => {
  it("run in the order of their list, and an error is logged and stops no other one", async () => {
    const log = vi.fn<Log>();
    const features = new Features({ clock: new FakeClock(), logged: errorLog(log) });
    const calls: string[] = [];
    features.add(
      { onTick: () => void calls.push("first") },
      { onTick: () => void JSON.parse("") },
      { onTick: () => Promise.reject(new LatticeError("closed", "the store is closed")) },
      { onTick: () => void calls.push("last") },
    );
    const done = features.emit("onTick");
    expect(calls).toEqual(["first", "last"]);
    await done;
    expect(log.mock.calls.map(([level, , fields]) => [level, fields?.["task"], fields?.["code"]])).toEqual([
      ["warn", "onTick", "internal"],
      ["debug", "onTick", "closed"],
    ]);
  });

  it("keep a store from opening if one cannot attach to it", async () => {
    const refusing: NodeFeature = {
      attach: () => {
        throw new LatticeError("internal", "no guard");
      },
    };
    await using mesh = new Mesh();
    const node = await mesh.node("ann", { extraFeatures: () => refusing });
    await expect(createRoot(node)).rejects.toThrow("no guard");
    expect(node.entries()).toEqual([]);
  });
});

/** The example imports only types, so it runs as it is. */
function uptimeOfTheDocument(): NodeOptions["extraFeatures"] {
  const document = readFileSync(new URL("../../../docs/internals/recipes.md", import.meta.url), "utf8");
  const code = /## Add a feature.*?```ts\n(.*?)```/s.exec(document)![1]!;
  return runInThisContext(
    `(${stripTypeScriptTypes(code).replace("export ", "")})`,
  ) as NodeOptions["extraFeatures"];
}

/** Stands in for the first step of the example, which changes sync.proto and generates its code again. */
function declareUptime(): void {
  type Codec = Pick<typeof sync.Frame, "fields" | "internalBinaryRead" | "internalBinaryWrite">;
  // The base class of all generated types reads and writes any list of fields.
  const MessageType = Object.getPrototypeOf(sync.Frame.constructor) as new (
    name: string,
    fields: object[],
  ) => Codec;
  const addField = (type: object, field: { no: number; [more: string]: unknown }): void => {
    expect((type as Codec).fields.map(({ no }) => no)).not.toContain(field.no);
    const wider = new MessageType("Wider", [...(type as Codec).fields, field]);
    vi.spyOn(type as Codec, "internalBinaryRead").mockImplementation(wider.internalBinaryRead.bind(wider));
    vi.spyOn(type as Codec, "internalBinaryWrite").mockImplementation(wider.internalBinaryWrite.bind(wider));
  };
  const bool = 8;
  const uint32 = 13;
  const uptime = new MessageType("Uptime", [{ no: 1, name: "seconds", kind: "scalar", T: uint32 }]);
  addField(sync.Frame, { no: 26, name: "uptime", kind: "message", oneof: "frame", T: () => uptime });
  addField(sync.Hello, { no: 99, name: "uptime", kind: "scalar", opt: true, T: bool });
}
