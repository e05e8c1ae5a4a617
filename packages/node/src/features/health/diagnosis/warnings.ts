/** Gathers what needs attention on a node: a wrong clock, stores that do not work, and the findings of all features. */
import { blockReason } from "@lattice/kernel/internal";
import { coded, formatStoreId, reason, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { Features } from "../../../feature.ts";
import type { NameClashes } from "../../../stores/name-clashes.ts";
import type { Entry, StoreCatalog } from "../../../stores/store-catalog.ts";
import type { ClockWarnings } from "../clocks/clock-warnings.ts";

interface WarningSources {
  readonly catalog: StoreCatalog;
  readonly features: Features;
  readonly clockWarnings: ClockWarnings;
  readonly nameClashes: NameClashes;
}

export function nodeWarnings(sources: WarningSources): Reason[] {
  const { catalog, clockWarnings, nameClashes } = sources;
  const ofStores = catalog.entries().flatMap((entry) => {
    const name = catalog.nameOf(entry) || shortForm(formatStoreId(entry.row.id));
    return entryWarnings(entry, sources).map((problem) => reason`store ${name}: ${problem}`);
  });
  return [...clockWarnings.ofNode(), ...ofStores, ...nameClashes.amongSiblings()];
}

export function entryWarnings(entry: Entry, { features }: Pick<WarningSources, "features">): Reason[] {
  const findings = entry.store === undefined ? [] : features.findings(entry.store);
  const rebuilt = entry.store?.openingWarning;
  return [...problemsOf(entry), ...(rebuilt === undefined ? [] : [rebuilt]), ...findings];
}

function problemsOf({ store, problem }: Entry): Reason[] {
  if (store === undefined) return [problem];
  const importing = store.gate.find("importing");
  if (importing !== undefined) return [blockReason(importing)];
  return [store.gate.find("disk-full"), store.gate.find("needs-update")].flatMap((block) =>
    block ? coded(block.kind === "disk-full" ? block.kind : "update-needed", {}, blockReason(block)) : [],
  );
}
