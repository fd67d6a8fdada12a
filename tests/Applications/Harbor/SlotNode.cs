using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence.Sql;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using static Released.Support;

namespace Released;

/// <summary>One node of a rolling upgrade on slots. Its configuration is the same for every version, except for the hold.</summary>
internal sealed class SlotNode
{
    private const int Lanes = 8;

    private static readonly string[] Groups = ["tally", "counters.0", "counters.1", "counters.2", "desk", "bookings.0", "bookings.1"];

    private readonly ActorSystem _system;
    private readonly BookingLoad _bookings;

    // The timeouts allow for a busy machine.
    public SlotNode(int[] ports, int number, string hold, string connection)
    {
        var plugin = $"provider-name = \"PostgreSQL.15\", connection-string = \"{connection}\"";
        _system = ActorSystem.Create("slots", SmrConfig.Parse($$"""
            {{Logging}}
            akka {
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{ports[number - 1]}}, tcp-reuse-addr = on }
              cluster {
                seed-nodes = [{{string.Join(", ", ports.Select(port => $"\"akka.tcp://slots@127.0.0.1:{port}\""))}}]
                seed-node-timeout = 10 s
                gossip-interval = 300 ms
                leader-actions-interval = 300 ms
                failure-detector.acceptable-heartbeat-pause = 30 s
              }
              smr-upgrade.hold-feature-level = {{hold}}
              smr {
                group { follow-cluster = on, ready-after = 1 s, request-timeout = 100 s, raft.snapshot-after-entries = 200 }
                groups { tally.bootstrap-expect = 3, desk.bootstrap-expect = 3 }
                regions.counters { expect-nodes = 3, shards = 2 }
                regions.bookings { expect-nodes = 3, shards = 1 }
                projections.takeover-after = 3 s
              }
              persistence {
                journal { plugin = akka.persistence.journal.sql, sql { {{plugin}} } }
                snapshot-store { plugin = akka.persistence.snapshot-store.sql, sql { {{plugin}} } }
              }
            }
            """).WithFallback(SmrDefaults.Config).WithFallback(SqlPersistence.DefaultConfiguration));
        Smr.Start("tally", Props.Create<Tally>());
        Smr.StartAggregates("counters", Props.Create<Counter>());
        _bookings = new BookingLoad(_system);
    }

    private Smr Smr => Smr.Get(_system);

    public async Task<string> Execute(string[] words)
    {
        if (words is ["levels"])
            return string.Join(';', await Task.WhenAll(Groups.Select(async group => (await Smr.Client(group).Status()).FeatureLevel)));
        await (words switch
        {
            ["start", ..] => Task.CompletedTask,
            ["join"] => Until("the node is ready", async () => await Smr.FindRolloutObstacle() is null && Groups.All(IsLocal)),
            ["write", var round] => Write(int.Parse(round)),
            ["repair", var rounds] => _bookings.Repair(int.Parse(rounds)),
            ["purge", var rounds] => _bookings.Purge(int.Parse(rounds)),
            ["shut-down"] => CoordinatedShutdown.Get(_system).Run(CoordinatedShutdown.ClusterLeavingReason.Instance),
            _ => throw new ArgumentException($"Unknown command: {string.Join(' ', words)}"),
        });
        return "done";
    }

    private bool IsLocal(string group) => Smr.Groups.Any(one => one.Name == group && one.HasReplica);

    private Task Write(int round) => Task.WhenAll(UpTo(Lanes).Select(lane => Write($"lane{lane}", round)).Append(_bookings.Write(round)));

    /// <summary>Each lane gets one command in each round, so a lost or repeated one changes its count.</summary>
    private async Task Write(string lane, int round)
    {
        var tally = Smr.Client("tally");
        var counters = Smr.Aggregates("counters");
        int[] counts =
        [
            (await tally.ExecuteWithKey<int>(new Count(lane), $"{lane} {round}")).ValueOrThrow(),
            (await counters.Execute<int>(lane, new Count(lane), new() { Key = $"{round}" })).ValueOrThrow(),
            (await tally.Query<Counts>(new GetState())).ValueOrThrow().OfLanes[lane],
        ];
        if (counts.Any(count => count != round))
            throw new InvalidOperationException($"In round {round}, {lane} has the counts {Show(counts)}.");
    }
}

public sealed record Count(string Lane);
public sealed record Counted;
public sealed record Total(int Value);
public sealed record Counts(ImmutableSortedDictionary<string, int> OfLanes);

public sealed class Tally : StateMachineActor
{
    private ImmutableSortedDictionary<string, int> _counts = ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal);

    public Tally()
    {
        Command<Count>(count =>
        {
            _counts = _counts.SetItem(count.Lane, _counts.GetValueOrDefault(count.Lane) + 1);
            return _counts[count.Lane];
        });
        Query<GetState>(_ => new Counts(_counts));
        Snapshot(() => new Counts(_counts), saved => _counts = saved.OfLanes);
    }
}

public sealed class Counter : Aggregate<Total>
{
    public Counter()
    {
        Command<Count>((_, _) => Persist(new Counted()).Reply(after => after.Value));
        Event<Counted>((total, _) => new Total(total.Value + 1));
    }
}
