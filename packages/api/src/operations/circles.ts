/** The operations on the circles of a team. */
import type { Store } from "@lattice/kernel";
import { toHex, type PubKey } from "@lattice/model";
import { hasCircles, loadCircleCalls, type CircleCalls, type NodeCore } from "@lattice/node";
import { findPerson } from "../members/find-member.ts";
import type { Operations } from "./operation.ts";

export const circles: Operations<"circles"> = {
  listCircles: {
    kind: "read",
    defaults: { store: "" },
    async run(node, { store }) {
      const root = node.rootOf(node.open(store));
      return { circles: hasCircles(root) ? await (await callsOf(node)).list(root) : [] };
    },
  },
  setCirclePerson: {
    kind: "changes-members",
    defaults: { store: "", name: "", person: "", isIn: false },
    optional: { force: false },
    async run(node, { store, person, ...change }, { signal }) {
      const calls = await callsOf(node);
      const root = node.rootOf(node.open(store));
      const findKey = (): PubKey => keyOf(root, person);
      return { warnings: await calls.setPerson(root, { ...change, findKey, signal }) };
    },
  },
  unlockCircles: {
    kind: "changes-members",
    defaults: { store: "", phrase: "" },
    async run(node, { store, phrase }, { signal }) {
      const calls = await callsOf(node);
      return await calls.unlock(node.rootOf(node.open(store)), { phrase, signal });
    },
  },
};

/** A page loads this service on first use. Meanwhile, a store may begin a switch. */
async function callsOf(node: NodeCore): Promise<CircleCalls> {
  const loaded = await loadCircleCalls();
  await node.whenAllSwitched();
  return node.service(loaded.CircleCalls);
}

/** The id of a person may be the key of a phrase, which is in no list of members. */
function keyOf({ system }: Store, word: string): PubKey {
  const whole = system.allKeys().find((key) => toHex(key) === word.toLowerCase());
  return whole ?? findPerson(word, system, { purpose: "add or remove" });
}
