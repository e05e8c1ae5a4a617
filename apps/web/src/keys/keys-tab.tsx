/** The data of a key-value store: its keys, the selected one, and the ways to add more. */
import { useQuery } from "@tanstack/react-query";
import { Suspense, useCallback, useEffect, useMemo, useRef, useState, type ReactNode } from "react";
import { INLINE_BYTES_MAX } from "@lattice/model/file-ref";
import { toHex } from "@lattice/model/internal/bytes";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { keys, useMemberNames } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { Identity } from "../parts/identity.tsx";
import { lazyView } from "../parts/lazy-view.ts";
import { Lead } from "../parts/lead.tsx";
import { Loading, LoadingUntil } from "../parts/loading.tsx";
import { Notice } from "../parts/notice.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { useAtMs } from "../past/at-param.ts";
import { navigate, useParam } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import type { StoreTabProps } from "../stores/store-tab-props.ts";
import { fromTypedHex } from "../text/hex.ts";
import { countOf, sizeText } from "../text/numbers.ts";
import { KeyDetail } from "../value/key-detail.tsx";
import { keyQuery } from "../value/key-query.ts";
import { EmptyStore } from "./empty-store.tsx";
import { folderOf } from "./folder.ts";
import { KeyActions } from "./key-actions.tsx";
import { KeyBrowser } from "./key-browser.tsx";
import type { KeySource, SearchReply, StoreKey } from "./key-source.ts";
import { NewKeyDialog } from "./new-key-dialog.tsx";
import { Thumbnail } from "./thumbnail.tsx";
import { UploadList } from "./upload-list.tsx";
import { useFileIntake } from "./use-file-intake.tsx";
import { useKeyChanges } from "./use-key-changes.ts";

const THROTTLE_MS = 400;
const ImportDialog = lazyView(() => import("../settings/import-dialog.tsx"), "ImportDialog");
const PastKeys = lazyView(() => import("../past/past-keys.tsx"), "PastKeys");
const TimeDialog = lazyView(() => import("../past/time-dialog.tsx"), "TimeDialog");

const COUNTED_CONFLICTS_MAX = 99;

export function KeysTab(props: StoreTabProps): ReactNode {
  const atMs = useAtMs();
  if (atMs === undefined) return <PresentKeys {...props} />;
  return (
    <Suspense fallback={<Loading what="the past" />}>
      <PastKeys {...props} atMs={atMs} />
    </Suspense>
  );
}

