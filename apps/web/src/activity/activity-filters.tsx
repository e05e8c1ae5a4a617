/** The filters of the list of changes. They are kept in the address, so that a link or a reload shows the same list. */
import type { ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { usePeople } from "../data/queries.ts";
import { SelectField } from "../inputs/select-field.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { memberName } from "../peers/member-name.ts";
import { uniqueName } from "../people/people.ts";
import { useParam } from "../routing/navigation.tsx";
import type { ActivityFilter } from "./use-activity.ts";

interface Option {
  readonly value: string;
  readonly label: string;
}

const TIMES: readonly Option[] = [
  { value: "", label: "Any time" },
  { value: "1h", label: "Last hour" },
  { value: "24h", label: "Last 24 hours" },
  { value: "7d", label: "Last 7 days" },
  { value: "30d", label: "Last 30 days" },
];

export function useActivityFilter(): ActivityFilter {
  return { by: useParam("by")[0], key: useParam("key")[0], since: useParam("since")[0] };
}

export function ActivityFilters({ id }: { readonly id: string }): ReactNode {
  const [by, setBy] = useParam("by");
  const [key, setKey] = useParam("key");
  const [since, setSince] = useParam("since");
  const people = usePeople(id);
  const members = people.flatMap((person) => {
    const devices = [...person.devices, ...person.formerDevices];
    const name = devices.length > 1 ? uniqueName(person, people) : undefined;
    return name === undefined
      ? devices.map((device) => ({ value: toHex(device.peer), label: memberName(device) }))
      : [{ value: name, label: memberName(person) }];
  });
  return (
    <div className="activity-filters" role="search" aria-label="Filter the changes">
      <TextField label="Key starts with" type="search" autoCapitalize="none" value={key} onChange={setKey} />
      <SelectField
        label="Member"
        value={by}
        options={including(by, [{ value: "", label: "Everybody" }, ...members])}
        onChange={setBy}
      />
      <SelectField label="Time" value={since} options={including(since, TIMES)} onChange={setSince} />
    </div>
  );
}

/** An address can name a value that is not among the choices. */
function including(value: string, options: readonly Option[]): readonly Option[] {
  return options.some((each) => each.value === value) ? options : [...options, { value, label: value }];
}
