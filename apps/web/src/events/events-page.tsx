import type { ReactNode } from "react";
import { daemon } from "@lattice/proto";
import { Lead } from "../parts/lead.tsx";
import { Empty } from "../parts/loading.tsx";
import { PageHead } from "../parts/page-head.tsx";
import { SelectField } from "../inputs/select-field.tsx";
import { useKept } from "../inputs/use-kept.ts";
import { countOf } from "../text/numbers.ts";
import { useEvents } from "./event-feed.ts";
import { eventKind } from "./event-kind.ts";
import { EventList } from "./event-list.tsx";

const ALL = "all";

export function EventsPage(): ReactNode {
  const events = useEvents();
  const [chosen, setChosen] = useKept("events.kind", ALL);
  const shown = chosen === ALL ? events : events.filter(({ event }) => String(event.kind) === chosen);
  return (
    <div className="page">
      <PageHead title="Events" />
      <Lead note="Connections, syncs and errors of this device. Changes to data are under Activity in each store.">
        {countOf(events.length, "event")} since you opened this page
      </Lead>
      <div className="toolbar">
        <SelectField label="Kind" value={chosen} options={kindOptions()} onChange={setChosen} />
      </div>
      {shown.length === 0 ? (
        <Empty>{chosen === ALL ? "New events appear here." : "No events of this kind yet."}</Empty>
      ) : (
        <EventList events={shown} />
      )}
    </div>
  );
}

function kindOptions(): readonly { readonly value: string; readonly label: string }[] {
  const kinds = Object.values(daemon.NodeEvent_Kind).filter((kind) => typeof kind === "number" && kind > 0);
  return [
    { value: ALL, label: "all" },
    ...kinds.map((kind) => ({ value: String(kind), label: eventKind(kind as daemon.NodeEvent_Kind).label })),
  ];
}
