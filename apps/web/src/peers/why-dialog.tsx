/** Tries to sync with a member and shows each step, as `peer why` does. */
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { Dialog } from "../parts/dialog.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { TextField } from "../parts/text-field.tsx";
import { toHex } from "../text/hex.ts";

const BADGES: Readonly<Record<string, string>> = { ok: "good", warning: "conflict", problem: "bad" };

interface WhyDialogProps {
  readonly id: string;
  readonly peer: daemon.Peer;
  readonly onClose: () => void;
}

export function WhyDialog({ id, peer, onClose }: WhyDialogProps): ReactNode {
  const member = toHex(peer.peer);
  const { data, error, isFetching, refetch } = useQuery({
    queryKey: ["why", id, member],
    queryFn: ({ signal }) => lattice.store.why({ store: id, member }, { signal }),
    gcTime: 0,
  });
  const ownFaults =
    data?.steps
      .filter(({ verdict }) => verdict !== "ok")
      .map((step) => ({ ...step, check: `${step.check} here` })) ?? [];
  return (
    <Dialog title={`Sync with ${peer.name || member.slice(0, 8)}`} onClose={onClose} wide>
      <div className="stack">
        {isFetching ? (
          <p className="loading" role="status">
            Trying to sync…
          </p>
        ) : (
          <table className="table why">
            <tbody>
              {[...(data?.members[0]?.steps ?? []), ...ownFaults].map((step) => (
                <StepRow key={step.check} step={step} />
              ))}
            </tbody>
          </table>
        )}
        <Problem error={error} onRetry={() => void refetch()} />
        <ConnectForm onConnected={() => void refetch()} />
      </div>
    </Dialog>
  );
}

function StepRow({ step }: { readonly step: daemon.WhyStep }): ReactNode {
  return (
    <tr>
      <th scope="row">{step.check}</th>
      <td>
        <span className={`badge badge-${BADGES[step.verdict]}`}>{step.verdict}</span>
      </td>
      <td>
        {step.text}
        {step.details.map((line) => (
          <code key={line}>{line}</code>
        ))}
        {step.remedy === "" ? null : <strong>→ {step.remedy}</strong>}
      </td>
    </tr>
  );
}

function ConnectForm({ onConnected }: { readonly onConnected: () => void }): ReactNode {
  const [address, setAddress] = useState("");
  const connect = useMutation({
    mutationFn: () => lattice.node.connectPeer({ address }),
    onSuccess: onConnected,
  });
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    connect.mutate();
  };
  return (
    <form onSubmit={onSubmit}>
      <TextField label="Another address" placeholder="HOST:PORT" value={address} onChange={setAddress} />
      <Problem error={connect.error} />
      {connect.data?.member === false ? (
        <Notice kind="warning">The node at this address is not a member.</Notice>
      ) : null}
      <div className="form-end">
        <button type="submit" className="button" disabled={connect.isPending || address.trim() === ""}>
          {connect.isPending ? "Connecting…" : "Connect"}
        </button>
      </div>
    </form>
  );
}
