import Foundation

#if canImport(zlib)
  import zlib
#else
  import CZlib
#endif

/// Nil unless the bytes are exactly one valid stream of raw DEFLATE, within the limit.
func inflated(_ deflated: Data, bytesMax: Int) -> Data? {
  let (stream, output) = (UnsafeMutablePointer<z_stream>.allocate(capacity: 1), UnsafeMutablePointer<UInt8>.allocate(capacity: bytesMax))
  defer { stream.deallocate(); output.deallocate() }
  stream.initialize(to: z_stream())
  guard inflateInit2_(stream, -MAX_WBITS, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size)) == Z_OK else { return nil }
  defer { inflateEnd(stream) }
  var input = [UInt8](deflated)
  return input.withUnsafeMutableBufferPointer { input in
    (stream.pointee.next_in, stream.pointee.avail_in) = (input.baseAddress, uInt(input.count))
    (stream.pointee.next_out, stream.pointee.avail_out) = (output, uInt(bytesMax))
    guard inflate(stream, Z_FINISH) == Z_STREAM_END, stream.pointee.avail_in == 0 else { return nil }
    return Data(bytes: output, count: Int(stream.pointee.total_out))
  }
}
