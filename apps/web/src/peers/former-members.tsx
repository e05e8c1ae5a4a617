/** Lists the people and devices that left or were removed, and lets admins readmit them. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores, usePeople } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { Identity } from "../parts/identity.tsx";
import { SelectField } from "../inputs/select-field.tsx";
import { Ago } from "../parts/time.tsx";
import { toastDone } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { uniqueName } from "../people/people.ts";
import { useStoreAccess } from "../stores/store-access.ts";
import { memberName } from "./member-name.ts";
import { rolesUpTo } from "./roles.ts";

/** A person who is gone, or one device of a person who is still a member. */
interface Former {
  readonly peer: Uint8Array;
  readonly name: string;
  readonly devices: readonly daemon.FormerMember[];
  /** Set if the node can choose the devices by this name. */
  readonly personName?: string | undefined;
}

export function FormerMembers({ id }: { readonly id: string }): ReactNode {
  const withFormer = usePeople(id).filter(({ formerDevices }) => formerDevices.length > 0);
  const { isAdmin } = useStoreAccess(id);
  const [chosen, setChosen] = useState<Former>();
  if (withFormer.length === 0 && chosen === undefined) return null;
  const devices = withFormer.flatMap((person) => (person.devices.length > 0 ? person.formerDevices : []));
  const people = withFormer
    .filter((person) => person.devices.length === 0)
    .map((person) => ({
      ...person,
      devices: person.formerDevices,
      personName: uniqueName(person, withFormer),
    }));
  const onReadmit = isAdmin ? setChosen : undefined;
  return (
    <>
      {devices.length === 0 ? null : <h2 className="members-head">Former devices</h2>}
      <ul className="rows" aria-label="Former devices">
        {devices.map((member) => (
          <FormerRow
            key={toHex(member.peer)}
            former={{ ...member, devices: [member] }}
            onReadmit={onReadmit}
          />
        ))}
      </ul>
      {people.length === 0 ? null : <h2 className="members-head">Former members</h2>}
      <ul className="rows" aria-label="Former members">
        {people.map((person) => (
          <FormerRow key={toHex(person.peer)} former={person} onReadmit={onReadmit} />
        ))}
      </ul>
      {chosen === undefined ? null : (
        <ReadmitDialog id={id} former={chosen} onClose={() => setChosen(undefined)} />
      )}
    </>
  );
}

interface FormerRowProps {
  readonly former: Former;
  readonly onReadmit: ((former: Former) => void) | undefined;
}

function FormerRow({ former, onReadmit }: FormerRowProps): ReactNode {
  const { peer, name, devices } = former;
  const member = devices.reduce((last, each) => (each.sinceMs > last.sinceMs ? each : last));
  const deviceNames = devices.map((each) => each.person?.device || shortHex(each.peer));
  return (
    <li className="row">
      <span className="row-main">
        <Identity publicKey={peer} name={name} />
        {devices.length === 1 ? null : (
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
          <Button onClick={() => onReadmit(former)}>Readmit</Button>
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
  readonly former: Former;
  readonly onClose: () => void;
}

function ReadmitDialog({ id, former, onClose }: ReadmitDialogProps): ReactNode {
  const { personName } = former;
  const access = useStoreAccess(id);
  const [role, setRole] = useState<string>("");
  // A device that was removed alone may be stolen, so it is never the default.
  const [member, setMember] = useState(
    former.devices.length > 1 ? (personName ?? "") : toHex(former.devices[0]!.peer),
  );
  const choices = [
    {
      value: personName ?? "",
      label: personName === undefined ? "choose one" : "those that were removed with the person",
    },
    ...former.devices.map((device) => ({ value: toHex(device.peer), label: memberName(device) })),
  ];
  return (
    <ConfirmDialog
      title={`Readmit ${memberName(former)}`}
      verb="Readmit"
      isReady={member !== ""}
      onConfirm={() =>
        lattice.store
          .readmit({ store: id, member, role })
          .then((done) => toastDone(`Readmitted ${memberName(done)}.`, done))
          .then(reloadStores)
      }
      onClose={onClose}
    >
      {former.devices.length === 1 ? null : (
        <SelectField
          label="Devices"
          value={member}
          options={choices}
          onChange={setMember}
          help="Devices that were removed together return together. One that was removed alone returns only if you choose it."
        />
      )}
      <SelectField
        label="Role"
        value={role}
        options={[{ value: "", label: "the role that it had" }, ...rolesUpTo(access.role)]}
        onChange={setRole}
        help="Its new writes count again. Those that were discarded stay so."
      />
    </ConfirmDialog>
  );
}
