/**
 * The node that runs in the leading tab, and everything that tabs can ask of it. Service.
 *
 * The handlers are those of every device. This file adds what only a page has: its database, and the calls on its identity.
 */
import type { Handlers as CommonHandlers } from "@lattice/handle";
import { forgetAll, handlersOf, StartGate, type Host } from "@lattice/handle/host";
import {
  counted,
  LatticeError,
  SEED_BYTES,
  signerFromSeed,
  systemClock,
  systemRandom,
  toHex,
} from "@lattice/model";
import type { Transport } from "@lattice/net";
import { NodeCore } from "@lattice/node";
import type { StoreType } from "@lattice/store";
import type { FileRecord } from "../storage/file-record.ts";
import type { Lease } from "../storage/lease.ts";
import { PageDisk } from "../storage/page-disk.ts";
import { INSECURE, PAGE_WORDS } from "../wording.ts";
import { LazyFiles } from "./lazy-files.ts";
import { preloadRoleChanges } from "./preload-role-changes.ts";
import { reportStaleCopies } from "./stale-copies.ts";

export interface MemberOptions {
  readonly lease: Lease;
  readonly blocks: readonly FileRecord[];
  readonly types: readonly StoreType[];
  readonly openTransport: (options: { seed: Uint8Array }) => Promise<Transport>;
  /** Called when the member must be started again, because its identity was replaced. */
  readonly onReplaced: () => void;
  /** See `reportStaleCopies`. */
  readonly onStale: (store: string) => void;
}

export interface Member {
  readonly node: NodeCore;
  readonly handlers: Handlers;
  readonly gate: StartGate;
  close(): Promise<void>;
}

/** Those of every device, and those that only a page has. */
export interface Handlers extends CommonHandlers {
  redial(): Promise<void>;
  seed(): Promise<Uint8Array>;
  replaceSeed(seed: Uint8Array): Promise<void>;
  /** Resolves with the public key that the page has given up. */
  signOut(
    request: { force: boolean; store?: string | undefined; phrase?: string | undefined },
    signal: AbortSignal,
  ): Promise<string>;
}

export async function startMember(
  { blocks, openTransport, ...options }: MemberOptions,
  nodeClass: Pick<typeof NodeCore, "start"> = NodeCore,
): Promise<Member> {
  const { lease, types } = options;
  const disk = await PageDisk.open(lease, blocks);
  const hasBlobs = await disk.hasBlobs();
  const transport = await openTransport({ seed: lease.seed });
  const signer = signerFromSeed(lease.seed);
  const starting = nodeClass.start({
    placeOf: (id) => disk.placeOf(id),
    inventory: disk.openInventory(),
    signer,
    seed: lease.seed,
    transport,
    types,
    clock: systemClock,
    random: systemRandom,
    relayQuotaBytes: 0,
    opensRootsLater: true,
    // A tab ends without warning, and would then take confirmed writes for unconfirmed ones.
    receiptsSaveMs: 0,
    openFiles: (host) => new LazyFiles(host, lease, hasBlobs),
    extraFeatures: (parts) => [
      reportStaleCopies(parts, options.onStale),
      preloadRoleChanges(signer.publicKey),
    ],
  });
  const node = await starting.catch(async (error: unknown) => {
    await transport.close();
    throw error;
  });
  const close = async (): Promise<void> => {
    try {
      await node.close();
    } finally {
      await disk.close();
    }
  };
  return { node, handlers: pageHandlers(node, disk, options), gate: new StartGate(), close };
}

function pageHandlers(
  node: NodeCore,
  disk: PageDisk,
  { lease, onReplaced }: Pick<MemberOptions, "lease" | "onReplaced">,
): Handlers {
  const replaceSeed = async (seed: Uint8Array): Promise<void> => {
    const count = node.entries().length;
    if (count > 0)
      throw new LatticeError(
        "failed-precondition",
        `this page has ${counted(count, "store")} under its present identity: forget them first, and export that identity if it is your only key to one`,
      );
    await lease.reset(seed).finally(onReplaced);
  };
  const host: Host = {
    node,
    words: PAGE_WORDS,
    isPage: true,
    isOffline: () => !navigator.onLine,
    isPersistent: async () => (await (navigator.storage as StorageManager | undefined)?.persisted()) ?? false,
    warnings: (globalThis.isSecureContext as boolean | undefined) === false ? [INSECURE] : [],
  };
  const common = handlersOf(host);
  const withIdentity =
    <Request, Reply>(handler: (request: Request, signal: AbortSignal) => Reply) =>
    (request: Request, signal: AbortSignal): Reply => {
      if (lease.isReset) throw new LatticeError("unavailable", "the identity is being replaced: try again");
      return handler(request, signal);
    };
  const join: Handlers["join"] = withIdentity((request, signal) => common.join(request, signal));
  return {
    ...common,
    join,
    createTeam: withIdentity((request, signal) => common.createTeam(request, signal)),
    async forget(request) {
      await common.forget(request);
      await disk.save();
    },
    redial: async () => node.redial(),
    seed: async (): Promise<Uint8Array> => lease.seed,
    replaceSeed,
    async signOut(request, signal) {
      await forgetAll(host, request, signal);
      await replaceSeed(systemRandom.bytes(SEED_BYTES));
      return toHex(node.self);
    },
  };
}
