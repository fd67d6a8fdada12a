using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit.Tests.Clusters;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>A simulated group of <see cref="Newspaper"/> for backup tests.</summary>
internal sealed class BackupWorld
{
    public const string Name = "paper";

    public static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    private readonly SimulatedWorld _world;

    public BackupWorld(SimulatedWorld world, string settings = "")
    {
        _world = world;
        var config = ConfigurationFactory.ParseString($"akka.loglevel = OFF\nakka.smr.group {{ {settings} }}");
        Group = new SimulatedGroup(world, Name, Props.Create<Newspaper>(), ["n1", "n2", "n3"], config);
        Group.Start();
        world.RunFor(TimeSpan.FromSeconds(5));
    }

    public SimulatedGroup Group { get; }

    public SmrClient this[string node] => Smr.Get(_world[node].System).Client(Name);

    public T Await<T>(Task<T> task) => _world.RunUntil(task, Long);

    /// <summary>Publishes articles, of which about twelve fill a chunk.</summary>
    public void Print(int articles) => Assert.True(Await(this["n1"].Execute<int>(new Print(articles, 5000))).IsDone);

    public void TakeSnapshot(string node)
    {
        _world.RunFor(TimeSpan.FromSeconds(1));
        Assert.True(Await(this[node].TakeSnapshot()).IsDone);
        _world.RunFor(TimeSpan.FromSeconds(1));
    }

    /// <summary>Sends one step of a backup to a replica, as a caller that may never continue.</summary>
    public SmrResult<BackupPart> Step(BackupStep step, BackupPart? after = null) => Await(this["n1"].AskForBackup(
        new ReadBackup(after?.Next ?? default) { Step = step, Id = 7, Token = after?.Token ?? 0, WithEvents = true },
        after?.Address,
        CancellationToken.None));

    /// <summary>Returns the sequence numbers of all events after a position.</summary>
    public List<long> EventsAfter(string node, long position)
    {
        var read = new List<long>();
        while (Await(this[node].ReadEvents(read.LastOrDefault(position))) is [_, ..] page)
            read.AddRange(page.Select(static published => published.Sequence));
        return read;
    }
}
