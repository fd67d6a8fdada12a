using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that a replica whose log contains a pending state machine version change does not report its handled types yet.</summary>
public sealed class RecordedVersionTests : PeeredTest
{
    [Fact]
    [Hazard(60)]
    public void Handled_types_are_withheld_until_a_version_entry_is_applied_or_overwritten()
    {
        var replica = StartFollower();
        AwaitCondition(() => Described(replica).Handled.Count > 0, TimeSpan.FromSeconds(30));
        N2.Append(
            1,
            EntryId.Zero,
            1,
            Command(1, 1),
            new Entry(new EntryId(new LogIndex(2), new Term(1)), EntryKind.MachineVersion, 2, 0, VersionChange.Encode(2)));
        N2.FishBody<AppendResponse>(response => response.Success);

        StopReplica(replica);
        replica = StartReplica(Settings);
        N2.ConnectToRef(replica);
        AwaitStatus(replica, status => status is { Role: "Follower", LastLogIndex: 2 });
        Assert.Empty(Described(replica).Handled);

        // The version entry was never committed, and a later leader overwrites it.
        N2.Append(2, new EntryId(new LogIndex(1), new Term(1)), 2, Command(2, 2));
        AwaitStatus(replica, status => status.AppliedIndex == 2);
        Assert.NotEmpty(Described(replica).Handled);
    }

    private GroupDescription Described(IActorRef replica) => Ask<GroupDescription>(replica, new DescribeGroup(Name));

    private Entry Command(long index, long term) => CommandEntry(index, term, UserPayload.Encode(Sys.Serialization, new Pay(1)));
}
