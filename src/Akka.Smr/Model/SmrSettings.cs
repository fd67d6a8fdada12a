using Akka.Configuration;
using Akka.Smr.Model.Settings;

namespace Akka.Smr;

/// <summary>The settings of the plugin on one node, <c>akka.smr</c>; those of the groups are apart, see <see cref="GroupSettings"/>.</summary>
public sealed record SmrSettings
{
    /// <summary>The name of this node's member in all groups; empty for the name that a group's static list gives to the node's own address, or else its host and port.</summary>
    public string NodeName { get; init; } = "";

    /// <summary>What all chance in the plugin is computed from; empty for the operating system's. For simulation: it is mixed with the node's address and the moment of its start.</summary>
    public string RandomSeed { get; init; } = "";

    /// <summary>Whether groups that name their state machine in HOCON start when the extension is loaded.</summary>
    public bool AutoStart { get; init; } = true;

    /// <summary>How long a node that leaves waits for its replicas to hand leadership over, and for its requests under way to be answered.</summary>
    public TimeSpan HandOverTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Without a cluster for so long, the leader's node founds one and the others join it; zero for never.</summary>
    public TimeSpan FormClusterAfter { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How often a node asks another one whether it still leads the groups that sleep.</summary>
    public TimeSpan PulseInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>After this time without an answer the other node is held for lost.</summary>
    public TimeSpan PulseTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Whether the JSON of commands and queries may name only types that the state machine declares, and <see cref="AllowedPayloadTypes"/>.
    /// A non-empty list, and Akka's <c>encode-type-names = false</c>, have the same effect.
    /// </summary>
    public bool RestrictPayloadTypes { get; init; }

    /// <summary>Further types that commands and queries may contain: full type names, or namespaces followed by <c>.*</c>.</summary>
    public IReadOnlyList<string> AllowedPayloadTypes { get; init; } = [];

    /// <summary>The names of all groups that <c>akka.smr.groups</c> mentions, sorted.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>The embedded reference configuration.</summary>
    internal static Config Reference { get; } = ConfigurationFactory.FromResource<SmrSettings>("Akka.Smr.reference.conf");

    /// <summary>Reads <c>akka.smr</c> of a whole configuration, over the reference. Throws <see cref="ConfigurationException"/>, naming the key, for a value of the wrong form and for a key that does not exist.</summary>
    public static SmrSettings Create(Config config)
    {
        var whole = ByteOrderMark.Over(config, Reference);
        KnownKeys.Check(whole);
        var reader = new SettingsReader(whole.GetConfig("akka.smr"), "akka.smr");
        var (restrictTypes, allowedTypes) = ReadPayloadTypes(whole);
        return new SmrSettings
        {
            RestrictPayloadTypes = restrictTypes,
            AllowedPayloadTypes = allowedTypes,
            NodeName = reader.Text("node-name"),
            RandomSeed = reader.Text("random-seed"),
            AutoStart = reader.Switch("auto-start"),
            HandOverTimeout = reader.Time("hand-over-timeout"),
            FormClusterAfter = reader.Time("form-cluster-after"),
            PulseInterval = reader.Time("pulse-interval"),
            PulseTimeout = reader.Time("pulse-timeout"),
            Groups = [.. whole.GetConfig("akka.smr.groups").AsEnumerable().Select(group => group.Key).Order(StringComparer.Ordinal)],
        };
    }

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
