import type { daemon } from "@lattice/proto";
import { useMutation, useQueries } from "@tanstack/react-query";
import type { FormEvent, ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { keys, useStores, useStoreTypes } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Problem } from "../parts/notice.tsx";
import { CheckField } from "../inputs/check-field.tsx";
import { SelectField } from "../inputs/select-field.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { useKept } from "../inputs/use-kept.ts";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { accessOf, isClosed } from "./store-access.ts";
import { kindOf } from "./store-kinds.ts";
import { storeTitle, storeTree } from "./store-tree.ts";

const STATUS_POLL_MS = 2_000;
/** Polls each store less often if there are many. */
const STATUS_POLL_MS_PER_STORE = 150;

interface CreateStoreDialogProps {
  readonly parent: string | undefined;
  readonly onClose: () => void;
}

interface Draft {
  readonly name: string;
  readonly type: string;
  /** Empty for a root store. */
  readonly parent: string;
  readonly encrypt?: boolean;
}

export function CreateStoreDialog({ parent = "", onClose }: CreateStoreDialogProps): ReactNode {
  const { data: types = [] } = useStoreTypes();
  const { data: stores = [] } = useStores();
  const [draft, setDraft, forget] = useKept<Draft>(`create.${parent}`, { name: "", type: "", parent });
  const name = draft.name.trim();
  const create = useMutation({
    mutationFn: () =>
      lattice.store.create({
        ...draft,
        name,
        encrypt: draft.parent === "" && draft.encrypt === true,
        inAccount: true,
      }),
    onSuccess: async (store) => {
      forget();
      await queryClient.invalidateQueries({ queryKey: keys.stores });
      onClose();
      navigate(storePath(toHex(store.id)));
    },
  });
  const change = (part: Partial<Draft>): void => {
    setDraft({ ...draft, ...part });
    if (create.isError) create.reset();
  };
  const isTaken =
    name !== "" &&
    !create.isPending &&
    !create.isSuccess &&
    stores.some(
      (store) =>
        store.name === name && toHex(store.parentId) === draft.parent && store.status !== "destroyed",
    );
  const type = draft.type || (types[0]?.type ?? "");
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    if (!isTaken && !create.isPending) create.mutate();
  };
  const statuses = useStoreStatuses(stores.filter(({ parentId }) => parentId.length === 0));
  // A child store has the roles of its root, which comes before it.
  let mayArrange = false;
  const parents = storeTree(stores).filter(({ store, id, depth }) => {
    if (depth === 0) mayArrange = accessOf(statuses.get(id)).mayArrange;
    return id === draft.parent || (mayArrange && !isClosed(store) && store.problem === "");
  });
  return (
    <Dialog title="Create a store" onClose={onClose}>
      <form onSubmit={onSubmit}>
        <TextField
          label="Name"
          value={draft.name}
          onChange={(text) => change({ name: text })}
          help="Every member sees this name."
          mistake={
            isTaken
              ? `You already have a store named “${name}”${draft.parent === "" ? "" : " there"}. Choose another name.`
              : undefined
          }
        />
        <SelectField
          label="What it holds"
          value={type}
          options={types.map((each) => ({ value: each.type, label: kindOf(each.type).name }))}
          onChange={(chosen) => change({ type: chosen })}
          help={type === "" ? undefined : kindOf(type).use}
        />
        {parents.length === 0 ? null : (
          <SelectField
            label="Inside"
            value={draft.parent}
            options={[
              { value: "", label: "No other store" },
              ...parents.map(({ store, id, depth }) => ({
                value: id,
                label: `${"\u2003".repeat(depth)}${storeTitle(store)}`,
              })),
            ]}
            onChange={(below) => change({ parent: below })}
            help={
              draft.parent === ""
                ? "It gets its own members. At first, that is only you."
                : "It has the same members as the store that it is in."
            }
          />
        )}
        {draft.parent === "" ? (
          <CheckField isChecked={draft.encrypt === true} onChange={(encrypt) => change({ encrypt })}>
            Encrypt, so that a keeper can hold the store without reading it
          </CheckField>
        ) : null}
        <Problem what="Could not create the store" error={create.error} />
        <div className="form-end">
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" variant="primary" isBusy={create.isPending}>
            {create.isPending ? "Creating…" : "Create"}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** Loads the status of all stores of the node. Keys are store ids in hex. Closed stores have no status. */
function useStoreStatuses(stores: readonly daemon.Store[]): ReadonlyMap<string, daemon.StoreStatus> {
  const open = stores.filter(({ problem }) => problem === "").map(({ id }) => toHex(id));
  return useQueries({
    queries: open.map((store) => ({
      queryKey: keys.status(store),
      queryFn: ({ signal }: { signal: AbortSignal }) => lattice.store.status({ store }, { signal }),
      refetchInterval: Math.max(STATUS_POLL_MS, open.length * STATUS_POLL_MS_PER_STORE),
    })),
    combine: (results) =>
      new Map(results.flatMap(({ data }, at) => (data === undefined ? [] : [[open[at]!, data] as const]))),
  });
}
