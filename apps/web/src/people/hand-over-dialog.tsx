/** Makes another person the only owner of a store. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores } from "../data/queries.ts";
import { ConfirmDialog } from "../parts/confirm-dialog.tsx";
import { Notice } from "../parts/notice.tsx";
import { toastDone } from "../parts/toast.ts";
import { UserText } from "../parts/user-text.tsx";
import { Warnings } from "../peers/cut-preview.tsx";
import { memberName } from "../peers/member-name.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import type { Person } from "./people.ts";
import { usePreview } from "./use-preview.tsx";

interface HandOverDialogProps {
  readonly id: string;
  /** Any device of the next owner. */
  readonly peer: daemon.Peer;
  readonly person: Person;
  readonly onClose: () => void;
}

export function HandOverDialog({ id, peer, person, onClose }: HandOverDialogProps): ReactNode {
  const noun = useOpenNoun();
  const member = toHex(peer.peer);
  const name = memberName(person);
  const { reply, isCurrent, phrase, status } = usePreview({
    id,
    inputs: ["hand-over", member],
    isEnabled: true,
    dryRun: (given) => lattice.store.handOver({ store: id, member, phrase: given, dryRun: true }),
    whyPhrase: `This device alone cannot hand over the ${noun}.`,
  });
  const confirm = async (): Promise<void> => {
    const done = await lattice.store.handOver({ store: id, member, phrase });
    await reloadStores();
    toastDone(`Handed the ${noun} over to ${name}. You are now an admin.`, done);
  };
  return (
    <ConfirmDialog
      title={`Hand over to ${name}`}
      verb="Hand over"
      isDangerous
      isReady={isCurrent}
      onConfirm={confirm}
      onClose={onClose}
    >
      <p>
        <UserText text={name} /> becomes the only owner of this {noun} and all stores with the same root. You
        and all other owners become admins.
      </p>
      <Notice kind="warning">The new owner can then remove you.</Notice>
      {status}
      {reply === undefined ? null : <Warnings reply={reply} />}
    </ConfirmDialog>
  );
}
