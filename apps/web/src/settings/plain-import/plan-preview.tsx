/** Shows what an import would do, or why it is refused, before it writes. */
import type { ReactNode } from "react";
import { listChanges, textOfConflict, type ListedChange } from "@lattice/transfer";
import { Notice } from "../../parts/notice.tsx";
import { UserText } from "../../parts/user-text.tsx";
import { countOf, countText } from "../../text/numbers.ts";
import { sentence } from "../../text/sentence.ts";
import { LISTED_COUNT_MAX, type Planned } from "./check-file.ts";
import { mentionOf } from "./choices.ts";
import { countsText } from "./write-plan.ts";

/** In the order of the list: the changes that replace something come first. */
const LABELS: Readonly<Record<ListedChange["kind"], string>> = {
  delete: "Delete",
  change: "Change",
  add: "Add",
};

export function PlanPreview({ plan, target: { shape } }: Planned): ReactNode {
  const faults = <Lines texts={plan.faults.map(({ line, text }) => `Line ${line}: ${text}`)} />;
  if (plan.refusal !== undefined)
    return (
      <Notice kind="problem">
        <strong>Cannot import this file: </strong>
        <UserText text={plan.refusal} />
        {faults}
      </Notice>
    );
  return (
    <>
      <p role="status">The file has {countsText(plan.counts, shape)}.</p>
      {plan.faults.length === 0 ? null : (
        <Notice kind="warning">
          The import skips {countOf(plan.faults.length, "invalid line")}.{faults}
        </Notice>
      )}
      {plan.conflicts.length === 0 ? null : (
        <Notice kind="warning">
          The import leaves out {countOf(plan.conflicts.length, "conflict")}, unless you choose{" "}
          {mentionOf({ option: "preferFile" })}.
          <Lines texts={plan.conflicts.map((each) => sentence(textOfConflict(each, shape)))} />
        </Notice>
      )}
      {[...plan.warnings, ...plan.notes].map((text, at) => (
        <Notice key={text} kind={at < plan.warnings.length ? "warning" : "note"}>
          <UserText text={sentence(text)} />
        </Notice>
      ))}
      <Changes plan={plan} shape={shape} />
    </>
  );
}

function Lines({ texts }: { readonly texts: readonly string[] }): ReactNode {
  return (
    <ul className="plain-list">
      {texts.slice(0, LISTED_COUNT_MAX).map((text) => (
        <li key={text}>
          <UserText text={text} />
        </li>
      ))}
      {texts.length > LISTED_COUNT_MAX && <li>{countText(texts.length - LISTED_COUNT_MAX)} more</li>}
    </ul>
  );
}

function Changes({ plan, shape }: Pick<Planned, "plan"> & Pick<Planned["target"], "shape">): ReactNode {
  const listed = listChanges(plan.changes, { shape, revived: plan.revived });
  const changes = Object.keys(LABELS).flatMap((kind) => listed.filter((each) => each.kind === kind));
  const moreCount = plan.changes.length - changes.length;
  if (changes.length === 0) return null;
  return (
    <ul className="import-changes" aria-label="Changes" tabIndex={0}>
      {changes.map((change) => (
        <li key={change.id}>
          <span className="muted">{change.isRevived ? "Bring back" : LABELS[change.kind]}</span>
          <span>
            <strong>
              <UserText text={change.id} />
            </strong>{" "}
            <UserText text={valuesText(change, shape === "table")} />
          </span>
        </li>
      ))}
      {moreCount === 0 ? null : <li className="muted">{countText(moreCount)} more</li>}
    </ul>
  );
}

function valuesText({ values, moreCount }: ListedChange, namesFields: boolean): string {
  const texts = values.map(({ field, before, after }) => {
    const sides = (before === undefined ? [after] : [before, after]).map((text) => text || "(empty)");
    return `${namesFields ? `${field}: ` : ""}${sides.join(" → ")}`;
  });
  return [...texts, ...(moreCount > 0 ? [`${countText(moreCount)} more`] : [])].join(", ");
}
