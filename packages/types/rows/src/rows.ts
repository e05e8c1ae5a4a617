/**
 * `core:rows`: tables of rows that any writer can change at any time, also offline.
 *
 * Each field and each element of a set is one of kvstore's registers (state/keys.ts), and each rich text is a document of
 * `lattice:yjs`. The schema lives in the app, so `apply` checks only names, sizes and JSON.
 *
 * There is no `undo`, because a snapshot of a rich text cannot be taken back. After a revocation, the node rebuilds the state.
 */
import { obsoleteRegisterRows, registerTables } from "@lattice/kvstore/internal";
import { defineStore, type StoreType } from "@lattice/store";
import { CUTS, updateIds, UPDATES } from "@lattice/yjs/internal";
import { follow } from "./follow/follow.ts";
import { RowsClient } from "./gen/lattice/rows/v1/rows.client.ts";
import { RowsOp } from "./gen/lattice/rows/v1/rows.ts";
import { attach, insert, remove, restore, update } from "./people/commands.ts";
import { dump } from "./people/dump.ts";
import { explain } from "./people/explain.ts";
import { load } from "./people/load.ts";
import { conflicts, count, download, fields, get, list, tables } from "./people/queries.ts";
import { watch } from "./people/watch.ts";
import { followPresence, setPresence } from "./presence.ts";
import { recreate } from "./recreate.ts";
import { apply, applyCut, namesFile, replaceIds } from "./state/apply.ts";
import { filesInState, indexes } from "./state/indexes.ts";
import { CELLS, isElementKey } from "./state/keys.ts";
import { loadedEditing, loadEditing } from "./text/load-editing.ts";
import { forget } from "./write/forget.ts";
import { write } from "./write/write.ts";
import { ROWS_TYPE } from "./type-name.ts";

export const rows: StoreType<RowsClient> = defineStore({
  type: ROWS_TYPE,
  schema: 1,
  service: RowsClient,
  payload: RowsOp,
  tables: [...registerTables(CELLS), UPDATES, CUTS],
  indexes,
  files: { inOp: namesFile, inState: filesInState },
  tracksSeen: true,
  asksSeen: (op) => op.rows.some(({ texts }) => texts.some(({ snapshot }) => snapshot !== undefined)),
  idsInState: updateIds,
  isObsolete: obsoleteRegisterRows(CELLS, isElementKey),
  beforeErasure: forget,
  apply,
  applyCut,
  replaceIds,
  beforeRecreate: loadEditing,
  recreate,
  describe: (op) =>
    op.rows.map(({ table, id, isDeleted, birth, supersedes }) => ({
      action: isDeleted
        ? supersedes.length > 0
          ? "deleted"
          : "compacted"
        : birth === undefined
          ? "changed"
          : "added",
      subject: `${table}/${id}`,
    })),
  commands: {
    insert,
    update,
    delete: remove,
    restore,
    attach,
    load,
    write,
    pushText: async (context, request) =>
      await (loadedEditing() ?? (await loadEditing())).pushText(context, request),
  },
  queries: {
    tables,
    fields,
    download,
    dump,
    list,
    get,
    count,
    conflicts,
    setPresence,
    setCursor: async (context, request) => (await loadEditing()).setCursor(context, request),
  },
  streams: {
    watch,
    follow,
    followPresence,
    async *followText(context, request, signal) {
      yield* (await loadEditing()).followText(context, request, signal);
    },
  },
  explain,
});
