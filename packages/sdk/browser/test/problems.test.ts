/** Problems on their way from a worker or from another tab. */
import { problemOf } from "@lattice/handle";
import { advice, coded, LatticeError } from "@lattice/model";
import { afterEach, expect, it, vi } from "vitest";
import { Lease } from "../src/storage/lease.ts";
import { Calls } from "../src/tabs/calls.ts";
import { Leader } from "../src/tabs/leader.ts";
import { preferWorker } from "../src/worker/prefer-worker.ts";
import { serve } from "../src/worker/serve.ts";

const SAID = coded("only-there", { member: "ben" }, advice("revoke", "remove ben", "ben"));
const WHOLE = {
  code: "only-there",
  data: { member: "ben" },
  text: "remove ben",
  advice: [{ kind: "revoke", text: "remove ben", subject: "ben" }],
};
const fail = (): Promise<never> => Promise.reject(new LatticeError("conflict", SAID));

afterEach(() => void vi.unstubAllGlobals().restoreAllMocks());

it("the leading tab passes on the whole problem of a call", async () => {
  const calls = new Calls("tab", (message) => leader.receive(message));
  const leader: Leader = new Leader({
    lease: { term: 1 } as never,
    member: Promise.resolve({ handlers: { status: fail }, gate: { whenReady: () => undefined } } as never),
    send: (message) => calls.receive(structuredClone(message)),
    types: [],
  });
  calls.follow(1);
  expect(await calls.request("status", "").catch(problemOf)).toEqual(WHOLE);
});

it("a worker that cannot start passes on its whole problem", async () => {
  vi.spyOn(Lease, "take").mockImplementation(fail);
  const outside = new EventTarget();
  const inside = new EventTarget();
  const postTo = (target: EventTarget) => (data: unknown) =>
    setImmediate(() => target.dispatchEvent(new MessageEvent("message", { data: structuredClone(data) })));
  vi.stubGlobal("DedicatedWorkerGlobalScope", {});
  vi.stubGlobal("addEventListener", inside.addEventListener.bind(inside));
  vi.stubGlobal("postMessage", postTo(outside));
  const worker = () => {
    serve();
    return Object.assign(outside, { postMessage: postTo(inside), terminate() {} });
  };
  const start = preferWorker(worker, () => Promise.reject(new Error("no worker")));
  const options = { database: "site", tab: "tab", term: 1, types: [] };
  expect(await start(options as never, new AbortController().signal).catch(problemOf)).toEqual(WHOLE);
});
