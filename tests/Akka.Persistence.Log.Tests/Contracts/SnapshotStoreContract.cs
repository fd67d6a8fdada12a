using Akka.TestKit;
using Xunit;

namespace Akka.Persistence.Log.Tests.Contracts;

/// <summary>The behaviour that persistent actors require of any snapshot store.</summary>
public abstract class SnapshotStoreContract : IDisposable
{
    private const string Id = "p";
    private static readonly DateTime Origin = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly TemporaryFolder _folder = new();
    private readonly string _config;
    private readonly Lacks _limitations;
    private Node _node;
    private TestProbe _probe;

    /// <summary>
    /// Creates an empty folder, gets the configuration for it, and saves snapshots 11 to 15 with timestamps a minute apart.
    /// </summary>
    protected SnapshotStoreContract(Func<string, string> configure, Lacks limitations = Lacks.Nothing)
    {
        (_config, _limitations) = (configure(_folder.Path), limitations);
        _node = new Node(_config);
        _probe = _node.CreateTestProbe();
        for (var number = 11; number <= 15; number++)
            Save(Id, number, $"s{number}", TimeOf(number));
    }

    public void Dispose()
    {
        _node.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void Latest_snapshot_that_matches_the_criteria_is_loaded()
    {
        Assert.Equal("s15", Load());
        Assert.Equal("s13", Load(maxNumber: 13));
        Assert.Equal("s13", Load(to: 13));
        Assert.Equal("s13", Load(maxTime: TimeOf(13)));
        Assert.Equal("s12", Load(maxNumber: 12, maxTime: TimeOf(13)));
        Assert.Equal("s12", Load(minNumber: 12, maxNumber: 12));
        if (!_limitations.HasFlag(Lacks.LowerBounds))
            Assert.Null(Load(minNumber: 16));
        Assert.Null(Load(maxNumber: 7));
        Assert.Null(Load(to: 7));
        Assert.Null(Load(maxTime: Origin));
        Assert.Null(Load(id: "P"));
        Assert.Null(Load(id: "p-"));
    }

    [Fact]
    public void A_snapshot_is_deleted_by_its_number()
    {
        _node.Snapshots.Tell(new DeleteSnapshot(new SnapshotMetadata(Id, 15, DateTime.MinValue)), _probe);
        _probe.ExpectMsg<DeleteSnapshotSuccess>();
        Assert.Equal("s14", Load());
        _node.Snapshots.Tell(new DeleteSnapshot(new SnapshotMetadata("nobody", 1, DateTime.MinValue)), _probe);
        _probe.ExpectMsg<DeleteSnapshotSuccess>();
    }

    [Fact]
    public void Snapshots_are_deleted_by_bounds()
    {
        Delete(new SnapshotSelectionCriteria(14, TimeOf(14).AddTicks(-1)));
        Assert.Equal("s14", Load(maxNumber: 14));
        Assert.Null(Load(maxNumber: 13));
        Delete(new SnapshotSelectionCriteria(14));
        Assert.Null(Load(maxNumber: 14));
        Assert.Equal("s15", Load());
        Delete(SnapshotSelectionCriteria.Latest);
        Assert.Null(Load());
        Delete(SnapshotSelectionCriteria.Latest);
    }

    [Fact]
    public void Snapshot_replaces_one_with_the_same_sequence_number()
    {
        Save(Id, 15, "other", TimeOf(20));
        Assert.Equal("other", Load());
    }

    [Fact]
    public void Snapshots_round_trip()
    {
        var big = new byte[1_000_000];
        new Random(1).NextBytes(big);
        object[] snapshots = [big, Array.Empty<byte>(), new ActorRefPayload("dear", _probe.Ref)];
        string[] ids = ["/user/a b\\c:*?\"<>|%.é", new string('x', 200), "p2"];
        foreach (var (id, snapshot) in ids.Zip(snapshots))
        {
            Save(id, 1, snapshot, Origin);
            Assert.Equal(snapshot, Load(id: id));
        }
    }

    [Fact]
    public void Snapshots_survive_a_restart()
    {
        if (_limitations.HasFlag(Lacks.Durability))
            return;
        _node.Dispose();
        _node = new Node(_config);
        _probe = _node.CreateTestProbe();
        Assert.Equal("s15", Load());
    }

    private static DateTime TimeOf(int number) => Origin.AddMinutes(number);

    private void Save(string id, long number, object snapshot, DateTime time)
    {
        _node.Snapshots.Tell(new SaveSnapshot(new SnapshotMetadata(id, number, time), snapshot), _probe);
        Assert.Equal((id, number), (_probe.ExpectMsg<SaveSnapshotSuccess>().Metadata.PersistenceId, number));
    }

    private void Delete(SnapshotSelectionCriteria criteria)
    {
        _node.Snapshots.Tell(new DeleteSnapshots(Id, criteria), _probe);
        _probe.ExpectMsg<DeleteSnapshotsSuccess>();
    }

    private object? Load(
        long maxNumber = long.MaxValue, DateTime? maxTime = null, long minNumber = 0, long to = long.MaxValue, string id = Id)
    {
        _node.Snapshots.Tell(
            new LoadSnapshot(id, new SnapshotSelectionCriteria(maxNumber, maxTime ?? DateTime.MaxValue, minNumber), to), _probe);
        var found = _probe.ExpectMsg<LoadSnapshotResult>();
        Assert.Equal(to, found.ToSequenceNr);
        return found.Snapshot?.Snapshot;
    }
}
