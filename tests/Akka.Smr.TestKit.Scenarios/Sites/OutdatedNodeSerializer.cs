using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Serialization;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Makes a node look like one of an earlier release to sites and recoveries, by changing the fields that show it.</summary>
internal sealed class OutdatedNodeSerializer(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    /// <summary>Version 1.2.0.</summary>
    public static Config Outdated { get; } = Using(typeof(OutdatedNodeSerializer));

    /// <summary>Version 1.1.0, which sends no cuts. Other nodes discard this node's hellos.</summary>
    public static Config Unheard { get; } = ConfigurationFactory.ParseString("unheard = on").WithFallback(Outdated);

    /// <summary>Version 1.3.0.</summary>
    public static Config Previous { get; } = ConfigurationFactory.ParseString("level = 8").WithFallback(Outdated);

    public static Config Upgraded { get; } = Using(typeof(SmrSerializer));

    public override int Identifier => Real.Identifier;

    private SmrSerializer Real => field ??= new(system);

    private int Level => system.Settings.Config.GetInt("level", 7);

    private bool IsUnheard => system.Settings.Config.HasPath("unheard");

    public override string Manifest(object o) => Real.Manifest(o);

    public override byte[] ToBinary(object obj) => Real.ToBinary(obj switch
    {
        SiteHello hello when IsUnheard => hello with { Site = "unknown" },
        SiteHello hello when hello.EntryVersion < Level => hello with { SupportedLevel = Level },
        SiteHello hello => hello with { EntryVersion = Level, SupportedLevel = null },
        BootstrapHello hello => hello with { SupportedVersion = system.Settings.Config.GetInt("level", hello.SupportedVersion) },
        SiteReport report when Level == 7 => report with { MissingPlatformData = null, Problem = null },
        FetchEntries request when IsUnheard => request with { Cut = default },
        SurvivorReport report => report with { SupportedLevel = Level == 7 ? 0 : Level },
        _ => obj,
    });

    public override object FromBinary(byte[] bytes, string manifest) => Real.FromBinary(bytes, manifest);

    private static Config Using(Type serializer) =>
        ConfigurationFactory.ParseString($"akka.actor.serializers.smr = \"{serializer.AssemblyQualifiedName}\"");
}
