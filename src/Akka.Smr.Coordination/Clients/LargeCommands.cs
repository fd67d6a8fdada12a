using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Clients;

/// <summary>
/// Executes commands that may exceed one message. The parts are staged first, and one more entry applies the command atomically. A command
/// that is submitted later can overtake it, so this is only for callers that promise no order.
/// </summary>
internal static class LargeCommands
{
    private const int PartsInFlight = 4;

    /// <summary>Like <see cref="StoreClient.Execute{T}(IMessage, CancellationToken)"/>, in parts if necessary.</summary>
    public static Task<T> ExecuteAnySize<T>(this StoreClient store, IMessage command, CancellationToken cancellationToken = default)
        where T : class, IMessage => store.ExecuteAnySize<T>(command, command.CalculateSize(), cancellationToken);

    /// <summary>Executes a command whose size the caller has already computed.</summary>
    public static Task<T> ExecuteAnySize<T>(this StoreClient store, IMessage command, int size, CancellationToken cancellationToken)
        where T : class, IMessage => command is PutRequest or TxnRequest or ImportStep && !Fits(store, command, size)
        ? ExecuteInParts<T>(store, command, cancellationToken)
        : store.Execute<T>(command, cancellationToken);

    private static bool Fits(StoreClient store, IMessage command, int size) => size <= store.MaxEntryBytes
        || (size <= store.MaxEntryBytes + LargeValues.SpareBytes && EntrySize.Largest(command) <= store.MaxEntryBytes);

    private static async Task<T> ExecuteInParts<T>(StoreClient store, IMessage command, CancellationToken cancellationToken)
        where T : class, IMessage
    {
        var bytes = Serialize(store, command);
        var id = (await Stage(0, 0).ConfigureAwait(false)).Id;
        try
        {
            foreach (var parts in Enumerable.Range(1, (bytes.Length - 1) / store.MaxReplyBytes).Chunk(PartsInFlight))
                await Task.WhenAll(parts.Select(part => Stage(id, part * store.MaxReplyBytes))).ConfigureAwait(false);
            var run = new RunStaged { Id = id, Length = bytes.Length, ChangesAccess = command is ImportStep { Access: not null } };
            return await store.Run<T>(run, command, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // If this fails too, the parts expire.
            _ = store.Group.Execute<Staged>(new DropStaged { Id = id }, CancellationToken.None);
            throw;
        }

        Task<Staged> Stage(long owner, int offset)
        {
            var data = UnsafeByteOperations.UnsafeWrap(bytes.AsMemory(offset, Math.Min(store.MaxReplyBytes, bytes.Length - offset)));
            return store.Execute<Staged>(new StagePart { Id = owner, Offset = offset, Data = data }, cancellationToken);
        }
    }

    private static byte[] Serialize(StoreClient store, IMessage command)
    {
        var large = command switch
        {
            PutRequest put => new LargeCommand { Put = put },
            TxnRequest transaction => new LargeCommand { Txn = transaction },
            _ => new LargeCommand { Import = (ImportStep)command },
        };

        // Only values are read in parts.
        var keys = large.Import?.Entries.Select(static entry => entry.Key) ?? CachedWrite.WrittenBy(command).Select(static one => one.Key);
        var (keyBytes, bytes) = (keys.Select(static key => key.Length).DefaultIfEmpty().Max(), large.ToByteArray());
        return keyBytes <= store.MaxEntryBytes && bytes.Length <= StagedParts.MaxCommandBytes
            ? bytes
            : throw new SmrRejectedException(
                SmrRejection.TooLarge,
                $"The request has {bytes.Length} bytes and a key of {keyBytes}. The limits are {StagedParts.MaxCommandBytes} and "
                + $"{store.MaxEntryBytes} bytes. Use a smaller key or value.");
    }
}
