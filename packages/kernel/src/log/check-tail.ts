/** Checks the last records of a log at each opening, because torn writes show there first. */
import { equalBytes, u64be } from "@lattice/model";
import { TAIL_CHECK_COUNT } from "../base/limits.ts";
import type { WitnessLog } from "./log.ts";
import { chainHashAfter, corrupt, type Witnessed } from "./records.ts";

/** Throws `corrupt` if the records do not match their chain hashes or the head of the log. */
export function checkTail(log: WitnessLog): void {
  const { head } = log;
  const from = Math.max(1, head.wseq - TAIL_CHECK_COUNT + 1);
  let chainHash = log.chainHashAt(from - 1);
  let last: Witnessed | undefined;
  for (const witnessed of log.records({ from })) {
    chainHash = chainHashAfter(chainHash, witnessed.intention.hash, witnessed.wallMs);
    if (!equalBytes(chainHash, witnessed.chainHash))
      throw corrupt("witness", u64be(witnessed.wseq), "the chain hash does not fit the record");
    last = witnessed;
  }
  const key = u64be(last?.wseq ?? 0);
  if (last?.wseq !== head.wseq)
    throw corrupt("witness", key, `the log ends here, and its head says ${head.wseq}`);
  if (!equalBytes(chainHash, head.chainHash))
    throw corrupt("witness", key, "the head of the log has another chain hash");
}
