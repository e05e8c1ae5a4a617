/** Connects to a member at an address that this node does not know. */
import { useMutation } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { equalBytes } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { Button } from "../parts/button.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { UserText } from "../parts/user-text.tsx";
import { memberName } from "./member-name.ts";

interface ConnectFormProps {
  readonly peer: daemon.Peer;
  readonly onConnected: () => void;
}

export function ConnectForm({ peer, onConnected }: ConnectFormProps): ReactNode {
  const [address, setAddress] = useState("");
  const connect = useMutation({
    mutationFn: () => lattice.node.connectPeer({ address: address.trim() }),
    onSuccess: onConnected,
  });
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    connect.mutate();
  };
  const onChange = (text: string): void => {
    setAddress(text);
    connect.reset();
  };
  return (
    <form onSubmit={onSubmit}>
      <TextField label="Address" placeholder="HOST:PORT" value={address} onChange={onChange} />
      <Problem what="Could not connect" error={connect.error} />
      {connect.data === undefined || equalBytes(connect.data.peer, peer.peer) ? null : (
        <Notice kind="warning">
          The device at this address is{" "}
          {connect.data.member ? <UserText text={memberName(connect.data)} /> : "not a member"}.
        </Notice>
      )}
      <div className="form-end">
        <Button type="submit" disabled={address.trim() === ""} isBusy={connect.isPending}>
          {connect.isPending ? "Connecting…" : "Connect"}
        </Button>
      </div>
    </form>
  );
}
