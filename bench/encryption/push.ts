/**
 * What push costs a team that sends no notices: on a keeper with push on, and beside a team whose push service hangs.
 * The keepers take turns for each write, so that the machine's load affects all alike.
 */
import { createECDH } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { utf8 } from "@lattice/model";
import type { Runtime } from "@lattice/runtime";
import { keeperToken } from "@lattice/runtime/keeper";
import { KeeperDaemon } from "../../test/harness/daemons/keeper-daemon.ts";
import { allOf } from "../../test/harness/nodes/steps.ts";
import { startPushService, type PushService } from "../../test/harness/push-service.ts";
import { median, report, timed } from "../report.ts";
import { withScratch } from "../scratch.ts";
import { openMember } from "./open-member.ts";

const WRITE_COUNT = Number(process.env["BENCH_WRITE_COUNT"] ?? 500);
const WARM_UP_COUNT = 50;
const WRITES_PER_NOTICE = 10;
const TARGET = "about 1 ×";

interface Stage {
  readonly directory: string;
  readonly ann: Runtime;
  readonly ben: Runtime;
  readonly stack: AsyncDisposableStack;
}

/** One keeper, with a quiet team. */
interface Side {
  readonly pid: number;
  readonly write: () => Promise<void>;
  /** Adds a team in which Ben has subscribed. Resolves with a function that notifies him. */
  readonly addNeighbour: () => Promise<() => Promise<void>>;
}

export function benchPush(): Promise<void> {
  return withScratch(async (directory) => {
    await using stack = new AsyncDisposableStack();
    const ann = stack.use(await openMember(join(directory, "ann")));
    const ben = stack.use(await openMember(join(directory, "ben")));
    await ben.node.setName("ben");
    const stage = { directory, ann, ben, stack };
    const working = await startPushService();
    const hanging = await startPushService();
    for (const service of [working, hanging]) stack.defer(() => service.close());
    hanging.answerWith("hang");
    const off = await startSide(stage, "off");
    const on = await startSide(stage, "on", working);
    const hung = await startSide(stage, "hung", hanging);

    await measure([off, on, hung], WARM_UP_COUNT);
    const [plain, followed] = await measure([off, on, hung], WRITE_COUNT);
    compare("push off, on", plain!, followed!);

    const notifiers = [await on.addNeighbour(), await hung.addNeighbour()];
    const [beside, besideHung] = await measure([on, hung], WRITE_COUNT, async (at) => {
      if (at % WRITES_PER_NOTICE === 0) await Promise.all(notifiers.map((notify) => notify()));
    });
    if (working.received.length === 0 || hanging.requests.length === 0)
      throw new Error("the run was too short for a push: raise BENCH_WRITE_COUNT");
    compare("service works, hangs", beside!, besideHung!);
  });
}

async function startSide(
  { directory, ann, ben, stack }: Stage,
  name: string,
  service?: PushService,
): Promise<Side> {
  const dataDirectory = join(directory, name);
  const keeper = new KeeperDaemon({
    directory: dataDirectory,
    env: service ? { NODE_EXTRA_CA_CERTS: service.caFile } : {},
  });
  await keeper.start(
    ...(service ? ["--push-contact", "mailto:ops@example.com", "--push-host", service.host] : []),
  );
  stack.defer(() => keeper.stop());
  const found = async (team: string) => {
    const { store } = await ann.node.createStore({
      name: team,
      type: "",
      parent: undefined,
      isEncrypted: true,
    });
    const token = keeperToken({ dataDirectory, account: team, quotaBytes: 2 ** 40 });
    await (await ann.node.keepers()).add(store!, { token });
    return store!;
  };
  const confirmed = async (store: string): Promise<void> =>
    void (await ann.client.store.wait({ store, members: ["keeper"], timeoutMs: 60_000n }));
  const root = await found(name);
  if (service !== undefined) await subscribe(ann, name, service);
  return {
    pid: keeper.pid,
    write: async () => {
      await root.state!.call("put", { key: utf8("key"), value: utf8("value") });
      await confirmed(name);
    },
    addNeighbour: async () => {
      const team = `${name}-neighbour`;
      const tables = `${name}-tables`;
      await found(team);
      await ann.client.store.create({ name: tables, type: "core:rows", parent: team });
      const { token } = await ann.client.store.invite({ store: team, role: "writer" });
      await allOf(ben.client.node.join({ token }));
      await confirmed(team);
      await subscribe(ben, team, service!);
      return async () => {
        await ann.client.store.notify({ store: tables, to: ["ben"], title: "News" });
        await confirmed(tables);
      };
    },
  };
}

async function subscribe({ client }: Runtime, store: string, service: PushService): Promise<void> {
  const vapid = createECDH("prime256v1");
  const vapidPrivateKey = Buffer.alloc(32, 7);
  vapid.setPrivateKey(vapidPrivateKey);
  const { endpoint, keys } = service.subscribe(vapid.getPublicKey());
  const { state } = await client.store.setPush({
    store,
    endpoint,
    p256Dh: Buffer.from(keys.p256dh, "base64url"),
    auth: Buffer.from(keys.auth, "base64url"),
    vapidPublicKey: vapid.getPublicKey(),
    vapidPrivateKey,
    fallback: "News",
    appUrl: "https://app.example.com/",
  });
  if (state !== "on") throw new Error(`the keeper has answered a subscription with "${state}"`);
}

/** In milliseconds, for one confirmed write. */
type Figures = Record<"median" | "p99" | "keeper's CPU", number>;

async function measure(
  sides: Side[],
  count: number,
  beforeRound?: (at: number) => Promise<void>,
): Promise<Figures[]> {
  const runs = sides.map((side) => ({ ...side, startMs: processorMs(side.pid), times: [] as number[] }));
  for (let at = 0; at < count; at++) {
    await beforeRound?.(at);
    for (const { write, times } of Math.random() < 0.5 ? runs : runs.toReversed())
      times.push(await timed(write));
  }
  return runs.map(({ pid, startMs, times }) => ({
    median: median(times),
    p99: times.toSorted((a, b) => a - b)[Math.floor(0.99 * (count - 1))]!,
    "keeper's CPU": (processorMs(pid) - startMs) / count,
  }));
}

/** Of the main thread, which the teams share. */
function processorMs(pid: number): number {
  return Number(readFileSync(`/proc/${pid}/schedstat`, "utf8").split(" ")[0]) / 1e6;
}

function compare(what: string, base: Figures, other: Figures): void {
  for (const name of Object.keys(base) as (keyof Figures)[]) {
    const ratio = (other[name] / base[name]).toFixed(2);
    report(
      `${name} of a write: ${what}`,
      `${base[name].toFixed(1)}, ${other[name].toFixed(1)} ms: ${ratio} ×`,
      TARGET,
    );
  }
}
