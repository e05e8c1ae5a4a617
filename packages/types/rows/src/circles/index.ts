/** The entry `@lattice/rows/circles`: the names and limits of the tables of circles. It has no cryptography. */
export { CIRCLE_TABLE_NAME_BYTES_MAX } from "../limits.ts";
export { everyCircleTableName, nameInCircle, openTableName } from "./open-name.ts";
export { parseStoredCircleTable, storedCircleTable } from "./stored-name.ts";
