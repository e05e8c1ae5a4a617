/** Checks the values of a keeper's settings whose type is right. It runs before anything is created. */
import { relative, resolve, sep } from "node:path";
import { LatticeError } from "@lattice/model";
import { BROWSER_CARRIERS } from "@lattice/net";
import type { NetworkOptions } from "../network/open-transport.ts";

const PORT_MAX = 65_535;
/** A timer of Node with a longer time fires at once. */
const IDLE_MS_MAX = 2 ** 31 - 1;
/**
 * Matches a URL, a `HOST:PATH`, and a `~` that no shell has expanded. Each would become a folder in the working
 * directory. A single letter before the colon is a drive of Windows.
 */
const NOT_A_PATH = /^(~|[^/\\]{2,}:)/;

interface KeeperSettings extends Pick<
  NetworkOptions,
  "listen" | "announce" | "browsers" | "relayQuotaBytes"
> {
  readonly dataDirectory: string;
  readonly backupDirectory?: string;
  readonly trustProxy?: readonly string[];
  readonly metrics?: { readonly host?: string; readonly port: number };
  readonly idleMs?: number;
}

/** Throws `invalid-argument`. */
export function checkKeeperSettings(settings: KeeperSettings): void {
  const { relayQuotaBytes = 0, idleMs = 1 } = settings;
  checkDirectories(settings);
  checkAddresses(settings);
  check(relayQuotaBytes >= 0, "relayQuotaBytes must be 0 or more");
  check(idleMs > 0 && idleMs <= IDLE_MS_MAX, `idleMs must be above 0, and at most ${IDLE_MS_MAX}`);
}

function checkDirectories({ dataDirectory, backupDirectory }: KeeperSettings): void {
  // An empty path, as from an unset variable, would put the private keys into the working directory.
  check(dataDirectory !== "", "dataDirectory must not be empty");
  if (backupDirectory === undefined) return;
  check(backupDirectory !== "", "backupDirectory must not be empty");
  check(
    !NOT_A_PATH.test(backupDirectory),
    `the backup needs a directory on a local disk, and "${backupDirectory}" is not one: give its full path`,
  );

  const data = resolve(dataDirectory);
  const backup = resolve(backupDirectory);
  check(data !== backup, "the backup needs another directory than the data");
  // Each generation would link the live databases.
  const isInside = !relative(backup, data).split(sep).includes("..") && data.startsWith(backup);
  check(!isInside, `the backup in ${backup} would contain the data directory: choose a directory beside it`);
}

function checkAddresses({ listen, announce = [], trustProxy = [], browsers, metrics }: KeeperSettings): void {
  const { port: pagePort, carriers } = typeof browsers === "object" ? browsers : {};
  check(listen?.length !== 0, "listen needs an address, because a keeper never dials");
  for (const { port } of listen ?? []) checkPort("the port of listen", port, PORT_MAX);
  // Pages also use the next port.
  checkPort("browsers.port", pagePort, PORT_MAX - 1);
  checkPort("metrics.port", metrics?.port, PORT_MAX);
  // Node would listen on all interfaces.
  check(metrics?.host !== "", "metrics.host must not be empty");
  check(
    carriers?.every((carrier) => BROWSER_CARRIERS.includes(carrier)) !== false,
    `browsers.carriers may contain ${BROWSER_CARRIERS.join(", ")}`,
  );
  for (const [name, list] of Object.entries({ announce, trustProxy }))
    check(
      list.every((each) => typeof each === "string"),
      `${name} must contain only strings`,
    );
}

function checkPort(name: string, port: number | undefined, max: number): void {
  check(
    port === undefined || (Number.isInteger(port) && port >= 0 && port <= max),
    `${name} must be a whole number from 0 to ${max}`,
  );
}

function check(isValid: boolean, text: string): void {
  if (!isValid) throw new LatticeError("invalid-argument", text);
}
