/** Removes one device of a person. It shows the node's dry run before anything is written. */
import { useState, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { lattice } from "../connection/lattice.ts";
import { reloadStores, useAccount, usePeople } from "../data/queries.ts";
import { CheckField } from "../inputs/check-field.tsx";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { toastDone } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { AtRisk, SinceField, sinceMsOf } from "../peers/cut-fields.tsx";
import { CutPreview, Warnings } from "../peers/cut-preview.tsx";
import { memberName } from "../peers/member-name.ts";
import { useForce } from "../peers/use-force.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import type { Person } from "./people.ts";
import { usePreview } from "./use-preview.tsx";

interface RemoveDeviceDialogProps {
  readonly id: string;
  readonly peer: daemon.Peer;
  readonly person: Person;
  readonly onClose: () => void;
}

export function RemoveDeviceDialog({ id, peer, person, onClose }: RemoveDeviceDialogProps): ReactNode {
  const noun = useOpenNoun();
  const device = toHex(peer.peer);
  const [since, setSince] = useState<string>();
  const [keep, setKeep] = useState<readonly string[]>([]);
  const [keepAdmitted, setKeepAdmitted] = useState(false);
  const force = useForce();
  const sinceMs = sinceMsOf(since);
  const send = (dryRun: boolean, phrase: string | undefined): Promise<daemon.RoleReply> =>
    lattice.store.revokeDevice({
      store: id,
      device,
      sinceMs: BigInt(sinceMs ?? 0),
      keep: [...keep],
      keepAdmitted,
      // The dialog shows who would go, so its button confirms that.
      evictAdmitted: dryRun || reply?.admitted.some(({ cut }) => cut) === true,
      force: force.isOn,
      dryRun,
      phrase,
    });
  const { reply, isCurrent, phrase, status } = usePreview({
    id,
    inputs: ["device", device, sinceMs, keep],
    isEnabled: sinceMs !== undefined,
    dryRun: (given) => send(true, given),
    whyPhrase: person.own ? "That device is older than this one." : "That device ranks above this one.",
  });
  // The person can add a device while the dialog is open.
  const { devices } = usePeople(id).find((each) => toHex(each.peer) === toHex(person.peer)) ?? person;
  const added = devices.filter(
    (other) =>
      toHex(other.peer) !== device &&
      !other.self &&
      (keep.includes(toHex(other.peer)) || reply?.devices.includes(other.name) === true),
  );
  const isInAccount = useAccount().data?.devices.some((each) => toHex(each.peer) === device);
  const name = memberName(peer);
  const confirm = async (): Promise<void> => {
    const done = await send(false, phrase).catch(force.noteRefusal);
    await reloadStores();
    toastDone(`Removed ${name}.`, done);
  };
  return (
    <ConfirmDialog
      title={`Remove ${name}`}
      verb="Remove the device"
      isDangerous
      isReady={isCurrent}
      onConfirm={confirm}
      onClose={onClose}
    >
      <p>
        That device stops syncing this {noun} and all stores with the same root. It keeps the data that it
        has.
        {isInAccount
          ? ` To remove it from all your teams, ${IS_INSPECTOR ? "use the app" : "run “lattice account remove-device”"} instead.`
          : person.own
            ? " If it has other stores of yours, remove it there too."
            : null}
      </p>
      {status}
      {reply === undefined && since === undefined ? null : <SinceField since={since} onChange={setSince} />}
      {reply === undefined ? null : (
        <>
          <AddedDevices devices={added} keep={keep} onKeep={setKeep} />
          <Warnings reply={reply} />
          <CutPreview reply={reply} keepAdmitted={keepAdmitted} onKeepAdmitted={setKeepAdmitted} />
          <AtRisk texts={reply.atRisk} force={force} />
        </>
      )}
    </ConfirmDialog>
  );
}

interface AddedDevicesProps {
  readonly devices: readonly daemon.Peer[];
  /** Keys in hex. */
  readonly keep: readonly string[];
  readonly onKeep: (keep: readonly string[]) => void;
}

function AddedDevices({ devices, keep, onKeep }: AddedDevicesProps): ReactNode {
  if (devices.length === 0) return null;
  return (
    <div className="stack">
      <h3>Devices that it added</h3>
      <p>They are removed too, because a thief could have added them. Keep only those that you know.</p>
      {devices.map((device) => {
        const key = toHex(device.peer);
        return (
          <CheckField
            key={key}
            isChecked={keep.includes(key)}
            onChange={(isKept) => onKeep(isKept ? [...keep, key] : keep.filter((each) => each !== key))}
          >
            Keep <UserText text={memberName(device)} />
          </CheckField>
        );
      })}
    </div>
  );
}
