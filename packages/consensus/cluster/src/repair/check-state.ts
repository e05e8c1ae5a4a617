/** Looks for damage that no read has met: compares the state with those of the other members, and verifies its file. */
import { LatticeError } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import { backOffMs } from "@lattice/model/internal/waiting";
import type { Comparison } from "@lattice/raft-node";
import { STATE_CHECK_MS } from "../limits.ts";
import { idText } from "../member/start/identity.ts";
import type { MemberParts } from "../member/member-parts.ts";
import type { StateChecks } from "../member/options.ts";
import { barStarts } from "../recovery/recovery-file.ts";
import { otherHistoryError, raiseCorrupt } from "./other-history.ts";

/** Starts the checks. Resolves when clients may be served, and rejects with `corrupt` if they must not be. */
export async function checkState(parts: MemberParts, checks: StateChecks = {}): Promise<void> {
  const { everyMs = STATE_CHECK_MS, afterCompactionMs, isBeforeServing = false } = checks;
  const { machine, leadership, damages } = parts;
  let compared = machine.keys.compactRevision;
  void repeat(parts, everyMs, () => machine.verify());
  void repeat(parts, everyMs, async () => leadership.isOwn && compare(parts));
  if (afterCompactionMs !== undefined) {
    void repeat(parts, afterCompactionMs, async () => {
      const { compactRevision } = machine.keys;
      if (leadership.isOwn && compactRevision !== compared) await compare(parts);
      compared = compactRevision;
    });
  }
  // A new member has nothing of its own, and may have to wait long for the others.
  const isNew = machine.applied.index === 0;
  const tried = Promise.withResolvers<undefined>();
  void compareAtStart(parts, () => tried.resolve(undefined));
  if (!isBeforeServing || isNew) return;
  const damage = await Promise.race([damages.next, tried.promise]);
  if (damage !== undefined) throw damage;
}

/** Retries with a growing delay until it succeeds. */
async function compareAtStart(parts: MemberParts, tried: () => void): Promise<void> {
  const delays = { minMs: parts.electionTimeoutMs, maxMs: STATE_CHECK_MS };
  for (let retryCount = 0; ; retryCount++) {
    try {
      await parts.node.readBarrier();
      return await compare(parts);
    } catch {
      // There is no leader yet, or a member was too slow.
    } finally {
      tried();
    }
    await pauseWhileRunning(parts, backOffMs(retryCount, delays));
  }
}

async function compare({ node, members }: MemberParts): Promise<void> {
  if (members.others.length > 0) await node.compareStates();
}

async function repeat(parts: MemberParts, ms: number, check: () => Promise<unknown>): Promise<void> {
  for (;;) {
    await pauseWhileRunning(parts, ms);
    // The storage reports damage by itself, and the next check repeats what failed for other reasons.
    await check().catch(() => undefined);
  }
}

/** Never resolves once the member has stopped. No timer then keeps its parts in memory. */
async function pauseWhileRunning({ clock, signal }: MemberParts, ms: number): Promise<void> {
  const due = Promise.withResolvers<void>();
  const cancel = clock.after(ms, due.resolve);
  if (signal.aborted) cancel();
  signal.addEventListener("abort", cancel);
  await due.promise;
  signal.removeEventListener("abort", cancel);
}

export function actOnComparison({ verdict, index, hashes }: Comparison, parts: MemberParts): void {
  const { id, damages, log, dataDirectory } = parts;
  damages.verdictCounts[verdict] += 1;
  if (verdict === "agreed") damages.isRebuilt = false;
  if (verdict === "agreed" || new Set(hashes.values()).size === 1) return;
  const listed = Array.from(hashes, ([member, hash]) => `${idText(member)} has ${shortForm(hash)}`);
  const found = `at entry ${index} (${listed.join(", ")})`;
  if (verdict === "outvoted" && damages.isRebuilt) {
    // Another repair from the same log would give the same state, also after a restart.
    barStarts(dataDirectory, "outvoted");
    const error = otherHistoryError(
      parts,
      `this member's log gives another state than the majority's ${found}`,
    );
    log("error", error.message);
    void raiseCorrupt(id, parts).then(() => damages.report(error));
  } else if (verdict === "outvoted") {
    const text = `the state differs from that of the majority ${found}`;
    damages.report(new LatticeError("corrupt", text, { details: { verdict } }));
  } else if (verdict === "undecided") {
    log("warn", `the states of the members differ ${found}; the members that did not answer must decide`);
  } else {
    log(
      "error",
      `the states of the members differ ${found}, and none has a majority, so writes are refused: choose the member ` +
        `whose data is right, stop the others, delete "state" in their directories (here ${dataDirectory}), ` +
        `start them again, then disarm the alarm CORRUPT`,
    );
    // If this fails, the next comparison raises it.
    void raiseCorrupt(id, parts);
  }
}
