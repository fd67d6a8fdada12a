using System.Runtime.Serialization;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>
/// Bytes that nobody can have written so. A <see cref="SerializationException"/> of any other type may come from a missing serializer,
/// a missing assembly or an older version: then the bytes are well, and another configuration reads them.
/// </summary>
internal sealed class CorruptBytesException(string message, Exception? cause = null) : SerializationException(message, cause);
