namespace Akka.Smr.TestKit.Clusters;

/// <summary>The words in a <see cref="Timeline"/> for the faults that both a script and the nemesis inject.</summary>
internal static class FaultNames
{
    public const string Kill = "is killed";
    public const string PowerCut = "loses power";
    public const string Pause = "is paused";
    public const string Partition = "is partitioned";
}
