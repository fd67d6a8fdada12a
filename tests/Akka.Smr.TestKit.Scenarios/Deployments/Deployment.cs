using System.Security.Cryptography;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>A simulated group of wallets, with the steps of a deployment.</summary>
internal sealed class Deployment
{
    public static readonly TimeSpan Soon = TimeSpan.FromSeconds(90);

    /// <summary>Only <see cref="Wallet.Generous"/> accepts the second amount.</summary>
    public static readonly long[] Amounts = [100, 5000, 1, 2, 3, 4, 5, 5];

    private readonly SimulatedWorld _world;

    public Deployment(SimulatedWorld world, string config = "", int members = 3)
    {
        _world = world;
        Group = new SimulatedGroup(
            world, "wallet", Wallet.Generous, [.. Enumerable.Range(1, members).Select(number => $"n{number}")],
            ConfigurationFactory.ParseString($"akka.loglevel = OFF\n{config}"));
    }

    public SimulatedGroup Group { get; }

    public string Leader
    {
        get
        {
            for (var attempt = 0; attempt < 100; attempt++)
            {
                var running = Group.Members.Where(node => _world[node].State != NodeState.Down);
                if (running.FirstOrDefault(node => StatusOf(node).Role == "Leader") is { } found)
                    return found;
                _world.RunFor(TimeSpan.FromMilliseconds(200));
            }

            throw new InvalidOperationException("The group has no leader.");
        }
    }

    public string[] Followers => [.. Group.Members.Except([Leader])];

    /// <summary>Starts a group that has acknowledged <see cref="Amounts"/>, 5120 in total.</summary>
    public static Deployment Funded(SimulatedWorld world, string config = "", int members = 3)
    {
        var deployment = new Deployment(world, config, members);
        deployment.Group.Start();
        foreach (var amount in Amounts)
            deployment.TopUp("n1", amount);
        world.RunFor(TimeSpan.FromSeconds(1));
        return deployment;
    }

    public long TopUp(string node, long amount) => Group.Ask<long>(node, new TopUp(amount), Soon);

    public SmrClient Client(string node) => Smr.Get(_world[node].System).Client(Group.Name);

    public GroupStatus StatusOf(string node) => AskReplica<StatusReport>(node, GetStatus.Instance).Status;

    public GroupMember Member(string node) => StatusOf(node).Members.Single(member => member.Name == node);

    public T Await<T>(Task<T> call) => _world.RunUntil(call, Soon);

    /// <summary>Kills the nodes and starts them with other code, so that they replay their logs.</summary>
    public void Redeploy(Props code, params IReadOnlyList<string> nodes)
    {
        foreach (var node in nodes)
            _world[node].Kill();
        foreach (var node in nodes)
            Group.Start(node, code);
    }

    public GroupStatus AwaitStatus(string node, Func<GroupStatus, bool> condition)
    {
        var status = StatusOf(node);
        for (var attempt = 0; attempt < 100 && !condition(status); attempt++)
        {
            _world.RunFor(TimeSpan.FromMilliseconds(200));
            status = StatusOf(node);
        }

        Assert.True(condition(status), $"{status}");
        return status;
    }

    public GroupStatus AwaitDiverged(string node) => AwaitStatus(node, status => status.FaultKind == ReplicaFault.Diverged);

    /// <summary>Waits until the node is healthy and up to date, and returns the funds in its own state.</summary>
    public long LocalFunds(string node)
    {
        var committed = StatusOf(Leader).LastLogIndex;
        AwaitStatus(node, status => status.IsHealthy && status.AppliedIndex >= committed);
        return Await(Client(node).Query<long>(new GetFunds(), ReadConsistency.Local)).Value;
    }

    /// <summary>Returns the amounts of the events that this node's own replica serves.</summary>
    public List<long> LocalEvents(string node)
    {
        List<long> amounts = [];
        while (AskReplica<EventsPage>(node, new ReadEvents(1, amounts.Count, TimeSpan.Zero)) is { Events.IsEmpty: false } page)
        {
            for (var rest = page.Events; Protocol.Records.EventBytes.TryRead(ref rest, out _, out var payload);)
                amounts.Add(((ToppedUp)Values.Payloads.UserPayload.Decode(_world[node].System.Serialization, payload)!).Amount);
        }

        return amounts;
    }

    /// <summary>Lists the snapshots and event chunks in a node's store.</summary>
    public string[] Stored(string node) =>
    [
        .. _world[node].Disk.Snapshots.Rows.Keys
            .Where(id => id.EndsWith("-events", StringComparison.Ordinal) || id.Contains("-snap-", StringComparison.Ordinal))
            .SelectMany(id => _world[node].Disk.Snapshots.Rows.Of(id).Select(row => $"{id} {row.Key}"))
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Writes a backup without the client's file operations, which would leave the simulation's thread.</summary>
    public void Backup(string node, string file)
    {
        List<byte> bytes = [];
        ReadOnlyMemory<byte> cursor = default;
        do
        {
            var part = AskReplica<BackupPart>(node, new ReadBackup(cursor));
            bytes.AddRange(part.Bytes.Span);
            cursor = part.Next;
        }
        while (!cursor.IsEmpty);
        File.WriteAllBytes(file, [.. bytes, .. SHA256.HashData(bytes.ToArray())]);
    }

    public T AskReplica<T>(string node, object request) => Await(Group.Replica(node).Ask<T>(request, Timeout.InfiniteTimeSpan));
}
