/** Shows the name of a store, and renames it. */
import { useMutation } from "@tanstack/react-query";
import type { FormEvent, ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { Notice, Problem } from "../parts/notice.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { toast } from "../parts/toast.ts";
import { useEdit } from "../inputs/use-edit.tsx";
import { UserText } from "../parts/user-text.tsx";
import { useOpenNoun } from "../stores/use-open-noun.ts";
import { Setting } from "./setting.tsx";

interface NameSettingProps {
  readonly store: daemon.Store;
  readonly mayRename: boolean;
}

export function NameSetting({ store, mayRename }: NameSettingProps): ReactNode {
  const noun = useOpenNoun();
  const id = toHex(store.id);
  const { draft, set, forget, warning } = useEdit<string>({
    key: `store-name.${id}`,
    what: "the name",
    saved: store.name,
  });
  const name = draft ?? store.name;
  const rename = useMutation({
    mutationFn: async () => {
      const { warnings } = await lattice.store.setName({ store: id, name });
      await reloadStores();
      forget();
      toast({ text: `Renamed the ${noun} for all members.` });
      return warnings;
    },
  });
  // A draft stays visible if the role is lowered.
  if (!mayRename && draft === undefined)
    return (
      <Setting
        name="Name"
        help={store.name === "" ? `This ${noun} has no name.` : <UserText text={store.name} />}
      />
    );
  const isBlocked = !mayRename || rename.isPending || name === store.name || warning !== null;
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    if (!isBlocked) rename.mutate();
  };
  const onChange = (next: string): void => {
    rename.reset();
    if (next === store.name) forget();
    else set(next);
  };
  return (
    <li className="row setting">
      <form className="row-main setting-form" onSubmit={onSubmit}>
        <TextField
          label={`Name of the ${noun}`}
          dir="auto"
          value={name}
          readOnly={rename.isPending}
          onChange={onChange}
        />
        <Button type="submit" isBusy={isBlocked}>
          Rename
        </Button>
      </form>
      <div className="stack setting-more">
        {rename.isPending ? null : warning}
        <Problem what={`Could not rename the ${noun}`} error={rename.error} />
        {rename.data?.map((text) => (
          <Notice key={text} kind="warning">
            <UserText text={text} />
          </Notice>
        ))}
      </div>
    </li>
  );
}
