/** Says what a new device needs besides a backup: the recovery phrase, or else this device's identity. */
import type { ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { useAccount, usePeers } from "../data/queries.ts";
import { Notice } from "../parts/notice.tsx";

export function RestoreNote({ root }: { readonly root: daemon.Store }): ReactNode {
  const { data: peers, isFetched: arePeersFetched } = usePeers(toHex(root.id));
  const { data: account, isFetched: isAccountFetched } = useAccount();
  // This hides the controls below, which the note would push down.
  if (!arePeersFetched || !isAccountFetched) return <div data-loading="" />;
  if (peers === undefined || account === undefined) return null;
  const hasPhrase = peers.some(({ self, person }) => self && person?.hasPhrase === true);
  const limit = root.encrypted === true ? "cannot read the backup" : "can read the backup, but not write";
  if (!hasPhrase)
    return (
      <Notice kind="note">
        A backup does not hold this device's identity. Without it, a new device {limit}. Save it once, on this
        device: <code>lattice node identity export identity.txt --passphrase</code>
      </Notice>
    );
  const hasAccount = account.state === "active";
  const isPhraseUnsaved = hasAccount && !account.phraseSaved;
  return (
    <Notice kind={isPhraseUnsaved ? "warning" : "note"}>
      Without your recovery phrase, a new device {limit}.{" "}
      {isPhraseUnsaved ? "The phrase is only on this device: write it down under You on the home page. " : ""}
      To restore the backup, run <code>lattice store import FILE --phrase</code>.
      {hasAccount ? (
        <>
          {" "}
          To back up your account and all your teams, run <code>lattice account backup DIR</code>.
        </>
      ) : null}
    </Notice>
  );
}
