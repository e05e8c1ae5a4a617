import { useMutation } from "@tanstack/react-query";
import type { FormEvent, ReactNode } from "react";
import { Button } from "../parts/button.tsx";
import { Problem } from "../parts/notice.tsx";
import type { Edit } from "./use-edit.tsx";

export interface RenameFormProps {
  /** Such as "the store". */
  readonly what: string;
  /** Default: "Name of" and `what`. */
  readonly label?: string;
  readonly edit: Edit<string>;
  /** Also reloads the name. */
  readonly onRename: (name: string) => Promise<unknown>;
}

export function RenameForm({ what, label = `Name of ${what}`, edit, onRename }: RenameFormProps): ReactNode {
  const { draft = "", set, forget, warning } = edit;
  const rename = useMutation({ mutationFn: onRename, onSuccess: forget });
  const onSubmit = (event: FormEvent): void => {
    event.preventDefault();
    rename.mutate(draft);
  };
  return (
    <form className="rename" onSubmit={onSubmit} onKeyDown={(event) => event.key === "Escape" && forget()}>
      <input
        type="text"
        aria-label={label}
        autoFocus
        readOnly={rename.isPending}
        value={draft}
        onChange={(event) => set(event.target.value)}
      />
      <Button type="submit" variant="primary" disabled={warning !== null} isBusy={rename.isPending}>
        Rename
      </Button>
      <button type="button" className="button" onClick={forget}>
        Cancel
      </button>
      {rename.isPending ? null : warning}
      <Problem what={`Could not rename ${what}`} error={rename.error} />
    </form>
  );
}
