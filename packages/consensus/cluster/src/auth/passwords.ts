/**
 * Hashes and checks passwords. Hashes have the PHC form "$scrypt$ln=15,r=8,p=1$salt$hash". Users from etcd
 * have bcrypt hashes.
 *
 * etcd can check only bcrypt, which ignores all after 72 bytes. So the salt of a new hash is a bcrypt hash of
 * the same password, and snapshots for etcd take the salt as the hash.
 *
 * This runs outside the event loop, before anything is proposed. Only a few run at a time, because they share
 * threads with disk access. An unknown user takes as long to check as a known one.
 */
import { randomBytes, scrypt, timingSafeEqual } from "node:crypto";
import { EtcdError } from "@lattice/etcd-proto";
import { bcryptHash, bcryptMatches } from "./bcrypt.ts";
import {
  BCRYPT_COST_MAX,
  BCRYPT_COST_MIN,
  PASSWORD_COST_DEFAULT,
  PASSWORD_COST_MAX,
  PASSWORDS_AT_ONCE,
  PASSWORDS_WAITING_MAX,
} from "./limits.ts";

const BLOCK_SIZE = 8;
const SALT_BYTES = 16;
const HASH_BYTES = 32;
/** bcrypt takes as long as scrypt if its cost is lower by this much. */
const BCRYPT_COST_OFFSET = 5;
export const BCRYPT_HASH = /^\$2[aby]\$(0[4-9]|[12]\d|3[01])\$[./A-Za-z0-9]{53}$/;

interface PasswordHash {
  readonly cost: number;
  readonly salt: Buffer;
  readonly hash: Buffer;
}

export class Passwords {
  readonly #cost: number;
  readonly #nobodys: PasswordHash;
  readonly #onFull: (() => void) | undefined;
  #running = 0;
  readonly #waiting: (() => void)[] = [];

  /** `cost` is the base-2 logarithm of scrypt's N. */
  constructor({
    cost = PASSWORD_COST_DEFAULT,
    onFull,
  }: { readonly cost?: number | undefined; readonly onFull?: () => void } = {}) {
    this.#onFull = onFull;
    this.#cost = cost;
    this.#nobodys = { cost, salt: randomBytes(SALT_BYTES), hash: randomBytes(HASH_BYTES) };
  }

  /** Like `matches`, rejects with "too many requests" if too many passwords are waiting. */
  hash(password: string): Promise<string> {
    const cost = this.#cost;
    const bcryptCost = Math.min(Math.max(cost - BCRYPT_COST_OFFSET, BCRYPT_COST_MIN), BCRYPT_COST_MAX);
    return this.#inTurn(async () => {
      const salt = Buffer.from(await bcryptHash(password, bcryptCost));
      const hash = await derive(password, { cost, salt });
      return `$scrypt$ln=${cost},r=${BLOCK_SIZE},p=1$${unpadded(salt)}$${unpadded(hash)}`;
    });
  }

  /**
   * `kept` is a result of `hash`, or a bcrypt hash. If it is undefined or invalid, this takes just as long and
   * resolves with false.
   */
  async matches(password: string, kept: string | undefined): Promise<boolean> {
    if (kept !== undefined && BCRYPT_HASH.test(kept))
      return await this.#inTurn(() => bcryptMatches(password, kept));
    const parsed = kept === undefined ? undefined : parse(kept);
    const { cost, salt, hash } = parsed ?? this.#nobodys;
    const derived = await this.#inTurn(() => derive(password, { cost, salt }));
    return timingSafeEqual(derived, hash) && parsed !== undefined;
  }

  async #inTurn<T>(work: () => Promise<T>): Promise<T> {
    await this.#turn();
    try {
      return await work();
    } finally {
      // The longest waiting call takes over this slot.
      const next = this.#waiting.shift();
      if (next === undefined) this.#running -= 1;
      else next();
    }
  }

  async #turn(): Promise<void> {
    if (this.#running < PASSWORDS_AT_ONCE) {
      this.#running += 1;
      return;
    }
    if (this.#waiting.length >= PASSWORDS_WAITING_MAX) {
      this.#onFull?.();
      throw EtcdError.of("tooManyRequests");
    }
    await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }
}

/** Returns the hash that etcd can check. Passwords that release 0.1 has set have none. */
export function bcryptHashIn(kept: Uint8Array): Uint8Array | undefined {
  const hash = parse(Buffer.from(kept).toString())?.salt ?? Buffer.from(kept);
  return BCRYPT_HASH.test(hash.toString()) ? hash : undefined;
}

function derive(password: string, { cost, salt }: Omit<PasswordHash, "hash">): Promise<Buffer> {
  const N = 2 ** cost;
  // Twice the memory that scrypt needs for its main buffer.
  const options = { N, r: BLOCK_SIZE, p: 1, maxmem: 256 * N * BLOCK_SIZE };
  return new Promise((resolve, reject) => {
    scrypt(password, salt, HASH_BYTES, options, (error, hash) => {
      if (error === null) resolve(hash);
      else reject(error);
    });
  });
}

function parse(kept: string): PasswordHash | undefined {
  const match = /^\$scrypt\$ln=(\d{1,2}),r=8,p=1\$([A-Za-z0-9+/]+)\$([A-Za-z0-9+/]{43})$/.exec(kept);
  if (match === null) return undefined;
  const [, cost, salt, hash] = match;
  if (Number(cost) > PASSWORD_COST_MAX) return undefined;
  return { cost: Number(cost), salt: Buffer.from(salt!, "base64"), hash: Buffer.from(hash!, "base64") };
}

function unpadded(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("base64").replaceAll("=", "");
}
