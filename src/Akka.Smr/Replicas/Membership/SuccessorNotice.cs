using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Membership;

/// <summary>The leader's part in adding a replica that has the log of an earlier epoch. That replica decides whether to drop it.</summary>
internal static class SuccessorNotice
{
    public static GroupExists For(GroupId earlier, IReplicaIncarnation incarnation) =>
        new(incarnation.Host.Settings.Name, incarnation.Core.Group, LogIndex.Zero) { Ancestry = incarnation.Ancestry.For(earlier) };

    /// <summary>Explains why a replica that still has its log is not added, with the remedy.</summary>
    public static string DescribeRefusal(BootstrapHello hello) =>
        $"{MemberNames.NameOf(hello.Self)} keeps its data from before a recovery or promotion, which may include commands or events that "
        + "this group lacks. Its status says why. Copy its storage if you need them. Then call SmrClient.DiscardSupersededReplica with "
        + $"{MemberNames.AddressOf(hello.Self)}, and add it again.";
}
