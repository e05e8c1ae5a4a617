"""Uses the Python client. clients.ci.test.ts expects the same from every client.

Arguments: the port of a node and an unused port, or the port of a server whose stream to watch.
"""

import sys

from lattice_client import LatticeError, Store


def attempt(action):
    try:
        print(action())
    except LatticeError as error:
        print(f"{error.code}: {error}")


def keep(key):
    notes.set(key, key)
    return notes.get(key).decode()


def watch(store):
    for key, value in store.watch("p"):
        print(key, "deleted" if value is None else value.decode())


if len(sys.argv) == 2:
    attempt(lambda: watch(Store("notes", int(sys.argv[1]))))
    sys.exit()

port, unused = int(sys.argv[1]), int(sys.argv[2])
notes = Store("cases", port)
for key in ["two words", "a/b//c", "Käse", "100%?#&+", "..", 'say "hi"\\']:
    attempt(lambda: keep(key))
attempt(lambda: " ".join(key for key, _ in notes.list("a")))
notes.delete("a/b//c")
attempt(lambda: "missing" if notes.get("a/b//c") is None else "there")
for key in range(7):
    notes.set(f"large/{key}", bytes(512 << 10))
attempt(lambda: sum(len(value) for _, value in notes.list("large/")))
notes.set("large", bytes((512 << 10) + 1))
attempt(lambda: len(notes.get("large")))
attempt(lambda: Store("nots", port).set("large", bytes(40 << 20)))
attempt(lambda: notes.get(""))
for store in [Store("nots", port), Store("cases", port, "guess"), Store("cases", unused)]:
    attempt(lambda: store.get("hello"))
    attempt(lambda: store.set("hello", "world"))
    attempt(lambda: list(store.list()))
    attempt(lambda: next(store.watch()))
