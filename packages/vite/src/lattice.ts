import { checkOptions } from "@lattice/model";
import type { RuntimeOptions } from "@lattice/runtime";
import type { Plugin } from "vite";
import { nodePlugin } from "./node-plugin.ts";
import { offlinePlugin } from "./offline-plugin.ts";

export interface LatticeOptions {
  /** The data directory of the node, relative to the root of the app. Default: ".lattice". */
  readonly folder?: string | undefined;
  /** The name of the store that the node creates at its first start. Default: "team". */
  readonly team?: string | undefined;
  /** More options for the node, or false to run none. */
  readonly node?: Omit<RuntimeOptions, "dataDirectory"> | false | undefined;
  /** Whether a build gets a service worker. Default: true. */
  readonly offline?: boolean | undefined;
}

/** Runs a node beside `vite` and `vite preview`, and makes the result of `vite build` start offline. */
export function lattice(options: LatticeOptions = {}): Plugin[] {
  const { folder = ".lattice", team = "team", node = {}, offline = true } = options;
  const given = { ...options, node: node === false ? undefined : node };
  checkOptions("lattice()", given, {
    folder: "string?",
    team: "string?",
    node: "object?",
    offline: "boolean?",
  });
  return [
    bundlingPlugin(),
    ...(node === false ? [] : [nodePlugin({ folder, team, node })]),
    ...(offline ? [offlinePlugin()] : []),
  ];
}

function bundlingPlugin(): Plugin {
  // Only a worker that is a module can load its code for the network later.
  return { name: "lattice:bundling", config: () => ({ worker: { format: "es" } }) };
}
