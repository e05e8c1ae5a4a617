import { say, encodeIntention, type Hlc, type IntentionId, signIntention } from "@lattice/model";
import { failedAttempt } from "@lattice/net";
import { expect, it } from "vitest";
import { Mesh } from "../../../../test/harness/nodes/mesh.ts";
import { createRoot, share } from "../../../../test/harness/nodes/steps.ts";
import {
  connectionSteps,
  type ConnectionFacts,
} from "../../src/features/health/diagnosis/connection-steps.ts";

const PUBLIC = "/ip4/203.0.113.1/tcp/1";
const BRIDGE = "/ip4/172.17.0.1/tcp/1";
const dial = (...attempts: Parameters<typeof failedAttempt>[]) =>
  ({
    failure: { kind: "dial", message: "", attempts: attempts.map((each) => failedAttempt(...each)) },
  }) as const;
const faultsOf = (steps: ReturnType<typeof connectionSteps>) =>
  steps.filter(({ verdict }) => verdict === "problem").map(({ check, text }) => `${check}: ${say(text)}`);
const stepsOf = (facts: Partial<ConnectionFacts>) =>
  connectionSteps({
    ...{
      name: "ben",
      nameOf: () => "",
      isConnected: false,
      hasDiscovery: true,
      isNearby: false,
      obstacle: undefined,
      nextTryInMs: 0,
    },
    ...{ neighbours: [], addresses: [PUBLIC], seenAt: [], ignored: [], route: undefined, failure: undefined },
    ...facts,
  });

it.each<[string, Partial<ConnectionFacts>]>([
  ["address: no address of it can be dialled from here", { addresses: [], ...dial() }],
  ["dial: none of its addresses answers", dial([PUBLIC, "silent"], [BRIDGE, "other-identity"])],
  ["dial: nothing listens at its address", dial([PUBLIC, "refused"])],
  ["dial: macOS may keep this program from the local network", dial([PUBLIC, "no-local-network"])],
  ["dial: this machine has no route to its addresses", dial([PUBLIC, "no-route"])],
  ["identity: a node with another identity has its address", dial([PUBLIC, "other-identity"])],
  ["membership: it does not have this store open", { failure: { kind: "refused", code: "", message: "" } }],
  ["membership: too old", { failure: { kind: "refused", code: "outdated", message: "too old" } }],
  ["frontier: bad frame", { addresses: [], failure: { kind: "fault", message: "bad frame" } }],
  ["frontier: no space", { failure: { kind: "closed", message: "no space", isDiskFull: true } }],
])("%s", (text, facts) => {
  const steps = stepsOf(facts);
  expect(faultsOf(steps)).toEqual([expect.stringContaining(text)]);
  expect(steps.at(-1)!.remedy).not.toBe("");
});

it.each(["refused", "silent", "other-identity"] as const)(
  "advises a link if a keeper may be replaced: %s",
  (failure) => {
    const remedyOf = (isKeeper: boolean) =>
      say(stepsOf({ isKeeper, ...dial([PUBLIC, failure]) }).at(-1)!.remedy);
    expect(remedyOf(true)).toContain("ask a member to make a link");
    expect(remedyOf(false)).not.toContain("link");
  },
);

it("walks all steps, and finds a missing parent, a wrong clock and a lost store", async () => {
  await using mesh = new Mesh();

  const ann = await mesh.node("ann");
  const ben = await mesh.node("ben");
  const store = await createRoot(ann);
  const copy = await share(ann, store, ben);
  const examine = async () => (await ann.diagnosis.examine(store, ben.self)).steps;
  expect(
    (await examine())
      .filter(({ verdict }) => verdict === "ok")
      .map(({ check }) => check)
      .join(" "),
  ).toBe("discovery address dial identity membership frontier parents clock projection");

  const last = copy.log.at(copy.log.head.wseq).intention;
  const timestamp = (last.timestamp + 1n) as Hlc;
  const storePrev = last.id.with(-1, last.id.at(-1)! ^ 1) as IntentionId;
  const orphan = encodeIntention({ ...last, author: ben.self, seq: 9, timestamp, storePrev, condition: [] });
  await store.ingest([{ body: orphan.body, signature: signIntention(mesh.signer("ben"), orphan.hash) }]);
  mesh.device("ben").clock.jump(2 * 3_600_000);
  expect(faultsOf(await examine())).toEqual([
    "parents: 1 write is held back",
    "clock: its clock is 2 hours ahead of this one, so new writes wait",
  ]);
  expect(faultsOf(ann.diagnosis.ofStore(store))).toHaveLength(2);

  await ben.close();
  await mesh.node("ben", { types: [] });
  expect(faultsOf(await examine())).toEqual([expect.stringMatching(/^membership: /)]);
});
