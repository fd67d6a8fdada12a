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
    /// <summary>Version 1.3.0.</summary>
    public static Config Outdated { get; } = Using(typeof(OutdatedNodeSerializer));

    /// <summary>Version 1.3.0, whose hellos the other nodes discard.</summary>
    public static Config Unheard { get; } = ConfigurationFactory.ParseString("unheard = on").WithFallback(Outdated);

    /// <summary>Version 1.4.0.</summary>
    public static Config Previous { get; } = ConfigurationFactory.ParseString("level = 9").WithFallback(Outdated);

    public static Config Upgraded { get; } = Using(typeof(SmrSerializer));

    public override int Identifier => Real.Identifier;

    private SmrSerializer Real => field ??= new(system);

    private int Level => system.Settings.Config.GetInt("level", 8);

    private bool IsUnheard => system.Settings.Config.HasPath("unheard");

    public override string Manifest(object o) => Real.Manifest(o);

    public override byte[] ToBinary(object obj) => Real.ToBinary(obj switch
    {
        SiteHello hello when IsUnheard => hello with { Site = "unknown" },
        SiteHello hello when hello.EntryVersion < Level => hello with { SupportedLevel = Level },
        SiteHello hello => hello with { EntryVersion = Level, SupportedLevel = null },
        BootstrapHello hello => hello with { SupportedVersion = system.Settings.Config.GetInt("level", hello.SupportedVersion) },
        SiteReport report when Level == 8 => report with { Problem = null },
        SurvivorReport report => report with { SupportedLevel = Level },
        _ => obj,
    });

    public override object FromBinary(byte[] bytes, string manifest) => Real.FromBinary(bytes, manifest);

    private static Config Using(Type serializer) =>
        ConfigurationFactory.ParseString($"akka.actor.serializers.smr = \"{serializer.AssemblyQualifiedName}\"");
}
