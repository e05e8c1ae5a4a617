/** Makes this program the owner of a folder if it gets the lock, and otherwise a guest of the one that has it. */
import { setTimeout as sleep } from "node:timers/promises";
import { abortError } from "@lattice/handle/host";
import { LatticeError, reason, reasonOf } from "@lattice/model";
import { VERSION } from "@lattice/model/internal/version";
import { eraseLockedIdentity, guestSocketPath } from "../data-directory.ts";
import { tellFailure } from "../network/tell-failure.ts";
import { startRuntime, type Runtime, type StartOptions } from "../open-runtime.ts";
import { PendingPreview } from "../preview/pending-preview.ts";
import type { RuntimeOptions } from "../runtime-options.ts";
import { Guests } from "./guests.ts";
import { assertOwnListen, warnOfIgnoredListen } from "./ignored-listen.ts";
import { stepDownIfReplaced } from "./in-place.ts";
import { RETRY_MS, SOCKET_WAIT_MS } from "./limits.ts";
import { OwnerLink } from "./owner-link.ts";

export interface Owned {
  readonly runtime: Runtime;
  readonly guests: Guests;
  /** Makes `runtime.close` delete the identity while it still has the lock. */
  readonly eraseAtStop: () => void;
  readonly preview: PendingPreview;
}

export interface EnterOptions extends Omit<StartOptions, "guests" | "beforeStop" | "beforeUnlock"> {
  readonly signal?: AbortSignal | undefined;
}

/** Throws as `openRuntime` does, but `in-use` for the folder only if it cannot be shared. */
export async function enterFolder(
  options: RuntimeOptions,
  { signal, ...start }: EnterOptions,
): Promise<Owned | OwnerLink> {
  for (let waitedMs = 0; ; waitedMs += RETRY_MS) {
    if (signal?.aborted === true) throw abortError(signal);
    const guests = new Guests();
    let isErasing = false;
    const preview = new PendingPreview();
    const beforeStop: StartOptions["beforeStop"] = (node) => preview.check(node);
    const beforeUnlock = (): void => {
      if (isErasing) eraseLockedIdentity(options.dataDirectory);
      else preview.write(options.dataDirectory);
    };
    try {
      const runtime = await startRuntime(options, { ...start, guests, beforeStop, beforeUnlock });
      guests.onArrival = () => stepDownIfReplaced(runtime, guests);
      return { runtime, guests, preview, eraseAtStop: () => void (isErasing = true) };
    } catch (error) {
      // A port that is taken has the same code, but comes after the lock.
      if (guests.hasBegun || options.serve === false || LatticeError.from(error).code !== "in-use")
        throw error;
      const link = await OwnerLink.open(guestSocketPath(options.dataDirectory), signal, (text) =>
        tellFailure(text, options.log),
      );
      if (link instanceof OwnerLink) {
        if (LatticeError.from(error).details["pid"] === `${process.pid}`) assertOwnListen(link, options);
        warnOfIgnoredListen(link, options);
        return link;
      }
      if (link === "other-version") throw otherVersion(options.dataDirectory, LatticeError.from(error));
      if (link === "gone") waitedMs = 0;
      if (waitedMs >= SOCKET_WAIT_MS) throw notShared(LatticeError.from(error));
    }
    await sleep(RETRY_MS * (0.5 + Math.random()));
  }
}

function otherVersion(folder: string, cause: LatticeError): LatticeError {
  const { pid } = cause.details;
  const owner = pid === undefined ? "another process" : `process ${pid}`;
  const text = `${folder} is in use by ${owner}, whose Lattice is not ${VERSION} like this program's: stop it, or run both with the same version`;
  return new LatticeError("in-use", text, { details: cause.details, cause });
}

function notShared(cause: LatticeError): LatticeError {
  const text = reason`${reasonOf(cause)}; a folder is shared only by a program with the same version of Lattice, and without serve: false`;
  return new LatticeError("in-use", text, { details: cause.details, cause });
}
