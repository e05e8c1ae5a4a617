/** Devices with an app that has accounts, and a keeper, in simulated time. */
import { LocalDevice } from "@lattice/handle/host";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import { z } from "zod";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import type { Settings } from "../../../../../test/harness/nodes/device.ts";
import { Mesh, type MeshOptions } from "../../../../../test/harness/nodes/mesh.ts";
import { until } from "../../../../../test/harness/until.ts";
import { defineApp, file, problemOf, richText, table, type Problem } from "../../src/index.ts";

const costs = table({ amount: z.number(), scan: file() }, { write: "author" });
const notes = table({ text: z.string(), scan: file(), body: richText() });

export const codesOf = (problems: readonly Problem[] = []) => problems.map(({ code }) => code);

export async function refusalOf(call: Promise<unknown>): Promise<string> {
  const { code, advice } = problemOf(await failureOf(call));
  return `${code}: ${advice.map(({ kind }) => kind).join()}`;
}

export function scene(options: MeshOptions = {}) {
  const mesh = new Mesh({ types: [rows, kvstore], ...options });
  const keeper = mesh.keeper();
  keeper.start();
  const defined = defineApp({ tables: { costs }, account: { keeper: keeper.address(), tables: { notes } } });
  async function start(name: string, { isPage = false, ...settings }: Settings & { isPage?: boolean } = {}) {
    const node = await mesh.node(name, settings);
    await node.setName(name);
    const running = { node, isPage, close: async () => undefined };
    const device = new LocalDevice({ start: async () => running, erase: () => undefined });
    const app = defined.on({ device });
    const status = () => mesh.device(name).client.node.getAccount({ refresh: true });
    return {
      ...app,
      node,
      device,
      status,
      found: (team: string) => app.create({ name: team, token: keeper.token({ account: team }) }),
      teamNames: async () => (await status()).teams.map((each) => `${each.name}: ${each.state}`),
      savePhrase: async () => {
        const phrase = (await app.account.showPhrase())!;
        await app.account.confirmPhrase(phrase);
        return phrase;
      },
      people(team: string) {
        const { system } = node.open(team);
        const groups = Map.groupBy(system.memberKeys(), (key) => system.personOf(key).join());
        return [...groups.values()]
          .map((keys) =>
            keys
              .map((key) => system.deviceName(key))
              .sort()
              .join(),
          )
          .sort();
      },
    };
  }
  return { mesh, keeper, start, [Symbol.asyncDispose]: () => mesh[Symbol.asyncDispose]() };
}

/** An account's status pauses in real time between two reports, so simulated time alone may run out before the next. */
export function untilReported({ mesh }: ReturnType<typeof scene>, check: () => Promise<void>): Promise<void> {
  return until(() => mesh.pass(100).then(check));
}
