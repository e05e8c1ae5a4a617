/** The keepers of an encrypted store. Admins add and remove them. */
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { IS_INSPECTOR } from "../connection/inspector.ts";
import { lattice } from "../connection/lattice.ts";
import { keys, reloadStores, useKeeperPeers } from "../data/queries.ts";
import { ConfirmButton } from "../inputs/confirm-button.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { Button } from "../parts/button.tsx";
import { Problem } from "../parts/notice.tsx";
import { toastDone } from "../parts/toast.ts";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { countOf, sizeText } from "../text/numbers.ts";
import { Setting, SettingGroup } from "./setting.tsx";

const POLL_MS = 5_000;

interface KeepersProps {
  readonly id: string;
  readonly mayChange: boolean;
}

export function Keepers({ id, mayChange }: KeepersProps): ReactNode {
  const noun = useOpenNoun();
  const { data, error, refetch } = useQuery({
    queryKey: [...keys.store(id), "keepers"],
    queryFn: ({ signal }) => lattice.store.listKeepers({ store: id }, { signal }),
    refetchInterval: POLL_MS,
  });
  // That answer waits for keepers that are offline. Their rows do not, or they would push the buttons below away.
  const peers = useKeeperPeers(id);
  const keepers = data?.keepers ?? peers;
  return (
    <SettingGroup title="Keepers">
      <Setting
        name={countOf(keepers.length, "keeper")}
        help={`A keeper is a server that holds and syncs the ${noun} while members are offline. It cannot read it.`}
      >
        {data === undefined ? <Problem error={error} onRetry={() => void refetch()} /> : null}
      </Setting>
      {keepers.map((keeper) => (
        <KeeperRow key={toHex(keeper.peer)} id={id} mayChange={mayChange} keeper={keeper} />
      ))}
      {mayChange ? <AddForm id={id} /> : null}
    </SettingGroup>
  );
}

interface KeeperRowProps extends KeepersProps {
  readonly keeper: daemon.Keeper | daemon.Peer;
}

function KeeperRow({ id, mayChange, keeper }: KeeperRowProps): ReactNode {
  const remove = useMutation({
    mutationFn: (force: boolean) =>
      lattice.store.removeKeeper({ store: id, keeper: toHex(keeper.peer), force }),
    onSuccess: (done) => {
      toastDone(`Removed ${done.name}.${done.told ? " It deletes its copy in 30 days." : ""}`, done);
      return reloadStores();
    },
  });
  const mayForce =
    remove.isError && (!keeper.live || LatticeError.from(remove.error).code === "failed-precondition");
  const button = (
    <ConfirmButton
      question={mayForce ? "Lose what only this keeper holds?" : "Remove this keeper?"}
      verb="Remove"
      disabled={remove.isPending}
      onConfirm={() => remove.mutate(mayForce)}
    >
      {mayForce ? "Remove anyway" : "Remove"}
    </ConfirmButton>
  );
  const check = IS_INSPECTOR ? (
    <Link className="button" to={storePath(id, "members", toHex(keeper.peer))}>
      Check the sync
    </Link>
  ) : null;
  const isChecked = "lackedFileCount" in keeper;
  // The space keeps the second line.
  const help = (
    <>
      <div>{isChecked ? stateText(keeper) : "Checking…"}</div>
      <div>{isChecked && keeper.quota ? quotaText(keeper.quota) : "\u00a0"}</div>
    </>
  );
  return (
    <Setting name={keeper.name} help={help} actions={mayChange ? button : check}>
      <Problem what="Could not remove the keeper" error={remove.error} />
    </Setting>
  );
}

function stateText({ live, verdict, summary, lackedCount, lackedFileCount }: daemon.Keeper): string {
  const lacked = [
    ...(lackedCount > 0n ? [countOf(lackedCount, "write")] : []),
    ...(lackedFileCount > 0 ? [countOf(lackedFileCount, "file")] : []),
  ];
  return `${live ? "Online" : "Offline"}, ${verdict === "behind" && lacked.length > 0 ? `lacks ${lacked.join(" and ")}` : summary}.`;
}

function quotaText({ usedSize, size, full, outage }: NonNullable<daemon.Keeper["quota"]>): string {
  const used = `${sizeText(usedSize)} of ${sizeText(size)} used`;
  if (outage !== undefined) return `${used}. It takes no writes, because ${outage}: tell its operator.`;
  return `${used}${full ? ": the quota is full" : ""}.`;
}

/** The token is a secret, so the page keeps no draft of it. */
function AddForm({ id }: { readonly id: string }): ReactNode {
  const [token, setToken] = useState("");
  const add = useMutation({
    mutationFn: () => lattice.store.addKeeper({ store: id, address: token.trim() }),
    onSuccess: (done) => {
      setToken("");
      toastDone(`Added ${done.name}.`, done);
    },
    onSettled: reloadStores,
  });
  const isBlocked = add.isPending || token.trim() === "";
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    if (!isBlocked) add.mutate();
  };
  return (
    <li className="row setting">
      <form className="row-main setting-form" onSubmit={onSubmit}>
        <TextField
          label="Token of a keeper"
          placeholder="latticekeeper1…"
          value={token}
          readOnly={add.isPending}
          onChange={setToken}
        />
        <Button type="submit" isBusy={isBlocked}>
          Add keeper
        </Button>
      </form>
      <div className="stack setting-more">
        <Problem what="Could not add the keeper" error={add.error} />
      </div>
    </li>
  );
}
