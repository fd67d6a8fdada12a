using Akka.Configuration;
using Akka.Smr.Model.Settings;

namespace Akka.Smr;

/// <summary>The node-wide settings of the plugin, <c>akka.smr</c>. For the settings of a group, see <see cref="GroupSettings"/>.</summary>
public sealed record SmrSettings
{
    /// <summary>
    /// The member name of this node in all groups. If empty, the name that a group's static list has for the node's address is used, or
    /// else its host and port.
    /// </summary>
    public string NodeName { get; init; } = "";

    /// <summary>
    /// The zone of this node, such as a rack or a data centre. If empty, it is the node's first cluster role that starts with
    /// the setting <c>zone-role</c>.
    /// </summary>
    public string Zone { get; init; } = "";

    /// <summary>The prefix of the cluster roles that name zones. If empty, roles are ignored.</summary>
    internal string ZoneRole { get; init; } = NodeZone.DefaultRolePrefix;

    /// <summary>
    /// The seed of all random numbers in the plugin, for simulations. It is combined with the node's address and start time. If empty, the
    /// operating system provides the seeds.
    /// </summary>
    internal string RandomSeed { get; init; } = "";

    /// <summary>
    /// The feature level at which this node holds its groups, so that an upgrade can be rolled back; zero for none. It is read from
    /// <c>akka.smr-upgrade.hold-feature-level</c>.
    /// </summary>
    public int HeldFeatureLevel { get; private init; }

    /// <summary>If true, loading the extension calls <c>SmrGarbageCollection.UseLowLatency</c>, which affects the whole process.</summary>
    internal bool LowLatencyGc { get; init; }

    /// <summary>If true, groups that name their state machine in HOCON start when the extension is loaded.</summary>
    internal bool AutoStart { get; init; } = true;

    /// <summary>
    /// The maximum time for which a leaving node waits for its replicas to transfer leadership and for its pending requests to complete.
    /// </summary>
    internal TimeSpan HandOverTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The maximum time for which a stopping node waits for its replicas to take snapshots. Zero disables them.</summary>
    internal TimeSpan StopSnapshotTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>If no Akka cluster has formed after this time, the leader's node starts one for all nodes. Zero disables this.</summary>
    internal TimeSpan FormClusterAfter { get; init; }

    /// <summary>The interval of the liveness probe, which checks that another node still leads its quiesced groups.</summary>
    internal TimeSpan PulseInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>A node that does not reply to liveness probes for this long is considered failed.</summary>
    /// <remarks>With the default, each group uses its minimum election timeout instead.</remarks>
    internal TimeSpan PulseTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Akka.Remote's messages about one unreachable node are logged at most once in this time. Zero logs all of them.</summary>
    internal TimeSpan UnreachableLogInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Selects the messages that this node compresses.</summary>
    public CompressionPolicy Compression { get; init; }

    /// <summary>Messages below this size are never compressed.</summary>
    internal int CompressionMinBytes { get; init; } = 1024;

    /// <summary>If true, the types that only the binding of <see cref="object"/> covers are stored and sent as JSON.</summary>
    internal bool JsonByDefault { get; init; }

    /// <summary>
    /// If true, the JSON of commands and queries may name only types that the state machine declares, and
    /// <see cref="AllowedPayloadTypes"/>. A non-empty list, and Akka's <c>encode-type-names = false</c>, have the same effect.
    /// </summary>
    internal bool RestrictPayloadTypes { get; init; }

    /// <summary>Further types that commands and queries may contain: full type names, or namespaces followed by <c>.*</c>.</summary>
    internal IReadOnlyList<string> AllowedPayloadTypes { get; init; } = [];

    /// <summary>The settings of the primary and the standby site.</summary>
    public SiteSettings Site { get; init; } = new();

    /// <summary>The schedule of the backups of the whole cluster.</summary>
    public ClusterBackupSettings Backup { get; init; } = new();

    /// <summary>The names of all groups that <c>akka.smr.groups</c> mentions, sorted.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>False for <c>form-cluster-after = auto</c>, with which a node reports that it has no way to join a cluster.</summary>
    internal bool IsFormClusterAfterExplicit { get; init; }

    /// <summary>The embedded reference configuration.</summary>
    internal static Config Reference { get; } = ConfigurationFactory.FromResource<SmrSettings>("Akka.Smr.reference.conf");

