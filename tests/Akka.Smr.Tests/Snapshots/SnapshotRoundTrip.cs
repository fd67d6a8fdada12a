using Akka.Actor;
using Akka.Smr.Storage.Snapshots;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests that every snapshot store must pass.</summary>
public abstract class SnapshotRoundTrip(string config) : SnapshotTest(config)
{
    [Theory]
    [InlineData(0, 10)]
    [InlineData(1, 10)]
    [InlineData(PieceBytes, PieceBytes)]
    [InlineData((3 * PieceBytes) + 1, 7)]
    [InlineData(3 * PieceBytes, 1000)]
    [InlineData(2345, 333)]
    public void Saved_snapshot_is_read_back(int length, int pieceBytes)
    {
        var store = Store();
        var bytes = Bytes(length);
        var meta = Meta(9);
        var stored = SaveSnapshotBytes(store, meta, bytes, pieceBytes);
        Assert.Equal(WithDigest(meta, bytes), stored);
        Assert.Equal(bytes, Read(store, stored));

        StopAndWait(store);
        Assert.Equal(bytes, Read(Store(), stored));
    }

    [Fact]
    public void Newer_of_two_snapshots_at_one_index_is_read_back()
    {
        var store = Store();
        var former = SaveSnapshotBytes(store, Meta(9), Bytes(1000, 1));
        var stored = SaveSnapshotBytes(store, Meta(9), Bytes(500, 2));
        Assert.Equal(Bytes(500, 2), Read(store, stored));
        Assert.Contains("belongs to another snapshot", ExpectReadFailure(store, former), StringComparison.Ordinal);
    }

    [Fact]
    public void Snapshots_older_than_the_retained_one_are_deleted()
    {
        var store = Store();
        var old = SaveSnapshotBytes(store, Meta(9), Bytes(60_000));
        var kept = SaveSnapshotBytes(store, Meta(10), Bytes(500));
        store.Tell(new DeleteSnapshotsBelow(kept));
        AwaitAssert(() => Assert.Contains("missing", ExpectReadFailure(store, old), StringComparison.Ordinal));
        Assert.Equal(Bytes(500), Read(store, kept));
    }
}

/// <summary>Runs the tests on Akka's in-memory store.</summary>
public sealed class MemoryRoundTripTests()
    : SnapshotRoundTrip("akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem");

/// <summary>Runs the tests on the scripted store, without faults.</summary>
public sealed class FaultlessRoundTripTests() : SnapshotRoundTrip(ScriptedSnapshotStore.Config);

/// <summary>Runs the tests on SQLite.</summary>
[Trait("Category", "Slow")]
public sealed class SqliteRoundTripTests : SnapshotRoundTrip
{
    private readonly string _folder;

    public SqliteRoundTripTests()
        : this(Directory.CreateTempSubdirectory("akka-smr-").FullName)
    {
    }

    private SqliteRoundTripTests(string folder)
        : base($$"""
            akka.persistence.snapshot-store {
              plugin = akka.persistence.snapshot-store.sql
              sql {
                provider-name = "SQLite.MS"
                connection-string = "Data Source={{Path.Combine(folder, "snapshots.db").Replace('\\', '/')}}"
              }
            }
            """)
    {
        _folder = folder;
        Akka.Persistence.Sql.SqlPersistence.Get(Sys);
    }

    /// <inheritdoc />
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        Microsoft.Data.Sqlite.SqliteConnection.ClearAllPools();
        Directory.Delete(_folder, recursive: true);
    }
}
