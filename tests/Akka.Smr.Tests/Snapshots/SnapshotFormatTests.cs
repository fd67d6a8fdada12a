using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests that a snapshot stored by a released version is read, replaced and deleted like any other.</summary>
public sealed class SnapshotFormatTests : SnapshotTest
{
    [Fact]
    [Hazard(61)]
    public void A_snapshot_of_format_one_is_read_and_makes_room_for_one_of_today()
    {
        foreach (var snapshot in FormatOne.SnapshotsIn(Sys))
            Script.Replace(snapshot, snapshot.Snapshot);
        var former = Assert.Single(Script.Rows.Select(row => row.Snapshot).OfType<SnapshotManifest>()).Snapshot;
        var (_, self) = Assert.IsType<StorageIdentity>(FormatOne.EventsIn(Sys).First().Payload).Read();
        var store = Sys.ActorOf(Foster.Props(SnapshotsActor.Props(Settings with { Name = "store" }, former.Group, self), Replica.Ref));

        Assert.Equal(former.Digest, Raft.Snapshots.SnapshotDigest.Of(Read(store, former)));

        var taken = Take(store, former with { Id = new(new(9), former.Id.Term) }, Bytes(250));
        store.Tell(new DeleteSnapshotsBelow(taken));
        AwaitCondition(() => Script.RowsOf("-6").Count == 0);
        Assert.Equal(Bytes(250), Read(store, taken));
    }

    [Fact]
    [Hazard(61)]
    public void What_goes_to_the_store_needs_no_serializer_of_the_plugins()
    {
        var bytes = StorageEnvelope.Write(new SnapshotPiece(new byte[] { 1, 2, 3 }));
        var serializer = Sys.Serialization.FindSerializerFor(bytes);

        Assert.IsType<Akka.Serialization.ByteArraySerializer>(serializer);
        Assert.Equal([1, 2, 3], Assert.IsType<SnapshotPiece>(StorageEnvelope.Read(serializer.ToBinary(bytes))).Bytes.ToArray());
    }

    [Fact]
    [Hazard(62)]
    public void What_another_configuration_can_read_is_not_called_damaged()
    {
        var store = Store();
        var taken = Take(store, Meta(5), Bytes(250));
        foreach (var row in Script.Rows.Where(row => row.Snapshot is SnapshotPiece).ToList())
            Script.Replace(row, "what an event adapter has made of it");

        Assert.Contains("Keep it", ReadInVain(store, taken, isDamage: false), StringComparison.Ordinal);
    }
}
