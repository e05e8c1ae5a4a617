/** A folder has one node, so a guest's `listen` cannot narrow where it listens. The guest must not believe that it does. */
import { LatticeError } from "@lattice/model";
import { isLoopback, type ListenAddress } from "@lattice/net";
import { tellFailure } from "../network/tell-failure.ts";
import type { RuntimeOptions } from "../runtime-options.ts";
import type { OwnerLink } from "./owner-link.ts";

/** Throws if the node is this program's own, and other machines can reach it against `listen`. */
export function assertOwnListen(link: OwnerLink, options: RuntimeOptions): void {
  const hosts = hostsBeyond(link, options.listen).filter((host) => !isLoopback(host));
  if (hosts.length === 0) return;
  link.close();
  throw new LatticeError(
    "failed-precondition",
    `this program has ${options.dataDirectory} open already, and listens on ${hosts.join(", ")}: pass the same listen wherever it opens that folder`,
  );
}

/** Any program may use the node of another one, such as a daemon, so this is not an error. */
export function warnOfIgnoredListen(link: OwnerLink, { dataDirectory, listen, log }: RuntimeOptions): void {
  const hosts = hostsBeyond(link, listen);
  if (hosts.length === 0) return;
  tellFailure(
    `listen does not apply, because the node of ${dataDirectory} runs already, and listens on ${hosts.join(", ")}: pass the same listen to each program, or use another folder`,
    log,
  );
}

function hostsBeyond({ hosts }: OwnerLink, listen: readonly ListenAddress[] | undefined): string[] {
  if (listen === undefined) return [];
  const allows = (host: string): boolean =>
    listen.some(
      ({ host: own }) =>
        own === host ||
        own === (host.includes(":") ? "::" : "0.0.0.0") ||
        (isLoopback(own) && isLoopback(host)),
    );
  return hosts.filter((host) => !allows(host));
}
