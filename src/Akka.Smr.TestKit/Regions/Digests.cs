namespace Akka.Smr.TestKit.Regions;

/// <summary>Compares the digests of one group's replicas, which need not be at the same index while timers keep writing.</summary>
internal static class Digests
{
    /// <summary>Returns false if there are three or more replicas, and no two of them are at one index.</summary>
    public static bool AreComparable(IReadOnlyList<StateDigest> digests) =>
        digests.Count < 3 || digests.DistinctBy(static digest => digest.AppliedIndex).Count() < digests.Count;

    /// <summary>Returns true if the replicas that are at one index have equal digests.</summary>
    public static bool Agree(IReadOnlyList<StateDigest> digests) =>
        digests.GroupBy(static digest => digest.AppliedIndex).All(static same => same.Distinct().Count() == 1);
}
