/**
 * A client for the key-value stores of a Lattice node.
 *
 * Copy this file into your program. It needs Java 11 or newer, and no libraries.
 */

import java.io.File
import java.io.IOException
import java.io.InputStream
import java.net.ConnectException
import java.net.URI
import java.net.URLEncoder
import java.net.http.HttpClient
import java.net.http.HttpRequest
import java.net.http.HttpRequest.BodyPublishers
import java.net.http.HttpResponse
import java.net.http.HttpResponse.BodyHandlers
import java.util.Base64

private const val RETRY_MS = 1_000L

/** [code] is a word for programs, such as "not-found". The message is for people. */
class LatticeException(
    val code: String,
    message: String,
    val retry: Boolean = false,
    val isMissingKey: Boolean = false,
    cause: Throwable? = null
) : Exception(message, cause)

/**
 * A key-value store, given by its name or id. All methods throw [LatticeException].
 *
 * By default, it uses the token of this user's node on this machine.
 */
class Store(name: String, private val port: Int = 8123, token: String = readToken()) {
    private val name = encodeUrl(name)
    private val authorization = "Bearer ${token.trim()}"
    private val client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()

    /** Returns null if the key does not exist. */
    fun get(key: String): ByteArray? =
        try {
            send("GET", pathOf(key)).use { it.readBytes() }
        } catch (error: LatticeException) {
            if (error.isMissingKey) null else throw error
        }

    fun set(key: String, value: ByteArray) = send("PUT", pathOf(key), value).close()

    /** Stores the text as UTF-8. */
    fun set(key: String, value: String) = set(key, value.toByteArray())

    /** Does nothing if the key does not exist. */
    fun delete(key: String) = send("DELETE", pathOf(key)).close()

    /** The keys that start with [prefix], in order, with their values. */
    fun list(prefix: String = ""): Sequence<Pair<String, ByteArray>> = sequence {
        var cursor = ""
        do {
            val page = call("List", prefix, "cursor", cursor).use { it.readBytes().toString(Charsets.UTF_8) }
            for (entry in ENTRY.findAll(page)) {
                yield(decodeText(fieldOf(entry.value, "key")) to decode(fieldOf(entry.value, "value")))
            }
            cursor = fieldOf(page, "next")
        } while (cursor != "")
    }

    /**
     * Calls [onChange] with the current keys and values, then with each change. A deleted key has the value null.
     * To stop, throw an exception from [onChange].
     *
     * If the connection breaks, for example because the node restarts, this waits for the node and continues. Some
     * values may then come twice.
     */
    fun watch(prefix: String = "", onChange: (key: String, value: ByteArray?) -> Unit) {
        var known = mutableSetOf<String>()
        // The keys of a complete state while it arrives, otherwise null.
        var arriving: MutableSet<String>? = null
        followEvents(prefix) { event ->
            val key = decodeText(fieldOf(event, "key"))
            when (fieldOf(event, "kind")) {
                "KIND_GAP" -> arriving = mutableSetOf()
                "KIND_PUT" -> {
                    known.add(key)
                    arriving?.add(key)
                    onChange(key, decode(fieldOf(event, "value")))
                }
                "KIND_DELETE" -> {
                    known.remove(key)
                    onChange(key, null)
                }
                "KIND_READY" -> arriving?.let { present ->
                    // These keys were deleted while there was no connection.
                    val deleted = known - present
                    known = present
                    arriving = null
                    for (each in deleted) onChange(each, null)
                }
            }
        }
    }

    /** Gives events as JSON. KIND_GAP comes before each complete state, also before the first. */
    private fun followEvents(prefix: String, onEvent: (String) -> Unit) {
        var resume = ""
        var wasConnected = false
        while (true) {
            try {
                call("Watch", prefix, "resume", resume).use { stream ->
                    wasConnected = true
                    if (resume == "") onEvent("""{"kind":"KIND_GAP"}""")
                    for (event in readEvents(stream)) {
                        resume = fieldOf(event, "resume")
                        onEvent(event)
                    }
                }
            } catch (error: LatticeException) {
                if (!wasConnected || !error.retry) throw error
            }
            Thread.sleep(RETRY_MS)
        }
    }

