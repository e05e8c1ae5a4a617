import fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { fuzzRuns } from "@lattice/testkit";
import { cellOfName } from "../../src/files/names.ts";
import { csvLine, isFormula } from "../../src/files/write-csv.ts";
import { grid, read, type Choices } from "./read.ts";

const KEYS: Choices = { shape: "keys" };
/** In an expected table, `/` ends a row and `¦` a cell. */
const table = (text: string): string[][] => text.split("/").map((row) => row.split("¦"));

describe("text", () => {
  const plain = 'key,value\ncafé,5 €\nb,"x\n""y"""\n';
  const western = Buffer.from(plain.replace("€", "\u0080"), "latin1");

  it.each<[string, string | Uint8Array, Choices?]>([
    ["a byte order mark, which outranks the option", `\ufeff${plain}`, { encoding: "windows-1252" }],
    ["UTF-16 with tabs", Buffer.from(`\ufeff${plain.replaceAll(",", "\t")}`, "utf16le")],
    ["UTF-16 with the high byte first", Buffer.from(`\ufeff${plain}`, "utf16le").swap16()],
    ["UTF-16 without a mark", Buffer.from(plain, "utf16le"), { encoding: "utf-16le" }],
    ["Windows-1252", western, { encoding: "windows-1252" }],
    ["sep=", `sep=:\r\n${plain.replaceAll(",", ":")}`],
    ["a delimiter of two bytes", plain.replaceAll(",", "§"), { delimiter: "§" }],
    ["titles and empty rows", `Prices, March;\n;\n${plain.replaceAll(",", ";")};\n`],
    ["padding", plain.replaceAll(",", ", \u00a0")],
  ])("is read with %s", (_, content, choices) => {
    expect(grid(content, choices)).toEqual(table('key¦value/café¦5 €/b¦x\n"y"'));
  });

  it("has a fault in each undecodable line, if invalid lines are to be skipped", () => {
    expect(read(western, { skipInvalid: true })).toMatchObject({
      lines: [{ number: 3 }],
      faults: [{ line: 2, text: expect.stringMatching(/not valid UTF-8.*--encoding windows-1252/) }],
    });
  });

  it("may contain the replacement character", () => {
    expect(grid("key,value\na,\ufffd")).toEqual(table("key¦value/a¦\ufffd"));
  });

  it.each<[string | Uint8Array, string | RegExp, Choices?]>([
    ["PK\u0003\u0004\u0014\0\0\0", "not a text file: unpack it, or save it as CSV"],
    ["k,n\na\0,1", "line 2 has a zero byte"],
    [Buffer.from(plain, "utf16le"), "--encoding utf-16le"],
    [Buffer.from("Größe,n\na,1", "latin1"), "line 1: the text is not valid UTF-8"],
    [
      western,
      'line 2: the text is not valid UTF-8: add --encoding windows-1252 if "café €" is spelled right',
    ],
    [Buffer.from("ä,ö\na,1", "latin1"), "line 1: the text is not valid UTF-8"],
    [Buffer.from("1,a\r\n2,b\r\xe1,\xc8\xedslo", "latin1"), /^line 3: .*"á Èíslo" .* windows-1250/],
    [Buffer.from("\xef\xbb\xbfk,n\na,\xe9", "latin1"), "line 2: the text is not valid UTF-8: correct it"],
    [plain, "--encoding ansi is unknown", { encoding: "ansi" }],
    [" \n\n", "the file is empty"],
  ])("is refused: %#", (content, text, choices) => {
    expect(() => read(content, choices)).toThrow(text);
  });
});

