using System.Buffers;
using Akka.Actor;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Handovers;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Disk;

/// <summary>Three replicas of one shard, which keep 0, 3 and 1000 aggregates active. All must give the same replies.</summary>
internal sealed class ShardReplicas(ActorSystem system, Props aggregate, int number)
{
    private int _queries;
    private int _steps;

    public LoggedShard[] All { get; } = [.. new[] { 0, 3, 1000 }.Select(active => new LoggedShard(system, aggregate, number, active))];

    /// <summary>The number of rows in the table, including those that no slice uses.</summary>
    public int RowCount => Assert.Single(All.Select(static replica => replica.Rows.Count).Distinct());

    public ShardStats Stats => (ShardStats)Tell(new GetShardStats())!;

    public static string[] IdsIn(int slice, int count, string prefix = "é-") =>
        [.. Enumerable.Range(0, int.MaxValue).Select(number => $"{prefix}{number}").Where(id => Slices.Of(id) == slice).Take(count)];

    /// <summary>Sends a command to all replicas, or a query to the next one in turn.</summary>
    public object? Tell(object message) => LoggedShard.IsQuery(message)
        ? All[_queries++ % All.Length].Tell(message)
        : OnAll(replica => replica.Tell(message));

    public object? Run(string id, object command) => Tell(new AggregateCommand(id, command));

    public object? Ask(string id, object query) => OnAll(replica => replica.Ask(id, query));

    /// <summary>Decides a command on one replica and applies the decision to all.</summary>
    public object? Decide(string id, object command)
    {
        var decision = All[_queries++ % All.Length].Decide(id, command);
        return OnAll(replica => replica.Apply(decision));
    }

    public void SwitchTo(int version) => OnAll(replica => replica.Apply(EntryKind.MachineVersion, VersionChange.Encode(version)));

    /// <summary>Sends the protocol's next request to this shard or to the target, as the driver does, and returns the request.</summary>
    public object Step(HandoverProtocol protocol, ShardReplicas target)
    {
        Assert.InRange(_steps++, 0, 20_000);
        var (shard, request) = protocol.Next;
        var reply = (shard == number ? this : target).Tell(request);
        if (reply is Exception failed)
            protocol.Fail(failed.Message);
        else
            protocol.OnReply(reply);
        return request;
    }

    /// <summary>Runs the protocol to its end, and returns the requests.</summary>
    public List<object> Finish(HandoverProtocol protocol, ShardReplicas target)
    {
        var requests = new List<object>();
        while (protocol.Outcome is null)
            requests.Add(Step(protocol, target));
        return requests;
    }

    /// <summary>Checks that every replica would checkpoint the same aggregates, and the same keys with the same indexes.</summary>
    public void AssertEqual() => OnAll(static replica =>
    {
        var (digest, rows) = (replica.Inner.Digest(), new ArrayBufferWriter<byte>());
        replica.Inner.Save();
        replica.Inner.Versions.Rows!.WriteDigest(rows);
        return digest + Convert.ToHexString(rows.WrittenSpan);
    });

    public object? OnAll(Func<LoggedShard, object?> run)
    {
        var replies = Array.ConvertAll(All, replica => run(replica));
        Assert.All(replies, reply => Assert.Equal(TextOf(replies[0]), TextOf(reply)));
        return replies[0];

        static string? TextOf(object? reply) => (reply as Exception)?.Message ?? reply?.ToString();
    }
}
