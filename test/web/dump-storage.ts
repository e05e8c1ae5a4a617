/** Code for a tab, which returns `localStorage` and all databases as one text. */
export const DUMP_STORAGE = `const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const textOf = async (value) =>
    value instanceof Blob ? await value.text()
    : value instanceof ArrayBuffer || ArrayBuffer.isView(value) ? new TextDecoder().decode(value)
    : value instanceof Object ? (await Promise.all(Object.values(value).map(textOf))).join()
    : String(value);
  const all = [{ ...localStorage }];
  for (const { name } of await indexedDB.databases()) {
    const database = await result(indexedDB.open(name));
    for (const store of database.objectStoreNames)
      all.push(await result(database.transaction(store).objectStore(store).getAll()));
    database.close();
  }
  return await textOf(all)`;
