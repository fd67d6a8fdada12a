using Akka.Configuration;

namespace Akka.Smr.Hosting;

/// <summary>
/// The options with which a node without a replica finds a replicated actor. A null option keeps the value from HOCON:
/// <c>akka.smr.groups.NAME</c>, falling back to <c>akka.smr.group</c>.
/// </summary>
public class ReplicatedActorProxyOptions
{
    /// <summary>
    /// The 1 to 7 members, each as a name and an actor system address: <c>"n1=akka.tcp://bank@10.0.0.1:4051"</c>. Use the same list on all
    /// nodes. Hosts may be DNS names. If <see cref="ServiceName"/> provides the addresses, list only the names.
    /// </summary>
    public string[]? Members { get; set; }

    /// <summary>
    /// An alternative to <see cref="Members"/> that requires Akka.Cluster: this many of the oldest cluster nodes, 1 to 7, bootstrap the
    /// group. Prefer a list, which prevents two partitions of a cluster from each bootstrapping a group.
    /// </summary>
    public int? BootstrapExpect { get; set; }

    /// <summary>With <see cref="BootstrapExpect"/>, only nodes with this Akka.Cluster role are counted and run a replica.</summary>
    public string? Role { get; set; }

    /// <summary>
    /// The Akka.Discovery service whose endpoints are the members' addresses, resolved with <c>akka.discovery.method</c>. On member nodes,
    /// <see cref="Members"/> must still list the names, because a group needs a fixed membership. An endpoint's host must start with the
    /// member's name, as <c>bank-0.bank.default.svc.cluster.local</c> does with <c>bank-0</c>.
    /// </summary>
    public string? ServiceName { get; set; }

    /// <summary>The name of the endpoints' port, for discovery methods that return several.</summary>
    public string? PortName { get; set; }

    /// <summary>
    /// The time that start-up waits for <see cref="ServiceName"/> to resolve all members, or one member for a proxy. After that, a member
    /// starts without the rest. The default is 10 s.
    /// </summary>
    public TimeSpan? DiscoveryTimeout { get; set; }

    /// <summary>
    /// The time for which a request is retried before it completes with the outcome known so far; 10 ms to 10 m. The default is 4 s.
    /// </summary>
    public TimeSpan? RequestTimeout { get; set; }

    /// <inheritdoc cref="GroupSettings.FollowerReplies"/>
    public bool? FollowerReplies { get; set; }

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

    /// <summary>The consistency of queries that do not specify one. The default is linearizable.</summary>
    public ReadConsistency? Read { get; set; }

    /// <summary>
    /// Enables two health checks. <c>akka.smr.NAME.live</c>, tagged "live", fails if the process should be restarted.
    /// <c>akka.smr.NAME.ready</c>, tagged "ready", passes if there is a leader and this node's replica, if any, is up to date. The
    /// application must call <c>AddHealthChecks()</c> to expose them. The default is true.
    /// </summary>
    public bool HealthChecks { get; set; } = true;

    /// <summary>Converts the options to HOCON under the group's name.</summary>
    internal virtual Config ToConfig(string groupName)
    {
        var section = new HoconSection($"akka.smr.groups.\"{groupName}\"");
        WriteTo(section);
        return section.ToConfig();
    }

    private protected virtual void WriteTo(HoconSection section)
    {
        if (ServiceName is null)
            section.Add("members", Members);
        section.Add("bootstrap-expect", BootstrapExpect);
        section.Add("role", Role);
        section.Add("request-timeout", RequestTimeout);
        section.Add("follower-replies", FollowerReplies);
        section.Add("backup.directory", BackupDirectory);
        section.Add("backup.interval", BackupInterval);
        section.Add("backup.keep", BackupsToKeep);
        section.Add("backup.archive-interval", BackupArchiveInterval);
        section.Add("read", Read);
    }
}
