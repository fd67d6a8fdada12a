using System.Runtime.Serialization;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Signals corrupt bytes that no version can have written. Any other <see cref="SerializationException"/> may be caused by a missing
/// serializer, a missing assembly or an older version. In that case the bytes are intact, and another configuration can read them.
/// </summary>
internal sealed class CorruptBytesException(string message, Exception? cause = null) : SerializationException(message, cause);
