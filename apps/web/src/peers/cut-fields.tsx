/** The choices that go with taking a role away from a person or a device. */
import type { ReactNode } from "react";
import { CheckField } from "../inputs/check-field.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { Notice } from "../parts/notice.tsx";
import { shownText } from "../text/shown-text.ts";
import type { Force } from "./use-force.ts";

interface AtRiskProps {
  readonly texts: readonly string[];
  readonly force: Force;
}

export function AtRisk({ texts, force }: AtRiskProps): ReactNode {
  if (texts.length === 0) return <ForceField force={force} />;
  return (
    <>
      <Notice kind="warning">
        Only this member may hold {shownText(texts.join(", "))}. This device fetches that first.
      </Notice>
      <CheckField isChecked={force.isOn} onChange={force.set}>
        Remove at once, even if the team loses that
      </CheckField>
    </>
  );
}

export function ForceField({ force }: { readonly force: Force }): ReactNode {
  if (!force.isAdvised) return null;
  return (
    <CheckField isChecked={force.isOn} onChange={force.set}>
      Continue even if the team loses data
    </CheckField>
  );
}

interface SinceFieldProps {
  /** Local time as the input has it. Undefined if no earlier writes are cut. */
  readonly since: string | undefined;
  readonly onChange: (since: string | undefined) => void;
}

export function SinceField({ since, onChange }: SinceFieldProps): ReactNode {
  return (
    <>
      <CheckField isChecked={since !== undefined} onChange={(isOn) => onChange(isOn ? "" : undefined)}>
        Also discard earlier writes, for example after a theft
      </CheckField>
      {since === undefined ? null : (
        <TextField
          label="Discard writes since"
          type="datetime-local"
          step={1}
          value={since}
          onChange={onChange}
          help="In your local time. An author can backdate its writes, so check Activity afterwards."
          mistake={
            since !== "" && sinceMsOf(since) === undefined
              ? "enter a time in the past, after 1970"
              : undefined
          }
        />
      )}
    </>
  );
}

/** Returns 0 for no time, as the node expects. Undefined unless the time is complete and in the past. */
export function sinceMsOf(localTime: string | undefined): number | undefined {
  if (localTime === undefined) return 0;
  const ms = new Date(localTime).getTime();
  return ms > 0 && ms <= Date.now() ? ms : undefined;
}
