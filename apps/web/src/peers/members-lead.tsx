/** The first sentence of the members' view, with the actions that help. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { lattice } from "../connection/lattice.ts";
import { isOtherDevice } from "../connection/other-device.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { Lead } from "../parts/lead.tsx";
import { Problem } from "../parts/notice.tsx";
import { UserText } from "../parts/user-text.tsx";
import { useOpenDialog } from "../shell/shell-dialogs.tsx";
import { accessOf, isClosed } from "../stores/store-access.ts";
import { memberName } from "./member-name.ts";
import { overallOf, type Standing } from "./standing.ts";

interface MembersLeadProps {
  readonly id: string;
  readonly status: daemon.StoreStatus;
  readonly standings: readonly Standing[];
  /** The node has stopped answering, so the status may be outdated. */
  readonly isStale: boolean;
  readonly onWhy: (peer: daemon.Peer) => void;
  readonly onAddDevice: () => void;
}

export function MembersLead(props: MembersLeadProps): ReactNode {
  const { id, status, standings, isStale, onWhy, onAddDevice } = props;
  const openDialog = useOpenDialog();
  const copy = useMutation({
    mutationFn: () => lattice.store.wait({ store: id, members: ["2"] }),
    onSettled: reloadStores,
  });
  if (isStale)
    return <Lead note="This device's node does not answer.">The state of the members is unknown</Lead>;
  if (status.store?.outside === true)
    return (
      <Lead note="The list shows the members as it last knew them.">This device is no longer a member</Lead>
    );
  const { tone, about, text, more } = overallOf(status, standings);
  const mayCopy = (status.receipts?.onlyHereFileCount ?? 0) > 0 && standings.some(({ peer }) => peer.live);
  const mayAddDevice =
    status.store !== undefined && !isClosed(status.store) && !isOtherDevice() && !IS_INSPECTOR;
  const actions = (
    <>
      {about === undefined ? null : <Button onClick={() => onWhy(about.peer)}>Why?</Button>}
      {mayCopy ? (
        <Button isBusy={copy.isPending} onClick={() => copy.mutate()}>
          {copy.isPending ? "Copying…" : "Copy to a member"}
        </Button>
      ) : null}
      {mayAddDevice ? (
        <Button icon="phone" onClick={onAddDevice}>
          Add a device
        </Button>
      ) : null}
      {accessOf(status).mayArrange && !IS_INSPECTOR ? (
        <Button variant="primary" icon="plus" onClick={() => openDialog({ kind: "invite", store: id })}>
          Invite
        </Button>
      ) : null}
    </>
  );
  return (
    <>
      <Lead tone={tone} actions={actions} note={more.map((fact) => `${fact}.`).join(" ")}>
        {about === undefined ? null : (
          <>
            <UserText text={memberName(about.peer)} clip />{" "}
          </>
        )}
        {text}
      </Lead>
      {mayCopy ? <Problem what="Could not copy the files" error={copy.error} /> : null}
    </>
  );
}
