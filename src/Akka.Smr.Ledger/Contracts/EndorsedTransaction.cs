using Google.Protobuf;

namespace Akka.Smr.Ledger;

/// <summary>A transaction with its endorsements. It takes effect at most once, however often it is submitted.</summary>
/// <param name="bytes">The <see cref="Bytes"/> of a transaction that was stored.</param>
public sealed class EndorsedTransaction(ReadOnlySpan<byte> bytes)
{
    /// <summary>The serialized transaction. Store it before submitting it, to learn its verdict after a crash.</summary>
    public ReadOnlyMemory<byte> Bytes => Envelope.Memory;

    internal ByteString Envelope { get; } = ByteString.CopyFrom(bytes);
}
