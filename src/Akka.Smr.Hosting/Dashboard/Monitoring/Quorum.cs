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
        return Math.Min(Of("incoming"), Of("outgoing"));

        int Of(string half)
        {
            var voters = members.Where(member => member.Kind is "voter" or "witness" || member.Kind == half).ToArray();
            return voters.Count(member => member is { Answers: true, Said.Healthy: true }) - ((voters.Length / 2) + 1);
        }
    }
}
