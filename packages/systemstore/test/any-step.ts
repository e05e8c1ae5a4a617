/** A small team, and random steps that may follow it in a `SystemScript`. A test handles "rollback" itself. */
import fc from "fast-check";

export const TEAM = `ann admit ben admin; ann admit cy reader; l: ben admit key admin person=ben kind=recovery
  ben admit token writer person=ben kind=invite uses=2; token use pad writer person=ben; r: ann revoke gone none`;
const PEOPLE = { ann: "ann", ben: "ben", key: "ben", cy: "cy", token: "ben", pad: "ben", a: "ben", b: "ann" };

const anyKey = fc.constantFrom(...Object.keys(PEOPLE), "c", "d");
export const anyStep = fc
  .tuple(
    fc.constantFrom(...Object.entries(PEOPLE)),
    anyKey,
    fc.constantFrom("a", "b", "c", "d", "e", "f", "g", "h"),
    fc.constantFrom("reader", "reader", "writer", "admin", "owner"),
  )
  .chain(([[by, person], other, added, role]) => {
    const admit = `${by} admit ${added} ${role} person=${person}`;
    const options = ["before=l", "after=r", "signer=cy", "kind=recovery", "kind=invite uses=1", "invite=i"];
    // prettier-ignore
    const others = [
      ...options.map((option) => `${admit} ${option}`), `${admit} device=${other}`,
      `${by} admit ${added} ${role} person=${other}`, `${by} admit ${other} ${role} person=${person}`,
      `${by} admit ${other} ${role}`, `${by} use ${added} ${role} person=${person}`,
      `${by} revoke ${other} none`, `${by} revoke ${other} reader keeps=nothing`, `${by} close token none`,
      `${by} step-down none`, `${by} name-person x`, `${by} name-device y`, `${by} cut gone r`,
      `${added} use ${other} reader person=${other}`, `${added} use ${other} reader person=${person}`,
      `${by} invite i reader`, `${by} redeem ${other} invite=i`, "ann raise 4", "rollback", "rollback",
    ];
    const tickets = [person, added].map(
      (each) => `${by} admit ${added} ${role} person=${each} kind=invite uses=1`,
    );
    return fc.oneof(fc.constantFrom(admit, admit, ...tickets), fc.constantFrom(...others));
  });
