using Akka.Actor;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Coordination.Tests.Store.UnreplicatedStore;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>Tests the store as a replicated state machine.</summary>
[Trait("Category", "Slow")]
public sealed class MachineTests
{
    [Fact]
    public void State_machine_is_deterministic() => DeterminismCheck.Of(Props.Create<CoordinationMachine>(),
    [
        new OpenSession { Id = 7, TimeToLiveMs = 5000, LockDelayMs = 1000 },
        new OpenSession { TimeToLiveMs = 5000 },
        new PutRequest { Key = Bytes("a"), Value = Bytes("1"), Lease = 7 },
        new PutRequest { Key = Bytes("b"), Value = Bytes("2") },
        new PutRequest { Key = Bytes("b"), Value = Bytes("3"), PrevKv = true },
        new PutRequest { Key = Bytes("b"), Value = Bytes("3"), Lease = 8 },
        new PutNext { Prefix = Bytes("queue/"), Value = Bytes("x") },
        new DeleteRangeRequest { Key = Bytes("b") },
        new CompactionRequest { Revision = 4 },
        new RangeRequest { Key = Bytes("\0"), RangeEnd = Bytes("\0") },
        new ReadChanges { AfterRevision = 4, WithPrevious = true, Spans = { Span("\0", "\0") } },
        new KeepAlive { Ids = { 7, 9 } },
        new CloseSession { Id = 7 },
        new GetSessions { WithKeys = true },
    ]);

    [Fact]
    public void Keys_are_deleted_when_their_session_gets_no_keep_alive() => SimulatedCluster.Run<CoordinationMachine>(seeds: 2, cluster =>
    {
        cluster.Ask<Protos.Sessions>(new OpenSession { Id = 7, TimeToLiveMs = 5000 });
        cluster.Ask<PutResponse>(new PutRequest { Key = Bytes("mine"), Lease = 7 });
        cluster.RunFor(TimeSpan.FromSeconds(3));
        Assert.Single(cluster.Ask<Protos.Sessions>(new KeepAlive { Ids = { 7 } }).Sessions_);
        cluster.RunFor(TimeSpan.FromSeconds(3));
        Assert.Single(cluster.Ask<RangeResponse>(new RangeRequest { Key = Bytes("mine") }).Kvs);
        cluster.Kill(cluster.Leader());
        cluster.RunFor(TimeSpan.FromSeconds(20));
        Assert.Empty(cluster.Ask<RangeResponse>(new RangeRequest { Key = Bytes("mine") }).Kvs);
    }, new SimulatedClusterSettings { Config = CoordinationSettings.Reference });
}
