using Akka.Actor;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Storage.Feeds;

/// <summary>
/// How a restore stores the chunks of its events, so that it does not wait for one flush for each. Their order does not matter, because
/// nothing refers to them before the restore ends, and another attempt first deletes them.
/// </summary>
/// <param name="Chunks">The number of chunks that share a flush.</param>
/// <param name="SplitsBundles">True if each chunk is a record, and the store combines concurrent saves.</param>
internal readonly record struct RestoreWrites(int Chunks, bool SplitsBundles)
{
    private const int ChunksPerTransaction = 32;

    public static RestoreWrites OneByOne => new(1, SplitsBundles: false);

    public static RestoreWrites For(ActorSystem system, GroupSettings settings)
    {
        var memory = TableMemory.Of(system);
        if (ChunkBundle.FitsStoreOf(system, settings))
            return new((int)memory.Scaled(ChunkBundle.MaxChunks), SplitsBundles: false);
        var isOnPostgreSql = settings.SnapshotPluginId is [_, ..] id && PostgreSqlStorage.Of(system).SnapshotStore(id) is not null;
        return isOnPostgreSql ? new((int)memory.Scaled(ChunksPerTransaction), SplitsBundles: true) : OneByOne;
    }
}