function PresentKeys({ store, id, methods, item }: StoreTabProps): ReactNode {
  const { mayWrite } = useStoreAccess(id);
  const names = useMemberNames(id);
  const [filter] = useParam("filter");
  const [text] = useParam("q");
  const prefix = folderOf(useParam("folder")[0]);
  const [dialog, setDialog] = useState<"new" | "import" | "time">();
  const selected = item === undefined ? undefined : fromTypedHex(item);
  const select = (key?: Uint8Array): void =>
    navigate(storePath(id, "data", key && toHex(key)) + location.search);
  const source = useMemo<KeySource<StoreKey>>(
    () => ({ search: (request, signal) => methods.call("Search", request, { signal }) }),
    [methods],
  );
  const counting = useSummary({ id, methods });
  const summary = counting.data;
  const [version, setVersion] = useState(0);
  const reload = (): void => {
    setVersion((count) => count + 1);
    // Cancelling the calls under way would leave a busy store without any answer.
    for (const queryKey of [summaryQuery(id), ...(selected === undefined ? [] : [keyQuery(id, selected)])])
      void queryClient.invalidateQueries({ queryKey }, { cancelRefetch: false });
  };
  useKeyChanges(id, methods, useThrottled(reload));
  const intake = useFileIntake({ id, methods, prefix, isAllowed: mayWrite });
  const isEmpty = summary?.count === 0n && selected === undefined && filter === "" && text === "";
  return (
    <div className="keys-tab" {...intake.dropTarget}>
      <LoadingUntil what="the keys" queries={[counting]} />
      <Lead
        note={
          filter === "files" &&
          `Text files of up to ${sizeText(INLINE_BYTES_MAX)} count as values and are not listed.`
        }
        actions={
          <>
            {isEmpty && !summary.hasDeletedKeys ? null : (
              <Button icon="clock" onClick={() => setDialog("time")}>
                Earlier time
              </Button>
            )}
            {mayWrite && !isEmpty && (
              <>
                <Button icon="upload" onClick={intake.choose}>
                  Upload
                </Button>
                <Button variant="primary" icon="plus" onClick={() => setDialog("new")}>
                  New key
                </Button>
              </>
            )}
          </>
        }
      >
        <UserText text={store.name || "This store"} clip />
        {summary && (summary.count === 0n ? " is empty" : ` has ${countOf(summary.count, "key")}`)}
      </Lead>
      <UploadList id={id} />
      {item !== undefined && selected === undefined ? (
        <Notice kind="problem">This address does not name a key. Choose one from the list.</Notice>
      ) : null}
      {isEmpty ? (
        <EmptyStore
          store={store}
          hasDeletedKeys={summary.hasDeletedKeys}
          onWrite={() => setDialog("new")}
          onUpload={intake.choose}
          onImport={() => setDialog("import")}
        />
      ) : (
        <KeyBrowser
          source={source}
          version={version}
          filters={[
            { name: "conflicts", label: <>Conflicts {conflictBadge(summary?.conflictCount ?? 0)}</> },
            { name: "files", label: "Files" },
            { name: "deleted", label: "Deleted" },
          ]}
          selected={selected}
          onSelect={select}
          picture={(row) => <Thumbnail key={toHex(row.hash)} id={id} methods={methods} row={row} />}
          meta={({ author, timestamp }) => (
            <>
              <Identity publicKey={author} name={names.get(toHex(author))} />
              <Ago ms={hlcToMs(timestamp)} />
            </>
          )}
          actions={(row, label) => (
            <KeyActions {...{ id, methods, row, label, mayWrite }} onOpen={select} onChanged={reload} />
          )}
        >
          {selected && (
            <KeyDetail key={item} id={id} methods={methods} keyBytes={selected} onClose={() => select()} />
          )}
        </KeyBrowser>
      )}
      {intake.parts}
      {dialog === "import" ? (
        <Suspense>
          <ImportDialog store={store} onClose={() => setDialog(undefined)} />
        </Suspense>
      ) : null}
      {dialog === "time" ? (
        <Suspense>
          <TimeDialog onClose={() => setDialog(undefined)} />
        </Suspense>
      ) : null}
      {dialog === "new" ? (
        <NewKeyDialog {...{ id, methods, prefix }} onClose={() => setDialog(undefined)} onCreated={select} />
      ) : null}
    </div>
  );
}

function conflictBadge(count: number): ReactNode {
  if (count === 0) return null;
  return (
    <span className="badge badge-warn">
      {count > COUNTED_CONFLICTS_MAX ? `${COUNTED_CONFLICTS_MAX}+` : count}
    </span>
  );
}

function summaryQuery(id: string): readonly unknown[] {
  return [...keys.store(id), "key summary"];
}

/** The list shows why the node does not answer, so this reports no error. */
function useSummary({ id, methods }: Pick<StoreTabProps, "id" | "methods">) {
  return useQuery({
    queryKey: summaryQuery(id),
    queryFn: async ({ signal }) => {
      const countFound = async (only: string, limit: number): Promise<number> =>
        (await methods.call<SearchReply>("Search", { only, limit }, { signal })).found.length;
      const [{ count }, conflictCount] = await Promise.all([
        methods.call<{ count: bigint }>("Count", {}, { signal }),
        countFound("conflicts", COUNTED_CONFLICTS_MAX + 1),
      ]);
      return { count, conflictCount, hasDeletedKeys: count === 0n && (await countFound("deleted", 1)) > 0 };
    },
    refetchInterval: 5_000,
  });
}

/** Delays a function a little and combines all calls until then. */
function useThrottled(act: () => void): () => void {
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const latest = useRef(act);
  useEffect(() => {
    latest.current = act;
  });
  useEffect(() => () => clearTimeout(timer.current), []);
  return useCallback(() => {
    if (timer.current !== undefined) return;
    timer.current = setTimeout(() => {
      timer.current = undefined;
      latest.current();
    }, THROTTLE_MS);
  }, []);
}
