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
    private const int OutdatedLevel = FeatureLevels.Previous - 1;

    /// <summary>The release before the previous one.</summary>
    public static Config Outdated { get; } = Using(typeof(OutdatedNodeSerializer));

    /// <summary>That release, which also names itself in the hellos of its replicas.</summary>
    public static Config OutdatedMember { get; } = ConfigurationFactory.ParseString($"level = {OutdatedLevel}").WithFallback(Outdated);

    /// <summary>That release, whose hellos the other nodes discard.</summary>
    public static Config Unheard { get; } = ConfigurationFactory.ParseString("unheard = on").WithFallback(Outdated);

    /// <summary>The previous release.</summary>
    public static Config Previous { get; } = ConfigurationFactory.ParseString($"level = {FeatureLevels.Previous}").WithFallback(Outdated);

    public static Config Upgraded { get; } = Using(typeof(SmrSerializer));

    public override int Identifier => Real.Identifier;

    private SmrSerializer Real => field ??= new(system);

    private int Level => system.Settings.Config.GetInt("level", OutdatedLevel);

    // Version 1.4.0 names no level in its requests, and in its responses to appends.
    private bool IsOutdated => Level == OutdatedLevel;

    private bool IsUnheard => system.Settings.Config.HasPath("unheard");

    public override string Manifest(object o) => Real.Manifest(o);

    public override byte[] ToBinary(object obj) => Real.ToBinary(obj switch
    {
        SiteHello hello when IsUnheard => hello with { Site = "unknown" },
        SiteHello hello when hello.EntryVersion < Level => hello with { SupportedLevel = Level },
        SiteHello hello => hello with { EntryVersion = Level, SupportedLevel = null },
        BootstrapHello hello => hello with { SupportedVersion = system.Settings.Config.GetInt("level", hello.SupportedVersion) },
        SiteReport report when IsOutdated => report with { Problem = null },
        SurvivorReport report => report with { SupportedLevel = Level },
        CommandBatch batch => batch with { SenderLevel = IsOutdated ? 0 : Level },
        QueryBatch batch => batch with { SenderLevel = IsOutdated ? 0 : Level },
        _ => WithEnvelopes(obj, AsSent),
    });

    /// <summary>An earlier release refuses no member or proxy of its own.</summary>
    public override object FromBinary(byte[] bytes, string manifest) => Real.FromBinary(bytes, manifest) switch
    {
        BootstrapHello { SupportedVersion: OutdatedLevel } hello => hello with { SupportedVersion = FeatureLevels.Newest },
        CommandBatch batch => batch with { SenderLevel = FeatureLevels.Newest },
        QueryBatch batch => batch with { SenderLevel = FeatureLevels.Newest },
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
        SenderLevel = IsOutdated && envelope.Body is AppendResponse ? 0 : Math.Min(envelope.SenderLevel, Level),
        Body = envelope.Body is HeartbeatResponse response
            ? response with { SupportedVersion = Math.Min(response.SupportedVersion, Level) }
            : envelope.Body,
    };

    private static Config Using(Type serializer) =>
        ConfigurationFactory.ParseString($"akka.actor.serializers.smr = \"{serializer.AssemblyQualifiedName}\"");
}
