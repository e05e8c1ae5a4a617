/** The environment variables of the command, and the check for those that it does not know. */
import { nearest } from "@lattice/model";
import { UsageError } from "../errors.ts";
import type { Environment } from "../world.ts";

export const ENVIRONMENT_ROWS: readonly (readonly [name: string, meaning: string])[] = [
  ["LATTICE_DATA", "default for --data"],
  ["LATTICE_KEEPER_DATA", "default for --data of a keeper"],
  ["LATTICE_KEEPER_DATABASE", "default for its --database"],
  ["LATTICE_KEEPER_PUSH_CONTACT", "default for its --push-contact"],
  ["LATTICE_STORE", "default for --store"],
  ["LATTICE_LISTEN", "default for --listen, separated by commas"],
  ["LATTICE_ANNOUNCE", "default for --announce, separated by commas"],
  ["LATTICE_DISCOVERY", "off is the same as --no-discovery"],
  ["LATTICE_PORT_MAPPING", "off is the same as --no-port-mapping"],
  ["LATTICE_TYPES", "more modules for --types of a node, separated as in PATH"],
  ["LATTICE_ENDPOINTS", "default for --endpoints"],
  ["LATTICE_PASSPHRASE", "passphrase of an exported identity"],
  ["LATTICE_PHRASE", "recovery phrase, for --phrase, and for commands that cannot work without it"],
  ["LATTICE_USER", "default for --user of cluster commands"],
  ["LATTICE_FROM_USER", "default for --from-user of cluster import"],
  ["NO_COLOR, FORCE_COLOR", "default for --color: never, or always"],
  ["LATTICE_LOG_LEVEL, LATTICE_LOG_FORMAT", "defaults for the log flags of a node or a keeper"],
  ["LATTICE_WEB", "default for --web: a port, or off"],
];

const PREFIX = "LATTICE_";

/** The known variables, without the prefix. */
const KNOWN: readonly string[] = ENVIRONMENT_ROWS.flatMap(([names]) => names.split(", "))
  .filter((name) => name.startsWith(PREFIX))
  .map((name) => name.slice(PREFIX.length));

/** Images name their release with the first. The others steer the project's tests, whose processes inherit them. */
const OF_TOOLS: ReadonlySet<string> = new Set([
  "VERSION",
  ...["CHROMIUM", "ENTRY", "FIGURES", "FILE_COUNTS", "FIREFOX", "FLEET_MINUTES", "FUZZ_RUNS", "LONG_TESTS"],
  ...[
    "MUTATION_FOLDER",
    "PORCUPINE",
    "PREVIOUS_RELEASE",
    "SEEN_SEEDS",
    "TEST_ENGINES",
    "TEST_SEED",
    "WEB_PICTURES",
  ],
]);

/** Throws for a `LATTICE_…` variable that nothing reads, because its setting would be ignored in silence. */
export function refuseUnknownVariables(env: Environment): void {
  for (const [variable, value = ""] of Object.entries(env)) {
    if (!variable.startsWith(PREFIX) || value === "" || isOfKubernetes(variable, value)) continue;
    const name = variable.slice(PREFIX.length);
    if (KNOWN.includes(name) || OF_TOOLS.has(name)) continue;
    // The common prefix would make any two names look alike.
    const meant = nearest(name, KNOWN);
    const advice =
      meant === undefined
        ? "unset it, and see --help for a flag"
        : `did you mean ${PREFIX}${meant}? Correct or unset it`;
    throw new UsageError(`${variable} is not a known variable; ${advice}`);
  }
}

/** Kubernetes describes each service in the variables of a pod, and a service may be named `lattice` or `lattice-keeper`. */
function isOfKubernetes(variable: string, value: string): boolean {
  if (/_SERVICE_(HOST$|PORT(_|$))|_PORT_\d+_(TCP|UDP|SCTP)(_|$)/.test(variable)) return true;
  return variable.endsWith("_PORT") && /^(tcp|udp|sctp):\/\//.test(value);
}
