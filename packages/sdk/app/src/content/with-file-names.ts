/**
 * Rewrites the problem `file-too-large` in a team's status, so that it names a file as users know it. That problem
 * means that the team's keeper has no room for the file.
 *
 * The node's status knows a file only by the key `table/row/field`, with the *stored* names, which may differ from the
 * app's. This looks up the row, and puts the name of the file and the app's name of the table into the problem. The
 * status also has the text of each problem as a line among its `warnings`, which is replaced too.
 */
import { fileTooLarge, problemIn, type Problem, type StoreStatus } from "@lattice/handle";
import type { RowsClient } from "@lattice/rows/client";
import type { Methods } from "@lattice/store";
import type { TableSchema } from "../schema/table-schema.ts";

export async function* withFileNames(
  statuses: AsyncIterable<StoreStatus>,
  client: Methods<RowsClient>,
  schemas: readonly TableSchema[],
): AsyncIterable<StoreStatus> {
  for await (const status of statuses) {
    const original = status.problems ?? [];
    const problems = await Promise.all(original.map((problem) => withFileName(problem, client, schemas)));

    // A warning belongs to the problem with the same text. One without a problem has the index -1, and stays as it is.
    const warnings = status.warnings.map((line) => {
      const at = original.findIndex(({ text }) => text === line);
      return problems[at]?.text ?? line;
    });
    yield { ...status, problems, warnings };
  }
}

/** Returns any other problem as it is, and also one about a file outside the app's tables. */
async function withFileName(
  problem: Problem,
  client: Methods<RowsClient>,
  schemas: readonly TableSchema[],
): Promise<Problem> {
  if (problem.code !== "file-too-large") return problem;
  const { file: key, sizeBytes } = problem.data;
  const schema = schemas.find(({ storedName }) => key.startsWith(`${storedName}/`));
  if (schema === undefined) return problem;

  // The id of a row may contain slashes too.
  const id = key.slice(schema.storedName.length + 1, key.lastIndexOf("/"));
  // The row may have gone meanwhile, and the next status then lacks the problem. A failed read must not end the stream.
  const found = await client.get({ table: schema.storedName, id }).catch(() => undefined);
  // The size shows whether the field still has the same file. If none is found, the problem leaves out the name.
  const file = found?.row?.files.find(
    ({ field, size }) => key.endsWith(`/${field}`) && Number(size) === sizeBytes,
  );
  return problemIn(fileTooLarge({ file: file?.name ?? "", sizeBytes, table: schema.name, row: id }));
}
