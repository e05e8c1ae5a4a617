/**
 * libp2p's transports and encrypters ask for large interfaces of a whole libp2p node, and use only a few members of each.
 * Pages and gateways have no such node, so they pass just those members. This is the only place that claims that they
 * are enough. After an upgrade of libp2p, the compiler finds members that are gone, and test/web finds newly used ones.
 */

/** Our methods take and return only what libp2p really passes and uses, so their signatures differ. */
type Members<Whole> = {
  readonly [Name in keyof Whole]?: NonNullable<Whole[Name]> extends Method ? Method : Whole[Name];
};
type Method = (...parameters: never[]) => unknown;

export function standIn<Whole>(used: NoInfer<Members<Whole>>): Whole {
  return used as Whole;
}
