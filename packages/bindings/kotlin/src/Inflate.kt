package lattice

import java.io.ByteArrayOutputStream
import java.util.zip.DataFormatException
import java.util.zip.Inflater

/** Null unless the bytes are exactly one valid stream of raw DEFLATE, within the limit. */
internal fun inflated(deflated: ByteArray, bytesMax: Int): ByteArray? {
  val (inflater, piece, output) = Triple(Inflater(true), ByteArray(64 shl 10), ByteArrayOutputStream())
  try {
    inflater.setInput(deflated)
    do {
      val count = inflater.inflate(piece)
      output.write(piece, 0, count)
      if (output.size() > bytesMax) return null
    } while (count > 0 && !inflater.finished())
    return if (inflater.finished() && inflater.remaining == 0) output.toByteArray() else null
  } catch (_: DataFormatException) {
    return null
  } finally {
    inflater.end()
  }
}
