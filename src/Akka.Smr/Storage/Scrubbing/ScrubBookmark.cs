using System.Buffers.Binary;
using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>The stored progress of a long scrub. It has no position within a part, because that could be an erased key.</summary>
/// <param name="Intact">The parts that the scrub has found intact.</param>
/// <param name="UncheckedSince">The UTC ticks of the time since which no scrub has been completed.</param>
internal sealed record ScrubBookmark(StorageParts Intact, long UncheckedSince) : ILocalMessage
{
    private const int Bytes = sizeof(int) + sizeof(long);

    /// <summary>Creates the props of an actor that sends its parent the stored bookmark, or <see cref="Missing"/>.</summary>
    public static Props ReaderProps(GroupSettings settings, string id) => Props.Create(() => new Reader(settings, id));

    public SnapshotPiece Encode()
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, (int)Intact);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(sizeof(int)), UncheckedSince);
        return new SnapshotPiece(bytes);
    }

    private static ScrubBookmark Decode(ReadOnlySpan<byte> bytes) =>
        new((StorageParts)BinaryPrimitives.ReadInt32LittleEndian(bytes), BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(int)..]));

    /// <summary>No bookmark can be read.</summary>
    internal sealed record Missing : ILocalMessage;

    private sealed class Reader(GroupSettings settings, string id) : StorageProcedure(settings)
    {
        protected override IEnumerable<Action> Steps() => [LoadHighest(id)];

        protected override ILocalMessage ResultOf(string? failure) =>
            Stored.Found is SnapshotPiece { Bytes.Length: Bytes } piece ? Decode(piece.Bytes.Span) : new Missing();
    }
}
