using System.Buffers;
using System.Numerics;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Trees;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Store;

/// <summary>
/// Keeps the last checkpoint of each origin, and answers reads within it. An entry after it may differ in another copy of that origin.
/// </summary>
internal sealed class PublishedTrees(StoredTree tree, Table<string, byte[]> checkpoints)
{
    public const int MaxNodes = PageBytes / Merkle.HashBytes;

    private const int PageBytes = LedgerEntry.MaxBytes + sizeof(ushort);
    private const string Latest = "";

    public void Publish(LedgerCheckpoint checkpoint) => checkpoints[checkpoint.OriginId] = checkpoints[Latest] =
        new Published { Size = checkpoint.Size, Note = checkpoint.ToString() }.ToByteArray();

    public IMessage Read(GetCheckpoint query) => (IMessage?)Covering(query.OriginId, query.MinSize) ?? new Missing();

    public IMessage Read(ReadNodes query)
    {
        var nodes = query.Starts.Zip(query.Ends, static (start, end) => new LeafRange(start, end)).ToList();
        if (nodes.Count is 0 or > MaxNodes || !nodes.TrueForAll(IsNode) || Covering(query.OriginId, query.Ends.Max()) is null)
            return new Missing();
        var page = new ArrayBufferWriter<byte>(nodes.Count * Merkle.HashBytes);
        foreach (var node in nodes)
            page.Write(tree.HashOf(node));
        return new Chunk { Data = UnsafeByteOperations.UnsafeWrap(page.WrittenMemory), Count = nodes.Count };
    }

    public IMessage Read(ReadEntries query)
    {
        if (query.Start < 0 || query.End <= query.Start || Covering(query.OriginId, query.End) is null)
            return new Missing();
        var (page, count) = (new ArrayBufferWriter<byte>(), 0);
        for (; count < Math.Min(query.End - query.Start, Tile.FullWidth); count++)
        {
            var entry = tree[query.Start + count];
            if (count > 0 && page.WrittenCount + sizeof(ushort) + entry.Length > PageBytes)
                break;
            page.Write([(byte)(entry.Length >> 8), (byte)entry.Length]);
            page.Write(entry);
        }

        return new Chunk { Data = UnsafeByteOperations.UnsafeWrap(page.WrittenMemory), Count = count };
    }

    private static bool IsNode(LeafRange node) =>
        node.Start >= 0 && node.End > node.Start && BitOperations.TrailingZeroCount(node.Start) >= node.Height;

    private Published? Covering(string originId, long size) =>
        checkpoints.Get(originId) is { } row && Published.Parser.ParseFrom(row) is var found && found.Size >= size ? found : null;
}
