/**
 * Uses the Kotlin client. clients.ci.test.ts expects the same from every client.
 *
 * Arguments: the port of a node and an unused port, or the port of a server whose stream to watch.
 */

fun attempt(action: () -> Any?) {
    try {
        println(action())
    } catch (error: LatticeException) {
        println("${error.code}: ${error.message}")
    }
}

fun main(arguments: Array<String>) {
    if (arguments.size == 1) {
        return attempt {
            Store("notes", arguments[0].toInt()).watch("p") { key, value ->
                println("$key ${value?.toString(Charsets.UTF_8) ?: "deleted"}")
            }
        }
    }
    val (port, unused) = arguments.map { it.toInt() }
    val notes = Store("cases", port)
    for (key in listOf("two words", "a/b//c", "Käse", "100%?#&+", "..", "say \"hi\"\\")) {
        attempt {
            notes.set(key, key)
            notes.get(key)?.toString(Charsets.UTF_8)
        }
    }
    attempt { notes.list("a").joinToString(" ") { it.first } }
    notes.delete("a/b//c")
    attempt { if (notes.get("a/b//c") == null) "missing" else "there" }
    for (key in 0..6) notes.set("large/$key", ByteArray(512 shl 10))
    attempt { notes.list("large/").sumBy { it.second.size } }
    notes.set("large", ByteArray((512 shl 10) + 1))
    attempt { notes.get("large")!!.size }
    attempt { Store("nots", port).set("large", ByteArray(40 shl 20)) }
    attempt { notes.get("") }
    for (store in listOf(Store("nots", port), Store("cases", port, "guess"), Store("cases", unused))) {
        attempt { store.get("hello") }
        attempt { store.set("hello", "world") }
        attempt { store.list().toList() }
        attempt { store.watch { _, _ -> } }
    }
}
