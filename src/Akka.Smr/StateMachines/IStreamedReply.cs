using System.Buffers;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A command's reply that may be too large to hold in memory. The digest and the session table end up exactly as if the handler had
/// returned the complete reply. If no session could remember it, it is hashed piece by piece, and the caller learns that it is too large.
/// </summary>
internal interface IStreamedReply
{
    /// <summary>A reply of the same type that its serializer writes as zero bytes.</summary>
    object Empty { get; }

    /// <summary>The serialized size. It fits an array.</summary>
    long Length { get; }

    /// <summary>Writes the bytes that the serializer would write for the complete reply.</summary>
    void WriteTo(IBufferWriter<byte> destination);
}
