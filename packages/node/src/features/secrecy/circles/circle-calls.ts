/** The calls with which a user lists circles, chooses their people, and opens them with a phrase (circles.md). Service. */
import type { Store } from "@lattice/kernel";
import { cipherOf } from "@lattice/kernel/internal";
import { usedCirclesOf, type RootCipher } from "@lattice/keyring";
import type { RootCircles, SealedCircle } from "@lattice/keyring/circles";
import { advice, coded, equalBytes, LatticeError, reason, type PubKey, type Reason } from "@lattice/model";
import { shortForm } from "@lattice/model/internal/short-form";
import type { daemon } from "@lattice/proto";
import { assertMigrated } from "../../membership/people/migration/assert-migrated.ts";
import { teamName } from "../../../stores/store-name.ts";
import type { CatchUpPorts } from "../../copies/custody/catch-up.ts";
import type { Departures } from "../../membership/members/departures.ts";
import { includesBytes } from "../../membership/members/key-checks.ts";
import { assertNoneStranded } from "../../membership/members/preview/stranded-circles.ts";
import { syncBeforeCut } from "../../membership/members/sync-before-cut.ts";
import { mayBeNewer } from "../../membership/people/actor.ts";
import { keysOfPhrase } from "../../membership/people/phrase/phrase.ts";
import type { Encryption } from "../encryption/encryption.ts";

export { KeyDelivery } from "./key-delivery.ts";

interface CircleCallsOptions extends CatchUpPorts {
  readonly departures: Departures;
  readonly encryption: Encryption;
}

interface PersonRequest {
  readonly name: string;
  /** Returns any key of the person. It is called after the sync, which may bring them. */
  readonly findKey: () => PubKey;
  readonly isIn: boolean;
  /** Removes the person even if nobody who is left can open some rows. */
  readonly force?: boolean | undefined;
  readonly signal: AbortSignal;
}

export class CircleCalls {
  readonly #options: CircleCallsOptions;

  constructor(options: CircleCallsOptions) {
    this.#options = options;
  }

  async list(root: Store): Promise<daemon.Circle[]> {
    const circles = await usedCirclesOf(root);
    return circles?.visible().map(toMessage) ?? [];
  }

  /** Adds a person to a named circle, or removes them. Returns warnings. */
  async setPerson(root: Store, { name, findKey, isIn, force, signal }: PersonRequest): Promise<Reason[]> {
    const { encryption } = this.#options;
    const circles = await this.#sync(root, signal);
    const circle = circles.get({ name });
    const person = root.system.personOf(findKey());
    circles.assertMaySetPeople();

    // A device that removes its own person passes nothing on afterwards.
    if (!isIn) await encryption.passCircleKeysOn(root);
    const goes = !isIn && includesBytes(circle.view.people, person);
    const isStranded = goes && circle.dependsOn(person);
    if (isStranded && force !== true) assertNoneStranded([onlyHolder(root, { name, person })]);
    await circles.setPerson(name, person, { isIn });
    await encryption.passCircleKeysOn(root);
    return isStranded ? [keysLeft(root, { name, person })] : [];
  }

  /** Opens the keys that only a present or former phrase has got, and passes them on. */
  async unlock(
    root: Store,
    { phrase, signal }: { readonly phrase: string; readonly signal: AbortSignal },
  ): Promise<{ openedCount: number; warnings: Reason[] }> {
    const { encryption } = this.#options;
    // This refuses a mistyped phrase before the sync.
    keysOfPhrase(phrase);
    const circles = await this.#sync(root, signal);
    const countsBefore = new Map(circles.visible().map((circle) => [circle, circle.missingKeyCount()]));
    if (!encryption.borrowPhrase(root, phrase)) throw wrongPhrase();
    const opened = [...countsBefore].filter(([circle, count]) => circle.missingKeyCount() < count);
    await encryption.passCircleKeysOn(root);

    const isAnyLocked = circles.visible().some((circle) => circle.isInside() && circle.lacksKeys());
    return { openedCount: opened.length, warnings: isAnyLocked ? [STILL_LOCKED] : [] };
  }

  /** Fetches the changes that others have made, such as an addition that a removal must follow. */
  async #sync(root: Store, signal: AbortSignal): Promise<RootCircles> {
    const { departures } = this.#options;
    const cipher = cipherOf(root) as RootCipher | undefined;
    if (cipher === undefined) throw new LatticeError("failed-precondition", NOT_ENCRYPTED);
    departures.assertInside(root);
    await syncBeforeCut(root, { signal }, this.#options);
    const circles = await cipher.circles();

    signal.throwIfAborted();
    departures.assertInside(root);
    assertMigrated(root);
    root.gate.assert("device-write");
    return circles;
  }
}

const NOT_ENCRYPTED = reason`circles need an encrypted team: ${advice("copy-encrypted", "make an encrypted copy")}`;
const STILL_LOCKED =
  "this phrase does not open all of your circles: try an earlier phrase, or wait until a device with their keys is online";

function toMessage(circle: SealedCircle): daemon.Circle {
  const { id, address, view } = circle;
  const isPresent = (person: PubKey): boolean => view.people.some((each) => equalBytes(each, person));
  return {
    id,
    name: "name" in address ? address.name : "",
    people: view.everPeople.map((person) => ({ person, isPresent: isPresent(person) })),
    isInside: circle.isInside(),
    lacksKeys: circle.isInside() && circle.lacksKeys(),
  };
}

function onlyHolder(root: Store, { name, person }: { name: string; person: PubKey }): Reason {
  const member = root.system.personName(person) || shortForm(person);
  const text = `only ${member} can open some rows of the circle "${name}": to keep them, first make sure that another person is in it, and let ${member} open it while online`;
  return coded("circle-stranded", { team: teamName(root), member, circle: name }, text);
}

function keysLeft(root: Store, { name, person }: { name: string; person: PubKey }): Reason {
  const member = root.system.personName(person) || shortForm(person);
  const text = `nobody who is left in the circle "${name}" can open all of its rows: to keep them, add ${member} again until one of their devices has passed the keys on to another person`;
  return coded("circle-stranded", { team: teamName(root), member, circle: name }, text);
}

function wrongPhrase(): LatticeError {
  const text = mayBeNewer("this has never been your recovery phrase in this team", "sync and try again");
  return new LatticeError("permission-denied", coded("phrase-wrong", {}, text));
}
