/** The keys of a cluster, to read only. */
import { useQuery } from "@tanstack/react-query";
import { useMemo, type ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { KeyBrowser } from "../keys/key-browser.tsx";
import type { KeySource } from "../keys/key-source.ts";
import { Button } from "../parts/button.tsx";
import { CopyButton } from "../parts/copy-button.tsx";
import { Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { useNow } from "../parts/use-now.ts";
import { UserText } from "../parts/user-text.tsx";
import { navigate, useParam } from "../routing/navigation.tsx";
import { bytesLine, printableText } from "../text/bytes-text.ts";
import { fromTypedHex } from "../text/hex.ts";
import { countText, sizeText } from "../text/numbers.ts";
import { durationText } from "../text/times.ts";
import { ValueView } from "../value/value-view.tsx";
import { idText } from "./cluster-lines.ts";

const KEY_POLL_MS = 2_000;

type ReadKey = daemon.ClusterKey & { readonly readMs: number };

export function ClusterKeys({
  clusterId,
  polledMs,
}: Readonly<{ clusterId: bigint; polledMs: number }>): ReactNode {
  const [hex] = useParam("key");
  const [text] = useParam("q");
  const selected = hex === "" ? undefined : fromTypedHex(hex);
  const source = useMemo<KeySource<ReadKey>>(
    () => ({
      search: async ({ only: _only, ...request }, signal) => {
        const { found, next } = await lattice.node.searchCluster({ ...request, clusterId }, { signal });
        return { found: found.map((row) => ({ ...row, readMs: Date.now() })), next };
      },
    }),
    [clusterId],
  );
  return (
    <KeyBrowser
      source={source}
      // A search can read the whole cluster, so it does not repeat by itself.
      version={text === "" ? polledMs : 0}
      selected={selected}
      onSelect={select}
      meta={(row) => (
        <>
          {row.lease === 0n ? null : (
            <span className="badge badge-plain">
              <LeaseTime of={row} otherwise="Lease" />
            </span>
          )}
          <span title="Revision of the last change">rev {countText(row.modRevision)}</span>
        </>
      )}
    >
      {selected && <ClusterKeyDetail key={hex} clusterId={clusterId} keyBytes={selected} />}
    </KeyBrowser>
  );
}

/** Adds a step to the browser's history, so that Back returns to the list. */
function select(key?: Uint8Array): void {
  const url = new URL(location.href);
  if (key === undefined) url.searchParams.delete("key");
  else url.searchParams.set("key", toHex(key));
  navigate(url.pathname + url.search);
}

function ClusterKeyDetail({
  clusterId,
  keyBytes: key,
}: Readonly<{ clusterId: bigint; keyBytes: Uint8Array }>): ReactNode {
  const { data, error, refetch } = useQuery({
    queryKey: ["cluster key", idText(clusterId), toHex(key)],
    queryFn: async ({ signal }): Promise<ReadKey> => ({
      ...(await lattice.node.getClusterKey({ clusterId, key }, { signal })),
      readMs: Date.now(),
    }),
    refetchInterval: KEY_POLL_MS,
  });
  // A new array would draw an image again at every poll.
  const value = useMemo(() => data?.value, [data?.modRevision]);
  const isGone = error instanceof LatticeError && error.code === "not-found";
  const name = bytesLine(key, Infinity);
  return (
    <div className="value-detail">
      <header className="value-title">
        <h2>
          <UserText text={name} />
        </h2>
        <CopyButton text={printableText(key) ?? toHex(key)} what="the key" />
        <Button variant="quiet" icon="close" aria-label="Back to the keys" onClick={() => select()} />
      </header>
      {isGone ? (
        <p role="status">This key does not exist. It may have been deleted, or its lease has expired.</p>
      ) : (
        <Problem what="Could not read the key" error={error} onRetry={() => void refetch()} />
      )}
      {data === undefined && error === null ? <Loading what="the key" /> : null}
      {data === undefined || isGone ? null : (
        <>
          <KeyFacts of={data} />
          <ValueView bytes={value!} name={name} />
        </>
      )}
    </div>
  );
}

function KeyFacts({ of }: { readonly of: ReadKey }): ReactNode {
  const facts = {
    "Changed at revision": countText(of.modRevision),
    "Created at revision": countText(of.createRevision),
    Version: countText(of.version),
    Size: sizeText(of.size),
    Lease: of.lease === 0n ? "None" : <code>{idText(of.lease)}</code>,
    ...(of.lease !== 0n && { "Unless renewed": <LeaseTime of={of} otherwise="Not known" /> }),
  };
  return (
    <dl className="facts">
      {Object.entries(facts).map(([label, fact]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{fact}</dd>
        </div>
      ))}
    </dl>
  );
}

/** After the time that was read, the lease has either expired or been renewed. */
function LeaseTime({ of, otherwise }: { readonly of: ReadKey; readonly otherwise: string }): ReactNode {
  const passedMs = Math.max(0, useNow() - of.readMs);
  const leftMs = Number(of.leaseSeconds ?? -1) * 1000 - passedMs;
  return leftMs < 0 ? otherwise : `${durationText(leftMs)} left`;
}
