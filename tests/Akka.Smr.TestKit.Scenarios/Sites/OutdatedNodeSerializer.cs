using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Serialization;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Makes a node look like one of version 1.1.0 to sites and recoveries, by omitting the fields that show a later one.</summary>
internal sealed class OutdatedNodeSerializer(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    public static Config Outdated { get; } = Using(typeof(OutdatedNodeSerializer));

    /// <summary>Like <see cref="Outdated"/>, but other nodes discard this node's hellos.</summary>
    public static Config Unheard { get; } = ConfigurationFactory.ParseString("unheard = on").WithFallback(Outdated);

    /// <summary>Announces the level of 1.2.0 in its hellos and reports.</summary>
    public static Config Previous { get; } = ConfigurationFactory.ParseString("level = 7").WithFallback(Outdated);

    public static Config Upgraded { get; } = Using(typeof(SmrSerializer));

    public override int Identifier => Real.Identifier;

    private SmrSerializer Real => field ??= new(system);

    public override string Manifest(object o) => Real.Manifest(o);

    public override byte[] ToBinary(object obj) => Real.ToBinary(obj switch
    {
        SiteHello hello when system.Settings.Config.HasPath("unheard") => hello with { Site = "unknown" },
        SiteHello hello => hello with { EntryVersion = system.Settings.Config.GetInt("level") },
        BootstrapHello hello => hello with { SupportedVersion = system.Settings.Config.GetInt("level", hello.SupportedVersion) },
        SiteReport report => report with { Settings = null, Problem = null },
        FetchEntries request => request with { Cut = default },
        SurvivorReport report => report with { IsOutdated = !system.Settings.Config.HasPath("level"), SupportedLevel = 0 },
        _ => obj,
    });

    public override object FromBinary(byte[] bytes, string manifest) => Real.FromBinary(bytes, manifest);

    private static Config Using(Type serializer) =>
        ConfigurationFactory.ParseString($"akka.actor.serializers.smr = \"{serializer.AssemblyQualifiedName}\"");
}
