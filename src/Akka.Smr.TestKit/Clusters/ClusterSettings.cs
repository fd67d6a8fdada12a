using Akka.Configuration;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// The additional settings of a simulated cluster's nodes. Low thresholds make a short run cover what otherwise takes a long time: log
/// compaction, replicas that start from snapshots, and digest comparisons.
/// </summary>
internal static class ClusterSettings
{
    private static readonly Config LowThresholds = ConfigurationFactory.ParseString("""
        akka.smr.group {
          raft { snapshot-after-entries = 60, trailing-entries = 10 }
          digest-interval-entries = 100
        }
        """);

    public static Config For(Config? userConfig) => (userConfig ?? Config.Empty).WithFallback(LowThresholds);
}
