/** Lists and creates child stores, and chooses those that this node fetches. */
import { useMutation } from "@tanstack/react-query";
import type { FormEvent, ReactNode } from "react";
import type { daemon } from "@lattice/proto";
import { shortHex } from "@lattice/model/internal/short-form";
import { toHex } from "@lattice/model/internal/bytes";
import { lattice } from "../connection/lattice.ts";
import { reloadStores, useChildren } from "../data/queries.ts";
import { Button } from "../parts/button.tsx";
import { LoadingUntil } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { SelectField } from "../inputs/select-field.tsx";
import { TextField } from "../inputs/text-field.tsx";
import { useEdit } from "../inputs/use-edit.tsx";
import { UserText } from "../parts/user-text.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { useOpenDialog } from "../shell/shell-dialogs.tsx";
import { countOf } from "../text/numbers.ts";
import { Setting, SettingGroup } from "./setting.tsx";

const MODES = [
  { value: "all", label: "all child stores" },
  { value: "none", label: "no child stores" },
  { value: "some", label: "only those with these names" },
] as const;

export function ChildStores({
  id,
  mayCreate,
}: {
  readonly id: string;
  readonly mayCreate: boolean;
}): ReactNode {
  const query = useChildren(id);
  const { data, error, refetch } = query;
  const openDialog = useOpenDialog();
  return (
    <SettingGroup title="Child stores">
      <Setting
        name={data === undefined ? "Child stores" : countOf(data.children.length, "child store")}
        help="A child store has its own data and the same members."
        actions={
          mayCreate ? (
            <Button icon="plus" onClick={() => openDialog({ kind: "create", parent: id })}>
              Create a child store
            </Button>
          ) : null
        }
      >
        <LoadingUntil what="the child stores" queries={[query]} />
        {data === undefined ? <Problem error={error} onRetry={() => void refetch()} /> : null}
      </Setting>
      {data?.children.map((child) => (
        <Child key={toHex(child.storeId)} child={child} />
      ))}
      {data && <PatternForm id={id} saved={data.pattern} />}
    </SettingGroup>
  );
}

interface Choice {
  readonly mode: (typeof MODES)[number]["value"];
  readonly names: string;
}

function PatternForm({ id, saved }: { readonly id: string; readonly saved: string }): ReactNode {
  const { draft, set, forget, warning } = useEdit<Choice>({
    key: `children.${id}`,
    what: "the choice",
    saved,
  });
  const choice: Choice =
    draft ??
    (saved === "all" || saved === "none" ? { mode: saved, names: "" } : { mode: "some", names: saved });
  const { mode, names } = choice;
  const pattern = mode === "some" ? names.trim() : mode;
  const save = useMutation({
    mutationFn: () => lattice.store.syncChildren({ store: id, pattern }).then(reloadStores),
    onSuccess: forget,
  });
  const isBlocked = save.isPending || pattern === "" || pattern === saved || warning !== null;
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    if (!isBlocked) save.mutate();
  };
  const change = (next: Choice): void => {
    if (save.isPending) return;
    save.reset();
    set(next);
  };
  return (
    <li className="row setting">
      <form className="row-main setting-form" onSubmit={onSubmit}>
        <SelectField
          label="This device fetches"
          value={mode}
          options={MODES}
          onChange={(next) => change({ names, mode: next })}
        />
        {mode === "some" ? (
          <TextField
            label="Names"
            value={names}
            readOnly={save.isPending}
            aria-describedby="child-names-help"
            onChange={(next) => change({ mode, names: next })}
          />
        ) : null}
        <Button type="submit" isBusy={isBlocked}>
          Save
        </Button>
      </form>
      <div className="stack setting-more">
        {mode === "some" ? (
          <p className="field-help" id="child-names-help">
            Separate names with commas. * matches any text, as in photos-*.
          </p>
        ) : null}
        {save.isPending ? null : warning}
        <Problem what="Could not save the choice" error={save.error} />
      </div>
    </li>
  );
}

function Child({
  child: { storeId, name, wanted, here },
}: {
  readonly child: daemon.ChildChoice;
}): ReactNode {
  const title = <UserText text={name || shortHex(storeId)} clip />;
  const ifHere = wanted ? "on this device" : "syncs until you delete this copy";
  const ifAbsent = wanted ? "not here yet" : "not fetched";
  return (
    <li className="row">
      <div className="row-main">
        {here ? <Link to={storePath(toHex(storeId), "settings")}>{title}</Link> : title}
      </div>
      <span className="badge badge-plain">{here ? ifHere : ifAbsent}</span>
    </li>
  );
}
