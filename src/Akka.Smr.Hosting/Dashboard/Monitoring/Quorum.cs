namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>Computes a group's remaining fault tolerance.</summary>
internal static class Quorum
{
    /// <summary>
    /// Returns how many more healthy voters may fail before the group stops accepting writes. In a joint configuration, both halves need a
    /// majority.
    /// </summary>
    public static int MayFail(IReadOnlyList<MemberReport> members)
    {
        var margin = Margin(static said => said.Healthy);

        // A healthy leader still commits with diverged or stuck followers. They cannot take over, so they add no tolerance.
        return margin < 0 && Margin(static said => said.Replicates) >= 0
            && members.Any(static member => member is { Answers: true, Said: { Healthy: true, Role: "Leader" } })
            ? 0
            : margin;

        int Margin(Predicate<ReplicaView> counts) => Math.Min(Of("incoming", counts), Of("outgoing", counts));

        int Of(string half, Predicate<ReplicaView> counts)
        {
            var voters = members.Where(member => member.Kind is "voter" or "witness" || member.Kind == half).ToArray();
            return voters.Count(member => member is { Answers: true, Said: { } said } && counts(said)) - ((voters.Length / 2) + 1);
        }
    }
}