describe("the layout", () => {
  it.each<[string, string, Choices?]>([
    ["k;n;\na;1,5\nb;-2,5\n", "k¦n/a¦1,5/b¦-2,5"],
    ["Report\n\nk,n\na,1.5,\nb,-2.5,\n", "k¦n/a¦1.5/b¦-2.5"],
    ["Report;;\nby;Ann;\nk;n;m\na;1;\nb;2;x\n", "k¦n¦m/a¦1¦/b¦2¦x"],
    ["name,city\n\nAda,Rome\n,\nBo,Oslo", "name¦city/Ada¦Rome/Bo¦Oslo"],
    ["k,n\na,Pending\nb,2.5", "k¦n/a¦Pending/b¦2.5"],
    ["k,n,m\na,1,2\nb,about,none\nc,2,3", "k¦n¦m/a¦1¦2/b¦about¦none/c¦2¦3"],
    ["n,code\n1.5E+03,12e34\n2,1200", "n¦code/1.5E+03¦12e34/2¦1200"],
    ["name,tags\nada,a;b\nbo,c;d", "name¦tags/ada¦a;b/bo¦c;d"],
    ["id,tags\n1,a;b;c\n2,d;e;f", "id¦tags/1¦a;b;c/2¦d;e;f"],
    ["ID,2025,2026\na,1,2", "ID¦2025¦2026/a¦1¦2"],
    [",a, b  c\n0,x,y", "1¦a¦b c/0¦x¦y"],
    ["k,n", "k¦n"],
    ["id,n,$kinds,$base\na,1\nb,2\nc,3,,x", "id¦n¦$kinds¦$base/a¦1¦¦/b¦2¦¦/c¦3¦¦x"],
    ['name,text\ndoc,"name;id;x\na;1;p\nb;2;q"', "name¦text/doc¦name;id;x\na;1;p\nb;2;q"],
    ["setting,value\nhost,a\n\nid,abc\nx,y", "setting¦value/host¦a/id¦abc/x¦y", KEYS],
    ['name,text,n\na,"x\ny",1\nid,abc,2', "name¦text¦n/a¦x\ny¦1/id¦abc¦2", KEYS],
    ["team;seats\nx;4,12\ny;7,80\nz;9", "team¦seats/x¦4,12/y¦7,80/z¦9", KEYS],
    ["Report,March\n\nkey,value\na,b", "key¦value/a¦b", KEYS],
    ["Report,March\n\nsku,name\na,b", "sku¦name/a¦b", { key: "sku" }],
    ["a,x;y\nb,z;w", "1¦2/a¦x;y/b¦z;w", { header: 0, delimiter: "," }],
    ["a,1,\nb,2,x\nc,3,", "1¦2¦3/a¦1¦/b¦2¦x/c¦3¦", { header: 0 }],
    ["k,n,n\na,1,2\n", "1¦2¦3/a¦1¦2", { header: 0, skipLine: [1] }],
    ["k,n,m\n,kg,EUR\na,1.5,2\n", "k¦n¦m/a¦1.5¦2", { skipLine: [2] }],
    [`${"x,y\n".repeat(300)}k;n\na;1`, "k¦n/a¦1", { header: 301 }],
    ["name\tsize, cm\nann\tS, 10", "name¦size, cm/ann¦S, 10", { format: "tsv" }],
    ["name\tsize, cm\nann\tS, 10", "name¦size, cm/ann¦S, 10", { delimiter: "tab" }],
    ["5\n6\n", "1/5/6", { header: 0 }],
    ["Report\nn\n5\n", "n/5", { header: 2 }],
    ["n\n-8,78\n1.200,50\n", "n/-8,78/1.200,50"],
    ["sep=;\nn\n5\n", "n/5"],
    ['name\n"Doe, Jo"\na;b\nAda\nBo', "name/Doe, Jo/a;b/Ada/Bo"],
    ["value\nhello", "value/hello", { shape: "log" }],
  ])("is found: %#", (content, expected, choices) => {
    expect(grid(content, choices)).toEqual(table(expected));
  });

  it.each([1, 2, 50, 500])("is found below a bank's titles, above %d lines with decimal commas", (count) => {
    const titles =
      "Umsaetze;vom 09.12.2025\nKonto;Giro\nSaldo;1.331,90;EUR\nBitte prüfen Sie, ob alles stimmt\n";
    const sheet = read(`${titles}Tag;Text;Betrag;Währung\n${"01.12.2025;Miete;-800,50;EUR\n".repeat(count)}`);
    expect(sheet).toMatchObject({
      columns: ["Tag", "Text", "Betrag", "Währung"],
      lines: { length: count },
      faults: [],
      notes: ["the column names are in line 5; the lines above are skipped"],
    });
  });

  it.each(["", "Read this, please\n"])("is not misled by totals with decimal commas, below %j", (title) => {
    const sheet = read(
      `${title}Tag;Text;Betrag;Währung\n${"1.1.2026;Tee;5,50;EUR\n".repeat(9)}Soll;1,50\nHaben;2,50`,
    );
    expect(sheet).toMatchObject({ delimiter: ";", lines: { length: 9 }, faults: { length: 2 } });
  });

  it.each<[string, string, Choices?]>([
    ["5\n6\n", "line 1 may be column names or data: add --header 1 for names, or --header 0 for data"],
    ["Ada,1\nBo,2", "line 1 may be column names or data"],
    ["apple,red\npear,green\n", "line 1 may be column names or data", KEYS],
    ["hello\nworld\n", "line 1 may be column names or data", { shape: "log" }],
    ["k,n\n1,2,3\n4,5,6\n", "may be in line 1 or 2: add --header 1 or --header 2"],
    ["Konto;123\nDatum;Betrag\n1.1.2026;5", "may be in line 1 or 2"],
    ["Konto;Giro\nDatum;Betrag\n1.1.2026;5", "may be in line 1 or 2"],
    ["Konto;Giro\nSaldo;1,50\nDatum;Betrag\n1.1.2026;5", "may be in line 1 or 3"],
    ["Report,March\n\nname,price\nTea,5", "may be in line 1 or 3"],
    ["Bank;Nord\nKonto;Giro\nKunde;Ann\nTag;Text;Betrag\n1.1.2026;Tee;5", "may be in line 1 or 4"],
    ["host,a\nport,b\n\nid,abc\nx,y", "may be in line 1 or 4", KEYS],
    ["host,a\nkey,value\nx,y", "may be in line 1 or 2", KEYS],
    ["name\tsize, cm\nann\tS, 10", 'the delimiter may be tab or ",": add --delimiter'],
    ["Read this, please\nTag;Text;Betrag, EUR\n1.1.2026;Tee;5,50", 'the delimiter may be "," or ";"'],
    ["a,x;y\nb,z;w", 'the delimiter may be ";" or ","', { header: 0 }],
    [
      "k,n,n\na,1,2\n",
      'two columns are named "n": rename one in the file, or number all columns with --header 0',
    ],
    [
      "Report\nk,n\na,1,x\n",
      "line 2: 2 cells instead of 1; put quotes around cells that contain the delimiter, or add --header",
    ],
    [
      "k,n,m\na,1\nb,2",
      "line 1 has 3 names, but no line below has as many cells: correct the file, or number all columns with --header 0 --skipLine 1",
      { header: 1 },
    ],
    ["apple\npear", "found no columns for keys and values", KEYS],
    ["k,n\na,1", "the file has no line 7", { header: 7 }],
    ["k,n\na,1", "--delimiter needs one character", { delimiter: '"' }],
  ])("is not guessed: %j", (content, text, choices) => {
    expect(() => grid(content, choices)).toThrow(text);
  });
});

