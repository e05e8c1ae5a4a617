/** An app names its paths without Vite's `base`, such as `/club/`. The address has it. */

/** Vite fills this in, so an app without a base ships almost none of this file. Other bundlers have no `env`. */
const BASE: string = (import.meta as { env?: { BASE_URL?: string } }).env?.BASE_URL ?? "/";

/** Turns `/tasks/7` into `/club/tasks/7`. Whole addresses and relative ones stay as they are. */
export function withBase(path: string): string {
  return BASE !== "/" && isPath(path) ? prefix() + path : path;
}

/** Turns `/club/tasks/7` into `/tasks/7`. A path outside the base stays as it is. */
export function withoutBase(path: string): string {
  return BASE !== "/" && `${path}/`.startsWith(`${prefix()}/`) ? path.slice(prefix().length) || "/" : path;
}

/** A base such as `./` or that of a CDN says only where the app's files are. */
function prefix(): string {
  return isPath(BASE) ? BASE.replace(/\/$/, "") : "";
}

function isPath(address: string): boolean {
  return /^\/(?!\/)/.test(address);
}
