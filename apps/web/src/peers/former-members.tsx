/** Lists the people and devices that left or were removed, and lets admins readmit them. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { reloadStores, useFormerMembers, usePeers } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { Identity } from "../parts/identity.tsx";
import { SelectField } from "../inputs/select-field.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { peopleOf, personIdOf } from "../people/people.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import { shortHex, toHex } from "../text/hex.ts";
import { memberName } from "./member-name.ts";
import { rolesUpTo } from "./roles.ts";

export function FormerMembers({ id }: { readonly id: string }): ReactNode {
  const former = useFormerMembers(id);
  const { isAdmin } = useStoreAccess(id);
  const [chosen, setChosen] = useState<daemon.FormerMember>();
  const present = new Set(usePeers(id).data?.map(personIdOf));
  if (former.length === 0 && chosen === undefined) return null;
  const devices = former.filter((member) => present.has(personIdOf(member)));
  const people = peopleOf(former.filter((member) => !present.has(personIdOf(member))));
  const onReadmit = isAdmin ? setChosen : undefined;
  return (
    <>
      {devices.length === 0 ? null : <h2 className="members-head">Former devices</h2>}
      <ul className="rows" aria-label="Former devices">
        {devices.map((member) => (
          <FormerRow key={toHex(member.peer)} member={member} onReadmit={onReadmit} />
        ))}
      </ul>
      {people.length === 0 ? null : <h2 className="members-head">Former members</h2>}
      <ul className="rows" aria-label="Former members">
        {people.map(({ peer, name, devices: all }) => (
          <FormerRow
            key={toHex(peer)}
            member={{ ...all.reduce((last, each) => (each.sinceMs > last.sinceMs ? each : last)), name }}
            deviceNames={all.length > 1 ? all.map((each) => each.person?.device || shortHex(each.peer)) : []}
            onReadmit={onReadmit}
          />
        ))}
      </ul>
      {chosen === undefined ? null : (
        <ReadmitDialog id={id} member={chosen} onClose={() => setChosen(undefined)} />
      )}
    </>
  );
}

interface FormerRowProps {
  /** For a person, the device that was a member last. */
  readonly member: daemon.FormerMember;
  readonly deviceNames?: readonly string[];
  readonly onReadmit: ((member: daemon.FormerMember) => void) | undefined;
}

function FormerRow({ member, deviceNames = [], onReadmit }: FormerRowProps): ReactNode {
  return (
    <li className="row">
      <span className="row-main">
        <Identity publicKey={member.peer} name={member.name} />
        {deviceNames.length === 0 ? null : (
          <span className="muted">
            {" "}
            with <UserText text={deviceNames.join(", ")} />
          </span>
        )}
      </span>
      <span className="row-meta">
        <Reason member={member} /> <Ago ms={Number(member.sinceMs)} isPast />
      </span>
      {onReadmit === undefined ? null : (
        <span className="row-actions">
          <Button onClick={() => onReadmit(member)}>Readmit</Button>
        </span>
      )}
    </li>
  );
}

function Reason({ member: { reason, by } }: { readonly member: daemon.FormerMember }): ReactNode {
  if (by === "") return reason;
  const name = <UserText text={by} clip />;
  if (reason === "cut") return <>lost its role with {name}, who admitted it</>;
  return (
    <>
      {reason} by {name}
    </>
  );
}

interface ReadmitDialogProps {
  readonly id: string;
  readonly member: daemon.FormerMember;
  readonly onClose: () => void;
}

function ReadmitDialog({ id, member, onClose }: ReadmitDialogProps): ReactNode {
  const access = useStoreAccess(id);
  const [role, setRole] = useState<string>("");
  return (
    <ConfirmDialog
      title={`Readmit ${memberName(member)}`}
      verb="Readmit"
      onConfirm={() =>
        lattice.store.readmit({ store: id, member: toHex(member.peer), role }).then(reloadStores)
      }
      onClose={onClose}
    >
      <SelectField
        label="Role"
        value={role}
        options={[{ value: "", label: "the role that it had" }, ...rolesUpTo(access.role)]}
        onChange={setRole}
        help="Its new changes count again. Those that were discarded stay so."
      />
    </ConfirmDialog>
  );
}
