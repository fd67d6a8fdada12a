using Akka.Configuration;
using Akka.Smr.Hosting;

namespace Akka.Smr.Aggregates.Hosting;

/// <summary>
/// The options with which a node without aggregates finds a region. A null option keeps the value from HOCON: <c>akka.smr.regions.NAME</c>,
/// falling back to <c>akka.smr.region</c>, which has more settings.
/// </summary>
public class AggregatesProxyOptions
{
    /// <summary>
    /// The nodes that bootstrap the region, each as a name and an actor system address: <c>"n1=akka.tcp://shop@10.0.0.1:4051"</c>. Use the
    /// same list on all nodes.
    /// </summary>
    public string[]? Members { get; set; }

    /// <summary>
    /// An alternative to <see cref="Members"/> that requires Akka.Cluster: the region starts when this many cluster nodes are present.
    /// Prefer a list, which prevents two partitions of a cluster from each bootstrapping a region.
    /// </summary>
    public int? ExpectNodes { get; set; }

    /// <summary>
    /// Lets nodes without lasting names or disks come and go. Set it on all nodes, with <see cref="ExpectNodes"/>. Those that host
    /// aggregates also need a journal on PostgreSQL, or <see cref="AggregatesOptions.DataFolder"/> and <see cref="BackupDirectory"/>.
    /// </summary>
    public bool? FollowCluster { get; set; }

    /// <summary>Only nodes with this Akka.Cluster role host aggregates.</summary>
    public string? Role { get; set; }

    /// <summary>
    /// The time for which a request is retried before it completes with the outcome known so far; 10 ms to 10 m. The default is 4 s.
    /// </summary>
    public TimeSpan? RequestTimeout { get; set; }

    /// <inheritdoc cref="GroupSettings.FollowerReplies"/>
    public bool? FollowerReplies { get; set; }

    /// <summary>The name of the replicated journal into which the region's events are archived. Use the same name on all nodes.</summary>
    public string? History { get; set; }

    /// <summary>The directory to which this node writes scheduled backups. Nodes that share the directory take each backup once.</summary>
    public string? BackupDirectory { get; set; }

    /// <summary>The interval of scheduled backups; 1 s to 366 d. The default is one day.</summary>
    public TimeSpan? BackupInterval { get; set; }

    /// <summary>The number of scheduled backups to keep. The default is 7.</summary>
    public int? BackupsToKeep { get; set; }

    /// <summary>
    /// How often the log is archived in <see cref="BackupDirectory"/>, so that a time can be restored. By default, only folders that follow
    /// the cluster are archived, every 10 s.
    /// </summary>
    public TimeSpan? BackupArchiveInterval { get; set; }

    /// <summary>
    /// Enables two health checks. <c>akka.smr.regions.NAME.live</c>, tagged "live", fails if the process should be restarted.
    /// <c>akka.smr.regions.NAME.ready</c>, tagged "ready", passes if the coordinator group has a leader, and every replica on this node has
    /// a leader and is up to date. The application must call <c>AddHealthChecks()</c> to expose them. The default is true.
    /// </summary>
    public bool HealthChecks { get; set; } = true;

    /// <summary>Converts the options to HOCON under the region's name.</summary>
    internal virtual Config ToConfig(string region)
    {
        var section = new HoconSection($"akka.smr.regions.\"{region}\"");
        section.Add("members", Members);
        section.Add("expect-nodes", ExpectNodes);
        section.Add("role", Role);
        section.Add("history", History);
        section.Add("group.follow-cluster", FollowCluster);
        section.Add("group.request-timeout", RequestTimeout);
        section.Add("group.follower-replies", FollowerReplies);
        section.Add("group.backup.directory", BackupDirectory);
        section.Add("group.backup.interval", BackupInterval);
        section.Add("group.backup.keep", BackupsToKeep);
        section.Add("group.backup.archive-interval", BackupArchiveInterval);
        WriteTo(section);
        return section.ToConfig();
    }

    private protected virtual void WriteTo(HoconSection section)
    {
    }
}
