import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { keys } from "../data/queries.ts";
import { Icon } from "../parts/icon.tsx";
import { Link } from "../routing/navigation.tsx";
import { storePath } from "../routing/route.ts";
import { compareBytes, equalBytes } from "../text/compare-bytes.ts";
import { toHex } from "../text/hex.ts";
import type { ConflictsReply } from "../value/kv-messages.ts";
import type { OpenKey } from "../value/open-key.ts";

const PAGE_CONFLICTS = 100;

/** Links to the next key in conflict, or from the last one to the first. Shows nothing if there is no other. */
export function NextConflict({ of: { id, methods, key } }: { readonly of: OpenKey }): ReactNode {
  const { data } = useQuery({
    queryKey: [...keys.store(id), "next-conflict"],
    queryFn: ({ signal }) => methods.call<ConflictsReply>("Conflicts", { limit: PAGE_CONFLICTS }, { signal }),
  });
  const others = data?.conflicts.filter((conflict) => !equalBytes(conflict.key, key)) ?? [];
  const next = others.find((conflict) => compareBytes(conflict.key, key) > 0) ?? others[0];
  if (next === undefined) return null;
  return (
    <Link className="button" to={storePath(id, "data", toHex(next.key)) + location.search}>
      Next conflict <Icon name="right" />
    </Link>
  );
}