    /// <summary>
    /// Reads <c>akka.smr</c> from a complete configuration, falling back to the reference configuration. Throws a
    /// <see cref="ConfigurationException"/> that names the key if a value is malformed or a key is unknown.
    /// </summary>
    public static SmrSettings Create(Config config)
    {
        var whole = config.SafeWithFallback(Reference);
        KnownKeys.Check(whole);
        FeatureLevelHold.CheckPlace(whole);
        var reader = new SettingsReader(whole.GetConfig("akka.smr"), "akka.smr");
        var (restrictTypes, allowedTypes) = ReadPayloadTypes(whole);
        var formClusterAfter = reader.TimeOrAuto("form-cluster-after");
        return new SmrSettings
        {
            JsonByDefault = ReadJsonByDefault(whole),
            RestrictPayloadTypes = restrictTypes,
            AllowedPayloadTypes = allowedTypes,
            NodeName = reader.Text("node-name"),
            Zone = reader.Text("zone"),
            ZoneRole = reader.Text("zone-role"),
            RandomSeed = reader.Text("random-seed"),
            LowLatencyGc = reader.Switch("low-latency-gc"),
            HeldFeatureLevel = FeatureLevelHold.Read(whole),
            AutoStart = reader.Switch("auto-start"),
            HandOverTimeout = reader.Time("hand-over-timeout"),
            StopSnapshotTimeout = reader.Time("stop-snapshot-timeout"),
            FormClusterAfter = formClusterAfter ?? TimeSpan.Zero,
            IsFormClusterAfterExplicit = formClusterAfter is not null,
            PulseInterval = reader.Time("pulse-interval"),
            PulseTimeout = reader.Time("pulse-timeout"),
            UnreachableLogInterval = reader.Time("unreachable-log-interval"),
            Site = SiteSettingsParser.Read(whole),
            Backup = ReadBackup(reader.Section("backup")),
            Compression = reader.Choice<CompressionPolicy>("compression"),
            CompressionMinBytes = reader.Bytes("compression-min-bytes"),
            Groups = [.. whole.GetConfig("akka.smr.groups").AsEnumerable().Select(group => group.Key).Order(StringComparer.Ordinal)],
        };
    }

    /// <summary>Returns true if this node reads a reply or an event without a comparer that it lacks.</summary>
    internal static bool ToleratesUnknownComparers(Config config) =>
        "warn".Equals(config.GetString("akka.smr.group.lossy-state"), StringComparison.OrdinalIgnoreCase);

    private static ClusterBackupSettings ReadBackup(SettingsReader reader) => new()
    {
        Directory = reader.FilePath("directory"),
        Interval = reader.Time("interval"),
        Keep = reader.Count("keep"),
        ExplicitArchiveInterval = reader.TimeOrAuto("archive-interval"),
        Except = reader.Texts("except", example: "[\"cache\"]") is { Count: > 0 } names ? names.ToArray() : Array.Empty<string>(),
    };

    /// <summary>Reads <see cref="JsonByDefault"/>, which also applies in actor systems without the extension.</summary>
    internal static bool ReadJsonByDefault(Config config) =>
        new SettingsReader(config.SafeWithFallback(Reference).GetConfig("akka.smr"), "akka.smr").Switch("json-by-default");

    /// <summary>Reads the two settings of payload types, which also apply in actor systems without the extension.</summary>
    internal static (bool Restrict, IReadOnlyList<string> Allowed) ReadPayloadTypes(Config config)
    {
        var reader = new SettingsReader(config.SafeWithFallback(Reference).GetConfig("akka.smr"), "akka.smr");
        var names = reader.Texts("allowed-payload-types", example: "[\"Shop.Coupon\", \"Shop.Messages.*\"]");
        foreach (var name in names)
        {
            var stem = name.EndsWith(".*", StringComparison.Ordinal) ? name[..^2] : name;
            if (stem.Length == 0 || stem.AsSpan().ContainsAny("*,[ "))
            {
                throw new ConfigurationException(
                    $"akka.smr.allowed-payload-types contains \"{name}\". Write a full type name without its assembly, as in "
                    + "\"Shop.Coupon\", or a namespace followed by .*, as in \"Shop.Messages.*\".");
            }
        }

        return (reader.Switch("restrict-payload-types"), names.Count == 0 ? [] : names.ToArray());
    }
}
