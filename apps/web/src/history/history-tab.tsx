/** Shows the history of a store as a drawing, and details of the selected intention. */
import { useMemo, type ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { Button } from "../parts/button.tsx";
import { Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { countOf, countText } from "../text/numbers.ts";
import { HistoryDrawing } from "./history-drawing.tsx";
import { IntentionDetail } from "./intention-detail.tsx";
import { layoutHistory, type HistoryLayout } from "./layout.ts";
import { useHistory, type History } from "./use-history.ts";
import "./history.css";

/** Maximum number for "All". A drawing of more would be useless. */
const ALL_COUNT_MAX = 20_000;

/** `item` is the id of the selected intention, in hex. */
export function HistoryTab({
  id,
  item,
}: {
  readonly id: string;
  readonly item: string | undefined;
}): ReactNode {
  const history = useHistory(id);
  const layout = useMemo(() => layoutHistory(history.intentions), [history.intentions]);
  const selected = item === undefined ? -1 : (layout.indexById.get(item) ?? -1);
  const select = (index: number): void => {
    const intention = layout.intentions[index];
    navigate(storePath(id, "history", intention === undefined ? undefined : toHex(intention.id)), {
      replace: true,
    });
  };
  return (
    <div className="history">
      <div className="toolbar">
        <HistoryNote history={history} layout={layout} />
        {history.hasOlder ? (
          <>
            <Button isBusy={history.isReading} onClick={() => history.readOlder()}>
              Show older
            </Button>
            <Button isBusy={history.isReading} onClick={() => history.readOlder(ALL_COUNT_MAX)}>
              Show all
            </Button>
          </>
        ) : null}
      </div>
      <Problem
        what="The history could not be read"
        error={history.error}
        onRetry={() => history.readOlder()}
      />
      {history.intentions.length === 0 && history.isReading ? (
        <Loading what="the history" />
      ) : (
        <div className="history-body">
          <HistoryDrawing
            layout={layout}
            selected={selected}
            onSelect={select}
            onOlderWanted={() => history.readOlder()}
          />
          {item === undefined ? null : (
            <IntentionDetail
              id={id}
              intentionId={item}
              layout={layout}
              onSelect={select}
              onClose={() => select(-1)}
            />
          )}
        </div>
      )}
    </div>
  );
}

function HistoryNote({
  history,
  layout,
}: {
  readonly history: History;
  readonly layout: HistoryLayout;
}): ReactNode {
  const { total, intentions } = history;
  if (total === undefined) return null;
  return (
    <p className="muted toolbar-note" role="status">
      {intentions.length < total
        ? `${countText(intentions.length)} of ${countOf(total, "write")}`
        : countOf(total, "write")}
      , {countOf(layout.lanes.length, "person", "people")}
    </p>
  );
}
