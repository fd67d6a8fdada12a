using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Smr.Hosting;

namespace Akka.Smr.Persistence.Hosting;

/// <summary>
/// The options of a replicated journal. A null option keeps the value from HOCON: <c>akka.smr.groups.NAME</c>, falling back to
/// <c>akka.smr.group</c>.
/// </summary>
public sealed class ReplicatedJournalOptions
{
    private readonly Dictionary<string, (Type Adapter, Type[] Events)> _adapters = new(StringComparer.Ordinal);

    /// <inheritdoc cref="ReplicatedActorProxyOptions.Members"/>
    public string[]? Members { get; set; }

    /// <summary>
    /// The folder in which a member keeps its copy of the journal. It is created if missing. It must be on a persistent disk and used by
    /// this node only. Null uses <c>akka.persistence.log.folder</c>. A node that is not a member stores nothing.
    /// </summary>
    public string? DataFolder { get; set; }

    /// <inheritdoc cref="ReplicatedActorOptions.NodeName"/>
    public string? NodeName { get; set; }

    /// <summary>
    /// Lets nodes without lasting names or disks come and go. It needs <see cref="BootstrapExpect"/>, <see cref="DataFolder"/> and
    /// <see cref="BackupDirectory"/>.
    /// </summary>
    public bool? FollowCluster { get; set; }

    /// <inheritdoc cref="ReplicatedActorOptions.LeaderZone"/>
    public string? LeaderZone { get; set; }

    /// <inheritdoc cref="GroupSettings.FollowerReplies"/>
    public bool? FollowerReplies { get; set; }

    /// <inheritdoc cref="GroupSettings.CommitQuorum"/>
    public int? CommitQuorum { get; set; }

    /// <inheritdoc cref="ReplicatedActorOptions.Bootstrap"/>
    public BootstrapMode? Bootstrap { get; set; }

    /// <inheritdoc cref="ReplicatedActorOptions.RestoreFrom" />
    public string? RestoreFrom { get; set; }

    /// <summary>The time to restore from the archive that <see cref="RestoreFrom"/> names: <c>restore-at</c>.</summary>
    public DateTimeOffset? RestoreAtTime { get; set; }

    /// <inheritdoc cref="ReplicatedActorProxyOptions.BootstrapExpect"/>
    public int? BootstrapExpect { get; set; }

    /// <inheritdoc cref="ReplicatedActorProxyOptions.Role"/>
    public string? Role { get; set; }

    /// <inheritdoc cref="ReplicatedActorProxyOptions.ServiceName"/>
    public string? ServiceName { get; set; }

    /// <inheritdoc cref="ReplicatedActorProxyOptions.PortName"/>
    public string? PortName { get; set; }

    /// <inheritdoc cref="ReplicatedActorProxyOptions.DiscoveryTimeout"/>
    public TimeSpan? DiscoveryTimeout { get; set; }

    /// <summary>
    /// The time for which a write or recovery waits for the journal before its actor stops. The default is 20 s. Keep it below
    /// Akka.Persistence's <c>recovery-event-timeout</c>, which is 30 s.
    /// </summary>
    public TimeSpan? RequestTimeout { get; set; }

    /// <inheritdoc cref="ReplicatedActorProxyOptions.BackupDirectory"/>
    public string? BackupDirectory { get; set; }

    /// <inheritdoc cref="ReplicatedActorProxyOptions.BackupInterval"/>
    public TimeSpan? BackupInterval { get; set; }

    /// <inheritdoc cref="ReplicatedActorProxyOptions.BackupsToKeep"/>
    public int? BackupsToKeep { get; set; }

    /// <summary>
    /// How often the log is archived in <see cref="BackupDirectory"/>, so that a time can be restored. By default, only folders that follow
    /// the cluster are archived, every 10 s.
    /// </summary>
    public TimeSpan? BackupArchiveInterval { get; set; }

    /// <inheritdoc cref="ReplicatedActorProxyOptions.HealthChecks"/>
    public bool HealthChecks { get; set; } = true;

    /// <inheritdoc cref="ReplicatedActorOptions.InMemory"/>
    public bool InMemory { get; set; }

    /// <summary>
    /// Makes this the journal and snapshot store of all persistent actors that name no other. Null does so for the name "journal" only,
    /// and fails the start if that would replace a durable journal or snapshot store of the application.
    /// </summary>
    public bool? IsDefault { get; set; }

    /// <summary>Adds an event adapter, for example one that tags events. It applies to writes, recoveries and queries.</summary>
    /// <typeparam name="TAdapter">
    /// An <see cref="IEventAdapter"/>, <see cref="IWriteEventAdapter"/> or <see cref="IReadEventAdapter"/>. Its constructor takes no
    /// parameters, or the <c>ExtendedActorSystem</c>.
    /// </typeparam>
    /// <param name="eventTypes">The events to which it applies, including their subtypes.</param>
    /// <returns>These options.</returns>
    /// <exception cref="ArgumentException">The type is not an event adapter, or there are no event types.</exception>
    public ReplicatedJournalOptions WithEventAdapter<TAdapter>(params Type[] eventTypes)
    {
        ArgumentNullException.ThrowIfNull(eventTypes);
        var adapter = typeof(TAdapter);
        if (!adapter.IsAssignableTo(typeof(IWriteEventAdapter)) && !adapter.IsAssignableTo(typeof(IReadEventAdapter)))
            throw new ArgumentException($"{adapter} is not an event adapter. Implement IWriteEventAdapter or IReadEventAdapter.");
        if (eventTypes.Length == 0)
            throw new ArgumentException($"Name the types of the events to which {adapter} applies.", nameof(eventTypes));
        _adapters.Add($"smr-adapter-{_adapters.Count + 1}", (adapter, [.. eventTypes]));
        return this;
    }

    /// <summary>Returns the options of the journal's group.</summary>
    internal ReplicatedActorOptions ToGroupOptions() => new()
    {
        Members = Members,
        DataFolder = DataFolder,
        NodeName = NodeName,
        FollowCluster = FollowCluster,
        LeaderZone = LeaderZone,
        FollowerReplies = FollowerReplies,
        CommitQuorum = CommitQuorum,
        Bootstrap = Bootstrap,
        RestoreFrom = RestoreFrom,
        RestoreAtTime = RestoreAtTime,
        BootstrapExpect = BootstrapExpect,
        Role = Role,
        ServiceName = ServiceName,
        PortName = PortName,
        DiscoveryTimeout = DiscoveryTimeout,
        RequestTimeout = RequestTimeout,
        BackupDirectory = BackupDirectory,
        BackupInterval = BackupInterval,
        BackupsToKeep = BackupsToKeep,
        BackupArchiveInterval = BackupArchiveInterval,
        HealthChecks = HealthChecks,
        InMemory = InMemory,
    };

    /// <summary>Returns the event adapters as settings of a journal plugin.</summary>
    internal Config AdaptersOf(string pluginId)
    {
        var adapters = new HoconSection($"{pluginId}.event-adapters");
        foreach (var (name, (adapter, _)) in _adapters)
            adapters.Add(name, adapter.AssemblyQualifiedName);
        var bindings = new HoconSection($"{pluginId}.event-adapter-bindings");
        foreach (var names in _adapters.SelectMany(static entry => entry.Value.Events, static (entry, type) => (entry.Key, Type: type))
            .GroupBy(static binding => binding.Type, static binding => binding.Key))
        {
            bindings.Add($"\"{names.Key.AssemblyQualifiedName}\"", names.ToArray());
        }

        return _adapters.Count == 0 ? Config.Empty : adapters.ToConfig().WithFallback(bindings.ToConfig());
    }
}
