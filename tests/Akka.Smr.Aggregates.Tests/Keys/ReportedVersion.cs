using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Serialization;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Aggregates.Tests.Keys;

/// <summary>A serializer that makes its node report another entry version to the other nodes.</summary>
internal sealed class ReportedVersion(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
{
    private SmrSerializer Real => field ??= new(system);

    public override int Identifier => Real.Identifier;

    /// <summary>Returns a node's settings. A leader takes version zero in a heartbeat response as that of a silent member.</summary>
    public static Config Of(int version, int? inHeartbeats = null) => ConfigurationFactory.ParseString($$"""
        akka.actor.serializers.smr = "{{typeof(ReportedVersion).AssemblyQualifiedName}}"
        reported { hello = {{version}}, heartbeat = {{inHeartbeats ?? version}} }
        """);

    public override string Manifest(object o) => Real.Manifest(o);

    public override byte[] ToBinary(object obj) => Real.ToBinary(Rewrite(obj));

    public override object FromBinary(byte[] bytes, string manifest) => Real.FromBinary(bytes, manifest);

    private object Rewrite(object message) => message switch
    {
        BootstrapHello hello => hello with { SupportedVersion = Read("hello") },
        SiteHello hello => hello with { EntryVersion = Read("hello") },
        Envelope { Body: HeartbeatResponse body } envelope => envelope with { Body = body with { SupportedVersion = Read("heartbeat") } },
        HeartbeatBatch batch => batch with { All = [.. batch.All.Select(one => one with { Message = (Envelope)Rewrite(one.Message) })] },
        MessageBatch batch => batch with
        {
            Messages = [.. batch.Messages.Select(one => one with { Message = ToBinary(FromBinary(one.Message, one.Manifest)) })],
        },
        _ => message,
    };

    private int Read(string name) => system.Settings.Config.GetInt($"reported.{name}");
}
