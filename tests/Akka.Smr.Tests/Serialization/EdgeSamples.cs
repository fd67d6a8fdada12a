using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Values.Names;
using static Akka.Smr.Tests.Serialization.Samples;

namespace Akka.Smr.Tests.Serialization;

/// <summary>The part of <see cref="Samples.All"/> with optional fields that are present but empty, and values of various lengths.</summary>
internal static class EdgeSamples
{
    public static IEnumerable<object> All =>
    [
        new GroupDescription("", [default(HandledType) with { TypeName = "" }], [""], "", int.MaxValue) { Fault = "" },
        new DescribeGroup(""),
        new LeaderKnown("größe", long.MaxValue, "n", ""),
        new SnapshotChunk(default, default, default, default, 0, default),
        new SnapshotChunkReceived(default, default, default, default, 0, false),
        new DigestReport("", LogIndex.Zero, default),
        new CheckCommandSupport(Group, -1, new byte[200]),
        new CommandSupportResponse(Group, Bob, -1, new string('ß', 100)),
        new BootstrapHello(
            "bank",
            new Member(Identity.None, MemberRole.OutgoingVoter, MemberKind.Full, Member.MaxPriority, new string('a', 200)),
            false,
            Group),
        new BootstrapCompleted(
            "", new SnapshotMeta(default, default, Raft.Membership.Configuration.Create([]), default, -1, default, 0, 0)),
        new GetIdentity(""),
        new GetGroupId("", default, ""),
        new StatusReport(new GroupStatus
        {
            Group = "größe",
            Node = "",
            Role = "Follower",
            Term = long.MaxValue,
            Leader = "",
            CommitIndex = -1,
            Members = [new GroupMember("", "", ""), new GroupMember("n1", new string('a', 200), "witness")],
            Fault = "",
            SnapshotFault = "",
            Lease = new LeaseTerms(TimeSpan.Zero, TimeSpan.Zero),
        }),
        new DigestAnswer(new StateDigest(-1, "", "", "")),
        new GetLog(LogIndex.Zero, new LogIndex(long.MaxValue)),
        new LogDescription([]),
        new LogDescription([new LogLine(0, 0, "", 0), new LogLine(-1, long.MaxValue, new string('c', 200), 1)]),
        new TransferLeadership(""),
        new ChangeMembership(MembershipStep.Add, "", ""),
        new ChangeLease(new LeaseTerms(TimeSpan.Zero, TimeSpan.FromTicks(1))),
        new AdministrationDone(false, false, new string('e', 200), ""),
        StorageIdentity.Of("größe", Bob),
        HighWaterMark.Of(default, long.MaxValue),
        new SnapshotPiece(default),
        new SnapshotManifest(Snapshot, []),
        new SnapshotManifest(Snapshot, [default, new PieceSummary(int.MaxValue, 1)]),
    ];
}
