/** Fills a root store with the ops that many joins leave, in one batch. Hundreds of real nodes would take half an hour. */
import type { Offered, Store } from "@lattice/kernel";
import {
  bytesKey,
  decodeIntention,
  hlcFromMs,
  sha256,
  signerFromSeed,
  systemRandom as random,
  type Intention,
  type Signer,
} from "@lattice/model";
import {
  admission,
  enrolByTicket,
  keysOfPhrase,
  newPhrase,
  signChain,
  systemStep,
  type Step,
} from "@lattice/node/internal/people";
import type { sync, weaver } from "@lattice/proto";
import { inviteSigner, KeyKind, NONCE_BYTES, Role } from "@lattice/systemstore";

const NOTHING = new Uint8Array(0);
const newSigner = (): Signer => signerFromSeed(random.bytes(32));

export class LargeTeam {
  readonly #root: Store;
  readonly #admin = newSigner();
  readonly #batch: Offered[] = [];
  readonly #tips = new Map<string, Intention>();
  #last: Intention;
  /** The seed of the first device of each person who has several. */
  readonly firstSeeds: Uint8Array[] = [];

  private constructor(root: Store, last: Intention) {
    this.#root = root;
    this.#last = last;
  }

  /** The count includes the admin that invites the others. With several devices, each person has a phrase. */
  static async fill(
    root: Store,
    { deviceCount, devicesEach }: { deviceCount: number; devicesEach: number },
  ): Promise<LargeTeam> {
    const team = new LargeTeam(root, root.history.genesis.intention);
    const admit = { member: team.#admin.publicKey, role: Role.ADMIN, secretHash: NOTHING, name: "admin" };
    team.#last = root.log.get((await root.submitSystem({ oneofKind: "admit", admit })).id)!.intention;
    for (let at = 1; at < deviceCount; at += devicesEach)
      if (devicesEach === 1) team.#addMember(`member-${at}`);
      else await team.#addPerson(`person-${at}`, Math.min(devicesEach, deviceCount - at));
    await team.flush();
    return team;
  }

  /** Adds an op that the system table does not know, such as the note of a circle. */
  addNote(signer: Signer, system: weaver.SystemOp): void {
    this.#write(signer, [{ op: { oneofKind: "system", system } }]);
  }

  async flush(): Promise<void> {
    await this.#root.ingest(this.#batch.splice(0));
  }

  #addMember(name: string): void {
    const signer = newSigner();
    const secretHash = sha256(random.bytes(32));
    const role = Role.WRITER;
    this.#write(this.#admin, [
      systemStep({ oneofKind: "invite", invite: { secretHash, role, expiresMs: 0n } }),
      systemStep({ oneofKind: "admit", admit: { member: signer.publicKey, role, secretHash, name } }),
    ]);
  }

  async #addPerson(personName: string, deviceCount: number): Promise<void> {
    const phraseKey = keysOfPhrase(newPhrase(random)).publicKey;
    let inviter = this.#admin;
    let person: Uint8Array | undefined;
    for (let at = 0; at < deviceCount; at++) {
      const invite = inviteSigner(random.bytes(32));
      const seat = {
        genesisHash: this.#root.genesisHash,
        person: person ?? invite.publicKey,
        role: Role.WRITER,
      };
      this.#write(inviter, [admission(invite, seat, { kind: KeyKind.INVITE, expiresMs: 0n, uses: 1 })]);
      const seed = random.bytes(32);
      const signer = signerFromSeed(seed);
      if (at === 0) this.firstSeeds.push(seed);
      const genesisId = this.#root.history.genesis.intention.id;
      const offer = { ...seat, genesisId, end: this.#endOf(invite), sealed: NOTHING, after: NOTHING };
      const chain = enrolByTicket(invite, offer, {
        signer,
        random,
        name: `device-${at}`,
        personName,
        phraseKey,
      });
      this.#add(chain);
      person ??= this.#last.author;
      const tips = [(decodeIntention(chain[0]!.body) as Intention).id];
      const closing = {
        member: invite.publicKey,
        role: Role.UNSPECIFIED,
        nonce: random.bytes(NONCE_BYTES),
        tips,
      };
      const revoke = { ...closing, after: NOTHING, children: [], sinceMs: 0n };
      this.#write(inviter, [systemStep({ oneofKind: "revoke", revoke }, tips)]);
      if (at === 0) inviter = signer;
    }
  }

  #write(signer: Signer, steps: readonly Step[]): void {
    this.#add(signChain(signer, steps, { storeId: this.#root.id, end: this.#endOf(signer) }));
  }

  #endOf({ publicKey }: Signer): sync.ChainEnd {
    const prev = this.#tips.get(bytesKey(publicKey)) ?? this.#root.history.genesis.intention;
    const now = hlcFromMs(Date.now());
    const next = this.#last.timestamp + 1n;
    return { prev: prev.id, prevSeq: prev.seq, grants: [this.#last.id], timestamp: now > next ? now : next };
  }

  #add(chain: readonly Offered[]): void {
    this.#batch.push(...chain);
    this.#last = decodeIntention(chain.at(-1)!.body) as Intention;
    this.#tips.set(bytesKey(this.#last.author), this.#last);
  }
}
