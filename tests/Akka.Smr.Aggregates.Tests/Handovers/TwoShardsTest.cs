using Akka.Actor;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Examples;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Handovers;

/// <summary>Runs handovers between two shards, one request at a time.</summary>
public abstract class TwoShardsTest
{
    private readonly ActorSystem _system;

    protected TwoShardsTest(OneSystem one)
    {
        _system = one.System;
        (One, Two) = Shards<Account>();
    }

    private protected LoggedShard One { get; set; }

    private protected LoggedShard Two { get; set; }

    private protected List<(int Shard, object Request)> Sent { get; } = [];

    private protected long LastHandover { get; private set; }

    private protected (LoggedShard, LoggedShard) Shards<T>()
        where T : AggregateBase => (new LoggedShard(_system, Props.Create<T>(), 1), new LoggedShard(_system, Props.Create<T>(), 2));

    private protected LoggedShard Shard(int number) => number == 1 ? One : Two;

    private protected HandoverProtocol StartHandover(string id, int from = 1) =>
        new(new RegionHandover(++LastHandover, from, 3 - from, [Slices.Of(id)]), chunkBytes: 150);

    /// <summary>Starts a handover and runs it until the slice is out of service.</summary>
    private protected HandoverProtocol RunUntilOutOfService(string id)
    {
        var protocol = StartHandover(id);
        Until(protocol, _ => One.Tell(new GetSliceOwner(Slices.Of(id))) is WrongShard(0, _));
        return protocol;
    }

    private protected IReadOnlyList<int> Finish(HandoverProtocol protocol)
    {
        Until(protocol, _ => false);
        return protocol.Outcome!.Slices;
    }

    private protected void Until(HandoverProtocol protocol, Predicate<object> isNext)
    {
        while (!isNext(protocol.Next.Request) && protocol.Outcome is null)
        {
            Assert.InRange(Sent.Count, 0, 2000);
            Sent.Add(protocol.Next);
            var reply = Shard(protocol.Next.Shard).Tell(protocol.Next.Request);
            if (reply is Exception failed)
                protocol.Fail(failed.Message);
            else
                protocol.OnReply(reply);
        }
    }
}
