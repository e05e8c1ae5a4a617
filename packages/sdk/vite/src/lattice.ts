import { checkOptions, LatticeError } from "@lattice/model";
import type { RuntimeOptions } from "@lattice/runtime";
import type { OpenKeeperOptions } from "@lattice/runtime/keeper";
import type { Plugin } from "vite";
import { browsersPlugin } from "./browsers-plugin.ts";
import { inspectorPlugin } from "./inspector-plugin.ts";
import { keeperPlugin } from "./keeper-plugin.ts";
import { nodePlugin } from "./node-plugin.ts";
import { offlinePlugin } from "./offline-plugin.ts";
import { typesPlugin } from "./types-plugin.ts";
import { workerPlugin } from "./worker-plugin.ts";

export interface LatticeOptions {
  /**
   * Runs a keeper instead of a node, for an app that creates its team in the page. The page finds the token in
   * `import.meta.env.VITE_KEEPER_TOKEN`. An object has more options for the keeper. Default: false.
   */
  readonly keeper?: Omit<OpenKeeperOptions, "dataDirectory"> | boolean | undefined;
  /** The data directory of the node or the keeper, relative to the root of the app. Default: ".lattice". */
  readonly folder?: string | undefined;
  /** The name of the store that the node creates at its first start. Default: "team". */
  readonly team?: string | undefined;
  /** More options for the node, or false to run none. Default: false with a keeper. */
  readonly node?: Omit<RuntimeOptions, "dataDirectory"> | false | undefined;
  /** The file that exports the store types of the app, relative to its root. The app's worker and the node load it. */
  readonly types?: string | undefined;
  /** Whether a build gets a service worker. Default: true. */
  readonly offline?: boolean | undefined;
  /** The file with the app's own handlers for the service worker, relative to its root. It may have imports. */
  readonly serviceWorker?: string | undefined;
}

/** Runs a node or a keeper beside `vite` and `vite preview`, and makes the result of `vite build` start offline. */
export function lattice(options: LatticeOptions = {}): Plugin[] {
  checkOptions("lattice()", options, {
    folder: "string?",
    team: "string?",
    types: "string?",
    node: "object|boolean?",
    keeper: "object|boolean?",
    offline: "boolean?",
    serviceWorker: "string?",
  });
  const {
    folder = ".lattice",
    team = "team",
    keeper = false,
    types,
    offline = true,
    serviceWorker,
  } = options;
  const { node = keeper === false ? {} : false } = options;
  if (options.node === (true as boolean))
    throw new LatticeError("invalid-argument", "lattice(): node must be an object or false");
  if ([node, keeper].some((each) => typeof each === "object" && "dataDirectory" in each))
    throw new LatticeError("invalid-argument", "lattice() chooses dataDirectory itself: pass folder");
  if (!offline && serviceWorker !== undefined)
    throw new LatticeError(
      "invalid-argument",
      "lattice(): offline: false leaves out the service worker: remove either that or serviceWorker",
    );
  return [
    workerPlugin(),
    browsersPlugin(),
    inspectorPlugin(),
    ...(types === undefined ? [] : [typesPlugin(types)]),
    ...(node === false ? [] : [nodePlugin({ folder, team, types, node })]),
    ...(keeper === false ? [] : [keeperPlugin({ folder, keeper: keeper === true ? {} : keeper })]),
    ...(offline ? [offlinePlugin(serviceWorker)] : []),
  ];
}
