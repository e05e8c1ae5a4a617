/**
 * Checks certificates, keys and client ports before a member starts, so that such mistakes do not stop it
 * halfway.
 */
import { createSecureContext } from "node:tls";
import { assertCanListen } from "@lattice/grpc-front";
import { LatticeError } from "@lattice/model";
import { checkJwtOptions } from "../../auth/jwt-tokens.ts";
import type { ClientAddress, ClusterMemberOptions } from "../options.ts";
import { peerAddressesOf } from "../membership/peer-url.ts";

type Address = Pick<ClientAddress, "host" | "port">;

interface Credentials {
  readonly key: string | Uint8Array;
  readonly cert: string | Uint8Array;
  readonly ca?: string | Uint8Array | undefined;
}

/**
 * Rejects with `in-use` if a client port is taken, and with `invalid-argument` if a certificate is invalid
 * or clients and members share a port.
 */
export async function checkEndpoints(options: ClusterMemberOptions): Promise<void> {
  const { client, moreClients = [], metrics = [], peer, jwt } = options;
  const fronts = [client, ...moreClients, ...metrics];
  for (const { tls } of fronts) checkCredentials("clients", tls && { ...tls, ca: tls.clientCa });
  checkCredentials("members", peer.tls);
  const { key, cert } = peer.tls?.dialing ?? {};
  if (key !== undefined && cert !== undefined) checkCredentials("members", { key, cert });
  if (jwt !== undefined) checkJwtOptions(jwt);
  for (const [at, front] of fronts.entries()) {
    await assertCanListen(front);
    await checkApart(front, fronts.slice(0, at), "two client addresses");
    await checkApart(front, peerAddressesOf(peer), "clients and members");
  }
}

async function checkApart(one: Address, others: readonly Address[], who: string): Promise<void> {
  for (const other of others.filter(({ port }) => port === one.port && port !== 0)) {
    try {
      await assertCanListen(one, other);
    } catch (error) {
      const text = `${who} cannot both use port ${one.port}: choose another port for one of them`;
      throw new LatticeError("invalid-argument", text, { cause: error });
    }
  }
}

function checkCredentials(whom: string, credentials: Credentials | undefined): void {
  if (credentials === undefined) return;
  const { key, cert, ca } = credentials;
  try {
    createSecureContext({ key: pem(key), cert: pem(cert), ...(ca !== undefined && { ca: pem(ca) }) });
  } catch (error) {
    const { reason = "they do not fit" } = error as { reason?: string };
    const text = `the key and the certificates for ${whom} cannot be used: ${reason}; use matching files in PEM format`;
    throw new LatticeError("invalid-argument", text, { cause: error });
  }
}

function pem(text: string | Uint8Array): string | Buffer {
  return typeof text === "string" ? text : Buffer.from(text);
}
