/** Shows who changed what in a store: as a list of sentences, or as a drawing. */
import { Suspense, useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { useStoreMethods } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { lazyView } from "../parts/lazy-view.ts";
import { Lead } from "../parts/lead.tsx";
import { Loading, LoadingUntil } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { navigate } from "../routing/navigation.tsx";
import { storePath, type StoreRoute } from "../routing/route.ts";
import { isClosed, useStoreAccess } from "../stores/store-access.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { ActivityFilters, useActivityFilter } from "./activity-filters.tsx";
import { changeName, ChangeSentence, hasKeys } from "./change-sentence.tsx";
import { oneLinePerWrite } from "./one-line-per-write.ts";
import { RestoreButton } from "./restore-button.tsx";
import { useActivity } from "./use-activity.ts";

const HistoryTab = lazyView(() => import("../history/history-tab.tsx"), "HistoryTab");

interface ActivityTabProps {
  readonly store: daemon.Store;
  readonly route: StoreRoute;
}

export function ActivityTab({ store, route }: ActivityTabProps): ReactNode {
  const noun = useOpenNoun();
  if (store.problem !== "") return null;
  if (isClosed(store))
    return (
      <Lead>
        This {noun} is {store.status}, so its changes cannot be shown
      </Lead>
    );
  return <OpenActivity key={route.store} store={store} route={route} />;
}

function OpenActivity({ store, route: { store: id, view, item } }: ActivityTabProps): ReactNode {
  const filter = useActivityFilter();
  const filterText = JSON.stringify(filter);
  const [paging, setPaging] = useState({ filterText, count: 1 });
  const pageCount = paging.filterText === filterText ? paging.count : 1;
  const activity = useActivity(id, filter, pageCount);
  const methods = useStoreMethods(id);
  const { data, error, isPlaceholderData, refetch } = activity;
  const changes = data?.changes ?? [];
  const restoreButton = useRestoreButtons(id, store.type, changes);
  const [latest] = oneLinePerWrite(changes);
  const isFiltered = Object.values(filter).some((value) => value !== "");
  return (
    <>
      <LoadingUntil what="the changes" queries={[activity, methods]} />
      {latest !== undefined ? (
        <Lead actions={latest.moreCount === 0 && restoreButton(latest, true)}>
          <ChangeSentence change={latest} type={undefined} />
          <span className="change-time">
            <Ago ms={Number(latest.timeMs)} isPast />
          </span>
        </Lead>
      ) : data !== undefined ? (
        <Lead
          actions={
            isFiltered && <Button onClick={() => navigate(storePath(id, view))}>Clear the filters</Button>
          }
        >
          {data.hasOlder ? "No recent changes match" : "No changes match"}
        </Lead>
      ) : (
        <Lead>Activity</Lead>
      )}
      <div className="activity-tools">
        <div className="chips" role="group" aria-label="Shown as">
          <button
            type="button"
            aria-pressed={view === "activity"}
            onClick={() => navigate(storePath(id, "activity"))}
          >
            List
          </button>
          <button
            type="button"
            aria-pressed={view === "history"}
            onClick={() => navigate(storePath(id, "history"))}
          >
            Drawing
          </button>
        </div>
        {view === "activity" ? <ActivityFilters id={id} /> : null}
      </div>
      {view === "history" ? (
        <Suspense fallback={<Loading what="the drawing" />}>
          <HistoryTab id={id} item={item} />
        </Suspense>
      ) : (
        <>
          <Problem what="The changes could not be read" error={error} onRetry={() => void refetch()} />
          <ul className="rows" aria-label="Changes, latest first" aria-busy={isPlaceholderData}>
            {changes.map((change) => (
              <li className="row change-row" key={changeName(change)}>
                <span className="row-main">
                  <ChangeSentence change={change} type={store.type} />
                </span>
                <span className="row-actions">{restoreButton(change)}</span>
                <span className="row-meta">
                  <Ago ms={Number(change.timeMs)} isPast />
                </span>
              </li>
            ))}
          </ul>
          {data?.hasOlder === true ? (
            <div className="button-row">
              <Button
                isBusy={isPlaceholderData}
                onClick={() => setPaging({ filterText, count: pageCount + 1 })}
              >
                Show older changes
              </Button>
            </div>
          ) : null}
        </>
      )}
    </>
  );
}

/** Offers to restore a key whose last listed change is a deletion. If the list hides a later change, the node refuses. */
function useRestoreButtons(
  id: string,
  type: string,
  changes: readonly daemon.Change[],
): (change: daemon.Change, isPrimary?: boolean) => ReactNode {
  const { mayWrite } = useStoreAccess(id);
  const { data: methods } = useStoreMethods(id);
  const [restored, setRestored] = useState<readonly string[]>([]);
  const lastOfKey = new Map(
    changes
      .filter(({ cut }) => !cut)
      .toReversed()
      .map((change) => [toHex(change.subject), change]),
  );
  return (change, isPrimary = false) => {
    if (!mayWrite || !hasKeys(type) || methods === undefined || change.action !== "deleted") return null;
    const name = changeName(change);
    if (lastOfKey.get(toHex(change.subject)) !== change || restored.includes(name)) return null;
    const onRestored = (): void => setRestored((names) => [...names, name]);
    return <RestoreButton key={name} {...{ change, methods, isPrimary, onRestored }} />;
  };
}
