using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests the exchange of digests at agreed indexes. A diverged member is reported on every node and stops serving.</summary>
[Hazard(59)]
[Trait("Category", "Slow")]
public sealed class DivergenceTests : PeeredTest
{
    [Fact]
    public void Diverged_replica_stops_when_two_other_members_agree()
    {
        ExpectError("The state machine is not deterministic");
        ExpectError("out of service (Diverged)");
        var (report, replica) = BeginAndApply();
        var others = Other(report);

        N2.Tell(others with { Member = "n2" });
        N3.Tell(others with { Member = "n3" });

        Assert.Equal("n1", Event<SmrDiverged>(diverged => diverged.Member == "n1").Member);
        var status = AwaitStatus(replica, seen => seen.Role == "Stopped");
        Assert.Equal(ReplicaFault.Diverged, status.FaultKind);
        Assert.Equal(ReplyKind.Refused, Read(replica, new GetTotal(), ReadConsistency.Local).Kind);
    }

    [Fact]
    public void Divergence_of_another_member_is_reported_and_the_replica_stays_healthy()
    {
        ExpectError("the state of member n3 differs");
        AllowError("the state of member n1 differs");
        var (report, replica) = BeginAndApply();

        N2.Tell(report with { Member = "n2" });
        N3.Tell(Other(report) with { Member = "n3" });

        Assert.Equal(10, Event<SmrDiverged>(diverged => diverged.Member == "n3").Index);
        Assert.True(Status(replica).IsHealthy);
    }

    [Fact]
    public void Digests_of_other_indexes_or_unknown_members_are_ignored()
    {
        var (report, replica) = BeginAndApply();
        foreach (var member in new[] { "n2", "n3" })
            N2.Tell(Other(report) with { Member = member, Applied = new LogIndex(20) });
        N2.Tell(Other(report) with { Member = "n8" });
        N2.Tell(Other(report) with { Member = "n9" });

        Assert.True(N2.ExpectSilence().IsHealthy);
        Assert.Equal("Follower", Status(replica).Role);
    }

    private static DigestReport Other(DigestReport report) => report with { Chain = report.Chain.ToArray().Reverse().ToArray() };

    private (DigestReport Report, Akka.Actor.IActorRef Replica) BeginAndApply()
    {
        var replica = StartFollower(Settings with { DigestIntervalEntries = 10 });
        var pay = UserPayload.Encode(Sys.Serialization, new Pay(1));
        N2.Append(1, EntryId.Zero, 12, [.. Enumerable.Range(1, 12).Select(i => CommandEntry(i, 1, pay))]);
        N2.Skip<AppendResponse>();
        var report = N2.Expect<DigestReport>();
        Assert.Equal(("n1", 10), (report.Member, report.Applied.Value));
        Assert.Equal(report.Chain.ToArray(), N3.Expect<DigestReport>().Chain.ToArray());
        return (report, replica);
    }
}
