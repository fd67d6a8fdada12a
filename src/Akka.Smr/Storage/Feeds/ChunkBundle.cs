using System.Buffers.Binary;
using Akka.Actor;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Storage.Feeds;

/// <summary>
/// The encoding of consecutive chunks in one stored record: the number -1, and then each chunk after its length. The numbers are
/// little-endian int32. A single chunk starts with the length of an event, which is never negative; see <see cref="EventBytes"/>.
/// </summary>
internal static class ChunkBundle
{
    public const int MaxChunks = 8;

    private const int Mark = -1;

    /// <summary>True for the embedded snapshot store and those of the test kit. Any other may limit the size of a record.</summary>
    public static bool FitsStoreOf(ActorSystem system, GroupSettings settings) =>
        settings.SnapshotPluginId is [_, ..] id && system.Settings.Config.GetString($"{id}.class", "") is var store
        && (store.StartsWith("Akka.Persistence.Log.", StringComparison.Ordinal)
            || store.StartsWith("Akka.Smr.TestKit.", StringComparison.Ordinal));

    public static bool IsStartOf(ReadOnlySpan<byte> record) =>
        BinaryPrimitives.TryReadInt32LittleEndian(record, out var mark) && mark == Mark;

    public static int SizeOf(IEnumerable<ReadOnlyMemory<byte>> chunks) =>
        sizeof(int) + chunks.Sum(static chunk => sizeof(int) + chunk.Length);

    public static void Write(Span<byte> destination, IEnumerable<ReadOnlyMemory<byte>> chunks)
    {
        BinaryPrimitives.WriteInt32LittleEndian(destination, Mark);
        var at = sizeof(int);
        foreach (var chunk in chunks)
        {
            BinaryPrimitives.WriteInt32LittleEndian(destination[at..], chunk.Length);
            chunk.Span.CopyTo(destination[(at + sizeof(int))..]);
            at += sizeof(int) + chunk.Length;
        }
    }

    /// <summary>Returns the chunks of a record; null if it is not a well-formed bundle.</summary>
    public static List<ReadOnlyMemory<byte>>? Read(object? record)
    {
        if (record is not SnapshotPiece { Bytes: var rest } || !BinaryPrimitives.TryReadInt32LittleEndian(rest.Span, out var mark)
            || mark != Mark)
        {
            return null;
        }

        var chunks = new List<ReadOnlyMemory<byte>>();
        rest = rest[sizeof(int)..];
        while (BinaryPrimitives.TryReadInt32LittleEndian(rest.Span, out var length) && (uint)length <= rest.Length - sizeof(int))
        {
            chunks.Add(rest.Slice(sizeof(int), length));
            rest = rest[(sizeof(int) + length)..];
        }

        return rest.IsEmpty && chunks.Count > 0 ? chunks : null;
    }
}
