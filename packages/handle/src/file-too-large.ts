import { coded, sizeText, type Reason } from "@lattice/model";
import type { ProblemData } from "@lattice/model/errors";

export function fileTooLarge(data: ProblemData["file-too-large"]): Reason {
  const file = `the file ${data.file && `"${data.file}" `}(${sizeText(data.sizeBytes)})`;
  const text = `${file} is too large for the space that the team has left, so others cannot open it: its author can replace it with a smaller one`;
  return coded("file-too-large", data, text);
}
