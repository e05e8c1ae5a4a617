/** Shows the internals of a store: statistics, digests, tables and problems. */
import { useMutation, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { hlcToMs } from "@lattice/model/internal/hlc";
import { lattice } from "../connection/lattice.ts";
import { keys, useStoreStatus } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { ConfirmButton } from "../inputs/confirm-button.tsx";
import { Hash } from "../parts/hash.tsx";
import { Identity } from "../parts/identity.tsx";
import { Loading } from "../parts/loading.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { countOf, countText, sizeText } from "../text/numbers.ts";
import { durationText, timeText } from "../text/times.ts";
import { AdvancedLead } from "./advanced-lead.tsx";

const POLL_MS = 3_000;

export function StateTab({ id }: { readonly id: string }): ReactNode {
  return (
    <>
      <AdvancedLead id={id}>The state of this store on this node</AdvancedLead>
      <Cards id={id} />
    </>
  );
}

function Cards({ id }: { readonly id: string }): ReactNode {
  const { data: status, error, refetch } = useStoreStatus(id);
  if (status === undefined) {
    return error === null ? (
      <Loading what="the state" />
    ) : (
      <Problem error={error} onRetry={() => void refetch()} />
    );
  }
  return (
    <div className="columns state-cards">
      <div className="stack">
        <Figures status={status} />
        <Checks id={id} />
      </div>
      <Tables id={id} />
      <Forks id={id} count={status.forkCount} />
      <Floating id={id} count={status.floatingCount} />
    </div>
  );
}

function Figures({ status }: { readonly status: daemon.StoreStatus }): ReactNode {
  const rejected = Object.entries(status.rejected);
  return (
    <section className="card" aria-labelledby="state-figures">
      <h2 id="state-figures">Statistics</h2>
      <dl className="facts">
        <Fact name="Writes">{countText(status.intentionCount)}</Fact>
        <Fact name="Projected">{countText(status.projectedCount)}</Fact>
        <Fact name="Authors">{countText(status.authorCount)}</Fact>
        <Fact name="Heads">{countText(status.headCount)}</Fact>
        <Fact name="Devices">{countText(status.memberCount)}</Fact>
        <Fact name="Floating">{countText(status.floatingCount)}</Fact>
        <Fact name="Forks">{countText(status.forkCount)}</Fact>
        <Fact name="Rejected operations">{countText(status.poisonCount - status.cutCount)}</Fact>
        <Fact name="Cut writes">{countText(status.cutCount)}</Fact>
        <Fact name="Schema">{status.schema}</Fact>
        <Fact name="On disk">{sizeText(status.diskBytes)}</Fact>
        {status.window && <WindowFacts window={status.window} />}
        <Fact name="Set">
          <Hash bytes={status.fingerprint} what="the fingerprint of the set" />
        </Fact>
        <Fact name="State">
          <Hash bytes={status.stateDigest} what="the digest of the state" />
        </Fact>
      </dl>
      {rejected.length === 0 ? null : (
        <>
          <h3>Rejected since this node started</h3>
          <dl className="facts">
            {rejected.map(([reason, count]) => (
              <Fact key={reason} name={reason}>
                {countText(count)}
              </Fact>
            ))}
          </dl>
        </>
      )}
    </section>
  );
}

function WindowFacts({ window }: { readonly window: daemon.Window }): ReactNode {
  return (
    <>
      <Fact name="Window">{durationText(Number(window.windowMs))}</Fact>
      <Fact name="Writes in the snapshot">{countText(window.coveredCount)}</Fact>
      <Fact name="Archives">{countText(window.archiveCount)}</Fact>
    </>
  );
}

function Fact({ name, children }: { readonly name: string; readonly children: ReactNode }): ReactNode {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

/**
 * Shows the tables of the store's type and of the system layer, which holds members, invites, children and
 * names.
 */
function Tables({ id }: { readonly id: string }): ReactNode {
  const { data, error, refetch } = useQuery({
    queryKey: [...keys.store(id), "digest"],
    queryFn: ({ signal }) => lattice.store.digest({ store: id }, { signal }),
    refetchInterval: POLL_MS,
  });
  return (
    <section className="card" aria-labelledby="state-tables">
      <h2 id="state-tables">Tables</h2>
      <p className="muted">Two nodes with equal digests have the same rows.</p>
      {data === undefined ? <Problem error={error} onRetry={() => void refetch()} /> : null}
      <table className="table">
        <thead>
          <tr>
            <th scope="col">Table</th>
            <th scope="col" className="number">
              Rows
            </th>
            <th scope="col">Sum</th>
          </tr>
        </thead>
        <tbody>
          {data?.tables.map(({ table, rowCount, sum }) => (
            <tr key={table}>
              <th scope="row">
                <code>{table}</code>
              </th>
              <td className="number">{countText(rowCount)}</td>
              <td>
                <Hash bytes={sum} what={`the digest of ${table}`} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

const { PeerDigest_Verdict: Verdict } = daemon;

const VERDICTS: Readonly<Record<daemon.PeerDigest_Verdict, string>> = {
  [Verdict.UNSPECIFIED]: "unknown",
  [Verdict.SAME]: "same writes, same state",
  [Verdict.OTHER_SET]: "different writes: not synced yet",
  [Verdict.DIFFERENT]: "same writes, different state: an error",
  [Verdict.PARTIAL]: "same writes; one node does not show all of them yet",
  [Verdict.UNREACHABLE]: "not reachable",
};

function Checks({ id }: { readonly id: string }): ReactNode {
  const verify = useMutation({ mutationFn: () => lattice.store.verify({ store: id }) });
  const rebuild = useMutation({
    mutationFn: () => lattice.store.rebuild({ store: id }),
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.store(id) }),
  });
  return (
    <section className="card" aria-labelledby="state-checks">
      <h2 id="state-checks">Checks</h2>
      <div className="button-row">
        <Button isBusy={verify.isPending} onClick={() => verify.mutate()}>
          {verify.isPending ? "Verifying…" : "Verify"}
        </Button>
        <ConfirmButton
          question="Rebuild the state from the log?"
          verb="Rebuild"
          disabled={rebuild.isPending}
          onConfirm={() => rebuild.mutate()}
        >
          {rebuild.isPending ? "Rebuilding…" : "Rebuild"}
        </ConfirmButton>
      </div>
      <Problem what="Could not verify the store" error={verify.error} />
      {verify.data === undefined ? null : <Verified reply={verify.data} />}
      <Problem what="Could not rebuild the store" error={rebuild.error} />
      {rebuild.data === undefined ? null : (
        <Notice kind={rebuild.data.lost.length === 0 ? "success" : "warning"}>
          Rebuilt from {countOf(rebuild.data.intentionCount, "write")}.
          {rebuild.data.lost.map((line) => (
            <div key={line}>{line}</div>
          ))}
        </Notice>
      )}
    </section>
  );
}

function Verified({ reply }: { readonly reply: daemon.VerifyReply }): ReactNode {
  const isSound = reply.problems.length === 0 && toHex(reply.stateDigest) === toHex(reply.rebuiltDigest);
  return (
    <Notice kind={isSound ? "success" : "problem"}>
      {isSound
        ? `${countOf(reply.intentionCount, "write")} verified: the state matches the log. ${countOf(reply.childCount, "child store")} and ${countOf(reply.fileCount, "file")} are intact.`
        : "The store has problems."}
      <ul className="plain-list">
        {[...reply.problems, ...reply.warnings].map((problem) => (
          <li key={problem}>{problem}</li>
        ))}
        {reply.peers.map(({ peer, name, verdict, versions }) => (
          <li key={toHex(peer)}>
            <Identity publicKey={peer} name={name} />: {VERDICTS[verdict] ?? "unknown"}
            {versions === undefined ? null : ` (${versions})`}
          </li>
        ))}
      </ul>
    </Notice>
  );
}

function Forks({ id, count }: { readonly id: string; readonly count: number }): ReactNode {
  const { data, error } = useQuery({
    queryKey: [...keys.store(id), "forks", count],
    queryFn: ({ signal }) => lattice.store.forks({ store: id }, { signal }),
    enabled: count > 0,
  });
  if (count === 0) return null;
  return (
    <section className="card" aria-labelledby="state-forks">
      <h2 id="state-forks">Forks</h2>
      <p className="muted">
        Authors that used a sequence number twice, because of a copied data directory or on purpose.
      </p>
      <Problem error={error} />
      <ul className="plain-list">
        {data?.forks.map(({ author, name, seq, ids }) => (
          <li key={`${toHex(author)} ${seq}`}>
            <Identity publicKey={author} name={name} /> at {countText(seq)}:{" "}
            {ids.map((branch) => (
              <Hash key={toHex(branch)} bytes={branch} what="the hash of a branch" />
            ))}
          </li>
        ))}
      </ul>
    </section>
  );
}

function Floating({ id, count }: { readonly id: string; readonly count: number }): ReactNode {
  const { data, error } = useQuery({
    queryKey: [...keys.store(id), "floating", count],
    queryFn: ({ signal }) => lattice.store.floating({ store: id }, { signal }),
    enabled: count > 0,
  });
  if (count === 0) return null;
  return (
    <section className="card" aria-labelledby="state-floating">
      <h2 id="state-floating">Floating</h2>
      <p className="muted">They wait for other writes, a membership or their time.</p>
      <Problem error={error} />
      <IntentionLines intentions={data?.intentions ?? []} />
    </section>
  );
}

/** A simple list of intentions. */
function IntentionLines({ intentions }: { readonly intentions: readonly daemon.IntentionInfo[] }): ReactNode {
  return (
    <ul className="plain-list">
      {intentions.map((intention) => (
        <li key={toHex(intention.id)}>
          <Hash bytes={intention.id} what="the write's hash" /> {timeText(hlcToMs(intention.timestamp))}{" "}
          <Identity publicKey={intention.author} name={intention.authorName} /> {intention.summary}{" "}
          <span className="muted">{intention.note}</span>
        </li>
      ))}
    </ul>
  );
}
