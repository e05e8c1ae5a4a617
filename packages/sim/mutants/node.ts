/** Mutants of a node's stores, members and connections (weaver.md §6, §7). */
import type { Mutant } from "./mutant.ts";

const NODE = "packages/node/src/node-parts.ts";
const STORES = "packages/node/src/stores.ts";
const CONNECTOR = "packages/node/src/connector.ts";

export const nodeMutants: readonly Mutant[] = [
  {
    name: "redial-given-up",
    file: CONNECTOR,
    find: "if (this.#waitMs(link) > 0) return;",
    replace:
      "if (link.failures > 6) link.notBeforeMs = this.#options.clock.now() + REDIAL_MS_MAX;\n    if (this.#waitMs(link) > 0) return;",
    about: "a node stops dialling a peer after seven failed attempts",
    seedsMax: 200,
  },
  {
    name: "end-not-noticed",
    file: CONNECTOR,
    find: "if (link.session === session) this.#noteEnd(link, session, end);",
    replace: 'if (link.session === session && end.kind !== "closed") this.#noteEnd(link, session, end);',
    about: "a node treats a broken session as still open",
  },
  {
    name: "stranger-admitted",
    file: CONNECTOR,
    find: "if (!this.#isPeer(store, channel.peer))",
    replace: "if (false)",
    about: "a node accepts a session with a non-member",
    escapes: "no check looks at what a non-member is told",
  },
  {
    name: "book-of-others-ignored",
    file: "packages/node/src/reach/address-book.ts",
    find: "if (equalBytes(peer, teller) || isUnknown())",
    replace: "if (equalBytes(peer, teller))",
    about: "a node does not learn the addresses of other members from a peer",
    escapes: "signed records bring the same addresses; only the first release needs the plain list",
  },
  {
    name: "child-not-begun",
    file: NODE,
    find: "await this.stores.adoptChildren(store);",
    replace: "",
    about: "a child store is not created until the next start",
  },
  {
    name: "child-not-told",
    file: NODE,
    find: "await this.stores.reconsiderBelow(store);",
    replace: "",
    about: "a child store is not told that the members of its root have changed",
    escapes: "no child store has system operations of its own",
  },
  {
    name: "inventory-before-store",
    file: STORES,
    find: "await this.open(row, genesis);\n    const entry",
    replace: "await this.#inventory.putStore(row);\n    await this.open(row, genesis);\n    const entry",
    about: "the inventory lists a store before the store exists",
    escapes: "no crash hits the moment at which a store is created",
  },
  {
    name: "reopening-forgotten",
    file: STORES,
    find: "if (retry || hasRemedy) this.#toReopen.set(key, row);",
    replace: "",
    about: "a store that could not be opened because the disk was full stays closed",
    seedsMax: 200,
  },
  {
    name: "early-floats-forgotten",
    file: "packages/node/src/clock-repair.ts",
    find: "count > 0 ? [store.reconsider()] : []",
    replace: "count < 0 ? [store.reconsider()] : []",
    about: "intentions that floated because they were too early are never checked again",
  },
];
