using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests that a snapshot stored by a released version is read, replaced and deleted like any other.</summary>
public sealed class SnapshotFormatTests : SnapshotTest
{
    [Fact]
    [Hazard(61)]
    public void Format_one_snapshot_is_read_and_replaced_by_a_current_one()
    {
        foreach (var snapshot in FormatOne.SnapshotsIn(Sys))
            Script.Replace(snapshot, snapshot.Snapshot);
        var former = Assert.Single(Script.Rows.Select(row => row.Snapshot).OfType<SnapshotManifest>()).Snapshot;
        var (_, self) = Assert.IsType<StorageIdentity>(FormatOne.EventsIn(Sys).First().Payload).Read();
        var store = Sys.ActorOf(
            ForwardingParent.Props(SnapshotsActor.Props(Settings with { Name = "store" }, former.Group, self), Replica.Ref));

        Assert.Equal(former.Digest, Raft.Snapshots.SnapshotDigest.Of(Read(store, former)));

        var taken = SaveSnapshotBytes(store, former with { Id = new(new(9), former.Id.Term) }, Bytes(250));
        store.Tell(new DeleteSnapshotsBelow(taken));
        AwaitCondition(() => Script.RowsOf("-6").Count == 0);
        Assert.Equal(Bytes(250), Read(store, taken));
    }

    [Fact]
    [Hazard(61)]
    public void Stored_snapshot_data_needs_no_plugin_serializer()
    {
        var bytes = StorageEnvelope.Write(new SnapshotPiece(new byte[] { 1, 2, 3 }));
        var serializer = Sys.Serialization.FindSerializerFor(bytes);

        Assert.IsType<Akka.Serialization.ByteArraySerializer>(serializer);
        Assert.Equal([1, 2, 3], Assert.IsType<SnapshotPiece>(StorageEnvelope.Read(serializer.ToBinary(bytes))).Bytes.ToArray());
    }

    [Fact]
    [Hazard(62)]
    public void Snapshot_readable_by_another_configuration_is_not_reported_as_corrupt()
    {
        var store = Store();
        var taken = SaveSnapshotBytes(store, Meta(5), Bytes(250));
        foreach (var row in Script.Rows.Where(row => row.Snapshot is SnapshotPiece).ToList())
            Script.Replace(row, "what an event adapter has made of it");

        Assert.Contains("Keep it", ExpectReadFailure(store, taken, isDamage: false), StringComparison.Ordinal);
    }
}
