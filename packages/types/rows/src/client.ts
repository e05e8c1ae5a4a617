/**
 * The entry `@lattice/rows/client`, for apps. It has the client of the service, and the rules that an app must share
 * with nodes: limits, valid names, the meaning of queries, and who may write a row. It leaves out the store type
 * itself, so that a page which only calls a node does not load that.
 */
export { stoppedError, withRowNumber } from "./bulk-errors.ts";
export { RowsClient } from "./gen/lattice/rows/v1/rows.client.ts";
export * as rowsV1 from "./gen/lattice/rows/v1/rows.ts";
export { fieldOfInstant, instantField, instantOf } from "./instants.ts";
export {
  CHOICE_COUNT_MAX,
  CONDITION_COUNT_MAX,
  INSERTED_ROW_COUNT_MAX,
  NAME_BYTES_MAX,
  ORDER_COUNT_MAX,
  PRESENCE_BYTES_MAX,
  QUERY_COUNT_MAX,
  VALUE_BYTES_MAX,
  VALUE_DEPTH_MAX,
  WRITE_BYTES_MAX,
} from "./limits.ts";
export { checkFieldName, checkRowId, checkTableName } from "./names.ts";
export {
  clocksOf,
  coversAll,
  coversAny,
  decodeClocks,
  deviceOf,
  encodeClocks,
  fromClockText,
  joinClocks,
  toClockText,
  type Clocks,
} from "@lattice/store/internal/clocks";
export { groupOf } from "./news/group.ts";
export { markLanguage, orderTermOf } from "./order-term.ts";
export {
  inCircleOf,
  relationChanges,
  RELATIONS_TABLE,
  type TableRelations,
} from "./parents/relation-rows.ts";
export * from "./query.ts";
export { newRowId } from "./row-id.ts";
export {
  authorIn,
  authorOf,
  AUTHORS_TABLE,
  authorsId,
  forbiddenText,
  isAuthor,
  mayEditInCircle,
  mayWriteRow,
  notOwnText,
  shownName,
  shortAuthor,
  splitName,
  storedName,
  WRITE_RULES,
  type WriteRule,
} from "./rules.ts";
export { RANK, type Accepted } from "./totals/accepted.ts";
export { Tally } from "./totals/tally.ts";
export { ROWS_TYPE } from "./type-name.ts";
