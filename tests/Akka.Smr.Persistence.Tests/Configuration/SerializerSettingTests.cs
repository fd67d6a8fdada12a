using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Serialization;
using Akka.Shared;
using Akka.Smr.Persistence.Tests.Support;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Configuration;

/// <summary>Tests the key <c>serializer</c> of the journal and of the snapshot store.</summary>
[Trait("Category", "Slow")]
public sealed class SerializerSettingTests
{
    private static readonly string Settings = $$"""
        akka.actor.serializers.cents = "{{typeof(CentsSerializer).AssemblyQualifiedName}}"
        akka.actor.serialization-bindings { "System.String" = json }
        akka.persistence.journal.smr.serializer = cents
        akka.persistence.snapshot-store.smr.serializer = cents
        """;

    [Fact]
    public async Task Serializer_applies_to_unbound_types_even_if_they_were_messages_before()
    {
        await using var node = new SingleNode(static _ => Settings);
        Assert.IsType<NewtonSoftJsonSerializer>(node.System.Serialization.FindSerializerFor(Paid.Of(0)));
        var actor = await node.Start("a");
        await actor.Persist(Paid.Of(500), "bound").WaitAsync(SingleNode.Timeout);
        await actor.SaveSnapshot(Paid.Of(700)).WaitAsync(SingleNode.Timeout);

        var events = await node.All(node.Queries.CurrentAllEvents(Offset.NoOffset()));
        Assert.Equal((500L, "bound"), (((Paid)events[0].Event).Cents(), events[1].Event));
        Assert.Equal(700, ((Paid)(await node.Start("a")).Snapshot!).Cents());
        var unknown = Assert.Throws<ConfigurationException>(() => new DefaultSerializer((ExtendedActorSystem)node.System, "absent", "key"));
        Assert.Contains("key = \"absent\"", unknown.Message);
    }

    [Fact]
    public async Task Serializer_applies_in_the_embedded_plugins_but_not_to_the_records_of_groups()
    {
        await using var node = new SingleNode(static _ => $$"""
            {{Settings}}
            akka.persistence.journal { plugin = akka.persistence.journal.log, log.serializer = cents }
            akka.persistence.snapshot-store { plugin = akka.persistence.snapshot-store.files, files.serializer = cents }
            """);
        var actor = await node.Start("a");
        await actor.Persist("bound").WaitAsync(SingleNode.Timeout);
        await actor.SaveSnapshot(Paid.Of(700)).WaitAsync(SingleNode.Timeout);
        await actor.Persist(Paid.Of(500)).WaitAsync(SingleNode.Timeout);

        var next = await node.Start("a");
        Assert.Equal((700, 500), (((Paid)next.Snapshot!).Cents(), ((Paid)Assert.Single(next.Events)).Cents()));
        Assert.Empty(await node.All(node.Queries.CurrentPersistenceIds()));
    }
}

/// <summary>An event whose content the JSON serializer does not see.</summary>
public sealed class Paid
{
    private long _cents;

    public static Paid Of(long cents) => new() { _cents = cents };

    public long Cents() => _cents;
}

/// <summary>Serializes <see cref="Paid"/>, and has no binding.</summary>
public sealed class CentsSerializer(ExtendedActorSystem system) : Serializer(system)
{
    public override int Identifier => 7001;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) => BitConverter.GetBytes(((Paid)obj).Cents());

    public override object FromBinary(byte[] bytes, Type type) => Paid.Of(BitConverter.ToInt64(bytes));
}
