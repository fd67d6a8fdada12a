using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Membership;

/// <summary>The leader's part in adding a replica that has the log of an earlier epoch. That replica decides whether to drop it.</summary>
internal static class SuccessorNotice
{
    public static GroupExists For(GroupId earlier, IReplicaIncarnation incarnation)
    {
        var ancestry = incarnation.Ancestry.For(earlier);
        var ending = ancestry.ForkAfter(earlier) is >= 0 and var at ? ancestry.Forks[at] : null;
        return new GroupExists(incarnation.Host.Settings.Name, incarnation.Core.Group, LogIndex.Zero)
        {
            Ancestry = ancestry,
            Kept = ending is { Kept: null, IsMerged: false, Gap: var gap } && ancestry.Events == EventCoverage.Complete
                ? new EntryId(new LogIndex(gap.After), new Term(gap.AfterTerm))
                : default,
        };
    }

    /// <summary>Explains why a replica that still has its log is not added, with the remedy.</summary>
    public static string DescribeRefusal(BootstrapHello hello) =>
        $"{MemberNames.NameOf(hello.Self)} keeps its data from before a recovery or promotion, which may include commands or events that "
        + "this group lacks. Its status says why. Copy its storage if you need them. Then call SmrClient.DiscardSupersededReplica with "
        + $"{MemberNames.AddressOf(hello.Self)}, and add it again.";
}
