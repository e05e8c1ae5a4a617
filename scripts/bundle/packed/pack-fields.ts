/**
 * Shortens the descriptions of fields in generated messages. unpack-fields.ts restores them when the page starts.
 *
 *     { no: 1, name: "id", kind: "scalar", T: 9 }                 ->  ["id", 9]
 *     { no: 4, name: "age", kind: "scalar", opt: true, T: 13 }    ->  ["age", 13, { opt: true, no: 4 }]
 */
import { parseSync, Visitor, type ArrayExpression, type ObjectExpression, type Span } from "oxc-parser";

/** Packs the fields of each `new MessageType(…)`, and lets a bundler drop the messages that nothing uses. */
export function packFields(source: string): string {
  const textOf = ({ start, end }: Span): string => source.slice(start, end);
  let packed = "";
  let copiedTo = 0;
  new Visitor({
    NewExpression({ start, callee, arguments: [, fields] }) {
      if (textOf(callee) !== "MessageType" || fields?.type !== "ArrayExpression") return;
      packed += `${source.slice(copiedTo, start)}/* @__PURE__ */ ${source.slice(start, fields.start)}`;
      packed += `/* @__PURE__ */ unpackFields([${packList(fields, textOf)}])`;
      copiedTo = fields.end;
    },
  }).visit(parseSync("messages.ts", source).program);
  return packed + source.slice(copiedTo);
}

function packList({ elements }: ArrayExpression, textOf: (span: Span) => string): string {
  let previousNo = 0;
  const packed = elements.map((field) => {
    const { no, name, kind, T = "undefined", ...others } = propertiesOf(field as ObjectExpression, textOf);
    const rest = Object.entries(others).map(([key, value]) => `${key}: ${value}`);
    if (Number(no) !== previousNo + 1) rest.push(`no: ${no}`);
    if (kind !== '"scalar"' && kind !== '"message"') rest.push(`kind: ${kind}`);
    previousNo = Number(no);
    return rest.length === 0 ? `[${name}, ${T}]` : `[${name}, ${T}, { ${rest.join(", ")} }]`;
  });
  return packed.join(",\n");
}

/** Returns the source text of each value, by its key. */
function propertiesOf(
  { properties }: ObjectExpression,
  textOf: (span: Span) => string,
): Partial<Record<string, string>> {
  const named = properties.filter((property) => property.type === "Property");
  return Object.fromEntries(named.map(({ key, value }) => [textOf(key), textOf(value)]));
}
