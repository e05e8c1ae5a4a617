/** A node knows a file only as `table/row/field`. This gives the problems of a status the names that users know. */
import { fileTooLarge, problemIn, type Problem, type StoreStatus } from "@lattice/handle";
import type { RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import type { TableSchema } from "../schema/table-schema.ts";

export async function* withFileNames(
  statuses: AsyncIterable<StoreStatus>,
  client: Methods<RowsClient>,
  schemas: readonly TableSchema[],
): AsyncIterable<StoreStatus> {
  const named = async (problem: Problem): Promise<Problem> => {
    if (problem.code !== "file-too-large") return problem;
    const { file: key, sizeBytes } = problem.data;
    const schema = schemas.find(({ storedName }) => key.startsWith(`${storedName}/`));
    if (schema === undefined) return problem;
    const id = key.slice(schema.storedName.length + 1, key.lastIndexOf("/"));
    // The row may have gone meanwhile, and the next status then lacks the problem.
    const found = await client.get({ table: schema.storedName, id }).catch(() => undefined);
    const file = found?.row?.files.find(
      ({ field, size }) => key.endsWith(`/${field}`) && Number(size) === sizeBytes,
    );
    return problemIn(fileTooLarge({ file: file?.name ?? "", sizeBytes, table: schema.name, row: id }));
  };
  for await (const status of statuses) {
    const before = status.problems ?? [];
    const problems = await Promise.all(before.map(named));
    const warnings = status.warnings.map(
      (line) => problems[before.findIndex(({ text }) => text === line)]?.text ?? line,
    );
    yield { ...status, problems, warnings };
  }
}
