/** Rewrites generated TypeScript so that Node can run it. Node only erases types, so it refuses enums and parameter properties. */

const ENUM = /^export enum (\w+) \{\n([^]*?)^\}/gm;
const ENUM_MEMBER = /^ +(\w+) = (-?\d+),?$/gm;
const CLIENT_CONSTRUCTOR = "constructor(private readonly _transport: RpcTransport) {";

export function erasableCode(text: string): string {
  return text
    .replaceAll(ENUM, (_, name: string, body: string) => erasableEnum(name, body))
    .replaceAll(
      CLIENT_CONSTRUCTOR,
      `private readonly _transport: RpcTransport;
    constructor(transport: RpcTransport) {
        this._transport = transport;`,
    );
}

/** The object is the one that the compiler would emit. Its type is still an enum, which accepts the numbers of later versions. */
function erasableEnum(name: string, body: string): string {
  const members = Array.from(body.matchAll(ENUM_MEMBER), ([, key, value]) => ({ key: key!, value: value! }));
  // With aliases, the last name of a number wins.
  const names = new Map(members.map(({ key, value }) => [value, key]));
  const properties = [
    ...members.map(({ key, value }) => `${key}: ${value}`),
    ...Array.from(names, ([value, key]) => `"${value}": "${key}"`),
  ];
  const type = `${name}$Enum`;
  return `export const ${name}: typeof ${type} = { ${properties.join(", ")} };
export type ${name} = ${type};
export declare namespace ${name} { ${members.map(({ key }) => `type ${key} = ${type}.${key};`).join(" ")} }
export declare enum ${type} {\n${body}}`;
}
