import { useMutation } from "@tanstack/react-query";
import { useState, type FormEvent, type ReactNode } from "react";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores, useStoreTypes } from "../data/queries.ts";
import { SelectField } from "../inputs/select-field.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { Problem } from "../parts/notice.tsx";
import { SECRET_INPUT } from "../people/phrase-field.tsx";
import { navigate } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { kindOf } from "../stores/store-kinds.ts";

export function CreateTeamDialog({ onClose }: { readonly onClose: () => void }): ReactNode {
  const { data: types = [] } = useStoreTypes();
  // The token is a secret, so this draft stays out of the browser's storage.
  const [draft, setDraft] = useState({ name: "", type: "", keeper: "" });
  const type = draft.type || (types[0]?.type ?? "");
  const create = useMutation({
    mutationFn: () => lattice.node.createTeam({ name: draft.name.trim(), type, keeper: draft.keeper.trim() }),
    onSuccess: async ({ id }) => {
      await reloadStores();
      onClose();
      navigate(storePath(toHex(id)));
    },
  });
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    if (!create.isPending) create.mutate();
  };
  return (
    <Dialog title="Create a team" onClose={onClose}>
      <form onSubmit={onSubmit} onInput={() => create.isError && create.reset()}>
        <TextField
          label="Name"
          value={draft.name}
          onChange={(name) => setDraft({ ...draft, name })}
          help="It is encrypted, and keeps 30 days of history, or all of it if its type needs that."
        />
        <SelectField
          label="What it holds"
          value={type}
          options={types.map((each) => ({ value: each.type, label: kindOf(each.type).name }))}
          onChange={(chosen) => setDraft({ ...draft, type: chosen })}
          help={type === "" ? undefined : kindOf(type).use}
        />
        <TextField
          label="Token of a keeper"
          value={draft.keeper}
          onChange={(keeper) => setDraft({ ...draft, keeper })}
          help="A keeper holds the team while all devices are off, and cannot read it. You can add one later, under Settings."
          {...SECRET_INPUT}
        />
        <Problem what="Could not create the team" error={create.error} />
        <div className="form-end">
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            variant="primary"
            isBusy={create.isPending}
            disabled={draft.name.trim() === ""}
          >
            {create.isPending ? "Creating…" : "Create"}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}
