import { useMutation } from "@tanstack/react-query";
import type { FormEvent, ReactNode } from "react";
import { lattice } from "../connection/lattice.ts";
import { keys, useStores, useStoreTypes } from "../data/queries.ts";
import { queryClient } from "../data/query-client.ts";
import { Dialog } from "../parts/dialog.tsx";
import { Problem } from "../parts/notice.tsx";
import { SelectField } from "../parts/select-field.tsx";
import { TextField } from "../parts/text-field.tsx";
import { useKept } from "../parts/use-kept.ts";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { toHex } from "../text/hex.ts";
import { accessOf } from "./store-access.ts";
import { useStoreStatuses } from "./store-statuses.ts";
import { storeTitle, storeTree } from "./store-tree.ts";

interface CreateStoreDialogProps {
  readonly parent: string | undefined;
  readonly onClose: () => void;
}

interface Draft {
  readonly name: string;
  readonly type: string;
  /** Empty for a root store. */
  readonly parent: string;
}

export function CreateStoreDialog({ parent = "", onClose }: CreateStoreDialogProps): ReactNode {
  const { data: types = [] } = useStoreTypes();
  const { data: stores = [] } = useStores();
  const [draft, setDraft, forget] = useKept<Draft>(`create.${parent}`, { name: "", type: "", parent });
  const create = useMutation({
    mutationFn: () => lattice.store.create(draft),
    onSuccess: async (store) => {
      forget();
      await queryClient.invalidateQueries({ queryKey: keys.stores });
      onClose();
      navigate(storePath(toHex(store.id)));
    },
  });
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    create.mutate();
  };
  const statuses = useStoreStatuses(stores);
  const parents = storeTree(stores).filter(
    ({ id }) => id === draft.parent || accessOf(statuses.get(id)).mayArrange,
  );
  return (
    <Dialog title="Create a store" onClose={onClose}>
      <form onSubmit={onSubmit}>
        <TextField
          label="Name"
          value={draft.name}
          onChange={(name) => setDraft({ ...draft, name })}
          help="Optional. It helps people and the command line find the store."
        />
        <SelectField
          label="Type"
          value={draft.type === "" ? (types[0]?.type ?? "") : draft.type}
          options={types.map(({ type }) => ({ value: type, label: type }))}
          onChange={(type) => setDraft({ ...draft, type })}
        />
        <SelectField
          label="Below"
          value={draft.parent}
          options={[
            { value: "", label: "none: a root store with its own members" },
            ...parents.map(({ store, id, depth }) => ({
              value: id,
              label: `${"\u2003".repeat(depth)}${storeTitle(store)}`,
            })),
          ]}
          onChange={(below) => setDraft({ ...draft, parent: below })}
          help="A child store has the same members as its root."
        />
        <Problem what="Could not create the store" error={create.error} />
        <div className="form-end">
          <button type="button" className="button" onClick={onClose}>
            Cancel
          </button>
          <button type="submit" className="button button-primary" disabled={create.isPending}>
            {create.isPending ? "Creating…" : "Create"}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
