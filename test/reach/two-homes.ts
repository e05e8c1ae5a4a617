import type { Internet } from "./internet.ts";

/** Ann and Ben at home, and a server that both can reach. They share nothing yet. */
export async function twoHomes(
  internet: Internet,
  { isSymmetric = false, serverFlags = [] as string[] } = {},
) {
  const homes = [await internet.home({ isSymmetric }), await internet.home({ isSymmetric })] as const;
  const [ann, ben, server] = await Promise.all([
    internet.member("ann", homes[0]),
    internet.member("ben", homes[1]),
    internet.member("server", internet, ...serverFlags),
  ]);
  return { homes, ann, ben, server };
}
