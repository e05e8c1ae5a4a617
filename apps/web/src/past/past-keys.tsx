/** The keys of a key-value store as they were at an earlier time. Nothing here can be edited. */
import { useQuery } from "@tanstack/react-query";
import { useMemo, useState, type ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import { toHex } from "@lattice/model/internal/bytes";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { keys, useMemberNames } from "../data/queries.ts";
import { folderOf } from "../keys/folder.ts";
import { KeyBrowser } from "../keys/key-browser.tsx";
import type { KeySource, StoreKey } from "../keys/key-source.ts";
import { Button } from "../parts/button.tsx";
import { Identity } from "../parts/identity.tsx";
import { Lead } from "../parts/lead.tsx";
import { LoadingUntil } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { Ago, Time } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { navigate, useParam } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import type { StoreTabProps } from "../stores/store-tab-props.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { fromTypedHex } from "../text/hex.ts";
import { countOf } from "../text/numbers.ts";
import { showTime } from "./at-param.ts";
import { PastKey } from "./past-key.tsx";
import { RestoreDialog } from "./restore-dialog.tsx";
import { TimeDialog } from "./time-dialog.tsx";

const FILTERS = [
  { name: "conflicts", label: "Conflicts" },
  { name: "files", label: "Files" },
  { name: "deleted", label: "Deleted" },
] as const;

type PastKeysProps = StoreTabProps & { readonly atMs: number };

export function PastKeys(props: PastKeysProps): ReactNode {
  const noun = useOpenNoun();
  const { store, id, methods, atMs } = props;
  const { mayWrite } = useStoreAccess(id);
  const prefix = folderOf(useParam("folder")[0]);
  const [dialog, setDialog] = useState<"time" | "restore">();
  const close = (): void => setDialog(undefined);
  const query = useQuery({
    queryKey: [...keys.store(id), "past", atMs],
    queryFn: ({ signal }) => methods.call<{ count: bigint }>("Count", {}, { signal, atMs }),
  });
  const { data, error, refetch } = query;
  const earliest = error instanceof LatticeError ? error.details["earliest"] : undefined;
  const count = data && (data.count === 0n ? "was empty" : `had ${countOf(data.count, "key")}`);
  return (
    <div className="keys-tab">
      <LoadingUntil what="the past" queries={[query]} />
      <Lead
        tone="warning"
        note="You are looking at the past. Nothing here can be edited."
        actions={
          <>
            <Button icon="clock" onClick={() => setDialog("time")}>
              Change the time
            </Button>
            {mayWrite && data !== undefined ? (
              <Button onClick={() => setDialog("restore")}>
                {prefix.length === 0 ? "Restore all keys" : "Restore this folder"}
              </Button>
            ) : null}
            <Button variant="primary" onClick={() => showTime(undefined)}>
              Back to now
            </Button>
          </>
        }
      >
        <UserText text={store.name || "This store"} clip /> {count} on <Time ms={atMs} />
      </Lead>
      {earliest === undefined ? (
        <Problem what="Could not read the past" error={error} onRetry={() => void refetch()} />
      ) : (
        <Notice kind="note">
          The {noun} did not exist yet. It was created on <Time ms={Date.parse(earliest)} />.
        </Notice>
      )}
      {data === undefined ? null : <PastBrowser {...props} />}
      {dialog === "time" ? <TimeDialog atMs={atMs} onClose={close} /> : null}
      {dialog === "restore" ? <RestoreDialog {...{ id, atMs, prefix }} onClose={close} /> : null}
    </div>
  );
}

function PastBrowser({ id, methods, item, atMs }: PastKeysProps): ReactNode {
  const names = useMemberNames(id);
  const selected = item === undefined ? undefined : fromTypedHex(item);
  const select = (key?: Uint8Array): void =>
    navigate(storePath(id, "data", key && toHex(key)) + location.search);
  const source = useMemo<KeySource<StoreKey>>(
    () => ({ search: (request, signal) => methods.call("Search", request, { signal, atMs }) }),
    [methods, atMs],
  );
  return (
    <KeyBrowser
      source={source}
      version={atMs}
      filters={FILTERS}
      selected={selected}
      onSelect={select}
      meta={({ author, timestamp }) => (
        <>
          <Identity publicKey={author} name={names.get(toHex(author))} />
          <Ago ms={hlcToMs(timestamp)} />
        </>
      )}
    >
      {selected && (
        <PastKey key={item} {...{ id, methods, atMs }} keyBytes={selected} onClose={() => select()} />
      )}
    </KeyBrowser>
  );
}