    /** Parses server-sent events. Ends or throws if the connection breaks. */
    private fun readEvents(stream: InputStream): Sequence<String> = sequence {
        val lines = stream.bufferedReader()
        var name = ""
        while (name != "end") {
            val line = try {
                lines.readLine()
            } catch (error: IOException) {
                throw unreachable(error)
            } ?: return@sequence
            val text = line.substringAfter(": ", "")
            when {
                line.startsWith("event: ") -> name = text
                line.startsWith("data: ") && name == "problem" -> throw errorOf(text, "")
                line.startsWith("data: ") && name == "" -> yield(text)
            }
        }
    }

    private fun pathOf(key: String) = "/stores/$name/keys/${encodeUrl(key)}"

    /** [field] is the second field of the request, and [value] is already in base64. */
    private fun call(method: String, prefix: String, field: String, value: String): InputStream {
        val encoded = Base64.getEncoder().encodeToString(prefix.toByteArray())
        val request = """{"prefix":"$encoded","$field":"$value"}"""
        return send("POST", "/api/KvStore/$method?store=$name", request.toByteArray())
    }

    private fun send(method: String, path: String, body: ByteArray = ByteArray(0)): InputStream {
        val request = HttpRequest.newBuilder(URI("http://localhost:$port$path"))
            .method(method, if (body.isEmpty()) BodyPublishers.noBody() else BodyPublishers.ofByteArray(body))
            .header("Authorization", authorization)
        if (method == "POST") request.header("Content-Type", "application/json")
        val response: HttpResponse<InputStream> = try {
            client.send(request.build(), BodyHandlers.ofInputStream())
        } catch (error: IOException) {
            // A write that got no answer may have happened.
            throw unreachable(error, retry = (method != "PUT" && method != "DELETE") || error is ConnectException)
        }
        if (response.statusCode() < 300) return response.body()
        val problem = response.body().use { it.readBytes().toString(Charsets.UTF_8) }
        throw errorOf(problem, response.statusCode().toString())
    }

    private fun errorOf(problem: String, status: String): LatticeException {
        val code = fieldOf(problem, "code")
        if (code == "") {
            val message = "port $port answers with status $status without a reason: is it a Lattice node?"
            return LatticeException("unavailable", message)
        }
        val detail = fieldOf(problem, "detail").replace("\\\"", "\"").replace("\\\\", "\\")
        return LatticeException(code, detail, "\"retry\":true" in problem, fieldOf(problem, "missing") == "key")
    }

    private fun unreachable(cause: IOException, retry: Boolean = true) = LatticeException(
        "unavailable",
        "no node answers on port $port: start it with \"lattice --daemon\", or check the port",
        retry = retry,
        cause = cause
    )
}

/** Returns the token of the node whose data directory is `LATTICE_DATA` or the default one. */
fun readToken(): String {
    val file = File(dataDirectory(), "lattice.token")
    try {
        return file.readText()
    } catch (error: IOException) {
        val message = "cannot read $file: start a node, set LATTICE_DATA to its data directory, or pass its token"
        throw LatticeException("unauthenticated", message, cause = error)
    }
}

private fun dataDirectory(): File {
    fun given(name: String) = System.getenv(name)?.takeIf { it != "" }?.let(::File)
    val home = File(System.getProperty("user.home"))
    val system = System.getProperty("os.name")
    return given("LATTICE_DATA") ?: when {
        system.startsWith("Mac") -> File(home, "Library/Application Support/lattice")
        else -> File(given("XDG_DATA_HOME")?.takeIf { it.isAbsolute } ?: File(home, ".local/share"), "lattice")
    }
}

// Java has no JSON parser. These messages are flat, and their texts are in base64 except for errors, so patterns are
// enough. Use a JSON library for other calls.
private val ENTRY = Regex("""\{"key":[^}]*}""")

/** Returns the text of a field, or "" if there is none. */
private fun fieldOf(json: String, name: String): String =
    Regex("\"$name\":\"([^\"\\\\]*(?:\\\\.[^\"\\\\]*)*)\"").find(json)?.groupValues?.get(1) ?: ""

private fun decode(base64: String): ByteArray = Base64.getDecoder().decode(base64)

private fun decodeText(base64: String): String = decode(base64).toString(Charsets.UTF_8)

private fun encodeUrl(text: String): String = URLEncoder.encode(text, "UTF-8").replace("+", "%20")
