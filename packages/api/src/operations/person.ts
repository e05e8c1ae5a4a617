/** The operations on the name and the phrase of this node's person. */
import type { Store } from "@lattice/kernel";
import { coded } from "@lattice/model";
import { loadRoleChanges, type NodeCore } from "@lattice/node";
import type { daemon } from "@lattice/proto";
import type { Operations } from "./operation.ts";

export const person: Operations<"person"> = {
  newPhrase: {
    kind: "write",
    defaults: {},
    run: async (node) => ({ phrase: await node.people.newPhrase() }),
  },
  createPerson: {
    kind: "changes-members",
    defaults: { phrase: "", name: "", force: false },
    async run(node, request) {
      const teams = namesOf(node, await node.people.create(request)).join(", ");
      const text = `in ${teams}, the phrase can remove only the devices that you add from now on: if an older one is stolen, ask an admin that outranks you, or copy the store`;
      return {
        ...ownPerson(node),
        warnings: teams === "" ? [] : [coded("phrase-added-late", { teams }, text)],
      };
    },
  },
  replacePhrase: {
    kind: "changes-members",
    defaults: { phrase: "" },
    optional: { oldPhrase: "" },
    async run(node, request) {
      const { PhraseReplacement } = await loadRoleChanges();
      // A store may have begun a switch while a page has loaded that code.
      await node.whenAllSwitched();
      return { warnings: await node.service(PhraseReplacement).run(request) };
    },
  },
  renamePerson: {
    kind: "write",
    defaults: { name: "" },
    async run(node, { name }) {
      await node.people.rename(name);
      if (node.hasAccount) await (await node.account()).settle();
      return ownPerson(node);
    },
  },
};

export function ownPerson(node: NodeCore): daemon.Person {
  const { name, hasPhrase } = node.people;
  const uncovered = hasPhrase ? node.people.rootsWithoutPhrase() : [];
  return { name, hasPhrase, uncovered: namesOf(node, uncovered), warnings: [] };
}

function namesOf(node: NodeCore, stores: readonly Store[]): string[] {
  return stores.map((store) => node.storeName(node.entryOf(store)));
}