describe("lines", () => {
  it.each([
    ['k,n\na,"-1,099.14"\t\t\nb,"2.50" \n', "k¦n/a¦-1,099.14/b¦2.50"],
    ['k,n\n"a\nb"\t,x \n', "k¦n/a\nb¦x "],
    ['k,n\n"a"\t,"""b"" "\n', 'k¦n/a¦"b" '],
    ['k\tn\n"a" \t"b"\n', "k¦n/a¦b"],
    ['k,n\ndisk,5"\nb,C:\\\n"C:\\","x"', 'k¦n/disk¦5"/b¦C:\\/C:\\¦x'],
    ['k,n\n" ",\n"",""\n , ', "k¦n/ ¦"],
  ])("may have harmless quotes: %j", (content, expected) => {
    expect([grid(content), read(content).notes]).toEqual([table(expected), []]);
  });

  it("keep the quotes of a cell that goes on after them, with a note", () => {
    expect(read('k,n\na,"big" deal')).toMatchObject({
      lines: [{ cells: ["a", '"big" deal'] }],
      notes: [expect.stringContaining("line 2: a cell keeps all its quotes")],
    });
  });

  it.each([
    ['key,value\r\na,"1\r\n2"\r\n\r\nb,1,5\r\n', "line 5: 3 cells instead of 2"],
    ["key,value\na,1\nb\na,2", "line 3: 1 cell instead of 2"],
    ["k;n;\na;1;\nb;2;\nc;3;note\nd;4;\ne;5;\nf;6;", "line 4: 3 cells instead of 2"],
    ["k,n\na,1\nk,n\nb,2", "line 3: the column names appear again"],
    ['key,value\na,1\nb,"open\nc,3\n', "line 3: a quote"],
    ['key,value\na,"open\nb,"x"\nc,3\n', "line 2: a quote"],
    ['"key,value\na,1', "line 1: a quote"],
    ['key,value\na,"the \\"best\\" one"', "line 2: a backslash escapes a quote"],
    ['key,value,n\na,"5\\", wide"', "line 2: a backslash escapes a quote"],
  ])("are refused: %j", (content, text) => {
    expect(() => grid(content)).toThrow(text);
  });

  it("of another width cost no error each", () => {
    using traces = vi.spyOn(Error, "captureStackTrace");
    expect(read(`Report\nk,n\n${"a,1\n\n".repeat(1000)}`).lines).toHaveLength(1000);
    expect(traces.mock.calls.length).toBeLessThan(10);
  });

  it("come back as they are written, with their true numbers, whatever ends them", () => {
    const cell = fc.string({ unit: fc.constantFrom(...'a1é😀 ,;|\t"\\\r\n=$'), maxLength: 6 });
    const row = fc.tuple(cell, cell, fc.constantFrom("\n", "\r\n", "\r", "\n\n", "\r\n\r"));
    const property = fc.property(
      cell,
      fc.array(row),
      fc.constantFrom(...",;\t|"),
      (name, rows, delimiter) => {
        fc.pre(!name.startsWith("$"));
        let text = csvLine(["id", cellOfName(name), "$base"], delimiter);
        const lines = rows.map(([id, value, end]) => {
          const line = { number: text.split(/\r\n?|\n/).length, cells: [id, value, "x"] };
          text += csvLine(line.cells, delimiter).slice(0, -2) + end;
          return line;
        });
        expect(isFormula(cellOfName(name))).toBe(false);
        expect(read(text)).toMatchObject({ columns: ["id", name, "$base"], lines, faults: [], delimiter });
      },
    );
    fc.assert(property, fuzzRuns(300));
  });
});

