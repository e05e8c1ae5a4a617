/**
 * Decides whether the rows that a stream has shown of one circle are outdated. No write to the store says so. They are if
 * the circle's `accessVersion` has changed, or if a row was hidden and its `version` has changed since. So most new keys
 * disturb no stream. Core; no I/O.
 */
import { equalBytes, sha256, utf8 } from "@lattice/model";
import type { Circle } from "@lattice/store/internal/circles";

export const STAMP_BYTES = 6;

/** All requests share this, because an app repeats its other queries when a stream tells it to. */
interface Hiding {
  /** The circle's present version, if a row was hidden under it. */
  version: string | undefined;
  /** How often such a version has ended. */
  endCount: number;
}

const hidingByCircle = new WeakMap<Circle, Hiding>();

export class CircleWatch {
  readonly circle: Circle;
  readonly #accessVersion: string;
  readonly #endCount: number;

  constructor(circle: Circle) {
    this.circle = circle;
    this.#accessVersion = circle.accessVersion();
    this.#endCount = hidingOf(circle).endCount;
    if (circle.lacksKeys()) noteHidden(circle);
  }

  isOutdated(): boolean {
    const { circle } = this;
    return circle.accessVersion() !== this.#accessVersion || hidingOf(circle).endCount !== this.#endCount;
  }

  /** Goes into a position or a cursor. `resumes` never accepts the stamp of an outdated watch. */
  stamp(): Uint8Array {
    return this.isOutdated() ? new Uint8Array(STAMP_BYTES) : this.#stampAt(hidingOf(this.circle).version);
  }

  /** Whether the rows of a caller with this stamp are still right. If some were hidden, the watch takes that over. */
  resumes(stamp: Uint8Array): boolean {
    if (equalBytes(stamp, this.#stampAt(undefined))) return true;
    if (!equalBytes(stamp, this.#stampAt(this.circle.version()))) return false;
    noteHidden(this.circle);
    return true;
  }

  #stampAt(version: string | undefined): Uint8Array {
    return sha256(utf8(`${this.#accessVersion} ${version ?? ""}`)).subarray(0, STAMP_BYTES);
  }
}

/** Call this if a value does not open, or an author does not count. The root may yet bring their key or their device. */
export function noteHidden(circle: Circle): void {
  if (circle.isInside()) hidingOf(circle).version ??= circle.version();
}

function hidingOf(circle: Circle): Hiding {
  const hiding = hidingByCircle.get(circle) ?? { version: undefined, endCount: 0 };
  hidingByCircle.set(circle, hiding);
  if (hiding.version !== undefined && hiding.version !== circle.version()) {
    hiding.version = undefined;
    hiding.endCount += 1;
  }
  return hiding;
}
