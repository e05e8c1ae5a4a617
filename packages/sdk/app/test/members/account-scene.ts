/** Devices with an app that has accounts, and a keeper, in simulated time. */
import { LocalDevice } from "@lattice/handle/host";
import { kvstore } from "@lattice/kvstore";
import { rows } from "@lattice/rows";
import { z } from "zod";
import { failureOf } from "../../../../../test/harness/failure-of.ts";
import type { Settings } from "../../../../../test/harness/nodes/device.ts";
import { Mesh } from "../../../../../test/harness/nodes/mesh.ts";
import { defineApp, file, problemOf, richText, table, type Problem } from "../../src/index.ts";

const costs = table({ amount: z.number(), scan: file() }, { write: "author" });
const notes = table({ text: z.string(), scan: file(), body: richText() });

export const codesOf = (problems: readonly Problem[] = []) => problems.map(({ code }) => code);

export async function refusalOf(call: Promise<unknown>): Promise<string> {
  const { code, advice } = problemOf(await failureOf(call));
  return `${code}: ${advice.map(({ kind }) => kind).join()}`;
}

export function scene() {
  const mesh = new Mesh({ types: [rows, kvstore] });
  const keeper = mesh.keeper();
  keeper.start();
  const defined = defineApp({ tables: { costs }, account: { keeper: keeper.address(), tables: { notes } } });
  async function start(name: string, { isPage = false, ...settings }: Settings & { isPage?: boolean } = {}) {
    const node = await mesh.node(name, settings);
    await node.setName(name);
    const running = { node, isPage, close: async () => undefined };
    const app = defined.on({
      device: new LocalDevice({ start: async () => running, erase: () => undefined }),
    });
    const status = () => mesh.device(name).client.node.getAccount({ refresh: true });
    return {
      ...app,
      node,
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
