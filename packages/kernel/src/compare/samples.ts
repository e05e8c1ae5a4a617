/** The samples in a summary of a state: for each one, a hash of its question and a hash of its answer. Core. */
import { bytesKey, concatBytes, sha256All, utf8 } from "@lattice/model";
import type { StoreType } from "@lattice/store";

const HASH_BYTES = 6;
/** Each receipt carries them. */
const SAMPLE_COUNT_MAX = 32;

export function encodeSamples(samples: ReturnType<NonNullable<StoreType["samples"]>>): Uint8Array {
  const texts = Iterator.from(samples)
    .take(SAMPLE_COUNT_MAX)
    .flatMap(({ question, answer }) => [question, answer]);
  return concatBytes(...texts.map((text) => sha256All([utf8(text)]).subarray(0, HASH_BYTES)));
}

/** Whether a question has two answers. A question that only one side knows, such as a new query, says nothing. */
export function haveConflict(own: Uint8Array, other: Uint8Array | undefined): boolean {
  const answers = new Map(decodeSamples(own));
  return decodeSamples(other).some(([question, answer]) => (answers.get(question) ?? answer) !== answer);
}

function decodeSamples(bytes: Uint8Array = new Uint8Array(0)): [question: string, answer: string][] {
  const hashAt = (at: number): string => bytesKey(bytes.subarray(at * HASH_BYTES, (at + 1) * HASH_BYTES));
  const length = Math.min(Math.floor(bytes.length / (2 * HASH_BYTES)), SAMPLE_COUNT_MAX);
  return Array.from({ length }, (_, at) => [hashAt(2 * at), hashAt(2 * at + 1)]);
}
