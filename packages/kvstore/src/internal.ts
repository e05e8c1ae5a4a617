/** The registers, for `core:rows`, and the name of the type, for pages. This entry is not published and promises nothing. */
export { HEAD_COUNT_MAX } from "./limits.ts";
export { decodeRow, encodeRow, type Head, type Row } from "./registers/head.ts";
export { moveRegister, type MovedWrite } from "./move/move-register.ts";
export { obsoleteRegisterRows } from "./registers/obsolete-rows.ts";
export {
  rangeRegisters,
  readHeads,
  readRegister,
  toRegister,
  type Register,
} from "./registers/read-registers.ts";
export { indexRegister, registerIndexes } from "./registers/register-indexes.ts";
export {
  openRegisters,
  readRegisters,
  registerTables,
  type RegisterReader,
} from "./registers/register-tables.ts";
export { applyCutWrite, applyWrite, refusalOfWrite } from "./registers/registers.ts";
export { KVSTORE_TYPE } from "./type-name.ts";
