/** A JSON object with a checksum, and a spare copy beside it. Release 0.3 wrote records without either. */
import { existsSync, readFileSync } from "node:fs";
import { crc32, systemErrorName, utf8 } from "@lattice/model";
import { replaceFile } from "./replace-file.ts";

export interface Sealed {
  /** Undefined if both copies are missing or damaged. */
  readonly value: Record<string, unknown> | undefined;
  /** Whether a copy is there, but unusable. */
  readonly isDamaged: boolean;
}

export function readSealed(path: string): Sealed {
  const first = readOne(path);
  const spare = readOne(spareOf(path));
  const isOlder = first?.value !== undefined && !first.hasSum && spare === undefined;
  const sound = [first, spare].find((each) => each?.isSound);
  return {
    value: isOlder ? first.value : sound?.value,
    isDamaged: !isOlder && [first, spare].some((each) => each?.isSound === false),
  };
}

/** Whether either copy is there, even a damaged one. */
export function hasSealed(path: string): boolean {
  return existsSync(path) || existsSync(spareOf(path));
}

/** Throws `disk-full`. A crash leaves the old value or the new one. */
export async function writeSealed(path: string, value: object): Promise<void> {
  const text = sealedText(value);
  await Promise.all([replaceFile(path, text), replaceFile(spareOf(path), text)]);
}

export function sealedText(value: object): string {
  return JSON.stringify({ ...value, sum: sumOf(value) });
}

function readOne(
  path: string,
): { value?: Record<string, unknown>; hasSum?: boolean; isSound: boolean } | undefined {
  try {
    const { sum, ...value } = JSON.parse(readFileSync(path, "utf8")) as Record<string, unknown>;
    return { value, hasSum: sum !== undefined, isSound: sum === sumOf(value) };
  } catch (error) {
    if (systemErrorName(error) === "ENOENT") return undefined;
    if (systemErrorName(error) === undefined || systemErrorName(error) === "EIO") return { isSound: false };
    throw error;
  }
}

function spareOf(path: string): string {
  return `${path}.spare`;
}

function sumOf(value: object): number {
  return crc32(utf8(JSON.stringify(value)));
}
