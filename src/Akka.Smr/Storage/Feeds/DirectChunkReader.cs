using System.Buffers;
using System.Buffers.Binary;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Storage.Feeds;

/// <summary>
/// Reads single chunks out of the embedded store's files. A load would read, check and copy the chunk's whole bundle, which is too slow for
/// a reader that needs one event of each. Only the chunk's replicated digest is trusted, and anything unexpected is left to a load.
/// </summary>
/// <param name="store">The snapshot store.</param>
/// <param name="persistenceId">The persistence id of the chunks.</param>
internal sealed class DirectChunkReader(SnapshotStoreClient store, string persistenceId)
{
    // Covers the headers of the envelope, the piece and the bundle.
    private const int HeadBytes = 48;

    /// <summary>
    /// Runs a job on the store's thread, and then calls back in the actor. Returns false instead if the store is not the embedded one. The
    /// job gets a function that returns a chunk's events, or no bytes. They are valid until its next call.
    /// </summary>
    public bool TryRun(Action<Func<FeedChunk, ReadOnlyMemory<byte>>> job, Action done) => store.TryReadParts(
        persistenceId,
        open =>
        {
            using var buffer = MemoryPool<byte>.Shared.Rent(OpenChunk.MaxBytes);
            job(chunk => open(ChunkStore.LastNumberOf(chunk.Number)) is var (number, read)
                ? Read(chunk, chunk.Number - ChunkStore.ChunkOf(number), read, buffer.Memory)
                : default);
        },
        done);

    private static ReadOnlyMemory<byte> Read(FeedChunk chunk, long position, Func<long, Memory<byte>, int> read, Memory<byte> buffer)
    {
        var head = buffer.Span[..read(0, buffer[..HeadBytes])];
        var start = StorageEnvelope.StartOfPiece(head);
        if (start < 0 || position >= ChunkBundle.MaxChunks || chunk.Length > buffer.Length)
            return default;
        if (ChunkBundle.IsStartOf(head[start..]))
        {
            // Each chunk follows its length.
            for (start += 2 * sizeof(int); position > 0; position--)
            {
                read(start - sizeof(int), buffer[..sizeof(int)]);
                start += Math.Clamp(BinaryPrimitives.ReadInt32LittleEndian(buffer.Span), 0, 2 * OpenChunk.MaxBytes) + sizeof(int);
            }
        }

        var events = buffer[..read(start, buffer[..chunk.Length])];
        return events.Length == chunk.Length && SnapshotDigest.Of(events.Span) == chunk.Digest ? events : default;
    }
}