describe("a long text", () => {
  const cut = "x".repeat(32_759);

  it("that has spilled into the next rows of an export refuses the file, whatever the options", () => {
    const content = `id,text,n,$base\na,${cut},,\nthe rest,1,mark,\nb,y,2,mark\n`;
    for (const choices of [{}, { converted: "store", skipInvalid: true, skipLine: [2] }] as const)
      expect(() => read(content, choices)).toThrow(/line 2: .* column "text", and spilled the rest/);
  });

  it("that fills a spreadsheet's cell at the end of another file's row needs a decision", () => {
    const content = `name,text\na,${cut}\nthe rest,\n`;
    expect(() => read(content)).toThrow("--converted store");
    expect(read(content, { converted: "store" }).lines).toHaveLength(2);
  });

  it("is read if its line goes on, or if no spreadsheet could hold it", () => {
    expect(read(`id,text,$base\na,${cut},mark\n,${cut}${cut},\n`).lines).toHaveLength(2);
  });
});

it("a text is a formula if a spreadsheet might run it", () => {
  const formulas = ["=A1*2", "+1 555", "-x", "@home", " =1", "\t1", "＝1"];
  expect([...formulas, "'=1", "-5.5", "a=1"].filter(isFormula)).toEqual(formulas);
});

describe.each(["table", "keys", "log"] as const)("a line of units in a file for the shape %s", (shape) => {
  const file = (second: string): string => `id;weight;price\n${second}\ntea;1,5;2\njam;;3 €\n`;

  it.each([";kg;EUR", ";kg;", ";-;-", "-;[m2];-", "text;kg;EUR"])("is refused, as in %j", (units) => {
    expect(() => grid(file(units), { shape })).toThrow(/line 2: .* units.*--skipLine 2, or --text weight/);
    expect(grid(file(units), { shape, skipLine: [2] })).toEqual(grid(file("")));
  });

  it.each<[string, Choices?]>([
    ["rye;pending;"],
    ["rye;n/a;n/a"],
    [";light;4"],
    [";light;", { text: ["Weight"] }],
    [";n/a;", { missing: ["n/a"] }],
  ])("is not seen in %j", (row, choices?: Choices) => {
    expect(grid(file(row), { shape, ...choices })).toHaveLength(4);
  });
});

it("each line of an export is a row, even if it looks like units or totals", () => {
  expect(grid("key,value,key_base64\n,kg,\na,1,\nb,2,\nTotal,3,", KEYS)).toHaveLength(5);
});

describe.each(["table", "keys", "log"] as const)(
  "a last line of totals in a file for the shape %s",
  (shape) => {
    const rows = "item;note;price\nTea;green;1,5\nJam;red;2\n";

    it.each(["Total;;3,5", ";Summe:;3,50 €"])("is refused, as in %j", (last) => {
      expect(() => grid(rows + last, { shape })).toThrow(/line 4: it seems to sum up.*--skipLine 4/);
      expect(grid(rows + last, { shape, skipLine: [4] })).toEqual(grid(rows));
    });

    it.each(["Total Wine;;3,5", "Total;petrol;3,5"])("is not seen in %j", (last) => {
      expect(grid(rows + last, { shape })).toHaveLength(4);
    });
  },
);
