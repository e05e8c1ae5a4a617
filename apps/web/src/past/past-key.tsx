/** Shows the value that a key had at an earlier time, or all of them if it had a conflict. */
import { useQuery } from "@tanstack/react-query";
import { Fragment, type ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { useMemberNames } from "../data/queries.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { Button } from "../parts/button.tsx";
import { Identity } from "../parts/identity.tsx";
import { Lead } from "../parts/lead.tsx";
import { Loading } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { Time } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { bytesLine } from "../text/bytes-text.ts";
import { DownloadButton } from "../value/download-button.tsx";
import { keyQuery } from "../value/key-query.ts";
import type { InspectReply } from "../value/kv-messages.ts";
import { VersionView } from "../value/version-view.tsx";
import "../value/value.css";

interface PastKeyProps {
  readonly id: string;
  readonly methods: StoreMethods;
  readonly atMs: number;
  readonly keyBytes: Uint8Array;
  readonly onClose: () => void;
}

export function PastKey({ id, methods, atMs, keyBytes: key, onClose }: PastKeyProps): ReactNode {
  const names = useMemberNames(id);
  const { data, error, refetch } = useQuery({
    queryKey: [...keyQuery(id, key), "past", atMs],
    queryFn: ({ signal }) => methods.call<InspectReply>("Inspect", { key }, { signal, atMs }),
  });
  const heads = data?.heads;
  return (
    <div className="value-detail">
      <header className="value-title">
        <h2>
          <UserText text={bytesLine(key, Infinity)} />
        </h2>
        <Button variant="quiet" icon="close" aria-label="Back to the keys" onClick={onClose} />
      </header>
      <Notice kind="warning">
        As it was on <Time ms={atMs} />
      </Notice>
      <Problem what="Could not read the key" error={error} onRetry={() => void refetch()} />
      {heads === undefined && error === null ? <Loading what="the key" /> : null}
      {heads?.length === 0 ? <Lead>This key did not exist then</Lead> : null}
      {heads !== undefined && heads.length > 1 ? (
        <Notice kind="note">
          This key had {heads.length} versions then. A restore writes the first one.
        </Notice>
      ) : null}
      {heads?.map((head) => (
        <Fragment key={toHex(head.hash)}>
          <Lead
            note={<Time ms={hlcToMs(head.timestamp)} />}
            actions={<DownloadButton of={{ id, key }} version={head} />}
          >
            {head.value === undefined ? "Deleted" : "Written"} by{" "}
            <Identity publicKey={head.author} name={names.get(toHex(head.author))} />
          </Lead>
          {head.value === undefined ? null : <VersionView of={{ id, key }} version={head} />}
        </Fragment>
      ))}
    </div>
  );
}
