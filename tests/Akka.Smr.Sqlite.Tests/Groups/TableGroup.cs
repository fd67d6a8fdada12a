using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Sqlite.Tests.Machines;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Groups;

/// <summary>A simulated group with small overlays, whose log keeps nothing that a snapshot covers.</summary>
internal sealed class TableGroup
{
    public const string Name = "store";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private TableGroup(SimulatedWorld world, int members, string settings, Props machine)
    {
        World = world;
        var config = Settings(settings).WithFallback(Settings("tables.overlay-bytes = 4 KiB, raft.trailing-entries = 0"));
        Group = new SimulatedGroup(world, Name, machine, [.. Enumerable.Range(1, members).Select(static i => $"n{i}")], config);
    }

    public SimulatedWorld World { get; }

    public SimulatedGroup Group { get; }

    public IEnumerable<string> Running => Group.Members.Where(node => World[node].State == NodeState.Running);

    public SmrClient this[string node] => Smr.Get(World[node].System).Client(Name);

    public static Config Settings(string settings) => ConfigurationFactory.ParseString($"akka.smr.group {{ {settings} }}");

    public static void Run(Action<TableGroup> script, string settings = "", int members = 3, Props? machine = null, ulong seed = 1) =>
        SimulatedWorld.Run(seed, world =>
        {
            var group = new TableGroup(world, members, settings, machine ?? Props.Create<Store>());
            group.Group.Start();
            script(group);
        });

    public T Await<T>(Task<T> task) => World.RunUntil(task, Limit);

    /// <summary>Runs the world until a condition holds. The condition may itself run the world.</summary>
    public void Until(Func<bool> condition)
    {
        for (var end = World.Now + Limit; !condition(); World.RunFor(TimeSpan.FromMilliseconds(50)))
            Assert.True(World.Now < end, string.Join('\n', Running.Select(Status)));
    }

    public T Execute<T>(object command, string? node = null) => Done(Await(this[node ?? Leader()].Execute<T>(command)));

    public T Query<T>(object query, string node) => Done(Await(this[node].Query<T>(query)));

    /// <summary>Returns all rows of one replica.</summary>
    public string Rows(string node) => Done(Await(this[node].Query<string>(new Look(new Step("all")), ReadConsistency.Local)));

    public GroupStatus Status(string node) => Await(this[node].Status());

    public string Leader()
    {
        string? leader = null;
        Until(() => (leader = Running.FirstOrDefault(node => Status(node).Role == "Leader")) is not null);
        return leader!;
    }

    public string Follower() => Leader() is var leader && leader == "n3" ? "n2" : "n3";

    /// <summary>Waits until all running replicas are healthy and have applied the same entries, and compares their digests.</summary>
    public void AssertConverged()
    {
        Until(() => Status(Leader()).LastLogIndex is var last
            && Running.Select(Status).All(status => status is { IsHealthy: true } && status.AppliedIndex == last));
        World.RunFor(TimeSpan.FromSeconds(1));
        var digests = Running.Select(node => Await(this[node].Digest())).ToList();
        Assert.NotNull(Assert.Single(digests.Distinct()).State);
    }

    /// <summary>Takes a snapshot on all running replicas, which empties their overlays and logs.</summary>
    public void Snapshot()
    {
        AssertConverged();
        foreach (var node in Running)
            Done(Await(this[node].TakeSnapshot()));
    }

    public MemoryTableStorage Files(string node) => World[node].Disk.Tables;

    /// <summary>Opens the only table file of a node.</summary>
    public ITableFile File(string node) => Files(node).Open(Assert.Single(Files(node).List()), cacheBytes: 0);

    /// <summary>Returns the base of a node's copy in progress, -1 for a full copy; null if it has not stored a page.</summary>
    public long? CopyBase(string node)
    {
        if (Files(node).List().FirstOrDefault(static name => name.EndsWith("-copy", StringComparison.Ordinal)) is not { } name)
            return null;
        using var copy = new TableCopy(Files(node).Open(name, cacheBytes: 0), basis: null);
        return copy.Position.Since < 0 ? null : copy.Base;
    }

    /// <summary>Restarts a member with empty storage, and starts to add it again.</summary>
    public Task<SmrResult<bool>> Replace(string node)
    {
        World[node].Kill();
        Done(Await(this[Leader()].RemoveMember(node)));
        World[node].Disk.Wipe();
        Group.Start(node);
        return this[Leader()].AddLearner(node, SimulatedGroup.AddressOf(node));
    }

    public static T Done<T>(SmrResult<T> result)
    {
        Assert.True(result.IsDone, result.ToString());
        return result.Value!;
    }
}
