using Akka.Smr.Aggregates.History.Archiving;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Events;
using Akka.Smr.Persistence.Protos;
using Akka.Streams.Dsl;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

/// <summary>Reads a history that has an event with a member that this code lacks.</summary>
public sealed class NewerHistoryEventTests
{
    private const string Region = HistoryNodes.Region;

    [Fact]
    public async Task Shards_are_asked_about_an_archived_event_that_loses_a_value()
    {
        await using var nodes = new HistoryNodes(more: "shards = 1").Start();
        await nodes.Send("id", new Write("whole"));
        await nodes.Current();
        var published = EventCodec.Write(new AggregateEvent("other", 1, new Written("newer", "red")), nodes.FirstSystem.Serialization);
        var whole = ((SerializedEvent)EventCodec.Read(published, serialization: null).Event).Body;
        byte[] newer = [.. whole[..^1], .. ""","Hue":"red"}"""u8];
        await Archive(new RegionArchive(nodes.Smr, Region), newer, nodes.Deadline);
        var identity = new ProjectionIdentity("texts", Version: 1, Region, IsOfRegion: true);
        var context = new ProjectionContext(nodes.Smr, identity, store: null!, ProjectionSettings.Read(nodes.FirstSystem.Settings.Config));

        var read = await nodes.All(context.Sources.Preferred.After([], new ReaderBacklog(), nodes.Deadline).Take(2));

        Assert.Null(read[0].Partial);
        Assert.Equal("Written.Hue", read[1].Partial?.Loss);
        Assert.Equal(newer, read[1].Partial!.Body);
        Assert.False(await context.NewerEvents.IsNewer(read[1], nodes.Deadline));
        Assert.True(await context.NewerEvents.IsNewer(read[1] with { Partial = new PartialRead("Written.Tag", whole) }, nodes.Deadline));
    }

    private static async Task Archive(RegionArchive archive, byte[] body, CancellationToken cancellation)
    {
        var row = new EventRow
        {
            PersistenceId = archive.PersistenceIdOf("other"),
            SequenceNr = 1,
            SourceSequenceNr = 1,
            Payload = new Payload
            {
                Serializer = AggregateSerializer.Id,
                Manifest = AggregateSerializer.ArchivedEvent,
                Data = ByteString.CopyFrom(body),
            },
        };
        Assert.NotNull(await archive.Append(await archive.State(cancellation), [], [new ArchivedEvent { Row = row }], cancellation));
    }
}
