/**
 * The entry `@lattice/rows/text`, which connects an editor to a rich text in a row.
 *
 * The provider of `@lattice/yjs` syncs a Yjs document through three methods of a store of documents, and passes them
 * the name of the document. Tables have the same three methods under other names, and find the document by table, id
 * and field. This lets the provider call those.
 */
import type { Methods } from "@lattice/store";
import type { DocumentsClient } from "@lattice/yjs/provider";
import type { RowsClient } from "./gen/lattice/rows/v1/rows.client.ts";
import type { Relation } from "./gen/lattice/rows/v1/rows.ts";

/** The field of a row that has the rich text. */
export interface TextPlace {
  readonly table: string;
  readonly id: string;
  readonly field: string;
}

export type TextClient = Pick<Methods<DocumentsClient>, "push" | "watch" | "setAwareness">;

/**
 * Returns the first argument of `new LatticeProvider(client, name, doc)`. The provider's `name` is dropped from each
 * request, so it can be any text. With `relations`, a row that a deleted parent hides takes no edits.
 */
export function textClient(
  methods: Pick<Methods<RowsClient>, "pushText" | "followText" | "setCursor">,
  { table, id, field }: TextPlace,
  relations: Relation[] = [],
): TextClient {
  const withPlace = <Request extends { name?: string }>(request: Request | undefined) => {
    const { name: _name, ...rest } = request ?? {};
    return { ...rest, table, id, field };
  };
  return {
    push: (request, options) => methods.pushText({ ...withPlace(request), relations }, options),
    watch: (request, options) => methods.followText(withPlace(request), options),
    setAwareness: (request, options) => methods.setCursor(withPlace(request), options),
  };
}
