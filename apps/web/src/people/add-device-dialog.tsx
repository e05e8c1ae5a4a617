/** Shows an invite for another device of this person. If the person has no name, that comes first. */
import { useMutation } from "@tanstack/react-query";
import { useEffect, useState, type FormEvent, type ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { lattice } from "../connection/lattice.ts";
import { keys, useNodeStatus } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { TextField } from "../inputs/text-field.tsx";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Loading } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { MadeInvite } from "../peers/made-invite.tsx";
import { renamePerson } from "./rename-person.ts";

interface AddDeviceDialogProps {
  /** A root store. */
  readonly id: string;
  readonly title: string;
  /** The person of this device; undefined if the store has no people yet. */
  readonly person: daemon.PeerPerson | undefined;
  readonly onClose: () => void;
}

export function AddDeviceDialog({ id, title, person, onClose }: AddDeviceDialogProps): ReactNode {
  // A person without a name has that of its first device, which would give "laptop (phone)".
  const hasName = (useNodeStatus().data?.person?.name ?? "") !== "" || person?.name !== person?.device;
  return (
    <Dialog title={`Add a device to ${title}`} onClose={onClose} wide={hasName}>
      {hasName ? <DeviceInvite id={id} onClose={onClose} /> : <NameFirst onClose={onClose} />}
    </Dialog>
  );
}

type StepProps = Pick<AddDeviceDialogProps, "id" | "onClose">;

function DeviceInvite({ id, onClose }: StepProps): ReactNode {
  const { data, error, mutate } = useMutation({
    mutationFn: () => lattice.store.addDevice({ store: id }),
    onSettled: () => queryClient.invalidateQueries({ queryKey: keys.invites(id) }),
    gcTime: 0,
  });
  useEffect(() => mutate(), [mutate]);
  if (data !== undefined) return <MadeInvite id={id} invite={data} isForDevice onClose={onClose} />;
  if (error === null) return <Loading what="the link" />;
  return <Problem what="Could not create the link" error={error} onRetry={() => mutate()} />;
}

export function NameFirst({ onClose }: Pick<StepProps, "onClose">): ReactNode {
  const [name, setName] = useState("");
  const rename = useMutation({ mutationFn: () => renamePerson(name.trim()) });
  return (
    <form onSubmit={submitting(() => rename.mutate())}>
      <TextField
        label="Your name"
        autoFocus
        value={name}
        onChange={setName}
        help="Members see it with the name of each of your devices, such as “Ada (phone)”."
      />
      <Problem what="Could not save your name" error={rename.error} />
      <div className="form-end">
        <Button onClick={onClose}>Cancel</Button>
        <Button type="submit" variant="primary" disabled={name.trim() === ""} isBusy={rename.isPending}>
          Continue
        </Button>
      </div>
    </form>
  );
}

function submitting(run: () => void): (event: FormEvent) => void {
  return (event) => {
    event.preventDefault();
    run();
  };
}
