/**
 * Each package has its own copy of the declarations that it uses. TypeScript tells two copies apart if they have
 * hidden members or a `unique symbol`, and would then refuse one package's device, store or error in another package.
 */

/** A hidden member of instances, with its comment, as tsc prints it. Users extend no class that has a protected one. */
const HIDDEN_MEMBER =
  /^(?: {4}\/\*\*(?:(?!\*\/)[^])*\*\/\n)? {4}(?:#private|(?:private|protected) (?!constructor\(|static )).*\n(?:(?: {5}| {4}[}\])]).*\n)*/gm;
const UNIQUE_SYMBOL = /\bconst (\w+): unique symbol;/g;

/**
 * Returns a declaration file whose copies are the same type. A class is then compared by its public members. A brand
 * stays a required property, whose key comes from `place`, the path of the file in each package.
 */
export function interchangeable(text: string, place: string): string {
  return text.replaceAll(HIDDEN_MEMBER, "").replaceAll(UNIQUE_SYMBOL, `const $1: "~${place}#$1";`);
}
