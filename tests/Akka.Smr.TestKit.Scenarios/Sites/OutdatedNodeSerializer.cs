using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Serialization;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Makes a node look like one of an earlier release, by changing the fields that show it.</summary>
internal sealed class OutdatedNodeSerializer(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    /// <summary>Version 1.3.0.</summary>
    public static Config Outdated { get; } = Using(typeof(OutdatedNodeSerializer));

    /// <summary>Version 1.3.0, which also names itself in the hellos of its replicas.</summary>
    public static Config OutdatedMember { get; } = ConfigurationFactory.ParseString("level = 8").WithFallback(Outdated);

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
        CommandBatch batch => batch with { SenderLevel = 0 },
        QueryBatch batch => batch with { SenderLevel = 0 },
        _ => WithEnvelopes(obj, AsSent),
    });

    /// <summary>An earlier release refuses no member of its own.</summary>
    public override object FromBinary(byte[] bytes, string manifest) => Real.FromBinary(bytes, manifest) switch
    {
        BootstrapHello { SupportedVersion: 8 } hello => hello with { SupportedVersion = FeatureLevels.Newest },
        var other => WithEnvelopes(other, static envelope => envelope with { SenderLevel = FeatureLevels.Newest }),
    };

    private static object WithEnvelopes(object message, Func<Envelope, Envelope> change) => message switch
    {
        Envelope envelope => change(envelope),
        HeartbeatBatch batch => new HeartbeatBatch([.. batch.All.Select(beat => beat with { Message = change(beat.Message) })]),
        _ => message,
    };

    private Envelope AsSent(Envelope envelope) => envelope with
    {
        SenderLevel = Level == 8 || envelope.Body is AppendResponse ? 0 : Math.Min(envelope.SenderLevel, Level),
        Body = envelope.Body is HeartbeatResponse response
            ? response with { SupportedVersion = Math.Min(response.SupportedVersion, Level) }
            : envelope.Body,
    };

    private static Config Using(Type serializer) =>
        ConfigurationFactory.ParseString($"akka.actor.serializers.smr = \"{serializer.AssemblyQualifiedName}\"");
}
