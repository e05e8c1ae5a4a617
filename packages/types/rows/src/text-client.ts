/** Connects the provider of `@lattice/yjs` to a rich text in a row. */
import type { Methods } from "@lattice/store";
import type { DocumentsClient } from "@lattice/yjs/provider";
import type { RowsClient } from "./gen/lattice/rows/v1/rows.client.ts";

export interface TextPlace {
  readonly table: string;
  readonly id: string;
  readonly field: string;
}

export type TextClient = Pick<Methods<DocumentsClient>, "push" | "watch" | "setAwareness">;

/** Returns the first argument of `new LatticeProvider(client, name, doc)`. The name is ignored. */
export function textClient(
  methods: Pick<Methods<RowsClient>, "pushText" | "followText" | "setCursor">,
  { table, id, field }: TextPlace,
): TextClient {
  const at = <Request extends { name?: string }>(request: Request | undefined) => {
    const { name: _name, ...rest } = request ?? {};
    return { ...rest, table, id, field };
  };
  return {
    push: (request, options) => methods.pushText(at(request), options),
    watch: (request, options) => methods.followText(at(request), options),
    setAwareness: (request, options) => methods.setCursor(at(request), options),
  };
}
