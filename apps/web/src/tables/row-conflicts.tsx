/** Lists the fields in conflict, and lets a writer keep one version of each. */
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { LatticeError } from "@lattice/model/errors";
import { toHex } from "@lattice/model/internal/bytes";
import { reloadStores, useMemberNames } from "../data/queries.ts";
import type { StoreMethods } from "../data/store-methods.ts";
import { usePages } from "../data/use-pages.ts";
import { Button } from "../parts/button.tsx";
import { Identity } from "../parts/identity.tsx";
import { Empty } from "../parts/loading.tsx";
import { Problem } from "../parts/notice.tsx";
import { Paged } from "../parts/paged.tsx";
import { Ago } from "../parts/time.tsx";
import { UserText } from "../parts/user-text.tsx";
import { useStoreAccess } from "../stores/store-access.ts";
import type { StoreTabProps } from "../stores/store-tab-props.ts";
import { FieldValue } from "./field-value.tsx";
import type { RowConflict, Version } from "./row-messages.ts";

export function RowConflicts(props: StoreTabProps): ReactNode {
  const query = usePages<{ conflicts: RowConflict[] }>({
    ...props,
    method: "Conflicts",
    request: { limit: 50 },
  });
  return (
    <Paged what="the conflicts" query={query}>
      {(pages) => {
        const all = pages.flatMap(({ conflicts }) => conflicts);
        if (all.length === 0 && !query.hasNextPage) return <Empty>There are no conflicts.</Empty>;
        return all.map((conflict) => (
          <FieldConflict
            key={JSON.stringify([conflict.table, conflict.id, conflict.field])}
            {...props}
            conflict={conflict}
          />
        ));
      }}
    </Paged>
  );
}

function FieldConflict({
  id,
  methods,
  conflict,
}: StoreTabProps & { readonly conflict: RowConflict }): ReactNode {
  const names = useMemberNames(id);
  const { mayWrite } = useStoreAccess(id);
  const keep = useMutation({
    mutationFn: (version: Version) => keepVersion(methods, conflict, version),
    onSettled: reloadStores,
  });
  return (
    <section className="stack">
      <h3>
        <UserText text={conflict.field} /> of <UserText text={`${conflict.table}/${conflict.id}`} />
      </h3>
      <Problem what="Could not keep it" error={keep.error} />
      <ul className="rows">
        {conflict.versions.map((version) => (
          <li key={toHex(version.id)} className="row">
            <span className="row-main">
              <FieldValue
                store={id}
                value={version.value === "" ? undefined : JSON.parse(version.value)}
                file={version.file}
              />
            </span>
            <span className="row-meta">
              <Identity publicKey={version.author} name={names.get(toHex(version.author))} />{" "}
              <Ago ms={version.timeMs} />
            </span>
            {mayWrite ? (
              <Button isBusy={keep.isPending} onClick={() => keep.mutate(version)}>
                Keep this
              </Button>
            ) : null}
          </li>
        ))}
      </ul>
    </section>
  );
}

/** An update has no condition, so this looks again just before it writes. */
async function keepVersion(
  methods: StoreMethods,
  seen: RowConflict,
  { value, file }: Version,
): Promise<void> {
  const { table, id, field } = seen;
  const { row } = await methods.call<{ row?: { conflicts: RowConflict[] } }>("Get", { table, id });
  const now = row?.conflicts.find((conflict) => conflict.field === field);
  if (now === undefined || versionIds(now) !== versionIds(seen))
    throw new LatticeError("failed-precondition", "somebody has changed this field meanwhile: choose again");
  const change =
    file !== undefined
      ? { files: [{ ...file, field }] }
      : value === ""
        ? { unset: [field] }
        : { fields: `{${JSON.stringify(field)}:${value}}` };
  await methods.call("Update", { table, id, new: true, ...change });
}

function versionIds({ versions }: RowConflict): string {
  return versions.map(({ id }) => toHex(id)).join();
}
