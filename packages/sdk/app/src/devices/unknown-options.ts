/**
 * Warns of options that no call of an app has. A program that passes `listen` would otherwise believe that its node is
 * private, while it listens on all interfaces. This does not throw, because released programs may pass such options.
 */
import { didYouMean } from "@lattice/model";
import type { JoinOptions, NewTeamOptions, ResumeOptions } from "../app.ts";

type OptionName = keyof (JoinOptions & NewTeamOptions & ResumeOptions) | "invite";

/** One list serves all calls, because they pass their options on to each other. The compiler keeps it complete. */
const KNOWN_NAMES = Object.keys({
  folder: true,
  database: true,
  device: true,
  signal: true,
  store: true,
  remember: true,
  invite: true,
  name: true,
  phrase: true,
  token: true,
  keeper: true,
  onProgress: true,
  onRetry: true,
} satisfies Record<OptionName, true>);

const NODE_ADVICE = "; to set options of the node, pass { device: folderDevice(folder, options) }";

const warnedNames = new Set<string>();

/** Warns once of each name in a process. */
export function warnOfUnknownOptions(options: object | undefined): void {
  for (const [name, value] of Object.entries(options ?? {})) {
    if (value === undefined || KNOWN_NAMES.includes(name) || warnedNames.has(name)) continue;
    warnedNames.add(name);
    const advice = didYouMean(name, KNOWN_NAMES) || NODE_ADVICE;
    // oxlint-disable-next-line no-console
    console.warn(`Lattice: an app has no option "${name}", and ignores it${advice}`);
  }
}
