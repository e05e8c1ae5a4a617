import { SetOp_Kind, type SetOp } from "./gen/lattice/set/v1/set.ts";
import { ELEMENT_BYTES_MAX, ELEMENT_COUNT_MAX, NAME_BYTES_MAX } from "./limits.ts";

const ENCODER = new TextEncoder();

/** Returns undefined if the operation is valid. */
export function problemOf({ kind, name, elements }: SetOp): string | undefined {
  if (kind < SetOp_Kind.ADD || kind > SetOp_Kind.CLEAR) return "the kind of change is unknown";
  if (kind !== SetOp_Kind.CLEAR && (elements.length === 0 || elements.length > ELEMENT_COUNT_MAX))
    return `give 1 to ${ELEMENT_COUNT_MAX} elements`;
  return problemOfName(name) ?? elements.map(problemOfElement).find((problem) => problem !== undefined);
}

export function problemOfName(name: string): string | undefined {
  return fits(name, NAME_BYTES_MAX)
    ? undefined
    : `give the name of a set: 1 to ${NAME_BYTES_MAX} bytes, without NUL`;
}

export function problemOfElement(element: string): string | undefined {
  return fits(element, ELEMENT_BYTES_MAX)
    ? undefined
    : `an element must have 1 to ${ELEMENT_BYTES_MAX} bytes, without NUL`;
}

function fits(text: string, bytesMax: number): boolean {
  return text !== "" && !text.includes("\0") && ENCODER.encode(text).length <= bytesMax;
}
