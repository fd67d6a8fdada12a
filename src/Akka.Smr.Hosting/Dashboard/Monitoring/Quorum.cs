namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>Counts who is needed.</summary>
internal static class Quorum
{
    /// <summary>How many more of those who take part may fail before the group stops to write. While it changes, both halves must have a majority.</summary>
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
